//! Which [`Group`] an effect, the address or the current view needs.

use ha_lab_engine::lesson::LINK_PREFIX;
use ha_lab_engine::snapshot::{ComparedRun, unpack};
use serde_json::Value;

use super::session;
use crate::browser::{self, Store};
use crate::core::{Dialog, Effect, Event, HistoryEntry, Lab, MainView, Menu, Page, request};
use crate::features::{Group, LESSON_FIELDS, LESSON_KEYS, LEVEL_FIELD};

/// Returns the group without which an effect can't be applied.
pub fn of_effect(effect: &Effect, lab: &Lab) -> Option<Group> {
    match effect {
        Effect::Open(Dialog::Scenarios | Dialog::Faults(_) | Dialog::Split | Dialog::Description)
        | Effect::ToggleMenu(Menu::Machine(_))
        | Effect::Publish(Event::SystemChanged(_)) => None,
        Effect::Open(Dialog::Import)
        | Effect::Publish(
            Event::ConfigurationOpened(_)
            | Event::ConfigurationPasted(_)
            | Event::DiagramOpened(_)
            | Event::ModelShown(_)
            | Event::ArchitectureChosen(_),
        ) => Some(Group::Pages),
        Effect::Publish(Event::LevelsChosen | Event::LevelChosen(_) | Event::ProgramOpened(_)) => Some(Group::Code),
        Effect::ToggleDetails if !lab.details() => Some(Group::Tools),
        Effect::Open(_)
        | Effect::ToggleMenu(_)
        | Effect::Publish(_)
        | Effect::Inspect(_)
        | Effect::ShowTab(_)
        | Effect::ShowSettings(_)
        | Effect::Highlight(_)
        | Effect::Why(_)
        | Effect::ShowMainView(MainView::Spacetime)
        | Effect::Compare(_)
        | Effect::CompareChange(..)
        | Effect::CompareReplays(_)
        | Effect::OpenSnapshot(_, Some(_)) => Some(Group::Tools),
        _ => None,
    }
}

/// Returns the groups without which the address can't be opened. The query and the tab's lesson count only at startup.
pub fn of_address(lab: &Lab) -> Vec<Group> {
    if lab.is_small_frame() {
        return vec![Group::Embed];
    }
    let (hash, is_startup) = (browser::hash(), !lab.has_started());
    let has_field = |name| is_startup && browser::query(name).is_some();
    let has_lesson = hash.starts_with(LINK_PREFIX)
        || HistoryEntry::current().is_some_and(|entry| entry.has_course_map || !entry.lesson.is_empty())
        || LESSON_FIELDS.into_iter().any(has_field)
        || is_startup && LESSON_KEYS.iter().any(|key| Store::Tab.get(key).is_some());
    let has_saved_twin = is_startup && session::twin().is_some();
    let needs = [
        (Group::Embed, lab.is_embedded()),
        (Group::Tools, lab.is_embedded() || has_lesson || is_comparison_or_hand_in() || has_saved_twin),
        (Group::Pages, Page::from_hash(&hash) != Page::Lab || hash.is_empty() && has_field("drill")),
        (Group::Code, is_startup && of_run(lab).is_some() || hash.is_empty() && has_field(LEVEL_FIELD)),
    ];
    needs.into_iter().filter_map(|(group, is_needed)| is_needed.then_some(group)).collect()
}

fn is_comparison_or_hand_in() -> bool {
    let json = request::encoded_in_address().and_then(|encoded| unpack(&encoded).ok());
    json.and_then(|json| serde_json::from_str::<Value>(&json).ok()).is_some_and(|document| {
        document.get("hand_in").is_some() || matches!(ComparedRun::from_value(&document), Ok(Some(_)))
    })
}

/// Returns the group that completes the view. A link or a stored preference can open Details before it has arrived,
/// and an embedding page can bring a scenario with a sequence figure at any time.
pub fn of_view(lab: &Lab) -> Option<Group> {
    if lab.is_small_frame() {
        return lab.sequence_place().filter(|_| lab.has_service()).map(|_| Group::Sequence);
    }
    let is_shown = lab.has_started() && lab.page() == Page::Lab;
    (is_shown && (lab.details() || lab.main_view() == MainView::Spacetime)).then_some(Group::Tools)
}

/// Returns the group without which the run can't play or be shown. A file, a typed text or an embedding page may bring
/// a script at any time.
pub fn of_run(lab: &Lab) -> Option<Group> {
    (lab.has_script() || !lab.has_service()).then_some(Group::Code)
}
