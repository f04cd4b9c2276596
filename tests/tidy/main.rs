//! Repository checks that Clippy can't express: module dependencies, determinism of the engine, and file hygiene.
//!
//! Each failure names the place and the fix.
#![cfg(not(target_arch = "wasm32"))]

mod determinism;
mod families;
mod ha_folders;
mod hygiene;
mod ignored;
mod layers;
mod notices;
mod source;
mod targets;

#[track_caller]
fn assert_none(violations: &[String]) {
    assert!(violations.is_empty(), "\n{}\n", violations.join("\n"));
}
