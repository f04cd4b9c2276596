//! Load times on a limited connection.

use std::thread;
use std::time::{Duration, Instant};

use ha_lab_browser::Browser;
use ha_lab_e2e::lab::page_folder;
use ha_lab_e2e::{DESKTOP, server};
use serde_json::{Value, json};

use crate::quantile;

const LOADS: usize = 3;
/// The rate in kbit/s and the latency in milliseconds. The goals are for the first.
const CONNECTIONS: [(u32, u32); 2] = [(1_600, 150), (10_000, 40)];
/// What is timed: its name, its query, the selector that it waits for, and its goal in seconds.
const VISITS: [(&str, &str, &str, u32); 3] = [
    ("a running lab", "", "[data-ready] [data-testid=availability]", 8),
    ("a link's run", "?scenario=crash&at=12s", "[data-testid^=node-][data-state=down]", 9),
    ("the course", "?lesson=1-availability", ".l-page", 10),
];

/// Records when the picture is painted, when `SELECTOR` appears, and the longest task, in milliseconds.
const WATCH: &str = "
    window.times = { longest: 0 };
    new PerformanceObserver((list) => {
      times.longest = Math.max(times.longest, ...list.getEntries().map((task) => task.duration));
    }).observe({ type: 'longtask' });
    new MutationObserver(() => {
      for (const [name, selector] of [['picture', '.picture'], ['shown', 'SELECTOR']]) {
        if (!times[name] && document.querySelector(selector)) {
          requestAnimationFrame(() => setTimeout(() => { times[name] ??= performance.now() }));
        }
      }
    }).observe(document, { attributes: true, childList: true, subtree: true });";

pub fn run() {
    let server = server::start_gzipped(&page_folder()).expect("the page is built");
    for (kbit, latency_ms) in CONNECTIONS {
        println!("\nloading: {kbit} kbit/s, {latency_ms} ms, gzip -9, the median of {LOADS} fresh profiles");
        let rate = kbit * 1_000 / 8;
        let network =
            json!({"offline": false, "latency": latency_ms, "downloadThroughput": rate, "uploadThroughput": rate});
        for (name, query, selector, goal_s) in VISITS {
            let loads = [(); LOADS].map(|()| load(&format!("{}{query}", server.url()), selector, &network));
            let median = |key: &str| quantile(&mut loads.each_ref().map(|times| times[key].as_f64().expect(key)), 0.5);
            if query.is_empty() {
                println!("{:>10.1} s  a picture (goal 1)", median("picture") / 1e3);
            }
            let (shown_s, longest_ms) = (median("shown") / 1e3, median("longest"));
            println!("{shown_s:>10.1} s  {name} (goal {goal_s}); longest task over 50 ms: {longest_ms:.0} (goal 200)");
        }
    }
}

/// Returns the times of one visit, which lasts until all groups have loaded.
fn load(url: &str, selector: &str, network: &Value) -> Value {
    let browser = Browser::start();
    browser.resize(DESKTOP.width, DESKTOP.height);
    browser
        .chromium("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": WATCH.replace("SELECTOR", selector) }));
    browser.chromium("Network.enable", &json!({}));
    browser.chromium("Network.emulateNetworkConditions", network);
    browser.goto(url);
    let start = Instant::now();
    while browser.eval("return times.shown && !('loading' in document.documentElement.dataset)") != true {
        assert!(start.elapsed() < Duration::from_mins(1), "{url} doesn't load");
        thread::sleep(Duration::from_millis(500));
    }
    let times = browser.eval("return times");
    browser.quit();
    times
}
