//! What the ensembles' messages are about, and the decisions that their notes record. No match has a wildcard.

use super::manager::{Cmd, Ensemble, briefs, raft, registry, zab};
use crate::ha::decision::{Decision as D, Role};
use crate::ha::families::{OwnMessage, OwnNote};
use crate::ha::message::Brief;
use crate::ha::topic::{Purpose, Topic, answers, says, vote};

impl OwnMessage for raft::Message<Cmd> {
    fn brief(&self) -> Brief {
        briefs::raft_brief(self)
    }

    fn topic(&self) -> Purpose {
        use raft::Message as M;
        match self {
            M::RequestVote { pre, .. } => says(vote(*pre)),
            M::Vote { pre, .. } => answers(vote(*pre)),
            M::Append { .. } | M::InstallSnapshot { .. } => says(Topic::Copy),
            M::Appended { .. } => answers(Topic::Copy),
            M::AppendRefused { .. } => answers(Topic::Rejection),
            M::Heartbeat { .. } => says(Topic::LeaderHeartbeat),
            M::HeartbeatReply { .. } => answers(Topic::LeaderHeartbeat),
            M::TimeoutNow { .. } => says(Topic::Handover),
            M::ReadIndex { .. } => says(Topic::Serving),
            M::ReadIndexReply { .. } => answers(Topic::Serving),
            M::Hello { .. } => says(Topic::Internal),
            M::Propose { .. } => says(Topic::Forward),
        }
    }
}

impl OwnMessage for zab::Message<Ensemble> {
    fn brief(&self) -> Brief {
        briefs::zab_brief(self)
    }

    fn topic(&self) -> Purpose {
        use zab::Message as M;
        match self {
            M::Notification(_) => says(Topic::Vote),
            M::FollowerInfo { .. } => says(Topic::Join),
            // A real leader isn't listening yet, so the connection is refused.
            M::Refused => says(Topic::Internal),
            M::LeaderInfo { .. } => says(Topic::NewEpoch),
            M::AckEpoch { .. } => answers(Topic::NewEpoch),
            M::Diff { .. } | M::Trunc { .. } | M::Snap { .. } => says(Topic::Catchup),
            M::NewLeader { .. } => says(Topic::NewLeader),
            M::Ack(zxid) if zxid.counter() == 0 => answers(Topic::NewLeader),
            M::Ack(_) => answers(Topic::Copy),
            M::History(_) | M::Propose(_) => says(Topic::Copy),
            M::UpToDate => says(Topic::News),
            M::Designate(_) => says(Topic::Handover),
            M::Ping => says(Topic::LeaderHeartbeat),
            M::Pong(_) => answers(Topic::LeaderHeartbeat),
            M::Request(_) => says(Topic::Forward),
            M::Commit(_) | M::SyncRequest(_) => says(Topic::Serving),
            M::SyncReply(_) => answers(Topic::Serving),
        }
    }
}

impl OwnMessage for registry::Message {
    fn brief(&self) -> Brief {
        briefs::registry_brief(self)
    }

    fn topic(&self) -> Purpose {
        use registry::Message as M;
        match self {
            M::KeepAlive { .. } => says(Topic::KeepAlive),
            M::Kept { .. } | M::Gone { .. } => answers(Topic::KeepAlive),
            M::Order { order, .. } => says(Topic::of_order(*order)),
            M::Ordered { .. } => answers(Topic::Order),
            M::Watch { .. } | M::Map(_) => says(Topic::Watch),
            M::Fired { .. } => says(Topic::WatchEvent),
            M::Look { .. } | M::Found { .. } | M::NodeFired { .. } | M::Unavailable | M::TooNew => says(Topic::News),
            M::ForwardOrder { .. } | M::ForwardKeepAlive { .. } | M::ForwardKept { .. } => says(Topic::Routine),
        }
    }
}

impl OwnNote for raft::Note {
    fn is_key(&self) -> bool {
        self.is_key_event()
    }

    /// A member reports the changes of its role, with what it knew before the step.
    fn decision(&self) -> Option<D> {
        use raft::Note as N;
        match *self {
            N::VoteRefused { candidate, why, .. } => Some(D::RefusesVote { candidate, why }),
            N::BecameFollower { .. }
            | N::BecamePreCandidate { .. }
            | N::BecameCandidate { .. }
            | N::BecameLeader { .. }
            | N::SteppedDown { .. }
            | N::VoteGranted { .. }
            | N::CommittedTo { .. }
            | N::ConflictRepaired { .. }
            | N::MembersAppended { .. }
            | N::MembersCommitted { .. }
            | N::MembersUndone { .. }
            | N::CatchingUp { .. }
            | N::CatchUpFailed { .. }
            | N::SnapshotTaken { .. }
            | N::SnapshotSent { .. }
            | N::SnapshotInstalled { .. }
            | N::TransferBegan { .. }
            | N::TransferDone { .. }
            | N::TransferFailed { .. }
            | N::ReadRefused { .. }
            | N::Refused { .. }
            | N::DiskFailed
            | N::DiskRecovered => None,
        }
    }
}

impl OwnNote for zab::Note {
    fn is_key(&self) -> bool {
        self.is_key_event()
    }

    fn decision(&self) -> Option<D> {
        use zab::Note as N;
        match *self {
            N::Looking { .. } => Some(D::Implied(Role::Asks)),
            N::Voted { .. }
            | N::Elected { .. }
            | N::EpochProposed { .. }
            | N::EpochAccepted { .. }
            | N::Synchronising { .. }
            | N::Truncated { .. }
            | N::Established { .. }
            | N::Delivered { .. }
            | N::SnapshotTaken { .. }
            | N::SteppedDown { .. }
            | N::LostLeader { .. }
            | N::FollowerDropped { .. }
            | N::RequestDropped { .. }
            | N::Halted
            | N::Reconfigured { .. }
            | N::ReconfigRefused { .. } => None,
        }
    }
}

impl OwnNote for registry::Note {
    fn decision(&self) -> Option<D> {
        use registry::Note as N;
        match *self {
            N::Vacant { shard, .. } => Some(D::Vacates { shard }),
            N::Registered { .. }
            | N::Expired { .. }
            | N::Revoked { .. }
            | N::Spared { .. }
            | N::Assigned { .. }
            | N::Emptied { .. }
            | N::Lost { .. }
            | N::LossAccepted { .. }
            | N::HandedOver { .. }
            | N::Recorded { .. }
            | N::Placed { .. }
            | N::Moving { .. }
            | N::Draining { .. }
            | N::Drained { .. }
            | N::Ready { .. }
            | N::WatchFired { .. }
            | N::SessionMoved { .. }
            | N::TooNew { .. }
            | N::LeaseLost { .. }
            | N::Znode { .. }
            | N::Waits { .. }
            | N::NodeFired { .. }
            | N::Coordinates { .. }
            | N::RenewalFailed { .. }
            | N::Queued { .. }
            | N::RegistrationTimedOut { .. } => None,
        }
    }
}
