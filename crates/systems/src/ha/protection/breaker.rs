//! The circuit breaker, with the rules of Resilience4j's count-based one.
//!
//! ```text
//! closed ── too many failures ──▶ open ── wait is over ──▶ half-open ── trial calls succeed ──▶ closed
//!                                  ▲                           │
//!                                  └───── trial calls fail ────┘
//! ```
//!
//! A result counts in the state in which it arrives, even if its call began in an earlier one.

use ha_lab_sim::{LocalTime, Micros, Outbox};
use serde::Serialize;

use super::config::CircuitBreaker;
use crate::ha::note::Note;
use crate::ha::service::{self, Hop};
use crate::ha::system::Ha;

/// The state of a circuit breaker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum BreakerState {
    /// Calls pass, and their failures are counted.
    Closed,
    /// Calls are rejected at once.
    Open,
    /// A few trial calls pass.
    HalfOpen,
}

/// A circuit breaker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Breaker {
    options: CircuitBreaker,
    hop: Hop,
    state: BreakerState,
    since: LocalTime,
    /// Bit *i*: the *i*-th most recent call in the window failed.
    failures: u128,
    /// The number of calls in the window.
    calls: u8,
    /// The trial calls that have been let through.
    trials: u8,
}

impl Breaker {
    pub(super) fn new(options: CircuitBreaker, hop: Hop) -> Self {
        Self {
            options,
            hop,
            state: BreakerState::Closed,
            since: LocalTime::default(),
            failures: 0,
            calls: 0,
            trials: 0,
        }
    }

    /// Returns the current state.
    pub fn state(&self) -> BreakerState {
        self.state
    }

    /// Returns the breaker's options.
    pub fn options(&self) -> CircuitBreaker {
        self.options
    }

    /// Returns the number of failed calls in the window, and the number of all calls in it.
    pub fn window(&self) -> (u8, u8) {
        (self.failures.count_ones() as u8, self.calls)
    }

    /// Returns how much longer an open breaker rejects calls.
    pub fn open_for_us(&self, now: LocalTime) -> Micros {
        if self.state == BreakerState::Open { self.since.after(self.options.open_us).since(now) } else { 0 }
    }

    /// Whether a call may pass. An open breaker becomes half-open when a call arrives after its wait.
    pub(super) fn permits(&mut self, now: LocalTime, out: &mut Outbox<Ha>) -> bool {
        if self.state == BreakerState::Open && self.open_for_us(now) == 0 {
            self.enter(BreakerState::HalfOpen, now, out);
        }
        match self.state {
            BreakerState::Closed => true,
            BreakerState::Open => false,
            BreakerState::HalfOpen => self.trials < self.options.trial_calls,
        }
    }

    /// Counts a call that passes.
    pub(super) fn acquire(&mut self) {
        self.trials += u8::from(self.state == BreakerState::HalfOpen);
    }

    /// Takes back a call that was never sent.
    pub(super) fn release(&mut self) {
        self.trials = self.trials.saturating_sub(1);
    }

    /// Records the result of a call.
    pub(super) fn record(&mut self, now: LocalTime, succeeded: bool, out: &mut Outbox<Ha>) {
        let CircuitBreaker { failure_permille, window, minimum_calls, trial_calls, .. } = self.options;
        let (size, minimum) = match self.state {
            BreakerState::Closed => (window, minimum_calls.min(window)),
            BreakerState::HalfOpen => (trial_calls, minimum_calls.min(trial_calls)),
            BreakerState::Open => return,
        };
        self.failures = (self.failures << 1 | u128::from(!succeeded)) & (u128::MAX >> (128 - size));
        self.calls = (self.calls + 1).min(size);
        if self.calls < minimum {
            return;
        }
        if self.failures.count_ones() * 1_000 >= failure_permille * u32::from(self.calls) {
            self.enter(BreakerState::Open, now, out);
        } else if self.state == BreakerState::HalfOpen {
            self.enter(BreakerState::Closed, now, out);
        }
    }

    fn enter(&mut self, state: BreakerState, now: LocalTime, out: &mut Outbox<Ha>) {
        let (failed, calls) = self.window();
        out.note(Note::Service(service::Note::Breaker { hop: self.hop, state, failed, calls }));
        *self = Self { state, since: now, ..Self::new(self.options, self.hop) };
    }
}
