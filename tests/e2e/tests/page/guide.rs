//! The glossary, the scenario search and the suggestions.

use ha_lab_browser::key;
use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_test_support::sampling::sample_every;

use crate::languages::in_sampled_languages;

/// A glossary term on the panel. Terms appear once the glossary has loaded.
const TERM: &str = ".tiles .term";

/// Asserts that the first term in this part of the page opens its card, and closes the card.
pub fn explains(lab: &Lab, part: &str) {
    lab.css(&format!("[data-testid='{part}'] .term")).click();
    lab.get("word").wait();
    lab.browser.press(&[key::ESCAPE]);
    lab.get("word").wait_gone();
}

#[test]
fn a_term_opens_by_mouse_touch_and_keyboard() {
    for (size, query) in [(DESKTOP, "?lang=en"), (PHONE, "?lang=zh")] {
        let lab = Lab::open(query, size);
        lab.css(TERM).wait();
        // On a phone, the playback controls may cover it.
        lab.browser.eval(&format!("document.querySelector('{TERM}').scrollIntoView({{ block: 'center' }})"));
        lab.css(TERM).click();
        lab.get("word").wait();
        lab.assert_in_view(&["word"]);
        assert!(lab.get("word").text().chars().count() > 40, "{}", lab.get("word").text());
        lab.browser.press(&[key::ESCAPE]);
        lab.get("word").wait_gone();

        lab.css(TERM).touch(0);
        lab.get("word").wait();
        lab.browser.eval("document.querySelector('.w-veil').click()");
        lab.get("word").wait_gone();

        lab.browser.eval(&format!("document.querySelector('{TERM}').focus()"));
        let playing = lab.is_playing();
        lab.browser.press(&[key::SPACE]);
        lab.get("word").wait();
        assert_eq!(lab.is_playing(), playing, "the space bar opens the term and doesn't toggle playback");
        lab.browser.press(&[key::ESCAPE]);
        lab.get("word").wait_gone();
        assert_eq!(
            lab.browser.eval(&format!("return document.activeElement === document.querySelector('{TERM}')")),
            true
        );
        lab.close();
    }
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_term_in_the_settings_is_explained_above_them_and_changes_nothing() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.css(TERM).wait();
    lab.tab("settings");
    lab.css("[data-testid='settings'] label .term").click();
    lab.get("word").wait();
    lab.assert_in_view(&["word"]);
    lab.assert_accessible("a term above the settings");
    lab.browser.press(&[key::ESCAPE]);
    lab.get("word").wait_gone();
    lab.get("settings").wait();
    assert!(!lab.get("undo").is_shown(), "no setting has changed");
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn the_list_of_terms_is_searched_in_either_language_and_leads_to_a_scenario() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.menu("help");
    lab.get("words-open").click();
    lab.get("words").wait();
    lab.assert_accessible("the list of terms");
    let first = || lab.browser.eval("return document.querySelector('[data-testid=words] h3')?.textContent");
    assert_eq!(first(), "Acknowledged");
    lab.get("word-search").type_text("脑裂");
    lab.wait_until("a Chinese word finds the English entry", || first() == "Split brain");
    lab.get("watch-split-brain").click();
    lab.get("dialog").wait_gone();
    lab.wait_until("the scenario is open", || lab.css("h1").text().starts_with("Split brain"));
    lab.close();
}

#[test]
fn a_search_among_the_scenarios_is_accessible() {
    let lab = Lab::open("?lang=en", DESKTOP);
    in_sampled_languages(&lab, ["双主", "two masters"], |symptom| {
        lab.get("scenario-open").click();
        lab.get("scenario-search").type_text(symptom);
        lab.css("[data-testid='found'] [data-testid='preset-split-brain']").wait();
        lab.assert_accessible("a search among the scenarios");
        lab.get("preset-split-brain").click();
        lab.get("dialog").wait_gone();
    });
    lab.close();
}

#[test]
fn enter_opens_the_first_result_of_a_search() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.get("scenario-open").click();
    lab.get("scenario-search").type_text("A rollout drops requests");
    lab.css("[data-testid='found'] > [data-testid='preset-kubernetes-rollout']:first-child").wait();
    lab.browser.press(&[key::ENTER]);
    lab.get("dialog").wait_gone();
    assert_eq!(lab.get("scenario-open").text(), "A rollout drops requests");
    lab.close();
}

/// If the close button had the focus, a space would close the dialog, and the next letters would inject faults.
#[test]
fn a_search_field_has_the_focus_when_it_opens() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let has_focus = |id: &str| lab.browser.eval("return document.activeElement.dataset.testid") == id;
    lab.get("scenario-open").click();
    lab.wait_until("the scenarios can be searched", || has_focus("scenario-search"));
    lab.get("close").click();
    lab.get("dialog").wait_gone();
    lab.menu("help");
    lab.get("words-open").click();
    lab.wait_until("the glossary, which loads later, can be searched", || has_focus("word-search"));
    lab.close();
}

#[test]
fn on_a_phone_the_questions_are_opened_one_by_one() {
    let lab = Lab::open_simple("?lang=zh", PHONE);
    lab.get("scenario-open").click();
    lab.get("all-scenarios").click();
    lab.css("[data-testid='question-3'] summary").click();
    lab.get("preset-async-loss").click();
    lab.get("dialog").wait_gone();
    lab.assert_fits_the_width();
    lab.close();
}

#[test]
fn the_first_lesson_is_offered_in_view_after_the_first_failover() {
    let lab = Lab::open("?lang=en&details=1", DESKTOP);
    lab.get(&format!("kill-{}", lab.master())).click();
    lab.get("first-lesson").wait();
    lab.assert_in_view(&["first-lesson"]);
    lab.close();
}

#[test]
fn on_a_small_phone_the_offer_of_the_first_lesson_is_above_the_footer() {
    for lang in sample_every(2, ["en", "zh"]) {
        // The scrollbar, which a phone doesn't have, leaves 375 px.
        let lab = Lab::open_simple(&format!("?lang={lang}"), ha_lab_e2e::Size { width: 390, height: 667 });
        lab.get(&format!("kill-{}", lab.master())).click();
        lab.get("way-on").wait();
        let hidden_px = "scrollTo(0, 0); const box = (css) => document.querySelector(css).getBoundingClientRect();
            return box('.w-on').bottom - box('.time').top";
        assert!(lab.browser.eval(hidden_px).as_f64().unwrap() <= 0.0, "{lang}");
        lab.close();
    }
}

#[test]
fn five_runs_side_by_side_are_accessible() {
    let lab = Lab::open("?lang=en", DESKTOP);
    in_sampled_languages(&lab, [(), ()], |()| {
        lab.get("scenario-open").click();
        lab.get("all-scenarios").click();
        lab.get("runs-open").click();
        lab.wait_until("all runs have finished", || lab.browser.find_all("[data-testid='downtime']").len() == 5);
        lab.assert_accessible("runs side by side");
        lab.browser.press(&[key::ESCAPE]);
        lab.get("dialog").wait_gone();
    });
    lab.close();
}
