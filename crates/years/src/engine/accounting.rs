//! Downtime accounting: by cause, by regeneration cycle and by year, plus the longest outage.

use super::{Cause, Chunk, Micros, PREFERRED, ServiceTimer, SimulatedOutage, YEAR_US};

impl Chunk<'_> {
    /// Records any change in the service state.
    #[inline(always)]
    pub(super) fn settle(&mut self) {
        debug_assert!(
            self.leader.is_some()
                || self.running != ServiceTimer::Nothing
                || !self.has_candidate()
                || self.failover.is_none(),
            "a candidate is available, but no failover is running"
        );
        if self.leader.is_some() && self.failover.is_some_and(|failover| failover.in_sync) {
            // Returning nodes catch up, and failed nodes leave the in-sync set.
            let up = (0..self.model.nodes).filter(|node| self.is_up(*node)).fold(0, |set, node| set | 1 << node);
            self.in_sync = up & super::possible_leaders(self.model);
        }
        let down = self.find_outage_cause();
        if down != self.down {
            self.record_downtime();
            match (self.down, down) {
                (None, Some(_)) => self.begin_outage(),
                (Some(_), None) => self.outage_over(),
                _ => {}
            }
            self.down = down;
            self.cause_from = self.now;
            if self.model.rest_while_down {
                self.pause_aging(down == Some(Cause::TooFew));
            }
        }
        if down.is_none() && self.up == self.model.nodes && self.is_regenerated() {
            self.tally.cycle(self.now - self.cycle_from, self.cycle_down, self.cycle_outages);
            (self.cycle_from, self.cycle_down, self.cycle_outages) = (self.now, 0, 0);
        }
    }

    /// Whether the system is back in its initial state, given that all nodes and the service are up.
    pub(super) fn is_regenerated(&self) -> bool {
        (self.interchangeable || self.leader.is_none_or(|leader| leader == PREFERRED))
            && self.external.is_idle()
            && self.dependencies.iter().all(super::DependencyState::is_healthy)
    }

    fn begin_outage(&mut self) {
        self.years_until(self.now);
        self.tally.outages += 1;
        self.cycle_outages += 1;
        self.year_outages += 1;
        self.outage_from = self.now;
    }

    fn outage_over(&mut self) {
        let (length_us, chunk, from_us) = (self.now - self.outage_from, self.number, self.outage_from);
        if length_us > self.longest_us {
            self.longest_us = length_us;
            self.tally.outage_over(SimulatedOutage { length_us, chunk, from_us });
        }
    }

    #[inline(always)]
    fn find_outage_cause(&self) -> Option<Cause> {
        if self.leader.is_some() || (self.failover.is_none() && self.up >= self.model.needed) {
            return self.missing_dependency();
        }
        if self.up >= self.model.needed
            && self.has_candidate()
            && let Some(cause) = self.awaited_dependency()
        {
            return Some(cause);
        }
        Some(match self.running {
            ServiceTimer::Nothing => self.shortage_cause(),
            _ if self.up < self.model.needed => Cause::InVain,
            ServiceTimer::Failback | ServiceTimer::FailbackWait => Cause::Failback,
            ServiceTimer::Automatic => Cause::Automatic,
            ServiceTimer::ByHand => Cause::ByHand,
            ServiceTimer::Restart => Cause::Restart,
            ServiceTimer::Switchover => Cause::Maintenance,
        })
    }

    /// Records the downtime for the current cause, split across years.
    #[inline(always)]
    pub(super) fn record_downtime(&mut self) {
        let Some(cause) = self.down else { return };
        self.tally.down_us[cause as usize] += u128::from(self.now - self.cause_from);
        self.cycle_down += self.now - self.cause_from;
        let mut from = self.cause_from;
        while self.year_end <= self.now {
            let end = self.year_end;
            self.year_down += end.saturating_sub(from);
            from = from.max(end);
            self.end_year();
        }
        self.year_down += self.now - from;
    }

    pub(super) fn years_until(&mut self, end: Micros) {
        while self.year_end <= end {
            self.end_year();
        }
    }

    fn end_year(&mut self) {
        self.tally.year(self.year_down, self.year_outages);
        (self.year_down, self.year_outages) = (0, 0);
        self.year_end += YEAR_US;
    }
}
