//! The state of the whole system over time, across all shards.
//!
//! The system is down when all shards are, and partly down when any shard, or any client group of a shard, is. Each
//! shard's recorder has its own downtime, and this module computes what depends on several shards.

use ha_lab_sim::{Micros, SimTime};

use super::capped::Capped;
use super::limits;
use super::service::{READS, State, StateChange, WRITES};

/// How many shards are affected, for one kind of probe.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct AffectedShards {
    /// Shards for which at least half of the client groups are down.
    pub(super) down: usize,
    /// Shards for which any client group is down.
    pub(super) degraded: usize,
}

/// All shards together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Overall {
    shards: usize,
    /// The kind of probe that decides whether the service is down.
    primary_kind: usize,
    affected: [AffectedShards; 2],
    since: SimTime,
    any_down_us: Micros,
    partial_us: Micros,
    pub(super) timeline: Capped<StateChange>,
}

impl Overall {
    pub(super) fn new(shards: usize, primary_kind: usize) -> Self {
        let mut timeline = Capped::new(limits::TIMELINE);
        timeline.push(StateChange { from: SimTime::ZERO, state: State::Up });
        Self {
            shards,
            primary_kind,
            affected: [AffectedShards::default(); 2],
            since: SimTime::ZERO,
            any_down_us: 0,
            partial_us: 0,
            timeline,
        }
    }

    /// Returns how long any shard was down, and how long only some shards or client groups were, up to `now`.
    pub(super) fn until(&self, now: SimTime) -> (Micros, Micros) {
        let AffectedShards { down, degraded } = self.affected[self.primary_kind];
        let passed = now.since(self.since);
        let any_down_us = self.any_down_us + if down > 0 { passed } else { 0 };
        let partial_us = self.partial_us + if degraded > 0 && down < self.shards { passed } else { 0 };
        (any_down_us, partial_us)
    }

    /// Records the shards' state from `at` on. A state of zero length is removed from the timeline.
    pub(super) fn record(&mut self, at: SimTime, affected: [AffectedShards; 2]) {
        (self.any_down_us, self.partial_us) = self.until(at);
        self.since = self.since.max(at);
        self.affected = affected;
        let state = self.state();
        if self.timeline.last().is_some_and(|last| last.from == at) {
            self.timeline.pop();
        }
        if self.timeline.last().is_none_or(|last| last.state != state) {
            self.timeline.push(StateChange { from: at, state });
        }
    }

    fn state(&self) -> State {
        let down = self.affected.map(|affected| affected.down == self.shards);
        match (down[WRITES], down[READS]) {
            (true, true) => State::Down,
            (true, false) => State::ReadsOnly,
            (false, true) => State::WritesOnly,
            (false, false) if self.affected.iter().any(|affected| affected.degraded > 0) => State::PartlyDown,
            (false, false) => State::Up,
        }
    }

    pub(super) fn timeline(&self) -> &[StateChange] {
        &self.timeline
    }
}
