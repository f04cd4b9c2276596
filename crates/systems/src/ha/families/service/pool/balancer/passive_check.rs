//! nginx's passive health check: `max_fails` and `fail_timeout` (`ngx_http_upstream_round_robin.c`).
//!
//! Failed requests eject a worker. After `fail_timeout` a single request tries it, and brings it back if it succeeds. The
//! time doesn't grow with each ejection, and nothing stops the ejection of all workers.

use ha_lab_sim::{LocalTime, Micros, Outbox};

use super::super::config::PassiveCheck;
use super::Balancer;
use crate::ha::message::Timer;
use crate::ha::note::Note;
use crate::ha::system::Ha;

const SECOND_US: Micros = 1_000_000;

/// A worker's recent failures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Fails {
    count: u8,
    /// The first request from this time on is a trial.
    trial_at: LocalTime,
    /// Whether a trial has begun since the last failure, so that a success resets the count.
    is_on_trial: bool,
}

impl Balancer {
    pub(super) fn passive_check(&self) -> Option<PassiveCheck> {
        self.options.passive_check.filter(|_| self.backends.len() > 1)
    }

    /// Makes a user request the worker's trial, if one is due. An ejected worker gets no other request meanwhile.
    pub(super) fn begin_trial(&mut self, now: LocalTime, index: usize, out: &mut Outbox<Ha>) {
        let Some(check) = self.passive_check().filter(|_| now >= self.backends[index].fails.trial_at) else { return };
        self.backends[index].fails.is_on_trial = true;
        self.postpone_trial(now, index, check, out);
    }

    /// Counts the result of a user request.
    pub(super) fn count_fail(&mut self, now: LocalTime, index: usize, has_failed: bool, out: &mut Outbox<Ha>) {
        let Some(check) = self.passive_check() else { return };
        let (node, fails) = (self.nodes[index], &mut self.backends[index].fails);
        let was_on_trial = std::mem::take(&mut fails.is_on_trial);
        if has_failed {
            fails.count = fails.count.saturating_add(1);
            let failures = fails.count;
            let for_us = self.postpone_trial(now, index, check, out);
            // Requests that were in flight when the worker was ejected only extend the time.
            if failures == check.max_fails || failures > check.max_fails && was_on_trial {
                out.note(Note::Ejected { node, failures, for_us });
            }
        } else if was_on_trial && std::mem::take(&mut fails.count) >= check.max_fails {
            out.cancel_timer(Timer::Ejection(index as u8));
            out.note(Note::Reinstated { node });
            self.begin_slow_start(now, index);
            self.set_ejected(index, false, out);
        }
    }

    /// Sets the time of the next trial, and ejects the worker until then if it has failed too often. Returns the delay.
    fn postpone_trial(&mut self, now: LocalTime, index: usize, check: PassiveCheck, out: &mut Outbox<Ha>) -> Micros {
        // nginx compares whole seconds.
        let for_us = check.fail_timeout_us + SECOND_US - now.us() % SECOND_US;
        let fails = &mut self.backends[index].fails;
        fails.trial_at = now.after(for_us);
        if fails.count >= check.max_fails {
            out.set_timer(Timer::Ejection(index as u8), for_us, for_us);
            self.set_ejected(index, true, out);
        }
        for_us
    }

    /// Lets the next request try an ejected worker.
    pub(super) fn allow_trial(&mut self, now: LocalTime, index: usize, out: &mut Outbox<Ha>) {
        self.backends[index].fails.trial_at = now;
        self.set_ejected(index, false, out);
    }

    fn set_ejected(&mut self, index: usize, is_out: bool, out: &mut Outbox<Ha>) {
        self.backends[index].outlier.set_out(is_out);
        self.update_panic_mode(out);
    }
}
