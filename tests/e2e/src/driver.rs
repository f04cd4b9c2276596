//! A browser and how it is talked to: W3C WebDriver, which Chromium hears over HTTP from chromedriver, and Firefox by itself.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::os::unix::process::CommandExt as _;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use std::{env, thread};

use serde_json::{Value, json};

use crate::marionette::Marionette;
use crate::{chromium, firefox};

/// Ends a program, what it has started and their files as soon as nobody holds the other end of its input any more, however the
/// tests end.
const KEEPER: &str = r#"profile=$(mktemp -d); export TMPDIR="$profile"
"$0" "$@" >/dev/null 2>&1 &
read -r _
trap '' TERM; kill 0; sleep 0.2; rm -rf "$profile""#;

/// How long a browser may take to start on a busy machine.
const PATIENCE: Duration = Duration::from_mins(5);

/// What a script of a test may take on a busy machine, in W3C's words.
pub(crate) fn timeouts() -> Value {
    json!({ "script": PATIENCE.as_millis() as u64 })
}

/// One browser with a profile of its own, and whoever drives it. All end when the value is dropped.
pub struct Driver {
    wire: Wire,
    keeper: Child,
}

/// How orders reach the browser.
enum Wire {
    /// Through chromedriver.
    Chromium { port: u16, session: String },
    /// Firefox listens itself.
    Firefox(Marionette),
}

impl Driver {
    /// Starts the browser that `HA_LAB_BROWSER` names: `chromium`, or `firefox`.
    ///
    /// # Panics
    ///
    /// If it does not start, or the name is another one.
    pub fn start() -> Self {
        let port =
            TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).and_then(|free| free.local_addr()).expect("a free port").port();
        match env::var("HA_LAB_BROWSER").as_deref() {
            Err(_) | Ok("chromium") => {
                let program = env::var("CHROMEDRIVER").unwrap_or_else(|_| "chromedriver".into());
                let keeper = keep(&program, &[&format!("--port={port}")]);
                drop(connect(port, &program));
                let wish = json!({ "capabilities": { "alwaysMatch": chromium::capabilities() } });
                let answer = call(port, "POST", "/session", &wish).expect("the browser starts");
                let session = answer["sessionId"].as_str().expect("a session").to_owned();
                Self { wire: Wire::Chromium { port, session }, keeper }
            }
            Ok("firefox") => {
                let program = env::var("FIREFOX").unwrap_or_else(|_| "firefox".into());
                let keeper = keep("sh", &["-c", firefox::START, &program, &firefox::settings(port)]);
                let marionette = Marionette::new(connect(port, &program)).expect("Firefox listens");
                let driver = Self { wire: Wire::Firefox(marionette), keeper };
                firefox::prepare(&driver).expect("Firefox can be driven");
                driver
            }
            Ok(other) => panic!("HA_LAB_BROWSER is chromium or firefox, not '{other}'"),
        }
    }

    pub const fn is_firefox(&self) -> bool {
        matches!(self.wire, Wire::Firefox(_))
    }

    /// One call of the protocol, below `/session/{id}`.
    ///
    /// # Errors
    ///
    /// What the browser or its driver says, when it refuses.
    pub fn command(&self, method: &str, path: &str, body: &Value) -> Result<Value, String> {
        match &self.wire {
            Wire::Chromium { port, session } => call(*port, method, &format!("/session/{session}{path}"), body),
            Wire::Firefox(marionette) => marionette.command(method, path, body),
        }
    }

    /// Another tab in the place of all that were open. What was set for those, such as their size, went with them.
    ///
    /// # Errors
    ///
    /// If the browser is not there any more.
    pub fn open_fresh_tab(&self) -> Result<(), String> {
        let used = self.command("GET", "/window/handles", &Value::Null)?;
        let fresh = self.command("POST", "/window/new", &json!({ "type": "tab" }))?;
        for used in used.as_array().into_iter().flatten() {
            self.command("POST", "/window", &json!({ "handle": used }))?;
            self.command("DELETE", "/window", &Value::Null)?;
        }
        self.command("POST", "/window", &json!({ "handle": fresh["handle"] })).map(drop)
    }

    /// Before somebody else uses the browser.
    pub fn tidy(&self) -> Result<(), String> {
        self.open_fresh_tab()?;
        if self.is_firefox() { firefox::tidy(self) } else { chromium::complaints(self).map(drop) }
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        drop(self.keeper.stdin.take());
        drop(self.keeper.wait());
    }
}

fn keep(program: &str, args: &[&str]) -> Child {
    Command::new("sh")
        .args(["-c", KEEPER, program])
        .args(args)
        .stdin(Stdio::piped())
        .process_group(0)
        .spawn()
        .expect("there is a shell")
}

fn connect(port: u16, program: &str) -> TcpStream {
    let start = Instant::now();
    loop {
        if let Ok(stream) = TcpStream::connect((Ipv4Addr::LOCALHOST, port)) {
            return stream;
        }
        assert!(
            start.elapsed() < PATIENCE,
            "{program} does not listen: ./dev e2e installs it, or says what to install"
        );
        thread::sleep(Duration::from_millis(20));
    }
}

fn call(port: u16, method: &str, path: &str, body: &Value) -> Result<Value, String> {
    let answer = http(port, method, path, body).map_err(|error| format!("chromedriver, {method} {path}: {error}"))?;
    let mut answer: Value = serde_json::from_str(&answer).map_err(|error| format!("{error} in {answer}"))?;
    let value = answer["value"].take();
    match value["error"].as_str() {
        None => Ok(value),
        Some(kind) => {
            Err(format!("{kind}: {}", value["message"].as_str().unwrap_or_default().lines().next().unwrap_or_default()))
        }
    }
}

/// One request, one connection.
fn http(port: u16, method: &str, path: &str, body: &Value) -> std::io::Result<String> {
    let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
    stream.set_read_timeout(Some(PATIENCE))?;
    let body = if body.is_null() { String::new() } else { body.to_string() };
    write!(
        stream,
        "{method} {path} HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\
         Connection: close\r\n\r\n{body}",
        body.len()
    )?;
    let mut reader = BufReader::new(stream);
    let mut length = None;
    loop {
        let mut line = String::new();
        reader.read_line(&mut line)?;
        let line = line.trim();
        if line.is_empty() {
            break;
        }
        if let Some((name, value)) = line.split_once(':')
            && name.eq_ignore_ascii_case("content-length")
        {
            length = value.trim().parse().ok();
        }
    }
    let mut answer = Vec::new();
    match length {
        Some(length) => reader.take(length).read_to_end(&mut answer)?,
        None => reader.read_to_end(&mut answer)?,
    };
    Ok(String::from_utf8_lossy(&answer).into_owned())
}
