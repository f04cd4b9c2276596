//! The timeline's geometry: the time scale, ticks, service status segments and label placement.

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::{State, StateChange};

/// The time range of the timeline. It starts at zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Scale {
    /// The end, in microseconds.
    pub end_us: u64,
}

/// A tick on the time axis.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Tick {
    /// The time, in microseconds.
    pub at_us: u64,
    /// The position, as a fraction of the width.
    pub share: f64,
}

const SECOND: u64 = 1_000_000;
/// The lengths of the timeline, in seconds. It grows in steps, so that it doesn't rescale on every frame.
const LENGTHS_S: [u64; 22] = [
    30,
    60,
    120,
    300,
    600,
    1_200,
    1_800,
    3_600,
    7_200,
    10_800,
    21_600,
    43_200,
    86_400,
    172_800,
    432_000,
    864_000,
    2_592_000,
    5_184_000,
    15_552_000,
    31_536_000,
    63_072_000,
    315_360_000,
];
/// The tick intervals, in seconds.
const TICK_INTERVALS_S: [u64; 20] = [
    5, 10, 20, 30, 60, 120, 300, 600, 1_200, 1_800, 3_600, 7_200, 21_600, 43_200, 86_400, 432_000, 864_000, 2_592_000,
    15_552_000, 31_536_000,
];

impl Scale {
    /// Returns a scale that covers the run up to `explored`.
    pub fn new(explored: SimTime) -> Self {
        let seconds = explored.us() / SECOND + explored.us() / (20 * SECOND);
        let end = LENGTHS_S.iter().find(|step| **step > seconds).copied().unwrap_or(seconds.max(1) * 2);
        Self { end_us: end * SECOND }
    }

    /// Converts a time to a fraction of the width.
    pub fn share(self, at: SimTime) -> f64 {
        (at.us() as f64 / self.end_us as f64).min(1.0)
    }

    /// Converts a fraction of the width to a time.
    pub fn instant(self, share: f64) -> SimTime {
        SimTime::from_us((share.clamp(0.0, 1.0) * self.end_us as f64) as u64)
    }

    /// Returns the ticks for a timeline of `width` pixels.
    pub fn ticks(self, width: f64) -> Vec<Tick> {
        let max_ticks = (width / 96.0).max(2.0) as u64;
        // Half-hour ticks are easy to read only on a timeline of up to two hours.
        let fits = |us: &u64| self.end_us / us <= max_ticks && (*us != 1_800 * SECOND || self.end_us <= 7_200 * SECOND);
        let interval = TICK_INTERVALS_S.iter().map(|seconds| seconds * SECOND).find(fits);
        let interval = interval.unwrap_or(self.end_us);
        (0..=self.end_us / interval)
            .map(|number| number * interval)
            .map(|at_us| Tick { at_us, share: at_us as f64 / self.end_us as f64 })
            .collect()
    }
}

/// A segment of the timeline.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Segment {
    /// The start time.
    pub from: SimTime,
    /// The end time.
    pub until: SimTime,
    /// The service status. If the segment merges several short periods, this is the worst of them.
    pub state: State,
    /// The fraction of a merged segment in which the service wasn't fully up. It is 1 for a single period.
    pub share: f64,
}

/// Periods narrower than this many pixels are merged.
const MIN_SEGMENT_WIDTH: f64 = 4.0;

impl Scale {
    /// Returns the segments up to `explored` on a timeline of `width` pixels. Short periods are merged, so the width
    /// bounds the number of segments.
    pub fn pieces(self, periods: &[StateChange], explored: SimTime, width: f64) -> Vec<Segment> {
        let min_segment_us = (MIN_SEGMENT_WIDTH / width.max(MIN_SEGMENT_WIDTH) * self.end_us as f64) as Micros;
        let ends = periods.iter().skip(1).map(|next| next.from).chain([explored]);
        let mut segments: Vec<Segment> = Vec::new();
        // Set while the last segment still absorbs short periods. It holds the time in which the service wasn't up.
        let mut open: Option<Micros> = None;
        for (change, until) in periods.iter().zip(ends) {
            let length_us = until.since(change.from);
            let impaired_us = if change.state == State::Up { 0 } else { length_us };
            let is_short = length_us < min_segment_us;
            match (segments.last_mut(), &mut open) {
                (Some(last), Some(sum_us)) if is_short => {
                    *sum_us += impaired_us;
                    last.until = until;
                    last.state = last.state.max(change.state);
                    last.share = *sum_us as f64 / until.since(last.from).max(1) as f64;
                    if until.since(last.from) >= min_segment_us {
                        open = None;
                    }
                }
                _ => {
                    segments.push(Segment { from: change.from, until, state: change.state, share: 1.0 });
                    open = is_short.then_some(impaired_us);
                }
            }
        }
        segments
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_scale_covers_the_explored_run() {
        for seconds in [0, 1, 29, 30, 57, 3_599, 100_000, 40_000_000, 4_000_000_000] {
            let explored = SimTime::from_us(seconds * SECOND);
            let scale = Scale::new(explored);
            assert!(scale.end_us > explored.us(), "{seconds}");
            assert!(scale.ticks(1248.0).len() <= 15, "{seconds}");
        }
    }

    #[test]
    fn positions_and_times_round_trip() {
        let scale = Scale::new(SimTime::from_us(40 * SECOND));
        let at = SimTime::from_us(12_345_678);
        assert!(scale.instant(scale.share(at)).us().abs_diff(at.us()) <= 1);
    }

    fn flapping(every_us: u64, down_us: u64, until: SimTime) -> Vec<StateChange> {
        let period = |from_us, state| StateChange { from: SimTime::from_us(from_us), state };
        let periods = (0..until.us() / every_us).flat_map(|number| {
            let from_us = number * every_us;
            [period(from_us, State::Up), period(from_us + every_us - down_us, State::Down)]
        });
        periods.collect()
    }

    #[test]
    fn outages_are_separate_segments_if_there_is_space() {
        let explored = SimTime::from_us(50 * SECOND);
        let periods = flapping(10 * SECOND, SECOND, explored);
        let segments = Scale::new(explored).pieces(&periods, explored, 1_248.0);
        assert_eq!(segments.len(), periods.len());
        let first = Segment { from: SimTime::ZERO, until: SimTime::from_us(9 * SECOND), state: State::Up, share: 1.0 };
        assert_eq!(segments[0], first);
        // A single short outage isn't merged with the long periods around it.
        let hour = SimTime::from_us(3_600 * SECOND);
        let lone = flapping(3_600 * SECOND, 1_800 * SECOND, hour);
        let lone = [lone[0], lone[1], StateChange { from: SimTime::from_us(1_801 * SECOND), state: State::Up }];
        let segments = Scale::new(hour).pieces(&lone, hour, 1_248.0);
        assert_eq!(
            segments.iter().map(|segment| (segment.state, segment.share)).collect::<Vec<_>>(),
            [(State::Up, 1.0), (State::Down, 1.0), (State::Up, 1.0)]
        );
    }

    #[test]
    fn a_flapping_service_has_a_bounded_number_of_segments() {
        for hours in [1, 10, 200] {
            let explored = SimTime::from_us(hours * 3_600 * SECOND);
            let periods = flapping(60 * SECOND, 6 * SECOND, explored);
            let segments = Scale::new(explored).pieces(&periods, explored, 1_248.0);
            assert!(segments.len() <= 625, "{hours} h: {} segments for {} periods", segments.len(), periods.len());
            assert!(segments.windows(2).all(|pair| pair[0].until == pair[1].from), "{hours} h: without gaps");
            assert_eq!(segments.last().map(|last| last.until), Some(explored));
            let impaired = |segment: &Segment| if segment.state == State::Up { 0.0 } else { segment.share };
            let impaired_us: f64 =
                segments.iter().map(|segment| impaired(segment) * segment.until.since(segment.from) as f64).sum();
            assert!(
                (impaired_us / explored.us() as f64 - 0.1).abs() < 0.001,
                "{hours} h: 10% downtime must cover 10% of the timeline"
            );
        }
    }
}
