//! The built-in pairs on overload: the first of each fails, and the second differs only in the cure.

use std::ops::Range;

use ha_lab_engine::scenario::{Scenario, parse, preset, to_value};
use ha_lab_test_support::sampling::sample_or;

use super::Lab;

struct Pair {
    names: [&'static str; 2],
    /// The setting that cures the failure.
    cure: &'static str,
    /// The seconds in which the two are compared.
    window: Range<u64>,
    /// The first serves less than this percentage in the window, and the second at least the other.
    percent: [u64; 2],
    /// The number of failovers, which are over five seconds before the window.
    failovers: usize,
}

const PAIRS: [Pair; 4] = [
    Pair {
        names: ["traffic-spike", "traffic-spike-limited"],
        cure: "/service/load_balancers/rate_limit",
        window: 13..25,
        percent: [10, 40],
        failovers: 0,
    },
    Pair {
        names: ["slow-dependency", "slow-dependency-bulkhead"],
        cure: "/service/dependency/call/bulkhead",
        window: 15..30,
        percent: [50, 99],
        failovers: 0,
    },
    Pair {
        names: ["retry-storm", "retry-storm-breaker"],
        cure: "/service/app/database/circuit_breaker",
        window: 20..40,
        percent: [10, 99],
        failovers: 1,
    },
    Pair {
        names: ["cache-stampede", "cache-stampede-coalesced"],
        cure: "/service/cache/coalesce",
        window: 10..30,
        percent: [80, 99],
        failovers: 0,
    },
];

fn built_in(name: &str) -> Scenario {
    parse(preset(name).unwrap().json).unwrap()
}

/// Returns the percentage of probes and requests that were served in time, rounded down.
fn served_percent(lab: &Lab, seconds: &Range<u64>) -> u64 {
    let buckets = lab.recorder.traffic(lab.now());
    let within = buckets.iter().filter(|bucket| seconds.contains(&(bucket.from.us() / 1_000_000)));
    let (served, failed) = within.fold((0, 0), |sum, bucket| (sum.0 + bucket.served, sum.1 + bucket.failed));
    100 * served / (served + failed)
}

impl Pair {
    /// Returns the percentage that each serves in the window, and whether both behave as described.
    fn run(&self, seed: u64) -> ([u64; 2], bool) {
        let labs = self.names.map(|name| {
            let mut lab = Lab::start(&built_in(name), seed);
            lab.wait(self.window.end);
            lab
        });
        let is_as_planned = |lab: &Lab| {
            let failovers = lab.recorder.failovers();
            // A request counts when it is sent, so the fault at 10 s also fails some of the second before.
            served_percent(lab, &(0..9)) >= 99
                && failovers.len() == self.failovers
                && failovers.iter().all(|failover| failover.at.us() < (self.window.start - 5) * 1_000_000)
        };
        let served = labs.each_ref().map(|lab| served_percent(lab, &self.window));
        (served, labs.iter().all(is_as_planned) && served[0] < self.percent[0] && served[1] >= self.percent[1])
    }
}

#[test]
fn each_pair_shows_its_effect_in_95_of_100_seeds() {
    let seeds = sample_or(2, 100);
    for pair in PAIRS {
        let runs: Vec<_> = (1..=seeds).map(|seed| pair.run(seed)).collect();
        let shown = runs.iter().filter(|(_, is_shown)| *is_shown).count() as u64;
        let [failing, cured] = [0, 1].map(|side| {
            let served = || runs.iter().map(|(served, _)| served[side]);
            served().min().unwrap()..=served().max().unwrap()
        });
        let summary = format!("{}: {shown} of {seeds} seeds; served {failing:?} % and {cured:?} %", pair.names[0]);
        println!("{summary}");
        assert!(100 * shown >= 95 * seeds, "{summary}");
    }
}

#[test]
fn the_two_of_a_pair_differ_only_in_the_cure() {
    for Pair { names, cure, .. } in PAIRS {
        let (parent, field) = cure.rsplit_once('/').unwrap();
        let [failing, cured] = names.map(|name| {
            let mut document = to_value(&built_in(name));
            document.as_object_mut().unwrap().retain(|key, _| !["title", "story"].contains(&key.as_str()));
            let setting = document.pointer_mut(parent).unwrap().as_object_mut().unwrap().remove(field);
            (document, setting)
        });
        assert_eq!(failing.0, cured.0);
        assert_ne!(failing.1, cured.1);
    }
}
