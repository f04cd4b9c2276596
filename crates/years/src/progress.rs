//! Progress reporting and cancellation for long studies.
//!
//! A study is split into pieces that start in order, and every started piece finishes. A cancelled study therefore
//! gives the same result as a shorter one, whichever threads ran the pieces.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use super::limits;

/// Progress and cancellation state, shared between workers and observers.
#[derive(Debug, Default)]
pub struct Progress {
    all: AtomicU64,
    done: AtomicU64,
    stop: Arc<AtomicBool>,
}

impl Progress {
    /// Creates progress state for a study that stops when `stop` becomes true.
    pub fn until(stop: Arc<AtomicBool>) -> Self {
        Self { stop, ..Self::default() }
    }

    /// Returns the total amount of work in the study's own unit, or 0 if not known yet.
    pub fn all(&self) -> u64 {
        self.all.load(Ordering::Relaxed)
    }

    /// Sets the total amount of work.
    pub fn expect(&self, all: u64) {
        self.all.store(all, Ordering::Relaxed);
    }

    /// Returns the amount of work completed.
    pub fn done(&self) -> u64 {
        self.done.load(Ordering::Relaxed)
    }

    /// Sets the amount of work completed.
    pub fn reach(&self, done: u64) {
        self.done.store(done, Ordering::Relaxed);
    }

    /// Whether the study has been cancelled.
    pub fn is_stopped(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }
}

/// Estimates the remaining time at the average rate so far, in the unit of `elapsed`. Returns `None` if nothing is done
/// yet.
///
/// ```
/// assert_eq!(ha_lab_years::progress::time_left(250, 1_000, 10.0), Some(30.0));
/// assert_eq!(ha_lab_years::progress::time_left(0, 1_000, 10.0), None);
/// ```
pub fn time_left(done: u64, all: u64, elapsed: f64) -> Option<f64> {
    (done > 0).then(|| elapsed * all.saturating_sub(done) as f64 / done as f64)
}

/// Runs the pieces in order on `threads` threads until done or cancelled. Returns their sum and the number completed.
pub fn parallel_sum<T: Default + Send, E: Send>(
    pieces: u64,
    threads: usize,
    progress: &Progress,
    piece: impl Fn(u64) -> Result<T, E> + Sync,
    add: impl Fn(&mut T, T) + Sync,
) -> Result<(T, u64), E> {
    let next = AtomicU64::new(0);
    let work = || {
        let (mut sum, mut done) = (T::default(), 0);
        while !progress.is_stopped() {
            let number = next.fetch_add(1, Ordering::Relaxed);
            if number >= pieces {
                break;
            }
            add(&mut sum, piece(number)?);
            done += 1;
            progress.done.fetch_add(1, Ordering::Relaxed);
        }
        Ok((sum, done))
    };
    if threads <= 1 {
        return work();
    }
    let parts = std::thread::scope(|scope| {
        let handles: Vec<_> = (0..threads.min(limits::THREADS)).map(|_| scope.spawn(work)).collect();
        handles.into_iter().map(std::thread::ScopedJoinHandle::join).collect::<Vec<_>>()
    });
    let (mut sum, mut done) = (T::default(), 0);
    for part in parts {
        let (more, count) = part.unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
        add(&mut sum, more);
        done += count;
    }
    Ok((sum, done))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cancelled_study_has_completed_a_prefix() {
        for threads in [1, 4] {
            let progress = Progress::default();
            let piece = |number| {
                if number == 20 {
                    progress.stop.store(true, Ordering::Relaxed);
                }
                Ok::<_, ()>(vec![number])
            };
            let (mut results, done) =
                parallel_sum(1_000, threads, &progress, piece, |sum, mut more| sum.append(&mut more)).unwrap();
            results.sort_unstable();
            assert!((21..=20 + threads as u64).contains(&done) && progress.done() == done);
            assert_eq!(results, (0..done).collect::<Vec<_>>(), "no earlier result is missing");
        }
    }
}
