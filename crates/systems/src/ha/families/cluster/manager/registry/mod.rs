//! The manager's record of its cluster: which workers are alive, which owns each shard, and under which fencing token.
//!
//! ```text
//!  worker ── Grant ──▶ ┌──────────┐ ── map ──▶ workers: am I the owner, under which token?
//!  worker ── beats ──▶ │ registry │ ── map ──▶ balancers: where does this key go?
//!  leader ── Revoke ─▶ └──────────┘
//! ```
//!
//! 1. A worker registers under a lease (etcd) or a session (ZooKeeper), and keeps it alive.
//! 2. When a lease expires, the ensemble's leader revokes it through the log, so every member has the same registry at
//!    the same log index.
//! 3. The worker loses its shards, and they are assigned to workers that have all of their data. The new fencing token
//!    is the revision of that assignment.
//! 4. Watchers are notified: workers become masters of their shards, and balancers route requests to them.
//!
//! With a ZooKeeper-like manager, each registration also creates an ephemeral sequential node, whose unique number
//! orders the candidates for a shard. The registry is watched as a whole, so every change wakes all watchers. Znodes
//! that are watched individually are in the separate [`tree`].
//!
//! Only expiry or revocation ends a lease, so a worker that registers again waits behind its own old lease (`queue`).
//!
//! Invariants: a shard has at most one owner at any revision, and its tokens only increase. With synchronous
//! replication a worker is in sync when it becomes owner. The owner is registered, unless all other replicas hear it
//! (failsafe mode).
//!
//! `apply` applies a command, `placement` reassigns shards as a result, [`Registrar`] is the client in workers and
//! balancers, and the member's `registry` module is the server.
//!
//! ```
//! use ha_lab_systems::ha::manager::registry::{RegistryCommand, Outcome, Registry};
//!
//! // Three workers, three shards, two copies of each.
//! let mut registry = Registry::of(3, 0, 3, 2, true).started(3);
//! assert_eq!(registry.shard(0).unwrap().owner, Some(0));
//!
//! // The first worker's lease expires. An in-sync replica gets its shard, under a new token.
//! assert_eq!(registry.apply(RegistryCommand::Revoke { worker: 0, lease: 1 }), Outcome::Done(2));
//! let shard = registry.shard(0).unwrap();
//! assert_eq!((shard.owner, shard.token), (Some(1), 2));
//! ```

mod apply;
mod changes;
mod message;
mod note;
pub mod patroni;
mod placement;
mod queue;
mod registrar;
#[cfg(test)]
mod tests;
mod ttl;

use std::rc::Rc;

pub use apply::Outcome;
pub use changes::changes;
use litemap::LiteMap;
pub use message::{CommandId, Message, Timer};
pub use note::Note;
pub use registrar::{Registrar, RegistrarUpdate};
pub use ttl::ttl_us;

use super::{Protocol, tree};
use crate::ha::config::{Config, Durability, Fallback, Replication};
use crate::ha::entry::{InSync, Pos};
use crate::ha::limits::SHARDS;
use crate::ha::products::kafka::controller::Controller;

/// The registry's version, incremented by each change. A fencing token is the revision at which an owner got its shard.
pub type Revision = u32;

/// What a worker's keep-alive reports about one shard. The default is for a shard that it doesn't hold.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct ShardReport {
    /// The end of the worker's log.
    pub end: Pos,
    /// The token of the owner whose heartbeats the worker receives, or 0 if it receives none.
    pub hears: Revision,
}

/// A worker's reports, indexed by shard.
pub type ShardReports = Rc<[ShardReport]>;

/// For each shard, the live workers with the most up-to-date log, as a bit set. The manager's leader derives it from
/// keep-alives, so it is as stale as they are. An empty set means that there are no reports.
pub type MostUpToDate = [u8; SHARDS as usize];

/// No reports for any shard.
pub const UNHEARD: MostUpToDate = [0; SHARDS as usize];

/// The state of the registry at some log index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Registry {
    revision: Revision,
    /// Each worker's oldest registration.
    workers: Vec<Option<Registration>>,
    /// The later ones with their workers, oldest first.
    queued: Vec<(u8, Registration)>,
    /// Whether a worker's new lease waits behind its old one. Otherwise it replaces it.
    queues_leases: bool,
    /// Whether the candidates race for a shard without an owner, as in Kubernetes' leader election.
    is_polled: bool,
    shards: Vec<Shard>,
    /// The replication factor: how many workers should hold each shard.
    copies: u8,
    /// Whether replication is synchronous, so that members of an in-sync set have all acknowledged writes.
    sync: bool,
    /// Whether acknowledged writes are on disk, so that a former in-sync replica stays complete until more are
    /// acknowledged.
    durable: bool,
    /// Whether an owner without in-sync standbys acknowledges nothing.
    strict: bool,
    /// Bit *i*: worker *i* is being drained, whether or not it is registered.
    leaving: u8,
    /// Bit *i*: worker *i* may own a shard only through a handover.
    no_failover: u8,
    /// The request that created each worker's lease, if any.
    granted: Vec<Option<CommandId>>,
    /// The revision at which each worker last registered after losing data on its disk, or 0 if it never did.
    emptied: Vec<Revision>,
    /// The revision at which a surplus replica was last removed, by shard and worker.
    trimmed: LiteMap<(u8, u8), Revision>,
    /// ZooKeeper: the number of the next sequential node. Every registration takes one, and none is reused.
    next_sequence: Option<u32>,
    /// Patroni's keys. With them, the agents choose the owner, and the registry doesn't.
    patroni: Option<patroni::Keys>,
    /// Bit *i*: the agent of worker *i* has reported that its database must not be master.
    unfit: u8,
    /// The log index that the master's agent recorded last. Agents run one shard.
    position: u32,
    /// How many entries up to that index aren't probes.
    writes: u32,
    /// The number of workers that may register, including those that are added later.
    max_workers: u8,
    /// Whether an added worker gets a copy of every shard, as a standby does.
    copies_to_all: bool,
    /// Whether a replica that isn't in sync becomes owner when no other can.
    elects_unclean: bool,
    kafka: Option<Controller>,
    /// Whether a planned move stands until it is done. A cluster that starts with too few workers gets several copies at once, and
    /// would otherwise plan another move as each catches up, while the owner already carries out the last.
    keeps_moves: bool,
}

/// The record of a worker that the manager considers alive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Registration {
    /// The ID of the lease or session: the revision at which it began.
    pub lease: Revision,
    /// Whether the worker is being drained, and so gets no new shards.
    pub draining: bool,
    /// ZooKeeper: the sequence number of the worker's ephemeral node.
    pub sequence: Option<u32>,
}

/// The registry's record of one shard.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Shard {
    /// The worker that owns it, by index.
    pub owner: Option<u8>,
    /// The fencing token of the owner, or of the last owner if there is none. It is the epoch of the shard's master.
    pub token: Revision,
    /// Bit *i*: worker *i* holds a replica, or has been assigned one.
    pub holders: u8,
    /// The replicas that have all acknowledged writes, as recorded by the owner. Only they may own the shard. Without
    /// synchronous replication the set isn't maintained, and lists the replicas that once had the data.
    pub in_sync: InSync,
    /// Bit *i*: worker *i* has left the in-sync set but still has every acknowledged write, because none was
    /// acknowledged since. It may own the shard if no in-sync replica is alive (Kafka's eligible leader replicas,
    /// KIP-966).
    pub eligible: u8,
    /// The worker to which the owner should hand over once that worker has caught up.
    pub successor: Option<u8>,
}

/// A command that changes the registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RegistryCommand {
    /// Registers a worker. If it still has a lease, the new one waits behind that, or with some products replaces it.
    Grant {
        /// The worker's index.
        worker: u8,
        /// Bit *s*: the worker's disk has lost shard *s*, so it no longer counts as having that data.
        lost: u8,
    },
    /// Like `Grant`, in failsafe mode: the worker has remained master of some shards with the consent of all other
    /// replicas.
    Resume {
        /// The worker's index.
        worker: u8,
        /// As in `Grant`.
        lost: u8,
        /// Bit *s*: the worker is master of shard *s*. If it still owns that shard, it keeps it under the same token.
        reigns: u8,
    },
    /// Like `Revoke`, in failsafe mode: the worker keeps the shards whose other replicas still hear it. Issued again
    /// when they no longer do.
    Lapse {
        /// The worker's index.
        worker: u8,
        /// The expired lease. A newer lease is unaffected.
        lease: Revision,
        /// Bit *s*: all other live replicas of shard *s* hear the worker as its master.
        heard: u8,
    },
    /// Like `Revoke` for several workers at once, so that shards aren't reassigned to a worker that is just as silent.
    RevokeAll {
        /// Bit *i*: worker *i*.
        workers: u8,
        /// Revokes leases up to this revision. Newer leases are unaffected.
        upto: Revision,
    },
    /// Revokes a lease that has expired or that its worker released.
    Revoke {
        /// The worker's index.
        worker: u8,
        /// The lease to revoke. A newer lease is unaffected.
        lease: Revision,
    },
    /// Records a new in-sync set. The owner must do this before relying on the set.
    Record {
        /// The shard's index.
        shard: u8,
        /// The owner's token. A previous owner's token is rejected.
        token: Revision,
        /// The new in-sync set.
        set: InSync,
        /// The newest revision that the owner knew. A set with a member that has since lost a replica is rejected.
        seen: Revision,
    },
    /// Transfers a shard from an owner that has stepped down.
    HandOver {
        /// The shard's index.
        shard: u8,
        /// The owner's token.
        token: Revision,
        /// The new owner.
        to: u8,
    },
    /// Starts or stops draining a worker, on the operator's command.
    Drain {
        /// The worker's index.
        worker: u8,
        /// Whether to drain the worker.
        on: bool,
    },
    /// The operator accepts data loss on a shard without an owner. The most up-to-date live replica becomes owner, or
    /// an empty worker if no replica is alive.
    AcceptLoss {
        /// The shard's index.
        shard: u8,
    },
    /// ZooKeeper: a change to the znode [`tree`](super::tree). The registry is unchanged.
    Tree {
        /// The requesting session.
        by: tree::Session,
        /// The change.
        op: tree::Op,
    },
    /// An agent reports whether its database may be master. An owner that may not loses its shard.
    Fitness {
        /// The worker's index.
        worker: u8,
        /// Whether the database may be master.
        fit: bool,
    },
    /// The master's agent records the end of its log, so that standbys can compute their lag.
    Position {
        /// The master's token. A previous master's token is rejected.
        token: Revision,
        /// The log index.
        index: u32,
        /// How many entries up to that index aren't probes.
        writes: u32,
    },
    /// A Patroni agent writes a key.
    Patroni {
        /// The leader's token that the agent has read.
        token: Revision,
        /// The write.
        write: patroni::KeyWrite,
    },
    /// A candidate that polls takes a shard without an owner, unless another has since its last owner's `token`.
    Acquire {
        /// The shard.
        shard: u8,
        /// The last owner's token.
        token: Revision,
        /// The candidate.
        worker: u8,
    },
}

impl Registry {
    /// Returns the initial registry. After a cold start no worker is registered. After a warm start all are, and shard
    /// *s* is owned under token 1 by worker *s* mod workers, with replicas on the following workers.
    pub fn provision(config: &Config) -> Self {
        let cold = Self::cold(config);
        let spares = config.cluster().map_or(0, |cluster| usize::from(cluster.workers.spares));
        let members = config.layout.initial_nodes().saturating_sub(spares).max(1) as u8;
        if config.cold_start || config.cluster().is_none() { cold } else { cold.started(members) }
    }

    /// Returns a registry with no registered workers: the state at a cold start, and the view of a client that has just
    /// booted.
    #[inline(never)]
    pub fn cold(config: &Config) -> Self {
        let Some(cluster) = config.cluster() else { return Self::default() };
        let sync = config.agrees_in_sync();
        let Replication { durability, fallback, .. } = config.nodes.replication;
        let (durable, strict) = (durability == Durability::Synced, fallback == Fallback::Strict);
        let registry = Self::of(
            config.layout.initial_nodes() as u8,
            cluster.workers.spares,
            cluster.workers.shards,
            cluster.workers.copies,
            sync,
        );
        let never_promoted = (0..config.layout.initial_nodes()).filter(|index| !config.is_candidate(*index));
        let never_promoted = never_promoted.fold(0, |bits, index| bits | bit(index as u8));

        let (max_workers, copies_to_all) = (config.max_nodes() as u8, config.layout.balancers.is_empty());
        // Copies that the first workers can't hold are placed as others join.
        let registry = Self {
            copies: cluster.workers.copies.max(1),
            keeps_moves: cluster.workers.copies > registry.copies,
            queues_leases: config.queues_leases(),
            is_polled: config.poll_us().is_some(),
            elects_unclean: cluster.workers.unclean_election,
            kafka: Controller::new(config),
            ..registry
        };
        let registry = Self { durable, strict, no_failover: never_promoted, max_workers, copies_to_all, ..registry }
            .with_patroni_keys(config);
        if matches!(cluster.manager.protocol, Protocol::Zab(_)) { registry.with_sequences() } else { registry }
    }

    /// Enables sequential nodes, for a ZooKeeper-like manager. No worker may have registered yet.
    #[must_use]
    pub(crate) fn with_sequences(self) -> Self {
        Self { next_sequence: Some(0), ..self }
    }

    /// Creates a registry with `shards` shards of `copies` replicas each and no registrations. The last `spares` of the
    /// `workers` are spares.
    pub fn of(workers: u8, spares: u8, shards: u8, copies: u8, sync: bool) -> Self {
        let members = workers.saturating_sub(spares).max(1);
        let copies = copies.clamp(1, members);
        let shard = |shard: u8| {
            let holders = (0..copies).fold(0, |bits, next| bits | bit((shard + next) % members));
            let in_sync = InSync { epoch: 1, version: 0, members: holders };
            Shard { owner: None, token: 0, holders, in_sync, eligible: 0, successor: None }
        };
        let shards = (0..shards).map(shard).collect();
        let (registrations, granted) = (vec![None; workers.into()], vec![None; workers.into()]);
        let emptied = vec![0; workers.into()];
        let next_sequence = None;
        Self {
            revision: 0,
            workers: registrations,
            queued: Vec::new(),
            queues_leases: false,
            is_polled: false,
            shards,
            copies,
            sync,
            durable: true,
            strict: false,
            leaving: 0,
            no_failover: 0,
            granted,
            emptied,
            trimmed: LiteMap::new(),
            next_sequence,
            patroni: None,
            unfit: 0,
            position: 0,
            writes: 0,
            max_workers: workers,
            copies_to_all: false,
            elects_unclean: false,
            kafka: None,
            keeps_moves: false,
        }
    }

    /// Enables strict mode, in which an owner without in-sync standbys acknowledges nothing.
    #[must_use]
    pub fn strict(self) -> Self {
        Self { strict: true, ..self }
    }

    /// Performs a warm start: the first `members` workers are registered under lease 1, and own the shards round-robin
    /// under token 1.
    #[must_use]
    pub fn started(mut self, members: u8) -> Self {
        self.revision = 1;
        for position in 0..usize::from(members).min(self.workers.len()) {
            let sequence = self.take_sequence();
            self.workers[position] = Some(Registration { lease: 1, draining: false, sequence });
        }
        for (number, shard) in (0..).zip(&mut self.shards) {
            (shard.owner, shard.token) = (Some(number % members), 1);
        }
        self
    }

    /// Returns the current revision.
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// Returns a worker's oldest registration, if it has one.
    pub fn worker(&self, index: u8) -> Option<&Registration> {
        self.workers.get(usize::from(index))?.as_ref()
    }

    /// Returns all shards, in order.
    pub fn shards(&self) -> &[Shard] {
        &self.shards
    }

    /// Returns one shard.
    pub fn shard(&self, index: u8) -> Option<&Shard> {
        self.shards.get(usize::from(index))
    }

    /// Returns the registered workers with their registrations.
    pub fn workers(&self) -> impl Iterator<Item = (u8, &Registration)> {
        (0..).zip(&self.workers).filter_map(|(index, registration)| Some((index, registration.as_ref()?)))
    }

    /// Whether a worker is registered under this lease.
    pub fn has_lease(&self, worker: u8, lease: Revision) -> bool {
        self.registrations(worker).any(|registration| registration.lease == lease)
    }

    /// Takes the next sequence number. The counter belongs to the parent znode, so deleting children doesn't reset it.
    fn take_sequence(&mut self) -> Option<u32> {
        let number = self.next_sequence?;
        self.next_sequence = Some(number.checked_add(1).expect("the sequence number fits in a u32"));
        Some(number)
    }

    /// Returns how many shards a worker owns.
    pub fn owned_by(&self, worker: u8) -> usize {
        self.shards.iter().filter(|shard| shard.owner == Some(worker)).count()
    }

    /// Returns how many replicas are assigned to a worker.
    pub(crate) fn held_by(&self, worker: u8) -> usize {
        self.shards.iter().filter(|shard| shard.is_held_by(worker)).count()
    }

    /// Returns the revision at which a worker last registered after losing data on its disk, or 0 if it never did.
    pub(crate) fn emptied(&self, worker: u8) -> Revision {
        self.emptied.get(usize::from(worker)).copied().unwrap_or(0)
    }

    /// Returns the revision at which a worker last lost its replica of a shard, with its disk or because it was surplus.
    pub(crate) fn lost_replica(&self, shard: u8, worker: u8) -> Revision {
        self.emptied(worker).max(self.trimmed.get(&(shard, worker)).copied().unwrap_or(0))
    }

    /// Whether a worker is being drained, registered or not.
    pub fn is_leaving(&self, worker: u8) -> bool {
        self.leaving & bit(worker) != 0
    }

    /// Whether a worker may be master, as far as its agent has reported.
    pub(in crate::ha) fn is_fit(&self, worker: u8) -> bool {
        self.unfit & bit(worker) == 0
    }

    /// Returns the log index that the master's agent recorded last.
    pub(in crate::ha) fn position(&self) -> u32 {
        self.position
    }

    /// Returns how many entries up to [`position`](Self::position) aren't probes.
    pub(in crate::ha) fn writes(&self) -> u32 {
        self.writes
    }

    /// Whether a draining worker can be removed safely: it holds no more replicas, or under Patroni has a successor.
    pub fn is_drained(&self, worker: u8) -> bool {
        let is_replaced = self.patroni.is_some() && self.shards[0].owner.is_some_and(|owner| owner != worker);
        self.is_leaving(worker) && (is_replaced || self.held_by(worker) == 0)
    }
}

impl Shard {
    /// Whether a worker holds a replica of this shard, or has been assigned one.
    pub fn is_held_by(&self, worker: u8) -> bool {
        self.holders & bit(worker) != 0
    }

    /// Whether every replica, dead or alive, that was known to have all acknowledged writes has lost its disk.
    pub fn is_lost(&self) -> bool {
        self.in_sync.members | self.eligible == 0
    }
}

impl Registry {
    /// Replaces the in-sync set. Former members stay eligible while nothing can be acknowledged without them: while the
    /// shard has no owner, or a strict owner is alone.
    fn set_in_sync(&mut self, shard: usize, set: InSync) {
        let (durable, strict) = (self.sync && self.durable && self.kafka.is_none(), self.strict);
        let shard = &mut self.shards[shard];
        let writes_blocked = shard.owner.is_none() || strict && set.members.count_ones() < 2;
        let previous = shard.eligible | shard.in_sync.members;
        shard.eligible = if durable && writes_blocked { previous & !set.members & shard.holders } else { 0 };
        shard.in_sync = set;
    }
}

/// Returns a worker's bit, or 0 for an index that is out of range.
fn bit(worker: u8) -> u8 {
    1_u8.checked_shl(worker.into()).unwrap_or(0)
}
