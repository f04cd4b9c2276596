//! The node life cycle: failure, waiting for a crew, repair and return to service.

use super::{Chunk, Distribution, Micros, NEVER, NodeState, SystemModel};
use crate::distribution::LONGEST_US;

impl<'a> Chunk<'a> {
    #[inline(always)]
    pub(super) fn node_timer(&mut self, node: u8) {
        match self.nodes[usize::from(node)] {
            NodeState::Up => self.fail(node),
            NodeState::Repairing => self.repaired(node),
            // Standbys aren't tested during a failover. Either the failover finds the failure, or testing resumes with
            // the next leader.
            NodeState::Undetected if self.leader.is_none() => self.timers[usize::from(node)] = NEVER,
            NodeState::Undetected => {
                self.undetected -= 1;
                self.send_to_repair(node);
            }
            NodeState::Waiting | NodeState::Maintained => unreachable!("a waiting node has no timer"),
        }
    }

    #[inline(always)]
    fn fail(&mut self, node: u8) {
        self.tally.failures += 1;
        let served = !self.external.is_in_failed_zone(node);
        if served {
            self.change_up(self.up - 1);
        }
        let is_leader = self.leader == Some(node);
        if !is_leader && self.failover.is_some_and(|failover| failover.unseen_until.is_some()) {
            self.nodes[usize::from(node)] = NodeState::Undetected;
            self.undetected += 1;
            self.schedule_test(node);
        } else if is_leader && self.has_candidate() && self.failover.is_some_and(|failover| failover.repair_waits) {
            self.nodes[usize::from(node)] = NodeState::Waiting;
            self.timers[usize::from(node)] = NEVER;
            self.held = Some(node);
        } else {
            self.send_to_repair(node);
        }
        if served {
            self.on_nodes_lost(1 << node);
        }
    }

    #[inline(always)]
    fn repaired(&mut self, node: u8) {
        self.repairing -= 1;
        if !self.queue.is_empty() {
            let next = self.queue.remove(0);
            self.begin_repair(next);
        }
        if self.external.is_full_maintenance() {
            self.nodes[usize::from(node)] = NodeState::Maintained;
            self.timers[usize::from(node)] = NEVER;
            return;
        }
        let had_candidate = self.has_candidate();
        let serves = !self.external.is_in_failed_zone(node);
        self.nodes[usize::from(node)] = NodeState::Up;
        if serves {
            self.change_up(self.up + 1);
        }
        self.start_lifetime(node);
        if serves {
            self.on_node_returned(node, had_candidate);
        }
    }

    /// Updates the number of nodes up, and rescales the remaining lifetimes for the new load.
    #[inline]
    pub(super) fn change_up(&mut self, up: u8) {
        let before = std::mem::replace(&mut self.up, up);
        if !self.plain {
            self.change_stress(before, up);
        }
    }

    #[cold]
    fn change_stress(&mut self, before: u8, up: u8) {
        if self.stress.is_empty() || before.max(1) == up.max(1) {
            return;
        }
        let ratio = self.stress[usize::from(before)] / self.stress[usize::from(up)];
        for (timer, node) in self.timers.iter_mut().zip(&self.nodes) {
            if *node == NodeState::Up && *timer != NEVER && *timer > self.now {
                *timer = self.now + ((*timer - self.now) as f64 * ratio + 0.5) as Micros;
            }
        }
    }

    #[inline(always)]
    pub(super) fn start_lifetime(&mut self, node: u8) {
        if self.plain {
            self.timers[usize::from(node)] = self.now + self.rng.draw(&self.model.up);
        } else {
            self.start_general_lifetime(node);
        }
    }

    #[cold]
    fn start_general_lifetime(&mut self, node: u8) {
        let index = usize::from(node);
        if let Some(dormancy) = self.dormancy {
            self.active &= !(1 << node);
            self.timers[index] = NEVER;
            if self.leader == Some(node) {
                self.activate(node);
            } else if dormancy > 0.0 {
                self.remaining[index] = self.draw_lifetime(node);
                self.set_dormant_timer(node);
            }
            return;
        }
        self.timers[index] = self.now + self.draw_lifetime(node);
        if self.aging_paused {
            self.remaining[index] = self.timers[index] - self.now;
            self.timers[index] = NEVER;
        }
    }

    /// Draws a new lifetime for a node under the current load.
    fn draw_lifetime(&mut self, node: u8) -> Micros {
        let mut lifetime = self.rng.draw(self.model.up_of(node));
        if !self.model.other_causes.is_empty() {
            self.failure_mode[usize::from(node)] = 0;
            for (number, cause) in (1..).zip(&self.model.other_causes) {
                let other = self.rng.draw(&cause.up);
                if other < lifetime {
                    lifetime = other;
                    self.failure_mode[usize::from(node)] = number;
                }
            }
        }
        match self.stress.get(usize::from(self.up)) {
            Some(stress) => (lifetime as f64 / stress + 0.5) as Micros,
            None => lifetime,
        }
    }

    /// Makes a new leader age at the full rate. A cold standby starts aging now.
    #[inline]
    pub(super) fn activate(&mut self, node: u8) {
        if let Some(dormancy) = self.dormancy {
            self.activate_dormant(node, dormancy);
        }
    }

    #[cold]
    fn activate_dormant(&mut self, node: u8, dormancy: f64) {
        let index = usize::from(node);
        if self.active & (1 << node) != 0 {
            return;
        }
        self.active |= 1 << node;
        let remaining = if dormancy > 0.0 && self.timers[index] != NEVER {
            let aged = (self.now - self.dormant_since[index]) as f64 * dormancy;
            self.remaining[index].saturating_sub(aged as Micros)
        } else {
            self.draw_lifetime(node)
        };
        self.timers[index] = self.now + remaining;
    }

    /// Makes a former leader age at the standby rate, which may be zero.
    pub(super) fn make_dormant(&mut self, node: u8) {
        let index = usize::from(node);
        if self.dormancy.is_none() || self.nodes[index] != NodeState::Up || self.active & (1 << node) == 0 {
            return;
        }
        self.active &= !(1 << node);
        self.remaining[index] = self.timers[index] - self.now;
        self.set_dormant_timer(node);
    }

    /// Sets a standby's timer from its remaining lifetime and the standby rate.
    fn set_dormant_timer(&mut self, node: u8) {
        let index = usize::from(node);
        let dormancy = self.dormancy.unwrap_or(1.0);
        self.dormant_since[index] = self.now;
        let lifetime = (self.remaining[index] as f64 / dormancy).min(LONGEST_US) as Micros;
        self.timers[index] = if dormancy > 0.0 { self.now + lifetime } else { NEVER };
    }

    /// Pauses or resumes aging.
    #[cold]
    pub(super) fn pause_aging(&mut self, paused: bool) {
        self.aging_paused = paused;
        for index in 0..usize::from(self.model.nodes) {
            if self.nodes[index] == NodeState::Up && paused {
                self.remaining[index] = self.timers[index] - self.now;
                self.timers[index] = NEVER;
            } else if self.nodes[index] == NodeState::Up && self.timers[index] == NEVER {
                self.timers[index] = self.now + self.remaining[index];
            }
        }
    }

    #[cold]
    pub(super) fn schedule_test(&mut self, node: u8) {
        let distribution = self.failover.and_then(|failover| failover.unseen_until.as_ref());
        self.timers[usize::from(node)] =
            distribution.map_or(NEVER, |distribution| self.now + self.rng.draw(distribution));
    }

    #[inline(always)]
    pub(super) fn send_to_repair(&mut self, node: u8) {
        if self.repairing < self.model.crews {
            self.begin_repair(node);
        } else {
            self.nodes[usize::from(node)] = NodeState::Waiting;
            self.timers[usize::from(node)] = NEVER;
            self.queue.push(node);
        }
    }

    #[inline(always)]
    fn begin_repair(&mut self, node: u8) {
        self.repairing += 1;
        self.nodes[usize::from(node)] = NodeState::Repairing;
        let distribution = if self.plain { &self.model.repair } else { self.repair_of(node) };
        self.timers[usize::from(node)] = self.now + self.rng.draw(distribution);
    }

    /// Returns the repair time distribution for a node's failure mode.
    fn repair_of(&self, node: u8) -> &'a Distribution {
        self.model.repair_of(node, self.failure_mode[usize::from(node)])
    }
}

/// Returns the failure rate multiplier for each number of nodes up.
pub(super) fn stress(model: &SystemModel) -> Vec<f64> {
    let nodes = f64::from(model.nodes);
    let multiplier = |up: u8| libm::pow(nodes / f64::from(up.max(1)), model.stress);
    if model.stress > 0.0 { (0..=model.nodes).map(multiplier).collect() } else { Vec::new() }
}
