//! Which [`Group`] an effect, the address or the current view needs.

use ha_lab_engine::families;
use ha_lab_engine::lesson::LINK_PREFIX;
use ha_lab_engine::scenario::{Action, Scenario, loaded_presets};
use ha_lab_engine::snapshot::{ComparedRun, Snapshot, SnapshotError, unpack};
use ha_lab_view::lesson::FIRST_CHAPTER;
use serde_json::Value;

use super::session;
use crate::browser::{self, Store};
use crate::core::{Dialog, Effect, Event, HistoryEntry, Lab, MainView, Menu, Page, request};
use crate::features::{Group, LESSON_FIELDS, LESSON_KEYS, LEVEL_FIELD};

/// Returns the group without which an effect can't be applied.
pub fn of_effect(effect: &Effect, lab: &Lab) -> Option<Group> {
    match effect {
        _ if !families::is_installed() && opens_other_family(effect, lab) => Some(Group::Families),
        Effect::Open(Dialog::Split | Dialog::Description) => None,
        Effect::Open(Dialog::Scenarios | Dialog::Faults(_))
        | Effect::ToggleMenu(Menu::Machine(_))
        | Effect::Publish(Event::SystemChanged(_) | Event::NodeRequested | Event::QuickSettingChosen(..))
        // These show a sentence of the log.
        | Effect::StepForward(_)
        | Effect::StepBack(_)
        | Effect::Act(Action::DropMessage { .. } | Action::FireTimer { .. }) => Some(Group::Menus),
        // Your systems follows the edits.
        Effect::Undo | Effect::Redo if lab.kept_scenarios().next().is_some() => Some(Group::Menus),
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

/// Whether an effect may start a system that the main module can't run.
fn opens_other_family(effect: &Effect, lab: &Lab) -> bool {
    let is_other = |scenario: &Scenario| !scenario.is_master_standby();
    match effect {
        Effect::Load(scenario)
        | Effect::Build(scenario)
        | Effect::LoadUndoably(scenario, _)
        | Effect::Reconfigure(scenario) => is_other(scenario),
        Effect::LoadBuiltin(index) => loaded_presets().get(*index).is_none_or(|preset| is_other(&preset.scenario())),
        Effect::OpenSnapshot(snapshot, _) => is_other(&snapshot.session.scenario),
        Effect::StartExcursion(excursion) => is_other(&excursion.scenario),
        Effect::Undo | Effect::Redo | Effect::EndExcursion => lab.kept_scenarios().any(is_other),
        _ => false,
    }
}

/// Whether the address, or at startup a saved session, has a system that the main module can't run or doesn't know.
fn names_other_family(is_startup: bool) -> bool {
    let requested =
        request::encoded_in_address().map(|encoded| Snapshot::from_link(&encoded)).or_else(request::from_query);
    let is_requested = match requested {
        Some(Ok(snapshot)) => !snapshot.session.scenario.is_master_standby(),
        other => matches!(other, Some(Err(SnapshotError::Unknown(_)))),
    };
    is_requested || is_startup && session::all_stored().any(|session| !session.scenario.is_master_standby())
}

/// Returns the groups without which the address can't be opened. The query and the tab's lesson count only at startup.
pub fn of_address(lab: &Lab) -> Vec<Group> {
    if lab.is_small_frame() {
        return vec![Group::Embed];
    }
    let (hash, is_startup) = (browser::hash(), !lab.has_started());
    let has_field = |name| is_startup && browser::query(name).is_some();
    // Reading another lesson may take the other families, because that simulates the solutions of its tasks.
    let starts_course = is_startup && browser::query("lesson").as_deref() == Some(FIRST_CHAPTER);
    let has_lesson = hash.starts_with(LINK_PREFIX)
        || HistoryEntry::current().is_some_and(|entry| entry.has_course_map || !entry.lesson.is_empty())
        || LESSON_FIELDS.into_iter().any(|name| has_field(name) && !(name == "lesson" && starts_course))
        || is_startup && LESSON_KEYS.iter().any(|key| Store::Tab.get(key).is_some());
    let has_saved_twin = is_startup && session::twin().is_some();
    let needs = [
        (Group::Menus, lab.is_embedded() || is_startup && session::has_unlisted()),
        (Group::Families, !families::is_installed() && names_other_family(is_startup)),
        (Group::Embed, lab.is_embedded()),
        (Group::Lessons, starts_course),
        (Group::Tools, lab.is_embedded() || has_lesson || is_comparison_or_hand_in() || has_saved_twin),
        (Group::Pages, Page::from_hash(&hash) != Page::Lab || hash.is_empty() && has_field("drill")),
        (Group::Code, is_startup && of_run(lab) == Some(Group::Code) || hash.is_empty() && has_field(LEVEL_FIELD)),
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
        return lab.sequence_place().filter(|_| !lab.has_own_stage()).map(|_| Group::Sequence);
    }
    let is_shown = lab.has_started() && lab.page() == Page::Lab;
    (is_shown && (lab.details() || lab.awaits_tools() || lab.main_view() == MainView::Spacetime))
        .then_some(Group::Tools)
}

/// Returns the group without which the run can't play or be shown. A file, a typed text or an embedding page may bring
/// a script at any time.
pub fn of_run(lab: &Lab) -> Option<Group> {
    if lab.awaits_families() {
        return Some(Group::Families);
    }
    (lab.has_script() || lab.has_own_stage()).then_some(Group::Code)
}
