//! Checks a step's `mark`: each of its events has happened when the step stops.

use ha_lab_engine::lesson::{MarkedEvent, Step};
use ha_lab_text::Lang;
use ha_lab_text::clock;
use ha_lab_text::lesson::check as i18n;

use super::Results;
use crate::lesson::marked::{Among, find, last_runs};

/// Checks the step with this index.
pub fn check(steps: &[Step], index: usize, lang: Lang, stop: &dyn Fn() -> bool) -> Results {
    let marked = &steps[index].marked;
    if marked.is_empty() {
        return Vec::new();
    }
    let runs = last_runs(steps, index, stop);
    let check_one = |event: &MarkedEvent| {
        let at =
            runs.iter().find_map(|run| find(run, &steps[index], event, Among::All)).map(|mark| clock(mark.at.us()));
        (at.is_some(), i18n::marked(lang, &event.phrase, at.as_deref()))
    };
    marked.iter().map(check_one).collect()
}
