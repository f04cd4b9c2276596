//! Helpers that the tests of several crates share.
//!
//! This crate depends on no other crate of the workspace, so unit tests can use it too.
#![cfg(not(target_arch = "wasm32"))]
#![allow(missing_docs, reason = "test code")]

pub mod cli;
#[cfg(feature = "checkers")]
pub mod linearizability;
pub mod sampling;
pub mod typography;

/// Whether tests rewrite the files that they generate, instead of comparing them.
pub fn is_updating() -> bool {
    std::env::var_os("HALAB_UPDATE").is_some()
}
