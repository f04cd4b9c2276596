//! One outage of the service: its cause, and what ended it.

use super::faults::FaultRef;
use super::phases::Phases;
use super::promotions::Promotion;
use crate::sim::{MachineId, Micros, SimTime};

/// What an outage came from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Cause {
    /// Something broke.
    Fault,
    /// A change of master that somebody asked for.
    Planned,
    /// More load than the system can carry.
    Overload,
    /// A master that was well was taken for dead and replaced.
    FalseAlarm,
    /// Nothing that the trace tells.
    Unknown,
}

/// What ended an outage. Their lengths have nothing to do with each other, so no mean is taken over two of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Remedy {
    /// Another node took over without a plan.
    Failover,
    /// A change that somebody had asked for was over.
    Planned,
    /// What was broken or overloaded was well again: nobody took over, or only the old master itself.
    Repair,
}

impl Remedy {
    /// All of them, in order.
    pub const ALL: [Self; 3] = [Self::Failover, Self::Planned, Self::Repair];

    pub(super) fn of(cause: Cause, promotion: Option<&Promotion>) -> Self {
        match promotion {
            _ if cause == Cause::Planned => Self::Planned,
            Some(promotion) if promotion.from != Some(promotion.to) => Self::Failover,
            _ => Self::Repair,
        }
    }
}

/// One outage of the service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Incident {
    /// Which shard was down; 0 where there is one.
    pub shard: u8,
    /// Where it came from.
    pub cause: Cause,
    /// The faults that were active in it, at most [`limits::INCIDENT_FAULTS`](super::limits::INCIDENT_FAULTS).
    pub faults: Vec<FaultRef>,
    /// When the fault that broke the service was done.
    pub fault_at: Option<SimTime>,
    /// Issue of the first failed canary, but not before the fault that broke the service.
    pub started: SimTime,
    /// Completion of the canary that ended it.
    pub ended: Option<SimTime>,
    /// Who became master and so ended it, in which epoch.
    pub promoted: Option<(MachineId, u32)>,
    /// What ended it; none while it is open.
    pub remedy: Option<Remedy>,
    /// Its parts; all 0 while it is open ([`Ledger::phases`](super::Ledger::phases) knows them so far).
    pub phases: Phases,
    /// When it was first noticed by a node of the system, if it was.
    pub noticed: Option<SimTime>,
}

impl Incident {
    /// How long it lasted, or has lasted until `now`.
    pub fn outage_us(&self, now: SimTime) -> Micros {
        self.ended.unwrap_or(now).since(self.started)
    }

    /// How long after the fault the clients noticed.
    pub fn notice_us(&self) -> Option<Micros> {
        self.fault_at.map(|at| self.started.since(at))
    }

    /// Whether it still lasts.
    pub fn open(&self) -> bool {
        self.ended.is_none()
    }
}
