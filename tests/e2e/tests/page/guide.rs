//! The glossary, the scenario search and the suggestions.

use std::cmp::Ordering;

use ha_lab_browser::key;
use ha_lab_e2e::lab::number;
use ha_lab_e2e::{DESKTOP, Lab, PHONE};

use crate::languages::in_both;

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
fn a_term_in_the_settings_is_explained_above_them_and_changes_nothing() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.css(TERM).wait();
    lab.get("settings-open").click();
    lab.css("dialog label .term").click();
    lab.get("word").wait();
    lab.assert_in_view(&["word"]);
    lab.assert_accessible("a term above the settings");
    lab.browser.press(&[key::ESCAPE]);
    lab.get("word").wait_gone();
    lab.get("dialog").wait();
    lab.close();
}

#[test]
fn the_list_of_terms_is_searched_in_either_language_and_leads_to_a_scenario() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.get("help").click();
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
fn scenarios_are_found_by_a_symptom_in_the_other_language() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let expected = [["when the master crashes?", "双主", "Split brain"], ["主节点宕机后", "two masters", "脑裂"]];
    in_both(&lab, expected, |[question, symptom, title]| {
        lab.get("scenario-open").click();
        let top = "return document.querySelector('[data-testid=question-0]')?.textContent";
        lab.wait_until(question, || lab.browser.eval(top).as_str().is_some_and(|top| top.contains(question)));
        lab.get("scenario-search").type_text(symptom);
        lab.wait_until("the best match comes first", || {
            let first = lab.browser.eval("return document.querySelector('[data-testid=found] button')?.dataset.testid");
            first == "preset-split-brain"
        });
        lab.assert_accessible("a search among the scenarios");
        lab.get("preset-split-brain").click();
        lab.wait_until("the scenario is open", || lab.css("h1").text().starts_with(title));
    });
    // The end of a scenario suggests the next one.
    lab.visit("?lang=en&scenario=split-brain&at=59s");
    lab.get("play").click();
    in_both(&lab, ["Preventing split brain", "防止脑裂"], |next| {
        lab.wait_until("the next scenario is suggested", || lab.get("way-on").text().contains(next));
    });
    lab.get("next-scenario").click();
    lab.wait_until("the next scenario is open", || lab.css("h1").text().starts_with("防止脑裂"));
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
    lab.get("help").click();
    lab.get("words-open").click();
    lab.wait_until("the glossary, which loads later, can be searched", || has_focus("word-search"));
    lab.close();
}

#[test]
fn on_a_phone_the_questions_are_opened_one_by_one() {
    let lab = Lab::open("?lang=zh", PHONE);
    lab.get("scenario-open").click();
    lab.css("[data-testid='question-3'] summary").click();
    lab.get("preset-async-loss").click();
    lab.get("dialog").wait_gone();
    lab.assert_fits_the_width();
    lab.close();
}

#[test]
fn the_first_failover_leads_on_to_split_brain_lost_writes_and_majorities() {
    let lab = Lab::open("?lang=en&details=1", DESKTOP);
    let master = lab.master();
    assert!(!lab.get("way-on").is_shown(), "first there is only the hint at the kill button");
    lab.get(&format!("kill-{master}")).click();
    lab.get("first-lesson").wait();
    lab.assert_in_view(&["first-lesson"]);
    lab.get("first-lesson").click();
    lab.get("lesson-text").wait();
    assert!(lab.get("lesson-text").text().contains("A is the master"));
    assert!(!lab.get("way-on").is_shown());
    let step = || number(&lab.get("lesson-step").text()).map_or(0, |step| step as usize);
    // The step, its number of masters, and its text.
    let checkpoints = [
        (1, 1, ["A is the master", "A 是主节点"]),
        (5, 2, ["Split brain", "这叫脑裂"]),
        (10, 1, ["writes are lost", "写入丢了"]),
        (12, 0, ["gets only its own", "只有自己的一票"]),
    ];
    for (wanted_step, masters, expected) in checkpoints {
        lab.wait_until("the step is reached", || {
            // A playing step may end just before the key that was meant to skip it.
            match step().cmp(&wanted_step) {
                Ordering::Less => lab.browser.press(&[key::PAGE_DOWN]),
                Ordering::Equal if !lab.is_playing() => return true,
                _ => lab.browser.press(&[key::PAGE_UP]),
            }
            false
        });
        lab.wait_until("the stage has the expected number of masters", || {
            lab.machines("[data-role='master'][data-state='up']").len() == masters
        });
        in_both(&lab, expected, |expected| {
            lab.wait_until(expected, || lab.get("lesson-text").text().contains(expected));
        });
        lab.get("lang").click();
    }
    lab.close();
}

#[test]
fn five_runs_compare_downtime_side_by_side() {
    let lab = Lab::open("?lang=en", DESKTOP);
    in_both(&lab, [["none", " s"], ["无", "秒"]], |[none, seconds]| {
        lab.get("scenario-open").click();
        lab.get("runs-open").click();
        let downtime = |run: &str| lab.css(&format!("[data-testid='run-{run}'] [data-testid='downtime']")).text();
        lab.wait_until("all runs have finished", || lab.browser.find_all("[data-testid='downtime']").len() == 5);
        assert_eq!(downtime("no-interruption"), none);
        for run in ["single-node", "crash", "only-balancer", "no-copies"] {
            assert!(downtime(run).ends_with(seconds), "{run}: {}", downtime(run));
        }
        lab.assert_accessible("runs side by side");
        lab.browser.press(&[key::ESCAPE]);
        lab.get("dialog").wait_gone();
    });
    lab.close();
}

#[test]
fn a_manager_says_how_many_of_its_members_may_fail() {
    let lab = Lab::open("?lang=en&scenario=majority-loss&at=5s", DESKTOP);
    lab.get("tab-node").click();
    lab.wait_until("the start time is reached", || lab.clock() >= 5.0);
    let marked = "return [...document.querySelectorAll('[data-testid=majorities] [aria-current]')]
                    .map(cell => cell.textContent).join()";
    let wait_for_text = |expected: &str| lab.wait_until(expected, || lab.get("majorities").text().contains(expected));
    let expected = [
        ["4", "5 of 5 are up: can tolerate 2 more", "4 of 5 are up: can tolerate 1 more"],
        ["3", "5 个中 4 个正常：还可容忍 1 个故障", "5 个中 3 个正常：不能再容忍故障"],
    ];
    in_both(&lab, expected, |[victim, before, after]| {
        wait_for_text(before);
        lab.get(&format!("kill-{victim}")).click();
        lab.pause();
        lab.get("node-0").click();
        wait_for_text(after);
        assert_eq!(lab.browser.eval(marked), "5,3,2", "a dead member still counts");
    });
    lab.close();
}
