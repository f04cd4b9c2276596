//! The marks on machines that an import assumed.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Target;

use crate::drawing::geometry::Rect;
use crate::stage::layout::StageLayout;

/// The distance between a card and its outline.
const GAP: f64 = 3.0;

/// Returns an outline around the card of each assumed machine.
pub fn outlines(player: &Player, stage: &StageLayout) -> Vec<Rect> {
    let (assumed, layout) = (&player.scenario().machines.assumed, &player.world().config().layout);
    let places = stage.places.iter().filter(|place| assumed.contains(&Target::of(layout, place.machine)));
    let around = |Rect { x, y, w, h }| Rect { x: x - GAP, y: y - GAP, w: w + 2.0 * GAP, h: h + 2.0 * GAP };
    places.map(|place| around(place.rect)).collect()
}
