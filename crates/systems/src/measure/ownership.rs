//! Tracks a shard's owner according to the manager, and any *stale holder* that acts as master without owning it.
//!
//! 1. The manager assigns the shard under a token, and takes it away when the owner's lease is revoked.
//! 2. A node that acknowledges writes or sends heartbeats without owning the shard is a stale holder. One episode lasts
//!    from its first such act until it stops (steps down, follows, or loses its process) or owns the shard again.
//!
//! That alone is not a split brain: a stale holder may be unable to acknowledge.

use crate::ha::limits::SEATS;

/// A shard's ownership, according to the trace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Ownership {
    owner: Option<usize>,
    /// The token of the current or last owner.
    token: u32,
    /// Whether each node is acting as master without owning the shard.
    stale: [bool; SEATS],
    episodes: u32,
}

impl Ownership {
    /// Records an assignment by the manager. A new leader may repeat its predecessor's notes.
    pub(super) fn assigned(&mut self, node: usize, token: u32) {
        if token >= self.token {
            (self.owner, self.token) = (Some(node), token);
            self.stale[node] = false;
        }
    }

    /// Records that a node takes over the shard. A new token implies an assignment by the manager.
    pub(super) fn taken_over(&mut self, node: usize, token: u32) {
        if token > self.token {
            self.assigned(node, token);
        }
    }

    /// Records that a node's lease, and with it its ownership, has been revoked.
    pub(super) fn revoked(&mut self, node: usize) {
        if self.owner == Some(node) {
            self.owner = None;
        }
    }

    /// Records that a node acts as master. Returns whether it is a stale holder.
    pub(super) fn acts(&mut self, node: usize) -> bool {
        let stale = self.token > 0 && self.owner != Some(node);
        self.episodes += u32::from(stale && !self.stale[node]);
        self.stale[node] = stale;
        stale
    }

    /// Records that a node no longer believes that it is master.
    pub(super) fn stopped(&mut self, node: usize) {
        self.stale[node] = false;
    }

    /// Returns the number of stale holder episodes.
    pub(super) fn episodes(&self) -> u32 {
        self.episodes
    }
}
