//! "Your turn": the reader picks a change to the step's system, and the run shows whether it meets a goal.

use ha_lab_sim::SimTime;

use super::{Assertion, Choice, Question, Step, StepResult};
use crate::scenario::Text;
use crate::snapshot::Snapshot;

/// One control and a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Turn {
    /// What the reader is to do.
    pub ask: Text,
    /// The conditions to meet. Its `until` is set, and is later than the start of every option.
    pub goal: Assertion,
    /// The positions of the control.
    pub options: Vec<TurnOption>,
}

/// A change that the reader can try.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TurnOption {
    /// Its label, whether the author expects it to meet the goal, and the explanation of its result.
    pub choice: Choice,
    /// The run with the change, at the time from which the reader watches it.
    pub snapshot: Snapshot,
}

impl Turn {
    /// Returns the time at which the goal is checked.
    pub fn until(&self) -> SimTime {
        self.goal.until.unwrap_or(SimTime::ZERO)
    }

    /// Returns the task and its options as a question, for paper.
    pub fn as_question(&self) -> Question {
        let choices = self.options.iter().map(|option| option.choice.clone()).collect();
        Question { ask: self.ask.clone(), choices, forecast: None }
    }

    /// Simulates an option, and checks the goal. Returns `None` if `should_stop` stops it early.
    pub fn simulate(&self, option: &TurnOption, should_stop: impl FnMut() -> bool) -> Option<StepResult> {
        Step { claim: Some(self.goal.clone()), ..Step::of(option.snapshot.clone()) }.play(should_stop)
    }
}
