//! Compares a run with its prediction, using the run's confidence interval.

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::ha::FaultDescriptor;
use ha_lab_systems::measure::{Cause, FaultRef, MetricsRecorder, ProbeOutage};
use ha_lab_systems::sort;

use super::Prediction;
use crate::years::{Cycles, poisson_bounds};

/// The number of standard errors in a two-sided 95% interval.
pub const Z_95: f64 = 1.96;
/// The tail probability on each side of a 95% Poisson interval.
const TAIL_95: f64 = 0.025;

/// The measurements of one run.
#[derive(Clone, Debug, PartialEq)]
pub struct Observed {
    /// The duration of the run.
    pub watched_us: Micros,
    /// The fraction of that time in which the service was down.
    pub unavailability: f64,
    /// The standard error of the unavailability, or `None` if there were too few outages.
    pub standard_error: Option<f64>,
    /// The number of outages that began.
    pub outages: u64,
    /// The mean length of the failovers, which are the outages that had one fault and ended with a promotion. `None` if
    /// there were none.
    pub failover_us: Option<f64>,
    /// The number of those failovers.
    pub failovers: u64,
}

/// The result of comparing a run with its prediction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The scenario has no random faults, so there is nothing to compare.
    ByHand,
    /// There were too few outages for a confidence interval.
    TooFew,
    /// The prediction is inside the confidence interval.
    Agrees,
    /// The prediction is outside the confidence interval.
    Parts,
}

impl Observed {
    /// Measures a run up to `now`. As in long-term studies, the cycles from the end of one outage to the end of the
    /// next are treated as independent. With several shards, the first one defines the cycles and the downtime of all
    /// counts, because they share machines.
    pub fn of(recorder: &MetricsRecorder, now: SimTime) -> Self {
        let metrics = recorder.probe_metrics(now);
        let time = metrics.availability;
        let unavailability = time.map_or(0.0, |share| (share.all - share.good) as f64 / share.all as f64);
        let finished = || recorder.outages().iter().filter(|outage| !outage.open());
        let mut ended: Vec<_> =
            finished().map(|outage| (outage.ended.unwrap_or(now), outage.shard, outage.outage_us(now))).collect();
        sort::by_key(&mut ended, |entry| *entry);
        let (mut cycles, mut last, mut down_us) = (Cycles::default(), None, 0);
        for (at, shard, outage_us) in ended {
            down_us += outage_us;
            if shard == 0 {
                if let Some(before) = last.replace(at) {
                    cycles.note(at.since(before), down_us / Micros::from(recorder.shards()), 1);
                }
                down_us = 0;
            }
        }
        let (_, standard_error) = cycles.spread(unavailability);
        let promoted: Vec<Micros> =
            finished().filter(|outage| failed_over(outage)).map(|outage| outage.outage_us(now)).collect();
        let failovers = promoted.len() as u64;
        let sum: u128 = promoted.iter().map(|us| u128::from(*us)).sum();
        Self {
            watched_us: now.us(),
            unavailability,
            standard_error,
            outages: metrics.outages,
            failover_us: (failovers > 0).then(|| sum as f64 / failovers as f64),
            failovers,
        }
    }

    /// Returns the unavailability ± `errors` standard errors, clamped at 0.
    pub fn interval(&self, errors: f64) -> Option<(f64, f64)> {
        let half = errors * self.standard_error?;
        Some(((self.unavailability - half).max(0.0), self.unavailability + half))
    }

    /// Returns the 95% confidence interval of outages per year. It is exact, so it also holds for few outages.
    pub fn outages_per_year_bounds(&self) -> Option<(f64, f64)> {
        let years = self.watched_us as f64 / crate::years::YEAR_US as f64;
        let (low, high) = poisson_bounds(self.outages, TAIL_95);
        (years > 0.0).then(|| (low / years, high / years))
    }

    /// Compares the prediction with the interval of `errors` standard errors.
    pub fn verdict(&self, prediction: &Prediction, errors: f64) -> Verdict {
        match self.interval(errors) {
            _ if prediction.by_hand => Verdict::ByHand,
            None => Verdict::TooFew,
            Some((low, high)) if (low..=high).contains(&prediction.availability.down) => Verdict::Agrees,
            Some(_) => Verdict::Parts,
        }
    }
}

/// Whether an outage was a plain failover: one node failed, and another took over without waiting for a repair. Planned
/// switchovers don't count, because they have no detection phase.
fn failed_over(outage: &ProbeOutage) -> bool {
    // The prediction is for a crash. A node that stops in order, or whose agent survives, doesn't wait for a timeout.
    let reacts = |active: &FaultRef| FaultDescriptor::of(&active.fault).is_announced;
    let failed = outage.cause == Cause::Fault && !outage.faults.iter().any(reacts);
    failed && outage.promoted.is_some() && outage.phases.repair_us == 0 && outage.faults.len() <= 1
}
