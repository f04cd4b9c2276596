//! The question that the tab Why? answers, for snapshots. The answer itself is in a feature that may not have loaded yet.

use ha_lab_engine::snapshot::OpenAnswer;

use super::Lab;

#[derive(Default)]
pub(super) struct Answer {
    pub open: Option<OpenAnswer>,
    /// Whether it is from a snapshot, and the feature has yet to show it.
    pub is_restored: bool,
}

impl Lab {
    /// Returns the question of a snapshot that has been opened, once.
    pub fn take_restored_answer(&mut self) -> Option<OpenAnswer> {
        std::mem::take(&mut self.answer.is_restored).then(|| self.answer.open.clone())?
    }

    /// Records the question that is answered now, unless a restored one is waiting.
    pub fn set_open_answer(&mut self, open: OpenAnswer) {
        if !self.answer.is_restored {
            self.answer.open = Some(open).filter(|open| *open != OpenAnswer::default());
        }
    }
}
