//! Where machines are: their zones, and the zones' regions.

use ha_lab_sim::MachineId;

use crate::ha::config::Config;

/// The zone of each machine, and the region of each zone.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Placement {
    zones: Vec<Option<u8>>,
    regions: Vec<u8>,
}

/// How far apart two machines are.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Distance {
    /// In the same zone, or one of them is in none.
    SameZone,
    /// In different zones of one region.
    SameRegion,
    /// In different regions.
    Remote,
}

impl Placement {
    /// Creates a placement from the zone of each machine, by ID, and the region of each zone.
    pub fn new(zones: Vec<Option<u8>>, regions: Vec<u8>) -> Self {
        Self { zones, regions }
    }

    /// Returns a machine's zone, if it is in one.
    pub fn zone(&self, machine: MachineId) -> Option<u8> {
        self.zones.get(machine.index()).copied().flatten()
    }

    /// Returns a zone's region. Regions are numbered by their first zones.
    pub fn region(&self, zone: u8) -> u8 {
        self.regions[usize::from(zone)]
    }

    /// Returns how far apart two machines are.
    pub fn distance(&self, from: MachineId, to: MachineId) -> Distance {
        match (self.zone(from), self.zone(to)) {
            (Some(from), Some(to)) if self.region(from) != self.region(to) => Distance::Remote,
            (Some(from), Some(to)) if from != to => Distance::SameRegion,
            _ => Distance::SameZone,
        }
    }
}

impl Config {
    /// Returns how far apart two machines are.
    pub fn distance(&self, from: MachineId, to: MachineId) -> Distance {
        self.placement.as_ref().map_or(Distance::SameZone, |placement| placement.distance(from, to))
    }

    /// Returns the first position, counting cyclically from `start`, of one of the `machines` that is nearest to `from`.
    pub(in crate::ha) fn nearest(&self, from: MachineId, machines: &[MachineId], start: usize) -> usize {
        let distance = |position: &usize| self.distance(from, machines[position % machines.len()]);
        (start..start + machines.len()).min_by_key(distance).unwrap_or(start)
    }
}
