//! Message marks in a figure.

use super::svg::{Paint, Svg};
use crate::{Mark, Point, tenths};

impl Svg<'_> {
    /// Draws a message.
    pub(super) fn mark(&mut self, at: Point, Mark { shape, tint, size }: Mark) {
        let colour = tint.property();
        let paint = shape.outline().map_or_else(|| Paint::fill(colour), |width| Paint::line(colour, width));
        if shape.is_round() {
            self.circle(at, size, paint);
        }
        let corner = |(x, y): &(f64, f64)| format!("{} {}", tenths(at.x + x * size), tenths(at.y + y * size));
        let corners: Vec<String> = shape.corners().iter().map(corner).collect();
        if !corners.is_empty() {
            self.path(&format!("M{}z", corners.join("L")), paint);
        }
    }

    /// Draws the cross for a lost message or a cut link.
    pub(super) fn cross(&mut self, at: Point, size: f64) {
        let [left, top, right, bottom] = [at.x - size, at.y - size, at.x + size, at.y + size].map(tenths);
        let d = format!("M{left} {top}L{right} {bottom}M{right} {top}L{left} {bottom}");
        self.path(&d, Paint::line("--down-line", 2.2));
    }
}
