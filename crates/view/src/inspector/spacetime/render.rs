//! Draws the diagram from back to front: outages, the time scale, messages, machines, key events and the playhead.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{Event, SimTime};
use ha_lab_systems::measure::State;
use ha_lab_systems::sort;
use ha_lab_text::inspector::spacetime::{folded, message_name, turn_briefly};
use ha_lab_text::{Lang, Names, clock, duration, state};

use super::key_events::{EventKind, Location};
use super::labels::Labels;
use super::message_log::{Category, Delivery, Message};
use super::painter::{Painter, Stroke};
use super::rows::FORGOTTEN;
use super::{LaneState, Spacetime, Spacing, tick_name, ticks};
use crate::drawing::geometry::{Point, Rect};
use crate::export::figure::{TextStyle, width};
use crate::stage::card::text::Tone;
use crate::stage::marks::{Mark, Shape, Tint, mark};
use crate::timeline::scale::Scale;

/// The inputs for drawing one frame.
#[derive(Clone, Copy)]
pub struct Renderer<'a> {
    /// The diagram.
    pub it: &'a Spacetime,
    /// The run.
    pub player: &'a Player,
    /// The machine names.
    pub names: &'a Names,
    /// The language of the labels.
    pub lang: Lang,
    /// The number of the selected event.
    pub chosen: Option<u64>,
    /// The numbers of the events that caused it.
    pub lit: &'a [u64],
}

/// Message counts for the visible range.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RenderStats {
    /// The messages shown.
    pub shown: u32,
    /// The messages folded away, by category.
    pub folded: [u32; Category::ALL.len()],
}

/// A message and its line on screen.
struct Line<'a> {
    message: &'a Message,
    start: Point,
    end: Point,
    is_match: bool,
}

/// Above this many visible lines, lines are thinner and have no marks.
const MAX_MARKED_LINES: usize = 260;
/// Above this many visible lines, lines have no labels.
const MAX_LABELED_LINES: usize = 70;
/// Above this many visible key events, key events have no labels.
const MAX_LABELED_EVENTS: usize = 240;
/// Similar lines within this many pixels of each other are drawn once, because drawing dominates the frame time.
const MERGE_DISTANCE: f64 = 2.0;

/// The width of an arrowhead's strokes.
pub(super) const HEAD_WIDTH: f64 = 1.3;

/// Returns the two strokes of an arrowhead. Its tip stays clear of the receiver's bar.
fn arrowhead(start: Point, end: Point) -> [(Point, Point); 2] {
    let length = start.distance(end).max(1.0);
    let (x, y) = ((end.x - start.x) / length, (end.y - start.y) / length);
    let point = |back: f64, aside: f64| Point::new(end.x - back * x - aside * y, end.y - back * y + aside * x);
    [-3.5, 3.5].map(|aside| (point(11.0, aside), point(4.0, 0.0)))
}

/// Returns the color of a machine's bar.
pub fn colour(tone: Tone) -> &'static str {
    match tone {
        Tone::Master => "--accent",
        Tone::Standby => "--up",
        Tone::Busy => "--vote",
        Tone::Suspects | Tone::Warn => "--warn-line",
        Tone::Down => "--down-line",
        Tone::Frozen => "--cold",
        Tone::Spare => "--wire",
    }
}

impl<'a> Renderer<'a> {
    /// Draws the diagram.
    pub fn draw(&self, painter: &mut impl Painter) -> RenderStats {
        let mut stats = RenderStats::default();
        let mut labels = Labels::new(self.names, self.lang, self.it.lanes.width, self.it.axis.height);
        self.outages(painter, &mut labels);
        self.scale(painter);
        let lines = self.lines(&mut stats);
        self.messages(&lines, painter);
        self.machines(painter);
        self.key_events(painter, &mut labels);
        self.marks(&lines, &mut labels, painter);
        labels.write(painter);
        self.gaps(painter);
        self.playhead(painter);
        self.causes(painter);
        stats
    }

    // ---- background -------------------------------------------------------------------------------

    /// Shades the periods in which the service was down or degraded.
    fn outages(&self, painter: &mut impl Painter, labels: &mut Labels) {
        let (diagram, explored) = (self.it, self.player.explored());
        let stretches = self.player.explored_metrics_recorder().timeline_with_splits();
        let segments = match diagram.axis.spacing {
            Spacing::Time => {
                let end_us = (diagram.axis.per_px * diagram.axis.height) as u64;
                Scale { end_us: end_us.max(1) }.pieces(&stretches, explored, diagram.axis.height)
            }
            Spacing::Order => Scale { end_us: explored.us().max(1) }.pieces(&stretches, explored, 100_000.0),
        };
        let lanes = &diagram.lanes;
        for (index, segment) in segments.iter().enumerate() {
            let (top, bottom) =
                (diagram.y_at(segment.from).max(0.0), diagram.y_at(segment.until).min(diagram.axis.height));
            if bottom <= top {
                continue;
            }
            let strip = Rect { x: lanes.gutter - 7.0, y: top, w: 4.0, h: bottom - top };
            let (soft, strong) = match segment.state {
                State::Up => ("", "--up"),
                State::Down | State::SplitBrain => ("--down-soft", "--down-line"),
                State::PartlyDown | State::ReadsOnly | State::WritesOnly => ("--warn-soft", "--warn-line"),
            };
            painter.fill(strip, strong, if segment.state == State::Up { 0.45 } else { 1.0 });
            if soft.is_empty() {
                continue;
            }
            let wide = Rect { x: lanes.gutter - 7.0, w: lanes.width - lanes.gutter + 7.0, ..strip };
            painter.fill(wide, soft, 0.55 * segment.share.max(0.3));
            let length = duration(self.lang, segment.until.since(segment.from));
            // Reads can recover before writes. Add that tail, or the outage would look shorter than in the metrics
            // panel.
            let tail =
                segments.get(index + 1).filter(|next| segment.state == State::Down && next.state == State::ReadsOnly);
            let tail = tail.map(|tail| format!(" + {}", duration(self.lang, tail.until.since(tail.from))));
            let text = format!("{} · {length}{}", state(self.lang, segment.state), tail.unwrap_or_default());
            let style = TextStyle::bold(11.0, if strong == "--down-line" { "--down" } else { "--warn" }).to_the_left();
            if bottom - top > 15.0 {
                labels.put(Point::new(lanes.width - 8.0, top + 12.0), style, &text, 180.0);
            }
        }
    }

    /// Draws the time labels and grid lines.
    fn scale(&self, painter: &mut impl Painter) {
        let (diagram, lanes) = (self.it, &self.it.lanes);
        let style = TextStyle::plain(if lanes.gutter < 75.0 { 10.0 } else { 11.0 }, "--muted").to_the_left();
        let right = lanes.gutter - 11.0;
        let line = |y: f64| (Point::new(lanes.gutter, y), Point::new(lanes.width, y));
        if diagram.axis.spacing == Spacing::Time {
            let (ticks, distance) = ticks(&diagram.axis, 44.0);
            let lines: Vec<_> = ticks.iter().map(|at| line(diagram.axis.y(at.us() as f64))).collect();
            painter.lines(&lines, Stroke::new("--line", 1.0));
            let head = diagram.axis.y(diagram.head(self.player));
            for at in ticks {
                let y = diagram.axis.y(at.us() as f64);
                // The playhead has its own label.
                if (y - head).abs() < 18.0 {
                    continue;
                }
                painter.text(Point::new(right, y.max(6.0) + 4.0), style, &tick_name(at, distance));
            }
            return;
        }
        // Skip a row's label if it repeats the previous one or is too close to it.
        let mut free_from = f64::NEG_INFINITY;
        let mut last = String::new();
        let mut folds = Vec::new();
        for (index, row) in diagram.rows.between(diagram.axis.top, diagram.axis.bottom()) {
            let y = diagram.axis.y(index as f64);
            if row.folded > 0 && diagram.axis.per_px < 0.2 {
                folds.push(line(y));
            }
            if y < free_from || y < 2.0 {
                continue;
            }
            let name = match row.folded {
                0 => tick_name(row.at, 1_000),
                FORGOTTEN => "…".to_owned(),
                count => format!("⋯ {count}"),
            };
            if name != last {
                free_from = y + 13.0;
                painter.text(Point::new(right, y + 4.0), style, &name);
                last = name;
            }
        }
        painter.lines(&folds, Stroke::new("--line", 1.0).dashed());
    }

    /// Hatches the periods whose messages aren't in memory.
    fn gaps(&self, painter: &mut impl Painter) {
        let (diagram, explored) = (self.it, self.player.explored());
        if diagram.axis.spacing == Spacing::Order {
            return;
        }
        let (first, last) = diagram.message_log.span();
        let x = diagram.lanes.gutter;
        for (from, until) in [(SimTime::ZERO, first), (last, explored)] {
            let (top, bottom) = (diagram.y_at(from).max(0.0), diagram.y_at(until).min(diagram.axis.height));
            if from >= until || bottom - top < 1.0 {
                continue;
            }
            let steps = ((bottom - top) / 9.0) as usize;
            let hatch_line = |step: usize| {
                let y = top + 9.0 * step as f64;
                (Point::new(x, y), Point::new(diagram.lanes.width, y))
            };
            painter.lines(&(0..=steps).map(hatch_line).collect::<Vec<_>>(), Stroke::new("--line", 1.0).pale(0.8));
            if bottom - top > 20.0 {
                let text = self.lang.spacetime().forgotten;
                let style = TextStyle::plain(12.0, "--ink");
                let middle = f64::midpoint(top, bottom);
                let back = Rect { x: x + 8.0, y: middle - 11.0, w: width(text, style) + 12.0, h: 20.0 };
                painter.fill(back, "--surface", 0.95);
                painter.text(Point::new(x + 14.0, middle + 3.5), style, text);
            }
        }
    }

    // ---- messages ---------------------------------------------------------------------------------

    /// Returns the visible lines, merging those that would be drawn on top of each other.
    fn lines(&self, stats: &mut RenderStats) -> Vec<Line<'a>> {
        let diagram = self.it;
        let height = diagram.axis.height;
        let count = diagram.lanes.machines.len();
        let mut last = vec![(f64::NAN, f64::NAN); count * count * Tint::ALL.len()];
        let mut lines = Vec::new();
        let (from, until) = diagram.in_sight();
        let is_searching = !diagram.query.is_empty();
        for message in diagram.message_log.messages() {
            let ends = if matches!(message.fate, Delivery::Held) { SimTime::NEVER } else { message.end };
            if ends < from {
                continue;
            }
            if message.left > until && message.sent.is_none_or(|(at, _)| at > until) {
                // Messages are sorted by their first send time. Only a retransmission leaves later.
                if message.sent.is_some_and(|(at, _)| at > until) {
                    break;
                }
                continue;
            }
            let is_match = is_searching && diagram.query.finds(message);
            if !is_match && !diagram.shows(message) {
                stats.folded[message.family as usize] += 1;
                continue;
            }
            let Some((start, end)) = diagram.line(self.player, message) else { continue };
            if end.y < 0.0 || start.y > height {
                continue;
            }
            stats.shown += 1;
            let tint = mark(message.brief.kind).tint as usize;
            let slot = (message.from.index() * count + message.to.index()) * Tint::ALL.len() + tint;
            if !is_match && let Some(before) = last.get_mut(slot) {
                if (start.y - before.0).abs() < MERGE_DISTANCE && (end.y - before.1).abs() < MERGE_DISTANCE {
                    continue;
                }
                *before = (start.y, end.y);
            }
            lines.push(Line { message, start, end, is_match });
        }
        lines
    }

    fn messages(&self, lines: &[Line<'a>], painter: &mut impl Painter) {
        let is_searching = !self.it.query.is_empty();
        let width = if lines.len() > MAX_MARKED_LINES { 1.0 } else { 1.4 };
        let strength = if lines.len() > 4 * MAX_MARKED_LINES { 0.6 } else { 0.9 };
        let mut plain: [Vec<(Point, Point)>; Tint::ALL.len()] = Default::default();
        let mut found: [Vec<(Point, Point)>; Tint::ALL.len()] = Default::default();
        let (mut lost, mut held) = (Vec::new(), Vec::new());
        for line in lines {
            let Line { message, start, end, .. } = line;
            let tint = mark(message.brief.kind).tint as usize;
            match message.fate {
                _ if line.is_match => found[tint].push((*start, *end)),
                Delivery::Lost(_) => lost.push((*start, *end)),
                Delivery::Held => held.push((*start, *end)),
                _ => plain[tint].push((*start, *end)),
            }
            // Show the time that a retransmitted message waited at its sender.
            if let Some((at, order)) = message.sent.filter(|(at, _)| *at != message.left) {
                let x = start.x + (end.x - start.x).signum() * 8.0;
                held.push((Point::new(x, self.it.y(at, order)), Point::new(x, start.y)));
            }
        }
        let fade = if is_searching { 0.16 } else { 1.0 };
        for (tint, lines) in Tint::ALL.into_iter().zip(&plain) {
            painter.lines(lines, Stroke::new(tint.property(), width).pale(strength * fade));
        }
        if lines.len() <= MAX_MARKED_LINES {
            for tint in Tint::ALL {
                let is_wanted = |line: &&Line| {
                    line.message.fate == Delivery::Arrived
                        && mark(line.message.brief.kind).tint == tint
                        && (line.is_match || !is_searching)
                };
                let heads: Vec<_> =
                    lines.iter().filter(is_wanted).flat_map(|line| arrowhead(line.start, line.end)).collect();
                painter.lines(&heads, Stroke::new(tint.property(), HEAD_WIDTH));
            }
        }
        painter.lines(&held, Stroke::new("--warn-line", 1.4).dashed().pale(fade));
        painter.lines(&lost, Stroke::new("--down-line", 1.2).dashed().pale(strength * fade));
        for (tint, lines) in Tint::ALL.into_iter().zip(&found) {
            painter.lines(lines, Stroke::new(tint.property(), 2.4));
        }
    }

    /// Draws the messages' marks and labels, if there are few enough.
    fn marks(&self, lines: &[Line<'a>], labels: &mut Labels, painter: &mut impl Painter) {
        let is_searching = !self.it.query.is_empty();
        let all = lines.iter().filter(|line| !is_searching || line.is_match);
        let sparse = all.clone().take(MAX_MARKED_LINES + 1).count() <= MAX_MARKED_LINES;
        let few = all.clone().take(MAX_LABELED_LINES + 1).count() <= MAX_LABELED_LINES;
        let now = self.player.now();
        for Line { message, start, end, .. } in all {
            let is_lost = matches!(message.fate, Delivery::Lost(_));
            if is_lost && (sparse || lines.len() < 4 * MAX_MARKED_LINES) {
                painter.cross(*end, 3.5);
            }
            if !sparse {
                continue;
            }
            let Mark { shape, tint, size } = mark(message.brief.kind);
            let is_flying = !is_lost && message.left <= now && message.end > now && message.fate != Delivery::Held;
            // A message in flight is marked at its current position. The others are marked past the middle, clear of
            // their replies.
            let share = if is_flying { crate::stage::marks::progress(now, message.left, message.end) } else { 0.6 };
            let at = Point::new(start.x + (end.x - start.x) * share, start.y + (end.y - start.y) * share);
            if !is_lost && message.sent.is_some() {
                painter.mark(at, Mark { shape, tint, size: (size * 0.75).max(2.2) });
            }
            if few {
                let max_width = (self.it.lanes.pitch - 26.0).min((end.x - start.x).abs() - 24.0);
                let name = message_name(self.lang, &message.brief);
                labels.put(
                    Point::new(at.x + 8.0, at.y - 3.0),
                    TextStyle::plain(10.5, "--muted"),
                    name,
                    max_width.max(0.0),
                );
            }
        }
    }

    // ---- machines and key events ------------------------------------------------------------------

    /// Draws each machine's states as a bar: wide for a master, and a thin dashed line while it is down.
    fn machines(&self, painter: &mut impl Painter) {
        let (diagram, explored) = (self.it, self.player.explored());
        let bottom = diagram.y_at(explored).min(diagram.axis.height);
        for machine in &diagram.lanes.machines {
            let x = diagram.lanes.x(*machine);
            let spans = diagram.spells.of(*machine);
            let tops = spans.iter().map(|span| diagram.y(span.from, span.order));
            let ends = tops.clone().skip(1).chain([bottom]);
            for ((span, top), end) in spans.iter().zip(tops).zip(ends) {
                let (top, end) = (top.max(0.0), end.min(bottom));
                if end <= top || end < 0.0 {
                    continue;
                }
                let (state, tone) = (span.being, colour(span.being.tone()));
                if state == LaneState::Down {
                    painter.lines(&[(Point::new(x, top), Point::new(x, end))], Stroke::new(tone, 1.6).dashed());
                    continue;
                }
                let bar = Rect { x: x - state.width() / 2.0, y: top, w: state.width(), h: end - top };
                painter.fill(bar, tone, 1.0);
                if state == LaneState::Frozen {
                    // A frozen machine has a hollow bar.
                    painter.fill(Rect { x: bar.x + 1.5, w: bar.w - 3.0, ..bar }, "--surface", 1.0);
                }
            }
        }
    }

    /// Draws the key events. The most important ones get their labels first.
    fn key_events(&self, painter: &mut impl Painter, labels: &mut Labels) {
        let diagram = self.it;
        let (from, until) = diagram.in_sight();
        let mut key_events: Vec<(EventKind, &RecordedEvent)> = Vec::new();
        for events in [self.player.key_events(), self.player.key_events_ahead()] {
            let first = events.partition_point(|record| record.at < from);
            let in_sight = events[first..].iter().take_while(|record| record.at <= until);
            key_events.extend(in_sight.filter_map(|record| Some((EventKind::of(record.at, &record.event)?, record))));
        }
        let is_searching = !diagram.query.is_empty();
        let mut last: Vec<(EventKind, Location, f64)> = Vec::new();
        for (event_kind, record) in &key_events {
            let (location, y) = (Location::of(&record.event), diagram.y(record.at, record.order));
            let is_same = |(other, at, before): &(EventKind, Location, f64)| {
                (other, at) == (event_kind, &location) && (y - before).abs() < 2.0
            };
            if last.iter().rev().take(12).any(is_same) {
                continue;
            }
            last.push((*event_kind, location, y));
            if is_searching && *event_kind == EventKind::Other && !diagram.query.finds_turn(record) {
                continue;
            }
            let x = match location {
                Location::Lane(machine) => diagram.lanes.x(machine),
                Location::Between(a, b) => {
                    let (a, b) = (diagram.lanes.x(a), diagram.lanes.x(b));
                    painter.lines(&[(Point::new(a, y), Point::new(b, y))], Stroke::new("--down-line", 1.4).dashed());
                    f64::midpoint(a, b)
                }
                Location::All => {
                    let (left, right) = (diagram.lanes.gutter, diagram.lanes.right());
                    painter.lines(
                        &[(Point::new(left, y), Point::new(right, y))],
                        Stroke::new("--down-line", 1.4).dashed(),
                    );
                    left + 6.0
                }
            };
            match event_kind.mark() {
                Some(mark) => painter.mark(Point::new(x, y), mark),
                None => painter.cross(Point::new(x, y), 5.0),
            }
        }
        if key_events.len() > MAX_LABELED_EVENTS {
            return;
        }
        sort::by_key(&mut key_events, |(event_kind, _)| match event_kind {
            EventKind::Promotion => 0,
            EventKind::Fault => 1,
            EventKind::StepDown => 2,
            EventKind::Repair | EventKind::Order | EventKind::Fencing => 3,
            EventKind::Election => 4,
            EventKind::Other => 5,
        });
        for (event_kind, record) in key_events {
            let Some(text) = turn_briefly(self.lang, &record.event, self.names) else { continue };
            let x = match Location::of(&record.event) {
                Location::Lane(machine) => diagram.lanes.x(machine),
                Location::Between(a, b) => f64::midpoint(diagram.lanes.x(a), diagram.lanes.x(b)),
                Location::All => diagram.lanes.gutter + 6.0,
            };
            let style = match event_kind {
                EventKind::Promotion => TextStyle::bold(11.5, "--accent"),
                EventKind::Fault => TextStyle::bold(11.5, "--down"),
                _ => TextStyle::plain(11.0, "--ink"),
            };
            // The playhead is on the selected event, and would strike through its label.
            let lift = if self.chosen == Some(record.order) { 9.0 } else { 0.0 };
            let at = Point::new(x + 10.0, diagram.y(record.at, record.order) + 4.0 - lift);
            labels.put(at, style, &text, (2.0 * diagram.lanes.pitch - 22.0).clamp(40.0, 230.0));
        }
    }

    // ---- foreground -------------------------------------------------------------------------------

    /// Draws the playhead, and fades the events after it, which an action can still change.
    fn playhead(&self, painter: &mut impl Painter) {
        let (diagram, lanes) = (self.it, &self.it.lanes);
        let y = diagram.axis.y(diagram.head(self.player));
        let end = diagram.y_at(self.player.explored()).min(diagram.axis.height);
        if end > y.max(0.0) + 1.0 {
            let top = y.max(0.0);
            let rest = Rect { x: lanes.gutter - 8.0, y: top, w: lanes.width - lanes.gutter + 8.0, h: end - top };
            painter.fill(rest, "--surface", 0.6);
        }
        if !(-1.0..=diagram.axis.height + 1.0).contains(&y) {
            return;
        }
        painter.lines(&[(Point::new(0.0, y), Point::new(lanes.width, y))], Stroke::new("--accent", 1.6));
        let name = clock(self.player.now().us());
        let size = if lanes.gutter < 75.0 { 10.0 } else { 11.0 };
        let top = if y > diagram.axis.height - 18.0 { y - 17.0 } else { y };
        painter.fill(Rect { x: 0.0, y: top, w: lanes.gutter - 8.0, h: 17.0 }, "--accent", 1.0);
        let style = TextStyle::bold(size, "--on-accent").to_the_left();
        painter.text(Point::new(lanes.gutter - 11.0, top + 12.5), style, &name);
    }

    /// Returns an event's position.
    fn position(&self, order: u64) -> Option<Point> {
        let diagram = self.it;
        let record = diagram.message_log.event(self.player, order)?;
        let y = diagram.y(record.at, order);
        let x = match (&record.event, Location::of(&record.event)) {
            (Event::Lost { .. }, _) => {
                let message = diagram.message_log.about(self.player, order)?;
                return diagram.line(self.player, message).map(|(_, end)| end);
            }
            (_, Location::Lane(machine)) => diagram.lanes.x(machine),
            (_, Location::Between(a, b)) => f64::midpoint(diagram.lanes.x(a), diagram.lanes.x(b)),
            (_, Location::All) => diagram.lanes.gutter + 6.0,
        };
        Some(Point::new(x, y))
    }

    /// Highlights the selected event, its chain of causes, and the search results.
    fn causes(&self, painter: &mut impl Painter) {
        let diagram = self.it;
        let ring = |size| Mark { shape: Shape::Ring, tint: Tint::Accent, size };
        let mut chain = Vec::new();
        let mut positions: Vec<(u64, Point)> =
            self.lit.iter().filter_map(|order| Some((*order, self.position(*order)?))).collect();
        sort::by_key(&mut positions, |(order, _)| *order);
        positions.dedup_by_key(|(order, _)| *order);
        chain.extend(positions.windows(2).map(|two| (two[0].1, two[1].1)));
        let chosen = self.chosen.and_then(|order| diagram.message_log.about(self.player, order));
        chain.extend(
            chosen.filter(|message| message.sent.is_some()).and_then(|message| diagram.line(self.player, message)),
        );
        painter.lines(&chain, Stroke::new("--accent", 3.0).pale(0.85));
        for (_, position) in &positions {
            painter.mark(*position, ring(5.0));
        }
        if let Some(position) = self.chosen.and_then(|order| self.position(order)) {
            painter.mark(position, ring(8.5));
        }
        let found = diagram.finds.iter().filter(|_| diagram.finds.len() <= MAX_MARKED_LINES);
        for position in found
            .filter_map(|order| self.position(*order))
            .filter(|position| (0.0..=diagram.axis.height).contains(&position.y))
        {
            painter.mark(position, ring(5.5));
        }
    }

    /// Returns the text that says how many events a row folds away.
    pub fn fold(&self, from: u64, to: u64) -> String {
        let rows = self.it.rows.between(0.0, self.it.rows.len() as f64);
        let count =
            rows.map(|(_, row)| row).find(|row| (row.order, row.last) == (from, to)).map_or(0, |row| row.folded);
        folded(self.lang, count)
    }
}
