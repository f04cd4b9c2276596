//! Limits of a study.

pub use crate::compat::limits::*;

/// The maximum number of runs.
pub const RUNS: u64 = 1_000_000;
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
pub const HISTORY_BEFORE: usize = 8;
/// The number of events kept in a history during the outage.
pub const HISTORY_DURING: usize = 8;
/// The maximum number of additional failure modes of a node.
pub const OTHER_CAUSES: usize = 8;
/// The maximum number of dependencies in a system model.
pub const DEPENDENCIES: usize = 6;
/// The maximum number of zones in a system model.
pub const ZONES: usize = 16;
/// The maximum number of blocks in a diagram, including those added for common-cause failures.
pub const BLOCKS: usize = 300;
/// The maximum number of events in an importance sampling chunk. A system that needs more is almost never fully
/// healthy.
pub const RARE_EVENTS: u64 = 10_000_000;
/// The maximum size of an incident list, in bytes.
pub const INCIDENT_BYTES: usize = 2 << 20;
/// The maximum number of incidents in a list.
pub const INCIDENTS: usize = 10_000;
/// Columns of such a list that are read. Columns further right are ignored.
pub(crate) const INCIDENT_COLUMNS: usize = 256;
/// Sheets of a workbook, or arrays of a JSON document, that are read.
pub(crate) const INCIDENT_SHEETS: usize = 64;
/// Largest xlsx workbook, in bytes.
pub const WORKBOOK_BYTES: usize = 4 << 20;
/// Largest size of an unpacked workbook, in bytes. The same limit applies to the text of its cells.
pub(crate) const UNPACKED_BYTES: usize = 32 << 20;
/// The maximum number of distinct causes in an incident list.
pub const CAUSES: usize = 1_000;
