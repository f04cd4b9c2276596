//! Runs Rust tests in Chromium with `wasm-bindgen-test-runner`.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;

use crate::cmd::{Run as _, program};
use crate::{paths, system, tools};

pub struct WasmRunner {
    runner: PathBuf,
    chromedriver: PathBuf,
}

impl WasmRunner {
    pub fn install() -> Result<Self> {
        let chromedriver = system::require_chromium()?;
        Ok(Self { runner: paths::program(&tools::wasm_bindgen()?, "wasm-bindgen-test-runner"), chromedriver })
    }

    /// Runs the tests in a compiled module.
    pub fn run_module(&self, module: &Path) -> Result<()> {
        self.run(program(&self.runner).arg(module))
    }

    /// Runs a `cargo test` command for the WebAssembly target.
    pub fn run_cargo(&self, cargo: &mut Command) -> Result<()> {
        self.run(cargo.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", &self.runner))
    }

    fn run(&self, command: &mut Command) -> Result<()> {
        command.env("CHROMEDRIVER", &self.chromedriver).env("WASM_BINDGEN_TEST_TIMEOUT", "600").run()
    }
}
