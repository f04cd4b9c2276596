//! Crashes the master under asynchronous and synchronous replication, and compares the results.
//!
//! Run it with `cargo run --example failover`.

use std::error::Error;

use ha_lab::{Action, Metrics, Player, SimTime, Target, parse_scenario};

fn main() -> Result<(), Box<dyn Error>> {
    for mode in ["async", "sync"] {
        let metrics = crash_master(mode)?;
        let downtime_s = metrics.downtime_us as f64 / 1e6;
        let (acked, lost) = (metrics.writes.acked, metrics.writes.lost);
        println!("{mode}: down for {downtime_s:.1} s, lost {lost} of {acked} acknowledged writes");
    }
    Ok(())
}

/// Runs a master and two standbys for 30 s with this replication mode. The master is cut off from its standbys at 9 s,
/// and crashes at 10 s.
fn crash_master(mode: &str) -> Result<Metrics, Box<dyn Error>> {
    let scenario = serde_json::json!({
        "version": 1,
        "system": { "master_standby": { "replication": { "mode": mode } } },
        "clients": { "mean_gap_us": 100_000 },
    });
    let mut player = Player::new(parse_scenario(&scenario.to_string())?);
    player.seek(SimTime::from_secs(9));
    for standby in [1, 2] {
        player.act(Action::Cut { from: Target::Master, to: Target::Node(standby), both_ways: true })?;
    }
    player.seek(SimTime::from_secs(10));
    player.act(Action::MachineCrash { on: Target::Master })?;
    player.seek(SimTime::from_secs(30));
    Ok(player.metrics())
}

#[test]
fn only_asynchronous_replication_loses_writes() {
    let [asynchronous, synchronous] = ["async", "sync"].map(|mode| crash_master(mode).unwrap());
    assert_eq!((asynchronous.failovers, synchronous.failovers), (1, 1));
    assert!(asynchronous.writes.lost > 0);
    assert_eq!(synchronous.writes.lost, 0);
}
