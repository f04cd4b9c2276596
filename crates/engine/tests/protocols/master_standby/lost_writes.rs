//! A write is lost if it was acknowledged but is not in the log with which the service continues.

use ha_lab_engine::scenario::{Action, Decision, ReplicationMode, Router, Run, Scenario, Target, parse};
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::MetricsRecorder;

use super::fixture::{A, B, builder, crash, isolate};
use super::schedules::MS;

/// Runs a scenario and returns its metrics. A failing test prints the scenario.
fn record_metrics(text: &str) -> (MetricsRecorder, SimTime) {
    println!("halab run - <<< '{text}'");
    let scenario: Scenario = parse(text).unwrap_or_else(|problems| panic!("{problems:?}"));
    let until = SimTime::from_us(scenario.until_us);
    let mut run = Run::new(&scenario, scenario.seed);
    let mut recorder = MetricsRecorder::new(run.world().config());
    run.start(&mut recorder);
    run.run_until(until, &mut recorder);
    (recorder, until)
}

#[test]
fn after_a_split_brain_the_surviving_master_keeps_its_writes() {
    // B can't reach A for 30 s, and becomes a second master. Without epochs, rank decides when they reconnect.
    let (recorder, until) = record_metrics(
        r#"{"version": 1, "until_us": 50000000, "router": "vip",
            "system": {"master_standby": {"standbys": 1, "replication": {"mode": "async"}, "decision": {"alone": {}},
                "fencing": {"epochs": false, "stonith": {"stagger_us": 5000000}}}},
            "faults": {"scheduled": [
                {"at_us": 10000000, "do": {"cut": {"from": {"node": 0}, "to": {"node": 1}}}},
                {"at_us": 40000000, "do": "heal"}]}}"#,
    );
    let metrics = recorder.strict_metrics(until);
    assert_eq!(metrics.writes.lost, 9, "{metrics:?}");
}

#[test]
fn wiping_the_only_disk_loses_every_acknowledged_write() {
    let (recorder, until) = record_metrics(
        r#"{"version": 1, "system": {"single_node": {}},
            "faults": {"scheduled": [{"at_us": 10000000, "do": {"wipe_disk": {"on": {"node": 0}}}}]}}"#,
    );
    let metrics = recorder.strict_metrics(until);
    assert_eq!((metrics.writes.lost, metrics.writes.lost), (9, metrics.writes.acked), "{metrics:?}");
    assert_eq!(metrics.achieved_loss, 9, "the recovery point is missed");
}

#[test]
fn the_metrics_and_the_checker_agree_on_lost_writes() {
    let run = |builder: &super::fixture::Builder, until_ms: u64| {
        let observed = builder.run(until_ms);
        let until = SimTime::from_us(until_ms * MS);
        let mut recorder = MetricsRecorder::new(observed.run.world().config());
        let mut replay = Run::new(&builder.0, builder.0.seed);
        replay.start(&mut recorder);
        replay.run_until(until, &mut recorder);
        let lost_by_clients = observed.record.lost().iter().filter(|ack| !ack.id.is_probe).count() as u64;
        (recorder.strict_metrics(until).writes, lost_by_clients)
    };
    let asynchronous =
        builder().with(|system| system.replication.mode = ReplicationMode::Async).router(Router::Discovery);
    // A failover after a crash, and one while the isolated master keeps serving and later returns.
    let crashed = asynchronous.clone().at(2_000, crash(Target::Node(0)));
    let isolated =
        asynchronous.clone().at(2_000, isolate(&[Target::Node(0), Target::ClientGroup(0)])).at(5_000, Action::Heal);
    for (name, builder) in [("crashed", crashed), ("isolated", isolated)] {
        let (writes, lost) = run(&builder, 9_000);
        assert_eq!(writes.lost, lost, "{name}: {writes:?}");
        assert!(writes.conflicting <= writes.lost, "{name}: {writes:?}");
    }
}

#[test]
fn the_metrics_and_the_checker_agree_after_a_second_split_brain() {
    // Two partitions, each of which causes a split brain.
    let split = builder().with(|system| {
        (system.replication.mode, system.fencing.epochs) = (ReplicationMode::Async, false);
        system.decision = Decision::Alone { canvass_us: 100 * MS };
    });
    let mut builder = split.router(Router::Discovery);
    for from in [2_000, 8_000] {
        let partition = isolate(&[Target::Node(1), Target::Node(2), Target::ClientGroup(0)]);
        builder = builder.at(from, partition).at(from + 3_000, Action::Heal);
    }
    let observed = builder.run(14_000);
    let last = observed.promotions().last().map(|(_, node)| *node);
    let until = SimTime::from_us(14_000 * MS);
    let mut recorder = MetricsRecorder::new(observed.run.world().config());
    let mut replay = Run::new(&builder.0, builder.0.seed);
    replay.start(&mut recorder);
    replay.run_until(until, &mut recorder);
    let lost_by_clients = observed.record.lost().iter().filter(|ack| !ack.id.is_probe).count() as u64;
    assert!(last == Some(A) || last == Some(B), "{:?}", observed.promotions());
    assert_eq!(recorder.strict_metrics(until).writes.lost, lost_by_clients, "{:?}", observed.promotions());
}
