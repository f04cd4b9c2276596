//! A job done a little at a time, by who has something else to do meanwhile: the page itself, where a browser gives it no
//! workers.
//!
//! ```
//! use ha_lab_engine::scenario::Scenario;
//! use ha_lab_study::{Job, Slices};
//!
//! let job = Job::Failovers { scenario: Scenario::default().to_json(), seed: 1, runs: 2 };
//! let mut slices = Slices::new(job.clone());
//! let answer = loop {
//!     if let Some(answer) = slices.go_on() {
//!         break answer;
//!     }
//! };
//! assert_eq!(answer, job.run());
//! ```

use super::failover::{Measured, Trial};
use super::job::{Answer, Job, compared, seeds};
use super::worlds::{Comparison, World};
use crate::scenario::{Scenario, parse};

/// What is done of a job.
#[derive(Debug)]
pub enum Slices {
    /// A chunk of years, or one run for the judge, takes a blink: it is done at once.
    Whole(Job),
    /// Crashes take seconds: each is simulated second by second.
    Crashes {
        /// Where the master crashes.
        scenario: Box<Scenario>,
        /// Seeds that are still to come, the next one last.
        seeds: Vec<u64>,
        /// The crash that is being measured.
        trial: Option<Box<Trial>>,
        /// What the others came to.
        measured: Vec<Measured>,
    },
    /// So does a world, in which two runs are played: they come one at a time.
    Worlds {
        /// What is compared.
        comparison: Box<Comparison>,
        /// What the first worlds came to.
        worlds: Vec<World>,
    },
}

impl Slices {
    /// Nothing is done yet.
    pub fn new(job: Job) -> Self {
        if let Job::Worlds { sides, seed, runs, until_us } = &job
            && let Ok(comparison) = compared(sides, *seed, *runs, *until_us)
        {
            return Self::Worlds { comparison: Box::new(comparison), worlds: Vec::new() };
        }
        let Job::Failovers { scenario, seed, runs } = &job else { return Self::Whole(job) };
        // What cannot be read is refused as ever.
        let Ok(scenario) = parse(scenario) else { return Self::Whole(job) };
        let seeds = seeds(*seed, *runs).rev().collect();
        Self::Crashes { scenario: Box::new(scenario), seeds, trial: None, measured: Vec::new() }
    }

    /// Does a little more; the answer, once everything is done.
    pub fn go_on(&mut self) -> Option<Answer> {
        match self {
            Self::Whole(job) => Some(job.clone().run()),
            Self::Worlds { comparison, worlds } => {
                if worlds.len() as u64 == comparison.runs {
                    return Some(Answer::Worlds(std::mem::take(worlds)));
                }
                worlds.push(comparison.world(worlds.len() as u64));
                None
            }
            Self::Crashes { scenario, seeds, trial, measured } => {
                if let Some(running) = trial {
                    if let Some(found) = running.go_on() {
                        measured.push(found);
                        *trial = None;
                    }
                    return None;
                }
                let Some(seed) = seeds.pop() else { return Some(Answer::Failovers(std::mem::take(measured))) };
                match Trial::new(scenario, seed) {
                    Some(next) => *trial = Some(Box::new(next)),
                    None => return Some(Answer::nobody()),
                }
                None
            }
        }
    }
}
