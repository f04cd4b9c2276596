//! Runs a list of checks, and reports their times and the number of tests.
//!
//! Each step runs in a child process of xtask, so that its tests can be counted from its output.

use std::env;
use std::io::{self, BufRead as _, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Instant;

use anyhow::{Result, bail};

use crate::cmd::Failed;

/// The internal subcommand with which the child process runs one step.
pub const SUBCOMMAND: &str = "run-step";

/// One check.
pub struct Step {
    /// The name on the command line.
    pub name: &'static str,
    pub description: &'static str,
    pub run: fn() -> Result<()>,
}

/// What happens to the remaining steps when one fails.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum OnFailure {
    Stop,
    Continue,
}

/// Runs the steps in order.
pub fn run(steps: &[&Step], on_failure: OnFailure) -> Result<()> {
    let (xtask, start) = (env::current_exe()?, Instant::now());
    let mut outcomes = Vec::new();
    for step in steps {
        let (start, mut tests) = (Instant::now(), TestCounts::default());
        let has_passed = match run_one(&xtask, step, &mut tests) {
            Err(error) if on_failure == OnFailure::Stop => return Err(error),
            result => result.is_ok(),
        };
        outcomes.push(Outcome { step, seconds: start.elapsed().as_secs(), has_passed, tests });
    }
    print_summary(&outcomes, start.elapsed().as_secs());
    let failed: Vec<_> =
        outcomes.iter().filter(|outcome| !outcome.has_passed).map(|outcome| outcome.step.name).collect();
    if !failed.is_empty() {
        bail!("these parts failed: {}", failed.join(", "));
    }
    Ok(())
}

/// Returns the names and descriptions of the steps, one per line.
pub fn list(steps: &[Step]) -> String {
    steps.iter().map(|step| format!("  {:14} {}", step.name, step.description)).collect::<Vec<_>>().join("\n")
}

/// The result of a step.
struct Outcome<'a> {
    step: &'a Step,
    seconds: u64,
    has_passed: bool,
    tests: TestCounts,
}

fn run_one(xtask: &Path, step: &Step, tests: &mut TestCounts) -> Result<()> {
    println!("\n== {}: {}", step.name, step.description);
    let (reader, writer) = io::pipe()?;
    let mut child = Command::new(xtask)
        .args([SUBCOMMAND, step.name])
        .stdin(Stdio::null())
        .stdout(writer.try_clone()?)
        .stderr(writer)
        .spawn()?;
    for line in BufReader::new(reader).split(b'\n') {
        let line = line?;
        let line = String::from_utf8_lossy(&line);
        println!("{line}");
        tests.add_line(&line);
    }
    Failed::check(&format!("./dev test {}", step.name), child.wait()?)
}

fn print_summary(outcomes: &[Outcome], total_seconds: u64) {
    println!();
    for Outcome { step, seconds, has_passed, .. } in outcomes {
        let note = if *has_passed { "" } else { " (FAILED)" };
        println!("{seconds:5} s  {:14} {}{note}", step.name, step.description);
    }
    println!("{total_seconds:5} s  in total\n");
    let sum = |count: fn(&TestCounts) -> u64| outcomes.iter().map(|outcome| count(&outcome.tests)).sum::<u64>();
    let (passed, failed, ignored) = (sum(|tests| tests.passed), sum(|tests| tests.failed), sum(|tests| tests.ignored));
    println!("{passed} passed, {failed} failed, {ignored} skipped");
}

#[derive(Debug, Default, PartialEq)]
struct TestCounts {
    passed: u64,
    failed: u64,
    ignored: u64,
}

impl TestCounts {
    /// Adds the counts of a line such as `test result: ok. 5 passed; 0 failed; 1 ignored; …`, and ignores other lines.
    fn add_line(&mut self, line: &str) {
        let Some(result) = line.strip_prefix("test result:") else { return };
        let mut numbers = result.split_whitespace().filter_map(|word| word.parse::<u64>().ok());
        for count in [&mut self.passed, &mut self.failed, &mut self.ignored] {
            *count += numbers.next().unwrap_or_default();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_result_lines_of_libtest_are_added_up() {
        let mut counts = TestCounts::default();
        counts.add_line("running 6 tests");
        counts
            .add_line("test result: ok. 5 passed; 0 failed; 1 ignored; 0 measured; 9 filtered out; finished in 1.20s");
        counts.add_line("test result: FAILED. 10 passed; 2 failed; 3 ignored; 7 filtered out");
        assert_eq!(counts, TestCounts { passed: 15, failed: 2, ignored: 4 });
    }
}
