//! The limits of the simulator that a run has reached. Most of them end its measurement, because the failures that
//! follow may be the simulator's, not the system's.

use ha_lab_sim::{MachineId, Micros, SimTime};

use super::{Availability, ProbeMetrics, ServiceIncident};
use crate::ha::limits::Limit;

impl Limit {
    /// Whether the limit can change which requests are served, and when. The others only change what is applied twice or read
    /// early, and a script's error is the fault of the simulated system.
    pub fn ends_measurement(self) -> bool {
        self.fails_requests() || matches!(self, Self::WaitingProbes | Self::Pods)
    }
}

/// What had been measured when a limit ended the measurement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Cutoff {
    /// The time up to which every request had its outcome. The limit may have changed those of later ones.
    pub(super) until: SimTime,
    pub(super) availability: Availability,
    pub(super) incidents: Vec<ServiceIncident>,
    pub(super) probes: ProbeMetrics,
    pub(super) achieved_loss: u64,
    pub(super) achieved_loss_us: Micros,
}

/// A limit of the simulator that a run has reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReachedLimit {
    /// The limit.
    pub limit: Limit,
    /// The machine that reached it first.
    pub machine: MachineId,
    /// When that was.
    pub at: SimTime,
    /// How often any machine has run into it.
    pub count: u64,
    /// The machine that ran into it last, and when.
    pub latest: (MachineId, SimTime),
}

/// Counts a limit in a list that has each limit once.
#[cold]
pub(super) fn record(reached: &mut Vec<ReachedLimit>, at: SimTime, machine: MachineId, limit: Limit) {
    match reached.iter_mut().find(|known| known.limit == limit) {
        Some(known) => (known.count, known.latest) = (known.count + 1, (machine, at)),
        None => reached.push(ReachedLimit { limit, machine, at, count: 1, latest: (machine, at) }),
    }
}
