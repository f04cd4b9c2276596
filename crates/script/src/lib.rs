//! Runs the user's failover program with [Rhai](https://rhai.rs). `docs/scripts.md` describes what a program can do.
//!
//! A wrong program may break the simulated service, but never the lab: every call has limits, and ends with a reply or an error.

/// Formats an error in English and Chinese.
macro_rules! error {
    ($en:literal, $zh:literal) => {
        ha_lab_systems::ha::script::Error::new(&format!($en), &format!($zh))
    };
}

mod errors;
mod host;
mod library;
mod limits;
mod meter;
mod mistakes;
pub mod observer;
mod program;
pub mod tokens;
mod values;

pub use {
    meter::total_operations,
    program::{check_syntax, handler_name},
};

/// Lets scenarios with a `script` run, on all threads. Without it, their nodes stop with an error.
pub fn install() {
    ha_lab_systems::ha::script::install(|source, call, memory| {
        observer::around(call, memory, |call, memory| program::call(source, call, memory))
    });
}
