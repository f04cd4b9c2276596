//! The output of `halab advise` on replication and data loss.

use ha_lab_test_support::cli::{prints, refuses};
use serde_json::{Value, json};

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn json_has_the_replication_mode_its_fallback_and_the_double_fault() {
    let advice: Value = serde_json::from_str(&prints(&["advise", "--has", "mysql", "--json"])).unwrap();
    assert_eq!(advice["fits"], json!(["group-replication"]));
    let design =
        |name: &str| advice["played"].as_array().unwrap().iter().find(|entry| entry["design"] == name).unwrap();
    for (name, mode, fallback, after_us) in [
        ("single", "none", None, None),
        ("keepalived", "async", None, None),
        ("witness", "semi_sync", Some("async"), Some(10_000_000)),
        ("group-replication", "majority", Some("block"), None),
    ] {
        let expected = json!({ "mode": mode, "fallback": fallback, "fallback_after_us": after_us });
        assert_eq!(design(name)["replication"], expected, "{name}");
    }
    assert_eq!(design("witness")["double_fault"]["fault"], "standby-then-master");
    assert!(design("witness")["double_fault"]["lost_writes"].as_u64() > Some(0));
    assert_eq!(design("group-replication")["double_fault"]["lost_writes"], 0);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_redis_user_is_told_why_nothing_fits() {
    let text = prints(&["advise", "--has", "redis"]);
    for part in
        ["No design meets", "replication            asynchronous", "double fault", "Even with WAIT", "calculator"]
    {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn a_double_fault_can_be_printed_as_a_scenario() {
    let text = prints(&["advise", "--scenario", "witness", "--fault", "standby-then-master"]);
    let scenario: Value = serde_json::from_str(&text).unwrap();
    let actions: Vec<_> =
        scenario["faults"]["scheduled"].as_array().unwrap().iter().map(|fault| &fault["do"]).collect();
    let on = |action: &str, node: u8| json!({ action: { "on": { "node": node } } });
    assert_eq!(actions, [&on("machine_crash", 1), &on("machine_crash", 0), &on("restart", 1)]);
}

#[test]
fn a_fault_that_cannot_be_injected_is_refused_with_the_reason() {
    assert!(refuses(&["advise", "--fault", "crash"]).contains("--scenario"));
    assert!(refuses(&["advise", "--scenario", "etcd", "--fault", "zone"]).contains("--zones"));
    assert!(refuses(&["advise", "--scenario", "witness", "--fault", "master-and-standby"]).contains("more nodes"));
}
