//! Leadership: failover, failback and planned switchover.

use super::{Chunk, Distribution, NEVER, Node, PREFERRED, Running};

impl Chunk<'_> {
    /// Handles the loss of the nodes in the bitmask `gone`.
    #[inline(always)]
    pub(super) fn lost(&mut self, gone: u32) {
        let Some(takeover) = self.takeover else { return };
        let is_gone = |node: u8| gone & (1 << node) != 0;
        if self.running == Running::Failback {
            // If one of the two nodes in a failback fails, the other serves.
            let old_is_gone = is_gone(self.handing_over);
            if old_is_gone {
                self.put_to_sleep(self.handing_over);
            }
            match (is_gone(PREFERRED), old_is_gone) {
                (true, false) => return self.lead(self.handing_over),
                (false, true) => return self.lead(PREFERRED),
                (false, false) => return,
                (true, true) => {}
            }
        }
        let leaderless = self.running == Running::Failback || self.leader.is_some_and(is_gone);
        if leaderless || (self.leader.is_some() && self.up < self.plant.needed) {
            self.depose();
            if self.has_heir() {
                if self.is_covered(takeover.covered_ppm) {
                    self.start(Running::Automatic, &takeover.automatic);
                } else {
                    self.start(Running::ByHand, &takeover.by_hand);
                }
            } else {
                self.stop_takeover();
            }
        } else if (self.running == Running::FailbackWait && is_gone(PREFERRED))
            || (self.leader.is_none() && !self.has_heir())
        {
            if self.running == Running::Switchover {
                self.put_to_sleep(self.handing_over);
            }
            self.stop_takeover();
        }
    }

    /// Handles the return of `node`, possibly with others. `had_heir` is whether a failover was possible before.
    #[inline(always)]
    pub(super) fn returned(&mut self, node: u8, had_heir: bool) {
        let Some(takeover) = self.takeover else { return };
        if self.leader.is_some() {
            return self.wait_for_failback();
        }
        let regained = !had_heir && self.has_heir();
        match &takeover.restart {
            _ if self.is_frozen() => {
                if self.has_heir() && self.running == Running::Nothing {
                    self.wait_for_manager();
                }
            }
            Some(restart) if regained => self.start(Running::Restart, restart),
            None if regained => self.lead(if self.has_everything(node) { node } else { self.heir().unwrap_or(node) }),
            _ if !takeover.repaired_serves || !self.has_everything(node) => {}
            _ if matches!(self.running, Running::Nothing | Running::Failback | Running::Switchover) => {}
            _ => self.lead(node),
        }
    }

    /// Completes a failover: a running node becomes leader, or the standbys' latent failures are discovered.
    #[inline(always)]
    pub(super) fn taken_over(&mut self) {
        match self.running {
            Running::FailbackWait => return self.hand_over(),
            Running::Failback => {
                self.put_to_sleep(self.handing_over);
                return self.lead(PREFERRED);
            }
            Running::Switchover => return self.switched_over(),
            _ if self.is_frozen() => return self.wait_for_manager(),
            _ => self.stop_takeover(),
        }
        if let Some(node) = self.heir() {
            self.tally.takeovers += 1;
            self.lead(node);
            return;
        }
        for node in 0..self.plant.nodes {
            if self.nodes[usize::from(node)] == Node::Unseen {
                self.unseen -= 1;
                self.send_to_repair(node);
            }
        }
    }

    pub(super) fn lead(&mut self, node: u8) {
        self.stop_takeover();
        self.leader = Some(node);
        self.wake(node);
        self.wait_for_failback();
        if self.unseen > 0 {
            self.test_again();
        }
    }

    /// Resumes standby tests, which are paused while there is no leader.
    #[cold]
    fn test_again(&mut self) {
        for node in 0..self.plant.nodes {
            let place = usize::from(node);
            if self.nodes[place] == Node::Unseen && self.timers[place] == NEVER {
                self.test_later(node);
            }
        }
    }

    /// Removes the current leader.
    pub(super) fn depose(&mut self) {
        if let Some(leader) = self.leader.take() {
            self.put_to_sleep(leader);
        }
    }

    /// Schedules a failback if the preferred node is up but isn't the leader.
    #[inline(always)]
    fn wait_for_failback(&mut self) {
        let Some(failback) = self.takeover.and_then(|takeover| takeover.failback.as_ref()) else { return };
        let is_away = self.leader.is_some_and(|leader| leader != PREFERRED);
        if is_away && self.running == Running::Nothing && self.is_up(PREFERRED) {
            self.start(Running::FailbackWait, &failback.wait);
        }
    }

    #[cold]
    fn hand_over(&mut self) {
        let Some(failback) = self.takeover.and_then(|takeover| takeover.failback.as_ref()) else { return };
        self.handing_over = self.leader.take().unwrap_or(PREFERRED);
        self.start(Running::Failback, &failback.takes);
    }

    /// Starts the leader's handover before its maintenance.
    pub(super) fn switch_over(&mut self, times: &Distribution) {
        self.handing_over = self.leader.take().unwrap_or(PREFERRED);
        self.start(Running::Switchover, times);
    }

    /// Completes a switchover to another node, if one is still up.
    #[cold]
    fn switched_over(&mut self) {
        let old = self.handing_over;
        let Some(node) = (0..self.plant.nodes).find(|node| *node != old && self.is_up(*node)) else {
            return self.lead(old);
        };
        self.put_to_sleep(old);
        self.tally.takeovers += 1;
        self.lead(node);
    }

    #[inline(always)]
    pub(super) fn start(&mut self, running: Running, times: &Distribution) {
        self.running = running;
        let takes = self.dice.draw(times);
        if takes == 0 {
            return self.taken_over_at_once();
        }
        self.service_timer = self.now + takes;
    }

    /// Completes an instantaneous failover, which causes no outage.
    #[cold]
    #[inline(never)]
    fn taken_over_at_once(&mut self) {
        self.taken_over();
    }

    #[inline]
    pub(super) fn stop_takeover(&mut self) {
        self.running = Running::Nothing;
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
