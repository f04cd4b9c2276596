//! Manager failures, in clusters and in pairs that use the manager's lease.

use ha_lab_engine::scenario::{
    Action, Decision, LeaseConfig, Manager, ManagerLease, MasterStandby, Scenario, Scheduled, Setup, Target, Zookeeper,
};
use ha_lab_systems::ha::manager::registry::Note as RegistryNote;
use ha_lab_systems::ha::note::{Note, StepDown};

use super::fixture::{built_in, m, simulate, without_manager, workers};
use super::schedules::S;

fn lease(scenario: &mut Scenario) -> &mut ManagerLease {
    match &mut scenario.system {
        Setup::MasterStandby(MasterStandby { decision: Decision::Manager(lease), .. }) => lease,
        other => panic!("{other:?}"),
    }
}

#[test]
fn without_a_manager_no_shard_moves_and_owners_serve_while_their_leases_last() {
    // In failsafe mode, the other holders confirm the owner in place of the manager.
    let observed = simulate(&built_in("manager-down"));
    observed.assert_no_loss();
    for shard in 0..3 {
        observed
            .holds(!observed.acknowledged(shard, 18, 22).is_empty(), "owners serve after their leases have expired");
    }
    let changed = observed.notes().any(|(at, _, _, note)| {
        let is_decision = matches!(note, Note::Registry(RegistryNote::Assigned { .. } | RegistryNote::Revoked { .. }));
        is_decision && (10 * S..35 * S).contains(&at.us())
    });
    observed.holds(!changed, "no shard moves without a majority");
    observed.holds(!observed.acknowledged(0, 55, 60).is_empty(), "writes succeed after the manager recovers");
    // Without failsafe mode, owners stop when their leases expire on their own clocks. That takes a while, because the
    // remaining leader renews leases until it notices that it has no quorum.
    let mut scenario = built_in("manager-down");
    workers(&mut scenario).lease.failsafe = false;
    let strict = simulate(&scenario);
    strict.assert_no_loss();
    strict.holds((0..3).all(|shard| strict.acknowledged(shard, 24, 35).is_empty()), "all owners stop");
    // If owners don't check their leases, they continue until they are told to stop.
    workers(&mut scenario).lease.checked = false;
    let unchecked = simulate(&scenario);
    unchecked.assert_no_loss();
    unchecked.holds(!unchecked.acknowledged(0, 24, 35).is_empty(), "owners that don't check their leases keep serving");
}

#[test]
fn while_members_are_restarted_one_by_one_no_shard_moves() {
    for seed in 1..=5 {
        let observed = simulate(&Scenario { seed, ..built_in("rolling-restart-members") });
        observed.assert_no_loss();
        observed.holds(
            observed.recorder.failovers().is_empty() && observed.recorder.outages().is_empty(),
            "no failover and no outage",
        );
        let leaders = observed
            .notes()
            .filter(|(_, machine, _, note)| machine.index() >= 6 && matches!(note, Note::BecameMaster { .. }));
        observed.holds(leaders.count() >= 2, "the manager's leader changes");
    }
}

#[test]
fn a_leader_crash_revokes_no_lease() {
    for name in ["worker-crash", "worker-crash-zookeeper"] {
        let mut scenario = built_in(name);
        workers(&mut scenario).lease.ttl_us = 15 * S;
        scenario.faults.scheduled = vec![Scheduled::at(10 * S, Action::MachineCrash { on: Target::Leader })];
        let observed = simulate(&scenario);
        observed.assert_no_loss();
        observed.holds(
            observed.registry_note_at(|note| matches!(note, RegistryNote::Revoked { .. })).is_none(),
            "a new leader restarts all lease timers",
        );
        observed.holds(observed.recorder.failovers().is_empty(), "no shard moves");
    }
}

#[test]
fn a_pair_fails_over_by_the_managers_lease() {
    for seed in 1..=5 {
        let observed = simulate(&Scenario { seed, ..built_in("manager-lease") });
        observed.assert_no_loss();
        observed.holds(observed.recorder.failovers().len() == 1, "one failover");
        observed.holds(!observed.acknowledged(0, 30, 60).is_empty(), "writes succeed after the failover");
    }
}

/// A node that registers again goes to the end of the queue, so the longest waiting standby is next.
#[test]
fn among_up_to_date_standbys_the_oldest_registration_is_next() {
    for zookeeper in [true, false] {
        let mut scenario = built_in("manager-lease");
        if zookeeper {
            lease(&mut scenario).ensemble = Manager::Zookeeper(Zookeeper::default());
        }
        let crash = |at: u64, node: u8| Scheduled::at(at * S, Action::MachineCrash { on: Target::Node(node) });
        let restart = Scheduled::at(30 * S, Action::Restart { on: Target::Node(0) });
        scenario.faults.scheduled = vec![crash(10, 0), restart, crash(50, 1)];
        scenario.until_us = 80 * S;
        let observed = simulate(&scenario);
        observed.assert_no_loss();
        let registered = observed.notes().find_map(|(_, _, _, note)| match note {
            Note::Registry(RegistryNote::Registered { worker: 0, sequence, .. }) => Some(sequence),
            _ => None,
        });
        observed.holds(registered == Some(zookeeper.then_some(3)), "the node gets the next sequence number");
        observed.holds(!observed.acknowledged(0, 30, 50).is_empty(), "B is master");
        let successor = observed.acknowledged(0, 70, 80);
        observed.holds(
            !successor.is_empty() && successor.iter().all(|owner| *owner == m(2)),
            "the next standby in line takes over",
        );
    }
}

#[test]
fn a_master_that_loses_the_manager_demotes_itself_before_another_is_promoted() {
    let mut scenario = built_in("manager-lease");
    scenario.faults.scheduled = without_manager(0);
    let observed = simulate(&scenario);
    observed.assert_no_loss();
    let first_note_at = |node: usize, predicate: &dyn Fn(&Note) -> bool| {
        observed
            .notes()
            .find(|(at, machine, _, note)| at.us() > S && *machine == m(node) && predicate(note))
            .map(|(at, ..)| at)
    };
    let stepped_down = first_note_at(0, &|note| matches!(note, Note::SteppedDown { why: StepDown::LeaseLost, .. }));
    let promoted =
        [1, 2].iter().filter_map(|node| first_note_at(*node, &|note| matches!(note, Note::BecameMaster { .. }))).min();
    observed.holds(
        stepped_down.is_some() && promoted.is_some() && stepped_down < promoted,
        "the master steps down before the promotion",
    );
}

/// A pair under a manager's lease in failsafe mode, for two minutes.
fn failsafe(members: u8, faults: Vec<Scheduled>) -> Scenario {
    let mut scenario = built_in("failsafe");
    let lease = lease(&mut scenario);
    (lease.lease, lease.members.0) = (LeaseConfig { failsafe: true, ..LeaseConfig::default() }, members);
    (scenario.until_us, scenario.faults.scheduled) = (120 * S, faults);
    scenario
}

#[test]
fn in_failsafe_mode_a_master_that_reaches_all_standbys_continues_without_the_manager() {
    let observed = simulate(&failsafe(3, without_manager(0)));
    observed.assert_no_loss();
    observed.holds(observed.metrics().probes.outages == 0, "no outage while the replicas reach the master");
    observed.holds(
        observed.registry_note_at(|note| matches!(note, RegistryNote::Spared { worker: 0, .. })).is_some(),
        "the manager keeps the master despite its expired lease",
    );
    // The master reconnects and gets its lease back. It then crashes, and is replaced as usual.
    let mut healed = failsafe(3, without_manager(0));
    healed.faults.scheduled.push(Scheduled::at(40 * S, Action::Heal));
    healed.faults.scheduled.push(Scheduled::at(70 * S, Action::MachineCrash { on: Target::Node(0) }));
    let observed = simulate(&healed);
    observed.assert_no_loss();
    let outages = observed.recorder.outages();
    observed.holds(outages.len() == 1 && outages[0].started.us() >= 70 * S, "only the crash causes an outage");
    observed.holds(!observed.acknowledged(0, 110, 120).is_empty(), "a standby takes over");
}

#[test]
fn in_failsafe_mode_a_crashed_master_is_still_replaced() {
    let mut scenario = failsafe(3, without_manager(0));
    scenario.faults.scheduled.push(Scheduled::at(50 * S, Action::MachineCrash { on: Target::Node(0) }));
    let observed = simulate(&scenario);
    observed.assert_no_loss();
    observed
        .holds(!observed.acknowledged(0, 100, 120).is_empty(), "a standby takes over after the failsafe lease expires");
    observed.holds(observed.metrics().failovers == 1, "one failover");
}

#[test]
fn in_failsafe_mode_a_master_takes_its_own_lease_back_when_the_manager_returns() {
    let down = Scheduled::at(10 * S, Action::ProcessCrash { on: Target::Member(0) });
    let up = Scheduled::at(60 * S, Action::Restart { on: Target::Member(0) });
    let observed = simulate(&failsafe(1, vec![down, up]));
    observed.assert_no_loss();
    observed.holds(observed.metrics().probes.outages == 0, "no outage");
    let promotions = observed.notes().filter(|(_, machine, _, note)| {
        *machine == m(0) && matches!(note, Note::BecameMaster { epoch, .. } if *epoch > 1)
    });
    observed.holds(promotions.count() == 0, "the master keeps its token");
}

#[test]
fn in_a_cluster_failsafe_mode_applies_per_shard() {
    // A loses the manager, but still reaches the other holder of its shard.
    let mut scenario = built_in("worker-crash");
    workers(&mut scenario).lease.failsafe = true;
    (scenario.until_us, scenario.faults.scheduled) = (60 * S, without_manager(0));
    let observed = simulate(&scenario);
    observed.assert_no_loss();
    observed.holds(observed.metrics().probes.outages == 0, "no outage");
    observed.holds(observed.acknowledged(0, 50, 60).iter().all(|owner| *owner == m(0)), "A owns its shard to the end");
}

#[test]
fn a_restarted_owner_with_a_complete_copy_restores_its_shard() {
    // A crashes, and B, which has the other copy, loses its disk before it can take over.
    let mut scenario = built_in("worker-crash");
    (scenario.until_us, scenario.faults.scheduled) = (
        90 * S,
        vec![
            Scheduled::at(10 * S, Action::MachineCrash { on: Target::Node(0) }),
            Scheduled::at(12 * S, Action::WipeDisk { on: Target::Node(1) }),
            Scheduled::at(40 * S, Action::Restart { on: Target::Node(1) }),
            Scheduled::at(50 * S, Action::Restart { on: Target::Node(0) }),
        ],
    );
    let observed = simulate(&scenario);
    observed.assert_no_loss();
    observed.holds(!observed.acknowledged(0, 70, 90).is_empty(), "the shard recovers without the operator");
}

#[test]
fn failsafe_mode_keeps_the_master_only_while_all_standbys_answer() {
    let observed = simulate(&built_in("failsafe"));
    observed.assert_no_loss();
    observed.holds(
        observed.acknowledged(0, 18, 25).iter().any(|owner| *owner == m(0)),
        "the master keeps serving without the manager",
    );
    observed.holds(observed.acknowledged(0, 33, 35).is_empty(), "the master stops when a standby is unreachable");
    observed.holds(!observed.acknowledged(0, 50, 60).is_empty(), "writes succeed after the repair");
    let mut scenario = built_in("failsafe");
    lease(&mut scenario).lease.failsafe = false;
    let strict = simulate(&scenario);
    strict.assert_no_loss();
    strict.holds(strict.acknowledged(0, 18, 35).is_empty(), "without failsafe mode the master steps down");
}
