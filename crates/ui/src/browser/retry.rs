//! Retrying a failed fetch with exponential backoff.

use super::{Timeout, spawn_local};

/// The delays before the retries. `assets/start.js` uses the same for the main module.
const BACKOFF_MS: [u32; 3] = [1_000, 2_000, 4_000];

/// Calls `fetch` until it returns something or no retry is left, and passes the last result to `done`.
pub fn with_retries<T, F: Future<Output = Option<T>>>(
    fetch: impl Fn() -> F + 'static,
    done: impl FnOnce(Option<T>) + 'static,
) {
    attempt(fetch, &BACKOFF_MS, done);
}

fn attempt<T, F: Future<Output = Option<T>>>(
    fetch: impl Fn() -> F + 'static,
    backoff_ms: &'static [u32],
    done: impl FnOnce(Option<T>) + 'static,
) {
    spawn_local(async move {
        match (fetch().await, backoff_ms) {
            (None, [delay_ms, rest @ ..]) => {
                Timeout::new(*delay_ms, move || attempt(fetch, rest, done)).forget();
            }
            (result, _) => done(result),
        }
    });
}
