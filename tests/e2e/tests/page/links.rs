//! Links: the address bar holds a snapshot of the run, and opening it restores that snapshot.

use std::process::Command;
use std::{env, fs};

use ha_lab_browser::Browser;
use ha_lab_e2e::lab::{number, repository};
use ha_lab_e2e::{DESKTOP, Lab};
use ha_lab_test_support::sampling::sample_every;
use serde_json::{Value, json};

/// Encodes a snapshot as a URL fragment.
pub fn packed(browser: &Browser, snapshot: &Value) -> String {
    let payload = browser.eval_async(&format!(
        "const stream = new Blob([JSON.stringify({snapshot})]).stream().pipeThrough(new CompressionStream('deflate-raw'));
         return btoa(String.fromCharCode(...new Uint8Array(await new Response(stream).arrayBuffer())))"
    ));
    format!("#m=1.{}", payload.as_str().expect("a payload").replace('+', "-").replace('/', "_").replace('=', ""))
}

/// Decodes the snapshot in a link.
pub fn unpacked(lab: &Lab, link: &str) -> Value {
    let Some((_, payload)) = link.split_once("#m=1.") else { return Value::Null };
    lab.browser.eval_async(&format!(
        "const bytes = new Blob([Uint8Array.from(atob('{}'), letter => letter.charCodeAt())]);
         return await new Response(bytes.stream().pipeThrough(new DecompressionStream('deflate-raw'))).json()",
        payload.replace('-', "+").replace('_', "/")
    ))
}

/// Opens a link that has no view state, and returns the snapshot that the page then writes to the address bar.
pub fn follow(lab: &Lab, link: &str) -> Value {
    lab.browser.eval(&format!("location.hash = '{link}'"));
    lab.wait_until("the page has written its own link", || !address(lab).ends_with(link));
    unpacked(lab, &address(lab))
}

pub fn halab(arguments: &[&str]) -> String {
    let halab = env::var("HALAB").expect("HALAB is the path of halab: run ./dev e2e");
    let run = Command::new(halab).args(arguments).output().expect("halab runs");
    assert!(run.status.success(), "{}", String::from_utf8_lossy(&run.stderr));
    String::from_utf8(run.stdout).expect("text").trim().to_owned()
}

fn address(lab: &Lab) -> String {
    lab.browser.eval("return location.search + location.hash").as_str().unwrap_or_default().to_owned()
}

#[test]
#[ignore = "./dev prove runs it; CI runs a_scenario_from_the_map_is_one_entry_and_back_returns_to_the_run_before"]
fn back_leads_to_the_run_before() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let master = lab.master();
    lab.get(&format!("kill-{master}")).click();
    lab.pause();
    let clock = lab.clock();
    lab.wait_until("the address holds the snapshot", || address(&lab).contains("#m="));
    lab.get("scenario-open").click();
    lab.get("preset-split-brain").click();
    lab.get("dialog").wait_gone();
    lab.browser.eval("history.back()");
    let is_down = || lab.machines(&format!("[data-testid='node-{master}'][data-state='down']")).len() == 1;
    lab.wait_until("the first run is back", || is_down() && (lab.clock() - clock).abs() < 0.001);
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn back_and_forward_move_through_the_course_map_and_a_lesson() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    let master = lab.master();
    lab.get(&format!("kill-{master}")).click();
    lab.get("course-open").click();
    lab.get("chapter-1-availability").click();
    let at_step = |step| _ = lab.css(&format!("[data-testid='lesson-step'][data-step='{step}']")).wait();
    at_step(1);
    lab.get("lesson-next").click();
    at_step(2);
    lab.browser.eval("history.back()");
    at_step(1);
    lab.browser.eval("history.back()");
    lab.get("chapter-1-availability").wait();
    lab.browser.eval("history.back()");
    lab.get("dialog").wait_gone();
    lab.css(&format!("[data-testid='node-{master}'][data-state='down']")).wait();
    lab.browser.eval("history.go(3)");
    at_step(2);
    lab.close();
}

#[test]
#[ignore = "./dev prove runs it; CI runs the_query_follows_the_step_and_a_reload_keeps_the_answers"]
fn the_address_follows_a_lesson_that_it_opened() {
    let lab = Lab::open_simple("?lang=en&lesson=1-availability&step=1", DESKTOP);
    let at_step = |step| {
        lab.css(&format!("[data-testid='lesson-step'][data-step='{step}']")).wait();
        assert_eq!(lab.browser.eval("return new URLSearchParams(location.search).get('step')"), step);
    };
    at_step("1");
    lab.get("lesson-next").click();
    at_step("2");
    lab.get("lesson-leave").click();
    lab.get("lesson-step").wait_gone();
    assert_eq!(lab.browser.eval("return location.search.includes('lesson')"), false);
    for step in ["2", "1"] {
        lab.browser.eval("history.back()");
        at_step(step);
    }
    lab.close();
}

/// A browser changes the address at once, but fires `hashchange` later. On a busy machine, the page saves in between.
#[test]
fn a_changed_address_is_not_overwritten_before_its_event() {
    let lab = Lab::start(DESKTOP);
    lab.before_each_page(
        "addEventListener('hashchange', (event) => window.deliverHashChange || event.stopImmediatePropagation())",
    );
    lab.visit("?lang=en");
    lab.get("view-numbers").click();
    let saved = || lab.browser.eval("return sessionStorage.getItem('ha-lab.session')");
    let before = saved();
    lab.wait_until("the page has saved its session", || saved() != before);
    assert_eq!(address(&lab), "?lang=en#numbers");
    lab.browser.eval("window.deliverHashChange = true; dispatchEvent(new Event('hashchange'))");
    lab.get("n-availability").wait();
    lab.close();
}

#[test]
fn the_address_holds_the_snapshot_again_after_leaving_the_calculator() {
    let lab = Lab::open("?scenario=crash&at=3s", DESKTOP);
    lab.wait_until("the address holds the snapshot", || address(&lab).contains("#m="));
    let before = address(&lab);
    lab.get("view-numbers").click();
    lab.get("n-availability").wait();
    lab.get("view-lab").click();
    lab.wait_until("the address holds the same snapshot again", || address(&lab) == before);
    lab.close();
}

#[test]
fn an_address_can_be_written_by_hand() {
    let lab = Lab::open("?scenario=split-brain&at=12+s&seed=7&lang=zh", DESKTOP);
    lab.wait_until("the requested time is reached", || (lab.clock() - 12.0).abs() < 0.001);
    lab.tab("settings");
    assert_eq!(number(&lab.get("seed").text()), Some(7.0));
    lab.close();
}

#[test]
fn a_broken_link_is_explained_and_the_lab_runs() {
    for (query, words) in [("?lang=en#m=1.abc", "it is incomplete"), ("?lang=en&scenario=nothing", "nothing")] {
        let lab = Lab::open(query, DESKTOP);
        lab.wait_until("the notice is shown", || {
            lab.browser.find(".notice").is_some() && lab.css(".notice").text().contains(words)
        });
        lab.wait_until("the lab runs anyway", || lab.master_now().is_some());
        lab.close();
    }
}

/// Returns a time from the golden trace: just after the first failover, or else five seconds after the first fault.
fn interesting_time_s(name: &str) -> f64 {
    let transcript = fs::read_to_string(repository().join(format!("tests/golden/{name}.txt")))
        .expect("the scenario has a golden trace");
    let first = |words: &str, after: f64| {
        transcript.lines().filter(|line| line.contains(words)).filter_map(number).find(|at| *at > after)
    };
    let fault = first("[plan]", 0.0).unwrap_or_default();
    first("IS MASTER", fault).map_or(fault + 5.0, |at| at + 0.5)
}

/// Asserts that the page reproduces the command line's trace, and that its own link is short.
fn assert_opens(lab: &Lab, name: &str, link: &str) {
    let (expected, actual) = (unpacked(lab, link), follow(lab, link));
    assert!(expected["hash"].is_string(), "{name}");
    for field in ["hash", "at", "did"] {
        assert_eq!(actual[field], expected[field], "{field} of {name}");
    }
    assert!(lab.browser.url().len() < 2_000, "{name}");
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn the_link_of_every_built_in_scenario_opens_to_its_trace() {
    let lab = Lab::open("?lang=en&at=1s", DESKTOP);
    let files = repository().join("assets/scenarios").read_dir().expect("the built-in scenarios");
    let mut paths: Vec<_> = files.map(|file| file.expect("a file").path()).collect();
    paths.sort();
    for path in sample_every(8, paths) {
        let name = path.file_stem().and_then(|name| name.to_str()).expect("a name");
        assert_opens(&lab, name, &halab(&["link", name, "--at", &format!("{:.2}s", interesting_time_s(name))]));
    }
    lab.close();
}

#[test]
fn thirty_actions_open_to_their_trace_and_a_wrong_hash_is_reported() {
    let lab = Lab::open("?lang=en&at=1s", DESKTOP);
    let action = |n: usize| {
        let kind = ["machine_crash", "restart", "freeze", "thaw"][n % 4];
        json!([n * 1_913_377 + 1_000_003, { kind: { "on": { "node": n / 2 % 5 } } }])
    };
    let mut own = json!({
        "moment": 1, "seed": 4_711, "at": 60_000_000, "did": (0..30).map(action).collect::<Value>(),
        "but": {
            "title": [{ "en": "Our orders database", "zh": "订单数据库" }],
            "story": [{ "en": "Five machines in two zones, on a bad day.", "zh": "五台机器，两个机房，故障不断的一天。" }],
            "system": { "master_standby": { "standbys": [4], "recovery_us": [750_000] } },
        },
    });
    assert_opens(&lab, "thirty actions", &halab(&["link", &packed(&lab.browser, &own)]));
    assert!(lab.browser.find(".notice").is_none());
    own["hash"] = "1".into();
    assert_eq!(follow(&lab, &packed(&lab.browser, &own))["did"], own["did"], "the same actions are replayed");
    assert!(lab.css(".notice").text().contains("from another version"));
    lab.close();
}

#[test]
fn numbers_in_addresses_and_lessons_are_parsed_or_reported() {
    let lab = Lab::open("?lang=en&scenario=crash&seed=seven&at=1,500", DESKTOP);
    let notice = lab.css(".notice").text();
    assert!(notice.contains("“seven” is not a number") && notice.contains("1500 or 1.5"), "{notice}");
    lab.visit("?lang=en&lesson=1-availability");
    lab.get("outage-for").type_text("5000 ms");
    lab.get("outage-after").type_text(" soon");
    lab.get("outage-after-wrong").wait();
    assert_eq!(lab.browser.eval("return document.getElementById('outage-for').value"), "5");
    lab.shot("misread");
    lab.close();
}

#[test]
fn a_script_has_the_same_trace_as_on_the_command_line_also_after_a_reload() {
    let source = json!(include_str!("../../../../assets/levels/8.rhai"));
    let path = env::temp_dir().join(format!("ha-lab-script-{}.yaml", std::process::id()));
    fs::write(&path, format!("database: {{nodes: 3, script: {source}}}\nevents: [2s: kill A for 6s]")).unwrap();
    let link = halab(&["link", path.to_str().unwrap(), "--at", "15s"]);
    let _ = fs::remove_file(path);
    let lab = Lab::open_simple("?lang=en&at=1s", DESKTOP);
    assert_opens(&lab, "a script", &link);
    lab.visit("?lang=en");
    lab.get("code-text").wait();
    lab.wait_until("the run is restored", || {
        unpacked(&lab, &lab.browser.url())["hash"] == unpacked(&lab, &link)["hash"]
    });
    lab.close();
}
