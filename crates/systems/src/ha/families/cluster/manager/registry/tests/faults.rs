//! Tests of clients while the manager has faults, and of which clock expires a lease first.

use ha_lab_sim::{Domain, Fault, MachineId, Rng};
use ha_lab_test_support::sampling::seeds;

use super::harness::{Flavor, Harness, MS, S, config};
use crate::ha::manager::registry::Note;

const BOTH: [Flavor; 2] = [Flavor::Etcd, Flavor::Zookeeper];

fn revoked(note: &Note) -> bool {
    matches!(note, Note::Revoked { .. })
}

fn members(harness: &Harness) -> Vec<MachineId> {
    (0..harness.members).map(|index| harness.member_id(index)).collect()
}

#[test]
fn a_new_leader_restarts_all_lease_timers() {
    for flavor in BOTH {
        let mut harness = Harness::new(flavor, 11);
        harness.run(5 * S);
        let (old, dead) = (harness.leader().expect("there is a leader"), harness.worker(0));
        harness.apply(Fault::MachineCrash(dead));
        harness.run(2_500 * MS);
        harness.apply(Fault::ProcessCrash(old));
        harness.until("a new leader is elected", |harness| harness.leader().is_some_and(|leader| leader != old));
        let elected = harness.world.now();
        harness.until("the dead worker's lease is revoked", |harness| harness.registry().worker(0).is_none());
        let elapsed_us = harness.world.now().since(elected);
        assert!(elapsed_us >= 3 * S, "{flavor:?}: only {elapsed_us} µs after the election");
        let revocations: Vec<_> =
            harness.notes().filter(|(_, _, note)| revoked(note)).map(|(_, _, note)| note).collect();
        assert_eq!(revocations, [Note::Revoked { worker: 0, lease: 1 }], "{flavor:?}: no live worker lost its lease");
    }
}

#[test]
fn without_a_majority_nothing_is_revoked_and_nothing_assigned() {
    for flavor in BOTH {
        let mut harness = Harness::new(flavor, 12);
        harness.run(5 * S);
        // The leader loses its majority, and a worker dies.
        let leader = harness.leader().expect("there is a leader");
        for member in members(&harness).into_iter().filter(|member| *member != leader) {
            harness.apply(Fault::MachineCrash(member));
        }
        harness.apply(Fault::MachineCrash(harness.worker(0)));
        harness.run(30 * S);
        assert_eq!(harness.registry().revision(), 1, "{flavor:?}\n{}", harness.format_events());
        assert_eq!(
            harness.registry().shard(0).and_then(|shard| shard.owner),
            Some(0),
            "the last committed registry is unchanged"
        );
        // The live workers stop by their own clocks, and keep their last registry.
        for worker in [1, 2] {
            let client = harness.client(harness.worker(worker)).expect("the process is running");
            assert_eq!((client.lost, client.registrar.lease_and_expiry()), (1, None), "{flavor:?}");
        }
        let map = harness.client(harness.balancer()).expect("the process is running").registrar.map();
        assert_eq!(map.shard(1).and_then(|shard| shard.owner), Some(1), "{flavor:?}: routes stay as they are");
        for member in members(&harness).into_iter().filter(|member| *member != leader) {
            harness.apply(Fault::Restart(member));
        }
        harness.until("the dead worker's lease is revoked", |harness| harness.registry().worker(0).is_none());
        harness.run(3 * S);
        assert_eq!(harness.registry().workers().count(), 2, "{flavor:?}: the live workers have registered again");
    }
}

#[test]
fn a_leader_in_the_minority_revokes_nothing() {
    for flavor in BOTH {
        let mut harness = Harness::new(flavor, 13);
        harness.run(5 * S);
        let leader = harness.leader().expect("there is a leader");
        harness.cut_off(&[leader]);
        harness.run(20 * S);
        let minority = harness.member(leader).expect("the process is running").registry();
        assert_eq!(minority.revision(), 1, "{flavor:?}");
        let abandoned = harness.when(|note| matches!(note, Note::LeaseLost { told: false, .. }));
        assert!(
            harness.when(revoked).is_none_or(|at| abandoned.is_some_and(|abandoned| abandoned < at)),
            "{flavor:?}: only a lease that its worker has abandoned expires\n{}",
            harness.format_events()
        );
        assert!(harness.leader().is_some_and(|newer| newer != leader), "{flavor:?}");
    }
}

#[test]
fn a_client_switches_member_after_a_machine_or_process_crash() {
    for flavor in BOTH {
        for process_only in [true, false] {
            let mut harness = Harness::new(flavor, 14);
            harness.run(5 * S);
            let worker = harness.worker(0);
            let member = harness.client(worker).expect("the process is running").registrar.member();
            harness.apply(if process_only { Fault::ProcessCrash(member) } else { Fault::MachineCrash(member) });
            harness.run(15 * S);
            let client = harness.client(worker).expect("the process is running");
            assert_ne!(client.registrar.member(), member, "{flavor:?}");
            assert!(
                client.registrar.lease_and_expiry().is_some(),
                "{flavor:?}, process crash: {process_only}\n{}",
                harness.format_events()
            );
            let moved = |note: &Note| matches!(note, Note::SessionMoved { .. });
            assert!(harness.when(moved).is_some(), "{flavor:?}, process crash: {process_only}");
            assert!(!process_only || client.lost == 0, "{flavor:?}: the client switched before its lease expired");
        }
    }
}

#[test]
fn a_partitioned_worker_learns_that_its_lease_is_gone_and_registers_again() {
    for flavor in BOTH {
        let mut harness = Harness::new(flavor, 15);
        harness.run(5 * S);
        let worker = harness.worker(0);
        harness.cut_off(&[worker]);
        harness.until("the lease is revoked", |harness| harness.registry().worker(0).is_none());
        let client = harness.client(worker).expect("the process is running");
        assert_eq!(
            (client.lost, client.registrar.lease_and_expiry()),
            (1, None),
            "{flavor:?}: the lease expires on the worker's clock first"
        );
        harness.run(3 * S);
        harness.apply(Fault::Heal);
        harness.until("the worker has registered again", |harness| {
            harness.client(harness.worker(0)).is_some_and(|c| c.registrar.lease_and_expiry().is_some())
        });
        assert_eq!(
            harness.client(worker).map(|client| client.lost),
            Some(if flavor == Flavor::Zookeeper { 2 } else { 1 }),
            "{flavor:?}: a lease is lost once, whereas a session is first suspended and then reported as expired"
        );
    }
}

#[test]
fn a_worker_that_does_not_check_its_lease_continues_until_notified() {
    for flavor in BOTH {
        let mut unchecked = config(flavor, 3, 0, 3);
        if let crate::ha::config::SystemKind::Cluster(cluster) = &mut unchecked.system {
            cluster.workers.lease.checked = false;
        }
        let mut harness = Harness::of(unchecked, 16, (MS, 5 * MS));
        harness.run(5 * S);
        let worker = harness.worker(0);
        harness.cut_off(&[worker]);
        harness.until("the shard is reassigned", |harness| {
            harness.registry().shard(0).is_some_and(|shard| shard.token > 1)
        });
        let client = harness.client(worker).expect("the process is running");
        assert!(client.registrar.lease_and_expiry().is_some(), "{flavor:?}: two workers act as owner");
        harness.apply(Fault::Heal);
        harness.run(15 * S);
        assert_eq!(harness.client(worker).map(|client| client.lost), Some(1), "{flavor:?}");
        assert!(harness.when(|note| matches!(note, Note::LeaseLost { told: true, .. })).is_some());
    }
}

/// A member that is unaware of being partitioned has an older registry than a client that comes from another member.
#[test]
fn a_member_refuses_a_client_that_has_seen_a_newer_revision() {
    let mut harness = Harness::of(config(Flavor::Zookeeper, 3, 0, 5), 17, (MS, 5 * MS));
    harness.run(2 * S);
    let (worker, leader) = (harness.worker(1), harness.leader().expect("there is a leader"));
    let first = harness.client(worker).expect("the process is running").registrar.member();
    // The member that the client tries next is partitioned, but hasn't noticed yet.
    let at = members(&harness).iter().position(|member| *member == first).expect("the machine is a member");
    let next = harness.member_id((at + 1) % 5);
    assert!(next != leader && first != leader, "another seed is needed");
    harness.apply(Fault::Cut(leader, next));
    harness.apply(Fault::Cut(next, leader));
    let command = crate::ha::message::Command::Drain(harness.worker(2));
    harness.apply(Fault::Command(worker, command));
    harness.run(100 * MS);
    assert_eq!(harness.client(worker).map(|client| client.registrar.map().revision()), Some(2));
    harness.apply(Fault::ProcessCrash(first));
    harness.run(500 * MS);
    let refused = harness.notes().find(|(_, _, note)| matches!(note, Note::TooNew { .. }));
    let expected = Note::TooNew { client: worker, seen: 2, mine: 1 };
    assert_eq!(refused.map(|(_, by, note)| (by, note)), Some((next, expected)), "{}", harness.format_events());
    let client = harness.client(worker).expect("the process is running");
    assert!(client.registrar.member() != next && client.registrar.map().revision() == 2);
}

/// Under arbitrary delays, partitions and leader crashes, a worker stops before its shards can be reassigned, provided
/// that clocks run at the same rate.
#[test]
fn with_etcd_a_holder_stops_before_its_lease_is_revoked() {
    let (mut expired, mut renewed) = (0, 0);
    for seed in seeds(60) {
        let rng = &mut Rng::keyed(seed, Domain::Schedule, 8, 0);
        let slowest = [5 * MS, 50 * MS, 400 * MS][rng.below(3) as usize];
        let mut harness = Harness::of(config(Flavor::Etcd, 3, 0, 3), seed, (MS, slowest));
        let replay = format!("seed {seed}\nreplay: HALAB_SEED={seed} cargo test --lib registry::tests::faults");
        // Remember the newest committed registry, in case its members crash.
        let mut registry = harness.registry();
        for _ in 0..30 {
            let pause_us = rng.between(100 * MS, 2 * S);
            let end = harness.world.now().after(pause_us);
            while harness.world.now() < end {
                harness.run(10 * MS);
                let now_us = harness.world.now().us();
                if let Some(newer) = harness.newest().filter(|newest| newest.revision() > registry.revision()) {
                    registry = newer;
                }
                for worker in 0..3 {
                    let Some(client) = harness.client(harness.worker(worker.into())) else { continue };
                    // All local clocks equal simulated time.
                    let Some((lease, until)) = client.registrar.lease_and_expiry() else { continue };
                    let is_valid = until.us() > now_us;
                    assert!(
                        !is_valid || registry.has_lease(worker, lease),
                        "worker {worker} holds a revoked lease; {replay}"
                    );
                }
            }
            let (worker, member) = (harness.worker(rng.below(3) as usize), harness.member_id(rng.below(3) as usize));
            match rng.below(8) {
                0 => harness.cut_off(&[worker]),
                1 => harness.cut_off(&[member]),
                2 => harness.cut_off(&[worker, member]),
                3 => harness.apply(Fault::MachineCrash(member)),
                4 => harness.apply(Fault::Cut(worker, member)),
                _ => {
                    harness.apply(Fault::Heal);
                    for member in members(&harness) {
                        harness.apply(Fault::Restart(member));
                    }
                }
            }
        }
        expired += harness.notes().filter(|(_, _, note)| matches!(note, Note::Revoked { .. })).count();
        renewed += (0..3)
            .filter_map(|worker| harness.client(harness.worker(worker)))
            .map(|client| client.renewed)
            .sum::<u32>();
    }
    assert!(
        seeds(60).count() == 1 || (expired > 30 && renewed > 1_000),
        "the schedules exercise too little: {expired} {renewed}"
    );
}

/// ZooKeeper members answer pings themselves, so one that is partitioned from its leader keeps answering while the
/// leader expires the session. This is why fencing tokens are needed.
#[test]
fn with_zookeeper_a_session_can_expire_while_its_member_still_answers() {
    let mut slow = config(Flavor::Zookeeper, 3, 0, 3);
    if let crate::ha::config::SystemKind::Cluster(cluster) = &mut slow.system {
        if let crate::ha::manager::Protocol::Zab(zab) = &mut cluster.manager.protocol {
            zab.sync_limit = 40; // 8 s timeout between members, 3 s for a session
        }
        cluster.workers.lease.keep_alive_us = 500 * MS;
    }
    let mut harness = Harness::of(slow, 18, (MS, 5 * MS));
    harness.run(2 * S);
    let leader = harness.leader().expect("there is a leader");
    let attached = |harness: &Harness, worker| {
        harness.client(harness.worker(worker)).expect("the process is running").registrar.member()
    };
    let worker =
        (0..3).find(|worker| attached(&harness, *worker) != leader).expect("a worker is connected to a follower");
    let member = attached(&harness, worker);
    harness.apply(Fault::Cut(leader, member));
    harness.apply(Fault::Cut(member, leader));
    harness.until("the session expires", |harness| harness.registry().worker(worker as u8).is_none());
    let lease = harness.client(harness.worker(worker)).expect("the process is running").registrar.lease_and_expiry();
    assert!(
        lease.is_some_and(|(_, until)| until.us() > harness.world.now().us()),
        "the worker still considers its session valid"
    );
}

/// The leader must revalidate a session first (REVALIDATE).
#[test]
fn a_member_without_a_leader_does_not_renew_a_moved_session() {
    let mut slow = config(Flavor::Zookeeper, 3, 0, 3);
    if let crate::ha::config::SystemKind::Cluster(cluster) = &mut slow.system {
        if let crate::ha::manager::Protocol::Zab(zab) = &mut cluster.manager.protocol {
            zab.sync_limit = 40; // 8 s timeout between members
        }
        cluster.workers.lease.keep_alive_us = 500 * MS;
    }
    let mut harness = Harness::of(slow, 18, (MS, 5 * MS));
    harness.run(2 * S);
    let leader = harness.leader().expect("there is a leader");
    let position = (0..3).find(|position| harness.member_id(*position) == leader).expect("the leader is a member");
    let (crashed, partitioned) = (harness.member_id((position + 1) % 3), harness.member_id((position + 2) % 3));
    let member = |harness: &Harness, worker| {
        harness.client(harness.worker(worker)).expect("the process is running").registrar.member()
    };
    let until = |harness: &Harness, worker| {
        harness.client(harness.worker(worker)).and_then(|client| client.registrar.lease_and_expiry())
    };
    let worker = (0..3).find(|worker| member(&harness, *worker) == crashed).expect("each member has a worker");
    harness.apply(Fault::Cut(leader, partitioned));
    harness.apply(Fault::Cut(partitioned, leader));
    harness.apply(Fault::MachineCrash(crashed));
    harness.until("the worker moves to the partitioned member", |harness| member(harness, worker) == partitioned);
    let lease = until(&harness, worker);
    while member(&harness, worker) == partitioned {
        assert_eq!(until(&harness, worker), lease, "the session is not revalidated");
        harness.run(10 * MS);
    }
}
