//! After commands and repaired faults, a system survives the next failure.

use super::database;

#[test]
fn a_drained_patroni_primary_follows_its_successor_and_takes_over_again() {
    for (settings, events) in [
        ("nodes: 2", "10s: drain A, 40s: ready A, 100s: kill B"),
        ("nodes: 2", "10s: drain A, 100s: kill B"),
        ("nodes: 2, synchronous_mode: true", "10s: drain A, 40s: ready A, 100s: kill B"),
        ("nodes: 2", "10s: drain B, 11s: ready B, 12s: drain A, 40s: ready A, 100s: kill B"),
    ] {
        let run = database(&format!("patroni, {settings}"), events).run(200, 1);
        assert_eq!((run.promoted_nodes(), run.is_down()), (vec![1, 0], false), "{settings}: {events}");
    }
}

#[test]
fn a_patroni_primary_hands_over_to_a_replica_that_is_not_being_drained() {
    for run in database("patroni", "10s: drain B, 11s: drain A").runs(60) {
        assert_eq!(run.promoted_nodes(), [2]);
    }
}

#[test]
fn a_replica_that_was_copied_again_may_take_over() {
    for events in ["10s: drain B, 20s: ready B", "10s: drain B, 10.1s: ready B", "10s: wipe_disk B, 20s: restart B"] {
        let run = database("kubernetes, nodes: 2", &format!("{events}, 100s: kill A")).run(200, 1);
        assert_eq!((run.promoted_nodes(), run.is_down()), (vec![1], false), "{events}");
    }
}

/// Patroni 4.1.5 served again 1.7 s after a freeze of 45 s.
#[test]
fn a_paused_patroni_primary_outlasts_its_lock() {
    for events in ["10s: freeze A, 55s: thaw A", "10s: freeze A, 100s: thaw A", "10s: clock_jump A 60s"] {
        let run = database("patroni, pause: true", events).run(150, 1);
        assert_eq!((run.promoted_nodes(), run.is_down()), (vec![], false), "{events}");
    }
}

/// As in the recording `patroni/7318-04`.
#[test]
fn a_patroni_agent_that_is_stopping_lets_its_lock_expire() {
    for run in database("patroni", "10s: [cut A B, cut A C], 11s: stop A").runs(65) {
        assert!(run.promotions().len() == 1 && !run.is_down(), "{:?}", run.outages());
    }
}

#[test]
fn an_owner_withdraws_an_in_sync_set_whose_replica_was_removed() {
    let system = "{type: cluster, nodes: 4, data: {workers: {copies: 3, replication: {mode: sync, fallback: strict}}}}";
    for thaw_s in [33.6, 33.4, 30.0] {
        let events = "13.6s: freeze B, 14.7s: drain B, 15.5s: drain D, 15.7s: ready D, 17.7s: ready B";
        let run = super::yaml(&format!("database: {system}\nevents: [{events}, {thaw_s}s: thaw B]")).run(60, 64_113);
        assert!(run.recorder.outages().iter().all(|outage| outage.ended.is_some()), "{thaw_s}");
        assert_eq!(run.metrics().writes.lost, 0);
    }
}
