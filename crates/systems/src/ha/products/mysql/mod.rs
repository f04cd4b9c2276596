//! A data node as a MySQL server under an external monitor. [`mha`](super::mha) and [`orchestrator`](super::orchestrator) have
//! the rules in which the two monitors differ.
//!
//! - `monitor`: when they hold a failover back.
//! - `topology`: a replaced master stays out.
//! - `shutdown`: what a source waits for when it stops.

pub mod monitor;
pub mod shutdown;
pub mod topology;

use ha_lab_sim::LocalTime;

use crate::ha::config::Config;
use crate::ha::master_standby::DataNode;
use crate::ha::parts::durable::Durable;
use crate::ha::product::ProductKind;
use crate::ha::topic::Topic;

/// The state of a monitored server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    /// Whether the master's machine has closed or refused the replication connection.
    link_reset: bool,
    /// Until when automatic failover is blocked.
    cooldown_until: LocalTime,
    /// Whether this node has been pointed at the next master, by a switchover or by the operator.
    may_follow: bool,
}

impl Config {
    /// Whether the standbys' votes stand in for MHA's manager or for orchestrator.
    pub fn has_external_monitor(&self) -> bool {
        self.runs(ProductKind::Mha) || self.runs(ProductKind::Orchestrator)
    }
}

/// Whether there is an external monitor, and the messages on a topic only stand in for its checks and orders. Nothing
/// tells a real master that it has been replaced.
pub(crate) fn lacks_messages_on(config: &Config, topic: Topic) -> bool {
    config.has_external_monitor()
        && matches!(topic, Topic::PreVote | Topic::Vote | Topic::Handover | Topic::Heartbeat | Topic::Rejection)
}

impl Server {
    /// Returns the state of a node that has just started, if it has a monitor.
    pub(in crate::ha::products) fn start(config: &Config, durable: &Durable) -> Option<Self> {
        let is_monitored = config.monitor().is_some() || config.has_external_monitor();
        is_monitored.then_some(Self { link_reset: false, cooldown_until: durable.cooldown_until, may_follow: false })
    }
}

fn own(node: &DataNode) -> &Server {
    node.product.get().expect("the node has a monitor")
}

fn own_mut(node: &mut DataNode) -> &mut Server {
    node.product.get_mut().expect("the node has a monitor")
}
