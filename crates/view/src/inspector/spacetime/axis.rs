//! The vertical axis, which maps times and events to pixels and back.
//!
//! Events are spaced either by time or with one row per visible event. In both cases `y = (unit − top) / per_px`, where
//! a unit is a microsecond or a row.

use ha_lab_sim::{Micros, SimTime};

/// How events are spaced.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Spacing {
    /// In proportion to time.
    #[default]
    Time,
    /// One row per event.
    Order,
}

/// The initial row height.
const ROW_HEIGHT: f64 = 16.0;
/// The smallest visible range for each spacing: half a millisecond, and six rows.
const MIN_RANGE: [f64; 2] = [500.0, 6.0];
/// Where the moving playhead is held, as a fraction of the height.
const PLAYHEAD_POSITION: f64 = 0.86;

/// The visible range.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Axis {
    /// How events are spaced.
    pub spacing: Spacing,
    /// The unit at the top edge.
    pub top: f64,
    /// Units per pixel.
    pub per_px: f64,
    /// The height in pixels.
    pub height: f64,
    /// Whether the axis scrolls with the playhead.
    pub follows: bool,
}

impl Axis {
    /// Creates an axis that shows the first `visible_us` of the run.
    pub fn new(visible_us: Micros, height: f64) -> Self {
        let per_px = visible_us as f64 / height.max(1.0);
        Self { spacing: Spacing::Time, top: -8.0 * per_px, per_px, height, follows: true }
    }

    /// Converts a unit to a y coordinate.
    pub fn y(&self, unit: f64) -> f64 {
        (unit - self.top) / self.per_px
    }

    /// Converts a y coordinate to a unit.
    pub fn unit(&self, y: f64) -> f64 {
        self.top + y * self.per_px
    }

    /// Returns the unit at the bottom edge.
    pub fn bottom(&self) -> f64 {
        self.unit(self.height)
    }

    /// Changes the height and keeps the visible range.
    pub fn resize(&mut self, height: f64) {
        if height > 1.0 && (height - self.height).abs() > 0.5 {
            self.per_px *= self.height / height;
            self.height = height;
        }
    }

    /// Multiplies the visible range by `factor`, keeping the unit at `y` in place. `end` is the last unit of the run.
    pub fn zoom(&mut self, factor: f64, y: f64, end: f64) {
        let fixed = self.unit(y);
        let closest = MIN_RANGE[usize::from(self.spacing == Spacing::Order)] / self.height;
        let widest = (end * 1.15).max(closest * self.height * 40.0) / self.height;
        // Early in a run, the visible range is already longer than the run.
        self.per_px = (self.per_px * factor).clamp(closest, widest.max(closest).max(self.per_px));
        self.top = fixed - y * self.per_px;
        self.clamp_scroll(end);
    }

    /// Scrolls down by `px` pixels.
    pub fn pan(&mut self, px: f64, end: f64) {
        self.top += px * self.per_px;
        self.clamp_scroll(end);
    }

    /// Limits scrolling to the start and end of the run.
    fn clamp_scroll(&mut self, end: f64) {
        let margin = 8.0 * self.per_px;
        let lowest = (end - 0.2 * self.height * self.per_px).max(-margin);
        self.top = self.top.clamp(-margin, lowest);
    }

    /// Shows the whole run, with space below for new events.
    pub fn fit(&mut self, end: f64) {
        let closest = MIN_RANGE[usize::from(self.spacing == Spacing::Order)];
        self.per_px = (end * 1.01).max(closest) / (PLAYHEAD_POSITION * self.height - 8.0).max(1.0);
        self.top = -8.0 * self.per_px;
    }

    /// Whether a unit is visible.
    pub fn sees(&self, unit: f64) -> bool {
        (0.0..=self.height).contains(&self.y(unit))
    }

    /// Scrolls to keep the playhead visible, with space below for new events.
    pub fn keep(&mut self, head: f64) {
        let (y, range) = (self.y(head), self.height * self.per_px);
        if y > self.height * PLAYHEAD_POSITION {
            self.top = head - PLAYHEAD_POSITION * range;
        } else if y < 0.0 {
            self.top = (head - 0.3 * range).max(-8.0 * self.per_px);
        }
    }

    /// Scrolls to a unit if it is hidden or close to an edge.
    pub fn show(&mut self, unit: f64) {
        if !(0.04 * self.height..0.96 * self.height).contains(&self.y(unit)) {
            self.top = (unit - 0.4 * self.height * self.per_px).max(-8.0 * self.per_px);
        }
    }

    /// Switches the spacing and keeps the playhead in place. `old_head` and `head` are its unit before and after.
    /// `per_px` is the scale to use when switching to time.
    pub fn space(&mut self, spacing: Spacing, old_head: f64, head: f64, per_px: f64) {
        let y = self.y(old_head).clamp(0.1 * self.height, PLAYHEAD_POSITION * self.height);
        self.spacing = spacing;
        self.per_px = if spacing == Spacing::Order { 1.0 / ROW_HEIGHT } else { per_px };
        self.top = (head - y * self.per_px).max(-8.0 * self.per_px);
    }
}

/// Tick intervals of ten seconds and more, in seconds. Shorter intervals are 1, 2 or 5 times a power of ten.
const COARSE_INTERVALS_S: [u64; 13] =
    [10, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 21_600, 86_400, 864_000, 8_640_000];

/// Returns the visible ticks, at least `apart` pixels apart, and their interval.
pub fn ticks(axis: &Axis, apart: f64) -> (Vec<SimTime>, Micros) {
    let min_interval = apart * axis.per_px;
    let fine = (1..7).flat_map(|exponent| [1, 2, 5].map(|digit| digit * 10_u64.pow(exponent)));
    let mut all = fine.chain(COARSE_INTERVALS_S.map(|seconds| seconds * 1_000_000));
    let interval = all.find(|us| *us as f64 >= min_interval).unwrap_or(COARSE_INTERVALS_S[12] * 1_000_000);
    let first = axis.top.max(0.0) as u64 / interval;
    let last = axis.bottom().max(0.0) as u64 / interval;
    let ticks = (first..=last).take(200).map(|number| number * interval).filter(|us| *us as f64 >= axis.top);
    (ticks.map(SimTime::from_us).collect(), interval)
}

/// Formats a tick's time, with the precision that the interval needs.
pub(crate) fn tick_name(at: SimTime, interval: Micros) -> String {
    let us = at.us();
    let (h, m, s) = (us / 3_600_000_000, us / 60_000_000 % 60, us / 1_000_000 % 60);
    let clock = if h > 0 { format!("{h}:{m:02}:{s:02}") } else { format!("{m:02}:{s:02}") };
    match interval {
        1_000_000.. => clock,
        100_000.. => format!("{clock}.{}", us / 100_000 % 10),
        1_000.. => format!("{clock}.{:03}", us / 1_000 % 1_000),
        _ => format!("{s}.{:03} {:03}", us / 1_000 % 1_000, us % 1_000),
    }
}
