//! The metrics of two runs, in pairs with their differences.

use std::cmp::Ordering;

use ha_lab_sim::Micros;
use ha_lab_systems::measure::{Metrics, Response, Share};

use crate::player::Player;

/// A metric to compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Metric {
    /// The availability of the run.
    Availability,
    /// The downtime.
    Downtime,
    /// The length of the longest incident.
    LongestOutage,
    /// The number of unplanned changes of master.
    Failovers,
    /// The time during which two nodes could acknowledge conflicting writes.
    SplitBrain,
    /// The number of acknowledged writes that were lost.
    LostWrites,
    /// The number of acknowledged writes about which two masters disagree.
    WritesAtRisk,
    /// Reads that missed an acknowledged write.
    StaleReads,
    /// Requests that failed, or were not answered in time.
    Unserved,
    /// The median write latency.
    WriteMedian,
    /// The 99th percentile of write latency.
    WriteSlowest,
    /// The median read latency.
    ReadMedian,
    /// The 99th percentile of read latency.
    ReadSlowest,
    /// Requests that a fallback answered.
    Fallbacks,
}

/// The value of a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MetricValue {
    /// A count.
    Count(u64),
    /// A duration.
    Time(Micros),
    /// A fraction.
    Share(Share),
    /// The difference between two fractions, in parts per million.
    Ppm(u64),
}

/// One metric for both runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Row {
    /// The metric.
    pub measure: Metric,
    /// The value for each run, or `None` if it couldn't be measured.
    pub of: [Option<MetricValue>; 2],
}

impl Metric {
    /// Whether higher is worse, or `None` if neither direction is better.
    fn higher_is_worse(self) -> Option<bool> {
        match self {
            Self::Availability => Some(false),
            Self::Failovers | Self::Fallbacks => None,
            _ => Some(true),
        }
    }
}

impl MetricValue {
    /// Returns the value as an integer, with fractions in parts per billion.
    fn number(self) -> i128 {
        match self {
            Self::Count(number) | Self::Time(number) => number.into(),
            Self::Ppm(ppm) => i128::from(ppm) * 1_000,
            Self::Share(Share { good, all }) => i128::from(good) * 1_000_000_000 / i128::from(all.max(1)),
        }
    }
}

impl Row {
    /// Returns how the second run compares with the first, and by how much. Returns `None` if either value is missing.
    pub fn difference(&self) -> Option<(Ordering, MetricValue)> {
        let [first, second] = self.of;
        let (first, second) = (first?, second?);
        let delta = (second.number() - first.number()).unsigned_abs();
        let delta = u64::try_from(delta).unwrap_or(u64::MAX);
        let amount = match second {
            MetricValue::Count(_) => MetricValue::Count(delta),
            MetricValue::Time(_) => MetricValue::Time(delta),
            MetricValue::Share(_) | MetricValue::Ppm(_) => MetricValue::Ppm((delta + 500) / 1_000),
        };
        Some((second.number().cmp(&first.number()), amount))
    }

    /// Returns the index of the better run, 0 or 1.
    pub fn better(&self) -> Option<usize> {
        let higher_is_worse = self.measure.higher_is_worse()?;
        match self.difference()?.0 {
            Ordering::Equal => None,
            Ordering::Less => Some(usize::from(higher_is_worse)),
            Ordering::Greater => Some(usize::from(!higher_is_worse)),
        }
    }
}

/// A metric, whether to show it when it is 0 in both runs, and how to compute it.
type RowSpec = (Metric, bool, fn(&Metrics) -> Option<MetricValue>);

/// Pairs up the metrics of two runs, omitting secondary failure metrics that are 0 in both.
pub fn side_by_side(metrics: [&Metrics; 2]) -> Vec<Row> {
    let time =
        |response: Option<Response>, pick: fn(Response) -> Micros| response.map(|times| MetricValue::Time(pick(times)));
    let specs: [RowSpec; 10] = [
        (Metric::Availability, true, |run| run.availability.time.map(MetricValue::Share)),
        (Metric::Downtime, true, |run| run.availability.time.map(|_| MetricValue::Time(run.downtime_us))),
        (Metric::LongestOutage, false, |run| Some(MetricValue::Time(run.achieved_recovery_us.unwrap_or(0)))),
        (Metric::Failovers, false, |run| Some(MetricValue::Count(run.failovers.into()))),
        (Metric::SplitBrain, false, |run| Some(MetricValue::Time(run.split_brain_us))),
        (Metric::LostWrites, true, |run| Some(MetricValue::Count(run.writes.lost))),
        (Metric::WritesAtRisk, false, |run| Some(MetricValue::Count(run.writes.at_risk))),
        (Metric::StaleReads, false, |run| Some(MetricValue::Count(run.reads.stale))),
        (Metric::Unserved, true, |run| {
            Some(MetricValue::Count(run.writes.failed + run.writes.unknown + run.reads.failed))
        }),
        (Metric::Fallbacks, false, |run| Some(MetricValue::Count(run.fallbacks))),
    ];
    let has_any = |values: [Option<MetricValue>; 2]| values.into_iter().flatten().any(|amount| amount.number() != 0);
    let counted =
        specs.into_iter().map(|(metric, always, values)| (always, Row { measure: metric, of: metrics.map(values) }));
    let counted = counted.filter(|(always, row)| *always || has_any(row.of)).map(|(_, row)| row);
    let [median, slowest]: [fn(Response) -> Micros; 2] = [|times| times.median_us, |times| times.p99_us];
    let latencies = [
        (Metric::WriteMedian, metrics.map(|run| time(run.write_response, median))),
        (Metric::WriteSlowest, metrics.map(|run| time(run.write_response, slowest))),
        (Metric::ReadMedian, metrics.map(|run| time(run.read_response, median))),
        (Metric::ReadSlowest, metrics.map(|run| time(run.read_response, slowest))),
    ];
    let latencies = latencies.into_iter().map(|(metric, values)| Row { measure: metric, of: values });
    counted.chain(latencies.filter(|row| row.of != [None; 2])).collect()
}

/// Like [`side_by_side`], with the metrics that the status shows for two runs at their playheads. A run whose
/// measurement a limit of the simulator has ended has none.
pub fn rows_of(runs: [&Player; 2]) -> Vec<Row> {
    let mut rows = side_by_side(runs.map(|run| run.metrics_recorder().metrics(run.now())).each_ref());
    for row in rows.iter_mut().filter(|row| row.measure == Metric::Unserved) {
        row.of = runs.map(|run| Some(MetricValue::Count(run.metrics_recorder().failed_requests(run.now()))));
    }
    for (index, run) in runs.iter().enumerate() {
        if run.metrics_recorder().measured_until().is_some() {
            for row in &mut rows {
                row.of[index] = None;
            }
        }
    }
    rows
}
