//! Splits studies into jobs for Web Workers, which share no memory with the page.
//!
//! 1. A [`Task`] is a whole study: a long-term simulation, failover measurements, a comparison over many seeds, a search
//!    for weak spots, or the grading of a challenge. It is split into [`Job`]s whose size doesn't depend on the workers.
//! 2. A [`Scheduler`] hands out the jobs one at a time and accepts the [`JobResult`]s in any order.
//! 3. Results are merged in job order and never past a gap. A partial result therefore equals that of a shorter study,
//!    and the final result is byte-identical to an unsplit run.
//!
//! Jobs and results are sent as JSON ([`WorkerMessage`]).
//!
//! ```
//! use ha_lab_engine::scenario::Scenario;
//! use ha_lab_study::{Scheduler, MergedResults, Task, WorkerMessage};
//!
//! let task = Task::Failovers { scenario: Scenario::default().to_json(), seed: 1, runs: 6 };
//! let mut scheduler = Scheduler::new(task);
//! while let Some((number, job)) = scheduler.hand_out() {
//!     let WorkerMessage::Answer(answer) = WorkerMessage::to(&job.to_json()) else { panic!("the job has a result") };
//!     scheduler.take(number, answer).unwrap();
//! }
//! let MergedResults::Failovers(runs) = scheduler.sum() else { panic!("the result matches the job") };
//! assert_eq!((runs.len(), runs[5].seed, scheduler.is_over()), (6, 6, true));
//! ```

use std::ops::Range;

use ha_lab_engine::scenario::{Action, Scenario, parse, read_back};
use litemap::LiteMap;
use serde::{Deserialize, Serialize};

use super::comparison::{Comparison, SeedResult};
use super::failover::{self, Measurement};
use super::faults::{self, Batch, FaultRun, FollowUp};
use super::judge::{GradedRun, RUNS, SerializedSubmission};
use super::years::{Diagram, DiagramStudy, DiagramTally, RareTally, Study, SystemModel, Tally};
use super::{MAX_SEED, limits};

/// The number of crashes per job, about a second's work on a slow machine.
pub const RUNS_PER_JOB: u64 = 5;

/// A complete study.
#[derive(Clone, Debug, PartialEq)]
pub enum Task {
    /// A long-term simulation of a system model.
    Years {
        /// The system model.
        system_model: Box<SystemModel>,
        /// Seed of the study.
        seed: u64,
        /// The number of years to simulate.
        years: u64,
    },
    /// A long-term simulation of a reliability block diagram.
    Diagram {
        /// The block diagram.
        diagram: Box<Diagram>,
        /// Seed of the study.
        seed: u64,
        /// The number of years to simulate.
        years: u64,
    },
    /// Failover measurements, with one master crash per seed.
    Failovers {
        /// The scenario, as a document.
        scenario: String,
        /// Seed of the first run.
        seed: u64,
        /// The number of runs.
        runs: u64,
    },
    /// A comparison of two scenarios over many seeds.
    Seeds {
        /// The two scenario documents.
        sides: [String; 2],
        /// Seed of the first run.
        seed: u64,
        /// The number of seeds.
        runs: u64,
        /// How long each run is, in simulated time.
        until_us: u64,
    },
    /// Grading of a challenge's solution, over all required seeds.
    Judge(SerializedSubmission),
    /// Every single failure of a system.
    Faults {
        /// The scenario.
        scenario: Box<Scenario>,
        /// The seeds with which each failure is tried.
        seeds: Range<u64>,
    },
    /// Jobs of the kinds [`Job::Faults`] and [`Job::Experiment`], which may have different scenarios.
    Batches(Vec<Job>),
}

/// A self-contained part of a task.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Job {
    /// One chunk of a long-term study.
    Years {
        /// The system model.
        system_model: Box<SystemModel>,
        /// Seed of the study.
        seed: u64,
        /// Years of the whole study.
        years: u64,
        /// The chunk's index.
        chunk: u64,
    },
    /// One chunk of importance sampling, used when the plain simulation sees almost no outages.
    Rare {
        /// The system model.
        system_model: Box<SystemModel>,
        /// Seed of the study.
        seed: u64,
        /// Years of the whole study.
        years: u64,
        /// The chunk's index.
        chunk: u64,
    },
    /// One chunk of a block diagram's long-term study.
    Diagram {
        /// The block diagram.
        diagram: Box<Diagram>,
        /// Seed of the study.
        seed: u64,
        /// Years of the whole study.
        years: u64,
        /// The chunk's index.
        chunk: u64,
    },
    /// A batch of failover measurements.
    Failovers {
        /// The scenario, as a document.
        scenario: String,
        /// Seed of the first run.
        seed: u64,
        /// The number of runs.
        runs: u64,
    },
    /// A comparison of two scenarios over a batch of seeds.
    Seeds {
        /// The two scenario documents.
        sides: [String; 2],
        /// Seed of the first run.
        seed: u64,
        /// The number of seeds.
        runs: u64,
        /// How long each run is, in simulated time.
        until_us: u64,
    },
    /// Grading of a challenge's solution, for the run with this index.
    Judge(SerializedSubmission, u64),
    /// A batch of single failures.
    Faults {
        /// The scenario, as a document.
        scenario: String,
        /// The seed of all runs.
        seed: u64,
        /// The faults, one for each run.
        faults: Vec<Action>,
    },
    /// One run of a fault that other actions follow.
    Experiment {
        /// The scenario, as a document.
        scenario: String,
        /// The run's seed.
        seed: u64,
        /// The first fault.
        fault: Action,
        /// The actions that follow it.
        follow_ups: Vec<FollowUp>,
    },
}

/// The result of a job.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JobResult {
    /// The totals of a long-term simulation.
    Years(Box<Tally>),
    /// The totals of importance sampling.
    Rare(Box<RareTally>),
    /// The totals of a block diagram's simulation.
    Diagram(Box<DiagramTally>),
    /// Failover measurements, in seed order.
    Failovers(Vec<Measurement>),
    /// Comparison results, in seed order.
    Seeds(Vec<SeedResult>),
    /// The grade for one run.
    Judged(GradedRun),
    /// The job failed. Holds the reason in English, for a report.
    Refused(String),
    /// The results of single failures, in the job's order.
    Faults(Vec<FaultRun>),
}

/// A message from a worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WorkerMessage {
    /// The worker has started and accepts jobs.
    Ready,
    /// The result of the worker's last job.
    Answer(JobResult),
    /// The worker has stopped because of a bug.
    Broken(String),
}

impl WorkerMessage {
    /// Runs a JSON-encoded job and returns the reply.
    pub fn to(job: &str) -> Self {
        let result = read_back::<Job>(job).map_or_else(JobResult::Refused, Job::run);
        Self::Answer(result)
    }

    /// Parses a message from JSON. Invalid input is treated as a broken worker.
    pub fn read(text: &str) -> Self {
        read_back(text).unwrap_or_else(Self::Broken)
    }

    /// Serializes the message to JSON.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }
}

impl Job {
    /// Serializes the job to JSON.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Runs the job.
    pub fn run(self) -> JobResult {
        match self {
            Self::Years { system_model: model, seed, years, chunk } => {
                let tally = Study { system_model: &model, seed, years }.chunk(chunk);
                tally.map_or_else(
                    |error| JobResult::Refused(error.to_string()),
                    |tally| JobResult::Years(Box::new(tally)),
                )
            }
            Self::Rare { system_model: model, seed, years, chunk } => {
                let tally = Study { system_model: &model, seed, years }.rare_chunk(chunk);
                tally.map_or_else(
                    |error| JobResult::Refused(error.to_string()),
                    |tally| JobResult::Rare(Box::new(tally)),
                )
            }
            Self::Diagram { diagram, seed, years, chunk } => {
                let tally = DiagramStudy { diagram: &diagram, seed, years }.chunk(chunk);
                tally.map_or_else(
                    |error| JobResult::Refused(error.to_string()),
                    |tally| JobResult::Diagram(Box::new(tally)),
                )
            }
            Self::Failovers { scenario, seed, runs } => {
                let scenario = match parse(&scenario) {
                    Ok(scenario) => scenario,
                    Err(problems) => return JobResult::Refused(problems.to_string()),
                };
                let measured: Option<Vec<_>> =
                    seeds(seed, runs).map(|seed| failover::measure(&scenario, seed)).collect();
                measured.map_or_else(JobResult::no_failover, JobResult::Failovers)
            }
            Self::Judge(submission, run) => match submission.parse() {
                Ok(graded) => JobResult::Judged(graded.world(run)),
                Err(problems) => JobResult::Refused(problems.to_string()),
            },
            Self::Seeds { sides, seed, runs, until_us } => match parse_comparison(&sides, seed, runs, until_us) {
                Ok(comparison) => JobResult::Seeds(comparison.run(1)),
                Err(refused) => refused,
            },
            Self::Faults { scenario, seed, faults } => match parse(&scenario) {
                Ok(scenario) => JobResult::Faults(Batch::new(&scenario, seed, faults).finish()),
                Err(problems) => JobResult::Refused(problems.to_string()),
            },
            Self::Experiment { scenario, seed, fault, follow_ups } => match parse(&scenario) {
                Ok(scenario) => {
                    JobResult::Faults(Batch::new(&scenario, seed, vec![fault]).followed_by(follow_ups).finish())
                }
                Err(problems) => JobResult::Refused(problems.to_string()),
            },
        }
    }
}

/// Builds the comparison, if both scenarios are valid.
pub(super) fn parse_comparison(
    sides: &[String; 2],
    seed: u64,
    runs: u64,
    until_us: u64,
) -> Result<Comparison, JobResult> {
    let read = |side: &String| parse(side).map_err(|problems| JobResult::Refused(problems.to_string()));
    Ok(Comparison { sides: [read(&sides[0])?, read(&sides[1])?], seed, runs, until_us })
}

/// Returns one seed per crash.
pub(super) fn seeds(first: u64, runs: u64) -> impl DoubleEndedIterator<Item = u64> {
    (0..runs.min(limits::RUNS)).map(move |run| (first + run) & MAX_SEED)
}

impl JobResult {
    /// Returns the error for a system without failover.
    pub(super) fn no_failover() -> Self {
        Self::Refused("nobody takes over in it".to_owned())
    }
}

/// The merged results of all jobs up to the first gap.
#[derive(Clone, Debug, PartialEq)]
pub enum MergedResults {
    /// Long-term totals, plus importance sampling totals if the first chunk saw almost no outages.
    Years(Box<Tally>, Option<Box<RareTally>>),
    /// The totals of a block diagram's simulation.
    Diagram(Box<DiagramTally>),
    /// Failover measurements, in seed order.
    Failovers(Vec<Measurement>),
    /// Comparison results, in seed order.
    Seeds(Vec<SeedResult>),
    /// A solution's grades, in run order.
    Judged(Vec<GradedRun>),
    /// The results of single failures, in seed order.
    Faults(Vec<FaultRun>),
    /// The runs of each job, in job order.
    Batches(Vec<Vec<FaultRun>>),
}

/// The reason a [`Scheduler`] rejected a job's result.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RejectedResult {
    /// The job failed.
    #[error("{0}")]
    Refused(String),
    /// The result belongs to a different kind of task.
    #[error("an answer to another question")]
    Other,
}

/// The scheduler for a running task.
#[derive(Clone, Debug, PartialEq)]
pub struct Scheduler {
    task: Task,
    jobs: u64,
    next: u64,
    /// Results that arrived out of order.
    out_of_order: LiteMap<u64, JobResult>,
    merged: u64,
    sum: MergedResults,
}

impl Scheduler {
    /// Starts a task, capped by [`limits`].
    pub fn new(task: Task) -> Self {
        let (jobs, sum) = match &task {
            Task::Years { system_model: model, seed, years } => (
                Study { system_model: model, seed: *seed, years: *years }.chunks(),
                MergedResults::Years(Box::default(), None),
            ),
            Task::Diagram { diagram, seed, years } => {
                (DiagramStudy { diagram, seed: *seed, years: *years }.chunks(), MergedResults::Diagram(Box::default()))
            }
            Task::Failovers { runs, .. } => {
                (runs.min(&limits::RUNS).div_ceil(RUNS_PER_JOB), MergedResults::Failovers(Vec::new()))
            }
            // Use one seed per job, so the first result appears quickly and the workers finish together.
            Task::Seeds { runs, .. } => (*runs.min(&limits::RUNS), MergedResults::Seeds(Vec::new())),
            Task::Judge(_) => (RUNS, MergedResults::Judged(Vec::new())),
            Task::Faults { scenario, seeds } => (faults::jobs(scenario, seeds), MergedResults::Faults(Vec::new())),
            Task::Batches(jobs) => (jobs.len() as u64, MergedResults::Batches(Vec::new())),
        };
        Self { task, jobs, next: 0, out_of_order: LiteMap::new(), merged: 0, sum }
    }

    /// Returns the task.
    pub fn task(&self) -> &Task {
        &self.task
    }

    /// Returns the next unassigned job and its number.
    pub fn hand_out(&mut self) -> Option<(u64, Job)> {
        let number = self.next;
        if number >= self.jobs {
            return None;
        }
        self.next += 1;
        let job = match &self.task {
            Task::Years { system_model: model, seed, years } => {
                let (model, seed, years) = (model.clone(), *seed, *years);
                let chunks = Study { system_model: &model, seed, years }.chunks();
                match number.checked_sub(chunks) {
                    None => Job::Years { system_model: model, seed, years, chunk: number },
                    Some(chunk) => Job::Rare { system_model: model, seed, years, chunk },
                }
            }
            Task::Diagram { diagram, seed, years } => {
                Job::Diagram { diagram: diagram.clone(), seed: *seed, years: *years, chunk: number }
            }
            Task::Failovers { scenario, seed, runs } => {
                let from = number * RUNS_PER_JOB;
                let runs = (runs - from).min(RUNS_PER_JOB);
                Job::Failovers { scenario: scenario.clone(), seed: seed + from, runs }
            }
            Task::Seeds { sides, seed, until_us, .. } => {
                Job::Seeds { sides: sides.clone(), seed: seed + number, runs: 1, until_us: *until_us }
            }
            Task::Judge(submission) => Job::Judge(submission.clone(), number),
            Task::Faults { scenario, seeds } => {
                let (seed, faults) = faults::job(scenario, seeds.start, number);
                Job::Faults { scenario: scenario.to_json(), seed, faults }
            }
            Task::Batches(jobs) => jobs[number as usize].clone(),
        };
        Some((number, job))
    }

    /// Accepts a job's result. Results can arrive in any order.
    ///
    /// # Errors
    ///
    /// Fails if the job failed or the result belongs to a different kind of task.
    pub fn take(&mut self, number: u64, result: JobResult) -> Result<(), RejectedResult> {
        match (&result, &self.sum) {
            (JobResult::Refused(reason), _) => return Err(RejectedResult::Refused(reason.clone())),
            (JobResult::Years(_) | JobResult::Rare(_), MergedResults::Years(..))
            | (JobResult::Diagram(_), MergedResults::Diagram(_))
            | (JobResult::Failovers(_), MergedResults::Failovers(_))
            | (JobResult::Judged(_), MergedResults::Judged(_))
            | (JobResult::Faults(_), MergedResults::Faults(_) | MergedResults::Batches(_))
            | (JobResult::Seeds(_), MergedResults::Seeds(_)) => {}
            _ => return Err(RejectedResult::Other),
        }
        self.decide_on_sampling(number, &result);
        self.out_of_order.insert(number, result);
        while let Some(result) = self.out_of_order.remove(&self.merged) {
            match (result, &mut self.sum) {
                (JobResult::Years(tally), MergedResults::Years(sum, _)) => sum.add(&tally),
                (JobResult::Rare(tally), MergedResults::Years(_, sum)) => sum.get_or_insert_default().add(&tally),
                (JobResult::Diagram(tally), MergedResults::Diagram(sum)) => sum.add(&tally),
                (JobResult::Failovers(runs), MergedResults::Failovers(all)) => all.extend(runs),
                (JobResult::Seeds(results), MergedResults::Seeds(all)) => all.extend(results),
                (JobResult::Judged(run), MergedResults::Judged(all)) => all.push(run),
                (JobResult::Faults(runs), MergedResults::Faults(all)) => all.extend(runs),
                (JobResult::Faults(runs), MergedResults::Batches(all)) => all.push(runs),
                _ => return Err(RejectedResult::Other),
            }
            self.merged += 1;
        }
        Ok(())
    }

    /// Uses the first chunk to decide on importance sampling, which doubles the number of jobs.
    fn decide_on_sampling(&mut self, number: u64, result: &JobResult) {
        if let (0, JobResult::Years(first), Task::Years { system_model: model, seed, years }) =
            (number, result, &self.task)
        {
            let study = Study { system_model: model, seed: *seed, years: *years };
            if study.is_rare_after(first) {
                self.jobs = 2 * study.chunks();
            }
        }
    }

    /// Returns the results merged so far.
    pub fn sum(&self) -> &MergedResults {
        &self.sum
    }

    /// Returns the number of jobs completed, including those not yet merged.
    pub fn answered(&self) -> u64 {
        self.merged + self.out_of_order.len() as u64
    }

    /// Returns the number of jobs merged.
    pub fn merged(&self) -> u64 {
        self.merged
    }

    /// Returns the total number of jobs.
    pub fn jobs(&self) -> u64 {
        self.jobs
    }

    /// Whether everything is done.
    pub fn is_over(&self) -> bool {
        self.merged == self.jobs
    }
}

#[cfg(test)]
mod tests {
    use super::super::years::{Distribution, FailoverConfig, Report, Serving, Shard, ShardResult};
    use super::*;

    fn pair() -> SystemModel {
        let hour_us = 3_600_000_000;
        let exponential = |hours: u64| Distribution::Exponential { mean_us: hours * hour_us };
        let failovers = Distribution::Empirical(vec![20_000_000, 30_000_000, 40_000_000]);
        let serving = Serving::Leader(FailoverConfig::lasting(failovers));
        SystemModel { crews: 2, ..SystemModel::of(2, 1, exponential(1_000), exponential(10), serving) }
    }

    fn answer(job: &Job) -> JobResult {
        match WorkerMessage::read(&WorkerMessage::to(&job.to_json()).to_json()) {
            WorkerMessage::Answer(answer) => answer,
            other => panic!("{other:?}"),
        }
    }

    /// Whatever order results arrive in, the total is byte-identical to that of an unsplit study.
    #[test]
    fn results_in_any_order_equal_an_unsplit_study() {
        let model = pair();
        let study = Study { system_model: &model, seed: 5, years: 45_000 };
        let whole = Report::of(study, study.run(1).unwrap()).unwrap().to_json().to_string();
        for order in [[0, 1, 2, 3, 4], [4, 3, 2, 1, 0], [2, 0, 4, 1, 3]] {
            let mut scheduler =
                Scheduler::new(Task::Years { system_model: Box::new(model.clone()), seed: 5, years: 45_000 });
            let jobs: Vec<_> = std::iter::from_fn(|| scheduler.hand_out()).collect();
            assert_eq!(jobs.len(), 5);
            for (done, index) in (1..).zip(order) {
                let (number, job) = &jobs[index];
                scheduler.take(*number, answer(job)).unwrap();
                assert_eq!(scheduler.answered(), done);
            }
            let MergedResults::Years(tally, None) = scheduler.sum() else {
                panic!("expected the result of a long-term study")
            };
            let report = Report::of(study, (**tally).clone()).unwrap();
            assert_eq!(report.to_json().to_string(), whole, "order {order:?}");
        }
    }

    /// A partial result never skips a chunk, so it equals the result of a shorter study.
    #[test]
    fn merging_stops_at_a_gap() {
        let model = pair();
        let mut scheduler =
            Scheduler::new(Task::Years { system_model: Box::new(model.clone()), seed: 5, years: 45_000 });
        let jobs: Vec<_> = std::iter::from_fn(|| scheduler.hand_out()).collect();
        for (index, merged) in [(1, 0), (0, 2), (3, 2)] {
            scheduler.take(jobs[index].0, answer(&jobs[index].1)).unwrap();
            assert_eq!(scheduler.merged(), merged, "after job {index}");
        }
        let shorter = Study { system_model: &model, seed: 5, years: 20_000 }.run(1).unwrap();
        assert_eq!(*scheduler.sum(), MergedResults::Years(Box::new(shorter), None));
        assert!(!scheduler.is_over());
    }

    /// When outages are rare, importance sampling gives the same result as on the command line.
    #[test]
    fn importance_sampling_equals_an_unsplit_study() {
        let exponential = |hours: u64| Distribution::Exponential { mean_us: hours * 3_600_000_000 };
        let model =
            SystemModel { crews: 3, ..SystemModel::of(3, 1, exponential(10_000), exponential(1), Serving::Everybody) };
        let study = Study { system_model: &model, seed: 2, years: 15_000 };
        let whole = ShardResult::run(&study, Shard::WHOLE, 1, false).unwrap();
        assert!(whole.rare.is_some(), "three simultaneous failures are rare in 15,000 years");
        let mut scheduler =
            Scheduler::new(Task::Years { system_model: Box::new(model.clone()), seed: 2, years: 15_000 });
        while let Some((number, job)) = scheduler.hand_out() {
            scheduler.take(number, answer(&job)).unwrap();
        }
        assert!(scheduler.is_over() && scheduler.jobs() == 4);
        assert_eq!(*scheduler.sum(), MergedResults::Years(Box::new(whole.tally), whole.rare.map(Box::new)));
    }

    /// A block diagram's chunks are merged like a system model's.
    #[test]
    fn diagram_chunks_are_merged_in_order() {
        let part = Diagram::SystemModel(Box::new(pair()));
        let diagram = Diagram::Of { needed: 1, blocks: vec![part.clone(), part] };
        let whole = DiagramStudy { diagram: &diagram, seed: 4, years: 25_000 }.run(1).unwrap();
        let mut scheduler = Scheduler::new(Task::Diagram { diagram: Box::new(diagram), seed: 4, years: 25_000 });
        let jobs: Vec<_> = std::iter::from_fn(|| scheduler.hand_out()).collect();
        for index in [2, 0, 1] {
            scheduler.take(jobs[index].0, answer(&jobs[index].1)).unwrap();
        }
        assert!(scheduler.is_over());
        assert_eq!(*scheduler.sum(), MergedResults::Diagram(Box::new(whole)));
    }

    #[test]
    fn invalid_jobs_and_results_are_rejected() {
        let impossible = SystemModel { nodes: 0, ..pair() };
        let mut scheduler = Scheduler::new(Task::Years { system_model: Box::new(impossible), seed: 1, years: 1_000 });
        let (number, job) = scheduler.hand_out().unwrap();
        let refused = scheduler.take(number, answer(&job)).unwrap_err();
        assert_eq!(refused.to_string(), "nodes: expected from 1 to 16");
        assert!(matches!(WorkerMessage::to("{}"), WorkerMessage::Answer(JobResult::Refused(_))));
        assert!(matches!(WorkerMessage::read("what?"), WorkerMessage::Broken(_)));
        let mut scheduler = Scheduler::new(Task::Failovers { scenario: "{}".to_owned(), seed: 1, runs: 1 });
        let (number, job) = scheduler.hand_out().unwrap();
        assert!(matches!(scheduler.take(number, answer(&job)), Err(RejectedResult::Refused(_))));
        assert_eq!(scheduler.take(0, JobResult::Years(Box::default())), Err(RejectedResult::Other));
    }

    #[test]
    fn failovers_are_merged_in_seed_order() {
        let scenario = Scenario::default().to_json();
        let mut scheduler = Scheduler::new(Task::Failovers { scenario, seed: 3, runs: 7 });
        let mut jobs: Vec<_> = std::iter::from_fn(|| scheduler.hand_out()).collect();
        jobs.reverse();
        for (number, job) in jobs {
            scheduler.take(number, answer(&job)).unwrap();
        }
        let MergedResults::Failovers(runs) = scheduler.sum() else { panic!("expected failover measurements") };
        let seeds: Vec<_> = runs.iter().map(|run| run.seed).collect();
        assert_eq!(seeds, [3, 4, 5, 6, 7, 8, 9]);
    }

    /// The result doesn't depend on how seeds are distributed over workers.
    #[test]
    fn comparisons_are_merged_in_seed_order() {
        let scenario = Scenario::default();
        let whole = Comparison { sides: [scenario.clone(), scenario.clone()], seed: 3, runs: 3, until_us: 5_000_000 };
        let sides = [scenario.to_json(), scenario.to_json()];
        let mut scheduler = Scheduler::new(Task::Seeds { sides, seed: 3, runs: 3, until_us: 5_000_000 });
        let jobs: Vec<_> = std::iter::from_fn(|| scheduler.hand_out()).collect();
        for index in [2, 0, 1] {
            scheduler.take(jobs[index].0, answer(&jobs[index].1)).unwrap();
        }
        assert!(scheduler.is_over());
        assert_eq!(*scheduler.sum(), MergedResults::Seeds(whole.run(2)));
        let mut refused =
            Scheduler::new(Task::Seeds { sides: ["{}".into(), "{}".into()], seed: 1, runs: 1, until_us: 1 });
        let (number, job) = refused.hand_out().unwrap();
        assert!(matches!(refused.take(number, answer(&job)), Err(RejectedResult::Refused(_))));
    }
}
