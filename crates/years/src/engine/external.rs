//! Events that affect several nodes at once: common-cause failures, zone failures and maintenance.

use super::transitions::rate;
use super::{Cause, Chunk, Micros, NEVER, NextEvent, NodeState, SystemModel};
use crate::model::Zone;
use crate::rare::Transition;

/// The state of maintenance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MaintenanceState {
    /// Waiting for the next window.
    Idle,
    /// This node is next, once the system is fully healthy.
    Next(u8),
    /// The leader is handing over before its maintenance.
    Switching(u8),
    /// This node is under maintenance.
    Node(u8),
    /// All nodes are under maintenance.
    AllNodes,
}

/// The timers and state of external events.
#[derive(Debug)]
pub(super) struct External {
    /// When the earliest timer fires.
    pub(super) next: Micros,
    common_cause_timer: Micros,
    zones: Vec<ZoneState>,
    maintenance: Micros,
    maintenance_state: MaintenanceState,
    /// A bitmask of the nodes in failed zones.
    in_failed_zone: u32,
}

#[derive(Clone, Copy, Debug)]
struct ZoneState {
    is_down: bool,
    timer: Micros,
    nodes: u32,
}

impl External {
    /// Creates the initial state, with no timers running.
    pub(super) fn new(model: &SystemModel) -> Self {
        let zone = |zone: &Zone| ZoneState { is_down: false, timer: NEVER, nodes: zone.bits() };
        let zones = model.zones.iter().map(zone).collect();
        Self {
            next: NEVER,
            common_cause_timer: NEVER,
            zones,
            maintenance: NEVER,
            maintenance_state: MaintenanceState::Idle,
            in_failed_zone: 0,
        }
    }

    /// Returns the event whose timer fires at `now`.
    pub(super) fn due_event(&self, now: Micros) -> NextEvent {
        if self.common_cause_timer == now {
            return NextEvent::CommonCause;
        }
        let zone = self.zones.iter().position(|zone| zone.timer == now);
        zone.map_or(NextEvent::Maintenance, |zone| NextEvent::Zone(zone as u8))
    }

    pub(super) fn zones_down(&self) -> impl Iterator<Item = bool> {
        self.zones.iter().map(|zone| zone.is_down)
    }

    /// Whether a node is in a zone that has failed.
    pub(super) fn is_in_failed_zone(&self, node: u8) -> bool {
        self.in_failed_zone & (1 << node) != 0
    }

    /// Whether no zone is down and no maintenance is in progress.
    pub(super) fn is_idle(&self) -> bool {
        self.in_failed_zone == 0 && self.maintenance_state == MaintenanceState::Idle
    }

    /// Whether all nodes are down for maintenance.
    pub(super) fn is_full_maintenance(&self) -> bool {
        self.maintenance_state == MaintenanceState::AllNodes
    }

    fn set_next(&mut self) {
        let zones = self.zones.iter().map(|zone| zone.timer).min().unwrap_or(NEVER);
        self.next = self.common_cause_timer.min(zones).min(self.maintenance);
    }
}

impl Chunk<'_> {
    /// Starts the timers.
    pub(super) fn start_external(&mut self) {
        self.next_common_cause();
        for zone in 0..self.model.zones.len() {
            self.external.zones[zone].timer = self.now + self.rng.draw(&self.model.zones[zone].up);
        }
        self.next_window();
        self.external.set_next();
    }

    /// Fails all running nodes, and detects any latent failures.
    #[cold]
    pub(super) fn common_cause(&mut self) {
        for node in 0..self.model.nodes {
            match self.nodes[usize::from(node)] {
                NodeState::Up => {
                    self.tally.failures += 1;
                    if self.is_up(node) {
                        self.change_up(self.up - 1);
                    }
                }
                NodeState::Undetected => self.undetected -= 1,
                NodeState::Waiting | NodeState::Repairing | NodeState::Maintained => continue,
            }
            self.send_to_repair(node);
        }
        self.leader = None;
        self.cancel_failover();
        self.next_common_cause();
        self.external.set_next();
    }

    fn next_common_cause(&mut self) {
        if let Some(distribution) = &self.model.common_cause {
            self.external.common_cause_timer = self.now + self.rng.draw(distribution);
        }
    }

    /// Fails or restores a zone along with its nodes. The nodes' own failures and repairs continue meanwhile.
    #[cold]
    pub(super) fn zone_timer(&mut self, zone: usize) {
        let model = self.model;
        let (was_in_failed_zone, had_candidate) = (self.external.in_failed_zone, self.has_candidate());
        let state = &mut self.external.zones[zone];
        state.is_down = !state.is_down;
        let distribution = if state.is_down { &model.zones[zone].repair } else { &model.zones[zone].up };
        state.timer = self.now + self.rng.draw(distribution);
        let down = self.external.zones.iter().filter(|zone| zone.is_down);
        let in_failed_zone = down.fold(0, |in_failed_zone, zone| in_failed_zone | zone.nodes);
        self.external.in_failed_zone = in_failed_zone;
        self.external.set_next();
        self.move_dependencies_with_zones();
        let running = (0..model.nodes).filter(|node| self.nodes[usize::from(*node)] == NodeState::Up);
        let changed = running
            .filter(|node| (was_in_failed_zone ^ in_failed_zone) & (1 << node) != 0)
            .fold(0, |bits, node| bits | 1 << node);
        let count = u32::count_ones(changed) as u8;
        if in_failed_zone & !was_in_failed_zone != 0 {
            self.change_up(self.up - count);
            self.on_nodes_lost(changed);
        } else if count > 0 {
            self.change_up(self.up + count);
            self.on_node_returned(u32::trailing_zeros(changed) as u8, had_candidate);
        }
    }

    /// Appends the possible external transitions and their rates.
    pub(super) fn external_transitions(&self, transitions: &mut Vec<Transition>) {
        let model = self.model;
        if let Some(distribution) = &model.common_cause {
            transitions.push(Transition { next: NextEvent::CommonCause, per_us: rate(distribution), fails: true });
        }
        for (number, (zone, state)) in (0..).zip(model.zones.iter().zip(&self.external.zones)) {
            let distribution = if state.is_down { &zone.repair } else { &zone.up };
            transitions.push(Transition {
                next: NextEvent::Zone(number),
                per_us: rate(distribution),
                fails: !state.is_down,
            });
        }
        if let Some(maintenance) = model.maintenance.as_ref().filter(|_| self.external.maintenance != NEVER) {
            let fails = self.external.maintenance_state == MaintenanceState::Idle;
            let distribution = if fails { &maintenance.every } else { &maintenance.takes };
            transitions.push(Transition { next: NextEvent::Maintenance, per_us: rate(distribution), fails });
        }
    }

    fn next_window(&mut self) {
        if let Some(maintenance) = &self.model.maintenance {
            self.external.maintenance = self.now + self.rng.draw(&maintenance.every);
        }
    }

    /// Starts a maintenance window, or finishes the current maintenance.
    #[cold]
    pub(super) fn maintenance_timer(&mut self) {
        let Some(maintenance) = &self.model.maintenance else { return };
        self.external.maintenance = NEVER;
        match self.external.maintenance_state {
            MaintenanceState::Idle if maintenance.at_once => self.start_full_maintenance(),
            MaintenanceState::Idle => self.external.maintenance_state = MaintenanceState::Next(0),
            MaintenanceState::Node(node) => self.finish_node_maintenance(node),
            MaintenanceState::AllNodes => self.finish_full_maintenance(),
            MaintenanceState::Next(_) | MaintenanceState::Switching(_) => {
                unreachable!("no timer runs while maintenance waits")
            }
        }
        self.external.set_next();
    }

    /// Takes the next node down once all nodes and the service are up. A leader hands over first.
    #[cold]
    pub(super) fn continue_maintenance(&mut self) {
        let Some(maintenance) = &self.model.maintenance else { return };
        if let MaintenanceState::Switching(node) = self.external.maintenance_state
            && self.running != super::ServiceTimer::Switchover
        {
            // The handover has finished, or was interrupted by a failure.
            self.external.maintenance_state = MaintenanceState::Next(node);
        }
        let MaintenanceState::Next(node) = self.external.maintenance_state else { return };
        let is_healthy = self.up == self.model.nodes && (self.failover.is_none() || self.leader.is_some());
        if !is_healthy {
            return;
        }
        if self.leader == Some(node) && self.model.needed < self.model.nodes {
            self.external.maintenance_state = MaintenanceState::Switching(node);
            self.switch_over(&maintenance.switchover);
            if self.running == super::ServiceTimer::Switchover {
                return;
            }
        }
        self.external.maintenance_state = MaintenanceState::Node(node);
        self.external.maintenance = self.now + self.rng.draw(&maintenance.takes);
        self.external.set_next();
        self.take_down(node);
        self.change_up(self.up - 1);
        self.on_nodes_lost(1 << node);
    }

    fn take_down(&mut self, node: u8) {
        self.nodes[usize::from(node)] = NodeState::Maintained;
        self.timers[usize::from(node)] = NEVER;
    }

    fn finish_node_maintenance(&mut self, node: u8) {
        let last = node + 1 == self.model.nodes;
        self.external.maintenance_state = if last { MaintenanceState::Idle } else { MaintenanceState::Next(node + 1) };
        if last {
            self.next_window();
        }
        let had_candidate = self.has_candidate();
        self.nodes[usize::from(node)] = NodeState::Up;
        if self.is_up(node) {
            self.change_up(self.up + 1);
        }
        self.start_lifetime(node);
        if self.is_up(node) {
            self.on_node_returned(node, had_candidate);
        }
    }

    fn start_full_maintenance(&mut self) {
        let Some(maintenance) = &self.model.maintenance else { return };
        self.external.maintenance_state = MaintenanceState::AllNodes;
        self.external.maintenance = self.now + self.rng.draw(&maintenance.takes);
        for node in 0..self.model.nodes {
            if self.nodes[usize::from(node)] == NodeState::Up {
                self.take_down(node);
            }
        }
        self.change_up(0);
        self.leader = None;
        self.cancel_failover();
    }

    fn finish_full_maintenance(&mut self) {
        self.external.maintenance_state = MaintenanceState::Idle;
        self.next_window();
        let had_candidate = self.has_candidate();
        let maintained: Vec<u8> =
            (0..self.model.nodes).filter(|node| self.nodes[usize::from(*node)] == NodeState::Maintained).collect();
        for node in &maintained {
            self.nodes[usize::from(*node)] = NodeState::Up;
        }
        let up: Vec<u8> = (0..self.model.nodes).filter(|node| self.is_up(*node)).collect();
        self.change_up(up.len() as u8);
        for node in maintained {
            self.start_lifetime(node);
        }
        if let Some(node) = up.first() {
            self.on_node_returned(*node, had_candidate);
        }
    }

    /// Returns why too few nodes can serve: stale data, maintenance, a zone failure or node failures.
    #[cold]
    pub(super) fn shortage_cause(&self) -> Cause {
        if self.up >= self.model.needed {
            return Cause::Stale;
        }
        if self.external.is_idle() {
            return Cause::TooFew;
        }
        let nodes = &self.nodes[..usize::from(self.model.nodes)];
        let maintained = nodes.iter().filter(|node| **node == NodeState::Maintained).count() as u8;
        let in_failed_zone = (0..self.model.nodes)
            .filter(|node| self.nodes[usize::from(*node)] == NodeState::Up && self.external.is_in_failed_zone(*node))
            .count() as u8;
        if maintained > 0 && self.up + maintained >= self.model.needed {
            Cause::Maintenance
        } else if self.up + maintained + in_failed_zone >= self.model.needed {
            Cause::Zone
        } else {
            Cause::TooFew
        }
    }
}
