//! The moving parts of the stage: messages on the canvas, and the countdown ring on each card.

use std::rc::Rc;

use ha_lab_engine::player::Flight;
use ha_lab_sim::{Loss, MachineId};
use ha_lab_text::gist;
use ha_lab_view as view;
use ha_lab_view::messages::{self, LANE_OFFSET};
use ha_lab_view::{Path, Tint, service_stage};
use litemap::LiteMap;

use super::painter::Painter;
use crate::browser::by_id;
use crate::core::Lab;

/// How long the cross for a lost message is visible, in real time.
const CROSS_MS: f64 = 1_400.0;
/// The circumference of a countdown ring.
const RING_LENGTH: f64 = std::f64::consts::TAU * 7.0;

/// The canvas of one run's stage.
pub struct Animation {
    painter: Painter,
    /// The path from one machine to another, and whether it is travelled in reverse. Each is computed on first use.
    routes: LiteMap<(u8, u8), Rc<(Path, bool)>>,
}

impl Animation {
    /// Returns the animation for a run's canvas, if that is on the page.
    pub fn attach(lab: &Lab) -> Option<Self> {
        let mut painter = Painter::new(&lab.id("canvas"))?;
        painter.resize(lab.plan().width, lab.plan().height);
        Some(Self { painter, routes: LiteMap::new() })
    }

    /// Whether the canvas is still on the page.
    pub fn is_attached(&self) -> bool {
        self.painter.is_attached()
    }

    #[inline(never)]
    fn paint_service(&self, lab: &Lab) {
        self.painter.clear();
        for message in
            service_stage::moving(lab.player(), lab.plan(), lab.pace().speed_permille, lab.env().reduced_motion)
        {
            if message.is_lost {
                self.painter.cross(message.at, 0.0);
            } else {
                self.painter.mark(message.at, message.mark, false);
            }
        }
    }

    /// Paints the messages and the countdown rings at the playhead.
    pub fn paint(&mut self, lab: &Lab) {
        if lab.plan().service.is_some() {
            return self.paint_service(lab);
        }
        update_rings(lab);
        let Self { painter, routes } = self;
        painter.clear();
        let now = lab.player().now();
        let speed = u64::from(lab.pace().speed_now(now));
        let plan = lab.plan();

        let mut route = |from: MachineId, to: MachineId| -> Rc<(Path, bool)> {
            Rc::clone(routes.entry((from.number(), to.number())).or_insert_with(|| Rc::new(plan.route(from, to))))
        };
        let mut groups: LiteMap<(MachineId, MachineId), Vec<&Flight>> = LiteMap::new();
        for flight in lab.player().flights().filter(|flight| !lab.is_probe(flight)) {
            groups.entry((flight.from, flight.to)).or_default().push(flight);
        }

        let is_cut = |link: &view::Link| lab.is_cut(link);
        for ((from, to), flights) in &groups {
            let cached = route(*from, *to);
            let moving: Vec<_> = flights.iter().copied().filter(|flight| !flight.held).collect();
            if let Some(per_s) = messages::stream_rate(&moving, lab.pace(), now) {
                let tint = moving.first().map_or(Tint::Line, |flight| view::mark(flight.brief.kind).tint);
                painter.stream(&cached.0, tint, per_s);
            } else {
                for flight in moving {
                    let at = messages::position(&cached, flight, now, lab.env().reduced_motion);
                    let mark = view::mark(flight.brief.kind);
                    painter.mark(at, mark, false);
                    if let Some(label) = gist::vote_label(lab.lang(), flight.brief.kind) {
                        painter.label(at, label, mark.tint);
                    }
                }
            }
            let shows_held = || lab.details() || messages::shows_held(lab.player().world(), *to);
            for (position, flight) in flights.iter().filter(|flight| flight.held && shows_held()).take(6).enumerate() {
                let at = messages::held_position(&cached, plan.cut_point(*from, *to, is_cut), position);
                painter.mark(at, view::mark(flight.brief.kind), true);
            }
        }
        let lasting_us = CROSS_MS * speed as f64;
        for lost in lab.player().losses().filter(|lost| !lab.is_probe(&lost.flight)) {
            let age = now.since(lost.at) as f64 / lasting_us.max(1.0);
            if age >= 1.0 {
                continue;
            }
            let cached = route(lost.flight.from, lost.flight.to);
            let (path, reversed) = (&cached.0, cached.1);
            let end = 1.0 - 12.0 / path.length().max(24.0);
            let share = view::progress(lost.at, lost.flight.sent, lost.flight.arrives).clamp(0.08, end);
            let in_flight = path.lane(share, reversed, LANE_OFFSET);
            let at = match lost.why {
                Loss::Cut => plan.cut_point(lost.flight.from, lost.flight.to, is_cut).unwrap_or(in_flight),
                _ => in_flight,
            };
            painter.cross(at, age);
        }
    }
}

/// Sets the countdown ring on each card. This writes to the DOM directly, because it changes in every frame.
pub fn update_rings(lab: &Lab) {
    let world = lab.player().world();
    let layout = &world.config().layout;
    let members = layout.members.iter().filter(|_| world.config().shape().is_managed());
    for id in layout.data.iter().chain(members) {
        if let Some(ring) = by_id(&lab.id(&format!("ring-{}", id.number()))) {
            let fill = view::simple_card::timer_fill(world, *id);
            let dashes = format!("{} {}", view::tenths(fill * RING_LENGTH), view::tenths(RING_LENGTH));
            let _ = ring.set_attribute("stroke-dasharray", &dashes);
        }
    }
}
