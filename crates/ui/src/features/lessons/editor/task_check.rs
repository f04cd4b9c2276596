//! Checks the draft's tasks as `halab check` does, and records their solutions.

use ha_lab_engine::lesson::{Lesson, RecordError, Step, TaskCheck};
use ha_lab_engine::scenario::Text;
use ha_lab_text::lesson::task_editor as i18n;
use ha_lab_text::{Lang, action_among, duration};
use ha_lab_view::lesson::{Draft, task_editor};

use super::{DraftMsg, Msg};
use crate::browser::Timeout;
use crate::core::{Lab, Link};

/// The pause in typing after which a task is simulated.
const DELAY_MS: u32 = 500;

#[derive(Default)]
pub struct TaskChecks {
    /// The results for the draft's tasks, each by its [`checked_part`].
    results: Vec<(Step, TaskCheck)>,
    timer: Option<Timeout>,
    /// The step whose last recording wasn't kept, and the reason, until the next edit.
    pub rejected: Option<(usize, String)>,
}

/// Returns what the result depends on, if the step has a task with a goal.
fn checked_part(step: &Step) -> Option<Step> {
    let mut task = step.task.clone().filter(|task| !task.goal.facts.is_empty())?;
    (task.ask, task.label, task.why) = <(Text, Text, Text)>::default();
    Some(Step { task: Some(task), ..Step::of(step.snapshot.clone()) })
}

impl TaskChecks {
    /// Returns the result for a step's task, if it is known.
    pub fn result(&self, step: &Step) -> Option<TaskCheck> {
        let part = checked_part(step)?;
        self.results.iter().find(|(known, _)| *known == part).map(|(_, result)| *result)
    }

    /// Simulates a step's task, unless its result is known.
    pub fn run(&mut self, step: &Step) -> Option<TaskCheck> {
        self.result(step).or_else(|| {
            let result =
                step.task.as_ref().zip(checked_part(step)).map(|(task, part)| (part, task.check(step, || false)));
            self.results.extend(result);
            self.result(step)
        })
    }

    /// Forgets the tasks that have changed, and checks the expanded step's after a pause.
    pub fn schedule(&mut self, draft: &Draft, link: &Link<Msg>) {
        let parts: Vec<Step> = draft.lesson.steps.iter().filter_map(checked_part).collect();
        self.results.retain(|(known, _)| parts.contains(known));
        let open = draft.open.and_then(|open| draft.lesson.steps.get(open));
        let is_due = open.is_some_and(|step| step.task.is_some() && self.result(step).is_none());
        let link = link.clone();
        self.timer = is_due.then(|| Timeout::new(DELAY_MS, move || link.emit(Msg::Draft(DraftMsg::CheckTask))));
    }

    /// Returns what keeps a lesson's tasks from being saved, in both languages, with the index of each one's step.
    pub fn gaps(&mut self, lesson: &Lesson) -> Vec<(usize, Text)> {
        let mut gaps = Vec::new();
        for (index, step) in lesson.steps.iter().enumerate() {
            let Some(task) = &step.task else { continue };
            let text = |of: &dyn Fn(Lang) -> String| (index, Text { en: of(Lang::En), zh: of(Lang::Zh) });
            gaps.extend((task.ask == Text::default()).then(|| text(&|lang| i18n::texts(lang).no_text.into())));
            match self.run(step) {
                Some(TaskCheck::Solved(_)) => {}
                Some(TaskCheck::NoSolution) if lesson.without_answers => {}
                _ => gaps.push(text(&|lang| self.status(step, lang))),
            }
        }
        gaps
    }

    /// Says what a step's task still needs, or that it is solved.
    pub fn status(&self, step: &Step, lang: Lang) -> String {
        let t = i18n::texts(lang);
        match self.result(step) {
            None if checked_part(step).is_none() => t.no_goal.into(),
            None => t.checking.into(),
            Some(TaskCheck::MetUnaided) => t.met_unaided.into(),
            Some(TaskCheck::NoSolution) => t.no_solution.into(),
            Some(TaskCheck::Solved(at)) => i18n::solved(lang, &duration(lang, at.since(step.snapshot.session.now))),
            Some(_) => t.missed.into(),
        }
    }

    /// Takes the lab's actions as a task's solution, if `played` is the lesson that records it. Returns whether it is.
    ///
    /// The lesson identifies the step, so a recording also survives a reload.
    pub fn record(&mut self, draft: &mut Draft, played: &Lesson, lab: &Lab) -> bool {
        let is_recorded = |step: &Step| task_editor::recording(step).is_some_and(|lesson| lesson.steps == played.steps);
        let steps = &mut draft.lesson.steps;
        let Some(index) =
            draft.open.into_iter().chain(0..steps.len()).find(|index| steps.get(*index).is_some_and(is_recorded))
        else {
            return false;
        };
        let reason = |error| match error {
            RecordError::NoEvent(action) => i18n::no_event(lab.lang(), &action_among(lab.lang(), &action, lab.names())),
            RecordError::TooLong => i18n::too_long(lab.lang()),
        };
        let result = steps[index].task.as_mut().map(|task| task.record(&played.steps[0], lab.player()));
        self.rejected = result.and_then(Result::err).map(|error| (index, reason(error)));
        self.run(&steps[index]);
        draft.open = Some(index);
        true
    }
}
