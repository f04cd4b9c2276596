//! The primary's choice of synchronous standbys (`process_sync_replication`, `postgresql/sync.py`, `quorum.py`).
//!
//! Invariant: `/sync` never promises more than `synchronous_standby_names` enforces. A change therefore has three steps:
//!
//! 1. Write a key that holds for both the old and the new standbys.
//! 2. Change `synchronous_standby_names`.
//! 3. Once the new standbys have every acknowledged write, write their key.

use std::cmp::Reverse;

use ha_lab_sim::{CloseReason, Input, Micros};

use super::{Awaited, Patroni, SECOND_US, postgresql};
use crate::ha::config::{Config, Fallback, ReplicationMode};
use crate::ha::manager::registry::patroni::{KeyWrite, SyncKey};
use crate::ha::parts::tie::Tie;
use crate::ha::parts::write_quorum::Confirmations;
use crate::ha::system::Ha;
use crate::ha::vocabulary::node_set::{bits, indexes};

/// PostgreSQL's default `wal_sender_timeout`.
pub(super) const WAL_SENDER_TIMEOUT_US: Micros = 60 * SECOND_US;

/// What the primary's agent knows of its standbys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Standbys {
    /// The nodes in `pg_stat_replication`, as a bit set.
    pub streaming: u8,
    /// Whether the loop has run since the promotion, or this node was the primary before it too.
    is_settled: bool,
    /// The key of step 3.
    wanted: SyncKey,
    /// The key of step 1 and the version that it replaces, until it is stored.
    interim: Option<(SyncKey, u32)>,
}

/// Returns the key of a cluster whose replicas have joined in order.
pub(in crate::ha) fn initial_sync_key(config: &Config) -> SyncKey {
    pick(config, 0, bits(1..config.layout.initial_nodes() as u8), |_| (false, 0, Reverse(0)))
}

/// Picks the synchronous standbys (`current_state`). `rank` returns whether a replica already is one, its position, and its
/// place in `pg_stat_replication`.
fn pick(config: &Config, leader: u8, replicas: u8, rank: impl Fn(u8) -> (bool, u32, Reverse<u64>)) -> SyncKey {
    let options = config.agent().unwrap_or_default();
    let replicas = replicas & !options.nosync.0;
    let is_candidate = |node: &u8| config.is_candidate((*node).into());
    let (count, mut voters) = match config.nodes.replication.mode {
        ReplicationMode::SemiSync { standbys } => (standbys, bits(indexes(replicas).filter(is_candidate))),
        _ => (options.synchronous_node_count.unwrap_or(1), 0),
    };
    for _ in voters.count_ones()..count.into() {
        voters |=
            bits(indexes(replicas & !voters).max_by_key(|node| (is_candidate(node), rank(*node), Reverse(*node))));
    }
    SyncKey { leader, voters, quorum: (voters.count_ones() as u8).saturating_sub(count) }
}

impl Patroni<'_> {
    /// Keeps `pg_stat_replication` up to date. A silent replica stays in it until `wal_sender_timeout`.
    pub(super) fn track_standbys(&mut self, input: &Input<Ha>) {
        let standbys = &mut self.agent.standbys;
        let Some(master) = self.node.as_master() else {
            return *standbys = Standbys { is_settled: postgresql::was_last_primary(self.node), ..Standbys::default() };
        };
        for (index, (peer, machine)) in master.peers.iter().zip(&self.config.layout.data).enumerate() {
            let has_closed =
                matches!(input, Input::Closed { peer, reason } if peer == machine && *reason != CloseReason::TimedOut);
            let is_silent = peer.has < peer.next - 1 && self.now.since(peer.heard_at) > WAL_SENDER_TIMEOUT_US;
            if has_closed || is_silent {
                standbys.streaming &= !(1 << index);
            } else if peer.keeps_up(Micros::MAX) {
                standbys.streaming |= 1 << index;
            }
        }
    }

    /// Returns the `synchronous_standby_names` that enforce a key. Strict mode uses `*` if there is no standby.
    /// In quorum mode it does so only in place of other names, because only a change of the standbys sets any
    /// (`_process_quorum_replication`).
    fn names_for(&self, key: SyncKey) -> Confirmations {
        let replication = self.config.nodes.replication;
        let sets_names = replication.mode == ReplicationMode::Sync || postgresql::standby_names(self.node).needed > 0;
        let (from, needed) = match key.copies() {
            0 if replication.fallback == Fallback::Strict && sets_names => (!(1 << self.agent.me), 1),
            copies => (key.voters, copies),
        };
        Confirmations { from, needed, is_blocked: false }
    }

    /// Gives a replica the names with which it would start as primary.
    pub(super) fn inherit_standby_names(&mut self) {
        if self.node.as_master().is_none() {
            let names = self.keys().sync_key().map_or_default(|key| self.names_for(key));
            self.with_node(|node, now, out| postgresql::set_standby_names(node, now, names, out));
        }
    }

    /// Runs step 1, or step 3 if the names are right.
    pub(super) fn choose_standbys(&mut self) {
        let (Some(key), Some(master)) = (self.keys().sync_key(), self.node.as_master()) else { return };
        let Standbys { streaming, is_settled, .. } = self.agent.standbys;
        let running = indexes(streaming & self.lock().holders)
            .filter(|node| self.keys().is_active(*node) && self.keys().is_fit(*node));
        let rank = |node: u8| {
            let place = Tie::Connection.rank(self.config.seed, master.epoch, node.into());
            (master.in_sync.has(node.into()), master.peers[usize::from(node)].has, Reverse(place))
        };
        let wanted = pick(self.config, self.agent.me, bits(running), rank);
        self.agent.standbys = Standbys { streaming, is_settled: true, wanted, interim: None };
        let is_quorum = self.config.nodes.replication.mode != ReplicationMode::Sync;
        // A new primary gives its voters one loop to connect.
        if is_quorum && !is_settled && key.voters != 0 && key.voters & wanted.voters == 0 {
            return;
        }
        if postgresql::standby_names(self.node) == self.names_for(wanted) {
            return self.confirm_standbys();
        }
        let (voters, copies) = (key.voters | wanted.voters, key.copies().min(wanted.copies()));
        let interim = match (is_quorum, copies) {
            (_, 0) => SyncKey { voters: 0, quorum: 0, ..wanted },
            (true, _) => SyncKey { voters, quorum: voters.count_ones() as u8 - copies, ..wanted },
            (false, _) => SyncKey { voters: key.voters & wanted.voters, ..wanted },
        };
        let version = self.lock().in_sync.version;
        self.agent.standbys.interim = Some((interim, version));
        self.write(KeyWrite::Sync { version, key: interim });
    }

    /// Runs step 2, once the key of step 1 is stored.
    pub(super) fn apply_sync_key(&mut self) {
        let version = self.lock().in_sync.version;
        let Some((interim, _)) = self.agent.standbys.interim.take_if(|(_, replaced)| *replaced < version) else {
            return;
        };
        if self.keys().sync_key() != Some(interim) || !self.has_lock() {
            return;
        }
        let wanted = self.agent.standbys.wanted;
        let names = self.names_for(wanted);
        self.with_node(|node, now, out| postgresql::set_standby_names(node, now, names, out));
        if wanted.voters & !interim.voters == 0 {
            self.confirm_standbys();
        } else if self.agent.awaited.is_none() {
            let seconds = if self.config.nodes.replication.mode == ReplicationMode::Sync { 2 } else { 1 };
            self.wait(Awaited::Confirmation, seconds * SECOND_US);
        }
    }

    /// Runs step 3.
    pub(super) fn confirm_standbys(&mut self) {
        let (Some(master), key) = (self.node.as_master(), self.agent.standbys.wanted) else { return };
        let complete =
            indexes(key.voters).filter(|node| master.peers[usize::from(*node)].has >= self.node.acknowledged());
        let is_enforced =
            postgresql::standby_names(self.node) == self.names_for(key) && complete.count() >= key.copies().into();
        if is_enforced && self.keys().sync_key() != Some(key) {
            self.write(KeyWrite::Sync { version: self.lock().in_sync.version, key });
        }
    }
}
