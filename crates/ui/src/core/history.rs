//! What an entry of the browser's history remembers besides its address.

use super::{Dialog, Lab};
use crate::browser;

/// The state of an entry.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HistoryEntry {
    /// Identifies the run. Back leaves the run as it is between entries that share it.
    pub run: u64,
    pub has_course_map: bool,
    /// The lesson and its step, in a form that only `lessons` reads. It is empty without a lesson.
    pub lesson: String,
}

impl HistoryEntry {
    /// Returns the state of the current entry, unless the app has yet to write one.
    pub fn current() -> Option<Self> {
        let state = browser::history_state()?;
        let (run, rest) = state.split_once(' ')?;
        let (map, lesson) = rest.split_once(' ')?;
        Some(Self { run: run.parse().ok()?, has_course_map: map == "1", lesson: lesson.to_owned() })
    }

    pub fn to_state(&self) -> String {
        format!("{} {} {}", self.run, u8::from(self.has_course_map), self.lesson)
    }

    /// Whether the page shows this entry's lesson step and course map.
    pub fn describes(&self, lab: &Lab) -> bool {
        lab.lesson_in_history() == Some(&self.lesson) && self.has_course_map == (lab.dialog() == Some(Dialog::Course))
    }
}

impl Lab {
    /// Returns [`HistoryEntry::lesson`] for what the page shows, or `None` while the address's lesson is loading.
    pub fn lesson_in_history(&self) -> Option<&str> {
        self.lesson_in_history.as_deref()
    }

    pub fn set_lesson_in_history(&mut self, lesson: Option<String>) {
        self.lesson_in_history = lesson;
    }
}
