//! Kafka's in-sync replicas (ISR) while producers use `acks=1` or `acks=0` (`Partition.maybeShrinkIsr`, `maybeExpandIsr`).
//!
//! No write waits for the ISR, but the leader maintains it all the same, and the controller elects only its members.

use ha_lab_sim::{LocalTime, Outbox};

use super::DataNode;
use crate::ha::config::{Config, Fallback, ReplicationMode};
use crate::ha::node_set::{bits, indexes};
use crate::ha::program::Program;
use crate::ha::system::Ha;

impl Config {
    /// Whether there is an ISR that writes don't wait for.
    pub(in crate::ha) fn has_unawaited_isr(&self) -> bool {
        self.runs(Program::Kafka) && self.nodes.replication.mode == ReplicationMode::Async
    }
}

impl DataNode {
    /// Removes the followers that have lagged for `replica.lag.time.max.ms`, and adds those that have caught up.
    pub(super) fn check_isr(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let Some(master) =
            self.as_master().filter(|master| self.config.has_unawaited_isr() && master.proposed.is_none())
        else {
            return;
        };
        let max_lag_us = match self.config.nodes.replication.fallback {
            Fallback::Degrade { after_us } => after_us,
            Fallback::Strict => self.silence_limit_us(),
        };
        let heartbeat_us = self.config.nodes.detection.heartbeat_us;
        let is_in_sync = |node: &u8| {
            let peer = &master.peers[usize::from(*node)];
            let is_current = peer.has >= self.log.last_index();
            let lag_us = now.since(if is_current { peer.heard_at } else { peer.mark.1 });
            if master.in_sync.has((*node).into()) {
                is_current || lag_us <= max_lag_us
            } else {
                peer.keeps_up(heartbeat_us) && lag_us <= heartbeat_us
            }
        };
        let members = bits(indexes(self.holders).filter(is_in_sync)) | 1 << self.index;
        if members != master.in_sync.members {
            self.propose_in_sync(now, members, out);
        }
    }
}
