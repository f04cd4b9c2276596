//! Where Kafka's controller differs from the generic registry.
//!
//! Kafka 4.0 has no eligible leader replicas by default, so a replica that has left the ISR can't be elected. A broker leaves the
//! ISRs when its session ends, and not because it returns with an empty disk.

use super::runs;
use crate::ha::config::Config;
use crate::ha::entry::InSync;

/// The state that the registry has as Kafka's metadata.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Controller {
    /// The number of brokers over which the partitions' replicas were first assigned.
    brokers: u8,
}

impl Controller {
    /// Returns the controller, if the system is a Kafka cluster.
    pub fn new(config: &Config) -> Option<Self> {
        config.cluster().filter(|_| runs(config)).map(|cluster| Self { brokers: cluster.workers.count })
    }

    /// Returns a broker's position in the assignment of a partition. That of partition *p* begins at broker *p*.
    ///
    /// The controller compares neither logs nor loads: it elects the first replica of the assignment, also in an unclean
    /// election (`PartitionChangeBuilder.electAnyLeader`).
    pub fn position(self, partition: u8, broker: u8) -> u8 {
        let Self { brokers } = self;
        if broker < brokers { (broker + brokers - partition % brokers) % brokers } else { broker }
    }
}

/// Whether a broker that has lost its disk stays in an ISR. The last member does.
pub(crate) fn stays_in_isr(isr: InSync, broker: u8) -> bool {
    isr.members == 1 << broker
}

/// Whether this is Kafka, whose controller refuses a second process with a live broker's ID
/// (`ClusterControlManager.registerBroker`).
pub(crate) fn refuses_duplicate_ids(config: &Config) -> bool {
    runs(config)
}
