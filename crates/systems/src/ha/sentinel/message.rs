//! What Sentinels say: to the nodes that they watch, to each other, and to the trace.

use serde::Serialize;

use crate::ha::brief::{Brief, Kind};
use crate::sim::{MachineId, Micros, Words};

/// A message between a Sentinel and a node, or between two Sentinels; named after the Redis command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// `PING`.
    Ping,
    /// `PONG`.
    Pong,
    /// `INFO`.
    Info,
    /// What a node says of itself.
    Report(Report),
    /// `REPLICAOF`: replicate from this node from now on; none, `NO ONE`: be a master.
    ReplicaOf {
        /// From whom.
        master: Option<MachineId>,
        /// Its epoch; with `NO ONE`: begin a newer one than this.
        epoch: u32,
    },
    /// `SENTINEL IS-MASTER-DOWN-BY-ADDR`.
    IsMasterDown {
        /// The master that is meant.
        master: MachineId,
        /// The asker's epoch.
        epoch: u32,
        /// It wants to be elected to replace the master.
        vote: bool,
    },
    /// The answer.
    MasterDown {
        /// The master is down in its eyes.
        down: bool,
        /// For whom it has voted last, and in which epoch.
        vote: Option<(MachineId, u32)>,
    },
    /// The greeting that carries the configuration (`__sentinel__:hello`).
    Hello {
        /// The sender's epoch.
        epoch: u32,
        /// Who is master.
        master: MachineId,
        /// The epoch of the failover that made it master.
        since: u32,
    },
}

/// The lines of `INFO` that Sentinels read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Report {
    /// `role`.
    pub is_master: bool,
    /// `master_host`: whom it replicates from.
    pub follows: Option<MachineId>,
    /// `master_link_status`.
    pub linked: bool,
    /// `master_link_down_since_seconds`; −1: the link has never been up.
    pub down_s: i32,
    /// `slave_repl_offset`: how far its data go.
    pub offset: u32,
    /// The epoch in which it is master, or that of the master that it follows.
    pub epoch: u32,
    /// The newest epoch that it has heard of.
    pub newest: u32,
}

/// One statement of a Sentinel; named after its event in Redis's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Note {
    /// `+odown`: enough Sentinels find the master down.
    ObjectivelyDown {
        /// Which.
        master: MachineId,
        /// How many find so.
        agree: u8,
        /// How many have to.
        quorum: u8,
    },
    /// `+try-failover`: it asks the others to elect it.
    TriesFailover {
        /// In this epoch.
        epoch: u32,
    },
    /// It would replace the master, but an earlier attempt is too recent.
    Waits {
        /// For so long.
        for_us: Micros,
    },
    /// `+elected-leader`: it leads the failover.
    Elected {
        /// In this epoch.
        epoch: u32,
        /// Who voted for it, itself included.
        votes: u8,
        /// How many had to.
        needed: u8,
    },
    /// `+selected-slave`: this replica is to be promoted.
    Selected {
        /// Which.
        node: MachineId,
    },
    /// The failover is given up.
    Aborted {
        /// Why.
        why: Abort,
    },
    /// `+promoted-slave`: the chosen replica says that it is master.
    Promoted {
        /// Which.
        node: MachineId,
    },
    /// It makes a node a replica of the master: after a failover, or because the node has another idea.
    MadeReplica {
        /// Which node.
        node: MachineId,
        /// Of which master.
        of: MachineId,
    },
    /// `+switch-master`: it goes by a new master.
    Switched {
        /// Which.
        to: MachineId,
        /// The epoch of the failover.
        epoch: u32,
    },
    /// `+tilt`, `-tilt`: its clock jumped or it did not run, so that it only watches for a while.
    Tilt {
        /// It begins, or is over.
        on: bool,
    },
}

/// Why a failover is given up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum Abort {
    /// `-failover-abort-not-elected`.
    NotElected = 1,
    /// `-failover-abort-no-good-slave`.
    NoGoodReplica = 2,
    /// `-failover-abort-slave-timeout`.
    ReplicaTimeout = 3,
}

/// A message in short.
pub(in crate::ha) fn brief(message: &Message) -> Brief {
    let of = |kind, epoch, number, count| Brief { kind, canary: false, epoch, number, count, lane: 0 };
    let id = |machine: MachineId| u32::from(machine.number());
    match *message {
        Message::Ping => of(Kind::Ping, 0, 0, 0),
        Message::Pong => of(Kind::Pong, 0, 0, 0),
        Message::Info => of(Kind::Info, 0, 0, 0),
        Message::Report(report) => of(Kind::Report, report.epoch, report.offset, report.is_master.into()),
        // Machines are counted from 1 here: 0 is nobody.
        Message::ReplicaOf { master, epoch } => of(Kind::ReplicaOf, epoch, master.map_or(0, |id_| id(id_) + 1), 0),
        Message::IsMasterDown { master, epoch, vote } => of(Kind::IsMasterDown, epoch, id(master), vote.into()),
        Message::MasterDown { down, vote } => {
            let (candidate, epoch) = vote.map_or((0, 0), |(candidate, epoch)| (id(candidate) + 1, epoch));
            of(Kind::MasterDown, epoch, candidate, down.into())
        }
        Message::Hello { epoch, master, since } => of(Kind::Hello, epoch, id(master), since),
    }
}

impl Words for Note {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        let id = |machine: MachineId| u64::from(machine.number());
        let (tag, a, b): (u64, u64, u64) = match *self {
            Self::ObjectivelyDown { master, agree, quorum } => {
                (1, id(master), u64::from(agree) << 8 | u64::from(quorum))
            }
            Self::TriesFailover { epoch } => (2, epoch.into(), 0),
            Self::Waits { for_us } => (3, 0, for_us),
            Self::Elected { epoch, votes, needed } => (4, epoch.into(), u64::from(votes) << 8 | u64::from(needed)),
            Self::Selected { node } => (5, id(node), 0),
            Self::Aborted { why } => (6, why as u64, 0),
            Self::Promoted { node } => (7, id(node), 0),
            Self::MadeReplica { node, of } => (8, id(node), id(of)),
            Self::Switched { to, epoch } => (9, id(to), epoch.into()),
            Self::Tilt { on } => (10, on.into(), 0),
        };
        sink(tag << 56 ^ a);
        sink(b);
    }
}
