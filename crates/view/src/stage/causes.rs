//! Where the stage marks the causes of a harm.

use ha_lab_engine::causes::CausalAction;
use ha_lab_engine::scenario::Action;
use ha_lab_systems::ha::Part;

use super::layout::{Placement, StageLayout};
use crate::drawing::geometry::Point;

/// The distance between two marks on one card.
const SPACING: f64 = 24.0;

/// Returns a corner of each card that a cause hit, with the cause's index. A partition marks its smaller side.
pub fn anchors(causes: &[CausalAction], plan: &StageLayout) -> Vec<(usize, Point)> {
    let is_hit = |CausalAction { applied, .. }: &CausalAction, place: &Placement| match &applied.resolved {
        Action::Partition { groups } => {
            groups.iter().min_by_key(|group| group.len()).is_some_and(|side| side.contains(&place.part.target()))
        }
        _ => applied.machines.contains(&place.machine),
    };
    let mut marks: Vec<(usize, Point)> = Vec::new();
    for (index, cause) in causes.iter().enumerate() {
        for place in plan.places.iter().filter(|place| is_hit(cause, place)) {
            // The title of a partition's side is just above the clients.
            let lowered = if matches!(place.part, Part::Client(_)) { SPACING / 2.0 } else { 0.0 };
            let mut at = Point::new(place.rect.x.max(SPACING / 2.0), place.rect.y + lowered);
            while marks.iter().any(|(other, taken)| *other != index && *taken == at) {
                at.x += SPACING;
            }
            marks.push((index, at));
        }
    }
    marks
}
