//! The latency cost of synchronous replication.

use ha_lab_engine::scenario::{Run, parse};
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::{MetricsRecorder, Response};

/// Returns the write latency with a master and a standby that are 5 ms apart.
fn writes_take(mode: &str) -> Response {
    let text = format!(
        r#"{{"version": 1, "until_us": 60000000, "router": "vip",
            "network": {{"between_nodes": {{"lo_us": 5000, "hi_us": 5000}}, "to_clients": {{"lo_us": 5000, "hi_us": 5000}}}},
            "system": {{"master_standby": {{"standbys": 1, "replication": {{"mode": {mode}}}, "decision": {{"alone": {{}}}}}}}}}}"#
    );
    println!("halab run - <<< '{text}'");
    let scenario = parse(&text).unwrap_or_else(|problems| panic!("{problems:?}"));
    let mut run = Run::new(&scenario, 1);
    let mut recorder = MetricsRecorder::new(run.world().config());
    run.start(&mut recorder);
    run.run_until(SimTime::from_us(scenario.until_us), &mut recorder);
    recorder.strict_metrics(run.now()).write_response.expect("there were writes")
}

#[test]
fn a_synchronous_write_takes_one_round_trip_longer() {
    let (alone, safe) = (writes_take(r#""async""#), writes_take(r#""sync""#));
    let longer = safe.median_us - alone.median_us;
    assert!((9_000..11_000).contains(&longer), "{alone:?}, {safe:?}");
}
