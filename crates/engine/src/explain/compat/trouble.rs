//! The released form of the faults that are in effect.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::pool::inspect::Load;

use crate::explain::Situation;
use crate::explain::chain::Defect;
use crate::explain::defects::{defects, pool_overload};

/// A problem that doesn't involve a false belief.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trouble {
    /// These machines are down.
    Down(Vec<MachineId>),
    /// These machines are frozen.
    Frozen(Vec<MachineId>),
    /// Bad data keeps these machines from serving.
    Poisoned(Vec<MachineId>),
    /// These machines have full disks.
    DiskFull(Vec<MachineId>),
    /// These two running data nodes can't reach each other.
    Apart([MachineId; 2]),
    /// The load is near or above capacity.
    Load(Load),
    /// These machines are running slowly.
    Slow(Vec<MachineId>),
    /// These machines have slow disks.
    SlowDisk(Vec<MachineId>),
    /// The link between these two machines has injected packet loss.
    Lossy([MachineId; 2]),
    /// The link between these two machines has injected latency.
    Delayed([MachineId; 2]),
    /// These machines' databases are down, while their agents are running.
    DatabaseDown(Vec<MachineId>),
    /// These running data nodes can't reach any of the others, of which there are several.
    CutOff(Vec<MachineId>),
}

/// Returns all current problems, most severe first.
pub fn troubles(world: &World<Ha>) -> Vec<Trouble> {
    let trouble = |(defect, machines): (Defect, Vec<MachineId>)| {
        Some(match defect {
            Defect::Down => Trouble::Down(machines),
            Defect::Frozen => Trouble::Frozen(machines),
            Defect::BadData => Trouble::Poisoned(machines),
            Defect::DiskFull => Trouble::DiskFull(machines),
            Defect::Slow => Trouble::Slow(machines),
            Defect::DiskSlow => Trouble::SlowDisk(machines),
            Defect::DatabaseDown => Trouble::DatabaseDown(machines),
            Defect::Isolated => Trouble::CutOff(machines),
            Defect::Cut(other) => Trouble::Apart([machines[0], other]),
            Defect::Lossy(other) => Trouble::Lossy([machines[0], other]),
            Defect::Delayed(other) => Trouble::Delayed([machines[0], other]),
            _ => return None,
        })
    };
    let (links, others): (Vec<_>, Vec<_>) = defects(world)
        .into_iter()
        .filter_map(trouble)
        .partition(|it| matches!(it, Trouble::Lossy(_) | Trouble::Delayed(_)));
    others.into_iter().chain(pool_overload(world).map(Trouble::Load)).chain(links).collect()
}

impl Trouble {
    /// Returns the situation that the lab has in its place.
    #[doc(hidden)]
    pub fn situation(&self) -> Situation {
        let (defect, machines) = match self.clone() {
            Self::Down(machines) => (Defect::Down, machines),
            Self::Frozen(machines) => (Defect::Frozen, machines),
            Self::Poisoned(machines) => (Defect::BadData, machines),
            Self::DiskFull(machines) => (Defect::DiskFull, machines),
            Self::Slow(machines) => (Defect::Slow, machines),
            Self::SlowDisk(machines) => (Defect::DiskSlow, machines),
            Self::DatabaseDown(machines) => (Defect::DatabaseDown, machines),
            Self::CutOff(machines) => (Defect::Isolated, machines),
            Self::Apart([one, other]) => (Defect::Cut(other), vec![one]),
            Self::Lossy([one, other]) => (Defect::Lossy(other), vec![one]),
            Self::Delayed([one, other]) => (Defect::Delayed(other), vec![one]),
            Self::Load(load) => return Situation::PoolOverloaded(load),
        };
        Situation::Faulty(defect, machines)
    }

    /// Returns the affected machines.
    pub fn who(&self) -> &[MachineId] {
        match self {
            Self::Down(machines)
            | Self::DatabaseDown(machines)
            | Self::CutOff(machines)
            | Self::Frozen(machines)
            | Self::Poisoned(machines)
            | Self::DiskFull(machines)
            | Self::Slow(machines)
            | Self::SlowDisk(machines) => machines,
            Self::Apart(pair) | Self::Lossy(pair) | Self::Delayed(pair) => pair,
            Self::Load(_) => &[],
        }
    }
}
