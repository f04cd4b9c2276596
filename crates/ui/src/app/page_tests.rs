//! Tests of the whole app: failovers, reloads, links and the language.

use ha_lab_engine::snapshot::Snapshot;
use serde_json::json;

use super::headless::Headless;
use crate::browser::{self, Store};
use crate::core::Effect;
use crate::widgets::event_kind::EventKind;

const STANDBY: [(&str, &str); 2] = [("data-role", "standby"), ("data-state", "up")];

#[test]
fn a_killed_master_is_restarted_and_comes_back_as_a_standby() {
    let mut page = Headless::open("?lang=en");
    let (old, new) = (page.fail_over(), page.masters());
    page.click(&format!("restart-{old}"));
    page.wait_until("the old master is a standby", |page| page.machines(&STANDBY).contains(&old));
    assert_eq!(page.masters(), new, "there is no failback");
}

#[test]
fn killing_a_standby_costs_no_availability() {
    let mut page = Headless::open("?lang=en");
    page.click("kill-2");
    let killed_ms = page.clock_ms();
    page.wait_until("five more seconds are over", |page| page.clock_ms() > killed_ms + 5_000);
    assert_eq!((page.masters(), page.down()), (vec![0], vec![2]));
    assert!(page.text("availability").starts_with("100"), "{}", page.text("availability"));
}

#[test]
fn a_live_region_announces_events_until_they_are_undone() {
    let names_the_crash = |page: &Headless| {
        let regions = page.body().all(|it| it.has_class("sr") && it.attribute("aria-live").is_some());
        regions.iter().any(|region| region.text().contains("A crashes"))
    };
    let mut page = Headless::open("?lang=en");
    page.click("kill-0");
    page.wait_until("the live region names the crash", names_the_crash);
    page.click("undo");
    assert!(!names_the_crash(&page));
}

#[test]
fn switching_the_language_does_not_disturb_the_lab() {
    let mut page = Headless::open("?lang=en");
    page.click("kill-0");
    let before_ms = page.clock_ms();
    page.click("lang");
    assert!(page.clock_ms() > before_ms);
    assert_eq!(page.down(), [0]);
}

#[test]
fn a_reload_resumes_the_run() {
    let mut page = Headless::open("?lang=en");
    let (killed, before_ms) = (page.fail_over(), page.clock_ms());
    page.visit("?lang=en");
    assert!(page.is_playing() && page.clock_ms() > before_ms);
    assert_eq!(page.down(), [killed]);

    page.click("play");
    let paused_ms = page.clock_ms();
    page.visit("?lang=en");
    assert_eq!((page.clock_ms(), page.is_playing()), (paused_ms, false));
    page.click("undo");
    assert!(page.down().is_empty(), "the kill from before the reload is undone");
}

#[test]
fn auto_and_a_chosen_speed_survive_links_and_reloads() {
    let is_auto = |page: &Headless| page.lab().pace().auto_permille.is_some();
    let mut page = Headless::open("?lang=en");
    page.click("kill-0");
    page.wait_for("speed-note", "slowed");
    page.visit("?lang=en");
    let with_auto = page.lab().snapshot();
    assert!(is_auto(&page));
    page.apply(Effect::SetSpeed(1_000));
    page.visit("?lang=en");
    let with_speed = page.lab().snapshot();
    assert!(!is_auto(&page));
    for (snapshot, expected) in [(with_auto, true), (with_speed, false)] {
        page.apply(Effect::OpenSnapshot(Box::new(snapshot), None));
        assert_eq!(is_auto(&page), expected);
    }
}

#[test]
fn a_click_on_a_phase_goes_back_to_it() {
    let mut page = Headless::open_simple("?lang=en&scenario=crash&at=20s");
    for (step, caption) in [(6, "is becoming the master"), (1, "still believe")] {
        page.click(&format!("failover-step-{step}"));
        page.wait_for("caption", caption);
        assert!(!page.is_playing());
    }
}

#[test]
fn a_session_saved_by_an_older_release_opens() {
    // Older releases kept one session for all tabs.
    Store::Local.set("session", include_str!("../../../../tests/data/session.json").trim());
    let mut page = Headless::open("?lang=en");
    assert!(page.clock_ms() >= 31_234);
    page.click("tab-settings");
    page.assert_says("seed", "271828");
}

#[test]
fn a_restored_tab_says_so_if_another_version_saved_other_events() {
    let mut page = Headless::open("?lang=en");
    page.fail_over();
    page.reload();
    assert_eq!(page.lab().notice(), None);
    page.click("play");
    page.wait_ms(1_000);
    let mut snapshot = page.lab().snapshot();
    snapshot.hash = Some(1);
    let (trace, address) = (format!("{} 1", snapshot.session.now.us()), snapshot.to_link());
    for is_earlier_release in [false, true] {
        Store::Tab.set("session-trace", &trace);
        if is_earlier_release {
            Store::Tab.remove("session-trace");
        }
        Store::Tab.set("address", &address);
        let restored = Headless::open(&format!("?lang=en#m={address}"));
        assert!(restored.lab().notice().is_some_and(|notice| notice.contains("saved by another version")));
    }
}

#[test]
fn a_link_restores_the_same_state_in_another_browser() {
    let state =
        |page: &Headless| (page.clock_ms(), page.lab().player().seed(), page.log(), page.masters(), page.down());
    let mut page = Headless::open("?lang=en");
    page.fail_over();
    page.click("play");
    page.click("moment-open");
    let link = page.get("moment").value().to_owned();
    assert!(link.len() < 2_000, "{link}");
    let before = state(&page);
    // Each thread has its own storage.
    let other_browser = std::thread::spawn(move || {
        let other = Headless::open(&format!("?lang=en{}", &link[link.find('#').unwrap()..]));
        assert!(!other.is_playing(), "a link opens paused");
        assert_eq!(other.lab().notice(), None, "the trace matches the link's hash");
        state(&other)
    });
    assert_eq!(other_browser.join().unwrap(), before);
}

#[test]
fn a_link_and_a_reload_show_what_was_shown() {
    let mut page = Headless::open("?lang=en");
    let again = json!([[45_000_000, { "machine_crash": { "on": "master" } }]]);
    let snapshot = Snapshot::from_value(&json!({ "moment": 1, "of": "crash", "at": 60_000_000, "did": again }));
    page.apply(Effect::OpenSnapshot(Box::new(snapshot.unwrap()), None));
    let promotion = page.lab().player().key_events().iter().rfind(|it| EventKind::of(&it.event).class() == "rise");
    page.apply(Effect::Highlight(Some(promotion.unwrap().order)));
    page.click("why");
    let because = page.text("because");
    page.click("to-end");
    page.click("tab-metrics");
    let pager = |page: &Headless| page.body().all(|it| it.has_class("pager")).remove(0);
    let previous = pager(&page).first("button");
    page.click_on(previous);
    for button in ["tab-log", "log-diagram", "log-messages"] {
        page.click(button);
    }
    page.wait_ms(1_000);

    let in_address = || Snapshot::from_link(&browser::hash()).unwrap().shown;
    let (link, shown) = (format!("?lang=en{}", browser::hash()), in_address());
    assert_eq!((shown.view.as_deref(), shown.tab.as_deref()), (Some("spacetime"), Some("messages")));
    let assert_restored = |page: &mut Headless| {
        page.visit(&link);
        page.wait_ms(1_000);
        assert!(page.has("spacetime") && page.has("messages"));
        assert_eq!(page.body().all(|it| it.has_class("link") && it.has_class("chosen")).len(), 1);
        assert_eq!(in_address(), shown);
        page.click("tab-metrics");
        assert_eq!(pager(page).text().trim(), "1/2");
    };
    assert_restored(&mut page);
    page.visit("?lang=en&scenario=single-node");
    page.wait_ms(1_000);
    assert_eq!(in_address().view.as_deref(), Some("stage"));
    assert_restored(&mut page);
    page.click("tab-log");
    page.click("log-events");
    assert_eq!(page.text("because"), because);
}

#[test]
fn every_step_reaches_an_event_that_the_page_shows_and_says_what_it_is() {
    let mut page = Headless::open_simple("?lang=en&scenario=crash&at=4900ms");
    let mut step = |button| {
        page.click(button);
        (page.lab().player().now(), page.lab().notice().expect("a notice").to_owned())
    };
    let mut steps: Vec<_> = (0..12).map(|_| step("step-forward")).collect();
    assert!(steps.iter().any(|(_, text)| text.starts_with("B receives from A: heartbeat")), "{steps:?}");
    steps.dedup_by_key(|(at, _)| *at);
    for (at, _) in steps.iter().rev().skip(1) {
        assert_eq!(step("step-back").0, *at);
    }
}
