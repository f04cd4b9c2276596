//! Links the page with `--emit-relocs`, which tells the splitter in `tools/page` which function uses which constant.

use std::env;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed=HALAB_SPLIT");
    let is_page = env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|target| target == "wasm32");
    if is_page && env::var("HALAB_SPLIT").is_ok_and(|split| !split.is_empty()) {
        println!("cargo::rustc-link-arg-bin=app=--emit-relocs");
    }
}
