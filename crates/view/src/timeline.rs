//! The ribbon: from simulated time to pixels and back, ticks, and marks that do not cover each other.

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::{State, StateChange};

/// The stretch of time that the ribbon shows; it begins at zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Scale {
    /// Where it ends, in microseconds.
    pub end_us: u64,
}

/// A number on the time axis.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Tick {
    /// When, in microseconds.
    pub at_us: u64,
    /// Where, as a share of the width.
    pub share: f64,
}

const SECOND: u64 = 1_000_000;
/// Lengths of the ribbon in seconds: it grows in steps, so that it stands still in between.
const STEPS: [u64; 22] = [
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
/// Distances of ticks in seconds.
const DISTANCES: [u64; 20] = [
    5, 10, 20, 30, 60, 120, 300, 600, 1_200, 1_800, 3_600, 7_200, 21_600, 43_200, 86_400, 432_000, 864_000, 2_592_000,
    15_552_000, 31_536_000,
];

impl Scale {
    /// A ribbon on which everything up to `explored` has room.
    pub fn new(explored: SimTime) -> Self {
        let seconds = explored.us() / SECOND + explored.us() / (20 * SECOND);
        let end = STEPS.iter().find(|step| **step > seconds).copied().unwrap_or(seconds.max(1) * 2);
        Self { end_us: end * SECOND }
    }

    /// Where an instant stands, as a share of the width.
    pub fn share(self, at: SimTime) -> f64 {
        (at.us() as f64 / self.end_us as f64).min(1.0)
    }

    /// The instant at a share of the width.
    pub fn instant(self, share: f64) -> SimTime {
        SimTime::from_us((share.clamp(0.0, 1.0) * self.end_us as f64) as u64)
    }

    /// Ticks for a ribbon of `width` pixels.
    pub fn ticks(self, width: f64) -> Vec<Tick> {
        let most = (width / 96.0).max(2.0) as u64;
        // Half hours are read well beside one or two hours, not beside five.
        let fits = |us: &u64| self.end_us / us <= most && (*us != 1_800 * SECOND || self.end_us <= 7_200 * SECOND);
        let distance = DISTANCES.iter().map(|seconds| seconds * SECOND).find(fits);
        let distance = distance.unwrap_or(self.end_us);
        (0..=self.end_us / distance)
            .map(|number| number * distance)
            .map(|at_us| Tick { at_us, share: at_us as f64 / self.end_us as f64 })
            .collect()
    }
}

/// A piece of the ribbon.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Segment {
    /// Where it begins.
    pub from: SimTime,
    /// Where it ends.
    pub until: SimTime,
    /// How the service is in it; where states follow each other too fast to be drawn one by one, the worst of them.
    pub state: State,
    /// For how much of the piece it is not simply up; 1 where it is of one state.
    pub share: f64,
}

/// Narrower than so many pixels, a stretch is not told from the next.
const GRAIN: f64 = 4.0;

impl Scale {
    /// A ribbon of `width` pixels with everything up to `explored` in it. However often the service turned, the pieces are
    /// no more than there is room for.
    pub fn pieces(self, stretches: &[StateChange], explored: SimTime, width: f64) -> Vec<Segment> {
        let grain_us = (GRAIN / width.max(GRAIN) * self.end_us as f64) as Micros;
        let ends = stretches.iter().skip(1).map(|next| next.from).chain([explored]);
        let mut pieces: Vec<Segment> = Vec::new();
        // The piece that still takes what is too short to stand alone, and for how long it has not been up.
        let mut open: Option<Micros> = None;
        for (stretch, until) in stretches.iter().zip(ends) {
            let length_us = until.since(stretch.from);
            let hurt_us = if stretch.state == State::Up { 0 } else { length_us };
            let is_short = length_us < grain_us;
            match (pieces.last_mut(), &mut open) {
                (Some(last), Some(sum_us)) if is_short => {
                    *sum_us += hurt_us;
                    last.until = until;
                    last.state = last.state.max(stretch.state);
                    last.share = *sum_us as f64 / until.since(last.from).max(1) as f64;
                    if until.since(last.from) >= grain_us {
                        open = None;
                    }
                }
                _ => {
                    pieces.push(Segment { from: stretch.from, until, state: stretch.state, share: 1.0 });
                    open = is_short.then_some(hurt_us);
                }
            }
        }
        pieces
    }
}

/// Which marks get a label, given their places (pixels, ascending) and how wide their labels are: a mark whose label would
/// cover the label before it goes without.
pub fn spread(marks: impl Iterator<Item = (f64, f64)>) -> Vec<bool> {
    let mut free_from = f64::NEG_INFINITY;
    marks
        .map(|(place, room)| {
            let fits = place >= free_from;
            if fits {
                free_from = place + room;
            }
            fits
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_has_been_explored_has_room_on_the_ribbon() {
        for seconds in [0, 1, 29, 30, 57, 3_599, 100_000, 40_000_000, 4_000_000_000] {
            let explored = SimTime::from_us(seconds * SECOND);
            let scale = Scale::new(explored);
            assert!(scale.end_us > explored.us(), "{seconds}");
            assert!(scale.ticks(1248.0).len() <= 15, "{seconds}");
        }
    }

    #[test]
    fn a_place_on_the_ribbon_is_the_instant_that_stands_there() {
        let scale = Scale::new(SimTime::from_us(40 * SECOND));
        let at = SimTime::from_us(12_345_678);
        assert!(scale.instant(scale.share(at)).us().abs_diff(at.us()) <= 1);
    }

    fn turning(every_us: u64, down_us: u64, until: SimTime) -> Vec<StateChange> {
        let turn = |from_us, state| StateChange { from: SimTime::from_us(from_us), state };
        let turns = (0..until.us() / every_us).flat_map(|number| {
            let from_us = number * every_us;
            [turn(from_us, State::Up), turn(from_us + every_us - down_us, State::Down)]
        });
        turns.collect()
    }

    #[test]
    fn a_ribbon_with_room_shows_every_outage_by_itself() {
        let explored = SimTime::from_us(50 * SECOND);
        let stretches = turning(10 * SECOND, SECOND, explored);
        let pieces = Scale::new(explored).pieces(&stretches, explored, 1_248.0);
        assert_eq!(pieces.len(), stretches.len());
        let first = Segment { from: SimTime::ZERO, until: SimTime::from_us(9 * SECOND), state: State::Up, share: 1.0 };
        assert_eq!(pieces[0], first);
        // One short outage in a quiet hour is not mixed with the quiet.
        let hour = SimTime::from_us(3_600 * SECOND);
        let lone = turning(3_600 * SECOND, 1_800 * SECOND, hour);
        let lone = [lone[0], lone[1], StateChange { from: SimTime::from_us(1_801 * SECOND), state: State::Up }];
        let pieces = Scale::new(hour).pieces(&lone, hour, 1_248.0);
        assert_eq!(
            pieces.iter().map(|piece| (piece.state, piece.share)).collect::<Vec<_>>(),
            [(State::Up, 1.0), (State::Down, 1.0), (State::Up, 1.0)]
        );
    }

    #[test]
    fn however_often_the_service_turned_the_ribbon_has_room_for_its_pieces() {
        for hours in [1, 10, 200] {
            let explored = SimTime::from_us(hours * 3_600 * SECOND);
            let stretches = turning(60 * SECOND, 6 * SECOND, explored);
            let pieces = Scale::new(explored).pieces(&stretches, explored, 1_248.0);
            assert!(pieces.len() <= 625, "{hours} h: {} pieces for {} turns", pieces.len(), stretches.len());
            assert!(pieces.windows(2).all(|pair| pair[0].until == pair[1].from), "{hours} h: without gaps");
            assert_eq!(pieces.last().map(|last| last.until), Some(explored));
            let hurt = |piece: &Segment| if piece.state == State::Up { 0.0 } else { piece.share };
            let hurt_us: f64 = pieces.iter().map(|piece| hurt(piece) * piece.until.since(piece.from) as f64).sum();
            assert!(
                (hurt_us / explored.us() as f64 - 0.1).abs() < 0.001,
                "{hours} h: a tenth of the time is a tenth of the ribbon"
            );
        }
    }

    #[test]
    fn crowded_labels_are_left_out() {
        let marks = [(0.0, 24.0), (10.0, 24.0), (30.0, 40.0), (65.0, 24.0), (70.0, 24.0)];
        assert_eq!(spread(marks.into_iter()), [true, false, true, false, true]);
    }
}
