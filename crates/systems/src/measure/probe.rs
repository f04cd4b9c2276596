//! Derives from a client group's probes whether it is up or down, separately for writes and reads.
//!
//! A client group is down from the issue of the first of two consecutive failed probes until the completion of the
//! first of two consecutive successful ones. "Consecutive" refers to issue order. Responses can arrive in another
//! order, for example when one probe hangs and the next is rejected at once, so a result waits for all earlier ones.
//! But a group that is down comes up as soon as two succeed, and earlier probes that still hang are ignored.

use std::collections::VecDeque;

use ha_lab_sim::{MachineId, Micros, SimTime};

use super::limits;

/// A probe whose result, or that of an earlier probe, is not known yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Probe {
    ordinal: u32,
    issued: SimTime,
    /// The node that acknowledged the probe, if it was a successful write.
    by: Option<MachineId>,
    result: Option<ProbeResult>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ProbeResult {
    good: bool,
    at: SimTime,
}

/// The first of two failed probes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Failure {
    /// When the last successful probe before it was issued. The service was up until then.
    pub(super) last_good: SimTime,
    pub(super) issued: SimTime,
    /// When the probe was known to have failed, or a later one succeeded. The cause of the outage came before this.
    pub(super) completed: SimTime,
}

/// The first of two successful probes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Success {
    pub(super) completed: SimTime,
    pub(super) by: Option<MachineId>,
}

/// A state change: a client group went down or came up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Transition {
    Down(Failure),
    Up(Success),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Up,
    /// One probe failed, and the next one decides.
    Failing(Failure),
    Down,
}

/// The current state of a client group, or of the service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Health {
    /// Up.
    Up,
    /// A probe is taking longer than usual. Nothing has failed, but no responses are arriving.
    Unanswered {
        /// When the oldest such probe was sent.
        since: SimTime,
    },
    /// A probe failed, and the next one's result is not known yet.
    Failing,
    /// Some shards, or fewer than half of the client groups, are down.
    PartlyDown,
    /// Down.
    Down,
}

impl Health {
    /// Combines several shards: down if all are, and otherwise the worst state among them.
    pub(super) fn of_all(shards: impl Iterator<Item = Self> + Clone) -> Self {
        let best = shards.clone().min().unwrap_or(Self::Up);
        match shards.max().unwrap_or(Self::Up) {
            Self::Down if best != Self::Down => Self::PartlyDown,
            worst => worst,
        }
    }
}

/// Evaluates one client group's probes of one kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Detector {
    state: State,
    last_good: SimTime,
    /// The usual duration of a successful probe: the recent maximum, decaying by an eighth with each probe.
    usual_us: Micros,
    /// Whether probes take different routes, so that a success says nothing about earlier ones.
    spread: bool,
    /// The pending probes in issue order. The first has no result, unless the queue is about to be processed.
    waiting: VecDeque<Probe>,
}

impl Detector {
    pub(super) fn new(spread: bool) -> Self {
        Self { state: State::Up, last_good: SimTime::ZERO, usual_us: 0, spread, waiting: VecDeque::new() }
    }

    pub(super) fn issued(&mut self, at: SimTime, ordinal: u32) {
        if self.waiting.len() == limits::PROBES {
            self.waiting.pop_front();
        }
        self.waiting.push_back(Probe { ordinal, issued: at, by: None, result: None });
    }

    fn find(&mut self, ordinal: u32) -> Option<&mut Probe> {
        let position = self.waiting.binary_search_by_key(&ordinal, |probe| probe.ordinal).ok()?;
        self.waiting.get_mut(position)
    }

    pub(super) fn acknowledged(&mut self, ordinal: u32, by: MachineId) {
        if let Some(probe) = self.find(ordinal) {
            probe.by = Some(by);
        }
    }

    pub(super) fn finished(&mut self, at: SimTime, ordinal: u32, good: bool) {
        if let Some(probe) = self.find(ordinal) {
            probe.result = Some(ProbeResult { good, at });
        }
    }

    /// Drops the pending probes when the client group's machine stops, since they say nothing about the service.
    pub(super) fn drop_pending(&mut self) {
        self.waiting.clear();
        if let State::Failing(_) = self.state {
            self.state = State::Up;
        }
    }

    /// Processes known results up to the next state change.
    pub(super) fn next_transition(&mut self) -> Option<Transition> {
        if self.state == State::Down {
            return self.find_recovery();
        }
        while let Some(Probe { issued, result: Some(result), .. }) = self.waiting.front().copied() {
            self.waiting.pop_front();
            self.state = match self.state {
                _ if result.good => {
                    self.served(issued, result);
                    State::Up
                }
                State::Failing(mut first) => {
                    if !self.spread {
                        // The cause of the outage came before any later probe succeeded.
                        first.completed = self.earliest_good(first.completed);
                    }
                    self.state = State::Down;
                    return Some(Transition::Down(first));
                }
                _ => State::Failing(Failure { last_good: self.last_good, issued, completed: result.at }),
            };
        }
        None
    }

    /// Looks for two consecutive successful probes, which end the outage. Earlier probes that still hang are ignored.
    fn find_recovery(&mut self) -> Option<Transition> {
        let good = |probe: &Probe| probe.result.filter(|result| result.good);
        let failed = |probe: &Probe| probe.result.is_some_and(|result| !result.good);
        let pairs = self.waiting.iter().zip(self.waiting.iter().skip(1));
        let found = pairs
            .enumerate()
            .find_map(|(position, (earlier, next))| Some((position, *earlier, *next, good(earlier)?, good(next)?)));
        if let Some((position, earlier, next, first, second)) = found {
            self.waiting.drain(..position + 2);
            self.served(earlier.issued, first);
            self.served(next.issued, second);
            self.state = State::Up;
            return Some(Transition::Up(Success { completed: first.at, by: earlier.by }));
        }
        let is_obsolete = |waiting: &VecDeque<Probe>| match waiting.front() {
            Some(first) => failed(first) || good(first).is_some() && waiting.get(1).is_some_and(failed),
            None => false,
        };
        while is_obsolete(&self.waiting) {
            self.waiting.pop_front();
        }
        None
    }

    fn served(&mut self, issued: SimTime, result: ProbeResult) {
        self.last_good = issued;
        self.usual_us = result.at.since(issued).max(self.usual_us - self.usual_us / 8);
    }

    /// Returns the earliest time at which a state change can still be found. `soon` is just after now.
    pub(super) fn horizon(&self, soon: SimTime) -> SimTime {
        match self.state {
            State::Up => self.waiting.front().map_or(soon, |probe| probe.issued),
            State::Failing(first) => first.issued,
            State::Down => self.earliest_good(soon),
        }
    }

    /// Returns the earliest success among the pending probes, or `limit` if that is earlier.
    fn earliest_good(&self, limit: SimTime) -> SimTime {
        let results = self.waiting.iter().filter_map(|probe| probe.result);
        results.filter(|result| result.good).map(|result| result.at).fold(limit, SimTime::min)
    }

    /// Returns the send time of the oldest probe that has gone unanswered for 1.5 times the usual duration. A single
    /// hanging probe doesn't count while later ones are answered.
    fn overdue(&self, now: SimTime) -> Option<SimTime> {
        let is_good = |probe: &Probe| probe.result.is_some_and(|result| result.good);
        let after_last_success = self.waiting.iter().rposition(is_good).map_or(0, |position| position + 1);
        let timeout_us = self.usual_us + self.usual_us / 2;
        let is_late = |position: &usize| {
            let probe = self.waiting.get(*position);
            probe.is_some_and(|probe| probe.result.is_none() && now.since(probe.issued) > timeout_us)
        };
        let hangs =
            |position: &usize| is_late(position) && (*position >= after_last_success || is_late(&(position + 1)));
        let oldest = (0..self.waiting.len()).filter(|_| self.usual_us > 0).find(hangs)?;
        Some(self.waiting[oldest].issued)
    }

    /// Whether any probe sent at `from` or later has a result.
    pub(super) fn has_result_since(&self, from: SimTime) -> bool {
        let is_result_since = |probe: &Probe| probe.issued >= from && probe.result.is_some();
        self.state != State::Up || self.last_good >= from || self.waiting.iter().any(is_result_since)
    }

    pub(super) fn health(&self, now: SimTime) -> Health {
        let failed = |probe: &Probe| probe.result.is_some_and(|result| !result.good);
        match self.state {
            State::Down => Health::Down,
            State::Failing(_) => Health::Failing,
            State::Up if self.waiting.iter().any(failed) => Health::Failing,
            State::Up => self.overdue(now).map_or(Health::Up, |since| Health::Unanswered { since }),
        }
    }
}
