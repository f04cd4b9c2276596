//! Kafka's in-sync replicas (ISR) and high watermark (`Partition.maybeShrinkIsr`, `maybeExpandIsr`, `maybeIncrementLeaderHW`).
//!
//! With `acks=1` or `acks=0`, no write waits for the ISR. The leader maintains it all the same: the controller elects only its
//! members, and consumers read only what all of them have. Below `min.insync.replicas`, they read nothing new.

use ha_lab_sim::{LocalTime, Micros, Outbox};

use super::{Replica, runs};
use crate::ha::config::{Config, Fallback, ReplicationMode};
use crate::ha::limits::{ABOVE_HIGH_WATERMARK, Limit};
use crate::ha::manager::registry::Registry;
use crate::ha::master_standby::{DataNode, Master};
use crate::ha::message::{Pos, RequestId};
use crate::ha::note::Note;
use crate::ha::system::Ha;
use crate::ha::vocabulary::node_set::{bits, indexes};

impl Config {
    /// Whether there is an ISR that writes don't wait for.
    pub(in crate::ha) fn has_unawaited_isr(&self) -> bool {
        runs(self) && self.nodes.replication.mode == ReplicationMode::Async
    }
}

/// Returns `replica.lag.time.max.ms`.
fn max_lag_us(replica: &DataNode) -> Micros {
    match replica.config.nodes.replication.fallback {
        Fallback::Degrade { after_us } => after_us,
        Fallback::Strict => replica.silence_limit_us(),
    }
}

/// Returns the time until a Kafka leader next looks for followers that lag, or `None` if it does in this heartbeat interval.
/// The `isr-expiration` task runs every half `replica.lag.time.max.ms`.
pub(crate) fn until_lag_check_us(replica: &DataNode, now: LocalTime) -> Option<Micros> {
    let period_us = max_lag_us(replica) / 2;
    let since_us = now.us().checked_rem(period_us).filter(|_| runs(&replica.config))?;
    (since_us >= replica.config.nodes.detection.heartbeat_us).then_some(period_us - since_us)
}

/// Whether a Kafka leader may hand over to a follower now. The controller elects any member of the ISR, whatever it still lacks
/// (`PartitionChangeBuilder`).
pub(crate) fn may_hand_over(replica: &DataNode, leader: &Master, to: usize) -> Option<bool> {
    runs(&replica.config).then(|| leader.in_sync.has(to))
}

/// Notes which brokers have no session in the controller's metadata.
pub(crate) fn update_fenced(replica: &mut DataNode, metadata: &Registry) {
    if runs(&replica.config) {
        super::own_mut(replica).fenced =
            bits(indexes(replica.holders).filter(|broker| !metadata.is_registered(*broker)));
    }
}

/// Whether a follower may join the ISR. One that is fenced or is shutting down may not (`Partition.isReplicaIsrEligible`).
pub(crate) fn may_join_in_sync(replica: &DataNode, follower: usize) -> bool {
    replica.product.get::<Replica>().is_none_or(|own| own.fenced >> follower & 1 == 0)
}

/// Starts a new leader's high watermark at what it was told as a follower.
pub(crate) fn inherit_high_watermark(replica: &mut DataNode) {
    if let Some(own) = replica.product.get_mut::<Replica>() {
        own.high_watermark = replica.committed;
    }
}

/// Returns the last index that reads from this node see.
fn readable_index(replica: &DataNode) -> u32 {
    match replica.as_master() {
        Some(_) if replica.config.has_unawaited_isr() => super::own(replica).high_watermark,
        Some(_) => replica.acknowledged(),
        None if runs(&replica.config) => replica.committed,
        None => replica.applied_index(),
    }
}

/// Returns the commit index that the standbys are told. Kafka's followers get the high watermark.
pub(crate) fn announced_commit(replica: &DataNode) -> u32 {
    if replica.config.has_unawaited_isr() { super::own(replica).high_watermark } else { replica.committed }
}

/// Raises the high watermark to what the whole ISR has, unless the ISR is smaller than `min.insync.replicas`.
pub(crate) fn advance_high_watermark(replica: &mut DataNode) {
    let Some(master) = replica.as_master().filter(|_| replica.config.has_unawaited_isr()) else { return };
    let minimum = replica.config.cluster().map_or(0, |cluster| cluster.workers.min_in_sync);
    if master.in_sync.members.count_ones() < minimum.into() {
        return;
    }
    let followers = indexes(master.in_sync.members & !(1 << replica.index));
    let replicated = followers.map(|node| master.peers[usize::from(node)].has).fold(replica.acknowledged(), u32::min);
    super::own_mut(replica).high_watermark = super::own(replica).high_watermark.max(replicated);
}

/// Returns the last index that may be compacted, as far as commits go. Reads need the data as of the high watermark, so a broker
/// keeps the entries after it, up to a limit.
pub(crate) fn settled_index(replica: &DataNode) -> u32 {
    if !replica.config.has_unawaited_isr() {
        return replica.committed;
    }
    readable_index(replica).max(replica.log.last_index().saturating_sub(ABOVE_HIGH_WATERMARK as u32))
}

/// Returns the version of a key that a read gets. It is too new if the log has been compacted past the high watermark.
pub(crate) fn readable_version(replica: &DataNode, id: RequestId, key: u8, out: &mut Outbox<Ha>) -> Pos {
    let index = readable_index(replica);
    let version = replica.log.version(key, index);
    if version.index > index && !id.is_probe && replica.config.has_unawaited_isr() {
        out.note(Note::LimitReached(Limit::EntriesAboveHighWatermark));
    }
    version
}

/// Removes the followers that have lagged for `replica.lag.time.max.ms`, and adds those that have caught up.
pub(crate) fn check_isr(replica: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    let Some(master) =
        replica.as_master().filter(|master| replica.config.has_unawaited_isr() && master.proposed.is_none())
    else {
        return;
    };
    let max_lag_us = until_lag_check_us(replica, now).map_or(max_lag_us(replica), |_| Micros::MAX);
    let heartbeat_us = replica.config.nodes.detection.heartbeat_us;
    let is_in_sync = |node: &u8| {
        let peer = &master.peers[usize::from(*node)];
        let is_current = peer.has >= replica.log.last_index();
        let lag_us = now.since(if is_current { peer.heard_at } else { peer.mark.1 });
        if master.in_sync.has((*node).into()) {
            is_current || lag_us <= max_lag_us
        } else {
            peer.keeps_up(heartbeat_us) && lag_us <= heartbeat_us && may_join_in_sync(replica, (*node).into())
        }
    };
    let members = bits(indexes(replica.holders).filter(is_in_sync)) | 1 << replica.index;
    if members != master.in_sync.members {
        replica.propose_in_sync(now, members, out);
    }
}
