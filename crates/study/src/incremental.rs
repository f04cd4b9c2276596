//! Runs a job incrementally, so that the page stays responsive in browsers without Web Workers.
//!
//! ```
//! use ha_lab_engine::scenario::Scenario;
//! use ha_lab_study::{Job, IncrementalJob};
//!
//! let job = Job::Failovers { scenario: Scenario::default().to_json(), seed: 1, runs: 2 };
//! let mut incremental = IncrementalJob::new(job.clone());
//! let result = loop {
//!     if let Some(result) = incremental.go_on() {
//!         break result;
//!     }
//! };
//! assert_eq!(result, job.run());
//! ```

use ha_lab_engine::scenario::{Scenario, parse};

use super::comparison::{Comparison, SeedResult};
use super::failover::{Measurement, Trial};
use super::faults::Batch;
use super::job::{Job, JobResult, parse_comparison, seeds};

/// The state of a job that runs incrementally.
#[derive(Debug)]
pub enum IncrementalJob {
    /// A fast job, such as one chunk or one grading run, which completes in a single step.
    Whole(Job),
    /// Failover measurements, which are slow and advance one simulated second per step.
    Crashes {
        /// The scenario whose master crashes.
        scenario: Box<Scenario>,
        /// The remaining seeds, with the next one last.
        seeds: Vec<u64>,
        /// The crash that is being measured.
        trial: Option<Box<Trial>>,
        /// The completed measurements.
        measured: Vec<Measurement>,
    },
    /// A comparison, which advances one seed per step.
    Seeds {
        /// The comparison to run.
        comparison: Box<Comparison>,
        /// The results so far.
        seeds: Vec<SeedResult>,
    },
    /// Single failures, which advance one simulated second per step.
    Faults(Box<Batch>),
}

impl IncrementalJob {
    /// Prepares a job without running any of it.
    pub fn new(job: Job) -> Self {
        if let Job::Seeds { sides, seed, runs, until_us } = &job
            && let Ok(comparison) = parse_comparison(sides, *seed, *runs, *until_us)
        {
            return Self::Seeds { comparison: Box::new(comparison), seeds: Vec::new() };
        }
        if let Job::Faults { scenario, seed, faults } = &job
            && let Ok(scenario) = parse(scenario)
        {
            return Self::Faults(Box::new(Batch::new(&scenario, *seed, faults.clone())));
        }
        if let Job::Experiment { scenario, seed, fault, follow_ups } = &job
            && let Ok(scenario) = parse(scenario)
        {
            let batch = Batch::new(&scenario, *seed, vec![fault.clone()]).followed_by(follow_ups.clone());
            return Self::Faults(Box::new(batch));
        }
        let Job::Failovers { scenario, seed, runs } = &job else { return Self::Whole(job) };
        // Let `Job::run` report an invalid scenario.
        let Ok(scenario) = parse(scenario) else { return Self::Whole(job) };
        let seeds = seeds(*seed, *runs).rev().collect();
        Self::Crashes { scenario: Box::new(scenario), seeds, trial: None, measured: Vec::new() }
    }

    /// Runs one step, and returns the result once the job is complete.
    pub fn go_on(&mut self) -> Option<JobResult> {
        match self {
            Self::Whole(job) => Some(job.clone().run()),
            Self::Faults(batch) => batch.go_on().map(JobResult::Faults),
            Self::Seeds { comparison, seeds: results } => {
                if results.len() as u64 == comparison.runs {
                    return Some(JobResult::Seeds(std::mem::take(results)));
                }
                results.push(comparison.world(results.len() as u64));
                None
            }
            Self::Crashes { scenario, seeds, trial, measured } => {
                if let Some(running) = trial {
                    if let Some(measurement) = running.go_on() {
                        measured.push(measurement);
                        *trial = None;
                    }
                    return None;
                }
                let Some(seed) = seeds.pop() else { return Some(JobResult::Failovers(std::mem::take(measured))) };
                match Trial::new(scenario, seed) {
                    Some(next) => *trial = Some(Box::new(next)),
                    None => return Some(JobResult::no_failover()),
                }
                None
            }
        }
    }
}
