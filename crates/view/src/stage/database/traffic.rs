//! The messages on the stage, and the labels that say why requests fail.

use ha_lab_engine::player::{Flight, Pace};
use ha_lab_sim::{Loss, MachineId};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_text::gist;
use litemap::LiteMap;

use super::Picture;
use super::wires::is_cut;
use crate::failed_requests::{failed_requests, window_us};
use crate::figure::{TextStyle, width};
use crate::messages::{LANE_OFFSET, held_position, position, shows_held, stream_rate, stream_width};
use crate::{Mark, Path, Point, Rect, StageLayout, Tint, is_probe_message, mark, progress};

/// How long the cross for a lost message is visible, in real time.
const CROSS_MS: f64 = 1_400.0;
/// The most messages that are drawn waiting on one route.
const MAX_HELD: usize = 6;
/// The height of a failure's label, with its margin.
const LABEL_HEIGHT: f64 = 26.0;
/// The width of a failure's label without its text.
const LABEL_PADDING: f64 = 21.0;
/// The width and height of the longest label of a vote, with its message.
const VOTE_LABEL: (f64, f64) = (44.0, 26.0);

/// Something that is drawn over the wires.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Traffic<'a> {
    /// A message in flight, with the word above it if it is part of an election.
    Moving(Point, Mark, Option<&'static str>),
    /// A message that waits in front of a cut or a machine that doesn't run.
    Held(Point, Mark),
    /// Messages that are too many or too fast to follow, as a line of this width.
    Stream(&'a Path, Tint, f64),
    /// The cross for a lost message, and its opacity.
    Lost(Point, f64),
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

/// A label that says why requests have just failed at a machine.
#[derive(Clone, Debug, PartialEq)]
pub struct FailureLabel {
    /// The machine.
    pub machine: MachineId,
    /// The point above which the label is centered.
    pub at: Point,
    /// The reason.
    pub text: String,
}

/// Adds a message to those with a label, unless its label would overlap one of theirs.
fn claim_room(labelled: &mut Vec<Point>, at: Point) -> bool {
    let is_free =
        labelled.iter().all(|other| (other.x - at.x).abs() >= VOTE_LABEL.0 || (other.y - at.y).abs() >= VOTE_LABEL.1);
    labelled.extend(is_free.then_some(at));
    is_free
}

impl Picture<'_> {
    /// Calls `paint` for the messages of a run that plays at this pace, and then for those that were lost. Probes are left out.
    pub fn traffic(&self, pace: &Pace, reduced_motion: bool, paths: &mut Paths, mut paint: impl FnMut(Traffic)) {
        let now = self.player.now();
        let mut groups: LiteMap<(MachineId, MachineId), Vec<&Flight>> = LiteMap::new();
        for flight in self.player.flights().filter(|flight| !self.is_probe(flight)) {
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
                    let label = gist::vote_label(self.lang, kind).filter(|_| claim_room(&mut labelled, at));
                    paint(Traffic::Moving(at, mark(kind), label));
                }
            }
            let held = flights.iter().filter(|flight| flight.held && (self.details || shows_held(self.world, to)));
            for (place, flight) in held.take(MAX_HELD).enumerate() {
                paint(Traffic::Held(held_position(route, self.cut_point(from, to), place), mark(flight.brief.kind)));
            }
        }
        let visible_us = (CROSS_MS * f64::from(pace.speed_now(now))).max(1.0);
        for lost in self.player.losses() {
            let opacity = 1.0 - now.since(lost.at) as f64 / visible_us;
            if opacity <= 0.0 || self.is_probe(&lost.flight) {
                continue;
            }
            let Flight { from, to, sent, arrives, .. } = lost.flight;
            let (path, reversed) = paths.get(self.stage, from, to);
            let share = progress(lost.at, sent, arrives).clamp(0.08, 1.0 - 12.0 / path.length().max(24.0));
            let at_cut = if lost.why == Loss::Cut { self.cut_point(from, to) } else { None };
            paint(Traffic::Lost(at_cut.unwrap_or_else(|| path.lane(share, *reversed, LANE_OFFSET)), opacity));
        }
    }

    fn is_probe(&self, flight: &Flight) -> bool {
        is_probe_message(self.world, flight.from, flight.to, &flight.brief)
    }

    fn cut_point(&self, from: MachineId, to: MachineId) -> Option<Point> {
        self.stage.cut_point(from, to, |link| is_cut(self.world, link))
    }

    /// Returns the labels that say why requests fail in a run that plays at this speed.
    pub fn failures(&self, speed_permille: u32) -> Vec<FailureLabel> {
        let label = |(machine, failure)| {
            let rect = self.stage.rect(machine);
            // There is no room above the clients, or between a machine and the heading of its side or zone.
            let is_client = matches!(self.world.config().layout.part(machine), Part::Client(_));
            let mut areas = self.stage.areas.iter().filter(|area| area.machines.contains(&machine));
            let is_below = is_client || areas.any(|area| rect.y - area.rect.y < 1.5 * LABEL_HEIGHT);
            let y = if is_below { (rect.bottom() + LABEL_HEIGHT).min(self.stage.height) } else { rect.y };
            let at = Point::new(rect.centre().x, y);
            FailureLabel { machine, at, text: gist::failure(self.lang, failure, self.names) }
        };
        let mut failures = failed_requests(self.player, window_us(self.player, speed_permille));
        // The label would contradict the card of a node that has become master since.
        failures
            .retain(|(machine, why)| *why != gist::Failure::NotMaster || current_master(self.world) != Some(*machine));
        ha_lab_systems::sort::by_key(&mut failures, |(machine, _)| *machine);
        without_overlaps(failures.into_iter().map(label), self.stage.width)
    }
}

/// Keeps labels on the stage and apart. Neighbours with the same text share a label, and another text moves up.
fn without_overlaps(labels: impl Iterator<Item = FailureLabel>, stage_width: f64) -> Vec<FailureLabel> {
    let bounds = |FailureLabel { at, text, .. }: &FailureLabel| {
        Rect::centred(at.x, at.y, width(text, TextStyle::bold(12.5, "")) + LABEL_PADDING, LABEL_HEIGHT - 4.0)
    };
    let mut placed: Vec<FailureLabel> = Vec::new();
    for mut label in labels {
        let half = bounds(&label).w / 2.0;
        label.at.x = label.at.x.min(stage_width - half).max(half);
        match placed.iter_mut().find(|other| bounds(other).overlaps(bounds(&label))) {
            Some(other) if other.text == label.text => other.at.x = f64::midpoint(other.at.x, label.at.x),
            Some(other) => {
                label.at.y = other.at.y - bounds(other).h;
                placed.push(label);
            }
            None => placed.push(label),
        }
    }
    placed
}
