//! Tests of whole imports: files in, scenario and report out.
#![cfg(not(target_arch = "wasm32"))]

mod balancers;
mod experiments;
mod random;
mod systems;
