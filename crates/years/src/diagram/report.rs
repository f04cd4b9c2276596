//! The results of a diagram study, alongside the analytical values.

use ha_lab_systems::sort;
use ha_lab_theory::{Share, blocks};

use super::{DiagramStudy, DiagramTally};
use crate::estimate::Estimate;
use crate::tally::{ALL_CAUSES, Cause};

/// The number of standard errors in a two-sided 95% interval.
const Z_95: f64 = 1.96;

/// The analytical results for the whole diagram.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ExactResults {
    /// The unavailability.
    pub down: f64,
    /// The number of outages per 365-day year.
    pub outages_per_year: f64,
}

/// The results of a diagram study.
#[derive(Clone, Debug, PartialEq)]
pub struct DiagramReport<'a> {
    /// The study.
    pub study: DiagramStudy<'a>,
    /// The simulated totals.
    pub tally: DiagramTally,
    /// The long-run estimate.
    pub estimate: Estimate,
    /// The analytical results.
    pub exact: ExactResults,
}

impl From<&blocks::Answer> for ExactResults {
    fn from(answer: &blocks::Answer) -> Self {
        Self { down: answer.availability.down, outages_per_year: answer.per_year() }
    }
}

impl DiagramReport<'_> {
    /// Returns the 95% confidence interval of the unavailability, or `None` if there is too little data.
    pub fn interval(&self) -> Option<(f64, f64)> {
        self.estimate.interval(Z_95)
    }

    /// Returns the fraction of downtime during which a block was critical. Blocks are numbered in preorder from 0.
    pub fn of_downtime(&self, block: usize) -> f64 {
        let total_us = self.tally.whole.down_in_all_us() as f64;
        let critical = self.tally.hung_us.get(block).copied().unwrap_or_default() as f64;
        if total_us > 0.0 { critical / total_us } else { 0.0 }
    }

    /// Returns each cause of downtime with its fraction.
    pub fn causes(&self) -> Vec<(Cause, f64)> {
        let total_us = self.tally.whole.down_in_all_us() as f64;
        let by_cause = ALL_CAUSES.into_iter().zip(self.tally.whole.down_us);
        by_cause.filter(|(_, us)| *us > 0).map(|(cause, us)| (cause, us as f64 / total_us)).collect()
    }

    /// Returns the report as JSON.
    pub fn to_json(&self) -> serde_json::Value {
        let Self { study, tally, estimate, exact } = self;
        let whole = &tally.whole;
        let interval = self.interval();
        let quantile = |permille| whole.year_quantile_us(permille);
        let causes: serde_json::Map<_, _> =
            sort::into_tree(self.causes().into_iter().map(|(cause, share)| (cause.name().to_owned(), share.into())));
        serde_json::json!({
            "engine_version": env!("CARGO_PKG_VERSION"),
            "diagram": study.diagram,
            "seed": study.seed,
            "years": whole.years,
            "availability": Share::but(estimate.unavailability).up,
            "availability_95": interval.map(|(low, high)| [1.0 - high, 1.0 - low]),
            "unavailability": estimate.unavailability,
            "unavailability_95": interval,
            "found_by": if interval.is_some() { "independent_years" } else { "too_few_to_tell" },
            "effective_outages": estimate.effective_outages,
            "downtime_us_per_year": {
                "mean": whole.down_in_all_us() as f64 / whole.years as f64,
                "p50": quantile(500),
                "p90": quantile(900),
                "p99": quantile(990),
                "max": whole.worst_year_us,
            },
            "outages": whole.outages,
            "outages_per_year": estimate.outages_per_year,
            "longest_outage_us": whole.longest_us(),
            "causes": causes,
            "of_downtime": (0..tally.hung_us.len()).map(|block| self.of_downtime(block)).collect::<Vec<_>>(),
            "takeovers": whole.takeovers,
            "node_failures": whole.failures,
            "theory": {
                "model": "blocks",
                "unavailability": exact.down,
                "outages_per_year": exact.outages_per_year,
            },
        })
    }
}
