//! What all pictures share: points, paths, chart scales and the formatting of coordinates.

pub mod chart;
pub(crate) mod fixed;
pub(crate) mod geometry;
