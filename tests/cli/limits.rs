//! `halab study`, `failover`, `compare` and `judge` say when their runs reach a limit of the simulator.

use ha_lab_test_support::cli::{halab, prints};
use serde_json::{Value, json};

use crate::file;

/// 4,096 writes have piled up on the connection to the dead node after less than 5 s.
const PILING_UP: &str =
    "database: 1\nrouter: discovery\nload: 1000/s\nclients: {sites: 1, timeout: 5s, read: 0%}\nevents: [1s: kill A]";
/// Requests for a dead worker wait for so long that they fill the load balancer's connection to it.
const DEGRADED_BY_LIMIT: &str = "pool: {nodes: 2, worker: {service_us: 100us}, balancer: {check: off, timeout: 30s}}
load: 400/s
clients: {sites: 1, timeout: 30s, attempts: 1}";
const WARNING: &str = "1 of 1 runs reached the simulator's limit of 4,096 unsent messages";

/// Returns the standard output, whatever the exit status.
fn output(command: &[&str], options: &[&str]) -> String {
    String::from_utf8(halab(&[command, options].concat()).stdout).expect("UTF-8")
}

fn report(command: &[&str], options: &[&str]) -> Value {
    serde_json::from_str(&output(&[command, &["--json"]].concat(), options)).expect("JSON")
}

fn reached_once() -> Value {
    json!([{ "limit": "connection_buffer", "value": 4_096, "runs": 1 }])
}

#[test]
fn a_study_counts_the_runs_that_reach_a_limit() {
    let path = file("piling-up.yaml", PILING_UP);
    let study = ["study", path.as_str(), "--runs", "1"];
    let reached = report(&study, &["--until", "6s"]);
    assert_eq!(reached["limits_reached"], reached_once());
    assert_eq!(reached["runs"][0]["limit_reached"], "connection_buffer");
    assert!(output(&study, &["--until", "6s"]).contains(WARNING));
    assert!(output(&study, &["--until", "6s", "--lang", "zh"]).contains("1 次运行中有 1 次达到了模拟器的上限"));
    let early = report(&study, &["--until", "2s"]);
    assert!(early.get("limits_reached").is_none() && early["runs"][0].get("limit_reached").is_none());
}

#[test]
fn a_failover_time_that_a_limit_has_cut_short_says_so() {
    // The full connection is reset, so the client looks for the new master long before its timeout.
    let path = file("long-timeout.yaml", "database: 3\nrouter: discovery\nclients: {sites: 1}");
    let failover = ["failover", path.as_str(), "--runs", "1", "--fault", "machine"];
    let options = ["--every", "1ms", "--timeout", "60s"];
    let reached = report(&failover, &options);
    assert_eq!(reached["limits_reached"], reached_once());
    assert_eq!(reached["runs"][0]["limit_reached"], "connection_buffer");
    let text = output(&failover, &options);
    assert!(text.contains(WARNING) && text.contains("a longer --every"), "{text}");
    assert!(!prints(&failover).contains("simulator"));
}

#[test]
fn a_machine_failure_under_patronis_defaults_reaches_no_limit() {
    let path = file("patroni-defaults.yaml", "database: {product: patroni}");
    let failover = ["failover", path.as_str(), "--runs", "3", "--fault", "machine"];
    let text = prints(&failover);
    assert!(!text.contains("warning") && text.contains("every 50 ms"), "{text}");
    assert_eq!(report(&failover, &["--every", "10ms"])["limits_reached"][0]["runs"], 3);
}

#[test]
fn a_grade_names_the_limit_that_its_runs_have_reached() {
    let challenge = json!({ "goal": { "until": "8s", "lost_writes": 0 }, "free": ["router"] });
    let lesson =
        json!({ "lesson": 3, "steps": [{ "moment": { "scenario": PILING_UP, "at": "0s" }, "challenge": challenge }] });
    let (lesson, solution) =
        (file("piling-up-lesson.json", &lesson.to_string()), file("piling-up-solution.yaml", PILING_UP));
    let judge = ["judge", "1", solution.as_str(), "--lesson", lesson.as_str(), "--runs", "1"];
    let graded = &report(&judge, &[])["solutions"][0];
    assert_eq!((&graded["limits_reached"], &graded["solved"]), (&reached_once(), &json!(false)));
    assert!(output(&judge, &[]).contains(WARNING));
    assert!(output(&judge, &["--csv"]).contains(WARNING));
}

#[test]
fn a_comparison_names_the_side_that_reaches_a_limit() {
    let path = file("piling-up-compared.yaml", PILING_UP);
    let compare = ["compare", path.as_str(), "crash", "--runs", "1", "--until", "8s"];
    let reached = report(&compare, &[]);
    assert_eq!(reached["limits_reached"], reached_once());
    assert_eq!(reached["worlds"][0]["a"]["limit_reached"], "connection_buffer");
    assert_eq!(reached["worlds"][0]["b"].get("limit_reached"), None);
    let downtime = &reached["summary"]["downtime_us"];
    assert!(downtime["a"].is_null() && downtime["b"].is_object(), "{downtime}");
    assert!(output(&compare, &[]).contains("1 of 2 runs reached"));
}

/// The commit point stands still, and a real primary would keep acknowledging writes.
#[test]
fn failures_that_only_a_limit_causes_are_not_blamed_on_the_product() {
    const BLAME: &str = "A reached the simulator's limit of 8,192 uncommitted log entries, so these failures may not";
    let system = "database: {product: mongodb, arbiters: 1, w: 1}\nload: 400/s\nclients: {read: 0%}";
    let path = file("commit-point.yaml", &format!("{system}\nevents: [1s: kill B]\nuntil: 25s"));
    let report = output(&["run", &path], &["--why"]);
    assert!(report.contains("0 s in 0 incidents") && report.contains(BLAME), "{report}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_limit_ends_the_measurement_and_keeps_what_came_before() {
    let slow = "load: 1000/s\nclients: {timeout: 30s}\nload_balancers: {nodes: 1, timeout: 30s}\n\
        app: {nodes: 8, workers: 200, service_time: 5ms}\nevents: [5s: delay clients1 lb-1 5s]\nuntil: 40s";
    let path = file("limit-without-fault.yaml", slow);
    let run = report(&["run", &path], &[]);
    assert_eq!((&run["run_availability"], &run["downtime_us"]), (&json!(1.0), &json!(0)));
    assert!(
        run["service_incidents"] == json!([])
            && run["measured_until_us"].as_u64() <= run["limits_reached"][0]["at_us"].as_u64()
    );
    let unmeasured = json!({ "availability": "not_measured", "rto": "not_measured", "rpo": "not_measured" });
    assert_eq!(run["objective"]["results"], unmeasured);
    let study = report(&["study", &path, "--runs", "1"], &[]);
    assert!(
        study["runs"][0]["objective"]["results"] == unmeasured && study["summary"]["downtime"].is_null(),
        "{study}"
    );

    let twice = PILING_UP.replace("[1s: kill A]", "[1s: process_crash A for 2s, 20s: kill A]");
    let run = report(&["run", &file("limit-after-outage.yaml", &twice)], &["--until", "40s"]);
    assert!(
        run["service_incidents"].as_array().unwrap().len() == 1 && run["downtime_us"].as_u64() < Some(8_000_000),
        "{run}"
    );
    assert_eq!(
        (&run["objective"]["results"]["availability"], &run["objective"]["results"]["rto"]),
        (&json!("missed"), &unmeasured["rto"])
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_weak_spot_has_no_verdict_if_a_limit_may_be_what_keeps_it_degraded() {
    let path = file("degraded-by-limit.yaml", DEGRADED_BY_LIMIT);
    let text = output(&["faults", &path], &["--seeds", "1"]);
    assert!(text.contains("No verdict (simulator limit)") && !text.contains("fail (simulator limit)"), "{text}");
}
