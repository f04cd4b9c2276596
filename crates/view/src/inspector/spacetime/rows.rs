//! The rows for spacing by order: one per shown event, and one per long run of folded events.

use ha_lab_engine::player::Player;
use ha_lab_sim::{Micros, SimTime};

use super::Folds;
use super::key_events::EventKind;
use super::message_log::MessageLog;

/// A row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Row {
    /// The time of the row's first event.
    pub at: SimTime,
    /// The number of the row's first event.
    pub order: u64,
    /// The number of the row's last event.
    pub last: u64,
    /// The number of folded events, 0 for a shown event, or [`FORGOTTEN`].
    pub folded: u32,
}

/// The value of [`Row::folded`] for an unknown number of events that aren't in memory.
pub(crate) const FORGOTTEN: u32 = u32::MAX;

/// The shortest run of folded events that has a row. Routine messages lie between nearly all shown ones, and the legend counts them.
const MIN_FOLD_US: Micros = 500_000;

/// All rows, in order.
#[derive(Clone, Debug, Default)]
pub struct Rows(Vec<Row>);

impl Rows {
    /// Rebuilds the rows.
    pub fn fill(&mut self, player: &Player, log: &MessageLog, folds: &Folds) {
        self.0.clear();
        let key_events = player.key_events().iter().chain(player.key_events_ahead());
        let mut key_events = key_events.filter(|record| EventKind::of(record.at, &record.event).is_some()).peekable();
        let first = log.first();
        if first > 0 {
            while let Some(record) = key_events.next_if(|record| record.order < first) {
                self.show(record.at, record.order);
            }
            self.0.push(Row { at: log.span().0, order: first - 1, last: first - 1, folded: FORGOTTEN });
        }
        for end in log.ends() {
            while let Some(record) = key_events.next_if(|record| record.order < end.order) {
                self.show(record.at, record.order);
            }
            if folds.shows(end.family, end.odd, end.order) {
                self.show(end.at, end.order);
            } else if let Some(last) = self.0.last_mut().filter(|row| (1..FORGOTTEN).contains(&row.folded)) {
                (last.folded, last.last) = (last.folded + 1, end.order);
            } else {
                self.0.push(Row { at: end.at, order: end.order, last: end.order, folded: 1 });
            }
        }
        for record in key_events {
            self.show(record.at, record.order);
        }
    }

    fn show(&mut self, at: SimTime, order: u64) {
        self.0.pop_if(|last| (1..FORGOTTEN).contains(&last.folded) && at.since(last.at) < MIN_FOLD_US);
        self.0.push(Row { at, order, last: order, folded: 0 });
    }

    /// Returns the rows between two axis units, with their indexes.
    pub fn between(&self, from: f64, to: f64) -> impl Iterator<Item = (usize, &Row)> {
        let (from, to) = (from.max(0.0) as usize, to.max(0.0).ceil() as usize + 1);
        self.0.iter().enumerate().take(to).skip(from)
    }

    /// Returns an event's row. An event without a row lies halfway between its neighbors.
    pub fn of(&self, order: u64) -> f64 {
        let index = self.0.partition_point(|row| row.last < order);
        let is_there = self.0.get(index).is_some_and(|row| row.order <= order);
        if is_there { index as f64 } else { index as f64 - 0.5 }
    }

    /// Returns the position of a time, after all rows up to that time.
    pub fn until(&self, at: SimTime) -> f64 {
        self.0.partition_point(|row| row.at <= at) as f64 - 0.5
    }

    /// Returns the time of a row.
    pub fn at(&self, row: f64) -> SimTime {
        let last = self.0.len().saturating_sub(1);
        self.0.get((row.max(0.0).round() as usize).min(last)).map_or(SimTime::ZERO, |row| row.at)
    }

    /// Returns the number of rows.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there are no rows.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
