//! What the reports say about a manager's decisions, and about Redis's persistence.

use ha_lab_test_support::cli::{halab, prints, refuses};
use serde_json::Value;

use super::file;

#[test]
fn a_ttl_that_the_manager_changes_is_reported() {
    for (product, ttl, said) in [
        ("zookeeper", "60s", "lowers the session timeout from 1 min to 40 s"),
        ("zookeeper", "3s", "raises the session timeout from 3 s to 4 s"),
        ("etcd", "1500ms", "raises the lease's TTL from 1.5 s to 2 s"),
    ] {
        let text =
            format!("until: 1s\ndatabase:\n  product: {product}\n  data: {{workers: {{claim: {{ttl: {ttl}}}}}}}\n");
        let yaml = file("ttl.yaml", &text);
        let json = file("ttl.json", &prints(&["show", "--json", &yaml]));
        for (command, file, place) in
            [("run", &yaml, ":4"), ("check", &yaml, ":4"), ("show", &yaml, ":4"), ("run", &json, "")]
        {
            let errors = String::from_utf8(halab(&[command, file]).stderr).unwrap();
            assert!(errors.starts_with(&format!("{file}{place}: warning")), "{command}: {errors}");
            assert_eq!(errors.matches(said).count(), 1, "{command}: {errors}");
        }
    }
}

#[test]
fn a_session_timeout_among_the_server_settings_gets_the_line_to_write() {
    let message = refuses(&["run", &file("session.yaml", "database: {product: zookeeper, sessionTimeout: 40s}")]);
    let line = message.split(['“', '”']).find(|quoted| quoted.starts_with("data:")).unwrap();
    let fixed =
        file("workers.yaml", &format!("database: {{product: zookeeper, {line}}}\nevents: [5s: kill A]\nuntil: 60s"));
    let report: Value = serde_json::from_str(&prints(&["run", "--json", &fixed])).unwrap();
    assert!((44e6..49e6).contains(&report["failovers"][0]["at_us"].as_f64().unwrap()), "{}", report["failovers"]);
}

#[test]
fn a_membership_change_that_the_leader_refuses_is_not_done() {
    let text = "database: {product: etcd, nodes: 5}\nuntil: 40s\n\
                events: [10s: kill D E, 20s: remove_member D, 25s: restart D, 30s: add_member D]";
    let scenario = file("refused.yaml", text);
    let output = prints(&["run", &scenario]);
    let line = |action| output.lines().find(|line| line.contains(action)).unwrap();
    assert!(line("Remove a member").starts_with("event"), "{output}");
    assert!(line("Add a member").starts_with("not done") && line("Add a member").contains("rejects"), "{output}");
    let report: Value = serde_json::from_str(&prints(&["run", "--json", &scenario])).unwrap();
    assert_eq!((report["applied"].as_array().unwrap().len(), &report["skipped"][0]["at_us"]), (4, &30_000_000.into()));
}

#[test]
fn appendonly_is_named_only_where_it_changes_the_outcome() {
    for (events, is_named) in [("15s: kill -9 A, 16s: restart A", true), ("15s: stop A, 17s: restart A", false)] {
        let scenario = file("redis.yaml", &format!("database: redis\nevents: [{events}]\nuntil: 30s"));
        for command in ["run", "check"] {
            assert_eq!(prints(&[command, &scenario]).contains("appendonly"), is_named, "{command}: {events}");
        }
    }
    let why = prints(&["run", "redis-restart", "--why"]);
    assert!(why.contains("A restarted without your acknowledged write x = 1: with appendonly off"), "{why}");
}

/// Returns the masters after each failover, the downtime in seconds, and whether writes were lost.
fn outcome(name: &str, database: &str, events: &str) -> (Vec<Value>, f64, bool) {
    let yaml = file(&format!("{name}.yaml"), &format!("database: {database}\nevents: [{events}]\nuntil: 60s"));
    let report: Value = serde_json::from_slice(&halab(&["run", "--json", &yaml]).stdout).unwrap();
    let masters = report["failovers"].as_array().unwrap().iter().map(|failover| failover["to"].clone());
    (masters.collect(), report["probes"]["downtime_us"].as_f64().unwrap() / 1e6, report["writes"]["lost"] != 0)
}

#[test]
fn a_restarted_broker_is_refused_until_its_session_has_expired() {
    let (_, left_down_s, _) = outcome("broker", "kafka", "10s: kill -9 broker1");
    for events in ["10s: kill -9 broker1 for 1s", "10s: kill -9 broker1 for 1s, 13s: kill -9 broker1 for 1s"] {
        let (masters, down_s, _) = outcome("broker", "kafka", events);
        assert!(masters == ["B"] && (down_s - left_down_s).abs() < 1.0, "{events}: {masters:?}, {down_s}");
    }
    assert!(outcome("broker", "kafka", "10s: stop broker1 for 1s").1 < 2.0);
    let alone = "{product: kafka, nodes: 1, replication.factor: 1}";
    assert!((7.0..12.0).contains(&outcome("broker", alone, "10s: kill -9 broker1 for 1s").1));
}

#[test]
fn a_restart_does_not_free_a_kubernetes_lease() {
    let database = "{product: kubernetes, periodSeconds: 1}";
    for events in ["20s: kill -9 A for 1s", "20s: kill A for 1s", "17s: kill -9 B for 1s, 20s: kill -9 A for 1s"] {
        let (_, down_s, _) = outcome("lease", database, events);
        assert!((13.0..27.0).contains(&down_s), "{events}: {down_s}");
    }
    assert!(outcome("lease", database, "20s: kill -9 B for 1s").1 < 0.1, "a candidate has no Lease");
}

#[test]
fn redis_needs_a_full_resync_after_a_restart_from_its_append_only_file() {
    let redis = |more| format!("{{product: redis, nodes: 2, min-replicas-to-write: 1{more}}}");
    for (more, event) in [
        (", appendonly: yes", "kill -9 A"),
        (", appendonly: yes", "kill -9 B"),
        (", appendonly: yes", "stop A"),
        (", appendonly: yes, appendfsync: always", "kill -9 A"),
    ] {
        let (masters, down_s, is_lost) = outcome("aof", &redis(more), &format!("20s: {event} for 1s"));
        assert!(masters.is_empty() && (5.0..10.0).contains(&down_s) && !is_lost, "{more}, {event}: {down_s}");
    }
    assert!(outcome("aof", &redis(""), "20s: stop A for 1s").1 < 4.0, "a snapshot has the offset");
}

#[test]
fn sentinels_pass_over_a_replica_that_has_forgotten_its_offset() {
    let database = "{product: redis, appendonly: yes, down-after-milliseconds: 5000}";
    for (restart, master, is_lost) in [("", "B", false), (", 26s: kill -9 B for 1s", "C", true)] {
        let found = outcome("offset", database, &format!("15s: cut A C, 25s: kill A{restart}"));
        assert_eq!((found.0, found.2), (vec![master.into()], is_lost));
    }
}

#[test]
fn redis_cancels_a_stop_if_it_cannot_save_its_snapshot() {
    let (masters, down_s, lost) = outcome("full-disk", "redis", "20s: disk_full A, 25s: stop A");
    assert!(masters.is_empty() && down_s < 2.0 && !lost, "{masters:?}, {down_s} s");
    let exits = |database, events| outcome("full-disk", database, events).0.len() == 1;
    assert!(exits("{product: redis, save: ''}", "10s: disk_full A, 15s: stop A"), "there is no snapshot to save");
    assert!(exits("redis", "5s: disk_full A for 5s, 7s: stop A, 15s: stop A"), "the second stop succeeds");
}

#[test]
fn a_power_loss_of_all_brokers_loses_what_kafka_has_not_synced() {
    for (database, events, loses) in [
        ("kafka", "20s: power_loss brokers for 5s", true),
        ("{product: kafka, log.flush.interval.messages: 1}", "20s: power_loss brokers for 5s", false),
        ("kafka", "20s: power_loss A for 5s", false),
        ("kafka", "20s: kill -9 brokers for 5s", false),
        ("kafka", "10s: stop brokers, 20s: power_loss brokers for 5s", false),
    ] {
        let (_, down_s, lost) = outcome("page-cache", database, events);
        assert!(lost == loses && down_s < 30.0, "{database}: {events}: lost {lost}, down {down_s} s");
    }
}

#[test]
fn a_kafka_switchover_does_not_wait_for_the_follower() {
    let events = "3s: write x, 8s: write x delayed, 8.1s: switchover to C";
    for (acks, loses) in [("1", true), ("all", false)] {
        let (masters, _, lost) = outcome("switchover", &format!("{{product: kafka, acks: {acks}}}"), events);
        assert_eq!((masters.len(), lost), (1, loses), "acks={acks}");
    }
}

#[test]
fn a_full_etcd_still_passes_a_lock_to_a_waiter() {
    let events = "10s: manager_full, 15s: kill A";
    assert_eq!(outcome("full-etcd", "{type: cluster, data: {workers: {shards: 1, copies: 3}}}", events).0.len(), 1);
    for product in ["patroni", "kubernetes"] {
        assert!(outcome("full-etcd", product, events).0.is_empty(), "{product} needs a write");
    }
}

#[test]
fn patronictl_restart_keeps_the_primary() {
    for database in ["patroni", "{product: patroni, pause: true}"] {
        let (masters, down_s, lost) = outcome("patronictl", database, "15s: restart postgres on A");
        assert!(masters.is_empty() && (1.0..15.0).contains(&down_s) && !lost, "{database}: {masters:?}, {down_s} s");
    }
    assert!(outcome("patronictl", "patroni", "15s: restart postgres on B").1 < 0.1);
    let after_crash = |start| outcome("patronictl", "patroni", &format!("15s: kill A, 18s: {start}"));
    assert_eq!(after_crash("restart postgres on A"), after_crash("restart A"));
}
