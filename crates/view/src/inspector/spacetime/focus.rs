//! Shows the last outage, and replays messages that are no longer in memory.

use ha_lab_engine::explain::Incident;
use ha_lab_engine::player::Player;
use ha_lab_sim::{Micros, SimTime};

use super::message_log::MAX_REPLAYED;
use super::{Spacetime, Spacing};

/// The outage that the diagram is focused on.
#[derive(Clone, Copy, Debug)]
pub(super) struct Focus {
    /// Its time range. It has no end while the outage is ongoing.
    range: (SimTime, SimTime),
    branch: u32,
}

impl Spacetime {
    /// Scrolls to the last outage. Does nothing if there has been none.
    pub fn show_last_outage(&mut self, player: &Player) {
        let Some(outage) = Incident::last_explored(player) else { return };
        self.space(player, Spacing::Time);
        let length_us = outage.until.since(outage.started);
        let usual_us = super::initial_range_us(player);
        let margin_us = (length_us / 6).max(usual_us / 12);
        let from = SimTime::from_us(outage.started.us().saturating_sub(margin_us));
        let until = outage.until.after(if outage.is_ongoing { margin_us.max(usual_us / 2) } else { margin_us / 2 });
        self.axis.per_px = until.since(from).max(1_000) as f64 / self.axis.height;
        (self.axis.top, self.axis.follows) = (from.us() as f64, outage.is_ongoing);
        self.focus = Some(Focus {
            range: (from, if outage.is_ongoing { SimTime::NEVER } else { until }),
            branch: player.branch(),
        });
        self.recall(player);
        self.follow(player);
    }

    /// Scrolls to the start of the focused outage, if there is one.
    pub(super) fn scroll_to_focus(&mut self) {
        if let Some(focus) = self.focus.filter(|_| !self.axis.follows) {
            self.axis.top = self.unit_at(focus.range.0);
        }
    }

    /// Shows the focused outage from its start if the playhead has jumped back into it.
    pub(super) fn return_to_focus(&mut self, player: &Player) {
        let focus = self.focus.filter(|focus| (focus.range.0..=focus.range.1).contains(&player.now()));
        if let Some(focus) = focus.filter(|_| self.axis.y(self.head(player)) < 0.0) {
            self.axis.top = self.unit_at(focus.range.0);
        }
    }

    /// Replays the visible range if its messages are no longer in the player's buffer. A very long range is replayed only in part, and
    /// only if it shows the focused outage. Returns whether the log was replaced.
    pub fn recall(&mut self, player: &Player) -> bool {
        if self.axis.spacing == Spacing::Order {
            return false;
        }
        let from = self.moment(0.0);
        let until = self.moment(self.axis.height).min(player.explored());
        let Some((first, last)) = player.buffered_events().next().zip(player.buffered_events().next_back()) else {
            return false;
        };
        let is_at_end = last.order + 1 >= player.world().events() && player.now() >= until;
        if from >= until || (first.order == 0 || first.at <= from) && (until <= last.at || is_at_end) {
            return self.message_log.stop_replaying();
        }
        if self.message_log.has_replayed(player, from, until) {
            return false;
        }
        let event_us = last.at.since(first.at) as f64 / player.buffered_events().len() as f64;
        let (length_us, capacity_us) = (until.since(from), (event_us * MAX_REPLAYED as f64) as Micros);
        if length_us > capacity_us
            && self.focus.is_none_or(|focus| from.after(1) < focus.range.0 || from > focus.range.1)
        {
            return self.message_log.stop_replaying();
        }
        // The margins let you scroll a little without another replay.
        let margin_us = (capacity_us.saturating_sub(length_us) / 2).min(length_us);
        self.message_log.replay(player, SimTime::from_us(from.us().saturating_sub(margin_us)), until.after(margin_us));
        self.finds = if self.query.is_empty() { Vec::new() } else { self.query.all(player, &self.message_log) };
        self.filter(player);
        true
    }

    /// Folds the losses among new messages, and ends the focus after an action in the past.
    pub(super) fn filter(&mut self, player: &Player) {
        if self.folds.first_irregular.is_some() {
            self.fold_repeated_losses();
        }
        if self.focus.is_some_and(|focus| focus.branch != player.branch()) {
            self.axis.follows = true;
            self.focus = None;
        }
    }
}
