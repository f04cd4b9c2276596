//! Checkpoints: complete states from which a run can resume.

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::ArchivedLists;
use ha_lab_systems::measure::recorder::RecorderState;

use super::limits;
use crate::scenario::Run;

/// The complete state of a run at one point in time.
#[derive(Clone, Debug)]
pub(super) struct Checkpoint {
    pub(super) run: Run,
    pub(super) instant: RecorderState,
    /// The metrics recorder's lists, stored separately while the checkpoint is in [`Checkpoints`].
    pub(super) lists: Option<ArchivedLists>,
    /// The approximate size in bytes.
    pub(super) bytes: usize,
    /// The number of user actions applied so far.
    pub(super) done: usize,
}

impl Checkpoint {
    pub(super) fn at(&self) -> SimTime {
        self.run.now()
    }

    pub(super) fn order(&self) -> u64 {
        self.run.world().events()
    }

    /// Whether the checkpoint remains valid if user actions change from index `done` on, starting at time `at`.
    pub(super) fn survives_change(&self, at: SimTime, done: usize) -> bool {
        self.at() <= at && self.done <= done
    }
}

/// Checkpoints of one branch, in order of time, the start first.
#[derive(Clone, Debug)]
pub(super) struct Checkpoints {
    list: Vec<Checkpoint>,
    every_us: Micros,
    /// The number at which every other one is dropped.
    pub(super) limit: usize,
}

impl Checkpoints {
    pub(super) fn new(start: Checkpoint) -> Self {
        Self { list: vec![start], every_us: limits::CHECKPOINT_US, limit: limits::CHECKPOINTS }
    }

    /// Returns the number of checkpoints and the interval between them.
    #[cfg(test)]
    pub(super) fn size(&self) -> (usize, Micros) {
        (self.list.len(), self.every_us)
    }

    /// Returns the first checkpoint time after `now`.
    pub(super) fn next_at(&self, now: SimTime) -> SimTime {
        let next = (now.us() / self.every_us + 1) * self.every_us;
        SimTime::from_us(next)
    }

    /// Whether a checkpoint is due at `now`.
    pub(super) fn is_due(&self, now: SimTime) -> bool {
        now.us().is_multiple_of(self.every_us) && self.list.last().is_none_or(|last| last.at() < now)
    }

    pub(super) fn push(&mut self, mut checkpoint: Checkpoint) {
        let earlier = self.list.last().and_then(|earlier| earlier.lists.as_ref());
        checkpoint.lists = Some(checkpoint.instant.metrics_recorder.put_away(earlier));
        self.list.push(checkpoint);
        while self.list.len() >= self.limit || self.bytes() > limits::CHECKPOINT_BYTES {
            self.every_us *= 2;
            let every_us = self.every_us;
            self.list.retain(|checkpoint| checkpoint.at().us().is_multiple_of(every_us));
        }
    }

    /// Returns the approximate total size in bytes.
    pub(super) fn bytes(&self) -> usize {
        self.list.iter().map(|checkpoint| checkpoint.bytes).sum()
    }

    /// Drops the checkpoints invalidated by a change at time `at` and action index `done`.
    pub(super) fn truncate(&mut self, at: SimTime, done: usize) {
        let keep = self.list.partition_point(|checkpoint| checkpoint.survives_change(at, done));
        self.list.truncate(keep.max(1)); // always keep the initial checkpoint
    }

    /// Returns the initial checkpoint.
    pub(super) fn start(&self) -> &Checkpoint {
        &self.list[0]
    }

    /// Returns the last checkpoint from which `at` can be reached without applying the user action at index `actions`.
    pub(super) fn last_for(&self, at: SimTime, actions: usize) -> &Checkpoint {
        let count = self.list.partition_point(|checkpoint| checkpoint.survives_change(at, actions));
        &self.list[count.saturating_sub(1)]
    }

    /// Returns the last checkpoint at or before both time `at` and event number `order`.
    pub(super) fn before(&self, at: SimTime, order: u64) -> &Checkpoint {
        let count = self.list.partition_point(|checkpoint| checkpoint.at() <= at && checkpoint.order() <= order);
        &self.list[count.saturating_sub(1)]
    }
}
