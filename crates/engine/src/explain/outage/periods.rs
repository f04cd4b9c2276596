//! Divides an incident into periods, which add up to its duration.

use std::cmp::Reverse;

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::{Level, MetricsRecorder};
use ha_lab_systems::sort;

use super::{Outage, Wait};

/// The first and last phase of the probes' outage extend this far, because requests and probes are sent at different times.
const EDGE_US: Micros = 1_000_000;

/// A part of an incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Period<T = Wait> {
    /// The start.
    pub from: SimTime,
    /// The end.
    pub until: SimTime,
    /// A time at which the state of the system shows the wait.
    pub typical: SimTime,
    /// The time in it for which the service was down or degraded.
    pub us: Micros,
    /// What the service waited for.
    pub wait: T,
}

/// Returns the total time of each wait, in the order in which they first occur.
pub fn totals<T: Copy + PartialEq>(periods: &[Period<T>]) -> Vec<(T, Micros)> {
    let mut totals: Vec<(T, Micros)> = Vec::new();
    for period in periods {
        match totals.iter_mut().find(|(wait, _)| *wait == period.wait) {
            Some((_, us)) => *us += period.us,
            None => totals.push((period.wait, period.us)),
        }
    }
    totals
}

impl Outage {
    /// Returns the phases that the probes have timed, in order, with `None` where they had no outage. It replays nothing.
    pub fn phases(&self, recorder: &MetricsRecorder, now: SimTime) -> Vec<Period<Option<Wait>>> {
        let mut outages: Vec<_> = recorder.outages_of(self.incident).map(|(_, outage)| outage).collect();
        // Where the outages of several shards overlap, the longest one counts.
        sort::by_key(&mut outages, |outage| Reverse(outage.outage_us(now)));
        let (mut timed, mut edges) = (Vec::new(), Vec::new());
        for outage in outages {
            let phases = recorder.phases(outage, now);
            // An old master is repaired before it takes over again.
            let repair_first_us =
                if phases.detect_us + phases.repair_us < phases.sum_us() { phases.repair_us } else { 0 };
            let lengths = [
                (Wait::Repair, repair_first_us),
                (Wait::Detection, phases.detect_us),
                (Wait::Election, phases.decide_us),
                (Wait::Fencing, phases.fence_us),
                (Wait::Promotion, phases.promote_us),
                (Wait::Redirection, phases.redirect_us),
                (Wait::FirstWrite, phases.resume_us),
                (Wait::Repair, phases.repair_us - repair_first_us),
            ];
            let (first, mut from) = (timed.len(), outage.started);
            for (wait, us) in lengths.into_iter().filter(|(_, us)| *us > 0) {
                timed.push((from..from.after(us), wait));
                from = from.after(us);
            }
            let before = SimTime::from_us(outage.started.us().saturating_sub(EDGE_US));
            edges.extend(timed[first..].first().map(|(_, wait)| (before..outage.started, *wait)));
            edges.extend(timed[first..].last().map(|(_, wait)| (from..from.after(EDGE_US), *wait)));
        }
        timed.append(&mut edges);
        let changes = timed.iter().flat_map(|(range, _)| [range.start, range.end]).collect();
        self.divide(&recorder.levels(now), changes, &|at| {
            timed.iter().find(|(range, _)| range.contains(&at)).map(|(_, wait)| *wait)
        })
    }

    /// Returns the periods between the times at which the wait changes. There is at least one.
    pub(super) fn divide<T: PartialEq>(
        &self,
        levels: &[(SimTime, Level)],
        mut changes: Vec<SimTime>,
        wait_at: &dyn Fn(SimTime) -> T,
    ) -> Vec<Period<T>> {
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
            periods.iter().map(|period| period.us).sum::<Micros>().saturating_sub(self.incident.failing_us());
        while let Some(longest) = periods.iter_mut().max_by_key(|period| period.us).filter(|_| excess_us > 0) {
            let us = longest.us.min(excess_us);
            (longest.us, excess_us) = (longest.us - us, excess_us - us);
        }
        periods
    }
}
