//! `halab evaluate` with incident lists in the formats that spreadsheets save, and `halab advise`.

use ha_lab_test_support::cli::{halab, prints, refuses};
use serde_json::Value;

fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&prints(arguments)).expect("JSON")
}

/// The file is from a German spreadsheet. It has title rows, semicolons, an overlap, an open outage and a negative duration.
#[test]
fn availability_is_calculated_from_an_incident_list() {
    let list = "tests/data/incidents.csv";
    let year = ["--from", "2024-01-01", "--until", "2024-12-31"];
    let report = json(&[&["evaluate", list, "--json"], &year[..]].concat());
    // 19, 72, 25 (two at once) and 145 minutes of a leap year.
    assert_eq!(report["down_s"], 261 * 60, "an outage without an end is left out if a later one exists");
    let closed = json(&["evaluate", list, "--json", "--until", "2024-09-30", "--from", "2024-01-01"]);
    assert_eq!((closed["down_s"].as_i64(), closed["outages"].as_array().unwrap().len()), (Some(261 * 60), 4));
    let down = 261.0 / (274.0 * 1_440.0);
    assert!((closed["unavailability"].as_f64().unwrap() / down - 1.0).abs() < 1e-9);
    assert_eq!(closed["causes"][0], serde_json::json!({ "cause": "network switch", "down_s": 145 * 60 }));
    assert_eq!(closed["tests"][0]["scenario"], "split-brain-prevented");
    assert_eq!(closed["users"]["first"], 2, "{}", closed["users"]);
    let remarks: Vec<_> =
        closed["remarks"].as_array().unwrap().iter().map(|remark| remark["line"].as_u64().unwrap()).collect();
    assert_eq!(remarks, [8, 11, 12], "the overlap, the one after September, and the one that ends first");

    let text = prints(&["evaluate", list, "--slo", "99.95", "--window", "90d"]);
    for part in [
        "99.95 % of 90 days allows 1.08 h",
        "halab run split-brain-prevented",
        "Line 11: it has no end time.",
        "whole months",
    ] {
        assert!(text.contains(part), "{part}:\n{text}");
    }
}

#[test]
fn a_list_opens_in_the_encoding_in_which_it_was_saved() {
    let chinese = json(&["evaluate", "tests/data/incidents-gbk.csv", "--json"]);
    assert_eq!((&chinese["down_s"], &chinese["planned"]["s"]), (&(236 * 60).into(), &7_200.into()));
    assert_eq!((&chinese["causes"][0]["cause"], &chinese["users"]["reports"]), (&"交换机故障".into(), &55.into()));
    let excel = refuses(&["evaluate", "tests/data/incidents-utf16.tsv"]);
    assert!(excel.contains("“3/4/2024 9:12 AM” could be 2024-04-03 or 2024-03-04"), "{excel}");
    assert!(excel.contains("--dates dmy, mdy or ymd"), "{excel}");
    assert_eq!(json(&["evaluate", "tests/data/incidents-utf16.tsv", "--dates", "mdy", "--json"])["down_s"], 91 * 60);
}

#[test]
fn an_unknown_state_is_explained_with_flags() {
    let list =
        "time,status\n2025-03-01 00:00,Up\n2025-03-02 00:00,Down\n2025-03-02 00:10,Recovered\n2025-03-09 00:00,Up";
    let path = crate::file("unknown-state.csv", list);
    let error = refuses(&["evaluate", &path]);
    assert!(error.contains("“Recovered”") && error.contains("--up WORD"), "{error}");
    assert_eq!(json(&["evaluate", &path, "--up", "Recovered", "--json"])["down_s"], 600);
    assert_eq!(json(&["evaluate", &path, "--down", "*", "--json"])["down_s"], 7 * 86_400);
}

#[test]
fn a_detected_encoding_is_named() {
    let output = halab(&["evaluate", "tests/data/incidents-shift-jis.csv"]);
    let [report, notes] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).expect("UTF-8"));
    assert!(report.contains("ディスク満杯") && report.contains("データベース障害"), "{report}");
    assert!(notes.contains("it was read as Shift_JIS"), "{notes}");
}

#[test]
fn text_and_json_show_the_columns_and_assumptions_and_flags_override_them() {
    let list = "tests/data/incidents.csv";
    let report = json(&["evaluate", list, "--json"]);
    assert_eq!(report["columns"]["end"], serde_json::json!({ "name": "Resolved", "number": 2, "alternatives": [] }));
    let text = prints(&["evaluate", list]);
    assert!(text.contains("“Resolved” (column 2)") && text.contains("rows left out: 2"), "{text}");
    for assumption in report["assumptions"].as_array().unwrap() {
        assert!(text.contains(assumption["said"].as_str().unwrap()), "{assumption}");
    }

    let flags = ["--column", "duration=3", "--column=Cause=none", "--unit", "s", "--zone", "-05:00"];
    let changed = json(&[&["evaluate", list, "--json"], &flags[..]].concat());
    assert_eq!(changed["down_s"], 19 + 72 + 4 + 23 + 145);
    assert!(changed["columns"]["end"].is_null() && changed["columns"]["cause"].is_null(), "{}", changed["columns"]);
    let start = |report: &Value| report["outages"][0]["from"].as_i64().unwrap();
    assert_eq!(start(&changed) - start(&report), 5 * 3_600);
    let unit = serde_json::json!({ "kind": "duration_unit", "said": "Durations without a unit are in seconds." });
    assert!(changed["assumptions"].as_array().unwrap().contains(&unit), "{}", changed["assumptions"]);

    assert!(refuses(&["evaluate", list, "--column", "end=Fixed"]).contains("“Resolved” (column 2)"));
    assert!(refuses(&["evaluate", list, "--column", "finish=2"]).contains("ROLE is one of"));
    assert!(refuses(&["evaluate", list, "--service", "shop"]).contains("--column service=NAME"));
    assert!(refuses(&["evaluate", list, "--year", "25"]).contains("a year such as 2025"));
}

#[test]
fn a_workbook_with_several_lists_asks_for_the_sheet() {
    let workbook = "tests/data/incidents.xlsx";
    let error = refuses(&["evaluate", workbook]);
    assert!(error.contains("several incident lists: “Shop”, “Mail”.") && error.contains("--sheet"), "{error}");
    let shop = json(&["evaluate", workbook, "--sheet", "shop", "--json"]);
    assert_eq!(
        (&shop["sheet"], &shop["down_s"]),
        (&"Shop".into(), &2_100.into()),
        "an end at midnight is not a whole day"
    );
    assert_eq!((&shop["outages"][0]["line"], &shop["outages"][0]["cause"]), (&4.into(), &"disk full, logs".into()));
    let mail = json(&["evaluate", workbook, "--sheet", "Mail", "--json"]);
    assert_eq!((&mail["outages"][0]["from"], &mail["down_s"]), (&1_738_591_200.into(), &95_400.into()));
}

#[test]
fn an_objective_alone_has_its_budget_and_its_alerts() {
    let budget = json(&["evaluate", "--slo", "99.9%", "--window", "30d", "--json"]);
    assert!((budget["budget"]["allowed_s"].as_f64().unwrap() - 2_592.0).abs() < 1e-6);
    assert_eq!(budget["alerts"][0]["fires_after_s"], 52);
    assert!(prints(&["evaluate", "--slo", "99,9"]).contains("99.9 % of 30 days allows 43.2 min"));
}

#[test]
fn invalid_input_is_rejected_with_the_reason() {
    assert!(refuses(&["evaluate"]).contains("a FILE, or --slo alone"));
    assert!(refuses(&["evaluate", "no-such.csv"]).contains("no-such.csv"));
    assert!(refuses(&["evaluate", "tests/data/pool.json"]).contains("columns"));
    assert!(refuses(&["evaluate", "docs/pictures/failover-en.gif"]).contains("Save it as CSV"));
    assert!(refuses(&["evaluate", "--slo", "100%"]).contains("a share between 0 and 100 %"));
    let list = "tests/data/incidents.csv";
    assert!(refuses(&["evaluate", list, "--from", "05/03/2024"]).contains("expected a day such as 2024-01-31"));
    assert!(
        refuses(&["evaluate", list, "--from", "2025-01-01", "--until", "2024-01-01"]).contains("ends before it starts")
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn advise_simulates_designs_and_prints_them_as_scenarios() {
    let advice = json(&["advise", "--machines", "3", "--json"]);
    assert!(!advice["fits"].as_array().unwrap().is_empty() && advice["nearest_miss"].is_string(), "{advice:#}");
    let keepalived = advice["played"].as_array().unwrap().iter().find(|entry| entry["design"] == "keepalived").unwrap();
    assert!(keepalived["network_splits"]["lost_writes"].as_u64() > Some(0), "two masters: {keepalived:#}");
    let scenario = prints(&["advise", "--scenario", "etcd"]);
    assert!(ha_lab_engine::scenario::parse(&scenario).is_ok());
    assert!(refuses(&["advise", "--has", "oracle"]).contains("postgresql"));
}

#[test]
fn a_service_is_found_in_full_width_letters_too() {
    let report = json(&["evaluate", "tests/data/incidents-full-width.csv", "--service", "web shop", "--json"]);
    assert_eq!(report["down_s"], 90 * 60);
}
