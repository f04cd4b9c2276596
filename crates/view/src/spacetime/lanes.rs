//! Where the lanes stand, side by side: clients first, then the way to the nodes, the nodes, and whoever decides.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::{Layout, Part};
use ha_lab_systems::sort;

/// Room for the names of moments.
pub const GUTTER: f64 = 79.0;
/// The same where there is little.
const TIGHT: f64 = 70.0;
/// The narrowest lane.
const LEAST: f64 = 26.0;
/// Lanes are no further apart: messages are read more easily the shorter they are.
const MOST: f64 = 190.0;

/// See the [module](self).
#[derive(Clone, Debug, PartialEq)]
pub struct Lanes {
    /// The machines from the left to the right.
    pub machines: Vec<MachineId>,
    /// From one lane to the next.
    pub pitch: f64,
    /// Where the first lane begins.
    pub gutter: f64,
    /// As wide as everything is.
    pub width: f64,
    /// Places by machine.
    places: Vec<f64>,
}

fn rank(part: Part) -> u8 {
    match part {
        Part::Client(_) => 0,
        Part::Dns => 1,
        Part::Proxy(_) | Part::Balancer(_) => 2,
        Part::Data(_) => 3,
        Part::Storage => 4,
        Part::Witness => 5,
        Part::Sentinel(_) | Part::Member(_) => 6,
        Part::Fencer | Part::Operator => 7,
    }
}

impl Lanes {
    /// All machines in a room so wide; if that is too little, they take more.
    pub fn new(layout: &Layout, room: f64) -> Self {
        let mut parts = layout.parts();
        sort::by_key(&mut parts, |(_, part)| rank(*part));
        let machines: Vec<MachineId> = parts.into_iter().map(|(machine, _)| machine).collect();
        let gutter = if room < 560.0 { TIGHT } else { GUTTER };
        let pitch = ((room - gutter) / machines.len().max(1) as f64).clamp(LEAST, MOST);
        let mut places = vec![0.0; machines.len()];
        for (index, machine) in machines.iter().enumerate() {
            places[machine.index()] = gutter + pitch * (index as f64 + 0.5);
        }
        let width = room.max(gutter + pitch * machines.len() as f64);
        Self { machines, pitch, gutter, width, places }
    }

    /// The middle of a machine's lane.
    pub fn x(&self, machine: MachineId) -> f64 {
        self.places.get(machine.index()).copied().unwrap_or(self.gutter)
    }

    /// Where the last lane ends.
    pub fn right(&self) -> f64 {
        self.gutter + self.pitch * self.machines.len() as f64
    }
}
