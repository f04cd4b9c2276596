//! A run has one number for each thing, and the lab's own means don't change it.

use ha_lab_test_support::cli::prints;
use serde_json::{Value, json};

use crate::file;

fn scenario(name: &str, yaml: &str) -> String {
    file(&format!("numbers-{name}.yaml"), yaml)
}

fn output(arguments: &[&str]) -> Value {
    serde_json::from_str(&prints(&[arguments, &["--json"]].concat())).expect("JSON")
}

fn number(value: &Value) -> f64 {
    value.as_f64().expect("a number")
}

/// Returns the first row of a report that has this label.
fn row<'a>(report: &'a str, label: &str) -> &'a str {
    report.lines().find(|line| line.starts_with(label)).unwrap_or_else(|| panic!("no {label} in\n{report}"))
}

#[test]
fn probes_do_not_decide_an_election_where_users_only_read() {
    for database in ["zookeeper", "{product: zookeeper, nodes: 5}", "etcd"] {
        let yaml =
            format!("database: {database}\nclients: {{read: 100%}}\nevents: [10s: cut A C, 18s: kill A]\nuntil: 50s");
        let path = scenario("readers", &yaml);
        let [with, without] =
            ["50ms", "off"].map(|it| output(&["run", &path, "--set", &format!("clients.canary={it}")]));
        assert_eq!(with["failovers"][0]["to"], without["failovers"][0]["to"], "{database}");
        assert!((number(&with["run_availability"]) - number(&without["run_availability"])).abs() < 0.05, "{database}");
    }
}

#[test]
fn a_master_that_stops_and_stays_master_has_no_handover() {
    for (database, down) in [("{product: patroni, pause: true}", "45s"), ("1", "10s"), ("redis", "1s")] {
        let path = scenario("stopped", &format!("database: {database}\nevents: [15s: stop A for {down}]\nuntil: 80s"));
        let (report, run) = (prints(&["run", &path]), output(&["run", &path]));
        assert!(!report.contains("handover") && row(&report, "downtime").contains("mean repair"), "{report}");
        assert_eq!((&run["incidents"][0]["cause"], &run["failovers"]), (&json!("fault"), &json!([])), "{database}");
    }
    assert!(row(&prints(&["run", "planned-switchover"]), "phases").contains("the handover"));
}

#[test]
fn writes_that_a_later_master_has_are_lost_in_no_line() {
    for (yaml, lost) in [
        ("database: keepalived\nevents: [10s: isolate B for 8s]", 0),
        ("database: keepalived\nevents: [10s: isolate B for 5s, 22s: isolate B for 5s]", 0),
        ("database: redis\nuntil: 100s\nevents: [28s: kill A, 31s: restart A, 37s: switchover]", 19),
    ] {
        let run = output(&["run", &scenario("restored", yaml)]);
        let of_failovers: f64 = run["failovers"].as_array().unwrap().iter().map(|it| number(&it["lost"])).sum();
        assert_eq!(
            [&run["writes"]["lost"], &run["achieved_loss"], &json!(of_failovers as u64)],
            [&json!(lost); 3],
            "{yaml}"
        );
        assert_eq!(run["objective"]["results"]["rpo"], if lost == 0 { "kept" } else { "missed" });
    }
}
