//! `halab serve`: what it serves, where it listens, and its errors.

use std::fs;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{Shutdown, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use ha_lab_test_support::cli::refuses;

/// A running `halab serve`, which is killed when it is dropped.
struct Server {
    child: Child,
    /// Such as `127.0.0.1:8080`.
    address: String,
}

impl Server {
    fn start(arguments: &[&str]) -> Self {
        let mut command = Command::new(env!("CARGO_BIN_EXE_halab"));
        command.arg("serve").args(arguments).args(["--port", "0", "--no-open"]);
        let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
        let mut line = String::new();
        BufReader::new(child.stdout.as_mut().unwrap()).read_line(&mut line).unwrap();
        let address = line.split("http://").nth(1).and_then(|rest| rest.split('/').next());
        Self { child, address: address.unwrap_or_else(|| panic!("no address: {line}")).to_owned() }
    }

    fn get(&self, path: &str) -> String {
        let mut stream = TcpStream::connect(&self.address).unwrap();
        write!(stream, "GET {path} HTTP/1.1\r\n\r\n").unwrap();
        stream.shutdown(Shutdown::Write).unwrap();
        io::read_to_string(stream).unwrap()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Creates a folder with an `index.html`, and returns its path.
fn page(name: &str) -> String {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("serve").join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    fs::write(folder.join("index.html"), "<h1>The lab</h1>").unwrap();
    folder.to_str().unwrap().to_owned()
}

#[test]
fn serve_runs_until_ctrl_c_and_reports_a_port_in_use() {
    let page = page("default");
    let mut server = Server::start(&[&page]);
    let answer = server.get("/");
    assert!(answer.starts_with("HTTP/1.1 200 OK") && answer.ends_with("<h1>The lab</h1>"), "{answer}");

    let port = server.address.strip_prefix("127.0.0.1:").expect("the default is loopback");
    let taken = refuses(&["serve", &page, "--port", port, "--no-open"]);
    assert_eq!(
        taken,
        format!("halab: Port {port} is taken: name another one with --port, or leave it out for a free one.\n")
    );

    assert!(Command::new("sh").args(["-c", &format!("kill -INT {}", server.child.id())]).status().unwrap().success());
    assert!(server.child.wait().unwrap().success(), "Ctrl-C is a normal exit");
}

#[test]
#[cfg(target_os = "linux")]
fn serve_listens_on_the_given_host_and_offers_only_the_visible_files_of_its_folders() {
    let (page, lessons, other) = (page("page"), page("lessons"), page("other"));
    fs::write(format!("{lessons}/第 1 课.json"), "{}").unwrap();
    fs::write(format!("{lessons}/.answers"), "hidden").unwrap();
    std::os::unix::fs::symlink(&other, format!("{lessons}/link")).unwrap();
    let server = Server::start(&[&page, "--host", "127.0.0.2", "--lessons", &lessons]);
    assert!(server.address.starts_with("127.0.0.2:"), "{}", server.address);

    let lesson = server.get("/lessons/%E7%AC%AC%201%20%E8%AF%BE.json");
    assert!(lesson.contains("application/json") && lesson.ends_with("{}"), "{lesson}");
    for path in
        ["/lessons/.answers", "/lessons/link/", "/../other/", "/%2e%2e/other/", "/..%2Fother%2Findex.html", "/lessons"]
    {
        assert!(server.get(path).starts_with("HTTP/1.1 404 "), "{path}");
    }
}

#[test]
fn serve_reports_a_missing_page_and_an_invalid_address() {
    // Tests run in a checkout, where no page is embedded.
    let reason = refuses(&["serve", "--no-open"]);
    assert!(reason.lines().count() == 1 && reason.contains("./dev serve"), "{reason}");
    assert!(refuses(&["serve", "src", "--no-open"]).contains("src is not a built page: it has no index.html."));
    assert!(refuses(&["serve", &page("errors"), "--lessons", "none", "--no-open"]).contains("none is not a folder."));
    assert!(refuses(&["serve", "--host", "127.0.0.1:8080"]).contains("expected an IP address without a port"));
    assert!(
        refuses(&["serve", "--port", "70000"])
            .contains("'70000' for '--port <N>': expected a whole number from 0 to 65535")
    );
}
