//! What moves: messages on the canvas, and the countdown on each card.

use std::rc::Rc;

use ha_lab_engine::player::Flight;
use ha_lab_sim::{Loss, MachineId};
use ha_lab_view::{self as view, Path, Tint};
use litemap::LiteMap;

use super::Lab;
use crate::browser::by_id;

/// Real time for which a lost message leaves its cross.
const CROSS_MS: f64 = 1_400.0;
/// Length of the circle of a countdown ring.
pub const RING: f64 = std::f64::consts::TAU * 7.0;
/// How far beside a line messages travel.
const LANE: f64 = 4.0;

impl Lab {
    /// Draws it all for the moment that is played.
    pub(super) fn paint(&mut self) {
        if let Some(beside) = &mut self.beside {
            beside.lab.paint();
        }
        if self.whole && !self.follows {
            self.listen();
        }
        if self.spacetime.is_some() {
            return crate::spacetime::paint(self);
        }
        self.turn_rings();
        let Some(painter) = &self.painter else { return };
        painter.clear();
        let now = self.player.now();
        let speed = u64::from(self.pace.speed_now(now));
        let plan = &self.plan;
        let mut routes = self.routes.borrow_mut();
        let mut route = |from: MachineId, to: MachineId| -> Rc<(Path, bool)> {
            Rc::clone(routes.entry((from.number(), to.number())).or_insert_with(|| Rc::new(plan.route(from, to))))
        };
        let mut groups: LiteMap<(MachineId, MachineId), Vec<&Flight>> = LiteMap::new();
        for flight in self.player.flights().filter(|flight| !self.is_of_probe(flight)) {
            groups.entry((flight.from, flight.to)).or_default().push(flight);
        }
        let network = self.player.world().network();
        let is_cut =
            |link: &view::Link| !link.pairs.iter().any(|(a, b)| network.passes(*a, *b) || network.passes(*b, *a));
        for ((from, to), flights) in &groups {
            let way = route(*from, *to);
            let (path, reversed) = (&way.0, way.1);
            let free: Vec<_> = flights.iter().filter(|flight| !flight.held).collect();
            let flight_us: u64 = free.iter().map(|flight| flight.arrives.since(flight.sent)).sum();
            let mean_us = flight_us.checked_div(free.len() as u64).unwrap_or(0);
            if view::is_crowded(free.len(), mean_us, speed) {
                let tint = free.first().map_or(Tint::Line, |flight| view::mark(flight.brief.kind).tint);
                let per_s = free.len() as f64 * speed as f64 * 1_000.0 / mean_us.max(1) as f64;
                painter.stream(path, tint, per_s);
            } else {
                for flight in free {
                    let mut share = view::progress(now, flight.sent, flight.arrives);
                    if self.calm {
                        share = ((share * 3.0).floor().min(2.0) + 0.5) / 3.0;
                    }
                    painter.mark(path.lane(share, reversed, LANE), view::mark(flight.brief.kind), false);
                }
            }
            for (place, flight) in flights.iter().filter(|flight| flight.held).take(6).enumerate() {
                // A queue before the barrier, as cars stand on their side of the road.
                let barrier = plan.cut_point(*from, *to, is_cut).map_or(0.5, |at| path.nearest(at));
                let barrier = if reversed { 1.0 - barrier } else { barrier };
                let back = (14.0 + 12.0 * place as f64) / path.length().max(1.0);
                let at = path.lane((barrier - back).max(0.02), reversed, LANE);
                painter.mark(at, view::mark(flight.brief.kind), true);
            }
        }
        let lasting_us = CROSS_MS * speed as f64;
        for lost in self.player.losses().filter(|lost| !self.is_of_probe(&lost.flight)) {
            let age = now.since(lost.at) as f64 / lasting_us.max(1.0);
            if age >= 1.0 {
                continue;
            }
            let way = route(lost.flight.from, lost.flight.to);
            let (path, reversed) = (&way.0, way.1);
            let end = 1.0 - 12.0 / path.length().max(24.0);
            let share = view::progress(lost.at, lost.flight.sent, lost.flight.arrives).clamp(0.08, end);
            let on_the_way = path.lane(share, reversed, LANE);
            let at = match lost.why {
                Loss::Cut => plan.cut_point(lost.flight.from, lost.flight.to, is_cut).unwrap_or(on_the_way),
                _ => on_the_way,
            };
            painter.cross(at, age);
        }
    }

    /// The countdown on each card, written straight into the page.
    fn turn_rings(&self) {
        let world = self.player.world();
        if world.config().shape().is_managed() {
            return crate::cluster::turn_rings(self);
        }
        for id in &world.config().layout.data {
            let machine = world.machine(*id);
            let share = view::countdown(machine).map_or(0.0, |armed| {
                let now = machine.local(world.now());
                view::ring(now.us(), armed.set_at.us(), armed.deadline.us()).0
            });
            if let Some(ring) = by_id(&self.id(&format!("ring-{}", id.number()))) {
                let dashes = format!("{} {}", view::tenths(share * RING), view::tenths(RING));
                let _ = ring.set_attribute("stroke-dasharray", &dashes);
            }
        }
    }
}
