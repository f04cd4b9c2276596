//! Folds the messages that would make the diagram of an outage illegible.

use super::{Category, Message, Spacetime};

/// The least height for each message of a category, in pixels. Lines that are closer together can't be followed.
const MIN_SPACING: f64 = 8.0;

impl Spacetime {
    /// Folds the categories that are too dense in the visible range of an outage, except votes, and all repeated losses.
    pub fn fold_crowded(&mut self) {
        if self.focus.is_none() {
            return;
        }
        let ((from, until), (first, last)) = (self.in_sight(), self.message_log.span());
        let (from, until) = (from.max(first), until.min(last));
        let room = (self.y_at(until) - self.y_at(from)) / MIN_SPACING;
        for category in [Category::Request, Category::Replication, Category::Order] {
            let is_counted = |message: &&Message| message.family == category && (from..=until).contains(&message.left);
            self.folds.away[category as usize] |=
                self.message_log.messages().filter(is_counted).count() as f64 > room.max(0.0);
        }
        self.fold_repeated_losses();
    }

    /// Keeps only the first of each series of irregular messages from one machine to another.
    pub(super) fn fold_repeated_losses(&mut self) {
        let (mut failing, mut first) = (Vec::new(), Vec::new());
        for message in self.message_log.messages().filter(|message| message.family != Category::Probe) {
            let route = (message.from, message.to);
            if !message.is_odd() {
                failing.retain(|other| *other != route);
            } else if !failing.contains(&route) {
                failing.push(route);
                first.extend(message.sent.map(|(_, order)| order).into_iter().chain(message.ended));
            }
        }
        self.folds.first_irregular = Some(ha_lab_systems::sort::distinct(first));
    }
}
