//! Checks that a challenge leaves its reader something to solve.

use ha_lab_engine::lesson::Step;
use ha_lab_study::Progress;
use ha_lab_study::judge::{InvalidSolution, RUNS, Submission};
use ha_lab_text::lesson::challenge::unfit;

use super::lint::Finding;
use crate::language::lang;

/// The kind of these findings. They are notes, and never fail the check.
pub const KIND: &str = "challenge";

/// Reports a challenge whose starting point already solves it, or that names a setting that its system lacks.
pub fn check(number: usize, step: &Step, progress: &Progress) -> Option<Finding> {
    let message = match Submission::new(step, &step.snapshot.session.scenario) {
        Ok(start) if (0..RUNS).all(|run| !progress.is_stopped() && start.world(run).holds()) => {
            lang().lesson().start_solves.to_owned()
        }
        Err(error @ InvalidSolution::Other { .. }) => unfit(lang(), &error),
        _ => return None,
    };
    Some(Finding { step: Some(number), kind: KIND, message, holds: false })
}
