//! A WebDriver session: over HTTP through a driver for Chromium and WebKit, and over Marionette for Firefox.

use std::env;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::time::Duration;

use serde_json::{Value, json};

use crate::marionette::Marionette;
use crate::process::Process;
use crate::{chromium, firefox, webkit};

/// How long a browser may take to start on a busy machine.
pub(crate) const TIMEOUT: Duration = Duration::from_mins(5);

const NO_BROWSER: &str = "a browser (./dev e2e installs one, or says what to install)";

/// Returns the session's timeouts, which allow for a busy machine.
pub(crate) fn timeouts() -> Value {
    json!({ "script": TIMEOUT.as_millis() as u64 })
}

/// A browser engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Chromium.
    Chromium,
    /// Firefox.
    Firefox,
    /// WebKitGTK.
    WebKit,
}

/// A browser with its own profile, and its driver process. Both end when the value is dropped.
pub(crate) struct Driver {
    pub(crate) kind: Kind,
    transport: Transport,
    _process: Process,
}

/// How commands reach the browser.
enum Transport {
    /// Through a driver process.
    Http { port: u16, session: String },
    /// Directly, without a driver process.
    Firefox(Marionette),
}

impl Driver {
    /// Starts the browser that `HALAB_BROWSER` names: `chromium`, `firefox` or `webkit`.
    ///
    /// # Panics
    ///
    /// If the browser does not start, or the name is unknown.
    pub(crate) fn start() -> Self {
        match crate::variable("HALAB_BROWSER").as_deref() {
            None | Some("chromium") => {
                let program = env::var("CHROMEDRIVER").unwrap_or_else(|_| "chromedriver".into());
                let driver = Process::listening(&program, &["--port=0"], chromium::port).expect(NO_BROWSER);
                Self::over_http(Kind::Chromium, driver, &chromium::capabilities())
            }
            Some("webkit") => {
                let driver = Process::listening("sh", &["-c", webkit::START, "WebKitWebDriver"], webkit::port);
                Self::over_http(Kind::WebKit, driver.expect(NO_BROWSER), &webkit::capabilities())
            }
            Some("firefox") => {
                let program = env::var("FIREFOX").unwrap_or_else(|_| "firefox".into());
                let start = ["-c", firefox::START, &program, &firefox::settings()];
                let (process, port) = Process::listening("sh", &start, firefox::port).expect(NO_BROWSER);
                let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).expect("Firefox listens");
                let marionette = Marionette::new(stream).expect("Firefox responds");
                let driver = Self { kind: Kind::Firefox, transport: Transport::Firefox(marionette), _process: process };
                firefox::prepare(&driver).expect("Firefox can be driven");
                driver
            }
            Some(other) => panic!("HALAB_BROWSER is chromium, firefox or webkit, not '{other}'"),
        }
    }

    fn over_http(kind: Kind, (process, port): (Process, u16), capabilities: &Value) -> Self {
        let request = json!({ "capabilities": { "alwaysMatch": capabilities } });
        let response = call(port, "POST", "/session", &request).expect("the browser starts");
        let session = response["sessionId"].as_str().expect("a session").to_owned();
        Self { kind, transport: Transport::Http { port, session }, _process: process }
    }

    /// Sends a WebDriver command. `path` is relative to `/session/{id}`.
    ///
    /// # Errors
    ///
    /// The error message of the browser or its driver.
    pub(crate) fn command(&self, method: &str, path: &str, body: &Value) -> Result<Value, String> {
        match &self.transport {
            Transport::Http { port, session } => call(*port, method, &format!("/session/{session}{path}"), body),
            Transport::Firefox(marionette) => marionette.command(method, path, body),
        }
    }

    /// Replaces all tabs with a new one. Per-tab settings, such as the viewport size, are lost.
    ///
    /// # Errors
    ///
    /// If the browser has exited.
    pub(crate) fn open_fresh_tab(&self) -> Result<(), String> {
        let used = self.command("GET", "/window/handles", &Value::Null)?;
        let fresh = self.command("POST", "/window/new", &json!({ "type": "tab" }))?;
        for used in used.as_array().into_iter().flatten() {
            self.command("POST", "/window", &json!({ "handle": used }))?;
            self.command("DELETE", "/window", &Value::Null)?;
        }
        self.command("POST", "/window", &json!({ "handle": fresh["handle"] })).map(drop)
    }

    /// Resets the browser for reuse.
    pub(crate) fn reset(&self) -> Result<(), String> {
        match self.kind {
            Kind::Chromium => self.open_fresh_tab().and_then(|()| chromium::errors(self).map(drop)),
            Kind::Firefox => self.open_fresh_tab().and_then(|()| firefox::reset(self)),
            Kind::WebKit => self.command("POST", "/url", &json!({ "url": "about:blank" })).map(drop),
        }
    }
}

fn call(port: u16, method: &str, path: &str, body: &Value) -> Result<Value, String> {
    let response = http(port, method, path, body).map_err(|error| format!("the driver, {method} {path}: {error}"))?;
    let mut response: Value = serde_json::from_str(&response).map_err(|error| format!("{error} in {response}"))?;
    let value = response["value"].take();
    match value["error"].as_str() {
        None => Ok(value),
        Some(kind) => {
            Err(format!("{kind}: {}", value["message"].as_str().unwrap_or_default().lines().next().unwrap_or_default()))
        }
    }
}

/// Sends one request on a new connection.
fn http(port: u16, method: &str, path: &str, body: &Value) -> std::io::Result<String> {
    let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
    stream.set_read_timeout(Some(TIMEOUT))?;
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
    let mut response = Vec::new();
    match length {
        Some(length) => reader.take(length).read_to_end(&mut response)?,
        None => reader.read_to_end(&mut response)?,
    };
    Ok(String::from_utf8_lossy(&response).into_owned())
}
