//! The traffic of the whole run, in buckets of equal length. When the list is full, the buckets are merged in pairs.

use std::rc::Rc;

use ha_lab_sim::{Micros, SimTime};

use super::super::limits;
use super::super::metrics::Share;
use super::slice::{SLICE_US, Slice};
use super::tracker::{Totals, Tracker};

/// The number of buckets in a page.
const PAGE: usize = 16;

/// The requests that were first sent in one period. While users send fewer than 40 a second, probes count as requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TrafficBucket {
    /// The start of the period.
    pub from: SimTime,
    /// The end of the period.
    pub until: SimTime,
    /// How many were sent.
    pub sent: u64,
    /// How many succeeded within the client timeout.
    pub served: u64,
    /// How many failed.
    pub failed: u64,
    /// How many have no outcome yet.
    pub pending: u64,
    /// How many the users sent, without any probes.
    pub requests: u64,
    /// How many of the users' own requests succeeded within the client timeout.
    pub served_requests: u64,
    /// How many of the users' own requests failed.
    pub failed_requests: u64,
    /// The mean share of successes that the status has counted in the period, if it has counted any.
    pub share: Option<Share>,
    /// How many retries a service's clients sent in the period, also of earlier requests.
    pub retries: u64,
    /// Whether the users' request rate was changed in the period.
    pub changes_load: bool,
    /// How many of those served were answered by a fallback.
    pub fallbacks: u64,
    /// The mean latency of those served.
    pub latency_us: Option<Micros>,
    /// The availability from the start of the run to the period's last request, or for the last period, to the query.
    pub availability: Option<Share>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Counts {
    retries: u64,
    requests: u64,
    served_requests: u64,
    failed_requests: u64,
    /// The sum of the slices' shares in thousandths, and the number of those slices.
    shares: (u64, u64),
    changes_load: bool,
    sent: u64,
    served: u64,
    failed: u64,
    fallbacks: u64,
    latency_us: Micros,
    /// The totals of the run after the bucket's last slice.
    totals: Totals,
}

impl Counts {
    fn then(self, later: Self) -> Self {
        Self {
            requests: self.requests + later.requests,
            served_requests: self.served_requests + later.served_requests,
            failed_requests: self.failed_requests + later.failed_requests,
            shares: (self.shares.0 + later.shares.0, self.shares.1 + later.shares.1),
            retries: self.retries + later.retries,
            changes_load: self.changes_load || later.changes_load,
            sent: self.sent + later.sent,
            served: self.served + later.served,
            failed: self.failed + later.failed,
            fallbacks: self.fallbacks + later.fallbacks,
            latency_us: self.latency_us.saturating_add(later.latency_us),
            totals: later.totals,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Series {
    bucket_us: Micros,
    /// The buckets, in pages. Usually only the last page changes, so checkpoints share the others.
    pages: Vec<Rc<[Counts; PAGE]>>,
    len: usize,
}

impl Series {
    pub(super) fn new() -> Self {
        Self { bucket_us: 2 * SLICE_US, pages: Vec::new(), len: 0 }
    }

    /// Returns the size of what a checkpoint doesn't share with the one before it.
    pub(super) fn bytes(&self) -> usize {
        self.pages.len().min(2) * size_of::<[Counts; PAGE]>()
    }

    fn counts(&self) -> impl Iterator<Item = &Counts> {
        self.pages.iter().flat_map(|page| page.iter()).take(self.len)
    }

    fn bucket_mut(&mut self, index: usize) -> &mut Counts {
        &mut Rc::make_mut(&mut self.pages[index / PAGE])[index % PAGE]
    }

    fn push(&mut self, counts: Counts) {
        if self.len.is_multiple_of(PAGE) {
            self.pages.push(Rc::default());
        }
        *self.bucket_mut(self.len) = counts;
        self.len += 1;
    }

    pub(super) fn add(&mut self, slice: &Slice, tracker: &Tracker) {
        let counts = Counts {
            requests: slice.requests.into(),
            retries: slice.retries.into(),
            changes_load: slice.changes_load,
            sent: slice.sent.into(),
            served: slice.served.all.into(),
            failed: slice.failed.all.into(),
            served_requests: slice.served.requests.into(),
            failed_requests: slice.failed.requests.into(),
            shares: tracker.share_in(slice).map_or((0, 0), |share| (1_000 * share.good / share.all, 1)),
            fallbacks: slice.fallbacks.into(),
            latency_us: slice.latency_us,
            totals: tracker.totals(),
        };
        self.add_counts(slice.start, counts);
    }

    fn add_counts(&mut self, at: SimTime, counts: Counts) {
        while at.us() / self.bucket_us >= limits::TRAFFIC_BUCKETS as u64 {
            let list: Vec<Counts> = self.counts().copied().collect();
            *self = Self { bucket_us: 2 * self.bucket_us, ..Self::new() };
            for pair in list.chunks(2) {
                self.push(pair.iter().copied().fold(Counts::default(), Counts::then));
            }
        }
        let index = (at.us() / self.bucket_us) as usize;
        while self.len <= index {
            let totals = self.len.checked_sub(1).map(|last| self.pages[last / PAGE][last % PAGE].totals);
            self.push(Counts { totals: totals.unwrap_or_default(), ..Counts::default() });
        }
        let bucket = self.bucket_mut(index);
        *bucket = bucket.then(counts);
    }

    /// Returns the buckets up to the end of the last complete slice before `now`. `totals` are those at `now`.
    pub(super) fn buckets(mut self, now: SimTime, totals: Totals) -> Vec<TrafficBucket> {
        let end_us = now.us() - now.us() % SLICE_US;
        if end_us > 0 {
            self.add_counts(SimTime::from_us(end_us - 1), Counts { totals, ..Counts::default() });
        }
        let bucket = |(index, counts): (u64, &Counts)| TrafficBucket {
            from: SimTime::from_us(index * self.bucket_us),
            until: SimTime::from_us(end_us.min((index + 1) * self.bucket_us)),
            sent: counts.sent,
            served: counts.served,
            failed: counts.failed,
            pending: counts.sent - counts.served - counts.failed,
            requests: counts.requests,
            served_requests: counts.served_requests,
            failed_requests: counts.failed_requests,
            share: Share::of(counts.shares.0, 1_000 * counts.shares.1),
            retries: counts.retries,
            changes_load: counts.changes_load,
            fallbacks: counts.fallbacks,
            latency_us: counts.latency_us.checked_div(counts.served),
            availability: counts.totals.availability(),
        };
        (0..).zip(self.counts()).map(bucket).collect()
    }
}
