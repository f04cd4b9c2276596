//! Rows for events that are spaced by their order: one for each that is shown, and one for all that is folded between two.

use ha_lab_engine::player::Player;
use ha_lab_sim::SimTime;

use super::Folds;
use super::key_events::EventKind;
use super::message_log::MessageLog;

/// A row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Row {
    /// When its event was, or the first that is folded in it.
    pub at: SimTime,
    /// That event's number.
    pub order: u64,
    /// Number of the last event in it.
    pub last: u64,
    /// How many events are folded in it; 0: it shows one; or [`FORGOTTEN`].
    pub folded: u32,
}

/// Stands for events that are not kept: nobody has counted them.
pub const FORGOTTEN: u32 = u32::MAX;

/// All of them, in order.
#[derive(Clone, Debug, Default)]
pub struct Rows(Vec<Row>);

impl Rows {
    /// Counts them anew.
    pub fn fill(&mut self, player: &Player, tape: &MessageLog, folds: &Folds) {
        self.0.clear();
        let turns = player.story().iter().chain(player.story_ahead());
        let mut turns = turns.filter(|told| EventKind::of(told.at, &told.event).is_some()).peekable();
        let first = tape.first();
        if first > 0 {
            while let Some(told) = turns.next_if(|told| told.order < first) {
                self.show(told.at, told.order);
            }
            self.0.push(Row { at: tape.span().0, order: first - 1, last: first - 1, folded: FORGOTTEN });
        }
        for end in tape.ends() {
            while let Some(told) = turns.next_if(|told| told.order < end.order) {
                self.show(told.at, told.order);
            }
            if folds.shows(end.family, end.odd, end.order) {
                self.show(end.at, end.order);
            } else if let Some(last) = self.0.last_mut().filter(|row| (1..FORGOTTEN).contains(&row.folded)) {
                (last.folded, last.last) = (last.folded + 1, end.order);
            } else {
                self.0.push(Row { at: end.at, order: end.order, last: end.order, folded: 1 });
            }
        }
        for told in turns {
            self.show(told.at, told.order);
        }
    }

    fn show(&mut self, at: SimTime, order: u64) {
        self.0.push(Row { at, order, last: order, folded: 0 });
    }

    /// Those from one place to another.
    pub fn between(&self, from: f64, to: f64) -> impl Iterator<Item = (usize, &Row)> {
        let (from, to) = (from.max(0.0) as usize, to.max(0.0).ceil() as usize + 1);
        self.0.iter().enumerate().take(to).skip(from)
    }

    /// The row of an event.
    pub fn of(&self, order: u64) -> f64 {
        let index = self.0.partition_point(|row| row.last < order);
        let is_there = self.0.get(index).is_some_and(|row| row.order <= order);
        if is_there { index as f64 } else { index as f64 - 0.5 }
    }

    /// Where a moment stands: behind everything that had happened by then.
    pub fn until(&self, at: SimTime) -> f64 {
        self.0.partition_point(|row| row.at <= at) as f64 - 0.5
    }

    /// The moment of a row.
    pub fn at(&self, row: f64) -> SimTime {
        let last = self.0.len().saturating_sub(1);
        self.0.get((row.max(0.0).round() as usize).min(last)).map_or(SimTime::ZERO, |row| row.at)
    }

    /// How many there are.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there is none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
