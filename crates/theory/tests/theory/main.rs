//! Tests of the availability models: reference values, general laws and input validation.
#![cfg(not(target_arch = "wasm32"))]

mod blocks;
mod input;
mod laws;
mod reference_values;
