//! Worker failures, and what happens to their shards.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, ActionError, Replication, ReplicationMode, Scenario, Scheduled, Target};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::manager::registry::Note as RegistryNote;
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_systems::measure::{Assumption, Invariant};

use super::fixture::{built_in, cluster, m, simulate, without_manager, workers};
use super::schedules::S;

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_dead_workers_shard_moves_when_its_lease_expires_and_the_balancer_follows() {
    for name in ["worker-crash", "worker-crash-zookeeper"] {
        for seed in 1..=5 {
            let observed = simulate(&Scenario { seed, ..built_in(name) });
            observed.assert_no_loss();
            let revoked = observed.registry_note_at(|note| matches!(note, RegistryNote::Revoked { worker: 0, .. }));
            let assigned = observed
                .registry_note_at(|note| matches!(note, RegistryNote::Assigned { shard: 0, worker: 1, token: 2.. }));
            observed.holds(
                revoked.is_some_and(|at| (13..22).contains(&(at.us() / S))),
                "the lease is revoked only when it expires",
            );
            observed.holds(assigned.is_some() && assigned == revoked, "the shard is assigned to B in the same step");
            let routed = observed.notes().any(|(at, _, shard, note)| {
                shard == 0 && Some(at) > assigned && matches!(note, Note::Routed { to, epoch: 2.. } if to == m(1))
            });
            observed.holds(routed, "the balancer routes to B");
            observed.holds(observed.acknowledged(0, 24, 34).iter().all(|owner| *owner == m(1)), "B serves");
            observed.holds(!observed.acknowledged(1, 16, 30).is_empty(), "the other shards are served all along");
        }
    }
}

#[test]
fn a_returning_worker_gets_its_share_by_handover() {
    let observed = simulate(&built_in("worker-crash"));
    let handed_over = observed.registry_note_at(|note| matches!(note, RegistryNote::HandedOver { to: 0, .. }));
    observed
        .holds(handed_over.is_some_and(|at| at.us() > 35 * S), "the owner hands the shard over once A has caught up");
    observed.holds(!observed.acknowledged(0, 50, 60).is_empty(), "writes succeed after the handover");
}

#[test]
fn a_long_lease_lengthens_the_outage_and_a_short_one_causes_false_failovers() {
    let longest = |name: &str| simulate(&built_in(name)).metrics().probes.longest_outage_us.unwrap_or(0);
    let (short, long) = (longest("worker-crash"), longest("lease-too-long"));
    assert!(short < 14 * S && long > 25 * S, "{short} {long}");
    let short_lease = simulate(&built_in("lease-too-short"));
    short_lease.assert_no_loss();
    short_lease.holds(!short_lease.recorder.failovers().is_empty(), "a short lease causes a false failover");
    let mut scenario = built_in("lease-too-short");
    // The keep-alive interval must also allow for a member that answers slowly.
    workers(&mut scenario).lease.ttl_us = 30 * S;
    workers(&mut scenario).lease.keep_alive_us = 6 * S;
    let long_lease = simulate(&scenario);
    long_lease.holds(long_lease.recorder.failovers().is_empty(), "a long lease causes no failover");
}

#[test]
fn fencing_tokens_stop_an_expired_owner() {
    for seed in 1..=5 {
        let observed = simulate(&Scenario { seed, ..built_in("expired-lease") });
        observed.assert_no_loss();
        observed.holds(observed.metrics().stale_holders > 0, "A acts on an expired lease");
        observed.holds(observed.metrics().writes.by_stale_holders == 0, "no write of the stale owner is acknowledged");
    }
}

#[test]
fn without_tokens_an_expired_owner_acknowledges_writes_that_are_later_discarded() {
    let observed = simulate(&built_in("expired-lease-no-token"));
    let writes = observed.metrics().writes;
    observed.holds(
        writes.by_stale_holders > 0 && writes.lost + writes.conflicting > 0,
        "the stale owner's writes are discarded",
    );
    let mut scenario = built_in("expired-lease-no-token");
    workers(&mut scenario).lease.checked = true;
    let observed = simulate(&scenario);
    observed.holds(observed.metrics().writes.by_stale_holders == 0, "an owner that checks its lease stops in time");
}

#[test]
fn a_drained_worker_leaves_without_a_failover_and_a_spare_gets_its_share() {
    for seed in 1..=5 {
        let observed = simulate(&Scenario { seed, ..built_in("drain-and-join") });
        observed.assert_no_loss();
        let drained = observed.registry_note_at(|note| matches!(note, RegistryNote::Drained { worker: 0 }));
        observed.holds(drained.is_some_and(|at| at.us() < 40 * S), "A is empty before it leaves");
        let shards = observed.count(|note| matches!(note, Note::Registry(RegistryNote::HandedOver { to: 3, .. })));
        observed.holds(shards == 1, "D gets one of three");
        observed.holds(observed.recorder.failovers().iter().all(|failover| failover.planned), "no unplanned failover");
    }
}

#[test]
fn a_process_that_restarts_quickly_registers_again_before_its_lease_expires() {
    let mut scenario = built_in("worker-crash");
    let on = Target::Node(0);
    scenario.faults.scheduled =
        vec![Scheduled::at(10 * S, Action::ProcessCrash { on }), Scheduled::at(11 * S, Action::Restart { on })];
    let observed = simulate(&scenario);
    observed.assert_no_loss();
    let expired = observed.registry_note_at(|note| matches!(note, RegistryNote::Expired { worker: 0, lease: 1, .. }));
    let assigned = observed.registry_note_at(|note| matches!(note, RegistryNote::Assigned { .. }));
    let registered =
        observed.registry_note_at(|note| matches!(note, RegistryNote::Registered { worker: 0, lease: 2.., .. }));
    observed.holds(registered.is_some_and(|at| at.us() < 16 * S), "a restarted process gets a new lease");
    observed
        .holds(registered < expired && expired < assigned, "its shard is reassigned only when the old one has expired");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_retried_write_is_applied_once_with_idempotence_keys() {
    let mut repeated = (0, 0);
    for seed in 1..=6 {
        let mut scenario = Scenario { seed, ..built_in("worker-crash") };
        scenario.clients.mean_gap_us = Some(100_000);
        scenario.clients.attempts = 6;
        scenario.faults.scheduled[0].action = Action::ProcessCrash { on: Target::Node(0) };
        cluster(&mut scenario).idempotence = false;
        repeated.0 += simulate(&scenario).metrics().writes.repeated;
        cluster(&mut scenario).idempotence = true;
        repeated.1 += simulate(&scenario).metrics().writes.repeated;
    }
    assert!(repeated.0 > 0 && repeated.1 == 0, "applied again without keys, and with keys: {repeated:?}");
}

/// If the only copy is wiped, the shard stays without an owner until the operator accepts the loss.
#[test]
fn an_empty_disk_does_not_count_as_a_copy() {
    let on = Target::Node(0);
    let wipe = [(10, Action::PowerLoss { on }), (12, Action::WipeDisk { on }), (12, Action::Restart { on })];
    let wiped = |copies: u8| {
        let mut scenario = built_in("worker-crash");
        workers(&mut scenario).copies = copies;
        scenario.faults.scheduled = wipe.iter().map(|(at, act)| Scheduled::at(at * S, act.clone())).collect();
        simulate(&scenario)
    };
    let two_copies = wiped(2);
    two_copies.assert_no_loss();
    two_copies.holds(
        two_copies.registry_note_at(|note| matches!(note, RegistryNote::Emptied { worker: 0 })).is_some(),
        "the worker reports its data loss",
    );
    two_copies.holds(
        two_copies.registry_note_at(|note| matches!(note, RegistryNote::Lost { .. })).is_none(),
        "another holder has a complete copy",
    );
    two_copies.holds(!two_copies.acknowledged(0, 25, 60).is_empty(), "the other holder takes over");
    let one_copy = wiped(1);
    one_copy.holds(
        one_copy.registry_note_at(|note| matches!(note, RegistryNote::Lost { shard: 0 })).is_some(),
        "the only copy is gone",
    );
    one_copy.holds(one_copy.acknowledged(0, 12, 60).is_empty(), "the lost shard accepts no writes");
    one_copy.holds(!one_copy.acknowledged(1, 25, 60).is_empty(), "the other shards go on");
}

/// A starting worker replays the registry's history. An early revision in which it held nothing must not make it forget
/// that it has lost data since.
#[test]
fn a_wiped_worker_reports_its_loss_after_replaying_the_registry() {
    let mut scenario = built_in("worker-crash");
    cluster(&mut scenario).cold_start = true;
    let options = workers(&mut scenario);
    (options.count, options.shards) = (4, 2);
    // A owns shard 1, and D has its copy. A's lease expires while D is down.
    let on = Target::Node(3);
    let crash = Action::MachineCrash { on: Target::Node(0) };
    let plan = [(10, crash), (19, Action::WipeDisk { on }), (21, Action::Restart { on })];
    scenario.faults.scheduled = plan.iter().map(|(at, act)| Scheduled::at(at * S, act.clone())).collect();
    let observed = simulate(&scenario);
    observed.assert_no_loss();
    observed.holds(
        observed.registry_note_at(|note| matches!(note, RegistryNote::Emptied { worker: 3 })).is_some(),
        "the worker reports its data loss",
    );
}

/// The last complete copy of a shard is wiped, and the operator accepts the loss at 30 s.
fn with_accepted_loss(manager: &str, copies: u8) -> Scenario {
    let mut scenario = built_in(manager);
    workers(&mut scenario).copies = copies;
    let on = Target::Node(0);
    let mut plan = vec![(10, Action::PowerLoss { on }), (12, Action::WipeDisk { on }), (12, Action::Restart { on })];
    if copies > 1 {
        // The other holder is down for a while, and is out of sync when it returns.
        plan.insert(0, (2, Action::MachineCrash { on: Target::Node(1) }));
        plan.push((14, Action::Restart { on: Target::Node(1) }));
        workers(&mut scenario).lease.ttl_us = 4 * S;
    }
    plan.push((30, Action::AcceptLoss { shard: 0 }));
    scenario.faults.scheduled = plan.into_iter().map(|(at, action)| Scheduled::at(at * S, action)).collect();
    scenario.clients.mean_gap_us = Some(100_000);
    scenario
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_lost_shard_serves_again_only_after_the_operator_accepts_the_loss() {
    for (manager, copies) in [("worker-crash", 1), ("worker-crash-zookeeper", 1), ("worker-crash", 2)] {
        for seed in 1..=4 {
            let observed = simulate(&Scenario { seed, ..with_accepted_loss(manager, copies) });
            observed.holds(
                observed.registry_note_at(|note| matches!(note, RegistryNote::Lost { shard: 0 })).is_some(),
                "no complete copy is left",
            );
            observed.holds(observed.acknowledged(0, 13, 30).is_empty(), "the shard is down until the operator decides");
            let accepted =
                observed.registry_note_at(|note| matches!(note, RegistryNote::LossAccepted { shard: 0, .. }));
            observed.holds(accepted.is_some_and(|at| (30..33).contains(&(at.us() / S))), "the operator decides");
            observed.holds(!observed.acknowledged(0, 35, 60).is_empty(), "the shard serves again");
            observed.holds(observed.metrics().writes.lost > 0, "acknowledged writes are lost");
            observed.holds(observed.metrics().split_brains == 0, "no split brain");
        }
    }
}

#[test]
fn accepting_a_loss_violates_the_durability_invariant() {
    let scenario = with_accepted_loss("worker-crash", 1);
    let mut player = Player::new(scenario.clone());
    player.seek(SimTime::from_us(29 * S));
    assert_eq!(player.violation(), None, "a shard that is down has lost nothing yet");
    player.seek(SimTime::from_us(scenario.until_us));
    let violation = player.violation().expect("acknowledged writes are gone");
    assert!(matches!(violation.invariant, Invariant::NothingLost { writes: 1.. }), "{violation:?}");
    assert_eq!(
        violation.because,
        Some(Assumption::NothingGivenUp(0)),
        "the violation is attributed to the accepted loss"
    );
}

#[test]
fn only_the_loss_of_a_shard_without_an_owner_can_be_accepted() {
    let mut player = Player::new(with_accepted_loss("worker-crash", 1));
    player.seek(SimTime::from_us(5 * S));
    assert_eq!(player.act(Action::AcceptLoss { shard: 0 }), Err(ActionError::ShardHasOwner(0)));
    assert_eq!(player.act(Action::AcceptLoss { shard: 3 }), Err(ActionError::NoSuchShard(3)));
    player.seek(SimTime::from_us(29 * S));
    player.act(Action::AcceptLoss { shard: 0 }).expect("the shard has no owner");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn asynchronous_replication_loses_what_only_the_dead_owner_had() {
    let mut lost = 0;
    for seed in 1..=10 {
        let mut scenario = Scenario { seed, ..built_in("worker-crash") };
        scenario.clients.mean_gap_us = Some(50_000);
        workers(&mut scenario).replication = Replication { mode: ReplicationMode::Async, ..Replication::default() };
        // The other holder is unreachable during the owner's last second.
        let cut = Action::Cut { from: Target::Node(0), to: Target::Node(1), both_ways: true };
        scenario.faults.scheduled.insert(0, Scheduled::at(9 * S, cut));
        lost += simulate(&scenario).metrics().writes.lost;
    }
    assert!(lost > 0, "asynchronous replication loses writes");
}

/// A's shard has three asynchronous copies, and B misses A's last seconds. The keep-alives tell the manager that C has
/// more, so C gets the shard although B has the lower index.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_most_advanced_asynchronous_copy_takes_over() {
    let (mut lost, mut by_index) = (0, 0);
    for seed in 1..=20 {
        for manager in ["worker-crash", "worker-crash-zookeeper"] {
            let mut scenario = Scenario { seed, ..built_in(manager) };
            scenario.clients.mean_gap_us = Some(50_000);
            workers(&mut scenario).copies = 3;
            workers(&mut scenario).shards = 1;
            workers(&mut scenario).replication = Replication { mode: ReplicationMode::Async, ..Replication::default() };
            let cut = Action::Cut { from: Target::Node(0), to: Target::Node(1), both_ways: true };
            scenario.faults.scheduled.insert(0, Scheduled::at(6 * S, cut));
            let observed = simulate(&scenario);
            let successor =
                observed.registry_note_at(|note| matches!(note, RegistryNote::Assigned { shard: 0, worker: 2, .. }));
            observed.holds(successor.is_some(), "C has more than B");
            lost += observed.metrics().writes.lost;
            // For comparison, the writes that are lost if B is the only choice.
            scenario.faults.scheduled.insert(0, Scheduled::at(S, Action::Drain { on: Target::Node(2) }));
            workers(&mut scenario).copies = 2;
            by_index += simulate(&scenario).metrics().writes.lost;
        }
    }
    assert!(lost * 10 < by_index, "{lost} writes lost, {by_index} with the other one");
}

#[test]
fn an_owner_steps_down_when_its_lease_expires_on_its_own_clock() {
    let mut scenario = built_in("worker-crash");
    scenario.faults.scheduled = without_manager(0);
    scenario.until_us = 24 * S;
    let observed = simulate(&scenario);
    observed.assert_no_loss();
    let stepped_down = observed.notes().find_map(|(at, machine, _, note)| match note {
        Note::SteppedDown { why: StepDown::LeaseLost, .. } if machine == m(0) => Some(at),
        _ => None,
    });
    let assigned = observed.registry_note_at(|note| matches!(note, RegistryNote::Assigned { shard: 0, worker: 1, .. }));
    observed.holds(
        stepped_down.is_some() && stepped_down < assigned,
        "the owner steps down before the shard is reassigned",
    );
}
