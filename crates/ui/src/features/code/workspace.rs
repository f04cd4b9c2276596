//! The program in the editor, and where it is saved: the student's own between visits, and any other in the tab.

use ha_lab_engine::scenario::{Scenario, read_back, to_value};
use ha_lab_levels::{Level, Progress};

use crate::browser::{Document, Store, store};
use crate::core::Lab;

const PROGRESS_KEY: &str = "levels";
/// The key that keeps progress which this release can't read.
const UNREADABLE_KEY: &str = "levels-unreadable";
/// The tab's key of [`Workspace::runs`].
const RUNS_KEY: &str = "programs";
/// The key of the student's own program that was last on the stage. The address has it too, and may be opened in another tab.
const LAST_RUN_KEY: &str = "levels-last-run";
const MAX_RUNS: usize = 32;

/// A program that has been on the stage, and the editor's text for it. Those of the levels have none.
type Run = (String, Option<String>);

pub struct Workspace {
    progress: Progress,
    document: Document,
    /// Undo, Back and a reload return to these with the right text. The last one is current.
    runs: Vec<Run>,
}

impl Default for Workspace {
    fn default() -> Self {
        Self { progress: Progress::new(""), document: Document::new(PROGRESS_KEY), runs: Vec::new() }
    }
}

impl Workspace {
    pub fn restore(lab: &Lab) -> Self {
        let mut work = Self { progress: Progress::new(Level::FIRST.starting_point(lab.lang())), ..Self::default() };
        if !lab.is_embedded() {
            match work.document.read().and_then(Progress::from_json) {
                Some(progress) => work.progress = progress,
                // A save must see an unreadable text again, to set it aside.
                None => work.document = Document::new(PROGRESS_KEY),
            }
            work.runs = Store::Tab.get(RUNS_KEY).and_then(|text| read_back(&text).ok()).unwrap_or_default();
        }
        work.follow(lab);
        work
    }

    pub fn progress(&self) -> &Progress {
        &self.progress
    }

    fn other_text(&self) -> Option<&String> {
        self.runs.last()?.1.as_ref()
    }

    /// Returns the current level, unless the program is from a link or a file.
    pub fn level(&self) -> Option<Level> {
        self.other_text().is_none().then_some(self.progress.level)
    }

    pub fn source(&self) -> &str {
        self.other_text().unwrap_or(&self.progress.source)
    }

    fn push(&mut self, run: Run) {
        self.runs.retain(|(source, _)| *source != run.0);
        self.runs.drain(..self.runs.len().saturating_sub(MAX_RUNS - 1));
        self.runs.push(run);
    }

    pub fn open_own(&mut self) {
        self.push((String::new(), None));
    }

    /// Keeps the editor's text when the stage opens this scenario.
    pub fn expect(&mut self, scenario: &Scenario) {
        self.push((scenario.script().unwrap_or_default().to_owned(), self.other_text().cloned()));
    }

    /// Shows the text for the program on the stage. Returns whether that program was unexpected.
    pub fn follow(&mut self, lab: &Lab) -> bool {
        let Some(source) = lab.player().scenario().script() else { return true };
        let is_unexpected = self.runs.last().is_none_or(|(last, _)| last != source);
        let known = self.runs.iter().find(|(known, _)| known == source).cloned();
        let is_own = || !lab.is_embedded() && Store::Local.get(LAST_RUN_KEY).as_deref() == Some(source);
        self.push(known.unwrap_or_else(|| (source.to_owned(), (!is_own()).then(|| source.to_owned()))));
        if self.level().is_some() && !lab.is_embedded() {
            Store::Local.set(LAST_RUN_KEY, source);
        }
        self.store_runs(lab);
        is_unexpected
    }

    fn store_runs(&self, lab: &Lab) {
        if !lab.is_embedded() {
            Store::Tab.set(RUNS_KEY, &to_value(&self.runs).to_string());
        }
    }

    pub fn type_in(&mut self, text: String, lab: &Lab) {
        if let Some((_, Some(other))) = self.runs.last_mut() {
            *other = text;
            self.store_runs(lab);
        } else {
            self.write(lab, |progress| progress.source = text);
        }
    }

    /// Like [`Self::change`], for a change that is the student's own work.
    pub fn write(&mut self, lab: &Lab, change: impl FnOnce(&mut Progress)) {
        self.change(lab, change);
        if !lab.is_embedded() {
            store::persist();
        }
    }

    pub fn change(&mut self, lab: &Lab, change: impl FnOnce(&mut Progress)) {
        change(&mut self.progress);
        if !lab.is_embedded() {
            self.document.change();
        }
    }

    /// Stores the student's progress, together with what another tab has stored.
    pub fn save(&mut self) {
        if !self.document.is_changed() {
            return;
        }
        if let Some(newer) = self.document.read().filter(|text| !text.is_empty()) {
            match Progress::from_json(newer) {
                Some(other) => self.progress.merge(other),
                None => _ = Store::Local.set(UNREADABLE_KEY, newer),
            }
        }
        self.document.write(self.progress.to_json());
    }
}
