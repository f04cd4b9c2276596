//! The contents of a member's disk, and how an ensemble is bootstrapped.

use std::rc::Rc;

use ha_lab_sim::MachineId;

use super::config::{EnsembleConfig, Protocol};
use super::entries::LogRef;
use super::service::{Cmd, Ensemble, State};
use super::{raft, zab};
use crate::ha::Write;
use crate::ha::config::Config;
use crate::ha::message::{EnsembleStatus, Op, OpKind};

/// The durable state of a member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum MemberDisk {
    /// A Raft member's state.
    Raft(raft::Durable<Cmd>),
    /// A Zab member's state.
    Zab(zab::Durable<Ensemble>),
}

impl MemberDisk {
    /// Applies a synced write of its protocol.
    pub(in crate::ha) fn apply(&mut self, write: Write) {
        match (self, write) {
            (Self::Raft(disk), Write::Raft(write)) => disk.apply(write),
            (Self::Zab(disk), Write::Zab(write)) => disk.apply(write),
            _ => {}
        }
    }

    /// Returns the initial disk of member number `index`.
    ///
    /// After a warm start the first member is leader: all have voted for it in term 1, or accepted its epoch 1. After a
    /// cold start there is no leader. Any initial entries were written in term or epoch 1 by the member with the
    /// longest log.
    pub fn provision(config: &Config, ensemble: &EnsembleConfig, index: usize) -> Self {
        let data = config.members();
        let entries = |index: usize| ensemble.logs.get(index).copied().unwrap_or(0);
        let longest = (0..data.len()).max_by_key(|index| (entries(*index), usize::MAX - index)).unwrap_or(0);
        let has_first_term = !config.cold_start || entries(longest) > 0;
        let state = Rc::new(State::provision(config));
        match ensemble.protocol {
            _ if index >= usize::from(ensemble.founders) => {
                Self::to_be_added(config, data[index], EnsembleStatus::default())
            }
            Protocol::Raft(_) => {
                let members = raft::Members::of(data.iter().copied().take(ensemble.founders.into()));
                let snapshot = raft::Snapshot { pos: raft::Pos::default(), members, state };
                let mut disk = raft::Durable::new(members);
                disk.log = raft::Log::from_snapshot(Rc::new(snapshot));
                disk.term = u32::from(has_first_term);
                disk.vote = has_first_term.then(|| data[longest]);
                for _ in 0..entries(index) {
                    disk.log.push(raft::Entry { term: 1, payload: raft::Payload::Noop });
                }
                Self::Raft(disk)
            }
            Protocol::Zab(_) => {
                let epoch = u32::from(has_first_term);
                let log = zab::TxnLog::from_snapshot(zab::Snapshot { state, ..zab::Snapshot::default() });
                let mut disk = zab::Durable { accepted_epoch: epoch, current_epoch: epoch, log, ..Default::default() };
                for counter in 1..=entries(index) {
                    let txn = Cmd::Write { request: None, op: Op { kind: OpKind::Read, key: 0 } };
                    disk.log.push(zab::Record { zxid: zab::Zxid::new(1, counter), txn });
                }
                Self::Zab(disk)
            }
        }
    }

    /// Returns the disk of a server that is about to be added. It holds the initial state, because the leader may send
    /// the log from its first entry. A Raft server belongs to no ensemble until a leader says so; a ZooKeeper server
    /// has a configuration file that lists the others.
    ///
    /// The server's previous disk may have held votes and acknowledgements that this one lacks. It therefore starts
    /// from the ensemble's current state: it follows no older leader, and votes for no candidate with a shorter log.
    pub(crate) fn to_be_added(config: &Config, server: MachineId, status: EnsembleStatus) -> Self {
        let state = Rc::new(State::provision(config));
        if let Some(Protocol::Zab(options)) = config.ensemble().map(|ensemble| ensemble.protocol) {
            let bits = if status.members == 0 { options.members.bits() } else { status.members };
            let mut members = zab::Members::of_bits(bits);
            members.remove(server);
            let others = zab::Configuration { version: zab::Zxid::ZERO, members };
            let configuration = (members != options.members).then_some(others);
            let snapshot = zab::Snapshot { zxid: zab::Zxid::ZERO, configuration, state };
            let log = zab::TxnLog::from_snapshot(snapshot);
            return Self::Zab(zab::Durable { accepted_epoch: status.epoch, log, ..Default::default() });
        }
        let (pos, members) = Default::default();
        let mut disk = raft::Durable::new(members);
        disk.log = raft::Log::from_snapshot(Rc::new(raft::Snapshot { pos, members, state }));
        disk.floor = raft::Pos { term: status.committed.epoch, index: status.committed.index };
        // The server may already have voted in this term.
        (disk.term, disk.vote) = (status.epoch, (status.epoch > 0).then_some(server));
        Self::Raft(disk)
    }

    /// Returns the disk of a Raft server that continues alone: the entries known to be committed, followed by one that
    /// removes all other members (`etcdserver/raft.go`, `restartAsStandaloneNode`). A server that has seen no commit
    /// since it started keeps its whole log, because the commit index isn't stored on disk here, unlike in etcd.
    pub fn alone(server: &raft::Raft<Cmd>) -> Self {
        let (term, me) = (server.term(), server.me());
        let mut log = server.log().clone();
        if server.commit() > log.base() {
            log.truncate(server.commit());
        }
        log.push(raft::Entry { term, payload: raft::Payload::Members(raft::Members::of([me])) });
        Self::Raft(raft::Durable { term, vote: Some(me), log, floor: raft::Pos::default() })
    }

    /// Whether this is the disk of a spare Raft server that no ensemble has contacted yet.
    pub fn is_blank(&self) -> bool {
        matches!(self, Self::Raft(disk) if disk.term == 0 && disk.log.members().1 == raft::Members::default())
    }

    /// Returns the log on this disk.
    pub fn log(&self) -> LogRef<'_> {
        match self {
            Self::Raft(disk) => LogRef::Raft(&disk.log),
            Self::Zab(disk) => LogRef::Zab(&disk.log),
        }
    }

    /// Shares memory with the equal parts of another disk's log, without changing the contents.
    pub fn share(&mut self, other: &Self) {
        match (self, other) {
            (Self::Raft(own), Self::Raft(other_disk)) => own.log.share(&other_disk.log),
            (Self::Zab(own), Self::Zab(other_disk)) => own.log.share(&other_disk.log),
            _ => {}
        }
    }

    /// Returns the address and size in bytes of each chunk of the log.
    pub fn memory(&self) -> Vec<(usize, usize)> {
        match self {
            Self::Raft(disk) => disk.log.memory().collect(),
            Self::Zab(disk) => disk.log.memory().collect(),
        }
    }
}
