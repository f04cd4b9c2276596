//! The decisions of processes, and their reasons. A sequence figure and the causal chain of an event follow these back.
//!
//! They are not part of the trace: a process [reports](Explain) them, and only a replay for those collects them. A note that
//! says it all needs no report, because [`Note::decision`](crate::ha::note::Note::decision) converts it.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

mod of_note;

use ha_lab_sim::{MachineId, Micros, Outbox};

use crate::ha::Ha;
use crate::ha::ingress::VrrpMismatch;
use crate::ha::kubernetes::ProbeKind;
use crate::ha::manager::{raft, zab};
use crate::ha::note::{Deferral, Outcome, StepDown};
use crate::ha::product::Hold;
use crate::ha::sentinel::Abort;
use crate::ha::service::Failure;
use crate::ha::topic::Topic;

/// The part that a decision plays in a failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// It finds that another machine has failed.
    Suspects,
    /// It finds that enough others agree.
    Agrees,
    Asks,
    Grants,
    Refuses,
    /// It may take over, or is a step closer to that.
    Wins,
    /// An attempt to take over has failed.
    Loses,
    /// It doesn't go on, as things are.
    Waits,
    TakesOver,
    StepsDown,
    /// It uses the new master from now on.
    Redirects,
    /// It decides what becomes of requests.
    Serves,
}

/// What a process has decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    /// A step that needs no words, because its messages show it.
    Implied(Role),

    MissesHeartbeat,
    /// No master has been heard since the start, a step-down or a vote.
    MissesMaster,
    ElectionTimeout,
    /// A Zab follower has heard nothing from its leader.
    MissesLeader,
    LosesConnection {
        peer: MachineId,
    },
    SubjectivelyDown {
        master: MachineId,
    },
    /// The checks of an external monitor have failed.
    MonitorMisses {
        master: MachineId,
    },
    /// The lease of a shard's owner has had no renewal.
    ExpiresLease {
        worker: u8,
    },
    /// A candidate's poll finds that the lease has expired, or that its holder has released it.
    FindsLeaseFree {
        is_released: bool,
    },
    MarksDown {
        node: MachineId,
    },
    ObjectivelyDown {
        agree: u8,
        quorum: u8,
    },

    /// It asks for votes that bind the voters.
    Campaigns {
        epoch: u32,
    },
    /// A leader takes no more writes, and is about to tell its successor to campaign. The real product steps down here.
    Resigns,
    RefusesVote {
        candidate: MachineId,
        why: raft::Refusal,
    },
    /// It doesn't take entries from a node that it doesn't follow.
    IgnoresCopy {
        is_master: bool,
    },
    DropsAdvert(VrrpMismatch),
    /// It gets entries from a former master, to which the real product no longer has a connection.
    HasDisconnected {
        master: MachineId,
    },
    /// A Zab member adopts a better vote.
    ChangesVote {
        old: zab::Vote,
        new: zab::Vote,
    },
    /// The fencing device has got the order to power a node off.
    AcceptsFencing {
        target: MachineId,
    },
    /// The manager has stored a shard's new owner.
    Assigns {
        to: MachineId,
        token: u32,
    },
    /// The manager has stored that a shard has no owner.
    Vacates {
        shard: u8,
    },

    /// A Zab leader has no epoch yet.
    Wins {
        epoch: Option<u32>,
        votes: u8,
        voters: u8,
    },
    LeadsFailover {
        votes: u8,
        voters: u8,
    },
    MonitorPromotes {
        node: MachineId,
    },
    OperatorChooses {
        node: MachineId,
    },
    /// Of two masters, it is the one that keeps the role.
    HasPriority,
    Fences,
    OutwaitsLease,
    /// A cold standby has started its service.
    StartsUp,
    /// The new master has applied the writes that it had received.
    Replays,
    /// The new master discards writes that it has received, but not applied.
    DiscardsUnapplied {
        writes: u32,
    },

    Loses {
        epoch: u32,
        is_pre_vote: bool,
        votes: u8,
        needed: u8,
    },
    /// It would have decided alone, but knows of a better candidate.
    Yields,
    Aborts(Abort),
    Holds(Hold),
    Lags {
        behind: u32,
    },

    TooFewAgree {
        agree: u8,
        quorum: u8,
    },
    LacksVotes {
        votes: u8,
        needed: u8,
    },
    FindsNoSuccessor,
    Defers(Deferral),
    /// A Sentinel starts no failover for this long.
    Pauses {
        for_us: Micros,
    },
    Tilts,
    FailsToFence,
    WaitsForAll,
    /// A master that can't renew its lease stays, because every standby answers.
    EntersFailsafe,
    /// An agent keeps the leader lock while it restarts its database.
    KeepsLock,

    TakesOver {
        epoch: u32,
    },
    TakesVip(VipReason),
    /// `newer` is the epoch that has made it step down, if one has.
    StepsDown {
        why: StepDown,
        epoch: u32,
        newer: Option<u32>,
    },
    LeavesVip,
    LowersPriority {
        priority: u8,
    },

    Routes {
        to: MachineId,
    },
    Follows {
        master: MachineId,
    },

    /// The write of `x` with this number is in the log.
    Appends(u8),
    Commits(u8),
    RejectsOldEpoch {
        epoch: u32,
        newest: u32,
    },
    DropsEntries,
    Overwrites,
    LacksStandbys,
    StopsWaitingForStandbys,
    /// This standby has left the in-sync set, so writes no longer wait for it.
    Excludes {
        standby: MachineId,
    },
    OpensBreaker {
        failed: u8,
        calls: u8,
    },
    BecomesReadOnly,
    EjectsCache {
        node: MachineId,
    },
    /// A kubelet stops a container whose probe has failed this often.
    KillsContainer {
        pod: MachineId,
        probe: ProbeKind,
        failures: u16,
    },
    RejectsCall(Failure),
    EndsRequest(Outcome),
}

/// Why keepalived takes the virtual IP.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VipReason {
    Silence,
    /// The master has advertised priority 0.
    Resigned,
    Preempts {
        own: u8,
        other: u8,
    },
}

impl Decision {
    pub fn role(self) -> Role {
        use Decision as D;
        match self {
            D::Implied(role) => role,
            D::MissesHeartbeat
            | D::MissesMaster
            | D::ElectionTimeout
            | D::MissesLeader
            | D::LosesConnection { .. }
            | D::SubjectivelyDown { .. }
            | D::MonitorMisses { .. }
            | D::ExpiresLease { .. }
            | D::FindsLeaseFree { .. }
            | D::MarksDown { .. } => Role::Suspects,
            D::ObjectivelyDown { .. } => Role::Agrees,
            D::Campaigns { .. } | D::Resigns => Role::Asks,
            D::RefusesVote { .. } | D::IgnoresCopy { .. } | D::HasDisconnected { .. } | D::DropsAdvert(_) => {
                Role::Refuses
            }
            D::ChangesVote { .. } | D::AcceptsFencing { .. } | D::Assigns { .. } | D::Vacates { .. } => Role::Grants,
            D::Wins { .. }
            | D::LeadsFailover { .. }
            | D::MonitorPromotes { .. }
            | D::OperatorChooses { .. }
            | D::HasPriority
            | D::Fences
            | D::OutwaitsLease
            | D::StartsUp
            | D::Replays
            | D::DiscardsUnapplied { .. } => Role::Wins,
            D::Loses { .. } | D::Yields | D::Aborts(_) => Role::Loses,
            D::Holds(_)
            | D::Lags { .. }
            | D::TooFewAgree { .. }
            | D::LacksVotes { .. }
            | D::FindsNoSuccessor
            | D::Defers(_)
            | D::Pauses { .. }
            | D::Tilts
            | D::FailsToFence
            | D::EntersFailsafe
            | D::KeepsLock
            | D::WaitsForAll => Role::Waits,
            D::TakesOver { .. } | D::TakesVip(_) => Role::TakesOver,
            D::StepsDown { .. } | D::LeavesVip | D::LowersPriority { .. } => Role::StepsDown,
            D::Routes { .. } | D::Follows { .. } => Role::Redirects,
            D::Appends(_)
            | D::Commits(_)
            | D::RejectsOldEpoch { .. }
            | D::DropsEntries
            | D::Overwrites
            | D::LacksStandbys
            | D::StopsWaitingForStandbys
            | D::Excludes { .. }
            | D::KillsContainer { .. }
            | D::OpensBreaker { .. }
            | D::BecomesReadOnly
            | D::EjectsCache { .. }
            | D::RejectsCall(_)
            | D::EndsRequest(_) => Role::Serves,
        }
    }

    /// Whether it needs no words of its own, because a message shows it.
    pub fn is_implied(self) -> bool {
        use Decision as D;
        matches!(
            self,
            D::Implied(_)
                | D::Campaigns { .. }
                | D::RefusesVote { .. }
                | D::AcceptsFencing { .. }
                | D::Assigns { .. }
                | D::Vacates { .. }
        )
    }

    /// Whether the real product takes it in a monitor that isn't a machine here.
    pub fn is_monitors(self) -> bool {
        matches!(
            self,
            Self::MonitorMisses { .. }
                | Self::MonitorPromotes { .. }
                | Self::Defers(_)
                | Self::Holds(Hold::DeadReplica(_))
        )
    }
}

/// One reason for a decision. A process knows no message IDs, so it names a peer and a topic, and the replay finds the messages.
/// To its clients, a manager's servers are one peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reason {
    /// The message or the command that this step handles.
    Input,
    /// The timer that has just run out.
    Timer,
    /// A time that the process has measured itself, up to now.
    Waited(Micros),
    /// The last message from this peer that isn't an answer.
    Told(MachineId, Topic),
    /// The last answer from this peer, which the decision has counted. It has this epoch, if one is given.
    Answer(MachineId, Topic, Option<u32>),
    /// The last request to this peer, whether or not it was answered.
    Asked(MachineId, Topic),
    /// The first request to this peer since its last answer.
    Unanswered(MachineId, Topic),
    /// Nothing has come from this peer since its last message on this topic. That has this epoch, if one is given.
    Silence(MachineId, Topic, Option<u32>),
    /// The process's own last decision in this role.
    Own(Role),
    /// A decision that the process has learned of through this peer.
    Learned(MachineId, Decision),
}

/// What a process reports.
#[derive(Clone, Debug)]
pub struct Explanation {
    pub decision: Decision,
    pub reasons: Vec<Reason>,
    /// Whether it replaces what the step's latest note says.
    pub is_of_note: bool,
}

/// Reports decisions. The closures run only in a replay that collects them.
pub(in crate::ha) trait Explain {
    /// Reports a decision that no note has.
    fn decides(&mut self, explain: impl FnOnce() -> (Decision, Vec<Reason>));

    /// Reports the decision behind the latest note.
    fn means(&mut self, explain: impl FnOnce() -> (Decision, Vec<Reason>));
}

impl Explain for Outbox<Ha> {
    fn decides(&mut self, explain: impl FnOnce() -> (Decision, Vec<Reason>)) {
        if self.wants_reports() {
            report(self, explain(), false);
        }
    }

    fn means(&mut self, explain: impl FnOnce() -> (Decision, Vec<Reason>)) {
        if self.wants_reports() {
            report(self, explain(), true);
        }
    }
}

#[cold]
fn report(out: &mut Outbox<Ha>, (decision, reasons): (Decision, Vec<Reason>), is_of_note: bool) {
    out.report(Explanation { decision, reasons, is_of_note });
}
