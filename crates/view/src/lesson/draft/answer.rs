//! When a draft's run answers a step's question, and which of its events the step marks.

use ha_lab_engine::lesson::{MarkedEvent, Step};
use ha_lab_engine::player::Session;
use ha_lab_sim::SimTime;

use super::Draft;

/// How long a prediction's run plays if no later step sets the end, and how far back a step without a question can mark events.
const DEFAULT_SPAN_US: u64 = 30_000_000;

impl Draft {
    /// Returns the next step with a stage, if playing on reaches it.
    fn step_ahead(&self, index: usize) -> Option<&Step> {
        let next = self.lesson.steps.iter().skip(index + 1).find(|next| !next.is_text_only)?;
        next.is_ahead_of(self.lesson.steps.get(index)?).then_some(next)
    }

    /// Returns the default end of a prediction: the time of the next step, or 30 seconds after this one.
    pub(super) fn default_prediction_end(&self, index: usize) -> SimTime {
        let now = self.lesson.steps.get(index).map_or(SimTime::ZERO, |step| step.snapshot.session.now);
        self.step_ahead(index).map_or(now.after(DEFAULT_SPAN_US), |next| next.snapshot.session.now)
    }

    /// Whether a step's answer comes after the next step, so that the run has to jump back.
    pub fn overshoots(&self, index: usize) -> bool {
        let answered_at =
            self.lesson.steps.get(index).and_then(|step| step.forecast().map(|it| it.until).or(step.answered_at));
        answered_at.zip(self.step_ahead(index)).is_some_and(|(at, next)| at > next.snapshot.session.now)
    }

    /// Returns the run up to the last event that a step can mark, and the time after which those events begin.
    pub fn run_to_mark(&self, index: usize) -> Option<(Session, SimTime)> {
        let step = self.lesson.steps.get(index).filter(|step| !step.is_text_only)?;
        let (session, now) = (&step.snapshot.session, step.snapshot.session.now);
        if !session.scenario.shape().has_clients || step.task.is_some() || step.challenge.is_some() {
            return None;
        }
        Some(match (&step.question, step.forecast()) {
            (None, _) => (session.clone(), SimTime::from_us(now.us().saturating_sub(DEFAULT_SPAN_US))),
            (_, Some(forecast)) => (Session { now: forecast.until, ..session.clone() }, now),
            (_, None) => {
                let run = self.step_ahead(index).map_or(session, |next| &next.snapshot.session);
                (Session { now: self.default_prediction_end(index), ..run.clone() }, now)
            }
        })
    }
}

/// Makes a step mark only this event, given by its time and its line in the English log.
pub(super) fn mark(step: &mut Step, event: Option<(SimTime, String)>) {
    let is_choice = step.question.is_some() && step.forecast().is_none();
    step.answered_at = event.as_ref().map(|(at, _)| *at).filter(|at| is_choice && *at > step.snapshot.session.now);
    let marked = event.map(|(_, phrase)| MarkedEvent { phrase, ..MarkedEvent::default() });
    step.marked = marked.into_iter().collect();
}
