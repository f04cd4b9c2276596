//! The horizontal positions of the lanes. From left to right: clients, routers, data nodes, then coordinators and
//! helpers.

use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::Layout;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::sort;

/// The width of the column of time labels.
pub(crate) const GUTTER: f64 = 79.0;
/// The same on a narrow screen.
const NARROW_GUTTER: f64 = 70.0;
/// The minimum lane width.
const MIN_PITCH: f64 = 26.0;
/// The maximum lane width. Shorter message lines are easier to read.
const MAX_PITCH: f64 = 190.0;

/// The horizontal layout of the diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct Lanes {
    /// The machines, from left to right.
    pub machines: Vec<MachineId>,
    /// The distance between lanes.
    pub pitch: f64,
    /// The left edge of the first lane.
    pub(crate) gutter: f64,
    /// The total width.
    pub width: f64,
    /// The center of each lane, by machine index.
    centers: Vec<f64>,
}

impl Lanes {
    /// Lays out all machines in the width `available_width`, or wider if they don't fit.
    pub fn new(layout: &Layout, available_width: f64) -> Self {
        Self::without(layout, &[], available_width)
    }

    /// Lays out a run's machines, except the slots that none of its pods has had so far.
    pub(super) fn of(player: &Player, available_width: f64) -> Self {
        let layout = player.run().layout();
        let on_kubernetes = player.scenario().service.as_ref().filter(|_| layout.is_on_kubernetes());
        let Some(service) = on_kubernetes else { return Self::new(layout, available_width) };
        let mut unused: Vec<_> = layout.service.apps.iter().copied().skip(service.app.nodes.into()).collect();
        for record in player.key_events() {
            if let Event::Note { note: Note::Kubernetes(note), .. } = record.event {
                unused.retain(|slot| note.object() != Some(*slot));
            }
        }
        Self::without(layout, &unused, available_width)
    }

    fn without(layout: &Layout, hidden: &[MachineId], available_width: f64) -> Self {
        let mut parts = layout.parts();
        parts.retain(|(machine, _)| !hidden.contains(machine));
        sort::by_key(&mut parts, |(_, part)| part.descriptor().rank);
        let machines: Vec<MachineId> = parts.into_iter().map(|(machine, _)| machine).collect();
        let gutter = if available_width < 560.0 { NARROW_GUTTER } else { GUTTER };
        let pitch = ((available_width - gutter) / machines.len().max(1) as f64).clamp(MIN_PITCH, MAX_PITCH);
        let mut centers = vec![gutter; layout.machines()];
        for (index, machine) in machines.iter().enumerate() {
            centers[machine.index()] = gutter + pitch * (index as f64 + 0.5);
        }
        let width = available_width.max(gutter + pitch * machines.len() as f64);
        Self { machines, pitch, gutter, width, centers }
    }

    /// Returns the center of a machine's lane.
    pub fn x(&self, machine: MachineId) -> f64 {
        self.centers.get(machine.index()).copied().unwrap_or(self.gutter)
    }

    /// Returns the right edge of the last lane.
    pub fn right(&self) -> f64 {
        self.gutter + self.pitch * self.machines.len() as f64
    }
}
