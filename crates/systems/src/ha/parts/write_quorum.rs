//! The write quorum: which standbys must confirm a write before the master acknowledges it.
//!
//! The protocol, the explanations, scenario validation and the predictions all use [`WriteQuorum`]. Only the safety monitor in
//! `measure` has a copy of the rule, so that it checks the protocol independently.
//!
//! | mode | a write waits for | with too few standbys: `strict` | `degrade` |
//! | --- | --- | --- | --- |
//! | `async`, `shared_storage` | no standby | | |
//! | `semi_sync` | any *k* standbys that can be promoted | blocks | stops waiting after the timeout |
//! | `sync` | the whole in-sync set | shrinks the set to two nodes, then blocks | shrinks the set to the master |
//!
//! Patroni and Group Replication have their own rules, in the modules of those names.
//!
//! Sets of nodes are bit sets: bit *i* is data node *i*.

use ha_lab_sim::Micros;

use crate::ha::config::{Config, Durability, Fallback, Replication, ReplicationMode};
use crate::ha::shape::Decider;

/// The rule that decides when a write is replicated well enough to be acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WriteQuorum {
    mode: ReplicationMode,
    fallback: Fallback,
    standbys: u8,
    /// The smallest in-sync set with which writes are acknowledged; 0: no minimum.
    min_in_sync: u8,
    /// Whether a strict master settles for one standby when the others are gone, as under Patroni.
    lowers_count: bool,
}

/// How long a write waits for an unresponsive standby before the master continues without it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicationTimeout {
    /// The timeout of [`Fallback::Degrade`].
    After(Micros),
    /// The failure detector's timeout.
    Detector,
}

/// The part of a master's state that determines the current quorum.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::ha) struct QuorumState {
    /// All data nodes except the master.
    pub standbys: u8,
    /// The nodes that can be promoted automatically.
    pub candidates: u8,
    /// The recorded in-sync set, including the master.
    pub in_sync: u8,
    /// The in-sync set that is being recorded, or 0.
    pub proposed: u8,
    /// The standbys that are catching up to join the in-sync set.
    pub joining: u8,
    /// Whether the master has stopped waiting for standbys.
    pub is_degraded: bool,
    /// Whether a manager records the in-sync set.
    pub is_managed: bool,
}

/// The confirmations that a master currently needs for each write.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Confirmations {
    /// The standbys whose confirmations count.
    pub from: u8,
    /// How many of them must confirm.
    pub needed: u8,
    /// Whether no write can be acknowledged until the in-sync set has grown.
    pub is_blocked: bool,
}

impl WriteQuorum {
    /// Returns the quorum of a master with `standbys` standbys.
    pub fn new(replication: Replication, standbys: u8) -> Self {
        Self { mode: replication.mode, fallback: replication.fallback, standbys, min_in_sync: 0, lowers_count: false }
    }

    /// Returns the quorum of a master with these options.
    pub fn of(nodes: &crate::ha::config::NodeConfig) -> Self {
        Self {
            lowers_count: crate::ha::products::hooks::lowers_sync_count(nodes),
            ..Self::new(nodes.replication, nodes.standbys)
        }
    }

    /// Returns the quorum with a minimum size of the in-sync set, if writes wait for such a set.
    #[must_use]
    pub fn with_min_in_sync(self, min_in_sync: u8) -> Self {
        Self { min_in_sync: if self.uses_in_sync_set() { min_in_sync } else { 0 }, ..self }
    }

    /// Whether an in-sync set has fewer members than the minimum.
    pub(in crate::ha) fn is_below_minimum(self, members: u8) -> bool {
        members.count_ones() < self.min_in_sync.into()
    }

    /// Returns the number of standbys that a write waits for while all nodes are healthy.
    pub fn standbys_awaited(self) -> u8 {
        match self.mode {
            ReplicationMode::Async | ReplicationMode::SharedStorage => 0,
            ReplicationMode::SemiSync { standbys } => standbys.min(self.standbys),
            ReplicationMode::Sync => self.standbys,
        }
    }

    /// Returns the number of nodes, including the master, that must be up for writes to succeed after any timeout.
    pub fn min_nodes(self) -> u8 {
        let of_mode = match (self.mode, self.fallback) {
            (_, Fallback::Degrade { .. }) => 1,
            (ReplicationMode::Sync, Fallback::Strict) => 1 + self.standbys.min(1),
            (_, Fallback::Strict) if self.lowers_count => 1 + self.standbys_awaited().min(1),
            (_, Fallback::Strict) => 1 + self.standbys_awaited(),
        };
        of_mode.max(self.min_in_sync)
    }

    /// Returns the replication timeout, or `None` if the master never stops waiting, or never waits.
    pub fn timeout(self) -> Option<ReplicationTimeout> {
        match (self.mode, self.fallback) {
            (ReplicationMode::Async | ReplicationMode::SharedStorage, _)
            | (ReplicationMode::SemiSync { .. }, Fallback::Strict) => None,
            (_, Fallback::Degrade { after_us }) => Some(ReplicationTimeout::After(after_us)),
            (ReplicationMode::Sync, Fallback::Strict) => Some(ReplicationTimeout::Detector),
        }
    }

    /// Returns the timeout after which writes resume with only `up` standbys. `None` if they don't stall, or stay blocked.
    pub fn stall_with(self, up: u8) -> Option<ReplicationTimeout> {
        self.timeout().filter(|_| up < self.standbys_awaited() && up + 1 >= self.min_nodes())
    }

    /// Whether writes wait for an in-sync set.
    pub fn uses_in_sync_set(self) -> bool {
        self.mode == ReplicationMode::Sync
    }

    /// Whether the master may acknowledge writes with this in-sync set.
    pub(in crate::ha) fn accepts_in_sync_set(self, members: u8) -> bool {
        self.fallback != Fallback::Strict || members.count_ones() > 1
    }

    /// Returns the confirmations that a master in this state needs.
    pub(in crate::ha) fn confirmations(self, state: QuorumState) -> Confirmations {
        match self.mode {
            ReplicationMode::Async | ReplicationMode::SharedStorage => Confirmations::default(),
            ReplicationMode::SemiSync { .. } if state.is_degraded => Confirmations::default(),
            // Only a copy on a node that can be promoted survives an automatic failover.
            ReplicationMode::SemiSync { standbys } => {
                Confirmations { from: state.standbys & state.candidates, needed: standbys, is_blocked: false }
            }
            ReplicationMode::Sync => {
                // While a new set is being recorded, the members of both sets must have the write.
                let members = state.in_sync | state.proposed;
                let from = (members | state.joining) & state.standbys;
                // Under a manager only the recorded set unblocks writes, since other nodes may be eligible until then (KIP-966).
                let counted = if state.is_managed { state.in_sync } else { members };
                let is_blocked = !self.accepts_in_sync_set(counted) || self.is_below_minimum(counted);
                Confirmations { from, needed: from.count_ones() as u8, is_blocked }
            }
        }
    }
}

impl Confirmations {
    /// Returns the indexes of the standbys whose confirmations count.
    pub fn standbys(self) -> impl Iterator<Item = usize> {
        let width = self.from.bit_width() as usize;
        (0..width).filter(move |index| self.from >> index & 1 == 1)
    }

    /// Whether enough standbys confirm, if those for which `confirms` is true do.
    pub(in crate::ha) fn is_met_by(self, confirms: impl Fn(usize) -> bool) -> bool {
        self.standbys().filter(|standby| confirms(*standby)).count() >= usize::from(self.needed)
    }

    /// Returns the last log index that has enough confirmations. `own` is the last index that the master has, and `confirmed`
    /// returns the last index that a standby has confirmed.
    pub(in crate::ha) fn commit_index(self, own: u32, confirmed: impl Fn(usize) -> u32) -> u32 {
        if self.is_blocked {
            return 0;
        }
        if self.needed == 0 {
            return own;
        }
        let is_replicated = |index: &u32| self.is_met_by(|standby| confirmed(standby) >= *index);
        own.min(self.standbys().map(&confirmed).filter(is_replicated).max().unwrap_or(0))
    }
}

impl Config {
    /// Returns the write quorum of the data nodes.
    pub fn write_quorum(&self) -> WriteQuorum {
        let min_in_sync = self.cluster().map_or(0, |cluster| cluster.workers.min_in_sync);
        WriteQuorum::of(&self.nodes).with_min_in_sync(min_in_sync)
    }

    /// Whether an agreed in-sync set is maintained.
    pub fn agrees_in_sync(&self) -> bool {
        self.write_quorum().uses_in_sync_set() || self.has_unawaited_isr()
    }

    /// Whether only members of the in-sync set are promoted. A standby that decides alone asks no one who could enforce that,
    /// and Sentinels ignore the set.
    pub fn promotes_only_in_sync(&self) -> bool {
        self.agrees_in_sync() && !matches!(self.shape().decider, Decider::Standby | Decider::Sentinels)
    }

    /// Whether the writes that a degraded master acknowledges survive everything but the loss of its disk: they are on that disk,
    /// and no node without them can be promoted.
    pub fn keeps_degraded_writes(&self) -> bool {
        self.promotes_only_in_sync() && self.nodes.replication.durability != Durability::Received
    }
}

#[cfg(test)]
mod tests {
    use ReplicationMode::{Async, SemiSync, SharedStorage, Sync};
    use ReplicationTimeout::{After, Detector};

    use super::*;

    const STRICT: Fallback = Fallback::Strict;
    const DEGRADE: Fallback = Fallback::Degrade { after_us: 7 };

    fn quorum(mode: ReplicationMode, fallback: Fallback) -> WriteQuorum {
        WriteQuorum::new(Replication { mode, fallback, ..Replication::default() }, 3)
    }

    /// Node 0 is the master of three standbys, all in sync.
    fn healthy() -> QuorumState {
        QuorumState { standbys: 0b1110, candidates: 0b1111, in_sync: 0b1111, ..QuorumState::default() }
    }

    /// The commit index when the master has 40 entries, and the standbys 10, 20 and 30.
    fn commit_index(quorum: WriteQuorum, state: QuorumState) -> u32 {
        quorum.confirmations(state).commit_index(40, |standby| 10 * standby as u32)
    }

    #[test]
    fn each_mode_has_its_quorum_and_timeout() {
        for (mode, fallback, awaited, min_nodes, timeout) in [
            (Async, STRICT, 0, 1, None),
            (Async, DEGRADE, 0, 1, None),
            (SharedStorage, STRICT, 0, 1, None),
            (SemiSync { standbys: 2 }, STRICT, 2, 3, None),
            (SemiSync { standbys: 2 }, DEGRADE, 2, 1, Some(After(7))),
            (SemiSync { standbys: 4 }, STRICT, 3, 4, None),
            (Sync, STRICT, 3, 2, Some(Detector)),
            (Sync, DEGRADE, 3, 1, Some(After(7))),
        ] {
            let quorum = quorum(mode, fallback);
            let actual = (quorum.standbys_awaited(), quorum.min_nodes(), quorum.timeout());
            assert_eq!(actual, (awaited, min_nodes, timeout), "{quorum:?}");
        }
    }

    #[test]
    fn writes_stall_only_if_they_can_resume() {
        let stalls = |mode, fallback| [0, 1, 2, 3].map(|up| quorum(mode, fallback).stall_with(up).is_some());
        assert_eq!(stalls(Async, DEGRADE), [false; 4]);
        assert_eq!(stalls(SemiSync { standbys: 2 }, STRICT), [false; 4]);
        assert_eq!(stalls(SemiSync { standbys: 2 }, DEGRADE), [true, true, false, false]);
        assert_eq!(stalls(Sync, STRICT), [false, true, true, false]);
        assert_eq!(stalls(Sync, DEGRADE), [true, true, true, false]);
    }

    #[test]
    fn semi_sync_waits_for_the_fastest_candidates() {
        let semi_sync = |standbys| quorum(SemiSync { standbys }, DEGRADE);
        assert_eq!(commit_index(quorum(Async, STRICT), healthy()), 40);
        assert_eq!([1, 2, 3, 4].map(|standbys| commit_index(semi_sync(standbys), healthy())), [30, 20, 10, 0]);
        assert_eq!(commit_index(semi_sync(1), QuorumState { candidates: 0b0111, ..healthy() }), 20);
        assert_eq!(commit_index(semi_sync(1), QuorumState { is_degraded: true, ..healthy() }), 40);
        assert_eq!(semi_sync(1).confirmations(healthy()).commit_index(5, |_| 9), 5, "the master needs the write too");
    }

    #[test]
    fn sync_waits_for_recorded_proposed_and_joining_members() {
        let sync = quorum(Sync, STRICT);
        let pair = QuorumState { in_sync: 0b1001, ..healthy() };
        assert_eq!(commit_index(sync, healthy()), 10);
        assert_eq!(commit_index(sync, pair), 30);
        assert_eq!(commit_index(sync, QuorumState { proposed: 0b1001, ..healthy() }), 10);
        assert_eq!(commit_index(sync, QuorumState { proposed: 0b1101, ..pair }), 20);
        assert_eq!(commit_index(sync, QuorumState { joining: 0b0010, ..pair }), 10);
    }

    #[test]
    fn a_strict_master_does_not_commit_alone() {
        let alone = QuorumState { in_sync: 0b0001, ..healthy() };
        let growing = QuorumState { proposed: 0b1001, ..alone };
        assert_eq!(commit_index(quorum(Sync, DEGRADE), alone), 40);
        let strict = quorum(Sync, STRICT);
        assert_eq!(commit_index(strict, alone), 0);
        assert_eq!(commit_index(strict, QuorumState { joining: 0b1000, ..alone }), 0);
        assert_eq!(commit_index(strict, growing), 30);
        assert_eq!(commit_index(strict, QuorumState { is_managed: true, ..growing }), 0);
    }
}
