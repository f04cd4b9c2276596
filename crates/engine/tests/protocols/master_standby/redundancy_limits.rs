//! Failures that redundancy doesn't cover.

use ha_lab_engine::scenario::{
    Action, ActionError, Backup, Fallback, MinReplicas, Proxy, ReplicationMode, Router, Target,
};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::note::Note;

use super::fixture::{A, B, C, Observed, builder, crash, isolate};
use super::schedules::{MS, S};

#[test]
fn a_gray_failure_is_missed_by_shallow_checks_and_caught_by_deep_ones() {
    let gray = |deep, hang| {
        let proxy = Proxy {
            proxies: 1,
            check_us: 100 * MS,
            check_timeout_us: 80 * MS,
            fall: 2,
            rise: 2,
            deep,
            ..Proxy::default()
        };
        builder().router(Router::Proxy(proxy)).at(2_000, Action::Gray { on: Target::Node(0), hang }).run(6_000)
    };
    for hang in [false, true] {
        let marked_down_at =
            |observed: &Observed| observed.first(|_, note| matches!(note, Note::Health { node: A, up: false }));
        let shallow = gray(false, hang);
        assert_eq!(
            (marked_down_at(&shallow), shallow.writes_done(2_500, 6_000)),
            (None, 0),
            "shallow checks pass while writes fail"
        );
        assert!(marked_down_at(&gray(true, hang)).is_some_and(|at| at < 2_500 * MS));
    }
}

#[test]
fn a_poison_write_reaches_every_standby_and_restoring_a_backup_loses_writes() {
    let backup = Backup { every_us: 2 * S, restore_us: 2 * S };
    let poisoned = builder().with(|system| system.backup = Some(backup)).at(3_000, Action::PoisonWrite);
    let observed = poisoned.clone().at(5_000, crash(Target::Node(0))).run(9_000);
    assert_eq!(observed.count(|_, note| matches!(note, Note::Poisoned { .. })), 3);
    assert_eq!(observed.promotions().len(), 2);
    assert_eq!(observed.writes_done(4_000, 9_000), 0, "the new master is poisoned too");
    let observed = poisoned.at(5_000, Action::RestoreBackup { on: Target::Master }).run(12_000);
    assert!(observed.writes_done(8_000, 12_000) > 20);
    let restored_at = observed
        .first(|_, note| matches!(note, Note::BecameMaster { epoch, .. } if *epoch > 1))
        .expect("the restored node becomes master");
    let acknowledged =
        |(at, _, note): &&(u64, MachineId, Note)| *at > restored_at && matches!(note, Note::Acknowledged { .. });
    let first = observed.notes.iter().find(acknowledged).expect("the restored master accepts writes").0;
    assert!(first < restored_at + 200 * MS, "writes resume at once: {restored_at} {first}");
    let lost = observed.record.lost();
    assert!(!lost.is_empty(), "writes after the backup are lost");
    let world = observed.run.world();
    let poisoned = |id: &&MachineId| {
        world
            .machine(**id)
            .process()
            .and_then(|node| node.data())
            .is_some_and(ha_lab_systems::ha::master_standby::DataNode::is_poisoned)
    };
    assert_eq!([A, B, C].iter().filter(poisoned).count(), 0, "the standbys follow the restored one");
}

#[test]
fn falling_back_to_asynchronous_replication_loses_writes_that_strict_mode_keeps() {
    let pair = |fallback| {
        let pair = builder().with(|system| (system.standbys, system.replication.fallback) = (1, fallback));
        // While the standby is down, the master continues alone or waits. It crashes just after the standby returns.
        let pair = pair.at(2_000, crash(Target::Node(1))).at(5_000, Action::Restart { on: Target::Node(1) });
        pair.at(5_050, crash(Target::Node(0))).at(9_000, Action::Restart { on: Target::Node(0) }).run(14_000)
    };
    let degraded = pair(Fallback::Degrade { after_us: 300 * MS });
    assert!(
        degraded.first(|_, note| matches!(note, Note::Degraded { on: true, .. })).is_some(),
        "the master reports the fallback"
    );
    assert!(degraded.record.lost().len() > 20, "{}", degraded.record.lost().len());
    let strict = pair(Fallback::Strict);
    assert_eq!(strict.writes_done(2_500, 5_000), 0);
    assert!(strict.record.lost().is_empty());
}

#[test]
fn an_agreed_set_makes_degrading_cost_availability_instead_of_writes() {
    let pair = builder().with(|system| {
        system.standbys = 1;
        system.replication.mode = ReplicationMode::Sync;
        system.replication.fallback = Fallback::Degrade { after_us: 300 * MS };
    });
    let pair = pair.at(2_000, crash(Target::Node(1))).at(5_000, Action::Restart { on: Target::Node(1) });
    let observed =
        pair.at(5_050, crash(Target::Node(0))).at(9_000, Action::Restart { on: Target::Node(0) }).run(14_000);
    assert!(observed.writes_done(3_000, 5_000) > 10, "the master serves alone after shrinking the in-sync set");
    assert_eq!(observed.writes_done(5_200, 9_000), 0, "a node outside the in-sync set is not promoted");
    assert!(observed.writes_done(11_000, 14_000) > 10);
    assert!(observed.record.lost().is_empty());
}

#[test]
fn a_bad_release_reaches_a_node_that_is_down_and_no_restart_cures_it() {
    let bad = builder().at(1_000, crash(Target::Node(1))).at(2_000, Action::BadRelease);
    let bad =
        bad.at(3_000, Action::Restart { on: Target::Node(1) }).at(4_000, Action::ProcessCrash { on: Target::Node(0) });
    let bad = bad.at(4_100, Action::Restart { on: Target::Node(0) });
    let observed = bad.clone().run(7_000);
    let gray = |id| observed.count(|machine, note| machine == id && matches!(note, Note::TurnedGray { .. }));
    assert_eq!([gray(A), gray(B), gray(C)], [2, 1, 1], "B starts with it, A starts with it again");
    assert_eq!(observed.writes_done(2_500, 7_000), 0);
    let rolled_back = bad.at(5_000, Action::RollBack).run(9_000);
    assert!(rolled_back.writes_done(6_500, 9_000) > 20, "the rollback ends the outage");
}

#[test]
fn commands_to_a_stopped_process_are_skipped() {
    let dead = builder().at(2_000, crash(Target::Node(0))).at(2_050, Action::Switchover { to: None });
    let dead = dead.at(2_050, Action::Promote { on: Target::Node(0) });
    let observed = dead.at(2_050, Action::Gray { on: Target::Node(0), hang: false }).run(3_000);
    let skipped: Vec<_> = observed.run.skipped().iter().map(|skipped| skipped.why.clone()).collect();
    let on = ActionError::NotRunning;
    assert_eq!(skipped, [on(Target::Master), on(Target::Node(0)), on(Target::Node(0))]);
}

#[test]
fn actions_without_an_effect_are_refused() {
    let (on, link) = (Target::Node(1), (Target::Node(0), Target::Node(1)));
    let idle = [
        Action::Restart { on },
        Action::Thaw { on },
        Action::Recover { on },
        Action::Slow { on, permille: 1_000 },
        Action::DiskFull { on, full: false },
        Action::Mend { from: link.0, to: link.1, both_ways: true },
        Action::Delay { between: link, latency_us: 0, jitter_us: 0 },
        Action::Heal,
        Action::RollBack,
    ];
    let observed = builder().run(1_000);
    for action in &idle {
        assert_eq!(observed.run.can(action), Err(ActionError::SoAlready), "{action:?}");
    }
    let broken =
        builder().at(500, Action::Freeze { on }).at(500, Action::BadRelease).at(500, isolate(&[on])).run(1_000);
    for action in [Action::Thaw { on }, Action::Heal, Action::RollBack] {
        assert_eq!(broken.run.can(&action), Ok(()), "{action:?}");
    }
    assert_eq!(observed.run.can(&Action::RestoreBackup { on }), Err(ActionError::NoBackup(on)), "none was taken");
}

#[test]
fn a_master_with_too_few_standbys_rejects_writes() {
    let alone = |min| {
        let builder = builder().router(Router::Discovery).with(|system| {
            (system.replication.mode, system.min_replicas) = (ReplicationMode::Async, min);
        });
        builder.at(2_000, isolate(&[Target::Node(0), Target::ClientGroup(0)])).at(8_000, Action::Heal).run(12_000)
    };
    let min = MinReplicas { to_write: 1, max_lag_us: 300 * MS };
    let (unlimited, limited) = (alone(None), alone(Some(min)));
    assert!(
        unlimited.record.lost().len() > 3 * limited.record.lost().len(),
        "without the limit many more writes are lost"
    );
    let stops = limited.first(|id, note| id == A && matches!(note, Note::ShortOfStandbys { on: true }));
    assert!(stops.is_some_and(|at| (2_200 * MS..2_600 * MS).contains(&at)), "{stops:?}");
    // With enough standbys, the rule never triggers, not even at startup.
    let healthy = builder().with(|system| system.min_replicas = Some(min)).run(4_000);
    assert_eq!(healthy.count(|_, note| matches!(note, Note::ShortOfStandbys { .. })), 0);
}
