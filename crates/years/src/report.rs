//! The results of a study: observed values with confidence intervals, alongside the analytical values.
//!
//! The same tally gives the same report, wherever its chunks were run.

use ha_lab_sim::Micros;
use ha_lab_systems::sort;
use ha_lab_theory::{Share, Value};
use serde_json::{Map, Value as Json, json};

use super::Study;
use super::estimate::{Estimate, poisson_bounds};
use super::history::History;
use super::rare::RareTally;
use super::tally::{ALL_CAUSES, Cause, Tally, YEAR_US};
use super::to_theory::model_of;

/// The number of standard errors in a two-sided 95% interval.
const Z_95: f64 = 1.96;
/// The tail probability on each side of a 95% Poisson interval.
const TAIL_95: f64 = 0.025;

/// The results of a study.
#[derive(Clone, Debug, PartialEq)]
pub struct Report<'a> {
    /// The study.
    pub study: Study<'a>,
    /// The simulated totals.
    pub tally: Tally,
    /// The long-run estimate.
    pub estimate: Estimate,
    /// The analytical results, if a model matches.
    pub theory: Option<AnalyticalResults>,
    /// The importance sampling totals, if added with [`Self::with_rare`].
    pub rare: Option<RareTally>,
    /// The history of the longest outage, if added with [`Self::with_history`].
    pub history: Option<History>,
}

/// The analytical results for a system model.
#[derive(Clone, Debug, PartialEq)]
pub struct AnalyticalResults {
    /// The name of the analytical model.
    pub model: &'static str,
    /// The fractions of time up and down.
    pub availability: Share,
    /// Outages in a year of 365 days.
    pub outages_per_year: Option<f64>,
}

impl AnalyticalResults {
    /// Solves the matching analytical model, if there is one.
    fn of(study: &Study) -> Option<Self> {
        let mut model = model_of(study.system_model)?;
        let outputs = model.solve().ok()?;
        let number = |name| match outputs.get(name) {
            Some(Value::Number(number)) => Some(*number),
            _ => None,
        };
        let availability = match outputs.get("availability") {
            Some(Value::Share(share)) => *share,
            _ => Share::but(number("unavailability")?),
        };
        Some(Self { model: model.name(), availability, outages_per_year: number("outages_per_year_365d") })
    }
}

impl<'a> Report<'a> {
    /// Builds the report for a study's tally. Returns `None` if no years were simulated.
    pub fn of(study: Study<'a>, tally: Tally) -> Option<Self> {
        let estimate = Estimate::of(study.system_model, &tally)?;
        let theory = AnalyticalResults::of(&study);
        Some(Self { study, tally, estimate, theory, rare: None, history: None })
    }

    /// Adds the history of the longest outage. This takes as long as simulating one chunk.
    #[must_use]
    pub fn with_history(self) -> Self {
        let history = self.tally.longest.and_then(|outage| self.study.history(outage).ok());
        Self { history, ..self }
    }

    /// Adds importance sampling totals, which replace the estimates if their effective sample is large enough.
    #[must_use]
    pub fn with_rare(self, rare: Option<RareTally>) -> Self {
        let estimate = Estimate::of(self.study.system_model, &self.tally).unwrap_or(self.estimate);
        let sampled = rare.as_ref().and_then(RareTally::estimate);
        let estimate = sampled.map_or(estimate, |sampled| Estimate {
            unavailability: sampled.unavailability,
            effective_outages: sampled.effective_outages,
            standard_error: Some(sampled.standard_error),
            outages_per_year: sampled.outages_per_year,
            outages_error: Some(sampled.outages_error),
        });
        Self { estimate, rare, ..self }
    }

    /// Whether the estimates come from importance sampling.
    fn is_rare(&self) -> bool {
        self.rare.as_ref().is_some_and(|rare| rare.estimate().is_some())
    }

    /// Returns the 95% confidence interval of the unavailability, or `None` if there is too little data.
    pub fn interval(&self) -> Option<(f64, f64)> {
        self.estimate.interval(Z_95)
    }

    /// Returns the method used for the unavailability interval.
    pub fn found_by(&self) -> &'static str {
        self.method(self.estimate.standard_error.is_some()).unwrap_or("too_few_to_tell")
    }

    /// Returns the method used for the outage rate interval.
    pub fn outages_found_by(&self) -> &'static str {
        self.method(self.estimate.outages_error.is_some()).unwrap_or("poisson")
    }

    /// Returns the interval method, if there is enough data for one.
    fn method(&self, enough: bool) -> Option<&'static str> {
        let by_cycles = self.study.system_model.has_no_memory() && self.tally.cycles.count > 1;
        enough.then_some(match (self.is_rare(), by_cycles) {
            (true, _) => "importance_sampling",
            (_, true) => "regenerative_cycles",
            _ => "independent_years",
        })
    }

    /// Returns the 95% confidence interval of outages per year, using exact Poisson bounds if there were few.
    pub fn outages_per_year_bounds(&self) -> (f64, f64) {
        self.estimate.outages_interval(Z_95).unwrap_or_else(|| {
            let years = self.tally.years as f64;
            let (low, high) = poisson_bounds(self.tally.outages, TAIL_95);
            (low / years, high / years)
        })
    }

    /// Returns the mean downtime per year.
    pub fn mean_us(&self) -> f64 {
        if self.is_rare() {
            return self.estimate.unavailability * YEAR_US as f64;
        }
        self.tally.down_in_all_us() as f64 / self.tally.years as f64
    }

    /// Returns a quantile of the yearly downtime, overestimated by at most one eighth.
    pub(crate) fn quantile_us(&self, permille: u64) -> Micros {
        self.tally.year_quantile_us(permille).unwrap_or_default()
    }

    /// Returns each cause of downtime with its fraction.
    pub fn causes(&self) -> Vec<(Cause, f64)> {
        if let Some(rare) = self.rare.as_ref().filter(|_| self.is_rare()) {
            return rare.causes().collect();
        }
        let total_us = self.tally.down_in_all_us() as f64;
        let by_cause = ALL_CAUSES.into_iter().zip(self.tally.down_us);
        by_cause.filter(|(_, us)| *us > 0).map(|(cause, us)| (cause, us as f64 / total_us)).collect()
    }

    /// Returns the report as JSON.
    pub fn to_json(&self) -> Json {
        let Self { study, tally, estimate, theory, rare, history } = self;
        let share = Share::but(estimate.unavailability);
        let nines = |share: Share| (share.down > 0.0).then(|| share.nines());
        let causes: Map<_, _> =
            sort::into_tree(self.causes().into_iter().map(|(cause, share)| (cause.name().to_owned(), json!(share))));
        json!({
            "engine_version": env!("CARGO_PKG_VERSION"),
            "plant": study.system_model,
            "plant_digest": study.system_model.digest(),
            "seed": study.seed,
            "years": tally.years,
            "availability": share.up,
            "availability_95": self.interval().map(|(low, high)| [1.0 - high, 1.0 - low]),
            "unavailability": estimate.unavailability,
            "unavailability_95": self.interval(),
            "found_by": self.found_by(),
            "effective_outages": estimate.effective_outages,
            "nines": nines(share),
            "downtime_us_per_year": {
                "mean": self.mean_us(),
                "p50": self.quantile_us(500),
                "p90": self.quantile_us(900),
                "p99": self.quantile_us(990),
                "max": tally.worst_year_us,
            },
            "outages": tally.outages,
            "outages_per_year": estimate.outages_per_year,
            "outages_per_year_95": self.outages_per_year_bounds(),
            "outages_found_by": self.outages_found_by(),
            "rare_cycles": rare.as_ref().map(|rare| rare.cycles),
            "longest_outage_us": tally.longest_us(),
            "longest_outage": tally.longest.map(|outage| json!({
                "length_us": outage.length_us,
                "chunk": outage.chunk,
                "from_us": outage.from_us,
                "down_before": history.as_ref().map(|history| &history.down_before),
                "zones_down_before": history.as_ref().map(|history| &history.zones_down_before),
                "leader_before": history.as_ref().and_then(|history| history.leader_before),
                "events": history.as_ref().map(|history| &history.events),
                "left_out": history.as_ref().map(|history| history.left_out),
            })),
            "causes": causes,
            "takeovers": tally.takeovers,
            "node_failures": tally.failures,
            "theory": theory.as_ref().map(|theory| json!({
                "model": theory.model,
                "availability": theory.availability.up,
                "unavailability": theory.availability.down,
                "nines": nines(theory.availability),
                "downtime_us_per_year": theory.availability.down * YEAR_US as f64,
                "outages_per_year": theory.outages_per_year,
            })),
        })
    }
}
