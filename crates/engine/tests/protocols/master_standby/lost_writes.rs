//! What is lost: acknowledged writes that are not in the log with which the service goes on.

use ha_lab_engine::scenario::{Action, Decision, ReplicationMode, Router, Run, Scenario, Target, parse};
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::MetricsRecorder;

use super::fixture::{A, B, crash, isolate, lab};
use super::schedules::MS;

/// The ledger at the end of a scenario, which is printed when a test fails.
fn record_metrics(text: &str) -> (MetricsRecorder, SimTime) {
    println!("halab run - <<< '{text}'");
    let scenario: Scenario = parse(text).unwrap_or_else(|problems| panic!("{problems:?}"));
    let until = SimTime::from_us(scenario.until_us);
    let mut run = Run::new(&scenario, scenario.seed);
    let mut ledger = MetricsRecorder::new(run.world().config());
    run.start(&mut ledger);
    run.run_until(until, &mut ledger);
    (ledger, until)
}

#[test]
fn after_a_cut_has_healed_the_node_that_rules_last_keeps_its_writes() {
    // B hears nothing of A for half a minute, and becomes master, too. Nobody counts epochs: rank decides when they meet.
    let (ledger, until) = record_metrics(
        r#"{"version": 1, "until_us": 50000000, "router": "vip",
            "system": {"master_standby": {"standbys": 1, "replication": {"mode": "async"}, "decision": {"alone": {}},
                "fencing": {"epochs": false, "stonith": {"stagger_us": 5000000}}}},
            "faults": {"scheduled": [
                {"at_us": 10000000, "do": {"cut": {"from": {"node": 0}, "to": {"node": 1}}}},
                {"at_us": 40000000, "do": "heal"}]}}"#,
    );
    let figures = ledger.metrics(until);
    assert_eq!(figures.writes.lost, 9, "{figures:?}");
}

#[test]
fn with_the_only_disk_every_acknowledged_write_is_lost() {
    let (ledger, until) = record_metrics(
        r#"{"version": 1, "system": {"single_node": {}},
            "faults": {"scheduled": [{"at_us": 10000000, "do": {"wipe_disk": {"on": {"node": 0}}}}]}}"#,
    );
    let figures = ledger.metrics(until);
    assert_eq!((figures.writes.lost, figures.writes.lost), (9, figures.writes.acked), "{figures:?}");
    assert_eq!(figures.achieved_loss, 9, "the recovery point is missed");
}

#[test]
fn what_the_ledger_holds_to_be_lost_is_what_the_last_master_does_not_have() {
    let run = |lab: &super::fixture::Lab, until_ms: u64| {
        let seen = lab.run(until_ms);
        let until = SimTime::from_us(until_ms * MS);
        let mut ledger = MetricsRecorder::new(seen.run.world().config());
        let mut again = Run::new(&lab.0, lab.0.seed);
        again.start(&mut ledger);
        again.run_until(until, &mut ledger);
        let users = seen.record.lost().iter().filter(|ack| !ack.id.canary).count() as u64;
        (ledger.metrics(until).writes, users)
    };
    let lone = lab().with(|system| system.replication.mode = ReplicationMode::Async).router(Router::Discovery);
    // A promotion; one beside a master that is cut off and goes on, which then returns; a backup.
    let crashed = lone.clone().at(2_000, crash(Target::Node(0)));
    let isolated = lone.clone().at(2_000, isolate(&[Target::Node(0), Target::Site(0)])).at(5_000, Action::Heal);
    for (name, lab) in [("crashed", crashed), ("isolated", isolated)] {
        let (writes, lost) = run(&lab, 9_000);
        assert_eq!(writes.lost, lost, "{name}: {writes:?}");
        assert!(writes.conflicting <= writes.lost, "{name}: {writes:?}");
    }
}

#[test]
fn a_second_heal_back_is_counted_against_the_last_log_too() {
    // Twice cut, twice healed: each time B rules beside A, and gives way.
    let split = lab().with(|system| {
        (system.replication.mode, system.fencing.epochs) = (ReplicationMode::Async, false);
        system.decision = Decision::Alone { canvass_us: 100 * MS };
    });
    let mut lab = split.router(Router::Discovery);
    for from in [2_000, 8_000] {
        let away = isolate(&[Target::Node(1), Target::Node(2), Target::Site(0)]);
        lab = lab.at(from, away).at(from + 3_000, Action::Heal);
    }
    let seen = lab.run(14_000);
    let last = seen.masters().last().map(|(_, who)| *who);
    let until = SimTime::from_us(14_000 * MS);
    let mut ledger = MetricsRecorder::new(seen.run.world().config());
    let mut again = Run::new(&lab.0, lab.0.seed);
    again.start(&mut ledger);
    again.run_until(until, &mut ledger);
    let users = seen.record.lost().iter().filter(|ack| !ack.id.canary).count() as u64;
    assert!(last == Some(A) || last == Some(B), "{:?}", seen.masters());
    assert_eq!(ledger.metrics(until).writes.lost, users, "{:?}", seen.masters());
}
