//! Where a tier's panel opens, so that you can watch the cards that it changes.

use ha_lab_systems::ha::Layout;
use ha_lab_systems::ha::service::Tier;

use crate::drawing::geometry::Rect;
use crate::stage::layout::StageLayout;

/// The distance between the panel and the cards or the edge of the window.
const GAP: f64 = 10.0;
/// The least height of a panel that scrolls.
const MIN_HEIGHT: f64 = 180.0;

/// Returns the bounds of the cards that a tier's settings change. The app servers show how they call a side tier.
pub fn changed_cards(stage: &StageLayout, layout: &Layout, tier: Tier) -> Option<Rect> {
    let is_changed = |other: Tier| other == tier || other == Tier::Apps && tier.is_side();
    let cards = stage.places.iter().filter(|place| is_changed(layout.tier(layout.part(place.machine))));
    cards.map(|place| place.rect).reduce(|all, card| {
        let (x, y) = (all.x.min(card.x), all.y.min(card.y));
        Rect { x, y, w: all.right().max(card.right()) - x, h: all.bottom().max(card.bottom()) - y }
    })
}

/// Moves a panel beside the cards, or else above or below them, where it may become shorter. Returns `None` if there is no room.
pub fn panel_area(panel: Rect, cards: Rect, (width, height): (f64, f64)) -> Option<Rect> {
    let fits = |x: &f64| *x >= GAP && x + panel.w + GAP <= width;
    if let Some(x) = [cards.right() + GAP, cards.x - GAP - panel.w].into_iter().find(fits) {
        return Some(Rect { x, y: panel.y.min(height - panel.h - GAP).max(0.0), ..panel });
    }
    let (above, below) = (cards.y.min(height) - 2.0 * GAP, height - cards.bottom().max(0.0) - 2.0 * GAP);
    let h = panel.h.min(above.max(below));
    let y = if below >= above { cards.bottom().max(0.0) + GAP } else { cards.y.min(height) - GAP - h };
    (h >= MIN_HEIGHT.min(panel.h)).then_some(Rect { y, h, ..panel })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_panel_is_in_the_window_and_covers_no_card() {
        let panel = Rect { x: 6.0, y: 400.0, w: 360.0, h: 500.0 };
        for (window, [x, y, w, h]) in [
            ((1366.0, 768.0), [500.0, 150.0, 200.0, 450.0]),
            ((1366.0, 768.0), [1000.0, 150.0, 300.0, 450.0]),
            ((375.0, 740.0), [10.0, 150.0, 355.0, 150.0]),
            ((375.0, 740.0), [10.0, 500.0, 355.0, 400.0]),
        ] {
            let cards = Rect { x, y, w, h };
            let area = panel_area(panel, cards, window).unwrap();
            assert!(!area.overlaps(cards), "{area:?}");
            assert!(
                area.x >= 0.0 && area.y >= 0.0 && area.right() <= window.0 && area.bottom() <= window.1,
                "{area:?}"
            );
        }
        assert_eq!(panel_area(panel, Rect { x: 10.0, y: 100.0, w: 355.0, h: 600.0 }, (375.0, 740.0)), None);
    }
}
