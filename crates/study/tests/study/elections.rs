//! Compares election times with published results.
//!
//! The reference values are in milliseconds, read off the curves in D. Ongaro, "Consensus: Bridging Theory and
//! Practice" (2014), chapter 9. LAN (§9.3): five real servers; the leader crashes at a random time in its heartbeat
//! interval, and two of the other four are eligible. WAN (§9.4): simulated, with timeouts of 300 to 600 ms and a
//! one-way latency of 30 to 40 ms.
//!
//! To repeat one: `halab study elections-lan-150-300 --runs 5000`.

use std::thread;

use ha_lab_engine::scenario::{parse, preset};
use ha_lab_sim::SimTime;
use ha_lab_study::{Study, Summary};
use ha_lab_systems::measure::Election;
use ha_lab_test_support::sampling;

fn elections(name: &str) -> Summary {
    let scenario = parse(preset(name).expect("a built-in scenario").json).expect("a valid scenario");
    let runs = sampling::times(2_000);
    let study = Study { seed: 1, runs, until: SimTime::from_us(scenario.until_us) };
    let results = study.run(&scenario, thread::available_parallelism().map_or(1, usize::from));
    let durations: Vec<u64> = results.iter().flat_map(|run| run.elections.iter().map(Election::length_us)).collect();
    assert_eq!(durations.len() as u64, runs, "{name}: one election in each run");
    Summary::of(durations).expect("at least one election")
}

#[track_caller]
fn assert_near(name: &str, measured_us: f64, published_ms: f64, percent: f64) {
    let error_percent = (measured_us / 1_000.0 / published_ms - 1.0) * 100.0;
    println!("{name}: {:.1} ms, published {published_ms} ms ({error_percent:+.1} %)", measured_us / 1_000.0);
    assert!(
        error_percent.abs() <= percent,
        "{name}: {:.1} ms, published {published_ms} ms ({error_percent:+.1} %)",
        measured_us / 1_000.0
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn lan_medians_match_the_published_measurements() {
    for (name, published_ms) in sampling::sample_every(
        2,
        [
            ("elections-lan-150-155", 287.3),
            ("elections-lan-150-200", 146.5),
            ("elections-lan-150-300", 171.3),
            ("elections-lan-12-24", 30.0),
        ],
    ) {
        assert_near(name, elections(name).quantiles_us[2] as f64, published_ms, 12.0);
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn wan_means_match_the_published_simulations() {
    for (name, published_ms) in [("elections-wan-5-of-5", 430.0), ("elections-wan-3-of-5", 631.6)] {
        assert_near(name, elections(name).mean_us, published_ms, 4.0);
    }
}
