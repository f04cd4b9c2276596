//! Runs Rust tests in Chromium with `wasm-bindgen-test-runner`.

use std::path::PathBuf;

use anyhow::Result;

use crate::cmd::{Run as _, program};
use crate::{page, paths, system, tools};

pub struct WasmRunner {
    runner: PathBuf,
    chromedriver: PathBuf,
}

impl WasmRunner {
    pub fn install() -> Result<Self> {
        let chromedriver = system::require_chromium()?;
        Ok(Self { runner: paths::program(&tools::wasm_bindgen()?, "wasm-bindgen-test-runner"), chromedriver })
    }

    /// Runs the tests of an example. It is built like the page, with which it shares nearly all code; see
    /// `crates/study/examples/determinism.rs`.
    pub fn run_example(&self, package: &str, name: &str) -> Result<()> {
        system::require_target(system::WASM)?;
        page::Variant::RELEASE.cargo_build(&format!("-p {package} --example {name}")).run()?;
        program(&self.runner)
            .arg(paths::wasm("page").join(format!("examples/{name}.wasm")))
            .arg("--nocapture")
            .env("CHROMEDRIVER", &self.chromedriver)
            // The benchmark simulates a session of 100 hours.
            .env("WASM_BINDGEN_TEST_TIMEOUT", "3600")
            .run()
    }
}
