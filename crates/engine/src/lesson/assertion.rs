//! A lesson's assertions about a run, checked by simulating it.
//!
//! An [`Assertion`] covers the run from its start to the snapshot or a later time. Its outages are those of the probes, and
//! it counts writes at risk as lost.

use ha_lab_sim::{Micros, SimTime, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_systems::measure::{Metrics, MetricsRecorder, Share};
use serde::{Deserialize, Serialize};

use super::{ForecastOutcome, Step};
use crate::families::referee;
use crate::player::Player;
use crate::scenario::Scenario;

/// The period that [`Metric::ServedLast5s`] covers.
const RECENT_US: Micros = 5_000_000;

/// An assertion: a set of conditions that must all hold.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assertion {
    /// The time at which to check. Defaults to the snapshot's time.
    pub until: Option<SimTime>,
    /// The conditions.
    pub facts: Vec<Condition>,
}

/// One condition of an assertion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Condition {
    /// A metric is within bounds.
    Within(Metric, Bounds),
    /// This node is master then.
    Master(Master),
}

/// A metric that a lesson can make assertions about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Metric {
    /// The number of outages, including an ongoing one.
    Outages,
    /// The duration of the longest outage, including an ongoing one.
    LongestOutage,
    /// The total outage time.
    Downtime,
    /// The fraction of time without an outage.
    Availability,
    /// The number of unplanned changes of master.
    Failovers,
    /// The number of times two nodes could acknowledge conflicting writes.
    SplitBrains,
    /// The number of acknowledged writes that were lost.
    LostWrites,
    /// Reads that missed an acknowledged write.
    StaleReads,
    /// The number of writes acknowledged to clients.
    AcknowledgedWrites,
    /// The share of probes and requests that were served within the clients' timeout, as in the timeline's chart.
    Served,
    /// The same in the last five seconds.
    ServedLast5s,
    /// The number of requests that failed or have an unknown outcome, without probes.
    FailedRequests,
    /// The number of requests that a service answered with a fallback.
    FallbackAnswers,
    /// The number of calls that were sent to a service's data nodes, without probes.
    DatabaseCalls,
    /// The duration of the longest incident, from its first failure until the service was up again.
    LongestIncident,
    /// The median response time of acknowledged writes.
    WriteLatency,
    /// The highest term of any server, in the paper's Raft.
    Term,
    /// The highest `commitIndex` of any server, in the paper's Raft.
    CommitIndex,
    /// The number of servers whose log equals the leader's, including the leader, in the paper's Raft.
    MatchingLogs,
    /// The number of entries that were on a majority until a majority had another in their place, in the paper's Raft.
    OverwrittenEntries,
    /// The number of violated properties in the paper's Raft, which is 0 or 1.
    Violations,
}

/// The unit of a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MetricUnit {
    /// A count.
    Count,
    /// Microseconds.
    Time,
    /// Parts per million.
    Share,
}

/// Inclusive bounds, in the metric's [`MetricUnit`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bounds {
    /// The minimum.
    pub least: Option<u64>,
    /// The maximum.
    pub most: Option<u64>,
}

/// The identity of the master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Master {
    /// There is no master.
    Nobody,
    /// The data node with this index; 0 is A.
    Node(u8),
}

/// An observed value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ObservedValue {
    /// An amount in the metric's [`MetricUnit`].
    Amount(u64),
    /// A fraction of the time, or of the requests.
    Share(#[serde(with = "SerializedShare")] Share),
    /// The observed master.
    Master(Master),
    /// Nothing was measured.
    Nothing,
}

/// The serialized form of a `Share`, as sent by a Web Worker.
#[derive(Serialize, Deserialize)]
#[serde(remote = "Share")]
struct SerializedShare {
    good: u64,
    all: u64,
}

/// The result of checking one condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Verdict {
    /// The condition.
    pub fact: Condition,
    /// The observed value.
    pub found: ObservedValue,
    /// Whether the condition holds.
    pub holds: bool,
}

/// The result of simulating a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepResult {
    /// Whether the trace hash matched the snapshot's, or `None` if the snapshot has no hash.
    pub is_same: Option<bool>,
    /// The time at which the assertion was checked.
    pub at: SimTime,
    /// The result for each condition.
    pub verdicts: Vec<Verdict>,
    /// The simulated answer, if the step has a prediction question.
    pub came: Option<ForecastOutcome>,
}

impl Metric {
    /// The metrics of a system with clients, in serialization order.
    pub const OF_SERVICE: [Self; 16] = [
        Self::Outages,
        Self::LongestOutage,
        Self::Downtime,
        Self::Availability,
        Self::Failovers,
        Self::SplitBrains,
        Self::LostWrites,
        Self::StaleReads,
        Self::AcknowledgedWrites,
        Self::Served,
        Self::ServedLast5s,
        Self::FailedRequests,
        Self::FallbackAnswers,
        Self::DatabaseCalls,
        Self::LongestIncident,
        Self::WriteLatency,
    ];

    /// The metrics of the paper's Raft, which has no others.
    pub(crate) const OF_RAFT: [Self; 5] =
        [Self::Term, Self::CommitIndex, Self::MatchingLogs, Self::OverwrittenEntries, Self::Violations];

    /// Returns the metrics that a scenario has, in serialization order.
    pub fn of(scenario: &Scenario) -> Vec<Self> {
        if scenario.shape().has_clients { Self::OF_SERVICE.into() } else { Self::OF_RAFT.into() }
    }

    /// Returns the metric's field name in a lesson.
    pub fn name(self) -> &'static str {
        match self {
            Self::Outages => "outages",
            Self::LongestOutage => "longest_outage",
            Self::Downtime => "downtime",
            Self::Availability => "availability",
            Self::Failovers => "failovers",
            Self::SplitBrains => "split_brains",
            Self::LostWrites => "lost_writes",
            Self::StaleReads => "stale_reads",
            Self::AcknowledgedWrites => "acknowledged_writes",
            Self::Served => "served",
            Self::ServedLast5s => "served_last_5s",
            Self::FailedRequests => "failed_requests",
            Self::FallbackAnswers => "fallback_answers",
            Self::DatabaseCalls => "database_calls",
            Self::LongestIncident => "longest_incident",
            Self::WriteLatency => "write_latency",
            Self::Term => "term",
            Self::CommitIndex => "commit_index",
            Self::MatchingLogs => "matching_logs",
            Self::OverwrittenEntries => "overwritten_entries",
            Self::Violations => "violations",
        }
    }

    /// Returns the metric's unit.
    pub fn measure(self) -> MetricUnit {
        match self {
            Self::LongestOutage | Self::Downtime | Self::LongestIncident | Self::WriteLatency => MetricUnit::Time,
            Self::Availability | Self::Served | Self::ServedLast5s => MetricUnit::Share,
            _ => MetricUnit::Count,
        }
    }

    /// Returns the metric's value at `now`, or `None` if it isn't measured.
    fn observe(
        self,
        world: &World<Ha>,
        recorder: &MetricsRecorder,
        metrics: &Metrics,
        now: SimTime,
    ) -> Option<ObservedValue> {
        let served_in_last = |us: Micros| {
            let traffic = recorder.expected_traffic(now);
            let end = traffic.iter().rfind(|bucket| bucket.sent > 0)?.until;
            let buckets = traffic.iter().filter(|bucket| end.since(bucket.until) < us);
            let (served, failed) = buckets.fold((0, 0), |sum, bucket| (sum.0 + bucket.served, sum.1 + bucket.failed));
            Share::of(served, served + failed).map(ObservedValue::Share)
        };
        Some(ObservedValue::Amount(match self {
            Self::Outages => recorder.probe_metrics(now).outages,
            Self::LongestOutage => recorder.probe_metrics(now).longest_outage_us.unwrap_or(0),
            Self::Downtime => recorder.probe_metrics(now).downtime_us,
            Self::Availability => return recorder.probe_metrics(now).availability.map(ObservedValue::Share),
            Self::Failovers => metrics.failovers.into(),
            Self::SplitBrains => metrics.split_brains.into(),
            Self::LostWrites => metrics.writes.lost,
            Self::StaleReads => metrics.reads.stale,
            Self::AcknowledgedWrites => metrics.writes.acked,
            Self::LongestIncident => {
                recorder.status(now)?;
                recorder.service_incidents(now).iter().map(|incident| incident.duration_us(now)).max().unwrap_or(0)
            }
            Self::WriteLatency => metrics.write_response?.median_us,
            Self::Served => return served_in_last(Micros::MAX),
            Self::ServedLast5s => return served_in_last(RECENT_US),
            Self::FailedRequests => metrics.reads.failed + metrics.writes.failed + metrics.writes.unknown,
            Self::FallbackAnswers => recorder.tiers()?.total().fallbacks().map(|(_, count)| count).sum(),
            Self::DatabaseCalls => recorder.tiers()?.total().calls_to(&world.config().layout.data).sent,
            Self::Term | Self::CommitIndex | Self::MatchingLogs | Self::OverwrittenEntries | Self::Violations => {
                return None;
            }
        }))
    }
}

impl Bounds {
    /// Returns bounds that match only `amount`.
    pub fn exactly(amount: u64) -> Self {
        Self { least: Some(amount), most: Some(amount) }
    }

    fn contains(self, found: ObservedValue) -> bool {
        // Compare fractions exactly, without rounding.
        let (part, whole, unit) = match found {
            ObservedValue::Amount(amount) => (amount, 1, 1),
            ObservedValue::Share(Share { good, all }) => (good, all, 1_000_000),
            ObservedValue::Master(_) | ObservedValue::Nothing => return false,
        };
        let found = u128::from(part) * unit;
        let bound = |amount: u64| u128::from(amount) * u128::from(whole);
        self.least.is_none_or(|least| bound(least) <= found) && self.most.is_none_or(|most| found <= bound(most))
    }
}

impl Verdict {
    /// Returns how far the condition was missed, from 0 (it holds) to 1000 (completely wrong).
    pub fn miss(&self) -> u64 {
        let Condition::Within(_, Bounds { least, most }) = self.fact else { return if self.holds { 0 } else { 1_000 } };
        let found = match self.found {
            _ if self.holds => return 0,
            ObservedValue::Amount(amount) => amount,
            ObservedValue::Share(Share { good, all }) => good.saturating_mul(1_000_000) / all.max(1),
            ObservedValue::Master(_) | ObservedValue::Nothing => return 1_000,
        };
        let below = least.map_or(0, |least| least.saturating_sub(found) * 1_000 / least.max(1));
        let above = most.map_or(0, |most| found.saturating_sub(most) * 1_000 / found.max(1));
        below.max(above).max(1)
    }
}

/// Returns the field of an assertion that names the master.
pub(super) fn master_field(scenario: &Scenario) -> &'static str {
    if scenario.conventions().has_own_names { "leader" } else { "master" }
}

/// Returns the fields of an assertion about a scenario, other than `until`.
pub(super) fn fields(scenario: &Scenario) -> Vec<&'static str> {
    [master_field(scenario)].into_iter().chain(Metric::of(scenario).into_iter().map(Metric::name)).collect()
}

/// Returns the current master.
pub(super) fn master(world: &World<Ha>) -> Master {
    let master = referee(world.config()).map_or_else(|| current_master(world), |referee| referee.master(world));
    let index = master.and_then(|machine| world.config().layout.data_index(machine));
    index.map_or(Master::Nobody, |index| Master::Node(index as u8))
}

impl Assertion {
    /// Checks the assertion at the playhead.
    pub fn judge(&self, player: &Player) -> Vec<Verdict> {
        let mut verdicts = self.judge_run(player.world(), player.metrics_recorder(), player.now());
        for verdict in &mut verdicts {
            if let Condition::Within(metric, bounds) = verdict.fact
                && let Some(amount) = player.run().referee().and_then(|it| it.metric(player.world(), metric))
            {
                verdict.found = ObservedValue::Amount(amount);
                verdict.holds = bounds.contains(verdict.found);
            }
        }
        verdicts
    }

    /// Like [`Self::judge`], for a run without a player. It has no [metrics of Raft](Metric::OF_RAFT).
    pub fn judge_run(&self, world: &World<Ha>, recorder: &MetricsRecorder, now: SimTime) -> Vec<Verdict> {
        let metrics = recorder.strict_metrics(now);
        let has_probe = world.config().clients.probe_us.is_some();
        let judge = |condition: &Condition| {
            let (found, holds) = match *condition {
                // Only the probe detects outages, so turning it off must not satisfy a goal.
                Condition::Within(Metric::Outages | Metric::LongestOutage | Metric::Downtime, _) if !has_probe => {
                    (ObservedValue::Nothing, false)
                }
                Condition::Within(metric, bounds) => {
                    let found = metric.observe(world, recorder, &metrics, now).unwrap_or(ObservedValue::Nothing);
                    (found, bounds.contains(found))
                }
                Condition::Master(expected) => {
                    let master = master(world);
                    (ObservedValue::Master(master), master == expected)
                }
            };
            Verdict { fact: *condition, found, holds }
        };
        self.facts.iter().map(judge).collect()
    }
}

impl Step {
    /// Returns the time at which the step's assertion is checked, which defaults to the snapshot's time.
    pub fn until(&self) -> SimTime {
        self.claim.as_ref().and_then(|assertion| assertion.until).unwrap_or(self.snapshot.session.now)
    }

    /// Simulates to the snapshot, then on until the assertion and the prediction can be checked. Returns `None` if
    /// `should_stop`, which is called every few hundred events, stops it early.
    pub fn play(&self, mut should_stop: impl FnMut() -> bool) -> Option<StepResult> {
        let (mut player, now) = self.snapshot.session.clone().resume();
        let mut run_to = |player: &mut Player, to: SimTime| {
            loop {
                player.play(to, &mut should_stop);
                // Only an invariant violation ends a run early.
                if player.now() >= to || player.violation().is_some_and(|violation| violation.because.is_none()) {
                    return Some(());
                }
                if should_stop() {
                    return None;
                }
            }
        };
        run_to(&mut player, now)?;
        let is_same = self.snapshot.hash.map(|hash| hash == player.hash());
        let mut outcome = None;
        let (forecast, check_at) = (self.forecast(), self.until());
        if let Some(forecast) = forecast.filter(|forecast| forecast.until <= check_at) {
            run_to(&mut player, forecast.until)?;
            outcome = Some(forecast.came(now, &player));
        }
        run_to(&mut player, check_at)?;
        let (at, verdicts) = (player.now(), self.claim.as_ref().map_or_default(|assertion| assertion.judge(&player)));
        if let Some(forecast) = forecast.filter(|forecast| forecast.until > check_at) {
            run_to(&mut player, forecast.until)?;
            outcome = Some(forecast.came(now, &player));
        }
        Some(StepResult { is_same, at, verdicts, came: outcome })
    }
}
