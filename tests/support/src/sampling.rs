//! Sample sizes of random tests and sweeps.
//!
//! | variable | effect |
//! | --- | --- |
//! | none | expensive tests run a small seeded sample, as in `./dev test` |
//! | `HALAB_TIMES=n` | every test runs at full size, and random searches try n times as many seeds, as in `./dev prove` |
//! | `HALAB_SEED=s` | random searches try only that seed |

use std::ops::Range;
use std::sync::Mutex;
use std::thread;

fn number(variable: &str) -> Option<u64> {
    let text = std::env::var(variable).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{variable} must be a whole number, not {text:?}")))
}

/// Whether tests run at full size.
pub fn is_full_size() -> bool {
    number("HALAB_TIMES").is_some()
}

/// Whether `HALAB_SEED` selects a single seed.
pub fn is_one_seed() -> bool {
    number("HALAB_SEED").is_some()
}

/// Returns `full` if tests run at full size, and `sample` otherwise.
pub fn sample_or<T>(sample: T, full: T) -> T {
    if is_full_size() { full } else { sample }
}

/// Returns all `cases` if tests run at full size, and otherwise every `step`th, starting with the first.
pub fn sample_every<T>(step: usize, cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().step_by(sample_or(step, 1))
}

/// Returns `count` multiplied by `HALAB_TIMES`.
pub fn times(count: u64) -> u64 {
    count.saturating_mul(number("HALAB_TIMES").unwrap_or(1))
}

/// Returns the first [`times`]`(count)` seeds, or only `HALAB_SEED` if it is set.
pub fn seeds(count: u64) -> Range<u64> {
    match number("HALAB_SEED") {
        Some(seed) => seed..seed + 1,
        None => 0..times(count),
    }
}

/// Runs `check` for every case, on all cores. Use it in tests that would otherwise finish long after the rest.
pub fn on_all_cores<T: Send>(cases: impl IntoIterator<Item = T, IntoIter: Send>, check: impl Fn(T) + Sync) {
    let remaining = Mutex::new(cases.into_iter());
    let next = || remaining.lock().expect("the lock is not poisoned").next();
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(|| {
                while let Some(case) = next() {
                    check(case);
                }
            });
        }
    });
}
