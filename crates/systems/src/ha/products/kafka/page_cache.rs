//! When Kafka's writes reach the disk (`UnifiedLog.append`; "Application vs. OS Flush Management" in its manual).
//!
//! A broker syncs after `log.flush.interval.messages` writes, and when it stops. The operating system syncs what has waited for
//! 30 s. A machine failure loses the rest.

use ha_lab_sim::{LocalTime, Outbox};

use crate::ha::config::Config;
use crate::ha::master_standby::DataNode;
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
    /// Returns after how many writes a worker syncs its log, unless it syncs each.
    pub fn sync_interval_writes(&self) -> Option<u32> {
        self.cluster().map(|cluster| cluster.workers.sync_interval_writes).filter(|writes| *writes > 1)
    }
}

/// Syncs the log after enough writes or time, and when the broker stops.
pub(crate) fn sync_log_if_due(replica: &mut DataNode, now: LocalTime, is_stopping: bool, out: &mut Outbox<Ha>) {
    let Some(interval) = replica.config.sync_interval_writes() else { return };
    let end = replica.log.last();
    let is_due = |last: LastSync| {
        let writes = end.index.saturating_sub(last.end.index);
        last.end != end && (is_stopping || writes >= interval || now.since(last.at) >= WRITEBACK_US)
    };
    if super::own(replica).last_sync.is_none_or(is_due) {
        super::own_mut(replica).last_sync = Some(LastSync { at: now, end });
        replica.disk.pending.persist(Write::Flush, AfterSync::Log(0), out);
    }
}
