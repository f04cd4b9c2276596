//! An orderly stop hands the role over, instead of leaving it to a timeout.

use ha_lab_systems::ha::note::Note;
use serde_json::json;

use super::values::assert_reads;
use super::{database, node, preset, system};

fn is_fencing(note: &Note) -> bool {
    matches!(note, Note::FenceOrdered { .. })
}

#[test]
fn patroni_releases_its_lock() {
    for run in preset("patroni").at(25.0, "stop", "master").runs(90) {
        let [(promoted, _)] = run.promotions()[..] else { panic!("{:?}", run.promotions()) };
        // PostgreSQL has to shut down first.
        assert!((26.0..27.6).contains(&promoted), "{promoted}");
        // HAProxy needs two checks, 3 s apart.
        assert!(run.downtime() < 9.0, "{}", run.downtime());
        assert_eq!(run.metrics().writes.lost, 0);
    }
}

#[test]
fn a_stop_in_failsafe_mode_does_not_wait_for_the_standbys_grants() {
    let run = preset("patroni").with("decision.manager.claim.failsafe", true).at(25.0, "stop", "master").run(60, 1);
    assert!(run.promotions()[0].0 < 27.6, "{:?}", run.promotions());
}

#[test]
fn a_stop_without_the_manager_ends_the_process_and_leaves_the_lease_to_expire() {
    let run = preset("patroni").etcd(24.0, "freeze").at(25.0, "stop", node(0)).etcd(30.0, "machine_crash");
    let run = run.etcd(31.0, "restart").run(120, 1);
    assert!(matches!(run.promotions()[..], [(at, 1 | 2)] if at > 55.0), "{:?}", run.promotions());
}

#[test]
fn a_kubernetes_leader_releases_its_lease_for_the_next_poll() {
    for run in preset("kubernetes").at(25.0, "stop", "master").runs(60) {
        assert!(run.promotions()[0].0 < 25.0 + 4.4 + 0.6, "{:?}", run.promotions());
    }
}

#[test]
fn keepalived_waits_only_for_the_skew_time() {
    for run in preset("keepalived").at(10.5, "stop", "master").runs(40) {
        let waited = run.promotions()[0].0 - 10.5;
        assert!((0.609..0.63).contains(&waited), "{waited}");
    }
}

#[test]
fn pacemaker_leaves_without_being_fenced() {
    for run in preset("pacemaker-corosync").at(10.0, "stop", "master").runs(60) {
        assert_eq!(run.first(is_fencing), None);
        assert!(run.promoted_nodes() == [1] && run.downtime() < 4.0, "{:?}", run.outages());
        assert!(run.promotions()[0].0 < 11.0, "{:?}", run.promotions());
        assert_eq!(run.metrics().writes.lost, 0);
    }
}

#[test]
fn a_stopped_standby_is_neither_fenced_nor_waited_for_until_it_returns() {
    let setup = preset("pacemaker-corosync").at(10.0, "stop", node(1)).at(30.0, "restart", node(1));
    let run = setup.at(40.0, "machine_crash", node(1)).run(60, 1);
    assert!(run.first(is_fencing).is_some_and(|at| at > 40.0), "a later crash is fenced");
    assert!(run.first(|note| matches!(note, Note::Degraded { on: true, .. })).is_some_and(|at| at < 10.1));
    assert!(run.first(|note| matches!(note, Note::Degraded { on: false, .. })).is_some_and(|at| at > 30.0));
}

#[test]
fn an_unnoticed_stop_is_fenced_like_a_crash() {
    let cut = json!({ "cut": { "from": node(0), "to": node(1), "both_ways": false } });
    let run = preset("pacemaker-corosync").act(10.0, &cut).at(10.1, "stop", node(0)).run(60, 1);
    assert!(run.first(is_fencing).is_some());
}

#[test]
fn a_new_pacemaker_master_does_not_wait_for_the_peer_it_has_fenced() {
    let crash = |boot_us: u64| {
        preset("pacemaker-corosync").set("machines.boot_us", boot_us).at(10.0, "machine_crash", "master")
    };
    for boot_us in [2_000_000, 120_000_000] {
        let downtime = crash(boot_us).run(60, 1).downtime();
        assert!((11.0..12.8).contains(&downtime), "{downtime}");
    }
    let without = crash(120_000_000).with("fencing.stonith.exclude_fenced", false).run(60, 1).downtime();
    assert!(without > 17.0, "{without}");
}

#[test]
fn a_kafka_broker_moves_leadership_first() {
    let lease = json!({ "ttl_us": 18_000_000, "keep_alive_us": 6_000_000 });
    for shards in [1, 3] {
        let workers = json!({ "count": 3, "copies": 3, "shards": shards, "recovery_us": 0, "claim": lease });
        let setup = preset("zookeeper").set("system.cluster.data", json!({ "workers": workers }));
        let mut setup = setup.at(20.0, "stop", "master");
        setup.document.as_object_mut().unwrap().remove("router");
        for run in setup.runs(60) {
            assert!(run.promotions()[0].0 < 20.05, "{:?}", run.promotions());
            assert!(run.downtime() < 0.5 && run.metrics().writes.lost == 0, "{:?}", run.outages());
        }
    }
}

#[test]
fn every_system_recovers_sooner_from_a_stop_than_from_a_crash_and_loses_nothing() {
    let options = [
        json!({ "replication": { "mode": "async" } }),
        json!({ "replication": { "mode": "sync" } }),
        json!({ "replication": { "mode": "shared_storage" } }),
        json!({ "standbys": 1, "replication": { "mode": "async" } }),
        json!({ "fencing": { "lease": { "length_us": 8_000_000 } } }),
        json!({ "fencing": { "stonith": {} } }),
        json!({ "decision": { "alone": {} } }),
        json!({ "decision": { "manager": {} } }),
    ];
    for options in options {
        let end = |action| system(&json!({ "master_standby": options })).at(10.0, action, "master").run(60, 1);
        let promoted = |run: &super::Outcome| run.recorder.failovers()[0].at;
        let (stopped, crashed) = (end("stop"), end("process_crash"));
        assert!(promoted(&stopped).us() + 1_500_000 < promoted(&crashed).us(), "{options}");
        assert_eq!((stopped.metrics().writes.lost, stopped.first(is_fencing)), (0, None), "{options}");
    }
}

/// The primary has a write that neither replica has, and is stopped at 7 s.
const STOP_WHILE_CUT_OFF: &str = "5s: [cut A B, cut A C], 6s: write x, 7s: stop A";

#[test]
fn postgresql_and_mysql_end_their_sessions_when_the_stop_begins() {
    for product in ["patroni", "orchestrator", "mha"] {
        assert_reads(product, &format!("{STOP_WHILE_CUT_OFF}, 6.5s: read x on A, 8s: [read x on A, read x]"), "2 - -");
    }
    assert_reads("patroni", "5s: [delay A B 8s, delay A C 8s], 6s: write x, 7s: stop A, 11s: read x on A", "-");
}

/// Patroni 4.1.5 with PostgreSQL 15 promoted a replica at 42 s, 64 s and 36 s.
#[test]
fn a_stopping_patroni_waits_for_every_replica_but_does_not_renew_its_lock() {
    for (ttl, repair, expected, value) in
        [(90, ", 25s: heal", 25.0..42.0, "2"), (90, ", 11s: mend A C", 62.0..70.0, "2"), (30, "", 27.0..40.0, "1")]
    {
        let (settings, events) = (format!("patroni, ttl: {ttl}s"), format!("{STOP_WHILE_CUT_OFF}{repair}"));
        assert_reads(&settings, &format!("{events}, 85s: read x"), value);
        for run in database(&settings, &events).runs(80) {
            assert!(
                matches!(run.promotions()[..], [(at, _)] if expected.contains(&at)),
                "{events}: {:?}",
                run.promotions()
            );
        }
    }
}

#[test]
fn a_stopping_patroni_releases_its_lock_if_one_successor_has_the_wal_at_once() {
    let run = database("patroni", "5s: cut A B, 7s: stop A").run(30, 1);
    assert!(matches!(run.promotions()[..], [(at, 2)] if at < 15.0), "{:?}", run.promotions());
}

/// MySQL 9.6 exited 9 to 11 s after the signal, whether its replica had caught up or not.
#[test]
fn a_mysql_source_sends_its_log_for_a_fixed_time() {
    let exit = |events| database("orchestrator", events).run(40, 1).first(|it| matches!(it, Note::SteppedDown { .. }));
    for events in ["7s: stop A", STOP_WHILE_CUT_OFF] {
        assert!(exit(events).is_some_and(|at| (15.0..15.1).contains(&at)), "{events}: {:?}", exit(events));
    }
    assert!(exit("2s: stop B C, 7s: stop A").is_some_and(|at| at < 7.1));
    for (healed_s, value) in [(11, "2"), (20, "1")] {
        assert_reads("orchestrator", &format!("{STOP_WHILE_CUT_OFF}, {healed_s}s: heal, 85s: read x"), value);
    }
}

#[test]
fn orchestrator_fails_over_only_after_the_dump_threads_have_ended() {
    for timeout in ["2s", "60s"] {
        let run =
            database(&format!("orchestrator, InstancePollSeconds: 1s, slave_net_timeout: {timeout}"), "7s: stop A");
        let decided = run.run(40, 1).first(|note| matches!(note, Note::Decided { .. }));
        assert!(decided.is_some_and(|at| (14.0..17.5).contains(&at)), "{timeout}: {decided:?}");
    }
}

#[test]
fn a_group_replication_primary_leaves_without_waiting_for_a_lagging_member() {
    let events = "5s: freeze C, 5.5s: write x, 6s: stop A, 7.5s: read x on A, 9s: thaw C, 30s: read x";
    assert_reads("mysql-group-replication", events, "- 2");
}

#[test]
fn a_scheduled_restart_waits_for_the_stop_to_end() {
    for product in ["orchestrator", "patroni"] {
        assert_reads(product, "5s: stop A for 500ms, 60s: read x on A", "1");
    }
}

#[test]
fn pacemaker_elects_a_master_after_both_nodes_have_restarted() {
    for run in
        database("pacemaker-corosync", "9491ms: kill B, 12304ms: power_loss A for 11615ms, 70s: restart B").runs(100)
    {
        assert!(!run.is_down(), "{:?}", run.outages());
    }
}
