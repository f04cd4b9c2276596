//! The picture, layer by layer: outages and moments behind, then messages, machines, turns of the story, the playhead.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{Event, SimTime};
use ha_lab_systems::measure::State;
use ha_lab_systems::sort;
use ha_lab_text::spacetime::{folded, turn_briefly};
use ha_lab_text::{Lang, Names, clock, duration, kind, state};

use super::key_events::{EventKind, Location};
use super::labels::Labels;
use super::message_log::{Category, Delivery, Message, find_event};
use super::painter::{Painter, Stroke};
use super::rows::FORGOTTEN;
use super::{LaneState, Spacetime, Spacing, tick_name, ticks};
use crate::figure::{TextStyle, width};
use crate::{Mark, Point, Rect, Scale, Shape, Tint, Tone, mark};

/// All that a picture is made of.
#[derive(Clone, Copy)]
pub struct Renderer<'a> {
    /// The diagram.
    pub it: &'a Spacetime,
    /// Whose run it shows.
    pub player: &'a Player,
    /// What its machines are called.
    pub names: &'a Names,
    /// The language of its words.
    pub lang: Lang,
    /// The chosen event, by its number.
    pub chosen: Option<u64>,
    /// Events that led to it.
    pub lit: &'a [u64],
}

/// What was drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RenderStats {
    /// Messages that are in sight.
    pub shown: u32,
    /// Those that are folded away there, by family.
    pub folded: [u32; Category::ALL.len()],
}

/// A message with its line.
struct Line<'a> {
    message: &'a Message,
    start: Point,
    end: Point,
    is_found: bool,
}

/// With more lines in sight they are thin, and have no marks.
const SPARSE: usize = 260;
/// With more they have no names.
const FEW: usize = 70;
/// Turns of the story that have names at most.
const TURNS: usize = 240;
/// Lines of one kind that are closer to each other than this are drawn as one: drawing is what a frame takes its time for.
const SAME: f64 = 2.0;

/// The colour of a machine's bar.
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
    /// Draws it.
    pub fn draw(&self, brush: &mut impl Painter) -> RenderStats {
        let mut seen = RenderStats::default();
        let mut labels = Labels::new(self.it.lanes.width, self.it.axis.height);
        self.outages(brush, &mut labels);
        self.scale(brush);
        let lines = self.lines(&mut seen);
        self.messages(&lines, brush);
        self.machines(brush);
        self.turns(brush, &mut labels);
        self.marks(&lines, &mut labels, brush);
        labels.write(brush);
        self.gaps(brush);
        self.playhead(brush);
        self.causes(brush);
        seen
    }

    // ---- behind ------------------------------------------------------------------------------------

    /// Where the service was not as it should be.
    fn outages(&self, brush: &mut impl Painter, labels: &mut Labels) {
        let (it, explored) = (self.it, self.player.explored());
        let stretches = self.player.explored_metrics_recorder().ribbon_with_splits();
        let pieces = match it.axis.spacing {
            Spacing::Time => {
                let end_us = (it.axis.per_px * it.axis.height) as u64;
                Scale { end_us: end_us.max(1) }.pieces(&stretches, explored, it.axis.height)
            }
            Spacing::Order => Scale { end_us: explored.us().max(1) }.pieces(&stretches, explored, 100_000.0),
        };
        let lanes = &it.lanes;
        for (place, piece) in pieces.iter().enumerate() {
            let (top, bottom) = (it.y_at(piece.from).max(0.0), it.y_at(piece.until).min(it.axis.height));
            if bottom <= top {
                continue;
            }
            let strip = Rect { x: lanes.gutter - 7.0, y: top, w: 4.0, h: bottom - top };
            let (soft, strong) = match piece.state {
                State::Up => ("", "--up"),
                State::Down | State::SplitBrain => ("--down-soft", "--down-line"),
                State::PartlyDown | State::ReadsOnly | State::WritesOnly => ("--warn-soft", "--warn-line"),
            };
            brush.fill(strip, strong, if piece.state == State::Up { 0.45 } else { 1.0 });
            if soft.is_empty() {
                continue;
            }
            let wide = Rect { x: lanes.gutter - 7.0, w: lanes.width - lanes.gutter + 7.0, ..strip };
            brush.fill(wide, soft, 0.55 * piece.share.max(0.3));
            let lasts = duration(self.lang, piece.until.since(piece.from));
            // An outage that ends for reads before it ends for writes: without its tail it would look shorter than in the panel.
            let tail =
                pieces.get(place + 1).filter(|next| piece.state == State::Down && next.state == State::ReadsOnly);
            let tail = tail.map(|tail| format!(" + {}", duration(self.lang, tail.until.since(tail.from))));
            let text = format!("{} · {lasts}{}", state(self.lang, piece.state), tail.unwrap_or_default());
            let word = TextStyle::bold(11.0, if strong == "--down-line" { "--down" } else { "--warn" }).to_the_left();
            if bottom - top > 15.0 {
                labels.put(Point::new(lanes.width - 8.0, top + 12.0), word, &text, 180.0);
            }
        }
    }

    /// The names of moments, and a fine line for each.
    fn scale(&self, brush: &mut impl Painter) {
        let (it, lanes) = (self.it, &self.it.lanes);
        let word = TextStyle::plain(if lanes.gutter < 75.0 { 10.0 } else { 11.0 }, "--muted").to_the_left();
        let right = lanes.gutter - 11.0;
        let line = |y: f64| (Point::new(lanes.gutter, y), Point::new(lanes.width, y));
        if it.axis.spacing == Spacing::Time {
            let (ticks, distance) = ticks(&it.axis, 44.0);
            let lines: Vec<_> = ticks.iter().map(|at| line(it.axis.y(at.us() as f64))).collect();
            brush.lines(&lines, Stroke::new("--line", 1.0));
            let head = it.axis.y(it.head(self.player));
            for at in ticks {
                let y = it.axis.y(at.us() as f64);
                // The playhead names its own moment.
                if (y - head).abs() < 18.0 {
                    continue;
                }
                brush.text(Point::new(right, y.max(6.0) + 4.0), word, &tick_name(at, distance));
            }
            return;
        }
        // A row names its moment unless the row before has the same, or stands too close.
        let mut free_from = f64::NEG_INFINITY;
        let mut last = String::new();
        let mut folds = Vec::new();
        for (index, row) in it.rows.between(it.axis.top, it.axis.bottom()) {
            let y = it.axis.y(index as f64);
            if row.folded > 0 && it.axis.per_px < 0.2 {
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
                brush.text(Point::new(right, y + 4.0), word, &name);
                last = name;
            }
        }
        brush.lines(&folds, Stroke::new("--line", 1.0).dashed());
    }

    /// Stretches of which no messages are kept.
    fn gaps(&self, brush: &mut impl Painter) {
        let (it, explored) = (self.it, self.player.explored());
        if it.axis.spacing == Spacing::Order {
            return;
        }
        let (first, last) = it.tape.span();
        let x = it.lanes.gutter;
        for (from, until) in [(SimTime::ZERO, first), (last, explored)] {
            let (top, bottom) = (it.y_at(from).max(0.0), it.y_at(until).min(it.axis.height));
            if from >= until || bottom - top < 1.0 {
                continue;
            }
            let steps = ((bottom - top) / 9.0) as usize;
            let rung = |step: usize| {
                let y = top + 9.0 * step as f64;
                (Point::new(x, y), Point::new(it.lanes.width, y))
            };
            brush.lines(&(0..=steps).map(rung).collect::<Vec<_>>(), Stroke::new("--line", 1.0).pale(0.8));
            if bottom - top > 20.0 {
                let text = self.lang.spacetime().forgotten;
                let word = TextStyle::plain(12.0, "--ink");
                let middle = f64::midpoint(top, bottom);
                let back = Rect { x: x + 8.0, y: middle - 11.0, w: width(text, word) + 12.0, h: 20.0 };
                brush.fill(back, "--surface", 0.95);
                brush.text(Point::new(x + 14.0, middle + 3.5), word, text);
            }
        }
    }

    // ---- messages ----------------------------------------------------------------------------------

    /// Those in sight; where many run side by side on one line of the screen, one stands for all of them.
    fn lines(&self, seen: &mut RenderStats) -> Vec<Line<'a>> {
        let it = self.it;
        let height = it.axis.height;
        let count = it.lanes.machines.len();
        let mut last = vec![(f64::NAN, f64::NAN); count * count * Tint::ALL.len()];
        let mut lines = Vec::new();
        let (from, until) = it.in_sight();
        let is_asked = !it.query.is_empty();
        for message in it.tape.messages() {
            let ends = if matches!(message.fate, Delivery::Held) { SimTime::NEVER } else { message.end };
            if ends < from {
                continue;
            }
            if message.left > until && message.sent.is_none_or(|(at, _)| at > until) {
                // They stand in the order in which they set out; only what was sent again is late.
                if message.sent.is_some_and(|(at, _)| at > until) {
                    break;
                }
                continue;
            }
            let is_found = is_asked && it.query.finds(message);
            if !is_found && !it.shows(message) {
                seen.folded[message.family as usize] += 1;
                continue;
            }
            let Some((start, end)) = it.line(self.player, message) else { continue };
            if end.y < 0.0 || start.y > height {
                continue;
            }
            seen.shown += 1;
            let tint = mark(message.brief.kind).tint as usize;
            let place = (message.from.index() * count + message.to.index()) * Tint::ALL.len() + tint;
            if !is_found && let Some(before) = last.get_mut(place) {
                if (start.y - before.0).abs() < SAME && (end.y - before.1).abs() < SAME {
                    continue;
                }
                *before = (start.y, end.y);
            }
            lines.push(Line { message, start, end, is_found });
        }
        lines
    }

    fn messages(&self, lines: &[Line<'a>], brush: &mut impl Painter) {
        let is_asked = !self.it.query.is_empty();
        let width = if lines.len() > SPARSE { 1.0 } else { 1.4 };
        let strength = if lines.len() > 4 * SPARSE { 0.6 } else { 0.9 };
        let mut plain: [Vec<(Point, Point)>; Tint::ALL.len()] = Default::default();
        let mut found: [Vec<(Point, Point)>; Tint::ALL.len()] = Default::default();
        let (mut lost, mut waits) = (Vec::new(), Vec::new());
        for line in lines {
            let Line { message, start, end, .. } = line;
            let tint = mark(message.brief.kind).tint as usize;
            match message.fate {
                _ if line.is_found => found[tint].push((*start, *end)),
                Delivery::Lost(_) => lost.push((*start, *end)),
                Delivery::Held => waits.push((*start, *end)),
                _ => plain[tint].push((*start, *end)),
            }
            // What a connection could not carry at once waited at its sender.
            if let Some((at, order)) = message.sent.filter(|(at, _)| *at != message.left) {
                let x = start.x + (end.x - start.x).signum() * 8.0;
                waits.push((Point::new(x, self.it.y(at, order)), Point::new(x, start.y)));
            }
        }
        let fade = if is_asked { 0.16 } else { 1.0 };
        for (tint, lines) in Tint::ALL.into_iter().zip(&plain) {
            brush.lines(lines, Stroke::new(tint.property(), width).pale(strength * fade));
        }
        brush.lines(&waits, Stroke::new("--warn-line", 1.4).dashed().pale(fade));
        brush.lines(&lost, Stroke::new("--down-line", 1.2).dashed().pale(strength * fade));
        for (tint, lines) in Tint::ALL.into_iter().zip(&found) {
            brush.lines(lines, Stroke::new(tint.property(), 2.4));
        }
    }

    /// What messages are, by shape and name, where there is room for that.
    fn marks(&self, lines: &[Line<'a>], labels: &mut Labels, brush: &mut impl Painter) {
        let is_asked = !self.it.query.is_empty();
        let all = lines.iter().filter(|line| !is_asked || line.is_found);
        let sparse = all.clone().take(SPARSE + 1).count() <= SPARSE;
        let few = all.clone().take(FEW + 1).count() <= FEW;
        let now = self.player.now();
        for Line { message, start, end, .. } in all {
            let is_lost = matches!(message.fate, Delivery::Lost(_));
            if is_lost && (sparse || lines.len() < 4 * SPARSE) {
                brush.cross(*end, 3.5);
            }
            if !sparse {
                continue;
            }
            let Mark { shape, tint, size } = mark(message.brief.kind);
            let is_flying = !is_lost && message.left <= now && message.end > now && message.fate != Delivery::Held;
            // One that is on its way is where it is now; the others have their mark past the middle, where no answer crosses.
            let share = if is_flying { crate::progress(now, message.left, message.end) } else { 0.6 };
            let at = Point::new(start.x + (end.x - start.x) * share, start.y + (end.y - start.y) * share);
            if !is_lost && message.sent.is_some() {
                brush.mark(at, Mark { shape, tint, size: (size * 0.75).max(2.2) });
            }
            if few {
                let room = (self.it.lanes.pitch - 26.0).min((end.x - start.x).abs() - 24.0);
                let name = kind(self.lang, message.brief.kind);
                labels.put(Point::new(at.x + 8.0, at.y - 3.0), TextStyle::plain(10.5, "--muted"), name, room.max(0.0));
            }
        }
    }

    // ---- machines and turns ------------------------------------------------------------------------

    /// What each machine was, as a bar: broad for who leads, a fine broken line for who is down.
    fn machines(&self, brush: &mut impl Painter) {
        let (it, explored) = (self.it, self.player.explored());
        let bottom = it.y_at(explored).min(it.axis.height);
        for machine in &it.lanes.machines {
            let x = it.lanes.x(*machine);
            let spells = it.spells.of(*machine);
            let tops = spells.iter().map(|spell| it.y(spell.from, spell.order));
            let ends = tops.clone().skip(1).chain([bottom]);
            for ((spell, top), end) in spells.iter().zip(tops).zip(ends) {
                let (top, end) = (top.max(0.0), end.min(bottom));
                if end <= top || end < 0.0 {
                    continue;
                }
                let (being, tone) = (spell.being, colour(spell.being.tone()));
                if being == LaneState::Down {
                    brush.lines(&[(Point::new(x, top), Point::new(x, end))], Stroke::new(tone, 1.6).dashed());
                    continue;
                }
                let bar = Rect { x: x - being.width() / 2.0, y: top, w: being.width(), h: end - top };
                brush.fill(bar, tone, 1.0);
                if being == LaneState::Frozen {
                    // Hollow: it is there, and nothing moves in it.
                    brush.fill(Rect { x: bar.x + 1.5, w: bar.w - 3.0, ..bar }, "--surface", 1.0);
                }
            }
        }
    }

    /// Turns of the story: the telling ones are named first.
    fn turns(&self, brush: &mut impl Painter, labels: &mut Labels) {
        let it = self.it;
        let (from, until) = it.in_sight();
        let mut turns: Vec<(EventKind, &RecordedEvent)> = Vec::new();
        for story in [self.player.story(), self.player.story_ahead()] {
            let first = story.partition_point(|told| told.at < from);
            let in_sight = story[first..].iter().take_while(|told| told.at <= until);
            turns.extend(in_sight.filter_map(|told| Some((EventKind::of(told.at, &told.event)?, told))));
        }
        let is_asked = !it.query.is_empty();
        let mut last: Vec<(EventKind, Location, f64)> = Vec::new();
        for (turn, told) in &turns {
            let (place, y) = (Location::of(&told.event), it.y(told.at, told.order));
            let is_same = |(other, at, before): &(EventKind, Location, f64)| {
                (other, at) == (turn, &place) && (y - before).abs() < 2.0
            };
            if last.iter().rev().take(12).any(is_same) {
                continue;
            }
            last.push((*turn, place, y));
            if is_asked && *turn == EventKind::Other && !it.query.finds_turn(told) {
                continue;
            }
            let x = match place {
                Location::Lane(machine) => it.lanes.x(machine),
                Location::Between(a, b) => {
                    let (a, b) = (it.lanes.x(a), it.lanes.x(b));
                    brush.lines(&[(Point::new(a, y), Point::new(b, y))], Stroke::new("--down-line", 1.4).dashed());
                    f64::midpoint(a, b)
                }
                Location::All => {
                    let (left, right) = (it.lanes.gutter, it.lanes.right());
                    brush.lines(
                        &[(Point::new(left, y), Point::new(right, y))],
                        Stroke::new("--down-line", 1.4).dashed(),
                    );
                    left + 6.0
                }
            };
            match turn.mark() {
                Some(mark) => brush.mark(Point::new(x, y), mark),
                None => brush.cross(Point::new(x, y), 5.0),
            }
        }
        if turns.len() > TURNS {
            return;
        }
        sort::by_key(&mut turns, |(turn, _)| match turn {
            EventKind::Promotion => 0,
            EventKind::Fault => 1,
            EventKind::StepDown => 2,
            EventKind::Repair | EventKind::Order | EventKind::Fencing => 3,
            EventKind::Election => 4,
            EventKind::Other => 5,
        });
        for (turn, told) in turns {
            let Some(text) = turn_briefly(self.lang, &told.event, self.names) else { continue };
            let x = match Location::of(&told.event) {
                Location::Lane(machine) => it.lanes.x(machine),
                Location::Between(a, b) => f64::midpoint(it.lanes.x(a), it.lanes.x(b)),
                Location::All => it.lanes.gutter + 6.0,
            };
            let word = match turn {
                EventKind::Promotion => TextStyle::bold(11.5, "--accent"),
                EventKind::Fault => TextStyle::bold(11.5, "--down"),
                _ => TextStyle::plain(11.0, "--ink"),
            };
            // The playhead stands on a chosen event, and would strike out its name.
            let lift = if self.chosen == Some(told.order) { 9.0 } else { 0.0 };
            let at = Point::new(x + 10.0, it.y(told.at, told.order) + 4.0 - lift);
            labels.put(at, word, &text, (2.0 * it.lanes.pitch - 22.0).clamp(40.0, 230.0));
        }
    }

    // ---- above -------------------------------------------------------------------------------------

    /// The playhead. What lies beyond it is pale: it may still become different.
    fn playhead(&self, brush: &mut impl Painter) {
        let (it, lanes) = (self.it, &self.it.lanes);
        let y = it.axis.y(it.head(self.player));
        let end = it.y_at(self.player.explored()).min(it.axis.height);
        if end > y.max(0.0) + 1.0 {
            let top = y.max(0.0);
            let rest = Rect { x: lanes.gutter - 8.0, y: top, w: lanes.width - lanes.gutter + 8.0, h: end - top };
            brush.fill(rest, "--surface", 0.6);
        }
        if !(-1.0..=it.axis.height + 1.0).contains(&y) {
            return;
        }
        brush.lines(&[(Point::new(0.0, y), Point::new(lanes.width, y))], Stroke::new("--accent", 1.6));
        let name = clock(self.player.now().us());
        let size = if lanes.gutter < 75.0 { 10.0 } else { 11.0 };
        let top = if y > it.axis.height - 18.0 { y - 17.0 } else { y };
        brush.fill(Rect { x: 0.0, y: top, w: lanes.gutter - 8.0, h: 17.0 }, "--accent", 1.0);
        let word = TextStyle::bold(size, "--on-accent").to_the_left();
        brush.text(Point::new(lanes.gutter - 11.0, top + 12.5), word, &name);
    }

    /// Where an event stands.
    fn spot(&self, order: u64) -> Option<Point> {
        let it = self.it;
        let told = find_event(self.player, order)?;
        let y = it.y(told.at, order);
        let x = match (&told.event, Location::of(&told.event)) {
            (Event::Lost { .. }, _) => {
                let message = it.tape.about(self.player, order)?;
                return it.line(self.player, message).map(|(_, end)| end);
            }
            (_, Location::Lane(machine)) => it.lanes.x(machine),
            (_, Location::Between(a, b)) => f64::midpoint(it.lanes.x(a), it.lanes.x(b)),
            (_, Location::All) => it.lanes.gutter + 6.0,
        };
        Some(Point::new(x, y))
    }

    /// The chosen event, and the way that led to it: along lanes, and along messages.
    fn causes(&self, brush: &mut impl Painter) {
        let it = self.it;
        let ring = |size| Mark { shape: Shape::Ring, tint: Tint::Accent, size };
        let mut way = Vec::new();
        let mut spots: Vec<(u64, Point)> =
            self.lit.iter().filter_map(|order| Some((*order, self.spot(*order)?))).collect();
        sort::by_key(&mut spots, |(order, _)| *order);
        spots.dedup_by_key(|(order, _)| *order);
        way.extend(spots.windows(2).map(|two| (two[0].1, two[1].1)));
        let chosen = self.chosen.and_then(|order| it.tape.about(self.player, order));
        way.extend(chosen.filter(|message| message.sent.is_some()).and_then(|it_is| it.line(self.player, it_is)));
        brush.lines(&way, Stroke::new("--accent", 3.0).pale(0.85));
        for (_, spot) in &spots {
            brush.mark(*spot, ring(5.0));
        }
        if let Some(spot) = self.chosen.and_then(|order| self.spot(order)) {
            brush.mark(spot, ring(8.5));
        }
        let found = it.finds.iter().filter(|_| it.finds.len() <= SPARSE);
        for spot in found.filter_map(|order| self.spot(*order)).filter(|spot| (0.0..=it.axis.height).contains(&spot.y))
        {
            brush.mark(spot, ring(5.5));
        }
    }

    /// How many events are folded away at a row, in words.
    pub fn fold(&self, from: u64, to: u64) -> String {
        let rows = self.it.rows.between(0.0, self.it.rows.len() as f64);
        let count =
            rows.map(|(_, row)| row).find(|row| (row.order, row.last) == (from, to)).map_or(0, |row| row.folded);
        folded(self.lang, count)
    }
}
