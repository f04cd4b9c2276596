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
mod limits;
mod mistakes;
mod program;
#[doc(hidden)]
pub mod tokens;
mod values;

#[doc(hidden)]
pub use program::check_syntax;

/// Lets scenarios with a `script` run, on all threads. Without it, their nodes stop with an error.
pub fn install() {
    ha_lab_systems::ha::script::install(program::call);
}
