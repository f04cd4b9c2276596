//! A run has one number for each thing, and the lab's own means don't change it.

use ha_lab_test_support::cli::prints;
use ha_lab_test_support::sampling::sample_every;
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

#[test]
fn json_studies_and_comparisons_have_the_numbers_of_the_report() {
    let run = output(&["run", "gray-node"]);
    assert_eq!((number(&run["availability"]["time"]) * 1e3) as u64, 852);
    assert_eq!((number(&run["probes"]["availability"]) * 1e3) as u64, 569);
    for name in ["gray-node", "split-brain-prevented", "two-cities"] {
        let (run, study) = (output(&["run", name]), output(&["study", name, "--runs", "1"]));
        let downtime_us = &run["service_incidents"][0]["unavailable_us"];
        assert_eq!(
            [&run["downtime_us"], &run["mttr_us"], &study["runs"][0]["downtime_us"]],
            [downtime_us; 3],
            "{name}"
        );
        assert_eq!([&run["availability"]["time"], &study["runs"][0]["availability"]], [&run["run_availability"]; 2]);
        assert_eq!(study["runs"][0]["outages_us"], json!([run["achieved_recovery_us"]]), "{name}");
    }
    let side = &output(&["compare", "gray-node", "crash", "--runs", "1"])["worlds"][0]["a"];
    assert!(
        side["downtime_us"] == side["unavailable_us"] && side["downtime_us"] != side["probes"]["downtime_us"],
        "{side}"
    );
}

#[test]
fn studies_and_comparisons_list_writes_at_risk_apart() {
    let path =
        scenario("at-risk", "database: redis\nuntil: 50s\nevents: [5s: partition B C sentinels clients2 | A clients1]");
    let (run, study) = (output(&["run", &path]), output(&["study", &path, "--runs", "1"]));
    assert!(run["writes"]["lost"] == 0 && run["achieved_loss"] == 0 && run["failovers"][0]["lost"] == 0, "{run}");
    assert!(number(&run["writes_at_risk"]) > 0.0 && run["failovers"][0]["at_risk"] == run["writes_at_risk"], "{run}");
    assert_eq!(
        [&study["runs"][0]["writes"], &study["runs"][0]["writes_at_risk"]],
        [&run["writes"], &run["writes_at_risk"]]
    );
    let side = &output(&["compare", &path, "crash", "--runs", "1"])["worlds"][0]["a"];
    assert!(side["lost_writes"] == 0 && number(&side["writes_at_risk"]) > 0.0, "{side}");
}

#[test]
fn an_outage_has_one_length_which_its_phases_add_up_to() {
    for (name, length) in
        sample_every(3, [("article-example", "6.34 s"), ("two-cities", "21.8 s"), ("failsafe", "17.2 s")])
    {
        let report = prints(&["run", name, "--why"]);
        assert!(row(&report, "downtime").contains(length), "{report}");
        assert!(row(&report, "incident").ends_with(&format!("down for {length}")), "{report}");
        assert!(!report.contains("in all"), "{report}");
        let seconds = |phase: &str| {
            let mut words = phase.rsplit(' ');
            let unit = if words.next() == Some("s") { 1.0 } else { 1e-3 };
            unit * words.next().unwrap().parse::<f64>().unwrap()
        };
        let sum: f64 = row(&report, "phases").split(" + ").map(seconds).sum();
        assert!((sum - seconds(length)).abs() < 0.11, "{report}");
    }
}
