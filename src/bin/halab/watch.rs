//! Long jobs: how far they are, on a terminal, and an end by Ctrl-C that keeps what there is.
//!
//! The figures on standard output know nothing of it. The line stands on standard error, only if that is a terminal, and is
//! wiped away before anything else is written. A second Ctrl-C ends the program at once.

use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use ha_lab_study::{Progress, time_left};
use ha_lab_text::{self as i18n, Lang};

/// Jobs that are over by then need no line.
const PATIENCE: Duration = Duration::from_millis(800);
/// Time between two looks.
const LOOK: Duration = Duration::from_millis(200);

/// Does a job with an eye on it; `what` says of what it is so many per cent.
pub fn watched<T>(what: &str, job: impl FnOnce(&Progress) -> T) -> T {
    let progress = Progress::until(interrupted());
    if !io::stderr().is_terminal() {
        return job(&progress);
    }
    thread::scope(|scope| {
        // Dropped when the job is over, or has panicked.
        let (_busy, is_busy) = mpsc::channel::<()>();
        let progress = &progress;
        scope.spawn(move || {
            let mut elapsed = Duration::ZERO;
            while is_busy.recv_timeout(LOOK) == Err(RecvTimeoutError::Timeout) {
                elapsed += LOOK;
                if elapsed >= PATIENCE {
                    draw(&line(what, progress, elapsed));
                }
            }
            if elapsed >= PATIENCE {
                draw("");
            }
        });
        job(progress)
    })
}

/// The exit status of a job that came this far, of all that there was to do. If that is not all, says so.
pub fn ended(done: u64, all: u64, say: impl Fn(u64) -> String) -> ExitCode {
    if done >= all {
        return ExitCode::SUCCESS;
    }
    eprintln!("halab: stopped after {} of {}", say(done), say(all));
    ExitCode::from(super::INTERRUPTED)
}

/// Instead of what stood there.
fn draw(line: &str) {
    let mut terminal = io::stderr().lock();
    // Who cannot see it misses nothing.
    let _ = write!(terminal, "\r\x1b[K{line}").and_then(|()| terminal.flush());
}

fn line(what: &str, progress: &Progress, elapsed: Duration) -> String {
    let (done, all) = (progress.done(), progress.all().max(1));
    let permille = done.saturating_mul(1_000) / all;
    let percent = format!("{}.{}", permille / 10, permille % 10);
    if progress.is_stopped() {
        return format!("halab: {percent} % of {what}, stopping");
    }
    let left = time_left(done, all, elapsed.as_secs_f64());
    let left = left.map(|seconds| format!(", {} left", i18n::duration(Lang::En, 1_000_000 * seconds.ceil() as u64)));
    format!("halab: {percent} % of {what}{}", left.unwrap_or_default())
}

/// Becomes true with the first Ctrl-C.
#[cfg(not(target_arch = "wasm32"))]
pub fn interrupted() -> Arc<AtomicBool> {
    use std::sync::OnceLock;

    use signal_hook::consts::SIGINT;
    use signal_hook::flag::{register, register_conditional_shutdown};

    static FLAG: OnceLock<Arc<AtomicBool>> = OnceLock::new();
    let flag = FLAG.get_or_init(|| {
        let flag = Arc::new(AtomicBool::new(false));
        // In this order: the first one finds nothing to end yet. Where neither can be had, Ctrl-C ends the program as ever.
        let _ = register_conditional_shutdown(SIGINT, super::INTERRUPTED.into(), Arc::clone(&flag));
        let _ = register(SIGINT, Arc::clone(&flag));
        flag
    });
    Arc::clone(flag)
}

/// Cargo builds the program with the tests for the browser; nobody runs it there.
#[cfg(target_arch = "wasm32")]
pub fn interrupted() -> Arc<AtomicBool> {
    Arc::default()
}
