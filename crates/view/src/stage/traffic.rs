//! The messages on the stage.

use ha_lab_engine::explain::registry;
use ha_lab_engine::player::{Flight, Pace};
use ha_lab_sim::{Loss, MachineId};
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::script;
use ha_lab_text::families::cluster::manager;
use ha_lab_text::stage::gist;
use litemap::LiteMap;

use super::View;
use super::card::parts::widest;
use super::database::is_cut;
use super::marks::mark_of;
use crate::data::messages::OwnMessage;
use crate::drawing::geometry::{Path, Point, Rect};
use crate::export::figure::TextStyle;
use crate::families::cluster::manager::hidden_messages;
use crate::stage::card::node::is_probe_message;
use crate::stage::layout::StageLayout;
use crate::stage::marks::{Mark, Tint, mark, progress};
use crate::stage::messages::{LANE_OFFSET, held_position, position, shows_held, stream_rate, stream_width};

/// How long the cross for a lost message is visible, in real time.
const CROSS_MS: f64 = 1_400.0;
/// The most messages that are drawn waiting on one route.
const MAX_HELD: usize = 6;
/// The width and height of the longest label of a vote, with its message.
const VOTE_LABEL: (f64, f64) = (44.0, 26.0);

/// Something that is drawn over the wires.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Traffic<'a> {
    /// A message in flight, with the word above it if it is a vote or a notification.
    Moving(Point, Mark, Option<&'static str>),
    /// A message that waits in front of a cut or a machine that doesn't run.
    Held(Point, Mark),
    /// Messages that are too many or too fast to follow, as a line of this width.
    Stream(&'a Path, Tint, f64),
    /// The cross for a lost message, and its opacity.
    Lost(Point, f64),
    /// A message with the user's own write or read, or from their program, as a label in these bounds.
    Own(Rect, &'a str, Tint),
}

/// The path from one machine to another, and whether it is travelled in reverse. Each is computed on first use, and is valid
/// until the layout changes.
#[derive(Debug, Default)]
pub struct Paths(LiteMap<(u8, u8), (Path, bool)>);

impl Paths {
    fn get(&mut self, stage: &StageLayout, from: MachineId, to: MachineId) -> &(Path, bool) {
        self.0.entry((from.number(), to.number())).or_insert_with(|| stage.route(from, to))
    }
}

/// Adds a message to those with a label, unless its label would overlap one of theirs.
fn claim_room(labelled: &mut Vec<Point>, at: Point) -> bool {
    let is_free =
        labelled.iter().all(|other| (other.x - at.x).abs() >= VOTE_LABEL.0 || (other.y - at.y).abs() >= VOTE_LABEL.1);
    labelled.extend(is_free.then_some(at));
    is_free
}

impl View<'_> {
    /// Calls `paint` for the messages of a run that plays at this pace, and then for those that were lost. Probes are left out.
    pub fn traffic(&self, pace: &Pace, reduced_motion: bool, paths: &mut Paths, mut paint: impl FnMut(Traffic)) {
        self.marks(pace, reduced_motion, paths, &mut paint);
        let mut labelled = Vec::new();
        for flight in
            self.player.flights().filter(|flight| !flight.held && !self.stage.is_minimal() && self.has_route(flight))
        {
            let of_script =
                || (flight.brief.kind == Kind::Script).then(|| (script::label_of(&flight.brief), Tint::Vote));
            let labels = ha_lab_text::data::Labels::of(self.player.scenario(), self.lang);
            if let Some((text, tint)) =
                OwnMessage::of(self.player, flight).map(|it| it.label(labels, self.names)).or_else(of_script)
            {
                let at =
                    position(paths.get(self.stage, flight.from, flight.to), flight, self.player.now(), reduced_motion);
                let rect = Rect::centred(at.x, at.y - 10.0, widest(&text, TextStyle::bold(13.0, "")) + 10.0, 20.0);
                if flight.brief.kind != Kind::Script {
                    paint(Traffic::Own(rect, &text, tint));
                } else if claim_room(&mut labelled, at) {
                    let y = (rect.y + 10.0).min(self.stage.height - rect.h);
                    paint(Traffic::Own(self.beside_cards(Rect { y, ..rect }), &text, tint));
                }
            }
        }
    }

    fn marks(&self, pace: &Pace, reduced_motion: bool, paths: &mut Paths, mut paint: impl FnMut(Traffic)) {
        let (now, is_quiet, left_out) =
            (self.player.now(), hidden_messages(self.player, self.stage), self.pairs_left_out());
        let is_hidden = |flight: &Flight| {
            is_quiet(flight)
                || left_out.contains(&(flight.from, flight.to)) && OwnMessage::of(self.player, flight).is_none()
        };
        if self.stage.service.is_some() {
            let speed_permille = pace.speed_permille.max(pace.speed_now(now));
            for message in crate::families::moving(self.player, self.stage, speed_permille, reduced_motion)
                .into_iter()
                .filter(|it| !is_hidden(&it.flight))
            {
                paint(if message.is_lost {
                    Traffic::Lost(message.at, 1.0)
                } else {
                    Traffic::Moving(message.at, message.mark, None)
                });
            }
            return;
        }
        let mut groups: LiteMap<(MachineId, MachineId), Vec<&Flight>> = LiteMap::new();
        for flight in self.player.flights().filter(|flight| self.is_drawn(flight) && !is_hidden(flight)) {
            groups.entry((flight.from, flight.to)).or_default().push(flight);
        }
        let mut labelled = Vec::new();
        for (&(from, to), flights) in &groups {
            let route = paths.get(self.stage, from, to);
            let moving: Vec<&Flight> = flights.iter().copied().filter(|flight| !flight.held).collect();
            if let Some(per_s) = stream_rate(&moving, pace, now) {
                let tint = moving.first().map_or(Tint::Line, |flight| mark(flight.brief.kind).tint);
                paint(Traffic::Stream(&route.0, tint, stream_width(per_s)));
            } else {
                for flight in moving {
                    let (at, kind) = (position(route, flight, now, reduced_motion), flight.brief.kind);
                    let notification = self.notification_label(flight);
                    if let Some(label) =
                        notification.filter(|_| self.player.world().config().layout.balancers.contains(&to))
                    {
                        // Its way runs along the manager's box, where a label above it would have no room.
                        let w = widest(label, TextStyle::bold(13.0, "")) + 10.0;
                        let x = (at.x - w - 9.0).max(0.0);
                        paint(Traffic::Own(Rect { x, y: at.y - 10.0, w, h: 20.0 }, label, mark(kind).tint));
                        paint(Traffic::Moving(at, mark_of(&flight.brief), None));
                        continue;
                    }
                    let label = gist::vote_label(self.lang, kind)
                        .or(notification)
                        .filter(|_| !self.stage.is_minimal() && self.is_clear(at) && claim_room(&mut labelled, at));
                    paint(Traffic::Moving(at, mark_of(&flight.brief), label));
                }
            }
            // Minimal cards have no legend that would explain a queue of marks.
            if self.stage.is_minimal() {
                continue;
            }
            // Replication marks in front of a dead master would look as if it still replicated.
            let is_awaited = |kind| {
                matches!(kind, Kind::ReadRequest | Kind::WriteRequest)
                    || self.player.world().machine(to).status().has_process()
            };
            let held =
                flights.iter().filter(|it| it.held && is_awaited(it.brief.kind) && shows_held(self.player.world(), to));
            for (place, flight) in held.take(MAX_HELD).enumerate() {
                paint(Traffic::Held(held_position(route, self.cut_point(from, to), place), mark_of(&flight.brief)));
            }
        }
        let visible_us = (CROSS_MS * f64::from(pace.speed_now(now))).max(1.0);
        for lost in self.player.losses() {
            let opacity = 1.0 - now.since(lost.at) as f64 / visible_us;
            if opacity <= 0.0 || !self.is_drawn(&lost.flight) || is_hidden(&lost.flight) {
                continue;
            }
            let Flight { from, to, sent, arrives, .. } = lost.flight;
            let (path, reversed) = paths.get(self.stage, from, to);
            let share = progress(lost.at, sent, arrives).clamp(0.08, 1.0 - 12.0 / path.length().max(24.0));
            let at_cut = if lost.why == Loss::Cut { self.cut_point(from, to) } else { None };
            paint(Traffic::Lost(at_cut.unwrap_or_else(|| path.lane(share, *reversed, LANE_OFFSET)), opacity));
        }
    }

    /// Labels the notification of a znode's watch, or that of a new owner to itself or to a load balancer. ZooKeeper sends the
    /// record itself only on request.
    fn notification_label(&self, &Flight { to, ref brief, .. }: &Flight) -> Option<&'static str> {
        let (world, layout) = (self.player.world(), &self.player.world().config().layout);
        let is_of_record = brief.kind == if self.names.sessions { Kind::WatchFired } else { Kind::Map };
        let is_concerned =
            |owner: Option<u8>| layout.balancers.contains(&to) || owner.map(usize::from) == layout.data_index(to);
        let has_new_owner = || {
            registry(world).is_some_and(|record| {
                record.shards().iter().any(|shard| shard.token == brief.number && is_concerned(shard.owner))
            })
        };
        let is_labelled =
            !self.stage.is_minimal() && (brief.kind == Kind::NodeFired || is_of_record && has_new_owner());
        is_labelled.then_some(manager::texts(self.lang).notify)
    }

    /// Moves a label that a card would cover to just above or below that card.
    fn beside_cards(&self, label: Rect) -> Rect {
        let Some(card) = self.stage.places.iter().map(|place| place.rect).find(|card| card.overlaps(label)) else {
            return label;
        };
        Rect { y: if label.centre().y < card.centre().y - 1.0 { card.y - label.h } else { card.bottom() }, ..label }
    }

    /// Whether the label above a message would cover neither a card nor the manager's box.
    fn is_clear(&self, at: Point) -> bool {
        let label = Rect::centred(at.x, at.y - 22.0, 36.0, 13.0);
        label.right() <= self.stage.width
            && !self.stage.places.iter().any(|place| place.rect.overlaps(label))
            && self.stage.manager.iter().all(|frame| !frame.rect.overlaps(label))
    }

    /// Whether both ends of a message are on the stage.
    fn has_route(&self, flight: &Flight) -> bool {
        let (stage, Flight { from, to, .. }) = (self.stage, *flight);
        match &stage.subset {
            subset if subset.is_whole() => true,
            subset if subset.queue.is_some() => {
                flight.brief.kind == Kind::NodeFired && stage.link_to_hidden(from, to).is_some()
            }
            _ if !stage.has(from) || !stage.has(to) => stage.link_to_hidden(from, to).is_some(),
            _ => {
                stage.reduced.is_none()
                    || stage.direct_link(from, to).or(stage.link_to_hidden(from, to)).is_some()
                    || stage.are_apart(from, to)
            }
        }
    }

    fn is_drawn(&self, flight: &Flight) -> bool {
        self.has_route(flight) && !is_probe_message(self.player.world(), flight.from, flight.to, &flight.brief)
    }

    fn cut_point(&self, from: MachineId, to: MachineId) -> Option<Point> {
        self.stage.cut_point(from, to, |link| is_cut(self.player.world(), link))
    }
}
