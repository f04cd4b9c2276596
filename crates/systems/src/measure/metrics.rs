//! The metrics of a run at one instant.

use ha_lab_sim::{Micros, SimTime};

use super::nodes::NodeMetrics;
use super::responses::Response;

/// A ratio of good events or time to the total.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Share {
    /// The good part.
    pub good: u64,
    /// The total; never 0.
    pub all: u64,
}

impl Share {
    /// Returns the ratio, or `None` if the total is 0.
    pub fn of(good: u64, all: u64) -> Option<Self> {
        (all > 0).then_some(Self { good, all })
    }

    /// Returns the ratio as a number between 0 and 1.
    pub fn fraction(self) -> f64 {
        self.good as f64 / self.all as f64
    }

    /// Returns the number of nines: −log10 of the bad share. `None` if nothing was bad, since the number is then
    /// unknown.
    pub fn nines(self) -> Option<f64> {
        let missing = self.all - self.good;
        (missing > 0).then(|| libm::log10(self.all as f64) - libm::log10(missing as f64))
    }
}

/// Returns the mean, or `None` without samples.
pub(super) fn mean(sum_us: Micros, count: u64) -> Option<Micros> {
    sum_us.checked_div(count)
}

/// Availability by several definitions. `None` means that there is no data for one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Availability {
    /// The availability of the run: the share of the requests that were served in time, averaged over the measured time.
    pub time: Option<Share>,
    /// Successful requests divided by finished requests.
    pub requests: Option<Share>,
    /// The same for reads.
    pub reads: Option<Share>,
    /// The same for writes.
    pub writes: Option<Share>,
}

/// The outcomes of the clients' writes, excluding probes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Writes {
    /// Acknowledged to the client.
    pub acked: u64,
    /// Rejected or failed.
    pub failed: u64,
    /// Timed out, with an unknown outcome.
    pub unknown: u64,
    /// Acknowledged, but missing from the surviving log.
    pub lost: u64,
    /// Acknowledged, but two masters disagree about them. They don't count as lost.
    pub at_risk: u64,
    /// Lost writes that were acknowledged while another node was also master.
    pub conflicting: u64,
    /// Applied twice, because a client or a load balancer retried.
    pub repeated: u64,
    /// Acknowledged by a worker that no longer owned the shard, according to the manager.
    pub by_stale_holders: u64,
}

impl Writes {
    /// Returns the sum of both.
    pub(super) fn plus(self, other: Self) -> Self {
        Self {
            acked: self.acked + other.acked,
            failed: self.failed + other.failed,
            unknown: self.unknown + other.unknown,
            lost: self.lost + other.lost,
            at_risk: self.at_risk + other.at_risk,
            conflicting: self.conflicting + other.conflicting,
            repeated: self.repeated + other.repeated,
            by_stale_holders: self.by_stale_holders + other.by_stale_holders,
        }
    }
}

/// The outcomes of the clients' reads, excluding probes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Reads {
    /// Succeeded.
    pub served: u64,
    /// Failed or timed out.
    pub failed: u64,
    /// Succeeded, but missed a write that was acknowledged before the read was issued.
    pub stale: u64,
}

impl Reads {
    /// Returns the sum of both.
    pub(super) fn plus(self, other: Self) -> Self {
        Self { served: self.served + other.served, failed: self.failed + other.failed, stale: self.stale + other.stale }
    }
}

/// The mean downtime of completed incidents or outages, by what ended them. `None` without samples.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MeansByRemedy {
    /// Outages ended by an unplanned failover.
    pub failover_us: Option<Micros>,
    /// Outages of planned changes.
    pub planned_us: Option<Micros>,
    /// Outages ended by a repair, without another node taking over.
    pub repair_us: Option<Micros>,
    /// Outages that ended because requests went around a failed machine.
    pub rerouting_us: Option<Micros>,
}

/// The metrics of the probes' outages, which know no degraded state. Lessons' claims and predictions use them.
///
/// Each shard of a cluster is measured as a separate service, which is down when at least half of the client groups
/// cannot use it. Times are means over the shards, that is, how long an average key was unavailable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ProbeMetrics {
    /// The share of the time without an outage. It is measured for writes, or for reads if the workload is read-only.
    pub availability: Option<Share>,
    /// The same for reads.
    pub availability_reads: Option<Share>,
    /// Time in which at least half of the client groups were down, averaged over all shards.
    pub downtime_us: Micros,
    /// The same for reads.
    pub downtime_reads_us: Micros,
    /// Time in which some client groups or shards were down, but not all shards.
    pub partial_us: Micros,
    /// Time in which at least one shard was down. With one shard, this is the downtime.
    pub any_down_us: Micros,
    /// Outages of shards, including those in progress.
    pub outages: u64,
    /// The length of the longest outage.
    pub longest_outage_us: Option<Micros>,
    /// Mean time to failure: the uptime of all shards, divided by the number of outages.
    pub mttf_us: Option<Micros>,
    /// Mean time to repair: the mean length of completed outages.
    pub mttr_us: Option<Micros>,
    /// The same by what ended the outage.
    pub mttr_by: MeansByRemedy,
    /// Mean time to detect: from the start of an outage to its detection, over the outages that were detected.
    pub mttd_us: Option<Micros>,
}

/// All metrics at one instant, as the report and the page show them. An incident in progress counts up to that instant.
///
/// Failovers, split brains and requests are summed over the shards of a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Metrics {
    /// Availability.
    pub availability: Availability,
    /// The time for which the service was down, plus degraded time by the share of the requests that failed.
    pub downtime_us: Micros,
    /// The number of incidents, including one in progress.
    pub incidents: u64,
    /// Mean time to failure: the uptime, divided by the number of incidents.
    pub mttf_us: Option<Micros>,
    /// Mean time to repair: the mean downtime of completed incidents.
    pub mttr_us: Option<Micros>,
    /// The same by what ended the incident, since failovers, planned changes and repairs are not comparable.
    pub mttr_by: MeansByRemedy,
    /// What the probes' outages give instead of the values above.
    pub probes: ProbeMetrics,
    /// The time at which all of the above end, if the run has reached a limit of the simulator.
    pub measured_until: Option<SimTime>,
    /// The number of unplanned changes of master.
    pub failovers: u32,
    /// The number of planned changes of master.
    pub switchovers: u32,
    /// How often two nodes were able to acknowledge conflicting writes.
    pub split_brains: u32,
    /// The total duration of those split brains.
    pub split_brain_us: Micros,
    /// How often a worker acted as master of a shard that it no longer owned, according to the manager.
    pub stale_holders: u32,
    /// Requests that a fallback answered. They count as served too.
    pub fallbacks: u64,
    /// Writes.
    pub writes: Writes,
    /// Reads.
    pub reads: Reads,
    /// Response times of successful writes, including all retries and excluding probes. `None` if there were none.
    pub write_response: Option<Response>,
    /// The same for reads.
    pub read_response: Option<Response>,
    /// The length of the longest incident, for comparison with the recovery time objective.
    pub achieved_recovery_us: Option<Micros>,
    /// The most writes lost in a single change of log, for comparison with the recovery point objective.
    pub achieved_loss: u64,
    /// The longest time whose writes a single change of log has lost, for the same comparison in time.
    pub achieved_loss_us: Micros,
    /// The metrics of each machine, ordered by ID.
    pub per_node: Vec<NodeMetrics>,
}

impl Metrics {
    /// Returns the nines of time-based availability, or `None` without downtime.
    pub fn nines(&self) -> Option<f64> {
        self.availability.time.and_then(Share::nines)
    }
}
