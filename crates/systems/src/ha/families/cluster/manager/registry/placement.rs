//! Shard placement, as a pure function of which workers are alive or draining, and which replicas they hold and have in
//! sync.
//!
//! The rules are applied in this order:
//!
//! 1. **A shard without an owner** goes to the live in-sync replica that owns the fewest shards, with ties broken by
//!    [`Registry::rank`]. A draining worker is chosen only if there is no other. If no in-sync replica is alive, the
//!    shard waits until one returns or an operator accepts the loss, because any other replica would lack acknowledged
//!    writes. The exception is a replica that left the set when nothing more could be acknowledged
//!    ([`Shard::eligible`]), or any replica with unclean election. Without synchronous replication the set only lists
//!    replicas that once had the data, and the new owner may lack the latest writes. The most up-to-date replica,
//!    according to the keep-alives, is then preferred. Kafka instead goes by the order of the assignment.
//!    Candidates that poll aren't chosen: the first in-sync one to ask gets the shard ([`RegistryCommand::Acquire`]).
//!    A new replica becomes owner only through a handover, or once the owner has recorded that it has caught up. In failsafe mode, an
//!    owner whose lease has expired keeps the shards whose other replicas all hear it ([`RegistryCommand::Lapse`]).
//! 2. **Replicas are added** to shards that would have too few without the draining workers. A dead worker keeps its
//!    replicas, so that an outage doesn't copy all data across the network. A worker that is gone for good must be
//!    drained.
//! 3. **Successors are chosen**: a draining owner hands over to an in-sync replica. So does an owner with at least two
//!    more shards than another worker. A move never loses data, because the owner decides when its successor has caught
//!    up.
//! 4. **New replicas rebalance the cluster**, one at a time: when ownership is uneven and no in-sync replica could take
//!    over, and when a worker has joined and holds nothing.
//! 5. **Surplus replicas are removed**, first from draining workers and then from the workers that hold the most, but
//!    only when enough other replicas are in sync. A Patroni member keeps its replica.

#[cfg(doc)]
use super::RegistryCommand;
use super::{MostUpToDate, Registration, Registry, Revision, Shard, UNHEARD, bit};
use crate::ha::entry::InSync;
use crate::ha::wait::Rule;

/// A generous bound on placement rounds. Each round but the last adds or removes a replica.
const ROUNDS: usize = 64;

impl Registry {
    /// Applies the placement rules until nothing changes. Idempotent.
    pub(super) fn settle(&mut self, up_to_date: MostUpToDate) {
        for _ in 0..ROUNDS {
            self.assign(up_to_date);
            let added = self.add_missing();
            self.choose_successors();
            if !(added || self.add_balancing_replica() || self.trim()) {
                return;
            }
        }
        #[cfg(checked)]
        panic!("placement does not converge");
    }

    /// Whether a worker is registered.
    pub(in crate::ha) fn is_registered(&self, worker: u8) -> bool {
        self.worker(worker).is_some()
    }

    /// Whether a worker is registered and not draining.
    pub(in crate::ha) fn is_active(&self, worker: u8) -> bool {
        self.worker(worker).is_some_and(|registration| !registration.draining)
    }

    /// Whether a worker's data allows it to become owner without a handover.
    fn may_own(&self, shard: &Shard, worker: u8) -> bool {
        shard.is_held_by(worker) && self.may_be_chosen(worker) && shard.in_sync.has(worker.into())
    }

    /// Returns the rule that keeps a worker from getting a shard that has no owner. Patroni's agents have their own.
    pub(in crate::ha) fn exclusion(&self, shard: &Shard, worker: u8) -> Option<Rule> {
        if self.patroni.is_some() {
            return None;
        }
        if self.is_registered(worker) && !self.may_be_chosen(worker) {
            return Some(Rule::Barred);
        }
        let is_in_sync = shard.is_held_by(worker) && shard.in_sync.has(worker.into());
        (!is_in_sync && shard.eligible & bit(worker) == 0 && !self.elects_unclean).then_some(Rule::NotInSync)
    }

    /// Whether a worker is alive and the manager may choose it.
    fn may_be_chosen(&self, worker: u8) -> bool {
        self.is_registered(worker) && self.no_failover & bit(worker) == 0 && self.is_fit(worker)
    }

    /// Whether an owner may hand over to a worker. Without in-sync sets, only the owner knows which replicas are caught
    /// up.
    pub(super) fn may_follow(&self, shard: &Shard, worker: u8) -> bool {
        let is_ready = self.is_registered(worker) && !self.is_queued(worker);
        shard.is_held_by(worker) && is_ready && (!self.sync || shard.in_sync.has(worker.into()))
    }

    pub(super) fn indexes(&self) -> impl Iterator<Item = u8> + use<> {
        0..self.workers.len() as u8
    }

    /// Returns how many shards a worker will own once all handovers are complete.
    fn planned(&self, worker: u8) -> usize {
        self.shards.iter().filter(|shard| shard.successor.or(shard.owner) == Some(worker)).count()
    }

    /// Returns the sort key among workers with equal data: not draining first, then fewest shards owned, then the place
    /// in the queue, which is ZooKeeper's sequence number or the revision of etcd's lease, then the index.
    pub(super) fn rank(&self, worker: u8) -> (bool, usize, Option<u32>, u8) {
        let place =
            |registration: &Registration| registration.sequence.or(self.queues_leases.then_some(registration.lease));
        (!self.is_active(worker), self.owned_by(worker), self.worker(worker).and_then(place), worker)
    }

    /// Returns the sort key among the workers that may own a shard. `up_to_date` is the bit set of those with the most data.
    pub(super) fn election_rank(&self, shard: u8, worker: u8, up_to_date: u8) -> impl Ord + use<> {
        let position = self.kafka.map(|controller| (!self.is_active(worker), controller.position(shard, worker)));
        (position, up_to_date & bit(worker) == 0, self.rank(worker))
    }

    fn assign(&mut self, up_to_date: MostUpToDate) {
        if self.patroni.is_some() || self.is_polled {
            return;
        }
        for index in 0..self.shards.len() {
            if let Some(worker) = self.best_candidate(index, up_to_date) {
                self.make_owner(index, worker);
            }
        }
    }

    /// Returns the worker that should own a shard, if it has no owner.
    fn best_candidate(&self, index: usize, all_up_to_date: MostUpToDate) -> Option<u8> {
        let shard = self.shards.get(index).filter(|shard| shard.owner.is_none())?;
        let up_to_date = if self.sync { 0 } else { all_up_to_date[index] };
        let best = self
            .indexes()
            .filter(|worker| self.may_own(shard, *worker))
            .min_by_key(|worker| self.election_rank(index as u8, *worker, up_to_date));
        let eligible = |worker: &u8| shard.eligible & bit(*worker) != 0 && self.may_be_chosen(*worker);
        let best = best.or_else(|| self.indexes().filter(eligible).min_by_key(|worker| self.rank(*worker)));
        let unclean = || self.heir(index as u8, all_up_to_date).filter(|worker| shard.is_held_by(*worker));
        best.or_else(|| self.elects_unclean.then(unclean).flatten())
    }

    /// Whether a shard has no owner only because no candidate's poll has found it free yet.
    pub fn awaits_poll(&self, shard: u8) -> bool {
        self.is_polled && self.best_candidate(shard.into(), UNHEARD).is_some()
    }

    /// Gives a shard to the candidate that asks first. Logs aren't compared. Returns `None` if it is too late or not eligible.
    pub(super) fn acquire_shard(
        &mut self,
        index: u8,
        token: Revision,
        worker: u8,
        up_to_date: MostUpToDate,
    ) -> Option<()> {
        let shard = self.shard(index).filter(|shard| shard.owner.is_none() && shard.token == token)?;
        let is_eligible = self.may_own(shard, worker) && self.is_active(worker)
            || self.best_candidate(index.into(), up_to_date) == Some(worker);
        is_eligible.then(|| self.make_owner(index.into(), worker))
    }

    pub(super) fn make_owner(&mut self, index: usize, worker: u8) {
        let revision = self.revision;
        let shard = &mut self.shards[index];
        let mut set = shard.in_sync;
        if !set.has(worker.into()) {
            set = InSync { version: set.version + 1, members: bit(worker), ..set };
        }
        (shard.owner, shard.token, shard.successor) = (Some(worker), revision, None);
        self.set_in_sync(index, set);
    }

    /// Counts the replicas on workers that aren't draining, dead or alive.
    fn remaining_replicas(&self, shard: &Shard) -> u8 {
        (shard.holders & !self.leaving).count_ones() as u8
    }

    fn add_missing(&mut self) -> bool {
        let mut added = false;
        for index in 0..self.shards.len() {
            let shard = self.shards[index];
            if self.remaining_replicas(&shard) >= self.copies {
                continue;
            }
            let newcomer = self
                .indexes()
                .filter(|worker| self.is_active(*worker) && !shard.is_held_by(*worker))
                .min_by_key(|worker| (self.held_by(*worker), *worker));
            if let Some(worker) = newcomer {
                self.shards[index].holders |= bit(worker);
                added = true;
            }
        }
        added
    }

    /// Recomputes all successors, which drops moves that are no longer needed.
    fn choose_successors(&mut self) {
        for index in 0..self.shards.len() {
            let shard = self.shards[index];
            let is_kept = self.keeps_moves && shard.owner.is_some_and(|owner| self.is_active(owner));
            self.shards[index].successor =
                shard.successor.filter(|to| is_kept && self.is_active(*to) && self.may_follow(&shard, *to));
        }
        for index in 0..self.shards.len() {
            let shard = self.shards[index];
            let Some(owner) = shard.owner else { continue };
            if self.is_active(owner) || !self.is_registered(owner) {
                continue; // an unregistered owner can't be told to hand over
            }
            let can_succeed = |worker: &u8| self.is_active(*worker) && self.may_follow(&shard, *worker);
            let best = self.indexes().filter(|worker| self.may_be_chosen(*worker) && can_succeed(worker));
            self.shards[index].successor = best.min_by_key(|worker| {
                let behind = !shard.in_sync.has((*worker).into());
                (behind, self.planned(*worker), *worker)
            });
        }
        while let Some((index, to)) = self.balancing_move() {
            self.shards[index].successor = Some(to);
        }
    }

    /// Returns the move that best balances ownership, if there is one.
    fn balancing_move(&self) -> Option<(usize, u8)> {
        let mut best: Option<(usize, usize, u8)> = None;
        for (index, shard) in self.shards.iter().enumerate() {
            let Some(from) = shard.owner.filter(|owner| self.is_active(*owner) && shard.successor.is_none()) else {
                continue;
            };
            for to in self.indexes().filter(|to| self.is_active(*to) && self.may_follow(shard, *to)) {
                let gain = self.planned(from).saturating_sub(self.planned(to));
                if gain > best.map_or(1, |(gain, ..)| gain) {
                    best = Some((gain, index, to));
                }
            }
        }
        best.map(|(_, index, to)| (index, to))
    }

    /// Adds a replica for rebalancing. Only one is added at a time, because copying is expensive.
    fn add_balancing_replica(&mut self) -> bool {
        let is_waiting = |shard: &Shard| shard.owner.is_none() && !shard.is_lost();
        let moving = self.shards.iter().any(|shard| self.remaining_replicas(shard) > self.copies || is_waiting(shard));
        if moving {
            return false;
        }
        let placement = self.copy_for_ownership().or_else(|| self.copy_for_new_worker());
        let Some((index, to)) = placement else { return false };
        self.shards[index].holders |= bit(to);
        true
    }

    /// Finds a shard to copy to the worker that owns the fewest, if it can't take over any from the worker that owns
    /// the most.
    fn copy_for_ownership(&self) -> Option<(usize, u8)> {
        let owners = || self.indexes().filter(|worker| self.is_active(*worker));
        let to = owners().min_by_key(|worker| (self.planned(*worker), *worker))?;
        let from = owners().max_by_key(|worker| (self.planned(*worker), std::cmp::Reverse(*worker)))?;
        let mut shards = self.shards.iter().enumerate().filter(|(_, shard)| shard.owner == Some(from));
        // An existing replica will do, once it is in sync.
        let is_waiting = shards.clone().any(|(_, shard)| shard.is_held_by(to) && shard.successor.is_none());
        if is_waiting || self.planned(from) <= self.planned(to) + 1 {
            return None;
        }
        shards.find(|(_, shard)| !shard.is_held_by(to) && shard.successor.is_none()).map(|(index, _)| (index, to))
    }

    /// Finds a replica to move from a worker that holds several to one that joined later and holds none. This needs
    /// in-sync sets, to tell when the new replica is complete and the old one can be removed.
    fn copy_for_new_worker(&self) -> Option<(usize, u8)> {
        if !self.sync {
            return None;
        }
        let joined = |worker: &u8| self.worker(*worker).is_some_and(|registration| registration.lease > 1);
        let to =
            self.indexes().find(|worker| self.is_active(*worker) && joined(worker) && self.held_by(*worker) == 0)?;
        let is_overloaded = |worker: u8| self.is_active(worker) && self.held_by(worker) > 1;
        let has_movable_replica = |shard: &Shard| {
            let mut holders = self.indexes().filter(|worker| shard.is_held_by(*worker));
            holders.any(|worker| shard.owner != Some(worker) && is_overloaded(worker))
        };
        self.shards.iter().position(has_movable_replica).map(|index| (index, to))
    }

    /// Removes one surplus replica.
    fn trim(&mut self) -> bool {
        for index in 0..self.shards.len() {
            if let Some(worker) = self.surplus_replica(&self.shards[index]) {
                let shard = &mut self.shards[index];
                shard.holders &= !bit(worker);
                // Shrinking the set is always safe: the remaining members still have every write.
                shard.in_sync.members &= !bit(worker);
                shard.eligible &= !bit(worker);
                // The worker deletes its copy, which an owner's pending in-sync set may still count on.
                self.trimmed.insert((index as u8, worker), self.revision);
                return true;
            }
        }
        false
    }

    fn surplus_replica(&self, shard: &Shard) -> Option<u8> {
        shard.owner.filter(|_| self.patroni.is_none())?;
        let is_removable =
            |worker: &u8| shard.is_held_by(*worker) && shard.owner != Some(*worker) && shard.successor != Some(*worker);
        let complete_replicas =
            self.indexes().filter(|worker| self.is_active(*worker) && self.may_follow(shard, *worker)).count();
        let active_workers = self.indexes().filter(|worker| self.is_active(*worker)).count();
        let copies = usize::from(self.copies);
        let leaving = self.indexes().find(|worker| is_removable(worker) && self.is_leaving(*worker));
        if leaving.is_some() && complete_replicas >= copies.min(active_workers) && complete_replicas > 0 {
            return leaving;
        }
        if self.remaining_replicas(shard) <= self.copies || shard.successor.is_some() || complete_replicas <= copies {
            return None;
        }
        let is_surplus =
            |worker: &u8| is_removable(worker) && (!self.is_registered(*worker) || self.may_follow(shard, *worker));
        self.indexes().filter(is_surplus).max_by_key(|worker| {
            let behind = !shard.in_sync.has((*worker).into());
            (!self.is_registered(*worker), behind, self.held_by(*worker), *worker)
        })
    }
}
