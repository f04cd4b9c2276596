//! The availability curve that a reader draws as a prediction.
//!
//! The line always spans all columns. Beyond the last column drawn, it continues at the same height.

use ha_lab_engine::lesson::{Curve, Forecast, ForecastOutcome, OutageSummary, Step};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::MetricsRecorder;
use serde::{Deserialize, Serialize};

use crate::forms::number_input::NumberInput;

/// Maximum number of columns, so that drawing with the keyboard stays practical.
const MAX_COLUMNS: u64 = 40;
/// Maximum number of intervals on the time axis.
const MAX_TICKS: u64 = 6;
/// Heights within this many percent of the top or bottom snap to it.
const SNAP_PERCENT: f64 = 6.0;
/// The change in height per key press, in percent.
const KEY_STEP_PERCENT: u8 = 10;
/// Round column widths, in milliseconds.
const ROUND_WIDTHS_MS: [u64; 16] = [
    100, 200, 500, 1_000, 2_000, 5_000, 10_000, 15_000, 30_000, 60_000, 120_000, 300_000, 600_000, 1_800_000,
    3_600_000, 86_400_000,
];

/// The drawing area: a time range divided into columns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Grid {
    /// The start time.
    pub from_us: Micros,
    /// The end time.
    pub until_us: Micros,
    /// The width of a column.
    pub step_us: Micros,
}

/// A drawn line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drawing {
    /// The height in each column, in percent.
    heights: Vec<u8>,
    /// The last column that was drawn.
    reach: usize,
    /// The column that the pen is in.
    at: usize,
}

/// An input to a drawing. Positions are fractions of the grid, measured from the bottom left.
#[derive(Clone, Debug, PartialEq)]
pub enum PenInput {
    /// The pointer was pressed.
    Down(f64, f64),
    /// The pointer was dragged.
    Drag(f64, f64),
    /// The pointer was released.
    Up,
    /// Moves one column right (`true`) or left (`false`).
    Step(bool),
    /// Moves up (`true`) or down (`false`).
    Lift(bool),
    /// Moves to the last column (`true`) or the first (`false`).
    End(bool),
    /// Sets the start of the outage from typed text.
    After(String),
    /// Sets the duration of the outage from typed text.
    For(String),
    /// Sets the availability during the outage from typed text.
    Left(String),
}

fn round_width(us: Micros, max_count: u64) -> Micros {
    let widths = ROUND_WIDTHS_MS.map(|ms| ms * 1_000);
    widths.into_iter().find(|width| us.div_ceil(*width) <= max_count).unwrap_or_else(|| us.div_ceil(max_count))
}

impl Grid {
    /// Returns the grid for a step's prediction question.
    pub fn of(step: &Step, forecast: &Forecast) -> Self {
        Self::new(step.snapshot.session.now, forecast.until)
    }

    fn new(from: SimTime, until: SimTime) -> Self {
        let us = until.since(from).max(1);
        Self { from_us: from.us(), until_us: from.us() + us, step_us: round_width(us, MAX_COLUMNS) }
    }

    /// Returns the length of the time range.
    pub fn us(&self) -> Micros {
        self.until_us - self.from_us
    }

    /// Returns the number of columns.
    pub fn columns(&self) -> usize {
        self.us().div_ceil(self.step_us) as usize
    }

    /// Returns the ticks of the time axis, relative to the start.
    pub fn marks(&self) -> impl Iterator<Item = Micros> {
        let (us, mark) = (self.us(), round_width(self.us(), MAX_TICKS));
        (0..=us / mark).map(move |number| number * mark)
    }

    /// Returns the position of a time, as a fraction of the width.
    pub fn share(&self, at_us: Micros) -> f64 {
        at_us.saturating_sub(self.from_us) as f64 / self.us() as f64
    }

    /// Returns the run's actual curve up to `now`.
    pub fn real(&self, recorder: &MetricsRecorder, now: SimTime) -> Curve {
        Curve::of(recorder, SimTime::from_us(self.from_us), now.min(SimTime::from_us(self.until_us)))
    }
}

impl Drawing {
    /// Creates a flat line at the availability `permille`.
    pub fn new(grid: &Grid, permille: u16) -> Self {
        Self { heights: vec![(permille / 10).min(100) as u8; grid.columns()], reach: 0, at: 0 }
    }

    /// Whether the drawing is valid for this grid.
    pub fn fits(&self, grid: &Grid) -> bool {
        let columns = grid.columns();
        self.heights.len() == columns
            && self.reach < columns
            && self.at < columns
            && self.heights.iter().all(|height| *height <= 100)
    }

    /// Returns the pen's position: the time since the start, and the height in percent.
    pub fn pen(&self, grid: &Grid) -> (Micros, u8) {
        (self.at as Micros * grid.step_us, self.heights[self.at])
    }

    /// Returns the fraction of the width that has been drawn.
    pub fn drawn(&self) -> f64 {
        (self.reach + 1) as f64 / self.heights.len() as f64
    }

    /// Applies an input.
    pub fn draw(&mut self, pen: PenInput, grid: &Grid) {
        let last = self.heights.len() - 1;
        match pen {
            PenInput::Down(x, y) => {
                self.at = self.column(x);
                self.put(self.at, height(y));
            }
            PenInput::Drag(x, y) => self.line_to(self.column(x), height(y)),
            PenInput::Up => {}
            PenInput::Step(forward) => {
                self.at = if forward { (self.at + 1).min(last) } else { self.at.saturating_sub(1) };
                self.reach = self.reach.max(self.at);
            }
            PenInput::End(to_end) => self.at = if to_end { last } else { 0 },
            PenInput::Lift(up) => {
                let current_height = self.heights[self.at];
                self.put(
                    self.at,
                    if up {
                        (current_height + KEY_STEP_PERCENT).min(100)
                    } else {
                        current_height.saturating_sub(KEY_STEP_PERCENT)
                    },
                );
            }
            PenInput::After(typed) => {
                let (_, duration_us) = self.outage(grid).unwrap_or((0, grid.step_us));
                if let Some(after) = NumberInput::TIME.read(&typed) {
                    self.put_outage((after, duration_us), grid);
                }
            }
            PenInput::For(typed) => {
                let (after, _) = self.outage(grid).unwrap_or((0, 0));
                if let Some(duration_us) = NumberInput::TIME.read(&typed) {
                    self.put_outage((after, duration_us), grid);
                }
            }
            PenInput::Left(typed) => {
                let percent = NumberInput::PERCENT.read(&typed).map(|percent| percent as u8);
                if let (Some(percent), Some(OutageSummary { least: lowest, .. })) = (percent, self.curve(grid).dip()) {
                    let is_low = |height: &&mut u8| u16::from(**height) * 10 == lowest;
                    self.heights.iter_mut().filter(is_low).for_each(|height| *height = percent);
                }
            }
        }
    }

    fn column(&self, x: f64) -> usize {
        ((x.clamp(0.0, 1.0) * self.heights.len() as f64) as usize).min(self.heights.len() - 1)
    }

    fn put(&mut self, column: usize, height: u8) {
        self.heights[column] = height;
        self.reach = self.reach.max(column);
        if column == self.reach {
            self.heights[column..].fill(height);
        }
    }

    /// Draws a straight line from the pen, so that a fast drag leaves no gaps.
    fn line_to(&mut self, to: usize, height: u8) {
        let (from, current_height) = (self.at, f64::from(self.heights[self.at]));
        let distance = from.abs_diff(to);
        for done in 1..=distance {
            let column = if to > from { from + done } else { from - done };
            self.put(
                column,
                (current_height + (f64::from(height) - current_height) * done as f64 / distance as f64) as u8,
            );
        }
        self.put(to, height);
        self.at = to;
    }

    /// Converts the line to a curve.
    pub fn curve(&self, grid: &Grid) -> Curve {
        let heights = self.heights.iter().enumerate();
        let heights = heights.map(|(at, height)| (grid.from_us + at as Micros * grid.step_us, u16::from(*height) * 10));
        Curve::new(grid.from_us, grid.until_us, heights)
    }

    /// Returns the start and duration of the drawn outage.
    pub fn outage(&self, grid: &Grid) -> Option<(Micros, Micros)> {
        self.curve(grid).dip().map(|dip| (dip.after_us, dip.us))
    }

    /// Returns the lowest availability during the drawn outage, in percent.
    pub fn left(&self, grid: &Grid) -> Option<u8> {
        self.curve(grid).dip().map(|dip| (dip.least / 10) as u8)
    }

    /// Replaces the line with a single outage.
    fn put_outage(&mut self, (after, duration_us): (Micros, Micros), grid: &Grid) {
        let lowest = self.left(grid).unwrap_or(0);
        let column = |us: Micros| ((us + grid.step_us / 2) / grid.step_us) as usize;
        self.heights.fill(100);
        self.reach = self.heights.len() - 1;
        let from = column(after).min(self.reach);
        let until = column(after.saturating_add(duration_us)).clamp(from, self.heights.len());
        self.heights[from..until].fill(lowest);
        self.at = from;
    }
}

/// Converts a fraction to percent, snapping to 0 and 100.
fn height(share: f64) -> u8 {
    match share.clamp(0.0, 1.0) * 100.0 {
        percent if percent < SNAP_PERCENT => 0,
        percent if percent > 100.0 - SNAP_PERCENT => 100,
        percent => (percent + 0.5) as u8,
    }
}

/// Returns the outcome's availability curve, if it is one.
pub fn curve_of(outcome: Option<&ForecastOutcome>) -> Option<&Curve> {
    match outcome {
        Some(ForecastOutcome::Availability(curve)) => Some(curve),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn grid() -> Grid {
        Grid::new(SimTime::from_us(9_000_000), SimTime::from_us(40_000_000))
    }

    #[test]
    fn columns_have_a_round_width() {
        let grid = grid();
        assert_eq!((grid.step_us, grid.columns()), (1_000_000, 31));
        assert_eq!(grid.marks().collect::<Vec<_>>(), [0, 10_000_000, 20_000_000, 30_000_000]);
        let hour = Grid::new(SimTime::ZERO, SimTime::from_us(3_600_000_000));
        assert_eq!((hour.step_us, hour.columns()), (120_000_000, 30));
    }

    #[test]
    fn a_fast_drag_leaves_no_gaps_and_the_line_extends_to_the_end() {
        let (grid, mut drawing) = (grid(), Drawing::new(&grid(), 1_000));
        drawing.draw(PenInput::Down(0.0, 0.97), &grid);
        drawing.draw(PenInput::Drag(0.15, 1.0), &grid);
        drawing.draw(PenInput::Drag(0.17, 0.03), &grid);
        assert_eq!(drawing.outage(&grid), Some((5_000_000, 26_000_000)), "the outage extends to the end");
        drawing.draw(PenInput::Drag(0.5, 0.0), &grid);
        drawing.draw(PenInput::Drag(0.52, 1.0), &grid);
        assert_eq!(drawing.outage(&grid), Some((5_000_000, 11_000_000)));
        assert!(drawing.fits(&grid) && drawing.drawn() < 0.6);
        drawing.draw(PenInput::Drag(-3.0, 7.0), &grid);
        assert!(drawing.fits(&grid), "the pen is clamped to the grid");
    }

    #[test]
    fn an_outage_can_be_drawn_with_the_keyboard() {
        let (grid, mut drawing) = (grid(), Drawing::new(&grid(), 1_000));
        let mut press = |pen: PenInput, times: usize| (0..times).for_each(|_| drawing.draw(pen.clone(), &grid));
        press(PenInput::Step(true), 2);
        press(PenInput::Lift(false), 10);
        press(PenInput::Step(true), 12);
        press(PenInput::Lift(true), 11);
        assert_eq!(drawing.outage(&grid), Some((2_000_000, 12_000_000)));
        assert_eq!(drawing.pen(&grid), (14_000_000, 100));
    }

    #[test]
    fn an_outage_can_be_typed() {
        let (grid, mut drawing) = (grid(), Drawing::new(&grid(), 1_000));
        drawing.draw(PenInput::For("12".to_owned()), &grid);
        drawing.draw(PenInput::After(" 1,2 ".to_owned()), &grid);
        assert_eq!(drawing.outage(&grid), Some((1_000_000, 12_000_000)));
        drawing.draw(PenInput::For("a while".to_owned()), &grid);
        assert_eq!(drawing.outage(&grid), Some((1_000_000, 12_000_000)), "an invalid time is ignored");
        drawing.draw(PenInput::Left("67".to_owned()), &grid);
        assert_eq!((drawing.outage(&grid), drawing.left(&grid)), (Some((1_000_000, 12_000_000)), Some(67)));
        drawing.draw(PenInput::For("0".to_owned()), &grid);
        assert_eq!(drawing.outage(&grid), None);
        drawing.draw(PenInput::For("500".to_owned()), &grid);
        assert_eq!(drawing.outage(&grid), Some((0, 31_000_000)), "the outage is clamped to the grid");
    }
}
