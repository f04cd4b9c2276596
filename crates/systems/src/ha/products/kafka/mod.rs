//! Kafka without ZooKeeper. A broker is a cluster's worker, and a partition is a shard.
//!
//! - `isr`: the in-sync replicas and the high watermark.
//! - `broker`: how a broker starts and stops.
//! - `controller`: how the controller elects leaders and treats a lost disk.

pub mod broker;
pub(crate) mod controller;
pub(crate) mod isr;

use crate::ha::config::Config;
use crate::ha::master_standby::DataNode;
use crate::ha::parts::durable::Durable;
use crate::ha::product::ProductKind;
use crate::ha::topic::Topic;

/// The state of one partition's replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Replica {
    /// On the leader: the last index that consumers can read.
    high_watermark: u32,
    /// The brokers without a session, as a bit set.
    fenced: u8,
}

fn runs(config: &Config) -> bool {
    config.runs(ProductKind::Kafka)
}

/// Whether this is Kafka, and it has no messages on a topic. Followers and controllers fetch from their leader instead, and
/// only the controller moves a partition.
pub(crate) fn lacks_messages_on(config: &Config, topic: Topic) -> bool {
    runs(config) && matches!(topic, Topic::Heartbeat | Topic::LeaderHeartbeat | Topic::Transfer)
}

impl Config {
    /// Whether the load balancers stand in for the clients' own metadata.
    pub fn has_stand_in_routers(&self) -> bool {
        runs(self)
    }
}

impl Replica {
    /// Returns the state of a node that has just started, if it is a broker.
    pub(in crate::ha::products) fn start(config: &Config, _: &Durable) -> Option<Self> {
        runs(config).then(Self::default)
    }
}

fn own(node: &DataNode) -> &Replica {
    node.product.get().expect("the node is a broker")
}

fn own_mut(node: &mut DataNode) -> &mut Replica {
    node.product.get_mut().expect("the node is a broker")
}
