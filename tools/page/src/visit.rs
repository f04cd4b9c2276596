//! First visits, to see which of the program they need.

use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ha_lab_browser::{Browser, DESKTOP, FRAME, PHONE, Size};
use ha_lab_serve::Server;
use serde_json::json;

use crate::watch::MARKS;

/// What is needed depends a little on where one looks from, and how fast: on a slow machine, frames and renderings meet that
/// are apart on a fast one. With each visit, how many times slower the processor is made.
const VISITS: [(Size, &str, u32); 4] = [
    (DESKTOP, "?lang=en&theme=light", 1),
    (PHONE, "?lang=zh&theme=dark", 1),
    (DESKTOP, "?lang=en&theme=light", 6),
    (FRAME, "?embed&lang=en&theme=light", 1),
];

/// After the page is ready, the second part is on its way for as long where the line is slow. Until then the first part has
/// to do alone.
const FETCHING: Duration = Duration::from_secs(4);

/// Which places of the program ([`places`](crate::watch::places)) were reached until the page was ready, its first machine
/// was killed, and a little longer, in any of the visits.
pub fn reached(folder: &Path) -> Result<Vec<bool>> {
    let server = Server::start(0, ha_lab_serve::folder(folder.to_owned()))?;
    let mut reached = Vec::new();
    for (size, query, slower) in VISITS {
        let browser = Browser::start();
        browser.resize(size.width, size.height);
        browser.chromium("Emulation.setCPUThrottlingRate", &json!({ "rate": slower }));
        let kill = format!(
            "const watch = new MutationObserver(() => {{
               if (document.documentElement?.dataset.ready !== '1' || !window.program) return;
               watch.disconnect();
               setTimeout(() => {{
                 // A mouse button that is pressed moves the focus, and the page moves it back.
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
