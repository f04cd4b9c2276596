//! The limits of the simulator that a run has reached. From then on, its results may be the simulator's, not the system's.

use ha_lab_sim::{MachineId, SimTime};

use crate::ha::limits::Limit;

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
