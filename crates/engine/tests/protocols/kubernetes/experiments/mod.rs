//! Compares the lab with the experiments recorded on a real control plane. `docs/contributing/fidelity.md` has the method.

mod outcome;

use std::fs;

use serde::Deserialize;

use self::outcome::Aspect::{self, Counts, Events, Order, Spread, Times};
use self::outcome::{Comparison, Outcome};
use super::lab::{Lab, read, without_clients};

const RECORDINGS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/measured/kubernetes");
/// A real run has unknown phases of its Lease renewals and node checks. Each seed draws other ones.
const SEEDS: u64 = 100;
const ALL: &[Aspect] = &[Counts, Spread, Events, Order, Times];

/// The experiments that the lab doesn't reproduce.
const KNOWN_DIFFERENCES: &[(&str, &[Aspect])] = &[
    // With `node-eviction-rate: 1`, the real controller never resumed tainting, because `SwapLimiter` sees no change: the
    // limiter that stops evictions also reports a rate of 1.
    ("kubernetes/1-13", ALL),
    // Parallel evictions were refused 500 ms late in two rounds, so the drain ended 1.2 s later.
    ("kubernetes/2-06", &[Times]),
];

#[derive(Deserialize)]
struct Experiment {
    name: String,
    case: String,
    scenario: String,
    #[serde(flatten)]
    real: Outcome,
}

impl Experiment {
    /// Returns the lab's run that is most like the real one.
    fn closest_run(&self) -> (Comparison, Outcome) {
        let scenario = without_clients(read(&self.scenario));
        (0..SEEDS)
            .map(|seed| Outcome::simulate(Lab::start(scenario.clone(), seed)))
            .map(|outcome| (self.real.compare(&outcome), outcome))
            .min_by_key(|(comparison, _)| (comparison.differences.len(), comparison.error_ms))
            .unwrap()
    }
}

fn batches() -> Vec<Vec<Experiment>> {
    let mut paths: Vec<_> = fs::read_dir(RECORDINGS).unwrap().map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    let parse = |text: String| text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    paths.iter().map(|path| parse(fs::read_to_string(path).unwrap())).collect()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn only_the_known_experiments_differ() {
    let mut differing = Vec::new();
    for batch in batches() {
        let mut agreeing = 0;
        for experiment in &batch {
            let Experiment { name, case, real, .. } = experiment;
            let (Comparison { differences, error_ms }, lab) = experiment.closest_run();
            let error = error_ms.map_or_default(|ms| format!("; times within {ms} ms"));
            if differences.is_empty() {
                println!("{name}  {case:24}agrees{error}");
                agreeing += 1;
            } else {
                println!("{name}  {case:24}differs in {differences:?}{error}");
                for (side, outcome) in [("real", real), ("lab", &lab)] {
                    println!("  {side}: pods per node {:?}, times {:?}", outcome.spread(), outcome.times());
                }
                differing.push((name.clone(), differences));
            }
        }
        println!("{agreeing} of {} agree.\n", batch.len());
    }
    let differing: Vec<_> = differing.iter().map(|(name, aspects)| (name.as_str(), &aspects[..])).collect();
    assert_eq!(differing, KNOWN_DIFFERENCES);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_comparison_detects_a_wrong_setting() {
    for (number, right, wrong, aspect) in [
        (1, "grace-period: 5s", "grace-period: 8s", Times),
        (2, "minReadySeconds: 2", "minReadySeconds: 1", Times),
        (2, "preStop: 1s", "preStop: 4s", Order),
        (3, "minAvailable: 90%", "minAvailable: 75%", Events),
        (4, "tolerationSeconds: 3", "tolerationSeconds: 5", Times),
        (5, "maxSurge: 0%", "maxSurge: 10%", Counts),
        (7, "eviction-rate: 0.25", "eviction-rate: 0.2", Times),
        (8, "nodes: 5", "nodes: 4", Spread),
    ] {
        let mut experiment = batches().remove(0).remove(number - 1);
        experiment.scenario = experiment.scenario.replace(right, wrong);
        assert!(experiment.closest_run().0.differences.contains(&aspect), "{wrong}");
    }
}
