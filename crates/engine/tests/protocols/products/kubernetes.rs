//! A workload that elects its leader with a Kubernetes Lease.

use super::database;

#[test]
fn the_leader_needs_no_other_pod() {
    for run in database("kubernetes, nodes: 2", "10s: power off A").runs(100) {
        assert!(!run.is_down() && (15.0..35.0).contains(&run.outages()[0]), "{:?}", run.outages());
    }
    assert_eq!(database("kubernetes", "10s: kill B C").run(60, 1).metrics().probes.outages, 0);
}

#[test]
fn a_terminating_pod_gets_no_more_requests() {
    for run in database("kubernetes", "10s: stop A").runs(60) {
        let [incident] = run.recorder.service_incidents(run.end)[..] else { panic!("one incident") };
        assert!(incident.degraded_us == 0 && incident.down_us < 11_000_000, "{incident:?}");
    }
}

#[test]
fn a_terminating_pod_never_returns_to_the_service() {
    // One of the stops meets a probe that is in flight.
    for ms in (4_996..5_012).step_by(2) {
        let outcome =
            super::database("kubernetes, periodSeconds: 5, failureThreshold: 10", &format!("{ms}ms: stop leader"))
                .run(8, 1);
        assert!(!outcome.notes.iter().any(|(.., note)| matches!(note, super::Note::Health { up: true, .. })), "{ms}");
    }
}

#[test]
fn a_sole_candidate_serves_only_while_it_can_renew_its_lease() {
    for name in ["control-plane", "control plane", "控制平面"] {
        let run = database("kubernetes, nodes: 1", &format!("20s: kill {name} for 30s")).run(120, 1);
        assert!(!run.is_down() && (15.0..50.0).contains(&run.downtime()), "{name}: {:?}", run.outages());
    }
    let run = database("kubernetes, nodes: 1", "20s: kill A for 5s").run(120, 1);
    assert!(!run.is_down() && run.downtime() > 5.0, "{:?}", run.outages());
}

#[test]
fn a_restarted_leader_can_win_its_lease_back_after_a_whole_lease_duration() {
    let setup = database("kubernetes, nodes: 2", "11s: kill -9 A, 11.5s: restart A").set("machines.start_us", 100_000);
    let mut wins = [0; 2];
    for seed in 1..=20 {
        let [(at, node)] = setup.run(40, seed).promotions()[..] else { panic!("seed {seed}: one promotion") };
        // A counts the 15 s from its start, and B from the last renewal, which can be 2 s before the crash.
        assert!(at >= [11.6 + 15.0, 9.0 + 15.0][node], "seed {seed}: node {node} at {at} s");
        wins[node] += 1;
    }
    assert!(wins.iter().all(|wins| *wins >= 3), "{wins:?}");
}

#[test]
fn a_dead_candidate_does_not_delay_the_one_that_polls() {
    for run in database("kubernetes", "10s: kill A, 22s: kill B").runs(60) {
        let [(at, 2)] = run.promotions()[..] else { panic!("{:?}", run.promotions()) };
        assert!(at < 10.0 + 15.0 + 2.0 * 4.4 + 1.0, "{at} s");
    }
}
