//! Messages and timers between the manager and its clients, the workers and balancers.
//!
//! A client and a member exchange all messages on one connection, in order.

use std::rc::Rc;

use ha_lab_sim::{MachineId, StableHash};
use serde::Serialize;

use super::{Outcome, Registry, RegistryCommand, Revision, ShardReports};
use crate::ha::manager::tree;

/// Identifies a client's command, so that the reply can be matched to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct CommandId {
    /// The requesting client.
    pub client: MachineId,
    /// The request number. As in etcd (`idutil`), a client's numbers start from its boot time, so a reply from before a
    /// restart is never mistaken for a current one.
    pub number: u32,
    /// The newest revision that the client knew. A `Grant` is stale if its worker has a newer lease.
    pub seen: Revision,
}

/// A message of the registry protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// A client starts watching the registry.
    Watch {
        /// The revision of the client's copy. The watch starts after it.
        has: Revision,
        /// The newest revision that the client knows of.
        seen: Revision,
    },
    /// The registry at some revision. etcd streams every revision in order; ZooKeeper sends the newest on request.
    Map(Rc<Registry>),
    /// A one-shot watch has fired (ZooKeeper). The client must set it again.
    Fired {
        /// The revision that triggered the watch.
        revision: Revision,
    },
    /// A client's keep-alive, which also renews its lease.
    KeepAlive {
        /// The keep-alive's sequence number.
        round: u32,
        /// The worker and the lease to renew.
        lease: Option<(u8, Revision)>,
        /// The newest revision that the client has seen.
        seen: Revision,
        /// The worker's log positions, which tell the manager which replica is most up to date.
        logs: ShardReports,
    },
    /// Acknowledges a keep-alive and renews the lease.
    Kept {
        /// The keep-alive's sequence number.
        round: u32,
    },
    /// The client's lease no longer exists.
    Gone {
        /// The lease or session.
        lease: Revision,
    },
    /// A client requests a change.
    Order {
        /// The request number.
        number: u32,
        /// The newest revision that the client knows of.
        seen: Revision,
        /// The change.
        order: RegistryCommand,
    },
    /// The result of a command.
    Ordered {
        /// The request number.
        number: u32,
        /// The result.
        outcome: Outcome,
    },
    /// ZooKeeper: a client reads a znode.
    Look {
        /// The request number.
        number: u32,
        /// Index of the newest entry that the client has seen applied.
        applied: u32,
        /// The znode's path.
        path: tree::Path,
        /// What to read.
        what: tree::ReadKind,
        /// Whether to set a watch on the result.
        watch: bool,
    },
    /// The result of a read, from the member's applied state.
    Found {
        /// The request number.
        number: u32,
        /// The result.
        found: Rc<tree::ReadResult>,
    },
    /// A one-shot watch on a znode has fired.
    NodeFired {
        /// The znode's path.
        path: tree::Path,
        /// The event that triggered the watch.
        event: tree::Event,
    },
    /// The member has no leader, so the client should try another member.
    Unavailable,
    /// The client has seen a newer revision than this member, so it should try another member.
    TooNew,
    /// etcd: a member forwards a command to its leader.
    ForwardOrder {
        /// The client's request.
        ask: CommandId,
        /// The change.
        order: RegistryCommand,
    },
    /// A member forwards a keep-alive to its leader: every one in etcd, and a session's first on this member in
    /// ZooKeeper.
    ForwardKeepAlive {
        /// The client that sent the keep-alive.
        client: MachineId,
        /// The keep-alive's sequence number.
        round: u32,
        /// The worker and the lease to renew.
        lease: (u8, Revision),
        /// The worker's log positions.
        logs: ShardReports,
    },
    /// The leader's reply to a forwarded keep-alive.
    ForwardKept {
        /// The client that sent the keep-alive.
        client: MachineId,
        /// The keep-alive's sequence number.
        round: u32,
        /// The worker and its lease.
        lease: (u8, Revision),
        /// Whether the lease was renewed. If not, it no longer exists.
        kept: bool,
    },
}

/// A timer of the registry protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Timer {
    /// A client's next keep-alive.
    KeepAlive,
    /// A worker's lease expires by its own clock.
    #[serde(rename = "claim")]
    OwnLease,
    /// A worker polls whether it may take over.
    Look,
    /// On the etcd leader: this worker's lease expires.
    Lease(u8),
    /// On the ZooKeeper leader: session timeouts advance by one tick.
    Tick,
    /// A worker's keep-alive is still unanswered: it tries another member, or gives up.
    Retry,
    /// A Kafka broker that has started gives up registering.
    Registration,
}

impl StableHash for Timer {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        sink(match *self {
            Self::KeepAlive => 1,
            Self::OwnLease => 2,
            Self::Look => 5,
            Self::Lease(worker) => 3 | u64::from(worker) << 8,
            Self::Tick => 4,
            Self::Retry => 6,
            Self::Registration => 7,
        });
    }
}
