//! The steps of a run by hand. Each has a slot of one simulated second, and is at the end of it.

use ha_lab_sim::{Micros, SimTime};

use super::{ActionOutcome, Player, changes_schedule};
use crate::scenario::{Action, ActionError, STEP_US};

impl Player {
    /// Applies an action in the next slot. It replaces the steps after the playhead, also those of the scenario.
    ///
    /// # Errors
    ///
    /// Returns why the action can't be applied. Nothing changes in that case.
    pub fn take_step(&mut self, action: Action) -> Result<ActionOutcome, ActionError> {
        self.seek(self.now());
        self.can(&action)?;
        while self.actions.len() > self.done && self.undo() {}
        if let Some(cancellation) = self.cancellation_of_steps() {
            self.act(cancellation)?;
        }
        self.seek(SimTime::from_us(slot_of(self.now()) + STEP_US));
        let outcome = self.act(action);
        // A delivered message arrives in this instant, but after the action.
        self.seek(self.now());
        outcome
    }

    /// Returns the action that cancels the scenario's steps after the playhead, if it has any.
    pub(crate) fn cancellation_of_steps(&self) -> Option<Action> {
        let upcoming = self.run.schedule().upcoming().iter().filter(|entry| !entry.is_cancelled);
        let entries: Vec<u16> = upcoming.map(|entry| entry.index).collect();
        (!entries.is_empty()).then_some(Action::CancelScheduled { entries })
    }

    /// Returns the next step after the playhead, the scenario's or the user's, with its time.
    pub fn next_step(&self) -> Option<(SimTime, &Action)> {
        let scheduled = self.run.schedule().upcoming().iter().find(|entry| !entry.is_cancelled);
        let own = self.actions[self.done..].iter().find(|(_, action)| !changes_schedule(action));
        let steps = scheduled.map(|entry| (entry.at, &entry.action)).into_iter().chain(own.map(|(at, it)| (*at, it)));
        steps.min_by_key(|(at, _)| *at).filter(|_| self.run.raft_violation().is_none())
    }

    /// Takes the user's last step back with its slot, and brings back the steps that it has replaced.
    pub fn undo_step(&mut self) {
        let Some(&(at, _)) = self.actions.last() else { return };
        self.undo();
        if self.actions.last().is_some_and(|(_, action)| changes_schedule(action)) {
            self.undo();
        }
        self.seek(self.now().min(SimTime::from_us(slot_of(at).saturating_sub(STEP_US))));
    }

    /// Does the step again that was last taken back.
    pub fn redo_step(&mut self) {
        while self.redo() && self.actions.last().is_some_and(|(_, action)| changes_schedule(action)) {}
        if let Some(&(at, _)) = self.actions.last() {
            self.seek(at);
        }
    }
}

fn slot_of(at: SimTime) -> Micros {
    at.us() / STEP_US * STEP_US
}
