//! The pool compared with real HAProxy and nginx. `docs/contributing/fidelity.md` describes the measurements.

use ha_lab_engine::scenario::{Action, parse, timings};
use ha_lab_systems::ha::note::{Note, Outcome};
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::{Builder, MS, S, node};

/// Simulated runs for each configuration.
const RUNS: u64 = 40;

/// One configuration of a real load balancer, and its results in each run.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Measured {
    system: String,
    configuration: String,
    fault: String,
    /// The same configuration in the lab: fields of the balancer that differ from the `haproxy` preset.
    balancer: Map<String, Value>,
    /// Failed requests.
    failed: Vec<u64>,
    /// Time from the fault until the last client got an error.
    last_error_ms: Vec<u64>,
}

impl Measured {
    /// Three backends with a 2 s timeout, and 30 reads per second that clients do not retry.
    fn builder(&self) -> Builder {
        let haproxy = timings::timings().iter().find(|timing| timing.name == "haproxy").expect("the preset exists");
        let mut document = haproxy.over(&json!({
            "version": 1,
            "system": { "pool": {
                "nodes": 3,
                "worker": { "service_us": MS, "servers": 8, "queue": 100 },
                "balancer": { "timeout_us": 2 * S },
            } },
            "clients": {
                "sites": 1, "mean_gap_us": S / 30, "read_permille": 1000, "attempts": 1, "timeout_us": 10 * S,
                "canary_us": null,
            },
        }));
        for (field, value) in &self.balancer {
            document["system"]["pool"]["balancer"][field] = value.clone();
        }
        Builder(parse(&document.to_string()).unwrap_or_else(|problems| panic!("{problems}")))
    }

    /// The failed requests and the time of the last error in one run. The runs spread the fault over one check interval.
    fn simulate(&self, run: u64) -> (u64, u64) {
        let fault: Action = serde_json::from_value(json!({ &self.fault: { "on": node(0) } })).expect("an action");
        let fault_ms = 2_000 + 2_000 * run / RUNS;
        let mut builder = self.builder().at(fault_ms, fault);
        builder.0.seed = run;
        let observed = builder.run(fault_ms + 20_000);
        let is_error = |note: &Note| matches!(note, Note::Finished { outcome, .. } if *outcome != Outcome::Done);
        let last_error = observed.notes.iter().rfind(|(.., note)| is_error(note));
        (observed.count(is_error) as u64, last_error.map_or(0, |(at, ..)| at / MS - fault_ms))
    }
}

pub fn median(mut values: Vec<u64>) -> u64 {
    values.sort_unstable();
    values[values.len() / 2]
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn as_many_requests_fail_for_as_long_as_behind_haproxy_and_nginx() {
    let measurements: Vec<Measured> =
        serde_json::from_str(include_str!("../../../../../tests/measured/load-balancers.json")).expect("JSON");
    let mut mismatches = Vec::new();
    for measured in measurements {
        let (failed, last_error_ms) = (0..RUNS).map(|run| measured.simulate(run)).unzip();
        let pairs = [(measured.failed, failed), (measured.last_error_ms, last_error_ms)];
        let medians = pairs.map(|(real, simulated)| (median(real), median(simulated)));
        let row = format!("{}, {}, {}: {medians:?}", measured.system, measured.configuration, measured.fault);
        println!("{row}");
        // The medians of the measured runs are themselves uncertain by about 10 %.
        if medians.iter().any(|(real, simulated)| real.abs_diff(*simulated) * 100 > real * 15) {
            mismatches.push(row);
        }
    }
    assert!(
        mismatches.is_empty(),
        "(measured, simulated) failed requests and last error in ms:\n{}",
        mismatches.join("\n")
    );
}
