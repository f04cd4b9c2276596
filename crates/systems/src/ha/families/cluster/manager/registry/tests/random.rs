//! Checks the invariants after each of thousands of random commands: most valid, some delayed, some invalid.

use ha_lab_sim::{Domain, Rng};
use ha_lab_test_support::sampling::seeds;

use crate::ha::entry::InSync;
use crate::ha::manager::registry::{Outcome, Registry, RegistryCommand, UNHEARD};

const COMMANDS: usize = 400;

fn workers(registry: &Registry) -> u8 {
    registry.workers.len() as u8
}

fn random_command(registry: &Registry, rng: &mut Rng) -> RegistryCommand {
    let worker = rng.below(workers(registry).into()) as u8;
    let shard = rng.below(registry.shards().len() as u64) as u8;
    let current = *registry.shard(shard).expect("the shard exists");
    // Some commands are delayed.
    let token = if rng.below(8) == 0 { current.token.saturating_sub(1) } else { current.token };
    match rng.below(16) {
        0 => RegistryCommand::Grant { worker, lost: 0 },
        1 => RegistryCommand::Grant { worker, lost: if rng.below(3) == 0 { rng.word() as u8 } else { 0 } },
        2 => {
            let lease = registry.worker(worker).map_or(1, |current| current.lease);
            RegistryCommand::Revoke { worker, lease: if rng.below(6) == 0 { lease.saturating_sub(1) } else { lease } }
        }
        3 => RegistryCommand::Drain { worker, on: rng.below(3) != 0 },
        13 => {
            let lease = registry.worker(worker).map_or(1, |current| current.lease);
            RegistryCommand::Lapse { worker, lease, heard: rng.word() as u8 }
        }
        15 => {
            let upto = registry.revision() - rng.below(9).min(registry.revision().into()) as u32;
            RegistryCommand::RevokeAll { workers: rng.word() as u8, upto }
        }
        14 => {
            let lost = if rng.below(4) == 0 { rng.word() as u8 } else { 0 };
            RegistryCommand::Resume { worker, lost, reigns: rng.word() as u8 }
        }
        12 => RegistryCommand::AcceptLoss { shard },
        4 => RegistryCommand::Drain { worker, on: false },
        5..=8 => {
            let owner = current.owner.unwrap_or(0);
            let members = if rng.below(8) == 0 { rng.below(256) as u8 } else { current.holders & rng.word() as u8 };
            let members = if rng.below(8) == 0 { members } else { members | 1 << owner };
            let version = current.in_sync.version + rng.below(3) as u32;
            let seen = registry.revision() - rng.below(4).min(registry.revision().into()) as u32;
            RegistryCommand::Record { shard, token, set: InSync { epoch: token, version, members }, seen }
        }
        _ => RegistryCommand::HandOver {
            shard,
            token,
            to: current.successor.filter(|_| rng.below(6) != 0).unwrap_or(worker),
        },
    }
}

/// Returns the invariant that a command violated, if any.
fn violation(before: &Registry, after: &Registry, command: RegistryCommand, outcome: Outcome) -> Option<String> {
    let changed = before != after;
    let violated = |invariant: &str| {
        Some(format!("{invariant}: {command:?} gives {outcome:?}\nbefore {before:?}\nafter {after:?}"))
    };
    if after.revision() != before.revision() + u32::from(changed) || (changed && outcome == Outcome::Refused) {
        return violated("a change increments the revision, and a refusal doesn't");
    }
    let mut settled = after.clone();
    settled.settle(UNHEARD);
    if outcome != Outcome::Refused && settled != *after {
        return violated("placement is idempotent");
    }
    let accepts_loss =
        |shard: usize| matches!(command, RegistryCommand::AcceptLoss { shard: s } if usize::from(s) == shard);
    let grants = matches!(command, RegistryCommand::Grant { .. } | RegistryCommand::Resume { .. });
    let granted = u32::from(grants && outcome != Outcome::Refused);
    if after.next_sequence != before.next_sequence.map(|next| next + granted) {
        return violated("every registration takes one number, and nothing else does");
    }
    for (shard, (old, new)) in before.shards().iter().zip(after.shards()).enumerate() {
        if accepts_loss(shard) && changed && old.owner.is_some() {
            return violated("data loss is not accepted for a shard with an owner");
        }
        let is_alive = |worker: u8| after.worker(worker).is_some();
        let may_own = |worker: u8| is_alive(worker) && new.is_held_by(worker) && new.in_sync.has(worker.into());
        if new.token < old.token || (new.owner.is_some() && new.owner != old.owner && new.token != after.revision()) {
            return violated("tokens grow, and are the revision of the change");
        }
        if let (
            RegistryCommand::Record { token, shard: target, .. }
            | RegistryCommand::HandOver { token, shard: target, .. },
            true,
        ) = (command, changed)
            && usize::from(target) == shard
            && token != old.token
        {
            return violated("an old token changes nothing");
        }
        if let Some(owner) = new.owner {
            // Failsafe mode: an owner without a lease keeps the shards whose replicas hear it.
            let spared =
                old.owner == new.owner && old.token == new.token && (!is_alive(owner) || !before.is_registered(owner));
            if !(may_own(owner) || spared && new.is_held_by(owner) && new.in_sync.has(owner.into())) {
                return violated("an owner is alive and in sync");
            }
            let was_in_sync = (old.in_sync.members | old.eligible) >> owner & 1 == 1;
            if old.owner != new.owner && after.sync && !was_in_sync && !accepts_loss(shard) {
                return violated("a new owner was in sync before");
            }
        } else if (0..workers(after)).any(may_own) {
            return violated("a shard with an eligible replica has an owner");
        }
        let wiped = matches!(command, RegistryCommand::Grant { lost, .. } | RegistryCommand::Resume { lost, .. } if lost >> shard & 1 == 1);
        if new.eligible & (new.in_sync.members | !new.holders) != 0 {
            return violated("an eligible worker holds a replica and is not in the in-sync set");
        }
        if new.in_sync.members & !new.holders != 0 || new.is_lost() && !old.is_lost() && !wiped {
            return violated("some replica has all writes, unless disks are lost");
        }
        if let (RegistryCommand::Grant { worker, .. } | RegistryCommand::Resume { worker, .. }, true) = (command, wiped)
            && (new.in_sync.members | new.eligible) >> worker & 1 == 1
        {
            return violated("a worker that lost its disk is not in sync");
        }
        if let (RegistryCommand::Record { seen, set, .. }, true) = (command, new.in_sync != old.in_sync)
            && (0..workers(after)).any(|worker| set.has(worker.into()) && after.emptied(worker) > seen)
        {
            return violated("a set requested before a disk was lost is refused");
        }
        if let Some(to) = new.successor
            && (!(may_own(to) || !after.sync && new.is_held_by(to) && is_alive(to))
                || new.owner == Some(to)
                || after.is_leaving(to))
        {
            return violated("a successor could take over at once");
        }
        let added = new.holders & !old.holders;
        if (0..8).any(|worker| added >> worker & 1 == 1 && (!is_alive(worker) || after.is_leaving(worker))) {
            return violated("only a live worker that isn't draining gets a new replica");
        }
    }
    None
}

/// Lets the owners carry out the registry's requests until there are no more.
fn converge(registry: &mut Registry) -> bool {
    for _ in 0..200 {
        let before = registry.clone();
        for shard in 0..registry.shards().len() as u8 {
            let current = *registry.shard(shard).expect("the shard exists");
            let Some(owner) = current.owner else { continue };
            let live = registry.workers().fold(0, |bits, (worker, _)| bits | 1 << worker);
            let members = current.holders & live;
            if current.in_sync.members != members || current.in_sync.epoch != current.token {
                let set = InSync {
                    epoch: current.token,
                    version: current.in_sync.version + 1,
                    members: members | 1 << owner,
                };
                registry.apply(RegistryCommand::Record { shard, token: current.token, set, seen: registry.revision() });
            }
            let current = *registry.shard(shard).expect("the shard exists");
            if let Some(to) = current.successor {
                registry.apply(RegistryCommand::HandOver { shard, token: current.token, to });
            }
        }
        if *registry == before {
            return true;
        }
    }
    false
}

fn spread(counts: impl Iterator<Item = usize> + Clone) -> usize {
    counts.clone().max().unwrap_or(0) - counts.min().unwrap_or(0)
}

fn run(seed: u64) -> Result<(usize, usize), String> {
    let rng = &mut Rng::keyed(seed, Domain::Schedule, 7, 0);
    let count = rng.between(1, 8) as u8;
    let spares = rng.below(count.into()) as u8;
    let (shards, copies, sync) = (rng.between(1, 4) as u8, rng.between(1, 3) as u8, rng.below(3) != 0);
    let mut registry = Registry::of(count, spares, shards, copies, sync);
    if rng.below(2) == 0 {
        registry = registry.with_sequences();
    }
    if rng.below(2) == 0 {
        registry = registry.strict();
    }
    if rng.below(4) != 0 {
        registry = registry.started(count - spares);
    }
    let (mut refused, mut owners) = (0, 0);
    for _ in 0..COMMANDS {
        let before = registry.clone();
        let command = random_command(&registry, rng);
        let mut up_to_date = UNHEARD;
        up_to_date.fill_with(|| rng.word() as u8 & rng.word() as u8);
        let outcome = registry.apply_knowing(command, up_to_date);
        refused += usize::from(outcome == Outcome::Refused);
        owners += registry.shards().iter().zip(before.shards()).filter(|(new, old)| new.token != old.token).count();
        if let Some(error) = violation(&before, &registry, command, outcome) {
            return Err(error);
        }
    }
    // Register all workers again, and stop draining.
    for worker in 0..count {
        registry.apply(RegistryCommand::Drain { worker, on: false });
        if registry.worker(worker).is_none() {
            registry.apply(RegistryCommand::Grant { worker, lost: 0 });
        }
    }
    if !converge(&mut registry) {
        return Err(format!("placement does not converge: {registry:?}"));
    }
    let owned = (0..count).map(|worker| registry.owned_by(worker));
    let lost = registry.shards().iter().any(super::super::Shard::is_lost);
    let vacant = registry.shards().iter().any(|shard| shard.owner.is_none() && !shard.is_lost());
    let copied = registry.shards().iter().all(|shard| shard.holders.count_ones() >= registry.copies.into());
    if vacant || (spread(owned) > 1 || !copied) && !lost {
        return Err(format!("shards are not balanced: {registry:?}"));
    }
    // Drain one worker.
    let drained = rng.below(count.into()) as u8;
    registry.apply(RegistryCommand::Drain { worker: drained, on: true });
    if !converge(&mut registry) || (count > 1 && !lost && !registry.is_drained(drained)) {
        return Err(format!("{drained} is not empty: {registry:?}"));
    }
    Ok((refused, owners))
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn random_commands_keep_owners_in_sync_and_tokens_increasing() {
    let (mut refused, mut owners) = (0, 0);
    for seed in seeds(1_500) {
        match run(seed) {
            Ok(seen) => (refused, owners) = (refused + seen.0, owners + seen.1),
            Err(error) => panic!(
                "seed {seed}: {error}\nreplay: HALAB_SEED={seed} cargo test --lib registry::tests::random -- --include-ignored"
            ),
        }
    }
    assert!(refused > 100 && owners > 100, "the schedules exercise too little: {refused} {owners}");
}
