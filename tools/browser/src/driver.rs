//! A WebDriver session with chromedriver, geckodriver or WebKit's driver.

use std::env;
use std::error::Error;
use std::io::Read as _;
use std::time::Duration;

use serde_json::{Value, json};
use ureq::Agent;
use ureq::http::Request;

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
    agent: Agent,
    /// The URL of the session.
    session: String,
    _process: Process,
}

impl Driver {
    /// Starts the browser that `HALAB_BROWSER` names: `chromium`, `firefox` or `webkit`.
    ///
    /// # Panics
    ///
    /// If the browser does not start, or the name is unknown.
    pub(crate) fn start() -> Self {
        match env::var("HALAB_BROWSER").ok().as_deref() {
            None | Some("chromium") => {
                let program = env::var("CHROMEDRIVER").unwrap_or_else(|_| "chromedriver".into());
                let driver = Process::listening(&program, &["--port=0"], chromium::port).expect(NO_BROWSER);
                Self::connect(Kind::Chromium, driver, &chromium::capabilities())
            }
            Some("webkit") => {
                let driver = Process::listening("sh", &["-c", webkit::START, "WebKitWebDriver"], webkit::port);
                Self::connect(Kind::WebKit, driver.expect(NO_BROWSER), &webkit::capabilities())
            }
            Some("firefox") => {
                let program = env::var("GECKODRIVER").unwrap_or_else(|_| "geckodriver".into());
                let driver = Process::listening("sh", &["-c", firefox::START, &program], firefox::port);
                let driver = Self::connect(Kind::Firefox, driver.expect(NO_BROWSER), &firefox::capabilities());
                firefox::prepare(&driver).expect("Firefox can be driven");
                driver
            }
            Some(other) => panic!("HALAB_BROWSER is chromium, firefox or webkit, not '{other}'"),
        }
    }

    fn connect(kind: Kind, (process, port): (Process, u16), capabilities: &Value) -> Self {
        let agent = Agent::config_builder()
            .proxy(None)
            .http_status_as_error(false)
            .timeout_per_read(Some(TIMEOUT))
            // A command isn't retried, so it must not meet a connection that the driver is just closing.
            .max_idle_connections(0)
            // Unoptimized, clearing the default buffers of 128 KiB takes almost as long as a command.
            .input_buffer_size(4096)
            .output_buffer_size(4096)
            .build()
            .new_agent();
        let url = format!("http://127.0.0.1:{port}/session");
        let request = json!({ "capabilities": { "alwaysMatch": capabilities } });
        let response = call(&agent, "POST", &url, &request).expect("the browser starts");
        let session = format!("{url}/{}", response["sessionId"].as_str().expect("a session"));
        Self { kind, agent, session, _process: process }
    }

    /// Sends a WebDriver command. `path` is relative to `/session/{id}`.
    ///
    /// # Errors
    ///
    /// The error message of the browser or its driver.
    pub(crate) fn command(&self, method: &str, path: &str, body: &Value) -> Result<Value, String> {
        call(&self.agent, method, &format!("{}{path}", self.session), body)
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

fn call(agent: &Agent, method: &str, url: &str, body: &Value) -> Result<Value, String> {
    let mut response =
        send(agent, method, url, body).map_err(|error| format!("the driver, {method} {url}: {error}"))?;
    let value = response["value"].take();
    match value["error"].as_str() {
        None => Ok(value),
        Some(kind) => {
            Err(format!("{kind}: {}", value["message"].as_str().unwrap_or_default().lines().next().unwrap_or_default()))
        }
    }
}

fn send(agent: &Agent, method: &str, url: &str, body: &Value) -> Result<Value, Box<dyn Error>> {
    let request = Request::builder().method(method).uri(url).header("Content-Type", "application/json");
    let response =
        if body.is_null() { agent.run(request.body(())?) } else { agent.run(request.body(body.to_string())?) };
    let mut bytes = Vec::new();
    response?.into_body().into_reader().read_to_end(&mut bytes)?;
    Ok(serde_json::from_str(&String::from_utf8_lossy(&bytes))?)
}
