//! Compares two scenarios over many seeds, running both with each seed.
//!
//! A single run is only an anecdote. The seed determines client requests and message latencies, and here it also shifts
//! scheduled faults, equally for both scenarios. At a fixed time, a crash would always hit the same heartbeat phase,
//! and 100 runs would be nearly identical.
//!
//! ```
//! use ha_lab_engine::scenario::{parse, preset};
//! use ha_lab_study::comparison::{Comparison, Range};
//!
//! let json = preset("async-loss").unwrap().json;
//! let sync = json.replace(r#""mode": "async""#, r#""mode": "sync""#);
//! let sides = [json, &sync].map(|json| parse(json).unwrap());
//! let study = Comparison { sides, seed: 1, runs: 4, until_us: 60_000_000 };
//! let results = study.run(2);
//! assert_eq!(results, study.run(1));
//! let lost = |side: usize| Range::of(results.iter().map(|result| result.sides[side].lost)).unwrap();
//! assert!(lost(0).median > 0 && lost(1).most == 0);
//! ```

use ha_lab_engine::scenario::{Run, Scenario, Scheduled};
use ha_lab_sim::{Domain, Micros, Rng, SimTime};
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::measure::{MetricsRecorder, Response};
use serde::{Deserialize, Serialize};

use super::progress::Progress;
use super::runs::parallel_map;
use super::{MAX_SEED, limits};

/// The default number of seeds.
pub const RUNS: u64 = 100;

/// The maximum shift of a scheduled fault, in either direction.
pub const FAULT_JITTER_US: Micros = 2_000_000;

/// A comparison of two scenarios.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The two scenarios. Their own seeds are ignored.
    pub sides: [Scenario; 2],
    /// Seed of the first run. Later runs use consecutive seeds.
    pub seed: u64,
    /// The number of seeds.
    pub runs: u64,
    /// How long each run is, in simulated time.
    pub until_us: Micros,
}

/// The result of one scenario with one seed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SideResult {
    /// The downtime, including that of an ongoing incident.
    pub downtime_us: Micros,
    /// The downtime of the worst incident.
    pub worst_incident_us: Micros,
    /// The length of the longest incident, or 0 if there was none.
    pub longest_incident_us: Micros,
    /// The total length of the probes' outages.
    pub probe_downtime_us: Micros,
    /// The length of the probes' longest outage, or 0 if there was none.
    pub longest_probe_outage_us: Micros,
    /// The users' requests that weren't served within the client timeout.
    pub failed_requests: u64,
    /// Whether an incident was ongoing at the end.
    pub open: bool,
    /// Acknowledged writes that were lost.
    pub lost: u64,
    /// Acknowledged writes about which two masters disagreed at the end.
    pub at_risk: u64,
    /// Requests that failed after all retries, including operations on `x`.
    pub unserved: u64,
    /// The median and 99th percentile latency of writes, or of reads if there are no writes.
    pub response_us: Option<[Micros; 2]>,
    /// The median and 99th percentile write latency.
    pub write_response_us: Option<[Micros; 2]>,
    /// The median and 99th percentile read latency.
    pub read_response_us: Option<[Micros; 2]>,
    /// The limit of the simulator that the run reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit_reached: Option<Limit>,
}

impl SideResult {
    /// Returns the result if the run was measured to its end. Otherwise it can't be compared with another.
    pub fn complete(&self) -> Option<&Self> {
        (!self.limit_reached.is_some_and(Limit::ends_measurement)).then_some(self)
    }
}

/// The results of both scenarios with one seed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SeedResult {
    /// The seed.
    pub seed: u64,
    /// The results, in the order of [`Comparison::sides`].
    pub sides: [SideResult; 2],
}

/// The spread of a metric over all seeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Range {
    /// The minimum.
    pub least: u64,
    /// The 10th percentile.
    pub tenth: u64,
    /// The median.
    pub median: u64,
    /// The 90th percentile.
    pub ninth: u64,
    /// The maximum.
    pub most: u64,
}

impl Range {
    /// Computes nearest-rank percentiles. Returns `None` for an empty sample.
    pub fn of(sample: impl IntoIterator<Item = u64>) -> Option<Self> {
        let mut sample: Vec<u64> = sample.into_iter().collect();
        sample.sort_unstable();
        let (least, most) = (*sample.first()?, *sample.last()?);
        let rank = |percent: usize| sample[(sample.len() * percent).div_ceil(100).max(1) - 1];
        Some(Self { least, tenth: rank(10), median: rank(50), ninth: rank(90), most })
    }
}

/// Returns the distinct times of all scheduled actions in these scenarios, sorted.
pub(super) fn instants<'a>(scenarios: impl IntoIterator<Item = &'a Scenario>) -> Vec<Micros> {
    let scheduled = scenarios.into_iter().flat_map(|scenario| &scenario.faults.scheduled);
    let mut instants: Vec<Micros> = scheduled.filter_map(|fault| fault.at_us).collect();
    instants.sort_unstable();
    instants.dedup();
    instants
}

/// Returns the scenario with its schedule shifted for `seed`. Scenarios that share `instants` get the same shifts.
///
/// The whole schedule shifts by up to half of [`FAULT_JITTER_US`], and each instant by up to as much again, but never past
/// its neighbors. Order and simultaneity are preserved. Random times are unchanged, since the seed already varies them.
pub(super) fn with_shifted_faults(scenario: &Scenario, instants: &[Micros], seed: u64) -> Scenario {
    let mut shifted = scenario.clone();
    shifted.seed = seed;
    let limit_us = FAULT_JITTER_US / 2;
    // Nothing may move to before time zero.
    let max_shift_us = limit_us.min(instants.first().copied().unwrap_or(0) / 2);
    let common_shift_us = Rng::keyed(seed, Domain::Schedule, u64::MAX, 1).between(0, 2 * max_shift_us);
    let moved = |at_us: Micros| {
        let index = instants.partition_point(|instant| *instant < at_us);
        let before = index.checked_sub(1).map_or(at_us, |before| at_us - instants[before]);
        let after = instants.get(index + 1).map_or(limit_us * 2, |after| after - at_us);
        // Move by less than half the gap, so that neighbors can't meet.
        let [earlier_us, later_us] = [before, after].map(|gap| limit_us.min(gap.saturating_sub(1) / 2));
        let own_shift_us = Rng::keyed(seed, Domain::Schedule, at_us, 1).between(0, earlier_us + later_us);
        (at_us + common_shift_us + own_shift_us).saturating_sub(max_shift_us + earlier_us)
    };
    for Scheduled { at_us, .. } in &mut shifted.faults.scheduled {
        *at_us = at_us.map(moved);
    }
    shifted
}

impl Comparison {
    /// Runs all seeds on `threads` threads, and returns the results in seed order.
    pub fn run(&self, threads: usize) -> Vec<SeedResult> {
        self.run_watched(threads, &Progress::default())
    }

    /// Like [`Self::run`], with progress reporting and cancellation.
    pub fn run_watched(&self, threads: usize, progress: &Progress) -> Vec<SeedResult> {
        let runs = self.runs.min(limits::RUNS);
        progress.expect(runs);
        parallel_map(runs, threads, progress, |number| self.world(number))
    }

    /// Runs both scenarios with the seed at this index.
    pub fn world(&self, number: u64) -> SeedResult {
        let seed = (self.seed + number) & MAX_SEED;
        let instants = instants(&self.sides);
        let side = |scenario| measure(&with_shifted_faults(scenario, &instants, seed), self.until_us);
        SeedResult { seed, sides: self.sides.each_ref().map(side) }
    }
}

/// Runs a scenario with its own seed, and returns the run and its metrics recorder.
pub(super) fn simulate(scenario: &Scenario, until: SimTime) -> (Run, MetricsRecorder) {
    let mut run = Run::new(scenario, scenario.seed);
    let mut recorder = MetricsRecorder::new(run.world().config());
    run.start(&mut recorder);
    run.run_until(until, &mut recorder);
    (run, recorder)
}

fn measure(scenario: &Scenario, until_us: Micros) -> SideResult {
    let until = SimTime::from_us(until_us);
    let (_, recorder) = simulate(scenario, until);
    let (metrics, incidents) = (recorder.metrics(until), recorder.measured_incidents(until));
    let [write_response_us, read_response_us] = [metrics.write_response, metrics.read_response]
        .map(|response| response.map(|Response { median_us, p99_us }| [median_us, p99_us]));
    SideResult {
        downtime_us: metrics.downtime_us,
        worst_incident_us: incidents.iter().map(|incident| incident.unavailable_us).max().unwrap_or(0),
        longest_incident_us: metrics.achieved_recovery_us.unwrap_or(0),
        probe_downtime_us: metrics.probes.downtime_us,
        longest_probe_outage_us: metrics.probes.longest_outage_us.unwrap_or(0),
        failed_requests: recorder.failed_requests(until),
        open: incidents.last().is_some_and(|incident| incident.ended.is_none()),
        lost: metrics.writes.lost,
        at_risk: metrics.writes.at_risk,
        unserved: metrics.writes.failed + metrics.writes.unknown + metrics.reads.failed,
        response_us: write_response_us.or(read_response_us),
        write_response_us,
        read_response_us,
        limit_reached: recorder.main_limit(),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use ha_lab_engine::scenario::{parse, preset, presets};

    use super::*;

    fn built_in(name: &str) -> Scenario {
        parse(preset(name).expect("a built-in scenario").json).expect("a valid scenario")
    }

    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn shifting_faults_keeps_their_order() {
        for preset in presets() {
            let scenario = parse(preset.json).expect("valid");
            let times = |scenario: &Scenario| -> Vec<_> {
                scenario.faults.scheduled.iter().filter_map(|scheduled| scheduled.at_us).collect()
            };
            let before = times(&scenario);
            for seed in 0..50 {
                let shifted = with_shifted_faults(&scenario, &instants([&scenario]), seed);
                assert_eq!(shifted.validate(), Ok(()), "{}, seed {seed}", preset.name);
                let after = times(&shifted);
                for (index, (old, new)) in before.iter().zip(&after).enumerate() {
                    assert!(new.abs_diff(*old) <= FAULT_JITTER_US, "{}, seed {seed}: {old} → {new}", preset.name);
                    for other in 0..index {
                        let order = (before[other].cmp(old), after[other].cmp(new));
                        assert_eq!(order.0, order.1, "{}, seed {seed}: {before:?} → {after:?}", preset.name);
                    }
                }
            }
        }
    }

    /// With a crash at a fixed time, 100 runs would be nearly identical.
    #[test]
    fn different_seeds_give_different_outages() {
        let sides = [built_in("crash"), built_in("crash")];
        let results = Comparison { sides, seed: 1, runs: 30, until_us: 30_000_000 }.run(2);
        let lengths: BTreeSet<_> = results.iter().map(|result| result.sides[0].longest_incident_us).collect();
        assert!(lengths.len() > 20, "{lengths:?}");
        let (min, max) = (lengths.first().expect("not empty"), lengths.last().expect("not empty"));
        assert!(max - min > 700_000, "crashes hit every heartbeat phase: {min} to {max}");
        assert!(results.iter().all(|result| result.sides[0] == result.sides[1]), "both sides get the same fault times");
    }

    #[test]
    fn ranges_are_values_of_the_sample() {
        let range = Range::of((1..=100).rev()).expect("a sample");
        assert_eq!(range, Range { least: 1, tenth: 10, median: 50, ninth: 90, most: 100 });
        assert_eq!(Range::of([]), None);
    }
}
