//! The leases that wait behind an older lease of the same worker.
//!
//! etcd and ZooKeeper can't tell that a new lease belongs to the process that replaces an old one. The old lease and its place in
//! every queue remain until it expires or is revoked. Placement sees only a worker's oldest lease, and may even assign it a
//! shard, which nobody then serves.

use ha_lab_sim::Micros;

use super::{Registration, Registry, Revision};
use crate::ha::config::Config;
use crate::ha::limits::QUEUED_LEASES;
use crate::ha::manager::Protocol;
use crate::ha::products::kafka::controller::refuses_duplicate_ids;

impl Config {
    /// Whether a worker's new lease waits behind its old one. With Patroni, Kafka and Kubernetes' leader election, a worker has
    /// one lease at most.
    pub(in crate::ha) fn queues_leases(&self) -> bool {
        self.cluster().is_some() && self.agent().is_none() && !refuses_duplicate_ids(self) && self.poll_us().is_none()
    }

    /// Returns the shortest interval between a candidate's polls, if candidates poll for the lease. Patroni's agents don't.
    pub fn poll_us(&self) -> Option<Micros> {
        self.cluster()?.workers.lease.poll_us.filter(|_| self.agent().is_none())
    }

    /// Whether the end of a lease is all that a takeover needs.
    pub(in crate::ha) fn passes_locks_when_full(&self) -> bool {
        self.queues_leases() && self.cluster().is_some_and(|cluster| !cluster.workers.takeover_writes)
    }

    /// Whether a restarted worker has a new identity, and can't replace the lease of the process before it. Patroni finds its
    /// name in the leader key instead.
    pub(super) fn restarts_as_stranger(&self) -> bool {
        self.agent().is_none() && !self.queues_leases()
    }

    /// Whether the lease of its earlier process keeps a restarted worker out.
    ///
    /// In Kubernetes only the leader has a Lease, under a name with a random UUID (`controllermanager.go`: `Run`).
    pub(super) fn is_kept_out(&self, registry: &Registry, worker: u8) -> bool {
        if refuses_duplicate_ids(self) { registry.is_registered(worker) } else { registry.owned_by(worker) > 0 }
    }

    /// Whether the workers are plain ZooKeeper clients.
    pub(super) fn has_sessions(&self) -> bool {
        self.queues_leases()
            && self.cluster().is_some_and(|cluster| matches!(cluster.manager.protocol, Protocol::Zab(_)))
    }

    /// Whether a worker keeps renewing a lease that has expired by its own clock, and uses it again if that succeeds.
    pub(in crate::ha) fn resumes_leases(&self) -> bool {
        self.has_sessions() || self.queues_leases() && self.has_failsafe_leases()
    }
}

impl Registry {
    /// Returns the registrations that wait behind a worker's oldest one, oldest first.
    pub fn queued(&self, worker: u8) -> impl DoubleEndedIterator<Item = &Registration> {
        self.queued.iter().filter(move |(own, _)| *own == worker).map(|(_, registration)| registration)
    }

    /// Whether a worker has registered again, and waits for its old lease to end.
    pub fn is_queued(&self, worker: u8) -> bool {
        self.queued(worker).next().is_some()
    }

    /// Returns all registrations of a worker, oldest first.
    pub(in crate::ha) fn registrations(&self, worker: u8) -> impl DoubleEndedIterator<Item = &Registration> {
        self.worker(worker).into_iter().chain(self.queued(worker))
    }

    /// Whether this is a worker's oldest lease, to which its shards belong.
    pub(in crate::ha) fn is_oldest_lease(&self, worker: u8, lease: Revision) -> bool {
        self.worker(worker).is_some_and(|registration| registration.lease == lease)
    }

    /// Queues a registration, unless the worker has too many.
    pub(super) fn enqueue(&mut self, worker: u8, registration: Registration) -> Option<()> {
        (self.queued(worker).count() < QUEUED_LEASES).then(|| self.queued.push((worker, registration)))
    }

    /// Ends a lease. If it was the worker's oldest, that releases its shards, and the next in its queue takes its place.
    pub(super) fn end_lease(&mut self, worker: u8, lease: Revision) {
        if !self.is_oldest_lease(worker, lease) {
            return self.queued.retain(|(own, registration)| (*own, registration.lease) != (worker, lease));
        }
        self.release(worker, 0);
        let next = self.queued.iter().position(|(own, _)| *own == worker).map(|at| self.queued.remove(at).1);
        if next.is_none() {
            self.remove_from_in_sync(worker);
        }
        let draining = self.is_leaving(worker);
        self.workers[usize::from(worker)] = next.map(|next| Registration { draining, ..next });
    }
}
