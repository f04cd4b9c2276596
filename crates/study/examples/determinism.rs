//! Cross-platform determinism tests, including golden hashes. `./dev test` runs them natively, and `./dev prove` in an
//! optimized build and in a browser, where `test` is the `wasm_bindgen_test` attribute.
//!
//! This is an example target because Cargo builds tests and their dependencies with unwinding. The browser would then
//! run a different build of the engine than the page ships.

#[cfg(target_arch = "wasm32")]
use wasm_bindgen_test::{wasm_bindgen_test as test, wasm_bindgen_test_configure};

#[cfg(target_arch = "wasm32")]
wasm_bindgen_test_configure!(run_in_browser);

#[test]
fn logarithms_have_the_same_bits() {
    assert_eq!(libm::log(3.0).to_bits(), 0x3ff1_93ea_7aad_030a);
}

/// Runs every built-in scenario for thirty simulated seconds. `HALAB_UPDATE=1 cargo test --test golden_traces` updates the
/// hashes.
#[test]
fn every_built_in_scenario_has_the_same_trace() {
    let golden: serde_json::Value =
        serde_json::from_str(include_str!("../../../tests/golden/hashes.json")).expect("JSON");
    ha_lab_engine::families::install();
    for preset in ha_lab_engine::scenario::presets() {
        let scenario = ha_lab_engine::scenario::parse(preset.json).expect("a valid scenario");
        let until = ha_lab_sim::SimTime::from_us(30_000_000);
        let hash = format!("{:016x}", ha_lab_engine::scenario::trace_hash(&scenario, scenario.seed, until));
        assert_eq!(golden[preset.name].as_str(), Some(hash.as_str()), "{}", preset.name);
    }
}

/// Checks every digit of the reference answers, which covers floating-point arithmetic and `libm`.
#[test]
fn theory_answers_with_the_same_digits() {
    let text = ha_lab_theory::answer(include_str!("../../../tests/oracles/availability.json")).expect("answers");
    // FNV-1a.
    let hash = text
        .bytes()
        .fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3));
    assert_eq!(format!("{hash:016x}"), "1131d9d115db445b", "{text}");
}

/// Simulates three thousand years of a system model that uses every kind of distribution.
#[test]
fn simulated_years_have_the_same_totals() {
    use ha_lab_study::years::{Distribution, FailoverConfig, Serving, Study, SystemModel};
    let hour_us = 3_600_000_000;
    let model = SystemModel {
        nodes: 3,
        needed: 1,
        crews: 1,
        up: Distribution::Weibull { shape: 1.5, scale_us: 2_000 * hour_us },
        repair: Distribution::Lognormal { median_us: 4 * hour_us, sigma: 1.2 },
        stress: 0.5,
        rest_while_down: false,
        common_cause: Some(Distribution::Exponential { mean_us: 20_000 * hour_us }),
        each: Vec::new(),
        other_causes: Vec::new(),
        zones: Vec::new(),
        maintenance: None,
        supports: Vec::new(),
        serving: Serving::Leader(FailoverConfig {
            covered_ppm: 950_000,
            by_hand: Distribution::Uniform { lo_us: hour_us / 4, hi_us: hour_us },
            ..FailoverConfig::lasting(Distribution::Empirical(vec![9_000_000, 11_000_000, 30_000_000]))
        }),
    };
    let tally = Study { system_model: &model, seed: 11, years: 3_000 }.run(1).expect("a valid system model");
    let sums = (tally.failures, tally.outages, tally.down_in_all_us(), tally.year_squared);
    assert_eq!(sums, (46_380, 19_235, 44_873_042_059_285, 5_974_984_206_509_404_621_634_831));
}

fn main() {}
