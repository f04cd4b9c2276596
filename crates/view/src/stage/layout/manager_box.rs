//! Finds room for the manager's box among the bands: a panel at the right end of the majority's column, or a strip below its workers.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::{Layout, Part};

use super::bands::{AREA_BOTTOM, LABEL_HEIGHT};
use super::columns::{Column, Home};
use super::{AreaKind, Placement, StageLayout, StageOptions, Wiring};
use crate::drawing::geometry::Rect;
use crate::families::cluster::manager::{Plan, Shape};

/// The distance between a panel and the right edge of its column, and the top and bottom of the stage.
const MARGINS: (f64, f64) = (10.0, 4.0);
/// The height up to which a stage grows to make room for a panel, if it may grow at all.
const GROWN_HEIGHT: f64 = 620.0;

/// Returns the best of the layouts with a panel of each width, and with a strip.
pub(super) fn best(
    (width, height): (f64, f64),
    may_shrink: bool,
    place: &dyn Fn(Option<f64>) -> (StageLayout, Wiring),
) -> (StageLayout, Wiring) {
    let most_height = if may_shrink { height } else { height.max(GROWN_HEIGHT) };
    let drawbacks = |(stage, _): &(StageLayout, Wiring)| {
        let workers = stage.places.iter().filter(|place| matches!(place.part, Part::Data(_)));
        let rows = ha_lab_systems::sort::distinct(workers.map(|place| place.rect.y as u32)).len();
        let excess = [stage.width - width, stage.height - most_height].map(|excess| excess.round() as u32);
        (excess, stage.manager.as_ref().is_some_and(|frame| frame.omits_rows), rows)
    };
    Plan::panel_widths(width)
        .map(Some)
        .chain([None])
        .map(place)
        .min_by_key(drawbacks)
        .expect("there is a layout with a strip")
}

/// Returns the room that the box needs in its column, and the members inside it. Those in a zone or on another side stay there.
pub(super) fn home(
    layout: &Layout,
    options: &StageOptions,
    panel_width: Option<f64>,
) -> Option<(Home, Vec<MachineId>)> {
    let plan = options.manager.as_ref()?;
    let side = plan.side(&options.sides);
    let has_zones = options.zones.iter().flatten().any(|machine| layout.members.contains(machine));
    let is_inside = |member: &MachineId| {
        !plan.has_servers || !has_zones && side.is_none_or(|side| options.sides[side].contains(member))
    };
    let (aside, least_width) = panel_width.map_or((0.0, Shape::STRIP_WIDTHS.0), |width| (width + MARGINS.0, 0.0));
    Some((Home { side, aside, least_width }, layout.members.iter().copied().filter(is_inside).collect()))
}

/// Adds the box and its members to the stage, which grows if it has to. A strip starts at `strip_top`.
pub(super) fn add(
    stage: &mut StageLayout,
    layout: &Layout,
    (column, shape): &(&Column, Shape),
    strip_top: f64,
    may_shrink: bool,
) {
    let side = stage.areas.iter().find(|area| Some(area.kind) == column.kind).map(|area| area.rect);
    let [least, with_all_rows, most] = shape.heights();
    let frame = if shape.is_panel {
        let (top, below) = side.map_or((MARGINS.1, MARGINS.1), |side| (side.y + LABEL_HEIGHT, MARGINS.1 + AREA_BOTTOM));
        let needed = if may_shrink { least } else { with_all_rows } + below;
        stage.height = stage.height.max(top + needed);
        stage.least_height = stage.least_height.max(needed + MARGINS.1 + side.map_or(0.0, |_| LABEL_HEIGHT));
        let room = stage.height - top - below;
        let spare = if side.is_some() { 0.0 } else { (room - most).max(0.0) };
        shape.at(column.x + column.width - shape.width - MARGINS.0, top + spare / 2.0, room.min(most))
    } else {
        shape.at(column.middle() - shape.width / 2.0, strip_top, least)
    };
    for area in stage.areas.iter_mut().filter(|area| side.is_some() && matches!(area.kind, AreaKind::Side(_))) {
        area.rect.h = area.rect.h.max(frame.rect.bottom() + AREA_BOTTOM - area.rect.y);
    }
    let place = |&(machine, rect): &(MachineId, Rect)| Placement { machine, part: layout.part(machine), rect };
    stage.places.extend(frame.members.iter().map(place));
    stage.manager = Some(Box::new(frame));
}
