//! The simulated high-availability systems, and the metrics recorded about them.
//!
//! A simulation spends its time in this crate and the two below it.

// Released paths. New code names the crate.
#[doc(hidden)]
pub use ha_lab_sim as sim;

pub mod ha;
pub mod measure;
#[cfg(test)]
#[path = "../../../tests/support/often.rs"]
mod often;
pub mod sort;
