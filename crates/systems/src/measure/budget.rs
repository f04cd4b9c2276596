//! The error budget of an availability objective.

use ha_lab_sim::{Micros, SimTime};

use super::outage::ProbeOutage;

/// The error budget of one window of time that ends now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Budget {
    /// Downtime that the objective allows in a whole window.
    pub allowed_us: Micros,
    /// Downtime in the window so far, on the mean over all shards.
    pub used_us: Micros,
    /// The part of the window that has passed, which is all of it once the run is longer than the window.
    pub passed_us: Micros,
    /// The whole window.
    pub window_us: Micros,
}

impl Budget {
    /// Computes the budget of an objective in parts per million (999,000 is three nines), for a system with `shards`
    /// shards and a window that ends at `now`.
    pub fn of(
        outages: &[impl AsRef<ProbeOutage>],
        shards: u8,
        now: SimTime,
        objective_ppm: u32,
        window_us: Micros,
    ) -> Self {
        let from = SimTime::from_us(now.us().saturating_sub(window_us));
        let used = |outage: &ProbeOutage| {
            let ended = outage.ended.unwrap_or(now).min(now);
            ended.since(outage.started.max(from))
        };
        let used_us: Micros = outages.iter().map(|outage| used(outage.as_ref())).sum();
        let error_ppm = 1_000_000_u32.saturating_sub(objective_ppm);
        Self {
            allowed_us: (u128::from(window_us) * u128::from(error_ppm) / 1_000_000) as Micros,
            used_us: used_us / u64::from(shards),
            passed_us: now.since(from),
            window_us,
        }
    }

    /// Returns the remaining budget, which is negative when overspent.
    pub fn left_us(&self) -> i64 {
        self.allowed_us.cast_signed() - self.used_us.cast_signed()
    }

    /// Returns the burn rate: at 1 the budget lasts exactly one window. `None` before any time has passed, and for an
    /// objective that allows no downtime.
    pub fn burn_rate(&self) -> Option<f64> {
        let steady_us = self.allowed_us as f64 * (self.passed_us as f64 / self.window_us.max(1) as f64);
        (steady_us > 0.0).then(|| self.used_us as f64 / steady_us)
    }
}
