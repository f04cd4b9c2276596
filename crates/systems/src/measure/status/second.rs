//! Pools the slices of one second of a degraded service under a dense load.
//!
//! A slice holds only a few requests. If the busy slices fail more, as at a rate limit, the mean of their shares is up to
//! ten points above the share of all requests. The share of a whole second is not.

use ha_lab_sim::{Micros, SimTime};

use super::slice::Slice;

const SECOND_US: Micros = 1_000_000;

/// The outcomes of the requests that were sent in one second of the clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Second {
    pub(super) start: SimTime,
    served: u64,
    failed: u64,
    /// The unavailable time by the shares of the slices.
    sliced_us: Micros,
    /// Whether the load was light at some time, or changed.
    is_unsteady: bool,
}

impl Second {
    /// Returns the empty second that contains `at`.
    pub(super) fn containing(at: SimTime) -> Self {
        Self { start: SimTime::from_us(at.us() - at.us() % SECOND_US), ..Self::default() }
    }

    pub(super) fn end(&self) -> SimTime {
        self.start.after(SECOND_US)
    }

    pub(super) fn add(&mut self, slice: &Slice) {
        self.served += u64::from(slice.served);
        self.failed += u64::from(slice.failed);
        self.is_unsteady |= slice.is_sparse || slice.changes_load;
    }

    pub(super) fn add_unavailable(&mut self, us: Micros) {
        self.sliced_us += us;
    }

    /// Returns what to add to the unavailable time, so that the second counts by its pooled share.
    pub(super) fn correction_us(&self) -> i64 {
        let pooled_us = (SECOND_US * self.failed).checked_div(self.served + self.failed).filter(|_| !self.is_unsteady);
        pooled_us.map_or(0, |pooled_us| pooled_us.cast_signed() - self.sliced_us.cast_signed())
    }
}
