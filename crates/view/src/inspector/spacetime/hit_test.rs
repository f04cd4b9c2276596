//! Maps pointer positions and arrow keys to events.

use ha_lab_engine::player::Player;

use super::key_events::{EventKind, Location};
use super::message_log::{Delivery, Message};
use super::rows::FORGOTTEN;
use super::{Spacetime, Spacing};
use crate::drawing::geometry::Point;

/// The result of a hit test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hit {
    /// An event, by its number.
    Event(u64),
    /// A folded range of events, by first and last number.
    Fold(u64, u64),
}

/// The maximum distance from a line or mark that counts as a hit.
const HIT_RADIUS: f64 = 8.0;

impl Spacetime {
    /// Returns the event or fold at a point.
    pub fn hit(&self, player: &Player, at: Point) -> Option<Hit> {
        let mut best: Option<(f64, u64)> = None;
        let mut take = |distance: f64, order: u64| {
            if distance < HIT_RADIUS && best.is_none_or(|(nearest, _)| distance < nearest) {
                best = Some((distance, order));
            }
        };
        let (from, until) = self.in_sight();
        for events in [player.key_events(), player.key_events_ahead()] {
            let first = events.partition_point(|record| record.at < from);
            for record in events[first..].iter().take_while(|record| record.at <= until) {
                let Some(kind) = EventKind::of(record.at, &record.event) else { continue };
                let y = self.y(record.at, record.order);
                let x = match Location::of(&record.event) {
                    Location::Lane(machine) => self.lanes.x(machine),
                    Location::Between(a, b) => f64::midpoint(self.lanes.x(a), self.lanes.x(b)),
                    Location::All => self.lanes.gutter + 6.0,
                };
                // Prefer a mark to the line that ends in it, and an important event to a minor one.
                let bonus = if kind == EventKind::Other { 0.0 } else { 2.5 };
                take((at.distance(Point::new(x, y)) - bonus).max(0.0), record.order);
            }
        }
        for message in self.message_log.messages().filter(|message| self.shows(message)) {
            let Some((start, end)) = self.line(player, message) else { continue };
            if at.y < start.y.min(end.y) - HIT_RADIUS || at.y > start.y.max(end.y) + HIT_RADIUS {
                continue;
            }
            let (distance, share) = distance(at, start, end);
            // Near the start of the line, select the send event.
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

    /// Returns the ends of a message's line. A held message stays beside its sender, and a lost one stops partway.
    pub fn line(&self, player: &Player, message: &Message) -> Option<(Point, Point)> {
        let (a, b) = (self.lanes.x(message.from), self.lanes.x(message.to));
        let ended = message.ended.unwrap_or(u64::MAX);
        let end = match (self.axis.spacing, message.fate) {
            (Spacing::Order, Delivery::Flying | Delivery::Held) => self.y_at(player.explored()),
            _ => self.y(message.end, ended),
        };
        let Some((at, order)) = message.sent else {
            // The send event is no longer in memory, so draw only a stub at the receiver.
            return Some((Point::new(b + (a - b).signum() * 14.0, end - 4.0), Point::new(b, end)));
        };
        let start = if at == message.left { self.y(at, order) } else { self.y_at(message.left) };
        let x_at = |share: f64| a + (b - a) * share;
        Some(match message.fate {
            Delivery::Held => {
                (Point::new(x_at(0.08), start), Point::new(x_at(0.08), self.y_at(player.explored()).max(start)))
            }
            // It was held until its connection closed, and never crossed the other lanes.
            Delivery::Lost(_) if message.end > message.due => {
                (Point::new(x_at(0.08), start), Point::new(x_at(0.08), end.max(start)))
            }
            Delivery::Lost(_) => {
                let share = crate::stage::marks::progress(message.end, message.left, message.due).clamp(0.16, 0.9);
                (Point::new(a, start), Point::new(x_at(share), end.max(start)))
            }
            _ => (Point::new(a, start), Point::new(b, end)),
        })
    }

    /// Returns the shown event after or before `from`, which defaults to the playhead.
    pub fn step(&self, player: &Player, from: Option<u64>, forward: bool) -> Option<u64> {
        let from = from.unwrap_or_else(|| player.world().events());
        let key_events = player.key_events().iter().chain(player.key_events_ahead());
        let key_events =
            key_events.filter(|record| EventKind::of(record.at, &record.event).is_some()).map(|record| record.order);
        let shown = self.message_log.ends().filter(|end| self.folds.shows(end.family, end.odd, end.order));
        let all = key_events.chain(shown.map(|end| end.order));
        if forward { all.filter(|order| *order > from).min() } else { all.filter(|order| *order < from).max() }
    }

    /// Returns the event at the other end of a message: its arrival or loss if `forward` is set, or else its send.
    pub fn other_end(&self, player: &Player, order: u64, forward: bool) -> Option<u64> {
        let message = self.message_log.about(player, order)?;
        let end = if forward { message.ended } else { message.sent.map(|(_, order)| order) };
        end.filter(|end| *end != order)
    }

    /// Returns the search result after or before an event, wrapping around at the ends.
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

    /// Scrolls to an event, if it is in memory.
    pub fn go_to(&mut self, player: &Player, order: u64) {
        if let Some(record) = self.message_log.event(player, order).copied() {
            self.axis.show(self.unit(record.at, order));
            self.axis.follows = self.axis.sees(self.head(player));
        }
    }
}

/// Returns the distance from a point to a segment, and the fraction of the segment at which it is closest.
fn distance(at: Point, start: Point, end: Point) -> (f64, f64) {
    let (dx, dy) = (end.x - start.x, end.y - start.y);
    let length = dx * dx + dy * dy;
    let share = if length > 0.0 { ((at.x - start.x) * dx + (at.y - start.y) * dy) / length } else { 0.0 };
    let share = share.clamp(0.0, 1.0);
    (at.distance(Point::new(start.x + dx * share, start.y + dy * share)), share)
}
