//! Checks a step's `task`: its solution meets the goal, and doing nothing doesn't.

use ha_lab_engine::lesson::{Step, TaskCheck};
use ha_lab_study::Progress;
use ha_lab_text::clock;

use super::lint::Finding;
use crate::language::tr;

/// The kind of these findings. They fail the check in JSON lessons too.
pub const KIND: &str = "task";

/// Simulates the task of the step with this number.
pub fn check(number: usize, step: &Step, progress: &Progress) -> Vec<Finding> {
    let Some(task) = &step.task else { return Vec::new() };
    let (holds, message) = match task.check(step, || progress.is_stopped()) {
        TaskCheck::NoSolution => return Vec::new(),
        TaskCheck::MetUnaided => {
            (false, tr!("The task's goal is met without any action.", "不做任何操作也能达到任务目标。"))
        }
        TaskCheck::Solved(at) => {
            (true, tr!("The task's solution meets the goal at {}.", "任务的解法在 {} 达到目标。", clock(at.us())))
        }
        _ => (
            false,
            tr!(
                "The task's solution misses the goal, or takes too many actions.",
                "任务的解法未达到目标，或操作次数过多。"
            ),
        ),
    };
    vec![Finding { step: Some(number), kind: KIND, message, holds }]
}
