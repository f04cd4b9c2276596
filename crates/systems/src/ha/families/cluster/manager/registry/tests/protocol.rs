//! Protocol tests of a single registry, one command at a time.

use crate::ha::entry::InSync;
use crate::ha::manager::registry::{Note, Outcome, Registry, RegistryCommand, Revision, UNHEARD, changes};

fn owners(registry: &Registry) -> Vec<Option<u8>> {
    registry.shards().iter().map(|shard| shard.owner).collect()
}

fn apply_ok(registry: &mut Registry, command: RegistryCommand) -> Revision {
    match registry.apply(command) {
        Outcome::Done(revision) => revision,
        Outcome::Refused => panic!("{command:?} is refused in {registry:?}"),
    }
}

/// Records an in-sync set on behalf of the shard's owner.
fn record(registry: &mut Registry, shard: u8, members: u8) -> Outcome {
    let current = *registry.shard(shard).expect("the shard exists");
    let set = InSync { epoch: current.token, version: current.in_sync.version + 1, members };
    registry.apply(RegistryCommand::Record { shard, token: current.token, set, seen: registry.revision() })
}

fn hand_over(registry: &mut Registry, shard: u8) -> Revision {
    let current = *registry.shard(shard).expect("the shard exists");
    let to = current.successor.expect("the shard has a successor");
    apply_ok(registry, RegistryCommand::HandOver { shard, token: current.token, to })
}

#[test]
fn a_warm_cluster_starts_with_its_shards_assigned() {
    let registry = Registry::of(4, 1, 3, 2, true).started(3);
    assert_eq!((registry.revision(), owners(&registry)), (1, vec![Some(0), Some(1), Some(2)]));
    let holders: Vec<_> = registry.shards().iter().map(|shard| shard.holders).collect();
    assert_eq!(holders, [0b011, 0b110, 0b101]);
    assert!(registry.shards().iter().all(|shard| shard.token == 1 && shard.in_sync.members == shard.holders));
    assert!(registry.worker(2).is_some_and(|registration| registration.lease == 1));
    assert_eq!(registry.worker(3), None, "a spare is not registered");
}

#[test]
fn a_cold_cluster_assigns_shards_as_workers_register() {
    let mut registry = Registry::of(3, 0, 3, 2, true);
    assert_eq!(owners(&registry), [None; 3]);
    assert_eq!(apply_ok(&mut registry, RegistryCommand::Grant { worker: 1, lost: 0 }), 1);
    assert_eq!(owners(&registry), [Some(1), Some(1), None], "a shard without a live replica has no owner");
    apply_ok(&mut registry, RegistryCommand::Grant { worker: 2, lost: 0 });
    assert_eq!(owners(&registry), [Some(1), Some(1), Some(2)]);
    let moves: Vec<_> = registry.shards().iter().map(|shard| shard.successor).collect();
    assert_eq!(moves, [None; 3], "two and one is balanced");
}

#[test]
fn an_in_sync_replica_replaces_a_dead_owner_under_a_new_token() {
    let mut registry = Registry::of(3, 0, 3, 2, true).started(3);
    assert_eq!(apply_ok(&mut registry, RegistryCommand::Revoke { worker: 0, lease: 1 }), 2);
    assert_eq!(owners(&registry), [Some(1), Some(1), Some(2)]);
    let shard = registry.shard(0).expect("the shard exists");
    assert_eq!((shard.token, shard.holders), (2, 0b011), "the dead worker keeps its replica, since it may return soon");
}

#[test]
fn an_out_of_sync_replica_never_becomes_owner() {
    let mut registry = Registry::of(3, 0, 1, 2, true).started(3);
    assert_ne!(record(&mut registry, 0, 0b001), Outcome::Refused, "the other holder has fallen behind");
    let before = registry.clone();
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 0, lease: 1 });
    assert_eq!(owners(&registry), [None], "no other replica has all acknowledged writes");
    let notes = changes(&before, &registry, RegistryCommand::Revoke { worker: 0, lease: 1 });
    assert!(notes.contains(&Note::Vacant { shard: 0, token: 1 }), "{notes:?}");
    apply_ok(&mut registry, RegistryCommand::Grant { worker: 2, lost: 0 });
    assert_eq!(owners(&registry), [None]);
    let lease = apply_ok(&mut registry, RegistryCommand::Grant { worker: 0, lost: 0 });
    let shard = registry.shard(0).expect("the shard exists");
    assert_eq!((shard.owner, shard.token), (Some(0), lease), "the shard waited for its in-sync replica");
}

#[test]
fn without_in_sync_sets_a_lagging_replica_may_take_over() {
    let mut registry = Registry::of(3, 0, 1, 2, false).started(3);
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 0, lease: 1 });
    assert_eq!(owners(&registry), [Some(1)], "replication lag doesn't matter");
}

#[test]
fn an_empty_new_replica_takes_over_only_by_handover() {
    let mut registry = Registry::of(2, 0, 1, 1, false).started(2);
    apply_ok(&mut registry, RegistryCommand::Drain { worker: 0, on: true });
    assert_eq!(registry.shard(0).map(|shard| (shard.holders, shard.successor)), Some((0b11, Some(1))));
    let mut after_crash = registry.clone();
    apply_ok(&mut after_crash, RegistryCommand::Revoke { worker: 0, lease: 1 });
    assert_eq!(owners(&after_crash), [None], "the new replica may be empty");
    hand_over(&mut registry, 0);
    assert_eq!(owners(&registry), [Some(1)], "after a handover the new replica has all writes");
    assert!(registry.is_drained(0));
}

#[test]
fn commands_of_a_previous_owner_are_refused() {
    let mut registry = Registry::of(3, 0, 1, 3, true).started(3);
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 0, lease: 1 });
    apply_ok(&mut registry, RegistryCommand::Grant { worker: 0, lost: 0 });
    let before = registry.clone();
    let set = InSync { epoch: 1, version: 9, members: 0b001 };
    assert_eq!(registry.apply(RegistryCommand::Record { shard: 0, token: 1, set, seen: 9 }), Outcome::Refused);
    assert_eq!(registry.apply(RegistryCommand::HandOver { shard: 0, token: 1, to: 0 }), Outcome::Refused);
    assert_eq!(
        apply_ok(&mut registry, RegistryCommand::Revoke { worker: 0, lease: 1 }),
        3,
        "that lease is gone; the new one stays"
    );
    assert_eq!(registry, before);
}

#[test]
fn a_delayed_in_sync_set_is_refused() {
    let mut registry = Registry::of(3, 0, 1, 3, true).started(3);
    record(&mut registry, 0, 0b011);
    let late = InSync { epoch: 1, version: 0, members: 0b111 };
    assert_eq!(registry.apply(RegistryCommand::Record { shard: 0, token: 1, set: late, seen: 9 }), Outcome::Refused);
    for invalid in [0b110, 0b000, 0b1001] {
        assert_eq!(record(&mut registry, 0, invalid), Outcome::Refused, "a set contains the owner, and only replicas");
    }
}

#[test]
fn repeated_commands_change_nothing() {
    let mut registry = Registry::of(3, 0, 1, 3, true).started(3);
    let first = apply_ok(&mut registry, RegistryCommand::Drain { worker: 2, on: true });
    let before = registry.clone();
    assert_eq!(apply_ok(&mut registry, RegistryCommand::Drain { worker: 2, on: true }), first);
    assert_eq!(registry, before);
}

#[test]
fn a_worker_that_registers_again_loses_its_old_tokens() {
    let mut registry = Registry::of(3, 0, 3, 2, true).started(3);
    let lease = apply_ok(&mut registry, RegistryCommand::Grant { worker: 0, lost: 0 });
    let shard = registry.shard(0).expect("the shard exists");
    assert_eq!((shard.owner, shard.token), (Some(0), lease), "the worker with the fewest shards gets it");
}

#[test]
fn a_returning_worker_gets_its_share_by_handover() {
    let mut registry = Registry::of(3, 0, 3, 3, true).started(3);
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 0, lease: 1 });
    for (shard, members) in [(0, 0b110), (1, 0b110), (2, 0b110)] {
        record(&mut registry, shard, members);
    }
    assert_eq!(owners(&registry), [Some(1), Some(1), Some(2)]);
    apply_ok(&mut registry, RegistryCommand::Grant { worker: 0, lost: 0 });
    assert_eq!(registry.shard(0).and_then(|shard| shard.successor), None, "worker 0 has not caught up yet");
    record(&mut registry, 0, 0b111);
    assert_eq!(registry.shard(0).and_then(|shard| shard.successor), Some(0));
    let token = hand_over(&mut registry, 0);
    assert_eq!(owners(&registry), [Some(0), Some(1), Some(2)]);
    assert_eq!(registry.shard(0).map(|shard| shard.token), Some(token));
}

#[test]
fn a_spare_that_joins_is_given_data_first_and_then_a_shard() {
    let mut registry = Registry::of(3, 1, 4, 2, true).started(2);
    assert_eq!(owners(&registry), [Some(0), Some(1), Some(0), Some(1)]);
    apply_ok(&mut registry, RegistryCommand::Grant { worker: 2, lost: 0 });
    let shard = *registry.shard(0).expect("the shard exists");
    assert_eq!((shard.holders, shard.successor), (0b111, None), "one copy at a time");
    assert!(registry.shards()[1..].iter().all(|shard| shard.holders == 0b011));
    record(&mut registry, 0, 0b111);
    assert_eq!(registry.shard(0).and_then(|shard| shard.successor), Some(2));
    hand_over(&mut registry, 0);
    let shard = registry.shard(0).expect("the shard exists");
    assert_eq!((shard.owner, shard.holders.count_ones()), (Some(2), 2), "the surplus replica is removed");
}

#[test]
fn draining_a_worker_keeps_the_replication_factor() {
    let mut registry = Registry::of(3, 0, 1, 2, true).started(3);
    apply_ok(&mut registry, RegistryCommand::Drain { worker: 0, on: true });
    let shard = *registry.shard(0).expect("the shard exists");
    assert_eq!((shard.owner, shard.holders, shard.successor), (Some(0), 0b111, Some(1)));
    hand_over(&mut registry, 0);
    assert!(!registry.is_drained(0), "the new replica is not in sync yet, and the replication factor is two");
    record(&mut registry, 0, 0b111);
    let shard = *registry.shard(0).expect("the shard exists");
    assert_eq!((shard.owner, shard.holders), (Some(1), 0b110));
    assert!(registry.is_drained(0));
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 0, lease: 1 });
    assert_eq!(owners(&registry), [Some(1)], "removing the drained worker affects no shard");
}

#[test]
fn a_draining_worker_keeps_a_shard_that_has_no_other_in_sync_replica() {
    let mut registry = Registry::of(2, 0, 1, 1, true).started(2);
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 1, lease: 1 });
    apply_ok(&mut registry, RegistryCommand::Drain { worker: 0, on: true });
    assert_eq!(owners(&registry), [Some(0)], "there is no successor");
    assert!(!registry.is_drained(0));
    apply_ok(&mut registry, RegistryCommand::Grant { worker: 1, lost: 0 });
    record(&mut registry, 0, 0b11);
    hand_over(&mut registry, 0);
    assert!(registry.is_drained(0));
}

#[test]
fn draining_a_dead_worker_replaces_its_replicas() {
    let mut registry = Registry::of(3, 0, 1, 2, true).started(3);
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 1, lease: 1 });
    record(&mut registry, 0, 0b001);
    assert_eq!(registry.shard(0).map(|shard| shard.holders), Some(0b011), "a short outage copies nothing");
    apply_ok(&mut registry, RegistryCommand::Drain { worker: 1, on: true });
    assert_eq!(registry.shard(0).map(|shard| shard.holders), Some(0b111));
    record(&mut registry, 0, 0b101);
    assert_eq!(registry.shard(0).map(|shard| shard.holders), Some(0b101));
    assert!(registry.is_drained(1));
}

#[test]
fn a_wiped_worker_is_out_of_sync_until_it_is_recorded_again() {
    let mut registry = Registry::of(2, 0, 1, 2, true).started(2);
    let before = registry.clone();
    let command = RegistryCommand::Grant { worker: 1, lost: 0b1 };
    let lease = apply_ok(&mut registry, command);
    assert_eq!(registry.shard(0).map(|shard| shard.in_sync.members), Some(0b01));
    assert!(changes(&before, &registry, command).contains(&Note::Emptied { worker: 1 }));
    // The owner requested this set before it learned of the wiped disk.
    let set = InSync { epoch: 1, version: 7, members: 0b11 };
    assert_eq!(registry.apply(RegistryCommand::Record { shard: 0, token: 1, set, seen: lease - 1 }), Outcome::Refused);
    assert_ne!(registry.apply(RegistryCommand::Record { shard: 0, token: 1, set, seen: lease }), Outcome::Refused);
}

#[test]
fn a_shard_has_no_owner_after_its_last_in_sync_disk_is_lost() {
    let mut registry = Registry::of(2, 0, 2, 2, true).started(2);
    assert_ne!(record(&mut registry, 0, 0b01), Outcome::Refused, "the other holder has fallen behind");
    let before = registry.clone();
    let command = RegistryCommand::Grant { worker: 0, lost: 0b11 };
    apply_ok(&mut registry, command);
    assert_eq!(owners(&registry), [None, Some(1)], "the other shard has an in-sync replica");
    assert!(registry.shards()[0].is_lost());
    let notes = changes(&before, &registry, command);
    assert!(
        notes.contains(&Note::Lost { shard: 0 }) && notes.contains(&Note::Vacant { shard: 0, token: 1 }),
        "{notes:?}"
    );
    apply_ok(&mut registry, RegistryCommand::Grant { worker: 1, lost: 0 });
    assert_eq!(owners(&registry), [None, Some(1)], "an out-of-sync replica doesn't become owner by surviving");
}

#[test]
fn in_strict_mode_the_previous_owner_stays_eligible() {
    for strict in [false, true] {
        let mut registry = Registry::of(2, 0, 1, 2, true).started(2);
        if strict {
            registry = registry.strict();
        }
        apply_ok(&mut registry, RegistryCommand::Revoke { worker: 0, lease: 1 });
        record(&mut registry, 0, 0b10);
        assert_eq!(owners(&registry), [Some(1)], "the new owner continues alone, or waits for a standby");
        apply_ok(&mut registry, RegistryCommand::Grant { worker: 1, lost: 0b1 });
        assert_eq!(registry.shards()[0].is_lost(), !strict);
        apply_ok(&mut registry, RegistryCommand::Grant { worker: 0, lost: 0 });
        assert_eq!(owners(&registry), [strict.then_some(0)], "no data is lost, so no loss has to be accepted");
    }
}

#[test]
fn a_replica_that_misses_acknowledged_writes_is_not_eligible() {
    let mut registry = Registry::of(3, 0, 1, 3, true).strict().started(3);
    record(&mut registry, 0, 0b011);
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 1, lease: 1 });
    let shard = registry.shards()[0];
    assert_eq!((shard.in_sync.members, shard.eligible), (0b001, 0b010), "worker 2 was already out of sync");
    record(&mut registry, 0, 0b101);
    assert_eq!(registry.shards()[0].eligible, 0, "two in-sync replicas can acknowledge writes again");
}

#[test]
fn in_failsafe_mode_an_owner_keeps_shards_whose_replicas_hear_it() {
    let mut registry = Registry::of(3, 0, 3, 2, true).started(3);
    apply_ok(&mut registry, RegistryCommand::HandOver { shard: 2, token: 1, to: 0 });
    let before = registry.clone();
    let lapse = RegistryCommand::Lapse { worker: 0, lease: 1, heard: 0b001 };
    apply_ok(&mut registry, lapse);
    assert_eq!(owners(&registry), [Some(0), Some(1), Some(2)], "shard 2 has a new owner, shard 0 has not");
    let notes = changes(&before, &registry, lapse);
    assert!(notes.contains(&Note::Spared { shard: 0, worker: 0, token: 1 }), "{notes:?}");
    // The worker returns, having been master throughout, so nothing changes for its clients.
    let mut resumed = registry.clone();
    apply_ok(&mut resumed, RegistryCommand::Resume { worker: 0, lost: 0, reigns: 0b001 });
    assert_eq!(resumed.shard(0).map(|shard| (shard.owner, shard.token)), Some((Some(0), 1)));
    // In the other case, the replicas stop hearing it.
    apply_ok(&mut registry, RegistryCommand::Lapse { worker: 0, lease: 0, heard: 0 });
    assert_eq!(owners(&registry), [Some(1), Some(1), Some(2)]);
    apply_ok(&mut registry, RegistryCommand::Resume { worker: 0, lost: 0, reigns: 0b001 });
    assert_eq!(owners(&registry), [Some(1), Some(1), Some(2)], "a shard that was reassigned is not returned");
}

#[test]
fn an_owner_resumes_under_a_new_token_if_its_successor_dies() {
    let mut registry = Registry::of(2, 0, 1, 2, true).started(2);
    apply_ok(&mut registry, RegistryCommand::Drain { worker: 0, on: true });
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 1, lease: 1 });
    assert_eq!(
        registry.apply(RegistryCommand::HandOver { shard: 0, token: 1, to: 1 }),
        Outcome::Refused,
        "the successor is dead"
    );
    let token = apply_ok(&mut registry, RegistryCommand::HandOver { shard: 0, token: 1, to: 0 });
    assert_eq!(registry.shard(0).map(|shard| (shard.owner, shard.token)), Some((Some(0), token)));
    assert_eq!(
        registry.apply(RegistryCommand::HandOver { shard: 0, token: 1, to: 1 }),
        Outcome::Refused,
        "the handover arrived too late"
    );
}

#[test]
fn without_in_sync_sets_the_most_up_to_date_replica_takes_over() {
    // The keep-alives show that worker 2 is ahead of worker 1.
    let up_to_date = [0b100, 0, 0, 0];
    let mut registry = Registry::of(3, 0, 1, 3, false).started(3);
    registry.apply_knowing(RegistryCommand::Revoke { worker: 0, lease: 1 }, up_to_date);
    assert_eq!(owners(&registry), [Some(2)]);
    // With in-sync sets, the reported positions don't matter.
    let mut registry = Registry::of(3, 0, 1, 3, true).started(3);
    registry.apply_knowing(RegistryCommand::Revoke { worker: 0, lease: 1 }, up_to_date);
    assert_eq!(owners(&registry), [Some(1)]);
}

#[test]
fn accepting_data_loss_gives_a_lost_shard_an_owner() {
    let mut registry = Registry::of(3, 0, 1, 2, true).started(3);
    let accept = RegistryCommand::AcceptLoss { shard: 0 };
    assert_eq!(registry.apply(accept), Outcome::Refused, "the shard has an owner");
    record(&mut registry, 0, 0b001);
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 0, lease: 1 });
    apply_ok(&mut registry, RegistryCommand::Grant { worker: 0, lost: 0b1 });
    assert!(registry.shard(0).is_some_and(|shard| shard.is_lost() && shard.owner.is_none()));
    let before = registry.clone();
    let token = match registry.apply_knowing(accept, [0b010, 0, 0, 0]) {
        Outcome::Done(token) => token,
        Outcome::Refused => panic!("the shard has no owner"),
    };
    let shard = *registry.shard(0).expect("the shard exists");
    assert_eq!(
        (shard.owner, shard.token, shard.in_sync.members),
        (Some(1), token, 0b010),
        "the most up-to-date replica is chosen"
    );
    let notes = changes(&before, &registry, accept);
    assert!(notes.contains(&Note::LossAccepted { shard: 0, worker: 1 }), "{notes:?}");
    assert!(notes.contains(&Note::Assigned { shard: 0, worker: 1, token }), "{notes:?}");
}

#[test]
fn accepting_data_loss_without_a_live_replica_starts_an_empty_shard() {
    let mut registry = Registry::of(3, 0, 1, 1, true).started(3);
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 0, lease: 1 });
    assert_eq!(owners(&registry), [None], "the only replica may return");
    apply_ok(&mut registry, RegistryCommand::AcceptLoss { shard: 0 });
    let shard = *registry.shard(0).expect("the shard exists");
    assert_eq!((shard.owner, shard.in_sync.members), (Some(1), 0b010));
    apply_ok(&mut registry, RegistryCommand::Grant { worker: 0, lost: 0 });
    assert_eq!(owners(&registry), [Some(1)], "the returning replica is discarded");
    let mut empty = Registry::of(3, 0, 1, 1, true);
    assert_eq!(empty.heir(0, UNHEARD), None);
    assert_eq!(empty.apply(RegistryCommand::AcceptLoss { shard: 0 }), Outcome::Refused);
}

#[test]
fn sequence_numbers_are_unique_and_a_new_registration_goes_last() {
    let mut registry = Registry::of(3, 0, 1, 3, true).with_sequences().started(3);
    let sequences =
        |registry: &Registry| -> Vec<_> { registry.workers().map(|(_, registration)| registration.sequence).collect() };
    assert_eq!(sequences(&registry), [Some(0), Some(1), Some(2)]);
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 0, lease: 1 });
    assert_eq!(owners(&registry), [Some(1)], "the lowest remaining sequence number wins");
    apply_ok(&mut registry, RegistryCommand::Grant { worker: 0, lost: 0 });
    assert_eq!(
        sequences(&registry),
        [Some(3), Some(1), Some(2)],
        "the znode is deleted with its session, and the counter is not reset"
    );
    // All replicas are in sync again. Worker 0 has the lowest index, but the highest sequence number.
    record(&mut registry, 0, 0b111);
    apply_ok(&mut registry, RegistryCommand::Revoke { worker: 1, lease: 1 });
    assert_eq!(owners(&registry), [Some(2)]);
    // A refused command creates no znode.
    let late = RegistryCommand::Record { shard: 0, token: 1, set: InSync::default(), seen: 0 };
    assert_eq!(registry.apply(late), Outcome::Refused);
    apply_ok(&mut registry, RegistryCommand::Grant { worker: 1, lost: 0 });
    assert_eq!(registry.worker(1).and_then(|registration| registration.sequence), Some(4));
    assert_eq!(
        Registry::of(1, 0, 1, 1, true).started(1).worker(0).and_then(|registration| registration.sequence),
        None,
        "etcd has no sequence numbers"
    );
}
