//! A data node as Redis 7. The [Sentinels](crate::ha::sentinel) are processes of their own.
//!
//! - `role`: it is master or replica because a Sentinel says so.
//! - `psync`: whether a replica can continue from its offset.
//! - `full_sync`: the writes that pile up during a full resync.
//! - `persistence`: what it keeps on its disk.
//! - `shutdown`: what a master waits for when it stops.

pub(crate) mod full_sync;
pub mod persistence;
pub(crate) mod psync;
pub mod role;
pub mod shutdown;

use ha_lab_sim::{LocalTime, MachineId, Micros};

use crate::ha::config::{Config, Decision, SilenceLimit};
use crate::ha::master_standby::DataNode;
use crate::ha::parts::durable::Durable;
use crate::ha::product::ProductKind;

/// The state of a Redis server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    /// When the replication connection was lost.
    link_lost_at: Option<LocalTime>,
    /// Bit *n*: node *n* doesn't know this node's replication ID, so they can't continue from an offset.
    strangers: u8,
    /// Whether the replication connection has been closed, or has reached `repl-timeout`.
    is_disconnected: bool,
    buffer: full_sync::Buffer,
    last_save: persistence::LastSave,
    /// The Sentinels that have reconnected during a stop, and sent nothing yet.
    new_connections: Vec<MachineId>,
}

/// Whether the data nodes run Redis.
pub fn runs(config: &Config) -> bool {
    config.runs(ProductKind::Redis)
}

/// Whether Sentinels choose the master. They can do that for generic nodes too, which then follow some of these rules.
pub(crate) fn has_sentinels(config: &Config) -> bool {
    matches!(config.nodes.decision, Decision::Sentinels(_))
}

/// Returns `repl-timeout`, after which a Redis master disconnects a replica and no longer counts it (`replicationCron`).
pub(crate) fn repl_timeout_us(config: &Config) -> Option<Micros> {
    let detection = config.nodes.detection;
    let SilenceLimit::Missed { heartbeats } = detection.limit else { return None };
    runs(config).then(|| u64::from(heartbeats) * detection.heartbeat_us)
}

impl Server {
    /// Returns the state of a node that has just started, if it is under Sentinels.
    pub(in crate::ha::products) fn start(config: &Config, _: &Durable) -> Option<Self> {
        has_sentinels(config).then(Self::default)
    }
}

fn own(node: &DataNode) -> &Server {
    node.product.get().expect("the node is under Sentinels")
}

fn own_mut(node: &mut DataNode) -> &mut Server {
    node.product.get_mut().expect("the node is under Sentinels")
}
