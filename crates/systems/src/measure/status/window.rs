//! The latest slices, whose share of successes decides the status.

use std::collections::VecDeque;

use ha_lab_sim::{Micros, SimTime};

use super::super::metrics::Share;
use super::count::Count;
use super::slice::Slice;

/// The usual length of the window.
pub(super) const WINDOW_US: Micros = 1_000_000;
/// The length to which it grows if that is needed to tell 99 % from less.
const LONGEST_US: Micros = 5_000_000;
/// The same, for scattered failures under a light load.
const LONGEST_SCATTERED_US: Micros = 30_000_000;
/// The outcomes that it then needs.
const MIN_OUTCOMES: u32 = 20;
/// The failures that it then needs, while a stream keeps failing.
const MIN_FAILURES: u32 = 5;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Window {
    slices: VecDeque<Slice>,
    served: Count,
    failed: Count,
}

impl Window {
    /// Adds a slice. If the service is degraded and a stream keeps failing, `failing_since` says since when.
    pub(super) fn push(&mut self, slice: &Slice, failing_since: Option<SimTime>, is_scattered: bool) {
        let longest_us = if is_scattered { LONGEST_SCATTERED_US } else { LONGEST_US };
        self.slices.push_back(*slice);
        self.served += slice.served;
        self.failed += slice.failed;
        while let Some(oldest) = self.slices.front() {
            let (served, failed) = (self.served - oldest.served, self.failed - oldest.failed);
            let is_rare = failed.all < MIN_FAILURES
                && served.all < 99 * MIN_FAILURES
                && failing_since.is_some_and(|since| oldest.end() > since);
            let length_us = if (served + failed).all < MIN_OUTCOMES || is_rare { longest_us } else { WINDOW_US };
            if slice.end().since(oldest.start) <= length_us {
                break;
            }
            (self.served, self.failed) = (served, failed);
            self.slices.pop_front();
        }
    }

    pub(super) fn remove_probes(&mut self) {
        self.slices.iter_mut().for_each(|slice| *slice = slice.without_probes());
        (self.served, self.failed) = (self.served.without_probes(), self.failed.without_probes());
    }

    pub(super) fn slices(&self) -> impl Iterator<Item = &Slice> {
        self.slices.iter()
    }

    pub(super) fn share(&self) -> Share {
        self.served.share_beside(self.failed).unwrap_or(Share { good: 1, all: 1 })
    }

    /// Whether at least 99 % succeeded.
    pub(super) fn is_good(&self) -> bool {
        self.served.weight >= 99 * self.failed.weight
    }
}
