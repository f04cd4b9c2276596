//! A search for weak spots in Web Workers, and its results so far.

use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_study::faults::{Row, SEEDS, merged_rows, single_failures};
use ha_lab_study::{MergedResults, Task};
use ha_lab_text::Lang;
use ha_lab_view::results::weak_spots::notes;
use yew::Callback;

use crate::browser::pool::{Pool, PoolError, PoolMessage, PoolStatus};

pub struct Search {
    pub scenario: Scenario,
    /// The results so far, worst first.
    pub rows: Vec<Row>,
    /// The number of runs in the whole search.
    pub runs: u64,
    /// The notes on the method, in the order of [`Lang::ALL`].
    pub notes: [Vec<String>; 2],
    pub error: Option<PoolError>,
    pub is_stopped: bool,
    pool: Option<Pool>,
}

impl Search {
    pub fn start(scenario: &Scenario, callback: &Callback<PoolMessage>) -> Self {
        let task = Task::Faults { scenario: Box::new(scenario.clone()), seeds: scenario.seed..scenario.seed + SEEDS };
        Self::within(task, scenario, callback)
    }

    /// Starts a task that includes the search for this scenario. Pass its messages to [`Self::handle_with`].
    pub fn within(task: Task, scenario: &Scenario, callback: &Callback<PoolMessage>) -> Self {
        let pool = Pool::start(task, callback);
        Self {
            scenario: scenario.clone(),
            rows: Vec::new(),
            runs: single_failures(scenario).len() as u64 * SEEDS,
            notes: Lang::ALL.map(|lang| notes(lang, scenario, SEEDS)),
            error: pool.as_ref().err().cloned(),
            is_stopped: false,
            pool: pool.ok(),
        }
    }

    pub fn stop(&mut self) {
        self.is_stopped |= self.pool.take().is_some();
    }

    /// Handles a worker's message.
    pub fn handle(&mut self, message: PoolMessage) {
        let scenario = self.scenario.clone();
        self.handle_with(message, |results| {
            if let MergedResults::Faults(runs) = results { merged_rows(&scenario, runs) } else { Vec::new() }
        });
    }

    /// Handles a worker's message, and takes the rows from the task's results so far.
    pub fn handle_with(&mut self, message: PoolMessage, rows_of: impl FnOnce(&MergedResults) -> Vec<Row>) {
        let Some(pool) = &mut self.pool else { return };
        let status = pool.handle(message);
        self.rows = rows_of(pool.scheduler().sum());
        match status {
            PoolStatus::Unchanged | PoolStatus::Progressed => {}
            PoolStatus::Finished => self.pool = None,
            PoolStatus::Failed(error) => (self.pool, self.error) = (None, Some(error)),
        }
    }

    pub fn is_running(&self) -> bool {
        self.pool.is_some()
    }

    /// Returns the number of jobs that are done and the number of all jobs, while the search is running.
    pub fn jobs(&self) -> Option<(u64, u64)> {
        self.pool.as_ref().map(|pool| (pool.scheduler().answered(), pool.scheduler().jobs()))
    }

    /// Returns the number of runs that are done.
    pub fn done(&self) -> u64 {
        self.rows.iter().map(|row| row.runs().len() as u64).sum()
    }

    pub fn row(&self, fault: &Action) -> Option<&Row> {
        self.rows.iter().find(|row| row.runs()[0].fault == *fault)
    }
}
