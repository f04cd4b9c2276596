//! Divides an incident into periods, which add up to its length.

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
    /// The time in it that counts for the incident's length.
    pub us: Micros,
    /// The time in it for which the service was down or degraded.
    pub failing_us: Micros,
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
            failing_us: 0,
            wait: wait_at(self.started),
        }];
        let (mut next, mut degraded_us) = (self.started, vec![0]);
        for until in sort::distinct(changes) {
            let from = std::mem::replace(&mut next, until);
            let level = levels.iter().rfind(|(at, _)| *at <= from).map(|(_, level)| *level);
            if level == Some(Level::Up) {
                continue;
            }
            let (us, wait) = (until.since(from), wait_at(from));
            match periods.last_mut().filter(|last| last.wait == wait) {
                Some(last) => (last.until, last.us) = (until, last.us + us),
                None => periods.push(Period { from, until, typical: from, us, failing_us: 0, wait }),
            }
            degraded_us.resize(periods.len(), 0);
            degraded_us[periods.len() - 1] += if level == Some(Level::Degraded) { us } else { 0 };
        }
        // The recorder keeps only the latest levels. Older recoveries are taken from the longest periods.
        let mut excess_us =
            periods.iter().map(|period| period.us).sum::<Micros>().saturating_sub(self.record.failing_us());
        while let Some(longest) = periods.iter_mut().max_by_key(|period| period.us).filter(|_| excess_us > 0) {
            let us = longest.us.min(excess_us);
            (longest.us, excess_us) = (longest.us - us, excess_us - us);
        }
        for period in &mut periods {
            period.failing_us = period.us;
        }
        fit(&mut periods, &degraded_us, self.record.length_us());
        periods
    }
}

/// Makes the periods add up to `length_us`, which for a full outage is its downtime. That leaves out a part of the time in which
/// each period was degraded, and then the end, in which requests were held but served.
fn fit(periods: &mut [Period], degraded_us: &[Micros], length_us: Micros) {
    let total_us = |periods: &[Period]| periods.iter().map(|period| period.us).sum::<Micros>();
    let all_degraded_us = degraded_us.iter().sum::<Micros>();
    let served_us = total_us(periods).saturating_sub(length_us).min(all_degraded_us);
    for (period, us) in periods.iter_mut().zip(degraded_us).filter(|(_, us)| **us > 0) {
        let part_us = u128::from(served_us) * u128::from(*us) / u128::from(all_degraded_us);
        period.us = period.us.saturating_sub(part_us as Micros);
    }
    let (mut excess_us, mut missing_us) =
        (total_us(periods).saturating_sub(length_us), length_us.saturating_sub(total_us(periods)));
    for period in periods.iter_mut().rev() {
        let us = period.us.min(excess_us);
        (period.us, excess_us) = (period.us - us + std::mem::take(&mut missing_us), excess_us - us);
    }
}
