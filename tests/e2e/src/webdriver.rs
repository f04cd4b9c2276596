//! A browser, driven from the outside: the part of the W3C WebDriver protocol that the tests need, over plain HTTP.
//!
//! Written here and not taken from a crate because it is one screen of HTTP, needs no async runtime, compiles in a second,
//! and because the tests lean on what the crates leave out: exact viewports, media features and the browser's log, which each
//! browser has in a way of its own (`chromium`, `firefox`).

use std::sync::Mutex;
use std::thread;

use serde_json::{Value, json};

use crate::driver::Driver;
use crate::{chromium, firefox, pace};

/// The name under which WebDriver hands out elements.
const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";

/// Waits until the page has handled what it was told. After 16 ms of work Yew goes on with a timer, and timers keep their order:
/// one turn for the message, one for `rendered`, and the same again for what that asks for.
pub const SETTLE: &str = "for (const _ of [1, 2, 3, 4]) await new Promise((turn) => setTimeout(turn, 4));";

/// A key as WebDriver writes it.
pub mod key {
    pub const TAB: &str = "\u{e004}";
    pub const SHIFT: &str = "\u{e008}";
    pub const CONTROL: &str = "\u{e009}";
    pub const ENTER: &str = "\u{e007}";
    pub const ESCAPE: &str = "\u{e00c}";
    pub const SPACE: &str = " ";
    pub const HOME: &str = "\u{e011}";
    pub const END: &str = "\u{e010}";
    pub const LEFT: &str = "\u{e012}";
    pub const UP: &str = "\u{e013}";
    pub const RIGHT: &str = "\u{e014}";
    pub const DOWN: &str = "\u{e015}";
    pub const PAGE_UP: &str = "\u{e00e}";
    pub const PAGE_DOWN: &str = "\u{e00f}";
}

/// A browser that nobody else uses, with a tab that nobody has used. Each server has a port of its own, so nothing that an earlier
/// page has kept is there for the next.
pub struct Browser {
    driver: Option<Driver>,
}

/// An element of the page, as the browser knows it. It can go stale when the page redraws.
#[derive(Clone, Debug)]
pub struct Handle(String);

/// Browsers whose tests are over: starting one takes longer than many a test.
static IDLE: Mutex<Vec<Driver>> = Mutex::new(Vec::new());

impl Browser {
    /// # Panics
    ///
    /// If the driver or the browser does not start.
    pub fn start() -> Self {
        let idle = IDLE.lock().ok().and_then(|mut idle| idle.pop());
        let driver = idle.filter(|driver| driver.tidy().is_ok()).unwrap_or_else(Driver::start);
        let browser = Self { driver: Some(driver) };
        browser.set_pace();
        browser
    }

    /// For every page of this tab, and every frame in it.
    fn set_pace(&self) {
        if let Some(script) = pace::script().filter(|_| !self.is_firefox()) {
            self.chromium("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": format!("{{ {script} }}") }));
        }
    }

    /// Ends the browser itself; the next one starts with a new profile.
    pub fn quit(mut self) {
        self.driver = None;
    }

    fn driver(&self) -> &Driver {
        self.driver.as_ref().expect("it is given back only at the end")
    }

    /// For the few tests that measure something of one browser.
    pub fn is_firefox(&self) -> bool {
        self.driver().is_firefox()
    }

    /// One call of the protocol, below `/session/{id}`. Input is over when the page has handled it.
    ///
    /// # Errors
    ///
    /// What the driver says, when it refuses.
    pub fn command(&self, method: &str, path: &str, body: &Value) -> Result<Value, String> {
        let answer = self.driver().command(method, path, body)?;
        let script = body["script"].as_str().unwrap_or_default();
        if ["/click", "/value", "/actions"].iter().any(|input| path.ends_with(input))
            || ["dispatchEvent(", ".click()"].iter().any(|input| script.contains(input))
        {
            self.settle();
        }
        Ok(answer)
    }

    /// See [`SETTLE`].
    pub fn settle(&self) {
        let script = format!("(async () => {{ {SETTLE} }})().then(arguments[0])");
        // A click may have closed the page, or left it.
        drop(self.driver().command("POST", "/execute/async", &json!({"script": script, "args": []})));
    }

    fn must(&self, method: &str, path: &str, body: &Value) -> Value {
        self.command(method, path, body).unwrap_or_else(|error| panic!("{method} {path}: {error}"))
    }

    /// One command of Chromium's own protocol.
    ///
    /// # Panics
    ///
    /// If the browser refuses, or is not Chromium.
    pub fn chromium(&self, command: &str, params: &Value) -> Value {
        chromium::command(self.driver(), command, params).unwrap_or_else(|error| panic!("{command}: {error}"))
    }

    pub fn goto(&self, url: &str) {
        self.must("POST", "/url", &json!({"url": url}));
    }

    /// Leaves one empty tab. A page that was only left may live on behind the back button.
    ///
    /// # Panics
    ///
    /// If the browser refuses.
    pub fn close_all_pages(&self) {
        self.driver().open_fresh_tab().unwrap_or_else(|error| panic!("a fresh tab: {error}"));
        self.set_pace();
    }

    pub fn url(&self) -> String {
        self.must("GET", "/url", &Value::Null).as_str().unwrap_or_default().to_owned()
    }

    /// The viewport, to the pixel.
    ///
    /// # Panics
    ///
    /// If the browser refuses.
    pub fn resize(&self, width: u32, height: u32) {
        let done = if self.is_firefox() {
            firefox::resize(self.driver(), width, height)
        } else {
            chromium::resize(self.driver(), width, height)
        };
        done.unwrap_or_else(|error| panic!("{width} × {height}: {error}"));
        // The page hears of it with the next frame, if it is in sight and has any.
        self.eval_async("await new Promise((next) => { requestAnimationFrame(next); setTimeout(next, 500) })");
        self.settle();
    }

    /// From now on the page sees somebody who wants less motion.
    ///
    /// # Panics
    ///
    /// If the browser refuses.
    pub fn reduce_motion(&self) {
        let done = if self.is_firefox() {
            firefox::reduce_motion(self.driver())
        } else {
            chromium::reduce_motion(self.driver())
        };
        done.unwrap_or_else(|error| panic!("less motion: {error}"));
    }

    /// Whether the page looks as it does when it is printed.
    ///
    /// # Panics
    ///
    /// If the browser refuses.
    pub fn put_on_paper(&self, is_paper: bool) {
        let medium = if is_paper { "print" } else { "" };
        let done = if self.is_firefox() {
            firefox::set_medium(self.driver(), medium)
        } else {
            chromium::set_medium(self.driver(), medium)
        };
        done.unwrap_or_else(|error| panic!("on paper: {error}"));
    }

    /// The body of a function, run in the page; what it returns.
    pub fn eval(&self, code: &str) -> Value {
        self.must("POST", "/execute/sync", &json!({"script": code, "args": []}))
    }

    /// The body of an async function, run in the page; what its promise gives.
    pub fn eval_async(&self, code: &str) -> Value {
        let script =
            format!("const done = arguments[0]; (async () => {{ {code} }})().then(done, e => done('error: ' + e));");
        self.must("POST", "/execute/async", &json!({"script": script, "args": []}))
    }

    /// The first element that matches, if there is one.
    pub fn find(&self, css: &str) -> Option<Handle> {
        self.find_all(css).into_iter().next()
    }

    pub fn find_all(&self, css: &str) -> Vec<Handle> {
        let found = self.must("POST", "/elements", &json!({"using": "css selector", "value": css}));
        let handle = |element: &Value| element[ELEMENT].as_str().map(|id| Handle(id.to_owned()));
        found.as_array().map(|list| list.iter().filter_map(handle).collect()).unwrap_or_default()
    }

    /// A click as a person does it: refused if something lies on top of the element.
    ///
    /// # Errors
    ///
    /// If the element is gone, hidden or covered.
    pub fn click(&self, element: &Handle) -> Result<(), String> {
        self.command("POST", &format!("/element/{}/click", element.0), &json!({})).map(drop)
    }

    /// What stands in the element, as a person reads it.
    ///
    /// # Errors
    ///
    /// If the element is gone.
    pub fn text(&self, element: &Handle) -> Result<String, String> {
        let text = self.command("GET", &format!("/element/{}/text", element.0), &Value::Null)?;
        Ok(text.as_str().unwrap_or_default().to_owned())
    }

    /// # Errors
    ///
    /// If the element is gone.
    pub fn attribute(&self, element: &Handle, name: &str) -> Result<Option<String>, String> {
        let value = self.command("GET", &format!("/element/{}/attribute/{name}", element.0), &Value::Null)?;
        Ok(value.as_str().map(str::to_owned))
    }

    /// # Errors
    ///
    /// If the element is gone.
    pub fn is_displayed(&self, element: &Handle) -> Result<bool, String> {
        self.command("GET", &format!("/element/{}/displayed", element.0), &Value::Null)
            .map(|shown| shown == json!(true))
    }

    /// Types into an element; for a file input, the path of the file.
    ///
    /// # Errors
    ///
    /// If the element is gone or takes no text.
    pub fn type_into(&self, element: &Handle, text: &str) -> Result<(), String> {
        self.command("POST", &format!("/element/{}/value", element.0), &json!({"text": text})).map(drop)
    }

    /// Presses keys one after the other, wherever the focus is; a chord is several keys in one string, see [`key`].
    pub fn press(&self, chords: &[&str]) {
        let mut actions = Vec::new();
        for chord in chords {
            let keys: Vec<String> = chord.chars().map(String::from).collect();
            actions.extend(keys.iter().map(|key| json!({"type": "keyDown", "value": key})));
            actions.extend(keys.iter().rev().map(|key| json!({"type": "keyUp", "value": key})));
        }
        self.must("POST", "/actions", &json!({"actions": [{"type": "key", "id": "keyboard", "actions": actions}]}));
    }

    /// Clicks where something is seen, whatever it is.
    pub fn click_at(&self, x: f64, y: f64) {
        let actions = [
            json!({"type": "pointerMove", "duration": 0, "origin": "viewport", "x": x as i64, "y": y as i64}),
            json!({"type": "pointerDown", "button": 0}),
            json!({"type": "pointerUp", "button": 0}),
        ];
        self.must("POST", "/actions", &json!({"actions": [{"type": "pointer", "id": "mouse", "actions": actions}]}));
    }

    /// Turns the mouse's wheel by so many pixels, with the pointer at a place of the viewport.
    pub fn turn_wheel(&self, x: f64, y: f64, down: i64) {
        let (x, y) = (x as i64, y as i64);
        let scroll =
            json!({"type": "scroll", "duration": 0, "origin": "viewport", "x": x, "y": y, "deltaX": 0, "deltaY": down});
        self.must("POST", "/actions", &json!({"actions": [{"type": "wheel", "id": "wheel", "actions": [scroll]}]}));
    }

    /// Drags with the mouse from one place to another inside an element; places are shares of its width, at half its height.
    pub fn drag(&self, element: &Handle, from: f64, to: f64) {
        self.stroke("mouse", element, &[from, f64::midpoint(from, to), to], 0);
    }

    /// A finger that touches an element at one place after the other, see [`Browser::drag`], and stays at the first for a while.
    pub fn touch(&self, element: &Handle, places: &[f64], rest_ms: u32) {
        let script = "arguments[0].scrollIntoView({block: 'center', behavior: 'instant'})";
        self.must("POST", "/execute/sync", &json!({"script": script, "args": [{ELEMENT: element.0}]}));
        self.stroke("touch", element, places, rest_ms);
    }

    /// The same with a stylus, in an element that is in sight.
    ///
    /// # Panics
    ///
    /// If the browser refuses.
    pub fn pen(&self, element: &Handle, places: &[f64]) {
        if !self.is_firefox() {
            return self.stroke("pen", element, places, 0);
        }
        let script = "const { x, y, width, height } = arguments[0].getBoundingClientRect();
            return arguments[1].map((share) => [x + share * width, y + height / 2])";
        let places =
            self.must("POST", "/execute/sync", &json!({"script": script, "args": [{ELEMENT: element.0}, places]}));
        firefox::pen(self.driver(), &places).unwrap_or_else(|error| panic!("the stylus: {error}"));
    }

    fn stroke(&self, with: &str, element: &Handle, places: &[f64], rest_ms: u32) {
        let rect = self.must("GET", &format!("/element/{}/rect", element.0), &Value::Null);
        let width = rect["width"].as_f64().unwrap_or_default();
        let mv = |share: f64, time_ms: u32| {
            // WebDriver counts from the middle of the element.
            let x = ((share - 0.5) * width).round() as i64;
            json!({"type": "pointerMove", "duration": time_ms, "origin": {ELEMENT: element.0}, "x": x, "y": 0})
        };
        let mut actions = vec![
            mv(places[0], 0),
            json!({"type": "pointerDown", "button": 0}),
            json!({"type": "pause", "duration": rest_ms}),
        ];
        actions.extend(places[1..].iter().map(|place| mv(*place, 50)));
        actions.push(json!({"type": "pointerUp", "button": 0}));
        let pointer = json!({"type": "pointer", "id": with, "parameters": {"pointerType": with}, "actions": actions});
        self.must("POST", "/actions", &json!({ "actions": [pointer] }));
    }

    /// The viewport as PNG.
    ///
    /// # Panics
    ///
    /// If the browser gives no picture.
    pub fn screenshot(&self) -> Vec<u8> {
        let picture = self.must("GET", "/screenshot", &Value::Null);
        base64(picture.as_str().unwrap_or_default()).expect("a picture in base64")
    }

    /// What the page and the browser have complained about since the last call: errors on the console, failed requests.
    ///
    /// # Panics
    ///
    /// If the browser refuses.
    pub fn complaints(&self) -> Vec<String> {
        let complaints =
            if self.is_firefox() { firefox::complaints(self.driver()) } else { chromium::complaints(self.driver()) };
        complaints.unwrap_or_else(|error| panic!("the browser's log: {error}"))
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // Who knows what a test that failed has left behind.
        if let Some(driver) = self.driver.take().filter(|_| !thread::panicking())
            && let Ok(mut idle) = IDLE.lock()
        {
            idle.push(driver);
        }
    }
}

fn base64(text: &str) -> Option<Vec<u8>> {
    let mut bytes = Vec::with_capacity(text.len() / 4 * 3);
    let (mut buffer, mut bits) = (0_u32, 0);
    for letter in text.bytes().filter(|letter| *letter != b'=') {
        let value = match letter {
            b'A'..=b'Z' => letter - b'A',
            b'a'..=b'z' => letter - b'a' + 26,
            b'0'..=b'9' => letter - b'0' + 52,
            b'+' => 62,
            b'/' => 63,
            _ => return None,
        };
        buffer = buffer << 6 | u32::from(value);
        bits += 6;
        if bits >= 8 {
            bits -= 8;
            bytes.push((buffer >> bits) as u8);
        }
    }
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use super::base64;

    #[test]
    fn pictures_come_out_of_base64_as_they_went_in() {
        assert_eq!(base64("SEEgTGFi").unwrap(), b"HA Lab");
        assert_eq!(base64("TGFiIQ==").unwrap(), b"Lab!");
        assert_eq!(base64("no picture"), None);
    }
}
