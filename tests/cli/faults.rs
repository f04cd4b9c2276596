//! `halab faults`, and what `halab predict` says about a service.

use ha_lab_test_support::cli::{prints, refuses};
use serde_json::{Value, json};

fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&prints(arguments)).expect("JSON")
}

#[test]
fn the_table_starts_with_the_single_points_of_failure_in_both_languages() {
    let english = prints(&["faults", "crash", "--seeds", "1"]);
    assert!(english.starts_with("crash: 1 single point of failure: P1.\n"), "{english}");
    assert!(
        english.lines().nth(3).is_some_and(|row| row.starts_with("P1 ") && row.contains("Stays down")),
        "{english}"
    );
    let chinese =
        prints(&["faults", "two-proxies", "--seeds", "1", "--lang", "zh", "--page", "http://127.0.0.1:8080/"]);
    assert!(chinese.contains("没有单点故障") && chinese.contains("A 宕机\nhttp://127.0.0.1:8080/#m="), "{chinese}");
    assert!(refuses(&["faults", "crash", "--seeds", "0"]).contains("1000"));
}

#[test]
fn a_link_replays_its_row() {
    let report = json(&["faults", "web-service", "--seeds", "1", "--seed", "5", "--json"]);
    assert_eq!(report["single_points_of_failure"], json!([]));
    let row = &report["failures"][0];
    let worst = &row["worst"];
    assert_eq!((&worst["seed"], &worst["outcome"], &row["recovers"]), (&json!(5), &json!("recovers"), &json!(true)));
    let run = json(&["run", row["link"].as_str().expect("a link"), "--json"]);
    let [at_us, watched_us, downtime_us] =
        ["at_us", "watched_us", "downtime_us"].map(|name| worst[name].as_f64().expect(name));
    let replayed_us = (1.0 - run["run_availability"].as_f64().expect("probes")) * (at_us + watched_us);
    assert!(downtime_us > 1e6 && (replayed_us - downtime_us).abs() < 1e5, "{replayed_us} and {worst}");
}

#[test]
fn a_service_is_predicted_with_all_its_tiers() {
    let prediction = json(&["predict", "web-service", "--json"]);
    let series = prediction["series"].as_array().expect("a list");
    assert!(["nodes", "load_balancers", "apps"].iter().all(|name| series.iter().any(|part| part["part"] == *name)));
    assert!(prediction["unavailability"].as_f64() > series[0]["unavailability"].as_f64());
    assert!(prints(&["predict", "web-service"]).contains("The cache is left out"));
}
