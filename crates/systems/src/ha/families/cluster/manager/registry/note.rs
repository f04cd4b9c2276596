//! Trace notes about the registry. Only the ensemble's leader logs a change when it applies it, although a new leader
//! may repeat the old one's last notes. Workers and balancers log the events of their own sessions.

use ha_lab_sim::{MachineId, Micros, StableHash};
use serde::Serialize;

use super::Revision;
use crate::ha::entry::InSync;
use crate::ha::manager::tree::{self, Change, Event};

/// A trace note about the registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Note {
    /// A worker has registered.
    Registered {
        /// The worker's index.
        worker: u8,
        /// The worker's lease or session.
        lease: Revision,
        /// ZooKeeper: the number of the worker's sequential node.
        sequence: Option<u32>,
    },
    /// A lease has expired on the leader, which proposes to revoke it.
    Expired {
        /// The worker's index.
        worker: u8,
        /// The lease or session.
        lease: Revision,
        /// How long the leader received no keep-alive.
        silent_us: Micros,
    },
    /// A lease has been revoked.
    Revoked {
        /// The worker's index.
        worker: u8,
        /// The lease or session.
        lease: Revision,
    },
    /// The owner's lease has expired, but it keeps the shard because all other replicas hear it (failsafe mode).
    Spared {
        /// The shard's index.
        shard: u8,
        /// The owner.
        worker: u8,
        /// The owner's fencing token.
        token: Revision,
    },
    /// A shard without an owner has been assigned one.
    Assigned {
        /// The shard's index.
        shard: u8,
        /// The owner.
        worker: u8,
        /// The owner's fencing token.
        token: Revision,
    },
    /// A shard has lost its owner, and no live worker has all of its data.
    Vacant {
        /// The shard's index.
        shard: u8,
        /// The last owner's token.
        token: Revision,
    },
    /// A worker has registered after losing its disk, and no longer counts as in sync.
    Emptied {
        /// The worker's index.
        worker: u8,
    },
    /// The last disk known to have all of a shard's data is lost. Acknowledged writes may be lost, so the shard is not
    /// assigned.
    Lost {
        /// The shard's index.
        shard: u8,
    },
    /// The operator has accepted data loss on a shard, and a worker becomes owner with the data that it has.
    LossAccepted {
        /// The shard's index.
        shard: u8,
        /// The owner.
        worker: u8,
    },
    /// An owner has handed its shard over.
    HandedOver {
        /// The shard's index.
        shard: u8,
        /// The previous owner.
        from: u8,
        /// The new owner.
        to: u8,
        /// The new owner's fencing token.
        token: Revision,
    },
    /// A shard's in-sync set has changed.
    Recorded {
        /// The shard's index.
        shard: u8,
        /// The new in-sync set.
        set: InSync,
    },
    /// A shard's replica placement has changed.
    Placed {
        /// The shard's index.
        shard: u8,
        /// Bit *i*: worker *i*.
        holders: u8,
    },
    /// A shard's owner has been asked to hand it over.
    Moving {
        /// The shard's index.
        shard: u8,
        /// The successor.
        to: u8,
    },
    /// A worker is being drained.
    Draining {
        /// The worker's index.
        worker: u8,
    },
    /// A draining worker no longer owns or holds any shard.
    Drained {
        /// The worker's index.
        worker: u8,
    },
    /// A worker may be assigned shards again.
    Ready {
        /// The worker's index.
        worker: u8,
    },
    /// A balancer's watch on the registry has fired.
    WatchFired {
        /// The revision in the notification.
        revision: Revision,
    },
    /// A worker or balancer has switched to another member.
    SessionMoved {
        /// The new member.
        member: MachineId,
    },
    /// A member rejects a client that has seen a newer revision than its own.
    TooNew {
        /// The client.
        client: MachineId,
        /// The newest revision that the client has seen.
        seen: Revision,
        /// The member's revision.
        mine: Revision,
    },
    /// A worker has lost its lease.
    #[serde(rename = "claim_lost")]
    LeaseLost {
        /// The lease or session.
        lease: Revision,
        /// Whether the manager reported the loss. Otherwise the lease expired by the worker's own clock.
        told: bool,
    },
    /// A znode has changed.
    Znode {
        /// The znode's path.
        path: tree::Path,
        /// The kind of change.
        change: Change,
    },
    /// A candidate for coordinator waits for its turn.
    Waits {
        /// The znode that it watches: its predecessor, or the parent of all candidates.
        on: tree::Path,
    },
    /// A worker's watch on a znode has fired.
    NodeFired {
        /// The znode's path.
        path: tree::Path,
        /// The event that triggered the watch.
        event: Event,
    },
    /// A worker becomes, or ceases to be, the coordinator.
    Coordinates {
        /// The worker's znode.
        node: tree::Path,
        /// Whether the worker is now the coordinator.
        on: bool,
    },
    /// An owner gives up its lease, because it could not renew it within the retry timeout.
    RenewalFailed {
        /// The lease.
        lease: Revision,
        /// How long the owner tried to renew it.
        tried_us: Micros,
    },
    /// A worker that has registered again waits for its old lease to end.
    Queued {
        /// The worker's index.
        worker: u8,
        /// The old lease or session.
        behind: Revision,
    },
    /// A Kafka broker exits, because it couldn't register in time after its start.
    RegistrationTimedOut {
        /// How long the broker tried to register.
        tried_us: Micros,
    },
}

impl StableHash for Note {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        let pack = |index: u8, revision: Revision| u64::from(index) | u64::from(revision) << 8;
        let id = |machine: MachineId| u64::from(machine.number());
        let (tag, a, b): (u64, u64, u64) = match *self {
            Self::Registered { worker, lease, sequence } => {
                (1, pack(worker, lease), sequence.map_or(0, |sequence| u64::from(sequence) + 1))
            }
            Self::Expired { worker, lease, silent_us } => (2, pack(worker, lease), silent_us),
            Self::Revoked { worker, lease } => (3, pack(worker, lease), 0),
            Self::Assigned { shard, worker, token } => (4, pack(shard, token), worker.into()),
            Self::Vacant { shard, token } => (5, pack(shard, token), 0),
            Self::HandedOver { shard, from, to, token } => {
                (6, pack(shard, token), u64::from(from) | u64::from(to) << 8)
            }
            Self::Recorded { shard, set } => {
                (7, pack(shard, set.epoch), u64::from(set.version) << 32 | u64::from(set.members))
            }
            Self::Placed { shard, holders } => (8, shard.into(), holders.into()),
            Self::Moving { shard, to } => (9, shard.into(), to.into()),
            Self::Draining { worker } => (10, worker.into(), 0),
            Self::Drained { worker } => (11, worker.into(), 0),
            Self::Ready { worker } => (12, worker.into(), 0),
            Self::WatchFired { revision } => (13, revision.into(), 0),
            Self::SessionMoved { member } => (14, id(member), 0),
            Self::TooNew { client, seen, mine } => (15, id(client), u64::from(seen) << 32 | u64::from(mine)),
            Self::LeaseLost { lease, told: reported } => (16, lease.into(), reported.into()),
            Self::Emptied { worker } => (17, worker.into(), 0),
            Self::Lost { shard } => (18, shard.into(), 0),
            Self::LossAccepted { shard, worker } => (19, shard.into(), worker.into()),
            Self::Znode { path, change } => (20, path.code(), change.code()),
            Self::Waits { on } => (21, on.code(), 0),
            Self::NodeFired { path, event } => (22, path.code(), event as u64),
            Self::Coordinates { node, on } => (23, node.code(), on.into()),
            Self::Spared { shard, worker, token } => (24, pack(shard, token), worker.into()),
            Self::RenewalFailed { lease, tried_us } => (25, lease.into(), tried_us),
            Self::Queued { worker, behind } => (26, pack(worker, behind), 0),
            Self::RegistrationTimedOut { tried_us } => (27, 0, tried_us),
        };
        sink(tag << 56 ^ a);
        sink(b);
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_note_stays_within_its_size_limit() {
        assert!(size_of::<super::Note>() <= 24, "{} bytes", size_of::<super::Note>());
    }
}
