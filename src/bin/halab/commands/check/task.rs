//! Checks a step's `task`: the reader can reach its actions, its solution meets the goal, and doing nothing doesn't.

use ha_lab_engine::lesson::{Obstacle, Step, TaskCheck};
use ha_lab_study::Progress;
use ha_lab_text::clock;

use super::lint::Finding;
use crate::language::tr;

/// The kind of these findings. They fail the check in JSON lessons too.
pub const KIND: &str = "task";

/// Simulates the task of the step with this number.
pub fn check(number: usize, step: &Step, progress: &Progress) -> Vec<Finding> {
    let Some(task) = &step.task else { return Vec::new() };
    let finding = |holds, message| Finding { step: Some(number), kind: KIND, message, holds };
    let mut findings: Vec<_> = step.obstacles().into_iter().map(|it| finding(false, obstacle(step, it))).collect();
    let (holds, message) = match task.check(step, || progress.is_stopped()) {
        TaskCheck::NoSolution => return findings,
        TaskCheck::MetUnaided => {
            (false, tr!("The task's goal is met without any action.", "不做任何操作也能达到任务目标。"))
        }
        TaskCheck::Solved(at) => {
            (true, tr!("The task's solution meets the goal at {}.", "任务的解法在 {} 达到目标。", clock(at.us())))
        }
        TaskCheck::Missed => (
            false,
            tr!(
                "The task's solution misses the goal, or takes too many actions.",
                "任务的解法未达到目标，或操作次数过多。"
            ),
        ),
    };
    findings.push(finding(holds, message));
    findings
}

fn obstacle(step: &Step, obstacle: Obstacle) -> String {
    match obstacle {
        Obstacle::MinimalCards => tr!(
            "The task needs buttons, which minimal cards don't have. The reader gets full cards; remove `cards` from this step.",
            "任务需要按钮，而极简卡片没有按钮。读者将看到完整卡片；请删除这一步的 `cards`。"
        ),
        Obstacle::Hidden(target) => {
            let name = step.machines().into_iter().find(|(own, _)| *own == target).unwrap_or((target, String::new())).1;
            tr!(
                "The task's solution acts on {name}, which this step hides. The reader gets its card; stop hiding it.",
                "任务的解法要操作 {name}，但这一步隐藏了它。读者仍会看到它的卡片；请不要隐藏它。"
            )
        }
        Obstacle::NoStage(panel) => tr!(
            "The task needs the stage, which the panel `{}` replaces. The reader gets the stage; remove that panel from `show`.",
            "任务需要系统图，但面板 `{}` 取代了它。读者将看到系统图；请从 `show` 中删除该面板。",
            panel.name()
        ),
    }
}
