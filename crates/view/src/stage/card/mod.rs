//! Cards.

pub mod cluster;
pub(crate) mod lease;
pub(crate) mod log;
pub(crate) mod member;
pub(crate) mod node;
pub mod pool;
pub(crate) mod quorum;
pub mod simple;
pub(crate) mod text;
