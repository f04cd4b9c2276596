//! Admission control: a rate limit, a limit on concurrent jobs, and a bounded queue in front of them.
//!
//! Invariants: a user job starts only below the capacity, and the queue is first in, first out.

use std::collections::VecDeque;

use ha_lab_sim::{LocalTime, Outbox};

use super::config::RateLimit;
use super::limiter::TokenBucket;
use crate::ha::limits::{Limit, PROBES_WAITING};
use crate::ha::note::Note;
use crate::ha::service::Failure;
use crate::ha::system::Ha;

/// The jobs that wait for their turn, and the number of those that have it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Admission<J> {
    capacity: u16,
    queue: u16,
    limiter: Option<TokenBucket>,
    /// Each job with whether it is a probe.
    waiting: VecDeque<(J, bool)>,
    /// The user jobs in the queue. `busy` counts those that run.
    queued: u16,
    busy: u16,
}

impl<J> Admission<J> {
    pub fn new(capacity: u16, queue: u16, rate_limit: Option<RateLimit>) -> Self {
        let limiter = rate_limit.map(TokenBucket::new);
        Self { capacity, queue, limiter, waiting: VecDeque::new(), queued: 0, busy: 0 }
    }

    /// Changes the limits. Jobs that exceed the new ones stay, and a bucket with another rate starts full.
    pub(crate) fn set_limits(&mut self, capacity: u16, queue: u16, rate_limit: Option<RateLimit>) {
        (self.capacity, self.queue) = (capacity, queue);
        if self.limiter.as_ref().map(TokenBucket::limit) != rate_limit {
            self.limiter = rate_limit.map(TokenBucket::new);
        }
    }

    pub fn busy(&self) -> u16 {
        self.busy
    }

    pub fn queued(&self) -> u16 {
        self.queued
    }

    /// Returns the rate limit's tokens, and how many its bucket can hold.
    pub fn bucket(&self, now: LocalTime) -> Option<(u32, u32)> {
        self.limiter.map(|limiter| limiter.level(now))
    }

    /// Returns the user jobs in the queue, the oldest first.
    pub fn jobs(&self) -> impl Iterator<Item = &J> {
        self.waiting.iter().filter(|(_, is_probe)| !is_probe).map(|(job, _)| job)
    }

    pub fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Queues a job, which [`next`](Self::next) returns when it is its turn.
    pub fn arrive(&mut self, now: LocalTime, job: J, is_probe: bool, out: &mut Outbox<Ha>) -> Result<(), Failure> {
        if let Some(limiter) = &mut self.limiter {
            if !limiter.has_token(now) {
                return Err(Failure::RateLimited);
            }
            if !is_probe {
                limiter.take(now);
            }
        }
        if self.busy >= self.capacity && self.queued >= self.queue {
            return Err(Failure::QueueFull);
        }
        if is_probe && self.waiting.len() - usize::from(self.queued) >= PROBES_WAITING {
            out.note(Note::LimitReached(Limit::WaitingProbes));
            return Err(Failure::QueueFull);
        }
        self.queued += u16::from(!is_probe);
        self.waiting.push_back((job, is_probe));
        Ok(())
    }

    /// Returns the oldest job in the queue.
    pub fn oldest(&self) -> Option<&J> {
        self.waiting.front().map(|(job, _)| job)
    }

    /// Starts the oldest job, if there is capacity for it.
    pub fn next(&mut self) -> Option<J> {
        if self.busy >= self.capacity {
            return None;
        }
        let (job, is_probe) = self.waiting.pop_front()?;
        self.queued -= u16::from(!is_probe);
        self.busy += u16::from(!is_probe);
        Some(job)
    }

    /// Ends a job that was started.
    pub fn release(&mut self, is_probe: bool) {
        self.busy -= u16::from(!is_probe);
    }

    /// Removes the oldest matching job from the queue.
    pub fn remove(&mut self, is_match: impl Fn(&J) -> bool) -> Option<J> {
        let position = self.waiting.iter().position(|(job, _)| is_match(job))?;
        let (job, is_probe) = self.waiting.remove(position)?;
        self.queued -= u16::from(!is_probe);
        Some(job)
    }
}
