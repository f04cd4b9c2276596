//! The outlines of highlighted machines, and the veil over the rest of the stage.

use std::fmt::Write as _;

use ha_lab_sim::MachineId;

use crate::drawing::fixed::whole;
use crate::drawing::geometry::Rect;
use crate::stage::layout::StageLayout;

/// The distance between a card and its outline.
const MARGIN: f64 = 4.0;

/// Returns an outline for each of these machines that has a card.
pub fn outlines(stage: &StageLayout, machines: &[MachineId]) -> Vec<Rect> {
    let around = |Rect { x, y, w, h }| Rect { x: x - MARGIN, y: y - MARGIN, w: w + 2.0 * MARGIN, h: h + 2.0 * MARGIN };
    machines.iter().map(|machine| stage.rect(*machine)).filter(|card| card.w > 0.0).map(around).collect()
}

/// Returns the SVG path that covers the stage, except inside the outlines.
pub fn veil(stage: &StageLayout, outlines: &[Rect]) -> String {
    let mut veil = format!("M0 0h{}v{}H0z", whole(stage.width), whole(stage.height));
    for Rect { x, y, w, h } in outlines {
        // These run the other way round, so they are holes.
        let _ = write!(veil, "M{} {}v{}h{}v-{2}z", whole(*x), whole(*y), whole(*h), whole(*w));
    }
    veil
}
