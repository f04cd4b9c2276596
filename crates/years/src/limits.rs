//! Limits of a simulation of years. `ha-lab-study` exports them with its own.

/// The maximum number of threads.
pub const THREADS: usize = 1_024;
/// The maximum number of years in a component-level study.
pub const YEARS: u64 = 1_000_000_000;
/// The maximum size of a system model document, in bytes.
pub const MODEL_BYTES: usize = 1 << 20;
/// The maximum size of a shard's result file, in bytes, including its system model.
pub const SHARD_BYTES: usize = 2 << 20;
/// The maximum number of shards in a study.
pub const SHARDS: u64 = 100_000;
/// The maximum number of samples in an empirical distribution.
pub const TIMES: usize = 10_000;
/// The number of events kept in a history up to and including the start of the outage.
pub(crate) const HISTORY_BEFORE: usize = 8;
/// The number of events kept in a history during the outage.
pub(crate) const HISTORY_DURING: usize = 8;
/// The maximum number of additional failure modes of a node.
pub(crate) const OTHER_CAUSES: usize = 8;
/// The maximum number of dependencies in a system model.
pub(crate) const DEPENDENCIES: usize = 6;
/// The maximum number of zones in a system model.
pub const ZONES: usize = 16;
/// The maximum number of blocks in a diagram, including those added for common-cause failures.
pub const BLOCKS: usize = 300;
/// The maximum number of events in an importance sampling chunk. A system that needs more is almost never fully
/// healthy.
pub(crate) const RARE_EVENTS: u64 = 10_000_000;
