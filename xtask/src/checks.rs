//! `test`, `ci`, `check` and `lint`: the checks, and which command runs which of them.

use anyhow::{Result, bail};

use crate::bench::SIMCORE;
use crate::cmd::{Run as _, cmd, program};
use crate::e2e::{self, Browser};
use crate::steps::{self, OnFailure, Step};
use crate::test_times::cargo_test;
use crate::{UsageError, adapters, files, page, prove, size, system, tools};

const STEPS: &[Step] = &[
    Step { name: "fmt", description: "formatting", run: format_check },
    Step { name: "clippy", description: "clippy, native", run: clippy },
    Step { name: "clippy-wasm", description: "clippy, WebAssembly", run: clippy_wasm },
    Step { name: "oxlint", description: "JavaScript lints", run: oxlint },
    Step { name: "tsc", description: "JavaScript types", run: adapters::check_javascript_types },
    Step { name: "python", description: "Python lints, formatting and types", run: adapters::check_python },
    Step { name: "licences", description: "licences and banned dependencies", run: cargo_deny },
    Step { name: "compile", description: "compiling the tests and the page", run: compile },
    Step { name: "size", description: "the page and its size", run: size::check },
    Step {
        name: "native",
        description: "unit, property, golden and doc tests",
        run: || cargo_test("--no-fail-fast").run(),
    },
    Step { name: "slow", description: "native tests that are slow, or need more than Rust", run: slow_tests },
    Step { name: "verification", description: "model checks, and Raft against TiKV's", run: verification },
    Step { name: "unit", description: "unit tests (part of native)", run: || cargo_test("--lib").run() },
    Step { name: "tidy", description: "code style (part of native)", run: || cargo_test("--test tidy").run() },
    Step {
        name: "golden",
        description: "golden traces (part of native)",
        run: || cargo_test("--test golden_traces").run(),
    },
    Step { name: "tools", description: "tests of the build tools", run: tool_tests },
    Step { name: "e2e", description: "end-to-end tests in Chromium", run: || e2e::tests(Browser::Default, &[])?.run() },
];

/// The steps of `ci` before `e2e`, in two lanes that run side by side, because each alone often leaves a core idle.
const CI_TESTS: &[&str] = &["native", "slow"];
const CI_BESIDE_TESTS: &[&str] =
    &["fmt", "oxlint", "tsc", "python", "licences", "size", "clippy", "clippy-wasm", "tools", "verification"];

/// The last step of `ci`, which needs the page and `halab` from both lanes.
const CI_LAST: &[&str] = &["e2e"];

const CHECK: &[&str] = &["fmt", "clippy", "clippy-wasm", "tidy", "unit", "golden"];

const LINT: &[&str] = &["fmt", "clippy", "clippy-wasm", "cross", "oxlint", "tsc", "python", "licences", "tidy"];

/// The steps that use the page in `dist/`, which the step `size` builds.
const NEED_THE_PAGE: &[&str] = &["e2e"];

/// Runs the native tests, or only the steps in `names`, in that order. The parts of `prove` can be named too.
pub fn test(names: &[&str]) -> Result<()> {
    match names {
        [] => {
            steps::run(&[find("native")?], OnFailure::Stop)?;
            println!("\nNext: ./dev ci also runs the lints, the slow tests and the browser tests.");
            Ok(())
        }
        ["--list"] => {
            println!("{}", steps::list(STEPS));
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

/// Runs all that CI checks.
pub fn ci() -> Result<()> {
    system::require_for_ci()?;
    steps::run_in_lanes(&find_all(CI_TESTS)?, &find_all(CI_BESIDE_TESTS)?, &find_all(CI_LAST)?)
}

fn run_in_order(names: &[&str]) -> Result<()> {
    let steps = find_all(names)?;
    system::require_rust()?;
    if names.iter().take_while(|name| **name != "size").any(|name| NEED_THE_PAGE.contains(name)) {
        page::build()?;
    }
    steps::run(&steps, OnFailure::Stop)
}

fn find_all(names: &[&str]) -> Result<Vec<&'static Step>> {
    names.iter().map(|name| find(name)).collect()
}

fn find(name: &str) -> Result<&'static Step> {
    match STEPS.iter().chain(prove::parts()).find(|step| step.name == name) {
        Some(step) => Ok(step),
        None => bail!(UsageError(format!("unknown step '{name}'. The steps are:\n{}", steps::list(STEPS)))),
    }
}

fn format_check() -> Result<()> {
    cmd("cargo fmt --all --check").run()?;
    cmd("cargo fmt --check").args(SIMCORE).run()
}

fn clippy() -> Result<()> {
    cmd("cargo clippy --locked --workspace --all-targets -- -D warnings").run()?;
    cmd("cargo clippy --locked").args(SIMCORE).args(["--", "-D", "warnings"]).run()
}

/// Lints the page's binaries and their libraries. With the page's profile, the macros don't have to be compiled again.
fn clippy_wasm() -> Result<()> {
    cmd("cargo clippy --locked --target wasm32-unknown-unknown --profile page -p ha-lab-page -- -D warnings")
        .env("HALAB_SPLIT", "1")
        .run()
}

/// Applies the rules in `.oxlintrc.json`.
fn oxlint() -> Result<()> {
    program(tools::npm_program("oxlint")?)
        .args(["--deny-warnings", "assets", "adapters", "docs/theme", "tests/mermaid"])
        .run()
}

pub fn actionlint() -> Result<()> {
    let workflows = files::names(".github/workflows")?;
    program(tools::conda_program("actionlint")?).args(workflows).current_dir(".github/workflows").run()
}

fn cargo_deny() -> Result<()> {
    program(tools::rust_program("cargo-deny")?)
        .args(["--offline", "--log-level", "error", "check", "licenses", "bans", "sources"])
        .run()
}

fn compile() -> Result<()> {
    cargo_test("--no-run").run()?;
    page::Variant::RELEASE.compile("dev")
}

/// Runs the ignored native tests, except those that are left to `prove`.
fn slow_tests() -> Result<()> {
    system::require_for_ignored_tests()?;
    cargo_test("--no-fail-fast --tests -- --ignored --skip prove_only_").run()
}

fn verification() -> Result<()> {
    let mut tests = cargo_test("--no-fail-fast --test differential --test model_checking");
    tests.args(verification_packages()?).args(["--", "--include-ignored", "--skip", "prove_only_"]).run()
}

/// Returns the arguments that select `tests/verification`. They select the default members too, so that the dependencies
/// have the features of the native tests, and aren't compiled again.
pub fn verification_packages() -> Result<Vec<String>> {
    let crates =
        files::names("crates")?.into_iter().chain(["verification".into()]).map(|name| format!("ha-lab-{name}"));
    Ok(crates.chain(["ha-lab".into()]).map(|name| format!("--package={name}")).collect())
}

fn tool_tests() -> Result<()> {
    // Tested together, they would enable features of each other's dependencies, which would then be compiled again.
    ["xtask", "ha-lab-browser", page::BUILDER].iter().try_for_each(|package| cargo_test("-p").arg(package).run())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ci_runs_every_step_once_except_those_that_are_part_of_others() {
        let mut scheduled: Vec<&str> = [CI_TESTS, CI_BESIDE_TESTS, CI_LAST].concat();
        scheduled.extend(["compile", "unit", "tidy", "golden"]);
        let mut all: Vec<&str> = STEPS.iter().map(|step| step.name).collect();
        scheduled.sort_unstable();
        all.sort_unstable();
        assert_eq!(scheduled, all);
    }

    #[test]
    fn steps_and_parts_have_different_names() {
        let names: Vec<&str> = STEPS.iter().chain(prove::parts()).map(|step| step.name).collect();
        assert_eq!(names.iter().collect::<std::collections::BTreeSet<_>>().len(), names.len(), "{names:?}");
    }

    #[test]
    fn the_other_lists_name_existing_steps() {
        for name in [CHECK, LINT, NEED_THE_PAGE].concat() {
            assert!(find(name).is_ok(), "{name}");
        }
    }
}
