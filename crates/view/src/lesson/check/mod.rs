//! The checks of a lesson against its runs, which Send, `halab link` and `halab check` share.

mod marked;
mod panels;
mod subject;
mod task;
mod turn;

use ha_lab_engine::lesson::{Lesson, Step, StepResult};
use ha_lab_engine::scenario::Text;
use ha_lab_text::Lang;
use ha_lab_text::lesson::challenge::unknown_setting;
use ha_lab_text::lesson::check as i18n;
use ha_lab_text::lesson::editor::bad_formula;

use super::{formulas, tex};

/// The result of one check of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// What was checked: `panel`, `subject`, `turn`, `task`, `mark` or `setting`.
    pub kind: &'static str,
    /// What was found.
    pub message: String,
    /// Whether the check has passed.
    pub holds: bool,
}

/// Whether each check of one kind has passed, with its message.
type Results = Vec<(bool, String)>;

/// Checks the fields of the step with this index. The findings are incomplete once `stop` has returned true.
pub fn fields(steps: &[Step], index: usize, lang: Lang, stop: &dyn Fn() -> bool) -> Vec<Finding> {
    let step = &steps[index];
    let unknown = step.unknown_settings().into_iter().map(|name| (false, unknown_setting(lang, name)));
    let all = [
        ("mark", marked::check(steps, index, lang, stop)),
        ("panel", panels::check(step, lang, stop)),
        ("subject", subject::check(step, lang, stop)),
        ("turn", turn::check(step, lang, stop)),
        ("task", task::check(step, lang, stop)),
        ("setting", unknown.collect()),
    ];
    let of_kind = |(kind, results): (_, Results)| {
        results.into_iter().map(move |(holds, message)| Finding { kind, message, holds })
    };
    all.into_iter().flat_map(of_kind).collect()
}

/// Whether the run gives a valid answer to the step's question. True if there is no question.
pub fn is_answered(step: &Step, result: &StepResult) -> bool {
    step.forecast().zip(result.came.as_ref()).is_none_or(|(forecast, outcome)| forecast.of.is_answered_by(outcome))
}

/// Returns what is wrong with a step's run: its trace, its claims and its answer.
pub fn run_failures(step: &Step, result: &StepResult, lang: Lang) -> Vec<String> {
    let (t, scenario) = (i18n::texts(lang), &step.snapshot.session.scenario);
    let claims = result.verdicts.iter().filter(|verdict| !verdict.holds).map(|it| i18n::claim(lang, it, scenario));
    let differs = (result.is_same == Some(false)).then(|| t.differs.to_owned());
    differs.into_iter().chain(claims).chain((!is_answered(step, result)).then(|| t.no_master.to_owned())).collect()
}

/// Returns a message for each formula of a text that can't be shown.
pub fn bad_formulas(text: &Text, lang: Lang) -> Vec<String> {
    let all = formulas(&text.en).into_iter().chain(formulas(&text.zh));
    all.filter_map(|formula| Some(bad_formula(lang, &formula, &tex::parse(&formula).err()?))).collect()
}

/// Returns everything that is wrong with the step with this index, or `None` if `stop` has returned true.
pub fn failures(lesson: &Lesson, index: usize, lang: Lang, stop: &dyn Fn() -> bool) -> Option<Vec<String>> {
    let step = &lesson.steps[index];
    let mut failures = run_failures(step, &step.play(stop)?, lang);
    failures.extend(fields(&lesson.steps, index, lang, stop).into_iter().filter(|it| !it.holds).map(|it| it.message));
    if !lesson.has_literal_marks {
        let texts = step.texts().into_iter().chain((index == 0).then_some(&lesson.notes));
        failures.extend(texts.flat_map(|text| bad_formulas(text, lang)));
    }
    (!stop()).then_some(failures)
}

/// Returns the parts of a text that are not code.
pub fn prose(text: &str) -> impl Iterator<Item = &str> {
    text.split("```")
        .step_by(2)
        .flat_map(str::lines)
        .filter(|line| !line.starts_with("    "))
        .flat_map(|line| line.split('`').step_by(2))
}
