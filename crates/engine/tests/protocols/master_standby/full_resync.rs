//! A full resync takes time, during which the node provides no redundancy.

use ha_lab_engine::scenario::{Action, ReplicationMode, Router, Target};
use ha_lab_systems::ha::note::Note;

use super::fixture::{A, B, Builder, C, builder, crash, isolate};
use super::schedules::{MS, S};

const COPY_MS: u64 = 4_000;

/// A full resync takes four seconds.
fn with_much_data() -> Builder {
    builder().with(|system| system.copy_us = COPY_MS * MS)
}

fn restart(node: u8) -> Action {
    Action::Restart { on: Target::Node(node) }
}

#[test]
fn a_wiped_standby_cannot_acknowledge_until_its_resync_ends() {
    let wiped = |builder: Builder| builder.at(2_000, Action::WipeDisk { on: Target::Node(1) }).at(2_500, restart(1));
    // C is down too, so writes have to wait for B.
    let observed = wiped(with_much_data()).at(2_500, crash(Target::Node(2))).run(12_000);
    let started = observed
        .first(|id, note| id == B && matches!(note, Note::Copying { from: A, .. }))
        .expect("the wiped node starts a resync");
    let finished =
        observed.first(|id, note| id == B && matches!(note, Note::Copied { .. })).expect("the resync finishes");
    assert!((COPY_MS * MS..(COPY_MS + 100) * MS).contains(&(finished - started)), "{started}, {finished}");
    assert_eq!(observed.writes_done(3_000, finished / MS), 0);
    assert!(observed.writes_done(finished / MS + 500, 12_000) > 20);
    let at_once = wiped(builder()).at(2_500, crash(Target::Node(2))).run(12_000);
    assert!(at_once.writes_done(4_000, 6_000) > 20, "without the option a resync takes no time");
    assert_eq!(at_once.count(|_, note| matches!(note, Note::Copying { .. })), 0);
}

/// A is isolated with one client group, accepts writes that no other node gets, and returns at 5 s.
fn diverged(builder: Builder) -> Builder {
    let asynchronous =
        builder.with(|system| system.replication.mode = ReplicationMode::Async).router(Router::Discovery);
    asynchronous.at(2_000, isolate(&[Target::Node(0), Target::ClientGroup(0)])).at(5_000, Action::Heal)
}

#[test]
fn an_old_master_with_a_diverged_log_needs_a_full_resync() {
    let observed = diverged(with_much_data()).run(12_000);
    let started =
        observed.first(|id, note| id == A && matches!(note, Note::Copying { .. })).expect("its log has diverged");
    let rewound = observed
        .first(|id, note| id == A && matches!(note, Note::Rewound { .. }))
        .expect("the diverged entries are discarded");
    assert!(rewound >= started + COPY_MS * MS, "the log is rewound after the resync: {started}, {rewound}");
    let observed = diverged(with_much_data()).at(1_000, crash(Target::Node(2))).at(5_500, restart(2)).run(15_000);
    assert!(
        observed.count(|id, note| id == C && matches!(note, Note::Copying { .. })) == 0,
        "C only lacks the newest entries"
    );
}

#[test]
fn a_node_does_not_take_over_during_its_resync() {
    // The new master and the third node crash during A's resync.
    let both = |builder: Builder| diverged(builder).at(7_000, crash(Target::Node(1))).at(7_000, crash(Target::Node(2)));
    for restarted in [false, true] {
        let mut survivor = both(with_much_data().with(|system| {
            system.decision = ha_lab_engine::scenario::Decision::Alone { canvass_us: 100 * MS };
        }));
        if restarted {
            survivor = survivor.at(8_000, Action::ProcessCrash { on: Target::Node(0) }).at(8_500, restart(0));
        }
        let observed = survivor.clone().run(15_000);
        assert!(
            observed.promotions().iter().all(|(at, _)| *at < 7 * S),
            "restarted {restarted}: {:?}",
            observed.promotions()
        );
        // Only the operator can decide that outdated data is better than none.
        let by_hand = survivor.at(12_000, Action::Promote { on: Target::Node(0) }).run(15_000);
        assert_eq!(by_hand.promotions().last().map(|(_, id)| *id), Some(A));
    }
}

#[test]
fn a_resync_restarts_when_the_master_is_lost() {
    let observed = with_much_data()
        .at(2_000, Action::WipeDisk { on: Target::Node(2) })
        .at(2_100, restart(2))
        .at(5_000, crash(Target::Node(0)))
        .at(5_500, restart(0))
        .run(15_000);
    let started: Vec<u64> = observed
        .notes
        .iter()
        .filter(|(_, id, note)| *id == C && matches!(note, Note::Copying { .. }))
        .map(|(at, ..)| *at)
        .collect();
    assert!(started.len() == 2 && started[1] > 5 * S, "{started:?}");
    let finished =
        observed.first(|id, note| id == C && matches!(note, Note::Copied { .. })).expect("the resync finishes");
    assert!(finished >= started[1] + COPY_MS * MS);
}
