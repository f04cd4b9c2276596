//! Places a figure's lanes and rows. The page and the SVG file paint the same shapes.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

use ha_lab_engine::sequence::LaneState;
use ha_lab_text::Lang;

use super::{Figure, Mark, Row};
use crate::drawing::fixed::tenths;
use crate::drawing::geometry::{Point, Rect};
use crate::export::figure::{TextStyle, name_width, wrap};

/// The least and the usual height of a row with one line.
const ROW_HEIGHT: (f64, f64) = (24.0, 34.0);
const LINE_HEIGHT: f64 = 14.0;
const MARGIN: f64 = 4.0;
const BOTTOM: f64 = 6.0;
const NUMBER_WIDTH: f64 = 20.0;
const LABEL_SIZE: f64 = 12.0;
/// The size of the numbers and times, and the smallest of a lane's name.
const SMALL_SIZE: f64 = 11.0;
/// Enough for a caption of 200 Chinese characters at the smallest width.
const MAX_LINES: usize = 12;
/// The narrowest and the widest that a lane gets. Below the first, the figure is wider than asked for.
const PITCH: (f64, f64) = (48.0, 190.0);
/// What a frame adds to the width and the height of its label.
const FRAME_PADDING: (f64, f64) = (12.0, 9.0);
/// How far from a lifeline an arrow starts and ends.
const GAP: f64 = 5.0;
/// How far from its receiver's line a late arrow runs down.
const BEND: f64 = 17.0;
/// The narrowest space beside such an arrow in which a label is put.
const MIN_SPAN: f64 = 100.0;

/// A shape. Its colours are custom properties of the style sheet, and an empty one isn't painted.
#[derive(Clone, Debug, PartialEq)]
pub enum Shape {
    Line { d: String, colour: &'static str, width: f64, is_dashed: bool },
    Box { rect: Rect, radius: f64, fill: &'static str, stroke: &'static str },
    Text { at: Point, style: TextStyle, text: String },
}

/// A figure's shapes, back to front.
#[derive(Clone, Debug, PartialEq)]
pub struct Drawing {
    pub width: f64,
    pub height: f64,
    pub shapes: Vec<Shape>,
    /// The top and the height of each row.
    pub rows: Vec<(f64, f64)>,
    /// The index of the first shape of the lanes' names, which come last, and their height.
    pub header: (usize, f64),
}

impl Figure {
    /// Lays the figure out for a width, and draws its first `shown` rows. The others keep their space.
    pub fn layout(&self, width: f64, shown: usize) -> Drawing {
        self.layout_within(width, f64::INFINITY, shown)
    }

    /// Like [`layout`](Self::layout), but moves the rows closer together, as far as they can, to stay within a height.
    pub fn layout_within(&self, width: f64, height: f64, shown: usize) -> Drawing {
        let mut canvas = Canvas::new(self, width, height);
        let shown = shown.min(self.rows.len());
        canvas.lifelines(shown);
        (0..shown).for_each(|index| canvas.timer(index));
        (0..shown).for_each(|index| canvas.row(index));
        (0..shown).for_each(|index| canvas.late_arrival(index, shown));
        let header = (canvas.shapes.len(), canvas.header);
        canvas.headings();
        Drawing { width: canvas.width, height: canvas.bottom(), shapes: canvas.shapes, rows: canvas.rows, header }
    }
}

struct Canvas<'a> {
    figure: &'a Figure,
    width: f64,
    /// The width of the numbers and the times.
    gutter: f64,
    pitch: f64,
    /// The lines of each lane's name, and their style.
    headings: Vec<(Vec<String>, TextStyle)>,
    header: f64,
    /// The lines of each row's label.
    labels: Vec<Vec<String>>,
    /// The left and the right end of the space for each row's label.
    spans: Vec<(f64, f64)>,
    rows: Vec<(f64, f64)>,
    /// How much lower than usual a row is.
    squeeze: f64,
    shapes: Vec<Shape>,
}

fn label_style(colour: &'static str) -> TextStyle {
    TextStyle::bold(LABEL_SIZE, colour).centred()
}

/// Returns the width of the longest line.
fn extent(lines: &[String], style: TextStyle) -> f64 {
    lines.iter().map(|line| name_width(line, style)).fold(0.0, f64::max)
}

/// Wraps a text, and breaks a word that is too long for a line.
fn lines(text: &str, max_width: f64, style: TextStyle) -> Vec<String> {
    const UNBROKEN_X: &str = "x\u{a0}=\u{a0}";
    let estimate = crate::export::figure::width(text, style) / name_width(text, style).max(1.0);
    let mut all = Vec::new();
    // The rules for Chinese also wrap English, and a name may be in either language.
    for line in wrap(&text.replace("x = ", UNBROKEN_X), max_width * estimate, MAX_LINES, style, Lang::Zh) {
        let line = line.replace(UNBROKEN_X, "x = ");
        let parts = (name_width(&line, style) / max_width - 0.05).ceil().max(1.0) as usize;
        let letters: Vec<char> = line.chars().collect();
        all.extend(letters.chunks(letters.len().div_ceil(parts).max(1)).map(|part| part.iter().collect::<String>()));
    }
    all
}

/// Returns the part of a row's width that its label may cover: that beside the late arrows which pass it, if they leave enough.
fn span(figure: &Figure, index: usize, (left, right): (f64, f64)) -> (f64, f64) {
    let x = |lane: usize| left + (lane as f64 + 0.5) * (right - left) / figure.lanes.len() as f64;
    let mut edges = vec![left, right];
    for row in &figure.rows[..index] {
        if let Mark::Arrow { from, to, arrives_after: Some(last) } = row.mark
            && last >= index
        {
            edges.push(x(to) + if to > from { -BEND } else { BEND });
        }
    }
    let around = |centre: f64| {
        let before = edges.iter().copied().filter(|edge| *edge <= centre).fold(left, f64::max);
        let after = edges.iter().copied().filter(|edge| *edge > centre).fold(right, f64::min);
        (before, if after < right { after - MARGIN } else { right })
    };
    let widest = |best: (f64, f64), other: (f64, f64)| if other.1 - other.0 > best.1 - best.0 { other } else { best };
    let span = match figure.rows[index].mark {
        Mark::Arrow { from, to, .. } | Mark::Lost { from, to } | Mark::InFlight { from, to } => {
            around(f64::midpoint(x(from), x(to)))
        }
        Mark::Note { lane, .. } | Mark::Crash { lane } => around(x(lane)),
        Mark::Across => edges.iter().map(|edge| around(*edge)).fold((left, left), widest),
        Mark::Caption => (left, right),
    };
    if span.1 - span.0 >= MIN_SPAN { span } else { (left, right) }
}

impl<'a> Canvas<'a> {
    fn new(figure: &'a Figure, width: f64, height: f64) -> Self {
        let small = TextStyle::plain(SMALL_SIZE, "--muted");
        let gutter = MARGIN
            + NUMBER_WIDTH
            + figure.rows.iter().map(|row| name_width(&row.time, small)).fold(0.0, f64::max)
            + 2.0;
        let count = figure.lanes.len().max(1) as f64;
        let pitch = ((width - gutter - MARGIN) / count).clamp(PITCH.0, PITCH.1);
        let width = (gutter + count * pitch + MARGIN).max(width.min(360.0));
        let pitch = (width - gutter - MARGIN) / count;
        let heading = |name: &String| {
            let styles = [13.0, SMALL_SIZE].map(|size| TextStyle::bold(size, "--ink").centred());
            let style = styles.into_iter().find(|style| name_width(name, *style) <= pitch - 10.0).unwrap_or(styles[1]);
            (lines(name, pitch - 3.0, style), style)
        };
        let headings: Vec<_> = figure.lanes.iter().map(heading).collect();
        let header = 14.0 + LINE_HEIGHT * headings.iter().map(|(lines, _)| lines.len()).max().unwrap_or(1) as f64;
        let spans: Vec<_> = (0..figure.rows.len()).map(|index| span(figure, index, (gutter, width - MARGIN))).collect();
        let label = |(row, (left, right)): (&Row, &(f64, f64))| {
            let (style, max_width) = (label_style("--ink"), right - left - 14.0);
            // A note that covers a neighbour's line has to say whose it is.
            let covers_neighbour = |lane: usize| {
                let is_outer = lane == 0 || lane + 1 == figure.lanes.len();
                name_width(&row.label, style) + FRAME_PADDING.0 > pitch * if is_outer { 1.5 } else { 2.0 }
            };
            match row.mark {
                Mark::Note { lane, .. } if covers_neighbour(lane) => lines(&figure.spoken(row), max_width, style),
                Mark::Crash { .. } if name_width(&row.label, style) + 20.0 > pitch => {
                    lines(&figure.spoken(row), max_width, style)
                }
                _ => lines(&row.label, max_width, style),
            }
        };
        let labels: Vec<_> = figure.rows.iter().zip(&spans).map(label).collect();
        let mut top = header + 4.0;
        let usual = |lines: &Vec<String>| ROW_HEIGHT.1 + LINE_HEIGHT * lines.len().saturating_sub(1) as f64;
        let excess = top + labels.iter().map(usual).sum::<f64>() + BOTTOM - height;
        let squeeze = (excess / labels.len().max(1) as f64).ceil().clamp(0.0, ROW_HEIGHT.1 - ROW_HEIGHT.0);
        let place = |lines: &Vec<String>| {
            let height = usual(lines) - squeeze;
            top += height;
            (top - height, height)
        };
        let rows = labels.iter().map(place).collect();
        Self { figure, width, gutter, pitch, headings, header, labels, spans, rows, squeeze, shapes: Vec::new() }
    }

    fn bottom(&self) -> f64 {
        self.rows.last().map_or(self.header, |(top, height)| top + height) + BOTTOM
    }

    fn x(&self, lane: usize) -> f64 {
        self.gutter + (lane as f64 + 0.5) * self.pitch
    }

    /// Returns the height at which a row happens. An arrow is below its label.
    fn y(&self, index: usize) -> f64 {
        let (top, height) = self.rows[index];
        match self.figure.rows[index].mark {
            Mark::Arrow { .. } | Mark::Lost { .. } | Mark::InFlight { .. } => top + height - 10.0 + 0.55 * self.squeeze,
            _ => top + height / 2.0 + 2.0 - 0.15 * self.squeeze,
        }
    }

    fn line(&mut self, points: &[(f64, f64)], colour: &'static str, width: f64, is_dashed: bool) {
        let points: Vec<String> = points.iter().map(|(x, y)| format!("{} {}", tenths(*x), tenths(*y))).collect();
        self.shapes.push(Shape::Line { d: format!("M{}", points.join("L")), colour, width, is_dashed });
    }

    fn bar(&mut self, lane: usize, (top, bottom): (f64, f64), fill: &'static str) {
        let rect = Rect { x: self.x(lane) - 4.0, y: top, w: 8.0, h: bottom - top };
        self.shapes.push(Shape::Box { rect, radius: 0.0, fill, stroke: "" });
    }

    fn cross(&mut self, x: f64, y: f64, size: f64) {
        self.line(&[(x - size, y - size), (x + size, y + size)], "--down", 2.2, false);
        self.line(&[(x - size, y + size), (x + size, y - size)], "--down", 2.2, false);
    }

    fn text(&mut self, lines: &[String], centre: Point, style: TextStyle) {
        let first = centre.y - LINE_HEIGHT * (lines.len() as f64 - 1.0) / 2.0 + 0.35 * style.size;
        for (number, line) in lines.iter().enumerate() {
            let at = Point::new(centre.x, first + number as f64 * LINE_HEIGHT);
            self.shapes.push(Shape::Text { at, style, text: line.clone() });
        }
    }

    /// Draws a row's label as near to `centre` as the edges allow: in a frame, or on a patch that hides the lines behind it.
    fn label(&mut self, index: usize, centre: Point, is_framed: bool) {
        let (lines, colour) = (self.labels[index].clone(), self.figure.rows[index].colour);
        let (style, padding) = (label_style(colour), if is_framed { FRAME_PADDING } else { (0.0, 0.0) });
        let (w, h) = (extent(&lines, style) + padding.0, LINE_HEIGHT * lines.len() as f64 + padding.1);
        let x = centre.x.min(self.spans[index].1 - w / 2.0).max(self.spans[index].0 + MARGIN + w / 2.0);
        let (radius, stroke) = if is_framed { (6.0, colour) } else { (0.0, "") };
        self.shapes.push(Shape::Box {
            rect: Rect::centred(x, centre.y - h / 2.0, w, h),
            radius,
            fill: "--surface",
            stroke,
        });
        self.text(&lines, Point::new(x, centre.y), style);
    }

    fn headings(&mut self) {
        for (lane, (lines, style)) in self.headings.clone().into_iter().enumerate() {
            let w = (extent(&lines, style) + 16.0).max(56.0).min(self.pitch - 3.0);
            let rect = Rect::centred(self.x(lane), 2.0, w, self.header - 2.0);
            self.shapes.push(Shape::Box { rect, radius: 7.0, fill: "--sunken", stroke: "" });
            self.text(&lines, rect.centre(), style);
        }
    }

    /// Draws each lane's line in stretches of one state. Below the shown rows, it keeps its last state.
    fn lifelines(&mut self, shown: usize) {
        for lane in 0..self.figure.lanes.len() {
            let mut changes = vec![(self.header, LaneState::Up)];
            for (index, row) in self.figure.rows[..shown].iter().enumerate() {
                let [before, after] = row.states[lane];
                for (y, state) in
                    [(if index == 0 { self.header } else { self.rows[index].0 }, before), (self.y(index), after)]
                {
                    changes.extend(changes.last().is_some_and(|(_, last)| *last != state).then_some((y, state)));
                }
            }
            let ends: Vec<f64> = changes.iter().skip(1).map(|(y, _)| *y).chain([self.bottom()]).collect();
            for ((top, state), bottom) in changes.into_iter().zip(ends).filter(|((top, _), bottom)| bottom > top) {
                let points = [(self.x(lane), top), (self.x(lane), bottom)];
                match state {
                    LaneState::Up => self.line(&points, "--wire", 2.0, false),
                    LaneState::Down => self.line(&points, "--down-line", 1.2, true),
                    LaneState::Frozen => self.bar(lane, (top, bottom), "--edge"),
                }
            }
        }
    }

    fn timer(&mut self, index: usize) {
        if let Mark::Note { lane, timer: Some(first) } = self.figure.rows[index].mark {
            // It begins at the arrow of its lane that is just above it.
            let is_start = |row: &usize| {
                matches!(self.figure.rows[*row].mark,
                    Mark::Arrow { from, to, arrives_after: None } | Mark::Lost { from, to } if from == lane || to == lane)
            };
            let top = first.checked_sub(1).filter(is_start).map_or(self.rows[first].0, |start| self.y(start));
            self.bar(lane, (top, self.y(index)), "--warn-line");
        }
    }

    fn head(&mut self, x: f64, y: f64, direction: f64, colour: &'static str) {
        let back = x - 7.0 * direction;
        self.line(&[(back, y - 4.5), (x, y), (back, y + 4.5)], colour, 1.8, false);
    }

    /// Draws an arrow that arrives after later rows: it runs down beside its receiver's line until then.
    fn late_arrival(&mut self, index: usize, shown: usize) {
        let Row { mark: Mark::Arrow { from, to, arrives_after: Some(last) }, colour, .. } = self.figure.rows[index]
        else {
            return;
        };
        let direction = if to > from { 1.0 } else { -1.0 };
        let (top, height) = self.rows[last.min(shown - 1)];
        let (y, end, tip) = (self.y(index), top + height + 1.0, self.x(to) - 2.0 * direction);
        let turn = self.x(to) - BEND * direction;
        let points = [(self.x(from) + GAP * direction, y), (turn, y), (turn, end), (tip, end)];
        self.line(&points[..if last < shown { 4 } else { 3 }], colour, 1.8, false);
        if last < shown {
            self.head(tip, end, direction, colour);
        }
    }

    fn row(&mut self, index: usize) {
        let (row, y) = (&self.figure.rows[index], self.y(index));
        let middle = f64::midpoint(self.gutter, self.width - MARGIN);
        match row.mark {
            Mark::Arrow { from, to, .. } | Mark::Lost { from, to } | Mark::InFlight { from, to } => {
                self.arrow(index, from, to);
            }
            Mark::Note { lane, .. } => {
                self.label(index, Point::new(self.x(lane), y), true);
                let height = LINE_HEIGHT * self.labels[index].len() as f64 + FRAME_PADDING.1;
                let rect = Rect::centred(self.x(lane), y - height / 2.0 - 4.0, 7.0, 7.0);
                self.shapes.push(Shape::Box { rect, radius: 3.5, fill: row.colour, stroke: "" });
            }
            Mark::Crash { lane } => {
                let offset = extent(&self.labels[index], label_style(row.colour)) / 2.0 + 10.0;
                let fits_right = self.x(lane) + 2.0 * offset - 10.0 <= self.width - MARGIN;
                self.label(index, Point::new(self.x(lane) + if fits_right { offset } else { -offset }, y), false);
                self.cross(self.x(lane), y, 5.5);
            }
            Mark::Across => {
                self.line(&[(self.gutter, y), (self.width - MARGIN, y)], row.colour, 1.2, true);
                self.label(index, Point::new(middle, y), true);
            }
            Mark::Caption => {
                let (top, height) = self.rows[index];
                let rect = Rect { x: self.gutter, y: top + 5.0, w: self.width - MARGIN - self.gutter, h: height - 6.0 };
                self.shapes.push(Shape::Box { rect, radius: 6.0, fill: "--sunken", stroke: "" });
                let style = TextStyle::plain(LABEL_SIZE + 0.5, "--ink").centred();
                return self.text(&self.labels[index].clone(), Point::new(middle, y), style);
            }
        }
        let number = self.figure.rows[..=index].iter().filter(|row| row.mark != Mark::Caption).count();
        let baseline = y + 0.35 * SMALL_SIZE;
        let numbers = [
            (MARGIN, TextStyle::bold(SMALL_SIZE, "--ink"), number.to_string()),
            (MARGIN + NUMBER_WIDTH, TextStyle::plain(SMALL_SIZE, "--muted"), row.time.clone()),
        ];
        for (x, style, text) in numbers.into_iter().filter(|(.., text)| !text.is_empty()) {
            self.shapes.push(Shape::Text { at: Point::new(x, baseline), style, text });
        }
    }

    fn arrow(&mut self, index: usize, from: usize, to: usize) {
        let (Row { mark, colour, .. }, y) = (&self.figure.rows[index], self.y(index));
        let direction = if to > from { 1.0 } else { -1.0 };
        let (start, tip) = (self.x(from) + GAP * direction, self.x(to) - GAP * direction);
        let above = y - 5.0 - LINE_HEIGHT * self.labels[index].len() as f64 / 2.0;
        self.label(index, Point::new(f64::midpoint(start, tip), above), false);
        match mark {
            Mark::Lost { .. } => {
                let end = tip - 12.0 * direction;
                self.line(&[(start, y), (end, y)], colour, 1.8, true);
                self.cross(end, y, 4.5);
            }
            Mark::InFlight { .. } => {
                // Halfway to a lane that isn't the next one, the head could seem to have reached another.
                let end = tip - direction * ((tip - start).abs() / 2.0).min(self.pitch / 2.0);
                self.line(&[(start, y), (end, y)], colour, 1.8, true);
                self.head(end, y, direction, colour);
            }
            Mark::Arrow { arrives_after: None, .. } => {
                self.line(&[(start, y), (tip, y)], colour, 1.8, false);
                self.head(tip, y, direction, colour);
            }
            _ => {}
        }
    }
}
