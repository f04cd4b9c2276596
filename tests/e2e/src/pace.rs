//! How time passes in the page under test.
//!
//! Without a graphics card, a page that plays keeps a core busy. With `HA_LAB_FRAME_MS` each frame comes after such a pause, and
//! while a test waits the page's clock skips ahead. With `HA_LAB_LAG_MS` the pauses are random, to provoke races.

use std::time::{Duration, Instant};
use std::{env, thread};

use serde_json::json;

use crate::webdriver::Browser;

/// Who waits longer than this waits for simulated time.
const LONG_WAIT: Duration = Duration::from_millis(300);
/// With a frame's own time it is about the longest frame that the page plays in full.
const SKIP_MS: u32 = 160;

/// What runs in each page before the page's own scripts; nothing if time is to pass as it does for everybody.
pub(crate) fn script() -> Option<String> {
    let frames = include_str!("frames.js");
    let lagging = milliseconds("HA_LAB_LAG_MS");
    let lagging = lagging.map(|lag| format!("const LAG_MS = {lag};\n{frames}{}", include_str!("lag.js")));
    lagging.or_else(|| milliseconds("HA_LAB_FRAME_MS").map(|pause| format!("const pause = () => {pause};\n{frames}")))
}

/// What this variable of the environment says, unless that is 0.
fn milliseconds(name: &str) -> Option<u32> {
    let said = env::var(name).ok()?.parse().unwrap_or_else(|_| panic!("{name} is a number of milliseconds"));
    (said > 0).then_some(said)
}

/// The pause between two looks of a wait that began at `since`. The clock skips once for each look, so a test on a busy machine
/// misses no more than one on an idle machine.
pub fn rest(browser: &Browser, since: Instant) {
    let is_long = since.elapsed() > LONG_WAIT;
    thread::sleep(Duration::from_millis(if is_long { 100 } else { 50 }));
    if is_long {
        let skip = json!({ "script": format!("window.skip?.({SKIP_MS})"), "args": [] });
        // The page may be going away just now.
        drop(browser.command("POST", "/execute/sync", &skip));
    }
}
