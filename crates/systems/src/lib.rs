//! The simulated high-availability systems, and the metrics recorded about them.
//!
//! A simulation spends its time in this crate and the two below it.

pub mod event_loop;
pub mod ha;
pub mod measure;
pub mod on_demand;
pub mod sort;
