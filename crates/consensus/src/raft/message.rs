//! Raft's messages and timers.

use std::rc::Rc;

use ha_lab_sim::StableHash;
use serde::Serialize;

use super::log::{Command, Entry, Pos, Snapshot};

/// A message. Each carries its sender's term or, in a pre-vote, the requested term.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message<C: Command> {
    /// `RequestVote` (§3.4): a candidate asks for a vote.
    RequestVote {
        /// The term asked for.
        term: u32,
        /// The position of the candidate's last entry.
        last: Pos,
        /// Whether this is a pre-vote (§9.6).
        pre: bool,
        /// Whether the leader requested this campaign, so that voters ignore their current leader (§4.2.3).
        transfer: bool,
    },
    /// A voter's answer.
    Vote {
        /// The requested term if a pre-vote is granted; otherwise the voter's term.
        term: u32,
        /// Whether this answers a pre-vote.
        pre: bool,
        /// Whether the vote is granted.
        granted: bool,
    },
    /// `AppendEntries` (§3.5).
    Append {
        /// The leader's term.
        term: u32,
        /// The position before the first entry.
        prev: Pos,
        /// The entries. Empty when probing for where the logs diverge, or to announce the commit index.
        entries: Rc<[Entry<C>]>,
        /// The leader's commit index.
        commit: u32,
    },
    /// The follower's log matches the leader's up to `matched`, and is on disk.
    Appended {
        /// The term.
        term: u32,
        /// The index of the last entry known to match.
        matched: u32,
    },
    /// The follower does not have the entry at `prev`, or has seen a newer term.
    AppendRefused {
        /// The follower's term.
        term: u32,
        /// The rejected `prev` index.
        prev: u32,
        /// The last position at which the logs could match (§3.5).
        hint: Pos,
    },
    /// The leader's heartbeat. Unlike the dissertation's empty append, it cannot be rejected for a log mismatch.
    Heartbeat {
        /// The leader's term.
        term: u32,
        /// The commit index, capped at what the follower has acknowledged.
        commit: u32,
        /// The heartbeat round. Replies confirm that the sender was still leader in that round (§6.4).
        round: u32,
    },
    /// A follower's reply to a heartbeat.
    HeartbeatReply {
        /// The term.
        term: u32,
        /// The round that it answers.
        round: u32,
    },
    /// `InstallSnapshot` (§5.2): the follower needs entries that the leader has compacted.
    InstallSnapshot {
        /// The leader's term.
        term: u32,
        /// The snapshot, in one piece.
        snapshot: Rc<Snapshot<C>>,
    },
    /// `TimeoutNow` (§3.10): tells the follower to campaign at once.
    TimeoutNow {
        /// The leader's term.
        term: u32,
    },
    /// A follower asks for the index that it must apply before it answers a read (§6.4).
    ReadIndex {
        /// The follower's term.
        term: u32,
        /// The read's ID.
        ctx: u64,
    },
    /// The leader's reply with the read index.
    ReadIndexReply {
        /// The leader's term.
        term: u32,
        /// The read.
        ctx: u64,
        /// The read index, or `None` if the read is refused.
        index: Option<u32>,
    },
    /// A starting server checks which peers it can reach.
    Hello {
        /// The sender's term.
        term: u32,
        /// Whether this is a reply.
        answer: bool,
    },
    /// A follower forwards a proposal to the leader. There is no reply; the follower sees the entry when it commits.
    Propose {
        /// The sender's term.
        term: u32,
        /// The proposed command.
        command: C,
    },
}

/// The timers of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum Timer {
    /// The election timeout.
    Election = 1,
    /// The end of the period in which votes are refused after hearing from a leader (§4.2.3).
    Lease = 2,
    /// The next heartbeat is due.
    Heartbeat = 3,
    /// The leader checks that it has heard from a majority since the last check (§6.2).
    Quorum = 4,
    /// A transfer has taken too long (§3.10).
    Transfer = 5,
    /// A new server has taken an election timeout for one round of catching up (§4.2.1).
    CatchUp = 6,
    /// The delay before retrying a failed disk.
    Disk = 7,
}

impl StableHash for Timer {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        sink(*self as u64);
    }
}

/// The kinds of messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
#[expect(missing_docs, reason = "each is the message of that name")]
pub enum Kind {
    RequestPreVote = 1,
    RequestVote = 2,
    PreVoteGranted = 3,
    PreVoteRefused = 4,
    VoteGranted = 5,
    VoteRefused = 6,
    Append = 7,
    Appended = 8,
    AppendRefused = 9,
    Heartbeat = 10,
    HeartbeatReply = 11,
    InstallSnapshot = 12,
    TimeoutNow = 13,
    ReadIndex = 14,
    ReadIndexReply = 15,
    Propose = 16,
    Hello = 17,
}

/// A summary of a message, without its payload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Brief {
    /// The term.
    pub term: u32,
    /// The message's log position, with 0 for parts that it does not carry.
    pub at: Pos,
    /// How many entries it carries.
    pub entries: u16,
    /// A second number, such as the commit index or the round.
    pub more: u32,
    /// The message type.
    pub kind: Kind,
}

impl StableHash for Brief {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        sink(self.kind as u64 | u64::from(self.entries) << 8 | u64::from(self.term) << 32);
        sink(u64::from(self.at.term) << 32 | u64::from(self.at.index));
        sink(self.more.into());
    }
}

impl<C: Command> Message<C> {
    /// Returns the message's term.
    pub fn term(&self) -> u32 {
        match *self {
            Self::RequestVote { term, .. }
            | Self::Vote { term, .. }
            | Self::Append { term, .. }
            | Self::Appended { term, .. }
            | Self::AppendRefused { term, .. }
            | Self::Heartbeat { term, .. }
            | Self::HeartbeatReply { term, .. }
            | Self::InstallSnapshot { term, .. }
            | Self::TimeoutNow { term }
            | Self::ReadIndex { term, .. }
            | Self::ReadIndexReply { term, .. }
            | Self::Hello { term, .. }
            | Self::Propose { term, .. } => term,
        }
    }

    /// Returns a summary of the message.
    pub fn brief(&self) -> Brief {
        let index = |index: u32| Pos { term: 0, index };
        let (kind, at, more) = match *self {
            Self::RequestVote { last, pre, transfer, .. } => {
                (if pre { Kind::RequestPreVote } else { Kind::RequestVote }, last, transfer.into())
            }
            Self::Vote { pre: true, granted: true, .. } => (Kind::PreVoteGranted, index(0), 0),
            Self::Vote { pre: true, granted: false, .. } => (Kind::PreVoteRefused, index(0), 0),
            Self::Vote { pre: false, granted: true, .. } => (Kind::VoteGranted, index(0), 0),
            Self::Vote { pre: false, granted: false, .. } => (Kind::VoteRefused, index(0), 0),
            Self::Append { prev, commit, .. } => (Kind::Append, prev, commit),
            Self::Appended { matched, .. } => (Kind::Appended, index(matched), 0),
            Self::AppendRefused { prev, hint, .. } => (Kind::AppendRefused, hint, prev),
            Self::Heartbeat { commit, round, .. } => (Kind::Heartbeat, index(commit), round),
            Self::HeartbeatReply { round, .. } => (Kind::HeartbeatReply, index(0), round),
            Self::InstallSnapshot { ref snapshot, .. } => (Kind::InstallSnapshot, snapshot.pos, 0),
            Self::TimeoutNow { .. } => (Kind::TimeoutNow, index(0), 0),
            Self::ReadIndex { ctx, .. } => (Kind::ReadIndex, index(0), ctx as u32),
            Self::ReadIndexReply { ctx, index: at, .. } => (Kind::ReadIndexReply, index(at.unwrap_or(0)), ctx as u32),
            Self::Propose { .. } => (Kind::Propose, index(0), 0),
            Self::Hello { answer, .. } => (Kind::Hello, index(0), answer.into()),
        };
        let entries = if let Self::Append { entries, .. } = self { entries.len() as u16 } else { 0 };
        Brief { term: self.term(), at, entries, more, kind }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_brief_fits_in_24_bytes() {
        assert!(size_of::<super::Brief>() <= 24, "{}", size_of::<super::Brief>());
    }
}
