//! Whether a run met its objectives for availability, recovery time and data loss.

use ha_lab_sim::{Micros, SimTime};

use super::MetricsRecorder;
use super::metrics::{Metrics, Share};
use crate::ha::Rpo;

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
    pub fn attainments(&self, now: SimTime, availability_ppm: u32, rto_us: Micros, rpo: Rpo) -> Attainments {
        let Metrics { availability, writes, achieved_recovery_us, achieved_loss, achieved_loss_us, .. } =
            self.metrics(now);
        // After a limit, the rest of the run may have been without fault, so only what has already missed an objective counts.
        let unmeasured_us = self.measured_until().map_or(0, |until| now.since(until));
        let (achieved_loss, achieved_loss_us) =
            self.cutoff.as_ref().map_or((achieved_loss, achieved_loss_us), |cutoff| {
                (cutoff.achieved_loss.min(achieved_loss), cutoff.achieved_loss_us.min(achieved_loss_us))
            });
        let is_too_low = |Share { good, all }| {
            u128::from(good + unmeasured_us) * 1_000_000
                < u128::from(all + unmeasured_us) * u128::from(availability_ppm)
        };
        let is_measured = availability.time.is_some() && self.cutoff.is_none();
        // The duration of an open incident is not known yet, nor what its failover will lose.
        let has_recovered = self.latest_incident(now).is_none_or(|incident| incident.ended.is_some());
        Attainments {
            availability: Attainment::of(availability.time.is_some_and(is_too_low), is_measured),
            recovery: Attainment::of(achieved_recovery_us > Some(rto_us), is_measured && has_recovered),
            data_loss: Attainment::of(
                !rpo.allows(achieved_loss, achieved_loss_us),
                writes.acked > 0 && self.cutoff.is_none() && has_recovered && writes.at_risk == 0,
            ),
        }
    }
}
