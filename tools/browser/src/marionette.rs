//! A client for Marionette, Firefox's socket protocol, which has a named command for each WebDriver endpoint. It
//! replaces geckodriver, which takes longer to compile than the tests take to run.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::sync::Mutex;

use serde_json::{Value, json};

use crate::driver::timeouts;

/// The connection, which lasts as long as the session.
pub(crate) struct Marionette(Mutex<BufReader<TcpStream>>);

impl Marionette {
    pub(crate) fn new(stream: TcpStream) -> Result<Self, String> {
        let mut reader = BufReader::new(stream);
        read(&mut reader)?;
        let new = Self(Mutex::new(reader));
        new.send("WebDriver:NewSession", &json!({ "timeouts": timeouts() })).map(|_| new)
    }

    /// Sends a WebDriver command. `path` is relative to `/session/{id}`.
    pub(crate) fn command(&self, method: &str, path: &str, body: &Value) -> Result<Value, String> {
        let parts: Vec<&str> = path.trim_start_matches('/').split('/').collect();
        let named = |name: &str| self.send(name, body);
        let on_element = |id: &str, name: &str, extra: &Value| {
            let mut params = json!({ "id": id });
            for (key, value) in extra.as_object().into_iter().flatten() {
                params[key] = value.clone();
            }
            self.send(name, &params)
        };
        match (method, parts.as_slice()) {
            ("POST", ["moz", "context"]) => named("Marionette:SetContext"),
            ("POST", ["url"]) => named("WebDriver:Navigate"),
            ("POST", ["refresh"]) => named("WebDriver:Refresh"),
            ("GET", ["url"]) => named("WebDriver:GetCurrentURL"),
            ("POST", ["execute", "sync"]) => named("WebDriver:ExecuteScript"),
            ("POST", ["execute", "async"]) => named("WebDriver:ExecuteAsyncScript"),
            ("POST", ["elements"]) => named("WebDriver:FindElements"),
            ("POST", ["actions"]) => named("WebDriver:PerformActions"),
            ("GET", ["screenshot"]) => self.send("WebDriver:TakeScreenshot", &json!({ "full": false })),
            ("GET", ["window"]) => named("WebDriver:GetWindowHandle"),
            ("POST", ["window"]) => named("WebDriver:SwitchToWindow"),
            ("DELETE", ["window"]) => named("WebDriver:CloseWindow"),
            ("GET", ["window", "handles"]) => named("WebDriver:GetWindowHandles"),
            ("POST", ["window", "new"]) => named("WebDriver:NewWindow"),
            ("POST", ["frame"]) => self.send("WebDriver:SwitchToFrame", &json!({ "element": body["id"] })),
            ("POST", ["frame", "parent"]) => named("WebDriver:SwitchToParentFrame"),
            ("POST", ["element", id, "click"]) => on_element(id, "WebDriver:ElementClick", body),
            ("POST", ["element", id, "value"]) => on_element(id, "WebDriver:ElementSendKeys", body),
            ("GET", ["element", id, "text"]) => on_element(id, "WebDriver:GetElementText", body),
            ("GET", ["element", id, "rect"]) => on_element(id, "WebDriver:GetElementRect", body),
            ("GET", ["element", id, "displayed"]) => on_element(id, "WebDriver:IsElementDisplayed", body),
            ("GET", ["element", id, "attribute", name]) => {
                on_element(id, "WebDriver:GetElementAttribute", &json!({ "name": name }))
            }
            _ => Err(format!("{method} {path} is not mapped to a Marionette command")),
        }
    }

    fn send(&self, name: &str, params: &Value) -> Result<Value, String> {
        let params = if params.is_null() { &json!({}) } else { params };
        let request = json!([0, 1, name, params]).to_string();
        let mut reader = self.0.lock().map_err(|error| error.to_string())?;
        write!(reader.get_mut(), "{}:{request}", request.len()).map_err(|error| format!("{name}: {error}"))?;
        let mut response = read(&mut reader)?;
        if let Some(kind) = response[2]["error"].as_str() {
            let message = response[2]["message"].as_str().unwrap_or_default();
            return Err(format!("{kind}: {}", message.lines().next().unwrap_or_default()));
        }
        let mut response = response[3].take();
        let is_only_a_value =
            response.as_object().is_some_and(|fields| fields.len() == 1 && fields.contains_key("value"));
        Ok(if is_only_a_value { response["value"].take() } else { response })
    }
}

/// Reads a message: its length in bytes, a colon, and JSON.
fn read(reader: &mut BufReader<TcpStream>) -> Result<Value, String> {
    let mut length = Vec::new();
    reader.read_until(b':', &mut length).map_err(|error| format!("Firefox: {error}"))?;
    let length = String::from_utf8_lossy(&length);
    let length = length
        .trim_end_matches(':')
        .parse()
        .map_err(|_| format!("Firefox sent '{length}' and closed the connection"))?;
    let mut message = vec![0; length];
    reader.read_exact(&mut message).map_err(|error| format!("Firefox: {error}"))?;
    serde_json::from_slice(&message).map_err(|error| format!("Firefox: {error}"))
}
