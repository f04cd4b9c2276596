//! One outage as the probes see it, with its cause and what ended it.

use ha_lab_sim::{MachineId, Micros, SimTime};

use super::faults::FaultRef;
use super::phases::Phases;
use super::promotions::Promotion;

/// The cause of an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Cause {
    /// A fault.
    Fault,
    /// A planned change of master.
    Planned,
    /// More load than the system can carry.
    Overload,
    /// A healthy master was considered dead and replaced.
    FalseAlarm,
    /// The trace shows no cause.
    Unknown,
}

/// What ended an outage. The durations of different kinds are unrelated, so they are never averaged together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Remedy {
    /// An unplanned failover to another node, or a move of the virtual IP.
    Failover,
    /// The completion of a planned change.
    Planned,
    /// The fault or overload ended, and no node took over except perhaps the old master.
    Repair,
    /// Requests went around a failed load balancer, app server or proxy, and no machine changed its role.
    Rerouting,
}

impl Remedy {
    /// All variants, in order.
    pub const ALL: [Self; 4] = [Self::Failover, Self::Planned, Self::Repair, Self::Rerouting];

    pub(super) fn of(cause: Cause, promotion: Option<&Promotion>) -> Self {
        match promotion {
            // The master can fail during a planned change of another tier.
            Some(promotion)
                if !promotion.planned && promotion.suspected.is_some() && promotion.from != Some(promotion.to) =>
            {
                Self::Failover
            }
            _ if cause == Cause::Planned => Self::Planned,
            Some(promotion) if promotion.from != Some(promotion.to) => Self::Failover,
            _ => Self::Repair,
        }
    }
}

/// A period in which the probes of at least half of the client groups failed on one shard.
///
/// Outages time the phases within the users' [`ServiceIncident`](super::ServiceIncident).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProbeOutage {
    /// The shard that was down, or 0 if there is only one.
    pub shard: u8,
    /// The cause.
    pub cause: Cause,
    /// The faults that were active during the outage, at most
    /// [`limits::OUTAGE_FAULTS`](super::limits::OUTAGE_FAULTS).
    pub faults: Vec<FaultRef>,
    /// When the fault that broke the service was injected.
    pub fault_at: Option<SimTime>,
    /// When the first failed probe was issued, but not before the fault that broke the service.
    pub started: SimTime,
    /// When the probe that ended the outage completed.
    pub ended: Option<SimTime>,
    /// The new master that ended the outage, and its epoch.
    pub promoted: Option<(MachineId, u32)>,
    /// What ended the outage. `None` while it lasts.
    pub remedy: Option<Remedy>,
    /// The outage's breakdown. All zero while it lasts; [`phases`](super::MetricsRecorder::phases) gives the breakdown
    /// so far.
    pub phases: Phases,
    /// When a node of the system first detected the outage, if any did.
    pub noticed: Option<SimTime>,
}

impl ProbeOutage {
    /// Returns the outage's duration, up to `now` if it still lasts.
    pub fn outage_us(&self, now: SimTime) -> Micros {
        self.ended.unwrap_or(now).since(self.started)
    }

    /// Returns the time from the fault until clients were affected.
    pub fn notice_us(&self) -> Option<Micros> {
        self.fault_at.map(|at| self.started.since(at))
    }

    /// Whether the outage still lasts.
    pub fn open(&self) -> bool {
        self.ended.is_none()
    }
}
