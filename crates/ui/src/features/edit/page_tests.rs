//! Tests of editing the system on the stage, on the whole page.

use ha_lab_sim::MachineId;

use super::Msg;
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
    page.send(Msg::Select(0, 1));
    page.assert_says("stage", "3 s → 2 s");
    page.visit("?lang=en");
    page.assert_says("node-1", "北京备库");
}
