//! `prove`: runs the tests that take too long for `test`, and the random tests with many more seeds.
//!
//! All parts run even if one fails, because a run takes hours.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::process::Command;

use anyhow::{Result, ensure};

use crate::checks::cargo_test;
use crate::cmd::Run as _;
use crate::e2e::{self, Browser};
use crate::{fuzz, page, paths, system};

/// The name of the model checker's test binaries. Their searches run one at a time, because each takes gigabytes of memory.
const MODEL_CHECKER: &str = "model_checking";

/// The end-to-end test that uses the page at random.
const RANDOM_INPUT: &str = "at_random";

/// The filter that runs only the fuzzer.
const FUZZ: &str = "fuzz";

/// The scenarios with the most outages, the longest logs and the most requests in flight.
const LONG_RUNS: [&str; 3] = ["random-failures", "herd-effect", "overload-cascade"];

/// Runs everything. `args` go to `cargo test`, and the first of them is a filter.
pub fn run(args: &[&str]) -> Result<()> {
    system::require_rust()?;
    if args == [FUZZ] {
        return fuzz::run();
    }
    system::require_node()?;
    system::require_python()?;
    let mut failed = Vec::new();
    let mut record = |part: &str, result: Result<()>| {
        if let Err(error) = result {
            eprintln!("\ndev: {error:#}");
            failed.push(part.to_owned());
        }
    };

    let mut binaries = test_binaries()?;
    ensure!(binaries.remove(MODEL_CHECKER), "the test binary '{MODEL_CHECKER}' is missing");
    let targets = binaries.iter().fold("--lib".to_owned(), |targets, name| targets + " --test " + name);
    record("native tests", native_tests(&targets, args).run());

    if args.first().is_none_or(|filter| RANDOM_INPUT.contains(filter)) {
        page::build()?;
        record("random input", e2e_tests(Browser::Default, &[RANDOM_INPUT], &[]));
    }
    if args.is_empty() {
        record(FUZZ, fuzz::run());
        for (part, browser) in [("Chromium", Browser::Default), ("Firefox", Browser::Firefox)] {
            record(part, e2e_tests(browser, &[], &[("HALAB_TIMES", "1")]));
        }
        record("WebKit", e2e::tests(Browser::WebKit, &e2e::WEBKIT_TESTS).and_then(|mut tests| tests.run()));
        for scenario in LONG_RUNS {
            let env = [("HA_LAB_HOURS", "200"), ("HA_LAB_SCENARIO", scenario)];
            record(scenario, e2e_tests(Browser::Default, &["a_long_run", "--nocapture"], &env));
        }
    }

    record("model checker", native_tests(&format!("--test {MODEL_CHECKER}"), args).args(["--test-threads", "1"]).run());
    ensure!(failed.is_empty(), "these parts failed: {}", failed.join(", "));
    Ok(())
}

/// Returns the factor by which random tests multiply their number of seeds.
fn times() -> OsString {
    paths::var("HALAB_TIMES").unwrap_or_else(|| "40".into())
}

fn native_tests(targets: &str, args: &[&str]) -> Command {
    let mut tests = cargo_test(&format!("--no-fail-fast {targets}"));
    tests.args(args).args(["--", "--nocapture", "--include-ignored"]).env("HALAB_TIMES", times());
    tests
}

/// Runs end-to-end tests, including ignored ones, with the page in real time.
fn e2e_tests(browser: Browser, args: &[&str], env: &[(&str, &str)]) -> Result<()> {
    e2e::tests(browser, &[args, &["--include-ignored"]].concat())?
        .env("HALAB_TIMES", times())
        .env("HA_LAB_FRAME_MS", "0")
        .envs(env.iter().copied())
        .run()
}

/// Compiles the native tests, and returns the names of the integration tests. Cargo can't exclude one by name.
fn test_binaries() -> Result<BTreeSet<String>> {
    let messages = cargo_test("--no-run --message-format json-render-diagnostics").read()?;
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
    fn integration_tests_are_found_in_the_messages_of_cargo() {
        let test = r#"{"reason":"compiler-artifact","target":{"kind":["test"],"crate_types":["bin"],"name":"model"}}"#;
        assert_eq!(integration_test(test), Some("model"));
        assert_eq!(integration_test(&test.replace(r#"["test"]"#, r#"["lib"]"#)), None);
        assert_eq!(integration_test(r#"{"reason":"build-finished","success":true}"#), None);
    }
}
