//! The texts of ensembles and clusters.

pub mod cards;
pub(crate) mod ensemble;
pub mod manager;
pub(crate) mod registry;
