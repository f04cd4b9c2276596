//! A standby that nobody but the operator may promote: it helps others, and does not take over itself.

use ha_lab_engine::scenario::{
    Action, Decision, ManagerLease, Replication, ReplicationMode, Router, Sentinels, Setup, Target, parse, to_text,
};
use ha_lab_systems::ha::note::Note;

use super::fixture::{A, B, C, Lab, Seen, crash, lab};
use super::schedules::{MS, S};

/// Nobody is to promote the last standby, C.
fn with_barred() -> Lab {
    lab().with(|system| system.never_promoted = 1)
}

#[test]
fn it_votes_for_another_one() {
    let seen = with_barred().at(2_000, crash(Target::Master)).run(6_000);
    assert_eq!(seen.masters().iter().map(|(_, id)| *id).collect::<Vec<_>>(), [A, B]);
    let voted = |id, note: &Note| id == C && matches!(note, Note::Voted { candidate: B, .. });
    assert!(seen.first(voted).is_some(), "without its vote B would have no majority");
    assert!(seen.record.lost().is_empty());
}

#[test]
fn whoever_decides_it_is_left_out() {
    let operator = Decision::Operator { reaction_lo_us: S, reaction_hi_us: S };
    let manager = Decision::Manager(ManagerLease::default());
    for decision in [Decision::Majority, Decision::Alone { canvass_us: 100 * MS }, operator, manager] {
        let mut left = with_barred().with(|system| {
            (system.standbys, system.decision) = (1, decision.clone());
            system.replication.mode = ReplicationMode::Async;
        });
        left = left.at(2_000, crash(Target::Node(0)));
        // A manager has leaders of its own.
        let masters = |seen: &Seen| seen.masters().iter().filter(|(_, id)| [A, B].contains(id)).count();
        let seen = left.watch(30_000);
        assert_eq!(masters(&seen), 1, "{decision:?}");
        assert_eq!(seen.writes_done(12_000, 30_000), 0, "{decision:?}: nobody is left who may take over");
        let free = left.with(|system| system.never_promoted = 0).watch(30_000);
        assert_eq!(masters(&free), 2, "{decision:?}: it could have");
    }
}

#[test]
fn sentinels_take_a_replica_that_may_be_promoted() {
    let heir = |never: u8| {
        let mut redis = lab().router(Router::Discovery).with(|system| {
            system.decision = Decision::Sentinels(Sentinels { down_after_us: S, ..Sentinels::default() });
            (system.replication.mode, system.fencing.epochs, system.never_promoted) =
                (ReplicationMode::Async, false, never);
        });
        redis = redis.at(12_000, crash(Target::Node(0)));
        redis.watch(60_000).masters().last().map(|(_, id)| *id)
    };
    assert_eq!([heir(1), heir(2)], [Some(B), Some(A)]);
}

#[test]
fn the_operators_order_counts_more() {
    let on = Target::Node(2);
    let ordered = with_barred().at(2_000, crash(Target::Node(0))).at(2_000, crash(Target::Node(1)));
    let seen = ordered.at(5_000, Action::Promote { on }).run(9_000);
    assert_eq!(seen.masters().last().map(|(_, id)| *id), Some(C));
}

#[test]
fn a_write_does_not_wait_for_its_copy() {
    // What it alone had would be missing on whoever takes over. Orchestrator has such replicas confirm nothing, too.
    let seen = with_barred().at(2_000, crash(Target::Node(1))).run(6_000);
    assert_eq!(seen.writes_done(2_500, 6_000), 0, "one standby has to confirm, and only B counts");
    let free = lab().at(2_000, crash(Target::Node(1))).run(6_000);
    assert!(free.writes_done(2_500, 6_000) > 20);
    let mut too_many = with_barred();
    too_many.system().replication =
        Replication { mode: ReplicationMode::SemiSync { standbys: 2 }, ..Replication::default() };
    let problems = too_many.0.validate().unwrap_err().to_string();
    assert!(problems.contains("may be promoted"), "{problems}");
}

#[test]
fn a_scenario_without_any_does_not_mention_them() {
    assert!(!to_text(&lab().0).contains("never_promoted"), "older releases of the lab read it");
    let text = to_text(&with_barred().0);
    let Setup::MasterStandby(read) = parse(&text).unwrap().system else { panic!("{text}") };
    assert_eq!(read.never_promoted, 1);
}
