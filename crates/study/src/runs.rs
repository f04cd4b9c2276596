//! Runs a study's simulations in parallel.

use std::convert::Infallible;

use ha_lab_engine::scenario::{Objective, Run, Scenario};
use ha_lab_sim::{Micros, SimTime, TraceHash};
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::measure::{
    self, Attainments, Elections, Metrics, MetricsRecorder, Phases, Reads, Remedy, Responses, ServiceIncident, Share,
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

/// An incident that has ended, as the run's report lists it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    /// The incident's length.
    pub length_us: Micros,
    /// The incident's downtime, in which degraded time counts by the share of the requests that failed.
    pub downtime_us: Micros,
    /// What ended the incident.
    pub remedy: Remedy,
}

/// An outage of the probes that has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EndedProbeOutage {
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
    /// The availability of the run, in microseconds of measured time.
    pub availability: Option<Share>,
    /// The downtime of the run.
    pub downtime_us: Micros,
    /// The incidents that ended during the run.
    pub outages: Vec<Outage>,
    /// Whether an incident was ongoing at the end.
    pub open: bool,
    /// The length of that incident so far.
    pub open_us: Option<Micros>,
    /// The outages of the probes that ended during the run.
    pub probe_outages: Vec<EndedProbeOutage>,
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
    /// The limit of the simulator that the run reached. Most end the availability, the downtime and the incidents.
    pub limit_reached: Option<Limit>,
}

impl RunResult {
    /// Whether the run was measured to its end, which most limits of the simulator prevent.
    pub fn is_complete(&self) -> bool {
        !self.limit_reached.is_some_and(Limit::ends_measurement)
    }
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
            Some(EndedProbeOutage { length_us, remedy: outage.remedy?, phases: outage.phases })
        };
        let ended = |incident: &ServiceIncident| {
            let (length_us, downtime_us) = (incident.length_us(), incident.unavailable_us);
            incident.ended.map(|_| Outage { length_us, downtime_us, remedy: recorder.remedy_of(incident) })
        };
        let incidents = recorder.measured_incidents(self.until);
        let open_us = incidents.last().filter(|last| last.ended.is_none()).map(ServiceIncident::length_us);
        let Metrics { availability, downtime_us, writes, reads, .. } = recorder.metrics(self.until);
        let Objective { availability_ppm, rto_us, .. } = scenario.objective;
        RunResult {
            seed,
            availability: availability.time,
            downtime_us,
            outages: incidents.iter().filter_map(ended).collect(),
            open: open_us.is_some(),
            open_us,
            probe_outages: recorder.outages().iter().filter_map(|outage| finished(outage)).collect(),
            elections: elections.list().to_vec(),
            writes,
            reads,
            attainments: recorder.attainments(self.until, availability_ppm, rto_us, scenario.objective.rpo()),
            responses: recorder.responses(),
            trace_hash: hash.value(),
            limit_reached: recorder.main_limit(),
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
