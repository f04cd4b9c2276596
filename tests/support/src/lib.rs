//! Helpers that the tests of several crates share.
//!
//! This crate depends on no other crate of the workspace, so unit tests can use it too.
#![cfg(not(target_arch = "wasm32"))]
#![allow(missing_docs, reason = "test code")]

pub mod cli;
#[cfg(feature = "checkers")]
pub mod linearizability;
#[cfg(feature = "checkers")]
pub mod model;
pub mod sampling;
