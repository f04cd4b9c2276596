//! The requests that were sent in 100 ms, and how they ended.

use ha_lab_sim::{Micros, SimTime};

use super::super::metrics::Share;
use super::count::Count;

/// The length of a slice.
pub(super) const SLICE_US: Micros = 100_000;
/// The longest time beyond being overdue for which a request counts as held.
const HELD_US: Micros = 2_000_000;

/// A request or probe that has been sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Request {
    pub(super) ordinal: u32,
    /// Its stream, as a set with one member.
    pub(super) stream: u32,
    /// What it counts in the share. A probe that counts nothing still shows which streams fail.
    pub(super) count: Count,
    /// Whether it was sent under a load that is light enough for probes to count.
    pub(super) is_sparse: bool,
    pub(super) sent: SimTime,
    /// From when it has taken longer than usual.
    pub(super) overdue_at: SimTime,
    /// The fault or operator command that hit it in flight, or else the latest one before it.
    pub(super) injected_at: Option<SimTime>,
}

/// The requests that were sent in 100 ms.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Slice {
    pub(super) start: SimTime,
    /// The users' requests.
    pub(super) requests: u32,
    /// The retries that a service's clients have sent.
    pub(super) retries: u32,
    /// The users' requests, and the probes that count.
    pub(super) sent: u32,
    pub(super) served: Count,
    pub(super) failed: Count,
    /// The served requests that were slightly overdue, under a light load.
    pub(super) held: Count,
    /// The served requests that a fallback answered.
    pub(super) fallbacks: u32,
    /// The sum of the latencies of the served requests.
    pub(super) latency_us: Micros,
    pub(super) served_streams: u32,
    /// The streams with a served request that wasn't held.
    pub(super) unheld_streams: u32,
    pub(super) failed_streams: u32,
    /// When the earliest failed request was sent, or hit by a fault.
    pub(super) failing_since: SimTime,
    /// The latest fault or operator command before the failures.
    pub(super) injected_at: Option<SimTime>,
    /// When the latest stream that had been failing was served again.
    pub(super) recovered_at: SimTime,
    /// Whether the load was light enough for probes to count.
    pub(super) is_sparse: bool,
    /// The mean time between the users' requests, if they send any.
    pub(super) gap_us: Option<Micros>,
    /// Whether the users' request rate was changed.
    pub(super) changes_load: bool,
}

impl Slice {
    /// Returns the start of the slice that contains `at`.
    pub(super) fn start_of(at: SimTime) -> SimTime {
        SimTime::from_us(at.us() - at.us() % SLICE_US)
    }

    pub(super) fn end(&self) -> SimTime {
        self.start.after(SLICE_US)
    }

    /// Returns the share of the requests with an outcome that were served.
    pub(super) fn share(&self) -> Option<Share> {
        self.served.share_beside(self.failed)
    }

    pub(super) fn without_probes(&self) -> Self {
        Self { served: self.served.without_probes(), failed: self.failed.without_probes(), ..*self }
    }

    pub(super) fn pending(&self) -> u32 {
        self.sent - self.served.all - self.failed.all
    }

    pub(super) fn serve(&mut self, request: &Request, latency_us: Micros, is_fallback: bool) {
        self.served_streams |= request.stream;
        if request.count.all > 0 {
            self.served += request.count;
            if request.is_sparse && (1..=HELD_US).contains(&request.sent.after(latency_us).since(request.overdue_at)) {
                self.held += request.count;
            } else {
                self.unheld_streams |= request.stream;
            }
            self.fallbacks += u32::from(is_fallback);
            self.latency_us += latency_us;
        }
    }

    pub(super) fn fail(&mut self, request: &Request) {
        self.failed_streams |= request.stream;
        if request.count.all > 0 {
            let since = request.injected_at.map_or(request.sent, |at| at.max(request.sent));
            self.failing_since = if self.failed.all == 0 { since } else { self.failing_since.min(since) };
            self.injected_at = self.injected_at.max(request.injected_at);
            self.failed += request.count;
        }
    }
}
