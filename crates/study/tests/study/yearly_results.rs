//! The calculator, the adviser, predictions and simulated years agree with their default settings.

use ha_lab_engine::scenario::read;
use ha_lab_study::choose::{DESIGNS, Design, InjectedFault, Requirements};
use ha_lab_study::failover::measure_all;
use ha_lab_study::predict::{Prediction, Rates};
use ha_lab_study::projection::{ReliabilityAssumptions, system_model_of};
use ha_lab_study::years::Study;
use ha_lab_theory::explore::{Architecture, Input, Inputs};

const YEAR_MINUTES: f64 = 525_600.0;

#[track_caller]
fn assert_near(minutes: f64, expected: f64, tolerance: f64) {
    assert!((minutes / expected - 1.0).abs() <= tolerance, "{minutes} minutes a year, expected {expected}");
}

/// Returns the yearly downtime of a design's nodes, which is what the calculator's architectures have.
fn adviser(design: &str) -> f64 {
    let scenario = Design::named(design).unwrap().scenario(&Requirements::default(), InjectedFault::Crash);
    Prediction::assuming(&scenario, Rates::DEFAULT, false).availability.down * YEAR_MINUTES
}

fn calculator(architecture: Architecture) -> f64 {
    Inputs::of(architecture).answer().unwrap().availability.down * YEAR_MINUTES
}

#[test]
fn the_adviser_agrees_with_the_calculator_on_the_same_architecture() {
    assert_near(adviser("patroni"), calculator(Architecture::Failover), 0.01);
    // The calculator has no stall of 35 s after each failure of the synchronous standby.
    let stall_minutes = YEAR_MINUTES / 60.0 / 1_000.0 * 35.0 / 60.0;
    assert_near(adviser("patroni-sync"), calculator(Architecture::Quorum) + stall_minutes, 0.05);
    for (design, documented) in [("patroni", 56.0), ("keepalived", 52.0), ("pacemaker", 29.0), ("patroni-sync", 166.0)]
    {
        assert_near(adviser(design), documented, 0.03);
    }
}

#[test]
fn the_calculator_and_the_adviser_have_the_default_rates() {
    let us = |input| Inputs::of(Architecture::Single).get(input) * 1e6;
    assert_eq!(Rates { mttf_us: us(Input::Mttf), mttr_us: us(Input::Mttr) }, Rates::DEFAULT);
    assert_eq!(Requirements::default().rates, Rates::DEFAULT);
}

#[test]
fn only_the_advisers_single_node_has_a_single_point_of_failure() {
    for design in &DESIGNS {
        let down =
            Prediction::usual(&design.scenario(&Requirements::default(), InjectedFault::Crash)).availability.down;
        assert_eq!(down < 0.001, design.nodes > 1, "{}: {down}", design.name);
    }
}

#[test]
fn predictions_agree_with_simulated_years_by_default() {
    let random = |faults: &str| format!("database: 3\nfaults: {{random: [{faults}]}}");
    for text in [
        "scenario: crash".to_owned(),
        "scenario: two-proxies".to_owned(),
        "scenario: leader-crash".to_owned(),
        "scenario: worker-crash".to_owned(),
        "scenario: shared-storage".to_owned(),
        "scenario: pool-crash".to_owned(),
        "database: {nodes: 3, replication: {mode: async}}\nrouter: vip".to_owned(),
        "database: {nodes: 2, replication: {mode: async}}\nrouter: vip".to_owned(),
        "database: {nodes: 2, replication: {mode: sync, fallback: {degrade: {after: 3s}}}}\nrouter: vip".to_owned(),
        random("{on: data, mttf: 500h, mttr: 10h}"),
        random("{on: proxies, mttf: 2000h, mttr: 1h}"),
        random("{on: data, mttf: 500h, mttr: 10h}, {on: proxies, mttf: 2000h, mttr: 1h}"),
    ] {
        let scenario = read(&text).unwrap();
        let model =
            system_model_of(&scenario, &measure_all(&scenario, 1..6, 1), ReliabilityAssumptions::usual(&scenario));
        let study = Study { system_model: &model, seed: 1, years: 20_000 };
        let simulated = study.report([&study.run(1).unwrap()]).unwrap().mean_us();
        let predicted = Prediction::usual(&scenario).downtime_us_per_year();
        // 20,000 years give the downtime to about 3 %.
        assert!((simulated / predicted - 1.0).abs() < 0.05, "{text}: {simulated} simulated, {predicted} predicted");
    }
}
