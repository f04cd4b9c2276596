//! Whether a run met its objectives for availability, recovery time and data loss.

use ha_lab_sim::{Micros, SimTime};

use super::MetricsRecorder;
use super::metrics::{Metrics, Share};

/// The result of a run for one objective.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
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
pub struct Attainments {
    /// The availability of the run.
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
        let Metrics { availability, writes, achieved_recovery_us, achieved_loss, .. } = self.metrics(now);
        let is_too_low =
            |Share { good, all }| u128::from(good) * 1_000_000 < u128::from(all) * u128::from(availability_ppm);
        let is_measured = availability.time.is_some();
        // The duration of an open incident is not known yet, nor what its failover will lose.
        let has_recovered = self.latest_incident(now).is_none_or(|incident| incident.ended.is_some());
        Attainments {
            availability: Attainment::of(availability.time.is_some_and(is_too_low), is_measured),
            recovery: Attainment::of(achieved_recovery_us > Some(rto_us), is_measured && has_recovered),
            data_loss: Attainment::of(
                achieved_loss > rpo_writes.into(),
                writes.acked > 0 && has_recovered && writes.at_risk == 0,
            ),
        }
    }
}
