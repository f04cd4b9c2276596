//! Tests of the Settings tab, on the whole page.

use ha_lab_engine::scenario::{Scenario, presets_with_clients, to_value};
use ha_lab_text::Lang;
use ha_lab_view::forms::settings::{Draft, main_fields};
use serde_json::{Value, json};

use super::Msg;
use crate::headless::Headless;
use crate::widgets::fields;

const MODE: &str = "/system/master_standby/replication/mode";
const HEARTBEATS: &str = "/system/master_standby/detection/limit/missed/heartbeats";

fn open() -> Headless {
    let mut page = Headless::open("?lang=en&scenario=crash&at=20s");
    page.click("tab-settings");
    page
}

fn set(page: &mut Headless, pointer: &str, value: Value) {
    page.send(Msg::Field(fields::Msg::Set(pointer.into(), value)));
}

fn value(scenario: &Scenario, pointer: &str) -> Value {
    to_value(scenario).pointer(pointer).cloned().unwrap_or_default()
}

/// Returns a setting of the run, and of the second run if there is one.
fn values(page: &Headless, pointer: &str) -> Vec<Value> {
    let runs = [page.lab()].into_iter().chain(page.lab().twin().map(|twin| &twin.lab));
    runs.map(|run| value(run.player().scenario(), pointer)).collect()
}

fn beside(button: &str, pointer: &str) -> String {
    format!("{button}{}", pointer.replace('/', "-"))
}

#[test]
fn a_change_replays_the_last_fault_and_can_be_undone() {
    let mut page = open();
    let before = page.lab().player().scenario().clone();
    set(&mut page, MODE, json!("async"));
    assert_eq!(values(&page, MODE), ["async"]);
    assert!(page.is_playing() && (9_000..10_000).contains(&page.clock_ms()) && page.has("settings"));
    page.click("undo");
    assert_eq!(*page.lab().player().scenario(), before);
    // The form has followed the undo, or this would bring the first change back.
    set(&mut page, HEARTBEATS, json!(5));
    assert_eq!(values(&page, MODE), [value(&before, MODE)]);
}

#[test]
fn a_typed_value_applies_when_it_is_committed_and_valid() {
    let mut page = open();
    for (typed, status, applied) in [(json!("many"), "is invalid", 3), (json!(5), "Press Enter", 5)] {
        page.send(Msg::Field(fields::Msg::Type(HEARTBEATS.into(), typed)));
        page.assert_says("tab-settings-body", status);
        assert_eq!(values(&page, HEARTBEATS), [3]);
        page.send(Msg::Commit);
        assert_eq!(values(&page, HEARTBEATS), [applied]);
    }
}

#[test]
fn a_built_in_description_stays_away_while_the_settings_differ() {
    let mut page = open();
    let story = page.lab().player().scenario().story.clone();
    for (heartbeats, has_story) in [(4, false), (5, false), (3, true)] {
        set(&mut page, HEARTBEATS, json!(heartbeats));
        assert_eq!(page.lab().player().scenario().story == story, has_story, "{heartbeats}");
    }
}

#[test]
fn a_setting_keeps_the_texts_that_were_changed_elsewhere() {
    let mut page = open();
    for (heartbeats, title) in [(4, "First"), (5, "Second")] {
        page.paste(&format!("title: {title}\nevents:\n  - 1s: say \"{title}\""));
        page.click("tab-settings");
        set(&mut page, "/title/zh", json!("Undone"));
        page.click("undo");
        let before = page.lab().player().scenario().clone();
        set(&mut page, HEARTBEATS, json!(heartbeats));
        let after = page.lab().player().scenario();
        assert_eq!((&after.title, &after.captions), (&before.title, &before.captions));
        assert_eq!((&*after.title.zh, values(&page, HEARTBEATS)), (title, vec![json!(heartbeats)]));
    }
}

#[test]
fn what_if_leaves_the_run_alone_and_further_changes_go_to_the_second_run() {
    let mut page = open();
    let before = page.lab().player().scenario().clone();
    page.click(&beside("what-if", MODE));
    set(&mut page, MODE, json!("async"));
    assert!(page.has("comparison"));
    page.click("tab-settings");
    set(&mut page, HEARTBEATS, json!(5));
    assert_eq!(
        (values(&page, MODE), values(&page, HEARTBEATS)),
        (vec![value(&before, MODE), json!("async")], vec![json!(3), json!(5)])
    );
    page.click("compare-back");
    assert!(page.has("settings") && *page.lab().player().scenario() == before && page.clock_ms() == 20_000);
    set(&mut page, HEARTBEATS, json!(4));
    assert_eq!(values(&page, MODE), [value(&before, MODE)]);
}

#[test]
fn a_change_can_be_compared_with_the_value_before_it() {
    let mut page = open();
    set(&mut page, HEARTBEATS, json!(5));
    page.click(&beside("compare-before", HEARTBEATS));
    assert_eq!(values(&page, HEARTBEATS), [5, 3]);
}

#[test]
fn every_built_in_scenario_has_a_few_main_settings() {
    for preset in presets_with_clients() {
        let count = main_fields(Draft::of(&preset.scenario()).document(), Lang::En).len();
        assert!((1..=9).contains(&count), "{}: {count}", preset.name);
    }
}
