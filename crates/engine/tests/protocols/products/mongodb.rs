//! MongoDB's arbiters, read and write concerns, and failure detection.

use ha_lab_systems::ha::note::Note;

use super::{Outcome, database};

/// Returns the seconds from the election until the new primary serves.
fn catch_up_s(run: &Outcome) -> f64 {
    run.promotions().last().unwrap().0 - run.first(|note| matches!(note, Note::Decided { .. })).unwrap()
}

#[test]
fn reads_succeed_while_majority_writes_time_out() {
    let setup = database("mongodb, arbiters: 1, w: majority", "10s: kill -9 B");
    let without_probes = setup.clone().set("clients.canary_us", ());
    for setup in [setup.clone().set("clients.read_permille", 1_000), setup, without_probes] {
        for run in setup.runs(60) {
            let reads = run.metrics().reads;
            assert!(reads.served > 0 && reads.failed == 0, "{reads:?}");
        }
    }
}

#[test]
fn a_primary_without_a_majority_serves_reads_for_one_election_timeout() {
    for (w, at) in [("majority", 10.0), ("1", 10.0), ("majority", 13.0)] {
        for run in database(&format!("mongodb, w: {w}"), &format!("{at}s: kill -9 B C")).runs(40) {
            let stepped_down = run.first(|note| matches!(note, Note::SteppedDown { .. })).unwrap();
            for end in [stepped_down, run.reads(true).last().unwrap()] {
                assert!((9.5..10.1).contains(&(end - at)), "w: {w}, from {at} s to {end} s");
            }
            assert!(run.reads(false).next().unwrap() >= stepped_down);
        }
    }
}

#[test]
fn the_catch_up_phase_waits_only_for_silent_members() {
    let settings = "mongodb, electionTimeoutMillis: 3000, heartbeatIntervalMillis: 500";
    for (event, seconds) in [("kill A", 3.0), ("freeze A", 3.0), ("kill -9 A", 0.0), ("switchover", 0.0)] {
        for run in database(settings, &format!("10s: {event}")).runs(30) {
            assert!((catch_up_s(&run) - seconds).abs() < 0.1, "{event}: {} s", catch_up_s(&run));
        }
    }
}

#[test]
fn an_arbiter_votes_only_after_its_heartbeat_to_the_primary_has_failed() {
    let settings = "mongodb, arbiters: 1, electionTimeoutMillis: 3000, heartbeatIntervalMillis: 500";
    for (event, seconds) in [("kill A", 20.0..24.0), ("kill -9 A", 12.5..14.0)] {
        for run in database(settings, &format!("10s: {event}")).runs(30) {
            let elected = run.first(|note| matches!(note, Note::Decided { .. })).unwrap();
            assert!(seconds.contains(&elected), "{event}: {elected} s");
        }
    }
}

#[test]
fn majority_writes_wait_until_a_secondary_leaves_its_silent_sync_source() {
    for (event, seconds) in [("kill A", 16.5..23.0), ("kill -9 A", 9.5..12.5), ("switchover", 0.0..1.0)] {
        for run in database("mongodb", &format!("10s: {event}")).runs(60) {
            assert!(seconds.contains(&run.downtime()), "{event}: {} s", run.downtime());
        }
    }
}

#[test]
fn an_arbiter_votes_but_confirms_no_write() {
    assert!(database("mongodb, arbiters: 1, w: majority", "10s: kill B").run(60, 1).is_down());
    for run in database("mongodb, arbiters: 1", "10s: kill A").runs(60) {
        assert_eq!((run.promoted_nodes(), run.is_down(), run.metrics().reads.stale), (vec![1], false, 0));
    }
}

#[test]
fn only_majority_writes_survive_a_partition() {
    let lost =
        |w: &str| database(&format!("mongodb, w: {w}"), "10s: partition A | B C").run(60, 1).metrics().writes.lost;
    assert!(lost("1") > 0);
    assert_eq!(lost("majority"), 0);
}

#[test]
fn two_letters_are_two_nodes_even_if_they_spell_a_group() {
    assert_eq!(database("mongodb, nodes: 5", "10s: kill D B").faults.len(), 2);
}

/// MongoDB 8 took 6.1 to 8.2 s with an arbiter.
#[test]
fn a_stopping_primary_hands_over_only_if_the_other_secondaries_are_a_majority() {
    let stop = |settings: &str| {
        database(&format!("mongodb, w: 1, electionTimeoutMillis: 5000, {settings}"), "10s: stop A").run(60, 1)
    };
    assert!(stop("nodes: 3").downtime() < 1.0);
    assert!((4.5..8.0).contains(&stop("nodes: 3, arbiters: 1").downtime()));
    assert!(stop("nodes: 5, arbiters: 1").downtime() < 1.0);
}
