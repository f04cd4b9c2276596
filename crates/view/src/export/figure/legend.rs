//! The legend of a figure or a clip: the colors on the cards, and below them the messages.

use super::svg::{Paint, Svg, TextStyle, width};
use crate::drawing::geometry::Point;
use crate::stage::legend::Key;
use crate::stage::marks::{Mark, Shape, Tint};

const STYLE: TextStyle = TextStyle::plain(12.5, "--muted");
const ROW: f64 = 18.0;

/// Returns the position of each key, in rows of this width. The first is at the origin.
fn places(keys: &[Key], max_width: f64) -> Vec<Point> {
    let mut next = Point::new(0.0, 0.0);
    let place = |key: &Key| {
        let w = 16.0 + width(&key.text, STYLE);
        let at = if next.x > 0.0 && next.x + w > max_width { Point::new(0.0, next.y + ROW) } else { next };
        next = Point::new(at.x + w + 18.0, at.y);
        at
    };
    keys.iter().map(place).collect()
}

/// Returns the height that these keys take.
pub(super) fn height(keys: &[Key], max_width: f64) -> f64 {
    places(keys, max_width).last().map_or(0.0, |last| last.y + ROW)
}

/// Draws the keys of the cards, above the messages whose baseline starts at `at`.
pub(super) fn keys(keys: &[Key], at: Point, max_width: f64, svg: &mut Svg) {
    let top = at.y - height(keys, max_width);
    for (key, place) in keys.iter().zip(places(keys, max_width)) {
        svg.open_group(at.x + place.x + 6.0, top + place.y - 4.5);
        svg.path(key.d, Paint::fill(key.fill).framed(key.stroke, 1.0));
        svg.text(Point::new(10.0, 4.5), max_width, STYLE, &key.text);
        svg.close_group();
    }
}

/// Draws the legend for the shapes in `shapes`, as far as it fits to the left of `right`.
pub(super) fn messages(shapes: &[Shape], at: Point, right: f64, svg: &mut Svg) {
    let t = svg.options.lang.texts();
    let all = [
        (Shape::Dot, Tint::Request, t.legend_request),
        (Shape::Ring, Tint::Request, t.legend_answer),
        (Shape::Square, Tint::Replication, t.legend_replication),
        (Shape::Diamond, Tint::Vote, t.legend_vote),
        (Shape::Speck, Tint::Heartbeat, t.legend_heartbeat),
    ];
    let mut x = at.x;
    for (shape, tint, name) in all.into_iter().filter(|(shape, ..)| shapes.contains(shape)) {
        if x + 16.0 + svg.width(name, STYLE) > right {
            break;
        }
        svg.mark(Point::new(x + 6.0, at.y - 4.5), Mark { shape, tint, size: 5.0 });
        svg.text(Point::new(x + 16.0, at.y), 160.0, STYLE, name);
        x += 34.0 + svg.width(name, STYLE);
    }
}
