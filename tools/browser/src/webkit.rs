//! WebKitGTK's options. It has no headless mode, so it runs on a virtual display, and its driver has no log.

use std::net::{Ipv4Addr, TcpStream};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::driver::{Driver, timeouts};
use crate::process::Process;

/// The shell script that starts a display and the driver, which is `$0`. The driver can't choose its port, so the port comes from the
/// display's number, which is unique. If it is taken anyway, the driver exits.
pub(crate) const START: &str = r#"Xvfb -displayfd 3 -nolisten tcp -screen 0 2000x1300x24 3>"$TMPDIR/display" &
until [ -s "$TMPDIR/display" ]; do kill -0 $! || exit; sleep 0.05; done
read -r number <"$TMPDIR/display"
echo $((21400 + number)) >"$TMPDIR/port"
export HOME="$TMPDIR" DISPLAY=":$number" LANGUAGE=en WEBKIT_DISABLE_COMPOSITING_MODE=1
exec "$0" --host=127.0.0.1 --port=$((21400 + number))"#;

/// The window's toolbar keeps it from being as narrow as a phone. The page still uses its phone layout at this width.
const MIN_WIDTH: u32 = 450;

/// Collects the errors of a page. It has to run before the page's own scripts.
pub const COLLECT_ERRORS: &str = "const errors = window.collectedErrors = [], log = console.error;
    console.error = (...words) => { errors.push(words.join(' ')); log(...words) };
    addEventListener('error', (event) => errors.push(event.message ?? `${event.target.src ?? event.target.href}: failed`), true);
    addEventListener('unhandledrejection', (event) => errors.push(String(event.reason)));";

/// Returns the driver's port, once it listens.
pub(crate) fn port(process: &Process) -> Option<u16> {
    let port = process.file("port")?.trim().parse().ok()?;
    TcpStream::connect((Ipv4Addr::LOCALHOST, port)).ok().map(|_| port)
}

/// Returns the capabilities of a new session.
pub(crate) fn capabilities() -> Value {
    json!({ "timeouts": timeouts() })
}

/// Resizes the window until its content area has this size, or [`MIN_WIDTH`].
pub(crate) fn resize(driver: &Driver, width: u32, height: u32) -> Result<(), String> {
    let width = width.max(MIN_WIDTH);
    let sizes = json!({ "script": "return [innerWidth, innerHeight, outerWidth, outerHeight]", "args": [] });
    let start = Instant::now();
    loop {
        let actual = driver.command("POST", "/execute/sync", &sizes)?;
        let [inner_width, inner_height, outer_width, outer_height] =
            [0, 1, 2, 3].map(|index| actual[index].as_i64().unwrap_or(0));
        let missing = (i64::from(width) - inner_width, i64::from(height) - inner_height);
        if missing == (0, 0) {
            return Ok(());
        }
        if start.elapsed() > Duration::from_secs(20) {
            return Err(format!("the viewport is {inner_width} × {inner_height}"));
        }
        driver.command(
            "POST",
            "/window/rect",
            &json!({ "width": outer_width + missing.0, "height": outer_height + missing.1 }),
        )?;
        thread::sleep(Duration::from_millis(200));
    }
}

/// Returns the errors of the current page.
pub(crate) fn errors(driver: &Driver) -> Result<Vec<String>, String> {
    let script = json!({ "script": "return window.collectedErrors?.splice(0) ?? []", "args": [] });
    serde_json::from_value(driver.command("POST", "/execute/sync", &script)?).map_err(|error| error.to_string())
}
