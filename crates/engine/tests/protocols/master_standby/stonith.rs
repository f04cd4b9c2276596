//! STONITH: nodes fence each other by cutting the power.

use ha_lab_engine::scenario::{Action, Decision, Fencing, ReplicationMode, Router, Stonith, Target};
use ha_lab_sim::{Event, Fault};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::note::Note;

use super::fixture::{A, B, Builder, Observed, builder, isolate};
use super::schedules::{MS, S};

/// A pair that decides alone and uses STONITH. Its link is cut for ten seconds.
fn fence_race(stagger_us: u64, reboot: bool) -> Builder {
    let stonith = Stonith { delay_us: 200 * MS, stagger_us, reboot, ..Stonith::default() };
    let pair = builder().router(Router::Vip).with(|system| {
        system.standbys = 1;
        system.decision = Decision::Alone { canvass_us: 20 * MS };
        system.fencing = Fencing { stonith: Some(stonith), lease: None, epochs: true };
        system.replication.mode = ReplicationMode::Async;
    });
    pair.at(2_000, Action::Cut { from: Target::Node(0), to: Target::Node(1), both_ways: true }).at(12_000, Action::Heal)
}

fn power_cuts(observed: &Observed) -> [usize; 2] {
    [A, B].map(|target| {
        let is_power_cut =
            |event: &Event<Ha>| matches!(event, Event::Fault { fault: Fault::PowerLoss(m), .. } if *m == target);
        observed.events.iter().filter(|(_, event)| is_power_cut(event)).count()
    })
}

#[test]
fn two_partitioned_nodes_fence_each_other() {
    let observed = fence_race(0, false).run(12_000);
    assert_eq!(power_cuts(&observed), [1, 1], "a fence race without a winner");
    assert_eq!(observed.writes_done(3_000, 12_000), 0);
}

#[test]
fn a_fencing_delay_prevents_the_fence_race() {
    let observed = fence_race(600 * MS, false).run(12_000);
    assert_eq!(power_cuts(&observed), [0, 1], "the preferred node fences first and survives");
    assert!(observed.writes_done(3_000, 12_000) > 100);
}

#[test]
fn rebooting_the_fenced_node_causes_a_fence_loop() {
    // The loser reboots, can't reach its peer, and fences it. Leaving the loser off prevents this.
    for stagger_us in [0, 600 * MS] {
        let [of_a, of_b] = power_cuts(&fence_race(stagger_us, true).run(12_000));
        assert!(of_a >= 3 && of_b >= 3, "{of_a} and {of_b}");
    }
}

#[test]
fn the_loser_of_a_fence_race_waits_for_its_peer() {
    // Corosync's `wait_for_all` also prevents the fence loop: a rebooted node waits for its peer before it may fence.
    let waits = |stagger_us| {
        let mut fence_race = fence_race(stagger_us, true);
        fence_race.system().fencing.stonith.as_mut().expect("STONITH is enabled").wait_for_all = true;
        fence_race.run(16_000)
    };
    let winner = waits(600 * MS);
    assert_eq!(power_cuts(&winner), [0, 1]);
    assert!(winner.writes_done(3_000, 12_000) > 100, "the winner serves writes");
    assert_eq!(winner.role(B), Some(Role::Standby));
    let tie = waits(0);
    assert_eq!(power_cuts(&tie), [1, 1], "each node is fenced once");
    assert_eq!(tie.writes_done(3_000, 12_000), 0);
    assert!(tie.count(|_, note| matches!(note, Note::WaitsForAll)) >= 2);
    assert!(tie.writes_done(13_000, 16_000) > 50, "one node takes over after the link is restored");
}

#[test]
fn promotion_waits_for_confirmed_fencing_and_escalates_to_the_operator() {
    let stonith = Stonith { delay_us: 100 * MS, success_ppm: 0, tries: 2, operator_us: 3 * S, ..Stonith::default() };
    let broken =
        builder().with(|system| system.fencing = Fencing { stonith: Some(stonith), lease: None, epochs: true });
    let observed = broken.at(2_000, isolate(&[Target::Node(0), Target::ClientGroup(0)])).run(12_000);
    let failed = observed.count(|_, note| matches!(note, Note::FenceFailed { .. }));
    let called = observed.first(|_, note| matches!(note, Note::OperatorCalled { fencing: true, .. })).expect("called");
    let promoted_at = observed.promotions()[1].0;
    assert!(failed >= 2 && promoted_at > called + 2 * S, "{failed} {called} {promoted_at}");
    assert_eq!(power_cuts(&observed)[0], 1, "the operator powers off the old master");
    assert!(observed.record.conflicts().is_empty());
}

#[test]
fn the_operator_does_not_fence_nodes_that_call_for_help() {
    // After a cold start there is no master, and all three nodes call the operator.
    let stonith = Stonith { delay_us: 100 * MS, reboot: false, ..Stonith::default() };
    let operated = builder().with(|system| {
        system.decision = Decision::Operator { reaction_lo_us: 500 * MS, reaction_hi_us: 500 * MS };
        system.fencing = Fencing { stonith: Some(stonith), lease: None, epochs: true };
        system.cold_start = true;
    });
    let observed = operated.run(5_000);
    assert_eq!(observed.promotions().len(), 1);
    assert_eq!(power_cuts(&observed), [0, 0]);
}
