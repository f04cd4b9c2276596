//! A browser and how it is talked to: W3C WebDriver, which Chromium hears over HTTP from chromedriver, and Firefox by itself.

use std::env;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::time::Duration;

use serde_json::{Value, json};

use crate::keeper::Keeper;
use crate::marionette::Marionette;
use crate::{chromium, firefox};

/// How long a browser may take to start on a busy machine.
pub(crate) const PATIENCE: Duration = Duration::from_mins(5);

const NOT_THERE: &str = "a browser (./dev e2e installs one, or says what to install)";

/// What a script of a test may take on a busy machine, in W3C's words.
pub(crate) fn timeouts() -> Value {
    json!({ "script": PATIENCE.as_millis() as u64 })
}

/// One browser with a profile of its own, and whoever drives it. All end when the value is dropped.
pub struct Driver {
    wire: Wire,
    _keeper: Keeper,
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
        match env::var("HA_LAB_BROWSER").as_deref() {
            Err(_) | Ok("chromium") => {
                let program = env::var("CHROMEDRIVER").unwrap_or_else(|_| "chromedriver".into());
                let (keeper, port) = Keeper::listening(&program, &["--port=0"], chromium::port).expect(NOT_THERE);
                let wish = json!({ "capabilities": { "alwaysMatch": chromium::capabilities() } });
                let answer = call(port, "POST", "/session", &wish).expect("the browser starts");
                let session = answer["sessionId"].as_str().expect("a session").to_owned();
                Self { wire: Wire::Chromium { port, session }, _keeper: keeper }
            }
            Ok("firefox") => {
                let program = env::var("FIREFOX").unwrap_or_else(|_| "firefox".into());
                let start = ["-c", firefox::START, &program, &firefox::settings()];
                let (keeper, port) = Keeper::listening("sh", &start, firefox::port).expect(NOT_THERE);
                let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).expect("Firefox listens");
                let marionette = Marionette::new(stream).expect("Firefox answers");
                let driver = Self { wire: Wire::Firefox(marionette), _keeper: keeper };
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
