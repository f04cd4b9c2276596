//! Compares the messages per second of the simulator's core with those of the `simcore` crate, for `docs/contributing/performance.md`.
//!
//! Both run the same model: five nodes, each of which sends a heartbeat to all others every 50 ms, with delays of 0.5 to 5 ms.
//! The lab also hashes its trace, which `simcore` doesn't have. The runs alternate, so that both see the same machine.
#![expect(clippy::disallowed_types, reason = "a benchmark measures the host's time")]

mod on_lab;
mod on_simcore;

use std::time::Instant;

const NODES: u8 = 5;
const HEARTBEAT_US: u32 = 50_000;
const DELAY_US: (u32, u32) = (500, 5_000);
const SIMULATED_S: u32 = 2_000;
const PAIRS: u64 = 21;

/// Returns the messages delivered per second of the host's time.
fn speed(simulate: fn(u64) -> u64, seed: u64) -> f64 {
    let start = Instant::now();
    let delivered = simulate(seed);
    let expected = u64::from(SIMULATED_S) * u64::from(1_000_000 / HEARTBEAT_US) * u64::from(NODES * (NODES - 1));
    assert!(delivered.abs_diff(expected) < 100, "{delivered} messages instead of {expected}");
    delivered as f64 / start.elapsed().as_secs_f64()
}

fn sorted(values: impl Iterator<Item = f64>) -> Vec<f64> {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    values
}

fn main() {
    let pairs: Vec<_> = (0..PAIRS).map(|seed| (speed(on_lab::run, seed), speed(on_simcore::run, seed))).collect();
    let (middle, last) = (pairs.len() / 2, pairs.len() - 1);
    println!("HA Lab:  {:.1} million messages a second", sorted(pairs.iter().map(|pair| pair.0))[middle] / 1e6);
    println!("simcore: {:.1} million messages a second", sorted(pairs.iter().map(|pair| pair.1))[middle] / 1e6);
    let ratios = sorted(pairs.iter().map(|(lab, simcore)| lab / simcore));
    println!("ratio:   {:.2} (median of {PAIRS} pairs, {:.2} to {:.2})", ratios[middle], ratios[0], ratios[last]);
}
