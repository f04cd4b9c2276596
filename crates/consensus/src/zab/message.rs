//! Zab's messages, in protocol order and named after ZooKeeper's packets.

use std::rc::Rc;

use ha_lab_sim::{MachineId, MessageBrief, StableHash};

use super::Service;
use super::election::Notification;
use super::log::{Record, Snapshot};
use super::zxid::Zxid;

/// A message.
///
/// Two are coarser than ZooKeeper's packets: acknowledgements and commits are cumulative, which ordered connections and logs
/// allow.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message<A: Service> {
    /// Election: the sender's vote or current leader.
    Notification(Notification),

    /// Follower: registers with the leader.
    FollowerInfo {
        /// The follower's accepted epoch.
        accepted_epoch: u32,
    },
    /// The sender is not leading (in ZooKeeper, the port is closed).
    Refused,
    /// Leader: proposes the new epoch.
    LeaderInfo {
        /// One more than the highest accepted epoch in a quorum.
        epoch: u32,
    },
    /// Follower: accepts the epoch and reports its history.
    AckEpoch {
        /// The epoch of the follower's history. `None` if it had already accepted the new epoch or may not promise; the message
        /// then does not count towards the quorum.
        current_epoch: Option<u32>,
        /// Its last transaction.
        last: Zxid,
    },

    /// Leader: the follower's log is a prefix of the leader's; transactions up to `upto` follow.
    Diff {
        /// The last transaction of the synchronisation.
        upto: Zxid,
    },
    /// Leader: discard the transactions after `upto`, which the leader does not have.
    Trunc {
        /// The last transaction to keep.
        upto: Zxid,
    },
    /// Leader: replace the history with this snapshot; transactions up to `upto` follow.
    Snap {
        /// The state.
        snapshot: Snapshot<A>,
        /// The last transaction of the synchronisation.
        upto: Zxid,
    },
    /// Leader: transactions of the synchronisation.
    History(Rc<[Record<A>]>),
    /// Leader: the history is complete; persist and acknowledge it.
    NewLeader {
        /// The leader's epoch.
        epoch: u32,
    },
    /// Leader: a quorum has the history; start serving.
    UpToDate,

    /// Leader: a new transaction.
    Propose(Record<A>),
    /// Follower: the log is on disk up to this zxid. `epoch.0` acknowledges that epoch's NEWLEADER.
    Ack(Zxid),
    /// Leader: everything up to here is committed.
    Commit(Zxid),
    /// Removed leader: names its successor (COMMITANDACTIVATE in ZooKeeper).
    Designate(MachineId),
    /// Leader: a heartbeat.
    Ping,
    /// Follower: the heartbeat reply, with the `touched` data since the last one.
    Pong(Rc<A::Touched>),
    /// Follower: forwards a transaction to the leader.
    Request(A::Txn),
    /// Follower: asks for a reply once all current proposals are committed.
    SyncRequest(u64),
    /// Leader: the reply to a `sync` request.
    SyncReply(u64),
}

/// The type of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
#[expect(missing_docs, reason = "these are the messages")]
pub enum Kind {
    Notification = 1,
    FollowerInfo = 2,
    Refused = 3,
    LeaderInfo = 4,
    AckEpoch = 5,
    Diff = 6,
    Trunc = 7,
    Snap = 8,
    History = 9,
    NewLeader = 10,
    UpToDate = 11,
    Propose = 12,
    Ack = 13,
    Commit = 14,
    Ping = 15,
    Pong = 16,
    Request = 17,
    SyncRequest = 18,
    SyncReply = 19,
    Designate = 20,
}

/// A message in a few bytes: kind and the numbers that matter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Brief {
    /// The message type.
    pub kind: Kind,
    /// Notification: the state of its sender. History: how many transactions.
    pub detail: u8,
    /// The message's epoch; for a notification, the vote's epoch.
    pub epoch: u32,
    /// The message's zxid.
    pub zxid: Zxid,
    /// Notification: the candidate in the low byte and the round above it.
    pub vote: u64,
}

impl StableHash for Brief {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        sink(self.kind as u64 | u64::from(self.detail) << 8 | u64::from(self.epoch) << 32);
        sink(self.zxid.word());
        sink(self.vote);
    }
}

impl<A: Service> MessageBrief<Brief> for Message<A> {
    fn brief(&self) -> Brief {
        let zero = Brief { kind: Kind::Ping, detail: 0, epoch: 0, zxid: Zxid::ZERO, vote: 0 };
        let plain = |kind| Brief { kind, ..zero };
        let with_zxid = |kind, zxid: Zxid| Brief { kind, zxid, epoch: zxid.epoch(), ..zero };
        match self {
            Self::Notification(n) => Brief {
                kind: Kind::Notification,
                detail: n.state as u8,
                epoch: n.vote.peer_epoch,
                zxid: n.vote.zxid,
                vote: u64::from(n.vote.leader.number()) | u64::from(n.vote.round) << 8,
            },
            Self::FollowerInfo { accepted_epoch } => Brief { epoch: *accepted_epoch, ..plain(Kind::FollowerInfo) },
            Self::Refused => plain(Kind::Refused),
            Self::LeaderInfo { epoch } => Brief { epoch: *epoch, ..plain(Kind::LeaderInfo) },
            Self::AckEpoch { current_epoch, last } => {
                Brief { epoch: current_epoch.unwrap_or(0), zxid: *last, ..plain(Kind::AckEpoch) }
            }
            Self::Diff { upto } => with_zxid(Kind::Diff, *upto),
            Self::Trunc { upto } => with_zxid(Kind::Trunc, *upto),
            Self::Snap { snapshot, .. } => with_zxid(Kind::Snap, snapshot.zxid),
            Self::History(records) => Brief {
                detail: u8::try_from(records.len()).unwrap_or(u8::MAX),
                ..with_zxid(Kind::History, records.last().map_or(Zxid::ZERO, |record| record.zxid))
            },
            Self::NewLeader { epoch } => with_zxid(Kind::NewLeader, Zxid::new(*epoch, 0)),
            Self::UpToDate => plain(Kind::UpToDate),
            Self::Propose(record) => with_zxid(Kind::Propose, record.zxid),
            Self::Ack(zxid) => with_zxid(Kind::Ack, *zxid),
            Self::Commit(zxid) => with_zxid(Kind::Commit, *zxid),
            Self::Designate(leader) => Brief { vote: leader.number().into(), ..plain(Kind::Designate) },
            Self::Ping => plain(Kind::Ping),
            Self::Pong(_) => plain(Kind::Pong),
            Self::Request(_) => plain(Kind::Request),
            Self::SyncRequest(_) => plain(Kind::SyncRequest),
            Self::SyncReply(_) => plain(Kind::SyncReply),
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_brief_stays_within_its_size_limit() {
        assert!(size_of::<super::Brief>() <= 24, "{} bytes", size_of::<super::Brief>());
    }
}
