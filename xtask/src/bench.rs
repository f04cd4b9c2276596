//! `bench`: measures what `docs/contributing/performance.md` reports.

use anyhow::{Context as _, Result, bail};

use crate::cmd::{Run as _, cmd};
use crate::wasm_runner::WasmRunner;
use crate::{UsageError, paths, size, system, tools};

const ENGINE: &str = "cargo run --locked --quiet --release --example engine";

/// The arguments that select the comparison with `simcore`, which is outside the workspace.
pub const SIMCORE: [&str; 2] = ["--manifest-path", "benches/simcore/Cargo.toml"];

pub fn run(args: &[&str]) -> Result<()> {
    match args.split_first().unwrap_or((&"all", &[])) {
        (&"all", query) => engine().and_then(|()| core()).and_then(|()| years()).and_then(|()| page(query)),
        (&"engine", _) => engine(),
        (&"core", _) => core(),
        (&"years", _) => years(),
        (&"size", _) => size::check_and_list(),
        (&"page", query) => page(query),
        _ => bail!(UsageError("usage: ./dev bench [engine|core|years|size|page [QUERY]]".into())),
    }
}

/// Times the engine natively and in Chromium.
fn engine() -> Result<()> {
    system::require_rust()?;
    let runner = WasmRunner::install()?;
    eprintln!("native:");
    cmd(ENGINE).run()?;
    eprintln!("in Chromium:");
    runner.run_example("ha-lab", "engine")
}

/// Compares the simulator's core with the `simcore` crate.
fn core() -> Result<()> {
    system::require_rust()?;
    cmd("cargo run --locked --quiet --release").args(SIMCORE).env("CARGO_TARGET_DIR", paths::target()).run()
}

/// Simulates years of the same pair of machines with the lab and then with SimPy, each on one core.
fn years() -> Result<()> {
    system::require_rust()?;
    let simpy = tools::python_package("simpy")?;
    let output = cmd(ENGINE).args(["--", "years"]).read()?;
    println!("{output}");
    let speed = output.lines().find_map(|line| line.strip_prefix("years of a pair:")?.split_whitespace().next());
    let speed = speed.context("the benchmark printed no speed")?;
    cmd("python3 benches/simpy/pair.py --compare").arg(speed).env("PYTHONPATH", simpy).run()
}

/// Measures the page's size, its load times on a slow connection, and its frame times.
fn page(query: &[&str]) -> Result<()> {
    size::check()?;
    system::require_chromium()?;
    cmd("cargo run --locked --quiet -p ha-lab-e2e --bin bench --").args(query).run()
}
