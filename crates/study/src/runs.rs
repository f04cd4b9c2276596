//! Runs a study's simulations in parallel.

use std::convert::Infallible;

use ha_lab_engine::scenario::{Objective, Run, Scenario};
use ha_lab_sim::{Micros, SimTime, TraceHash};
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::measure::{
    self, Attainments, Elections, Losses, Metrics, MetricsRecorder, Phases, Reads, Remedy, Responses, ServiceIncident,
    Writes,
};
use ha_lab_systems::sort;

use super::limits;
use super::progress::{Progress, parallel_sum};

/// The largest seed: 2⁵³ − 1, which JavaScript can represent exactly.
pub(super) const MAX_SEED: u64 = (1 << 53) - 1;

/// The runs to simulate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Study {
    /// Seed of the first run. Later runs use consecutive seeds.
    pub seed: u64,
    /// The number of runs.
    pub runs: u64,
    /// The duration of each run, in simulated time.
    pub until: SimTime,
}

/// An outage that has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    /// The outage's duration.
    pub length_us: Micros,
    /// What ended the outage.
    pub remedy: Remedy,
    /// The outage's phases, which add up to its duration.
    pub phases: Phases,
}

/// The result of one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunResult {
    /// The run's seed.
    pub seed: u64,
    /// The outages that ended during the run.
    pub outages: Vec<Outage>,
    /// Whether an outage was ongoing at the end.
    pub open: bool,
    /// The users' incidents, each with what ended it. The two fields above are measured by probes.
    #[doc(hidden)]
    pub incidents: Vec<(ServiceIncident, Option<Remedy>)>,
    /// The writes that were lost, apart from those that are only at risk.
    #[doc(hidden)]
    pub losses: Losses,
    /// The run's elections.
    pub elections: Vec<ha_lab_systems::measure::Election>,
    /// The write counts.
    pub writes: Writes,
    /// The read counts.
    pub reads: Reads,
    /// Whether the run met the scenario's objectives.
    pub attainments: Attainments,
    /// The latencies of writes and reads, in that order.
    pub responses: [Responses; 2],
    /// The trace hash.
    pub trace_hash: u64,
    /// The first limit of the simulator that the run reached. If there is one, a real system's result may differ.
    pub limit_reached: Option<Limit>,
}

impl Study {
    /// Simulates all runs on `threads` threads, and returns the results in seed order.
    pub fn run(&self, scenario: &Scenario, threads: usize) -> Vec<RunResult> {
        self.run_watched(scenario, threads, &Progress::default())
    }

    /// Like [`Self::run`], with progress reporting and cancellation.
    pub fn run_watched(&self, scenario: &Scenario, threads: usize, progress: &Progress) -> Vec<RunResult> {
        progress.expect(self.runs.min(limits::RUNS));
        parallel_map(self.runs.min(limits::RUNS), threads, progress, |number| self.run_one(scenario, number))
    }

    fn run_one(&self, scenario: &Scenario, number: u64) -> RunResult {
        let seed = (self.seed + number) & MAX_SEED;
        let mut run = Run::new(scenario, seed);
        let config = run.world().config();
        let mut sinks = (TraceHash::new(seed), (MetricsRecorder::new(config), Elections::new(config)));
        run.start(&mut sinks);
        run.run_until(self.until, &mut sinks);
        let (hash, (recorder, elections)) = sinks;
        let finished = |outage: &measure::ProbeOutage| {
            let length_us = outage.outage_us(self.until);
            Some(Outage { length_us, remedy: outage.remedy?, phases: outage.phases })
        };
        let with_remedy = |incident: ServiceIncident| (incident, incident.ended.map(|_| recorder.remedy_of(&incident)));
        let Metrics { writes, reads, .. } = recorder.metrics(self.until);
        let Objective { availability_ppm, rto_us, rpo_writes } = scenario.objective;
        RunResult {
            seed,
            outages: recorder.outages().iter().filter_map(|outage| finished(outage)).collect(),
            open: recorder.outages().iter().any(|outage| outage.open()),
            incidents: recorder.service_incidents(self.until).into_iter().map(with_remedy).collect(),
            losses: recorder.losses(),
            elections: elections.list().to_vec(),
            writes,
            reads,
            attainments: recorder.attainments(self.until, availability_ppm, rto_us, rpo_writes),
            responses: recorder.responses(),
            trace_hash: hash.value(),
            limit_reached: recorder.reached_limits().first().map(|reached| reached.limit),
        }
    }
}

/// Computes `count` results on `threads` threads and returns them in order. If cancelled, returns a prefix.
pub(super) fn parallel_map<T: Send>(
    count: u64,
    threads: usize,
    progress: &Progress,
    compute: impl Fn(u64) -> T + Sync,
) -> Vec<T> {
    let piece = |number| Ok::<_, Infallible>(vec![(number, compute(number))]);
    let Ok((mut results, _)) = parallel_sum(count, threads, progress, piece, |all, mut more| all.append(&mut more));
    sort::by_key(&mut results, |(number, _)| *number);
    results.into_iter().map(|(_, result)| result).collect()
}
