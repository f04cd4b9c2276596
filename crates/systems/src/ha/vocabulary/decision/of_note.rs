//! The decision that each note records.
//!
//! These matches have no wildcard, so that a new note doesn't compile until it is given a decision, or is listed as none.

use super::Decision as D;
use crate::ha::note::{AgentNote, LagNote, Note};
use crate::ha::sentinel;

impl Note {
    /// Returns the decision that the note records, unless that is none, or takes a report from its process.
    pub fn decision(&self) -> Option<D> {
        Some(match *self {
            Self::BecameMaster { epoch, .. } => D::TakesOver { epoch },
            Self::SteppedDown { epoch, why } => D::StepsDown { why, epoch, newer: None },
            Self::Routed { to, .. } => D::Routes { to },
            Self::Follows { master, .. } => D::Follows { master },
            Self::Health { node, up: false } | Self::Ejected { node, .. } => D::MarksDown { node },
            Self::WaitsForAll => D::WaitsForAll,
            Self::Failsafe { .. } => D::EntersFailsafe,
            Self::Held(hold) => D::Holds(hold),
            Self::Logged { id, .. } => D::Appends(id.own()?.number),
            Self::Acknowledged { id, .. } => D::Commits(id.own()?.number),
            Self::StaleRefused { epoch, newest, .. } => D::RejectsOldEpoch { epoch, newest },
            Self::Rewound { .. } => D::DropsEntries,
            Self::Overwritten { .. } => D::Overwrites,
            Self::ShortOfStandbys { on: true } => D::LacksStandbys,
            Self::Degraded { on: true, .. } => D::StopsWaitingForStandbys,
            Self::Finished { outcome, .. } => D::EndsRequest(outcome),
            Self::Lag(LagNote::Discarded { writes }) => D::DiscardsUnapplied { writes },
            Self::Agent(note) => return of_agent(note),
            Self::Sentinel(note) => return of_sentinel(note),
            crate::own_note!() => return self.own().decision(),
            // No figure follows the reasons of the first.
            // The processes report the others, because the note is the same for different decisions, or lacks the reasons.
            Self::Script(_)
            | Self::Suspected { .. }
            | Self::NoMaster { .. }
            | Self::MasterStopped { .. }
            | Self::Canvassing { .. }
            | Self::Voted { .. }
            | Self::Decided { .. }
            | Self::CanvassFailed { .. }
            | Self::FailoverDeferred { .. }
            | Self::OperatorCalled { .. }
            | Self::OperatorActs { .. }
            | Self::FenceFailed { .. }
            | Self::Fenced { .. }
            // These decide neither a role nor the fate of a request.
            | Self::Issued { .. }
            | Self::Tries { .. }
            | Self::Health { up: true, .. }
            | Self::Trusted { .. }
            | Self::FenceOrdered { .. }
            | Self::Promoting { .. }
            | Self::InSyncSet { .. }
            | Self::Degraded { on: false, .. }
            | Self::ShortOfStandbys { on: false }
            | Self::Group(_)
            | Self::Lag(_)
            | Self::Copying { .. }
            | Self::Copied { .. }
            | Self::CaughtUp { .. }
            | Self::DiskFailed
            | Self::Reserved { .. }
            | Self::Mounted { .. }
            | Self::Unreadable { .. }
            | Self::Poisoned { .. }
            | Self::BackedUp { .. }
            | Self::Restoring { .. }
            | Self::SwitchoverBegan { .. }
            | Self::SwitchoverFailed { .. }
            | Self::TurnedGray { .. }
            | Self::Recovered
            | Self::Repeated { .. }
            | Self::Outside
            | Self::Reinstated { .. }
            | Self::Draining { .. }
            | Self::Drained { .. }
            | Self::Ready { .. }
            | Self::NobodyIn
            | Self::Panics { .. }
            | Self::RetriesStopped { .. }
            | Self::QueueFull { .. }
            | Self::QueueEased { .. }
            | Self::Produced { .. }
            | Self::ShuttingDown
            | Self::LimitReached(_) => return None,
        })
    }
}

fn of_agent(note: AgentNote) -> Option<D> {
    use AgentNote as N;
    match note {
        N::Lagging { behind, .. } => Some(D::Lags { behind }),
        N::Crashed
        | N::Restarting { .. }
        | N::Started
        | N::ReleasesLock
        | N::RestartOrdered { .. }
        | N::Exited
        | N::Resumed => None,
    }
}

fn of_sentinel(note: sentinel::Note) -> Option<D> {
    use sentinel::Note as N;
    match note {
        N::Tilt { on: true } => Some(D::Tilts),
        N::ObjectivelyDown { .. }
        | N::TriesFailover { .. }
        | N::Waits { .. }
        | N::Elected { .. }
        | N::Selected { .. }
        | N::Aborted { .. }
        | N::Promoted { .. }
        | N::MadeReplica { .. }
        | N::Switched { .. }
        | N::Tilt { on: false }
        | N::Saved { .. }
        | N::Loaded { .. }
        | N::StopCancelled => None,
    }
}
