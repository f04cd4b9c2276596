//! Words in the picture: none covers another, and what comes first is kept.

use super::painter::Painter;
use crate::figure::{TextStyle, truncate, width};
use crate::{Point, Rect};

/// A text that has found its place.
struct Label {
    at: Point,
    of: TextStyle,
    text: String,
    rect: Rect,
}

/// See the [module](self).
pub struct Labels {
    all: Vec<Label>,
    width: f64,
    height: f64,
}

/// Most texts in one picture.
const MOST: usize = 140;

impl Labels {
    /// None yet, in a picture of this size.
    pub fn new(width: f64, height: f64) -> Self {
        Self { all: Vec::new(), width, height }
    }

    /// Puts a text there if there is room for it, or for its beginning.
    pub fn put(&mut self, at: Point, of: TextStyle, text: &str, room: f64) {
        if self.all.len() >= MOST || !(4.0..self.height + 10.0).contains(&at.y) {
            return;
        }
        let ends = of.anchor == "end";
        let edge = if ends { at.x } else { self.width - 4.0 - at.x };
        let short = truncate(text, room.min(edge), of);
        let w = width(&short, of);
        // Less than a few letters say nothing.
        if short.is_empty() || short != text && w < 3.0 * of.size {
            return;
        }
        let x = if ends { at.x - w } else { at.x };
        let rect = Rect { x: x - 2.0, y: at.y - of.size, w: w + 4.0, h: of.size + 3.0 };
        if self.all.iter().all(|other| !other.rect.overlaps(rect)) {
            self.all.push(Label { at, of, text: short, rect });
        }
    }

    /// Writes them, each on a ground of its own.
    pub fn write(&self, brush: &mut impl Painter) {
        for Label { at, of, text, rect } in &self.all {
            brush.fill(*rect, "--surface", 0.78);
            brush.text(*at, *of, text);
        }
    }
}
