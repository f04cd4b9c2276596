//! An app server's workers and queue against the M/M/c/K queue and Little's law.

use ha_lab_engine::scenario::Target;
use ha_lab_systems::ha::service::Failure;
use ha_lab_test_support::sampling::sample_or;
use serde_json::json;

use super::small::small;

const SERVICE_S: f64 = 0.1;
const SAMPLE_US: u64 = 10_000;

/// Returns the share of rejected requests, and the mean number of requests in the system.
fn theory(per_second: f64, servers: u32, queue: u32) -> (f64, f64) {
    let mut weights = vec![1.0];
    for present in 1..=servers + queue {
        weights.push(weights[weights.len() - 1] * per_second * SERVICE_S / f64::from(present.min(servers)));
    }
    let total: f64 = weights.iter().sum();
    let present: f64 = (0_u32..).zip(&weights).map(|(present, weight)| f64::from(present) * weight).sum();
    (weights[weights.len() - 1] / total, present / total)
}

#[test]
fn the_formula_gives_the_textbook_values() {
    assert!((theory(20.0, 3, 0).0 - 4.0 / 19.0).abs() < 1e-12, "Erlang B");
    assert!((theory(5.0, 1, 200).1 - 1.0).abs() < 1e-12, "M/M/1 at half load");
}

#[test]
fn an_app_server_is_an_m_m_c_k_queue_and_obeys_littles_law() {
    let (requests, tolerance) = sample_or((10_000, 0.06), (200_000, 0.015));
    for (per_second, servers, queue) in [(20, 3, 0), (25, 3, 4), (8, 1, 5), (100, 8, 10)] {
        let latency = json!({"lo_us": 1, "hi_us": 1});
        let worker = json!({"service_us": 100_000, "service": "exponential", "servers": servers, "queue": queue});
        let mut lab = small(&[json!({
            "system": {"single_node": {"read_us": 0}},
            "service": {"app": {"worker": worker}},
            "clients": {"mean_gap_us": 1_000_000 / per_second},
            "network": {"between_nodes": latency, "to_clients": latency},
        })]);
        let seconds = requests / per_second;
        let (samples, mut present) = (seconds * 1_000_000 / SAMPLE_US, 0);
        for _ in 0..samples {
            lab.run.run_until(lab.now().after(SAMPLE_US), &mut lab.recorder);
            let worker = lab.node(Target::App(0)).worker().unwrap();
            present += u64::from(worker.busy()) + u64::from(worker.queued());
        }
        let calls = lab.total().calls_to(&[lab.id(Target::App(0))]);
        let rejected = lab.failures(Target::App(0), Failure::QueueFull) as f64 / calls.sent as f64;
        let (present, response_s) = (present as f64 / samples as f64, calls.mean_response_us().unwrap() as f64 / 1e6);

        let (expected_rejected, expected_present) = theory(per_second as f64, servers, queue);
        let expected_response_s = expected_present / (per_second as f64 * (1.0 - expected_rejected));
        let summary = format!(
            "{per_second}/s, {servers} workers, queue {queue}: rejected {rejected:.4} ({expected_rejected:.4}), \
             present {present:.3} ({expected_present:.3}), response {response_s:.4} s ({expected_response_s:.4})"
        );
        println!("{summary}");
        assert!((rejected - expected_rejected).abs() < tolerance / 3.0, "{summary}");
        assert!((present / expected_present - 1.0).abs() < tolerance, "{summary}");
        assert!((response_s / expected_response_s - 1.0).abs() < tolerance, "{summary}");
        let throughput = calls.served as f64 / seconds as f64;
        assert!((throughput * response_s / present - 1.0).abs() < 0.005, "Little's law: {summary}");
    }
}
