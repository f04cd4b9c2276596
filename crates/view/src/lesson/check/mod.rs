//! The checks of a lesson, which the editor, Send, `halab link` and `halab check` share.
//!
//! [`texts`] is quick, and [`run`] depends on no text, so the editor repeats it only when a step's run has changed. The 100 runs
//! of a challenge's [`solution`] are separate, because the page leaves them to its workers.

mod links;
mod marked;
mod numbers;
mod panels;
pub mod solution;
mod subject;
mod task;
mod texts;
mod turn;

use ha_lab_engine::lesson::{Step, StepResult};
use ha_lab_text::Lang;
use ha_lab_text::lesson::challenge::unknown_setting;
use ha_lab_text::lesson::check as i18n;
pub use links::OtherPages;
pub use texts::texts;

/// The result of one check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// What was checked, such as `panel`, `link` or `solution`.
    pub kind: &'static str,
    /// What was found.
    pub message: String,
    /// Whether the check has passed.
    pub holds: bool,
}

impl Finding {
    fn failed(kind: &'static str, message: String) -> Self {
        Self { kind, message, holds: false }
    }

    /// Whether it fails its lesson, instead of being a note. A lesson in JSON may omit a language in any text.
    pub fn fails(&self, is_markdown: bool) -> bool {
        !self.holds
            && match self.kind {
                "table" | "markup" => false,
                "link" | "translation" => is_markdown,
                _ => true,
            }
    }
}

/// Whether each check of one kind has passed, with its message.
type Results = Vec<(bool, String)>;

fn findings((kind, results): (&'static str, Results)) -> impl Iterator<Item = Finding> {
    results.into_iter().map(move |(holds, message)| Finding { kind, message, holds })
}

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
        (solution::KIND, solution::obstacles(step, lang)),
    ];
    numbers::of_runs(step, lang, stop).into_iter().chain(all).flat_map(findings).collect()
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

/// Returns what is wrong with the run and the fields of the step with this index, or `None` if `stop` has returned true.
pub fn run(steps: &[Step], index: usize, lang: Lang, stop: &dyn Fn() -> bool) -> Option<Vec<Finding>> {
    let step = &steps[index];
    let of_run = run_failures(step, &step.play(stop)?, lang).into_iter().map(|message| Finding::failed("run", message));
    let failures = of_run.chain(fields(steps, index, lang, stop)).filter(|it| !it.holds).collect();
    (!stop()).then_some(failures)
}

/// Returns the parts of a text that are not code.
fn prose(text: &str) -> impl Iterator<Item = &str> {
    text.split("```")
        .step_by(2)
        .flat_map(str::lines)
        .filter(|line| !line.starts_with("    "))
        .flat_map(|line| line.split('`').step_by(2))
}
