//! Switchover and failback.

use ha_lab_engine::scenario::{Action, ActionError, Fencing, Lease, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::note::{FencedBy, Note};

use super::fixture::{A, C, crash, lab};
use super::schedules::{MS, S};

#[test]
fn a_switchover_loses_nothing_and_hardly_anybody_notices() {
    let seen = lab().at(2_000, Action::Switchover { to: Some(Target::Node(2)) }).run(6_000);
    let [(0, A), (took_over, C)] = seen.masters()[..] else { panic!("{:?}", seen.masters()) };
    assert!(took_over < 2_200 * MS, "{took_over}");
    assert!(seen.notes.iter().any(|(_, _, n)| matches!(n, Note::Fenced { by: FencedBy::Handover, .. })));
    assert!(seen.record.lost().is_empty());
    assert_eq!(seen.role(A), Some(Role::Standby));
}

#[test]
fn a_switchover_to_the_dead_is_given_up() {
    let seen = lab().at(2_000, crash(Target::Node(2))).at(3_000, Action::Switchover { to: Some(Target::Node(2)) });
    let seen = seen.run(8_000);
    assert_eq!(seen.masters().len(), 1);
    assert!(seen.first(|_, note| matches!(note, Note::SwitchoverFailed { to: C })).is_some());
    assert!(seen.writes_done(6_000, 8_000) > 20, "the master goes on");
}

#[test]
fn a_switchover_hands_the_lease_over_instead_of_waiting_for_its_end() {
    let lease = Lease { length_us: 2 * S, drift_ppm: 1_000 };
    let seen = lab().with(|system| system.fencing = Fencing { stonith: None, lease: Some(lease), epochs: true });
    let seen = seen.at(3_000, Action::Switchover { to: Some(Target::Node(1)) }).run(6_000);
    assert_eq!(seen.masters().len(), 2);
    assert!(seen.writes_done(3_500, 4_500) > 5, "half a second later it takes writes");
}

#[test]
fn failback_gives_the_role_back_to_the_preferred_master() {
    let seen = lab().with(|system| system.failback_after_us = Some(S));
    let seen = seen.at(2_000, crash(Target::Node(0))).at(5_000, Action::Restart { on: Target::Node(0) }).run(9_000);
    let masters: Vec<MachineId> = seen.masters().into_iter().map(|(_, id)| id).collect();
    assert!(masters.len() == 3 && masters[2] == A, "{masters:?}");
    assert!(seen.record.lost().is_empty());
}

#[test]
fn failback_does_not_wait_for_a_silence_among_the_writes() {
    // There is always something on its way to the preferred master, so it never has exactly what the other one has.
    let mut busy = lab().with(|system| system.failback_after_us = Some(S));
    busy.0.clients.mean_gap_us = Some(5 * MS);
    (busy.0.network.between_nodes.lo_us, busy.0.network.between_nodes.hi_us) = (20 * MS, 30 * MS);
    let seen = busy.at(2_000, crash(Target::Node(0))).at(5_000, Action::Restart { on: Target::Node(0) }).run(9_000);
    assert_eq!(seen.masters().last().map(|(_, id)| *id), Some(A), "{:?}", seen.masters());
    assert!(seen.record.lost().is_empty());
}

#[test]
fn a_master_is_not_asked_to_hand_over_to_itself() {
    let asked = lab().at(2_000, Action::Switchover { to: Some(Target::Node(0)) });
    let seen = asked.at(2_100, Action::Promote { on: Target::Node(0) }).run(4_000);
    let skipped: Vec<_> = seen.run.skipped().iter().map(|skipped| skipped.why.clone()).collect();
    assert_eq!(skipped, [ActionError::IsMaster(Target::Node(0)), ActionError::IsMaster(Target::Node(0))]);
    assert_eq!(seen.masters().len(), 1);
}
