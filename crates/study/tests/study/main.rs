//! Statistical tests: simulated results are compared with theory, predictions and published measurements.
#![cfg(not(target_arch = "wasm32"))]

mod agreement;
mod challenges;
mod elections;
mod predictions;
mod yearly_results;
mod years;
mod years_chains;
mod years_supports;
