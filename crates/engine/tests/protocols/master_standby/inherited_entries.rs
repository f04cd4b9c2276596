//! A new master doesn't serve inherited entries while they can still be lost.

use ha_lab_engine::scenario::{Action, ReplicationMode, Target};
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{Note, Outcome};

use super::fixture::{B, builder, crash};
use super::schedules::{MS, S};

/// B takes over with writes that C lacks, and reaches C only at 6 s. Returns the times at which clients read those
/// writes.
fn reads_of_inherited_writes(mode: ReplicationMode) -> Vec<u64> {
    let cut = |from| Action::Cut { from: Target::Node(from), to: Target::Node(2), both_ways: true };
    let builder =
        builder().with(|system| system.replication.mode = mode).at(1_850, cut(0)).at(2_000, crash(Target::Node(0)));
    // A doesn't get B's acknowledgements.
    let builder = builder.at(1_850, Action::Cut { from: Target::Node(1), to: Target::Node(0), both_ways: false });
    let (promoted, master) = builder.run(4_000).promotions()[1];
    assert_eq!(master, B);
    // B is cut off from C after getting its vote, while it replays its log.
    let observed = builder.at(promoted / MS - 10, cut(1)).at(6_000, Action::Heal).run(9_000);
    assert_eq!(observed.promotions()[1], (promoted, B));
    let safe = observed.notes.iter().rev().find_map(|(at, _, note)| match note {
        Note::Acknowledged { pos, .. } if *at < 1_860 * MS => Some(*pos),
        _ => None,
    });
    let reads = observed.notes.iter().filter(|(at, _, note)| {
        let Note::Finished { kind: OpKind::Read, outcome: Outcome::Done, version, .. } = note else { return false };
        *at > promoted && Some(*version) > safe
    });
    reads.map(|(at, ..)| *at).collect()
}

#[test]
fn reads_of_inherited_writes_wait_until_a_standby_has_them() {
    let safe = reads_of_inherited_writes(ReplicationMode::SemiSync { standbys: 1 });
    assert!(safe.first().is_some_and(|at| *at > 6 * S), "{safe:?}");
    let at_once = reads_of_inherited_writes(ReplicationMode::Async);
    assert!(at_once.first().is_some_and(|at| *at < 4 * S), "an asynchronous master serves them at once: {at_once:?}");
}
