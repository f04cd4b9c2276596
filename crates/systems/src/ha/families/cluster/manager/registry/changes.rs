//! Derives trace notes from the difference between the registry before and after a command.

use super::{Note, Registration, Registry, RegistryCommand};

/// Returns the changes that `command` made between two consecutive registries.
pub fn changes(before: &Registry, after: &Registry, command: RegistryCommand) -> Vec<Note> {
    let mut notes = Vec::new();
    for worker in 0..after.workers.len() as u8 {
        let new = after.registrations(worker).find(|new| !before.has_lease(worker, new.lease));
        if let Some(&Registration { lease, sequence, .. }) = new {
            notes.push(Note::Registered { worker, lease, sequence });
            let older = after.worker(worker).filter(|older| older.lease != lease);
            notes.extend(older.map(|older| Note::Queued { worker, behind: older.lease }));
        } else if let Some(old) = before.registrations(worker).find(|old| !after.has_lease(worker, old.lease)) {
            notes.push(Note::Revoked { worker, lease: old.lease });
        }
        if before.emptied(worker) != after.emptied(worker) && after.kafka.is_none() {
            notes.push(Note::Emptied { worker });
        }
        match (before.is_leaving(worker), after.is_leaving(worker)) {
            (false, true) => notes.push(Note::Draining { worker }),
            (true, false) => notes.push(Note::Ready { worker }),
            _ => {}
        }
    }
    for (shard, (old, new)) in (0..).zip(before.shards.iter().zip(&after.shards)) {
        let lost_lease = |worker: &u8| before.is_registered(*worker) && !after.is_registered(*worker);
        if let Some(worker) = new.owner.filter(lost_lease) {
            notes.push(Note::Spared { shard, worker, token: new.token });
        }
        match (old.owner, new.owner) {
            (Some(from), Some(to))
                if from != to && old.token != new.token && matches!(command, RegistryCommand::HandOver { .. }) =>
            {
                notes.push(Note::HandedOver { shard, from, to, token: new.token });
            }
            (_, Some(worker)) if old.token != new.token || old.owner.is_none() => {
                notes.push(Note::Assigned { shard, worker, token: new.token });
            }
            (Some(_), None) => notes.push(Note::Vacant { shard, token: new.token }),
            _ => {}
        }
        if let (RegistryCommand::AcceptLoss { shard: accepted }, Some(worker)) = (command, new.owner)
            && accepted == shard
            && old.owner.is_none()
        {
            notes.push(Note::LossAccepted { shard, worker });
        }
        if let Some(worker) = new.owner.filter(|_| old.owner.is_none())
            && before.failover_key().is_some_and(|key| key.is_forced && key.candidate == Some(worker))
            && !old.in_sync.has(worker.into())
        {
            notes.push(Note::LossAccepted { shard, worker });
        }
        if matches!(command, RegistryCommand::Patroni { .. }) && old.in_sync.members != new.in_sync.members {
            notes.push(Note::Recorded { shard, set: new.in_sync });
        }
        if new.is_lost() && !old.is_lost() {
            notes.push(Note::Lost { shard });
        }
        if let (RegistryCommand::Record { .. }, true) = (command, old.in_sync.version != new.in_sync.version) {
            notes.push(Note::Recorded { shard, set: new.in_sync });
        }
        if old.holders != new.holders {
            notes.push(Note::Placed { shard, holders: new.holders });
        }
        if let (Some(to), true) = (new.successor, old.successor != new.successor) {
            notes.push(Note::Moving { shard, to });
        }
    }
    let drained = |worker: &u8| after.is_drained(*worker) && !before.is_drained(*worker);
    notes.extend((0..after.workers.len() as u8).filter(drained).map(|worker| Note::Drained { worker }));
    notes
}
