//! Tests of choosing a scenario, and of the way back to the user's own system, on the whole page.

use super::Msg;
use crate::core::{Effect, Event};
use crate::headless::Headless;

impl Headless {
    /// Pastes text outside a field, which opens it like a file.
    pub fn paste(&mut self, text: &str) {
        self.apply(Effect::Publish(Event::TextPasted(text.into())));
    }
}

/// Starts from the web service, and adds a zone.
fn with_own_service() -> Headless {
    let mut page = Headless::open_simple("?lang=en");
    for id in ["build-open", "template-1", "add-zone"] {
        page.click(id);
    }
    assert!(page.has("zone-1"));
    page
}

#[test]
fn scenarios_are_found_by_a_symptom_in_the_other_language() {
    let mut page = Headless::open("?lang=en");
    for [question, symptom, title] in
        [["when the master crashes?", "双主", "Split brain"], ["主节点宕机后", "two masters", "脑裂"]]
    {
        page.click("scenario-open");
        page.click("all-scenarios");
        page.assert_says("question-0", question);
        page.send(Msg::Search(symptom.into()));
        page.wait_for("found", title);
        let titles = page.get("found").all(|it| it.tag() == "b");
        assert!(titles.into_iter().take(3).any(|found| found.text().eq_ignore_ascii_case(title)));
        page.click("preset-split-brain");
        assert!(page.text("scenario-open").starts_with(title));
        page.click("lang");
    }
}

#[test]
fn the_end_of_a_scenario_suggests_the_next_one() {
    let mut page = Headless::open("?lang=en&scenario=split-brain&at=59s");
    page.click("play");
    page.wait_for("way-on", "Preventing split brain");
    page.click("lang");
    page.assert_says("way-on", "防止脑裂");
    page.click("next-scenario");
    assert!(page.text("scenario-open").starts_with("防止脑裂"));
}

#[test]
fn a_wrong_field_is_named_by_its_path() {
    let mut page = Headless::open("?lang=en");
    page.paste(r#"{"version": 1, "seeed": 42}"#);
    page.assert_says("error-box", "seeed");
}

#[test]
fn leaving_a_chapter_brings_the_service_back_even_after_a_reload() {
    let mut page = with_own_service();
    for reloads in [false, true] {
        page.click("course-open");
        page.click("chapter-1-availability");
        assert!(page.has("lesson-text") && !page.has("zone-1"));
        if reloads {
            page.visit("?lang=en");
        }
        page.click("lesson-leave");
        assert!(page.has("zone-1"), "reloads: {reloads}");
    }
}

#[test]
fn undo_returns_from_a_built_in_scenario_and_from_a_link() {
    let mut page = with_own_service();
    let assert_undone = |page: &mut Headless| {
        assert!(!page.has("zone-1"));
        page.click("undo");
        assert!(page.has("zone-1"));
    };
    page.click("scenario-open");
    page.click("preset-crash");
    assert_undone(&mut page);
    page.visit("?lang=en&scenario=split-brain");
    assert_undone(&mut page);
}
