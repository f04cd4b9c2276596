//! Checks a step's `turn`: the choices that meet the goal are those that are marked as right, and there is one.

use ha_lab_engine::lesson::Step;
use ha_lab_text::Lang;
use ha_lab_text::lesson::check as i18n;

use super::Results;
use crate::lesson::either;

/// Simulates each choice.
pub fn check(step: &Step, lang: Lang, stop: &dyn Fn() -> bool) -> Results {
    let Some(turn) = &step.turn else { return Vec::new() };
    // A lesson without answers has no marks.
    let is_marked = turn.options.iter().any(|option| option.choice.right);
    let (mut results, mut is_solvable) = (Vec::new(), false);
    for option in &turn.options {
        let Some(result) = turn.simulate(option, stop) else { return Vec::new() };
        let is_met = result.verdicts.iter().all(|verdict| verdict.holds);
        is_solvable |= is_met;
        let claims: Vec<_> =
            result.verdicts.iter().map(|it| i18n::claim(lang, it, &step.snapshot.session.scenario)).collect();
        let holds = !is_marked || is_met == option.choice.right;
        results.push((holds, i18n::choice(lang, either(lang, &option.choice.text), is_met, holds, &claims)));
    }
    results.extend((!is_solvable).then(|| (false, i18n::texts(lang).no_right_choice.to_owned())));
    results
}
