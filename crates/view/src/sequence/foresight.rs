//! Plays a copy of a run ahead, so that a figure can keep its lanes and its size while its rows appear.

use ha_lab_engine::player::Player;
use ha_lab_engine::sequence::Subject;
use ha_lab_sim::{Micros, SimTime};

use crate::export::embed;

/// How far the copy plays beyond a playhead that has passed the scenario's end.
const BEYOND_US: Micros = 30_000_000;
/// How far it plays at most, so that a scenario of many hours doesn't keep the page busy.
const MAX_AHEAD_US: Micros = 3_600_000_000;

/// A copy of a run, on its way to the time whose figure is drawn.
pub struct Foresight {
    player: Player,
    /// The times to try, latest first. The copy stops at the first one that has a subject.
    stops: Vec<SimTime>,
}

impl Foresight {
    /// Starts at the playhead. The figure is that of `preferred` if the run has a subject by then, and otherwise that of its end.
    pub fn new(player: &Player, preferred: Option<SimTime>) -> Self {
        let now = player.now();
        let end = Some(embed::end(player)).filter(|end| *end >= now).unwrap_or(now.after(BEYOND_US));
        let end = end.min(now.after(MAX_AHEAD_US)).max(preferred.unwrap_or(now));
        Self { player: player.clone(), stops: [end].into_iter().chain(preferred.filter(|at| *at >= now)).collect() }
    }

    /// Plays on until `should_stop` returns true, and returns whether the copy has arrived.
    pub fn advance(&mut self, should_stop: impl Fn() -> bool) -> bool {
        while let Some(&stop) = self.stops.last() {
            // A violation that no fault explains stops the run for good.
            let is_stuck = |player: &Player| player.violation().is_some_and(|violation| violation.because.is_none());
            if self.player.play(stop, &should_stop) < stop && !is_stuck(&self.player) {
                return false;
            }
            self.player.seek(self.player.now());
            self.stops.pop();
            if self.subject().is_some() {
                self.stops.clear();
            }
        }
        true
    }

    /// Returns the run that has been simulated ahead.
    pub fn player(&self) -> &Player {
        &self.player
    }

    /// Returns what the figure will be about.
    pub fn subject(&self) -> Option<Subject> {
        Subject::last(&self.player, None, SimTime::ZERO)
    }
}
