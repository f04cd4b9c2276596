//! Checks that the released wording of the English log is reproduced exactly.
//!
//! The expected hashes were recorded before the log was reworded, and must not be regenerated after a change of text. A
//! scenario whose trace is corrected gets the hash that the failure prints, if no message has changed with it.

use std::collections::BTreeMap;

use ha_lab_engine::scenario::{Run, parse, preset};
use ha_lab_sim::{Event, Retention, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_test_support::sampling::sample_every;

use crate::Names;
use crate::inspector::log::quoted;

const HASHES: &str = include_str!("../../../../tests/data/released-log-hashes.json");

/// The longest simulated time that a hash covers.
const HASHED_US: u64 = 600_000_000;

/// Scenarios that are in every sample, because each has messages that few others have.
const ALWAYS: [&str; 5] =
    ["redis-sentinel", "power-loss", "duplicate-writes", "worker-crash", "leader-crash-zookeeper"];

/// The FNV-1a hash of a run's key events, one message per line.
struct LogHash {
    names: Names,
    hash: u64,
}

impl Sink<Ha> for LogHash {
    fn event(&mut self, _: SimTime, _: u64, event: &Event<Ha>) {
        if event.tier() == Retention::KeyEvent {
            for byte in quoted::event(event, &self.names).bytes().chain(*b"\n") {
                self.hash = (self.hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
            }
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn built_in_scenarios_keep_their_released_log() {
    let expected: BTreeMap<&str, &str> = serde_json::from_str(HASHES).unwrap();
    let new_hash = |name: &'static str| {
        let scenario = parse(preset(name).unwrap().json).unwrap();
        let mut run = Run::new(&scenario, scenario.seed);
        let mut log =
            LogHash { names: Names::in_scenario(&scenario, run.world().config()), hash: 0xcbf2_9ce4_8422_2325 };
        run.start(&mut log);
        run.run_until(SimTime::from_us(scenario.until_us.min(HASHED_US)), &mut log);
        let hash = format!("{:016x}", log.hash);
        (hash != expected[name]).then_some((name, hash))
    };
    let changed: Vec<_> = sample_every(6, expected.keys().copied()).chain(ALWAYS).filter_map(new_hash).collect();
    assert!(changed.is_empty(), "a reworded message is missing from log/quoted/templates.rs: {changed:?}");
}
