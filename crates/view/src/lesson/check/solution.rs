//! Checks the settings that an author has attached to a challenge or to its variants.

use ha_lab_engine::lesson::Step;
use ha_lab_engine::scenario::Scenario;
use ha_lab_study::judge::{GradedRun, RUNS, Submission};
use ha_lab_text::Lang;
use ha_lab_text::lesson::check as i18n;

use super::{Finding, Results};
use crate::text::judge::unfit;

pub(super) const KIND: &str = "solution";

/// Returns the step's scenario with the attached settings, if its challenge has any.
pub fn attached(step: &Step) -> Option<Scenario> {
    let settings = Some(&step.challenge.as_ref()?.solved_by).filter(|settings| !settings.is_empty())?;
    settings.apply(&step.snapshot.session.scenario).ok()
}

/// Returns the original challenge and each variant that has attached settings, with its number and its solution.
fn solved_variants(step: &Step) -> impl Iterator<Item = (Option<usize>, Step, Scenario)> {
    let variants = step.challenge.iter().flat_map(|challenge| (1..).zip(&challenge.variants));
    let numbers = variants.filter(|(_, variant)| !variant.solved_by.is_empty()).map(|(number, _)| Some(number));
    step.challenge.iter().map(|_| None).chain(numbers).filter_map(|number| {
        let step = step.in_variant(number);
        attached(&step).map(|solution| (number, step, solution))
    })
}

/// Returns why a reader couldn't hand the attached settings in.
pub(super) fn obstacles(step: &Step, lang: Lang) -> Results {
    let mut results = Vec::new();
    for (variant, step, solution) in solved_variants(step) {
        let locked = step.locked_settings().into_iter().map(|name| i18n::locked_setting(lang, name));
        let refused =
            Submission::new(&step, &solution).err().map(|error| i18n::refused_solution(lang, &unfit(lang, &error)));
        results.extend(locked.chain(refused).map(|message| (false, i18n::in_variant(lang, variant, &message))));
    }
    results
}

/// Says that the attached settings meet the goal, or how their first failed run misses it.
pub fn verdict(step: &Step, missed: Option<&GradedRun>, lang: Lang) -> String {
    let Some(run) = missed else { return i18n::solution_holds(lang, RUNS) };
    let failed = run.verdicts.iter().filter(|verdict| !verdict.holds);
    let claims: Vec<String> = failed.map(|it| i18n::claim(lang, it, &step.snapshot.session.scenario)).collect();
    i18n::solution_misses(lang, run.world + 1, RUNS, &claims)
}

/// Simulates the attached settings. Returns `None` if `stop` has returned true.
pub fn check(step: &Step, lang: Lang, stop: &dyn Fn() -> bool) -> Option<Vec<Finding>> {
    let mut findings = Vec::new();
    for (variant, step, solution) in solved_variants(step) {
        let Ok(submission) = Submission::new(&step, &solution) else { continue };
        let missed = (0..RUNS).take_while(|_| !stop()).map(|run| submission.world(run)).find(|run| !run.holds());
        if stop() {
            return None;
        }
        let message = i18n::in_variant(lang, variant, &verdict(&step, missed.as_ref(), lang));
        findings.push(Finding { kind: KIND, message, holds: missed.is_none() });
    }
    Some(findings)
}
