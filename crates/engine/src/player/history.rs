//! User actions, undo and redo.

use ha_lab_sim::SimTime;

use super::{Player, limits};
use crate::scenario::{Action, ActionError};

/// The effect of an action on the history.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ActionOutcome {
    /// The number of later user actions that moved to the redo stack.
    pub moved_to_redo: usize,
}

impl Player {
    /// Applies a user action now, after all other events in this microsecond.
    ///
    /// Acting in the past starts a new branch: later user actions replace the contents of the redo stack. Scheduled and
    /// random faults are unaffected.
    ///
    /// # Errors
    ///
    /// Returns why the action can't be applied. Nothing changes in that case.
    pub fn act(&mut self, action: Action) -> Result<ActionOutcome, ActionError> {
        self.seek(self.now());
        if self.done >= limits::ACTIONS {
            return Err(ActionError::TooMany(limits::ACTIONS));
        }
        self.run.can(&action)?;
        let later = self.actions.split_off(self.done);
        if self.furthest.is_some() {
            self.fork(self.now(), self.done);
        }
        let moved_to_redo = later.len();
        let action = (self.now(), action);
        // A cancellation is part of the fault before it, which may just have filled the redo stack.
        if !later.is_empty() || !self.actions.last().is_some_and(|last| Self::is_cancellation_by(last, &action)) {
            self.undone = later;
            self.undone.reverse();
        }
        self.actions.push(action);
        self.apply_next_action();
        Ok(ActionOutcome { moved_to_redo })
    }

    /// Checks whether an action can be applied now.
    ///
    /// # Errors
    ///
    /// Returns why the action can't be applied.
    pub fn can(&self, action: &Action) -> Result<(), ActionError> {
        self.run.can(action)
    }

    /// Whether there is an action to undo.
    pub fn can_undo(&self) -> bool {
        !self.actions.is_empty()
    }

    /// Whether there is an action to redo.
    pub fn can_redo(&self) -> bool {
        !self.undone.is_empty()
    }

    /// Returns the next action to redo.
    pub fn next_redo(&self) -> Option<&(SimTime, Action)> {
        self.undone.last()
    }

    /// Undoes the last action without moving the playhead. Returns false if there is none.
    pub fn undo(&mut self) -> bool {
        let Some((at, _)) = self.actions.last() else { return false };
        self.rewrite(*at, self.actions.len() - 1, |player| player.undone.extend(player.actions.pop()));
        true
    }

    /// Redoes the earliest action on the redo stack without moving the playhead. Returns false if there is none.
    pub fn redo(&mut self) -> bool {
        let Some((at, _)) = self.undone.last() else { return false };
        self.rewrite(*at, self.actions.len(), |player| player.actions.extend(player.undone.pop()));
        true
    }

    /// Changes the actions from `index` on, starting at time `at`, then seeks back to the playhead.
    pub(super) fn rewrite(&mut self, at: SimTime, index: usize, change: impl FnOnce(&mut Self)) {
        let (playhead, explored) = (self.now(), self.explored());
        if at > explored {
            return change(self); // that time has not been simulated yet
        }
        self.seek_before_action(at, index);
        self.fork(at, index);
        change(self);
        self.seek(playhead);
    }

    /// Starts a new branch at the playhead, which is at time `at`, before the user action at `index`.
    fn fork(&mut self, at: SimTime, index: usize) {
        let order = self.world().events();
        self.recorder.memory.forget_from(order);
        self.checkpoints.truncate(at, index);
        self.furthest = None;
        self.branch = self.branch.wrapping_add(1);
    }
}
