//! A study of years for the lab's scenario: its inputs, and its two phases in Web Workers.

use ha_lab_engine::scenario::{Scenario, Text};
use ha_lab_sim::Micros;
use ha_lab_study::failover::{FIRST_SEED, Measurement, RUNS, victim};
use ha_lab_study::projection::{ReliabilityAssumptions, Shape, dependencies, replay, shape, system_model_of};
use ha_lab_study::{MergedResults, Task};
use ha_lab_text::{Cast, Lang, years as i18n};
use ha_lab_typed as typed;
use ha_lab_typed::Quantity;

use crate::browser::pool::{Pool, PoolMessage, PoolStatus};
use crate::core::Excursion;
use crate::widgets::years::{Subject, Years};

const HOUR_US: f64 = 3.6e9;
/// What is typed as a time is in hours, unless it says otherwise.
pub const HOURS: Quantity = Quantity::Time { unit_us: 3_600_000_000 };
/// Shortest and longest mean times that are simulated, in hours.
pub const MTTF_HOURS: (f64, f64) = (1.0, 10_000_000.0);
pub const MTTR_HOURS: (f64, f64) = (0.001, 100_000.0);
/// Fewest and most of a hundred failures that all share.
const SHARED_PERCENT: (f64, f64) = (0.0, 90.0);

/// The way from a scenario to years.
pub struct FromLab {
    /// What is measured.
    pub scenario: Scenario,
    /// Its nodes.
    pub shape: Shape,
    pub mttf: String,
    pub mttr: String,
    pub needed: u8,
    /// There is something beside the nodes that could fail.
    pub leans: bool,
    /// Routers, storage and manager fail too.
    pub all_fail: bool,
    /// Of a hundred failures, those that all share.
    pub shared: String,
    /// What the crashes came to.
    pub measured: Vec<Measurement>,
    pub measuring: Option<Pool>,
    /// The years.
    pub years: Years,
}

impl FromLab {
    pub fn new(scenario: Scenario) -> Self {
        let usual = ReliabilityAssumptions::usual(&scenario);
        let hours = |us: Micros| (us as f64 / HOUR_US).to_string();
        Self {
            needed: usual.needed,
            leans: !dependencies(&scenario, &usual).is_empty(),
            all_fail: usual.all_fail,
            shared: "0".to_owned(),
            shape: shape(&scenario),
            scenario,
            mttf: hours(usual.mttf_us),
            mttr: hours(usual.mttr_us),
            measured: Vec::new(),
            measuring: None,
            years: Years { count_index: 0, ..Years::default() },
        }
    }

    pub fn hours(text: &str, (least, most): (f64, f64)) -> Option<f64> {
        let us = typed::read(text, HOURS).ok()?.to_f64();
        Some(us / HOUR_US).filter(|hours| (least..=most).contains(hours))
    }

    pub fn percent(text: &str) -> Option<f64> {
        let (least, most) = SHARED_PERCENT;
        let percent = typed::read(text, Quantity::Share).ok()?.shifted(2).to_f64();
        Some(percent).filter(|percent| (least..=most).contains(percent))
    }

    pub fn assumed(&self) -> Option<ReliabilityAssumptions> {
        let us = |hours: f64| (hours * HOUR_US) as Micros;
        Some(ReliabilityAssumptions {
            mttf_us: us(Self::hours(&self.mttf, MTTF_HOURS)?),
            mttr_us: us(Self::hours(&self.mttr, MTTR_HOURS)?),
            needed: self.needed,
            all_fail: self.all_fail,
            common_cause_ppm: (Self::percent(&self.shared)? * 10_000.0) as u32,
        })
    }

    pub fn start(&mut self, callback: &yew::Callback<PoolMessage>) {
        let Some(assumed) = self.assumed().filter(|_| self.years.seed().is_some()) else { return };
        self.years.error = None;
        if victim(&self.scenario).is_some() && self.measured.is_empty() {
            let task = Task::Failovers { scenario: self.scenario.to_json(), seed: FIRST_SEED, runs: RUNS };
            match Pool::start(task, callback) {
                Ok(pool) => self.measuring = Some(pool),
                Err(error) => self.years.error = Some(error),
            }
            return;
        }
        let plant = system_model_of(&self.scenario, &self.measured, assumed);
        self.years.start(Subject::SystemModel(Box::new(plant)), callback);
    }

    pub fn stop(&mut self) {
        self.measuring = None;
        if self.years.pool.is_some() {
            self.years.stop();
        }
    }

    /// Handles a worker's message.
    pub fn handle(&mut self, message: PoolMessage, callback: &yew::Callback<PoolMessage>) {
        let Some(pool) = &mut self.measuring else { return self.years.handle(message) };
        match pool.handle(message) {
            PoolStatus::Unchanged | PoolStatus::Progressed => {}
            PoolStatus::Finished => {
                if let MergedResults::Failovers(runs) = pool.scheduler().sum() {
                    self.measured.clone_from(runs);
                }
                self.measuring = None;
                self.start(callback);
            }
            PoolStatus::Failed(error) => (self.measuring, self.years.error) = (None, Some(error)),
        }
    }

    pub fn runs(&self) -> bool {
        self.measuring.is_some() || self.years.pool.is_some()
    }
}

/// Returns the run that replays the longest outage.
pub fn longest_outage(from: &FromLab) -> Option<Excursion> {
    let shown = from.years.results.as_ref()?;
    let history = shown.history.as_ref()?;
    let found = replay(&from.scenario, &from.measured, history);
    let (length_us, years) = (history.outage.length_us, shown.tally.years);
    let (down, card, cast) = (found.down(), found.place_among_outages(), Cast::of(&from.scenario.system));
    let mut scenario = found.scenario;
    let text = |say: &dyn Fn(Lang) -> String| Text { en: say(Lang::En), zh: say(Lang::Zh) };
    scenario.title = text(&|lang| i18n::worst_title(lang, years));
    scenario.story = text(&|lang| i18n::worst_story(lang, years, length_us, down.as_deref().map(|down| (down, cast))));
    Some(Excursion { scenario, at: found.at, outage: card })
}
