//! Places a lock's queue: across the stage or down it, whichever makes it larger. The manager's box comes last.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Layout;

use crate::drawing::geometry::{Path, Point, Rect};
use crate::families::cluster::manager::Shape;
use crate::stage::layout::{Density, Placement, StageLayout, StageOptions};

const MARGIN: f64 = 10.0;
/// The room above the cards, for the padlock and their flags.
const TOP: f64 = 22.0;
/// The least and the most width of a card in a row, and the same for the gap between two.
const WIDTHS: (f64, f64) = (100.0, 190.0);
const GAPS: (f64, f64) = (26.0, 76.0);
/// The room between a row and the box.
const ABOVE_BOX: f64 = 44.0;
/// The height of a card in a column, the gap between two, and the room on both sides, for the padlock and the arrows to the box.
const FLAT: (f64, f64, f64) = (28.0, 13.0, 30.0);
const FLAT_WIDTH: f64 = 360.0;

/// Returns the layout, and the largest scale at which it fits. A height of zero means any height.
pub(crate) fn fit(
    layout: &Layout,
    queue: &[MachineId],
    options: &StageOptions,
    (width, height): (f64, f64),
    (least, most): (f64, f64),
) -> (StageLayout, f64) {
    let queue: Vec<MachineId> = queue.iter().copied().filter(|machine| options.subset.has(*machine)).collect();
    let row_width = queue.len() as f64 * (WIDTHS.0 + GAPS.0) - GAPS.0 + 2.0 * MARGIN;
    let scale_of = |is_row| {
        let least_height = place(layout, &queue, options, (width, 0.0), is_row).height;
        let scale = most.min(width / if is_row { row_width } else { width.min(FLAT_WIDTH) });
        if height > 0.0 { scale.min(height / least_height) } else { scale }
    };
    let is_row = row_width <= width && scale_of(true) >= scale_of(false);
    // A lesson's picture scrolls rather than shrink its text.
    let scale = scale_of(is_row).max(if options.is_lesson { least } else { 0.0 });
    (place(layout, &queue, options, (width / scale, height / scale), is_row), scale)
}

fn place(
    layout: &Layout,
    queue: &[MachineId],
    options: &StageOptions,
    (width, height): (f64, f64),
    is_row: bool,
) -> StageLayout {
    let count = queue.len() as f64;
    let (first, step, above_box) = if is_row {
        let spare = ((width - 2.0 * MARGIN + GAPS.0) / count - WIDTHS.0 - GAPS.0).max(0.0);
        let (w, gap) = ((WIDTHS.0 + 0.6 * spare).min(WIDTHS.1), (GAPS.0 + 0.4 * spare).min(GAPS.1));
        let h = match options {
            _ if options.is_lesson => options.lesson_card_height(Density::Chip),
            _ if options.without_buttons => 100.0,
            _ => 112.0,
        };
        (Rect { x: width / 2.0 - (count * (w + gap) - gap) / 2.0, y: TOP, w, h }, Point::new(w + gap, 0.0), ABOVE_BOX)
    } else {
        let w = width.min(FLAT_WIDTH) - 2.0 * FLAT.2;
        (Rect { x: (width - w) / 2.0, y: 4.0, w, h: FLAT.0 }, Point::new(0.0, FLAT.0 + FLAT.1), FLAT.1)
    };
    let box_width =
        if is_row { (width - 2.0 * MARGIN).min(Shape::STRIP_WIDTHS.1) } else { first.w + 2.0 * FLAT.2 - MARGIN };
    let shape = options.manager.as_ref().map(|plan| plan.shape(box_width, false, Vec::new()));
    let box_top = first.bottom() + (count - 1.0).max(0.0) * step.y + above_box;
    let least_height = box_top + shape.as_ref().map_or(0.0, |shape| shape.heights()[0]) + 4.0;
    let top = (height - least_height).max(0.0) / 2.0;
    let card = |(index, machine): (usize, &MachineId)| Placement {
        machine: *machine,
        part: layout.part(*machine),
        rect: Rect { x: first.x + index as f64 * step.x, y: top + first.y + index as f64 * step.y, ..first },
    };
    let density = if first.w < 148.0 { Density::Chip } else { Density::Compact };
    let mut stage = StageLayout {
        least_height,
        places: queue.iter().enumerate().map(card).collect(),
        manager: shape.map(|shape| Box::new(shape.at((width - box_width) / 2.0, top + box_top, shape.heights()[0]))),
        ..StageLayout::empty(width, height.max(least_height), density, &options.subset)
    };
    stage.join_box(layout, |card, to| {
        let (from, x) = (card.right_middle(), card.right() + FLAT.2 / 2.0);
        if is_row {
            Path::drop(card.bottom_middle(), to)
        } else {
            Path::through(&[from, Point::new(x, from.y), Point::new(x, to.y)])
        }
    });
    stage
}
