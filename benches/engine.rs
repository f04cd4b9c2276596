//! Measures the engine's speed for `docs/contributing/performance.md`. No test asserts the results.
//!
//! `./dev bench engine` runs this natively and in Chromium. `./dev bench years` runs only the component-level
//! simulation, and compares it with `SimPy` (`benches/simpy`).
//!
//! The workloads are five Raft servers, and one master with four standbys. Both have a one-way latency of 0.5 to 5 ms,
//! 1 ms disk syncs, 50 ms heartbeats and 5 writes a second, with the trace hash and metrics on. Each runs without a
//! probe, and with a probe every 50 ms. The benchmark also times a whole service, and seeking in sessions of 1 and 100 hours.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Run, Scenario, parse, preset};
use ha_lab_sim::{SimTime, TraceHash};
use ha_lab_study::years::{Distribution, FailoverConfig, Serving, Study, SystemModel, Tally};
use ha_lab_systems::measure::MetricsRecorder;

const SIMULATED_S: u64 = 3_600;

const RAFT: &str = r#"{ "cluster": { "members": 5, "data": "through_the_log", "manager": { "etcd": {
    "timing": { "continuous": { "election_lo_us": 150000, "election_hi_us": 300000, "heartbeat_us": 50000 } }
} } } }"#;
const PAIR: &str = r#"{ "master_standby": { "standbys": 4, "detection": { "heartbeat_us": 50000 } } }"#;

/// The largest stage, whose frames `./dev bench page` times: five members, eight workers with four shards, a balancer.
const LARGEST: &str = include_str!("largest-stage.json");

/// keepalived, load balancers, app servers, a cache, proxies and a database, whose master crashes every two minutes.
const FIVE_TIERS: &str = include_str!("five-tiers.json");

fn scenario(system: &str) -> String {
    format!(
        r#"{{
            "version": 1,
            "system": {system},
            "router": "vip",
            "clients": {{ "sites": 1, "mean_gap_us": 200000, "read_permille": 0, "canary_us": null }},
            "machines": {{ "sync_us": 1000 }},
            "network": {{
                "between_nodes": {{ "lo_us": 500, "hi_us": 5000 }},
                "to_clients": {{ "lo_us": 500, "hi_us": 5000 }}
            }}
        }}"#
    )
}

/// Times seeking in a long session of the default scenario, which has a failover.
fn seek(hours: u64) {
    let crash = preset("crash").and_then(|preset| parse(preset.json).ok()).expect("a built-in scenario");
    let mut player = Player::new(crash);
    let end_s = hours * 3_600;
    player.seek(SimTime::from_us(end_s * 1_000_000));
    let mut elapsed_ms: Vec<f64> = (1..=40)
        .map(|number| {
            // Targets are spread over the session, all different, and each far from the previous one.
            let to_s = end_s * (number * 17 % 41) / 41;
            let start = now_s();
            player.seek(SimTime::from_us(to_s * 1_000_000 + 999_999));
            (now_s() - start) * 1_000.0
        })
        .collect();
    elapsed_ms.sort_by(f64::total_cmp);
    say!("seek in {hours} h: {:.1} ms (median of 40, longest {:.1})", elapsed_ms[20], elapsed_ms[39]);
}

/// Measures simulated years per second for a pair: exponential times, MTTF 1000 h, MTTR 10 h, failover 30 s, two repair
/// crews.
fn years() {
    const YEARS: u64 = 200_000;
    let exponential = |seconds: u64| Distribution::Exponential { mean_us: seconds * 1_000_000 };
    let failover = Serving::Leader(FailoverConfig::lasting(exponential(30)));
    let pair = SystemModel::of(2, 1, exponential(3_600_000), exponential(36_000), failover);
    let mut total = Tally::default();
    let mut speeds: Vec<f64> = (0..5)
        .map(|seed| {
            let start = now_s();
            let tally = Study { system_model: &pair, seed, years: YEARS }.run(1).expect("a valid model");
            let elapsed_s = now_s() - start;
            say!("  years, seed {seed}: {} failures and {} outages in {elapsed_s:.3} s", tally.failures, tally.outages);
            total.add(&tally);
            YEARS as f64 / elapsed_s
        })
        .collect();
    speeds.sort_by(f64::total_cmp);
    say!("years of a pair: {:.0} a second (median of 5, {:.0} to {:.0})", speeds[2], speeds[0], speeds[4]);
    let report = Study { system_model: &pair, seed: 0, years: 5 * YEARS }.report([&total]).expect("years");
    let (low, high) = report.interval().expect("enough outages");
    let (observed, outages) = (report.estimate.unavailability, report.estimate.outages_per_year);
    say!("  unavailability {observed:.4e}, 95 %: {low:.4e} to {high:.4e}; {outages:.3} outages a year");
}

/// Returns the host's time in seconds, from an arbitrary origin.
#[cfg(not(target_arch = "wasm32"))]
#[allow(clippy::disallowed_types, reason = "a bench measures the host's time")]
fn now_s() -> f64 {
    use std::sync::LazyLock;
    use std::time::Instant;
    static START: LazyLock<Instant> = LazyLock::new(Instant::now);
    START.elapsed().as_secs_f64()
}

#[cfg(target_arch = "wasm32")]
fn now_s() -> f64 {
    js_sys::Date::now() / 1_000.0
}

#[cfg(not(target_arch = "wasm32"))]
use std::println as say;

#[cfg(target_arch = "wasm32")]
use wasm_bindgen_test::console_log as say;

fn measure() {
    let (raft, pair, largest) = (scenario(RAFT), scenario(PAIR), LARGEST.to_owned());
    for (name, text, probe_us) in [
        ("Raft, no probe", &raft, None),
        ("Raft, 50 ms probe", &raft, Some(50_000)),
        ("master and standbys, no probe", &pair, None),
        ("master and standbys, 50 ms probe", &pair, Some(50_000)),
        ("largest stage, no probe", &largest, None),
        ("largest stage, 50 ms probe", &largest, Some(50_000)),
    ] {
        let mut scenario = parse(text).unwrap_or_else(|problems| panic!("{problems}"));
        scenario.clients.probe_us = probe_us;
        time(name, &scenario, SIMULATED_S);
    }
    time("five tiers at 500 requests/s", &parse(FIVE_TIERS).unwrap_or_else(|problems| panic!("{problems}")), 600);
}

fn time(name: &str, scenario: &Scenario, simulated_s: u64) {
    let mut speeds: Vec<f64> = (0..5)
        .map(|seed| {
            let mut run = Run::new(scenario, seed);
            let mut sinks = (TraceHash::new(seed), MetricsRecorder::new(run.world().config()));
            let start = now_s();
            run.start(&mut sinks);
            run.run_until(SimTime::from_us(simulated_s * 1_000_000), &mut sinks);
            let elapsed_s = now_s() - start;
            let (events, hash) = (run.world().events(), sinks.0.value());
            say!("  {name}, seed {seed}: {events} events in {elapsed_s:.3} s, hash {hash:016x}");
            simulated_s as f64 / elapsed_s
        })
        .collect();
    speeds.sort_by(f64::total_cmp);
    say!("{name}: {:.0} simulated seconds a second (median of 5, {:.0} to {:.0})", speeds[2], speeds[0], speeds[4]);
}

#[cfg(not(target_arch = "wasm32"))]
fn main() {
    if std::env::args().any(|argument| argument == "years") {
        return years();
    }
    measure();
    years();
    seek(1);
    seek(100);
}

/// Unused: the browser's test runner calls `browser::engine`.
#[cfg(target_arch = "wasm32")]
fn main() {}

#[cfg(target_arch = "wasm32")]
mod browser {
    use wasm_bindgen_test::{wasm_bindgen_test, wasm_bindgen_test_configure};

    wasm_bindgen_test_configure!(run_in_browser);

    #[wasm_bindgen_test]
    fn engine() {
        ha_lab_engine::families::install();
        super::measure();
        super::years();
        super::seek(1);
        super::seek(100);
    }
}
