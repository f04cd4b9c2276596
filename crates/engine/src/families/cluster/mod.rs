//! Ensembles and clusters: their options and rules, and what their manager is doing.

pub(crate) mod explain;
pub(crate) mod system;
