//! The cluster's manager: an ensemble that agrees on one log, and survives as long as its majority does.
//!
//! Each protocol core is a pure state machine with its own types, independent of the lab's messages and notes. It takes
//! an input and returns effects that map one to one onto those of [`sim::Outbox`](ha_lab_sim::Outbox). The process that
//! embeds it, [`member`], interprets the log.

pub(in crate::ha) mod briefs;
mod config;
mod disk;
mod entries;
pub mod member;
pub mod registry;
mod service;
pub mod tree;

pub use config::{
    Agent, Cluster, ClusterConfig, Continuous, DataPath, Election, EnsembleConfig, EnsembleStatus, Etcd, Hashicorp,
    Jvm, LeaseConfig, Manager, ManagerLease, Members, Protocol, Reads, Spread, Ticks, Timing, Wire, Workers, Zookeeper,
};
pub use disk::MemberDisk;
pub use entries::LogRef;
pub use ha_lab_consensus::{raft, zab};
pub use member::Member;
pub use service::{Applied, Cmd, Ensemble, LoggedCommand, State};

use crate::ha::shape::{Decider, Masters, Shape};

/// The shape of an ensemble that holds the client data itself.
pub const ENSEMBLE: Shape = Shape {
    stores_data: true,
    masters: Masters::One,
    decider: Decider::Members,
    has_balancers: false,
    has_clients: true,
};
