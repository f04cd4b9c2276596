//! Attributes each lost write to the change of the surviving log that lost it.
//!
//! A write that a later log has again is taken off its change, so the changes add up to the writes that are lost now.

use std::rc::Rc;

use ha_lab_sim::{MachineId, Micros, SimTime};

use super::{LostWrites, limits};

/// The writes that a change has taken from one branch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Part {
    /// `None` for writes that never reached a log.
    pub(super) branch: Option<u32>,
    /// The master that acknowledged them.
    pub(super) master: Option<MachineId>,
    pub(super) writes: u64,
    /// When the first and the last of them were acknowledged.
    pub(super) span: Option<(SimTime, SimTime)>,
}

/// The writes that one change of the surviving log has lost.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Change {
    /// When the failover that made the change happened, if one did.
    failover: Option<SimTime>,
    /// When it first lost a write, and the latest fault of the old master then.
    times: Option<(SimTime, Option<SimTime>)>,
    parts: Vec<Part>,
}

impl Change {
    fn writes(&self) -> u64 {
        self.parts.iter().map(|part| part.writes).sum()
    }

    fn lost(&self) -> Option<LostWrites> {
        let (at, fault) = self.times?;
        let spans = self.parts.iter().filter(|part| part.writes > 0).filter_map(|part| part.span);
        let (from, last) = spans.reduce(union)?;
        Some(LostWrites { at, writes: self.writes(), from, until: fault.map_or(last, |fault| fault.max(last)) })
    }
}

fn union(a: (SimTime, SimTime), b: (SimTime, SimTime)) -> (SimTime, SimTime) {
    (a.0.min(b.0), a.1.max(b.1))
}

/// The latest changes that lost writes, and the current one. Clones share them until one changes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct LossLog {
    changes: Rc<Vec<Change>>,
    /// The largest loss among the changes that were dropped.
    largest_dropped: u64,
    /// The longest one.
    longest_dropped_us: Micros,
}

impl LossLog {
    /// Begins a change, to which all losses up to the next one belong.
    pub(super) fn begin_change(&mut self) {
        let changes = Rc::make_mut(&mut self.changes);
        changes.pop_if(|last| last.parts.is_empty());
        if changes.len() == limits::LOG_CHANGES {
            let dropped = changes.remove(0);
            self.largest_dropped = self.largest_dropped.max(dropped.writes());
            self.longest_dropped_us = self.longest_dropped_us.max(dropped.lost().map_or(0, LostWrites::length_us));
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

    pub(super) fn lose(&mut self, part: Part) {
        let parts = &mut self.current().parts;
        match parts.iter_mut().find(|known| known.branch == part.branch) {
            Some(known) => {
                known.writes += part.writes;
                known.span = known.span.into_iter().chain(part.span).reduce(union);
            }
            None => parts.push(part),
        }
    }

    /// Gives the current change its times, once it has lost a write. `fault_of` returns the time of a master's latest fault.
    pub(super) fn date(&mut self, now: SimTime, fault_of: impl Fn(MachineId) -> Option<SimTime>) {
        if let Some(Change { times: None, parts, .. }) = self.changes.last()
            && let Some(newest) = parts.last()
        {
            self.current().times = Some((now, newest.master.and_then(fault_of)));
        }
    }

    /// Records that writes of a branch are on the surviving log again. A branch is cut from its end, so they were lost last.
    pub(super) fn restore(&mut self, branch: u32, mut writes: u64) {
        let parts = Rc::make_mut(&mut self.changes).iter_mut().rev().flat_map(|change| &mut change.parts);
        for Part { writes: lost, .. } in parts.filter(|part| part.branch == Some(branch)) {
            let restored = writes.min(*lost);
            (*lost, writes) = (*lost - restored, writes - restored);
        }
    }

    /// Returns the most writes that one change has lost.
    pub(super) fn largest(&self) -> u64 {
        self.changes.iter().map(Change::writes).fold(self.largest_dropped, u64::max)
    }

    /// Returns what the latest changes have lost, oldest first.
    pub(super) fn latest(&self) -> impl Iterator<Item = LostWrites> {
        self.changes.iter().filter_map(Change::lost)
    }

    /// Returns the longest time whose writes one change has lost.
    pub(super) fn longest_us(&self) -> Micros {
        self.latest().map(LostWrites::length_us).fold(self.longest_dropped_us, Micros::max)
    }

    /// Returns the time of each failover, the writes that it has lost, and the time that they cover.
    pub(super) fn of_failovers(&self) -> impl Iterator<Item = (SimTime, u64, Micros)> {
        let length_us = |change: &Change| change.lost().map_or(0, LostWrites::length_us);
        self.changes.iter().filter_map(move |change| Some((change.failover?, change.writes(), length_us(change))))
    }

    /// Whether neither has changed since one was cloned from the other.
    pub(super) fn is_clone_of(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.changes, &other.changes)
    }
}
