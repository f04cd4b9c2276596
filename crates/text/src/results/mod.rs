//! Texts for the results of runs, predictions, comparisons and imports.

pub mod compare;
pub(crate) mod outage;
pub mod status;
