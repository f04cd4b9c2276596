//! Pools the slices of a degraded service while only the users' requests count.
//!
//! A slice holds only a few requests. If the busy slices fail more, as at a rate limit, the mean of their shares is up to
//! ten points above the share of all requests. So a dense load is pooled for each second, and a light one for as long as
//! the service stays degraded.

use ha_lab_sim::{Micros, SimTime};

use super::slice::Slice;

const SECOND_US: Micros = 1_000_000;
/// The requests after which a period ends, so that its downtime doesn't keep changing.
const ENOUGH_REQUESTS: u64 = 200;

/// The outcomes of the requests that were sent in some whole seconds of the clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Pooled {
    pub(super) start: SimTime,
    pub(super) end: SimTime,
    served: u64,
    failed: u64,
    /// The unavailable time that has been counted.
    counted_us: Micros,
    is_sparse: bool,
    /// Whether probes have counted, or the load has changed.
    is_unsteady: bool,
}

impl Pooled {
    /// Returns the empty second that contains `at`.
    pub(super) fn containing(at: SimTime) -> Self {
        let start = SimTime::from_us(at.us() - at.us() % SECOND_US);
        Self { start, end: start.after(SECOND_US), ..Self::default() }
    }

    pub(super) fn add(&mut self, slice: &Slice) {
        let both = slice.served + slice.failed;
        self.served += u64::from(slice.served.requests);
        self.failed += u64::from(slice.failed.requests);
        self.is_sparse = slice.is_sparse;
        self.is_unsteady |= both.all > both.requests || slice.changes_load;
    }

    pub(super) fn add_unavailable(&mut self, us: Micros) {
        self.counted_us += us;
    }

    /// Returns what to add to the unavailable time at the end, so that the period counts by its pooled share.
    pub(super) fn correct(&mut self) -> i64 {
        let pooled_us = (self.end.since(self.start) * self.failed).checked_div(self.served + self.failed);
        let pooled_us = pooled_us.filter(|_| !self.is_unsteady).unwrap_or(self.counted_us);
        pooled_us.cast_signed() - std::mem::replace(&mut self.counted_us, pooled_us).cast_signed()
    }

    /// Whether the period should go on after its end.
    pub(super) fn needs_more(&self) -> bool {
        self.is_sparse && !self.is_unsteady && self.served + self.failed < ENOUGH_REQUESTS
    }
}
