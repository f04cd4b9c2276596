//! Progress reporting and Ctrl-C handling for long jobs.
//!
//! The progress line goes to standard error. On a terminal, it is erased before anything else is written. The
//! first Ctrl-C stops the job, which keeps its partial results. The second one ends the program immediately.

use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;
use std::sync::atomic::AtomicBool;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::Duration;

use ha_lab_study::{Progress, time_left};
use ha_lab_text as i18n;
use signal_hook::consts::SIGINT;
use signal_hook::flag::{register, register_conditional_shutdown};

use crate::error::INTERRUPTED;
use crate::language::{lang, tr};

/// The progress line appears after this delay, so short jobs never show it.
const INITIAL_DELAY: Duration = Duration::from_millis(800);
/// When a file or a pipe gets its first line. Each further one comes twice as late.
const FIRST_LINE: Duration = Duration::from_secs(4);
const REFRESH_INTERVAL: Duration = Duration::from_millis(200);

/// Returns the number of threads that a parallel job uses by default.
pub fn cores() -> usize {
    thread::available_parallelism().map_or(1, usize::from)
}

/// Runs a job and shows its progress. `label` describes the whole job, such as "100 runs".
pub fn track<T>(label: &str, job: impl FnOnce(&Progress) -> T) -> T {
    if io::stderr().is_terminal() { track_anywhere(label, job) } else { job(&Progress::until(interrupt_flag())) }
}

/// Like [`track`], for a job whose length the user can't foresee. A file or a pipe gets a line now and then.
pub fn track_anywhere<T>(label: &str, job: impl FnOnce(&Progress) -> T) -> T {
    let (progress, is_terminal) = (Progress::until(interrupt_flag()), io::stderr().is_terminal());
    thread::scope(|scope| {
        // The sender is dropped when the job returns or panics, which ends the thread.
        let (_sender, receiver) = mpsc::channel::<()>();
        let progress = &progress;
        scope.spawn(move || {
            let (mut elapsed, mut next_line) = (Duration::ZERO, FIRST_LINE);
            while receiver.recv_timeout(REFRESH_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                elapsed += REFRESH_INTERVAL;
                if is_terminal && elapsed >= INITIAL_DELAY {
                    draw(&line(label, progress, elapsed));
                } else if elapsed >= next_line {
                    next_line *= 2;
                    eprintln!("{}", line(label, progress, elapsed));
                }
            }
            if is_terminal && elapsed >= INITIAL_DELAY {
                draw("");
            }
        });
        job(progress)
    })
}

/// Returns the exit status of a job that completed `done` of `total` units. An interrupted job is reported on standard error.
pub fn finish(done: u64, total: u64, label: impl Fn(u64) -> String) -> ExitCode {
    if done >= total {
        return ExitCode::SUCCESS;
    }
    eprintln!("halab: {}", tr!("stopped after {} of {}", "已中止：完成 {}，共 {}", label(done), label(total)));
    ExitCode::from(INTERRUPTED)
}

/// Replaces the current line of the terminal.
fn draw(line: &str) {
    let mut terminal = io::stderr().lock();
    // A failure to show progress must not fail the job.
    let _ = write!(terminal, "\r\x1b[K{}", crate::terminal::escaped(line)).and_then(|()| terminal.flush());
}

fn line(label: &str, progress: &Progress, elapsed: Duration) -> String {
    let (done, total) = (progress.done(), progress.all().max(1));
    let permille = done.saturating_mul(1_000) / total;
    let percent = format!("{}.{}", permille / 10, permille % 10);
    if progress.is_stopped() {
        return tr!("halab: {percent} % of {label}, stopping", "halab: {label}，已完成 {percent}%，正在中止");
    }
    let left = time_left(done, total, elapsed.as_secs_f64());
    let left =
        left.map(|seconds| tr!(", {} left", "，还需 {}", i18n::duration(lang(), 1_000_000 * seconds.ceil() as u64)));
    tr!("halab: {percent} % of {label}{}", "halab: {label}，已完成 {percent}%{}", left.unwrap_or_default())
}

/// Returns the flag that the first Ctrl-C sets.
pub fn interrupt_flag() -> Arc<AtomicBool> {
    static FLAG: OnceLock<Arc<AtomicBool>> = OnceLock::new();
    let flag = FLAG.get_or_init(|| {
        let flag = Arc::new(AtomicBool::new(false));
        // The order matters: on the first Ctrl-C, the shutdown handler runs before the flag is set, and does nothing.
        // If registration fails, Ctrl-C keeps its default action.
        let _ = register_conditional_shutdown(SIGINT, INTERRUPTED.into(), Arc::clone(&flag));
        let _ = register(SIGINT, Arc::clone(&flag));
        flag
    });
    Arc::clone(flag)
}
