//! A replica's output buffer during a full resync (`networking.c`: `checkClientOutputBufferLimits`).
//!
//! From the fork on, the master buffers every write for the replica. If the buffer reaches a limit before the replica has
//! loaded the snapshot, the master closes the connection, and the resync starts again. The replica keeps that count here,
//! because the simulated master sends it the writes at once.

use ha_lab_sim::{LocalTime, Outbox};

use super::Server;
use crate::ha::config::{Config, Decision};
use crate::ha::master_standby::DataNode;
use crate::ha::message::Entry;
use crate::ha::note::{LagNote, Note};
use crate::ha::sentinel::FullSync;
use crate::ha::system::Ha;

/// The writes that the master holds for a replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Buffer {
    /// When the master forks.
    fork_at: LocalTime,
    writes: u32,
    /// Since when it has been at the soft limit.
    full_since: Option<LocalTime>,
}

/// Returns the options of a full resync. Without Sentinels, the transfer takes no time.
pub(crate) fn options(config: &Config) -> FullSync {
    if let Decision::Sentinels(sentinels) = &config.nodes.decision { sentinels.full_sync } else { FullSync::default() }
}

/// Empties the buffer, because a full resync begins.
pub(crate) fn resync_begins(server: &mut DataNode, now: LocalTime) {
    let fork_at = now.after(server.config.nodes.copy_us);
    if let Some(own) = server.product.get_mut::<Server>() {
        own.buffer = Buffer { fork_at, ..Buffer::default() };
    }
}

/// Adds entries to the buffer, and returns whether it has reached a limit.
pub(crate) fn overflows_during_resync(
    server: &mut DataNode,
    now: LocalTime,
    entries: &[Entry],
    out: &mut Outbox<Ha>,
) -> bool {
    let (limits, backlog) = (options(&server.config), server.config.nodes.log_writes.unwrap_or(0));
    let Some(Server { buffer, .. }) = server.product.get_mut() else { return false };
    if now < buffer.fork_at {
        return false;
    }
    let is_after_fork = |entry: &&Entry| entry.age_us(now) <= now.since(buffer.fork_at).cast_signed();
    buffer.writes += entries.iter().filter(|entry| entry.is_write()).filter(is_after_fork).count() as u32;
    // The buffer shares its memory with the backlog, so a smaller hard limit has no effect.
    let is_at_hard_limit = limits.hard_limit_writes > 0 && buffer.writes >= limits.hard_limit_writes.max(backlog);
    let is_at_soft_limit = limits.soft_limit_writes > 0 && buffer.writes >= limits.soft_limit_writes;
    let overflows =
        is_at_hard_limit || is_at_soft_limit && now.since(*buffer.full_since.get_or_insert(now)) > limits.soft_limit_us;
    if overflows {
        out.note(Note::Lag(LagNote::BufferOverflow { writes: buffer.writes }));
    }
    overflows
}
