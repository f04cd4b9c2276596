//! Availability over time, and how it differs from a curve that the reader drew.
//!
//! The curve is built from the recorded outages, so the area above it equals the downtime that the page shows. Each
//! shard accounts for an equal fraction.

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::MetricsRecorder;
use ha_lab_systems::sort;
use serde::{Deserialize, Serialize};

use super::limits;

/// Full availability, in thousandths.
pub const FULL_PERMILLE: u16 = 1_000;
/// Values below this count as an outage.
const OUTAGE_BELOW_PERMILLE: u16 = 950;
/// The tolerance for comparing two heights.
const TOLERANCE_PERMILLE: u16 = 150;

/// The available fraction of the service over a time range.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Curve {
    /// The start time, in microseconds.
    pub from_us: Micros,
    /// The end time, in microseconds.
    pub until_us: Micros,
    /// The points at which availability changes, with the new value in thousandths. The first is at the start time.
    pub steps: Vec<(Micros, u16)>,
}

/// A summary of a curve's outages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OutageSummary {
    /// The start of the first outage, relative to the start of the curve.
    pub after_us: Micros,
    /// The total duration of the outages.
    pub us: Micros,
    /// The lowest availability.
    pub least: u16,
    /// Whether an outage is ongoing at the end of the curve.
    pub is_open: bool,
}

/// How a curve differs from the one that was drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Difference {
    /// No outage was drawn, and there was none.
    AllWell,
    /// No outage was drawn, but there was one.
    Unexpected(OutageSummary),
    /// An outage of this length was drawn, but there was none.
    Spared(Micros),
    /// The outage was about as long as drawn.
    AsLong(OutageSummary),
    /// The outage's length differed from this drawn length.
    Length(Micros, OutageSummary),
    /// The outage began this much later than drawn.
    Later(Micros),
    /// The outage began this much earlier than drawn.
    Earlier(Micros),
    /// The lowest availability differed. Holds the drawn and the actual value.
    Depth(u16, u16),
}

impl Curve {
    /// Builds a step curve from `(time, height)` pairs.
    pub fn new(from_us: Micros, until_us: Micros, heights: impl IntoIterator<Item = (Micros, u16)>) -> Self {
        let mut steps: Vec<(Micros, u16)> = Vec::new();
        for (at, height) in heights {
            if steps.last().is_none_or(|(_, last)| *last != height) && steps.len() < limits::CURVE_POINTS {
                steps.push((at, height));
            }
        }
        Self { from_us, until_us, steps }
    }

    /// Builds the curve from a run's recorded outages.
    pub fn of(recorder: &MetricsRecorder, from: SimTime, until: SimTime) -> Self {
        let shards = i64::from(recorder.shards().max(1));
        let mut changes = vec![(from, 0)];
        for outage in recorder.outages().iter().filter(|outage| outage.started < until) {
            let ended = outage.ended.filter(|ended| *ended < until);
            if ended.is_none_or(|ended| ended > from) {
                changes.push((outage.started.max(from), 1));
                changes.extend(ended.map(|ended| (ended, -1)));
            }
        }
        sort::by(&mut changes, Ord::cmp);
        let mut down = 0_i64;
        let mut heights: Vec<(Micros, u16)> = Vec::new();
        for (at, change) in changes {
            down += change;
            let height = ((i64::from(FULL_PERMILLE) * (shards - down).max(0) + shards / 2) / shards) as u16;
            // Of several changes at the same instant, only the last counts.
            match heights.last_mut().filter(|(last, _)| *last == at.us()) {
                Some((_, last)) => *last = height,
                None => heights.push((at.us(), height)),
            }
        }
        Self::new(from.us(), until.us(), heights)
    }

    /// Returns the segments as `(from, until, height)`.
    pub fn stretches(&self) -> impl Iterator<Item = (Micros, Micros, u16)> + '_ {
        let ends = self.steps.iter().skip(1).map(|(at, _)| *at).chain([self.until_us]);
        self.steps.iter().zip(ends).map(|((from, height), until)| (*from, until, *height))
    }

    /// Returns a summary of the outages, or `None` if there are none.
    pub fn dip(&self) -> Option<OutageSummary> {
        self.dip_below(OUTAGE_BELOW_PERMILLE)
    }

    fn dip_below(&self, permille: u16) -> Option<OutageSummary> {
        let mut low = self.stretches().filter(|(from, until, height)| from < until && *height < permille);
        let (from, until, least) = low.next()?;
        let after_us = from.saturating_sub(self.from_us);
        let first = OutageSummary { after_us, us: until - from, least, is_open: until == self.until_us };
        Some(low.fold(first, |summary, (from, until, height)| OutageSummary {
            us: summary.us + (until - from),
            least: summary.least.min(height),
            is_open: until == self.until_us,
            ..summary
        }))
    }

    /// Returns up to two differences from a curve drawn at resolution `resolution_us`, most important first.
    pub fn differs_from(&self, drawn: &Self, resolution_us: Micros) -> Vec<Difference> {
        // A line near the top means full availability, unless the real outage is that shallow too.
        let near_top = FULL_PERMILLE - TOLERANCE_PERMILLE;
        let is_shallow = self.dip().is_some_and(|actual| actual.least >= near_top);
        let (drawn, actual) = match (if is_shallow { drawn.dip() } else { drawn.dip_below(near_top) }, self.dip()) {
            (None, None) => return vec![Difference::AllWell],
            (None, Some(actual)) => return vec![Difference::Unexpected(actual)],
            (Some(drawn), None) => return vec![Difference::Spared(drawn.us)],
            (Some(drawn), Some(actual)) => (drawn, actual),
        };
        let is_close = drawn.us.abs_diff(actual.us) <= resolution_us && drawn.is_open == actual.is_open;
        let length = if is_close { Difference::AsLong(actual) } else { Difference::Length(drawn.us, actual) };
        // Round to the drawing's resolution.
        let shift_us = (drawn.after_us.abs_diff(actual.after_us) + resolution_us / 2) / resolution_us * resolution_us;
        let other = if drawn.least.abs_diff(actual.least) > TOLERANCE_PERMILLE {
            Some(Difference::Depth(drawn.least, actual.least))
        } else if shift_us <= resolution_us {
            None
        } else if actual.after_us > drawn.after_us {
            Some(Difference::Later(shift_us))
        } else {
            Some(Difference::Earlier(shift_us))
        };
        std::iter::once(length).chain(other).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::player::Player;
    use crate::scenario::{parse, preset};

    const SECOND: Micros = 1_000_000;

    fn at(seconds: u64) -> SimTime {
        SimTime::from_us(seconds * SECOND)
    }

    /// Returns a curve from 9 s to 39 s, given as (second, height) pairs.
    fn curve(heights: &[(u64, u16)]) -> Curve {
        Curve::new(9 * SECOND, 39 * SECOND, heights.iter().map(|(at, height)| (at * SECOND, *height)))
    }

    fn simulated_curve(scenario: &str, from: u64, until: u64) -> Curve {
        let mut player =
            Player::new(parse(preset(scenario).expect("a built-in scenario").json).expect("a valid scenario"));
        player.seek(at(until));
        Curve::of(player.metrics_recorder(), at(from), at(until))
    }

    #[test]
    fn the_area_above_the_curve_is_the_downtime() {
        let mut player = Player::new(parse(preset("crash").unwrap().json).unwrap());
        player.seek(at(40));
        let summary = Curve::of(player.metrics_recorder(), SimTime::ZERO, at(40)).dip().expect("the master has died");
        assert_eq!((summary.us, summary.least), (player.metrics_recorder().probe_metrics(at(40)).downtime_us, 0));
        assert!(!summary.is_open && summary.after_us >= 10 * SECOND, "{summary:?}");
    }

    #[test]
    fn a_shard_outage_lowers_the_curve_by_its_share() {
        let curve = simulated_curve("worker-crash", 9, 34);
        let heights: Vec<u16> = curve.steps.iter().map(|(_, height)| *height).collect();
        assert_eq!(
            heights,
            [1_000, 333, 667, 1_000],
            "the dead worker's shard is down, and briefly one that it replicated"
        );
        let summary = curve.dip().expect("a worker has died");
        assert!((11 * SECOND..13 * SECOND).contains(&summary.us), "{summary:?}");
    }

    #[test]
    fn an_outage_can_span_the_whole_curve() {
        let summary = simulated_curve("dns-long-ttl", 14, 20).dip().expect("clients still use the dead master");
        assert_eq!(summary, OutageSummary { after_us: 0, us: 6 * SECOND, least: 0, is_open: true });
    }

    #[test]
    fn only_the_main_differences_are_reported() {
        let actual = curve(&[(9, 1_000), (10, 0), (21, 1_000)]);
        let summary = actual.dip().unwrap();
        let differs = |heights: &[(u64, u16)]| actual.differs_from(&curve(heights), SECOND);
        assert_eq!(differs(&[(9, 1_000)]), [Difference::Unexpected(summary)]);
        assert_eq!(
            differs(&[(9, 980), (12, 1_000)]),
            [Difference::Unexpected(summary)],
            "imprecise drawing is not an outage"
        );
        assert_eq!(differs(&[(9, 1_000), (10, 0), (15, 1_000)]), [Difference::Length(5 * SECOND, summary)]);
        assert_eq!(differs(&[(9, 1_000), (11, 0), (21, 1_000)]), [Difference::AsLong(summary)]);
        let early = [Difference::Length(5 * SECOND, summary), Difference::Earlier(10 * SECOND)];
        assert_eq!(differs(&[(9, 1_000), (20, 0), (25, 1_000)]), early);
        assert_eq!(
            differs(&[(9, 1_000), (20, 500), (31, 1_000)]),
            [Difference::AsLong(summary), Difference::Depth(500, 0)],
            "depth ranks above start time"
        );
        let no_outage = curve(&[(9, 1_000)]);
        assert_eq!(no_outage.differs_from(&no_outage, SECOND), [Difference::AllWell]);
        assert_eq!(no_outage.differs_from(&actual, SECOND), [Difference::Spared(11 * SECOND)]);
        let ongoing = curve(&[(9, 1_000), (28, 0)]);
        assert!(
            matches!(differs(&[(9, 1_000), (28, 0)])[0], Difference::Length(..)),
            "the real outage ended, but the drawn one is ongoing"
        );
        assert!(ongoing.dip().unwrap().is_open);
    }

    #[test]
    fn a_line_near_the_top_is_an_outage_only_if_the_real_one_is_as_shallow() {
        let (deep, shallow) =
            (curve(&[(9, 1_000), (10, 0), (29, 1_000)]), curve(&[(9, 1_000), (10, 875), (20, 1_000)]));
        let drawn = curve(&[(9, 920), (10, 80), (26, 920)]);
        assert_eq!(deep.differs_from(&drawn, SECOND), [Difference::Length(16 * SECOND, deep.dip().unwrap())]);
        assert_eq!(curve(&[(9, 1_000)]).differs_from(&curve(&[(9, 900)]), SECOND), [Difference::AllWell]);
        let drawn = curve(&[(9, 1_000), (10, 900), (20, 1_000)]);
        assert_eq!(shallow.differs_from(&drawn, SECOND), [Difference::AsLong(shallow.dip().unwrap())]);
    }
}
