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
//! let worlds = study.run(2);
//! assert_eq!(worlds, study.run(1));
//! let lost = |side: usize| Range::of(worlds.iter().map(|world| world.sides[side].lost)).unwrap();
//! assert!(lost(0).median > 0 && lost(1).most == 0);
//! ```

use ha_lab_engine::scenario::{Run, Scenario, Scheduled};
use ha_lab_sim::{Domain, Micros, Rng, SimTime};
use ha_lab_systems::measure::{MetricsRecorder, Response};
use serde::{Deserialize, Serialize};

use super::progress::Progress;
use super::runs::spread;
use super::{GREATEST_SEED, limits};
pub use crate::compat::comparison::*;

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
    /// The total downtime, including an ongoing outage.
    pub downtime_us: Micros,
    /// The duration of the longest outage, or 0 if there was none.
    pub longest_outage_us: Micros,
    /// Whether the service was down at the end.
    pub open: bool,
    /// Acknowledged writes that were lost.
    pub lost: u64,
    /// Requests that failed or were not answered in time.
    pub unserved: u64,
    /// The median and 99th percentile latency of writes, or of reads if there are no writes.
    pub response_us: Option<[Micros; 2]>,
    /// The median and 99th percentile write latency.
    pub write_response_us: Option<[Micros; 2]>,
    /// The median and 99th percentile read latency.
    pub read_response_us: Option<[Micros; 2]>,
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
    let mut instants: Vec<Micros> = scheduled.filter_map(|one| one.at_us).collect();
    instants.sort_unstable();
    instants.dedup();
    instants
}

/// Returns the scenario with its schedule shifted for `seed`. Scenarios that share `instants` get the same shifts.
///
/// The whole schedule shifts by up to half of [`FAULT_JITTER_US`], and each instant by up to as much again, but never past
/// its neighbors. Order and simultaneity are preserved. Random times are unchanged, since the seed already varies them.
pub(super) fn in_world(scenario: &Scenario, instants: &[Micros], seed: u64) -> Scenario {
    let mut world = scenario.clone();
    world.seed = seed;
    let most_us = FAULT_JITTER_US / 2;
    // Nothing may move to before time zero.
    let room_us = most_us.min(instants.first().copied().unwrap_or(0) / 2);
    let together_us = Rng::keyed(seed, Domain::Schedule, u64::MAX, 1).between(0, 2 * room_us);
    let moved = |at_us: Micros| {
        let place = instants.partition_point(|instant| *instant < at_us);
        let before = place.checked_sub(1).map_or(at_us, |before| at_us - instants[before]);
        let after = instants.get(place + 1).map_or(most_us * 2, |after| after - at_us);
        // Move by less than half the gap, so that neighbors can't meet.
        let [back, on] = [before, after].map(|gap| most_us.min(gap.saturating_sub(1) / 2));
        let alone_us = Rng::keyed(seed, Domain::Schedule, at_us, 1).between(0, back + on);
        (at_us + together_us + alone_us).saturating_sub(room_us + back)
    };
    for Scheduled { at_us, .. } in &mut world.faults.scheduled {
        *at_us = at_us.map(moved);
    }
    world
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
        spread(runs, threads, progress, |number| self.world(number))
    }

    /// Runs both scenarios with the seed at this index.
    pub fn world(&self, number: u64) -> SeedResult {
        let seed = (self.seed + number) & GREATEST_SEED;
        let instants = instants(&self.sides);
        let side = |scenario| play(&in_world(scenario, &instants, seed), self.until_us);
        SeedResult { seed, sides: self.sides.each_ref().map(side) }
    }
}

/// Runs a scenario with its own seed, and returns the run and its metrics recorder.
pub(super) fn played(scenario: &Scenario, until: SimTime) -> (Run, MetricsRecorder) {
    let mut run = Run::new(scenario, scenario.seed);
    let mut ledger = MetricsRecorder::new(run.world().config());
    run.start(&mut ledger);
    run.run_until(until, &mut ledger);
    (run, ledger)
}

fn play(scenario: &Scenario, until_us: Micros) -> SideResult {
    let until = SimTime::from_us(until_us);
    let (_, ledger) = played(scenario, until);
    let figures = ledger.metrics(until);
    let [write_response_us, read_response_us] = [figures.write_response, figures.read_response]
        .map(|response| response.map(|Response { median_us, p99_us }| [median_us, p99_us]));
    SideResult {
        downtime_us: figures.downtime_us,
        longest_outage_us: figures.achieved_recovery_us.unwrap_or(0),
        open: ledger.incidents().iter().any(|incident| incident.open()),
        lost: figures.writes.lost,
        unserved: figures.writes.failed + figures.writes.unknown + figures.reads.failed,
        response_us: write_response_us.or(read_response_us),
        write_response_us,
        read_response_us,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use ha_lab_engine::scenario::{parse, preset, presets};

    use super::*;

    fn ready(name: &str) -> Scenario {
        parse(preset(name).expect("it is ready").json).expect("and good")
    }

    #[test]
    fn every_world_has_its_own_times_and_the_order_stays() {
        for preset in presets() {
            let scenario = parse(preset.json).expect("valid");
            let times = |scenario: &Scenario| -> Vec<_> {
                scenario.faults.scheduled.iter().filter_map(|scheduled| scheduled.at_us).collect()
            };
            let before = times(&scenario);
            for seed in 0..50 {
                let world = in_world(&scenario, &instants([&scenario]), seed);
                assert_eq!(world.validate(), Ok(()), "{}, seed {seed}", preset.name);
                let after = times(&world);
                for (one, (was, is)) in before.iter().zip(&after).enumerate() {
                    assert!(is.abs_diff(*was) <= FAULT_JITTER_US, "{}, seed {seed}: {was} → {is}", preset.name);
                    for other in 0..one {
                        let order = (before[other].cmp(was), after[other].cmp(is));
                        assert_eq!(order.0, order.1, "{}, seed {seed}: {before:?} → {after:?}", preset.name);
                    }
                }
            }
        }
    }

    /// With a crash at a fixed time, 100 runs would be nearly identical.
    #[test]
    fn a_hundred_worlds_are_not_one() {
        let sides = [ready("crash"), ready("crash")];
        let worlds = Comparison { sides, seed: 1, runs: 30, until_us: 30_000_000 }.run(2);
        let lengths: BTreeSet<_> = worlds.iter().map(|world| world.sides[0].longest_outage_us).collect();
        assert!(lengths.len() > 20, "{lengths:?}");
        let (least, most) = (lengths.first().expect("some"), lengths.last().expect("some"));
        assert!(most - least > 700_000, "any phase of a heartbeat is met: {least} to {most}");
        assert!(worlds.iter().all(|world| world.sides[0] == world.sides[1]), "the same scenario, the same times");
    }

    #[test]
    fn ranges_are_values_of_the_sample() {
        let range = Range::of((1..=100).rev()).expect("a sample");
        assert_eq!(range, Range { least: 1, tenth: 10, median: 50, ninth: 90, most: 100 });
        assert_eq!(Range::of([]), None);
    }
}
