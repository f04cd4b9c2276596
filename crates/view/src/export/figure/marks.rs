//! Message marks in a figure.

use super::svg::{Paint, Svg, TextStyle};
use crate::drawing::fixed::tenths;
use crate::drawing::geometry::Point;
use crate::stage::Traffic;
use crate::stage::marks::Mark;

impl Svg<'_> {
    /// Draws a message, a stream or the cross for a lost message.
    pub(super) fn traffic(&mut self, traffic: Traffic) {
        match traffic {
            Traffic::Moving(at, mark, label) => {
                self.mark(at, mark);
                if let Some(label) = label {
                    let style = TextStyle::bold(13.0, mark.tint.property()).centred();
                    self.text(Point::new(at.x, at.y - 11.0), 120.0, style, label);
                }
            }
            Traffic::Own(rect, text, tint) => {
                self.rect(rect, 10.0, Paint::fill(tint.property()));
                self.verbatim(
                    Point::new(rect.centre().x, rect.y + 14.5),
                    TextStyle::bold(13.0, "--surface").centred(),
                    text,
                );
            }
            Traffic::Held(at, mark) => self.faded(0.55, |svg| svg.mark(at, mark)),
            Traffic::Stream(path, tint, width) => {
                let points: Vec<String> =
                    path.points().map(|at| format!("{} {}", tenths(at.x), tenths(at.y))).collect();
                self.faded(0.4, |svg| svg.path(&format!("M{}", points.join("L")), Paint::line(tint.property(), width)));
            }
            Traffic::Lost(at, opacity) => self.faded(opacity, |svg| svg.cross(at, 4.5)),
        }
    }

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
