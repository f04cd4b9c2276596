//! The calculator, the adviser, `predict` and `years` differ only for the reasons that `docs/years.md` gives.

use ha_lab_engine::scenario::{parse, preset};
use ha_lab_study::choose::{Design, InjectedFault, Requirements};
use ha_lab_study::failover::measure_all;
use ha_lab_study::predict::{Prediction, Rates};
use ha_lab_study::projection::{ReliabilityAssumptions, system_model_of};
use ha_lab_study::years::Study;
use ha_lab_theory::explore::{Architecture, Inputs};

const YEAR_MINUTES: f64 = 525_600.0;
/// The defaults of the calculator and of `halab years`.
const RATES: Rates = Rates { mttf_us: 1_000.0 * 3_600e6, mttr_us: 10.0 * 3_600e6 };

#[track_caller]
fn assert_near(minutes: f64, expected: f64, tolerance: f64) {
    assert!((minutes / expected - 1.0).abs() <= tolerance, "{minutes} minutes a year, expected {expected}");
}

fn adviser(design: &str) -> f64 {
    let scenario = Design::named(design).unwrap().scenario(&Requirements::default(), InjectedFault::Crash);
    Prediction::of(&scenario, RATES).availability.down * YEAR_MINUTES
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
fn predict_agrees_with_years_at_the_same_rates_when_only_the_nodes_fail() {
    let scenario = parse(preset("crash").unwrap().json).unwrap();
    let failovers = measure_all(&scenario, 1..21, 2);
    let simulated = |all_fail| {
        let model = system_model_of(
            &scenario,
            &failovers,
            ReliabilityAssumptions { all_fail, ..ReliabilityAssumptions::usual(&scenario) },
        );
        let study = Study { system_model: &model, seed: 1, years: 20_000 };
        study.report([&study.run(2).unwrap()]).unwrap().mean_us() / 60e6
    };
    let predicted = Prediction::of(&scenario, RATES).availability.down * YEAR_MINUTES;
    assert_near(predicted, 154.0, 0.01);
    // 20,000 years give the downtime to about 3 %.
    assert_near(simulated(false), predicted, 0.05);
    assert_near(simulated(true), predicted + RATES.share().down * YEAR_MINUTES, 0.02);
}
