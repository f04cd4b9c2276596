//! What the diagram is drawn with: the page's canvas, or an SVG. Colours are custom properties of the style sheet.

use crate::figure::TextStyle;
use crate::{Mark, Point, Rect};

/// How lines look.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Stroke {
    /// Their colour.
    pub colour: &'static str,
    /// How broad they are.
    pub width: f64,
    /// They are broken.
    pub dashed: bool,
    /// From 0 to 1.
    pub strength: f64,
}

impl Stroke {
    /// Whole and strong.
    pub const fn new(colour: &'static str, width: f64) -> Self {
        Self { colour, width, dashed: false, strength: 1.0 }
    }

    /// Broken.
    #[must_use]
    pub const fn dashed(self) -> Self {
        Self { dashed: true, ..self }
    }

    /// Paler.
    #[must_use]
    pub const fn pale(self, strength: f64) -> Self {
        Self { strength, ..self }
    }
}

/// Who draws.
pub trait Painter {
    /// Lines of one look, from the first place to the second.
    fn lines(&mut self, lines: &[(Point, Point)], ink: Stroke);
    /// A filled box.
    fn fill(&mut self, rect: Rect, colour: &'static str, strength: f64);
    /// A mark, as messages have them.
    fn mark(&mut self, at: Point, mark: Mark);
    /// A cross: something was lost, or broke.
    fn cross(&mut self, at: Point, size: f64);
    /// A text that fits; `at` is on its baseline.
    fn text(&mut self, at: Point, of: TextStyle, text: &str);
}
