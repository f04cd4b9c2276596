//! The links: which are broken, and which carry requests.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::{Ha, Part};

use super::Source;
use crate::stage::layout::{Link, StageLayout};
use crate::stage::waiting::WaitingLinks;
use crate::stage::wire::replication_state;
use crate::stage::{Wire, WireState};

/// Whether a link works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkState {
    /// It works for all of its machines.
    Up,
    /// It loses or delays messages, or works for only some of its machines.
    Impaired,
    /// Nothing passes, in either direction.
    Cut,
}

impl LinkState {
    /// Returns the state of one of the stage's links.
    pub fn of(world: &World<Ha>, stage: &StageLayout, link: &Link) -> Self {
        let network = world.network();
        let works = |a, b| network.passes(a, b) && !network.link(a, b).is_impaired();
        let is_intact = |&(a, b): &(MachineId, MachineId)| {
            works(a, b) && works(b, a)
                || link.net && stage.direct_link(a, b).is_some()
                || is_cut_at_far_end(world, stage, link, (a, b))
        };
        if is_cut(world, link) {
            Self::Cut
        } else if link.pairs.iter().all(is_intact) {
            Self::Up
        } else {
            Self::Impaired
        }
    }

    /// Returns the name used in style sheets and tests.
    pub fn word(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Impaired => "impaired",
            Self::Cut => "cut",
        }
    }
}

pub(crate) fn is_cut(world: &World<Ha>, link: &Link) -> bool {
    let network = world.network();
    !link.pairs.iter().any(|(a, b)| network.passes(*a, *b) || network.passes(*b, *a))
}

/// Whether a pair on a link to the shared network is cut at the other machine's link.
pub fn is_cut_at_far_end(world: &World<Ha>, stage: &StageLayout, link: &Link, (a, b): (MachineId, MachineId)) -> bool {
    let other = if link.ends.0 == a { b } else { a };
    let far = stage.links.iter().find(|link| link.net && link.ends.0 == other);
    link.net && far.is_some_and(|far| is_cut(world, far))
}

impl Source<'_> {
    /// Returns how the link with this index is drawn. Only a broken link has a handle.
    pub(super) fn wire(&self, index: usize, waiting: &WaitingLinks) -> Wire {
        let link = &self.stage.links[index];
        let (health, is_used) = (LinkState::of(self.world, self.stage, link), self.is_routed_over(link));
        let is_dead = |id: MachineId| !self.world.machine(id).status().has_process();
        let state = match (health, is_used, is_dead(link.ends.0) || link.ends.1.is_some_and(is_dead)) {
            (LinkState::Cut, ..) => WireState::Cut,
            (LinkState::Impaired, ..) => WireState::Impaired,
            (_, true, true) => WireState::Failing,
            (_, _, false) if waiting.has(link) => WireState::Waiting,
            (_, true, false) => WireState::Used,
            (_, false, true) => WireState::Dead,
            _ => link
                .ends
                .1
                .and_then(|other| replication_state(self.world, (link.ends.0, other)))
                .unwrap_or(WireState::Idle),
        };
        let handle = (health != LinkState::Up).then_some(link.handle);
        let width = match state {
            WireState::Waiting => WaitingLinks::WIDTH,
            _ if is_used => 2.5,
            _ => 2.0,
        };
        Wire { link: index, state, d: link.path.d.clone(), width, handle, heads: String::new(), label: None }
    }

    fn is_routed_over(&self, link: &Link) -> bool {
        match link.ends {
            (from, Some(to)) => {
                let next_hop = self.world.machine(from).process().and_then(|node| node.client()?.next_hop());
                // A link past a hidden proxy stands for the route through it.
                let hidden_hop = next_hop.filter(|hop| self.stage.rect(*hop).w == 0.0);
                next_hop == Some(to) || self.routes.contains(&(hidden_hop.unwrap_or(from), Some(to)))
            }
            _ if link.net => false,
            (end, None) => {
                matches!(self.world.config().layout.part(end), Part::Client(_))
                    || self.routes.iter().any(|(_, to)| *to == Some(end))
            }
        }
    }
}
