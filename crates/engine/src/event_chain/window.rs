//! A replayed window of a run, annotated with the event that triggered each step.

use std::collections::VecDeque;

use ha_lab_sim::{Event, SimTime};

use super::limits;
use crate::player::{Player, RecordedEvent};
use crate::sequence::TimerKind;
use crate::sequence::excerpt::Excerpt;

/// An event and its trigger.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Replayed {
    pub(crate) record: RecordedEvent,
    /// The number of the triggering event. For a timer or disk write, this is the event whose handler started it.
    pub(super) cause: Option<u64>,
}

impl Replayed {
    pub(super) fn is_timeout(&self) -> bool {
        matches!(self.record.event, Event::Fired { timer, .. } if TimerKind::of(timer) == TimerKind::Timeout)
    }
}

/// The events of a replayed window, oldest first.
#[derive(Default)]
pub(super) struct Window {
    events: VecDeque<Replayed>,
    /// The number of the last event requested.
    until: u64,
    /// The decisions of the replay, and the messages that they name.
    pub(super) excerpt: Excerpt,
}

impl Window {
    /// Replays the run up to event number `until`. Keeps events from the checkpoint before `from` on, since causes are
    /// often slightly earlier.
    pub(super) fn of(player: &Player, from: SimTime, until: u64) -> Self {
        let mut events = VecDeque::new();
        let excerpt = Excerpt::up_to(player, from, until, &mut |record, cause| {
            if events.len() == limits::WINDOW_EVENTS {
                events.pop_front();
            }
            events.push_back(Replayed { record, cause });
        });
        Self { events, until, excerpt }
    }

    /// Whether a new replay would add nothing between `from` and event number `order`.
    pub(super) fn covers(&self, from: SimTime, order: u64) -> bool {
        let Some(first) = self.events.front().filter(|_| self.get(order).is_some()) else { return false };
        let is_full = self.events.len() == limits::WINDOW_EVENTS;
        first.record.order == 0 || first.record.at <= from || is_full && order == self.until
    }

    /// Returns the event with this number, if it is in the window.
    pub(super) fn get(&self, order: u64) -> Option<&Replayed> {
        let first = self.events.front()?.record.order;
        self.events.get(usize::try_from(order.checked_sub(first)?).ok()?)
    }

    /// Returns the events before number `order`, newest first.
    pub(super) fn before(&self, order: u64) -> impl Iterator<Item = &Replayed> {
        let first = self.events.front().map_or(0, |replayed| replayed.record.order);
        let count = order.saturating_sub(first).min(self.events.len() as u64);
        self.events.range(..count as usize).rev()
    }

    /// Returns the events from number `order` on, oldest first.
    pub(super) fn since(&self, order: u64) -> impl Iterator<Item = &Replayed> {
        let first = self.events.front().map_or(0, |replayed| replayed.record.order);
        let skipped = order.saturating_sub(first).min(self.events.len() as u64);
        self.events.range(skipped as usize..)
    }

    /// Returns the number of the first event in the window.
    pub(super) fn first_order(&self) -> u64 {
        self.events.front().map_or(0, |replayed| replayed.record.order)
    }
}
