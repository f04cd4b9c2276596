//! The timeline's chart: requests per second, latency or availability over time, and the labels of its marks.

use std::fmt::Write as _;

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::{Level, MetricsRecorder, Share, TrafficBucket};
use ha_lab_text::{Lang, count, length, ppm};

use crate::drawing::fixed::fixed;
use crate::timeline::scale::Scale;

const SECOND: Micros = 1_000_000;

/// What the timeline's chart shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ChartKind {
    /// The users' requests per second, split into served, failed and pending.
    #[default]
    Requests,
    /// The mean latency of those served.
    Latency,
    /// The availability from the start of the run.
    Availability,
}

impl ChartKind {
    /// All kinds, in the order of the menu.
    pub const ALL: [Self; 3] = [Self::Requests, Self::Latency, Self::Availability];
}

/// The values of one period, in the chart's unit.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Column {
    from: SimTime,
    until: SimTime,
    value: f64,
    /// The failed requests, which are stacked on the value.
    failed: f64,
    /// The pending requests, which are stacked on the failed ones.
    pending: f64,
    /// The part of the value that fallbacks answered.
    fallbacks: f64,
    /// The clients' retries, which are stacked on all of the users' requests.
    retries: f64,
}

impl Column {
    fn height(&self) -> f64 {
        self.sent() + self.retries
    }

    fn sent(&self) -> f64 {
        self.value + self.failed + self.pending
    }

    /// Returns the column as the status counts it. Only the `is_current` level can have pending requests.
    fn at_level(self, level: Level, is_current: bool) -> Self {
        let pending = if is_current { self.pending } else { 0.0 };
        match level {
            Level::Up => Self { value: (self.sent() - pending).max(0.0), failed: 0.0, pending, ..self },
            Level::Degraded => self,
            Level::Down => Self { value: 0.0, failed: self.sent(), pending: 0.0, fallbacks: 0.0, ..self },
        }
    }
}

/// The chart of one run.
#[derive(Clone, Debug, PartialEq)]
pub struct TimelineChart {
    kind: ChartKind,
    columns: Vec<Column>,
    /// The values at the bottom and at the top.
    range: (f64, f64),
    /// Whether the values are shares of the probes, because users have sent no requests.
    has_only_probes: bool,
}

impl TimelineChart {
    /// Creates the chart of a run's traffic.
    pub fn new(kind: ChartKind, traffic: &[TrafficBucket]) -> Self {
        let has_only_probes = kind == ChartKind::Requests && traffic.iter().all(|bucket| bucket.requests == 0);
        let (rates, outcomes) = (request_rates(traffic), outcome_shares(traffic));
        let column = |(index, bucket): (usize, &TrafficBucket)| {
            let [value, failed, pending] = match kind {
                ChartKind::Requests if has_only_probes => outcomes[index],
                ChartKind::Requests => outcomes[index].map(|share| share * rates[index]),
                ChartKind::Latency => [latency_us(traffic, index), 0.0, 0.0],
                ChartKind::Availability => [bucket.availability.map_or(1.0, Share::fraction), 0.0, 0.0],
            };
            let fallbacks = if kind == ChartKind::Requests { value * fallback_share(traffic, index) } else { 0.0 };
            let retries =
                if kind == ChartKind::Requests && !has_only_probes { retry_rate(traffic, index) } else { 0.0 };
            Column { from: bucket.from, until: bucket.until, value, failed, pending, fallbacks, retries }
        };
        let columns: Vec<Column> = traffic.iter().enumerate().map(column).collect();
        let heights = columns.iter().map(Column::height);
        let range = if kind == ChartKind::Availability {
            let lowest = heights.fold(1.0, f64::min);
            (
                [0.9999, 0.999, 0.99, 0.9, 0.5]
                    .into_iter()
                    .find(|floor| *floor < lowest && lowest < 1.0)
                    .unwrap_or(0.0),
                1.0,
            )
        } else if has_only_probes {
            (0.0, 1.0)
        } else {
            (0.0, round_up(heights.fold(0.0, f64::max)))
        };
        Self { kind, columns, range, has_only_probes }
    }

    /// Creates the chart of a run up to `now`. Failures are where the status has them, although the requests that a fault
    /// breaks were sent a little before it.
    pub fn of(kind: ChartKind, recorder: &MetricsRecorder, now: SimTime) -> Self {
        let mut chart = Self::new(kind, &recorder.traffic(now));
        if kind == ChartKind::Requests {
            chart.columns = follow_status(&chart.columns, &recorder.levels(now));
        }
        chart
    }

    /// Gives two charts the same vertical scale, so that they can be compared.
    pub fn align_with(&mut self, other: &mut Self) {
        self.range = (self.range.0.min(other.range.0), self.range.1.max(other.range.1));
        other.range = self.range;
    }

    /// Returns the area below the values, as a CSS `polygon()`.
    pub fn area(&self, scale: Scale) -> String {
        self.polygon(scale, |_| self.range.0, |column| column.value)
    }

    /// Returns the area of the failed requests, which lies on top of [`area`](Self::area). `None` if none failed.
    pub fn failed_area(&self, scale: Scale) -> Option<String> {
        let has_failures = self.columns.iter().any(|column| column.failed > 0.0);
        has_failures.then(|| self.polygon(scale, |column| column.value, |column| column.value + column.failed))
    }

    /// Returns the area of the requests without an outcome, which lies on top of the failed ones. `None` if there are none.
    pub fn pending_area(&self, scale: Scale) -> Option<String> {
        let has_pending = self.columns.iter().any(|column| column.pending > 0.0);
        has_pending.then(|| self.polygon(scale, |column| column.value + column.failed, Column::sent))
    }

    /// Returns the area of the load that retries add to the users' requests. `None` if there were none.
    pub fn retry_area(&self, scale: Scale) -> Option<String> {
        self.columns
            .iter()
            .any(|column| column.retries > 0.0)
            .then(|| self.polygon(scale, Column::sent, Column::height))
    }

    /// Returns the upper part of [`area`](Self::area) that fallbacks answered. `None` if they answered nothing.
    pub fn fallback_area(&self, scale: Scale) -> Option<String> {
        let has_fallbacks = self.columns.iter().any(|column| column.fallbacks > 0.0);
        has_fallbacks.then(|| self.polygon(scale, |column| column.value - column.fallbacks, |column| column.value))
    }

    fn polygon(&self, scale: Scale, bottom: impl Fn(&Column) -> f64, top: impl Fn(&Column) -> f64) -> String {
        let (Some(first), Some(last)) = (self.columns.first(), self.columns.last()) else {
            return "polygon(0 0)".into();
        };
        let middles =
            self.columns.iter().map(|column| (column.from.after(column.until.since(column.from) / 2), column));
        let outline = || [(first.from, first)].into_iter().chain(middles.clone()).chain([(last.until, last)]);
        let upper = outline().map(|(at, column)| (at, top(column)));
        let lower = outline().rev().map(|(at, column)| (at, bottom(column)));
        let mut polygon = String::from("polygon(");
        for (at, value) in upper.chain(lower) {
            let y = (self.range.1 - value) / (self.range.1 - self.range.0);
            let _ = write!(polygon, "{}% {}%,", fixed(100.0 * scale.share(at), 2), fixed(100.0 * y, 1));
        }
        polygon.pop();
        polygon + ")"
    }

    /// Returns the height of a value, as a share of the chart's.
    pub fn level(&self, value: f64) -> f64 {
        ((value - self.range.0) / (self.range.1 - self.range.0)).clamp(0.0, 1.0)
    }

    /// Returns the value at the top, unless the chart shows only probes.
    pub(crate) fn top_rate(&self) -> Option<f64> {
        (!self.has_only_probes).then_some(self.range.1)
    }

    /// Returns each period with its served, fallback, failed and pending requests and its retries. They are shares of
    /// `top_rate`, or else of the period's requests.
    pub(crate) fn layers(&self, top_rate: Option<f64>) -> impl Iterator<Item = ([SimTime; 2], [f64; 5])> {
        self.columns.iter().filter(|column| column.from < column.until && column.height() > 0.0).map(move |column| {
            let Column { from, until, value, failed, pending, fallbacks, retries } = *column;
            let whole = top_rate.unwrap_or(column.height());
            ([from, until], [value - fallbacks, fallbacks, failed, pending, retries].map(|rate| rate / whole))
        })
    }

    /// Returns the labels of the top and, unless it is 0, of the bottom. There are none without data.
    pub fn axis_labels(&self, lang: Lang) -> [Option<String>; 2] {
        let label = |value: f64| match self.kind {
            ChartKind::Requests if !self.has_only_probes => count(value.round() as u64),
            ChartKind::Latency => length(lang, value.round() as u64),
            _ => ppm(lang, (value * 1e6).round() as u32),
        };
        let has_data = self.columns.iter().any(|column| column.height() > 0.0);
        [self.range.1, self.range.0].map(|value| (has_data && value > 0.0).then(|| label(value)))
    }
}

/// Splits the columns where the level changes, and makes each part agree with its level.
fn follow_status(columns: &[Column], levels: &[(SimTime, Level)]) -> Vec<Column> {
    let mut parts = Vec::new();
    // The number of levels that have begun. In a long run, the earliest ones are no longer known.
    let mut begun = levels.partition_point(|(since, _)| *since == SimTime::ZERO);
    for column in columns {
        let mut push = |from, until, begun: usize| {
            let part = Column { from, until, ..*column };
            parts.push(levels[..begun].last().map_or(part, |(_, level)| part.at_level(*level, begun == levels.len())));
        };
        let mut from = column.from;
        while let Some(&(at, _)) = levels.get(begun).filter(|(at, _)| *at < column.until) {
            push(from, at, begun);
            // Two columns without a width make the edge vertical.
            push(at, at, begun);
            (from, begun) = (at, begun + 1);
            push(at, at, begun);
        }
        push(from, column.until, begun);
    }
    parts
}

/// Returns the buckets within half a second of a bucket, and its index among them.
fn second_around(traffic: &[TrafficBucket], index: usize) -> (&[TrafficBucket], usize) {
    let reach = (SECOND / 2 / traffic[0].until.us().max(1)) as usize;
    let first = index.saturating_sub(reach);
    (&traffic[first..traffic.len().min(index + reach + 1)], index - first)
}

/// Returns the users' requests per second for each bucket: the mean since the load was changed, until it is changed again.
/// Requests arrive at random, so the rate of a single second would not agree with the load.
fn request_rates(traffic: &[TrafficBucket]) -> Vec<f64> {
    let rates = traffic.chunk_by(|_, next| !next.changes_load).flat_map(|steady| {
        let requests: u64 = steady.iter().map(|bucket| bucket.requests).sum();
        let us = steady[steady.len() - 1].until.since(steady[0].from);
        std::iter::repeat_n(requests as f64 * SECOND as f64 / us.max(1) as f64, steady.len())
    });
    rates.collect()
}

/// Returns the shares of each bucket's requests that were served, have failed and are pending. An empty bucket keeps the
/// previous shares.
fn outcome_shares(traffic: &[TrafficBucket]) -> Vec<[f64; 3]> {
    let shares = traffic.iter().scan([0.0; 3], |shares, bucket| {
        if let Some(served) = bucket.share.map(Share::fraction) {
            *shares = [served, 1.0 - served, 0.0];
        } else if bucket.sent > 0 {
            *shares = [bucket.served, bucket.failed, bucket.pending].map(|count| count as f64 / bucket.sent as f64);
        }
        Some(*shares)
    });
    shares.collect()
}

/// Returns the share of the answers within half a second of a bucket that came from fallbacks.
fn fallback_share(traffic: &[TrafficBucket], index: usize) -> f64 {
    let sum = |count: fn(&TrafficBucket) -> u64| second_around(traffic, index).0.iter().map(count).sum::<u64>();
    sum(|bucket| bucket.fallbacks) as f64 / sum(|bucket| bucket.served).max(1) as f64
}

/// Returns the retries per second within half a second of a bucket.
fn retry_rate(traffic: &[TrafficBucket], index: usize) -> f64 {
    let (second, _) = second_around(traffic, index);
    let retries: u64 = second.iter().map(|bucket| bucket.retries).sum();
    (retries * SECOND) as f64 / second[second.len() - 1].until.since(second[0].from).max(1) as f64
}

/// Returns a bucket's mean latency. A bucket without any results takes the latency of a neighbour.
fn latency_us(traffic: &[TrafficBucket], index: usize) -> f64 {
    let (second, own) = second_around(traffic, index);
    let nearby = || second.iter().find_map(|bucket| bucket.latency_us).filter(|_| second[own].failed == 0);
    second[own].latency_us.or_else(nearby).unwrap_or(0) as f64
}

/// Returns a round number that leaves some space above `value`.
fn round_up(value: f64) -> f64 {
    let mut power: f64 = 1.0;
    loop {
        let steps = [1.0, 1.5, 2.0, 3.0, 5.0].map(|step: f64| (step * power).floor());
        if let Some(step) = steps.into_iter().find(|step| *step >= 1.1 * value) {
            return step;
        }
        power *= 10.0;
    }
}

/// Where the label of a mark goes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MarkLabel {
    /// Whether the label ends at the mark, instead of starting there.
    pub is_before: bool,
    /// Whether there is only room for the short form.
    pub is_short: bool,
    /// The label's left and right edge, in pixels.
    pub span: (f64, f64),
}

/// Places the labels of marks on a timeline of `width` pixels, without overlaps. Each mark has a position (ascending)
/// and the widths of its full and its short label. A label goes before its mark if it would cover the next one.
pub fn place_labels(marks: &[(f64, [f64; 2])], width: f64) -> Vec<Option<MarkLabel>> {
    let mut free_from = 0.0;
    let place = |(index, (x, widths)): (usize, &(f64, [f64; 2]))| {
        let next = marks.get(index + 1).map_or(width, |(next, _)| *next);
        let option = |is_short: bool, is_before: bool| {
            let label_width = widths[usize::from(is_short)];
            let left = if is_before { x - label_width } else { *x };
            MarkLabel { is_before, is_short, span: (left, left + label_width) }
        };
        let options = [option(false, false), option(false, true), option(true, false), option(true, true)];
        let ending_by = |end: f64| options.into_iter().find(|label| label.span.0 >= free_from && label.span.1 <= end);
        let label = ending_by(next).or_else(|| ending_by(width))?;
        free_from = label.span.1;
        Some(label)
    };
    marks.iter().enumerate().map(place).collect()
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::player::Player;
    use ha_lab_engine::scenario::{parse, preset};

    use super::*;

    fn crash(kind: ChartKind) -> TimelineChart {
        let mut player = Player::new(parse(preset("crash").unwrap().json).unwrap());
        let now = player.play(SimTime::from_us(20 * SECOND), || false);
        TimelineChart::new(kind, &player.metrics_recorder().traffic(now))
    }

    fn between(chart: &TimelineChart, from_ms: u64, until_ms: u64) -> impl Iterator<Item = &Column> {
        chart.columns.iter().filter(move |column| (from_ms..until_ms).contains(&(column.from.us() / 1000)))
    }

    #[test]
    fn an_outage_is_one_block_of_failed_requests() {
        let chart = crash(ChartKind::Requests);
        // Users send 2.5 requests a second. The probes decide the split, but don't count in the rate.
        let is_healthy = |column: &Column| column.failed == 0.0 && (1.8..3.2).contains(&column.value);
        assert!(between(&chart, 2_000, 9_000).chain(between(&chart, 15_600, 18_800)).all(is_healthy), "{chart:?}");
        assert!(between(&chart, 10_000, 13_000).all(|column| column.value == 0.0 && column.failed > 0.0), "{chart:?}");
        assert!(
            between(&chart, 19_800, 20_000).all(|column| column.pending > 0.0 && column.value + column.failed == 0.0),
            "{chart:?}"
        );
        assert!(chart.columns.iter().all(|column| column.value + column.failed < chart.range.1));
        assert!(chart.failed_area(Scale::new(SimTime::ZERO)).is_some_and(|area| area.starts_with("polygon(0.00% ")));
    }

    #[test]
    fn failures_are_drawn_from_the_fault_to_the_recovery() {
        for (name, now_ms) in [("crash", 12_400), ("crash", 20_000), ("leader-crash", 18_000)] {
            let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());
            let now = player.play(SimTime::from_us(now_ms * 1_000), || false);
            let recorder = player.metrics_recorder();
            let end = recorder.latest_incident(now).unwrap().ended.unwrap_or(now);
            assert!(recorder.failovers().iter().all(|failover| failover.at <= end));
            for ([from, _], [_, _, failed, ..]) in TimelineChart::of(ChartKind::Requests, recorder, now).layers(None) {
                let is_down = (SimTime::from_us(10 * SECOND)..end).contains(&from);
                assert!((failed - f64::from(is_down)).abs() < 1e-9, "{name}: {failed} at {from:?}");
            }
        }
    }

    #[test]
    fn the_height_is_the_load_of_the_slider() {
        let yaml = "app: 3\ndatabase: 1\nload: 50/s\nevents: [20s: load 3x]\n";
        let mut player = Player::new(ha_lab_engine::scenario::read(yaml).unwrap());
        let now = player.play(SimTime::from_us(40 * SECOND), || false);
        let chart = TimelineChart::new(ChartKind::Requests, &player.metrics_recorder().traffic(now));
        assert!(between(&chart, 0, 20_000).all(|column| (46.0..54.0).contains(&column.height())), "{chart:?}");
        assert!(between(&chart, 20_000, 40_000).all(|column| (143.0..157.0).contains(&column.height())), "{chart:?}");
        let clients = &player.run().layout().clients;
        let (rate, _) =
            crate::families::service::tier_facts::steady_calls(&player, &|counts| counts.calls_from(clients));
        assert!((143..157).contains(&rate), "{rate}");
    }

    #[test]
    fn latency_and_availability_follow_the_outage() {
        let latency = crash(ChartKind::Latency);
        assert!(between(&latency, 2_000, 9_000).all(|column| (6e5..9.2e5).contains(&column.value)), "{latency:?}");
        assert!(between(&latency, 10_000, 13_000).all(|column| column.value == 0.0));
        let availability = crash(ChartKind::Availability);
        assert!((availability.columns.last().unwrap().value - 0.714).abs() < 0.001);
        assert_eq!(availability.axis_labels(Lang::En), [Some("100 %".into()), Some("50 %".into())]);
    }

    #[test]
    fn labels_move_aside_and_shrink_instead_of_overlapping() {
        let marks = [100.0, 130.0, 240.0, 245.0, 250.0, 395.0].map(|x| (x, [80.0, 25.0]));
        let labels = place_labels(&marks, 400.0);
        let forms: Vec<_> = labels.iter().map(|label| label.map(|label| (label.is_before, label.is_short))).collect();
        let expected = [(true, false), (false, false), (true, true), (false, false)].map(Some);
        assert_eq!((&forms[..4], forms[4], forms[5]), (&expected[..], None, Some((true, true))));
    }
}
