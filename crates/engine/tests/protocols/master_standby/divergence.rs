//! A standby with a diverged log rejects appends until the master finds the last common entry.

use ha_lab_engine::scenario::{Run, parse};
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::MetricsRecorder;

/// A and B can't reach each other, and the operator promotes whichever reports a failure. C follows each in turn, so
/// its log diverges from the next master's by many batches and several epochs.
const IN_TURN: &str = r#"{
    "version": 1,
    "system": { "master_standby": { "decision": { "operator": {} } } },
    "faults": { "scheduled": [{ "at_us": 5000000, "do": { "cut": { "from": { "node": 0 }, "to": { "node": 1 } } } }] }
}"#;

#[test]
fn refused_batches_do_not_multiply() {
    let scenario = parse(IN_TURN).expect("a valid scenario");
    let mut run = Run::new(&scenario, scenario.seed);
    let mut recorder = MetricsRecorder::new(run.world().config());
    run.start(&mut recorder);
    for tenth in 1..=3_000 {
        run.run_until(SimTime::from_us(tenth * 100_000), &mut recorder);
        let pending = run.world().pending();
        assert!(pending < 1_000, "{pending} events are pending after {} s of: {IN_TURN}", tenth / 10);
    }
    assert!(recorder.strict_metrics(run.now()).failovers >= 6, "the master changes repeatedly");
    let last = recorder.outages().last().expect("each turn is an outage");
    assert!(last.started.us() > 240_000_000, "C catches up with each master, so the service recovers");
}
