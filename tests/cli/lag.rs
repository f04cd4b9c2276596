//! `halab run` reports lag, resyncs, the replay and the data loss in time.

use ha_lab_test_support::cli::prints;
use serde_json::Value;

fn run(arguments: &[&str]) -> Value {
    serde_json::from_str(&prints(&[&["run", "--json"], arguments].concat())).unwrap()
}

fn kinds(run: &Value) -> Vec<&str> {
    run["resyncs"].as_array().unwrap().iter().map(|step| step["kind"].as_str().unwrap()).collect()
}

#[test]
fn resyncs_are_listed_and_a_larger_buffer_ends_the_loop() {
    assert_eq!(kinds(&run(&["partial-resync"])), ["partial", "full", "finished"]);
    assert_eq!(kinds(&run(&["resync-loop"]))[..3], ["full", "started_again", "started_again"]);
    assert_eq!(kinds(&run(&["resync-loop", "--set", "client-output-buffer-limit=0 0 0"])), ["full", "finished"]);
    assert!(prints(&["run", "resync-loop"]).contains("C has to start its full resync again"));
}

#[test]
fn the_lag_at_the_end_is_the_age_of_the_oldest_unapplied_write() {
    let behind_us = run(&["large-write", "--until", "20s"])["lag"][0]["behind_us"].as_u64().unwrap();
    assert!(behind_us.abs_diff(12_000_000) < 10_000, "{behind_us}");
    assert!(prints(&["run", "large-write", "--until", "20s"]).contains("B at the end: applies 12"));
    assert_eq!(run(&["large-write"])["lag"], Value::Array(Vec::new()));
}

#[test]
fn a_failover_has_its_replay_and_its_data_loss_in_time() {
    let [slow, lossy] = ["slow-replay", "async-loss"].map(|name| run(&[name])["failovers"][0].clone());
    assert!(slow["replay_us"].as_u64() > Some(10_000_000) && slow["data_loss_us"] == 0, "{slow}");
    assert!(lossy["data_loss_us"].as_u64() > Some(0) && lossy["replay_us"] == 0, "{lossy}");
}
