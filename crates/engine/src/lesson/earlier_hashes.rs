//! The hashes under which releases up to 77097f1b stored a lesson's progress and a draft's file.
//!
//! They hashed the lesson as they wrote it: in the lowest version that could hold it, and with some defaults of its scenarios.
//! The store has only the hash, so it is computed again when the lesson is opened.

use ha_lab_typed::{Path, Step as PathStep};
use serde_json::Value;

use super::write::Document;
use super::{Edition, Lesson};
use crate::scenario::{Scenario, without_defaults};
use crate::snapshot::{diff, find_base};

/// The options that those releases wrote even with their defaults, each line after the name of their object. Never add one.
const WRITTEN_OPTIONS: &str = include_str!("earlier_options.txt");

impl Lesson {
    /// Returns the values that [`Lesson::hash`] may have had.
    pub fn earlier_hashes(&self) -> Vec<u64> {
        let mut document = Document::of(self);
        for (entry, step) in document.steps.iter_mut().zip(&self.steps) {
            restore_defaults(&mut entry.snapshot, &step.snapshot.session.scenario);
            for (index, option) in step.turn.iter().flat_map(|turn| &turn.options).enumerate() {
                if let Some(snapshot) = entry.turn["choices"][index].get_mut("moment") {
                    restore_defaults(snapshot, &option.snapshot.session.scenario);
                }
            }
            entry.beside = step.beside.as_deref().map_or(Value::Null, as_written);
        }
        document.lesson = 9;
        let mut hashes = vec![document.hash()];
        if self.steps.iter().all(|step| step.auto_panels) {
            document.literal_marks = None;
            document.steps.iter_mut().for_each(|entry| entry.auto_panels = None);
            for version in 1..9 {
                document.lesson = version;
                hashes.push(document.hash());
            }
        }
        hashes
    }

    /// Returns the values that [`Lesson::fingerprint`] may have had.
    pub fn earlier_fingerprints(&self) -> Vec<u64> {
        self.edition(Edition::WithoutAnswers).earlier_hashes()
    }
}

fn restore_defaults(snapshot: &mut Value, scenario: &Scenario) {
    if let Some(changes) = snapshot.get_mut("but") {
        *changes = diff::between(&as_written(&find_base(scenario).1), &as_written(scenario)).unwrap_or_default();
    }
}

fn as_written(scenario: &Scenario) -> Value {
    without_defaults(scenario, was_always_written)
}

fn was_always_written(field: &Path) -> bool {
    let (object, name) = match &field.0[..] {
        [.., PathStep::Key(object), PathStep::Key(name)] => (object.as_str(), name),
        [PathStep::Key(name)] => ("", name),
        _ => return true,
    };
    let names = WRITTEN_OPTIONS.lines().find_map(|line| line.strip_prefix(object)?.strip_prefix(": "));
    names.is_some_and(|names| names.split(' ').any(|written| written == name))
}
