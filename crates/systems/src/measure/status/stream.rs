//! The requests in flight of one stream, and the guess about how they will end.
//!
//! A *stream* is the reads or the writes of one client group to one shard.

use std::collections::VecDeque;

use ha_lab_sim::{Micros, SimTime};

use super::slice::Request;
use crate::ha::message::RequestId;

/// The minimum delay beyond the usual latency before a request is overdue. It covers one TCP retransmission.
const MIN_SLACK_US: Micros = 250_000;
/// The latency beyond which a request is overdue while the usual one isn't known. Slowed down, a write takes 0.9 s.
const FIRST_OVERDUE_US: Micros = 1_250_000;

/// What a request in flight is expected to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Guess {
    /// It hasn't taken longer than usual yet.
    TooEarly,
    Succeeds,
    Fails,
}

/// The reason to expect that overdue requests fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trouble {
    None,
    /// Requests have failed lately.
    Failures,
    /// Nothing has failed, but there was a fault. Since then, an overdue request has succeeded after this wait.
    Fault {
        longest_wait_us: Micros,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Stream {
    /// The users' requests and the probes in flight. They are numbered separately, and each list is in order.
    in_flight: [VecDeque<Request>; 2],
    /// The usual latency: the recent maximum, which decays with each success. It is 0 until the first success.
    usual_us: Micros,
    /// When the latest success arrived.
    answered_at: SimTime,
    /// When the newest served request and the newest failed request were sent.
    served_until: SimTime,
    failed_until: SimTime,
}

impl Stream {
    pub(super) fn in_flight(&self) -> impl Iterator<Item = &Request> {
        self.in_flight.iter().flatten()
    }

    /// Returns when the oldest request in flight was sent.
    pub(super) fn oldest(&self) -> Option<SimTime> {
        self.in_flight.iter().filter_map(|list| Some(list.front()?.sent)).min()
    }

    fn slack_us(&self) -> Micros {
        (self.usual_us / 2).max(MIN_SLACK_US)
    }

    /// Returns the latency beyond which a request is overdue.
    pub(super) fn overdue_after_us(&self) -> Micros {
        if self.usual_us > 0 { self.usual_us + self.slack_us() } else { FIRST_OVERDUE_US }
    }

    pub(super) fn push(&mut self, id: RequestId, request: Request) {
        self.in_flight[usize::from(id.is_probe)].push_back(request);
    }

    pub(super) fn take(&mut self, id: RequestId) -> Option<Request> {
        let list = &mut self.in_flight[usize::from(id.is_probe)];
        list.remove(list.binary_search_by_key(&id.ordinal, |request| request.ordinal).ok()?)
    }

    /// Removes a request that was sent more than `timeout_us` before `now`, if there is one.
    pub(super) fn take_timed_out(&mut self, now: SimTime, timeout_us: Micros) -> Option<Request> {
        self.in_flight.iter_mut().find_map(|list| list.pop_front_if(|request| now.since(request.sent) > timeout_us))
    }

    /// Attributes the requests that were doing well until now to a fault.
    pub(super) fn hit(&mut self, now: SimTime) {
        for request in self.in_flight.iter_mut().flatten() {
            if now <= request.overdue_at && request.injected_at < Some(request.sent) {
                request.injected_at = Some(now);
            }
        }
    }

    pub(super) fn failed(&mut self, request: &Request) {
        self.failed_until = self.failed_until.max(request.sent);
    }

    /// Records a success, and returns whether it is the first after failures.
    pub(super) fn served(&mut self, now: SimTime, request: &Request) -> bool {
        let unserved = self.served_until..request.sent;
        let has_failed = self.served_until < self.failed_until && self.failed_until < request.sent;
        let has_hung = || self.in_flight().any(|old| unserved.contains(&old.sent) && old.overdue_at < now);
        let has_recovered = has_failed || self.is_silent(now) && has_hung();
        self.usual_us = now.since(request.sent).max(self.usual_us - self.usual_us / 32).max(1);
        (self.answered_at, self.served_until) = (now, self.served_until.max(request.sent));
        has_recovered
    }

    fn is_silent(&self, now: SimTime) -> bool {
        now.since(self.answered_at) > self.slack_us()
    }

    /// Guesses the outcome of each request in flight.
    ///
    /// A request that is merely in a long queue is not overtaken by later ones, and its stream still gets answers.
    pub(super) fn guesses(&self, now: SimTime, trouble: Trouble) -> impl Iterator<Item = (&Request, Guess)> {
        let is_suspect = move |request: &Request| match trouble {
            Trouble::None => false,
            Trouble::Failures => request.overdue_at <= now,
            Trouble::Fault { longest_wait_us } => {
                request.overdue_at <= now && now.since(request.sent) > longest_wait_us * 3 / 2
            }
        };
        let hangs = self.is_silent(now) && self.in_flight().any(|old| is_suspect(old) && old.sent >= self.served_until);
        self.in_flight().map(move |request| {
            let guess = match () {
                () if hangs => Guess::Fails,
                () if now < request.overdue_at => Guess::TooEarly,
                () if !is_suspect(request) || request.sent >= self.served_until => Guess::Succeeds,
                // While others are answered, it takes longer to tell a lost request from the tail of the latency.
                () if now.since(request.overdue_at) < request.overdue_at.since(request.sent) => Guess::TooEarly,
                () => Guess::Fails,
            };
            (request, guess)
        })
    }
}
