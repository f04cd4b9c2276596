//! `test`, `check` and `lint`: the checks, and which command runs which of them.

use std::process::Command;
use std::thread;

use anyhow::{Result, bail};

use crate::bench::SIMCORE;
use crate::cmd::{Run as _, cmd, program};
use crate::e2e::{self, Browser};
use crate::steps::{self, Stage, Step};
use crate::wasm_runner::WasmRunner;
use crate::{UsageError, adapters, files, package, page, paths, size, system, tools, trunk};

const STEPS: &[Step] = &[
    Step { name: "fmt", description: "formatting", run: format_check },
    Step { name: "clippy", description: "clippy, native", run: clippy },
    Step { name: "clippy-wasm", description: "clippy, WebAssembly", run: clippy_wasm },
    Step { name: "cross", description: "type checks for Windows and macOS", run: cross_check },
    Step { name: "oxlint", description: "JavaScript lints", run: oxlint },
    Step { name: "workflows", description: "the GitHub workflows, with actionlint", run: actionlint },
    Step { name: "tsc", description: "JavaScript types", run: adapters::check_javascript_types },
    Step { name: "python", description: "Python lints, formatting and types", run: adapters::check_python },
    Step { name: "licences", description: "licences and banned dependencies", run: cargo_deny },
    Step { name: "compile", description: "compiling the tests and the page", run: compile },
    Step { name: "size", description: "the page and its size", run: size::check },
    Step { name: "native", description: "unit, property, golden and doc tests", run: native_tests },
    Step { name: "unit", description: "unit tests (part of native)", run: || cargo_test("--lib").run() },
    Step { name: "tidy", description: "code style (part of native)", run: || cargo_test("--test tidy").run() },
    Step {
        name: "golden",
        description: "golden traces (part of native)",
        run: || cargo_test("--test golden_traces").run(),
    },
    Step { name: "package", description: "installation without a checkout", run: package::build_and_test },
    Step { name: "debug", description: "the same results in a debug build", run: debug_tests },
    Step { name: "wasm", description: "the same results in Chromium", run: wasm_tests },
    Step { name: "trunk", description: "the same page from Trunk", run: trunk::check },
    Step { name: "tools", description: "tests of the build tools", run: tool_tests },
    Step { name: "e2e", description: "end-to-end tests in Chromium", run: || e2e::tests(Browser::Default, &[])?.run() },
    Step { name: "firefox", description: "end-to-end tests in Firefox", run: firefox_tests },
];

/// The stages of `test`, each with its foreground and background steps.
const TEST: &[(&[&str], &[&str])] = &[
    (
        &[
            "fmt",
            "clippy",
            "clippy-wasm",
            "cross",
            "oxlint",
            "tsc",
            "python",
            "workflows",
            "licences",
            "compile",
            "size",
        ],
        &[],
    ),
    (&["native"], &["package", "debug", "wasm", "trunk", "tools"]),
    (&["e2e", "firefox"], &[]),
];

const CHECK: &[&str] = &["fmt", "clippy", "clippy-wasm", "tidy", "unit", "golden"];

const LINT: &[&str] =
    &["fmt", "clippy", "clippy-wasm", "cross", "oxlint", "tsc", "python", "workflows", "licences", "tidy"];

/// The steps that use the page in `dist/`, which the step `size` builds.
const NEED_THE_PAGE: &[&str] = &["package", "e2e", "firefox"];

/// Runs all checks, or only the steps in `names`, in that order.
pub fn test(names: &[&str]) -> Result<()> {
    match names {
        [] => test_all(),
        ["--list"] => {
            println!("{}", list());
            Ok(())
        }
        _ => run_in_order(names),
    }
}

pub fn check() -> Result<()> {
    run_in_order(CHECK)
}

pub fn lint() -> Result<()> {
    run_in_order(LINT)
}

/// Runs one step in this process.
pub fn run_step(name: &str) -> Result<()> {
    (find(name)?.run)()
}

fn test_all() -> Result<()> {
    system::require_rust()?;
    // Install these first: parallel steps can't both run apt-get, and a missing program should fail early.
    system::require_chromium()?;
    system::require_node()?;
    system::require_pip()?;
    system::require("curl", "curl")?;
    system::prefer_chinese_font();
    steps::run(&TEST.iter().map(|(foreground, background)| stage(foreground, background)).collect::<Result<Vec<_>>>()?)
}

fn run_in_order(names: &[&str]) -> Result<()> {
    let stage = stage(names, &[])?;
    system::require_rust()?;
    if names.iter().take_while(|name| **name != "size").any(|name| NEED_THE_PAGE.contains(name)) {
        page::build()?;
    }
    steps::run(&[stage])
}

fn stage(foreground: &[&str], background: &[&str]) -> Result<Stage<'static>> {
    let find_all = |names: &[&str]| names.iter().map(|name| find(name)).collect::<Result<_>>();
    Ok(Stage { foreground: find_all(foreground)?, background: find_all(background)? })
}

fn find(name: &str) -> Result<&'static Step> {
    match STEPS.iter().find(|step| step.name == name) {
        Some(step) => Ok(step),
        None => bail!(UsageError(format!("unknown step '{name}'. The steps are:\n{}", list()))),
    }
}

fn list() -> String {
    STEPS.iter().map(|step| format!("  {:12} {}", step.name, step.description)).collect::<Vec<_>>().join("\n")
}

fn format_check() -> Result<()> {
    cmd("cargo fmt --all --check").run()?;
    cmd("cargo fmt --check").args(crate::fuzz::MANIFEST).run()?;
    cmd("cargo fmt --check").args(SIMCORE).run()
}

fn clippy() -> Result<()> {
    cmd("cargo clippy --locked --workspace --all-targets -- -D warnings").run()?;
    // Without its default features, the fuzz target doesn't compile libFuzzer.
    for manifest in [SIMCORE, crate::fuzz::MANIFEST] {
        cmd("cargo clippy --locked --no-default-features")
            .args(manifest)
            .args(["--", "-D", "warnings"])
            .env("CARGO_TARGET_DIR", paths::target())
            .run()?;
    }
    Ok(())
}

/// Lints what runs in a browser: the libraries, the page's binaries, the determinism tests and the benchmark.
fn clippy_wasm() -> Result<()> {
    cmd("cargo clippy --locked --target wasm32-unknown-unknown
        --lib --bin app --bin embed --bin worker --example determinism --example engine -- -D warnings")
    .run()
}

/// Type-checks the libraries and binaries that run natively. To keep this cheap, it leaves out the tests, which may
/// need Linux, and the UI, which ships only as WebAssembly.
fn cross_check() -> Result<()> {
    let mut check = cmd("cargo check --locked --workspace --exclude ha-lab-ui");
    for target in ["x86_64-pc-windows-gnu", "aarch64-apple-darwin"] {
        system::require_target(target)?;
        check.args(["--target", target]);
    }
    check.run()
}

/// Applies the rules in `.oxlintrc.json`.
fn oxlint() -> Result<()> {
    program(tools::npm_program("oxlint")?).args(["--deny-warnings", "assets", "adapters"]).run()
}

fn actionlint() -> Result<()> {
    let workflows = files::names(".github/workflows")?;
    program(tools::conda_program("actionlint")?).args(workflows).current_dir(".github/workflows").run()
}

fn cargo_deny() -> Result<()> {
    program(tools::rust_program("cargo-deny")?)
        .args(["--offline", "--log-level", "error", "check", "licenses", "bans", "sources"])
        .run()
}

/// Runs the native and the WebAssembly build in parallel, because each leaves a core idle for minutes.
fn compile() -> Result<()> {
    thread::scope(|scope| {
        // If this fails, the steps that need it report why.
        scope.spawn(|| compile_wasm_tests().probe());
        cargo_test("--no-run").run()
    })
}

/// Returns the command that runs native tests of the default workspace members.
pub fn cargo_test(args: &str) -> Command {
    cmd(&format!("cargo test --locked --profile checked {args}"))
}

fn native_tests() -> Result<()> {
    // The tests run the course's example programs in both of their languages.
    system::require_node()?;
    system::require_python()?;
    system::prefer_chinese_font();
    cargo_test("--no-fail-fast").run()
}

fn debug_tests() -> Result<()> {
    cmd("cargo test --locked --profile quick --example determinism").run()
}

/// Builds the browser tests together with the page, with which they share nearly all code; see
/// `crates/study/examples/determinism.rs`.
fn compile_wasm_tests() -> Command {
    cmd("cargo build --locked --profile page --target wasm32-unknown-unknown
        -p ha-lab-page -p ha-lab-study --bin app --bin embed --bin worker --example determinism")
}

fn wasm_tests() -> Result<()> {
    let runner = WasmRunner::install()?;
    compile_wasm_tests().run()?;
    runner.run_module(&paths::wasm("page").join("examples/determinism.wasm"))
}

fn tool_tests() -> Result<()> {
    cmd("cargo test --locked --profile quick -p xtask -p ha-lab-browser -p").arg(page::BUILDER).run()
}

/// Runs the tests of what differs most between browsers: files, keyboard and focus, tabs, and touch.
fn firefox_tests() -> Result<()> {
    e2e::tests(Browser::Firefox, &["typed::", "touch::", "session::each_tab", "access::space"])?.run()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn test_runs_every_step_once_except_the_parts_of_native() {
        let mut scheduled: Vec<&str> = TEST.iter().flat_map(|(first, second)| [*first, *second].concat()).collect();
        scheduled.extend(["unit", "tidy", "golden"]);
        let mut all: Vec<&str> = STEPS.iter().map(|step| step.name).collect();
        scheduled.sort_unstable();
        all.sort_unstable();
        assert_eq!(scheduled, all);
    }

    #[test]
    fn the_other_lists_name_existing_steps() {
        for name in [CHECK, LINT, NEED_THE_PAGE].concat() {
            assert!(find(name).is_ok(), "{name}");
        }
    }
}
