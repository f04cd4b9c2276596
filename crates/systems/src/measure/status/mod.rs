//! The status of the service as its clients see it: up, degraded or down. Availability, incidents and the traffic chart
//! are derived from the same counts, so they agree with it.
//!
//! 1. `requests` counts every request once, in the `slice` of 100 ms in which it was sent. Under a light load it
//!    also counts probes, each weighted by the part of the load that it represents.
//! 2. `tracker` turns the slices into the status, the availability and the incidents. It leaves the probes out while
//!    `scatter` says that requests fare differently.
//! 3. `series` merges them into a bounded list of buckets.
//!
//! Only slices whose requests have all ended are fed to the stored tracker, so it is exact. A query feeds the remaining
//! ones to a copy, with the guesses of `stream` for their pending requests.

mod count;
mod degradation;
mod pooled;
mod requests;
mod scatter;
mod series;
mod slice;
mod stream;
mod tracker;
mod window;

use ha_lab_sim::{Event, Micros, SimTime};

use self::degradation::Symptoms;
use self::requests::Requests;
pub(super) use self::requests::is_light_load;
use self::series::Series;
pub use self::series::TrafficBucket;
use self::slice::Slice;
use self::tracker::Tracker;
use super::capped::Capped;
use super::limits;
use super::metrics::Share;
use super::outage::ProbeOutage;
use crate::ha::{Config, Ha};

/// The three statuses, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Level {
    /// At least 99 % of the requests succeed.
    Up,
    /// Some succeed.
    Degraded,
    /// None succeed.
    Down,
}

impl Level {
    /// Returns the name used in JSON and in embed events.
    pub fn name(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Degraded => "degraded",
            Self::Down => "down",
        }
    }
}

/// Which requests fail while the service is degraded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Degradation {
    /// Only those of some client groups, given as a bit set.
    ClientGroups(u8),
    /// Only those for some shards, given as a bit set.
    Shards(u8),
    /// Writes fail, and reads succeed.
    ReadsOnly,
    /// Reads fail, and writes succeed.
    WritesOnly,
    /// A share of all requests, while a node's queue is full.
    Overload,
    /// A share of all requests, for example those that reach a broken node of a pool.
    Scattered,
    /// A share of all requests, which a rate limit or load shedding rejects.
    Limited,
}

/// The status of the service at one instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServiceStatus {
    /// Up, degraded or down.
    pub level: Level,
    /// When the service entered this level.
    pub since: SimTime,
    /// The share of the latest requests that succeeded, usually those of one second.
    pub share: Share,
    /// Which requests fail. `None` unless the service is degraded.
    pub degradation: Option<Degradation>,
    /// Whether the failures so far are only overdue requests, which could still be answered within the timeout.
    pub is_provisional: bool,
}

/// One fault and its aftermath: a period in which the service was not up, including short recoveries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServiceIncident {
    /// The incident's number in the run, starting at 1.
    pub number: u64,
    /// When the first failed request was sent, but not before the latest fault.
    pub started: SimTime,
    /// When the service was up again. `None` while it isn't.
    pub ended: Option<SimTime>,
    /// The worst level.
    pub worst: Level,
    /// The time for which the service was down.
    pub down_us: Micros,
    /// The time for which the service was degraded.
    pub degraded_us: Micros,
    /// The time that counts against availability: the downtime, plus degraded time by the share that failed.
    pub unavailable_us: Micros,
}

impl ServiceIncident {
    /// Returns the time for which the service was down or degraded.
    pub fn failing_us(&self) -> Micros {
        self.down_us + self.degraded_us
    }

    /// Whether the service was down for at least three quarters of that time, so that the rest is the edge of an outage.
    pub fn is_full_outage(&self) -> bool {
        self.down_us > 0 && self.down_us >= 3 * self.degraded_us
    }

    /// Returns the only length that the lab shows for the incident. That of a full outage is its downtime. A partial one
    /// lasts for as long as requests fail, since a timeout that it waits for isn't shorter when fewer of them do.
    pub fn length_us(&self) -> Micros {
        if self.is_full_outage() { self.unavailable_us } else { self.failing_us() }
    }

    /// Returns the time from the incident's start to its end, or to `now`. It includes short recoveries.
    pub fn duration_us(&self, now: SimTime) -> Micros {
        self.ended.unwrap_or(now).since(self.started)
    }

    /// Whether an outage of a shard overlaps this incident.
    pub fn includes(&self, outage: &ProbeOutage) -> bool {
        self.ended.is_none_or(|ended| outage.started < ended) && outage.ended.is_none_or(|ended| ended > self.started)
    }
}

/// Records the status. Its results are public through the metrics recorder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct StatusRecorder {
    requests: Requests,
    symptoms: Symptoms,
    /// The state after all slices that can no longer change.
    tracker: Tracker,
    series: Series,
    /// The incidents before the tracker's latest one.
    pub(super) incidents: Capped<ServiceIncident>,
}

impl StatusRecorder {
    /// Returns the size of the traffic series.
    pub(super) fn series_bytes(&self) -> usize {
        self.series.bytes()
    }

    pub(super) fn new(config: &Config) -> Self {
        Self {
            requests: Requests::new(config),
            symptoms: Symptoms::new(config),
            tracker: Tracker::new(&config.clients),
            series: Series::new(),
            incidents: Capped::new(limits::INCIDENTS),
        }
    }

    #[inline]
    pub(super) fn event(&mut self, at: SimTime, event: &Event<Ha>) {
        if self.requests.is_slice_over(at) {
            self.next_slice(at);
        }
        self.requests.event(at, event);
        self.symptoms.event(at, event);
    }

    fn next_slice(&mut self, now: SimTime) {
        self.requests.next_slice(now);
        while let Some(slice) = self.requests.take_final_slice() {
            self.tracker.add(&slice, &mut |incident| _ = self.incidents.push(incident));
            self.series.add(&slice, &self.tracker);
        }
    }

    /// Returns the tracker at `now`, or `None` if no request has been sent. `on_incident` gets each incident that a
    /// later one follows, and `on_slice` each slice that was still open, with the tracker after it.
    fn tracker_at(
        &self,
        now: SimTime,
        on_incident: &mut dyn FnMut(ServiceIncident),
        on_slice: &mut dyn FnMut(&Slice, &Tracker),
    ) -> Option<Tracker> {
        let mut tracker = self.requests.has_traffic().then(|| self.tracker.clone())?;
        let mut is_complete = true;
        for slice in &self.requests.guessed_slices(now) {
            // The fast outcomes alone would give a wrong share. But they do show that an outage is over,
            // where requests are too few to wait for a complete slice.
            is_complete &= slice.pending() == 0;
            if is_complete || tracker.is_down() && (slice.is_sparse || slice.pending() == 0) {
                tracker.add(slice, on_incident);
            } else {
                tracker.extrapolate(slice.end());
            }
            on_slice(slice, &tracker);
        }
        if is_complete {
            tracker.advance(Slice::start_of(now), on_incident);
        }
        tracker.extrapolate(now);
        Some(tracker)
    }

    pub(super) fn status(&self, now: SimTime) -> Option<ServiceStatus> {
        let tracker = self.tracker_at(now, &mut |_| (), &mut |_, _| ())?;
        let (level, since) = tracker.level()?;
        Some(ServiceStatus {
            level,
            since,
            share: tracker.share(),
            degradation: (level == Level::Degraded).then(|| self.symptoms.degradation(now, tracker.failing_streams())),
            is_provisional: level != Level::Up && !self.requests.has_failed_since(since),
        })
    }

    pub(super) fn availability(&self, now: SimTime) -> Option<Share> {
        self.tracker_at(now, &mut |_| (), &mut |_, _| ())?.decided_totals().availability()
    }

    /// Returns the time up to which every request has ended, and the availability and the incidents until then.
    pub(super) fn final_results(&self) -> (SimTime, Option<Share>, Vec<ServiceIncident>) {
        let incidents = self.incidents.iter().copied().chain(self.tracker.latest_incident()).collect();
        (self.tracker.now(), self.tracker.decided_totals().availability(), incidents)
    }

    pub(super) fn all_incidents(&self, now: SimTime) -> Vec<ServiceIncident> {
        let mut incidents = self.incidents.to_vec();
        let tracker = self.tracker_at(now, &mut |incident| incidents.push(incident), &mut |_, _| ());
        incidents.extend(tracker.and_then(|tracker| tracker.latest_incident()));
        incidents
    }

    pub(super) fn latest_incident(&self, now: SimTime) -> Option<ServiceIncident> {
        self.tracker_at(now, &mut |_| (), &mut |_, _| ())?.latest_incident()
    }

    pub(super) fn levels(&self, now: SimTime) -> Vec<(SimTime, Level)> {
        self.tracker_at(now, &mut |_| (), &mut |_, _| ()).map_or_else(Vec::new, |tracker| tracker.levels())
    }

    pub(super) fn traffic(&self, now: SimTime) -> Vec<TrafficBucket> {
        let mut known = self.requests.open_slices(now).into_iter();
        self.buckets(now, &mut |_| known.next())
    }

    pub(super) fn expected_traffic(&self, now: SimTime) -> Vec<TrafficBucket> {
        let mut is_complete = true;
        self.buckets(now, &mut |guessed| {
            is_complete &= guessed.pending() == 0;
            is_complete.then_some(*guessed)
        })
    }

    /// Returns the buckets up to `now`. `counts_of` gets each open slice with its guesses, and returns what to count.
    fn buckets(&self, now: SimTime, counts_of: &mut dyn FnMut(&Slice) -> Option<Slice>) -> Vec<TrafficBucket> {
        let mut series = self.series.clone();
        let tracker = self.tracker_at(now, &mut |_| (), &mut |guessed, tracker| {
            if let Some(slice) = counts_of(guessed) {
                series.add(&slice, tracker);
            }
        });
        tracker.map_or_else(Vec::new, |tracker| series.buckets(now, tracker.decided_totals()))
    }

    pub(super) fn late_requests(&self) -> u64 {
        self.requests.late()
    }
}
