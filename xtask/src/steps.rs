//! Runs a list of checks, and reports their times and the number of tests.
//!
//! Each step runs in a child process of xtask, so that everything it prints can be captured.

use std::io::{self, BufRead as _, BufReader, Write};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;
use std::{env, thread};

use anyhow::Result;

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

/// Steps that run in order, while others that would leave a core idle run in the background.
pub struct Stage<'a> {
    pub foreground: Vec<&'a Step>,
    /// These also run in order. Their output is printed at the end of the stage.
    pub background: Vec<&'a Step>,
}

/// Runs the stages in order, and stops at the first step that fails.
pub fn run(stages: &[Stage]) -> Result<()> {
    let (xtask, start) = (env::current_exe()?, Instant::now());
    let mut outcomes = Vec::new();
    for stage in stages {
        let (has_failed, mut buffer) = (AtomicBool::new(false), Vec::new());
        let (foreground, background) = thread::scope(|scope| {
            let background = scope.spawn(|| run_in_order(&xtask, &stage.background, &mut buffer, &has_failed));
            let foreground = run_in_order(&xtask, &stage.foreground, &mut io::stdout(), &has_failed);
            has_failed.store(foreground.is_err(), Ordering::Relaxed);
            (foreground, background.join().expect("running a step does not panic"))
        });
        // If the foreground has failed, its output should be the last on the screen.
        outcomes.extend(foreground?);
        io::stdout().write_all(&buffer)?;
        outcomes.extend(background?.into_iter().map(|outcome| Outcome { in_background: true, ..outcome }));
    }
    print_summary(&outcomes, start.elapsed().as_secs());
    Ok(())
}

/// The result of a step that has passed.
struct Outcome<'a> {
    step: &'a Step,
    seconds: u64,
    in_background: bool,
    tests: TestCounts,
}

fn run_in_order<'a>(
    xtask: &Path,
    steps: &[&'a Step],
    output: &mut impl Write,
    is_cancelled: &AtomicBool,
) -> Result<Vec<Outcome<'a>>> {
    let steps = steps.iter().take_while(|_| !is_cancelled.load(Ordering::Relaxed));
    steps.map(|step| run_one(xtask, step, output)).collect()
}

fn run_one<'a>(xtask: &Path, step: &'a Step, output: &mut impl Write) -> Result<Outcome<'a>> {
    writeln!(output, "\n== {}: {}", step.name, step.description)?;
    let start = Instant::now();
    let (reader, writer) = io::pipe()?;
    let mut child = Command::new(xtask)
        .args([SUBCOMMAND, step.name])
        .stdin(Stdio::null())
        .stdout(writer.try_clone()?)
        .stderr(writer)
        .spawn()?;
    let mut tests = TestCounts::default();
    for line in BufReader::new(reader).split(b'\n') {
        let line = line?;
        let line = String::from_utf8_lossy(&line);
        writeln!(output, "{line}")?;
        tests.add_line(&line);
    }
    Failed::check(&format!("./dev test {}", step.name), child.wait()?)?;
    Ok(Outcome { step, seconds: start.elapsed().as_secs(), in_background: false, tests })
}

fn print_summary(outcomes: &[Outcome], total_seconds: u64) {
    println!();
    for Outcome { step, seconds, in_background, .. } in outcomes {
        let note = if *in_background { " (in the background)" } else { "" };
        println!("{seconds:5} s  {:12} {}{note}", step.name, step.description);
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
