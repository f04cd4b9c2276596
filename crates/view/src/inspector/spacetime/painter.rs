//! The drawing interface that the page's canvas and the SVG writer implement. Colors are CSS custom properties.

use crate::drawing::geometry::{Point, Rect};
use crate::export::figure::TextStyle;
use crate::stage::marks::Mark;

/// The style of a line.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Stroke {
    /// The color.
    pub colour: &'static str,
    /// The width.
    pub width: f64,
    /// Whether the line is dashed.
    pub dashed: bool,
    /// The opacity, from 0 to 1.
    pub strength: f64,
}

impl Stroke {
    /// Creates a solid, opaque stroke.
    pub const fn new(colour: &'static str, width: f64) -> Self {
        Self { colour, width, dashed: false, strength: 1.0 }
    }

    /// Makes the stroke dashed.
    #[must_use]
    pub const fn dashed(self) -> Self {
        Self { dashed: true, ..self }
    }

    /// Sets the opacity.
    #[must_use]
    pub(crate) const fn pale(self, strength: f64) -> Self {
        Self { strength, ..self }
    }
}

/// A surface that the diagram can be drawn on.
pub trait Painter {
    /// Draws line segments with one stroke.
    fn lines(&mut self, lines: &[(Point, Point)], stroke: Stroke);
    /// Fills a rectangle. `strength` is the opacity.
    fn fill(&mut self, rect: Rect, colour: &'static str, strength: f64);
    /// Draws a mark.
    fn mark(&mut self, at: Point, mark: Mark);
    /// Draws the cross for a lost message or a fault.
    fn cross(&mut self, at: Point, size: f64);
    /// Draws text without truncating it. `at` is on the baseline.
    fn text(&mut self, at: Point, style: TextStyle, text: &str);
}
