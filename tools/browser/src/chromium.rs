//! Chromium's options, and what W3C WebDriver lacks: its debugging protocol and chromedriver's log.

use std::env;

use serde_json::{Value, json};

use crate::driver::{Driver, timeouts};
use crate::process::Process;

/// Returns the port that chromedriver has printed, if any.
pub(crate) fn port(process: &Process) -> Option<u16> {
    process.output().split_once("started successfully on port ")?.1.split_once('.')?.0.parse().ok()
}

/// Returns the capabilities of a new session.
pub(crate) fn capabilities() -> Value {
    let mut options = json!({
        "args": [
            "--headless",
            "--no-sandbox",
            "--disable-gpu",
            // Saves starting a process.
            "--in-process-gpu",
            "--disable-extensions",
            // Otherwise a click can miss its target while the page is still scrolling.
            "--disable-smooth-scrolling",
            "--disable-dev-shm-usage",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--force-color-profile=srgb",
            "--lang=en",
            // A test calls few of the program's functions, so don't validate the rest on each visit.
            "--js-flags=--wasm-lazy-validation",
        ],
    });
    if let Ok(binary) = env::var("CHROME") {
        options["binary"] = binary.into();
    }
    json!({
        "browserName": "chrome",
        "goog:chromeOptions": options,
        "goog:loggingPrefs": { "browser": "ALL" },
        "timeouts": timeouts(),
    })
}

pub(crate) fn command(driver: &Driver, command: &str, params: &Value) -> Result<Value, String> {
    driver.command("POST", "/goog/cdp/execute", &json!({ "cmd": command, "params": params }))
}

pub(crate) fn resize(driver: &Driver, width: u32, height: u32) -> Result<(), String> {
    let size = json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
    command(driver, "Emulation.setDeviceMetricsOverride", &size).map(drop)
}

pub(crate) fn reduce_motion(driver: &Driver) -> Result<(), String> {
    let media = json!({ "features": [{ "name": "prefers-reduced-motion", "value": "reduce" }] });
    command(driver, "Emulation.setEmulatedMedia", &media).map(drop)
}

pub(crate) fn set_medium(driver: &Driver, medium: &str) -> Result<(), String> {
    command(driver, "Emulation.setEmulatedMedia", &json!({ "media": medium })).map(drop)
}

pub(crate) fn errors(driver: &Driver) -> Result<Vec<String>, String> {
    let log = driver.command("POST", "/se/log", &json!({ "type": "browser" }))?;
    let entries = log.as_array().map_or_default(Vec::as_slice);
    let severe = entries.iter().filter(|entry| entry["level"] == "SEVERE");
    Ok(severe.map(|entry| entry["message"].as_str().unwrap_or_default().to_owned()).collect())
}
