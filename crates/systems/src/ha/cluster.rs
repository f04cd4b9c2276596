//! Re-exports [`manager`](super::manager) and [`shards`](super::shards) under their released name. New code uses those.

pub use super::manager::*;
pub use super::shards::*;
