//! Points, rectangles, and the paths that messages travel along.

use std::fmt::Write as _;

use crate::drawing::fixed::tenths;

/// A point or vector.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    /// The distance from the left.
    pub x: f64,
    /// The distance from the top.
    pub y: f64,
}

impl Point {
    /// Creates a point.
    pub const fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }

    /// Returns the distance to `other`.
    pub fn distance(self, other: Self) -> f64 {
        let (dx, dy) = (other.x - self.x, other.y - self.y);
        (dx * dx + dy * dy).sqrt()
    }

    fn towards(self, other: Self, share: f64) -> Self {
        Self::new(self.x + (other.x - self.x) * share, self.y + (other.y - self.y) * share)
    }
}

/// An axis-aligned rectangle.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rect {
    /// Left edge.
    pub x: f64,
    /// Top edge.
    pub y: f64,
    /// Width.
    pub w: f64,
    /// Height.
    pub h: f64,
}

impl Rect {
    /// Creates a rectangle that is centered horizontally on `x`, with its top at `y`.
    pub fn centred(x: f64, y: f64, w: f64, h: f64) -> Self {
        Self { x: x - w / 2.0, y, w, h }
    }

    /// Right edge.
    pub fn right(self) -> f64 {
        self.x + self.w
    }

    /// Bottom edge.
    pub fn bottom(self) -> f64 {
        self.y + self.h
    }

    /// The center.
    pub fn centre(self) -> Point {
        Point::new(self.x + self.w / 2.0, self.y + self.h / 2.0)
    }

    /// Middle of the top edge.
    pub(crate) fn top_middle(self) -> Point {
        Point::new(self.x + self.w / 2.0, self.y)
    }

    /// Middle of the bottom edge.
    pub(crate) fn bottom_middle(self) -> Point {
        Point::new(self.x + self.w / 2.0, self.bottom())
    }

    /// Middle of the left edge.
    pub(crate) fn left_middle(self) -> Point {
        Point::new(self.x, self.y + self.h / 2.0)
    }

    /// Middle of the right edge.
    pub(crate) fn right_middle(self) -> Point {
        Point::new(self.right(), self.y + self.h / 2.0)
    }

    /// Whether a point is inside.
    pub fn contains(self, point: Point) -> bool {
        (self.x..self.right()).contains(&point.x) && (self.y..self.bottom()).contains(&point.y)
    }

    /// Swaps x and y, if the condition holds.
    pub(crate) fn transposed_if(self, condition: bool) -> Self {
        if condition { Self { x: self.y, y: self.x, w: self.h, h: self.w } } else { self }
    }

    /// Whether the rectangles have the same top edge.
    pub(crate) fn is_level_with(self, other: Self) -> bool {
        (self.y - other.y).abs() < 0.5
    }

    /// Whether the rectangles share more than an edge.
    pub fn overlaps(self, other: Self) -> bool {
        self.x < other.right() && other.x < self.right() && self.y < other.bottom() && other.y < self.bottom()
    }
}

/// A curve that is parameterized by arc length, so that messages move along it at constant speed.
#[derive(Clone, Debug, PartialEq)]
pub struct Path {
    /// The SVG path data.
    pub d: String,
    /// Points on the curve, each with its distance from the start.
    samples: Vec<(Point, f64)>,
}

const SAMPLES: usize = 20;

impl Path {
    /// A straight line.
    pub fn line(from: Point, to: Point) -> Self {
        let mut path = Self::start(from);
        let _ = write!(path.d, "L{} {}", tenths(to.x), tenths(to.y));
        path.add(to);
        path
    }

    /// A straight line between the facing edges of two rectangles.
    pub(crate) fn between(from: Rect, to: Rect) -> Self {
        if from.bottom() <= to.y {
            Self::line(from.bottom_middle(), to.top_middle())
        } else if to.bottom() <= from.y {
            Self::line(from.top_middle(), to.bottom_middle())
        } else if from.x < to.x {
            Self::line(from.right_middle(), to.left_middle())
        } else {
            Self::line(from.left_middle(), to.right_middle())
        }
    }

    /// A polyline.
    pub(crate) fn through(corners: &[Point]) -> Self {
        let mut path = Self::start(corners.first().copied().unwrap_or_default());
        for corner in corners.iter().skip(1) {
            let _ = write!(path.d, "L{} {}", tenths(corner.x), tenths(corner.y));
            path.add(*corner);
        }
        path
    }

    /// A cubic Bézier curve.
    pub(crate) fn cubic(from: Point, a: Point, b: Point, to: Point) -> Self {
        let mut path = Self::start(from);
        path.d.push('C');
        for value in [a.x, a.y, b.x, b.y, to.x, to.y] {
            let _ = write!(path.d, "{} ", tenths(value));
        }
        for step in 1..=SAMPLES {
            let t = step as f64 / SAMPLES as f64;
            let (ab, bc, cd) = (from.towards(a, t), a.towards(b, t), b.towards(to, t));
            path.add(ab.towards(bc, t).towards(bc.towards(cd, t), t));
        }
        path
    }

    /// An S-curve that leaves and arrives vertically.
    pub fn drop(from: Point, to: Point) -> Self {
        if (from.x - to.x).abs() < 1.0 {
            return Self::line(from, to);
        }
        let bend = (to.y - from.y) * 0.55;
        Self::cubic(from, Point::new(from.x, from.y + bend), Point::new(to.x, to.y - bend), to)
    }

    /// An arc that hangs `depth` below its lower end.
    pub(crate) fn bow(from: Point, to: Point, depth: f64) -> Self {
        // A cubic reaches three quarters of the way to its control points.
        let low = from.y.max(to.y) + depth / 0.75;
        Self::cubic(from, Point::new(from.x, low), Point::new(to.x, low), to)
    }

    fn start(from: Point) -> Self {
        Self { d: format!("M{} {}", tenths(from.x), tenths(from.y)), samples: vec![(from, 0.0)] }
    }

    fn add(&mut self, to: Point) {
        let &(last, length) = self.samples.last().expect("a path has a start");
        self.samples.push((to, length + last.distance(to)));
    }

    /// Appends another path.
    #[must_use]
    pub fn then(&self, next: &Self) -> Self {
        let mut path = self.clone();
        path.d.push_str(&next.d.replacen('M', "L", 1));
        for (point, _) in &next.samples {
            path.add(*point);
        }
        path
    }

    /// Returns the sampled points.
    pub fn points(&self) -> impl Iterator<Item = Point> {
        self.samples.iter().map(|(point, _)| *point)
    }

    /// Returns the arc length.
    pub fn length(&self) -> f64 {
        self.samples.last().map_or(0.0, |(_, length)| *length)
    }

    /// Returns the point and the unit tangent at a fraction of the length.
    pub fn at(&self, share: f64) -> (Point, Point) {
        let wanted = share.clamp(0.0, 1.0) * self.length();
        let after = self.samples.partition_point(|(_, length)| *length < wanted).clamp(1, self.samples.len() - 1);
        let ((a, from), (b, to)) = (self.samples[after - 1], self.samples[after]);
        let step = (to - from).max(f64::EPSILON);
        let direction = Point::new((b.x - a.x) / step, (b.y - a.y) / step);
        (a.towards(b, (wanted - from) / step), direction)
    }

    /// Returns the SVG path with an arrowhead of this length at its end.
    pub(crate) fn with_head(&self, length: f64) -> String {
        let (tip, before) = (self.at(1.0).0, self.at(1.0 - length / self.length().max(length)).0);
        let back = Point::new(before.x - tip.x, before.y - tip.y);
        let wing = |side: f64| format!("{} {}", tenths(before.x + side * back.y), tenths(before.y - side * back.x));
        format!("{}M{}L{} {}L{}", self.d, wing(0.8), tenths(tip.x), tenths(tip.y), wing(-0.8))
    }

    /// Returns the fraction of the length at which the path is closest to `point`.
    pub fn nearest(&self, target: Point) -> f64 {
        let near = self.samples.windows(2).map(|pair| {
            let ((a, from), (b, to)) = (pair[0], pair[1]);
            let length = (to - from).max(f64::EPSILON);
            let along = ((target.x - a.x) * (b.x - a.x) + (target.y - a.y) * (b.y - a.y)) / length;
            let along = along.clamp(0.0, length);
            (a.towards(b, along / length).distance(target), from + along)
        });
        let (_, along) = near.min_by(|a, b| a.0.total_cmp(&b.0)).unwrap_or_default();
        along / self.length().max(f64::EPSILON)
    }

    /// Returns the position of a message, offset by `aside` to the right of its direction of travel, so that requests
    /// and replies don't overlap. With `reversed`, it travels from the end to the start.
    pub fn lane(&self, share: f64, reversed: bool, aside: f64) -> Point {
        let (point, direction) = self.at(if reversed { 1.0 - share } else { share });
        let side = if reversed { -aside } else { aside };
        Point::new(point.x - direction.y * side, point.y + direction.x * side)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn half_of_a_line_is_its_middle() {
        let path = Path::line(Point::new(0.0, 0.0), Point::new(0.0, 10.0));
        let (middle, direction) = path.at(0.5);
        assert!(middle.distance(Point::new(0.0, 5.0)) < 1e-9);
        assert!(direction.distance(Point::new(0.0, 1.0)) < 1e-9);
    }

    #[test]
    fn a_curve_is_parameterized_by_arc_length() {
        let path = Path::drop(Point::new(0.0, 0.0), Point::new(300.0, 100.0));
        let steps: Vec<f64> =
            (0..10).map(|i| path.at(f64::from(i) / 10.0).0.distance(path.at(f64::from(i + 1) / 10.0).0)).collect();
        let mean = steps.iter().sum::<f64>() / 10.0;
        assert!(steps.iter().all(|step| (step - mean).abs() < 0.15 * mean), "{steps:?}");
    }

    #[test]
    fn opposite_directions_use_opposite_sides() {
        let path = Path::line(Point::new(0.0, 0.0), Point::new(0.0, 10.0));
        let (forward, back) = (path.lane(0.5, false, 3.0), path.lane(0.5, true, 3.0));
        assert!((forward.distance(back) - 6.0).abs() < 1e-9);
        assert!(forward.x < back.x, "heading down, the right side is on the left of the screen");
    }

    #[test]
    fn nearest_projects_a_point_onto_the_path() {
        let path = Path::line(Point::new(0.0, 0.0), Point::new(0.0, 10.0));
        assert!((path.nearest(Point::new(3.0, 2.5)) - 0.25).abs() < 1e-9);
        assert!((path.nearest(Point::new(3.0, 25.0)) - 1.0).abs() < 1e-9);
    }

    #[test]
    fn joined_paths_add_their_lengths() {
        let (a, b, c) = (Point::new(0.0, 0.0), Point::new(0.0, 10.0), Point::new(10.0, 10.0));
        let joined = Path::line(a, b).then(&Path::line(b, c));
        assert!((joined.length() - 20.0).abs() < 1e-9);
        assert_eq!(joined.d, "M0.0 0.0L0.0 10.0L0.0 10.0L10.0 10.0");
    }
}
