//! Runs a list of checks, and reports their times, the slowest tests and the number of tests.
//!
//! Each step runs in a child process of xtask, so that its tests can be counted from its output.

use std::io::{self, BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::time::Instant;
use std::{env, thread};

use anyhow::{Result, bail};

use crate::cmd::Failed;
use crate::test_times::{TestTime, slowest};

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

/// When the output of a step is printed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Output {
    LineByLine,
    /// In one piece when the step ends, so that it doesn't mix with that of another lane.
    AtTheEnd,
}

/// Runs the steps in order.
pub fn run(steps: &[&Step], on_failure: OnFailure) -> Result<()> {
    let session = Session::new(on_failure)?;
    session.run(steps, Output::LineByLine);
    session.finish()
}

/// Runs the lanes `first` and `second` side by side, and then `last`. No step starts after one has failed.
pub fn run_in_lanes(first: &[&Step], second: &[&Step], last: &[&Step]) -> Result<()> {
    let session = Session::new(OnFailure::Stop)?;
    thread::scope(|scope| {
        scope.spawn(|| session.run(second, Output::AtTheEnd));
        session.run(first, Output::LineByLine);
    });
    session.run(last, Output::LineByLine);
    session.finish()
}

/// Returns the names and descriptions of the steps, one per line.
pub fn list(steps: &[Step]) -> String {
    steps.iter().map(|step| format!("  {:14} {}", step.name, step.description)).collect::<Vec<_>>().join("\n")
}

/// The steps of one command that have ended.
struct Session<'a> {
    xtask: PathBuf,
    start: Instant,
    on_failure: OnFailure,
    outcomes: Mutex<Vec<Outcome<'a>>>,
}

/// The result of a step.
struct Outcome<'a> {
    step: &'a Step,
    seconds: u64,
    result: Result<()>,
    tests: TestResults,
}

impl<'a> Session<'a> {
    fn new(on_failure: OnFailure) -> Result<Self> {
        Ok(Self { xtask: env::current_exe()?, start: Instant::now(), on_failure, outcomes: Mutex::default() })
    }

    fn run(&self, steps: &[&'a Step], output: Output) {
        let outcomes = || self.outcomes.lock().expect("the lock is not poisoned");
        for step in steps {
            if self.on_failure == OnFailure::Stop && outcomes().iter().any(|outcome| outcome.result.is_err()) {
                return;
            }
            let (start, mut tests) = (Instant::now(), TestResults::default());
            let result = run_one(&self.xtask, step, output, &mut tests);
            outcomes().push(Outcome { step, seconds: start.elapsed().as_secs(), result, tests });
        }
    }

    /// Prints the summary, and returns an error if a step has failed.
    fn finish(self) -> Result<()> {
        let outcomes = self.outcomes.into_inner().expect("the lock is not poisoned");
        print_summary(&outcomes, self.start.elapsed().as_secs());
        let failed: Vec<_> =
            outcomes.iter().filter(|outcome| outcome.result.is_err()).map(|outcome| outcome.step.name).collect();
        if self.on_failure == OnFailure::Continue && !failed.is_empty() {
            bail!("these parts failed: {}", failed.join(", "));
        }
        outcomes.into_iter().try_for_each(|outcome| outcome.result)
    }
}

fn run_one(xtask: &Path, step: &Step, output: Output, tests: &mut TestResults) -> Result<()> {
    let mut held = String::new();
    let mut print = |line: &str| match output {
        Output::LineByLine => println!("{line}"),
        Output::AtTheEnd => held.extend([line, "\n"]),
    };
    print(&format!("\n== {}: {}", step.name, step.description));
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
        print(&line);
        tests.add_line(&line);
    }
    if output == Output::AtTheEnd {
        println!("{held}== end of {}\n", step.name);
    }
    Failed::check(&format!("./dev test {}", step.name), child.wait()?)
}

fn print_summary(outcomes: &[Outcome], total_seconds: u64) {
    let slowest = slowest(outcomes.iter().flat_map(|outcome| outcome.tests.times.clone()).collect());
    if !slowest.is_empty() {
        println!("\nThe slowest tests:");
    }
    for TestTime { name, seconds } in slowest {
        println!("{seconds:5.0} s  {name}");
    }
    println!();
    for Outcome { step, seconds, result, .. } in outcomes {
        let note = if result.is_ok() { "" } else { " (FAILED)" };
        println!("{seconds:5} s  {:14} {}{note}", step.name, step.description);
    }
    println!("{total_seconds:5} s  in total\n");
    let sum = |count: fn(&TestResults) -> u64| outcomes.iter().map(|outcome| count(&outcome.tests)).sum::<u64>();
    let (passed, failed, ignored) = (sum(|tests| tests.passed), sum(|tests| tests.failed), sum(|tests| tests.ignored));
    println!("{passed} passed, {failed} failed, {ignored} skipped");
}

#[derive(Debug, Default, PartialEq)]
struct TestResults {
    passed: u64,
    failed: u64,
    ignored: u64,
    times: Vec<TestTime>,
}

impl TestResults {
    /// Adds the counts of a line such as `test result: ok. 5 passed; 0 failed; 1 ignored; …`, or a test's time.
    fn add_line(&mut self, line: &str) {
        self.times.extend(TestTime::of_line(line));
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

    /// Runs two steps with `program` in place of xtask. Returns how many of them ran, and whether the command succeeded.
    #[cfg(unix)]
    fn run_with(program: &str, on_failure: OnFailure) -> (usize, bool) {
        let step = Step { name: "step", description: "a step", run: || Ok(()) };
        let session = Session { xtask: program.into(), ..Session::new(on_failure).unwrap() };
        session.run(&[&step], Output::AtTheEnd);
        session.run(&[&step], Output::LineByLine);
        let count = session.outcomes.lock().unwrap().len();
        (count, session.finish().is_ok())
    }

    #[test]
    #[cfg(unix)]
    fn a_failure_in_one_lane_fails_the_command_and_can_stop_the_other_lane() {
        assert_eq!(run_with("true", OnFailure::Stop), (2, true));
        assert_eq!(run_with("false", OnFailure::Stop), (1, false));
        assert_eq!(run_with("false", OnFailure::Continue), (2, false));
    }

    #[test]
    fn the_result_lines_of_libtest_are_added_up() {
        let mut counts = TestResults::default();
        counts.add_line("running 6 tests");
        counts
            .add_line("test result: ok. 5 passed; 0 failed; 1 ignored; 0 measured; 9 filtered out; finished in 1.20s");
        counts.add_line("test result: FAILED. 10 passed; 2 failed; 3 ignored; 7 filtered out");
        assert_eq!(counts, TestResults { passed: 15, failed: 2, ignored: 4, times: Vec::new() });
    }
}
