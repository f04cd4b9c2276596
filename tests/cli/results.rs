//! `halab run` reports what the users got, says why, and reads the input that people write for real products.

use std::ops::Range;

use ha_lab_test_support::cli::{halab, prints};
use serde_json::Value;

use crate::file;

/// Runs a scenario, and returns its report with the messages.
fn run(name: &str, yaml: &str) -> String {
    let output = halab(&["run", &file(&format!("results-{name}.yaml"), yaml)]);
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

fn json(name: &str, yaml: &str) -> Value {
    serde_json::from_str(&prints(&["run", &file(&format!("results-{name}.yaml"), yaml), "--json"])).unwrap()
}

#[track_caller]
fn assert_availability(report: &str, expected: Range<f64>) {
    let line = report.lines().find_map(|line| line.strip_prefix("availability")).expect(report);
    assert!(expected.contains(&line.split_whitespace().next().unwrap().parse().unwrap()), "{report}");
}

#[test]
fn blocked_writes_cost_their_share_of_the_load() {
    let report = run("reads", "database: 3\nclients: {read: 95%}\nuntil: 5min\nevents: [10s: kill B C]");
    assert_availability(&report, 94.0..96.5);
    assert!(report.contains("only reads succeed") && !report.contains("limit"), "{report}");
}

#[test]
fn reads_succeed_after_a_failover_without_a_synchronous_standby() {
    let database = "{product: patroni, nodes: 2, synchronous_mode: on, synchronous_mode_strict: true}";
    let report = run("strict", &format!("database: {database}\nevents: [10s: kill A]"));
    assert_availability(&report, 37.0..45.0);
    assert!(report.contains("only reads succeed"), "{report}");
}

#[test]
fn a_rate_limit_serves_its_rate_and_is_named() {
    for (rate, load, expected) in [("2r/s", 10, 18.5..24.5), ("50r/s", 100, 48.0..53.0), ("30r/m", 10, 3.0..9.0)] {
        let yaml = format!("load_balancers: {{product: nginx, rate: {rate}, burst: 4}}\napp: 1\nload: {load}/s");
        let (report, json) = (run("limit", &yaml), json("limit", &yaml));
        assert_availability(&report, expected);
        assert!(report.contains("rate limit"), "{report}");
        assert!(json["incidents"].as_array().unwrap().last().unwrap()["cause"] == "overload", "{rate}");
        if rate == "30r/m" {
            let served = json["reads"]["served"].as_u64().unwrap() + json["writes"]["acked"].as_u64().unwrap();
            assert!((33..=35).contains(&served), "{served}");
        } else {
            assert_eq!(json["status"]["degradation"], "limited");
        }
    }
}

#[test]
fn a_steady_partial_failure_is_one_incident_without_a_repair_time() {
    let breaker = "{circuit_breaker: {slidingWindowSize: 5, waitDurationInOpenState: 30s}}";
    let report = run("steady", &format!("app: 1\nload: 1/s\ndependency: {breaker}\nevents: [0s: stop dependency]"));
    assert_eq!(report.matches("\nincident ").count(), 1, "{report}");
    assert!(report.contains("still open") && !report.contains("repair") && !report.contains("outage"), "{report}");
}

#[test]
fn an_open_incident_says_why_nobody_takes_over() {
    for (database, events, reason) in [
        ("mgr", "10s: power off mysql, 30s: power on mysql", "bootstrap"),
        ("etcd", "10s: kill A B", "no majority"),
        ("mongodb", "10s: kill A B", "no majority"),
        ("{product: redis, replica-priority: 0}", "10s: kill A", "found no replica"),
    ] {
        let report = run("reason", &format!("database: {database}\nuntil: 90s\nevents: [{events}]"));
        assert!(report.lines().any(|line| line.starts_with("reason") && line.contains(reason)), "{report}");
    }
    let yaml = "database: mgr\nuntil: 90s\nevents: [10s: power off mysql, 30s: power on mysql, 50s: bootstrap A]";
    assert_eq!(json("reason", yaml)["status"]["level"], "up");
}

#[test]
fn input_with_another_meaning_gets_a_message() {
    for (yaml, message) in [
        ("pool: {product: kubernetes, nodes: 3}", "is read as a leader with standbys"),
        ("pool: patroni", "is read as a leader with standbys"),
        ("load: 1,500/s", "is read as 1500/s"),
        ("load: 100/s\nevents:\n- 500ms: load 1,500/s", "is read as 1500/s"),
        ("database: redis-cluster", "Redis Cluster isn't modelled"),
        ("database: {product: mongodb, read_replicas: true}", "clients: {reads_anywhere: true}"),
        ("database: {product: keepalived, nodes: [m1, m2]}\nevents: [0s: stop mysql on m1]", "Stop the process: m1"),
        ("database: kafka\nevents: [0s: kill etcd1]", "Crash the machine: controller1"),
    ] {
        let report = run("input", &format!("until: 1s\n{yaml}"));
        assert!(report.contains(message), "{report}");
    }
    assert!(!run("input", "until: 1s\npool: nginx\nload: 1500/s").contains("is read as"));
}

#[test]
fn an_export_of_tickets_has_neither_a_service_nor_a_cause() {
    let ticket = r#"{"user": {"site_admin": false}, "created_at": "2025-03-01T10:00:00Z",
        "closed_at": "2025-03-01T10:10:00Z", "state_reason": "completed"}"#;
    let tickets = format!("[{ticket}, {}]", ticket.replace("03-01", "03-05"));
    let report = prints(&["evaluate", &file("results-tickets.json", &tickets)]);
    assert!(report.contains("20 min") && !report.contains("completed") && !report.contains("false"), "{report}");
}
