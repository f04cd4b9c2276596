//! The way down: from moments and events to places and back.
//!
//! Time can be spaced as it passed, or so that each event that is shown has a row of its own. Either way a place is
//! `(unit − top) / per_px`, where a unit is a microsecond or a row.

use ha_lab_sim::{Micros, SimTime};

/// How events are spaced.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Spacing {
    /// As time passed.
    #[default]
    Time,
    /// One after the other.
    Order,
}

/// Height of a row when one begins to look at rows.
const ROW: f64 = 16.0;
/// Fewest units in sight: half a millisecond, and a few rows.
const CLOSEST: [f64; 2] = [500.0, 6.0];
/// Where the playhead is kept while it moves on, as a share of the height.
const AHEAD: f64 = 0.86;

/// What is in sight.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Axis {
    /// How events are spaced.
    pub spacing: Spacing,
    /// The unit at the upper edge.
    pub top: f64,
    /// Units a pixel.
    pub per_px: f64,
    /// Pixels.
    pub height: f64,
    /// It goes along with the playhead.
    pub follows: bool,
}

impl Axis {
    /// So much time in sight, from the beginning.
    pub fn new(in_sight_us: Micros, height: f64) -> Self {
        let per_px = in_sight_us as f64 / height.max(1.0);
        Self { spacing: Spacing::Time, top: -8.0 * per_px, per_px, height, follows: true }
    }

    /// Where a unit stands.
    pub fn y(&self, unit: f64) -> f64 {
        (unit - self.top) / self.per_px
    }

    /// What stands there.
    pub fn unit(&self, y: f64) -> f64 {
        self.top + y * self.per_px
    }

    /// The last unit in sight.
    pub fn bottom(&self) -> f64 {
        self.unit(self.height)
    }

    /// As many units in sight as before on another height.
    pub fn resize(&mut self, height: f64) {
        if height > 1.0 && (height - self.height).abs() > 0.5 {
            self.per_px *= self.height / height;
            self.height = height;
        }
    }

    /// `factor` times as many units in sight; what stands at `y` stays there. `end` is the last unit that there is.
    pub fn zoom(&mut self, factor: f64, y: f64, end: f64) {
        let fixed = self.unit(y);
        let closest = CLOSEST[usize::from(self.spacing == Spacing::Order)] / self.height;
        let widest = (end * 1.15).max(closest * self.height * 40.0) / self.height;
        // Early in a run more is in sight than there is.
        self.per_px = (self.per_px * factor).clamp(closest, widest.max(closest).max(self.per_px));
        self.top = fixed - y * self.per_px;
        self.stay(end);
    }

    /// Down by so many pixels.
    pub fn pan(&mut self, px: f64, end: f64) {
        self.top += px * self.per_px;
        self.stay(end);
    }

    /// Nobody gets lost above the beginning or below the end.
    fn stay(&mut self, end: f64) {
        let margin = 8.0 * self.per_px;
        let lowest = (end - 0.2 * self.height * self.per_px).max(-margin);
        self.top = self.top.clamp(-margin, lowest);
    }

    /// Everything in sight, with room for what comes.
    pub fn fit(&mut self, end: f64) {
        let closest = CLOSEST[usize::from(self.spacing == Spacing::Order)];
        self.per_px = (end * 1.01).max(closest) / (AHEAD * self.height - 8.0).max(1.0);
        self.top = -8.0 * self.per_px;
    }

    /// Whether a unit is in sight.
    pub fn sees(&self, unit: f64) -> bool {
        (0.0..=self.height).contains(&self.y(unit))
    }

    /// Brings the playhead into sight and keeps it there, with room for what comes.
    pub fn keep(&mut self, head: f64) {
        let (y, room) = (self.y(head), self.height * self.per_px);
        if y > self.height * AHEAD {
            self.top = head - AHEAD * room;
        } else if y < 0.0 {
            self.top = (head - 0.3 * room).max(-8.0 * self.per_px);
        }
    }

    /// Brings a unit into sight if it is not, with something around it.
    pub fn show(&mut self, unit: f64) {
        if !(0.04 * self.height..0.96 * self.height).contains(&self.y(unit)) {
            self.top = (unit - 0.4 * self.height * self.per_px).max(-8.0 * self.per_px);
        }
    }

    /// The other spacing. What was at the playhead stays where it was: `head` is its unit there, `per_px` the scale if it is time.
    pub fn space(&mut self, spacing: Spacing, old_head: f64, head: f64, per_px: f64) {
        let y = self.y(old_head).clamp(0.1 * self.height, AHEAD * self.height);
        self.spacing = spacing;
        self.per_px = if spacing == Spacing::Order { 1.0 / ROW } else { per_px };
        self.top = (head - y * self.per_px).max(-8.0 * self.per_px);
    }
}

/// Distances between two ticks from ten seconds on, in seconds. Below, they are 1, 2 and 5 with noughts.
const COARSE: [u64; 13] = [10, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 21_600, 86_400, 864_000, 8_640_000];

/// Moments to be named beside a stretch of time, at least so many pixels from each other, and their distance.
pub fn ticks(axis: &Axis, apart: f64) -> (Vec<SimTime>, Micros) {
    let least = apart * axis.per_px;
    let fine = (1..7).flat_map(|noughts| [1, 2, 5].map(|digit| digit * 10_u64.pow(noughts)));
    let mut all = fine.chain(COARSE.map(|seconds| seconds * 1_000_000));
    let distance = all.find(|us| *us as f64 >= least).unwrap_or(COARSE[12] * 1_000_000);
    let first = axis.top.max(0.0) as u64 / distance;
    let last = axis.bottom().max(0.0) as u64 / distance;
    let ticks = (first..=last).take(200).map(|number| number * distance).filter(|us| *us as f64 >= axis.top);
    (ticks.map(SimTime::from_us).collect(), distance)
}

/// A moment as it is written beside a tick: no finer than the ticks are.
pub fn tick_name(at: SimTime, distance: Micros) -> String {
    let us = at.us();
    let (h, m, s) = (us / 3_600_000_000, us / 60_000_000 % 60, us / 1_000_000 % 60);
    let clock = if h > 0 { format!("{h}:{m:02}:{s:02}") } else { format!("{m:02}:{s:02}") };
    match distance {
        1_000_000.. => clock,
        100_000.. => format!("{clock}.{}", us / 100_000 % 10),
        1_000.. => format!("{clock}.{:03}", us / 1_000 % 1_000),
        _ => format!("{s}.{:03} {:03}", us / 1_000 % 1_000, us % 1_000),
    }
}
