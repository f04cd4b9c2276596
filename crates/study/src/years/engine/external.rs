//! Events that affect several nodes at once: common-cause failures, zone failures and maintenance.

use super::transitions::rate;
use super::{Cause, Chunk, Micros, NEVER, Next, Node, SystemModel};
use crate::years::model::Zone;
use crate::years::rare::Move;

/// The state of maintenance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Upkeep {
    /// Waiting for the next window.
    Between,
    /// This node is next, once the system is fully healthy.
    Turn(u8),
    /// The leader is handing over before its maintenance.
    Switching(u8),
    /// This node is under maintenance.
    Node(u8),
    /// All nodes are under maintenance.
    Everybody,
}

/// The timers and state of external events.
#[derive(Debug)]
pub(super) struct Outside {
    /// When the earliest timer fires.
    pub(super) next: Micros,
    common: Micros,
    zones: Vec<ZoneNow>,
    maintenance: Micros,
    upkeep: Upkeep,
    /// A bitmask of the nodes in failed zones.
    dark: u32,
}

#[derive(Clone, Copy, Debug)]
struct ZoneNow {
    is_down: bool,
    timer: Micros,
    nodes: u32,
}

impl Outside {
    /// Creates the initial state, with no timers running.
    pub(super) fn new(plant: &SystemModel) -> Self {
        let zone = |zone: &Zone| ZoneNow { is_down: false, timer: NEVER, nodes: zone.bits() };
        let zones = plant.zones.iter().map(zone).collect();
        Self { next: NEVER, common: NEVER, zones, maintenance: NEVER, upkeep: Upkeep::Between, dark: 0 }
    }

    /// Returns the event whose timer fires at `now`.
    pub(super) fn who(&self, now: Micros) -> Next {
        if self.common == now {
            return Next::CommonCause;
        }
        let zone = self.zones.iter().position(|zone| zone.timer == now);
        zone.map_or(Next::Maintenance, |zone| Next::Zone(zone as u8))
    }

    pub(super) fn zones_down(&self) -> impl Iterator<Item = bool> {
        self.zones.iter().map(|zone| zone.is_down)
    }

    /// Whether a node is in a zone that has failed.
    pub(super) fn is_dark(&self, node: u8) -> bool {
        self.dark & (1 << node) != 0
    }

    /// Whether no zone is down and no maintenance is in progress.
    pub(super) fn is_calm(&self) -> bool {
        self.dark == 0 && self.upkeep == Upkeep::Between
    }

    /// Whether all nodes are down for maintenance.
    pub(super) fn everybody_is_maintained(&self) -> bool {
        self.upkeep == Upkeep::Everybody
    }

    fn set_next(&mut self) {
        let zones = self.zones.iter().map(|zone| zone.timer).min().unwrap_or(NEVER);
        self.next = self.common.min(zones).min(self.maintenance);
    }
}

impl Chunk<'_> {
    /// Starts the timers.
    pub(super) fn watch_outside(&mut self) {
        self.next_common_cause();
        for zone in 0..self.plant.zones.len() {
            self.outside.zones[zone].timer = self.now + self.dice.draw(&self.plant.zones[zone].up);
        }
        self.next_window();
        self.outside.set_next();
    }

    /// Fails all running nodes, and detects any latent failures.
    #[cold]
    pub(super) fn common_cause(&mut self) {
        for node in 0..self.plant.nodes {
            match self.nodes[usize::from(node)] {
                Node::Up => {
                    self.tally.failures += 1;
                    if self.is_up(node) {
                        self.change_up(self.up - 1);
                    }
                }
                Node::Unseen => self.unseen -= 1,
                Node::Waiting | Node::Repairing | Node::Maintained => continue,
            }
            self.send_to_repair(node);
        }
        self.leader = None;
        self.stop_takeover();
        self.next_common_cause();
        self.outside.set_next();
    }

    fn next_common_cause(&mut self) {
        if let Some(times) = &self.plant.common_cause {
            self.outside.common = self.now + self.dice.draw(times);
        }
    }

    /// Fails or restores a zone along with its nodes. The nodes' own failures and repairs continue meanwhile.
    #[cold]
    pub(super) fn zone_timer(&mut self, zone: usize) {
        let plant = self.plant;
        let (was_dark, had_heir) = (self.outside.dark, self.has_heir());
        let now = &mut self.outside.zones[zone];
        now.is_down = !now.is_down;
        let times = if now.is_down { &plant.zones[zone].repair } else { &plant.zones[zone].up };
        now.timer = self.now + self.dice.draw(times);
        let down = self.outside.zones.iter().filter(|zone| zone.is_down);
        let dark = down.fold(0, |dark, zone| dark | zone.nodes);
        self.outside.dark = dark;
        self.outside.set_next();
        let running = (0..plant.nodes).filter(|node| self.nodes[usize::from(*node)] == Node::Up);
        let changed =
            running.filter(|node| (was_dark ^ dark) & (1 << node) != 0).fold(0, |bits, node| bits | 1 << node);
        let count = u32::count_ones(changed) as u8;
        if dark & !was_dark != 0 {
            self.change_up(self.up - count);
            self.lost(changed);
        } else if count > 0 {
            self.change_up(self.up + count);
            self.returned(u32::trailing_zeros(changed) as u8, had_heir);
        }
    }

    /// Appends the possible external transitions and their rates.
    pub(super) fn moves_outside(&self, moves: &mut Vec<Move>) {
        let plant = self.plant;
        if let Some(times) = &plant.common_cause {
            moves.push(Move { next: Next::CommonCause, per_us: rate(times), fails: true });
        }
        for (number, (zone, now)) in (0..).zip(plant.zones.iter().zip(&self.outside.zones)) {
            let times = if now.is_down { &zone.repair } else { &zone.up };
            moves.push(Move { next: Next::Zone(number), per_us: rate(times), fails: !now.is_down });
        }
        if let Some(maintenance) = plant.maintenance.as_ref().filter(|_| self.outside.maintenance != NEVER) {
            let fails = self.outside.upkeep == Upkeep::Between;
            let times = if fails { &maintenance.every } else { &maintenance.takes };
            moves.push(Move { next: Next::Maintenance, per_us: rate(times), fails });
        }
    }

    fn next_window(&mut self) {
        if let Some(maintenance) = &self.plant.maintenance {
            self.outside.maintenance = self.now + self.dice.draw(&maintenance.every);
        }
    }

    /// Starts a maintenance window, or finishes the current maintenance.
    #[cold]
    pub(super) fn maintenance_timer(&mut self) {
        let Some(maintenance) = &self.plant.maintenance else { return };
        self.outside.maintenance = NEVER;
        match self.outside.upkeep {
            Upkeep::Between if maintenance.at_once => self.maintain_everybody(),
            Upkeep::Between => self.outside.upkeep = Upkeep::Turn(0),
            Upkeep::Node(node) => self.node_maintained(node),
            Upkeep::Everybody => self.everybody_maintained(),
            Upkeep::Turn(_) | Upkeep::Switching(_) => unreachable!("who waits for a turn has no timer"),
        }
        self.outside.set_next();
    }

    /// Takes the next node down once all nodes and the service are up. A leader hands over first.
    #[cold]
    pub(super) fn go_on_with_maintenance(&mut self) {
        let Some(maintenance) = &self.plant.maintenance else { return };
        if let Upkeep::Switching(node) = self.outside.upkeep
            && self.running != super::Running::Switchover
        {
            // The handover has finished, or was interrupted by a failure.
            self.outside.upkeep = Upkeep::Turn(node);
        }
        let Upkeep::Turn(node) = self.outside.upkeep else { return };
        let all_is_well = self.up == self.plant.nodes && (self.takeover.is_none() || self.leader.is_some());
        if !all_is_well {
            return;
        }
        if self.leader == Some(node) && self.plant.needed < self.plant.nodes {
            self.outside.upkeep = Upkeep::Switching(node);
            self.switch_over(&maintenance.switchover);
            if self.running == super::Running::Switchover {
                return;
            }
        }
        self.outside.upkeep = Upkeep::Node(node);
        self.outside.maintenance = self.now + self.dice.draw(&maintenance.takes);
        self.outside.set_next();
        self.take_down(node);
        self.change_up(self.up - 1);
        self.lost(1 << node);
    }

    fn take_down(&mut self, node: u8) {
        self.nodes[usize::from(node)] = Node::Maintained;
        self.timers[usize::from(node)] = NEVER;
    }

    fn node_maintained(&mut self, node: u8) {
        let last = node + 1 == self.plant.nodes;
        self.outside.upkeep = if last { Upkeep::Between } else { Upkeep::Turn(node + 1) };
        if last {
            self.next_window();
        }
        let had_heir = self.has_heir();
        self.nodes[usize::from(node)] = Node::Up;
        if self.is_up(node) {
            self.change_up(self.up + 1);
        }
        self.begin_life(node);
        if self.is_up(node) {
            self.returned(node, had_heir);
        }
    }

    fn maintain_everybody(&mut self) {
        let Some(maintenance) = &self.plant.maintenance else { return };
        self.outside.upkeep = Upkeep::Everybody;
        self.outside.maintenance = self.now + self.dice.draw(&maintenance.takes);
        for node in 0..self.plant.nodes {
            if self.nodes[usize::from(node)] == Node::Up {
                self.take_down(node);
            }
        }
        self.change_up(0);
        self.leader = None;
        self.stop_takeover();
    }

    fn everybody_maintained(&mut self) {
        self.outside.upkeep = Upkeep::Between;
        self.next_window();
        let had_heir = self.has_heir();
        let maintained: Vec<u8> =
            (0..self.plant.nodes).filter(|node| self.nodes[usize::from(*node)] == Node::Maintained).collect();
        for node in &maintained {
            self.nodes[usize::from(*node)] = Node::Up;
        }
        let up: Vec<u8> = (0..self.plant.nodes).filter(|node| self.is_up(*node)).collect();
        self.change_up(up.len() as u8);
        for node in maintained {
            self.begin_life(node);
        }
        if let Some(node) = up.first() {
            self.returned(*node, had_heir);
        }
    }

    /// Returns why too few nodes can serve: stale data, maintenance, a zone failure or node failures.
    #[cold]
    pub(super) fn why_too_few(&self) -> Cause {
        if self.up >= self.plant.needed {
            return Cause::Stale;
        }
        if self.outside.is_calm() {
            return Cause::TooFew;
        }
        let nodes = &self.nodes[..usize::from(self.plant.nodes)];
        let maintained = nodes.iter().filter(|node| **node == Node::Maintained).count() as u8;
        let dark = (0..self.plant.nodes)
            .filter(|node| self.nodes[usize::from(*node)] == Node::Up && self.outside.is_dark(*node))
            .count() as u8;
        if maintained > 0 && self.up + maintained >= self.plant.needed {
            Cause::Maintenance
        } else if self.up + maintained + dark >= self.plant.needed {
            Cause::Zone
        } else {
            Cause::TooFew
        }
    }
}
