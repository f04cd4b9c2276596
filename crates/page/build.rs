//! Keeps what wasm-bindgen and the splitter read in the linked program, and turns on its split points.

use std::env;

/// The variable that asks for a page that can be split.
const SPLIT: &str = "HALAB_SPLIT";

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-check-cfg=cfg(split)");
    println!("cargo::rerun-if-env-changed={SPLIT}");
    let is_page = env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|target| target == "wasm32");
    if is_page {
        // `strip = true` would remove it.
        println!("cargo::rustc-link-arg-bins=--keep-section=target_features");
    }
    if is_page && env::var_os(SPLIT).is_some_and(|split| !split.is_empty()) {
        println!("cargo::rustc-cfg=split");
        println!("cargo::rustc-link-arg-bin=app=--emit-relocs");
    }
}
