//! Which failed requests the balancer retries, and where.

use ha_lab_engine::scenario::{Action, Retries};
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{Note, Outcome};

use super::{Builder, MS, Observed, S, builder, crash, node, restart};

const ANY_FAILURE: Retries = Retries {
    most: 2,
    writes: false,
    budget: None,
    only_failed_connections: false,
    except_error_responses: false,
    except_timeouts: false,
    except_refusals: false,
    except_resets: false,
    same_worker_after_us: None,
    backoff_us: 0,
    full_jitter: false,
};
const FAILED_CONNECTIONS: Retries = Retries { only_failed_connections: true, ..ANY_FAILURE };

/// A pool without health checks, so that the balancer keeps sending requests to a failed worker.
fn unchecked(retries: Option<Retries>) -> Builder {
    let mut builder = builder().with(|pool| (pool.balancer.check, pool.balancer.retries) = (None, retries));
    builder.0.clients.timeout_us = 5 * S;
    builder
}

fn kill() -> Action {
    Action::ProcessCrash { on: node(0) }
}

fn unknown_after(observed: &Observed, ms: u64) -> usize {
    let is_unknown = |note: &Note| matches!(note, Note::Finished { outcome: Outcome::Unknown, .. });
    observed.notes.iter().filter(|(at, _, note)| *at > ms * MS && is_unknown(note)).count()
}

#[test]
fn a_write_whose_connection_was_refused_is_retried_on_another_worker() {
    for retries in [ANY_FAILURE, FAILED_CONNECTIONS] {
        let observed = unchecked(Some(retries)).at(2_000, kill()).run(6_000);
        let (done, failed) = observed.ended(2_100, 6_000);
        assert!(done > 150 && failed == 0, "{done} done, {failed} failed with {retries:?}");
        assert!(observed.recorder.outages().is_empty());
    }
}

#[test]
fn without_retries_a_refused_write_has_failed_and_is_not_unknown() {
    let observed = unchecked(None).at(2_000, kill()).run(6_000);
    assert!(observed.failed(OpKind::Write) > 20);
    assert_eq!(unknown_after(&observed, 2_100), 0);
}

#[test]
fn a_write_that_the_worker_had_received_stays_unknown() {
    let slow = unchecked(Some(ANY_FAILURE)).with(|pool| (pool.worker.service_us, pool.worker.servers) = (250 * MS, 16));
    assert!(unknown_after(&slow.at(2_000, kill()).run(3_000), 2_000) > 0);
}

#[test]
fn errors_and_response_timeouts_are_not_failed_connections() {
    for fault in [Action::Freeze { on: node(0) }, Action::Gray { on: node(0), hang: false }] {
        let failed_reads = |retries| unchecked(Some(retries)).at(2_000, fault.clone()).run(6_000).failed(OpKind::Read);
        assert_eq!(failed_reads(ANY_FAILURE), 0, "{fault:?}");
        assert!(failed_reads(FAILED_CONNECTIONS) > 10, "{fault:?}");
    }
}

#[test]
fn a_connect_timeout_is_a_failed_connection() {
    let observed = unchecked(Some(FAILED_CONNECTIONS)).at(2_000, crash(0)).run(6_000);
    assert!(observed.ended(2_000, 3_000).1 > 0, "requests on the connection that was open time out");
    assert_eq!(observed.ended(3_000, 6_000).1, 0);
}

#[test]
fn retries_on_the_same_worker_bridge_a_quick_restart_but_not_a_long_one() {
    let failed = |restart_ms| {
        let retries = Retries { same_worker_after_us: Some(S), ..FAILED_CONNECTIONS };
        unchecked(Some(retries)).at(2_000, kill()).at(restart_ms, restart(0)).run(9_000).ended(2_100, 9_000).1
    };
    assert_eq!(failed(2_200), 0);
    assert!(failed(6_000) > 20);
}

#[test]
fn a_delayed_retry_avoids_a_worker_that_was_drained_meanwhile() {
    let retries = Retries { same_worker_after_us: Some(S), ..FAILED_CONNECTIONS };
    let observed = unchecked(Some(retries)).at(2_000, kill()).at(2_500, Action::Drain { on: node(0) }).run(6_000);
    assert_eq!((observed.shares(2_510, 6_000)[0], observed.ended(2_100, 6_000).1), (0, 0));
}
