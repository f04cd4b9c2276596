//! Loading: the opening picture, the groups that arrive while the lab runs, and failures.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use ha_lab_e2e::lab::{number, page_folder};
use ha_lab_e2e::server::{POLICY, on_unused_port, with_policy};
use ha_lab_e2e::{DESKTOP, Lab, PHONE, Size};
use ha_lab_serve::{Server, folder};
use ha_lab_test_support::sampling::sample_every;
use serde_json::json;

use crate::offline::next_build;

/// A host with the strict content security policy, which delays some files for as long as a test wants.
struct SlowHost {
    server: Server,
    state: Arc<Mutex<HostState>>,
}

#[derive(Clone)]
struct HostState {
    files: PathBuf,
    is_withheld: fn(&str) -> bool,
}

impl SlowHost {
    fn visit(lab: &Lab, query: &str, is_withheld: fn(&str) -> bool) -> Self {
        let state = Arc::new(Mutex::new(HostState { files: page_folder(), is_withheld }));
        let server = on_unused_port(|| {
            let state = Arc::downgrade(&state);
            let current = move || Some(state.upgrade()?.lock().ok()?.clone());
            Server::start(0, move |request| {
                while (current()?.is_withheld)(request.path) {
                    thread::sleep(Duration::from_millis(20));
                }
                let mut body = folder(current()?.files)(request)?;
                if request.path == "index.html" {
                    body.bytes = with_policy(POLICY, &String::from_utf8_lossy(&body.bytes)).into_bytes().into();
                }
                Some(body)
            })
        });
        let host = Self { server: server.expect("a port"), state };
        lab.browser.goto(&format!("{}{query}", host.server.url()));
        host
    }

    fn withhold(&self, is_withheld: fn(&str) -> bool) {
        self.state.lock().unwrap().is_withheld = is_withheld;
    }
}

/// Checks the console. The policy blocks one inline script, as `docs/hosting.md` says.
fn assert_no_errors(lab: &Lab) {
    let errors = lab.browser.errors();
    assert!(errors.len() <= 1 && errors.iter().all(|error| error.contains("inline script")), "{errors:?}");
}

/// Returns the playhead's time in seconds. Unlike `Lab::clock`, it doesn't wait for the lab to start.
fn clock(lab: &Lab) -> f64 {
    let text = lab.browser.eval("return document.querySelector('[data-testid=clock]')?.textContent ?? '0'");
    text.as_str().unwrap().split(':').fold(0.0, |sum, part| 60.0 * sum + number(part).unwrap())
}

fn all_but_the_picture(name: &str) -> bool {
    !["index.html", "start-", "opening-", "main-"].iter().any(|prefix| name.starts_with(prefix))
        && name.rsplit('.').next() != Some("js")
}

fn all_but_the_main_module(name: &str) -> bool {
    all_but_the_picture(name) && !(name.starts_with("app-") && name.ends_with("_bg.wasm"))
}

#[test]
fn the_main_module_plays_a_whole_failover_and_the_course_opens_when_it_arrives() {
    for size in sample_every(2, [DESKTOP, PHONE]) {
        let lab = Lab::start_simple(size);
        let host = SlowHost::visit(&lab, "?lang=en", all_but_the_main_module);
        lab.wait_until("the lab is measuring", || lab.get("availability").text().contains("100"));
        lab.get("kill-0").click();
        lab.wait_until("the caption names the outage", || lab.get("caption").text().contains("No request succeeds"));
        lab.wait_until("a standby has taken over", || lab.master_now().is_some_and(|master| master != "0"));
        assert!(lab.get("steps").is_shown());
        assert!((1.0..99.0).contains(&lab.availability()), "{}", lab.availability());
        lab.css(".run-chart .unserved").wait();

        lab.get("course-open").click();
        lab.css("[data-testid='course-open'][aria-busy='true']").wait();
        lab.get("loading").wait();
        lab.assert_accessible("while the course is loading");
        let before = clock(&lab);
        lab.wait_until("the run goes on", || clock(&lab) > before + 1.0);
        host.withhold(|_| false);
        lab.get("core-path").wait();
        assert!(lab.browser.find("[aria-busy='true'], [data-testid='loading']").is_none());
        assert_no_errors(&lab);
    }
}

/// Records the boxes of the picture, and the largest distance that each has moved in any later frame.
const WATCH_BOXES: &str = "
    const boxes = () => [...document.querySelectorAll('.app :is(button, select, a, .box, .wire, .sentence, .hint, .legend, .time)')]
      .map(element => [element.getAttribute('class') + element.textContent, element.getBoundingClientRect()]);
    const pictured = boxes();
    window.moved = {};
    (function compare() {
      const shown = boxes();
      if (shown.length !== pictured.length) moved.count = [pictured.length, shown.length];
      else pictured.forEach(([name, box], index) => {
        const distance = Math.max(...['left', 'top', 'right', 'bottom'].map(side => Math.abs(box[side] - shown[index][1][side])));
        if (distance > 2) moved[name] = distance;
      });
      requestAnimationFrame(compare);
    })();
    return pictured.length";

#[test]
fn nothing_jumps_when_the_lab_replaces_the_picture() {
    for (width, height, query) in sample_every(
        3,
        [
            (1366, 768, "?lang=en&theme=light"),
            (1013, 601, "?lang=zh&theme=dark"),
            (375, 667, "?lang=zh&theme=light"),
            (393, 852, "?lang=en&theme=dark"),
            (820, 1180, "?lang=en&theme=light"),
        ],
    ) {
        let lab = Lab::start_simple(Size { width, height });
        let host = SlowHost::visit(&lab, query, all_but_the_picture);
        lab.css("[data-pictured='kill-0']").wait();
        assert!(lab.browser.eval(WATCH_BOXES).as_u64() > Some(30));
        host.withhold(all_but_the_main_module);
        lab.wait_until("the lab has run for a while", || clock(&lab) > 1.5);
        assert_eq!(lab.browser.eval("return moved"), json!({}), "{width} × {height} {query}");
        assert_no_errors(&lab);
    }
}

#[test]
fn clicks_in_the_picture_are_carried_out_and_a_kill_follows_some_healthy_seconds() {
    let lab = Lab::start_simple(PHONE);
    let host = SlowHost::visit(&lab, "?lang=en", all_but_the_picture);
    for control in ["kill-0", "kill-0", "play", "view-numbers", "lang"] {
        lab.css(&format!("[data-pictured='{control}']")).click();
    }
    assert_eq!(lab.css("[data-pictured='kill-0'][aria-busy='true']").text(), "模拟宕机");
    host.withhold(all_but_the_main_module);
    lab.wait_until("A is down, and the run is paused", || {
        lab.machines("[data-state='down']") == ["0"] && !lab.is_playing()
    });
    assert!((3.0..4.0).contains(&clock(&lab)) && lab.availability() > 99.0, "{}", clock(&lab));
    assert_eq!(lab.css("[data-testid='view-numbers'][aria-busy='true']").text(), "计算器");
    assert_no_errors(&lab);
}

#[test]
fn another_address_shows_only_the_header_and_the_progress() {
    let lab = Lab::start_simple(DESKTOP);
    let host = SlowHost::visit(&lab, "?lang=en&scenario=web-service", all_but_the_picture);
    lab.css("#start progress").wait();
    assert!(lab.css(".head").is_shown() && lab.browser.find(".stage").is_none());
    host.withhold(|name| all_but_the_main_module(name) && !name.contains("_families"));
    lab.css(".picture.tiered").wait();
    assert_no_errors(&lab);
}

#[test]
fn after_a_new_deployment_try_again_loads_it_and_keeps_the_users_work() {
    let (lab, next) = (Lab::start_simple(DESKTOP), next_build());
    let host = SlowHost::visit(&lab, "?lang=en", |name| all_but_the_main_module(name) && !name.contains("_menus"));
    lab.get("kill-0").wait();
    lab.choose("quick-0", 0);
    lab.wait_until("the new setting applies", || lab.get("quick-0").attribute("data-index").as_deref() == Some("0"));
    *host.state.lock().unwrap() = HostState { files: next.0.clone(), is_withheld: |_| false };
    lab.get("kill-0").click();
    lab.pause();
    lab.get("view-numbers").click();
    lab.get("loading-retry").wait();
    let state =
        || (lab.get("clock").text(), lab.machines("[data-state='down']"), lab.get("quick-0").attribute("data-index"));
    let before = state();
    lab.get("loading-retry").click();
    lab.get("y-run").wait();
    lab.get("view-lab").click();
    lab.wait_until("the run is as it was", || state() == before);
}

#[test]
fn a_chapter_that_fails_to_load_offers_to_try_again() {
    let lab = Lab::start_simple(PHONE);
    lab.before_each_page(
        "const real = fetch;
         window.attempts = 0;
         window.fetch = (url) => /[.]txt$/.test(url) && ++attempts <= 4 ? Promise.reject(new TypeError('a test')) : real(url);",
    );
    lab.visit("?lang=en&lesson=1-availability");
    lab.get("loading-retry").wait();
    assert_eq!(lab.browser.eval("return attempts"), 4);
    lab.get("loading-retry").click();
    lab.get("lesson").wait();
    assert!(!lab.get("loading").is_shown());
    lab.close();
}

#[test]
fn modules_load_after_a_failed_request_and_with_any_content_type() {
    let lab = Lab::start(DESKTOP);
    lab.before_each_page(
        "const real = fetch;
         window.failed = new Set();
         window.fetch = async (url) => {
           if (/(_bg.wasm|_tools.wasm|.js)$/.test(url) && failed.size < failed.add(String(url)).size) throw new TypeError('a test');
           return new Response((await real(url)).body, { headers: { 'content-type': 'application/octet-stream' } });
         };",
    );
    lab.visit("?lang=en");
    lab.get("metrics").wait();
    assert!(lab.browser.eval("return failed.size").as_u64() >= Some(3));
}

#[test]
fn a_program_that_fails_to_load_is_reported() {
    let lab = Lab::start(DESKTOP);
    lab.before_each_page(
        "WebAssembly.compileStreaming = WebAssembly.instantiateStreaming = () => Promise.reject(new WebAssembly.CompileError('no way'));",
    );
    lab.browser.goto(&format!("{}?lang=zh", lab.url()));
    lab.wait_until("the error is shown", || lab.browser.find(".failure[role='alert']").is_some());
    let text = lab.css(".failure").text();
    assert!(text.contains("实验室无法启动") && text.contains("重试"), "{text}");
}

#[test]
fn after_a_panic_the_seed_is_shown_and_a_restart_leads_to_just_before_it() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let master = lab.master();
    lab.get(&format!("kill-{master}")).click();
    lab.wait_until("another machine is master", || lab.master_now().is_some_and(|now| now != master));
    // A busy machine counts as a slow device, which seldom saves while it plays.
    lab.pause();
    lab.wait_until("the paused run is saved", || {
        let saved = "return Object.entries(sessionStorage).find(([key]) => key.endsWith('session-trace'))?.[1]";
        let saved_us = lab.browser.eval(saved).as_str().and_then(|text| text.split(' ').next()?.parse::<f64>().ok());
        saved_us.is_some_and(|us| (us / 1e6 - lab.clock()).abs() < 0.01)
    });
    // A failing DOM call causes a real panic.
    lab.browser.eval("Node.prototype.insertBefore = () => { throw new Error('a test') }");
    lab.browser.press(&["?"]);
    lab.wait_until("the error is shown", || lab.browser.find(".failure[role='alert']").is_some());
    let text = lab.css(".failure").text();
    assert!(text.contains("Seed") && text.contains("saved"), "{text}");
    lab.css(".failure .primary").click();
    lab.wait_until("the page is back", || lab.browser.find("html[data-ready='1'] [data-testid='play']").is_some());
    lab.wait_until("the kill has been replayed", || {
        lab.machines(&format!("[data-testid='node-{master}'][data-state='down']")).len() == 1
    });
    assert!(lab.clock() > 1.0, "the run resumes shortly before the panic");
}

/// Scripts that take away what Safari 16.3, Chrome 110 and Firefox 120 lack.
pub const OLD_BROWSERS: [&str; 3] = [
    "window.CSSStyleSheet = window.Node; for (const it of [Document, ShadowRoot]) delete it.prototype.adoptedStyleSheets",
    "const real = CSS.supports; CSS.supports = (text) => real(text.replace('color-mix', 'unknown'))",
    "const real = CSS.supports; CSS.supports = (text) => real(text.replace(':has', ':unknown'))",
];

#[test]
fn an_old_browser_gets_the_versions_that_it_needs_and_no_program() {
    for (script, query) in OLD_BROWSERS.into_iter().zip(["lang=en", "lang=zh&lesson=kubernetes", "embed"]) {
        let lab = Lab::start(DESKTOP);
        lab.before_each_page(&format!("{script}; window.fetch = () => window.hasFetched = true"));
        lab.browser.goto(&format!("{}?{query}", lab.url()));
        lab.wait_until("the picture is shown", || lab.browser.find(".failure[role='alert'] img").is_some());
        let text = lab.css(".failure").text();
        assert!(["Safari 16.4", "Chrome 111", "Firefox 121"].iter().all(|version| text.contains(version)), "{text}");
        assert_eq!(lab.browser.eval("return 'hasFetched' in window"), false);
    }
}
