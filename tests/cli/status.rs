//! The status, availability and incidents that `halab run` reports.

use ha_lab_test_support::cli::prints;
use serde_json::{Value, json};

use super::file;

#[test]
fn a_degraded_run_reports_its_share_and_that_of_the_probes() {
    let json = prints(&["run", "split-brain-prevented", "--until", "20s", "--json"]);
    let run: Value = serde_json::from_str(&json).expect("JSON");
    assert_eq!((&run["status"]["level"], &run["status"]["degradation"]), (&json!("degraded"), &json!("client_groups")));
    assert_eq!(run["probes"]["availability"], 0.5);
    assert!((0.68..0.76).contains(&run["run_availability"].as_f64().unwrap()), "{}", run["run_availability"]);
    assert_eq!(run["service_incidents"][0]["outages"], json!([0]));
    let text = prints(&["run", "split-brain-prevented", "--until", "20s"]);
    assert!(text.contains("% succeed; one client group is affected") && !text.contains("nines"), "{text}");
}

#[test]
fn a_flapping_service_prints_one_incident_with_one_breakdown() {
    let text = prints(&["run", "crash", "--timings", "kubernetes", "--until", "34s"]);
    let lines = |start: &str| text.lines().filter(|line| line.starts_with(start)).count();
    assert_eq!((lines("incident "), lines("phases ")), (1, 1), "{text}");
}

fn run(name: &str, yaml: &str) -> Value {
    serde_json::from_str(&prints(&["run", &file(name, yaml), "--json"])).expect("JSON")
}

fn number(value: &Value) -> f64 {
    value.as_f64().expect("a number")
}

#[test]
fn timeouts_cost_as_much_as_fast_errors() {
    for fault in ["kill", "gray"] {
        let yaml = format!(
            "load_balancers: {{nodes: 1, retries: 0, check: off, timeout: 2s}}\napp: 3\ndatabase: 1\n\
             clients: {{attempts: 1, read: 100%}}\nload: 100/s\nuntil: 100s\nevents:\n  - 10s: {fault} app-1\n"
        );
        let run = run(&format!("third-{fault}.yaml"), &yaml);
        assert!((0.69..0.71).contains(&number(&run["run_availability"])), "{fault}: {}", run["run_availability"]);
        assert!((0.6..0.73).contains(&number(&run["status"]["share"])), "{fault}: {}", run["status"]);
    }
}

#[test]
fn a_service_whose_requests_time_out_is_not_up() {
    let yaml = "app: {nodes: 3, workers: 100}\ndependency: {share: 30%, timeout: 2s}\ndatabase: 1\n\
        clients: {attempts: 1, read: 100%, canary: off}\nload: 100/s\nuntil: 100s\nevents:\n  - 10s: kill dependency\n";
    let run = run("dead-dependency.yaml", yaml);
    assert_eq!(run["status"]["level"], "degraded");
    assert!((0.6..0.8).contains(&number(&run["status"]["share"])), "{}", run["status"]);
    assert!((0.72..0.75).contains(&number(&run["run_availability"])), "{}", run["run_availability"]);
    let [incident] = &run["service_incidents"].as_array().expect("a list")[..] else { panic!("one incident") };
    assert_eq!((&incident["ended_us"], &incident["down_us"]), (&Value::Null, &json!(0)));
}

#[test]
fn slow_requests_in_flight_at_the_end_are_no_outage() {
    for until in [11, 12, 60] {
        let yaml = format!(
            "database: {{product: etcd, heartbeat-interval: 250, election-timeout: 5000}}\n\
             until: {until}s\nevents:\n  - 10s: slow_disk leader 500x\n"
        );
        let run = run(&format!("slow-disk-{until}.yaml"), &yaml);
        assert_eq!((&run["status"]["level"], &run["service_incidents"]), (&json!("up"), &json!([])), "{until}");
    }
}

#[test]
fn retries_that_hide_errors_from_users_keep_the_service_available() {
    let yaml = "load_balancers: {nodes: 1, retries: 0, check: off}\napp: 3\ndatabase: 1\n\
        clients: {attempts: 3, backoff: 10ms}\nload: 50/s\nuntil: 40s\nevents:\n  - 5s: gray app-1\n";
    let run = run("retried.yaml", yaml);
    let (by_time, by_requests) = (number(&run["run_availability"]), number(&run["availability"]["requests"]));
    assert!(by_time > 0.9 && (by_time - by_requests).abs() < 0.02, "{by_time}, {by_requests}");
}

#[test]
fn a_success_after_the_timeout_is_reported_as_late() {
    let run: Value = serde_json::from_str(&prints(&["run", "crash", "--until", "20s", "--json"])).expect("JSON");
    let late = run["late_requests"].as_u64().expect("a count");
    let text = prints(&["run", "crash", "--until", "20s"]);
    assert!(late > 0 && text.contains(&format!("; {late} answered late")), "{text}");
}

#[test]
fn late_answers_miss_the_availability_objective() {
    let yaml = "load_balancers: {nodes: 1, check: off, timeout: 2s}\napp: 3\ndatabase: 1\n\
        clients: {timeout: 1s, attempts: 8, backoff: 0, read: 100%, canary: off}\nuntil: 30s\nevents:\n  - 5s: kill app-1\n";
    let run = run("late.yaml", yaml);
    assert!(number(&run["run_availability"]) < 0.8 && number(&run["late_requests"]) > 200.0, "{run}");
    assert_eq!(run["objective"]["results"]["availability"], "missed");
}

#[test]
fn the_losses_of_the_failovers_add_up_to_the_total() {
    let report = prints(&["run", "split-brain"]);
    for part in ["; 0 acknowledged writes lost", "; 4 acknowledged writes lost", "; 4 lost"] {
        assert!(report.contains(part), "{part}: {report}");
    }
}
