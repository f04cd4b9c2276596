//! Simulates first visits in Chromium, to record which code they need.

use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ha_lab_browser::{Browser, DESKTOP, PHONE, Size};
use ha_lab_serve::Server;
use serde_json::json;

use crate::coverage::MARKS;

/// The viewport, query and CPU slowdown of each visit. The code that runs depends on the viewport, and on speed: on a
/// slow machine, frames and renders coincide that are separate on a fast one.
const VISITS: [(Size, &str, u32); 4] = [
    (DESKTOP, "?lang=en&theme=light", 1),
    (PHONE, "?lang=zh&theme=dark", 1),
    (DESKTOP, "?lang=en&theme=light", 6),
    (DESKTOP, "?lang=en&theme=light&details=1", 1),
];

/// How long the full program takes to arrive on a slow connection. Until then, the first part runs alone.
const FETCHING: Duration = Duration::from_secs(4);

/// Returns for each coverage point ([`points`](crate::coverage::points)) whether any visit reached it. A visit waits
/// until the page is ready, kills the first machine, and continues briefly.
pub fn reached(folder: &Path) -> Result<Vec<bool>> {
    let server = Server::start(0, ha_lab_serve::folder(folder.to_owned()))?;
    let mut reached = Vec::new();
    for (size, query, slowdown) in VISITS {
        let browser = Browser::start();
        browser.resize(size.width, size.height);
        browser.chromium("Emulation.setCPUThrottlingRate", &json!({ "rate": slowdown }));
        let kill = format!(
            "const watch = new MutationObserver(() => {{
               if (document.documentElement?.dataset.ready !== '1' || !window.program) return;
               watch.disconnect();
               setTimeout(() => {{
                 // A real click moves the focus, and the page moves it back.
                 const kill = document.querySelector('[data-testid^=kill-]');
                 kill.focus();
                 kill.dispatchEvent(new MouseEvent('mouseup', {{bubbles: true}}));
                 kill.click();
               }}, {half});
               setTimeout(() => {{
                 window.marks = new Uint8Array(program.{MARKS}.buffer).join('');
               }}, 2 * {half});
             }});
             watch.observe(document, {{attributes: true, childList: true, subtree: true}});",
            half = FETCHING.as_millis() / 2
        );
        browser.chromium("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": kill }));
        browser.goto(&format!("{}{query}", server.url()));
        let marks = marks(&browser)?;
        reached.resize(marks.len(), false);
        for (seen, mark) in reached.iter_mut().zip(marks.bytes()) {
            *seen |= mark == b'1';
        }
    }
    Ok(reached)
}

fn marks(browser: &Browser) -> Result<String> {
    let start = Instant::now();
    loop {
        let marks = browser.eval("return window.marks ?? null");
        if let Some(marks) = marks.as_str() {
            return Ok(marks.to_owned());
        }
        ensure!(start.elapsed() < Duration::from_secs(30), "the page does not get ready: {:?}", browser.errors());
        thread::sleep(Duration::from_millis(50));
    }
}
