//! The direct effect of each command. Its consequences, such as new owners, are computed in `placement`.
//!
//! A command that changes nothing creates no revision, so retries don't wake watchers. An owner's commands carry its
//! fencing token, and those of a previous owner are rejected.

use super::{CommandId, MostUpToDate, Registration, Registry, RegistryCommand, Revision, Shard, UNHEARD, bit};
use crate::ha::entry::InSync;
use crate::ha::products::kafka::controller::stays_in_isr;

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    /// The command is in effect as of this revision, which is unchanged if it had nothing to do. For a `Grant`, this is
    /// the lease ID.
    Done(Revision),
    /// The command was rejected: the sender is no longer the owner, or the request is invalid.
    Refused,
}

impl Registry {
    /// Applies a command and reassigns any shards that it frees.
    pub fn apply(&mut self, command: RegistryCommand) -> Outcome {
        self.apply_knowing(command, UNHEARD)
    }

    /// Like `apply`, given the most up-to-date replicas of each shard.
    pub(crate) fn apply_knowing(&mut self, command: RegistryCommand, up_to_date: MostUpToDate) -> Outcome {
        let mut next = self.clone();
        next.revision = self.revision.checked_add(1).expect("the revision fits in a u32");
        if next.execute(command, up_to_date).is_none() {
            return Outcome::Refused;
        }
        next.settle(up_to_date);
        let newest = std::mem::replace(&mut next.revision, self.revision);
        if next != *self {
            next.revision = newest;
            *self = next;
        }
        Outcome::Done(self.revision)
    }

    /// Like `apply_knowing`, for a command that may be duplicated or delayed. A worker that retries a successful grant
    /// keeps its lease, and a delayed grant doesn't replace a newer lease.
    pub(crate) fn apply_asked(
        &mut self,
        command_id: Option<CommandId>,
        command: RegistryCommand,
        up_to_date: MostUpToDate,
    ) -> Outcome {
        let (RegistryCommand::Grant { worker, .. } | RegistryCommand::Resume { worker, .. }, Some(command_id)) =
            (command, command_id)
        else {
            return self.apply_knowing(command, up_to_date);
        };
        let position = usize::from(worker);
        let newest = self.registrations(worker).next_back().map(|registration| registration.lease);
        if let Some(lease) = newest.filter(|lease| *lease > command_id.seen) {
            let is_retry = self.granted.get(position) == Some(&Some(command_id));
            return if is_retry { Outcome::Done(lease) } else { Outcome::Refused };
        }
        let outcome = self.apply_knowing(command, up_to_date);
        if outcome != Outcome::Refused {
            self.granted[position] = Some(command_id);
        }
        outcome
    }

    /// Returns `None` if the command must be rejected.
    fn execute(&mut self, command: RegistryCommand, up_to_date: MostUpToDate) -> Option<()> {
        match command {
            RegistryCommand::Grant { worker, lost } => self.grant(worker, lost, 0),
            RegistryCommand::Resume { worker, lost, reigns: still_master } => {
                self.grant(worker, lost, still_master & !lost)
            }
            // The replicas can't be hearing a master that has registered again.
            RegistryCommand::Lapse { worker, lease, .. } if self.is_queued(worker) => {
                self.end_lease(worker, lease);
                Some(())
            }
            RegistryCommand::Lapse { worker, lease, heard } => {
                if self.has_lease(worker, lease) || !self.is_registered(worker) {
                    self.release(worker, heard);
                    self.remove_from_in_sync(worker);
                    *self.workers.get_mut(usize::from(worker))? = None;
                }
                Some(())
            }
            RegistryCommand::Revoke { worker, lease } => {
                self.end_lease(worker, lease);
                Some(())
            }
            RegistryCommand::RevokeAll { workers, upto } => {
                let is_covered = |worker: &u8| {
                    self.worker(*worker).is_some_and(|registration| registration.lease <= upto)
                        && !self.is_queued(*worker)
                };
                let revoked: Vec<u8> =
                    self.indexes().filter(|worker| workers & bit(*worker) != 0 && is_covered(worker)).collect();
                for worker in &revoked {
                    self.release(*worker, 0);
                    self.workers[usize::from(*worker)] = None;
                }
                for worker in revoked {
                    self.remove_from_in_sync(worker);
                }
                Some(())
            }
            RegistryCommand::Record { shard, token, set, seen } => self.record(shard, token, set, seen),
            RegistryCommand::HandOver { shard, token, to } => self.hand_over(shard, token, to),
            RegistryCommand::Drain { worker, on } => {
                self.workers.get(usize::from(worker))?;
                self.leaving = if on { self.leaving | bit(worker) } else { self.leaving & !bit(worker) };
                if let Some(registration) = &mut self.workers[usize::from(worker)] {
                    registration.draining = on;
                }
                Some(())
            }
            RegistryCommand::AcceptLoss { shard } => self.accept_loss(shard, up_to_date),
            RegistryCommand::Tree { .. } => None,
            RegistryCommand::Patroni { token, write } => self.write_key(token, write),
            RegistryCommand::Acquire { shard, token, worker } => self.acquire_shard(shard, token, worker, up_to_date),
            RegistryCommand::Fitness { worker, fit } => {
                self.workers.get(usize::from(worker))?;
                self.unfit = if fit { self.unfit & !bit(worker) } else { self.unfit | bit(worker) };
                if !fit {
                    self.release(worker, 0);
                }
                Some(())
            }
            RegistryCommand::Position { token, index, writes } => {
                self.shard(0).filter(|shard| shard.owner.is_some() && shard.token == token)?;
                (self.position, self.writes) = (index, writes);
                Some(())
            }
        }
    }

    /// Registers a worker as a new incarnation. Unless it has to wait for the old one's lease, the shards that the old one owned
    /// are reassigned under new tokens, except those in `still_master` (a bit set), of which it has been master without
    /// interruption.
    ///
    /// The worker no longer counts as having the shards that its disk lost, whatever was recorded. If no other worker
    /// had all the data, the shard stays without an owner: the manager must not present an empty shard to clients as
    /// complete. Kafka's controller does just that, because it never empties an ISR (`PartitionChangeBuilder.build`).
    fn grant(&mut self, worker: u8, lost: u8, still_master: u8) -> Option<()> {
        if (self.workers.len()..self.max_workers.into()).contains(&worker.into()) {
            let workers = worker + 1;
            self.workers.resize(workers.into(), None);
            self.granted.resize(workers.into(), None);
            self.emptied.resize(workers.into(), 0);
            if self.copies_to_all {
                self.copies = workers;
            }
        }
        self.workers.get(usize::from(worker))?;
        self.unfit &= !bit(worker);
        // A restarted Patroni finds its name in the leader key.
        let kept = if self.patroni.is_some() { !lost } else { 0 };
        let waits = self.queues_leases && self.is_registered(worker);
        let still_master = if waits { u8::MAX } else { still_master };
        self.release(worker, still_master | kept);
        for (number, shard) in (0..).zip(&mut self.shards) {
            if shard.owner == Some(worker) && still_master & bit(number) == 0 {
                shard.token = self.revision;
            }
            let stays_in_sync = self.kafka.is_some() && stays_in_isr(shard.in_sync, worker);
            if lost & bit(number) != 0 && shard.is_held_by(worker) && !stays_in_sync {
                shard.eligible &= !bit(worker);
                if shard.in_sync.has(worker.into()) {
                    let InSync { version, members, .. } = shard.in_sync;
                    shard.in_sync = InSync { version: version + 1, members: members & !bit(worker), ..shard.in_sync };
                }
                self.emptied[usize::from(worker)] = self.revision;
            }
        }
        let sequence = self.take_sequence();
        let registration = Registration { lease: self.revision, draining: self.is_leaving(worker), sequence };
        if waits {
            return self.enqueue(worker, registration);
        }
        self.workers[usize::from(worker)] = Some(registration);
        Some(())
    }

    /// Takes away the worker's ownership of all shards except those in `except` (a bit set).
    pub(super) fn release(&mut self, worker: u8, except: u8) {
        for (number, shard) in (0..).zip(&mut self.shards) {
            if shard.owner == Some(worker) && except & bit(number) == 0 {
                (shard.owner, shard.successor) = (None, None);
            }
        }
    }

    /// Removes a worker that is considered dead from the in-sync sets, unless it is the last member, so that writes
    /// don't wait for it. The owner adds it again once it has caught up.
    pub(super) fn remove_from_in_sync(&mut self, worker: u8) {
        if self.sync && self.patroni.is_none() {
            for index in 0..self.shards.len() {
                let Shard { owner, in_sync, .. } = self.shards[index];
                let others = in_sync.members & !bit(worker);
                if owner != Some(worker) && others != 0 && others != in_sync.members {
                    self.set_in_sync(index, InSync { version: in_sync.version + 1, members: others, ..in_sync });
                }
            }
        }
    }

    /// Accepts data loss, like Elasticsearch's `allocate_stale_primary` and `allocate_empty_primary`, or Kafka's
    /// unclean election. The chosen worker becomes the only in-sync replica. Other replicas that return discard their
    /// extra entries when they follow it.
    fn accept_loss(&mut self, shard: u8, up_to_date: MostUpToDate) -> Option<()> {
        let successor = self.heir(shard, up_to_date)?;
        if self.patroni.is_some() {
            return self.acquire(successor, self.revision);
        }
        let index = usize::from(shard);
        let shard = self.shards.get_mut(index)?;
        let set = InSync { version: shard.in_sync.version + 1, members: bit(successor), ..shard.in_sync };
        *shard = Shard { holders: shard.holders | bit(successor), in_sync: set, eligible: 0, ..*shard };
        if self.is_polled {
            self.make_owner(index, successor);
        }
        Some(())
    }

    /// Returns the worker that would own an ownerless shard if data loss were accepted: the most up-to-date live
    /// replica, or else an empty worker.
    pub fn heir(&self, shard: u8, up_to_date: MostUpToDate) -> Option<u8> {
        let position = usize::from(shard);
        let current = self.shards.get(position).filter(|shard| shard.owner.is_none())?;
        let is_candidate =
            |worker: &u8| self.is_active(*worker) || self.is_registered(*worker) && current.is_held_by(*worker);
        self.indexes().filter(is_candidate).min_by_key(|worker| {
            (!current.is_held_by(*worker), self.election_rank(shard, *worker, up_to_date[position]))
        })
    }

    /// Records an in-sync set. Versions only increase, so a delayed set can't bring back a removed member. A set with a
    /// member that lost a replica after `seen` is rejected too.
    fn record(&mut self, shard: u8, token: Revision, set: InSync, seen: Revision) -> Option<()> {
        let emptied = |worker: usize| set.has(worker) && self.lost_replica(shard, worker as u8) > seen;
        if (0..self.workers.len()).any(emptied) {
            return None;
        }
        let index = usize::from(shard);
        let shard = self.shards.get(index)?;
        let owner = shard.owner.filter(|_| shard.token == token && set.epoch == token)?;
        let is_valid = set.members & bit(owner) != 0 && set.members & !shard.holders == 0;
        let (recorded, version_of) = (shard.in_sync, |set: InSync| (set.epoch, set.version));
        (is_valid && (set == recorded || version_of(set) > version_of(recorded))).then(|| self.set_in_sync(index, set))
    }

    fn hand_over(&mut self, shard: u8, token: Revision, to: u8) -> Option<()> {
        let current = *self.shards.get(usize::from(shard))?;
        let owner = current.owner.filter(|_| current.token == token)?;
        // An owner hands over to itself when the intended successor is no longer eligible.
        if !self.is_registered(to) || owner != to && !self.may_follow(&current, to) {
            return None;
        }
        let (sync, revision) = (self.sync, self.revision);
        let shard = &mut self.shards[usize::from(shard)];
        (shard.owner, shard.token, shard.successor) = (Some(to), revision, None);
        if !sync {
            // No in-sync set is maintained here, but the owner has just confirmed that this worker is caught up.
            shard.in_sync.members |= bit(to);
        }
        Some(())
    }
}
