//! Runs the checks of `halab check` on the draft, or on the lesson that is being sent, one step at a time.
//!
//! The runs of an attached solution are left to [`Solvability`](super::solvability::Solvability).

use ha_lab_engine::lesson::{Lesson, Step};
use ha_lab_engine::scenario::Text;
use ha_lab_text::Lang;
use ha_lab_text::lesson::{check as i18n, editor};
use ha_lab_view::lesson::check::{self, Finding, OtherPages};
use yew::{Html, html};

use super::Msg;
use crate::browser::{self, Timeout};
use crate::core::Link;

/// The pause in editing after which the checks start.
const DELAY_MS: u32 = 600;
/// The time after which the check of a step is given up, because the page can't respond meanwhile. Send waits longer.
const STEP_MS: f64 = 200.0;
const STEP_MS_TO_SEND: f64 = 1_500.0;

const OTHER_PAGES: OtherPages = OtherPages {
    is_drill: |address| ha_lab_drill::Address::read(address).is_ok(),
    is_level: |number| ha_lab_levels::Level::try_from(number).is_ok(),
};

#[derive(Default)]
pub struct LessonChecks {
    /// Whether the lesson has changed since [`Self::texts`] were checked.
    is_outdated: bool,
    is_sending: bool,
    /// The language of the findings.
    lang: Option<Lang>,
    texts: Vec<(Option<usize>, Finding)>,
    /// The steps without their texts, and the result for each one's run.
    steps: Vec<Step>,
    runs: Vec<RunCheck>,
    timer: Option<Timeout>,
}

#[derive(Clone, PartialEq)]
enum RunCheck {
    Waiting,
    TooSlow,
    Failures(Vec<Finding>),
}

/// Returns what the check of a step's run depends on.
fn without_texts(step: &Step) -> Step {
    let mut bare = step.clone();
    bare.texts_mut().into_iter().for_each(|text| *text = Text::default());
    // The findings quote a turn's choices, and a task without a goal is reported as unfinished.
    bare.turn.clone_from(&step.turn);
    bare.task.take_if(|task| task.goal.facts.is_empty());
    bare
}

impl LessonChecks {
    /// Checks what has changed: at once for Send, and otherwise after a pause.
    pub fn schedule(&mut self, is_sending: bool, link: &Link<Msg>) {
        (self.is_outdated, self.is_sending) = (true, is_sending);
        self.timer = Some(timer(if is_sending { 0 } else { DELAY_MS }, link));
    }

    pub fn stop(&mut self) {
        self.timer = None;
    }

    /// Checks the texts if they have changed, and the next run. `lesson` is only called in the first case.
    pub fn advance(&mut self, lesson: impl FnOnce() -> Lesson, lang: Lang, link: &Link<Msg>) {
        if std::mem::take(&mut self.is_outdated) {
            self.follow(&lesson(), lang);
        }
        if let Some(index) = self.runs.iter().position(|run| *run == RunCheck::Waiting) {
            let deadline_ms = browser::now_ms() + if self.is_sending { STEP_MS_TO_SEND } else { STEP_MS };
            let failures = check::run(&self.steps, index, lang, &|| browser::now_ms() > deadline_ms);
            self.runs[index] = failures.map_or(RunCheck::TooSlow, RunCheck::Failures);
        }
        self.timer = self.runs.contains(&RunCheck::Waiting).then(|| timer(0, link));
    }

    /// Takes over a lesson, and keeps the results of the runs that haven't changed.
    fn follow(&mut self, lesson: &Lesson, lang: Lang) {
        // A question's run can play on to the next step that has a stage.
        let key = |steps: &'_ [Step], index: usize| -> Vec<Step> {
            [&steps[index]]
                .into_iter()
                .chain(steps[index + 1..].iter().find(|next| !next.is_text_only))
                .cloned()
                .collect()
        };
        let steps: Vec<Step> = lesson.steps.iter().map(without_texts).collect();
        let is_kept = |run: &RunCheck| self.lang == Some(lang) && !(self.is_sending && *run == RunCheck::TooSlow);
        let known: Vec<_> = self
            .runs
            .iter()
            .enumerate()
            .filter(|(_, run)| is_kept(run))
            .map(|(at, run)| (key(&self.steps, at), run))
            .collect();
        let result = |index| {
            let wanted = key(&steps, index);
            known.iter().find(|(own, _)| *own == wanted).map_or(RunCheck::Waiting, |(_, run)| (*run).clone())
        };
        self.runs = (0..steps.len()).map(result).collect();
        self.texts =
            check::texts(lesson, lang, OTHER_PAGES).into_iter().filter(|(_, finding)| !finding.holds).collect();
        (self.steps, self.lang) = (steps, Some(lang));
    }

    /// Returns the findings about the step with this index, or about the title and the notes.
    fn of(&self, step: Option<usize>) -> impl Iterator<Item = &Finding> {
        let of_run = match step.and_then(|step| self.runs.get(step)) {
            Some(RunCheck::Failures(failures)) => &failures[..],
            _ => &[],
        };
        self.texts.iter().filter(move |(own, _)| *own == step).map(|(_, finding)| finding).chain(of_run)
    }

    /// Renders them in the editor. The fields of an expanded step report on its task themselves.
    pub fn in_editor(&self, step: Option<usize>, is_open: bool, is_markdown: bool) -> Html {
        let line = |finding: &Finding| {
            let (class, test_id) = if finding.fails(is_markdown) {
                ("m-failure", "maker-failure")
            } else {
                ("m-check fine", "maker-note")
            };
            html! { <p {class} data-testid={test_id}>{ finding.message.clone() }</p> }
        };
        html! { <div role="status">{ for self.of(step).filter(|finding| !(is_open && finding.kind == "task")).map(line) }</div> }
    }

    /// Renders all findings, for Send.
    pub fn summary(&self, lang: Lang, is_markdown: bool) -> Html {
        let (t, mut failures, mut notes) = (i18n::texts(lang), Vec::new(), Vec::new());
        for step in std::iter::once(None).chain((0..self.runs.len()).map(Some)).filter(|_| !self.is_outdated) {
            let in_step =
                |text: &str| format!("{}{text}", step.map_or_default(|step| editor::challenge(lang, step + 1, None)));
            for finding in self.of(step) {
                if finding.fails(is_markdown) { &mut failures } else { &mut notes }.push(in_step(&finding.message));
            }
            notes.extend(step.filter(|step| self.runs[*step] == RunCheck::TooSlow).map(|_| in_step(t.too_slow)));
        }
        html! {
            <>
                if !failures.is_empty() {
                    <div class="error" role="alert" data-testid="send-failures">
                        <h3>{ t.has_failed }</h3>
                        <ul>{ for failures.into_iter().map(|failure| html! { <li>{ failure }</li> }) }</ul>
                    </div>
                }
                if !notes.is_empty() {
                    <ul class="l-notes" data-testid="send-notes">{ for notes.into_iter().map(|note| html! { <li>{ note }</li> }) }</ul>
                }
                if self.timer.is_some() { <p class="fine" data-testid="send-checking">{ t.checking }</p> }
            </>
        }
    }
}

fn timer(delay_ms: u32, link: &Link<Msg>) -> Timeout {
    let link = link.clone();
    Timeout::new(delay_ms, move || link.emit(Msg::Check))
}
