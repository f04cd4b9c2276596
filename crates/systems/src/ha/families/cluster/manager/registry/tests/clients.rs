//! Tests of leases, watches and commands while the manager is healthy.

use ha_lab_sim::Fault;

use super::harness::{Flavor, Harness, MS, S, config};
use crate::ha::manager::registry::{Note, Revision};
use crate::ha::message::Command;

const BOTH: [Flavor; 2] = [Flavor::Etcd, Flavor::Zookeeper];

#[test]
fn a_healthy_cluster_renews_its_leases_and_changes_nothing() {
    for flavor in BOTH {
        let mut harness = Harness::new(flavor, 1);
        harness.run(20 * S);
        assert_eq!(harness.registry().revision(), 1, "{flavor:?}\n{}", harness.format_events());
        assert_eq!(harness.notes().count(), 0, "{flavor:?}\n{}", harness.format_events());
        for worker in 0..3 {
            let client = harness.client(harness.worker(worker)).expect("the process is running");
            assert!((18..=22).contains(&client.renewed), "{flavor:?}: {}", client.renewed);
            let (lease, until) = client.registrar.lease_and_expiry().expect("the worker has a lease");
            assert!(lease == 1 && until.us() > 21 * S);
        }
        let leader = harness.leader().and_then(|leader| harness.member(leader)).expect("the process is running");
        assert_eq!(leader.claims().collect::<Vec<_>>(), [(0, 1), (1, 1), (2, 1)], "{flavor:?}");
    }
}

#[test]
fn a_silent_worker_loses_its_shards_when_its_lease_expires() {
    for flavor in BOTH {
        let mut harness = Harness::new(flavor, 2);
        harness.run(5 * S);
        harness.apply(Fault::MachineCrash(harness.worker(0)));
        let crashed = harness.world.now();
        harness.until("the shard is reassigned", |harness| {
            harness.registry().shard(0).is_some_and(|shard| shard.token > 1)
        });
        let elapsed_us = harness.world.now().since(crashed);
        assert!((2 * S..4 * S).contains(&elapsed_us), "{flavor:?}: {elapsed_us} µs");
        harness.run(S);
        let notes: Vec<_> = harness.notes().map(|(_, _, note)| note).collect();
        let occurs_once = |expected: &Note| notes.iter().filter(|note| *note == expected).count() == 1;
        assert!(occurs_once(&Note::Revoked { worker: 0, lease: 1 }), "{notes:?}");
        assert!(occurs_once(&Note::Assigned { shard: 0, worker: 1, token: 2 }), "{notes:?}");
        assert!(occurs_once(&Note::WatchFired { revision: 2 }), "the balancer is notified: {notes:?}");
        let expired = notes.iter().find_map(|note| match note {
            Note::Expired { worker: 0, lease: 1, silent_us } => Some(*silent_us),
            _ => None,
        });
        assert!(expired.is_some_and(|silent_us| silent_us >= 3 * S), "{notes:?}");
        for client in [harness.worker(1), harness.worker(2), harness.balancer()] {
            let map = harness.client(client).expect("the process is running").registrar.map();
            assert_eq!(
                map.shard(0).and_then(|shard| shard.owner),
                Some(1),
                "{flavor:?}: all clients have the new registry"
            );
        }
    }
}

#[test]
fn a_restarted_worker_gets_new_tokens_when_its_old_lease_has_expired() {
    for flavor in BOTH {
        let mut harness = Harness::new(flavor, 3);
        harness.run(5 * S);
        harness.apply(Fault::ProcessCrash(harness.worker(0)));
        harness.run(100 * MS);
        harness.apply(Fault::Restart(harness.worker(0)));
        harness.until("the worker has registered again", |harness| {
            harness.client(harness.worker(0)).is_some_and(|c| c.registrar.lease_and_expiry().is_some())
        });
        harness.run(S);
        let registry = harness.registry();
        let leases: Vec<_> = registry.registrations(0).map(|registration| registration.lease).collect();
        assert_eq!(leases, [1, 2], "{flavor:?}: the old lease remains");
        assert_eq!(registry.shard(0).map(|shard| (shard.owner, shard.token)), Some((Some(0), 1)));
        harness.run(3 * S);
        let registry = harness.registry();
        assert_eq!(registry.registrations(0).map(|registration| registration.lease).collect::<Vec<_>>(), [2]);
        assert_eq!(registry.shard(0).map(|shard| (shard.owner, shard.token)), Some((Some(0), 3)), "{flavor:?}");
        assert_eq!(harness.client(harness.worker(0)).map(|client| client.registrar.map().revision()), Some(3));
    }
}

#[test]
fn a_spare_joins_and_leaves_on_command() {
    for flavor in BOTH {
        let mut harness = Harness::of(config(flavor, 4, 1, 3), 4, (MS, 5 * MS));
        harness.run(5 * S);
        let spare = harness.worker(3);
        assert_eq!(harness.registry().worker(3), None);
        harness.apply(Fault::Command(spare, Command::Ready(spare)));
        harness.until("the spare is registered", |harness| harness.registry().worker(3).is_some());
        harness.run(10 * S);
        assert_eq!(
            harness.registry().worker(3).map(|registration| registration.lease),
            Some(2),
            "{flavor:?}: the spare keeps its lease"
        );
        harness.apply(Fault::Command(spare, Command::Recover));
        harness.run(S);
        assert_eq!(
            harness.registry().worker(3),
            None,
            "{flavor:?}: the lease is revoked without waiting for its expiry"
        );
        assert_eq!(harness.when(|note| matches!(note, Note::Expired { .. })), None);
    }
}

#[test]
fn any_member_accepts_a_command() {
    for flavor in BOTH {
        for sender in 0..3 {
            let mut harness = Harness::new(flavor, 5);
            harness.run(S);
            let (sender_id, drained) = (harness.worker(sender), harness.worker(2));
            harness.apply(Fault::Command(sender_id, Command::Drain(drained)));
            harness.run(S);
            assert!(harness.registry().is_leaving(2), "{flavor:?}, sent by worker {sender}");
            let successor = harness.registry().shard(2).and_then(|shard| shard.successor);
            assert_eq!(successor, Some(0), "{flavor:?}: the other replica is the successor");
        }
    }
}

#[test]
fn a_cold_start_begins_with_an_empty_registry() {
    for flavor in BOTH {
        let mut cold = config(flavor, 3, 0, 3);
        cold.cold_start = true;
        let mut harness = Harness::of(cold, 6, (MS, 5 * MS));
        assert_eq!(harness.registry().revision(), 0);
        harness.until("all shards are owned", |harness| {
            harness.registry().shards().iter().all(|shard| shard.owner.is_some())
        });
        harness.run(2 * S);
        assert_eq!(harness.registry().workers().count(), 3, "{flavor:?}");
    }
}

/// With two simultaneous changes, a watch stream shows both, and a one-shot watch only the last.
#[test]
fn a_watch_stream_shows_every_revision_and_a_one_shot_watch_skips_some() {
    let revisions = |flavor| -> Vec<Revision> {
        let mut harness = Harness::of(config(flavor, 3, 0, 3), 7, (10 * MS, 10 * MS));
        harness.run(5 * S);
        for worker in 0..3 {
            let sender_id = harness.worker(worker);
            harness.apply(Fault::Command(sender_id, Command::Drain(sender_id)));
        }
        harness.run(S);
        assert_eq!(harness.registry().revision(), 4);
        harness.client(harness.balancer()).expect("the process is running").revisions.clone()
    };
    assert_eq!(revisions(Flavor::Etcd), [2, 3, 4]);
    let seen = revisions(Flavor::Zookeeper);
    assert!(seen.len() < 3 && seen.last() == Some(&4), "{seen:?}");
}
