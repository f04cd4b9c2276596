//! Texts for the results of runs, predictions, comparisons and imports.

pub mod compare;
pub mod import;
pub(crate) mod outage;
pub mod predict;
pub mod series;
pub mod status;
pub mod weak_spots;
