//! Options of the workers and masters that hold leases at a manager, shared by the scenario format and the running
//! processes.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use super::Manager;
use crate::ha::config::{Durability, Fallback, Replication, ReplicationMode};
use crate::ha::manager::tree::Recipe;
use crate::ha::options::{DAY, Field, HOUR, HasOptions, MS, SECOND, count, flag, length, ms, part, seconds, up_to};
use crate::ha::pool::{Ejection, Strategy};
use crate::ha::{NodeSet, limits};

/// The workers of a cluster, which hold the data in shards. The manager assigns each shard's owner.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Workers {
    /// The initial number of workers.
    pub count: u8,
    /// The number of spare workers that the action `join` can add to the cluster.
    pub spares: u8,
    /// The number of shards.
    pub shards: u8,
    /// The number of replicas of each shard, including its owner. If there are fewer workers than this, the missing
    /// replicas are created as workers join.
    pub copies: u8,
    /// When the owner of a shard acknowledges a write.
    pub replication: Replication,
    /// The interval of heartbeats from a shard's owner to its other replicas.
    pub heartbeat_us: Micros,
    /// Time to replay the log before a new owner starts serving.
    pub recovery_us: Micros,
    /// The lease or session by which workers show that they are alive.
    #[serde(rename = "claim")]
    pub lease: LeaseConfig,
    /// Whether fencing tokens are checked. Each new owner of a shard gets a higher token, and the other replicas and
    /// the load balancer reject messages with an older one.
    pub tokens: bool,
    /// The number of load balancers: one or two.
    pub balancers: u8,
    /// How a load balancer picks a replica for a read that any replica may answer, as when `reads` is `local`. All
    /// replicas have the same weight.
    pub strategy: Strategy,
    /// Takes a replica out of rotation for a while when it keeps failing reads. It applies only to reads that any
    /// replica may answer. `null` turns it off.
    pub ejection: Option<Ejection>,
    /// The balancer's timeout for a worker's response.
    pub timeout_us: Micros,
    /// How the workers elect a coordinator among themselves, if at all. An election uses znodes, so `manager` must be `zookeeper`.
    pub election: Election,
    /// The minimum number of in-sync replicas of a shard, including its owner (Kafka: `min.insync.replicas`). Below it,
    /// a shard with `sync` replication rejects writes. Kafka with `async` replication still accepts them, but reads
    /// don't see them. 0 means no minimum.
    pub min_in_sync: u8,
    /// Whether an out-of-sync replica may become a shard's owner when no in-sync replica is running (Kafka:
    /// `unclean.leader.election.enable`). The acknowledged writes that it lacks are lost.
    pub unclean_election: bool,
    /// Whether a worker that is stopped exits without handing over its shards (Kafka: `controlled.shutdown.enable=false`).
    pub abrupt_stop: bool,
    /// Whether a write counts as done as soon as it is sent to the owner (Kafka: `acks=0`).
    pub fire_and_forget: bool,
    /// How many writes a worker collects before it syncs its log to disk (Kafka: `log.flush.interval.messages`). It
    /// also syncs after 30 s. A machine failure loses the writes that aren't synced yet. With 0, every write is synced.
    pub sync_interval_writes: u32,
    /// Whether a worker has to write to the manager in order to take over a shard. If so, no takeover is possible while
    /// the manager's database is full (`manager_full`). With `false`, a waiting worker takes over as soon as the
    /// owner's lease expires, as with etcd's locks.
    pub takeover_writes: bool,
}

impl Default for Workers {
    fn default() -> Self {
        Self {
            count: 3,
            spares: 0,
            shards: 3,
            copies: 2,
            replication: Replication {
                mode: ReplicationMode::Sync,
                durability: Durability::Synced,
                fallback: Fallback::Degrade { after_us: 3_000_000 },
            },
            heartbeat_us: 1_000_000,
            recovery_us: 500_000,
            lease: LeaseConfig::default(),
            tokens: true,
            balancers: 1,
            strategy: Strategy::RoundRobin,
            ejection: None,
            timeout_us: 2_500_000,
            election: Election::None,
            min_in_sync: 0,
            unclean_election: false,
            abrupt_stop: false,
            fire_and_forget: false,
            sync_interval_writes: 0,
            takeover_writes: false,
        }
    }
}

impl Workers {
    /// Returns the options that concern the balancers.
    pub fn spread(&self) -> Spread {
        Spread { strategy: self.strategy, ejection: self.ejection, timeout_us: self.timeout_us }
    }
}

/// How balancers distribute the reads that any replica of a shard may answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Spread {
    /// See [`Workers::strategy`].
    pub strategy: Strategy,
    /// See [`Workers::ejection`].
    pub ejection: Option<Ejection>,
    /// See [`Workers::timeout_us`].
    pub timeout_us: Micros,
}

impl Default for Spread {
    fn default() -> Self {
        Workers::default().spread()
    }
}

impl HasOptions for Workers {
    const OPTIONS: &'static [Field] = &[
        up_to("count", 1, limits::POOL),
        up_to("spares", 0, limits::POOL - 1),
        up_to("shards", 1, limits::SHARDS as usize),
        up_to("copies", 1, limits::DATA_NODES),
        part::<Replication>("replication"),
        ms("heartbeat_us", MS, 600 * SECOND),
        ms("recovery_us", 0, HOUR),
        part::<LeaseConfig>("claim"),
        flag("tokens"),
        up_to("balancers", 1, limits::BALANCERS),
        ms("timeout_us", MS, 600 * SECOND),
        part::<Ejection>("ejection"),
        up_to("min_in_sync", 0, limits::DATA_NODES),
        flag("unclean_election"),
        flag("abrupt_stop"),
        flag("fire_and_forget"),
        count("sync_interval_writes", 0, 1_000_000_000),
        flag("takeover_writes"),
    ];
}

/// How the workers elect a coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Election {
    /// No coordinator is elected.
    None,
    /// ZooKeeper's recipe: each candidate watches the znode before its own.
    WatchPredecessor,
    /// The naive way: every candidate watches all the others, so any change wakes them all (the herd effect).
    WatchAll,
}

impl Election {
    /// Returns the election recipe, if there is an election.
    pub fn recipe(self) -> Option<Recipe> {
        match self {
            Self::None => None,
            Self::WatchPredecessor => Some(Recipe::WatchPredecessor),
            Self::WatchAll => Some(Recipe::WatchAll),
        }
    }
}

/// A manager ensemble whose lease decides who is master.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct ManagerLease {
    /// Whether the manager is etcd or ZooKeeper, and its options.
    pub ensemble: Manager,
    /// The number of servers (members) in the manager's ensemble.
    pub members: Members,
    /// The lease that the master holds in the manager: its TTL, and how it is renewed.
    #[serde(rename = "claim")]
    pub lease: LeaseConfig,
    /// An agent such as Patroni, which holds the lease and runs the database as a separate process. With `null`, the
    /// database process holds the lease itself.
    pub agent: Option<Agent>,
}

impl HasOptions for ManagerLease {
    const OPTIONS: &'static [Field] = &[
        up_to("members", 1, limits::ENSEMBLE),
        part::<LeaseConfig>("claim"),
        part::<Agent>("agent"),
        part::<Manager>("ensemble"),
    ];
}

/// Options of an agent that supervises the database on its machine, as Patroni does. The agent's loop runs once every
/// `claim.keep_alive_us` (Patroni: `loop_wait`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Agent {
    /// How long the master's database may take to restart after a crash, before the agent releases the leader lock.
    /// With 0, the agent starts a failover at once.
    pub primary_start_timeout_us: Micros,
    /// How long the database takes to restart after a crash.
    pub restart_us: Micros,
    /// How many writes a standby may be behind the master's last recorded position, and still be promoted. 0 means no
    /// limit; to allow no lag at all, set `zero_lag_only`.
    pub maximum_lag_on_failover: u32,
    /// Whether a standby can be promoted only if it has every write up to the master's last recorded position (Patroni:
    /// `maximum_lag_on_failover: 0`).
    pub zero_lag_only: bool,
    /// With `sync` replication: how many standbys are synchronous. `null` means one.
    pub synchronous_node_count: Option<u8>,
    /// The data nodes that are never promoted, by index (Patroni's tag `nofailover`). The standbys in `never_promoted`
    /// are excluded as well.
    pub nofailover: NodeSet,
    /// The data nodes that never become synchronous standbys, by index (Patroni's tag `nosync`).
    pub nosync: NodeSet,
    /// Maintenance mode: the agents don't start, demote or promote a database, unless the operator orders it.
    pub pause: bool,
}

impl Default for Agent {
    fn default() -> Self {
        Self {
            primary_start_timeout_us: 300_000_000,
            restart_us: 3_000_000,
            maximum_lag_on_failover: 0,
            zero_lag_only: false,
            synchronous_node_count: None,
            nofailover: NodeSet::default(),
            nosync: NodeSet::default(),
            pause: false,
        }
    }
}

impl Agent {
    /// Returns how many writes a standby may lack and still be promoted, or `None` if there is no limit.
    pub(in crate::ha) fn lag_limit(self) -> Option<u32> {
        if self.zero_lag_only { Some(0) } else { Some(self.maximum_lag_on_failover).filter(|limit| *limit > 0) }
    }
}

impl HasOptions for Agent {
    const OPTIONS: &'static [Field] = &[
        seconds("primary_start_timeout_us", 0, DAY),
        seconds("restart_us", 0, DAY),
        count("maximum_lag_on_failover", 0, 1_000_000_000),
        flag("zero_lag_only"),
        up_to("synchronous_node_count", 1, limits::DATA_NODES - 1).or_none(2),
        length("nofailover", limits::DATA_NODES),
        up_to("nofailover[]", 0, limits::DATA_NODES - 1),
        length("nosync", limits::DATA_NODES),
        up_to("nosync[]", 0, limits::DATA_NODES - 1),
        flag("pause"),
    ];
}

/// How many members an ensemble has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(transparent)]
pub struct Members(pub u8);

impl Default for Members {
    fn default() -> Self {
        Self(3)
    }
}

/// The etcd lease or ZooKeeper session by which a worker or master shows that it is alive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename = "Claim", default, deny_unknown_fields)]
pub struct LeaseConfig {
    /// The lease's time to live. After this long without a keep-alive, the manager considers the holder dead.
    pub ttl_us: Micros,
    /// The interval at which the holder renews its lease with a keep-alive.
    pub keep_alive_us: Micros,
    /// Whether the holder of the lease steps down as soon as its own clock says that the lease has expired. With
    /// `false`, it keeps serving until it is told that it has lost the lease.
    pub checked: bool,
    /// Whether a master that can't reach the manager keeps serving, as long as all other replicas answer its heartbeats
    /// (Patroni: `failsafe_mode`).
    pub failsafe: bool,
    /// How often candidates poll the manager for an expired lease (Kubernetes: the retry period of leader election).
    /// Each interval is random, between 1 and 2.2 times this value, and the first candidate that finds the lease
    /// expired takes it. With `null`, the manager chooses a candidate at once.
    pub poll_us: Option<Micros>,
    /// How long a master keeps trying to renew its lease before it steps down (Patroni: `retry_timeout`, Kubernetes:
    /// the renew deadline). With `null`, it keeps trying until the lease expires.
    pub retry_timeout_us: Option<Micros>,
}

impl Default for LeaseConfig {
    fn default() -> Self {
        Self {
            ttl_us: 10_000_000,
            keep_alive_us: 1_000_000,
            checked: true,
            failsafe: false,
            poll_us: None,
            retry_timeout_us: None,
        }
    }
}

impl HasOptions for LeaseConfig {
    const OPTIONS: &'static [Field] = &[
        seconds("ttl_us", MS, HOUR),
        seconds("keep_alive_us", MS, HOUR),
        flag("checked"),
        flag("failsafe"),
        seconds("poll_us", MS, HOUR).or_none(2_000_000),
        seconds("retry_timeout_us", MS, HOUR).or_none(5_000_000),
    ];
}
