//! Turns slices of counted requests into the status, the availability and the incidents.
//!
//! The status follows the share of successes in the last second. Taken literally, that would pass through "degraded" at
//! both ends of every outage, so there are two exceptions:
//!
//! - When failures begin, the service stays up for half a second (a second if earlier requests are still being
//!   answered), to see whether a later request succeeds. If none does, it has been down since the failures began.
//! - When successes resume, the service stays down for at most half a second, until every stream has had one.
//!
//! Neither applies while a service is slow or overloaded, because its successes then come in bursts.

use std::collections::VecDeque;

use ha_lab_sim::{Micros, SimTime};

use super::super::metrics::Share;
use super::requests::{SLICE_US, Slice};
use super::{Level, ServiceIncident};
use crate::ha::config::ClientConfig;

/// The period over which the share of successes is measured, unless requests are too rare for it.
const WINDOW_US: Micros = 1_000_000;
/// How long a change of status waits for more evidence.
const SETTLE_US: Micros = 500_000;
/// The time within which the last answers arrive when the service stops at once.
const SUDDEN_US: Micros = 200_000;
/// Failures that resume within this time, without another fault or command, belong to the same incident.
const AFTERMATH_US: Micros = 30_000_000;

/// The time measured so far, and how much of it counts against availability.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Totals {
    measured_us: Micros,
    unavailable_us: Micros,
}

impl Totals {
    pub(super) fn availability(self) -> Option<Share> {
        Share::of(self.measured_us.saturating_sub(self.unavailable_us), self.measured_us)
    }
}

/// The first failures while the service is still up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Onset {
    slice: Slice,
    /// The unavailable time before them.
    unavailable_us: Micros,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Tracker {
    window_us: Micros,
    /// The time without a success after which a sudden stop counts as down.
    quiet_us: Micros,
    /// The time without any result after which the status is not measured.
    stale_us: Micros,
    /// The slices of the last window that had results.
    window: VecDeque<Slice>,
    now: SimTime,
    totals: Totals,
    level: Level,
    since: SimTime,
    /// The ends of the last slices with a success and with a failure.
    last_served: SimTime,
    last_failed: SimTime,
    /// When the newest served request was sent.
    served_until: SimTime,
    /// The streams that kept failing, as of the last failure. `None` if failures and successes were mixed.
    pattern: Option<u32>,
    /// The streams whose latest result is a failure.
    failing: u32,
    onset: Option<Onset>,
    /// The first success while the service is down.
    first_success: Option<SimTime>,
    /// The latest incident, with the unavailable time before it.
    incident: Option<(ServiceIncident, Micros)>,
}

impl Tracker {
    pub(super) fn new(clients: &ClientConfig) -> Self {
        // The longest gap to expect between two results of a working service.
        let gap_us = clients.canary_us.or(clients.mean_gap_us.map(|mean_us| 2 * mean_us)).unwrap_or(0);
        Self {
            window_us: WINDOW_US.max(gap_us),
            quiet_us: SUDDEN_US.max(gap_us),
            stale_us: clients.timeout_us + WINDOW_US + 8 * gap_us,
            window: VecDeque::new(),
            now: SimTime::ZERO,
            totals: Totals::default(),
            level: Level::Up,
            since: SimTime::ZERO,
            last_served: SimTime::ZERO,
            last_failed: SimTime::ZERO,
            served_until: SimTime::ZERO,
            pattern: None,
            failing: 0,
            onset: None,
            first_success: None,
            incident: None,
        }
    }

    /// Adds the next slice. `on_incident` gets the latest incident when another one begins.
    pub(super) fn add(&mut self, slice: &Slice, on_incident: &mut dyn FnMut(ServiceIncident)) {
        self.advance(slice.start, on_incident);
        let Some(share) = Share::of(slice.served.into(), u64::from(slice.served + slice.failed)) else { return };
        let unavailable_us = self.totals.unavailable_us;
        self.measure(SLICE_US, share);
        self.now = slice.end();
        if slice.served > 0 {
            self.last_served = self.now;
            self.served_until = self.served_until.max(slice.served_until);
        }
        if slice.failed > 0 {
            self.last_failed = self.now;
        }
        self.failing = (self.failing | slice.failed_streams) & !slice.served_streams;
        if self.level == Level::Down && slice.served > 0 && slice.is_gradual {
            self.enter(Level::Degraded, slice.start);
        } else if self.level == Level::Down && slice.served > 0 && self.first_success.is_none() {
            self.first_success = Some(slice.start);
            self.window.clear();
        }
        self.window.push_back(*slice);
        while self.window.pop_front_if(|oldest| self.now.since(oldest.start) > self.window_us).is_some() {}
        if slice.failed > 0 {
            self.pattern = self.find_pattern();
        }
        if self.level == Level::Up && self.onset.is_none() && slice.failed > 0 && !self.is_window_good() {
            self.onset = Some(Onset { slice: *slice, unavailable_us });
        }
        if self.level == Level::Down && self.failing == 0 {
            let recovered = slice.recovered_at.max(slice.start);
            self.totals.unavailable_us -= self.now.since(recovered);
            self.window.clear();
            self.enter(Level::Up, recovered);
        }
        self.decide(on_incident);
    }

    /// Lets time pass without results. The last status continues until it is stale.
    pub(super) fn advance(&mut self, to: SimTime, on_incident: &mut dyn FnMut(ServiceIncident)) {
        if to <= self.now {
            return;
        }
        let stale_at = self.stale_at();
        let until = to.min(stale_at).max(self.now);
        self.measure(until.since(self.now), self.window_share());
        self.now = until;
        self.decide(on_incident);
        if to > stale_at {
            self.enter(Level::Up, until);
            self.window.clear();
            (self.now, self.since, self.failing) = (to, to, 0);
        }
    }

    fn stale_at(&self) -> SimTime {
        self.last_served.max(self.last_failed).after(self.stale_us)
    }

    fn measure(&mut self, us: Micros, share: Share) {
        self.totals.measured_us += us;
        self.totals.unavailable_us +=
            if self.level == Level::Down { us } else { us * (share.all - share.good) / share.all };
    }

    fn window_share(&self) -> Share {
        let add =
            |(good, all), slice: &Slice| (good + u64::from(slice.served), all + u64::from(slice.served + slice.failed));
        let (good, all) = self.window.iter().fold((0, 0), add);
        Share::of(good, all).unwrap_or(Share { good: 1, all: 1 })
    }

    fn is_window_good(&self) -> bool {
        let Share { good, all } = self.window_share();
        100 * good >= 99 * all
    }

    /// Whether requests have failed since the last success, and that was at least `us` ago.
    fn is_silent_for(&self, us: Micros) -> bool {
        self.last_failed > self.last_served && self.now.since(self.last_served) >= us
    }

    /// Changes the level if the evidence up to now requires it.
    fn decide(&mut self, on_incident: &mut dyn FnMut(ServiceIncident)) {
        match (self.level, self.onset, self.first_success) {
            (Level::Up, Some(onset), _) => {
                let began = onset.slice.failing_since.max(self.since);
                // Rejections are fast, and overtake the answers to earlier requests.
                let is_draining = self.served_until <= began;
                let is_sudden = is_draining || self.last_served <= onset.slice.start.after(SUDDEN_US);
                if is_sudden && !onset.slice.is_gradual && self.is_silent_for(self.quiet_us) {
                    self.begin_incident(began, &onset, on_incident);
                    self.totals.unavailable_us = onset.unavailable_us + self.now.since(began);
                    self.enter(Level::Down, began);
                } else if self.is_window_good() {
                    self.onset = None;
                } else if self.now.since(onset.slice.start) >= if is_draining { WINDOW_US } else { SETTLE_US } {
                    self.begin_incident(began, &onset, on_incident);
                    self.enter(Level::Degraded, began);
                }
            }
            (Level::Degraded, ..) if self.is_window_good() => self.enter(Level::Up, self.last_failed),
            (Level::Degraded, ..) if self.window_share().good == 0 => self.enter(Level::Down, self.last_served),
            (Level::Down, _, Some(first)) if self.now.since(first) >= SETTLE_US => {
                self.enter(if self.is_window_good() { Level::Up } else { Level::Degraded }, self.now);
            }
            _ => {}
        }
    }

    /// Begins an incident, or continues the latest one if the failures are its aftermath.
    fn begin_incident(&mut self, started: SimTime, onset: &Onset, on_incident: &mut dyn FnMut(ServiceIncident)) {
        let latest = self.incident.map(|(incident, _)| incident);
        let is_aftermath =
            |ended: SimTime| onset.slice.injected_at < Some(ended) && started.since(ended) < AFTERMATH_US;
        if latest.and_then(|latest| latest.ended).is_some_and(is_aftermath) {
            return;
        }
        let incident = ServiceIncident {
            number: latest.map_or(1, |latest| latest.number + 1),
            started,
            ended: None,
            worst: Level::Degraded,
            down_us: 0,
            degraded_us: 0,
            unavailable_us: 0,
        };
        self.incident = Some((incident, onset.unavailable_us));
        if let Some(latest) = latest {
            on_incident(latest);
        }
    }

    fn enter(&mut self, level: Level, at: SimTime) {
        let at = at.max(self.since);
        if (self.level, level) != (Level::Up, Level::Up) {
            let updated = self.incident_until(at);
            if let (Some((incident, _)), Some(updated)) = (&mut self.incident, updated) {
                let ended = (level == Level::Up).then_some(at);
                *incident = ServiceIncident { ended, worst: updated.worst.max(level), ..updated };
            }
        }
        (self.level, self.since, self.onset, self.first_success) = (level, at, None, None);
    }

    /// Returns the latest incident, including the time at the current level up to `at`.
    fn incident_until(&self, at: SimTime) -> Option<ServiceIncident> {
        let (mut incident, unavailable_before_us) = self.incident?;
        match self.level {
            Level::Up => return Some(incident),
            Level::Degraded => incident.degraded_us += at.since(self.since),
            Level::Down => incident.down_us += at.since(self.since),
        }
        incident.unavailable_us = self.totals.unavailable_us.saturating_sub(unavailable_before_us);
        Some(incident)
    }

    pub(super) fn latest_incident(&self) -> Option<ServiceIncident> {
        self.incident_until(self.now)
    }

    /// Returns the level and when it began, or `None` if there are no recent results.
    pub(super) fn level(&self) -> Option<(Level, SimTime)> {
        (self.now <= self.stale_at()).then_some((self.level, self.since))
    }

    /// Returns the share of successes that goes with the level.
    pub(super) fn share(&self) -> Share {
        let share = self.window_share();
        match self.level {
            Level::Down => Share { good: 0, ..share },
            Level::Up if self.onset.is_some() => Share { good: share.all, ..share },
            _ => share,
        }
    }

    /// Returns the totals. Failures whose level is still undecided don't count yet.
    pub(super) fn totals(&self) -> Totals {
        let unavailable_us = self.onset.map_or(self.totals.unavailable_us, |onset| onset.unavailable_us);
        Totals { unavailable_us, ..self.totals }
    }

    /// Returns the streams that keep failing, or `None` if failures and successes are mixed.
    pub(super) fn failing_streams(&self) -> Option<u32> {
        self.pattern
    }

    /// Returns the streams with failures in the window, if some failed in three slices and none failed again after a
    /// success.
    fn find_pattern(&self) -> Option<u32> {
        let (mut once, mut twice, mut thrice, mut recovered) = (0, 0, 0, 0);
        for slice in &self.window {
            if recovered & slice.failed_streams != 0 {
                return None;
            }
            recovered |= once & slice.served_streams;
            thrice |= twice & slice.failed_streams;
            twice |= once & slice.failed_streams;
            once |= slice.failed_streams;
        }
        (thrice != 0).then_some(once)
    }
}
