//! Grades challenges: a solution is simulated with 100 seeds and must meet the goal in every run.
//!
//! A [`Challenge`] is a failing system and a goal. A solution may change only the fields that the challenge allows.
//! Clients, faults and network stay the same, and each seed shifts the fault times, so a solution can't pass by luck or
//! by removing the fault.
//!
//! ```
//! use ha_lab_engine::lesson::Lesson;
//! use ha_lab_engine::scenario::parse;
//! use ha_lab_study::judge::Submission;
//!
//! let lesson = Lesson::parse(r#"{ "lesson": 1, "steps": [{
//!     "moment": { "scenario": "async-loss", "at": "0s" },
//!     "challenge": { "goal": { "until": "60s", "lost_writes": 0 }, "free": ["system.master_standby.replication"] }
//! }]}"#)?;
//! let asynchronous = &lesson.steps[0].snapshot.session.scenario;
//! let synchronous = parse(&asynchronous.to_json().replace(r#""mode": "async""#, r#""mode": "sync""#))?;
//! for (solution, solves) in [(asynchronous, false), (&synchronous, true)] {
//!     let submission = Submission::new(&lesson.steps[0], solution).expect("the solution fits the challenge");
//!     assert_eq!((0..20).all(|run_index| submission.world(run_index).holds()), solves);
//! }
//! # Ok::<(), ha_lab_engine::scenario::Problems>(())
//! ```

use ha_lab_engine::lesson::{Assertion, Challenge, Condition, ObservedValue, Step, Verdict};
use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::timings::set;
use ha_lab_engine::scenario::{Problems, Scenario, parse, to_text, to_value};
use ha_lab_engine::snapshot::{Snapshot, ViewState};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::ha::{Config, Part};
use serde::{Deserialize, Serialize};

use super::comparison::{instants, simulate, with_shifted_faults};
use super::progress::Progress;
use super::runs::parallel_map;

/// The number of runs that a solution must pass.
pub const RUNS: u64 = 100;

/// A solution that is ready to be graded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Submission {
    scenario: Scenario,
    goal: Assertion,
    until: SimTime,
    instants: Vec<Micros>,
}

/// The serialized form of a [`Submission`], for workers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SerializedSubmission {
    scenario: String,
    facts: Vec<Condition>,
    until_us: Micros,
}

impl SerializedSubmission {
    pub(super) fn parse(self) -> Result<Submission, Problems> {
        let (scenario, until) = (parse(&self.scenario)?, SimTime::from_us(self.until_us));
        let goal = Assertion { until: Some(until), facts: self.facts };
        Ok(Submission { instants: instants([&scenario]), scenario, goal, until })
    }
}

/// The result of a solution in one run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GradedRun {
    /// The run's index, starting at 0.
    pub world: u64,
    /// The result for each condition of the goal.
    pub verdicts: Vec<Verdict>,
    /// The limit of the simulator that the run reached. If it ended the measurement, no condition was measured.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit_reached: Option<Limit>,
}

/// The reason a solution is rejected without being run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InvalidSolution {
    /// The step has no challenge.
    NoChallenge,
    /// More machines than allowed.
    Machines {
        /// The number of machines in the solution.
        has: usize,
        /// The maximum allowed.
        most: usize,
    },
    /// The solution is a different kind of system, and lacks a field that the challenge lets you change.
    Other {
        /// The missing field.
        field: String,
    },
    /// The solution is invalid when combined with the challenge's clients and faults.
    Invalid(Problems),
}

impl GradedRun {
    /// Whether the goal was met.
    pub fn holds(&self) -> bool {
        self.verdicts.iter().all(|verdict| verdict.holds)
    }

    /// Returns how badly the goal was missed: the number of failed conditions, then the total shortfall.
    pub fn miss(&self) -> (usize, u64) {
        let missed = self.verdicts.iter().map(Verdict::miss).filter(|miss| *miss > 0);
        (missed.clone().count(), missed.sum())
    }
}

impl Submission {
    /// Copies a solution's editable fields into the challenge's scenario.
    ///
    /// # Errors
    ///
    /// Fails if the two are incompatible, or the solution has too many machines.
    pub fn new(step: &Step, solution: &Scenario) -> Result<Self, InvalidSolution> {
        let Some(Challenge { goal, machines: most, .. }) = &step.challenge else {
            return Err(InvalidSolution::NoChallenge);
        };
        let scenario = graded_scenario(step, solution)?;
        let count = machines(&scenario.config(scenario.seed));
        if let Some(most) = *most
            && count > most
        {
            return Err(InvalidSolution::Machines { has: count, most });
        }
        let until = goal.until.unwrap_or(step.snapshot.session.now);
        Ok(Self { instants: instants([&scenario]), scenario, goal: goal.clone(), until })
    }

    /// Returns the submission in the form that is sent to workers.
    pub fn case(&self) -> SerializedSubmission {
        SerializedSubmission {
            scenario: self.scenario.to_json(),
            facts: self.goal.facts.clone(),
            until_us: self.until.us(),
        }
    }

    fn scenario(&self, run_index: u64) -> Scenario {
        with_shifted_faults(&self.scenario, &self.instants, 1 + run_index)
    }

    /// Simulates and grades the run with this index.
    pub fn world(&self, run_index: u64) -> GradedRun {
        let (run, recorder) = simulate(&self.scenario(run_index), self.until);
        let mut verdicts = self.goal.judge_run(run.world(), &recorder, self.until);
        if !recorder.is_measured(self.until) {
            for verdict in &mut verdicts {
                (verdict.found, verdict.holds) = (ObservedValue::Nothing, false);
            }
        }
        GradedRun { world: run_index, verdicts, limit_reached: recorder.main_limit() }
    }

    /// Grades the first `runs` runs on `threads` threads, or fewer if cancelled.
    pub fn seeds_watched(&self, runs: u64, threads: usize, progress: &Progress) -> Vec<GradedRun> {
        progress.expect(runs);
        parallel_map(runs, threads, progress, |run_index| self.world(run_index))
    }

    /// Returns a snapshot of the end of a run, from which you can rewind to see what happened.
    pub fn snapshot(&self, run_index: u64) -> Snapshot {
        let scenario = self.scenario(run_index);
        let session =
            Session { seed: scenario.seed, scenario, actions: Vec::new(), undone: Vec::new(), now: self.until };
        Snapshot { session, hash: None, shown: ViewState::default() }
    }
}

/// Returns the scenario that is graded: the challenge's own, with the editable fields of the solution.
///
/// # Errors
///
/// Fails if the step has no challenge, or the two scenarios are incompatible.
pub fn graded_scenario(step: &Step, solution: &Scenario) -> Result<Scenario, InvalidSolution> {
    let challenge = step.challenge.as_ref().ok_or(InvalidSolution::NoChallenge)?;
    let (mut document, edited) = (to_value(&step.snapshot.session.scenario), to_value(solution));
    let unknown = step.unknown_settings();
    for path in challenge.free.iter().filter(|path| !unknown.contains(&path.as_str())) {
        let value = edited.pointer(&format!("/{}", path.replace('.', "/")));
        let value = value.ok_or_else(|| InvalidSolution::Other { field: path.clone() })?;
        document = set(&document, path, value.clone());
    }
    parse(&to_text(&document)).map_err(InvalidSolution::Invalid)
}

/// Returns the number of machines you would pay for, which excludes clients and the operator.
pub fn machines(config: &Config) -> usize {
    let is_billed = |part: &Part| !matches!(part, Part::Client(_) | Part::Operator);
    config.layout.parts().into_iter().filter(|(_, part)| is_billed(part)).count()
}
