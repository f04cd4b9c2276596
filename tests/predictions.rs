//! Every ready scenario, and every real system's timings, beside what theory predicts of them: what a failover costs, over
//! many seeds.
//!
//! The faults that a scenario brings along are left out, and its master crashes at a random moment instead. Either the mean is
//! as predicted, or an assumption that is broken is named.
//!
//! `cargo test --profile checked --test predictions -- --nocapture` prints both for each system.

use ha_lab::scenario::timings::timings;
use ha_lab::scenario::{Scenario, parse, presets, to_text, to_value};
use ha_lab::study::failover::measure_all;
use ha_lab::study::predict::{Prediction, Rates};

/// Crashes of each.
const CRASHES: u64 = 60;
/// Standard errors of an interval of 99.9 %.
const ERRORS: f64 = 3.29;
/// What the derivation may leave out.
const SLACK: f64 = 0.03;

/// Every ready scenario, and the first one with the timings of each real system.
fn subjects() -> impl Iterator<Item = (String, Scenario)> {
    let ready = presets().iter().map(|preset| (preset.name.to_owned(), parse(preset.json).expect("it is valid")));
    let timed = timings().iter().map(|timing| {
        let laid = timing.over(&to_value(&Scenario::default()));
        (format!("like {}", timing.name), parse(&to_text(&laid)).expect("it is valid"))
    });
    ready.chain(timed)
}

#[test]
fn every_ready_scenario_is_as_predicted_or_names_what_is_broken() {
    let (mut tried, mut wrong) = (Vec::new(), Vec::new());
    for (name, scenario) in subjects() {
        // Without their faults and words, many are the same.
        let Scenario { system, router, clients, network, machines, .. } = scenario;
        let scenario = Scenario { system, router, clients, network, machines, ..Scenario::default() };
        if tried.contains(&scenario) {
            continue;
        }
        tried.push(scenario.clone());
        let prediction = Prediction::of(&scenario, Rates::NEVER);
        // Whoever waits for the failed node does so for an hour: twice is enough to see that.
        let crashes = if prediction.failover_us().is_some() { CRASHES } else { 2 };
        let runs = measure_all(&scenario, 1..1 + crashes, 2);
        if runs.is_empty() {
            continue;
        }
        let costs: Vec<f64> = runs.iter().filter_map(|run| run.outage_us).map(|us| us as f64).collect();
        let broken: Vec<_> =
            prediction.premises.iter().filter(|one| one.broken.is_some()).map(|one| one.assumption).collect();
        let n = costs.len() as f64;
        let mean = costs.iter().sum::<f64>() / n;
        let error = (costs.iter().map(|cost| (cost - mean).powi(2)).sum::<f64>() / (n * (n - 1.0))).sqrt();
        let predicted = prediction.failover_us().map(|us| us - prediction.unseen_us);
        let agrees = match predicted {
            None => costs.is_empty(),
            Some(us) => costs.len() == runs.len() && (us - mean).abs() <= ERRORS * error + SLACK * mean,
        };
        let said = format!(
            "{:28} predicted {:>8} observed {:7.3} ± {:.3} s, {} of {}; broken: {broken:?}",
            name,
            predicted.map_or("none".to_owned(), |us| format!("{:.3}", us / 1e6)),
            mean / 1e6,
            ERRORS * error / 1e6,
            costs.len(),
            runs.len(),
        );
        println!("{} {said}", if agrees { "  " } else { "≠ " });
        if !agrees && broken.is_empty() {
            wrong.push(said);
        }
    }
    assert!(wrong.is_empty(), "they part, and no assumption is said to be broken:\n{}", wrong.join("\n"));
}
