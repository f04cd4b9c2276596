//! Reads what earlier versions of the page have left in the browser's storage. Nothing here writes an old form.

pub mod step_progress;

use std::collections::BTreeSet;

use ha_lab_engine::player::Session;
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_view::forms::scenario_text::ScenarioText;
use ha_lab_view::lesson::Draft;

use crate::browser::Store;

/// Opens a session that is stored for all tabs, and moves it to this tab's storage.
pub fn take_shared_session<T>(key: &str, open: impl FnOnce(&str) -> Option<T>) -> Option<T> {
    let text = Store::Local.get(key)?;
    let opened = open(&text)?;
    if Store::Tab.set(key, &text) {
        Store::Local.remove(key);
    }
    Some(opened)
}

/// Returns the hash of a session that was saved without one, if the address had the same run.
pub fn hash_in_address(session: &Session, Snapshot { session: linked, hash, .. }: Snapshot) -> Option<u64> {
    hash.filter(|_| linked.now == session.now && linked.seed == session.seed && linked.actions == session.actions)
}

/// Returns course progress 1, which has the furthest step of each chapter.
pub fn course_progress_1() -> Option<String> {
    Store::Local.get("course")
}

/// Whether the original of a challenge is solved under a key without a variant: its `name`, or the `heading` of a file's step.
pub fn is_solved_without_variant(solved: &BTreeSet<String>, name: &str, heading: Option<&str>) -> bool {
    let prefix = format!("{name}#");
    let has_variants = solved.iter().any(|key| key.starts_with(&prefix));
    !has_variants && solved.contains(name) || heading.is_some_and(|heading| solved.contains(heading))
}

/// Masks the secrets in a lesson draft that was stored as it was typed.
pub fn mask_lesson_draft(key: &str) {
    if let Some(masked) = Store::Local.get(key).as_deref().and_then(Draft::purged) {
        Store::Local.set(key, &masked);
    }
}

/// Removes the secrets from a scenario text that was stored as it was typed, and returns what stays.
pub fn purge_scenario_text(key: &str, stored: &str) -> Option<String> {
    let draft = ScenarioText::purged(stored);
    match &draft {
        Some(draft) => _ = Store::Tab.set(key, draft),
        None => Store::Tab.remove(key),
    }
    draft
}
