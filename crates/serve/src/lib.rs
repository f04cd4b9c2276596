//! A static file server on the loopback interface, which runs until it is dropped.
//!
//! ```
//! use ha_lab_serve::{Body, Server};
//!
//! let server = Server::start(0, |request| {
//!     (request.path == "index.html").then(|| Body { bytes: b"<h1>Hello</h1>".into(), is_gzip: false })
//! })?;
//! assert!(server.url().starts_with("http://127.0.0.1:"));
//! # Ok::<(), std::io::Error>(())
//! ```
//!
//! The server handles `GET` and `HEAD` with one thread per connection. It depends only on std, so `./dev serve` is listening
//! within seconds. It is read-only, and everything it serves is public. `halab serve`, which others may reach, uses hyper instead.

mod path;
mod site;

use std::borrow::Cow;
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use std::{fs, thread};

pub use path::{cache_control, content_type, requested_path};
pub use site::SITE;

/// The ports to try when none is specified.
const PORTS: RangeInclusive<u16> = 8080..=8099;

/// Maximum size in bytes of a request and its headers. Browsers send far less.
const LONGEST_REQUEST: u64 = 65_536;

/// An HTTP request for a file.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    /// The path without a leading slash; ends in `index.html` for a directory.
    pub path: &'a str,
    /// Whether the client accepts `gzip` encoding.
    pub accepts_gzip: bool,
}

/// The content of a file.
#[derive(Clone, Debug)]
pub struct Body {
    /// The file's bytes.
    pub bytes: Cow<'static, [u8]>,
    /// Whether the bytes are compressed; see [`Request::accepts_gzip`].
    pub is_gzip: bool,
}

/// A running server.
#[derive(Debug)]
pub struct Server {
    address: SocketAddr,
    is_closing: Arc<AtomicBool>,
}

impl Server {
    /// Serves the files that `find` returns, on `port` (0 picks a free one).
    ///
    /// # Errors
    ///
    /// If the port cannot be bound.
    pub fn start(port: u16, find: impl Fn(Request) -> Option<Body> + Send + Sync + 'static) -> io::Result<Self> {
        Self::serve(TcpListener::bind((Ipv4Addr::LOCALHOST, port))?, find)
    }

    fn serve(
        listener: TcpListener,
        find: impl Fn(Request) -> Option<Body> + Send + Sync + 'static,
    ) -> io::Result<Self> {
        let address = listener.local_addr()?;
        let is_closing = Arc::new(AtomicBool::new(false));
        let closing = Arc::clone(&is_closing);
        let find = Arc::new(find);
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                if closing.load(Ordering::Relaxed) {
                    return;
                }
                let (find, closing) = (Arc::clone(&find), Arc::clone(&closing));
                // A client that disconnects midway is not an error.
                thread::spawn(move || drop(respond(&stream, &*find, &closing)));
            }
        });
        Ok(Self { address, is_closing })
    }

    /// Like [`Server::start`], on the first free port from 8080.
    ///
    /// # Errors
    ///
    /// If no port can be bound.
    pub fn start_anywhere(find: impl Fn(Request) -> Option<Body> + Send + Sync + 'static) -> io::Result<Self> {
        Self::serve(bind_anywhere(Ipv4Addr::LOCALHOST.into())?, find)
    }

    /// Returns the server's URL, with a trailing slash.
    pub fn url(&self) -> String {
        format!("http://{}/", self.address)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.is_closing.store(true, Ordering::Relaxed);
        // Wake the listener so that it sees `is_closing`.
        drop(TcpStream::connect(self.address));
    }
}

/// Listens on the first free port from 8080, or on any free port if those are taken.
pub fn bind_anywhere(host: IpAddr) -> io::Result<TcpListener> {
    for port in PORTS {
        match TcpListener::bind((host, port)) {
            Err(error) if error.kind() == ErrorKind::AddrInUse => {}
            other => return other,
        }
    }
    TcpListener::bind((host, 0))
}

/// Returns a handler that reads files from a directory on each request.
pub fn folder(folder: PathBuf) -> impl Fn(Request) -> Option<Body> + Send + Sync + 'static {
    move |request| {
        let is_below =
            request.path.split('/').all(|part| !matches!(part, "" | "." | "..") && !part.contains(['\\', ':']));
        let bytes = is_below.then(|| fs::read(folder.join(request.path)).ok())??;
        Some(Body { bytes: bytes.into(), is_gzip: false })
    }
}

fn respond(mut stream: &TcpStream, find: &impl Fn(Request) -> Option<Body>, is_closing: &AtomicBool) -> io::Result<()> {
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(Duration::from_mins(1)))?;
    let mut reader = BufReader::new(stream);
    loop {
        let mut head = (&mut reader).take(LONGEST_REQUEST);
        let mut request = String::new();
        if head.read_line(&mut request)? == 0 {
            return Ok(());
        }
        let mut accepts_gzip = false;
        loop {
            let mut header = String::new();
            if head.read_line(&mut header)? == 0 {
                return Ok(());
            }
            if header.trim().is_empty() {
                break;
            }
            let header = header.to_ascii_lowercase();
            accepts_gzip |= header.starts_with("accept-encoding:") && header.contains("gzip");
        }
        // Browsers keep connections alive, so check for shutdown on every request.
        if is_closing.load(Ordering::Relaxed) {
            return Ok(());
        }
        let mut words = request.split_whitespace();
        let (method, address) = (words.next(), words.next().unwrap_or("/"));
        let path = requested_path(address);
        let found = match method {
            Some("GET" | "HEAD") => find(Request { path: &path, accepts_gzip }),
            _ => None,
        };
        let (status, mime) =
            if found.is_some() { ("200 OK", content_type(&path)) } else { ("404 Not Found", "text/plain") };
        let body = found.unwrap_or(Body { bytes: b"There is no such file.\n".into(), is_gzip: false });
        let cache = cache_control(&path);
        let encoding = if body.is_gzip { "Content-Encoding: gzip\r\n" } else { "" };
        let length = body.bytes.len();
        write!(
            stream,
            "HTTP/1.1 {status}\r\nContent-Type: {mime}\r\nContent-Length: {length}\r\nCache-Control: {cache}\r\n\
             Vary: Accept-Encoding\r\n{encoding}\r\n"
        )?;
        if method != Some("HEAD") {
            stream.write_all(&body.bytes)?;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn send(server: &Server, request: &str) -> String {
        let mut stream = TcpStream::connect(server.address).expect("the server accepts connections");
        write!(stream, "{request}\r\nConnection: close\r\n\r\n").expect("the request can be sent");
        stream.shutdown(std::net::Shutdown::Write).expect("the write half can be closed");
        let mut response = String::new();
        stream.read_to_string(&mut response).expect("the server responds");
        response
    }

    #[test]
    fn only_files_inside_the_folder_are_served() {
        let server =
            Server::start(0, folder(PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("src"))).expect("a free port");
        let file = send(&server, "GET /lib.rs?lang=zh HTTP/1.1");
        assert!(file.starts_with("HTTP/1.1 200 OK\r\n") && file.contains("\r\nCache-Control: no-cache\r\n"), "{file}");
        assert!(file.ends_with(include_str!("lib.rs")));
        for outside in ["/../Cargo.toml", "//etc/hostname", "/./lib.rs", "/", "/none.js"] {
            assert!(send(&server, &format!("GET {outside} HTTP/1.1")).starts_with("HTTP/1.1 404 "), "{outside}");
        }
        assert!(send(&server, "POST /lib.rs HTTP/1.1").starts_with("HTTP/1.1 404 "));
    }

    #[test]
    fn compressed_files_go_to_clients_that_accept_gzip() {
        let find = |request: Request| Some(Body { bytes: b"?".into(), is_gzip: request.accepts_gzip });
        let server = Server::start(0, find).expect("a free port");
        let compressed = send(&server, "HEAD /app-0123456789abcdef_bg.wasm HTTP/1.1\r\nAccept-Encoding: gzip, br");
        for header in ["Content-Encoding: gzip", "Content-Type: application/wasm", "immutable", "Content-Length: 1"] {
            assert!(compressed.contains(header), "no {header}: {compressed}");
        }
        assert!(compressed.ends_with("\r\n\r\n"), "a HEAD has no body: {compressed}");
        assert!(!send(&server, "GET /app.js HTTP/1.1").contains("Content-Encoding"));
    }

    #[test]
    fn a_path_without_an_extension_is_served_as_html() {
        let find = |_: Request| Some(Body { bytes: b"?".into(), is_gzip: false });
        let server = Server::start(0, find).expect("a free port");
        for (path, mime) in
            [("v1.2/lab?embed", "text/html"), ("lab.js", "text/javascript"), ("lab.bin", "application/octet-stream")]
        {
            let response = send(&server, &format!("HEAD /{path} HTTP/1.1"));
            assert!(response.contains(&format!("\r\nContent-Type: {mime}")), "{path}: {response}");
        }
    }

    #[test]
    fn a_port_that_is_taken_is_an_error() {
        let find = |_: Request| None;
        let server = Server::start(0, find).expect("a free port");
        let error = Server::start(server.address.port(), find).expect_err("it is taken");
        assert_eq!(error.kind(), ErrorKind::AddrInUse);
    }
}
