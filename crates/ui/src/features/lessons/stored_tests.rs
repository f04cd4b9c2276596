//! Tests of what release 77097f1b has stored under the hashes of lessons. Its page made `store-77097f1b.json`: a reader has
//! answered a question in two lessons, solved a challenge, and saved the first lesson from the editor as Markdown.

use ha_lab_engine::lesson::Lesson;
use ha_lab_view::lesson::{Draft, Edit, Field, Playback};
use serde_json::Value;

use super::editor::{self, DraftMsg};
use super::player::solved::task_key;
use super::*;
use crate::browser::Store;
use crate::headless::Headless;

/// Fills the store, and returns the links of the lessons, which have versions 2 and 9.
fn restore() -> [String; 2] {
    let saved: Value = serde_json::from_str(include_str!("../../../../../tests/data/store-77097f1b.json")).unwrap();
    for (name, value) in saved["store"].as_object().unwrap() {
        Store::Local.set(name, value.as_str().unwrap());
    }
    serde_json::from_value(saved["links"].clone()).unwrap()
}

fn open(link: &str) -> Headless {
    let mut page = Headless::open_simple("?lang=en");
    page.reopen(&format!("?lang=en{link}"));
    page.wait_until("the lesson opens", |page| page.has("lesson"));
    page
}

fn is_chosen(page: &Headless, choice: &str) -> bool {
    page.get(choice).attribute("aria-pressed") == Some("true")
}

#[test]
fn progress_answers_attempts_and_solved_challenges_are_kept() {
    let [older, newer] = restore();
    let upgraded = Lesson::from_link(&older).unwrap().to_link();
    for link in [&upgraded, &older] {
        let mut page = open(link);
        assert_eq!(page.get("lesson-step").attribute("data-step"), Some("2"));
        page.assert_says("challenge", "solved earlier");
        assert!(page.has("hint-1"));
        assert_eq!(page.lab().player().run().layout().proxies.len(), 2);
        page.click("lesson-back");
        assert!(is_chosen(&page, "choice-B"));
        page.click("lesson-next");
    }
    let mut page = open(&newer);
    assert_eq!(page.get("lesson-step").attribute("data-step"), Some("2"));
    page.click("lesson-back");
    assert!(is_chosen(&page, "choice-A"));
    let names = Store::Local.names();
    assert!(names.iter().all(|name| !name.contains('#') || name.contains("#2-")), "{names:?}");
}

#[test]
fn the_authors_own_solution_still_counts() {
    let [older, _] = restore();
    let mut page = open(&older);
    page.send(Msg::Editor(editor::Msg::Draft(DraftMsg::EditCurrent)));
    page.click("maker-send");
    page.assert_says("challenge-solvable", "you have solved it");
}

#[test]
fn a_draft_that_was_saved_as_markdown_has_no_unsaved_work() {
    restore();
    let mut draft = Draft::from_text(&Store::Local.get(editor::DRAFT_KEY).unwrap()).unwrap();
    assert!(draft.is_markdown() && !draft.has_unsaved_work());
    assert!(!Draft::from_text(&draft.to_text()).unwrap().has_unsaved_work());
    draft.edit(Edit::Type(Field::Title, ha_lab_text::Lang::En, "Week 3".into()));
    assert!(draft.has_unsaved_work());
}

/// If this fails, readers lose their progress. A new option or format must not get into the hash while it has its default.
#[test]
fn the_keys_stay_the_same() {
    let lessons = restore().map(|link| Lesson::from_link(&link).unwrap());
    let task = task_key(&lessons[0].steps[1]).unwrap();
    let [older, newer] = lessons.map(|lesson| Playback::new(lesson, None).unwrap().key);
    assert_eq!([task, older, newer], ["task.2-f703487088e3007e", "#2-ac798306480881c8", "#2-5b6f58f5c783badc"]);
}
