//! A standby that only the operator may promote still votes, but never takes over by itself.

use ha_lab_engine::scenario::{
    Action, Decision, ManagerLease, Replication, ReplicationMode, Router, Sentinels, Setup, Target, parse, to_text,
};
use ha_lab_systems::ha::note::Note;

use super::fixture::{A, B, Builder, C, Observed, builder, crash};
use super::schedules::{MS, S};

/// The last standby, C, is never promoted automatically.
fn with_never_promoted() -> Builder {
    builder().with(|system| system.never_promoted = 1)
}

#[test]
fn it_votes_for_another_standby() {
    let observed = with_never_promoted().at(2_000, crash(Target::Master)).run(6_000);
    assert_eq!(observed.promotions().iter().map(|(_, id)| *id).collect::<Vec<_>>(), [A, B]);
    let voted = |id, note: &Note| id == C && matches!(note, Note::Voted { candidate: B, .. });
    assert!(observed.first(voted).is_some(), "without its vote B would have no majority");
    assert!(observed.record.lost().is_empty());
}

#[test]
fn no_decision_mode_promotes_it() {
    let operator = Decision::Operator { reaction_lo_us: S, reaction_hi_us: S };
    let manager = Decision::Manager(ManagerLease::default());
    for decision in [Decision::Majority, Decision::Alone { canvass_us: 100 * MS }, operator, manager] {
        let mut pair = with_never_promoted().with(|system| {
            (system.standbys, system.decision) = (1, decision.clone());
            system.replication.mode = ReplicationMode::Async;
        });
        pair = pair.at(2_000, crash(Target::Node(0)));
        // The manager has leaders of its own.
        let masters = |observed: &Observed| observed.promotions().iter().filter(|(_, id)| [A, B].contains(id)).count();
        let observed = pair.run_unchecked(30_000);
        assert_eq!(masters(&observed), 1, "{decision:?}");
        assert_eq!(observed.writes_done(12_000, 30_000), 0, "{decision:?}: no eligible standby is left");
        let unrestricted = pair.with(|system| system.never_promoted = 0).run_unchecked(30_000);
        assert_eq!(masters(&unrestricted), 2, "{decision:?}: an eligible standby takes over");
    }
}

#[test]
fn sentinels_take_a_replica_that_may_be_promoted() {
    let successor = |excluded: u8| {
        let mut redis = builder().router(Router::Discovery).with(|system| {
            system.decision = Decision::Sentinels(Sentinels { down_after_us: S, ..Sentinels::default() });
            (system.replication.mode, system.fencing.epochs, system.never_promoted) =
                (ReplicationMode::Async, false, excluded);
        });
        redis = redis.at(12_000, crash(Target::Node(0)));
        redis.run_unchecked(60_000).promotions().last().map(|(_, id)| *id)
    };
    assert_eq!([successor(1), successor(2)], [Some(B), Some(A)]);
}

#[test]
fn the_operator_can_promote_it() {
    let on = Target::Node(2);
    let ordered = with_never_promoted().at(2_000, crash(Target::Node(0))).at(2_000, crash(Target::Node(1)));
    let observed = ordered.at(5_000, Action::Promote { on }).run(9_000);
    assert_eq!(observed.promotions().last().map(|(_, id)| *id), Some(C));
}

#[test]
fn its_acknowledgement_does_not_count() {
    // A write that only C had would be missing on the next master. orchestrator also excludes such replicas from
    // semi-sync.
    let observed = with_never_promoted().at(2_000, crash(Target::Node(1))).run(6_000);
    assert_eq!(observed.writes_done(2_500, 6_000), 0, "one standby has to confirm, and only B counts");
    let unrestricted = builder().at(2_000, crash(Target::Node(1))).run(6_000);
    assert!(unrestricted.writes_done(2_500, 6_000) > 20);
    let mut too_many = with_never_promoted();
    too_many.system().replication =
        Replication { mode: ReplicationMode::SemiSync { standbys: 2 }, ..Replication::default() };
    let problems = too_many.0.validate().unwrap_err().to_string();
    assert!(problems.contains("may be promoted"), "{problems}");
}

#[test]
fn the_option_is_saved() {
    let text = to_text(&with_never_promoted().0);
    let Setup::MasterStandby(read) = parse(&text).unwrap().system else { panic!("{text}") };
    assert_eq!(read.never_promoted, 1);
}
