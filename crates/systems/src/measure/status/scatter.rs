//! Tells when probes can't stand in for the users' requests.
//!
//! While a stream fails completely or not at all, its probes fare like its requests. When its failures are *scattered*
//! among successes, they don't: a request can be retried, take a rate limit's token or hit the cache, and a probe can't.

use ha_lab_sim::{Micros, SimTime};

use super::slice::Slice;
use super::window::WINDOW_US;

/// The number of requests without a relapse after which failures are no longer scattered.
const CALM_REQUESTS: Micros = 6;
/// The same, while every probe fails: then only the requests can show a relapse.
const BLIND_CALM_REQUESTS: Micros = 20;
/// The slices without a failure after which a failed probe may be the edge of another outage.
const CLEAN_SLICES: u32 = 10;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Scatter {
    /// The latest fault or operator command. The other fields describe the time since then.
    injected_at: Option<SimTime>,
    /// The streams that have failed.
    failed: u32,
    /// Those that have been served since their last failure.
    recovered: u32,
    /// The ends of the latest slices with a relapse, and with a served probe.
    relapsed_at: Option<SimTime>,
    probe_served_at: SimTime,
    /// The slices since the last failure.
    clean_slices: u32,
}

impl Scatter {
    /// Adds the next slice, and returns whether its failures are scattered under a light load.
    pub(super) fn add(&mut self, slice: &Slice) -> bool {
        let Some(gap_us) = slice.gap_us.filter(|_| slice.is_sparse) else {
            *self = Self::default();
            return false;
        };
        if slice.injected_at > self.injected_at {
            *self = Self { injected_at: slice.injected_at, ..Self::default() };
        }
        if self.clean_slices >= CLEAN_SLICES && slice.failed.all > slice.failed.requests {
            (self.failed, self.recovered) = (0, 0);
        }
        self.clean_slices = if slice.failed.all > 0 { 0 } else { self.clean_slices.saturating_add(1) };
        if slice.failed_streams & self.recovered != 0 {
            self.relapsed_at = Some(slice.end());
        }
        if slice.served.all > slice.served.requests {
            self.probe_served_at = slice.end();
        }
        self.recovered = self.recovered & !slice.failed_streams | self.failed & slice.unheld_streams;
        self.failed |= slice.failed_streams;
        self.relapsed_at.is_some_and(|at| {
            let requests = if at.since(self.probe_served_at) > WINDOW_US { BLIND_CALM_REQUESTS } else { CALM_REQUESTS };
            slice.start.since(at) < WINDOW_US.max(requests * gap_us)
        })
    }
}
