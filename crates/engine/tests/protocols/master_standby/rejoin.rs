//! Nodes that rejoin after a failure.

use ha_lab_engine::scenario::{Action, Decision, Fallback, ReplicationMode, Router, Scheduled, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::note::{Note, StepDown};

use super::fixture::{A, B, C, builder, crash, isolate};
use super::schedules::MS;

#[test]
fn an_old_master_discards_its_unreplicated_entries() {
    // Isolated with one client group, A acknowledges writes that its successor never sees.
    let asynchronous =
        builder().with(|system| system.replication.mode = ReplicationMode::Async).router(Router::Discovery);
    let observed =
        asynchronous.at(2_000, isolate(&[Target::Node(0), Target::ClientGroup(0)])).at(5_000, Action::Heal).run(9_000);
    let discarded = observed.notes.iter().find_map(|(_, machine, note)| match note {
        Note::Rewound { dropped, .. } if *machine == A => Some(*dropped),
        _ => None,
    });
    assert!(discarded.is_some_and(|dropped| dropped > 10), "{discarded:?}");
    assert!(
        observed.record.lost().len() > 10 && !observed.record.conflicts().is_empty(),
        "the split brain loses writes"
    );
    assert!(
        observed
            .first(|m, note| m == A && matches!(note, Note::SteppedDown { why: StepDown::NewerEpoch, .. }))
            .is_some()
    );
    let world = observed.run.world();
    let log = |id: MachineId| {
        world
            .machine(id)
            .process()
            .and_then(|node| node.data())
            .map(ha_lab_systems::ha::master_standby::DataNode::log_end)
    };
    assert_eq!(observed.role(A), Some(Role::Standby));
    assert!(log(A).expect("the node is running").epoch > 1);
}

#[test]
fn a_standby_that_was_down_too_long_needs_a_full_resync() {
    let mut busy = builder().with(|system| system.write_us = 100);
    busy.0.clients.mean_gap_us = Some(MS);
    busy.0.clients.read_permille = 0;
    let observed =
        busy.at(1_000, crash(Target::Node(2))).at(9_000, Action::Restart { on: Target::Node(2) }).run(12_000);
    assert!(observed.first(|machine, note| machine == C && matches!(note, Note::Copied { .. })).is_some());
    assert!(
        observed
            .first(|machine, note| machine == C && matches!(note, Note::CaughtUp { .. }))
            .is_some_and(|at| at < 12_000 * MS)
    );
}

#[test]
fn a_wiped_disk_does_not_vote_before_it_has_the_data_again() {
    // Node 1 loses its disk, so the third node has no other voter.
    let wiped = builder().at(2_000, Action::WipeDisk { on: Target::Node(1) }).at(2_100, crash(Target::Node(0)));
    let observed = wiped.at(2_500, Action::Restart { on: Target::Node(1) }).run(6_000);
    assert_eq!(observed.promotions().len(), 1, "one vote of three: a wiped node doesn't vote");
    // After a resync from the master, it votes again.
    let again = builder().at(2_000, Action::WipeDisk { on: Target::Node(1) });
    let again = again.at(2_500, Action::Restart { on: Target::Node(1) }).at(5_000, crash(Target::Node(0)));
    assert_eq!(again.run(9_000).promotions().len(), 2);
}

#[test]
fn a_master_that_returns_just_in_time_is_not_replaced() {
    let system = builder().with(|system| {
        system.replication.mode = ReplicationMode::Sync;
        system.decision = Decision::Operator { reaction_lo_us: 500 * MS, reaction_hi_us: 500 * MS };
    });
    let frozen = system.at(2_000, Action::Freeze { on: Target::Node(0) });
    let acts = |note: &Note| matches!(note, Note::OperatorActs { .. });
    let acted = frozen.run(4_000).first(|_, note| acts(note)).expect("the operator picks a standby");
    // A wakes up while the operator's order is in flight. The chosen standby hears A again, and ignores the order.
    let mut back = frozen.clone();
    back.0.faults.scheduled.push(Scheduled::at(acted - 2 * MS, Action::Thaw { on: Target::Node(0) }));
    let observed = back.at(6_000, crash(Target::Node(2))).run(9_000);
    assert_eq!(observed.first(|_, note| acts(note)), Some(acted), "the order was given");
    assert!(
        observed.first(|m, note| m == B && matches!(note, Note::Trusted { master: A })).is_some_and(|at| at > acted)
    );
    // Later A has to continue without C, and the operator must still record its in-sync set.
    assert!(
        observed.first(|m, note| m == A && matches!(note, Note::InSyncSet { set } if set.members == 0b011)).is_some()
    );
    assert_eq!(observed.promotions().len(), 1, "no failover");
    assert!(observed.writes_done(7_500, 9_000) > 10);
}

#[test]
fn each_promotion_by_the_operator_gets_a_newer_epoch() {
    // A restarts and is promoted. B can't reach A, calls the operator too, and is promoted next.
    let system = builder().with(|system| {
        system.decision = Decision::Operator { reaction_lo_us: 500 * MS, reaction_hi_us: 500 * MS };
        system.fencing.epochs = false;
    });
    let process = Action::ProcessCrash { on: Target::Node(0) };
    let restart = Action::Restart { on: Target::Node(0) };
    let cut = |to| Action::Cut { from: Target::Node(0), to, both_ways: true };
    let observed = system.at(2_000, process).at(2_300, restart).at(2_400, cut(Target::Node(1)));
    let observed = observed.at(2_400, cut(Target::Node(2))).run(6_000);
    let epochs: Vec<u32> = observed.record.masters.keys().copied().collect();
    let in_time_order: Vec<u32> = observed
        .notes
        .iter()
        .filter_map(|(_, _, note)| if let Note::BecameMaster { epoch, .. } = note { Some(*epoch) } else { None })
        .collect();
    assert!(in_time_order.len() > 2, "{in_time_order:?}");
    assert_eq!(in_time_order, epochs, "later masters have newer epochs");
}

#[test]
fn a_wiped_voter_does_not_vote_before_it_knows_the_in_sync_set_again() {
    // A continues alone, and B, whose disk is slow, records that. B is wiped, returns and resyncs. A then crashes with
    // writes that B lacks. C was down the whole time, and doesn't know the in-sync set.
    let system = builder().with(|system| {
        system.replication.mode = ReplicationMode::Sync;
        system.replication.fallback = Fallback::Degrade { after_us: 400 * MS };
    });
    let slow = |permille| Action::SlowDisk { on: Target::Node(1), permille };
    let system = system.at(1_000, crash(Target::Node(2))).at(2_000, slow(600_000)).at(8_200, slow(1_000));
    let system = system.at(4_500, Action::WipeDisk { on: Target::Node(1) });
    let system = system.at(4_600, Action::Restart { on: Target::Node(1) });
    let cut = Action::Cut { from: Target::Node(0), to: Target::Node(1), both_ways: true };
    let system = system.at(8_000, cut).at(8_200, crash(Target::Node(0)));
    let system = system.at(8_200, Action::Restart { on: Target::Node(2) });
    let system = system.at(14_000, Action::Heal).at(14_000, Action::Restart { on: Target::Node(0) });
    let observed = system.run(20_000);
    let alone = |note: &Note| matches!(note, Note::InSyncSet { set } if set.members == 0b001);
    assert!(observed.first(|_, note| alone(note)).is_some_and(|at| at < 4_500 * MS), "A is alone in its set");
    let copied = |m, note: &Note| m == B && matches!(note, Note::CaughtUp { .. });
    assert!(observed.notes.iter().any(|(at, m, note)| (4_600 * MS..8_000 * MS).contains(at) && copied(*m, note)));
    assert!(observed.writes_done(8_000, 8_200) > 0, "A has acknowledged what B cannot have");
    let masters: Vec<_> = observed.promotions().into_iter().map(|(_, id)| id).collect();
    assert_eq!(masters, [A, A], "only A can become master again");
    assert!(observed.record.lost().is_empty());
}

#[test]
fn a_degraded_master_waits_for_its_standby_again_once_it_is_back() {
    let mut pair = builder().with(|system| {
        (system.standbys, system.replication.fallback) = (1, Fallback::Degrade { after_us: 300 * MS });
    });
    pair.0.clients.mean_gap_us = Some(5 * MS);
    (pair.0.network.between_nodes.lo_us, pair.0.network.between_nodes.hi_us) = (20 * MS, 30 * MS);
    let pair = pair.at(2_000, crash(Target::Node(1))).at(4_000, Action::Restart { on: Target::Node(1) });
    let cut = Action::Cut { from: Target::Node(0), to: Target::Node(1), both_ways: true };
    let observed = pair.at(8_000, cut).at(8_200, crash(Target::Node(0))).at(8_300, Action::Heal).run(12_000);
    let degraded = |on: bool| observed.first(|_, note| matches!(note, Note::Degraded { on: is, .. } if *is == on));
    assert!(degraded(true).is_some_and(|at| at < 4_000 * MS));
    assert!(degraded(false).is_some_and(|at| at < 5_000 * MS), "the fallback ends under constant writes");
    assert_eq!(observed.promotions().len(), 2);
    assert!(observed.record.lost().is_empty(), "no acknowledged write is lost");
}

#[test]
fn a_standby_that_cannot_keep_up_is_not_waited_for() {
    let mut pair = builder().with(|system| {
        (system.standbys, system.replication.fallback) = (1, Fallback::Degrade { after_us: 300 * MS });
    });
    pair.0.clients.mean_gap_us = Some(5 * MS);
    // A sync takes a second, so the standby always gets the entries, but never in time.
    let observed = pair.at(2_000, Action::SlowDisk { on: Target::Node(1), permille: 1_000_000 }).run(9_000);
    assert_eq!(observed.count(|_, note| matches!(note, Note::Degraded { .. })), 1, "no flapping");
}
