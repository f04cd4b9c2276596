//! The released functions that scale a stage and place labels.

use ha_lab_systems::ha::Layout;

use crate::stage::layout::scaling::{Zoom, fit_stage};
use crate::stage::layout::{RouterKind, StageLayout, StageOptions};

/// Returns the layout and the largest scale, at most 1, at which it fits the frame. At the minimum scale it may
/// overflow.
pub fn scale_to_fit(layout: &Layout, router: RouterKind, width: f64, height: f64) -> (StageLayout, f64) {
    fit_stage(layout, router, (width, height), &StageOptions::default(), Zoom::FIT)
}

/// Like [`scale_to_fit`], but also enlarges the stage, for a projector.
pub fn scale_to_fill(layout: &Layout, router: RouterKind, width: f64, height: f64) -> (StageLayout, f64) {
    fit_stage(layout, router, (width, height), &StageOptions::default(), Zoom::FILL)
}

/// Decides which markers get a label, given their positions (ascending, in pixels) and label widths. A label that would
/// overlap the previous one is left out.
pub fn spread(marks: impl Iterator<Item = (f64, f64)>) -> Vec<bool> {
    let mut free_from = f64::NEG_INFINITY;
    marks
        .map(|(position, label_width)| {
            let fits = position >= free_from;
            if fits {
                free_from = position + label_width;
            }
            fits
        })
        .collect()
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

    #[test]
    fn crowded_labels_are_left_out() {
        let marks = [(0.0, 24.0), (10.0, 24.0), (30.0, 40.0), (65.0, 24.0), (70.0, 24.0)];
        assert_eq!(spread(marks.into_iter()), [true, false, true, false, true]);
    }
}
