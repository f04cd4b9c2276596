//! Controls the frame rate and the clock of the page under test.
//!
//! Without a GPU, a running page keeps a core busy. `HALAB_FRAME_MS` delays each frame by that many milliseconds, and
//! makes the page's clock skip ahead while a test waits. `HALAB_LAG_MS` makes the delays random, to provoke races.

use std::time::{Duration, Instant};
use std::{env, thread};

use serde_json::json;

use crate::Browser;

/// A test that waits longer than this is assumed to be waiting for simulated time.
const LONG_WAIT: Duration = Duration::from_millis(300);
/// How far the clock skips. Together with the frame's own time, this is about the longest frame that the page simulates
/// in full.
const SKIP_MS: u32 = 160;

/// Returns the script to run before the page's own scripts, or `None` if the page should run in real time.
pub fn script() -> Option<String> {
    let frames = include_str!("frames.js");
    let lagging = milliseconds("HALAB_LAG_MS");
    let lagging = lagging.map(|lag| format!("const LAG_MS = {lag};\n{frames}{}", include_str!("lag.js")));
    lagging.or_else(|| milliseconds("HALAB_FRAME_MS").map(|pause| format!("const pause = () => {pause};\n{frames}")))
}

/// Returns the value of an environment variable, unless it is unset or 0.
fn milliseconds(name: &str) -> Option<u32> {
    let value = env::var(name).ok()?.parse().unwrap_or_else(|_| panic!("{name} is a number of milliseconds"));
    (value > 0).then_some(value)
}

/// Sleeps between two polls of a wait that began at `since`. The clock skips once per poll, so a test misses no more on
/// a busy machine than on an idle one.
pub fn poll_delay(browser: &Browser, since: Instant) {
    let is_long = since.elapsed() > LONG_WAIT;
    thread::sleep(Duration::from_millis(if is_long { 100 } else { 50 }));
    if is_long {
        let skip = json!({ "script": format!("window.skip?.({SKIP_MS})"), "args": [] });
        // The page may be unloading.
        drop(browser.command("POST", "/execute/sync", &skip));
    }
}
