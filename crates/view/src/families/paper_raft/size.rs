//! The stage's outline, for those who don't draw it.

use ha_lab_engine::scenario::SequencePlace;

use crate::drawing::geometry::Rect;
use crate::guide::thumbnail::{MARGIN, Thumbnail};
use crate::stage::card::text::Icon;

/// Returns the height of the stage. The numbers match `paper-raft.css`.
pub(in crate::families) fn height(servers: u8, sequence: Option<SequencePlace>, width: f64) -> f64 {
    let (row, around) = match width {
        ..=606.0 => (99.0, 340.0),
        ..=940.0 => (67.0, 300.0),
        _ => (67.0, 170.0),
    };
    let rows = if sequence == Some(SequencePlace::Alone) { 0.0 } else { row * f64::from(servers) };
    rows + around + sequence.map_or(0.0, |_| 340.0)
}

/// Returns the picture in the list of scenarios: a row for each server.
pub(in crate::families) fn thumbnail(servers: u8) -> Thumbnail {
    let row = |index: u8| Rect { x: MARGIN, y: MARGIN + 80.0 * f64::from(index), w: 760.0, h: 64.0 };
    let parts = |row: Rect| {
        [(row, None, ["--edge", "--surface"]), (Rect { w: 80.0, ..row }, Some(Icon::Shield), ["--up", "--surface"])]
    };
    let bounds = Rect { x: 0.0, y: 0.0, w: 760.0 + 2.0 * MARGIN, h: row(servers).y };
    Thumbnail {
        bounds,
        areas: Vec::new(),
        wires: Vec::new(),
        machines: (0..servers).map(row).flat_map(parts).collect(),
    }
}
