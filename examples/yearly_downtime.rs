//! Measures the failover time over 100 seeds, then asks a Markov model what it costs in a year.
//!
//! Run it with `cargo run --example yearly_downtime`.

use ha_lab::models::Failover;
use ha_lab::{Model, SimTime, Study, Summary, Value, built_in_scenario};

fn main() {
    let outages = measure_outages(100);
    let mean_s = outages.mean_us / 1e6;
    println!("{} outages: mean {mean_s:.1} s, longest {:.1} s", outages.count, outages.max_us as f64 / 1e6);
    println!("expected downtime: {:.1} minutes a year", downtime_minutes_per_year(mean_s));
}

/// Summarizes the outages of the built-in scenario in which the master crashes once.
fn measure_outages(runs: u64) -> Summary {
    let scenario = built_in_scenario("crash").expect("the scenario exists");
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let results = Study { seed: 1, runs, until: SimTime::from_secs(30) }.run(&scenario, threads);
    let lengths_us = results.iter().flat_map(|run| &run.outages).map(|outage| outage.length_us);
    Summary::of(lengths_us).expect("every run has an outage")
}

/// Solves the model of a pair whose machines fail every 1,000 hours and take an hour to repair.
fn downtime_minutes_per_year(failover_mean_seconds: f64) -> f64 {
    let pair =
        Failover { mttf_hours: 1_000.0, mttr_hours: 1.0, failover_mean_seconds, crews: 2, ..Failover::default() };
    let outputs = Model::PairFailover(pair).solve().expect("the parameters are in range");
    outputs.get("downtime_minutes_per_year_365d").and_then(Value::as_f64).expect("the model reports its downtime")
}

#[test]
fn the_model_agrees_with_an_estimate_from_the_measured_outages() {
    let outages = measure_outages(10);
    assert_eq!(outages.count, 10);
    let mean_s = outages.mean_us / 1e6;
    // There are 8.76 failovers in a year, and both machines are down for a millionth of it.
    let estimate = 8.76 * mean_s / 60.0 + 0.5256;
    assert!((downtime_minutes_per_year(mean_s) / estimate - 1.0).abs() < 0.01);
}
