//! The side panel: its size, its tabs, and the settings that apply at once.

use ha_lab_browser::key;
use ha_lab_e2e::{DESKTOP, Lab};

use crate::access::tab_to;
use crate::first_screen::controls;
use crate::layout::is_fully_visible;
use crate::lesson_layout::{LAPTOP, PHONE};
use crate::settings::{STANDBYS, wait_for_standbys};

const TABS: [&str; 5] = ["why", "metrics", "log", "node", "settings"];
const BACKSPACE: &str = "\u{e003}";

fn wait_for_focus(lab: &Lab, id: &str) {
    lab.wait_until(&format!("{id} has the focus"), || {
        lab.browser.eval("return document.activeElement.dataset.testid") == id
    });
}

/// Opens the page without the panel, paused at a time.
fn paused_at(query: &str, seconds: u32) -> Lab {
    let lab = Lab::open_simple(&format!("?lang=en{query}&at={seconds}s"), LAPTOP);
    lab.wait_until("the start time is reached", || lab.clock() >= f64::from(seconds));
    lab.pause();
    lab
}

#[test]
fn the_panel_adds_at_most_15_controls_and_changes_none_outside() {
    let mut problems = Vec::new();
    for (screen, query, seconds, has_outage) in
        [("the first screen", "", 3, false), ("a failover", "&scenario=crash", 20, true)]
    {
        let lab = paused_at(query, seconds);
        let before = controls(&lab, "*");
        lab.get("details").click();
        for tab in ["why", "metrics", "log", "node"] {
            lab.tab(tab);
            if tab == "why" {
                lab.css("[data-testid='explain'] li").wait();
                if has_outage {
                    lab.get("why-answer").wait();
                    lab.get("why-simulating").wait_gone();
                }
            }
            let (added, outside) = (controls(&lab, ".panel :not(.log *)"), controls(&lab, ":not(.panel *)"));
            println!("{screen}, {tab}: {} controls, and {} in the panel", outside.len(), added.len());
            if added.len() > 15 {
                problems.push(format!("{screen}, {tab}: {} controls in the panel: {added:?}", added.len()));
            }
            if outside != before {
                problems.push(format!("{screen}, {tab}: outside the panel, {before:?} became {outside:?}"));
            }
        }
        lab.close();
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn the_tabs_work_with_the_keyboard_alone_and_are_accessible() {
    let lab = paused_at("&scenario=crash", 20);
    let clock = lab.get("clock").text();
    tab_to(&lab, "details");
    lab.browser.press(&[key::ENTER]);
    wait_for_focus(&lab, "tab-metrics");
    let press = |pressed: &str, tab: &str| {
        lab.browser.press(&[pressed]);
        lab.wait_for_tab(tab);
        wait_for_focus(&lab, &format!("tab-{tab}"));
        let stops = "return [...document.querySelectorAll('[role=tab]')].filter(tab => tab.tabIndex >= 0).length";
        assert_eq!(lab.browser.eval(stops), 1, "the tabs are one stop of the Tab key");
    };
    press(key::END, "settings");
    for tab in TABS {
        press(key::RIGHT, tab);
        lab.assert_accessible(tab);
    }
    press(key::HOME, "why");
    press(key::LEFT, "settings");
    press(key::LEFT, "node");
    assert_eq!(lab.get("clock").text(), clock, "the keys of the tabs don't move the playhead");

    lab.browser.press(&[key::TAB]);
    wait_for_focus(&lab, "panel-close");
    lab.browser.press(&[key::ENTER]);
    lab.get("panel").wait_gone();
    wait_for_focus(&lab, "details");
    lab.close();
}

#[test]
fn a_tab_keeps_its_scroll_position_while_you_look_at_another() {
    let lab = Lab::open("?lang=en&at=3s", DESKTOP);
    let position = || lab.browser.eval("return document.querySelector('[role=tabpanel]').scrollTop");
    lab.tab("settings");
    lab.get("seed").wait();
    lab.browser.eval("document.querySelector('[role=tabpanel]').scrollTop = 60");
    assert_eq!(position(), 60, "the settings are longer than their tab");
    lab.tab("node");
    assert_eq!(position(), 0);
    lab.tab("settings");
    lab.wait_until("the settings are where they were left", || position() == 60);
    lab.close();
}

#[test]
fn a_phone_shows_the_caption_the_cards_and_the_tab_together() {
    let lab = Lab::open("?lang=en&at=3s", PHONE);
    let cards: Vec<String> = lab.machines(".card").iter().map(|machine| format!("node-{machine}")).collect();
    assert_eq!(cards.len(), 3);
    for tab in TABS {
        lab.tab(tab);
        lab.assert_fits_the_width();
        lab.assert_in_view(&["panel", "play"]);
        for id in cards.iter().map(String::as_str).chain(["caption"]) {
            assert!(is_fully_visible(&lab, id), "{id}, with {tab}");
        }
        let height = lab.browser.eval("return document.querySelector('[role=tabpanel]').clientHeight");
        assert!(height.as_u64() > Some(150), "{tab} has {height} px");
    }
    lab.close();
}

#[test]
fn a_typed_setting_applies_at_enter_and_an_invalid_one_says_why() {
    let lab = Lab::open("?lang=en&at=3s", DESKTOP);
    lab.settings("System");
    let field = lab.css(&format!("#{STANDBYS}"));
    field.type_text(&format!("{BACKSPACE}4"));
    lab.wait_until("the tab asks for Enter", || lab.css(".settings-status").text().contains("Press Enter"));
    assert_eq!(lab.machines("[data-role='standby']").len(), 2);
    lab.browser.press(&[key::ENTER]);
    wait_for_standbys(&lab, 4);

    lab.browser.press(&[BACKSPACE, "9", key::ENTER]);
    let reason = lab.css(&format!("#{STANDBYS}-wrong")).wait().text();
    assert!(reason.contains(" to "), "the valid range is missing: {reason}");
    assert!(lab.css(".settings-status").text().contains("the run is unchanged"));
    assert_eq!(lab.machines("[data-role='standby']").len(), 4);
    lab.close();
}

#[test]
fn what_if_beside_a_setting_starts_a_comparison_with_one_way_back() {
    let lab = Lab::open("?lang=en&at=3s", DESKTOP);
    lab.settings("System");
    lab.get(&format!("what-if{STANDBYS}")).click();
    lab.css(".trial").wait();
    lab.css(&format!("#{STANDBYS}")).type_text(&format!("{BACKSPACE}4{}", key::ENTER));
    lab.get("comparison").wait();
    let standbys = |run: u8| lab.browser.find_all(&format!("[data-testid='run-{run}'] [data-role='standby']")).len();
    lab.wait_until("only the second run has four standbys", || [standbys(1), standbys(2)] == [2, 4]);
    let ways_back = lab.browser.eval(
        "return [...document.querySelectorAll('button')]
           .filter(button => button.matches('.x-run > header *') || /^Back to /.test(button.textContent.trim()))
           .map(button => button.dataset.testid)",
    );
    assert_eq!(ways_back, serde_json::json!(["compare-back"]));

    lab.get("compare-back").click();
    lab.get("run-2").wait_gone();
    lab.wait_for_tab("settings");
    wait_for_standbys(&lab, 2);
    lab.close();
}

#[test]
fn the_key_c_shows_the_buttons_of_the_links_and_focuses_the_first() {
    let lab = Lab::open_simple("?lang=en&at=3s", DESKTOP);
    assert!(lab.browser.find(".handle").is_none());
    lab.browser.press(&["c"]);
    lab.css("#link-0:focus").wait();
    assert_eq!(lab.browser.find_all(".handle").len(), lab.browser.find_all(".picture .hit").len());
    assert!(!lab.get("panel").is_shown());
    lab.browser.press(&[key::ESCAPE]);
    lab.css(".handle").wait_gone();
    lab.close();
}
