//! A log that isn't synced after every write, as with Kafka's `log.flush.interval.messages` or MySQL's `sync_binlog`.
//!
//! The node syncs after that many writes, and when it stops. The operating system syncs what has waited for 30 s. A machine
//! failure loses the rest.

use ha_lab_sim::{LocalTime, Outbox};

use super::DataNode;
use crate::ha::config::Config;
use crate::ha::message::Pos;
use crate::ha::parts::durable::{WRITEBACK_US, Write};
use crate::ha::parts::voter::AfterSync;
use crate::ha::system::Ha;

/// When a log was last synced, and where it ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct LastSync {
    at: LocalTime,
    end: Pos,
}

impl Config {
    /// Returns after how many writes a node syncs its log, unless it syncs each.
    pub fn sync_interval_writes(&self) -> Option<u32> {
        let of_workers = self.cluster().map(|cluster| cluster.workers.sync_interval_writes);
        Some(of_workers.unwrap_or(self.nodes.sync_interval_writes)).filter(|writes| *writes > 1)
    }
}

impl DataNode {
    /// Syncs the log after enough writes or time, and when the node stops.
    pub(in crate::ha) fn sync_log_if_due(&mut self, now: LocalTime, is_stopping: bool, out: &mut Outbox<Ha>) {
        let Some(interval) = self.config.sync_interval_writes() else { return };
        let end = self.log.last();
        let is_due = |last: LastSync| {
            // A broker counts every record, probes included.
            let is_full = end.index.saturating_sub(last.end.index) >= interval
                && (self.is_managed() || self.log.writes_after(last.end.index) >= interval);
            last.end != end && (is_stopping || is_full || now.since(last.at) >= WRITEBACK_US)
        };
        if self.disk.last_sync.is_none_or(is_due) {
            self.disk.last_sync = Some(LastSync { at: now, end });
            self.disk.pending.persist(Write::Flush, AfterSync::Log(0), out);
        }
    }
}
