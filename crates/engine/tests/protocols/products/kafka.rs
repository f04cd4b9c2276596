//! Kafka: what `acks`, `min.insync.replicas`, unclean election and controlled shutdown trade for each other.

use ha_lab_engine::scenario::products::product;
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{Note, Outcome};
use serde_json::json;

use super::values::assert_reads;
use super::{Setup, database, node};

/// Three brokers with one partition, which the first leads, and 20 writes a second.
fn kafka(settings: &[(&str, &str)]) -> Setup {
    let kafka = product("kafka").unwrap();
    let document = kafka.apply(&kafka.deployment(3).unwrap(), settings).unwrap().document;
    Setup { document, faults: Vec::new() }.set("clients.mean_gap_us", 100_000).set("clients.read_permille", 0)
}

#[test]
fn only_acks_all_keeps_the_writes_that_a_leader_has_not_replicated() {
    for (acks, loses) in [("all", false), ("1", true)] {
        let cut = |follower| json!({ "cut": { "from": node(0), "to": node(follower) } });
        let setup = kafka(&[("acks", acks)]).act(10.0, &cut(1)).act(10.0, &cut(2)).at(12.0, "machine_crash", node(0));
        for run in setup.runs(30) {
            assert_eq!((run.metrics().writes.lost > 0, run.metrics().failovers), (loses, 1), "acks={acks}");
        }
    }
}

#[test]
fn writes_stop_below_min_insync_replicas_and_resume_with_a_follower() {
    for (minimum, stops) in [("1", false), ("2", true)] {
        let setup = kafka(&[("min.insync.replicas", minimum)]);
        let setup = setup.at(5.0, "stop", node(1)).at(10.0, "stop", node(2)).at(30.0, "restart", node(1));
        let run = setup.run(60, 1);
        let expected = if stops { 19.0..26.0 } else { 0.0..1.0 };
        assert!(expected.contains(&run.downtime()), "minimum {minimum}: {:?}", run.outages());
        assert_eq!(run.metrics().writes.lost, 0);
    }
}

#[test]
fn an_unclean_election_ends_the_outage_and_loses_writes() {
    for unclean in [false, true] {
        let setup = kafka(&[("unclean.leader.election.enable", &unclean.to_string())]);
        let alone = setup.at(5.0, "stop", node(1)).at(7.0, "stop", node(2));
        let run = alone.at(15.0, "machine_crash", node(0)).at(16.0, "restart", node(1)).run(60, 1);
        assert_eq!((run.metrics().writes.lost > 100, run.downtime() < 15.0), (unclean, unclean), "{:?}", run.outages());
    }
}

#[test]
fn a_controlled_shutdown_does_not_wait_for_the_session_timeout() {
    for (enabled, expected) in [("true", 0.0..1.0), ("false", 7.0..10.0)] {
        for run in kafka(&[("controlled.shutdown.enable", enabled)]).at(10.0, "stop", node(0)).runs(25) {
            assert!(expected.contains(&run.downtime()), "{enabled}: {:?}", run.outages());
            assert_eq!(run.metrics().writes.lost, 0);
        }
    }
}

#[test]
fn the_isr_limits_elections_with_acks_1_too() {
    let run = |unclean: bool| {
        database(
            &format!("kafka, acks: 1, unclean.leader.election.enable: {unclean}"),
            "10s: kill B C, 40s: kill A, 50s: restart B",
        )
        .run(90, 1)
    };
    assert!(run(false).is_down() && run(false).metrics().writes.lost == 0);
    assert!(!run(true).is_down() && run(true).metrics().writes.lost > 0);
    assert!(!database("kafka, acks: 1", "10s: kill B C, 30s: restart B, 50s: kill A").run(90, 1).is_down());
}

#[test]
fn acks_0_loses_the_writes_to_a_dead_leader_without_an_error() {
    let writes = |events| database("kafka, acks: 0", events).run(60, 1).metrics().writes;
    let crash = writes("15s: kill master");
    assert!(crash.lost > 3 && crash.failed + crash.unknown == 0, "{crash:?}");
    assert_eq!(writes("15s: kill C").lost, 0);
}

#[test]
fn one_or_two_brokers_work() {
    assert_eq!(database("kafka, nodes: 2", "15s: stop A").run(60, 1).promoted_nodes(), [1]);
    let alone = database("kafka, nodes: 1", "15s: kill A for 10s").run(60, 1);
    assert!(alone.downtime() > 10.0 && !alone.is_down());
}

#[test]
fn a_broker_halts_on_a_full_disk() {
    for (broker, failovers) in [("A", 1), ("B", 0)] {
        let run = database("kafka, min.insync.replicas: 2", &format!("10s: disk full {broker}")).run(60, 1);
        assert!((6.0..11.0).contains(&run.downtime()), "{broker}: {:?}", run.outages());
        assert_eq!((run.metrics().failovers, run.metrics().writes.lost), (failovers, 0));
    }
}

#[test]
fn consumers_read_only_what_the_whole_isr_has() {
    let stale = |events| database("kafka, acks: 1", events).run(35, 1).metrics().reads.stale;
    assert!(stale("5s: cut A B") > 10 && stale("5s: stop B") == 0);
}

#[test]
fn a_follower_leaves_the_isr_after_one_to_one_and_a_half_lag_times() {
    for acks in ["all", "1"] {
        let delays = [5, 10, 15].map(|at: u8| {
            let run = database(&format!("kafka, acks: {acks}"), &format!("{at}s: cut A B")).run(70, 1);
            run.first(|note| matches!(note, Note::InSyncSet { set } if !set.has(1))).unwrap() - f64::from(at)
        });
        assert!(delays.iter().all(|delay| (29.5..46.0).contains(delay)), "acks={acks}: {delays:?}");
        assert!(delays.iter().any(|delay| *delay > 39.0), "acks={acks}: {delays:?}");
    }
}

#[test]
fn a_controlled_shutdown_does_not_wait_for_the_followers() {
    assert_reads("kafka, acks: 1", "5s: write x delayed, 5.2s: stop A, 30s: read x", "1");
    for (acks, fault) in [("1", "[cut A B, cut A C]"), ("all", "freeze C")] {
        let run = database(&format!("kafka, acks: {acks}"), &format!("5s: {fault}, 6s: stop A")).run(20, 1);
        assert!(matches!(run.promotions()[..], [(at, 1)] if at < 6.1), "{fault}: {:?}", run.promotions());
    }
}

#[test]
fn a_stopping_broker_serves_until_the_controller_answers() {
    let events = "4s: kill controllers for 26s, 5s: stop A, 20s: write x, 25s: read x on A, 50s: [read x on A, read x]";
    assert_reads("kafka", events, "2 - 2");
}

#[test]
fn the_followers_rejoin_the_isr_while_writes_are_rejected() {
    let events = "10s: stop A, 30s: stop B, 50s: stop C, 70s: restart A, 80s: restart B, 100s: restart C";
    for minimum in [2, 3] {
        for run in database(&format!("kafka, min.insync.replicas: {minimum}"), events).runs(110) {
            assert!(!run.is_down() && run.metrics().writes.lost == 0, "minimum {minimum}: {:?}", run.outages());
        }
    }
}

#[test]
fn an_election_takes_the_first_live_replica_of_the_assignment() {
    let unclean = "kafka, unclean.leader.election.enable: true, replica.lag.time.max.ms: 4000";
    assert_reads(unclean, "3s: cut A B, 15s: write x, 16s: cut A C, 30s: write x, 32s: kill A, 55s: read x", "1");
    // Partition 1 is assigned to A, B and C, so it goes to B, although C leads no partition.
    let run = database("kafka, num.partitions: 2", "5s: kill A").run(20, 1);
    assert_eq!(run.promoted_nodes().first(), Some(&1));
}

#[test]
fn below_min_insync_replicas_acks_1_succeeds_but_consumers_see_nothing_new() {
    for (settings, lost) in [("acks: 1, min.insync.replicas: 2", "B C"), ("acks: 1, min.insync.replicas: 3", "C")] {
        let events = format!("5s: kill {lost} for 27s, 25s: write x, 30s: read x, 45s: read x");
        assert_reads(&format!("kafka, {settings}"), &events, "1 2");
    }
    let writes = database("kafka, acks: 1, min.insync.replicas: 2", "5s: kill B C").run(40, 1).metrics().writes;
    assert_eq!(writes.failed + writes.unknown, 0);
}

#[test]
fn the_last_in_sync_replica_leads_again_with_an_empty_disk() {
    for (settings, events) in [
        ("kafka", "10s: kill B C, 30s: wipe_disk A, 35s: restart A, 60s: restart B C"),
        ("kafka", "5s: stop B C, 30s: wipe_disk A, 32s: restart B C, 45s: restart A"),
        ("kafka, acks: 1", "5s: stop B C, 30s: wipe_disk A, 35s: restart A B C"),
        ("kafka, min.insync.replicas: 2", "5s: stop B C, 30s: wipe_disk A, 35s: restart A B C"),
        ("kafka, nodes: 1", "30s: wipe_disk A, 35s: restart A"),
    ] {
        let run = database(settings, events).set("clients.mean_gap_us", 100_000).run(80, 1);
        let is_acknowledged = |note: &Note| match *note {
            Note::Finished { id, kind: OpKind::Write, outcome: Outcome::Done, .. } => !id.is_probe,
            _ => false,
        };
        let earlier = run.notes.iter().filter(|(at, _, note)| *at < 31.0 && is_acknowledged(note)).count();
        assert!(!run.is_down() && earlier > 10, "{settings}: {events}: {:?}", run.outages());
        assert_eq!(run.metrics().writes.lost, earlier as u64, "{settings}: {events}");
    }
}

#[test]
fn the_followers_truncate_their_logs_to_an_empty_leader() {
    let events = "5s: stop B C, 10s: wipe_disk A, 25s: restart A B C, 40s: [read x on B, read x on C]";
    assert_reads("kafka", events, "0 0");
}

#[test]
fn a_wiped_broker_that_is_not_the_last_in_sync_replica_loses_nothing() {
    for events in
        ["10s: wipe_disk A, 11s: restart A", "5s: stop A, 10s: kill B C, 12s: wipe_disk A, 25s: restart A B C"]
    {
        assert_reads("kafka, log.flush.interval.messages: 1", &format!("{events}, 50s: read x"), "1");
    }
}

#[test]
fn a_replica_that_has_left_the_isr_is_not_eligible() {
    let events = "10s: kill C, 25s: stop B, 40s: power_loss A, 55s: restart B C";
    assert!(database("kafka, min.insync.replicas: 2", events).run(90, 1).is_down());
}

#[test]
fn a_broker_that_restarts_without_controllers_does_not_replicate() {
    for (controllers, restart) in [
        ("kill controllers", "kill -9 B for 1s"),
        ("kill M1 M2", "kill B for 1s"),
        ("isolate controllers", "kill -9 C for 1s"),
    ] {
        let run = database("kafka", &format!("10s: {controllers} for 40s, 25s: {restart}")).run(80, 1);
        assert!(!run.is_down() && (24.0..36.0).contains(&run.downtime()), "{controllers}: {:?}", run.outages());
        assert_eq!(run.metrics().writes.lost, 0);
    }
    // With acks=1 the write succeeds, but the high watermark waits for the follower.
    let events = "5s: kill controllers for 25s, 10s: kill -9 B for 1s, 15s: write x, 20s: read x, 50s: read x";
    assert_reads("kafka, acks: 1", events, "1 2");
}

#[test]
fn a_restarted_broker_replicates_before_it_has_registered_but_serves_no_client() {
    assert!(database("kafka", "10s: kill -9 B for 1s").run(30, 1).downtime() < 3.0);
    assert_reads("kafka", "10s: kill -9 B for 1s, 14s: read x on B, 30s: read x on B", "- 1");
}

#[test]
fn a_broker_exits_if_it_has_not_registered_after_a_minute() {
    let exit = |settings, events| {
        let run = database(settings, events).run(100, 1);
        run.first(|note| matches!(note, Note::Registry(registry::Note::RegistrationTimedOut { .. }))).map(f64::round)
    };
    assert_eq!(exit("kafka", "5s: kill controllers, 10s: kill -9 B, 11s: restart B"), Some(72.0));
    assert_eq!(exit("kafka, broker.session.timeout.ms: 90000", "10s: kill -9 B, 11s: restart B"), Some(72.0));
    assert_eq!(exit("kafka", "5s: kill controllers for 40s, 10s: kill -9 B, 11s: restart B"), None);
    assert_eq!(exit("kafka", "5s: kill -9 B for 1s, 25s: kill controllers"), None, "it has registered once");
}

#[test]
fn consumers_keep_reading_up_to_a_high_watermark_that_stands_still() {
    for (settings, fault, node) in [
        ("brokers: 2, replication.factor: 2, min.insync.replicas: 2", "stop B for 40s", "A"),
        ("min.insync.replicas: 3", "stop C for 40s", "B"),
        ("replica.lag.time.max.ms: 60000", "cut A C for 40s", "A"),
    ] {
        let reads = format!("40s: read x on {node}, 65s: read x on {node}");
        let events = format!("2s: write x, 5s: {fault}, 7s: write x, {reads}");
        let setup = database(&format!("kafka, acks: 1, {settings}"), &events);
        let run = setup.set("clients.mean_gap_us", 5_000).run(70, 1);
        let values = run.recorder.operations().iter().filter(|it| it.request.is_read).map(|read| read.value);
        assert!(run.metrics().writes.acked > 10_000, "{settings}: {:?}", run.metrics().writes);
        assert_eq!(values.collect::<Vec<_>>(), [Some(1), Some(2)], "{settings}");
        assert_eq!((run.reads(false).next(), run.recorder.reached_limits()), (None, &[][..]), "{settings}");
    }
}

#[test]
fn too_many_entries_above_the_high_watermark_are_a_limit_and_fail_no_read() {
    let setup = database("kafka, acks: 1, brokers: 2, min.insync.replicas: 2, write: 100us", "1s: stop B for 85s");
    let run =
        setup.set("clients.sites", 1).set("clients.mean_gap_us", 1_000).set("clients.read_permille", 50).run(90, 1);
    let [reached] = run.recorder.reached_limits() else { panic!("{:?}", run.recorder.reached_limits()) };
    assert!(reached.limit == Limit::EntriesAboveHighWatermark && reached.at.us() > 60_000_000, "{reached:?}");
    assert_eq!(run.reads(false).next(), None);
    assert!(run.notes.iter().any(|(at, _, note)| *at > 86.0 && matches!(note, Note::InSyncSet { set } if set.has(1))));
}

#[test]
fn a_stopping_broker_leads_until_the_controller_has_moved_its_partition() {
    let delays = "9.9s: [delay A M1 1s, delay A M2 1s, delay A M3 1s]";
    for run in database("kafka", &format!("{delays}, 10s: stop A")).runs(30) {
        let moved = run.first(|note| matches!(note, Note::Decided { .. })).unwrap();
        let stepped_down = run.first(|note| matches!(note, Note::SteppedDown { .. })).unwrap();
        assert!(moved > 11.0 && stepped_down > 11.0, "{moved} {stepped_down}");
        let has_a = |note: &Note| matches!(note, Note::InSyncSet { set } if set.has(0));
        assert!(!run.notes.iter().any(|(at, _, note)| *at > moved && has_a(note)), "it rejoined the ISR");
        assert_eq!(run.metrics().writes.lost, 0);
    }
}
