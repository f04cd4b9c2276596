//! The places of the labels on a card's edges: why calls fail, and its tag.

use super::{Card, MIN_FONT_SIZE, widest};
use crate::Rect;
use crate::figure::TextStyle;

const HEIGHT: f64 = 14.0;

fn width(text: &str) -> f64 {
    widest(text, TextStyle::plain(MIN_FONT_SIZE, "")) + 8.0
}

impl Card {
    /// Returns the most room that [`Self::failure`] takes, on the upper edge.
    pub(crate) fn failure_rect(&self) -> Option<Rect> {
        Some(Rect { y: self.rect.y - 11.0, w: width(self.failure.as_ref()?), h: HEIGHT, ..self.rect })
    }

    /// Returns the most room that [`Self::tag`] takes, on the lower edge.
    pub(crate) fn tag_rect(&self) -> Option<Rect> {
        let w = width(self.tag.as_ref()?);
        Some(Rect { x: self.rect.right() - 2.0 - w, y: self.rect.bottom() - 5.0, w, h: HEIGHT })
    }
}

/// Removes the labels that would overlap another. Failures take precedence, because they pass quickly.
pub(super) fn thin_out(cards: &mut [Card]) {
    let mut taken: Vec<Rect> = Vec::new();
    let mut is_free = |place: Option<Rect>| {
        let free = place.filter(|place| !taken.iter().any(|other| other.overlaps(*place)));
        taken.extend(free);
        free.is_some()
    };
    for card in &mut *cards {
        if !is_free(card.failure_rect()) {
            card.failure = None;
        }
    }
    for card in cards {
        if !is_free(card.tag_rect()) {
            card.tag = None;
        }
    }
}
