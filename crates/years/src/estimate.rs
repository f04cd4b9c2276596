//! Estimates long-run unavailability from a tally, with a confidence interval if there is enough data.

use ha_lab_theory::gamma_quantile;

use super::model::SystemModel;
use super::tally::{Cycles, Tally, YEAR_US};

/// The minimum effective number of outages for a confidence interval on downtime.
pub(crate) const MIN_OUTAGES: f64 = 30.0;

/// Long-run estimates from simulated years.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    /// The observed fraction of time down.
    pub unavailability: f64,
    /// The effective number of outages: (Σ D)² / Σ D². A thousand one-second failovers plus one overnight outage count
    /// as little more than one.
    pub effective_outages: f64,
    /// The standard error of the unavailability, or `None` if there were too few outages.
    pub standard_error: Option<f64>,
    /// The observed number of outages per year.
    pub outages_per_year: f64,
    /// The standard error of the outage rate, or `None` if there were so few outages that Poisson bounds are better.
    pub outages_error: Option<f64>,
}

impl Estimate {
    /// Computes the estimate from a system model's tally.
    ///
    /// If the model is memoryless, the cycles between fully healthy states are independent, and the error is that of a
    /// ratio of their sums (Crane and Iglehart, *Journal of the ACM* 21, 1974). Otherwise years are treated as
    /// independent, which is nearly true if repairs take days rather than months. Returns `None` if no years were
    /// simulated.
    pub fn of(model: &SystemModel, tally: &Tally) -> Option<Self> {
        Self::compute(model.has_no_memory(), tally)
    }

    /// Like [`Self::of`], but always treats years as independent.
    pub(crate) fn of_years(tally: &Tally) -> Option<Self> {
        Self::compute(false, tally)
    }

    fn compute(cycles: bool, tally: &Tally) -> Option<Self> {
        if tally.years == 0 {
            return None;
        }
        let years = tally.years as f64;
        let total_us = years * YEAR_US as f64;
        let down_us = tally.down_in_all_us() as f64;
        let share = down_us / total_us;
        let cycles = cycles.then_some(&tally.cycles).filter(|cycles| cycles.count > 1);
        let (effective_outages, standard_error) = cycles.map_or_else(
            || {
                let effective = effective_count(down_us, tally.year_squared as f64);
                let enough = effective >= MIN_OUTAGES && tally.years > 1;
                (effective, enough.then(|| error_of_mean(down_us, tally.year_squared as f64, years) / YEAR_US as f64))
            },
            |cycles| cycles.spread(share),
        );
        let outages = tally.outages as f64;
        let outages_error = (outages >= MIN_OUTAGES && (cycles.is_some() || tally.years > 1)).then(|| {
            if let Some(cycles) = cycles {
                let squares = residual_squares(
                    outages / (total_us / 1_000.0),
                    [cycles.outages_squared as f64, cycles.length_outages as f64, cycles.length_squared as f64],
                );
                squares.sqrt() / (cycles.length_ms as f64 * 1_000.0) * YEAR_US as f64
            } else {
                error_of_mean(outages, tally.year_outages_squared as f64, years)
            }
        });
        Some(Self {
            unavailability: share,
            effective_outages,
            standard_error,
            outages_per_year: outages / years,
            outages_error,
        })
    }

    /// Like [`Self::interval`], for the number of outages per year.
    pub fn outages_interval(&self, errors: f64) -> Option<(f64, f64)> {
        let half = errors * self.outages_error?;
        Some(((self.outages_per_year - half).max(0.0), self.outages_per_year + half))
    }

    /// Returns the unavailability ± `errors` standard errors, clamped at 0. Use 1.96 for 95% and 3.29 for 99.9%.
    pub fn interval(&self, errors: f64) -> Option<(f64, f64)> {
        let half = errors * self.standard_error?;
        Some(((self.unavailability - half).max(0.0), self.unavailability + half))
    }
}

impl Cycles {
    /// Returns the effective number of outages and, if that is large enough, the standard error of the unavailability.
    pub fn spread(&self, share: f64) -> (f64, Option<f64>) {
        let effective = effective_count(self.down_us as f64, self.down_squared as f64);
        let error = (self.count > 1 && effective >= MIN_OUTAGES).then(|| {
            // Downtimes are in microseconds, lengths in milliseconds.
            let sums = [self.down_squared as f64, self.length_down as f64, self.length_squared as f64];
            residual_squares(share * 1_000.0, sums).sqrt() / (self.length_ms as f64 * 1_000.0)
        });
        (effective, error)
    }
}

/// Returns the effective number of outages, given the sum of their durations and the sum of squares.
fn effective_count(sum: f64, squares: f64) -> f64 {
    if squares > 0.0 { sum * sum / squares } else { 0.0 }
}

/// Returns Σ(Y − rL)² over cycles, given ΣY², ΣLY and ΣL².
fn residual_squares(ratio: f64, [squared, product, length_squared]: [f64; 3]) -> f64 {
    (squared - 2.0 * ratio * product + ratio * ratio * length_squared).max(0.0)
}

/// Returns the standard error of the mean of `count` independent values, given their sum and sum of squares.
fn error_of_mean(sum: f64, squared: f64, count: f64) -> f64 {
    let mean = sum / count;
    let variance = (squared / count - mean * mean).max(0.0) * count / (count - 1.0);
    (variance / count).sqrt()
}

/// Returns the exact confidence interval for the mean of a Poisson count, with probability `tail` on each side
/// (Garwood, *Biometrika* 28, 1936). It also works for a count of 0, where a `tail` of 0.025 gives an upper bound of
/// 3.7.
pub fn poisson_bounds(count: u64, tail: f64) -> (f64, f64) {
    let count = count as f64;
    (gamma_quantile(count, tail), gamma_quantile(count + 1.0, 1.0 - tail))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks against the standard table of Garwood's bounds.
    #[test]
    fn poisson_bounds_match_the_table() {
        for (count, low, high) in [(0, 0.0, 3.689), (1, 0.025_32, 5.572), (10, 4.795, 18.39), (29, 19.42, 41.65)] {
            let found = poisson_bounds(count, 0.025);
            assert!((found.0 - low).abs() < 0.005 && (found.1 - high).abs() < 0.005, "{count}: {found:?}");
        }
    }
}
