//! The results of runs, comparisons and imports, as numbers, tables and sentences.

pub mod breakdown;
pub mod compare;
pub mod import;
pub mod luck;
pub mod metrics;
pub mod noise;
pub mod objective;
pub mod status;
pub mod weak_spots;
