//! The hooks for replication: connections, the log, the in-sync set, and a write's acknowledgement.

use ha_lab_sim::{CloseReason, LocalTime, Micros, Outbox};

use crate::ha::config::{Config, NodeConfig};
use crate::ha::master_standby::{DataNode, Master};
use crate::ha::message::{Entry, Pos, RequestId};
use crate::ha::parts::voter::AfterSync;
use crate::ha::parts::write_quorum::Confirmations;
pub(crate) use crate::ha::products::group_replication::join::{wait_for_exchange, wait_for_newcomers};
pub(crate) use crate::ha::products::kafka::isr::{announced_commit, may_join_in_sync, settled_index};
use crate::ha::products::patroni::postgresql;
pub(crate) use crate::ha::products::redis::full_sync::{overflows_during_resync, resync_begins};
pub(crate) use crate::ha::products::redis::psync::needs_full_resync;
use crate::ha::products::{group_replication, kafka, mysql, redis};
use crate::ha::system::Ha;

// ---- connections -------------------------------------------------------------------------------------

/// Called on a standby before it connects to its master. Returns false if the real product would have kept its connection.
pub fn connects(node: &mut DataNode) -> bool {
    mysql::monitor::reconnect(node);
    if redis::psync::lacks_offset(node) {
        redis::psync::need_full_resync(node);
    }
    redis::psync::has_reconnected(node)
}

/// Called on the master when a standby connects.
pub(crate) fn standby_connected(node: &DataNode, now: LocalTime, standby: usize, out: &mut Outbox<Ha>) {
    mysql::monitor::share_cooldown(node, now, node.config.layout.data[standby], out);
    redis::psync::refuse_partial_resync(node, standby, out);
}

/// Called on a standby whose connection to the master has closed.
pub(crate) fn disconnected(node: &mut DataNode, now: LocalTime, reason: CloseReason, out: &mut Outbox<Ha>) {
    if redis::has_sentinels(&node.config) {
        redis::role::link_lost(node, now);
        redis::psync::connection_ended(node, reason != CloseReason::TimedOut);
    } else if reason != CloseReason::TimedOut {
        mysql::monitor::confirm_failure(node, now, out);
    }
}

// ---- the log -----------------------------------------------------------------------------------------

/// Called on a standby that accepts the master's entries, or its snapshot.
pub(crate) fn accepts_data(node: &mut DataNode, is_snapshot: bool) {
    redis::psync::adopt_id(node);
    if is_snapshot {
        redis::persistence::snapshot_received(node);
    }
}

/// Called when entries have been added to the log, or have `replaced` others. Returns whether they stay off the disk.
pub(crate) fn keeps_in_memory(node: &mut DataNode, entries: &[Entry], replaced: bool, out: &mut Outbox<Ha>) -> bool {
    let has_only_snapshots = redis::persistence::has_only_snapshots(node);
    if has_only_snapshots {
        redis::persistence::keep_in_memory(node, entries, replaced, out);
    }
    has_only_snapshots
}

/// Called to write the data again after the disk has failed. Returns whether the product has done that.
pub(crate) fn rewrites_data(node: &mut DataNode, out: &mut Outbox<Ha>) -> bool {
    let has_only_snapshots = redis::persistence::has_only_snapshots(node);
    if has_only_snapshots {
        redis::persistence::write_snapshot(node, AfterSync::Recovered(node.log.last_index()), out);
    }
    has_only_snapshots
}

/// Returns the version of a key that a read gets.
pub fn read(node: &mut DataNode, id: RequestId, key: u8, out: &mut Outbox<Ha>) -> Pos {
    kafka::isr::advance_high_watermark(node);
    kafka::isr::readable_version(node, id, key, out)
}

// ---- acknowledgements --------------------------------------------------------------------------------

/// Returns the confirmations that a write needs.
pub fn confirmations(node: &DataNode, master: &Master) -> Option<Confirmations> {
    let nodes = ((1_u16 << master.peers.len()) - 1) as u8;
    postgresql::confirmations(node)
        .map(|names| Confirmations { from: names.from & nodes, ..names })
        .or_else(|| group_replication::group_majority(node, master))
}

/// Called on the master when a standby has confirmed entries.
pub(crate) fn standby_confirmed(node: &mut DataNode, standby: usize) {
    redis::psync::replica_synced(node, standby);
    kafka::isr::advance_high_watermark(node);
}

/// Returns how much longer the master waits for a standby, if the replication timeout ends at this time.
pub(crate) fn extra_timeout_us(node: &DataNode, at: LocalTime) -> Option<Micros> {
    kafka::isr::until_lag_check_us(node, at)
}

// ---- the in-sync set ---------------------------------------------------------------------------------

/// Whether the master needs replies to its heartbeats, to know which nodes are up.
pub(crate) fn tracks_members(config: &Config) -> bool {
    group_replication::runs(config) || config.has_unawaited_isr()
}

/// Whether the master no longer sends heartbeats.
pub(crate) fn skips_heartbeat(node: &DataNode, now: LocalTime) -> bool {
    mysql::shutdown::fails_monitor_checks(node, now)
}

/// Called on the master in each heartbeat interval.
pub(crate) fn check_members(node: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    group_replication::check_group(node, now, out);
    kafka::isr::check_isr(node, now, out);
}

/// Whether an agent chooses the synchronous standbys, so that the node changes no in-sync set.
pub(crate) fn agent_sets_standbys(node: &DataNode) -> bool {
    postgresql::confirmations(node).is_some()
}

/// Whether the product maintains the in-sync set, so that there is no replication timeout.
pub(crate) fn owns_in_sync_set(node: &DataNode) -> bool {
    agent_sets_standbys(node) || group_replication::runs(&node.config)
}

/// Called on the master when a standby has made progress or is gone. Returns whether the product maintains the in-sync set.
pub(crate) fn updates_in_sync_set(node: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) -> bool {
    if group_replication::runs(&node.config) && !agent_sets_standbys(node) {
        group_replication::update_group(node, now, out);
    }
    owns_in_sync_set(node)
}

/// Whether enough machines (a bit set) have recorded a proposed in-sync set.
pub fn is_recorded(config: &Config, master: &Master, recorded_by: u32) -> Option<bool> {
    group_replication::is_agreed(config, master, recorded_by)
}

/// Whether the number of synchronous standbys is lowered when there are too few.
pub(crate) fn lowers_sync_count(nodes: &NodeConfig) -> bool {
    nodes.agent().is_some()
}
