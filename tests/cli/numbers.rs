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
