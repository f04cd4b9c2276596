//! Checks that a challenge leaves its reader something to solve.

use ha_lab_engine::lesson::Step;
use ha_lab_study::Progress;
use ha_lab_study::judge::{RUNS, Submission};

use super::Finding;
use crate::language::lang;

/// The kind of these findings. They are notes, and never fail the check.
pub const KIND: &str = "challenge";

/// Reports a challenge whose starting point already solves it.
pub fn check(number: usize, step: &Step, progress: &Progress) -> Option<Finding> {
    let start = Submission::new(step, &step.snapshot.session.scenario).ok()?;
    let is_solved = (0..RUNS).all(|run| !progress.is_stopped() && start.world(run).holds());
    let message = lang().lesson().start_solves.to_owned();
    is_solved.then_some(Finding { step: Some(number), kind: KIND, message, holds: false })
}
