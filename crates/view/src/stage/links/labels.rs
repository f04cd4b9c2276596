//! The places of the links' labels, and the shapes of their arrowheads.

use super::roles::Flow;
use crate::drawing::geometry::{Path, Point, Rect};
use crate::export::figure::TextStyle;
use crate::stage::card::parts::widest;
use crate::stage::{Picture, View};

/// The length and half the width of an arrowhead.
const HEAD: (f64, f64) = (10.0, 5.0);
/// The places along a link that a label tries, the best first.
const SHARES: [f64; 9] = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74, 0.18, 0.82];
/// The distance between a label and its link, which leaves room for the messages.
const BESIDE: f64 = 6.0;
/// The most links of one machine that each get the same label. More share one.
const MAX_REPEATS: usize = 2;
/// The size of the heading of a zone or a side.
const AREA_HEADING: (f64, f64) = (70.0, 22.0);

/// The label of a link.
#[derive(Clone, Debug, PartialEq)]
pub struct WireLabel {
    /// Its bounds.
    pub rect: Rect,
    /// Its lines, in the scenario's words.
    pub lines: Vec<String>,
}

impl WireLabel {
    /// The font size.
    pub const SIZE: f64 = 12.0;
    /// The height of a line.
    pub(crate) const LINE: f64 = 14.0;
}

/// A label that has yet to be placed.
pub(super) struct Caption {
    /// The index of its wire in the picture.
    pub wire: usize,
    pub text: String,
    pub flow: Flow,
}

/// Returns the path data of an arrowhead at the end or the start of a path.
pub(super) fn arrowhead(path: &Path, is_at_end: bool) -> String {
    let back = (HEAD.0 / path.length().max(1.0)).min(0.5);
    let [tip, base] = if is_at_end { [1.0, 1.0 - back] } else { [0.0, back] }.map(|share| path.at(share).0);
    let scale = HEAD.1 / tip.distance(base).max(1.0);
    let (x, y) = ((tip.y - base.y) * scale, (base.x - tip.x) * scale);
    Path::through(&[tip, Point::new(base.x + x, base.y + y), Point::new(base.x - x, base.y - y)]).d + "Z"
}

/// Returns a text on one line, and broken into two and three lines of about equal length.
fn wrappings(text: &str) -> Vec<Vec<String>> {
    let is_spaced = text.contains(' ');
    let words: Vec<&str> = if is_spaced {
        text.split_inclusive(' ').collect()
    } else {
        text.split_inclusive(|_| !text.is_ascii()).collect()
    };
    let in_lines = |count: usize| {
        let most = text.len().div_ceil(count);
        let mut lines = vec![String::new()];
        for word in &words {
            let is_full = lines.len() < count
                && lines.last().is_some_and(|line| !line.is_empty() && line.len() + word.len() / 2 > most);
            lines.extend(is_full.then(String::new));
            lines.last_mut().into_iter().for_each(|line| line.push_str(word));
        }
        lines.iter().map(|line| line.trim().to_owned()).collect()
    };
    (1..=words.len().min(3)).map(in_lines).collect()
}

/// What a label has to avoid.
struct Surroundings {
    stage: Rect,
    /// The cards, the headings and the other labels.
    boxes: Vec<Rect>,
    /// Points along each wire.
    wires: Vec<Vec<Point>>,
}

impl Surroundings {
    fn of(view: View, picture: &Picture) -> Self {
        let stage = view.stage;
        let mut boxes: Vec<Rect> =
            picture.cards.iter().flat_map(|card| [Some(card.rect), card.tag_rect()]).flatten().collect();
        boxes.extend(stage.hubs.iter().map(|hub| hub.rect).chain(stage.manager.iter().map(|frame| frame.rect)));
        boxes.extend(stage.areas.iter().map(|area| Rect { w: AREA_HEADING.0, h: AREA_HEADING.1, ..area.rect }));
        if let Some(service) = &stage.service {
            boxes.extend(
                service.columns.iter().map(|column| column.heading).chain(service.zones.iter().map(|zone| zone.label)),
            );
        }
        let points = |path: &Path| {
            let steps = (path.length() / 6.0) as u32 + 1;
            (0..=steps).map(|step| path.at(f64::from(step) / f64::from(steps)).0).collect()
        };
        let paths = picture.wires.iter().map(|wire| &stage.links[wire.link].path);
        let wires = paths.chain(stage.network.iter().flat_map(|network| &network.lines)).map(points).collect();
        Self { stage: Rect { x: 0.0, y: 0.0, w: stage.width, h: stage.height }, boxes, wires }
    }

    /// Returns how badly a place suits the label of a wire, or `None` if it isn't free.
    fn cost(&self, rect: Rect, own: usize) -> Option<f64> {
        let is_inside = rect.x >= 0.0 && rect.y >= 0.0 && rect.right() <= self.stage.w && rect.bottom() <= self.stage.h;
        let near = Rect { x: rect.x - BESIDE, y: rect.y - BESIDE, w: rect.w + 2.0 * BESIDE, h: rect.h + 2.0 * BESIDE };
        let touches = |points: &[Point], rect: Rect| points.iter().any(|point| rect.contains(*point));
        let of_wire = |(index, points): (usize, &Vec<Point>)| match (index == own, touches(points, rect)) {
            (true, true) => 12.0,
            (false, true) => 30.0,
            // It could be taken for the other wire's.
            (false, false) if touches(points, near) => 5.0,
            _ => 0.0,
        };
        (is_inside && !self.boxes.iter().any(|other| other.overlaps(rect)))
            .then(|| self.wires.iter().enumerate().map(of_wire).sum())
    }

    /// Returns the best place for a label, with its cost.
    fn best(&self, path: &Path, caption: &Caption) -> Option<(f64, WireLabel)> {
        let mut best: Option<(f64, WireLabel)> = None;
        for lines in wrappings(&caption.text) {
            let w =
                lines.iter().map(|line| widest(line, TextStyle::plain(WireLabel::SIZE, ""))).fold(0.0, f64::max) + 4.0;
            let h = lines.len() as f64 * WireLabel::LINE;
            for (rank, share) in SHARES.into_iter().enumerate() {
                let (at, along) = path.at(share);
                let distance = BESIDE + f64::midpoint(w * along.y.abs(), h * along.x.abs());
                // A curve bends away from a label, so the label also tries to stay level with its point.
                let level = Point::new((BESIDE + w / 2.0) * along.y.signum(), 0.0);
                let across = Point::new(along.y * distance, -along.x * distance);
                for (offset, side) in [(across, 1.0), (across, -1.0), (level, 1.0), (level, -1.0), (across, 0.0)] {
                    let rect = Rect::centred(at.x + side * offset.x, at.y + side * offset.y - h / 2.0, w, h);
                    let cost = self.cost(rect, caption.wire).map(|cost| cost + (rank + 3 * lines.len()) as f64 / 2.0);
                    if let Some(cost) = cost.filter(|cost| best.as_ref().is_none_or(|(least, _)| cost < least)) {
                        best = Some((cost, WireLabel { rect, lines: lines.clone() }));
                    }
                }
            }
        }
        best
    }
}

/// Places the labels. One without a free place is left out.
pub(super) fn place(view: View, picture: &mut Picture, captions: &[Caption]) {
    if captions.is_empty() {
        return;
    }
    let (mut around, mut done) = (Surroundings::of(view, picture), Vec::new());
    let path = |picture: &Picture, caption: &Caption| &view.stage.links[picture.wires[caption.wire].link].path;
    for caption in captions {
        if done.contains(&caption.wire) {
            continue;
        }
        let part = |machine| std::mem::discriminant(&view.player.run().layout().part(machine));
        let is_alike = |other: &&Caption| {
            other.text == caption.text
                && [other.flow.from, other.flow.to].map(part) == [caption.flow.from, caption.flow.to].map(part)
        };
        let mut group: Vec<&Caption> = captions.iter().filter(is_alike).collect();
        let is_fan = group.iter().all(|it| it.flow.from == caption.flow.from)
            || group.iter().all(|it| it.flow.to == caption.flow.to);
        if group.len() <= MAX_REPEATS && is_fan {
            group = vec![caption];
        }
        done.extend(group.iter().map(|caption| caption.wire));
        let places =
            group.iter().filter_map(|caption| Some((around.best(path(picture, caption), caption)?, caption.wire)));
        if let Some(((_, label), wire)) = places.min_by(|((a, _), _), ((b, _), _)| a.total_cmp(b)) {
            around.boxes.push(label.rect);
            picture.wires[wire].label = Some(label);
        }
    }
}
