//! The simulated high-availability systems, and the metrics recorded about them.
//!
//! A simulation spends its time in this crate and the two below it.

// Released paths. New code names the crate.
#[doc(hidden)]
pub use ha_lab_sim as sim;

#[doc(hidden)]
pub mod event_loop;
pub mod ha;
pub mod measure;
pub mod sort;
