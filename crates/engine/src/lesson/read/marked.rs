//! Parses the fields of version 8, which make a step stop on its answer and keep it in the picture.

use ha_lab_sim::SimTime;
use ha_lab_typed::{Quantity, read};

use super::{Node, Reader};
use crate::lesson::{MarkedEvent, limits};
use crate::scenario::{Expected, Text};
use crate::snapshot::Snapshot;

impl Reader {
    /// Reads a list whose items are a phrase of the event log, or an object with that phrase and a label.
    pub(super) fn marked(&mut self, step: &Node, snapshot: &Snapshot) -> Vec<MarkedEvent> {
        let items = self.items(step, "mark", limits::MARKED_EVENTS);
        items.first().inspect(|item| self.require_service(item, snapshot));
        items.iter().filter_map(|item| self.marked_event(item)).collect()
    }

    fn marked_event(&mut self, item: &Node) -> Option<MarkedEvent> {
        if !item.value.is_object() {
            return Some(MarkedEvent { phrase: self.phrase(item)?, label: Text::default() });
        }
        self.object(item, &["event", "label"]);
        let label = self.text(item, "label", limits::TITLE);
        let Some(event) = item.field("event") else {
            self.missing(item, "event");
            return None;
        };
        Some(MarkedEvent { phrase: self.phrase(&event)?, label })
    }

    fn phrase(&mut self, node: &Node) -> Option<String> {
        match node.value.as_str().filter(|phrase| !phrase.trim().is_empty()) {
            Some(phrase) if phrase.chars().count() <= limits::QUESTION => return Some(phrase.to_owned()),
            Some(_) => self.reject(node, Expected::Characters(limits::QUESTION)),
            None => self.reject(node, Expected::Text),
        }
        None
    }

    /// Reads the `until` of a multiple-choice question.
    pub(super) fn answered_at(&mut self, question: &Node, snapshot: &Snapshot) -> Option<SimTime> {
        question.field("choices")?;
        let until = self.field_since(8, question, "until")?;
        let now = snapshot.session.now;
        let is_now =
            |text: &str| read(text, Quantity::Duration).is_ok_and(|time| time.whole() == Some(now.us().into()));
        if self.version >= 9 && until.value.as_str().is_some_and(is_now) {
            return Some(now);
        }
        self.later_time(&until, Some(snapshot))
    }
}
