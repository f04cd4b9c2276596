//! Places labels so that none overlap. Earlier labels take priority.

use ha_lab_text::{Lang, Names};

use super::painter::Painter;
use crate::drawing::geometry::{Point, Rect};
use crate::export::figure::{TextStyle, truncate, width};

/// A placed label.
struct Label {
    at: Point,
    style: TextStyle,
    text: String,
    rect: Rect,
}

/// The labels of one frame.
pub struct Labels<'a> {
    names: &'a Names,
    lang: Lang,
    all: Vec<Label>,
    width: f64,
    height: f64,
}

/// Maximum number of labels.
const MAX_LABELS: usize = 140;

impl<'a> Labels<'a> {
    /// Creates an empty set for a diagram of this size.
    pub fn new(names: &'a Names, lang: Lang, width: f64, height: f64) -> Self {
        Self { names, lang, all: Vec::new(), width, height }
    }

    /// Adds a label in the scenario's words, truncated to `max_width`, unless it would overlap another.
    pub fn put(&mut self, at: Point, style: TextStyle, text: &str, max_width: f64) {
        if self.all.len() >= MAX_LABELS || !(4.0..self.height + 10.0).contains(&at.y) {
            return;
        }
        let text = &*self.names.reword(self.lang, text);
        let ends = style.anchor == "end";
        let edge = if ends { at.x } else { self.width - 4.0 - at.x };
        let short = truncate(text, max_width.min(edge), style);
        let w = width(&short, style);
        // A label truncated to a few letters is useless.
        if short.is_empty() || short != text && w < 3.0 * style.size {
            return;
        }
        let x = if ends { at.x - w } else { at.x };
        let rect = Rect { x: x - 2.0, y: at.y - style.size, w: w + 4.0, h: style.size + 3.0 };
        if self.all.iter().all(|other| !other.rect.overlaps(rect)) {
            self.all.push(Label { at, style, text: short, rect });
        }
    }

    /// Draws the labels, each on its own background.
    pub fn write(&self, painter: &mut impl Painter) {
        for Label { at, style, text, rect } in &self.all {
            painter.fill(*rect, "--surface", 0.78);
            painter.text(*at, *style, text);
        }
    }
}
