//! The status, availability and incidents that `halab run` reports.

use ha_lab_test_support::cli::prints;
use serde_json::{Value, json};

#[test]
fn a_degraded_run_reports_its_share_and_keeps_the_outage_fields() {
    let json = prints(&["run", "split-brain-prevented", "--until", "20s", "--json"]);
    let run: Value = serde_json::from_str(&json).expect("JSON");
    assert_eq!((&run["status"]["level"], &run["status"]["degradation"]), (&json!("degraded"), &json!("client_groups")));
    assert_eq!(run["availability"]["time"], 0.5);
    assert!((0.68..0.76).contains(&run["run_availability"].as_f64().unwrap()), "{}", run["run_availability"]);
    assert_eq!(run["service_incidents"][0]["outages"], json!([0]));
    let text = prints(&["run", "split-brain-prevented", "--until", "20s"]);
    assert!(text.contains("% succeed; one client group is affected") && !text.contains("nines"), "{text}");
}

#[test]
fn a_flapping_service_prints_one_incident_with_one_breakdown() {
    let text = prints(&["run", "crash", "--timings", "kubernetes", "--until", "34s"]);
    let lines = |start: &str| text.lines().filter(|line| line.starts_with(start)).count();
    assert_eq!((lines("incident "), lines("outage ")), (1, 1), "{text}");
}
