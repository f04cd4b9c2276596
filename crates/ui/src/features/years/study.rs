//! A multi-year study of the lab's scenario: its inputs, and its two phases in Web Workers.

use ha_lab_engine::scenario::{Scenario, Text};
use ha_lab_sim::Micros;
use ha_lab_study::failover::{FIRST_SEED, Measurement, runs, victim};
use ha_lab_study::projection::{
    ReliabilityAssumptions, Shape, dependencies, needed_to_serve, replay, shape, system_model_of, voting_witness,
};
use ha_lab_study::{MergedResults, Task};
use ha_lab_text::calculator::years as i18n;
use ha_lab_text::{Lang, SystemRoles};
use ha_lab_typed as typed;
use ha_lab_typed::Quantity;
use yew::Callback;

use crate::browser::pool::{Pool, PoolMessage, PoolStatus};
use crate::core::Excursion;
use crate::widgets::years::{Subject, Years};

const HOUR_US: f64 = 3.6e9;
/// A time without a unit is in hours.
pub const HOURS: Quantity = Quantity::Time { unit_us: 3_600_000_000 };
/// The range of the MTTF that can be simulated, in hours.
pub const MTTF_HOURS: (f64, f64) = (1.0, 10_000_000.0);
/// The range of the MTTR that can be simulated, in hours.
pub const MTTR_HOURS: (f64, f64) = (0.001, 100_000.0);
/// The range of the share of common-cause failures, in percent.
const COMMON_CAUSE_PERCENT: (f64, f64) = (0.0, 90.0);

/// The inputs, the progress and the results of a study.
pub struct Study {
    pub scenario: Scenario,
    /// The scenario's nodes.
    pub shape: Shape,
    pub mttf: String,
    pub mttr: String,
    /// How many nodes must be up.
    pub needed: u8,
    /// Whether the system has dependencies that could fail, besides its nodes.
    pub has_dependencies: bool,
    /// Whether routers, storage and the manager fail too.
    pub all_fail: bool,
    /// Whether the master keeps serving with fewer nodes than a failover needs.
    pub serves_without_majority: bool,
    /// The text of the field for the share of common-cause failures.
    pub common_cause: String,
    /// The failover times from the first phase.
    pub failovers: Vec<Measurement>,
    /// The workers of the first phase, while it runs.
    pub failover_pool: Option<Pool>,
    /// The second phase, which simulates the years.
    pub years: Years,
}

impl Study {
    pub fn new(scenario: Scenario) -> Self {
        let defaults = ReliabilityAssumptions::usual(&scenario);
        let hours = |us: Micros| (us as f64 / HOUR_US).to_string();
        Self {
            needed: defaults.needed,
            has_dependencies: scenario.is_service()
                || voting_witness(&scenario, &defaults).is_some()
                || !dependencies(&scenario, &defaults).is_empty(),
            all_fail: defaults.all_fail,
            serves_without_majority: needed_to_serve(&scenario, &defaults).is_some(),
            common_cause: "0".to_owned(),
            shape: shape(&scenario),
            scenario,
            mttf: hours(defaults.mttf_us),
            mttr: hours(defaults.mttr_us),
            failovers: Vec::new(),
            failover_pool: None,
            years: Years { count_index: 0, ..Years::default() },
        }
    }

    pub fn parse_hours(text: &str, (min, max): (f64, f64)) -> Option<f64> {
        let us = typed::read(text, HOURS).ok()?.to_f64();
        Some(us / HOUR_US).filter(|hours| (min..=max).contains(hours))
    }

    pub fn parse_percent(text: &str) -> Option<f64> {
        let (min, max) = COMMON_CAUSE_PERCENT;
        let percent = typed::read(text, Quantity::Share).ok()?.shifted(2).to_f64();
        Some(percent).filter(|percent| (min..=max).contains(percent))
    }

    /// Returns the parsed inputs, or `None` if one is invalid.
    pub fn assumptions(&self) -> Option<ReliabilityAssumptions> {
        let us = |hours: f64| (hours * HOUR_US) as Micros;
        Some(ReliabilityAssumptions {
            mttf_us: us(Self::parse_hours(&self.mttf, MTTF_HOURS)?),
            mttr_us: us(Self::parse_hours(&self.mttr, MTTR_HOURS)?),
            needed: self.needed,
            all_fail: self.all_fail,
            common_cause_ppm: (Self::parse_percent(&self.common_cause)? * 10_000.0) as u32,
        })
    }

    /// Starts the next phase: measuring the failover if that is still needed, and otherwise simulating the years.
    pub fn start(&mut self, callback: &Callback<PoolMessage>) {
        let Some(assumptions) = self.assumptions().filter(|_| self.years.seed().is_some()) else { return };
        self.years.error = None;
        if victim(&self.scenario).is_some() && self.failovers.is_empty() {
            let task =
                Task::Failovers { scenario: self.scenario.to_json(), seed: FIRST_SEED, runs: runs(&self.scenario) };
            match Pool::start(task, callback) {
                Ok(pool) => self.failover_pool = Some(pool),
                Err(error) => self.years.error = Some(error),
            }
            return;
        }
        let model = system_model_of(&self.scenario, &self.failovers, assumptions);
        self.years.start(Subject::SystemModel(Box::new(model)), callback);
    }

    pub fn stop(&mut self) {
        self.failover_pool = None;
        if self.years.pool.is_some() {
            self.years.stop();
        }
    }

    /// Handles a worker's message.
    pub fn handle(&mut self, message: PoolMessage, callback: &Callback<PoolMessage>) {
        let Some(pool) = &mut self.failover_pool else { return self.years.handle(message) };
        match pool.handle(message) {
            PoolStatus::Unchanged | PoolStatus::Progressed => {}
            PoolStatus::Finished => {
                if let MergedResults::Failovers(runs) = pool.scheduler().sum() {
                    self.failovers.clone_from(runs);
                }
                self.failover_pool = None;
                self.start(callback);
            }
            PoolStatus::Failed(error) => (self.failover_pool, self.years.error) = (None, Some(error)),
        }
    }

    pub fn is_running(&self) -> bool {
        self.failover_pool.is_some() || self.years.pool.is_some()
    }

    /// Returns the run that replays the longest outage.
    pub fn longest_outage(&self) -> Option<Excursion> {
        let shown = self.years.results.as_ref()?;
        let history = shown.history.as_ref()?;
        let replayed = replay(&self.scenario, &self.failovers, history);
        let (length_us, years) = (history.outage.length_us, shown.tally.years);
        let (down, outage, roles) =
            (replayed.down(), replayed.place_among_outages(), SystemRoles::of(&self.scenario.system));
        let mut scenario = replayed.scenario;
        scenario.captions.clear();
        let text = |translate: &dyn Fn(Lang) -> String| Text { en: translate(Lang::En), zh: translate(Lang::Zh) };
        scenario.title = text(&|lang| i18n::worst_title(lang, years));
        scenario.story =
            text(&|lang| i18n::worst_story(lang, years, length_us, down.as_deref().map(|down| (down, roles))));
        Some(Excursion { scenario, at: replayed.at, outage })
    }
}
