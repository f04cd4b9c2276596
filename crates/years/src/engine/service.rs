//! Leadership: failover, failback and planned switchover.

use super::{Chunk, Distribution, NEVER, NodeState, PREFERRED, ServiceTimer};

impl Chunk<'_> {
    /// Handles the loss of the nodes in the bitmask `lost`.
    #[inline(always)]
    pub(super) fn on_nodes_lost(&mut self, lost: u32) {
        let Some(failover) = self.failover else { return };
        let is_lost = |node: u8| lost & (1 << node) != 0;
        if self.running == ServiceTimer::Failback {
            // If one of the two nodes in a failback fails, the other serves.
            let old_leader_lost = is_lost(self.handing_over);
            if old_leader_lost {
                self.make_dormant(self.handing_over);
            }
            match (is_lost(PREFERRED), old_leader_lost) {
                (true, false) => return self.lead(self.handing_over),
                (false, true) => return self.lead(PREFERRED),
                (false, false) => return,
                (true, true) => {}
            }
        }
        let leaderless = self.running == ServiceTimer::Failback || self.leader.is_some_and(is_lost);
        let is_too_few = self.up < self.model.needed && failover.needed_to_serve.is_none_or(|needed| self.up < needed);
        if leaderless || (self.leader.is_some() && is_too_few) {
            self.depose();
            if self.has_candidate() {
                if self.is_covered(failover.covered_ppm) {
                    self.start(ServiceTimer::Automatic, &failover.automatic);
                } else {
                    self.start(ServiceTimer::ByHand, &failover.by_hand);
                }
            } else {
                self.cancel_failover();
            }
        } else if (self.running == ServiceTimer::FailbackWait && is_lost(PREFERRED))
            || (self.leader.is_none() && !self.has_candidate())
        {
            if self.running == ServiceTimer::Switchover {
                self.make_dormant(self.handing_over);
            }
            self.cancel_failover();
        }
    }

    /// Handles the return of `node`, possibly with others. `had_candidate` is whether a failover was possible before.
    #[inline(always)]
    pub(super) fn on_node_returned(&mut self, node: u8, had_candidate: bool) {
        let Some(failover) = self.failover else { return };
        if self.leader.is_some() {
            return self.wait_for_failback();
        }
        let regained = !had_candidate && self.has_candidate();
        match &failover.restart {
            _ if self.is_failover_blocked() => {
                if self.has_candidate() && self.running == ServiceTimer::Nothing {
                    self.wait_for_manager();
                }
            }
            Some(restart) if regained => self.start(ServiceTimer::Restart, restart),
            None if regained => self.lead(if self.is_in_sync(node) { node } else { self.candidate().unwrap_or(node) }),
            _ if !failover.repaired_serves || !self.is_in_sync(node) => {}
            _ if matches!(self.running, ServiceTimer::Nothing | ServiceTimer::Failback | ServiceTimer::Switchover) => {}
            _ => self.lead(node),
        }
    }

    /// Completes a failover: a running node becomes leader, or the standbys' latent failures are discovered.
    #[inline(always)]
    pub(super) fn complete_failover(&mut self) {
        match self.running {
            ServiceTimer::FailbackWait => return self.hand_over(),
            ServiceTimer::Failback => {
                self.make_dormant(self.handing_over);
                return self.lead(PREFERRED);
            }
            ServiceTimer::Switchover => return self.complete_switchover(),
            _ if self.is_failover_blocked() => return self.wait_for_manager(),
            _ => self.cancel_failover(),
        }
        if let Some(node) = self.candidate() {
            self.tally.takeovers += 1;
            self.lead(node);
            return;
        }
        for node in 0..self.model.nodes {
            if self.nodes[usize::from(node)] == NodeState::Undetected {
                self.undetected -= 1;
                self.send_to_repair(node);
            }
        }
    }

    pub(super) fn lead(&mut self, node: u8) {
        self.cancel_failover();
        self.leader = Some(node);
        self.activate(node);
        self.wait_for_failback();
        if self.undetected > 0 {
            self.resume_tests();
        }
    }

    /// Resumes standby tests, which are paused while there is no leader.
    #[cold]
    fn resume_tests(&mut self) {
        for node in 0..self.model.nodes {
            let index = usize::from(node);
            if self.nodes[index] == NodeState::Undetected && self.timers[index] == NEVER {
                self.schedule_test(node);
            }
        }
    }

    /// Removes the current leader.
    pub(super) fn depose(&mut self) {
        if let Some(leader) = self.leader.take() {
            self.make_dormant(leader);
        }
    }

    /// Schedules a failback if the preferred node is up but isn't the leader.
    #[inline(always)]
    fn wait_for_failback(&mut self) {
        let Some(failback) = self.failover.and_then(|failover| failover.failback.as_ref()) else { return };
        let is_on_standby = self.leader.is_some_and(|leader| leader != PREFERRED);
        if is_on_standby && self.running == ServiceTimer::Nothing && self.is_up(PREFERRED) {
            self.start(ServiceTimer::FailbackWait, &failback.wait);
        }
    }

    #[cold]
    fn hand_over(&mut self) {
        let Some(failback) = self.failover.and_then(|failover| failover.failback.as_ref()) else { return };
        self.handing_over = self.leader.take().unwrap_or(PREFERRED);
        self.start(ServiceTimer::Failback, &failback.takes);
    }

    /// Starts the leader's handover before its maintenance.
    pub(super) fn switch_over(&mut self, distribution: &Distribution) {
        self.handing_over = self.leader.take().unwrap_or(PREFERRED);
        self.start(ServiceTimer::Switchover, distribution);
    }

    /// Completes a switchover to another node, if one is still up.
    #[cold]
    fn complete_switchover(&mut self) {
        let old = self.handing_over;
        let Some(node) = (0..self.model.nodes).find(|node| *node != old && self.is_up(*node)) else {
            return self.lead(old);
        };
        self.make_dormant(old);
        self.tally.takeovers += 1;
        self.lead(node);
    }

    #[inline(always)]
    pub(super) fn start(&mut self, running: ServiceTimer, distribution: &Distribution) {
        self.running = running;
        let duration = self.rng.draw(distribution);
        if duration == 0 {
            return self.complete_instant_failover();
        }
        self.service_timer = self.now + duration;
    }

    /// Completes an instantaneous failover, which causes no outage.
    #[cold]
    #[inline(never)]
    fn complete_instant_failover(&mut self) {
        self.complete_failover();
    }

    #[inline]
    pub(super) fn cancel_failover(&mut self) {
        self.running = ServiceTimer::Nothing;
        self.service_timer = NEVER;
        if let Some(node) = self.held {
            self.release_held(node);
        }
    }

    #[cold]
    fn release_held(&mut self, node: u8) {
        self.held = None;
        self.send_to_repair(node);
    }
}
