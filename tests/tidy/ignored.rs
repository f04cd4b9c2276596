//! Checks that each ignored test names the command that really runs it, and that CI runs the test that stands in for it.

use crate::assert_none;
use crate::source::{read, relative, rust_files};

/// `./dev ci` runs all ignored native tests except those with this in their names.
const PROVE_ONLY: &str = "prove_only_";

#[test]
fn ignored_tests_name_the_command_that_runs_them() {
    let mut violations = Vec::new();
    for file in rust_files().filter(|file| !relative(file).starts_with("tests/e2e/")) {
        let text = read(&file);
        let lines: Vec<_> = text.lines().map(str::trim).collect();
        for (index, reason) in lines.iter().enumerate().filter(|(_, line)| line.starts_with("#[ignore")) {
            let function = lines[index..].iter().find(|line| line.starts_with("fn ")).expect("a test follows");
            let command = if function.contains(PROVE_ONLY) { "./dev prove" } else { "./dev ci" };
            if !reason.contains(command) {
                let place = format!("{}:{}", relative(&file), index + 1);
                violations
                    .push(format!("{place}: say that {command} runs it, or add or remove the prefix {PROVE_ONLY}"));
            }
        }
    }
    assert_none(&violations);
}

#[test]
fn a_test_that_stands_in_for_a_browser_test_runs_in_ci() {
    let (mut named, mut in_ci) = (Vec::new(), Vec::new());
    for file in rust_files() {
        let text = read(&file);
        for test in text.split("#[test]\n").skip(1) {
            let Some((attributes, rest)) = test.split_once("fn ") else { continue };
            if let Some((_, name)) = attributes.split_once("CI runs ") {
                named.extend(name.split('"').next().map(str::to_owned));
            } else if !attributes.contains("./dev prove") {
                in_ci.extend(rest.split('(').next().map(str::to_owned));
            }
        }
    }
    assert!(!named.is_empty());
    named.retain(|name| !in_ci.contains(name));
    assert_none(&named.iter().map(|name| format!("CI doesn't run {name}: name another test")).collect::<Vec<_>>());
}
