//! Turns slices of counted requests into the status, the availability and the incidents.
//!
//! The availability is the mean of the slices' shares, and the status follows the share in the `window`. Taken literally,
//! every outage would begin and end as "degraded", so a change waits for the next slices, and is then dated back:
//!
//! - When failures begin, the service stays up until it is clear whether anything still succeeds.
//! - When successes resume, it stays down until it is clear whether anything still fails.
//!
//! An outage that begins and ends at once is timed as its users see it: from the fault to the first answer. That is later
//! than the times of sending by one latency, which shows only in a system that is slowed down. Under a light load, requests
//! that were held for up to two seconds don't shorten an outage, so that it agrees with its breakdown. Under a dense load, the
//! availability has to stay the share of requests served, so this timing changes it by at most one slice for each incident.

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::{Micros, SimTime};

use super::super::metrics::Share;
use super::degradation::failing_streams;
use super::pooled::Pooled;
use super::scatter::Scatter;
use super::slice::{SLICE_US, Slice};
use super::window::{WINDOW_US, Window};
use super::{Level, ServiceIncident};
use crate::ha::config::ClientConfig;

/// The available time that the beginning or the end of an outage may contain. More than that is a degradation.
const EDGE_US: Micros = 250_000;
/// How long the end of an outage waits for all streams. Under a light load nothing else limits it, because slow answers
/// make the shares misleading.
const SETTLE_US: Micros = 500_000;
/// The time without a success after which a service that was up is down.
const SUDDEN_US: Micros = 200_000;
/// The failures in a row that it takes for a service to be down.
const FAILURES_IN_OUTAGE: u32 = 4;
/// The most by which the timing of a sudden outage may change the unavailable time under a light load.
const MAX_SHIFT_US: Micros = 1_000_000;
/// Failures that resume within this time, without another fault or command, belong to the same incident.
const AFTERMATH_US: Micros = 30_000_000;
/// The changes of level that are kept for the chart.
const CHANGES: usize = 128;

/// The time measured so far, and how much of it counts against availability.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Totals {
    measured_us: Micros,
    unavailable_us: Micros,
}

impl Totals {
    pub(super) fn availability(self) -> Option<Share> {
        Share::of(self.available_us(), self.measured_us)
    }

    fn available_us(self) -> Micros {
        self.measured_us.saturating_sub(self.unavailable_us)
    }
}

/// A change that waits for evidence: the first failures while the service is up, or the first successes while it is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Edge {
    slice: Slice,
    /// The totals before the slice.
    totals: Totals,
    /// When the slice began, or if that is later, when the first answer after an outage arrived.
    at: SimTime,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Tracker {
    /// The time without any request after which the status is not measured.
    stale_us: Micros,
    window: Window,
    now: SimTime,
    totals: Totals,
    /// The period that contains `now`.
    pooled: Pooled,
    scatter: Scatter,
    /// Whether the latest slice's probes were left out, because failures are scattered.
    is_scattered: bool,
    /// The share of the users' requests in the latest slice that had any.
    last_users_share: Share,
    /// The end of the latest slice with any outcome, also if its probes were left out.
    last_outcome: SimTime,
    /// The latest levels before the current one, each with its start.
    earlier: Rc<VecDeque<(SimTime, Level)>>,
    /// The share of the latest slice with outcomes. Empty slices keep it.
    last_share: Share,
    /// Whether the load was light in that slice.
    is_sparse: bool,
    level: Level,
    since: SimTime,
    /// The ends of the last slices with a success and with a failure.
    last_served: SimTime,
    last_failed: SimTime,
    /// The failures since the last slice with a success.
    failures_in_a_row: u32,
    /// The streams that kept failing, as of the last failure. `None` if failures and successes were mixed.
    pattern: Option<u32>,
    /// The streams whose latest outcome is a failure.
    failing: u32,
    edge: Option<Edge>,
    /// When the latest stream recovered, since the first success in an outage.
    recovered_at: SimTime,
    /// The unavailable time before the current outage, if that began at once.
    before_outage_us: Option<Micros>,
    /// The latest incident, with the unavailable time before it.
    incident: Option<(ServiceIncident, Micros)>,
}

impl Tracker {
    pub(super) fn new(clients: &ClientConfig) -> Self {
        // The longest gap to expect between two requests.
        let gap_us = clients.probe_us.or(clients.mean_gap_us.map(|mean_us| 2 * mean_us)).unwrap_or(0);
        Self {
            stale_us: clients.timeout_us + WINDOW_US + 8 * gap_us,
            window: Window::default(),
            now: SimTime::ZERO,
            totals: Totals::default(),
            pooled: Pooled::containing(SimTime::ZERO),
            scatter: Scatter::default(),
            is_scattered: false,
            last_users_share: Share { good: 1, all: 1 },
            last_outcome: SimTime::ZERO,
            earlier: Rc::default(),
            last_share: Share { good: 1, all: 1 },
            is_sparse: true,
            level: Level::Up,
            since: SimTime::ZERO,
            last_served: SimTime::ZERO,
            last_failed: SimTime::ZERO,
            failures_in_a_row: 0,
            pattern: None,
            failing: 0,
            edge: None,
            recovered_at: SimTime::ZERO,
            before_outage_us: None,
            incident: None,
        }
    }

    /// Adds the next slice. `on_incident` gets the latest incident when another one begins.
    pub(super) fn add(&mut self, slice: &Slice, on_incident: &mut dyn FnMut(ServiceIncident)) {
        self.failing = (self.failing | slice.failed_streams) & !slice.served_streams;
        self.recovered_at = self.recovered_at.max(slice.recovered_at);
        if slice.share().is_none() {
            return;
        }
        self.advance(slice.start, on_incident);
        self.last_outcome = slice.end();
        let slice = &self.counted(slice);
        let Some(share) = slice.share() else { return self.advance(slice.end(), on_incident) };
        let edge = Edge { slice: *slice, totals: self.totals, at: slice.start };
        self.pooled.add(slice);
        self.measure(slice.end(), share);
        (self.last_share, self.is_sparse) = (share, slice.is_sparse);
        self.failures_in_a_row = self.failures_in_a_row.saturating_add(slice.failed.all);
        if slice.served.all > 0 {
            (self.last_served, self.failures_in_a_row) = (self.now, 0);
        }
        if self.level == Level::Down && self.edge.is_none() && slice.served.all > 0 {
            (self.edge, self.window) = (Some(Edge { at: edge.at.max(self.recovered_at), ..edge }), Window::default());
        }
        let keeps_failing = self.level == Level::Degraded && (self.failing != 0 || self.is_scattered);
        self.window.push(slice, keeps_failing.then_some(self.since), self.is_scattered);
        if slice.failed.all > 0 {
            self.last_failed = self.now;
            self.pattern = failing_streams(self.window.slices()).filter(|_| !self.is_scattered);
            if self.level == Level::Up && self.edge.is_none() && !self.window.is_good() {
                self.edge = Some(edge);
            }
        }
        self.decide(on_incident);
    }

    /// Returns the part of a slice that counts.
    fn counted(&mut self, slice: &Slice) -> Slice {
        let was_scattered = std::mem::replace(&mut self.is_scattered, self.scatter.add(slice));
        if self.is_scattered && !was_scattered {
            self.window.remove_probes();
            (self.last_share, self.pattern) = (self.last_users_share, None);
            if let Some(edge) = self.edge.take_if(|_| self.level == Level::Up && self.window.is_good()) {
                self.totals.unavailable_us = edge.totals.unavailable_us;
            }
        }
        let of_users = slice.without_probes();
        self.last_users_share = of_users.share().unwrap_or(self.last_users_share);
        match self.level {
            _ if self.is_scattered => of_users,
            Level::Down => Slice { served: slice.served - slice.held, ..*slice },
            _ => *slice,
        }
    }

    /// Lets time pass in which nothing was sent.
    pub(super) fn advance(&mut self, to: SimTime, on_incident: &mut dyn FnMut(ServiceIncident)) {
        if to > self.now {
            self.measure(to.min(self.stale_at()), self.last_share);
            self.decide(on_incident);
            self.skip_to(to);
        }
    }

    /// Lets time pass for which no outcomes are known yet, and assumes that the status continues.
    pub(super) fn extrapolate(&mut self, to: SimTime) {
        let share = match self.level {
            Level::Up if self.edge.is_none() => Share { good: 1, all: 1 },
            Level::Down => Share { good: 0, all: 1 },
            _ => self.window.share(),
        };
        self.measure(to.min(self.stale_at()), share);
        self.skip_to(to);
    }

    /// Skips the rest of a long time without requests, which is not measured.
    fn skip_to(&mut self, at: SimTime) {
        if at > self.now {
            self.enter(Level::Up, self.now);
            self.remember_level();
            (self.now, self.since, self.failing, self.window) = (at, at, 0, Window::default());
            self.pooled = Pooled::containing(at);
        }
    }

    fn stale_at(&self) -> SimTime {
        self.last_outcome.after(self.stale_us)
    }

    fn measure(&mut self, until: SimTime, share: Share) {
        if until < self.pooled.end {
            return self.count_time(until, share);
        }
        self.count_time(self.pooled.end, share);
        let is_degraded = self.level == Level::Degraded && self.since <= self.pooled.start;
        if is_degraded {
            self.totals.unavailable_us = self.totals.unavailable_us.saturating_add_signed(self.pooled.correct());
        }
        let next = Pooled::containing(until);
        self.count_time(next.start, share);
        if is_degraded && self.pooled.needs_more() {
            self.pooled.end = next.end;
        } else {
            self.pooled = next;
        }
        self.count_time(until, share);
    }

    fn count_time(&mut self, until: SimTime, share: Share) {
        let us = until.since(self.now);
        let unavailable_us = us * (share.all - share.good) / share.all;
        self.now = self.now.after(us);
        self.totals.measured_us += us;
        self.totals.unavailable_us += unavailable_us;
        self.pooled.add_unavailable(unavailable_us);
    }

    /// Whether nothing has succeeded for `us`, and that is unlikely to be chance.
    fn is_silent_for(&self, us: Micros) -> bool {
        let has_failed = self.failures_in_a_row >= FAILURES_IN_OUTAGE || self.window.share().good == 0;
        has_failed && !self.is_scattered && self.now.since(self.last_served) >= us
    }

    /// Whether failures and successes have been mixed for too long to be the edge of an outage.
    fn is_mixed(&self, edge: &Edge) -> bool {
        let is_served = self.totals.available_us() > edge.totals.available_us() + EDGE_US;
        match self.level {
            Level::Down => self.now.since(edge.at) > SETTLE_US || is_served && !self.is_sparse,
            _ => self.now.since(edge.at) > WINDOW_US || is_served,
        }
    }

    /// Changes the level if the evidence up to now requires it.
    fn decide(&mut self, on_incident: &mut dyn FnMut(ServiceIncident)) {
        match (self.level, self.edge) {
            (Level::Up, Some(edge)) if self.is_relapse(&edge) => {
                self.begin_incident(Level::Degraded, &edge, on_incident);
            }
            (Level::Up, Some(edge)) if self.is_silent_for(SUDDEN_US) => {
                let is_timed = self.is_sparse || !self.is_aftermath(&edge);
                self.begin_incident(Level::Down, &edge, on_incident);
                self.before_outage_us = is_timed.then_some(edge.totals.unavailable_us);
            }
            (Level::Up, Some(_)) if self.window.is_good() => self.edge = None,
            (Level::Up, Some(edge)) if self.is_mixed(&edge) => self.begin_incident(Level::Degraded, &edge, on_incident),
            (Level::Degraded, _) if self.window.is_good() => self.enter(Level::Up, self.end_of_failures()),
            (Level::Degraded, _) if self.is_silent_for(WINDOW_US) => self.enter(Level::Down, self.last_served),
            (Level::Down, Some(edge)) => {
                let is_clean = self.last_served > self.last_failed;
                if is_clean && self.failing == 0 || self.is_mixed(&edge) && self.window.is_good() {
                    let first_clean = SimTime::from_us(self.last_failed.us().saturating_sub(SLICE_US));
                    self.window = Window::default();
                    self.enter(Level::Up, self.recovered_at.max(edge.at).max(first_clean));
                } else if self.is_mixed(&edge) {
                    self.enter(Level::Degraded, edge.at);
                }
            }
            _ => {}
        }
    }

    /// Returns when a degradation ended. It lasts at least as long as it cost, even if the requests were all sent before its fault.
    fn end_of_failures(&self) -> SimTime {
        let uncovered_us = self
            .incident_until(self.since)
            .map_or(0, |incident| incident.unavailable_us.saturating_sub(incident.down_us + incident.degraded_us));
        self.since.after(uncovered_us).min(self.now).max(self.last_failed)
    }

    /// Whether failures resume under a dense load just after a recovery, which was then only a run of luck.
    fn is_relapse(&self, edge: &Edge) -> bool {
        !self.is_sparse && self.is_aftermath(edge) && edge.at.since(self.since) < WINDOW_US
    }

    /// Whether failures belong to the latest incident.
    fn is_aftermath(&self, edge: &Edge) -> bool {
        let Some((ServiceIncident { started, ended: Some(ended), .. }, _)) = self.incident else { return false };
        edge.slice.injected_at.is_none_or(|at| at < ended || at <= started)
            && edge.slice.failing_since.since(ended) < AFTERMATH_US
    }

    /// Begins an incident, or continues the latest one if the failures are its aftermath.
    fn begin_incident(&mut self, level: Level, edge: &Edge, on_incident: &mut dyn FnMut(ServiceIncident)) {
        let started = edge.slice.failing_since.max(self.since);
        let latest = self.incident.map(|(incident, _)| incident);
        if !self.is_aftermath(edge) {
            let incident = ServiceIncident {
                number: latest.map_or(1, |latest| latest.number + 1),
                started,
                ended: None,
                worst: Level::Degraded,
                down_us: 0,
                degraded_us: 0,
                unavailable_us: 0,
            };
            self.incident = Some((incident, edge.totals.unavailable_us));
            if let Some(latest) = latest {
                on_incident(latest);
            }
        }
        self.enter(level, started);
    }

    fn enter(&mut self, level: Level, at: SimTime) {
        let at = at.max(self.since);
        // What follows a degraded end is already counted by its share.
        if level == Level::Up {
            self.totals.unavailable_us = self.unavailable_until(at);
        } else if let Some(edge) = self.edge.filter(|_| self.level == Level::Down) {
            let shift_us = self.shift_us(edge.totals.unavailable_us, at);
            self.totals.unavailable_us = self.totals.unavailable_us.saturating_add_signed(shift_us);
        }
        self.before_outage_us = None;
        if (self.level, level) != (Level::Up, Level::Up) {
            let updated = self.incident_until(at);
            if let (Some((incident, _)), Some(updated)) = (&mut self.incident, updated) {
                let ended = (level == Level::Up).then_some(at);
                *incident = ServiceIncident { ended, worst: updated.worst.max(level), ..updated };
            }
        }
        self.remember_level();
        (self.level, self.since, self.edge) = (level, at, None);
    }

    fn remember_level(&mut self) {
        if self.earlier.back().is_none_or(|(_, level)| *level != self.level) {
            let earlier = Rc::make_mut(&mut self.earlier);
            if earlier.len() == CHANGES {
                earlier.pop_front();
            }
            earlier.push_back((self.since, self.level));
        }
    }

    /// Returns the latest levels, oldest first, each with its start.
    pub(super) fn levels(&self) -> Vec<(SimTime, Level)> {
        self.earlier.iter().copied().chain([(self.since, self.level)]).collect()
    }

    /// Returns what to add to the unavailable time by times of sending, so that a sudden outage counts up to `end`.
    fn shift_us(&self, unavailable_us: Micros, end: SimTime) -> i64 {
        let Some(before_us) = self.before_outage_us else { return 0 };
        let most_us = if self.is_sparse { MAX_SHIFT_US } else { SLICE_US }.cast_signed();
        ((before_us + end.since(self.since)).cast_signed() - unavailable_us.cast_signed()).clamp(-most_us, most_us)
    }

    /// Returns the unavailable time, if the current level lasts until `end`.
    fn unavailable_until(&self, end: SimTime) -> Micros {
        self.totals.unavailable_us.saturating_add_signed(self.shift_us(self.totals.unavailable_us, end))
    }

    /// Returns the latest incident, including the time at the current level up to `at`.
    fn incident_until(&self, at: SimTime) -> Option<ServiceIncident> {
        let (mut incident, unavailable_before_us) = self.incident?;
        match self.level {
            Level::Up => return Some(incident),
            Level::Degraded => incident.degraded_us += at.since(self.since),
            Level::Down => incident.down_us += at.since(self.since),
        }
        incident.unavailable_us = self.unavailable_until(at).saturating_sub(unavailable_before_us);
        Some(incident)
    }

    pub(super) fn latest_incident(&self) -> Option<ServiceIncident> {
        self.incident_until(self.now)
    }

    pub(super) fn now(&self) -> SimTime {
        self.now
    }

    pub(super) fn is_down(&self) -> bool {
        self.level == Level::Down
    }

    /// Returns the level and when it began, or `None` if no requests have been sent lately.
    pub(super) fn level(&self) -> Option<(Level, SimTime)> {
        (self.now <= self.stale_at()).then_some((self.level, self.since))
    }

    /// Returns the share of successes that goes with the level.
    pub(super) fn share(&self) -> Share {
        let share = self.window.share();
        match self.level {
            Level::Down => Share { good: 0, ..share },
            Level::Up if self.edge.is_some() => Share { good: share.all, ..share },
            _ => share,
        }
    }

    /// Returns the share of a slice, if it was the last to be added. Scattered requests are too few for one of their own.
    pub(super) fn share_in(&self, slice: &Slice) -> Option<Share> {
        (self.last_outcome == slice.end())
            .then(|| if self.is_scattered { self.window.share() } else { self.last_share })
    }

    pub(super) fn totals(&self) -> Totals {
        Totals { unavailable_us: self.unavailable_until(self.now), ..self.totals }
    }

    /// Returns the totals that go with the level: failures whose level is still undecided don't count yet.
    pub(super) fn decided_totals(&self) -> Totals {
        match self.edge {
            Some(edge) if self.level == Level::Up => {
                Totals { unavailable_us: edge.totals.unavailable_us, ..self.totals }
            }
            _ => self.totals(),
        }
    }

    /// Returns the streams that keep failing, or `None` if failures and successes are mixed.
    pub(super) fn failing_streams(&self) -> Option<u32> {
        self.pattern
    }
}
