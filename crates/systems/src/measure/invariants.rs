//! Checks the safety invariants of consensus and of the manager during a run.
//!
//! - *Election safety*: at most one leader in a term or epoch (Ongaro §3.2; Junqueira et al. 2011).
//! - *One owner*: at most one worker is ever master of a shard under one token.
//! - *Nothing lost*: no acknowledged write is missing from the surviving log. This holds for ensembles that store the
//!   data, and for clusters that replicate synchronously and enforce fencing tokens and leases.
//! - *State machine safety*: what two members have applied at one index is the same ([`audit`]).
//!
//! These invariants depend on [`Assumption`]s: disks keep synced data, clocks run at the same rate, timers don't fire early, and
//! nobody accepts data loss. If an action broke an assumption before an invariant was violated, both are reported and the run
//! continues. Otherwise the violation is a bug in the lab.

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::{Event, Fault, MachineId, SimTime, World};

use super::{MetricsRecorder, limits};
use crate::ha::config::ReplicationMode;
use crate::ha::manager::Member;
use crate::ha::manager::registry::Note as RegistryNote;
use crate::ha::message::Command;
use crate::ha::note::Note;
use crate::ha::shape::Decider;
use crate::ha::{Config, Ha, Node, Part};

/// A violated invariant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Invariant {
    /// Two leaders in one term or epoch.
    OneLeader {
        /// The term or epoch.
        epoch: u32,
        /// The first leader.
        first: MachineId,
        /// The second leader.
        second: MachineId,
    },
    /// Two masters of one shard under one token.
    OneOwner {
        /// The shard, by index.
        shard: u8,
        /// The token.
        token: u32,
        /// The first master.
        first: MachineId,
        /// The second master.
        second: MachineId,
    },
    /// Acknowledged writes are missing from the surviving log.
    NothingLost {
        /// The number of lost writes.
        writes: u64,
    },
    /// Two members have applied different entries, or reached different states.
    SameState {
        /// One member.
        first: MachineId,
        /// The other member.
        second: MachineId,
        /// The log index up to which they were compared.
        index: u32,
    },
    /// The user's program has stopped with an error on this node.
    ScriptRuns(MachineId),
}

/// An assumption of the invariants that was broken.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Assumption {
    /// Disks keep synced data, but this machine's was wiped.
    DiskKeeps(MachineId),
    /// Clocks run at the same rate, but this machine's drifts or has jumped.
    ClockRuns(MachineId),
    /// Nobody accepts data loss, but an operator has done so for this shard.
    NothingGivenUp(u8),
    /// Timers run their full time, but one of this machine's was fired early.
    TimerRuns(MachineId),
}

/// A violation of an invariant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Violation {
    /// When the violation was found.
    pub at: SimTime,
    /// The violated invariant.
    pub invariant: Invariant,
    /// The assumption that an action broke earlier. `None` means a bug in the lab.
    pub because: Option<Assumption>,
}

/// The invariant checker. It is fed by the trace, and is cheap to clone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvariantChecker {
    parts: Rc<[Part]>,
    /// Whether the data nodes are the ensemble.
    is_ensemble: bool,
    /// Whether every acknowledged write is on all nodes that may become master.
    keeps_writes: bool,
    /// Recent leaders, newest last, with shard and epoch. An ensemble's leaders have no shard.
    leaders: VecDeque<(Option<u8>, u32, MachineId)>,
    lost: u64,
    /// Bit *s*: the operator has accepted that shard *s* has lost data.
    loss_accepted: u8,
    assumption: Option<Assumption>,
    violation: Option<Violation>,
}

impl InvariantChecker {
    /// Creates the checker for this system's invariants.
    pub fn new(config: &Config) -> Self {
        let is_ensemble = config.shape().decider == Decider::Members;
        let in_sync = config.nodes.replication.mode == ReplicationMode::Sync && config.nodes.fencing.epochs;
        let keeps_writes =
            is_ensemble && config.nodes.replication.mode != ReplicationMode::Async || in_sync && config.checks_claims();
        Self {
            parts: config.layout.parts().into_iter().map(|(_, part)| part).collect(),
            is_ensemble,
            keeps_writes,
            leaders: VecDeque::new(),
            lost: 0,
            loss_accepted: 0,
            assumption: None,
            violation: None,
        }
    }

    /// Returns the first violation.
    pub fn violation(&self) -> Option<Violation> {
        self.violation
    }

    /// Checks an event that the metrics recorder has already processed.
    pub fn event(&mut self, at: SimTime, event: &Event<Ha>, recorder: &MetricsRecorder) {
        match *event {
            Event::Fault { fault: Fault::Command(_, Command::ForceNewCluster), .. } => self.loss_accepted |= 1,
            Event::Fault { fault, .. } => self.assumption = self.assumption.or(broken_by(&fault)),
            Event::Note { note: Note::Registry(RegistryNote::LossAccepted { shard, .. }), .. } => {
                self.loss_accepted |= 1 << shard;
            }
            Event::Note { machine, note: Note::Script(crate::ha::script::Note::Failed { .. }), .. } => {
                self.violation.get_or_insert(Violation {
                    at,
                    invariant: Invariant::ScriptRuns(machine),
                    because: None,
                });
            }
            Event::Note { machine, lane, note: Note::BecameMaster { epoch, .. } } => {
                let shard = match self.parts.get(machine.index()) {
                    Some(Part::Member(_)) => None,
                    _ if self.is_ensemble => None,
                    _ => Some(lane),
                };
                self.record_leader(at, shard, epoch, machine);
                let lost = recorder.lost();
                if self.keeps_writes && lost > self.lost {
                    let invariant = Invariant::NothingLost { writes: lost - self.lost };
                    // Accepted data loss explains the violation, whatever happened before.
                    let loss_accepted = self.loss_accepted >> lane & 1 == 1;
                    let because = if loss_accepted { Some(Assumption::NothingGivenUp(lane)) } else { self.assumption };
                    self.violation.get_or_insert(Violation { at, invariant, because });
                }
                self.lost = lost;
            }
            _ => {}
        }
    }

    /// Compares the members' applied states. Occasional checks are enough, because a divergence persists.
    pub fn audit(&mut self, at: SimTime, world: &World<Ha>) {
        if self.violation.is_none()
            && world.config().ensemble().is_some()
            && let Some(invariant) = super::families::audit_members(world)
        {
            self.record_violation(at, invariant);
        }
    }

    fn record_leader(&mut self, at: SimTime, shard: Option<u8>, epoch: u32, leader: MachineId) {
        let other = self.leaders.iter().find(|(known_shard, known_epoch, first)| {
            (*known_shard, *known_epoch) == (shard, epoch) && *first != leader
        });
        match (other, shard) {
            (Some((_, _, first)), None) => {
                let first = *first;
                self.record_violation(at, Invariant::OneLeader { epoch, first, second: leader });
            }
            (Some((_, _, first)), Some(shard)) => {
                let first = *first;
                self.record_violation(at, Invariant::OneOwner { shard, token: epoch, first, second: leader });
            }
            (None, _) => {
                if self.leaders.len() == limits::REIGNS {
                    self.leaders.pop_front();
                }
                self.leaders.push_back((shard, epoch, leader));
            }
        }
    }

    fn record_violation(&mut self, at: SimTime, invariant: Invariant) {
        self.violation.get_or_insert(Violation { at, invariant, because: self.assumption });
    }
}

/// Returns the assumption that a fault breaks.
fn broken_by(fault: &Fault<Ha>) -> Option<Assumption> {
    match *fault {
        Fault::WipeDisk(machine) => Some(Assumption::DiskKeeps(machine)),
        Fault::Command(machine, Command::FireTimer(_)) => Some(Assumption::TimerRuns(machine)),
        Fault::ClockJump(machine, _) => Some(Assumption::ClockRuns(machine)),
        Fault::ClockRate(machine, ppb) if ppb != 0 => Some(Assumption::ClockRuns(machine)),
        _ => None,
    }
}

/// Finds two members that differ in their newest common applied entries, or have different states at the same index.
pub fn audit(world: &World<Ha>) -> Option<Invariant> {
    let members: Vec<(MachineId, &Member)> = world
        .machines()
        .filter_map(|(id, machine)| Some((id, machine.process().and_then(Node::member)?)))
        .filter(|(_, member)| !member.is_outside())
        .collect();
    for (position, (second, b)) in members.iter().enumerate() {
        for (first, a) in &members[..position] {
            let index = a.committed().min(b.committed());
            // Entries that either member has compacted can't be compared.
            let differs = |at: u32| {
                let positions = a.log().pos(at).zip(b.log().pos(at)).is_some_and(|(left, right)| left != right);
                positions || a.log().get(at).zip(b.log().get(at)).is_some_and(|(left, right)| left != right)
            };
            let same_index = a.committed() == b.committed();
            let oldest = index.saturating_sub(limits::AUDITED).max(1);
            if (oldest..=index).rev().any(differs) || same_index && a.applied() != b.applied() {
                return Some(Invariant::SameState { first: *first, second: *second, index });
            }
        }
    }
    None
}
