//! Whether a run met its objectives for availability, recovery time and data loss.

use ha_lab_sim::{Micros, SimTime};

use super::metrics::{Metrics, Share};
use super::metrics_recorder::MetricsRecorder;

/// The result of a run for one objective.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Attainment {
    /// Everything that was measured meets the objective.
    Kept,
    /// At least one measurement misses it.
    Missed,
    /// The run has no measurement that could decide it.
    NotMeasured,
}

/// The results of a run for its three objectives.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Attainments {
    /// Availability, both by time and by requests.
    pub availability: Attainment,
    /// The recovery time objective (RTO).
    pub recovery: Attainment,
    /// The recovery point objective (RPO).
    pub data_loss: Attainment,
}

impl Attainment {
    fn of(missed: bool, measured: bool) -> Self {
        match (missed, measured) {
            (true, _) => Self::Missed,
            (false, true) => Self::Kept,
            (false, false) => Self::NotMeasured,
        }
    }
}

impl MetricsRecorder {
    /// Compares the run up to `now` with an availability in parts per million, an RTO and an RPO.
    pub fn attainments(&self, now: SimTime, availability_ppm: u32, rto_us: Micros, rpo_writes: u32) -> Attainments {
        let Metrics { availability, outages, writes, achieved_recovery_us, achieved_loss, .. } = self.metrics(now);
        let misses = |share: Option<Share>| {
            share.is_some_and(|Share { good, all }| {
                u128::from(good) * 1_000_000 < u128::from(all) * u128::from(availability_ppm)
            })
        };
        let probed = availability.time.is_some();
        let requests_missed = misses(availability.requests) || misses(self.run_availability(now));
        // The length of an open outage is not known yet, nor what its failover will lose.
        let recovered = !self.incidents().iter().any(|incident| incident.open());
        // The probe needs two failures in a row, so it cannot time a failure of one worker out of three.
        let untimed_failures = requests_missed && outages == 0;
        Attainments {
            availability: Attainment::of(
                misses(availability.time) || requests_missed,
                probed || availability.requests.is_some(),
            ),
            recovery: Attainment::of(achieved_recovery_us > Some(rto_us), probed && recovered && !untimed_failures),
            data_loss: Attainment::of(achieved_loss > rpo_writes.into(), writes.acked > 0 && recovered),
        }
    }
}
