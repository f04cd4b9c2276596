//! What all pictures share: points, paths, chart scales and the formatting of coordinates.

pub mod chart;
pub mod fixed;
pub mod geometry;
