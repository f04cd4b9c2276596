//! Tests of editing the system on the stage, on the whole page.

use ha_lab_sim::MachineId;

use super::Msg;
use crate::core::{Effect, Event};
use crate::headless::Headless;

#[test]
fn a_name_is_checked_and_survives_a_changed_setting_and_a_reload() {
    let rename = |page: &mut Headless, name: &str| {
        page.send(Msg::Type(name.into()));
        page.send(Msg::Rename(MachineId::from_index(1)));
    };
    let mut page = Headless::open_simple("?lang=en");
    page.click("name-1");
    rename(&mut page, "c");
    page.assert_says("name-error", "already");
    rename(&mut page, "北京备库");
    page.assert_says("node-1", "北京备库");
    page.apply(Effect::Publish(Event::QuickSettingChosen(0, 1)));
    page.assert_says("stage", "3 s → 2 s");
    page.visit("?lang=en");
    page.assert_says("node-1", "北京备库");
}

#[test]
fn kafkas_acks_decides_whether_your_write_survives() {
    let mut page = Headless::open_simple("?lang=en&scenario=kafka-acks&at=28s");
    page.assert_says("operations", "then lost");
    assert_eq!(page.get("quick-1").children().into_iter().map(|it| it.text()).collect::<Vec<_>>(), ["1", "all"]);
    page.apply(Effect::Publish(Event::QuickSettingChosen(1, 1)));
    page.apply(Effect::Seek(ha_lab_sim::SimTime::from_us(28_000_000)));
    page.wait_for("operations", "got 2");
    assert_eq!(page.get("quick-1").attribute("data-index"), Some("1"));
    assert!(!page.text("operations").contains("lost"));
}

#[test]
fn a_quick_setting_keeps_the_selection_and_offers_a_comparison_with_its_old_value() {
    let mut page = Headless::open("?lang=en&scenario=crash&at=20s");
    page.click("node-2");
    page.apply(Effect::Publish(Event::QuickSettingChosen(1, 0)));
    assert_eq!(page.text("tab-node"), "Node C");
    page.click("notice-action");
    page.assert_says("run-1", "Asynchronous");
    page.assert_says("run-2", "Semi-synchronous");
}
