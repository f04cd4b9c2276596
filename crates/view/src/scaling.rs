//! A whole system in a small frame: drawn as large as it has to be, and shown smaller.

use ha_lab_systems::ha::Layout;

use super::{RouterKind, StageLayout};

/// Smaller than this nobody can read it.
const LEAST: f64 = 0.6;
const STEP: f64 = 0.05;

/// Larger than this nobody needs it: the smallest letters are as large as headings are elsewhere.
const MOST: f64 = 2.4;

/// The picture for a frame of this size, and how much smaller than drawn it is shown there: as little as it can be.
pub fn scale_to_fit(layout: &Layout, way: RouterKind, width: f64, height: f64) -> (StageLayout, f64) {
    fitted(layout, way, (width, height), 1.0)
}

/// The same for a hall: as large as it can be.
pub fn scale_to_fill(layout: &Layout, way: RouterKind, width: f64, height: f64) -> (StageLayout, f64) {
    fitted(layout, way, (width, height), MOST)
}

fn fitted(layout: &Layout, way: RouterKind, (width, height): (f64, f64), most: f64) -> (StageLayout, f64) {
    let mut scale = most;
    loop {
        let plan = StageLayout::new(layout, way, width / scale, height / scale);
        if scale <= LEAST || plan.height * scale <= height + 0.5 {
            return (plan, scale);
        }
        scale -= STEP;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pair_with_its_clients_fits_into_a_page_of_text() {
        let layout = Layout::new(3, false, 0, false, false, false, 2);
        for (width, height) in [(640.0, 350.0), (800.0, 400.0), (1280.0, 670.0)] {
            let (plan, scale) = scale_to_fit(&layout, RouterKind::Address, width, height);
            assert!(plan.height * scale <= height + 0.5, "{width} × {height}: {scale}");
            assert!((plan.width * scale - width).abs() < 0.5);
        }
    }

    #[test]
    fn what_has_room_is_not_made_smaller() {
        let layout = Layout::new(2, false, 0, false, false, false, 1);
        assert_eq!(scale_to_fit(&layout, RouterKind::Address, 896.0, 548.0).1.to_bits(), 1.0_f64.to_bits());
    }
}
