//! Sets `cfg(checked)` in the profiles for development and tests.
//!
//! It takes the place of `cfg(debug_assertions)`, which the tests' profile turns off for this crate: that also turns on the
//! standard library's checks of its own unsafe code, which slow a simulation down.

use std::env;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-check-cfg=cfg(checked)");
    if env::var_os("CARGO_CFG_DEBUG_ASSERTIONS").is_some() || env::var("PROFILE").is_ok_and(|name| name == "debug") {
        println!("cargo::rustc-cfg=checked");
    }
}
