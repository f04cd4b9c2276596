//! Limits of a study.

pub use ha_lab_years::limits::*;

/// The maximum number of runs.
pub const RUNS: u64 = 1_000_000;
/// The maximum size of an incident list, in bytes.
pub const INCIDENT_BYTES: usize = 2 << 20;
/// The maximum number of incidents in a list.
pub(crate) const INCIDENTS: usize = 10_000;
/// Columns of such a list that are read. Columns further right are ignored.
pub(crate) const INCIDENT_COLUMNS: usize = 256;
/// Sheets of a workbook, or arrays of a JSON document, that are read.
pub(crate) const INCIDENT_SHEETS: usize = 64;
/// Largest xlsx workbook, in bytes.
pub const WORKBOOK_BYTES: usize = 4 << 20;
/// Largest size of an unpacked workbook, in bytes. The same limit applies to the text of its cells.
pub(crate) const UNPACKED_BYTES: usize = 32 << 20;
/// The maximum number of distinct causes in an incident list.
pub(crate) const CAUSES: usize = 1_000;
