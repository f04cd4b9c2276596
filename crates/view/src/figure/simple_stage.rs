//! The stage as the page's simple view shows it: cards with one line, votes and timers, moving messages and failed requests.

use ha_lab_engine::player::{Flight, Pace};
use ha_lab_sim::{Loss, MachineId};
use ha_lab_systems::ha::Part;
use ha_lab_text::{gist, unbroken};

use super::cards::{Body, Card, colours};
use super::stage::{Scene, body, flags, small_card};
use super::svg::{Paint, Svg, TextStyle};
use crate::cluster::member_view;
use crate::failed_requests::{self, failed_requests};
use crate::messages::{self, LANE_OFFSET};
use crate::simple_card::{self, Ballots, SimpleCard};
use crate::{Health, Icon, Placement, Point, Rect, Tone, is_probe_message, mark, nodes, pool, progress, tenths};

/// How long the cross for a lost message is visible, in real time.
const CROSS_US: u64 = 700_000;
/// The most messages that are drawn waiting in front of one cut.
const MAX_HELD: usize = 6;

/// What a simple card shows below its name.
enum Gauge {
    None,
    /// The elapsed share of a timer, and whether a heartbeat is overdue.
    Timer(f64, bool),
    Votes(Ballots),
    /// The same as a detailed card.
    Body,
}

impl Scene<'_> {
    /// Draws the stage of a run that plays at this speed.
    pub(super) fn simple(&self, svg: &mut Svg, speed_permille: u32) {
        if let Some(service) = &self.stage.service {
            self.service(service, svg, speed_permille);
            return;
        }
        self.areas(svg);
        self.wires(svg);
        self.headings(svg);
        for placement in &self.stage.places {
            match placement.part {
                Part::Member(_) => self.simple_member(placement, svg),
                _ => self.helper(placement, svg),
            }
        }
        for hub in &self.stage.hubs {
            self.hub(hub, svg);
        }
        for (card, gauge) in self.simple_cards() {
            draw_card(&card, &gauge, svg);
        }
        self.traffic(svg, speed_permille);
        self.lost_messages(svg, speed_permille);
        self.failures(svg, speed_permille);
    }

    fn simple_cards(&self) -> Vec<(Card, Gauge)> {
        let (player, world) = (self.player, self.player.world());
        let simplify = |(index, mut card): (usize, Card)| {
            let gauge = match card.body {
                Body::Shards(_) => Gauge::Body,
                Body::Load(_) => {
                    card.text.line = simple_card::worker_line(&pool::workers(world)[index], &card.text);
                    Gauge::Body
                }
                Body::Log(_) => {
                    let node = &nodes(player)[index];
                    let simple = SimpleCard::of(player, node, self.options.lang, self.names);
                    card.text.line = simple.line;
                    match simple.ballots {
                        Some(votes) => Gauge::Votes(votes),
                        None if simple.has_timer => {
                            Gauge::Timer(simple_card::timer_fill(world, node.machine), simple.is_overdue)
                        }
                        None => Gauge::None,
                    }
                }
            };
            (card, gauge)
        };
        self.cards().into_iter().enumerate().map(simplify).collect()
    }

    fn simple_member(&self, Placement { machine, rect, .. }: &Placement, svg: &mut Svg) {
        let (lang, view, text) = (self.options.lang, member_view(self.player, *machine), self.member(*machine, rect.w));
        let votes = simple_card::ballots(self.player, *machine, view.doing);
        let line = match (votes, view.health) {
            (Some(_), _) => String::new(),
            (None, Health::Up) => gist::term(lang, view.term, &self.names.spoken_by(*machine)),
            (None, _) => text.line,
        };
        let is_line_free =
            small_card(*rect, (&self.names.heading(lang, *machine), text.badge.word, &line), text.badge.tone, svg);
        if let Some(votes) = votes.filter(|_| is_line_free) {
            ballots(votes, Rect { x: rect.x + 10.0, y: rect.bottom() - 20.0, w: rect.w - 20.0, h: 13.0 }, svg);
        }
    }

    fn is_probe(&self, flight: &Flight) -> bool {
        is_probe_message(self.player.world(), flight.from, flight.to, &flight.brief)
    }

    /// Draws the messages in flight. Where they are too many or too fast to follow, it draws a stream.
    fn traffic(&self, svg: &mut Svg, speed_permille: u32) {
        let (player, now) = (self.player, self.player.now());
        let mut flights: Vec<&Flight> = player.flights().filter(|flight| !self.is_probe(flight)).collect();
        ha_lab_systems::sort::by_key(&mut flights, |flight| (flight.from, flight.to));
        for flights in flights.chunk_by(|one, other| (one.from, one.to) == (other.from, other.to)) {
            let (from, to) = (flights[0].from, flights[0].to);
            let route = self.stage.route(from, to);
            let (held, moving): (Vec<&Flight>, Vec<&Flight>) = flights.iter().partition(|flight| flight.held);
            if let Some(per_s) = messages::stream_rate(&moving, &Pace::new(speed_permille), now) {
                let paint = Paint::line(mark(moving[0].brief.kind).tint.property(), messages::stream_width(per_s));
                let points: Vec<String> =
                    route.0.points().map(|at| format!("{} {}", tenths(at.x), tenths(at.y))).collect();
                svg.faded(0.4, |svg| svg.path(&format!("M{}", points.join("L")), paint));
            } else {
                for flight in moving {
                    let (at, mark) = (messages::position(&route, flight, now, false), mark(flight.brief.kind));
                    svg.mark(at, mark);
                    if let Some(label) = gist::vote_label(self.options.lang, flight.brief.kind) {
                        svg.text(
                            Point::new(at.x, at.y - 11.0),
                            120.0,
                            TextStyle::bold(13.0, mark.tint.property()).centred(),
                            label,
                        );
                    }
                }
            }
            for (place, flight) in
                held.iter().take(MAX_HELD).enumerate().filter(|_| messages::shows_held(player.world(), to))
            {
                let at = messages::held_position(&route, self.cut_point(from, to), place);
                svg.faded(0.55, |svg| svg.mark(at, mark(flight.brief.kind)));
            }
        }
    }

    fn cut_point(&self, from: MachineId, to: MachineId) -> Option<Point> {
        self.stage.cut_point(from, to, |link| self.is_cut(link))
    }

    fn lost_messages(&self, svg: &mut Svg, speed_permille: u32) {
        let visible_us = CROSS_US * u64::from(speed_permille) / 1_000;
        let recent = self
            .player
            .losses()
            .filter(|lost| self.player.now().since(lost.at) < visible_us && !self.is_probe(&lost.flight));
        for lost in recent {
            let Flight { from, to, sent, arrives, .. } = lost.flight;
            let (path, reversed) = self.stage.route(from, to);
            let share = progress(lost.at, sent, arrives).clamp(0.08, 1.0 - 12.0 / path.length().max(24.0));
            let at_cut = self.cut_point(from, to).filter(|_| lost.why == Loss::Cut);
            svg.cross(at_cut.unwrap_or_else(|| path.lane(share, reversed, LANE_OFFSET)), 4.5);
        }
    }

    /// Draws the labels that say why requests fail.
    fn failures(&self, svg: &mut Svg, speed_permille: u32) {
        for (machine, failure) in failed_requests(self.player, failed_requests::window_us(self.player, speed_permille))
        {
            let (label, style) =
                (gist::failure(self.options.lang, failure, self.names), TextStyle::bold(12.5, "--down"));
            let (rect, w) = (self.stage.rect(machine), (svg.widest(&label, style) + 14.0).min(self.stage.width));
            // Clients are at the top edge of the stage, so their label goes below them.
            let is_client = matches!(self.player.world().config().layout.part(machine), Part::Client(_));
            let x = (rect.centre().x - w / 2.0).min(self.stage.width - w).max(0.0);
            let pill = Rect { x, y: if is_client { rect.bottom() + 2.0 } else { rect.y - 24.0 }, w, h: 21.0 };
            svg.rect(pill, pill.h / 2.0, Paint::fill("--down-soft").framed("--down-line", 1.0));
            svg.text(Point::new(pill.centre().x, pill.y + 15.0), w, style.centred(), &label);
        }
    }
}

/// Draws a data node's card.
fn draw_card(card: &Card, gauge: &Gauge, svg: &mut Svg) {
    let Card { rect, name, text, .. } = card;
    let tone = text.badge.tone;
    let [edge, fill, soft, ink] = colours(tone);
    let (fill, soft) = if tone == Tone::Down { (soft, fill) } else { (fill, soft) };
    let frame = Paint::fill(fill).framed(edge, if tone == Tone::Master { 2.2 } else { 1.5 });
    svg.rect(*rect, 10.0, if matches!(tone, Tone::Down | Tone::Spare) { frame.dashed("7 4") } else { frame });
    let padding = if rect.w < 140.0 { 7.0 } else { 11.0 };
    let (left, max_width) = (rect.x + padding, rect.w - 2.0 * padding);

    // The badge goes beside the name, or below it if a typical badge would leave the name too little space.
    let (bold, style) = (TextStyle::bold(18.0, "--ink"), TextStyle::bold(13.0, ink));
    let is_stacked = svg.widest(name, bold) + 120.0 > max_width;
    svg.name(Point::new(left, rect.y + if is_stacked { 22.0 } else { 26.0 }), max_width, bold, name);
    let space = if is_stacked { max_width } else { max_width - svg.widest(name, bold) - 6.0 };
    let word_width = svg.widest(text.badge.word, style);
    let indent = if word_width + 24.0 <= space { 15.0 } else { 0.0 };
    let w = (word_width + indent + 9.0).min(space);
    let badge = if is_stacked {
        Rect { x: left, y: rect.y + 28.0, w, h: 20.0 }
    } else {
        Rect { x: left + max_width - w, y: rect.y + 9.0, w, h: 21.0 }
    };
    svg.rect(badge, 5.0, Paint::fill(soft));
    if indent > 0.0 {
        svg.icon(Point::new(badge.x + 5.0, badge.centre().y - 6.0), 12.0, text.badge.sign, ink);
    }
    svg.name(
        Point::new(badge.centre().x + indent / 2.0, badge.centre().y + 4.6),
        w - indent - 4.0,
        style.centred(),
        text.badge.word,
    );

    let bar = Rect { x: left, y: rect.bottom() - if is_stacked { 20.0 } else { 25.0 }, w: max_width, h: 14.0 };
    let bottom = match *gauge {
        Gauge::None => rect.bottom() - 4.0,
        Gauge::Timer(elapsed, is_overdue) => {
            let track = Rect { y: bar.bottom() - 6.0, h: 5.0, ..bar };
            svg.rect(track, 2.5, Paint::fill("--line"));
            svg.rect(
                Rect { w: track.w * elapsed, ..track },
                2.5,
                Paint::fill(if is_overdue { "--warn-line" } else { "--edge" }),
            );
            track.y
        }
        Gauge::Votes(votes) => {
            ballots(votes, bar, svg);
            bar.y
        }
        Gauge::Body => {
            body(&card.body, bar, svg);
            bar.y
        }
    };
    let top = badge.bottom() + if is_stacked { 2.0 } else { 6.0 };
    svg.paragraph(
        Rect { x: left, y: top, w: max_width, h: bottom - top },
        TextStyle::plain(14.0, "--ink"),
        &unbroken(&text.line),
    );
    flags(card, svg);
}

/// Draws one box for each voter. Received votes are filled, and a line marks the majority.
fn ballots(Ballots { votes, needed, voters }: Ballots, at: Rect, svg: &mut Svg) {
    let pitch = (at.w / f64::from(voters)).min(30.0);
    for number in 1..=voters {
        let ballot = Rect { x: at.x + f64::from(number - 1) * pitch, w: pitch - 5.0, ..at };
        svg.rect(ballot, 4.0, Paint::fill(if number <= votes { "--vote" } else { "--surface" }).framed("--vote", 1.3));
        if number <= votes {
            svg.icon(Point::new(ballot.centre().x - 5.0, ballot.centre().y - 5.0), 10.0, Icon::Check, "--surface");
        }
        if number == needed {
            svg.rect(Rect { x: ballot.right() + 1.7, y: at.y - 2.0, w: 1.6, h: at.h + 4.0 }, 0.0, Paint::fill("--ink"));
        }
    }
}
