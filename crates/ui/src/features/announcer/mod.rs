//! Announcing the important events of the run to screen readers.

use std::convert::Infallible;

use ha_lab_engine::explain::{Condition, conditions_at};
use ha_lab_systems::measure::Level;
use ha_lab_text::condition;
use ha_lab_text::results::status;
use yew::Html;

use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots, log};

/// The shortest time between two announcements.
const INTERVAL_MS: f64 = 2_000.0;
/// The most sentences in one announcement. Older ones are dropped.
const MAX_SENTENCES: usize = 3;
/// The most new events that are read in one frame.
const MAX_EVENTS: usize = 20;

#[derive(Default)]
pub struct Announcer {
    /// The text of the live region.
    text: String,
    announced_ms: f64,
    queue: Vec<String>,
    /// The index in the trace of the first event that has not been read.
    next_event: u64,
    /// The status that was seen last.
    level: Option<Level>,
    /// The conditions of a service that were seen last.
    conditions: Vec<Condition>,
}

impl Feature for Announcer {
    type Msg = Infallible;

    fn start(&mut self, lab: &Lab, _: &Link<Infallible>) {
        self.next_event = lab.player().world().events();
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Infallible>) -> Vec<Effect> {
        match event {
            Event::RunReplaced => self.restart_at(0),
            Event::Seeked => self.restart_at(lab.player().world().events()),
            Event::Paint => self.collect_events(lab),
            Event::Tick { at_ms, .. } => {
                self.collect_events(lab);
                self.collect_state(lab);
                if !self.queue.is_empty() && at_ms - self.announced_ms >= INTERVAL_MS {
                    self.announced_ms = *at_ms;
                    self.text = self.queue[self.queue.len().saturating_sub(MAX_SENTENCES)..].join(" ");
                    self.queue.clear();
                    lab.request_render();
                }
            }
            _ => {}
        }
        Vec::new()
    }

    fn is_busy(&self, _: &Lab) -> bool {
        !self.queue.is_empty()
    }

    fn view(&self, slot: Slot, _: &Lab, _: &Link<Infallible>, _: Slots) -> Option<Html> {
        (slot == Slot::Announcement).then(|| self.text.clone().into())
    }
}

impl Announcer {
    /// Drops the sentences about another time or run, and goes on from the event with this index.
    fn restart_at(&mut self, event: u64) {
        self.next_event = event;
        self.queue.clear();
        self.text.clear();
    }

    /// Queues the sentences for new events, once the page has them.
    fn collect_events(&mut self, lab: &Lab) {
        if !log::is_installed() {
            return;
        }
        let new = lab
            .player()
            .key_events()
            .iter()
            .rev()
            .take_while(|recorded| recorded.order >= self.next_event)
            .take(MAX_EVENTS);
        let sentences: Vec<_> =
            new.filter_map(|recorded| log::announcement(lab.lang(), &recorded.event, lab.names())).collect();
        self.queue.extend(sentences.into_iter().rev());
        self.next_event = lab.player().world().events();
    }

    /// Queues the sentences for a service's most important new condition, and for a change in the status.
    fn collect_state(&mut self, lab: &Lab) {
        let conditions = conditions_at(lab.player());
        let new = conditions.iter().find(|found| !self.conditions.contains(found));
        self.queue.extend(new.map(|new| condition(lab.lang(), new, lab.names())));
        self.conditions = conditions;
        let Some(current) = lab.player().metrics_recorder().status(lab.player().now()) else { return };
        if self.level.replace(current.level).unwrap_or(Level::Up) != current.level {
            self.queue.push(status::announcement(lab.lang(), current));
        }
    }
}
