//! All limits of the metrics recorder. It is part of every checkpoint, so its size must not grow with the length of the
//! run. Sums and counts stay exact beyond the limits; only lists drop their oldest items.

use ha_lab_sim::Micros;

/// Probes of one client group and kind that can await their result: as many as the group can have in flight.
pub const PROBES: usize = crate::ha::limits::REQUESTS;
/// State changes of client groups that can wait for those of the other groups.
pub const TURNS: usize = 1_024;
/// Incidents that are kept with all their details.
pub const INCIDENTS: usize = 4_096;
/// Outages that are kept with all their details.
pub const OUTAGES: usize = 4_096;
/// Faults listed with one outage.
pub(crate) const OUTAGE_FAULTS: usize = 8;
/// Failovers that are kept.
pub const FAILOVERS: usize = 2_048;
/// Split brains that are kept.
pub(crate) const SPLIT_BRAINS: usize = 2_048;
/// Moves of the virtual IP, and its split brains, that are listed. These lists keep their first items.
pub(super) const VIP_EVENTS: usize = 10_000;
/// Change points of the timeline that are kept.
pub(crate) const TIMELINE: usize = 8_192;
/// Buckets of the traffic series.
pub const TRAFFIC_BUCKETS: usize = 320;
/// Seconds over which a tier's rates are averaged.
pub(super) const STEADY_SECONDS: usize = 20;
/// Promotions whose milestones are remembered until an outage ends.
pub const PROMOTIONS: usize = 32;
/// Suspicions that are remembered until an outage ends.
pub(crate) const SUSPICIONS: usize = 32;
/// Orders to change the master that are remembered until an outage ends.
pub(crate) const ORDERS: usize = 64;
/// Active or recent faults that are searched for the cause of an outage.
pub const FAULTS: usize = 64;
/// How long after its end a fault can still be the cause of an outage.
pub(crate) const CAUSE_WINDOW_US: Micros = 60_000_000;
/// Promoted logs (one for each promotion) whose writes are remembered.
pub(crate) const BRANCHES: usize = 1_024;
/// Changes of the surviving log whose lost writes can still be restored.
pub(crate) const LOG_CHANGES: usize = 256;
/// Times of acknowledged writes that are kept for one promoted log.
pub(super) const ACK_TIMES: usize = 1_024;
/// The latest of those, which are exact.
pub(super) const EXACT_ACK_TIMES: usize = 512;
/// Log indexes in one page of acknowledged writes.
pub(crate) const PAGE_PLACES: u32 = 8_192;
/// Pages of acknowledged writes that are kept in full. Older ones keep only their count.
pub const PAGES: usize = 16_384;
/// Acknowledgements remembered for one request in flight.
pub(crate) const ACKNOWLEDGEMENTS: usize = 4;
/// Requests in flight, over all client groups. Each may also have one that it is about to fail at its limit.
pub(crate) const REQUESTS: usize = crate::ha::limits::CLIENT_GROUPS * (crate::ha::limits::REQUESTS + 1);
/// How long an order to change the master can still be the cause of an outage.
pub(crate) const ORDER_WINDOW_US: Micros = 10_000_000;
/// Elections of one run that are kept.
pub(crate) const ELECTIONS: usize = 65_536;
/// Distinct terms counted in one election.
pub const TERMS: usize = 1_024;
/// Recent leaderships that are checked for a second leader in the same term.
pub(crate) const REIGNS: usize = 64;
/// Newest entries that two members have both applied and that are compared.
pub(crate) const AUDITED: u32 = 16;
/// Newest events of all kinds that are kept.
pub const RING: usize = 65_536;
/// Summary events that are kept. A quarter is dropped at a time.
pub const KEY_EVENTS: usize = 16_384;
/// Messages in flight that are drawn.
pub const FLIGHTS: usize = 8_192;
/// Lost messages that are remembered for drawing.
pub const LOSSES: usize = 64;

/// The acknowledged writes that are remembered after their requests have ended, to count late duplicates.
pub(super) const RECENT_WRITES: usize = 128;
