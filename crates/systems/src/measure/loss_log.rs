//! Attributes each lost write to the change of the surviving log that lost it.
//!
//! A write that a later log has again is taken off its change, so the changes add up to the writes that are lost now.

use std::rc::Rc;

use ha_lab_sim::SimTime;

use super::limits;

/// The writes that one change of the surviving log has lost.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Change {
    /// When the failover that made the change happened, if one did.
    failover: Option<SimTime>,
    /// The writes of each branch. Those without a branch never reached a log.
    parts: Vec<(Option<u32>, u64)>,
}

impl Change {
    fn writes(&self) -> u64 {
        self.parts.iter().map(|(_, writes)| writes).sum()
    }
}

/// The latest changes that lost writes, and the current one. Clones share them until one changes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct LossLog {
    changes: Rc<Vec<Change>>,
    /// The largest loss among the changes that were dropped.
    largest_dropped: u64,
}

impl LossLog {
    /// Begins a change, to which all losses up to the next one belong.
    pub(super) fn begin_change(&mut self) {
        let changes = Rc::make_mut(&mut self.changes);
        changes.pop_if(|last| last.parts.is_empty());
        if changes.len() == limits::LOG_CHANGES {
            self.largest_dropped = self.largest_dropped.max(changes.remove(0).writes());
        }
        changes.push(Change::default());
    }

    fn current(&mut self) -> &mut Change {
        if self.changes.is_empty() {
            self.begin_change();
        }
        Rc::make_mut(&mut self.changes).last_mut().expect("a change has begun")
    }

    /// Records that the failover at `at` made the current change.
    pub(super) fn set_failover(&mut self, at: SimTime) {
        self.current().failover = Some(at);
    }

    pub(super) fn lose(&mut self, branch: Option<u32>, writes: u64) {
        let parts = &mut self.current().parts;
        match parts.iter_mut().find(|(known, _)| *known == branch) {
            Some((_, sum)) => *sum += writes,
            None => parts.push((branch, writes)),
        }
    }

    /// Records that writes of a branch are on the surviving log again. A branch is cut from its end, so they were lost last.
    pub(super) fn restore(&mut self, branch: u32, mut writes: u64) {
        let parts = Rc::make_mut(&mut self.changes).iter_mut().rev().flat_map(|change| &mut change.parts);
        for (_, lost) in parts.filter(|(known, _)| *known == Some(branch)) {
            let restored = writes.min(*lost);
            (*lost, writes) = (*lost - restored, writes - restored);
        }
    }

    /// Returns the most writes that one change has lost.
    pub(super) fn largest(&self) -> u64 {
        self.changes.iter().map(Change::writes).fold(self.largest_dropped, u64::max)
    }

    /// Returns the time of each failover, and the writes that it has lost.
    pub(super) fn of_failovers(&self) -> impl Iterator<Item = (SimTime, u64)> {
        self.changes.iter().filter_map(|change| Some((change.failover?, change.writes())))
    }

    /// Whether neither has changed since one was cloned from the other.
    pub(super) fn is_clone_of(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.changes, &other.changes)
    }
}
