//! Loading: the second part of the program arrives while the first runs, and failures are reported.

use ha_lab_e2e::{DESKTOP, Lab};
use serde_json::json;

/// Lists how the second part was requested: "fetch" in the background, or "xmlhttprequest" when it was needed at once.
const REQUESTS: &str = "return performance.getEntriesByType('resource')
    .filter(e => e.name.endsWith('_more.wasm')).map(e => e.initiatorType)";

/// Makes the background fetch of the second part hang.
const HANG_FETCH: &str = "
    const real = window.fetch;
    window.fetch = (what, ...more) => String(what).endsWith('_more.wasm') ? new Promise(() => {}) : real(what, ...more);";

/// Makes the synchronous request for the second part fail.
const FAIL_SYNC_REQUEST: &str = "
    const open = XMLHttpRequest.prototype.open;
    XMLHttpRequest.prototype.open = function (how, what, ...more) { open.call(this, how, what + '.lost', ...more) };";

/// Records the requests for the second part at the time when the first machine is shown as down. Later frames may need
/// that part.
const WATCH_FIRST_DOWN: &str = "
    const watch = new MutationObserver(() => {
      if (!document.querySelector('[data-state=down]')) return;
      watch.disconnect();
      window.askedUntilDown = performance.getEntriesByType('resource')
        .filter(e => e.name.endsWith('_more.wasm')).map(e => e.initiatorType);
    });
    watch.observe(document, {attributes: true, childList: true, subtree: true});";

/// Kills the master soon after the page is ready. On a busy machine, a WebDriver click would come after the seconds
/// that the first part covers.
const KILL_SOON: &str = "
    new MutationObserver((_, ready) => {
      if (!document.documentElement?.dataset.ready) return;
      ready.disconnect();
      setTimeout(() => {
        const kill = document.querySelector('[data-testid=kill-0]');
        kill.focus();
        kill.dispatchEvent(new MouseEvent('mouseup', {bubbles: true}));
        kill.click();
      }, 300);
    }).observe(document, {attributes: true, subtree: true});";

#[test]
fn the_first_visit_does_not_wait_for_the_second_part() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    lab.wait_until("the second part is requested", || lab.browser.eval(REQUESTS) != json!([]));
    // On a busy machine it may be needed while it is still loading, and is then requested again.
    assert_eq!(lab.browser.eval(REQUESTS)[0], "fetch", "something in the first part needed it before it was ready");
    lab.close();
}

#[test]
fn the_second_part_is_loaded_at_once_when_it_is_needed() {
    let lab = Lab::start_simple(DESKTOP);
    lab.before_each_page(HANG_FETCH);
    lab.before_each_page(WATCH_FIRST_DOWN);
    lab.before_each_page(KILL_SOON);
    lab.browser.goto(&format!("{}?lang=en", lab.url()));
    let master = "0";
    lab.wait_until("the master is down", || lab.machines("[data-state='down']") == [master]);
    let requests = lab.browser.eval("return window.askedUntilDown");
    assert_eq!(requests, json!([]), "the first machine can be killed without the second part");
    lab.wait_until("another machine is master", || lab.master_now().is_some_and(|now| now != master));
    lab.get("moment-open").click();
    lab.get("dialog").wait();
    assert_eq!(lab.browser.eval(REQUESTS), json!(["xmlhttprequest"]));
    lab.close();
}

#[test]
fn a_missing_second_part_is_reported() {
    let lab = Lab::start(DESKTOP);
    lab.before_each_page(HANG_FETCH);
    lab.before_each_page(FAIL_SYNC_REQUEST);
    // A failover needs the second part sooner.
    lab.before_each_page(KILL_SOON);
    lab.browser.goto(&format!("{}?lang=en", lab.url()));
    lab.wait_until("the error is shown", || lab.browser.find(".failure[role='alert']").is_some());
    let text = lab.css(".failure").text();
    assert!(text.contains("failed to load"), "{text}");
    assert!(text.contains("Try again"), "{text}");
}

#[test]
fn a_program_that_fails_to_load_is_reported() {
    let lab = Lab::start(DESKTOP);
    lab.before_each_page(
        "WebAssembly.compileStreaming = WebAssembly.instantiateStreaming = () => Promise.reject(new TypeError('no way'));",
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
    // A failing DOM call causes a real panic.
    lab.browser.eval("Node.prototype.insertBefore = () => { throw new Error('a test') }");
    lab.browser.press(&["?"]);
    lab.wait_until("the error is shown", || lab.browser.find(".failure[role='alert']").is_some());
    let text = lab.css(".failure").text();
    assert!(text.contains("Seed") && text.contains("saved"), "{text}");
    lab.css(".failure .primary").click();
    lab.wait_until("the page is back", || lab.browser.find("html[data-ready='1'] [data-testid='undo']").is_some());
    lab.wait_until("the kill has been replayed", || {
        lab.machines(&format!("[data-testid='node-{master}'][data-state='down']")).len() == 1
    });
    assert!(lab.clock() > 1.0, "the run resumes shortly before the panic");
}
