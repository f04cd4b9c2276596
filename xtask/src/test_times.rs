//! Times each test, and finds the slowest in the output.
//!
//! libtest prints a test's time only with an unstable flag. Allowing that for Cargo would rebuild the dependencies, so xtask is
//! Cargo's runner, and allows it for the test program alone.

use std::env;
use std::path::Path;
use std::process::Command;

use anyhow::Result;

use crate::cmd::{Failed, cmd};

/// The internal subcommand that runs a test program.
pub const SUBCOMMAND: &str = "run-timed";

/// The number of tests in the list of the slowest.
const SLOWEST: usize = 10;

/// Returns `cargo test` with these arguments. It prints the time of each test.
pub fn cargo_test(args: &str) -> Command {
    let xtask = env::current_exe().expect("xtask has a path");
    let mut command = cmd("cargo test --locked --config");
    command.arg(format!("target.'cfg(all())'.runner = ['{}', '{SUBCOMMAND}']", xtask.display()));
    command.args(args.split_whitespace());
    command
}

/// Runs a test program in the directory and the environment that Cargo has chosen.
pub fn run(program: &str, args: &[&str]) -> Result<()> {
    let mut command = Command::new(program);
    command.args(args);
    // Doc tests don't take libtest's flags.
    if Path::new(program).file_stem().is_some_and(|name| name != "rust_out") {
        command.env("RUSTC_BOOTSTRAP", "1").args(["-Zunstable-options", "--report-time"]);
    }
    Failed::check(program, command.status()?)
}

/// A test's name and its time.
#[derive(Clone, Debug, PartialEq)]
pub struct TestTime {
    pub name: String,
    pub seconds: f64,
}

impl TestTime {
    /// Reads a line such as `test a::b ... ok <1.250s>`.
    pub fn of_line(line: &str) -> Option<Self> {
        let (name, result) = line.strip_prefix("test ")?.split_once(" ... ")?;
        let seconds = result.rsplit_once('<')?.1.strip_suffix("s>")?.parse().ok()?;
        Some(Self { name: name.to_owned(), seconds })
    }
}

/// Returns the slowest tests, the slowest first.
pub fn slowest(mut times: Vec<TestTime>) -> Vec<TestTime> {
    times.sort_by(|first, second| second.seconds.total_cmp(&first.seconds));
    times.truncate(SLOWEST);
    times
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_slowest_tests_are_found_in_the_output() {
        let mut lines: Vec<_> = (1..=12).map(|number| format!("test a::t{number} ... ok <{number}.500s>")).collect();
        lines.extend(["test b ... FAILED <20.000s>", "test c ... ignored, slow", "test result: ok."].map(String::from));
        let found = slowest(lines.iter().filter_map(|line| TestTime::of_line(line)).collect());
        assert_eq!(found.len(), SLOWEST);
        assert_eq!((&*found[0].name, &*found[1].name, found[9].seconds), ("b", "a::t12", 4.5));
    }
}
