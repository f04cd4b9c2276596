//! Checks a step's `task`: the reader can reach its actions, its solution meets the goal, and doing nothing doesn't.

use ha_lab_engine::lesson::{Obstacle, Step, TaskCheck};
use ha_lab_text::Lang;
use ha_lab_text::clock;
use ha_lab_text::lesson::check as i18n;

use super::Results;

/// Simulates the task.
pub fn check(step: &Step, lang: Lang, stop: &dyn Fn() -> bool) -> Results {
    let Some(task) = &step.task else { return Vec::new() };
    let solution = match task.check(step, stop) {
        TaskCheck::NoSolution => None,
        TaskCheck::MetUnaided => Some((false, i18n::texts(lang).met_unaided.to_owned())),
        TaskCheck::Solved(at) => Some((true, i18n::task_solved(lang, &clock(at.us())))),
        TaskCheck::Missed => Some((false, i18n::texts(lang).task_missed.to_owned())),
    };
    step.obstacles().into_iter().map(|it| (false, obstacle(step, it, lang))).chain(solution).collect()
}

fn obstacle(step: &Step, obstacle: Obstacle, lang: Lang) -> String {
    match obstacle {
        Obstacle::MinimalCards => i18n::texts(lang).minimal_cards.to_owned(),
        Obstacle::Hidden(target) => {
            let name = step.machines().into_iter().find(|(own, _)| *own == target).map(|(_, name)| name);
            i18n::hidden_machine(lang, &name.unwrap_or_default())
        }
        Obstacle::NoStage(panel) => i18n::no_stage(lang, panel),
    }
}
