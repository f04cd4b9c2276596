//! Two scenarios in a hundred worlds: each seed is a world of its own, and both are played in it.
//!
//! In one world a comparison is an anecdote. A seed decides what the clients ask and how long messages take, and here also when
//! the faults come: at a fixed time a crash would meet the same phase of every heartbeat, and a hundred runs would be nearly
//! one. So each seed moves what is scheduled, the same for both sides.
//!
//! ```
//! use ha_lab_engine::scenario::{parse, preset};
//! use ha_lab_study::worlds::{Comparison, Range};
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

use serde::{Deserialize, Serialize};

use super::progress::Progress;
use super::runs::spread;
use super::{GREATEST_SEED, limits};
use crate::measure::{Ledger, Response};
use crate::scenario::{Run, Scenario, Scheduled};
use crate::sim::{Dice, Domain, Micros, SimTime};

/// How many worlds, if nobody says otherwise.
pub const RUNS: u64 = 100;

/// A scheduled fault comes up to so much earlier or later.
pub const AROUND_US: Micros = 2_000_000;

/// What is compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// Both scenarios; their own seeds do not count.
    pub sides: [Scenario; 2],
    /// Seed of the first world; each further one has the next.
    pub seed: u64,
    /// How many.
    pub runs: u64,
    /// How long each run is, in simulated time.
    pub until_us: Micros,
}

/// What one side came to in one world.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Side {
    /// Time without service, an outage that was still open included.
    pub downtime_us: Micros,
    /// Its longest outage; 0 without one.
    pub longest_outage_us: Micros,
    /// Whether it was down at the end.
    pub open: bool,
    /// Acknowledged writes that were lost.
    pub lost: u64,
    /// Requests that failed or were not answered in time.
    pub unserved: u64,
    /// How long half and 99 % of the writes took at most; of reads where nothing is written.
    pub response_us: Option<[Micros; 2]>,
    /// The same of writes alone.
    pub write_response_us: Option<[Micros; 2]>,
    /// The same of reads alone.
    pub read_response_us: Option<[Micros; 2]>,
}

/// One seed, and what both sides came to with it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct World {
    /// Its seed.
    pub seed: u64,
    /// In the order of the comparison.
    pub sides: [Side; 2],
}

/// The spread of something over all worlds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Range {
    /// The least.
    pub least: u64,
    /// A tenth is at most this.
    pub tenth: u64,
    /// Half are at most this.
    pub median: u64,
    /// Nine tenths are at most this.
    pub ninth: u64,
    /// The most.
    pub most: u64,
}

impl Range {
    /// By nearest rank; none without a sample.
    pub fn of(sample: impl IntoIterator<Item = u64>) -> Option<Self> {
        let mut sample: Vec<u64> = sample.into_iter().collect();
        sample.sort_unstable();
        let (least, most) = (*sample.first()?, *sample.last()?);
        let rank = |percent: usize| sample[(sample.len() * percent).div_ceil(100).max(1) - 1];
        Some(Self { least, tenth: rank(10), median: rank(50), ninth: rank(90), most })
    }
}

/// When anything is scheduled in one of these scenarios, in order.
pub(super) fn instants<'a>(scenarios: impl IntoIterator<Item = &'a Scenario>) -> Vec<Micros> {
    let scheduled = scenarios.into_iter().flat_map(|scenario| &scenario.faults.scheduled);
    let mut instants: Vec<Micros> = scheduled.filter_map(|one| one.at_us).collect();
    instants.sort_unstable();
    instants.dedup();
    instants
}

/// The scenario of one world, of those in which something is scheduled at these instants: whatever is scheduled for the same
/// instant comes at the same time in all of them.
///
/// All that is scheduled moves together by up to half of [`AROUND_US`], and each instant of it by as much again, but never past
/// its neighbours: what came first still does, and what came together still comes together. Random times stay as they are, for
/// the seed draws them anyway.
pub(super) fn in_world(scenario: &Scenario, instants: &[Micros], seed: u64) -> Scenario {
    let mut world = scenario.clone();
    world.seed = seed;
    let most_us = AROUND_US / 2;
    // Nothing is moved to before the start.
    let room_us = most_us.min(instants.first().copied().unwrap_or(0) / 2);
    let together_us = Dice::keyed(seed, Domain::Schedule, u64::MAX, 1).between(0, 2 * room_us);
    let moved = |at_us: Micros| {
        let place = instants.partition_point(|instant| *instant < at_us);
        let before = place.checked_sub(1).map_or(at_us, |before| at_us - instants[before]);
        let after = instants.get(place + 1).map_or(most_us * 2, |after| after - at_us);
        // Less than half of the way, so that two neighbours cannot meet.
        let [back, on] = [before, after].map(|gap| most_us.min(gap.saturating_sub(1) / 2));
        let alone_us = Dice::keyed(seed, Domain::Schedule, at_us, 1).between(0, back + on);
        (at_us + together_us + alone_us).saturating_sub(room_us + back)
    };
    for Scheduled { at_us, .. } in &mut world.faults.scheduled {
        *at_us = at_us.map(moved);
    }
    world
}

impl Comparison {
    /// All worlds, in the order of their seeds, on so many threads.
    pub fn run(&self, threads: usize) -> Vec<World> {
        self.run_watched(threads, &Progress::default())
    }

    /// The same, with somebody who sees how many are over, and may have seen enough.
    pub fn run_watched(&self, threads: usize, progress: &Progress) -> Vec<World> {
        let runs = self.runs.min(limits::RUNS);
        progress.expect(runs);
        spread(runs, threads, progress, |number| self.world(number))
    }

    /// The world with this number.
    pub fn world(&self, number: u64) -> World {
        let seed = (self.seed + number) & GREATEST_SEED;
        let instants = instants(&self.sides);
        let side = |scenario| play(&in_world(scenario, &instants, seed), self.until_us);
        World { seed, sides: self.sides.each_ref().map(side) }
    }
}

/// A scenario played with its own seed, and the ledger of it.
pub(super) fn played(scenario: &Scenario, until: SimTime) -> (Run, Ledger) {
    let mut run = Run::new(scenario, scenario.seed);
    let mut ledger = Ledger::new(run.world().config());
    run.start(&mut ledger);
    run.run_until(until, &mut ledger);
    (run, ledger)
}

fn play(scenario: &Scenario, until_us: Micros) -> Side {
    let until = SimTime::from_us(until_us);
    let (_, ledger) = played(scenario, until);
    let figures = ledger.figures(until);
    let [write_response_us, read_response_us] = [figures.write_response, figures.read_response]
        .map(|response| response.map(|Response { median_us, p99_us }| [median_us, p99_us]));
    Side {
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

    use super::*;
    use crate::scenario::{parse, preset, presets};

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
                    assert!(is.abs_diff(*was) <= AROUND_US, "{}, seed {seed}: {was} → {is}", preset.name);
                    for other in 0..one {
                        let order = (before[other].cmp(was), after[other].cmp(is));
                        assert_eq!(order.0, order.1, "{}, seed {seed}: {before:?} → {after:?}", preset.name);
                    }
                }
            }
        }
    }

    /// With a crash at a fixed time, a hundred runs are nearly one.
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
