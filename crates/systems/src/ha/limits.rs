//! The limits of the high-availability systems. A few private buffers have theirs next to them.
//!
//! Validation enforces those on a scenario. One that a run can reach, and that changes its result, is a [`Limit`].
//! Probes take no request's place, except on a connection or a disk.

pub use ha_lab_consensus::zab::limits::ENSEMBLE;
pub(crate) use ha_lab_consensus::zab::limits::OUTSTANDING;
use ha_lab_sim::Outbox;
use ha_lab_sim::limits::{Buffer, DISK_QUEUE, INBOX, LANE};
use serde::{Deserialize, Serialize};

use super::message::RequestId;
use super::note::Note;
use super::system::Ha;

/// Maximum number of data nodes: one master and four standbys.
pub const DATA_NODES: usize = 5;
/// Maximum number of backend machines: data nodes, members of an ensemble that holds the data, or workers.
pub const SEATS: usize = POOL;
/// Maximum number of proxies.
pub const PROXIES: usize = 2;
/// Maximum number of client groups.
pub const CLIENT_GROUPS: usize = 4;
/// Keys that clients read and write.
pub const KEYS: usize = 16;
/// Log entries that a node keeps. A standby that is further behind gets a snapshot.
pub(crate) const LOG_TAIL: usize = 4_096;
/// Log entries after Kafka's high watermark that a broker keeps. Their batches fit in a connection's buffer.
pub(crate) const ABOVE_HIGH_WATERMARK: usize = 65_536;
/// Log entries that a standby can have left to apply, and that a master keeps for its standbys if they can lag.
pub(crate) const UNAPPLIED: usize = 65_536;
/// Entries in one replication message.
pub const BATCH: usize = 64;
/// Requests that one client group can have in flight.
pub(crate) const REQUESTS: usize = 8_192;
/// Requests that one load balancer or proxy can have in flight.
pub(crate) const FORWARDED: usize = REQUESTS * CLIENT_GROUPS;
/// Heartbeat intervals remembered by the phi-accrual detector.
pub(crate) const PHI_SAMPLES: usize = 32;
/// Heartbeats whose sending time a lease holder remembers, however old they are.
pub(crate) const LEASE_ROUNDS: usize = 16;
/// Heartbeats whose sending time a lease holder remembers while a reply could still renew the lease.
const LIVE_LEASE_ROUNDS: usize = 1_024;
/// Client requests that wait at a master for their acknowledgement.
pub(crate) const UNACKNOWLEDGED: usize = 4_096;
/// Messages that wait at one machine for its disk sync.
pub(crate) const HELD_MESSAGES: usize = 1_024;
/// Recent requests of each client group that a member remembers having applied.
pub(crate) const REMEMBERED: usize = 128;
/// Entries that a member commits between two snapshots, at which it compacts its log.
pub(crate) const FOLD_EVERY: u32 = 2_048;
/// Entries that a scenario may put into a member's log before the start.
pub(crate) const SEED_ENTRIES: usize = 1_000;
/// Maximum number of workers in a pool.
pub const POOL: usize = 8;
/// Maximum number of balancers of a cluster.
pub const BALANCERS: usize = 2;
/// Maximum number of load balancers of a pool or service.
pub const LOAD_BALANCERS: usize = 6;
/// Maximum number of app servers.
pub const APPS: usize = 12;
/// Maximum number of nodes in a Kubernetes cluster.
pub const KUBERNETES_NODES: usize = 6;
/// Maximum number of cache nodes.
pub(crate) const CACHES: usize = 6;
/// Maximum number of items in a service with a cache.
pub(crate) const ITEMS: usize = 2_000;
/// Calls that one app server or cache node can have in flight on one hop.
pub const CALLS: usize = 2_048;
/// Maximum number of attempts that the tiers of a service can make together for one request.
pub const ATTEMPTS: usize = 256;
/// Maximum number of calls in a circuit breaker's window.
pub(crate) const BREAKER_WINDOW: usize = 128;
/// Maximum number of shards in a cluster.
pub const SHARDS: u8 = 4;
/// Commands from workers and balancers that can wait at one member to be applied.
pub(crate) const ORDERS: usize = 64;
/// The leases that one worker can have queued behind its oldest. The manager refuses a further one until there is room.
pub(crate) const QUEUED_LEASES: usize = 8;
/// The save points of a Redis node.
pub const SAVE_POINTS: usize = 6;
/// Registry revisions that a member keeps. A watch from further back skips the older ones.
pub(crate) const WATCH_HISTORY: usize = 64;
/// Nodes that a ZooKeeper-like manager keeps in its tree, the root included.
pub(crate) const ZNODES: usize = 64;
/// Components in a znode's path.
pub(crate) const ZNODE_DEPTH: usize = 3;
/// Maximum number of requests that a worker serves concurrently.
pub(crate) const SERVERS: u8 = 200;
/// Maximum length of a worker's queue.
pub(crate) const QUEUE: u16 = 1_000;
/// The slots of a worker that probes and health checks can use. Requests can use one more for each server.
pub(crate) const WORK_SLOTS: usize = CALLS;
/// Probes and health checks that can wait at a worker.
pub(crate) const PROBES_WAITING: usize = 2_000;
/// Maximum multiplier of a worker's ejection time: from Envoy's base of 30 s up to its maximum of 300 s.
pub(crate) const EJECTIONS: u8 = 10;

/// A limit of the simulator that a run can reach. A real system doesn't have it, so the results may differ from then on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Limit {
    /// The requests in flight at a client group. Further ones fail.
    ClientRequests,
    /// The requests in flight at a load balancer or proxy. Further ones fail, or replace an older one.
    ForwardedRequests,
    /// The calls of a server on one hop, or the probes that it works on. Further ones fail.
    Calls,
    /// The probes and health checks in a queue. Further ones fail.
    WaitingProbes,
    /// The requests that wait at a data node for replication. Further ones fail.
    UnacknowledgedRequests,
    /// The writes of a client group that an ensemble remembers. The retry of an older one is not recognised.
    RememberedWrites,
    /// The inputs that wait at a running machine. Further datagrams are lost.
    Inbox,
    /// The messages that wait to be sent on a connection. One more resets it.
    ConnectionBuffer,
    /// The writes that wait for a disk. Further ones fail.
    DiskQueue,
    /// The pods of a Deployment, including pending and terminating ones. A further one is created only when one is gone.
    Pods,
    /// An error has stopped the user's program on a node, which does nothing from then on.
    ScriptError,
    /// The entries after Kafka's high watermark. Reads see the older ones too early.
    EntriesAboveHighWatermark,
    /// The entries that a Raft leader hasn't committed. Further writes fail.
    UncommittedEntries,
    /// The proposals that a Zab leader hasn't committed. Further writes fail, whereas ZooKeeper makes them wait.
    OutstandingProposals,
    /// The messages that wait for a disk sync, at a Raft member or at a node with the user's program. Further ones are lost.
    HeldMessages,
    /// The log entries in which a shard's owner looks for a write that is retried. An older one is not recognised.
    RetainedEntries,
    /// The log entries that a standby has left to apply. It applies the older ones too early.
    UnappliedEntries,
}

impl Limit {
    /// Returns the number that the limit allows.
    pub fn value(self) -> usize {
        match self {
            Self::ClientRequests => REQUESTS,
            Self::ForwardedRequests => FORWARDED,
            Self::Calls => CALLS,
            Self::WaitingProbes => PROBES_WAITING,
            Self::UnacknowledgedRequests => UNACKNOWLEDGED,
            Self::RememberedWrites => REMEMBERED,
            Self::Inbox => INBOX,
            Self::Pods => APPS,
            Self::ScriptError => 1,
            Self::EntriesAboveHighWatermark => ABOVE_HIGH_WATERMARK,
            Self::UncommittedEntries => ha_lab_consensus::raft::limits::UNCOMMITTED as usize,
            Self::OutstandingProposals => OUTSTANDING as usize,
            Self::HeldMessages => HELD_MESSAGES,
            Self::RetainedEntries => LOG_TAIL,
            Self::UnappliedEntries => UNAPPLIED,
            Self::ConnectionBuffer => LANE,
            Self::DiskQueue => DISK_QUEUE,
        }
    }

    /// Whether users' requests fail or are lost beyond the limit.
    pub fn fails_requests(self) -> bool {
        match self {
            Self::ClientRequests
            | Self::ForwardedRequests
            | Self::Calls
            | Self::UnacknowledgedRequests
            | Self::Inbox
            | Self::ConnectionBuffer
            | Self::DiskQueue
            | Self::UncommittedEntries
            | Self::OutstandingProposals
            | Self::HeldMessages => true,
            Self::WaitingProbes
            | Self::RememberedWrites
            | Self::Pods
            | Self::ScriptError
            | Self::EntriesAboveHighWatermark
            | Self::RetainedEntries
            | Self::UnappliedEntries => false,
        }
    }

    pub(super) fn of_buffer(buffer: Buffer) -> Self {
        match buffer {
            Buffer::Connection => Self::ConnectionBuffer,
            Buffer::Disk => Self::DiskQueue,
            Buffer::Inbox => Self::Inbox,
        }
    }
}

/// Whether a request may join those that wait for replication. If a user's request may not, the trace says so. A probe
/// fails silently, because it would time out behind the others anyway.
pub(super) fn may_wait(id: RequestId, waiting: impl ExactSizeIterator<Item = RequestId>, out: &mut Outbox<Ha>) -> bool {
    let has_room = waiting.len() < UNACKNOWLEDGED
        || waiting.filter(|other| other.is_probe == id.is_probe).count() < UNACKNOWLEDGED;
    if !has_room && !id.is_probe {
        out.note(Note::LimitReached(Limit::UnacknowledgedRequests));
    }
    has_room
}

/// Returns the attempt that a proxy forgets if it has forwarded too many: a probe, if there is one.
pub(super) fn excess_forwarded<V>(
    forwarded: &litemap::LiteMap<(RequestId, u8), V>,
    out: &mut Outbox<Ha>,
) -> Option<(RequestId, u8)> {
    if forwarded.len() <= FORWARDED {
        return None;
    }
    out.note(Note::LimitReached(Limit::ForwardedRequests));
    forwarded.keys().find(|(id, _)| id.is_probe).or(forwarded.keys().next()).copied()
}

/// Whether a lease holder that remembers this many heartbeats forgets the oldest.
pub(super) fn forgets_lease_round(rounds: usize, is_oldest_expired: bool) -> bool {
    rounds > if is_oldest_expired { LEASE_ROUNDS } else { LIVE_LEASE_ROUNDS }
}

/// Makes room in a full map by removing its first entry.
pub fn drop_first<K: Ord + Copy, V>(full: &mut litemap::LiteMap<K, V>) {
    if let Some(first) = full.first().map(|(key, _)| *key) {
        full.remove(&first);
    }
}
