//! Tests of the interpreter, of programs in the engine, and of the levels.
#![cfg(not(target_arch = "wasm32"))]

mod cases;
mod errors;
mod ladder;
mod linking;
mod random;
mod runs;
mod search;

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Scenario, read};
use ha_lab_levels::Level;
use ha_lab_sim::SimTime;

fn solution(level: u8) -> &'static str {
    Level::try_from(level).unwrap().solution()
}

/// Returns three fast nodes with this program on a fast network. `rest` has further lines of YAML.
fn scenario(source: &str, rest: &str) -> Scenario {
    let (source, latency) = (serde_json::json!(source), "{lo: 20ms, hi: 30ms}");
    let network = format!("network: {{between_nodes: {latency}, to_clients: {latency}}}");
    read(&format!("database: {{nodes: 3, write: 100us, read: 100us, script: {source}}}\n{network}\n{rest}"))
        .expect(rest)
}

fn play(scenario: Scenario, seconds: u64) -> Player {
    ha_lab_script::install();
    let mut player = Player::new(scenario);
    player.seek(SimTime::from_us(seconds * 1_000_000));
    player
}
