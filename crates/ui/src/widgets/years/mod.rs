//! Simulating years in Web Workers: the state of a study, its controls and its results.
//!
//! The calculator uses it for its architecture, and the years dialog for the lab's system.

mod attribution;
pub mod controls;
pub mod results;
mod study;

use ha_lab_study::years::YEAR_US;
use ha_lab_typed as typed;
use ha_lab_typed::Quantity;
pub use study::{DiagramSource, Subject};

use self::study::StudyResults;
use crate::browser::pool::{Pool, PoolError, PoolMessage, PoolStatus};

/// A message from the [`controls`], or from a worker.
#[derive(Clone)]
pub enum YearsMsg {
    /// Sets the number of years, as an index of [`YEAR_COUNTS`].
    Count(usize),
    /// The text of the seed field.
    Seed(String),
    Start,
    /// Stops, and keeps the results so far.
    Stop,
    Worker(PoolMessage),
}

/// The numbers of years that the user can choose from.
pub const YEAR_COUNTS: [u64; 4] = [1_000, 10_000, 100_000, 1_000_000];

/// The largest integer that JavaScript represents exactly.
const MAX_SEED: u64 = (1 << 53) - 1;

/// The inputs, the workers and the results of a study.
pub struct Years {
    /// The index in [`YEAR_COUNTS`].
    pub count_index: usize,
    /// The text of the seed field.
    pub seed: String,
    /// The workers, while the study runs.
    pub pool: Option<Pool>,
    pub results: Option<StudyResults>,
    pub error: Option<PoolError>,
}

impl Default for Years {
    fn default() -> Self {
        Self { count_index: 1, seed: "1".into(), pool: None, results: None, error: None }
    }
}

impl Years {
    /// Returns the seed, if the field has a valid one.
    pub fn seed(&self) -> Option<u64> {
        let seed = typed::read(&self.seed, Quantity::Count).ok()?.whole()?;
        u64::try_from(seed).ok().filter(|seed| *seed <= MAX_SEED)
    }

    /// Starts a study and cancels the previous one. Does nothing if the seed is invalid.
    pub fn start(&mut self, subject: Subject, callback: &yew::Callback<PoolMessage>) {
        let Some(seed) = self.seed() else { return };
        let years = YEAR_COUNTS[self.count_index.min(YEAR_COUNTS.len() - 1)];
        self.pool = None;
        let task = subject.task(seed, years);
        self.results = Some(StudyResults::new(subject, seed, years));
        match Pool::start(task, callback) {
            Ok(pool) => (self.pool, self.error) = (Some(pool), None),
            Err(error) => self.error = Some(error),
        }
    }

    /// Terminates the workers, and keeps the results so far.
    pub fn stop(&mut self) {
        self.pool = None;
        if let Some(results) = &mut self.results {
            results.finish();
        }
    }

    /// Handles a worker's message.
    pub fn handle(&mut self, message: PoolMessage) {
        let Some(pool) = &mut self.pool else { return };
        let status = pool.handle(message);
        if let Some(results) = self.results.as_mut().filter(|_| status != PoolStatus::Unchanged) {
            results.update(pool.scheduler().sum());
        }
        match status {
            PoolStatus::Finished => self.stop(),
            PoolStatus::Failed(error) => (self.pool, self.error) = (None, Some(error)),
            PoolStatus::Unchanged | PoolStatus::Progressed => {}
        }
    }
}

/// Returns the length of a year in seconds.
pub fn year_s() -> f64 {
    YEAR_US as f64 / 1e6
}
