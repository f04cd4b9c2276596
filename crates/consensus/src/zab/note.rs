//! Trace notes emitted by a member. The page builds its log and state diagrams from them.

use ha_lab_sim::{MachineId, StableHash};
use serde::Serialize;

use super::election::LookingReason;
use super::io::Refusal;
use super::members::Members;
use super::zxid::Zxid;

/// How a leader synchronises a follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum SyncMode {
    /// The follower's log is a prefix of the leader's, so the missing transactions are sent.
    Diff = 1,
    /// The follower has extra transactions, which it discards first.
    Trunc = 2,
    /// The follower is too far behind, or diverged from the leader's history in an older epoch.
    Snap = 3,
}

/// Why a leader dropped a follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum DropReason {
    /// The connection closed: the follower crashed or stopped following.
    Closed = 1,
    /// The follower was silent for `syncLimit` ticks (`initLimit` before it was synchronised).
    Silent = 2,
    /// The follower left a proposal unacknowledged for `syncLimit` ticks.
    Slow = 3,
    /// The follower's history is newer than the leader's.
    Ahead = 4,
}

/// How a member found its leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum LeaderDiscovery {
    /// A quorum shared its vote.
    Voted = 0,
    /// The member joined an ensemble that already had a leader.
    Joined = 1,
    /// The old leader was removed and designated this one.
    Designated = 2,
}

/// A trace note from a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Note {
    /// The member started an election.
    Looking {
        /// The election round.
        round: u32,
        /// The reason.
        why: LookingReason,
    },
    /// The member changed its vote, or voted for itself in a new round.
    Voted {
        /// The candidate.
        leader: MachineId,
        /// The candidate's last zxid.
        zxid: Zxid,
        /// The epoch of the candidate's history.
        peer_epoch: u32,
    },
    /// The member finished its election.
    Elected {
        /// The elected leader, possibly this member.
        leader: MachineId,
        /// The election round.
        round: u32,
        /// How the leader was found.
        how: LeaderDiscovery,
    },
    /// The leader proposed a new epoch.
    EpochProposed {
        /// The new epoch, greater than any accepted epoch in a quorum.
        epoch: u32,
    },
    /// The member persisted a new accepted epoch.
    EpochAccepted {
        /// The epoch.
        epoch: u32,
    },
    /// The leader started synchronising a follower.
    Synchronising {
        /// The follower.
        follower: MachineId,
        /// The synchronisation mode.
        mode: SyncMode,
        /// The follower's last zxid.
        from: Zxid,
    },
    /// The follower discarded transactions that its leader does not have.
    Truncated {
        /// The last remaining zxid.
        to: Zxid,
        /// The number of discarded transactions.
        dropped: u32,
    },
    /// The member started serving, as the established leader or as its follower.
    Established {
        /// The leader's epoch.
        epoch: u32,
        /// Whether this member is the leader.
        leading: bool,
        /// The last transaction of the history that is now committed.
        upto: Zxid,
    },
    /// Transactions were delivered.
    Delivered {
        /// The last delivered zxid.
        upto: Zxid,
    },
    /// The member is writing a snapshot of the delivered state.
    SnapshotTaken {
        /// The last zxid in the snapshot.
        upto: Zxid,
    },
    /// The leader stepped down.
    SteppedDown {
        /// The leader's epoch, or 0 if it had none yet.
        epoch: u32,
        /// The reason.
        why: LookingReason,
    },
    /// The member stopped following.
    LostLeader {
        /// The former leader.
        leader: MachineId,
        /// The reason.
        why: LookingReason,
    },
    /// The leader dropped a follower.
    FollowerDropped {
        /// The follower.
        follower: MachineId,
        /// The reason.
        why: DropReason,
    },
    /// The leader dropped a forwarded request: it was busy, not serving or out of zxids.
    RequestDropped {
        /// The follower that forwarded the request.
        follower: MachineId,
    },
    /// The member exited after a disk failure and waits for a restart.
    Halted,
    /// A reconfiguration was committed.
    Reconfigured {
        /// The new voting members.
        members: Members,
    },
    /// The leader refused a reconfiguration.
    ReconfigRefused {
        /// The reason.
        why: Refusal,
    },
}

impl Note {
    /// Whether the note is a key event rather than low-level detail.
    pub fn is_key_event(&self) -> bool {
        !matches!(
            self,
            Self::Voted { .. } | Self::Delivered { .. } | Self::SnapshotTaken { .. } | Self::RequestDropped { .. }
        )
    }
}

impl StableHash for Note {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        let id = |machine: MachineId| u64::from(machine.number());
        let (tag, a, b): (u64, u64, u64) = match *self {
            Self::Looking { round, why } => (1, why as u64, round.into()),
            Self::Voted { leader, zxid, peer_epoch } => (2, id(leader) | u64::from(peer_epoch) << 8, zxid.word()),
            Self::Elected { leader, round, how } => (3, id(leader) | (how as u64) << 8, round.into()),
            Self::EpochProposed { epoch } => (4, 0, epoch.into()),
            Self::EpochAccepted { epoch } => (5, 0, epoch.into()),
            Self::Synchronising { follower, mode, from } => (6, id(follower) | (mode as u64) << 8, from.word()),
            Self::Truncated { to, dropped } => (7, dropped.into(), to.word()),
            Self::Established { epoch, leading, upto } => (8, u64::from(epoch) | u64::from(leading) << 32, upto.word()),
            Self::Delivered { upto } => (9, 0, upto.word()),
            Self::SteppedDown { epoch, why } => (10, why as u64, epoch.into()),
            Self::LostLeader { leader, why } => (11, id(leader) | (why as u64) << 8, 0),
            Self::FollowerDropped { follower, why } => (12, id(follower) | (why as u64) << 8, 0),
            Self::RequestDropped { follower } => (13, id(follower), 0),
            Self::Halted => (14, 0, 0),
            Self::Reconfigured { members } => (15, members.bits().into(), 0),
            Self::ReconfigRefused { why } => (16, why as u64, 0),
            Self::SnapshotTaken { upto } => (17, 0, upto.word()),
        };
        sink(tag << 56 ^ a);
        sink(b);
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_note_stays_within_its_size_limit() {
        assert!(size_of::<super::Note>() <= 32, "{} bytes", size_of::<super::Note>());
    }
}
