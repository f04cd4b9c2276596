//! Trace notes emitted by a server: every transition and its reason.

use ha_lab_sim::{MachineId, StableHash};
use serde::Serialize;

use super::log::Pos;
use super::members::Members;

/// Why a server changed its role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum RoleChangeReason {
    /// The server has just started.
    Started = 1,
    /// The election timeout expired (§3.4).
    Timeout = 2,
    /// The leader asked the server to take over (§3.10).
    TimeoutNow = 3,
    /// The embedder asked the server to campaign.
    Told = 4,
    /// A majority granted its pre-vote (§9.6).
    PreVoteWon = 5,
    /// A majority granted its vote (§3.4).
    Elected = 6,
    /// The server saw a newer term (§3.3).
    NewerTerm = 7,
    /// The server heard from the leader of its term (§3.4).
    HeardLeader = 8,
    /// A majority refused (§3.4).
    Refused = 9,
    /// The leader did not hear from a majority for an election timeout (§6.2).
    NoQuorum = 10,
    /// The server's removal from the ensemble was committed (§4.2.2).
    Removed = 11,
    /// A disk write failed.
    DiskFailed = 12,
}

/// Why a voter refuses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum Refusal {
    /// The candidate's term is stale (§3.3).
    OlderTerm = 1,
    /// The voter has voted for another candidate in this term (§3.4).
    AlreadyVoted = 2,
    /// The voter knows the leader of this term.
    HasLeader = 3,
    /// The voter's log is more up to date (§3.6.1).
    BehindMe = 4,
    /// The voter has recently heard from a leader (§4.2.3).
    HearsLeader = 5,
}

/// Why a leader refuses a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum Busy {
    /// A leadership transfer is in progress (§3.10).
    Transferring = 1,
    /// Too many entries are uncommitted.
    Full = 2,
    /// The last membership change is not committed yet (§4.1).
    ChangePending = 3,
    /// No entry of the leader's term is committed yet, so an earlier leader's change could still take effect (§4.1, as corrected
    /// by Ongaro on raft-dev in 2015).
    NothingCommitted = 4,
    /// There is nothing to change, or it would leave too few members or too many.
    NoSuchChange = 5,
    /// The transfer target is the leader itself or not a voter.
    NoSuchSuccessor = 6,
    /// The server's disk has failed.
    DiskFailed = 7,
    /// A voter is down or only just back, so adding or removing a member could lose the quorum.
    Unhealthy = 8,
}

/// A trace note from a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Note {
    /// The server became a follower.
    BecameFollower {
        /// The current term.
        term: u32,
        /// The leader, if known.
        leader: Option<MachineId>,
        /// The reason.
        why: RoleChangeReason,
    },
    /// The server started a pre-vote.
    BecamePreCandidate {
        /// The current term; the pre-vote is for the next one.
        term: u32,
        /// The reason.
        why: RoleChangeReason,
    },
    /// The server became a candidate.
    BecameCandidate {
        /// The new term.
        term: u32,
        /// The reason.
        why: RoleChangeReason,
    },
    /// The server became the leader.
    BecameLeader {
        /// The leader's term.
        term: u32,
        /// The last position of the inherited log.
        last: Pos,
    },
    /// The leader stepped down.
    SteppedDown {
        /// The term in which it led.
        term: u32,
        /// The reason.
        why: RoleChangeReason,
    },
    /// The server granted a vote.
    VoteGranted {
        /// The candidate.
        candidate: MachineId,
        /// The requested term.
        term: u32,
        /// Whether this is a pre-vote.
        pre: bool,
    },
    /// The server refused a vote.
    VoteRefused {
        /// The candidate.
        candidate: MachineId,
        /// The requested term.
        term: u32,
        /// Whether this is a pre-vote.
        pre: bool,
        /// The reason.
        why: Refusal,
    },
    /// The commit index advanced.
    CommittedTo {
        /// The index.
        index: u32,
    },
    /// Entries that conflict with the leader's log were removed (§3.5).
    ConflictRepaired {
        /// The last entry that stays.
        after: Pos,
        /// The number of removed entries.
        dropped: u32,
    },
    /// A new configuration was appended and took effect on this server.
    MembersAppended {
        /// The entry's index.
        index: u32,
        /// The new configuration.
        members: Members,
    },
    /// A configuration was committed.
    MembersCommitted {
        /// The entry's index.
        index: u32,
        /// The committed configuration.
        members: Members,
    },
    /// A configuration entry was truncated, and an earlier configuration applies again.
    MembersUndone {
        /// The index of the restored configuration.
        index: u32,
        /// The restored configuration.
        members: Members,
    },
    /// A new server begins a round of catching up (§4.2.1).
    CatchingUp {
        /// The new server.
        server: MachineId,
        /// The round number, from 1.
        round: u8,
        /// The index that ends the round.
        goal: u32,
    },
    /// A new server was too slow or unreachable, and does not become a voter.
    CatchUpFailed {
        /// The new server.
        server: MachineId,
    },
    /// The server compacted its log into a snapshot.
    SnapshotTaken {
        /// The snapshot's last position.
        pos: Pos,
    },
    /// The leader sent a snapshot.
    SnapshotSent {
        /// The follower.
        to: MachineId,
        /// The snapshot's last position.
        pos: Pos,
    },
    /// The server replaced its log with a snapshot.
    SnapshotInstalled {
        /// The snapshot's last position.
        pos: Pos,
    },
    /// The leader started a transfer: it refuses proposals while the successor catches up.
    TransferBegan {
        /// The successor.
        to: MachineId,
    },
    /// The successor is campaigning, and this leader has stepped down.
    TransferDone {
        /// The successor.
        to: MachineId,
    },
    /// The transfer was aborted.
    TransferFailed {
        /// The intended successor.
        to: MachineId,
    },
    /// A read is refused.
    ReadRefused {
        /// The current term.
        term: u32,
        /// The leader in this server's view, if any.
        leader: Option<MachineId>,
    },
    /// A proposal, a change or a transfer is refused by the leader.
    Refused {
        /// The reason.
        why: Busy,
    },
    /// A write failed. The server stops participating until it has rewritten its state.
    DiskFailed,
    /// The server has rewritten its state to disk.
    DiskRecovered,
}

impl Note {
    /// Whether the note is a key event rather than low-level detail.
    pub fn is_key_event(&self) -> bool {
        !matches!(
            self,
            Self::CommittedTo { .. }
                | Self::ReadRefused { .. }
                | Self::Refused { .. }
                | Self::SnapshotTaken { .. }
                | Self::BecameFollower { why: RoleChangeReason::Started, .. }
        )
    }
}

impl StableHash for Note {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        let id = |machine: MachineId| u64::from(machine.number());
        let optional_id = |machine: Option<MachineId>| machine.map_or(0xff, id);
        let at = |pos: Pos| u64::from(pos.term) << 32 | u64::from(pos.index);
        let set = |members: Members| {
            let (voters, learners) = members.bits();
            u64::from(voters) << 32 | u64::from(learners)
        };
        let (tag, a, b): (u64, u64, u64) = match *self {
            Self::BecameFollower { term, leader, why } => (1, optional_id(leader) | (why as u64) << 8, term.into()),
            Self::BecamePreCandidate { term, why } => (2, why as u64, term.into()),
            Self::BecameCandidate { term, why } => (3, why as u64, term.into()),
            Self::BecameLeader { term, last } => (4, term.into(), at(last)),
            Self::SteppedDown { term, why } => (5, why as u64, term.into()),
            Self::VoteGranted { candidate, term, pre } => (6, id(candidate) | u64::from(pre) << 8, term.into()),
            Self::VoteRefused { candidate, term, pre, why } => {
                (7, id(candidate) | u64::from(pre) << 8 | (why as u64) << 16, term.into())
            }
            Self::CommittedTo { index } => (8, 0, index.into()),
            Self::ConflictRepaired { after, dropped } => (9, dropped.into(), at(after)),
            Self::MembersAppended { index, members } => (10, index.into(), set(members)),
            Self::MembersCommitted { index, members } => (11, index.into(), set(members)),
            Self::MembersUndone { index, members } => (12, index.into(), set(members)),
            Self::CatchingUp { server, round, goal } => (13, id(server) | u64::from(round) << 8, goal.into()),
            Self::CatchUpFailed { server } => (14, id(server), 0),
            Self::SnapshotTaken { pos } => (15, 0, at(pos)),
            Self::SnapshotSent { to, pos } => (16, id(to), at(pos)),
            Self::SnapshotInstalled { pos } => (17, 0, at(pos)),
            Self::TransferBegan { to } => (18, id(to), 0),
            Self::TransferDone { to } => (19, id(to), 0),
            Self::TransferFailed { to } => (20, id(to), 0),
            Self::ReadRefused { term, leader } => (21, optional_id(leader), term.into()),
            Self::Refused { why } => (22, why as u64, 0),
            Self::DiskFailed => (23, 0, 0),
            Self::DiskRecovered => (24, 0, 0),
        };
        sink(tag << 56 ^ a);
        sink(b);
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_note_fits_in_32_bytes() {
        assert!(size_of::<super::Note>() <= 32, "{}", size_of::<super::Note>());
    }
}
