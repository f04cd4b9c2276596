//! Patroni's keys. The manager only stores them; [the agents](crate::ha::patroni) decide.
//!
//! `/leader` is the owner of the only shard, and the member keys are the registrations.

use super::{Registry, Revision, bit};
use crate::ha::config::{Config, ReplicationMode};
use crate::ha::entry::InSync;
use crate::ha::patroni::initial_sync_key;

/// The keys that the registry has no other place for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Keys {
    mode: ReplicationMode,
    sync_leader: u8,
    quorum: u8,
    failsafe: u8,
    failover: Option<FailoverKey>,
}

/// `/sync`: which nodes are known to have the acknowledged writes. It has no TTL.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct SyncKey {
    /// The primary that wrote the key.
    pub leader: u8,
    /// The synchronous standbys, as a bit set.
    pub voters: u8,
    /// How many of the voters may lack a write. A candidate has to compare its log with that many others.
    pub quorum: u8,
}

impl SyncKey {
    pub(in crate::ha) fn members(self) -> u8 {
        self.voters | bit(self.leader)
    }

    /// Returns how many of the voters have each acknowledged write.
    pub(in crate::ha) fn copies(self) -> u8 {
        (self.voters.count_ones() as u8).saturating_sub(self.quorum)
    }
}

/// `/failover`: the operator's request for another primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct FailoverKey {
    /// The node that is to take over, if the operator has named one.
    pub candidate: Option<u8>,
    /// Whether the candidate may be an asynchronous replica, as with `patronictl failover`.
    pub is_forced: bool,
}

/// An agent's write. It is rejected if the leader's token has changed since the agent decided on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum KeyWrite {
    /// Creates `/leader`. A primary that has never stepped down keeps its token.
    Acquire {
        /// The node that takes the lock.
        worker: u8,
        /// Whether its PostgreSQL is already a primary.
        is_primary: bool,
    },
    /// Deletes `/leader`.
    Release,
    /// Replaces this version of `/sync`.
    Sync {
        /// The version that the agent has read.
        version: u32,
        /// The new value.
        key: SyncKey,
    },
    /// Sets the members that a primary in failsafe mode has to reach.
    Failsafe(u8),
    /// Sets or deletes `/failover`.
    Failover(Option<FailoverKey>),
}

impl Registry {
    /// Adds the keys of a running Patroni cluster, if the system is one.
    pub(super) fn with_patroni_keys(mut self, config: &Config) -> Self {
        if config.agent().is_some() {
            let (mode, failsafe) = (config.nodes.replication.mode, self.shards[0].holders);
            self.patroni = Some(Keys { mode, sync_leader: 0, quorum: 0, failsafe, failover: None });
            if mode != ReplicationMode::Async && !config.cold_start {
                self.set_sync_key(initial_sync_key(config));
            }
        }
        self
    }

    /// Returns `/sync`, unless replication is asynchronous.
    pub(in crate::ha) fn sync_key(&self) -> Option<SyncKey> {
        let Keys { sync_leader: leader, quorum, .. } =
            self.patroni.filter(|keys| keys.mode != ReplicationMode::Async)?;
        Some(SyncKey { leader, voters: self.shards[0].in_sync.members & !bit(leader), quorum })
    }

    pub(in crate::ha) fn failsafe_key(&self) -> u8 {
        self.patroni.map_or(0, |keys| keys.failsafe)
    }

    pub(in crate::ha) fn failover_key(&self) -> Option<FailoverKey> {
        self.patroni?.failover
    }

    /// Returns `None` if the write must be rejected.
    pub(super) fn write_key(&mut self, token: Revision, write: KeyWrite) -> Option<()> {
        let shard = *self.shard(0).filter(|shard| shard.token == token)?;
        match write {
            KeyWrite::Acquire { worker, is_primary } if shard.owner.is_none() && self.is_registered(worker) => {
                self.acquire(worker, if is_primary { token } else { self.revision })?;
            }
            KeyWrite::Sync { version, key } if shard.owner == Some(key.leader) && shard.in_sync.version == version => {
                self.set_sync_key(key);
            }
            KeyWrite::Acquire { .. } | KeyWrite::Sync { .. } => return None,
            KeyWrite::Release => self.shards[0].owner = None,
            KeyWrite::Failsafe(members) => self.patroni.as_mut()?.failsafe = members,
            KeyWrite::Failover(key) => self.patroni.as_mut()?.failover = key,
        }
        Some(())
    }

    /// Gives a worker the leader lock, and prepares `/sync` for its promotion (`process_sync_replication_prepromote`).
    pub(super) fn acquire(&mut self, worker: u8, token: Revision) -> Option<()> {
        let keys = self.patroni.as_mut()?;
        keys.failover = None;
        let shard = &mut self.shards[0];
        // In quorum mode the old members stay voters. A new cluster has none yet.
        let keeps_voters = shard.token > 0 && (keys.mode != ReplicationMode::Sync || keys.sync_leader == worker);
        (shard.owner, shard.token, shard.holders) = (Some(worker), token, shard.holders | bit(worker));
        match self.sync_key() {
            Some(key) if keeps_voters => self.set_sync_key(SyncKey { leader: worker, voters: key.members(), ..key }),
            Some(_) => self.set_sync_key(SyncKey { leader: worker, voters: 0, quorum: 0 }),
            None => self.shards[0].in_sync.members = self.shards[0].holders,
        }
        Some(())
    }

    fn set_sync_key(&mut self, key: SyncKey) {
        let Some(keys) = &mut self.patroni else { return };
        (keys.sync_leader, keys.quorum) = (key.leader, key.quorum);
        let shard = &mut self.shards[0];
        shard.in_sync =
            InSync { epoch: shard.token.max(1), version: shard.in_sync.version + 1, members: key.members() };
    }
}
