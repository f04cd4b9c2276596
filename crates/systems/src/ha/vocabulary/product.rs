//! The products whose own rules replace those of the generic protocols.
//!
//! Each has a module in `products`. The other products are chosen by their options.

use ha_lab_sim::MachineId;
use serde::Serialize;

use crate::ha::patroni::Ineligible;

/// The product that the data nodes run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ProductKind {
    /// MySQL Group Replication.
    GroupReplication,
    /// Apache Kafka.
    Kafka,
    /// MySQL with MHA.
    Mha,
    /// Redis with Sentinel.
    Redis,
    /// Apache ZooKeeper.
    ZooKeeper,
    /// A MongoDB replica set.
    MongoDb,
    /// MySQL with orchestrator.
    Orchestrator,
    /// Pacemaker with Corosync.
    Pacemaker,
}

/// Why a product's own rules keep a node from becoming master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Hold {
    /// One of Patroni's rules.
    Patroni(Ineligible),
    /// MHA has aborted the failover, because this replica doesn't answer.
    DeadReplica(MachineId),
    /// A Group Replication member has restarted or was expelled, and no group has admitted it yet.
    OutsideGroup,
    /// A MongoDB arbiter has no data.
    Arbiter,
    /// The Sentinels have aborted the failover, because no replica qualifies.
    NoGoodReplica,
    /// MHA or orchestrator has replaced this master, and the operator hasn't made it a replica yet.
    Replaced,
}

impl Hold {
    /// Returns the words for the trace's hash.
    pub(in crate::ha) fn words(self) -> (u64, u64) {
        match self {
            Self::Patroni(why) => (0, why as u64),
            Self::DeadReplica(replica) => (1, replica.number().into()),
            Self::OutsideGroup => (2, 0),
            Self::Arbiter => (3, 0),
            Self::NoGoodReplica => (4, 0),
            Self::Replaced => (5, 0),
        }
    }
}
