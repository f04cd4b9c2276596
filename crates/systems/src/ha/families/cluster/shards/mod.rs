//! Sharded data: the workers that hold the shards, and the balancer that routes each request to its shard's owner.
//!
//! The [`manager`](crate::ha::manager) decides which worker owns each shard. This module only follows its decisions.

mod gateway;
mod read_balancing;
mod worker;

pub use crate::ha::patroni::Database;
pub use gateway::Gateway;
pub(in crate::ha) use worker::ShardLane;
pub use worker::{Worker, provision};

use crate::ha::shape::{Decider, Masters, Shape};

/// The shape of a sharded cluster with a manager.
pub const SHAPE: Shape = Shape {
    stores_data: true,
    masters: Masters::EachShard,
    decider: Decider::Manager,
    has_balancers: true,
    has_clients: true,
};
