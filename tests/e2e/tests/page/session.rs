//! The session: reloads, separate tabs, storage failures and long runs.

use std::env;

use ha_lab_e2e::{DESKTOP, Lab};
use ha_lab_test_support::sampling::sample_or;
use serde_json::{Value, json};

fn is_down(lab: &Lab, node: &str) -> bool {
    lab.machines(&format!("[data-testid='node-{node}'][data-state='down']")).len() == 1
}

/// Kills the master and waits for the failover. Returns the killed machine.
fn fail_over(lab: &Lab) -> String {
    let master = lab.master();
    lab.get(&format!("kill-{master}")).click();
    lab.wait_until("another machine is master", || lab.master_now().is_some_and(|now| now != master));
    master
}

#[test]
fn the_address_follows_after_a_reload_as_well() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let hash = || lab.browser.eval("return location.hash").as_str().unwrap_or_default().to_owned();
    lab.pause();
    lab.wait_until("the address holds the snapshot", || hash().starts_with("#m="));
    let before = hash();
    lab.browser.eval("window.isOld = true; location.reload()");
    let is_new = "return !window.isOld && document.documentElement.dataset.ready === '1'";
    lab.wait_until("the page has reloaded", || lab.browser.eval(is_new) == true);
    lab.get(&format!("kill-{}", lab.master())).click();
    lab.wait_until("the address includes the new action", || hash().starts_with("#m=") && hash() != before);
    lab.close();
}

#[test]
fn each_tab_has_a_session_of_its_own() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let killed = fail_over(&lab);
    lab.pause();
    let (first, before) = (lab.browser.command("GET", "/window", &Value::Null).expect("a tab"), lab.clock());

    let tab = lab.browser.command("POST", "/window/new", &json!({"type": "tab"})).expect("another tab");
    let go_to = |tab: &Value| lab.browser.command("POST", "/window", &json!({"handle": tab})).expect("the tab is open");
    go_to(&tab["handle"]);
    lab.visit("?lang=en");
    assert!(!is_down(&lab, &killed), "the new tab has a new session");
    lab.wait_until("the clock has advanced", || lab.clock() > 1.0);
    lab.visit("?lang=en");

    go_to(&first);
    lab.visit("?lang=en");
    lab.wait_until("the first tab is where it was", || is_down(&lab, &killed) && (lab.clock() - before).abs() < 0.001);
    lab.close();
}

#[test]
#[ignore = "./dev prove runs it; CI runs a_refused_value_is_reported_once_and_stored_when_there_is_room"]
fn a_storage_failure_is_reported_once() {
    let lab = Lab::start(DESKTOP);
    lab.before_each_page("Storage.prototype.setItem = () => { throw new DOMException('full', 'QuotaExceededError') };");
    lab.visit("?lang=en");
    // A notice disappears after a few seconds, possibly between two commands.
    let has_notice =
        || lab.browser.eval("return document.querySelector('.notice')?.innerText.includes('full or disabled')") == true;
    lab.wait_until("the error is shown", has_notice);
    lab.browser.eval("document.querySelector('.notice button')?.click()");
    lab.css(".notice").wait_gone();
    let clock = lab.clock();
    lab.wait_until("time for another try to save has passed", || lab.clock() > clock + 5.0);
    assert!(!has_notice(), "the notice appears only once");
    // A failing DOM call causes a real panic.
    lab.browser.eval("Node.prototype.insertBefore = () => { throw new Error('a test') }");
    lab.browser.press(&["?"]);
    lab.wait_until("the error is shown", || lab.browser.find(".failure[role='alert']").is_some());
    let text = lab.css(".failure").text();
    assert!(text.contains("could not be saved") && !text.contains("are saved"), "{text}");
}

#[test]
fn new_seeds_differ_after_days_and_with_a_coarse_clock() {
    let lab = Lab::start(DESKTOP);
    lab.before_each_page(
        "const now = performance.now.bind(performance);
         performance.now = () => 30 * 86_400_000 + Math.floor(now() / 100) * 100;",
    );
    lab.visit("?lang=en");
    lab.tab("settings");
    lab.get("seed").wait();
    let seeds = lab.browser.eval_async(
        "const seeds = new Set();
         while (seeds.size < 12 && performance.now() < 30 * 86_400_000 + 60_000) {
           document.querySelector(\"[data-testid='restart-new']\").click();
           await new Promise(next => setTimeout(next, 150));
           seeds.add(document.querySelector('[data-testid=seed]').textContent.match(/\\d+/)[0]);
         }
         return seeds.size;",
    );
    assert_eq!(seeds, 12);
    lab.close();
}

/// `HALAB_HOURS` and `HALAB_SCENARIO` set the simulated time and the scenario. The test also prints the speed.
#[test]
fn a_long_run_keeps_elements_and_memory_bounded() {
    let lab = Lab::start(DESKTOP);
    lab.before_each_page(
        "for (const name of ['instantiate', 'instantiateStreaming']) {
           const real = WebAssembly[name];
           WebAssembly[name] = async (...all) => {
             const made = await real.apply(WebAssembly, all), memory = (made.instance ?? made).exports?.memory;
             if (memory) window.memoryOfTheLab = memory;
             return made;
           };
         }",
    );
    lab.visit("?lang=en");
    let hours: f64 =
        env::var("HALAB_HOURS").map_or(sample_or(0.25, 1.0), |hours| hours.parse().expect("a number of hours"));
    let scenario = env::var("HALAB_SCENARIO").unwrap_or_else(|_| "random-failures".to_owned());
    lab.get("scenario-open").click();
    let file = ha_lab_e2e::lab::repository().join(&scenario);
    if file.is_file() {
        lab.get("file-input").type_text(&file.canonicalize().expect("it exists").to_string_lossy());
    } else {
        lab.get("all-scenarios").click();
        lab.get(&format!("preset-{scenario}")).click();
    }
    lab.get("dialog").wait_gone();
    lab.choose("speed", 18);
    let elements = || lab.browser.eval("return document.querySelectorAll('*').length").as_u64().expect("a number");
    let memory = || lab.browser.eval("return window.memoryOfTheLab.buffer.byteLength").as_u64().expect("a number");
    let start = std::time::Instant::now();
    let mut max_elements = 0;
    for step in 1..=10 {
        let to_s = hours * 360.0 * f64::from(step);
        while lab.clock() < to_s {
            std::thread::sleep(std::time::Duration::from_millis(500));
        }
        max_elements = max_elements.max(elements());
        let (mib, elapsed_s) = (memory() >> 20, start.elapsed().as_secs_f64());
        println!("{scenario}, {:.2} h: {} elements, {mib} MiB, {:.0}×", to_s / 3_600.0, elements(), to_s / elapsed_s);
    }
    assert!(max_elements < 2_500, "{max_elements} elements");
    assert!(memory() < 200 << 20, "{} MiB", memory() >> 20);
    lab.close();
}
