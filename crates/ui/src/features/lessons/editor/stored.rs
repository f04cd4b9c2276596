//! The draft in the store. An editor without unsaved changes follows another tab's. If both have changes, the author chooses.

use ha_lab_view::lesson::Draft;

use super::Editor;
use super::state::ALERT_ID;
use crate::browser::{Document, store};
use crate::core::Lab;

/// The local storage key of the draft. Writing a lesson may take days.
pub const DRAFT_KEY: &str = "lesson-draft";

pub struct StoredDraft {
    document: Document,
    /// What another tab has stored while this one had changes. Nothing is written until the author has chosen.
    conflict: Option<Draft>,
}

impl Default for StoredDraft {
    fn default() -> Self {
        Self { document: Document::new(DRAFT_KEY), conflict: None }
    }
}

impl StoredDraft {
    /// Records that the author has changed the draft.
    pub fn change(&mut self) {
        self.document.change();
        store::persist();
    }

    pub fn has_conflict(&self) -> bool {
        self.conflict.is_some()
    }

    pub fn is_refused(&self) -> bool {
        self.document.is_refused()
    }
}

impl Editor {
    /// Reads the stored draft, if another tab has changed it.
    pub fn refresh(&mut self) {
        let Some(draft) = self.stored.document.read().and_then(Draft::from_text) else { return };
        if self.stored.document.is_changed() {
            (self.stored.conflict, self.focus) = (Some(draft), Some(ALERT_ID.to_owned()));
        } else {
            self.adopt(draft);
        }
    }

    /// Stores the draft if it has changed.
    pub fn save(&mut self) {
        if self.stored.document.is_changed() {
            self.refresh();
            if !self.stored.has_conflict() {
                self.stored.document.write(self.draft.to_text());
            }
        }
    }

    /// Continues with the other tab's draft, or with this one.
    pub(super) fn resolve_conflict(&mut self, takes_other: bool, lab: &mut Lab) {
        if let Some(draft) = self.stored.conflict.take().filter(|_| takes_other) {
            self.adopt(draft);
            self.show_step(lab);
        }
        self.stored.change();
        self.focus = Some(self.tab_stop());
    }

    fn adopt(&mut self, mut draft: Draft) {
        draft.open = self.draft.open.filter(|open| *open < draft.lesson.steps.len());
        self.draft = draft;
    }
}
