//! Accessibility: keyboard use, screen readers and reduced motion.

use ha_lab_browser::{SETTLE, key};
use ha_lab_e2e::{DESKTOP, Lab, PHONE};

/// Presses Tab until the element has the focus.
pub fn tab_to(lab: &Lab, id: &str) {
    for _ in 0..200 {
        lab.browser.press(&[key::TAB]);
        let focused = lab.browser.eval("return document.activeElement?.dataset?.testid ?? ''");
        if focused == id {
            return;
        }
    }
    panic!("Tab does not lead to '{id}'");
}

#[test]
fn a_failover_works_with_the_keyboard_alone() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let master = lab.master();
    tab_to(&lab, &format!("kill-{master}"));
    let is_visible = lab.browser.eval(
        "const e = document.activeElement, style = getComputedStyle(e);
         return e.matches(':focus-visible') && (style.outlineStyle !== 'none' || style.boxShadow !== 'none');",
    );
    assert_eq!(is_visible, true, "the focus ring is visible");
    lab.browser.press(&[key::ENTER]);
    lab.wait_until("a standby is promoted", || lab.master_now().is_some_and(|now| now != master));
    tab_to(&lab, "play");
    lab.browser.press(&[key::SPACE]);
    lab.wait_until("the lab is paused", || !lab.is_playing());
    tab_to(&lab, "ribbon");
    let before = lab.clock();
    lab.browser.press(&[key::LEFT, key::LEFT]);
    lab.wait_until("the arrow key seeks backwards", || lab.clock() < before);
    tab_to(&lab, &format!("restart-{master}"));
    lab.close();
}

#[test]
fn space_pauses_and_plays_after_a_click_and_presses_what_was_reached_by_tab() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.tab("settings");
    lab.get("slow-at-faults").click();
    lab.choose("speed", 9);
    lab.browser.press(&[key::SPACE]);
    lab.wait_until("the lab is paused", || !lab.is_playing());
    assert_eq!(
        lab.get("slow-at-faults").attribute("aria-pressed").as_deref(),
        Some("true"),
        "the space bar did not toggle the button"
    );
    lab.get("play").click();
    lab.browser.press(&[key::SPACE]);
    lab.wait_until("played by the button, paused by the key", || !lab.is_playing());
    tab_to(&lab, "slow-at-faults");
    lab.browser.press(&[key::SPACE]);
    lab.wait_until("the button is toggled", || {
        lab.get("slow-at-faults").attribute("aria-pressed").as_deref() == Some("false")
    });
    assert!(!lab.is_playing());
    lab.get("moment-open").click();
    lab.css("dialog[open]").wait();
    lab.browser.press(&[key::ESCAPE]);
    lab.css("dialog[open]").wait_gone();
    lab.browser.press(&[key::SPACE]);
    lab.wait_until("playback resumes after a dialog", || lab.is_playing());
    lab.close();
}

/// After 16 ms of work, Yew yields until a timer fires. This test makes all work look slower than that, and lets no
/// timer fire.
#[test]
fn on_a_slow_machine_a_dialog_opens_at_once_and_space_does_not_scroll() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.pause();
    let after = |first: &str, expression: &str| {
        lab.browser.eval_async(&format!(
            "const {{ Date }} = window, {{ now }} = Date;
             const press = (key) => document.body.dispatchEvent(new KeyboardEvent('keydown', {{ key, bubbles: true, cancelable: true }}));
             let time = now();
             Date.now = () => time;
             {SETTLE}
             Date.now = () => time += 20;
             press('{first}');
             for (let turn = 0; turn < 20; turn++) await null;
             Date.now = now;
             return {expression}"
        ))
    };
    assert_eq!(after("n", "press(' ')"), false, "the space bar must not scroll the page");
    lab.wait_until("the lab plays", || lab.is_playing());
    assert_eq!(after("?", "document.querySelector('dialog').open"), true);
    lab.close();
}

#[test]
fn help_opens_on_a_question_mark_and_closes_on_escape() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.browser.press(&["?"]);
    lab.css("[role='dialog'], dialog[open]").wait();
    lab.browser.press(&[key::ESCAPE]);
    lab.css("[role='dialog'], dialog[open]").wait_gone();
    lab.menu("help");
    lab.css("[role='dialog'], dialog[open]").wait();
    lab.close();
}

#[test]
fn a_failover_works_with_reduced_motion() {
    let lab = Lab::start(DESKTOP);
    lab.browser.reduce_motion();
    lab.visit("?lang=en");
    let master = lab.master();
    lab.get(&format!("kill-{master}")).click();
    lab.wait_until("a standby is promoted", || lab.master_now().is_some_and(|now| now != master));
    lab.close();
}

/// Runs axe-core before and after a failover, in Settings, in the dialogs, and on a phone.
fn check_accessibility(theme: &str, language: &str) {
    let lab = Lab::open(&format!("?lang={language}&theme={theme}"), DESKTOP);
    let master = lab.master();
    lab.assert_accessible(&format!("{theme}, {language}, at rest"));
    lab.get(&format!("kill-{master}")).click();
    lab.get("incident-card").wait();
    lab.wait_until("a standby is promoted", || lab.master_now().is_some_and(|now| now != master));
    lab.pause();
    lab.assert_accessible(&format!("{theme}, {language}, after a failover"));
    lab.tab("settings");
    lab.assert_accessible(&format!("{theme}, {language}, the settings"));
    lab.tab("metrics");
    for dialog in ["scenario-open", "help"] {
        if dialog == "help" {
            lab.menu(dialog);
        } else {
            lab.get(dialog).click();
        }
        lab.css("[role='dialog'], dialog[open]").wait();
        lab.assert_accessible(&format!("{theme}, {language}, {dialog}"));
        lab.browser.press(&[key::ESCAPE]);
        lab.css("[role='dialog'], dialog[open]").wait_gone();
    }
    lab.browser.resize(PHONE.width, PHONE.height);
    lab.assert_accessible(&format!("{theme}, {language}, on a phone"));
    lab.get("panel-close").click();
    lab.get("scenario-open").click();
    lab.get("picker-import").click();
    lab.get("import-example").wait();
    lab.assert_accessible(&format!("{theme}, {language}, the import without files"));
    lab.get("import-example").click();
    crate::import::wait_for_review(&lab);
    lab.assert_accessible(&format!("{theme}, {language}, the review"));
    lab.close();
}

#[test]
#[ignore = "./dev prove runs it: other tests check the light theme and English"]
fn accessible_in_light_and_english() {
    check_accessibility("light", "en");
}

#[test]
#[ignore = "./dev prove runs it: other tests check the light theme and English"]
fn accessible_in_light_and_chinese() {
    check_accessibility("light", "zh");
}

#[test]
#[ignore = "./dev prove runs it: other tests check the light theme and English"]
fn accessible_in_dark_and_english() {
    check_accessibility("dark", "en");
}

#[test]
fn accessible_in_dark_and_chinese() {
    check_accessibility("dark", "zh");
}
