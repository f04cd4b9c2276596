//! Divides an incident into periods, which add up to its duration.

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::Level;
use ha_lab_systems::sort;

use super::{Incident, WaitPhase};

/// A part of an incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Period {
    /// The start.
    pub from: SimTime,
    /// The end.
    pub until: SimTime,
    /// A time at which the state of the system shows the wait.
    pub typical: SimTime,
    /// The time in it for which the service was down or degraded.
    pub us: Micros,
    /// What the service waited for.
    pub wait: WaitPhase,
}

/// Returns the total time of each wait, in the order in which they first occur.
pub fn totals(periods: &[Period]) -> Vec<(WaitPhase, Micros)> {
    let mut totals: Vec<(WaitPhase, Micros)> = Vec::new();
    for period in periods {
        match totals.iter_mut().find(|(wait, _)| *wait == period.wait) {
            Some((_, us)) => *us += period.us,
            None => totals.push((period.wait, period.us)),
        }
    }
    totals
}

impl Incident {
    /// Returns the periods between the times at which the wait changes. There is at least one.
    pub(super) fn divide(
        &self,
        levels: &[(SimTime, Level)],
        mut changes: Vec<SimTime>,
        wait_at: &dyn Fn(SimTime) -> WaitPhase,
    ) -> Vec<Period> {
        changes.extend(levels.iter().map(|(at, _)| *at));
        changes.retain(|at| self.started < *at && *at < self.until);
        changes.push(self.until);
        let mut periods = vec![Period {
            from: self.started,
            until: self.started,
            typical: self.started,
            us: 0,
            wait: wait_at(self.started),
        }];
        let mut next = self.started;
        for until in sort::distinct(changes) {
            let from = std::mem::replace(&mut next, until);
            if levels.iter().rfind(|(at, _)| *at <= from).is_some_and(|(_, level)| *level == Level::Up) {
                continue;
            }
            let (us, wait) = (until.since(from), wait_at(from));
            match periods.last_mut().filter(|last| last.wait == wait) {
                Some(last) => (last.until, last.us) = (until, last.us + us),
                None => periods.push(Period { from, until, typical: from, us, wait }),
            }
        }
        // The recorder keeps only the latest levels. Older recoveries are taken from the longest periods.
        let mut excess_us =
            periods.iter().map(|period| period.us).sum::<Micros>().saturating_sub(self.record.failing_us());
        while let Some(longest) = periods.iter_mut().max_by_key(|period| period.us).filter(|_| excess_us > 0) {
            let us = longest.us.min(excess_us);
            (longest.us, excess_us) = (longest.us - us, excess_us - us);
        }
        periods
    }
}
