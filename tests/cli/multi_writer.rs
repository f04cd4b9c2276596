//! `halab run` reports the copies of several masters.

use ha_lab_test_support::cli::prints;
use serde_json::{Value, json};

fn run(arguments: &[&str]) -> Value {
    serde_json::from_str(&prints(&[&["run", "--json"], arguments].concat())).unwrap()
}

#[test]
fn the_rule_decides_what_the_same_writes_leave() {
    let copies =
        |rule: &str| run(&["overwritten-write", "--set", &format!("database.conflicts={rule}")])["copies"].clone();
    assert_eq!(copies("last_write_wins"), json!({"A": ["2"], "B": ["2"]}));
    assert_eq!(copies("apply_on_arrival"), json!({"A": ["2"], "B": ["1"]}));
    assert_eq!(copies("keep_both"), json!({"A": ["1", "2"], "B": ["1", "2"]}));
}

#[test]
fn the_lab_agrees_with_the_recorded_experiments_on_two_mysql_masters() {
    let (mut count, folder) = (0, concat!(env!("CARGO_MANIFEST_DIR"), "/tests/measured/masters"));
    let scenario = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("two-masters.yaml");
    for path in std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().path()) {
        let experiment: Value = serde_json::from_str(&std::fs::read_to_string(&path).unwrap()).unwrap();
        std::fs::write(&scenario, experiment["scenario"].as_str().unwrap()).unwrap();
        let lab = run(&[scenario.to_str().unwrap()]);
        for field in ["copies", "rows", "stopped_appliers"] {
            assert_eq!(lab[field], experiment["observed"][field], "{field} in {}", path.display());
        }
        count += 1;
    }
    assert!(count >= 12);
}

#[test]
fn why_finds_the_cut_that_has_swapped_the_values() {
    let text = prints(&["run", "swapped-values", "--why"]);
    assert!(text.contains("Each master applied the other's write last"), "{text}");
    assert!(text.contains("Without it, the copies agree."), "{text}");
}

#[test]
fn why_says_that_a_larger_write_quorum_fails_the_write() {
    let text = prints(&["run", "small-quorum", "--why"]);
    assert!(text.contains("W: 2 → your read isn't stale, but your write isn't acknowledged"), "{text}");
}

#[test]
fn why_finds_a_missing_quorum_behind_keepalived() {
    let scenario = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("quorum-behind-keepalived.yaml");
    let events = "events: [5s: kill B, 5s: service_crash C, 25s: restart C]";
    std::fs::write(&scenario, format!("database: leaderless\nkeepalived: on\n{events}")).unwrap();
    let text = prints(&["run", scenario.to_str().unwrap(), "--why"]);
    assert!(text.contains("A gets too few answers for a quorum"), "{text}");
}

#[test]
fn two_rules_first_differ_in_their_lost_writes() {
    let text = prints(&["compare", "overwritten-write", "--set", "database.conflicts=keep_both", "--runs", "2"]);
    assert!(text.contains("first difference at 00:1") && text.contains("loses 0."), "{text}");
}

#[test]
fn a_master_that_is_down_is_behind_and_not_in_conflict() {
    let scenario = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("master-down.yaml");
    std::fs::write(&scenario, "database: mysql-dual-master\nevents: [10s: kill A]").unwrap();
    let text = prints(&["run", scenario.to_str().unwrap(), "--why"]);
    assert!(text.contains("Some writes haven't reached every master yet."), "{text}");
}
