//! The places of the labels on a card's edges: why calls fail, and its tag.

use super::{MIN_FONT_SIZE, Source, widest};
use crate::drawing::geometry::Rect;
use crate::export::figure::TextStyle;
use crate::stage::{Card, FailureLabel, Form};

const HEIGHT: f64 = 14.0;

fn width(text: &str) -> f64 {
    widest(text, TextStyle::plain(MIN_FONT_SIZE, "")) + 8.0
}

impl FailureLabel {
    /// Returns the most room that the label takes in a tier.
    pub(crate) fn small_rect(&self) -> Rect {
        Rect::centred(self.at.x, self.at.y - HEIGHT, width(&self.text), HEIGHT)
    }
}

impl Card {
    /// Returns the most room that [`Self::tag`] takes, on the lower edge, or on the icon of a bare card.
    pub(crate) fn tag_rect(&self) -> Option<Rect> {
        let top = if self.form == Form::Bare { self.rect.y + 4.0 } else { self.rect.bottom() - 4.0 };
        Some(Rect::centred(self.rect.centre().x, top, width(&self.tag.as_ref()?.text), HEIGHT))
    }
}

impl Source<'_> {
    /// Returns the labels of failures, and removes the tags that they would overlap, because failures pass quickly.
    pub(super) fn place_labels(&self, cards: &mut [Card]) -> Vec<FailureLabel> {
        let zone_names = self.service.zones.iter().map(|zone| zone.label);
        let mut taken: Vec<Rect> = self
            .service
            .columns
            .iter()
            .map(|column| column.heading)
            .filter(|rect| rect.w > 0.0)
            .chain(zone_names)
            .collect();
        let mut is_free = |place: Rect| {
            let is_free = !taken.iter().any(|other| other.overlaps(place));
            taken.extend(is_free.then_some(place));
            is_free
        };
        let label = |(machine, text): (_, String)| {
            let card = cards.iter().find(|card| card.rect == self.stage.rect(machine) && card.line != text)?;
            let half = width(&text) / 2.0;
            let x = card.rect.centre().x.min(self.stage.width - half).max(half);
            // Stacked pods have no room between them, so the label goes above their node.
            let node = self.world.network().host(machine).filter(|_| self.service.is_upright);
            let top = node.map_or(card.rect, |node| self.stage.rect(node)).y;
            Some(FailureLabel { machine: card.machine, at: crate::drawing::geometry::Point::new(x, top + 3.0), text })
        };
        let failures = self
            .failures(self.view.speed_permille)
            .into_iter()
            .filter_map(label)
            .filter(|label| is_free(label.small_rect()))
            .collect();
        for card in cards {
            if !card.tag_rect().is_some_and(&mut is_free) {
                card.tag = None;
            }
        }
        failures
    }
}
