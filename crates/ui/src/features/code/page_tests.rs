//! Tests of the levels, on the whole page.

use ha_lab_levels::{Level, Progress, system};

use super::Msg;
use super::hand_in::{Author, Delivery};
use crate::browser::{Store, fake};
use crate::core::{Dialog, Effect, Tab};
use crate::headless::Headless;

fn level(number: u8) -> Level {
    Level::try_from(number).unwrap()
}

/// Returns the stored progress after a pause.
fn stored(page: &mut Headless) -> Progress {
    page.wait_ms(1_000);
    Progress::from_json(&Store::Local.get("levels").unwrap()).unwrap()
}

#[test]
fn after_a_pass_the_next_fault_plays_up_to_the_line_that_acted() {
    let mut page = Headless::open_simple("?lang=en&failover=2");
    page.send(Msg::Typed(level(2).solution().into()));
    page.click("code-check");
    page.wait_for("code-verdict", "Levels 1 and 2 passed");
    page.wait_for("caption", "Two masters: B promoted itself on line 9");
    assert!(!page.is_playing() && page.masters() == [0, 1]);
    page.assert_says("code-mark", "promote();");
    page.assert_says("node-1", "heard=");
    page.click("code-next");
    page.assert_says("code-verdict", "Level 3 failed in 3 of 5 runs");
    assert!(stored(&mut page).is_solved(level(2)) && !stored(&mut page).is_solved(level(3)));
}

#[test]
fn the_students_program_survives_a_solution_a_link_another_tab_and_a_reload() {
    let mut page = Headless::open_simple("?lang=en&failover=1");
    page.send(Msg::Typed("// mine".into()));
    for id in ["code-more", "code-reveal", "code-check"] {
        page.click(id);
    }
    page.wait_for("code-verdict", "doesn't count as solved");
    page.click("code-more");
    page.click("code-earlier-1");
    page.apply(Effect::Load(Box::new(system("// theirs"))));
    assert!(page.get("code-text").value() == "// theirs" && !page.has("code-goal"));
    page.send(Msg::Typed("// theirs, edited".into()));
    Store::Local.set("levels", &Progress::new("// other tab").to_json());
    page.click("code-to-levels");
    page.visit("?lang=en");
    assert!(page.get("code-text").value() == "// mine" && page.has("code-goal"));
    assert!(stored(&mut page).earlier.contains(&"// other tab".to_owned()) && !stored(&mut page).is_solved(level(1)));
}

#[test]
fn the_course_leads_to_the_levels_and_an_error_stops_the_run() {
    let mut page = Headless::open_simple("?lang=en&lesson=5-code");
    page.wait_until("the chapter is open", |page| page.lab().env().is_lesson);
    page.apply(Effect::Open(Dialog::Course));
    page.click("map-levels");
    page.send(Msg::Typed("fn on_stop() {\n print(me);\n promot(); }".into()));
    page.click("code-run");
    page.wait_for("code-output", "A: A");
    page.assert_says("code-verdict", "Error on A in on_stop at line 3");
    page.wait_until("the run has stopped", |page| !page.is_playing());
    page.apply(Effect::ShowTab(Tab::Metrics));
    page.click("predict-row");
    page.assert_says("no-formula", "script");
}

#[test]
fn a_search_result_opens_its_level() {
    let mut page = Headless::open_simple("?lang=en");
    page.click("course-open");
    page.apply(Effect::Publish(crate::core::Event::Searched("level 5".into())));
    page.wait_ms(500);
    page.apply(Effect::Publish(crate::core::Event::SearchSubmitted));
    page.wait_until("the editor opens", |page| page.lab().has_script());
    assert!(stored(&mut page).level == level(5) && page.lab().dialog().is_none());
}

/// Returns a page on which the last level's solution passes with one replacement.
fn passing_with(old: &str, new: &str) -> Headless {
    let mut progress = Progress::new(&level(8).solution().replace(old, new));
    progress.record_pass(8);
    Store::Local.set("levels", &progress.to_json());
    Headless::open_simple("?lang=en&failover=8")
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_found_run_opens_at_its_call_is_kept_and_is_tried_first() {
    let mut page = passing_with("copies >= 2", "true");
    page.click("code-search");
    page.wait_for("code-verdict", "broke it");
    page.wait_for("code-call", "promote(");
    assert!(!page.is_playing() && Store::Local.get("counterexample").is_some());
    for id in ["caption", "code-faults"] {
        page.assert_says(id, "promoted itself on line 62");
    }
    page.assert_says("code-mark", "promote(this.epoch);");
    page.assert_says("code-call", "gets vote from");
    page.apply(Effect::ShowTab(Tab::Why));
    page.wait_for("code-why", "promoted itself on line 62");
    page.apply(Effect::ShowTab(Tab::Program));
    page.click("code-search");
    page.wait_for("code-verdict", "the same run as last time");
    page.send(Msg::Typed(level(8).solution().into()));
    page.click("code-search");
    page.wait_for("code-verdict", "now passes run 12");
    page.click("code-search");
    page.assert_says("code-verdict", "doesn't prove");
    assert!(page.has("code-search-more") && stored(&mut page).is_solved(level(8)));
}

#[test]
fn the_last_calls_and_steps_explain_a_program_that_does_nothing() {
    let mut page = passing_with("m.kind == \"vote\"", "m.kind == \"Vote\"");
    page.click("code-check");
    page.wait_for("code-calls", "gets vote from C");
    page.assert_says("code-calls", "Returned after line 63, and did nothing.");
    page.click("code-call-0");
    let mut seen = vec![page.text("code-call")];
    for _ in 0..2 {
        page.click("code-step");
        page.wait_until("the next call is shown", |page| {
            page.has("code-call") && !seen.contains(&page.text("code-call"))
        });
        seen.push(page.text("code-call"));
    }
    page.click("code-step-back");
    assert_eq!(page.text("code-call"), seen[1]);
    page.click("code-hand-in");
    page.wait_for("code-grade", "This program: No level passed.");
    page.send(Msg::Typed(level(2).solution().into()));
    page.wait_for("code-grade", "Levels 1 and 2 passed.");
}

#[test]
fn the_address_of_a_students_own_run_leads_back_to_the_levels() {
    let mut page = Headless::open_simple("?lang=en&failover=1");
    page.send(Msg::Typed(level(1).solution().into()));
    page.click("code-check");
    page.wait_for("code-verdict", "passed");
    let address = page.lab().url();
    page.send(Msg::Typed(format!("{}\n// later", level(1).solution())));
    page.reopen(&address[address.find('#').unwrap()..]);
    assert!(page.get("code-text").value().ends_with("// later"));
    page.send(Msg::Typed(level(2).solution().into()));
    assert_eq!(stored(&mut page).source, level(2).solution());
}

#[test]
fn a_programs_file_replaces_the_students_program_which_is_kept() {
    let mut page = Headless::open_simple("?lang=en&failover=1");
    page.send(Msg::Typed("// mine".into()));
    page.reopen("?lang=en");
    page.apply(Effect::Open(Dialog::Scenarios));
    page.apply(Effect::Publish(crate::core::Event::ProgramOpened("// from the file".into())));
    assert!(page.get("code-text").value() == "// from the file" && page.has("code-goal") && !page.has("dialog"));
    assert_eq!(stored(&mut page).earlier, ["// mine"]);
}

#[test]
fn a_saved_program_and_its_hand_in_open_from_every_page() {
    let mut page = Headless::open_simple("?lang=en&failover=1");
    page.send(Msg::Typed("// saved".into()));
    page.send(Msg::Author(Author(["Ada".into(), "7".into()])));
    let files = [Delivery::Source, Delivery::File].map(|delivery| {
        page.send(Msg::Deliver(delivery));
        fake::last_download()
    });
    page.send(Msg::Typed("// later".into()));
    for file in files.iter().rev() {
        page.drop_on_every_page(file, |page| assert_eq!(page.get("code-text").value(), "// saved", "{}", file.0));
    }
    assert_eq!(stored(&mut page).earlier, ["// later"]);
}
