//! Switchover and failback.

use ha_lab_engine::scenario::{Action, ActionError, Fencing, Lease, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::note::{FencedBy, Note};

use super::fixture::{A, C, builder, crash};
use super::schedules::{MS, S};

#[test]
fn a_switchover_is_quick_and_loses_nothing() {
    let observed = builder().at(2_000, Action::Switchover { to: Some(Target::Node(2)) }).run(6_000);
    let [(0, A), (took_over, C)] = observed.promotions()[..] else { panic!("{:?}", observed.promotions()) };
    assert!(took_over < 2_200 * MS, "{took_over}");
    assert!(observed.notes.iter().any(|(_, _, n)| matches!(n, Note::Fenced { by: FencedBy::Handover, .. })));
    assert!(observed.record.lost().is_empty());
    assert_eq!(observed.role(A), Some(Role::Standby));
}

#[test]
fn a_switchover_to_a_dead_node_is_aborted() {
    let observed =
        builder().at(2_000, crash(Target::Node(2))).at(3_000, Action::Switchover { to: Some(Target::Node(2)) });
    let observed = observed.run(8_000);
    assert_eq!(observed.promotions().len(), 1);
    assert!(observed.first(|_, note| matches!(note, Note::SwitchoverFailed { to: C })).is_some());
    assert!(observed.writes_done(6_000, 8_000) > 20, "the master goes on");
}

#[test]
fn a_switchover_hands_the_lease_over_instead_of_waiting_for_its_end() {
    let lease = Lease { length_us: 2 * S, drift_ppm: 1_000 };
    let observed =
        builder().with(|system| system.fencing = Fencing { stonith: None, lease: Some(lease), epochs: true });
    let observed = observed.at(3_000, Action::Switchover { to: Some(Target::Node(1)) }).run(6_000);
    assert_eq!(observed.promotions().len(), 2);
    assert!(observed.writes_done(3_500, 4_500) > 5, "half a second later it takes writes");
}

#[test]
fn failback_gives_the_role_back_to_the_preferred_master() {
    let observed = builder().with(|system| system.failback_after_us = Some(S));
    let observed =
        observed.at(2_000, crash(Target::Node(0))).at(5_000, Action::Restart { on: Target::Node(0) }).run(9_000);
    let masters: Vec<MachineId> = observed.promotions().into_iter().map(|(_, id)| id).collect();
    assert!(masters.len() == 3 && masters[2] == A, "{masters:?}");
    assert!(observed.record.lost().is_empty());
}

#[test]
fn failback_works_under_constant_writes() {
    // Some write is always in flight to the preferred master, so it is never completely up to date.
    let mut busy = builder().with(|system| system.failback_after_us = Some(S));
    busy.0.clients.mean_gap_us = Some(5 * MS);
    (busy.0.network.between_nodes.lo_us, busy.0.network.between_nodes.hi_us) = (20 * MS, 30 * MS);
    let observed = busy.at(2_000, crash(Target::Node(0))).at(5_000, Action::Restart { on: Target::Node(0) }).run(9_000);
    assert_eq!(observed.promotions().last().map(|(_, id)| *id), Some(A), "{:?}", observed.promotions());
    assert!(observed.record.lost().is_empty());
}

#[test]
fn a_master_is_not_asked_to_hand_over_to_itself() {
    let asked = builder().at(2_000, Action::Switchover { to: Some(Target::Node(0)) });
    let observed = asked.at(2_100, Action::Promote { on: Target::Node(0) }).run(4_000);
    let skipped: Vec<_> = observed.run.skipped().iter().map(|skipped| skipped.why.clone()).collect();
    assert_eq!(skipped, [ActionError::IsMaster(Target::Node(0)), ActionError::IsMaster(Target::Node(0))]);
    assert_eq!(observed.promotions().len(), 1);
}
