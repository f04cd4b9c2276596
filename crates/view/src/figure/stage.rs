//! The stage figure: machines, links and messages in flight.

use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::{NodeKind, Part};
use ha_lab_text::{Names, cuts_power, holds, pool, sentinel_believes, status, was_called};

use super::cards::{Body, Card, colours};
use super::svg::{Paint, Svg, TextStyle, name_width};
use super::{FigureOptions, caption, title_and_time};
use crate::cluster::{ShardRole, routes};
use crate::messages::LANE_OFFSET;
use crate::pool::Slot;
use crate::{
    self as view, CardFormatter, Cell, Density, Health, Hub, Link, Mark, Placement, Point, Rect, RouterKind, Shape,
    StageLayout, StageOptions, Tint, Tone,
};

/// The heights of the title and the legend.
const HEADER_HEIGHT: f64 = 40.0;
const FOOTER_HEIGHT: f64 = 30.0;
const MARGIN: f64 = 18.0;
/// Maximum number of messages drawn.
const MAX_MARKS: usize = 400;
/// How long a lost message stays visible, in real time.
const LOSS_VISIBLE_US: u64 = 1_400_000;

/// Draws the stage.
pub fn stage(player: &Player, options: &FigureOptions) -> String {
    let config = player.world().config();
    let names = Names::in_scenario(player.scenario(), config);
    let stage = StageLayout::with_options(
        &config.layout,
        RouterKind::from(&config.router),
        (options.width, options.height - HEADER_HEIGHT - FOOTER_HEIGHT),
        &StageOptions::of(player, &names, false),
    );
    let height = stage.height + HEADER_HEIGHT + FOOTER_HEIGHT;
    let mut svg = Svg::new(Some(player), options, stage.width, height, &title_and_time(player, options));
    caption(&mut svg, player, stage.width, 1.0);
    svg.open_group(0.0, HEADER_HEIGHT);
    let scene = Scene { player, stage: &stage, names: &names, options };
    let shapes = match &stage.service {
        Some(service) => scene.service(service, &mut svg, player.scenario().view.speed_permille),
        None => scene.detailed(&mut svg),
    };
    svg.close_group();
    legend(&shapes, Point::new(MARGIN, height - 11.0), stage.width, &mut svg);
    svg.finish()
}

/// The inputs of the stage figure.
pub(super) struct Scene<'a> {
    pub(super) player: &'a Player,
    pub(super) stage: &'a StageLayout,
    pub(super) names: &'a Names,
    pub(super) options: &'a FigureOptions,
}

impl Scene<'_> {
    /// Draws the system with detailed cards, and returns the shapes of its messages.
    fn detailed(&self, svg: &mut Svg) -> Vec<Shape> {
        self.areas(svg);
        self.wires(svg);
        self.headings(svg);
        for placement in &self.stage.places {
            self.helper(placement, svg);
        }
        for hub in &self.stage.hubs {
            self.hub(hub, svg);
        }
        for node_card in self.cards() {
            card(&node_card, self.stage.density, svg);
        }
        self.messages(svg)
    }

    /// Returns the formatter for the cards' text.
    pub(super) fn formatter(&self) -> CardFormatter<'_> {
        CardFormatter {
            world: self.player.world(),
            names: self.names,
            lang: self.options.lang,
            density: self.stage.density,
        }
    }

    pub(super) fn wires(&self, svg: &mut Svg) {
        let world = self.player.world();
        let is_dead = |id: MachineId| !world.machine(id).status().has_process();
        let active = view::current_routes(world);
        for line in self.stage.network.iter().flat_map(|network| &network.lines) {
            svg.path(&line.d, Paint::line("--wire", 3.0));
        }
        for link in &self.stage.links {
            let (a, b) = link.ends;
            let is_routed_to = |id: MachineId| active.iter().any(|(_, to)| *to == Some(id));
            let is_used = match (world.config().layout.part(a), b) {
                (Part::Client(_), Some(b)) => self.next_hop(a) == Some(b),
                (_, Some(b)) => active.contains(&(a, Some(b))),
                (Part::Client(_), None) => true,
                (_, None) => !link.net && is_routed_to(a),
            };
            let paint = if self.is_cut(link) {
                Paint::line("--down-line", 2.0).dashed("6 6")
            } else if is_dead(a) || b.is_some_and(is_dead) {
                Paint::line(if is_used { "--accent-line" } else { "--wire" }, 2.0).dashed("2 6")
            } else if self.is_impaired(link) {
                Paint::line("--warn-line", 2.0).dashed("10 4")
            } else if is_used {
                Paint::line("--accent-line", 2.5)
            } else {
                Paint::line("--wire", 2.0)
            };
            svg.path(&link.path.d, paint);
            if self.is_cut(link) {
                svg.circle(link.handle, 10.0, Paint::fill("--down-soft").framed("--down-line", 1.0));
                svg.cross(link.handle, 4.0);
            }
        }
    }

    /// Returns where a client group currently sends its requests.
    fn next_hop(&self, client: MachineId) -> Option<MachineId> {
        match &self.player.world().machine(client).process()?.kind {
            NodeKind::Client(client) => client.next_hop(),
            _ => None,
        }
    }

    pub(super) fn is_cut(&self, link: &Link) -> bool {
        let network = self.player.world().network();
        !link.pairs.iter().any(|(a, b)| network.passes(*a, *b) || network.passes(*b, *a))
    }

    /// Whether a direct link is degraded. Links to the shared network never are, because the fault could be at either
    /// end.
    fn is_impaired(&self, link: &Link) -> bool {
        let network = self.player.world().network();
        let fine = |a, b| network.passes(a, b) && !network.link(a, b).is_impaired();
        !link.net && link.pairs.iter().any(|(a, b)| !fine(*a, *b) || !fine(*b, *a))
    }

    /// Draws a machine that isn't a data node.
    pub(super) fn helper(&self, placement: &Placement, svg: &mut Svg) {
        let lang = self.options.lang;
        let health = Health::of(self.player.world().machine(placement.machine).status());
        let name = self.names.heading(lang, placement.machine);
        match placement.part {
            Part::Data(_) => {}
            Part::Client(_) => {
                let colour = if health == Health::Up { "--muted" } else { "--down" };
                let (x, y) = (placement.rect.x + placement.rect.w / 2.0, placement.rect.y);
                let screen = Rect::centred(x, y + 3.0, 26.0, 16.0);
                svg.rect(screen, 2.0, Paint::fill("--surface").framed(colour, 1.7));
                svg.path(
                    &view::Path::line(Point::new(x - 5.0, y + 23.0), Point::new(x + 5.0, y + 23.0)).d,
                    Paint::line(colour, 1.7),
                );
                svg.name(Point::new(x, y + 40.0), placement.rect.w, TextStyle::plain(13.0, colour).centred(), &name);
            }
            Part::Member(_) => {
                let text = self.member(placement.machine, placement.rect.w);
                small_card(placement.rect, (&name, text.badge.word, &text.line), text.badge.tone, svg);
            }
            part => {
                let t = lang.texts();
                let kind = match part {
                    Part::Witness => t.witness,
                    Part::Proxy(_) => t.proxy,
                    Part::Balancer(_) => t.balancer,
                    _ => "",
                };
                let tone = match health {
                    Health::Up => Tone::Spare,
                    Health::Frozen => Tone::Frozen,
                    Health::Starting => Tone::Busy,
                    Health::Down => Tone::Down,
                };
                let is_plain = kind.is_empty() || self.names.own(placement.machine).is_some();
                let name = if is_plain { name } else { format!("{kind} {name}") };
                small_card(placement.rect, (&name, "", &self.status_line(placement, health)), tone, svg);
            }
        }
    }

    /// Returns the status line of a helper machine.
    fn status_line(&self, placement: &Placement, health: Health) -> String {
        let (world, lang, names) = (self.player.world(), self.options.lang, self.names);
        let machine = world.machine(placement.machine);
        let state = status(lang, machine.status()).to_owned();
        let name = |to: Option<MachineId>| to.map(|to| names.name(lang, to));
        let Some(process) = machine.process().filter(|_| health == Health::Up) else { return state };
        match &process.kind {
            NodeKind::Proxy(proxy) => {
                name(proxy.target()).map_or_else(|| lang.texts().no_target.to_owned(), |to| format!("→ {to}"))
            }
            NodeKind::Dns(dns) => format!("→ {}", names.name(lang, dns.record().0)),
            NodeKind::Fencer(fencer) => {
                let data = (0..).zip(&world.config().layout.data);
                cuts_power(lang, data.filter(|(index, _)| fencer.is_at_work(*index)).map(|(_, id)| *id), names)
            }
            NodeKind::Operator(operator) => was_called(lang, operator.calls().iter().map(|call| call.node), names),
            NodeKind::Storage(storage) => {
                let epochs = world.config().nodes.fencing.epochs;
                holds(lang, storage.log().last_index(), epochs.then_some(storage.reserved()))
            }
            NodeKind::Sentinel(sentinel) => sentinel_believes(lang, sentinel, names),
            _ if !world.config().shape().has_roles() => {
                ha_lab_systems::ha::pool::inspect::load(world).map_or(state, |load| pool::load(lang, load))
            }
            _ if matches!(placement.part, Part::Balancer(_)) => {
                let to = (1..).zip(routes(world, placement.machine));
                let to = to.map(|(shard, (_, to))| format!("{shard} → {}", name(to).unwrap_or_else(|| "?".to_owned())));
                to.collect::<Vec<_>>().join(" · ")
            }
            _ => state,
        }
    }

    /// Draws the hub: the virtual IP, DNS name or service discovery, with its targets.
    pub(super) fn hub(&self, hub: &Hub, svg: &mut Svg) {
        let rect = hub.rect;
        let o = self.options.lang.options();
        let name = match self.player.world().config().router {
            Router::Vip => o.vip.name,
            Router::Dns { .. } => o.dns.name,
            _ => o.discovery.name,
        };
        let to =
            self.names.list(self.options.lang, hub.targets(&view::current_routes(self.player.world())).into_iter());
        let text = format!("{name} → {}", if to.is_empty() { "?" } else { &to });
        svg.rect(rect, rect.h / 2.0, Paint::fill("--surface").framed("--edge", 1.5));
        let middle = Point::new(rect.x + rect.w / 2.0, rect.y + rect.h / 2.0 + 4.8);
        svg.name(middle, rect.w - 20.0, TextStyle::bold(13.5, "--ink").centred(), &text);
    }

    /// Draws the messages in flight and those lost recently. Returns the shapes of the former, for the legend.
    fn messages(&self, svg: &mut Svg) -> Vec<Shape> {
        let (player, stage, now) = (self.player, self.stage, self.player.now());
        let is_probe_message = |flight: &ha_lab_engine::player::Flight| {
            view::is_probe_message(player.world(), flight.from, flight.to, &flight.brief)
        };
        let mut shapes = Vec::new();
        for flight in player.flights().filter(|flight| !is_probe_message(flight)).take(MAX_MARKS) {
            let (path, reversed) = stage.route(flight.from, flight.to);
            let share = if flight.held {
                let barrier = stage.cut_point(flight.from, flight.to, |link| self.is_cut(link));
                let barrier = barrier.map_or(0.5, |at| path.nearest(at));
                (if reversed { 1.0 - barrier } else { barrier }) - 16.0 / path.length().max(24.0)
            } else {
                view::progress(now, flight.sent, flight.arrives)
            };
            let mark = view::mark(flight.brief.kind);
            svg.mark(path.lane(share.max(0.02), reversed, LANE_OFFSET), mark);
            shapes.push(mark.shape);
        }
        let visible_us = LOSS_VISIBLE_US * u64::from(player.scenario().view.speed_permille) / 1_000;
        for lost in player.losses().filter(|lost| !is_probe_message(&lost.flight) && now.since(lost.at) < visible_us) {
            let (path, reversed) = stage.route(lost.flight.from, lost.flight.to);
            let share = view::progress(lost.at, lost.flight.sent, lost.flight.arrives).clamp(0.08, 0.92);
            let is_at_gap = stage.are_apart(lost.flight.from, lost.flight.to);
            svg.cross(path.lane(if is_at_gap { 1.0 } else { share }, reversed, LANE_OFFSET), 4.5);
        }
        shapes
    }
}

/// Draws a two-line card: the name and badge, and a status line. Returns false if the badge has taken the line's place.
pub(super) fn small_card(rect: Rect, (name, badge, line): (&str, &str, &str), tone: Tone, svg: &mut Svg) -> bool {
    let Rect { x, y, w, h } = rect;
    let [edge, fill, _, ink] = colours(tone);
    svg.rect(rect, 8.0, Paint::fill(fill).framed(edge, 1.5));
    let (bold, max_width) = (TextStyle::bold(13.5, "--ink"), w - 20.0);
    svg.name(Point::new(x + 10.0, y + 19.0), max_width, bold, name);
    let (used, badge_style) = (name_width(name, bold) + 8.0, TextStyle::bold(12.0, ink));
    let (bottom, plain) = (Point::new(x + 10.0, y + h - 9.0), TextStyle::plain(12.0, "--muted"));
    if !badge.is_empty() && used + svg.width(badge, badge_style).min(56.0) > max_width {
        // The role matters more than the status line.
        svg.text(bottom, max_width, badge_style, badge);
        return false;
    }
    svg.text(Point::new(x + 10.0 + used, y + 19.0), max_width - used, badge_style, badge);
    if line.starts_with('→') {
        svg.name(bottom, max_width, plain, line);
    } else {
        svg.text(bottom, max_width, plain, line);
    }
    true
}

/// Draws a node's card.
fn card(card: &Card, density: Density, svg: &mut Svg) {
    let Card { rect, name, text, body: inside, line_has_name } = card;
    let Rect { x, y, w, h } = *rect;
    let tone = text.badge.tone;
    let [edge, fill, soft, ink] = colours(tone);
    let frame = Paint::fill(fill).framed(edge, if tone == Tone::Master { 2.2 } else { 1.5 });
    let is_broken = matches!(tone, Tone::Down | Tone::Spare);
    svg.rect(*rect, 10.0, if is_broken { frame.dashed("7 4") } else { frame });
    let (left, max_width) = (x + 11.0, w - 22.0);
    let bold = TextStyle::bold(if density == Density::Full { 18.0 } else { 16.0 }, "--ink");
    // The badge goes beside the name, or below it if the card is narrow or the name is long.
    let style = TextStyle::bold(12.5, ink);
    let badge_width = svg.width(text.badge.word, style) + 14.0;
    let beside_badge = max_width - badge_width.min(max_width / 2.0) - 8.0;
    let is_stacked = density == Density::Chip || name_width(name, TextStyle { size: 13.0, ..bold }) > beside_badge;
    svg.name(Point::new(left, y + 26.0), if is_stacked { max_width } else { beside_badge }, bold, name);
    let badge = if is_stacked {
        Rect { x: left, y: y + 35.0, w: badge_width.min(max_width), h: 20.0 }
    } else {
        let badge_width = badge_width.min(max_width - name_width(name, bold).min(beside_badge) - 8.0);
        Rect { x: left + max_width - badge_width, y: y + 10.0, w: badge_width, h: 20.0 }
    };
    svg.rect(badge, 5.0, Paint::fill(soft));
    let middle = Point::new(badge.x + badge.w / 2.0, badge.y + 14.5);
    svg.text(middle, badge.w - 6.0, style.centred(), text.badge.word);
    let line = TextStyle::plain(13.0, if tone == Tone::Down { "--ink" } else { "--muted" });
    let below = if is_stacked { 18.0 } else { 0.0 };
    let (baseline, space) = if density == Density::Full { (54.0, (max_width, 2)) } else { (50.0, (max_width, 1)) };
    let at = Point::new(left, y + baseline + below);
    match density {
        Density::Chip => {}
        _ if *line_has_name => svg.lines_in_full(at, space, line, &text.line),
        _ => _ = svg.lines(at, space, line, &text.line),
    }
    let end = TextStyle::plain(12.5, "--muted");
    let [left_text, right_text] = &text.ends;
    let stacked = svg.width(left_text, end) + svg.width(right_text, end) + 8.0 > max_width;
    let bottom = y + h - 14.0;
    svg.text(Point::new(left, bottom - if stacked { 17.0 } else { 0.0 }), max_width, end, left_text);
    if stacked {
        svg.text(Point::new(left, bottom), max_width, end, right_text);
    } else {
        svg.text(Point::new(left + max_width, bottom), max_width, end.to_the_left(), right_text);
    }
    let top = bottom - if density == Density::Full { 52.0 } else { 50.0 };
    body(inside, Rect { x: left, y: top, w: max_width, h: 14.0 }, svg);
    flags(card, svg);
}

/// Draws the flags on a card's top edge. Warnings go on the left, and other flags on the right.
pub(super) fn flags(Card { rect, text, .. }: &Card, svg: &mut Svg) {
    let (left, y, max_width) = (rect.x + 11.0, rect.y, rect.w - 22.0);
    for flag in text.flags.into_iter().flatten() {
        let ink = if flag.is_bad { "--surface" } else { "--on-accent" };
        let style = TextStyle::bold(12.0, ink);
        let w = (svg.width(flag.word, style) + 14.0).min(max_width);
        let rect = Rect { x: if flag.is_bad { left } else { left + max_width - w }, y: y - 11.0, w, h: 19.0 };
        svg.rect(rect, 5.0, Paint::fill(if flag.is_bad { "--down" } else { "--accent" }));
        svg.text(Point::new(rect.x + 7.0, rect.y + 14.0), rect.w - 12.0, style, flag.word);
    }
}

pub(super) fn body(body: &Body, at: Rect, svg: &mut Svg) {
    let mut bar = |paints: Vec<Paint>| {
        let each = (at.w + 2.0) / paints.len().max(1) as f64;
        for (index, paint) in paints.into_iter().enumerate() {
            svg.rect(Rect { x: at.x + index as f64 * each, w: each - 2.0, ..at }, 2.0, paint);
        }
    };
    match body {
        Body::Log(cells) => bar(cells
            .iter()
            .map(|cell| match cell {
                Cell::Committed => Paint::fill("--repl"),
                Cell::Pending => Paint::fill("--repl-soft"),
                Cell::Diverged => Paint::fill("--down-soft").framed("--down-line", 1.5),
                Cell::Missing => Paint::fill("--surface").framed("--edge", 1.0),
                Cell::Empty => Paint::fill("--line"),
            })
            .collect()),
        Body::Load(slots) => bar(slots
            .iter()
            .map(|slot| match slot {
                Slot::Busy => Paint::fill("--repl"),
                Slot::Taken => Paint::fill("--warn-line"),
                Slot::Idle => Paint::fill("--surface").framed("--edge", 1.0),
                Slot::Free => Paint::fill("--line"),
            })
            .collect()),
        Body::Shards(shards) => {
            for (index, (shard, role)) in shards.iter().enumerate() {
                let (round, paint, ink) = match role {
                    ShardRole::Owner => (4.0, Paint::fill("--accent"), "--on-accent"),
                    ShardRole::Opening => (4.0, Paint::fill("--vote-soft").framed("--vote", 1.5), "--vote"),
                    ShardRole::HandingOver => (4.0, Paint::fill("--accent-soft").framed("--accent", 1.5), "--accent"),
                    ShardRole::Follower => (10.0, Paint::fill("--surface").framed("--up", 1.5), "--up"),
                    ShardRole::Behind => {
                        (10.0, Paint::fill("--surface").framed("--warn-line", 1.5).dashed("3 2"), "--warn")
                    }
                    ShardRole::LostOwner => (4.0, Paint::fill("--down-soft").framed("--down-line", 1.5), "--down"),
                    ShardRole::LostCopy => {
                        (10.0, Paint::fill("--surface").framed("--edge", 1.5).dashed("3 2"), "--ink")
                    }
                };
                let each = 26.0_f64.min(at.w / shards.len() as f64);
                let rect = Rect { x: at.x + index as f64 * each, y: at.y - 4.0, w: each - 4.0, h: 20.0 };
                svg.rect(rect, round, paint);
                let middle = Point::new(rect.x + rect.w / 2.0, rect.y + 14.5);
                svg.text(middle, 30.0, TextStyle::bold(12.5, ink).centred(), &(shard + 1).to_string());
            }
        }
    }
}

/// Draws the legend for the shapes in `shapes`, as far as it fits to the left of `right`.
pub(super) fn legend(shapes: &[Shape], at: Point, right: f64, svg: &mut Svg) {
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
        let style = TextStyle::plain(12.5, "--muted");
        if x + 16.0 + svg.width(name, style) > right {
            break;
        }
        svg.mark(Point::new(x + 6.0, at.y - 4.5), Mark { shape, tint, size: 5.0 });
        svg.text(Point::new(x + 16.0, at.y), 160.0, style, name);
        x += 34.0 + svg.width(name, style);
    }
}
