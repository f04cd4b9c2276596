//! Scales the stage to fit a frame.

use ha_lab_systems::ha::Layout;

use crate::families;
use crate::stage::layout::{RouterKind, StageLayout, StageOptions};
use crate::stage::reduced;

const STEP: f64 = 0.05;
/// The height up to which a phone shows the whole picture at once.
const PHONE_HEIGHT: f64 = 520.0;
/// The least width of a lesson's picture before it is enlarged. Three cards then fit side by side, also during a partition.
const ENLARGED_WIDTH: f64 = 420.0;

/// The scales at which a stage may be drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Zoom {
    least: f64,
    most: f64,
}

impl Zoom {
    /// Always the normal size, because link handles and small buttons can't get any smaller.
    pub const NONE: Self = Self { least: 1.0, most: 1.0 };
    /// A little smaller, for a page that can also scroll.
    pub const SLIGHT: Self = Self { least: 0.8, most: 1.0 };
    /// Down to the smallest scale at which text is legible.
    pub const FIT: Self = Self { least: 0.6, most: 1.0 };
    /// As small as it takes to show every machine, for a page that can't scroll.
    pub const WHOLE: Self = Self { least: 0.2, ..Self::FIT };
    /// Also larger, for a projector, until the smallest text is as large as a normal heading.
    pub const FILL: Self = Self { most: 2.4, ..Self::FIT };
    /// Larger if there is room, but never smaller, for a service. Its cells collapse or it scrolls instead.
    pub const ENLARGE: Self = Self { least: 1.0, most: 1.5 };
    /// Larger if there is room, but never smaller, for a database in a lesson.
    pub const LESSON: Self = Self { least: 1.0, most: 1.7 };
}

/// Returns the layout and the largest scale at which it fits the frame. A height of zero means any height, but
/// the stage still tries to stay on one screen.
///
/// Gaps and cards shrink before the scale does. The result may be too high at the minimum scale, but is never too wide.
pub fn fit_stage(
    layout: &Layout,
    router: RouterKind,
    (width, height): (f64, f64),
    options: &StageOptions,
    zoom: Zoom,
) -> (StageLayout, f64) {
    if let Some(queue) = &options.subset.queue {
        return families::fit_lock(layout, queue, options, (width, height), (zoom.least, zoom.most));
    }
    if let Some(plan) = &options.reduced {
        return reduced::later::fit(layout, plan, options, [&options.sides, &options.zones], (width, height));
    }
    if let Some(plan) = &options.service {
        return families::fit_tiers(layout, plan, (width, height), (zoom.least, zoom.most));
    }
    let widest = if options.is_lesson { (width / ENLARGED_WIDTH / STEP).floor() * STEP } else { zoom.most };
    let mut scale = zoom.most.min(widest.max(1.0));
    loop {
        let may_shrink = height > 0.0 && (options.is_lesson || scale < 1.0 + STEP / 2.0);
        let stage = StageLayout::build(layout, router, (width / scale, height / scale), options, may_shrink);
        if height <= 0.0 && stage.height > PHONE_HEIGHT {
            let zoom = Zoom { least: zoom.least.max(Zoom::SLIGHT.least), ..Zoom::SLIGHT };
            return fit_stage(layout, router, (width, PHONE_HEIGHT), options, zoom);
        }
        let is_too_wide = stage.width * scale > width + 0.5;
        let is_too_high = height > 0.0 && stage.height * scale > height + 0.5;
        // The manager's whole record matters more than larger text.
        let hides_record = scale > 1.0 + STEP / 2.0 && stage.manager.as_ref().is_some_and(|frame| frame.omits_rows);
        if scale < zoom.least + STEP / 2.0 || !(is_too_wide || is_too_high || hides_record) {
            let scale = if is_too_wide { width / stage.width } else { scale };
            return (stage, scale);
        }
        scale -= STEP;
    }
}
