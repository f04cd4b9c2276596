//! Searches for a run in which a program violates safety: two masters serve, an epoch is used twice, an acknowledged write is lost,
//! or the program stops with an error.
//!
//! A run depends only on the program and its number. Jobs may finish in any order, and the result is that of the lowest number.

mod counterexample;
mod faults;
mod steps;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use ha_lab_engine::causes::SlicedWork;
use ha_lab_engine::scenario::{read_back, to_value};
use serde::{Deserialize, Serialize};

pub use self::counterexample::Counterexample;
use crate::trial::SEARCH_OPERATIONS;

/// The number of runs that a search makes by default.
pub const RUNS: u64 = 1_000;
const RUNS_PER_JOB: u64 = 10;

/// Work that its owner advances, and that has a result.
pub struct Pending<T>(SlicedWork, Rc<Cell<Option<T>>>);

impl<T: 'static> Pending<T> {
    pub fn new(work: impl Future<Output = T> + 'static) -> Self {
        ha_lab_script::install();
        let result = Rc::new(Cell::new(None));
        let shared = Rc::clone(&result);
        Self(SlicedWork::new(async move { shared.set(Some(work.await)) }), result)
    }

    /// Works until `should_stop` returns true. Returns the result once, when it is complete.
    pub fn advance(&mut self, should_stop: &mut dyn FnMut() -> bool) -> Option<T> {
        self.0.advance(should_stop);
        self.1.take()
    }

    /// Works until the result is complete.
    ///
    /// # Panics
    ///
    /// If [`Self::advance`] has already returned it.
    pub fn finish(mut self) -> T {
        self.advance(&mut || false).expect("work that is never stopped has a result")
    }
}

/// A part of a search, for a thread or a Web Worker.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Job {
    program: String,
    /// What has broken an earlier version of the program. It is tried before the runs.
    kept: Option<Counterexample>,
    runs: Range<u64>,
}

/// The result of a job.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Answer {
    runs: Range<u64>,
    /// The runs that have ended early, because the program computes so much.
    cut_short: u64,
    found: Option<Counterexample>,
}

impl Job {
    pub fn from_json(text: &str) -> Option<Self> {
        read_back(text).ok()
    }

    pub fn to_json(&self) -> String {
        to_value(self).to_string()
    }

    pub fn start(self) -> Pending<Answer> {
        Pending::new(async move {
            let mut answer = Answer { runs: self.runs.clone(), cut_short: 0, found: None };
            if let Some(kept) = &self.kept {
                answer.found = kept.shrink(&self.program).await;
            }
            // An edit moves the times of the elections, which the run with the same number follows.
            for number in self.kept.iter().map(|kept| kept.run).chain(self.runs) {
                if answer.found.is_some() {
                    break;
                }
                let trial = faults::run(&self.program, number).await;
                answer.cut_short += u64::from(trial.operations > SEARCH_OPERATIONS && answer.runs.contains(&number));
                if let Some(found) = Counterexample::of(&trial) {
                    answer.found = found.shrink(&self.program).await;
                }
            }
            answer
        })
    }
}

impl Answer {
    pub fn from_json(text: &str) -> Option<Self> {
        read_back(text).ok()
    }

    pub fn to_json(&self) -> String {
        to_value(self).to_string()
    }
}

/// Hands out the jobs of a search, and merges their answers.
#[derive(Clone, Debug)]
pub struct Search {
    program: String,
    kept: Option<Counterexample>,
    runs: u64,
    handed_out: u64,
    /// The answers after the first gap, by their first run.
    ahead: BTreeMap<u64, Answer>,
    tried: u64,
    cut_short: u64,
    found: Option<Counterexample>,
}

impl Search {
    pub fn new(program: &str, runs: u64, kept: Option<Counterexample>) -> Self {
        Self {
            program: program.to_owned(),
            kept,
            runs,
            handed_out: 0,
            ahead: BTreeMap::new(),
            tried: 0,
            cut_short: 0,
            found: None,
        }
    }

    pub fn program(&self) -> &str {
        &self.program
    }

    /// Goes on after the runs that have been tried, up to this number. Jobs that are still out must not be answered.
    pub fn resume(&mut self, runs: u64) {
        (self.runs, self.handed_out) = (runs, self.tried);
        self.ahead.clear();
    }

    pub fn hand_out(&mut self) -> Option<Job> {
        let has_found = self.found.is_some() || self.ahead.values().any(|answer| answer.found.is_some());
        let (first, last) = (self.handed_out + 1, self.runs.min(self.handed_out + RUNS_PER_JOB));
        (!has_found && first <= last).then(|| {
            self.handed_out = last;
            Job { program: self.program.clone(), kept: self.kept.clone().filter(|_| first == 1), runs: first..last + 1 }
        })
    }

    pub fn take(&mut self, answer: Answer) {
        self.ahead.insert(answer.runs.start, answer);
        while self.found.is_none()
            && let Some(next) = self.ahead.remove(&(self.tried + 1))
        {
            (self.tried, self.cut_short, self.found) = (next.runs.end - 1, self.cut_short + next.cut_short, next.found);
        }
    }

    /// Returns the number of runs that have been tried without a gap, and of all.
    pub fn progress(&self) -> (u64, u64) {
        (self.tried, self.runs)
    }

    /// Returns how many of them have ended early, because the program computes so much.
    pub(crate) fn cut_short(&self) -> u64 {
        self.cut_short
    }

    pub fn found(&self) -> Option<&Counterexample> {
        self.found.as_ref()
    }

    pub fn is_over(&self) -> bool {
        self.found.is_some() || self.tried >= self.runs
    }

    /// Runs it on this many threads, until it is over or `goes_on` returns false. That gets the number of runs so far.
    #[cfg(not(target_arch = "wasm32"))]
    #[must_use]
    pub fn run(self, threads: usize, goes_on: impl Fn(u64) -> bool + Sync) -> Self {
        let search = std::sync::Mutex::new(self);
        let next = |answer: Option<Answer>| {
            let mut search = search.lock().expect("no job has panicked");
            if let Some(answer) = answer {
                search.take(answer);
            }
            goes_on(search.tried).then(|| search.hand_out()).flatten()
        };
        std::thread::scope(|scope| {
            for _ in 0..threads {
                scope.spawn(|| {
                    let mut answer = None;
                    while let Some(job) = next(answer.take()) {
                        answer = Some(job.start().finish());
                    }
                });
            }
        });
        search.into_inner().expect("no job has panicked")
    }
}

/// Returns the run to watch.
pub fn replay(found: &Counterexample, program: &str) -> Pending<crate::Replay> {
    let (found, program) = (found.clone(), program.to_owned());
    Pending::new(async move { found.replay(&program).await })
}
