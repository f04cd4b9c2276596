//! A whole copy of the data takes its time, and until then a node is there only on paper.

use ha_lab_engine::scenario::{Action, ReplicationMode, Router, Target};
use ha_lab_systems::ha::note::Note;

use super::fixture::{A, B, C, Lab, crash, isolate, lab};
use super::schedules::{MS, S};

const COPY_MS: u64 = 4_000;

/// To copy all data takes four seconds.
fn with_much_data() -> Lab {
    lab().with(|system| system.copy_us = COPY_MS * MS)
}

fn restart(node: u8) -> Action {
    Action::Restart { on: Target::Node(node) }
}

#[test]
fn an_emptied_standby_is_no_help_until_everything_is_copied() {
    let wiped = |lab: Lab| lab.at(2_000, Action::WipeDisk { on: Target::Node(1) }).at(2_500, restart(1));
    // C is gone, too: writes wait for a standby.
    let seen = wiped(with_much_data()).at(2_500, crash(Target::Node(2))).run(12_000);
    let began = seen.first(|id, note| id == B && matches!(note, Note::Copying { from: A, .. })).expect("it is empty");
    let has_all = seen.first(|id, note| id == B && matches!(note, Note::Copied { .. })).expect("it is done");
    assert!((COPY_MS * MS..(COPY_MS + 100) * MS).contains(&(has_all - began)), "{began}, {has_all}");
    assert_eq!(seen.writes_done(3_000, has_all / MS), 0);
    assert!(seen.writes_done(has_all / MS + 500, 12_000) > 20);
    let at_once = wiped(lab()).at(2_500, crash(Target::Node(2))).run(12_000);
    assert!(at_once.writes_done(4_000, 6_000) > 20, "without the option the data are there at once");
    assert_eq!(at_once.count(|_, note| matches!(note, Note::Copying { .. })), 0);
}

/// A is cut off with a site, takes writes that nobody else has, and comes back at 5 s.
fn parted(lab: Lab) -> Lab {
    let lone = lab.with(|system| system.replication.mode = ReplicationMode::Async).router(Router::Discovery);
    lone.at(2_000, isolate(&[Target::Node(0), Target::Site(0)])).at(5_000, Action::Heal)
}

#[test]
fn an_old_master_whose_log_has_parted_begins_anew() {
    let seen = parted(with_much_data()).run(12_000);
    let began = seen.first(|id, note| id == A && matches!(note, Note::Copying { .. })).expect("its log has parted");
    let thrown = seen.first(|id, note| id == A && matches!(note, Note::Rewound { .. })).expect("what it had goes");
    assert!(thrown >= began + COPY_MS * MS, "only when the copy is there: {began}, {thrown}");
    let seen = parted(with_much_data()).at(1_000, crash(Target::Node(2))).at(5_500, restart(2)).run(15_000);
    assert!(
        seen.count(|id, note| id == C && matches!(note, Note::Copying { .. })) == 0,
        "C only lacks the newest entries"
    );
}

#[test]
fn whoever_copies_does_not_take_over() {
    // The new master and the third node die while A copies.
    let both = |lab: Lab| parted(lab).at(7_000, crash(Target::Node(1))).at(7_000, crash(Target::Node(2)));
    for restarted in [false, true] {
        let mut left = both(with_much_data().with(|system| {
            system.decision = ha_lab_engine::scenario::Decision::Alone { canvass_us: 100 * MS };
        }));
        if restarted {
            left = left.at(8_000, Action::ProcessCrash { on: Target::Node(0) }).at(8_500, restart(0));
        }
        let seen = left.clone().run(15_000);
        assert!(seen.masters().iter().all(|(at, _)| *at < 7 * S), "restarted {restarted}: {:?}", seen.masters());
        // Only a human can decide that old data are better than none.
        let by_hand = left.at(12_000, Action::Promote { on: Target::Node(0) }).run(15_000);
        assert_eq!(by_hand.masters().last().map(|(_, id)| *id), Some(A));
    }
}

#[test]
fn a_copy_begins_again_when_its_master_is_lost() {
    let seen = with_much_data()
        .at(2_000, Action::WipeDisk { on: Target::Node(2) })
        .at(2_100, restart(2))
        .at(5_000, crash(Target::Node(0)))
        .at(5_500, restart(0))
        .run(15_000);
    let began: Vec<u64> = seen
        .notes
        .iter()
        .filter(|(_, id, note)| *id == C && matches!(note, Note::Copying { .. }))
        .map(|(at, ..)| *at)
        .collect();
    assert!(began.len() == 2 && began[1] > 5 * S, "{began:?}");
    let has_all = seen.first(|id, note| id == C && matches!(note, Note::Copied { .. })).expect("in the end");
    assert!(has_all >= began[1] + COPY_MS * MS);
}
