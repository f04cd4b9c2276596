//! Which event is meant by a place, and which by an arrow key.

use ha_lab_engine::player::Player;

use super::key_events::{EventKind, Location};
use super::message_log::{Delivery, Message, find_event};
use super::rows::FORGOTTEN;
use super::{Spacetime, Spacing};
use crate::Point;

/// What stands at a place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hit {
    /// An event, by its number.
    Event(u64),
    /// Events that are folded away, from one number to another.
    Fold(u64, u64),
}

/// How far beside a line or mark one may point.
const NEAR: f64 = 8.0;

impl Spacetime {
    /// What is meant by a place.
    pub fn hit(&self, player: &Player, at: Point) -> Option<Hit> {
        let mut best: Option<(f64, u64)> = None;
        let mut take = |distance: f64, order: u64| {
            if distance < NEAR && best.is_none_or(|(nearest, _)| distance < nearest) {
                best = Some((distance, order));
            }
        };
        let (from, until) = self.in_sight();
        for story in [player.story(), player.story_ahead()] {
            let first = story.partition_point(|told| told.at < from);
            for told in story[first..].iter().take_while(|told| told.at <= until) {
                let Some(turn) = EventKind::of(told.at, &told.event) else { continue };
                let y = self.y(told.at, told.order);
                let x = match Location::of(&told.event) {
                    Location::Lane(machine) => self.lanes.x(machine),
                    Location::Between(a, b) => f64::midpoint(self.lanes.x(a), self.lanes.x(b)),
                    Location::All => self.lanes.gutter + 6.0,
                };
                // A mark is meant before the line that ends in it, and what matters before what does not.
                let handicap = if turn == EventKind::Other { 0.0 } else { 2.5 };
                take((at.distance(Point::new(x, y)) - handicap).max(0.0), told.order);
            }
        }
        for message in self.tape.messages().filter(|message| self.shows(message)) {
            let Some((start, end)) = self.line(player, message) else { continue };
            if at.y < start.y.min(end.y) - NEAR || at.y > start.y.max(end.y) + NEAR {
                continue;
            }
            let (distance, share) = distance(at, start, end);
            // Near its beginning, that it was sent is meant.
            let sent = message.sent.map(|(_, order)| order);
            let order = if share < 0.4 { sent.or(message.ended) } else { message.ended.or(sent) };
            take(distance + 0.5, order.unwrap_or_default());
        }
        let fold = || {
            let row = self.axis.unit(at.y).round();
            let rows = (self.axis.spacing == Spacing::Order).then(|| self.rows.between(row, row).next()).flatten();
            let (_, row) = rows.filter(|(_, row)| (1..FORGOTTEN).contains(&row.folded))?;
            Some(Hit::Fold(row.order, row.last))
        };
        best.map(|(_, order)| Hit::Event(order)).or_else(fold)
    }

    /// Where a message's line begins and ends. One that cannot pass waits where it is; one that was lost ends on its way.
    pub fn line(&self, player: &Player, message: &Message) -> Option<(Point, Point)> {
        let (a, b) = (self.lanes.x(message.from), self.lanes.x(message.to));
        let ended = message.ended.unwrap_or(u64::MAX);
        let end = match (self.axis.spacing, message.fate) {
            (Spacing::Order, Delivery::Flying | Delivery::Held) => self.y_at(player.explored()),
            _ => self.y(message.end, ended),
        };
        let Some((at, order)) = message.sent else {
            // Nobody knows any more when it set out.
            return Some((Point::new(b + (a - b).signum() * 14.0, end - 4.0), Point::new(b, end)));
        };
        let start = if at == message.left { self.y(at, order) } else { self.y_at(message.left) };
        let way = |share: f64| a + (b - a) * share;
        Some(match message.fate {
            Delivery::Held => {
                (Point::new(way(0.08), start), Point::new(way(0.08), self.y_at(player.explored()).max(start)))
            }
            Delivery::Lost(_) => {
                let share = crate::progress(message.end, message.left, message.due).clamp(0.16, 0.9);
                (Point::new(a, start), Point::new(way(share), end.max(start)))
            }
            _ => (Point::new(a, start), Point::new(b, end)),
        })
    }

    /// The shown event before or after another one; without one the next to the playhead.
    pub fn step(&self, player: &Player, from: Option<u64>, forward: bool) -> Option<u64> {
        let from = from.unwrap_or_else(|| player.world().events());
        let turns = player.story().iter().chain(player.story_ahead());
        let turns = turns.filter(|told| EventKind::of(told.at, &told.event).is_some()).map(|told| told.order);
        let shown = self.tape.ends().filter(|end| self.folds.shows(end.family, end.odd, end.order));
        let all = turns.chain(shown.map(|end| end.order));
        if forward { all.filter(|order| *order > from).min() } else { all.filter(|order| *order < from).max() }
    }

    /// The other end of a message: where it came from, or where it went.
    pub fn other_end(&self, player: &Player, order: u64, forward: bool) -> Option<u64> {
        let message = self.tape.about(player, order)?;
        let end = if forward { message.ended } else { message.sent.map(|(_, order)| order) };
        end.filter(|end| *end != order)
    }

    /// The find before or after an event, around the corner if there is none; and its place among all.
    pub fn next_find(&self, from: Option<u64>, forward: bool) -> Option<u64> {
        let from = from.unwrap_or_default();
        if forward {
            let after = self.finds.partition_point(|order| *order <= from);
            self.finds.get(after).or(self.finds.first()).copied()
        } else {
            let before = self.finds.partition_point(|order| *order < from);
            before.checked_sub(1).map_or(self.finds.last(), |index| self.finds.get(index)).copied()
        }
    }

    /// Brings an event into sight, if it is kept.
    pub fn go_to(&mut self, player: &Player, order: u64) {
        if let Some(told) = find_event(player, order) {
            self.axis.show(self.unit(told.at, order));
            self.axis.follows = self.axis.sees(self.head(player));
        }
    }
}

/// How far a point is from a line, and next to which share of it.
fn distance(at: Point, start: Point, end: Point) -> (f64, f64) {
    let (dx, dy) = (end.x - start.x, end.y - start.y);
    let length = dx * dx + dy * dy;
    let share = if length > 0.0 { ((at.x - start.x) * dx + (at.y - start.y) * dy) / length } else { 0.0 };
    let share = share.clamp(0.0, 1.0);
    (at.distance(Point::new(start.x + dx * share, start.y + dy * share)), share)
}
