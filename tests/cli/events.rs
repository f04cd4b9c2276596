//! What the events of a run hit, and the warnings about lines with two meanings.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Scenario, Target};
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use ha_lab_test_support::cli::{halab, prints};
use serde_json::{Value, json};

use super::file;

/// Returns a run's JSON, and its standard error.
fn run(name: &str, text: &str) -> (Value, String) {
    let output = halab(&["run", "--json", &file(name, text)]);
    let errors = String::from_utf8(output.stderr).expect("text");
    (serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{errors}")), errors)
}

fn hits(report: &Value) -> Value {
    let applied = report["applied"].as_array().expect("a list");
    applied.iter().map(|applied| json!([applied["at_us"], applied["machines"]])).collect()
}

#[test]
fn a_run_lists_what_each_event_hit() {
    let text = "database: [db1, db2, db3]\nzones: {east: [db1, db2], west: db3}\nuntil: 60s\nevents:\n  - 5s: kill master\n  \
                - 6s: kill db1\n  - 20s: restart old master\n  - 30s: isolate db3 for 1s\n  - 40s: fail east\n  - 70s: heal\n";
    let (report, _) = run("hits.yaml", text);
    let expected = json!([
        [5_000_000, ["A"]],
        [20_000_000, ["A"]],
        [30_000_000, ["C"]],
        [31_000_000, []],
        [40_000_000, ["A", "B"]]
    ]);
    assert_eq!((hits(&report), &report["skipped"][0]["at_us"]), (expected, &json!(6_000_000)));
    assert_eq!(report["applied"][0]["action"], json!({"machine_crash": {"on": "master"}}));
    let printed = prints(&["run", &file("hits.yaml", text)]);
    let rows: Vec<&str> = printed.lines().filter(|line| line.starts_with("event ")).collect();
    assert!(
        rows.len() == 5 && rows[0].ends_with("db1 (the master)") && rows[4].ends_with("east (db1, db2)"),
        "{printed}"
    );
}

#[test]
fn a_links_manual_actions_are_listed_too() {
    let mut player = Player::new(Scenario::default());
    player.seek(SimTime::from_us(3_000_000));
    player.act(Action::Freeze { on: Target::Master }).unwrap();
    let report = prints(&["run", "--json", &Snapshot::of(&player).to_link()]);
    let report: Value = serde_json::from_str(&report).unwrap();
    assert_eq!((hits(&report), &report["applied"][0]["origin"]), (json!([[3_000_000, ["A"]]]), &json!("hand")));
}

/// The first example of Redis's Sentinel manual.
#[test]
fn one_of_two_sentinels_cannot_fail_over() {
    let (report, errors) = run(
        "two-sentinels.yaml",
        "database:\n  product: redis-sentinel\n  nodes: [M1, R1]\n  sentinels: 2\n  quorum: 1\n  down-after-milliseconds: 5000\n\
         zones:\n  box 1: [M1, S1]\n  box 2: [R1, S2]\nevents:\n  - 10s: kill box 1\n",
    );
    assert_eq!((hits(&report), &report["failovers"]), (json!([[10_000_000, ["A", "Sentinel 1"]]]), &json!([])));
    assert!(errors.lines().count() == 2 && errors.contains(".yaml:8: warning: “S1” is read as a Sentinel"), "{errors}");
}

#[test]
fn kafkas_leader_is_the_partitions() {
    let (report, errors) = run("kafka-leader.yaml", "database: kafka\nevents:\n  - 15s: kill leader\n");
    assert_eq!((hits(&report), &report["failovers"][0]["from"]), (json!([[15_000_000, ["A"]]]), &json!("A")));
    for words in ["“partition leader” or “active controller”", "“Master”", "etcd1"] {
        assert!(errors.contains(words), "{errors}");
    }
    let shown = halab(&[
        "show",
        &file("kafka-leader.yaml", "database: kafka\nevents: [1s: kill leader]"),
        "--origin",
        "a.md:10",
    ]);
    assert!(shown.status.success() && shown.stderr.starts_with(b"a.md:11: warning: "));
}

#[test]
fn zones_by_number_share_the_load() {
    let (report, errors) = run(
        "three-zones.yaml",
        "global_balancer: true\nload_balancers: {nodes: 3, prefer_local: true}\n\
         app: {nodes: 3, workers: 10, service_time: 100ms, queue: 20}\ndatabase: 3\nzones: 3\nclients: {attempts: 1}\n\
         load: 180/s\nuntil: 30s\n",
    );
    assert!(report["availability"]["requests"].as_f64().unwrap() >= 0.99, "{}", report["availability"]);
    assert!(errors.contains(":5: warning: The clients are in no zone"), "{errors}");
}

#[test]
fn a_lesson_warns_of_the_lines_in_its_scenarios() {
    let yaml = "database: 3\nzones: 3";
    let json = json!({"lesson": 1, "steps": [{"moment": {"scenario": "crash"}, "beside": yaml}]}).to_string();
    let markdown = format!("# Zones\n\n## Three\n\n```ha-lab\n{yaml}\n```\n\nEach has a node.\n");
    for (name, text, field) in [("warning.json", json, "beside"), ("warning.en.md", markdown, "moment.scenario")] {
        let errors = String::from_utf8(halab(&["check", &file(name, &text)]).stderr).expect("text");
        let expected = format!("{name}: warning: steps[0].{field}: Line 2: The clients are in no zone");
        assert_eq!(errors.matches(&expected).count(), 1, "{errors}");
    }
}
