//! A browser tab, and the WebDriver commands that act on it.

use std::sync::Mutex;
use std::thread;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Value, json};

use crate::driver::{Driver, Kind};
use crate::{chromium, firefox, pace, process, webkit};

/// The JSON key of an element reference in WebDriver.
const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";

/// JavaScript that waits until the page has handled its input. After 16 ms of work, Yew continues in a timer, and
/// timers fire in order: one turn for the message, one for `rendered`, and two more for any message that `rendered`
/// sends.
pub const SETTLE: &str = "for (const _ of [1, 2, 3, 4]) await new Promise((turn) => setTimeout(turn, 4));";

/// Exclusive use of a browser with a new tab. Each test server has its own port, and so its own origin, so pages don't
/// share storage.
pub struct Browser {
    driver: Option<Driver>,
}

/// A reference to an element. It can go stale when the page renders.
#[derive(Clone, Debug)]
pub struct Handle(String);

/// Browsers kept for reuse, because starting one takes longer than many tests do.
static IDLE: Mutex<Vec<Driver>> = Mutex::new(Vec::new());

impl Browser {
    /// Starts a browser, or reuses an idle one.
    ///
    /// # Panics
    ///
    /// If the driver or the browser does not start.
    pub fn start() -> Self {
        let idle = IDLE.lock().ok().and_then(|mut idle| idle.pop());
        let driver = idle.filter(|driver| driver.reset().is_ok()).unwrap_or_else(Driver::start);
        let browser = Self { driver: Some(driver) };
        browser.set_pace();
        browser
    }

    /// Installs the script of [`pace`] in every page and frame of this tab.
    fn set_pace(&self) {
        if let Some(script) = pace::script().filter(|_| self.kind() == Kind::Chromium) {
            self.chromium("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": format!("{{ {script} }}") }));
        }
    }

    /// Ends the browser instead of keeping it for reuse, so that the next one has a new profile.
    pub fn quit(mut self) {
        self.driver = None;
    }

    fn driver(&self) -> &Driver {
        self.driver.as_ref().expect("the driver is only taken on drop")
    }

    /// Returns the engine, for the few tests that depend on it.
    pub fn kind(&self) -> Kind {
        self.driver().kind
    }

    /// Whether this is Firefox.
    pub fn is_firefox(&self) -> bool {
        self.kind() == Kind::Firefox
    }

    /// Sends a WebDriver command. `path` is relative to `/session/{id}`. After input, waits until the page has handled
    /// it.
    ///
    /// # Errors
    ///
    /// The driver's error message.
    pub fn command(&self, method: &str, path: &str, body: &Value) -> Result<Value, String> {
        let response = self.driver().command(method, path, body)?;
        let script = body["script"].as_str().unwrap_or_default();
        if ["/click", "/value", "/actions"].iter().any(|input| path.ends_with(input))
            || ["dispatchEvent(", ".click()"].iter().any(|input| script.contains(input))
        {
            self.settle();
        }
        Ok(response)
    }

    /// Waits until the page has handled its input; see [`SETTLE`].
    pub fn settle(&self) {
        let script = format!("(async () => {{ {SETTLE} }})().then(arguments[0])");
        // A click may have closed the page, or left it.
        drop(self.driver().command("POST", "/execute/async", &json!({"script": script, "args": []})));
    }

    fn expect_command(&self, method: &str, path: &str, body: &Value) -> Value {
        self.command(method, path, body).unwrap_or_else(|error| panic!("{method} {path}: {error}"))
    }

    /// Sends a command of the Chrome developer tools protocol.
    ///
    /// # Panics
    ///
    /// If the command fails, or the browser is not Chromium.
    pub fn chromium(&self, command: &str, params: &Value) -> Value {
        chromium::command(self.driver(), command, params).unwrap_or_else(|error| panic!("{command}: {error}"))
    }

    /// Navigates to a URL.
    pub fn goto(&self, url: &str) {
        self.expect_command("POST", "/url", &json!({"url": url}));
    }

    /// Replaces all tabs with an empty one. Navigating away is not enough, because a page can live on in the
    /// back/forward cache.
    ///
    /// # Panics
    ///
    /// If the command fails.
    pub fn close_all_pages(&self) {
        self.driver().open_fresh_tab().unwrap_or_else(|error| panic!("a fresh tab: {error}"));
        self.set_pace();
    }

    /// Returns the current URL.
    pub fn url(&self) -> String {
        self.expect_command("GET", "/url", &Value::Null).as_str().unwrap_or_default().to_owned()
    }

    /// Sets the exact size of the viewport.
    ///
    /// # Panics
    ///
    /// If the command fails.
    pub fn resize(&self, width: u32, height: u32) {
        let result = match self.kind() {
            Kind::Chromium => chromium::resize(self.driver(), width, height),
            Kind::Firefox => firefox::resize(self.driver(), width, height),
            Kind::WebKit => webkit::resize(self.driver(), width, height),
        };
        result.unwrap_or_else(|error| panic!("{width} × {height}: {error}"));
        // The page is notified with its next frame, but a hidden page has no frames.
        self.eval_async("await new Promise((next) => { requestAnimationFrame(next); setTimeout(next, 500) })");
        self.settle();
    }

    /// Emulates `prefers-reduced-motion`.
    ///
    /// # Panics
    ///
    /// If the command fails.
    pub fn reduce_motion(&self) {
        let result = if self.is_firefox() {
            firefox::reduce_motion(self.driver())
        } else {
            chromium::reduce_motion(self.driver())
        };
        result.unwrap_or_else(|error| panic!("reduced motion: {error}"));
    }

    /// Turns emulation of the `print` media type on or off.
    ///
    /// # Panics
    ///
    /// If the command fails.
    pub fn emulate_print(&self, is_print: bool) {
        let medium = if is_print { "print" } else { "" };
        let result = if self.is_firefox() {
            firefox::set_medium(self.driver(), medium)
        } else {
            chromium::set_medium(self.driver(), medium)
        };
        result.unwrap_or_else(|error| panic!("print media: {error}"));
    }

    /// Runs the body of a function in the page, and returns its result.
    pub fn eval(&self, code: &str) -> Value {
        self.expect_command("POST", "/execute/sync", &json!({"script": code, "args": []}))
    }

    /// Runs the body of an async function in the page, and returns its result.
    pub fn eval_async(&self, code: &str) -> Value {
        let script =
            format!("const done = arguments[0]; (async () => {{ {code} }})().then(done, e => done('error: ' + e));");
        self.expect_command("POST", "/execute/async", &json!({"script": script, "args": []}))
    }

    /// Returns the first element that matches a CSS selector.
    pub fn find(&self, css: &str) -> Option<Handle> {
        self.find_all(css).into_iter().next()
    }

    /// Returns all elements that match a CSS selector.
    pub fn find_all(&self, css: &str) -> Vec<Handle> {
        let query = json!({"using": "css selector", "value": css});
        // WebKit's driver fails if the page removes an element between the search and the reply.
        let found = self
            .command("POST", "/elements", &query)
            .unwrap_or_else(|_| self.expect_command("POST", "/elements", &query));
        let handle = |element: &Value| element[ELEMENT].as_str().map(|id| Handle(id.to_owned()));
        found.as_array().map_or_default(|list| list.iter().filter_map(handle).collect())
    }

    /// Clicks an element as a user would.
    ///
    /// # Errors
    ///
    /// If the element is gone, hidden or covered.
    pub fn click(&self, element: &Handle) -> Result<(), String> {
        self.command("POST", &format!("/element/{}/click", element.0), &json!({})).map(drop)
    }

    /// Returns the visible text of an element.
    ///
    /// # Errors
    ///
    /// If the element is gone.
    pub fn text(&self, element: &Handle) -> Result<String, String> {
        let text = if self.kind() == Kind::WebKit {
            // WebKit's driver omits the text of some visible elements that have `overflow: hidden`.
            let script =
                "const [e] = arguments; return e.getClientRects().length ? (e.innerText ?? e.textContent).trim() : ''";
            self.command("POST", "/execute/sync", &json!({ "script": script, "args": [{ ELEMENT: element.0 }] }))?
        } else {
            self.command("GET", &format!("/element/{}/text", element.0), &Value::Null)?
        };
        Ok(text.as_str().unwrap_or_default().to_owned())
    }

    /// Returns an attribute of an element.
    ///
    /// # Errors
    ///
    /// If the element is gone.
    pub fn attribute(&self, element: &Handle, name: &str) -> Result<Option<String>, String> {
        let value = self.command("GET", &format!("/element/{}/attribute/{name}", element.0), &Value::Null)?;
        Ok(value.as_str().map(str::to_owned))
    }

    /// Whether an element is visible.
    ///
    /// # Errors
    ///
    /// If the element is gone.
    pub fn is_displayed(&self, element: &Handle) -> Result<bool, String> {
        self.command("GET", &format!("/element/{}/displayed", element.0), &Value::Null)
            .map(|shown| shown == json!(true))
    }

    /// Types into an element. For a file input, `text` is the path of the file.
    ///
    /// # Errors
    ///
    /// If the element is gone or takes no text.
    pub fn type_into(&self, element: &Handle, text: &str) -> Result<(), String> {
        self.command("POST", &format!("/element/{}/value", element.0), &json!({"text": text})).map(drop)
    }

    /// Presses keys in order, in the focused element. A chord is several keys in one string; see [`key`](crate::key).
    pub fn press(&self, chords: &[&str]) {
        let mut actions = Vec::new();
        for chord in chords {
            let keys: Vec<String> = chord.chars().map(String::from).collect();
            actions.extend(keys.iter().map(|key| json!({"type": "keyDown", "value": key})));
            actions.extend(keys.iter().rev().map(|key| json!({"type": "keyUp", "value": key})));
        }
        self.expect_command(
            "POST",
            "/actions",
            &json!({"actions": [{"type": "key", "id": "keyboard", "actions": actions}]}),
        );
    }

    /// Clicks at a point of the viewport.
    pub fn click_at(&self, x: f64, y: f64) {
        let actions = [
            json!({"type": "pointerMove", "duration": 0, "origin": "viewport", "x": x as i64, "y": y as i64}),
            json!({"type": "pointerDown", "button": 0}),
            json!({"type": "pointerUp", "button": 0}),
        ];
        self.expect_command(
            "POST",
            "/actions",
            &json!({"actions": [{"type": "pointer", "id": "mouse", "actions": actions}]}),
        );
    }

    /// Scrolls the mouse wheel by `down` pixels, with the pointer at a point of the viewport.
    pub fn turn_wheel(&self, x: f64, y: f64, down: i64) {
        let (x, y) = (x as i64, y as i64);
        let scroll =
            json!({"type": "scroll", "duration": 0, "origin": "viewport", "x": x, "y": y, "deltaX": 0, "deltaY": down});
        self.expect_command(
            "POST",
            "/actions",
            &json!({"actions": [{"type": "wheel", "id": "wheel", "actions": [scroll]}]}),
        );
    }

    /// Drags the mouse horizontally through the middle of an element. Positions are fractions of its width.
    pub fn drag(&self, element: &Handle, from: f64, to: f64) {
        self.stroke("mouse", element, &[from, f64::midpoint(from, to), to], 0);
    }

    /// Moves a finger through positions in an element (see [`Browser::drag`]), holding it at the first for `hold_ms`.
    pub fn touch(&self, element: &Handle, positions: &[f64], hold_ms: u32) {
        let script = "arguments[0].scrollIntoView({block: 'center', behavior: 'instant'})";
        self.expect_command("POST", "/execute/sync", &json!({"script": script, "args": [{ELEMENT: element.0}]}));
        self.stroke("touch", element, positions, hold_ms);
    }

    /// Moves a stylus through positions in an element, which must be in view.
    ///
    /// # Panics
    ///
    /// If the command fails.
    pub fn pen(&self, element: &Handle, positions: &[f64]) {
        if !self.is_firefox() {
            return self.stroke("pen", element, positions, 0);
        }
        let script = "const { x, y, width, height } = arguments[0].getBoundingClientRect();
            return arguments[1].map((share) => [x + share * width, y + height / 2])";
        let positions = self.expect_command(
            "POST",
            "/execute/sync",
            &json!({"script": script, "args": [{ELEMENT: element.0}, positions]}),
        );
        firefox::pen(self.driver(), &positions).unwrap_or_else(|error| panic!("the stylus: {error}"));
    }

    fn stroke(&self, pointer_type: &str, element: &Handle, positions: &[f64], hold_ms: u32) {
        let rect = self.expect_command("GET", &format!("/element/{}/rect", element.0), &Value::Null);
        let width = rect["width"].as_f64().unwrap_or_default();
        let move_to = |share: f64, time_ms: u32| {
            // WebDriver counts from the middle of the element.
            let x = ((share - 0.5) * width).round() as i64;
            json!({"type": "pointerMove", "duration": time_ms, "origin": {ELEMENT: element.0}, "x": x, "y": 0})
        };
        let mut actions = vec![
            move_to(positions[0], 0),
            json!({"type": "pointerDown", "button": 0}),
            json!({"type": "pause", "duration": hold_ms}),
        ];
        actions.extend(positions[1..].iter().map(|position| move_to(*position, 50)));
        actions.push(json!({"type": "pointerUp", "button": 0}));
        let pointer = json!({"type": "pointer", "id": pointer_type, "parameters": {"pointerType": pointer_type}, "actions": actions});
        self.expect_command("POST", "/actions", &json!({ "actions": [pointer] }));
    }

    /// Returns a screenshot of the viewport as PNG.
    ///
    /// # Panics
    ///
    /// If the browser returns no image.
    pub fn screenshot(&self) -> Vec<u8> {
        let image = self.expect_command("GET", "/screenshot", &Value::Null);
        BASE64_STANDARD.decode(image.as_str().unwrap_or_default()).expect("a screenshot in base64")
    }

    /// Returns the console errors and failed requests since the last call.
    ///
    /// # Panics
    ///
    /// If the command fails.
    pub fn errors(&self) -> Vec<String> {
        let errors = match self.kind() {
            Kind::Chromium => chromium::errors(self.driver()),
            Kind::Firefox => firefox::errors(self.driver()),
            Kind::WebKit => webkit::errors(self.driver()),
        };
        errors.unwrap_or_else(|error| panic!("the browser's log: {error}"))
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // Don't reuse the browser of a failed test, whose state is unknown. `IDLE` is never dropped, so its
        // browsers have to end with this program.
        if let Some(driver) = self.driver.take().filter(|_| process::ENDS_WITH_PARENT && !thread::panicking())
            && let Ok(mut idle) = IDLE.lock()
        {
            idle.push(driver);
        }
    }
}
