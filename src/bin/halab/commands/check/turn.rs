//! Checks a step's `turn`: the choices that meet the goal are those that are marked as right, and there is one.

use ha_lab_engine::lesson::Step;
use ha_lab_study::Progress;

use super::claim_text;
use super::lint::Finding;
use crate::language::{localized, pick, tr};

/// The kind of these findings. They fail the check in JSON lessons too.
pub const KIND: &str = "turn";

/// Simulates each choice of the step with this number.
pub fn check(number: usize, step: &Step, progress: &Progress) -> Vec<Finding> {
    let Some(turn) = &step.turn else { return Vec::new() };
    let finding = |holds, message| Finding { step: Some(number), kind: KIND, message, holds };
    // A lesson without answers has no marks.
    let is_marked = turn.options.iter().any(|option| option.choice.right);
    let (mut findings, mut is_solvable) = (Vec::new(), false);
    for option in &turn.options {
        let Some(result) = turn.simulate(option, || progress.is_stopped()) else { return Vec::new() };
        let is_met = result.verdicts.iter().all(|verdict| verdict.holds);
        is_solvable |= is_met;
        let (label, outcome) =
            (localized(&option.choice.text), if is_met { pick("meets", "达到") } else { pick("misses", "未达到") });
        let values = result
            .verdicts
            .iter()
            .map(|verdict| claim_text(verdict, &step.snapshot.session.scenario))
            .collect::<Vec<_>>()
            .join(pick(". ", "。"));
        let holds = !is_marked || is_met == option.choice.right;
        let mark = if holds { "" } else { pick(", but is marked otherwise", "，与标记不符") };
        findings.push(finding(
            holds,
            tr!("“{label}” {outcome} the goal{mark}. {values}", "“{label}”{outcome}目标{mark}。{values}"),
        ));
    }
    if !is_solvable {
        findings.push(finding(false, tr!("No choice meets the goal.", "没有任何选项能达到目标。")));
    }
    findings
}
