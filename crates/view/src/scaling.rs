//! Scales the stage to fit a frame.

use ha_lab_systems::ha::Layout;

use super::{RouterKind, StageLayout};

/// The smallest scale at which text is legible.
const MIN_SCALE: f64 = 0.6;
const STEP: f64 = 0.05;

/// The largest useful scale. At this scale the smallest text is as large as a normal heading.
const MAX_SCALE: f64 = 2.4;

/// Returns the layout and the largest scale, at most 1, at which it fits the frame. At the minimum scale it may
/// overflow.
pub fn scale_to_fit(layout: &Layout, router: RouterKind, width: f64, height: f64) -> (StageLayout, f64) {
    fit(layout, router, (width, height), 1.0)
}

/// Like [`scale_to_fit`], but also enlarges the stage, for a projector.
pub fn scale_to_fill(layout: &Layout, router: RouterKind, width: f64, height: f64) -> (StageLayout, f64) {
    fit(layout, router, (width, height), MAX_SCALE)
}

fn fit(layout: &Layout, router: RouterKind, (width, height): (f64, f64), max_scale: f64) -> (StageLayout, f64) {
    let mut scale = max_scale;
    loop {
        let stage = StageLayout::new(layout, router, width / scale, height / scale);
        if scale <= MIN_SCALE || stage.height * scale <= height + 0.5 {
            return (stage, scale);
        }
        scale -= STEP;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_small_system_fits_an_embedded_frame() {
        let layout = Layout::new(3, false, 0, false, false, false, 2);
        for (width, height) in [(640.0, 350.0), (800.0, 400.0), (1280.0, 670.0)] {
            let (stage, scale) = scale_to_fit(&layout, RouterKind::Address, width, height);
            assert!(stage.height * scale <= height + 0.5, "{width} × {height}: {scale}");
            assert!((stage.width * scale - width).abs() < 0.5);
        }
    }

    #[test]
    fn a_stage_that_fits_is_not_scaled() {
        let layout = Layout::new(2, false, 0, false, false, false, 1);
        assert_eq!(scale_to_fit(&layout, RouterKind::Address, 896.0, 548.0).1.to_bits(), 1.0_f64.to_bits());
    }
}
