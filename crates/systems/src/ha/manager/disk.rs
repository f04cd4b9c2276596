//! What a member's disk holds, and how an ensemble is set up.

use std::rc::Rc;

use super::config::{EnsembleConfig, Protocol};
use super::entries::LogRef;
use super::service::{Cmd, Ensemble, State};
use super::{raft, zab};
use crate::ha::config::Config;
use crate::ha::message::{Op, OpKind, Standing};
use crate::sim::MachineId;

/// The durable state of a member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum MemberDisk {
    /// Of Raft.
    Raft(raft::Durable<Cmd>),
    /// Of Zab.
    Zab(zab::Durable<Ensemble>),
}

impl MemberDisk {
    /// The disk of member number `index` before the start.
    ///
    /// A warm ensemble was set up with its first member as leader: in term 1 all have voted for it, or all have
    /// accepted its epoch 1. A cold one knows no leader; what its logs begin with was written in term or epoch 1, by
    /// the member that has most of it.
    pub fn provision(config: &Config, ensemble: &EnsembleConfig, index: usize) -> Self {
        let data = config.members();
        let entries = |index: usize| ensemble.logs.get(index).copied().unwrap_or(0);
        let longest = (0..data.len()).max_by_key(|index| (entries(*index), usize::MAX - index)).unwrap_or(0);
        let began = !config.cold_start || entries(longest) > 0;
        let state = Rc::new(State::provision(config));
        match ensemble.protocol {
            _ if index >= usize::from(ensemble.founders) => Self::to_be_added(config, data[index], Standing::default()),
            Protocol::Raft(_) => {
                let members = raft::Members::of(data.iter().copied().take(ensemble.founders.into()));
                let snapshot = raft::Snapshot { pos: raft::Pos::default(), members, state };
                let mut disk = raft::Durable::new(members);
                disk.log = raft::Log::from_snapshot(Rc::new(snapshot));
                disk.term = u32::from(began);
                disk.vote = began.then(|| data[longest]);
                for _ in 0..entries(index) {
                    disk.log.push(raft::Entry { term: 1, payload: raft::Payload::Noop });
                }
                Self::Raft(disk)
            }
            Protocol::Zab(_) => {
                let epoch = u32::from(began);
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

    /// The disk of a server that is to be added. It knows how all began, for it may be sent the log from its first entry
    /// on. Raft's belongs to no ensemble before its leader says so; ZooKeeper's has a file that names the others.
    ///
    /// An earlier disk may have promised and acknowledged what this one knows nothing of, so it takes over where the
    /// ensemble stands: it follows no older leader, and helps to elect nobody who has less.
    pub fn to_be_added(config: &Config, who: MachineId, standing: Standing) -> Self {
        let state = Rc::new(State::provision(config));
        if let Some(Protocol::Zab(options)) = config.ensemble().map(|ensemble| ensemble.protocol) {
            let bits = if standing.members == 0 { options.members.bits() } else { standing.members };
            let mut members = zab::Members::of_bits(bits);
            members.remove(who);
            let others = zab::Configuration { version: zab::Zxid::ZERO, members };
            let configuration = (members != options.members).then_some(others);
            let snapshot = zab::Snapshot { zxid: zab::Zxid::ZERO, configuration, state };
            let log = zab::TxnLog::from_snapshot(snapshot);
            return Self::Zab(zab::Durable { accepted_epoch: standing.epoch, log, ..Default::default() });
        }
        let (pos, members) = Default::default();
        let mut disk = raft::Durable::new(members);
        disk.log = raft::Log::from_snapshot(Rc::new(raft::Snapshot { pos, members, state }));
        disk.floor = raft::Pos { term: standing.committed.epoch, index: standing.committed.index };
        // In this term it may have voted already.
        (disk.term, disk.vote) = (standing.epoch, (standing.epoch > 0).then_some(who));
        Self::Raft(disk)
    }

    /// The disk of a server of Raft that goes on alone: what it knows to be committed is all that counts, and behind it stands
    /// that nobody else belongs to the ensemble (`etcdserver/raft.go`, `restartAsStandaloneNode`). One that has heard of no
    /// commit since it started keeps its whole log: here that is not on its disk, as it is with etcd.
    pub fn alone(server: &raft::Raft<Cmd>) -> Self {
        let (term, me) = (server.term(), server.me());
        let mut log = server.log().clone();
        if server.commit() > log.base() {
            log.truncate(server.commit());
        }
        log.push(raft::Entry { term, payload: raft::Payload::Members(raft::Members::of([me])) });
        Self::Raft(raft::Durable { term, vote: Some(me), log, floor: raft::Pos::default() })
    }

    /// Whether it is that of a spare server of Raft that no ensemble has spoken to yet.
    pub fn is_blank(&self) -> bool {
        matches!(self, Self::Raft(disk) if disk.term == 0 && disk.log.members().1 == raft::Members::default())
    }

    /// The log on it.
    pub fn log(&self) -> LogRef<'_> {
        match self {
            Self::Raft(disk) => LogRef::Raft(&disk.log),
            Self::Zab(disk) => LogRef::Zab(&disk.log),
        }
    }

    /// Takes over the memory of what is equal in another's log. Nothing that can be read changes.
    pub fn share(&mut self, other: &Self) {
        match (self, other) {
            (Self::Raft(mine), Self::Raft(theirs)) => mine.log.share(&theirs.log),
            (Self::Zab(mine), Self::Zab(theirs)) => mine.log.share(&theirs.log),
            _ => {}
        }
    }

    /// Where its log lies in memory, and how many bytes its pieces take.
    pub fn memory(&self) -> Vec<(usize, usize)> {
        match self {
            Self::Raft(disk) => disk.log.memory().collect(),
            Self::Zab(disk) => disk.log.memory().collect(),
        }
    }
}
