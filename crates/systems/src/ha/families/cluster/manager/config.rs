//! Options of clusters as scenarios write them, and the configuration specific to an ensemble's members. The default
//! timings are slowed down so that you can watch: a hundred times those of the Raft paper, and longer than etcd's.

mod protocols;
mod workers;

use ha_lab_sim::{MachineId, Micros};
pub use protocols::{Continuous, Etcd, Hashicorp, Jvm, Ticks, Timing, Zookeeper};
use serde::{Deserialize, Serialize};
pub use workers::{Agent, Election, LeaseConfig, ManagerLease, Members, Spread, Workers};

use super::{raft, zab};
use crate::ha::limits;
use crate::ha::message::Pos;
use crate::ha::options::{Field, HasOptions, SECOND, flag, length, ms, part, up_to};

/// Options of a cluster: a manager ensemble, and what it manages.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Cluster {
    /// Whether the manager is etcd or ZooKeeper, and its options.
    pub manager: Manager,
    /// The number of servers (members) in the manager's ensemble.
    pub members: u8,
    /// The number of spare servers that the action `add_member` can add to the ensemble.
    pub spare_members: u8,
    /// The last N members are arbiters, which vote but hold no data (MongoDB: `arbiterOnly`). It applies only if
    /// `manager` is `etcd` and `data` is `through_the_log`.
    pub arbiters: u8,
    /// Whether the leader acknowledges a write before it is committed (MongoDB: `w: 1`). It applies only if `manager`
    /// is `etcd` and `data` is `through_the_log`.
    pub acknowledge_early: bool,
    /// Where client data is stored.
    pub data: DataPath,
    /// The consistency of reads.
    pub reads: Reads,
    /// Whether a retried write is applied only once (idempotency keys).
    pub idempotence: bool,
    /// How long a node takes to process a write.
    pub write_us: Micros,
    /// How long a node takes to process a read.
    pub read_us: Micros,
    /// Whether the ensemble starts without a leader and has to elect one.
    pub cold_start: bool,
    /// The number of entries in each member's log at the start of the run. Members that aren't listed start with an
    /// empty log. Use it with `cold_start`, and with `through_the_log` as `data`.
    pub logs: Vec<u32>,
}

impl Default for Cluster {
    fn default() -> Self {
        Self {
            manager: Manager::default(),
            members: 3,
            spare_members: 0,
            arbiters: 0,
            acknowledge_early: false,
            data: DataPath::Workers(Workers::default()),
            reads: Reads::Linearizable,
            idempotence: true,
            write_us: 2_000,
            read_us: 1_000,
            cold_start: false,
            logs: Vec::new(),
        }
    }
}

impl Cluster {
    /// Whether `arbiters` and `acknowledge_early` apply.
    pub fn is_replica_set(&self) -> bool {
        matches!((&self.manager, &self.data), (Manager::Etcd(_), DataPath::ThroughTheLog))
    }

    /// Returns the number of members that aren't arbiters.
    pub fn data_members(&self) -> u8 {
        if self.is_replica_set() { self.members.saturating_sub(self.arbiters).max(1) } else { self.members }
    }
}

impl HasOptions for Cluster {
    const OPTIONS: &'static [Field] = &[
        up_to("members", 1, limits::ENSEMBLE),
        up_to("spare_members", 0, limits::ENSEMBLE - 1),
        up_to("arbiters", 0, limits::ENSEMBLE - 1),
        flag("acknowledge_early"),
        part::<Manager>("manager"),
        part::<DataPath>("data"),
        flag("idempotence"),
        ms("write_us", 0, 10 * SECOND),
        ms("read_us", 0, 10 * SECOND),
        flag("cold_start"),
        length("logs", limits::ENSEMBLE),
        up_to("logs[]", 0, limits::SEED_ENTRIES),
    ];
}

/// Where client data is stored.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum DataPath {
    /// The ensemble stores the data itself, and every write goes through its replicated log.
    ThroughTheLog,
    /// Separate worker nodes store the data, in shards. The manager only coordinates them, and assigns each shard an owner.
    Workers(Workers),
}

impl HasOptions for DataPath {
    const OPTIONS: &'static [Field] = &[part::<Workers>("workers")];
}

/// The manager ensemble.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Manager {
    /// An ensemble that behaves like etcd, and uses the Raft protocol.
    Etcd(Etcd),
    /// An ensemble that behaves like ZooKeeper, and uses the Zab protocol.
    Zookeeper(Zookeeper),
}

impl Default for Manager {
    fn default() -> Self {
        Self::Etcd(Etcd::default())
    }
}

impl HasOptions for Manager {
    const OPTIONS: &'static [Field] = &[part::<Etcd>("etcd"), part::<Zookeeper>("zookeeper")];
}

/// A manager ensemble, and how it serves clients.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct EnsembleConfig {
    /// The consensus protocol.
    pub protocol: Protocol,
    /// The transport between members.
    pub wire: Wire,
    /// The consistency of reads.
    pub reads: Reads,
    /// Whether a retried write with the same ID is applied only once.
    pub idempotence: bool,
    /// The number of initial members, which come first. The other servers are spares.
    pub founders: u8,
    /// ZooKeeper: the mean time to open a client session. 0: clients need no sessions.
    pub session_us: Micros,
    /// The initial log length of each member. Unlisted members start with an empty log.
    pub logs: Vec<u32>,
}

impl EnsembleConfig {
    /// Derives the configuration of these members from a cluster's options.
    pub fn of(cluster: &Cluster, jvm: Jvm, members: &[MachineId]) -> Self {
        let (protocol, wire, session_us) = match &cluster.manager {
            Manager::Etcd(etcd) => {
                let arbiters = members.iter().take(cluster.members.into()).skip(cluster.data_members().into());
                let arbiters = arbiters.fold(0, |set, arbiter| set | 1 << arbiter.index());
                (Protocol::Raft(raft::Config { arbiters, ..etcd.core() }), etcd.wire, 0)
            }
            Manager::Zookeeper(zookeeper) => {
                let founders = &members[..members.len().min(cluster.members.into())];
                (Protocol::Zab(zookeeper.core(jvm, founders)), Wire::Connection, jvm.session_us)
            }
        };
        Self {
            protocol,
            wire,
            reads: cluster.reads,
            idempotence: cluster.idempotence,
            founders: cluster.members,
            session_us,
            logs: cluster.logs.clone(),
        }
    }

    /// Whether the ensemble is like etcd rather than ZooKeeper.
    pub fn is_like_etcd(&self) -> bool {
        matches!(self.protocol, Protocol::Raft(_))
    }

    /// Whether a watch is a stream that shows every change (etcd), or fires once and has to be set again (ZooKeeper).
    pub(crate) fn watches_stream(&self) -> bool {
        self.is_like_etcd()
    }
}

/// The consensus protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Protocol {
    /// Raft, as in etcd.
    Raft(raft::Config),
    /// Zab, as in ZooKeeper.
    Zab(zab::Config),
}

/// A manager ensemble, and the workers that it manages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ClusterConfig {
    /// The ensemble.
    pub manager: EnsembleConfig,
    /// The workers. With a single shard they are a master and its standbys.
    pub workers: Workers,
}

/// The transport between members.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Wire {
    /// Connections: messages arrive in order, and packet loss becomes delay.
    Connection,
    /// Datagrams, as in published simulations: messages can be lost, delayed or reordered.
    Datagram,
}

/// The consistency of reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "ReadLevel"))]
#[serde(rename_all = "snake_case")]
pub enum Reads {
    /// Any member answers from its local state, which may be stale.
    Local,
    /// Reads see every write that was acknowledged before them. With Raft, the leader first confirms that it is still
    /// the leader, and other members ask the leader. With ZooKeeper, a read only does a `sync` first, so a deposed
    /// leader can still return stale data.
    Linearizable,
    /// Like `local`, but a member returns only committed writes. The two differ only if the product is MongoDB.
    Majority,
}

impl Reads {
    /// Whether a member answers without asking another.
    pub fn is_local(self) -> bool {
        self != Self::Linearizable
    }
}

/// An ensemble's current term, commit position and membership.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct EnsembleStatus {
    /// The term, or the leader's epoch.
    pub epoch: u32,
    /// The last committed entry.
    pub committed: Pos,
    /// The voters: bit *i* is machine *i*.
    pub members: u32,
}
