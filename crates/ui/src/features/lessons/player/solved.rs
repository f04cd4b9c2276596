//! The challenges that were solved in this browser.

use std::collections::BTreeSet;

use ha_lab_engine::lesson::{Challenge, Lesson, Step};
use ha_lab_engine::scenario::Text;

use super::LessonPlayer;
use crate::browser::Store;
use crate::core::request;

/// The local storage key of the solved challenges.
pub(super) const SOLVED_KEY: &str = "solved";

/// Loads the keys of the challenges that were solved in this browser.
pub(super) fn load() -> BTreeSet<String> {
    Store::Local.get(SOLVED_KEY).and_then(|stored| ha_lab_engine::scenario::read_back(&stored).ok()).unwrap_or_default()
}

/// Returns the key under which a step's task is stored as solved. It depends on what is graded, and not on any text.
pub fn task_key(step: &Step) -> Option<String> {
    Some(format!("task.2-{:016x}", task(step)?.fingerprint()))
}

/// Returns a lesson that has only what is graded in a step's challenge.
pub(super) fn task(step: &Step) -> Option<Lesson> {
    let challenge = Challenge { hints: Vec::new(), solution: Text::default(), ..step.challenge.clone()? };
    let session = &step.snapshot.session;
    let start = request::start_of(session.seed, session.scenario.clone());
    Some(Lesson { steps: vec![Step { challenge: Some(challenge), ..Step::of(start) }], ..Lesson::default() })
}

impl LessonPlayer {
    /// Returns the keys of the solved challenges.
    pub fn solved(&self) -> &BTreeSet<String> {
        &self.solved
    }

    /// Adds the keys of a solved challenge. A SCORM package doesn't store them, because students share computers.
    pub fn mark_solved(&mut self, keys: impl IntoIterator<Item = String>) {
        self.solved.extend(keys);
        if !self.is_package {
            // Another tab may have added to them.
            self.solved.extend(load());
            Store::Local.set(SOLVED_KEY, &serde_json::to_string(&self.solved).unwrap_or_default());
        }
    }
}
