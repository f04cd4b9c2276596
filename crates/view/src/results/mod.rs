//! The results of runs, comparisons and imports, as numbers, tables and sentences.

pub mod breakdown;
pub mod compare;
pub mod import;
pub(crate) mod metrics;
pub mod noise;
pub(crate) mod objective;
pub(crate) mod status;
pub mod weak_spots;
