//! A Sentinel's messages to the nodes and to other Sentinels, and its trace notes.

use ha_lab_sim::{MachineId, Micros, StableHash};
use serde::Serialize;

use crate::ha::vocabulary::brief::{Brief, Kind};

/// A message between Sentinels and Redis nodes; named after the Redis command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// `PING`.
    Ping,
    /// `PONG`.
    Pong,
    /// `INFO`.
    Info,
    /// A node's reply to `INFO`.
    Report(Report),
    /// `REPLICAOF`: replicate from this node from now on. Without a node (`NO ONE`), become master.
    ReplicaOf {
        /// The new master.
        master: Option<MachineId>,
        /// The master's epoch. With `NO ONE`, the node must start a newer epoch than this.
        epoch: u32,
    },
    /// `SENTINEL IS-MASTER-DOWN-BY-ADDR`.
    IsMasterDown {
        /// The master in question.
        master: MachineId,
        /// The sender's epoch.
        epoch: u32,
        /// Whether the sender also requests a vote to lead the failover.
        vote: bool,
    },
    /// The reply to `IsMasterDown`.
    MasterDown {
        /// Whether the sender considers the master down.
        down: bool,
        /// The sender's latest vote and its epoch.
        vote: Option<(MachineId, u32)>,
    },
    /// The hello message that spreads the configuration (`__sentinel__:hello`).
    Hello {
        /// The sender's epoch.
        epoch: u32,
        /// The current master.
        master: MachineId,
        /// The epoch of the failover that made it master.
        since: u32,
    },
    /// `+FULLRESYNC`: a master's reply to a replica that can't continue from its offset.
    FullResync,
}

/// The lines of `INFO` that Sentinels read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Report {
    /// `role`.
    pub is_master: bool,
    /// `master_host`: the master that the node replicates from.
    pub follows: Option<MachineId>,
    /// `master_link_status`.
    pub linked: bool,
    /// `master_link_down_since_seconds`; −1: the link has never been up.
    pub down_s: i32,
    /// `slave_repl_offset`: the replication offset.
    pub offset: u32,
    /// The epoch in which the node is master, or that of the master that it follows.
    pub epoch: u32,
    /// The newest epoch that the node has seen.
    pub newest: u32,
}

/// A Sentinel's trace note, named after the event in Redis's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Note {
    /// `+odown`: a quorum of Sentinels considers the master down.
    ObjectivelyDown {
        /// The master.
        master: MachineId,
        /// The number of Sentinels that agree.
        agree: u8,
        /// The number required.
        quorum: u8,
    },
    /// `+try-failover`: the Sentinel asks the others to elect it.
    TriesFailover {
        /// The election's epoch.
        epoch: u32,
    },
    /// A failover is due, but an earlier attempt is too recent.
    Waits {
        /// The remaining wait.
        for_us: Micros,
    },
    /// `+elected-leader`: the Sentinel leads the failover.
    Elected {
        /// The election's epoch.
        epoch: u32,
        /// Votes received, including its own.
        votes: u8,
        /// Votes needed.
        needed: u8,
    },
    /// `+selected-slave`: this replica is to be promoted.
    Selected {
        /// The replica.
        node: MachineId,
    },
    /// The failover is aborted.
    Aborted {
        /// The reason.
        why: Abort,
    },
    /// `+promoted-slave`: the chosen replica reports that it is master.
    Promoted {
        /// The new master.
        node: MachineId,
    },
    /// The Sentinel makes a node a replica of the master: after a failover, or because the node is misconfigured.
    MadeReplica {
        /// The reconfigured node.
        node: MachineId,
        /// The master.
        of: MachineId,
    },
    /// `+switch-master`: the Sentinel switches to a new master.
    Switched {
        /// The new master.
        to: MachineId,
        /// The epoch of the failover.
        epoch: u32,
    },
    /// `+tilt`, `-tilt`: after a clock jump or a pause, the Sentinel only monitors for a while.
    Tilt {
        /// Whether TILT mode is now on.
        on: bool,
    },
    /// A data node has saved a snapshot.
    Saved {
        /// The last log index in it.
        index: u32,
    },
    /// A data node has restarted with what its disk has.
    Loaded {
        /// The last log index there.
        index: u32,
    },
    /// A data node keeps running after a stop, because it couldn't save its snapshot.
    StopCancelled,
}

/// Why a failover is aborted.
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

/// Summarizes a message.
pub(in crate::ha) fn brief(message: &Message) -> Brief {
    let summary =
        |kind, epoch, number, encoded_detail| Brief { kind, is_probe: false, epoch, number, encoded_detail, lane: 0 };
    let id = |machine: MachineId| u32::from(machine.number());
    match *message {
        Message::Ping => summary(Kind::Ping, 0, 0, 0),
        Message::Pong => summary(Kind::Pong, 0, 0, 0),
        Message::Info => summary(Kind::Info, 0, 0, 0),
        Message::Report(report) => summary(Kind::Report, report.epoch, report.offset, report.is_master.into()),
        // Machines are numbered from 1 here, so that 0 means none.
        Message::ReplicaOf { master, epoch } => {
            summary(Kind::ReplicaOf, epoch, master.map_or(0, |machine| id(machine) + 1), 0)
        }
        Message::IsMasterDown { master, epoch, vote } => summary(Kind::IsMasterDown, epoch, id(master), vote.into()),
        Message::MasterDown { down, vote } => {
            let (candidate, epoch) = vote.map_or((0, 0), |(candidate, epoch)| (id(candidate) + 1, epoch));
            summary(Kind::MasterDown, epoch, candidate, down.into())
        }
        Message::Hello { epoch, master, since } => summary(Kind::Hello, epoch, id(master), since),
        Message::FullResync => summary(Kind::AppendRefused, 0, 0, 0),
    }
}

impl StableHash for Note {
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
            Self::MadeReplica { node, of: summary } => (8, id(node), id(summary)),
            Self::Switched { to, epoch } => (9, id(to), epoch.into()),
            Self::Tilt { on } => (10, on.into(), 0),
            Self::Saved { index } => (11, index.into(), 0),
            Self::Loaded { index } => (12, index.into(), 0),
            Self::StopCancelled => (13, 0, 0),
        };
        sink(tag << 56 ^ a);
        sink(b);
    }
}
