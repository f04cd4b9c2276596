//! The program in the editor, and where it is saved: the student's own between visits, and any other in the tab.

use ha_lab_engine::scenario::{Scenario, read_back, to_value};
use ha_lab_levels::{Level, Progress};

use crate::browser::Storage;
use crate::core::{Effect, Lab};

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
    /// What this tab has last read from or written to [`PROGRESS_KEY`].
    stored: Option<String>,
    /// Undo, Back and a reload return to these with the right text. The last one is current.
    runs: Vec<Run>,
}

impl Default for Workspace {
    fn default() -> Self {
        Self { progress: Progress::new(""), stored: None, runs: Vec::new() }
    }
}

impl Workspace {
    pub fn restore(lab: &Lab) -> Self {
        let mut work = Self { progress: Progress::new(Level::FIRST.starting_point(lab.lang())), ..Self::default() };
        if !lab.is_embedded() {
            let stored = Storage::Local.get(PROGRESS_KEY);
            if let Some(progress) = stored.as_deref().and_then(Progress::from_json) {
                (work.progress, work.stored) = (progress, stored);
            }
            work.runs = Storage::Tab.get(RUNS_KEY).and_then(|text| read_back(&text).ok()).unwrap_or_default();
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
        let is_own = || !lab.is_embedded() && Storage::Local.get(LAST_RUN_KEY).as_deref() == Some(source);
        self.push(known.unwrap_or_else(|| (source.to_owned(), (!is_own()).then(|| source.to_owned()))));
        if self.level().is_some() && !lab.is_embedded() {
            Storage::Local.set(LAST_RUN_KEY, source);
        }
        self.store_runs(lab);
        is_unexpected
    }

    fn store_runs(&self, lab: &Lab) -> bool {
        lab.is_embedded() || Storage::Tab.set(RUNS_KEY, &to_value(&self.runs).to_string())
    }

    pub fn type_in(&mut self, text: String, lab: &Lab) -> Vec<Effect> {
        let Some((_, Some(other))) = self.runs.last_mut() else {
            return self.change(lab, |progress| progress.source = text);
        };
        *other = text;
        if self.store_runs(lab) { Vec::new() } else { vec![Effect::StorageFailed] }
    }

    /// Changes and saves the student's progress, without overwriting another tab's.
    pub fn change(&mut self, lab: &Lab, change: impl FnOnce(&mut Progress)) -> Vec<Effect> {
        if let Some(newer) =
            Storage::Local.get(PROGRESS_KEY).filter(|text| !lab.is_embedded() && Some(text) != self.stored.as_ref())
        {
            match Progress::from_json(&newer) {
                Some(other) => self.progress.merge(other),
                None => _ = Storage::Local.set(UNREADABLE_KEY, &newer),
            }
        }
        change(&mut self.progress);
        vec![Effect::Store(PROGRESS_KEY, self.stored.insert(self.progress.to_json()).clone())]
    }
}
