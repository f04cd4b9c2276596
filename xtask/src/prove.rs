//! `prove`: the checks that take too long for `ci`, or that a change seldom breaks.
//!
//! All parts run even if one fails.

use std::collections::BTreeSet;
use std::process::Command;

use anyhow::{Result, ensure};

use crate::checks::{actionlint, verification_packages};
use crate::cmd::{Run as _, cmd};
use crate::e2e::{self, Browser};
use crate::steps::{self, OnFailure, Step};
use crate::wasm_runner::WasmRunner;
use crate::{docs, fonts, fuzz, mermaid, notices, package, page, paths, size, system, tools, trunk};

const PARTS: &[Step] = &[
    Step { name: "workflows", description: "the GitHub workflows, with actionlint", run: actionlint },
    Step { name: "manual", description: "the manual and its links", run: docs::check },
    Step { name: "notices", description: "the licence notices, against the dependencies", run: notices::check },
    Step { name: "cross", description: "type checks for Windows and macOS", run: cross_check },
    Step {
        name: "samples",
        description: "native tests at full size",
        run: || searches(1, &["--", "--skip", GENERATED]),
    },
    Step { name: GENERATED, description: "thousands of generated scenarios", run: generated_scenarios },
    Step { name: "compose", description: "generated Compose projects, against docker compose config", run: compose },
    Step { name: "mermaid", description: "the sequence figures, against Mermaid's parser", run: mermaid::check },
    Step { name: "models", description: "a Raft model check with a proposal", run: || model_checks(&[PROPOSAL]) },
    Step {
        name: "debug",
        description: "the same results in a debug build",
        run: || cmd("cargo test --locked --example determinism").run(),
    },
    Step { name: "wasm", description: "the same results in Chromium", run: wasm_tests },
    Step {
        name: "wasm-opt",
        description: "the page's size after wasm-opt",
        run: || with_page(size::check_with_wasm_opt),
    },
    Step {
        name: "package",
        description: "installation without a checkout",
        run: || with_page(package::build_and_test),
    },
    Step {
        name: "chromium",
        description: "the slow end-to-end tests, and the other sites",
        run: || with_page(|| e2e::tests(Browser::Default, &["--ignored"])?.run()),
    },
    Step { name: "fonts", description: "the layout tests with a second set of fonts", run: || with_page(fonts::check) },
    Step {
        name: "firefox",
        description: "what differs most between browsers, in Firefox",
        run: || with_page(|| with_ignored(Browser::Firefox, &e2e::FIREFOX_TESTS)?.run()),
    },
    Step {
        name: "webkit",
        description: "the main end-to-end tests in WebKit",
        run: || with_page(|| with_ignored(Browser::WebKit, &e2e::WEBKIT_TESTS)?.run()),
    },
    // Trunk links the program without split points, so a later part that needs the page would link it again.
    Step { name: "trunk", description: "the same page from Trunk", run: trunk::check },
    Step { name: "fuzz", description: "fuzzing the import of configurations", run: || fuzz::run(120) },
];

const LONG_PARTS: &[Step] = &[
    Step {
        name: "seeds",
        description: "native tests with 40 times as many seeds",
        run: || searches(MANY, &[&["--"], &skipping_known_failures()[..]].concat()),
    },
    Step { name: "all-models", description: "all model checks", run: || model_checks(&[]) },
    Step { name: RANDOM_INPUT, description: "using the page at random, with many seeds", run: random_input },
    Step {
        name: "all-chromium",
        description: "all end-to-end tests at full size and in real time",
        run: || with_page(|| in_real_time(Browser::Default, 1, &[])?.run()),
    },
    Step {
        name: "all-firefox",
        description: "the same in Firefox",
        run: || with_page(|| in_real_time(Browser::Firefox, 1, &[])?.run()),
    },
    Step { name: "soak", description: "200 simulated hours of three scenarios on the page", run: soak_tests },
    Step { name: "long-fuzz", description: "fuzzing for half an hour", run: || fuzz::run(1_800) },
];

/// The factor by which the largest searches multiply their number of seeds.
const MANY: u32 = 40;

/// The name of the model checker's test binary.
const MODEL_CHECKER: &str = "model_checking";

/// The only model check of Raft in which an entry is committed.
const PROPOSAL: &str = "two_terms_and_a_proposal";

/// The test binary of the generated scenarios. The names of its tests contain the same word.
const GENERATED: &str = "generated";

/// The tests of generated scenarios that fail for some further seeds. They run with the seeds for which
/// `tests/generated/known_failures.rs` is complete.
const WITH_KNOWN_FAILURES: [&str; 4] =
    ["generated_chains", "generated_sentences", "generated_causes", "generated_brackets"];

/// The test that needs Docker Compose.
const COMPOSE_TEST: &str = "resolve_as_in_compose";

/// The end-to-end test that uses the page at random.
const RANDOM_INPUT: &str = "at_random";

/// The scenarios with the most outages, the longest logs and the most requests in flight.
const LONG_RUNS: [&str; 3] = ["random-failures", "herd-effect", "overload-cascade"];

/// Returns all parts, including those of `--long`.
pub fn parts() -> impl Iterator<Item = &'static Step> {
    PARTS.iter().chain(LONG_PARTS)
}

/// Runs the parts in `args`. If they aren't names of parts, they go to `cargo test`, and the first is a filter.
pub fn run(args: &[&str]) -> Result<()> {
    if args.contains(&"--list") {
        println!("{}\n\nWith --long:\n{}", steps::list(PARTS), steps::list(LONG_PARTS));
        return Ok(());
    }
    system::require_rust()?;
    let selected: Option<Vec<&Step>> = match args {
        [] => Some(PARTS.iter().collect()),
        ["--long"] => Some(LONG_PARTS.iter().collect()),
        names => names.iter().map(|name| parts().find(|part| part.name == *name)).collect(),
    };
    match selected {
        Some(parts) => steps::run(&parts, OnFailure::Continue),
        None => searches(MANY, &[args, &["--", "--nocapture"]].concat()).and(model_checks(args)),
    }
}

/// Returns the command that runs native tests in an optimized build, which pays off for large samples.
pub fn optimized_tests(args: &str) -> Command {
    cmd(&format!("cargo test --locked --profile checked {args}"))
}

fn with_page(check: impl FnOnce() -> Result<()>) -> Result<()> {
    page::build()?;
    check()
}

/// Makes random tests try `times` as many seeds, unless the user has chosen a factor.
fn with_seeds(mut tests: Command, times: u32) -> Command {
    tests.env("HALAB_TIMES", paths::var("HALAB_TIMES").unwrap_or_else(|| times.to_string().into()));
    tests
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

/// Runs the native tests except the model checks, including ignored ones. `args` go to Cargo, and must contain `--`.
fn searches(times: u32, args: &[&str]) -> Result<()> {
    system::require_for_ignored_tests()?;
    let mut binaries = test_binaries()?;
    ensure!(binaries.remove(MODEL_CHECKER), "the test binary '{MODEL_CHECKER}' is missing");
    let targets = binaries
        .iter()
        .fold("--no-fail-fast --lib --example determinism".to_owned(), |targets, name| targets + " --test " + name);
    let mut tests = with_seeds(optimized_tests(&targets), times);
    tests.args(verification_packages()?).args(args).args(["--include-ignored", "--skip", COMPOSE_TEST]).run()
}

fn compose() -> Result<()> {
    optimized_tests(&format!("--lib -- --ignored {COMPOSE_TEST}"))
        .env("HALAB_COMPOSE", tools::conda_program("docker-compose")?)
        .run()
}

fn generated_scenarios() -> Result<()> {
    let tests = |filters: &[&str]| {
        let mut tests = optimized_tests(&format!("--test {GENERATED} -- --nocapture --include-ignored"));
        tests.args(filters);
        tests
    };
    let listed = tests(&WITH_KNOWN_FAILURES).env("HALAB_TIMES", "1").run();
    with_seeds(tests(&skipping_known_failures()), 20).run().and(listed)
}

fn skipping_known_failures() -> Vec<&'static str> {
    WITH_KNOWN_FAILURES.iter().flat_map(|filter| ["--skip", filter]).collect()
}

/// Runs model checks one at a time, because each takes gigabytes of memory.
fn model_checks(args: &[&str]) -> Result<()> {
    optimized_tests(&format!("--no-fail-fast --test {MODEL_CHECKER}"))
        .args(verification_packages()?)
        .args(args)
        .args(["--", "--nocapture", "--include-ignored", "--test-threads", "1"])
        .run()
}

fn wasm_tests() -> Result<()> {
    cmd("cargo clippy --locked --target wasm32-unknown-unknown --lib --example determinism --example engine -- -D warnings")
        .run()?;
    WasmRunner::install()?.run_example("ha-lab-study", "determinism")
}

fn random_input() -> Result<()> {
    with_page(|| in_real_time(Browser::Default, MANY, &[RANDOM_INPUT])?.run())
}

fn soak_tests() -> Result<()> {
    page::build()?;
    LONG_RUNS.iter().try_for_each(|scenario| {
        let mut test = in_real_time(Browser::Default, 1, &["a_long_run", "--nocapture"])?;
        test.env("HALAB_HOURS", "200").env("HALAB_SCENARIO", scenario).run()
    })
}

/// Returns the command for end-to-end tests, including ignored ones.
fn with_ignored(browser: Browser, args: &[&str]) -> Result<Command> {
    e2e::tests(browser, &[args, &["--include-ignored"]].concat())
}

/// Returns the same command as [`with_ignored`], with the page in real time.
fn in_real_time(browser: Browser, times: u32, args: &[&str]) -> Result<Command> {
    let mut tests = with_seeds(with_ignored(browser, args)?, times);
    tests.env("HALAB_FRAME_MS", "0");
    Ok(tests)
}

/// Compiles the native tests, and returns the names of the integration tests. Cargo can't exclude one by name.
fn test_binaries() -> Result<BTreeSet<String>> {
    let messages =
        optimized_tests("--no-run --message-format json-render-diagnostics").args(verification_packages()?).read()?;
    Ok(messages.lines().filter_map(integration_test).map(str::to_owned).collect())
}

/// Returns the name of the integration test that one of Cargo's JSON messages is about, if any.
fn integration_test(message: &str) -> Option<&str> {
    let target = message.split_once(r#""target":{"#)?.1.split('}').next()?;
    let name = target.split_once(r#""name":""#)?.1.split('"').next()?;
    target.contains(r#""kind":["test"]"#).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_workflow_has_a_job_for_every_part() -> Result<()> {
        let workflow = crate::files::read_text(paths::root().join(".github/workflows/prove.yml"))?;
        let list = workflow.lines().map(str::trim).skip_while(|line| *line != "part:").skip(1);
        let jobs: Vec<_> = list.map_while(|line| line.strip_prefix("- ")).collect();
        assert_eq!(jobs, PARTS.iter().map(|part| part.name).collect::<Vec<_>>());
        Ok(())
    }

    #[test]
    fn integration_tests_are_found_in_the_messages_of_cargo() {
        let test = r#"{"reason":"compiler-artifact","target":{"kind":["test"],"crate_types":["bin"],"name":"model"}}"#;
        assert_eq!(integration_test(test), Some("model"));
        assert_eq!(integration_test(&test.replace(r#"["test"]"#, r#"["lib"]"#)), None);
        assert_eq!(integration_test(r#"{"reason":"build-finished","success":true}"#), None);
    }
}
