//! Enforces a [`CallPolicy`]: deadline, retry budget, backoff, circuit breaker, rate limit and bulkhead.
//!
//! A call passes `enter`, waits until `next` returns its slot, and ends with `leave`, or with `abandon` if it never had its turn.

use ha_lab_sim::{LocalTime, Micros, Outbox, Rng};

use super::admission::Admission;
use super::breaker::Breaker;
use super::config::CallPolicy;
use crate::ha::note::Note;
use crate::ha::pool::{Grant, RetryTokens};
use crate::ha::service::{Failure, Hop};
use crate::ha::system::Ha;
use crate::ha::wait::{Goal, Query, Timeout, Wait};

/// The state of a caller's overload protection on one hop.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Guard {
    policy: CallPolicy,
    /// The most attempts that any policy has allowed, so that attempt numbers stay unique when it changes.
    most_attempts: u8,
    tokens: Option<RetryTokens>,
    breaker: Option<Breaker>,
    /// The calls, by their caller's slot numbers.
    admission: Admission<u16>,
}

impl Guard {
    pub(in crate::ha) fn new(policy: CallPolicy, hop: Hop) -> Self {
        let (capacity, queue) = bulkhead_limits(&policy);
        Self {
            policy,
            most_attempts: policy.attempts,
            tokens: policy.retry_budget.map(RetryTokens::new),
            breaker: policy.circuit_breaker.map(|options| Breaker::new(options, hop)),
            admission: Admission::new(capacity, queue, policy.rate_limit),
        }
    }

    /// Switches to another policy. A retry budget with other options starts full, and such a breaker closed.
    pub(in crate::ha) fn set_policy(&mut self, now: LocalTime, policy: CallPolicy, hop: Hop, out: &mut Outbox<Ha>) {
        let old = std::mem::replace(&mut self.policy, policy);
        self.most_attempts = self.most_attempts.max(policy.attempts);
        if old.retry_budget != policy.retry_budget {
            if self.tokens.is_some_and(RetryTokens::is_spent) {
                out.note(Note::RetriesStopped { on: false });
            }
            self.tokens = policy.retry_budget.map(RetryTokens::new);
        }
        if old.circuit_breaker != policy.circuit_breaker {
            self.breaker.iter_mut().for_each(|breaker| breaker.close(now, out));
            self.breaker = policy.circuit_breaker.map(|options| Breaker::new(options, hop));
        }
        let (capacity, queue) = bulkhead_limits(&policy);
        self.admission.set_limits(capacity, queue, policy.rate_limit);
    }

    /// Returns how many attempt numbers a call that begins now has.
    pub(in crate::ha) fn attempt_numbers(&self) -> u8 {
        self.most_attempts
    }

    /// Returns the policy.
    pub fn policy(&self) -> &CallPolicy {
        &self.policy
    }

    /// Returns the retry budget, if there is one.
    pub fn tokens(&self) -> Option<RetryTokens> {
        self.tokens
    }

    /// Returns the circuit breaker, if there is one.
    pub fn breaker(&self) -> Option<&Breaker> {
        self.breaker.as_ref()
    }

    /// Returns the rate limit's tokens, and how many its bucket can hold.
    pub fn bucket(&self, now: LocalTime) -> Option<(u32, u32)> {
        self.admission.bucket(now)
    }

    /// Returns the number of user calls in flight.
    pub fn in_flight(&self) -> u16 {
        self.admission.busy()
    }

    /// Returns the number of user calls that wait at the bulkhead.
    pub fn waiting(&self) -> u16 {
        self.admission.queued()
    }

    /// Returns the deadline of a call that begins now: the earlier of the policy's and the `inherited` one.
    pub(in crate::ha) fn deadline(&self, now: LocalTime, inherited: Option<LocalTime>) -> Option<LocalTime> {
        self.policy.deadline_us.map(|limit_us| now.after(limit_us)).into_iter().chain(inherited).min()
    }

    /// Returns the timeout of an attempt that begins now.
    pub(in crate::ha) fn timeout_us(&self, now: LocalTime, deadline: Option<LocalTime>) -> Micros {
        until_deadline(self.policy.timeout_us, now, deadline)
    }

    /// Returns how long a call that arrives now may wait at the bulkhead, if it has to.
    pub(in crate::ha) fn wait_us(&self, now: LocalTime, deadline: Option<LocalTime>) -> Option<Micros> {
        let bulkhead = self.policy.bulkhead.filter(|bulkhead| self.in_flight() >= bulkhead.calls)?;
        Some(until_deadline(bulkhead.wait_us, now, deadline))
    }

    /// Returns what a call waits for. `callee` returns the wait for the callee to reach a goal.
    pub(in crate::ha) fn wait(&self, query: Query<'_>, callee: impl FnOnce(Goal) -> Wait) -> Wait {
        let is_limited = self.waiting() > 0 || self.bucket(query.now).is_some_and(|(tokens, _)| tokens == 0);
        match self.breaker.map_or(0, |breaker| breaker.open_for_us(query.now)) {
            0 => Wait::each([Wait::Capacity.needed_if(is_limited), callee(query.goal)]),
            // It opens again unless its trial calls succeed.
            left_us => Wait::each([callee(Goal::Serve), Wait::Timer(Timeout::Breaker, left_us)]),
        }
    }

    /// Credits a new request to the retry budget.
    pub(in crate::ha) fn deposit(&mut self, is_probe: bool, out: &mut Outbox<Ha>) {
        if !is_probe && self.tokens.as_mut().is_some_and(RetryTokens::deposit) {
            out.note(Note::RetriesStopped { on: false });
        }
    }

    /// Whether the retry budget allows a retry, which it then pays for.
    pub(in crate::ha) fn grants_retry(&mut self, is_probe: bool, out: &mut Outbox<Ha>) -> bool {
        let Some(tokens) = &mut self.tokens else { return true };
        if is_probe {
            return tokens.has_one();
        }
        let grant = tokens.withdraw();
        if grant == Grant::RunOut {
            out.note(Note::RetriesStopped { on: true });
        }
        grant == Grant::Given
    }

    /// Returns the delay before a retry; the first has number 1. Jitter keeps retries from synchronizing.
    pub(in crate::ha) fn backoff_us(&self, retry: u8, rng: &mut Rng) -> Micros {
        let delay_us = self.policy.backoff_us << (retry - 1).min(10);
        if self.policy.full_jitter { rng.between(0, delay_us) } else { rng.between(delay_us, delay_us + delay_us / 2) }
    }

    /// Queues a call, unless its deadline has passed, or the breaker, the rate limit or the bulkhead rejects it.
    pub(in crate::ha) fn enter(
        &mut self,
        now: LocalTime,
        slot: u16,
        is_probe: bool,
        deadline: Option<LocalTime>,
        out: &mut Outbox<Ha>,
    ) -> Result<(), Failure> {
        if has_passed(deadline, now) {
            return Err(Failure::DeadlinePassed);
        }
        if self.breaker.as_mut().is_some_and(|breaker| !breaker.permits(now, out)) {
            return Err(Failure::BreakerOpen);
        }
        let at_bulkhead = |why| if why == Failure::QueueFull { Failure::BulkheadFull } else { why };
        self.admission.arrive(now, slot, is_probe, out).map_err(at_bulkhead)?;
        if let Some(breaker) = self.breaker.as_mut().filter(|_| !is_probe) {
            breaker.acquire();
        }
        Ok(())
    }

    /// Returns the slot of a call whose turn has come.
    pub(in crate::ha) fn next(&mut self) -> Option<u16> {
        self.admission.next()
    }

    /// Removes a call that has waited too long.
    pub(in crate::ha) fn abandon(&mut self, slot: u16, is_probe: bool) {
        self.admission.remove(|waiting| *waiting == slot);
        if let Some(breaker) = self.breaker.as_mut().filter(|_| !is_probe) {
            breaker.release();
        }
    }

    /// Ends a call that had its turn.
    pub(in crate::ha) fn leave(&mut self, now: LocalTime, is_probe: bool, succeeded: bool, out: &mut Outbox<Ha>) {
        self.admission.release(is_probe);
        if let Some(breaker) = self.breaker.as_mut().filter(|_| !is_probe) {
            breaker.record(now, succeeded, out);
        }
    }
}

/// Returns how many calls may run, and how many may wait.
fn bulkhead_limits(policy: &CallPolicy) -> (u16, u16) {
    policy.bulkhead.map_or((u16::MAX, 0), |bulkhead| (bulkhead.calls, if bulkhead.wait_us > 0 { u16::MAX } else { 0 }))
}

/// Whether there is a deadline, and it is over.
pub(in crate::ha) fn has_passed(deadline: Option<LocalTime>, now: LocalTime) -> bool {
    deadline.is_some_and(|deadline| deadline <= now)
}

fn until_deadline(duration_us: Micros, now: LocalTime, deadline: Option<LocalTime>) -> Micros {
    deadline.map_or(duration_us, |deadline| duration_us.min(deadline.since(now)))
}
