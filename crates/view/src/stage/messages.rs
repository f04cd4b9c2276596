//! The messages that move on the stage: where each is drawn, which one is under the pointer, and the action that drops it.

use ha_lab_engine::player::{Flight, Pace, Player};
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{MachineId, SimTime, World};
use ha_lab_systems::ha::Ha;

use crate::drawing::geometry::{Path, Point};
use crate::stage::card::node::{current_routes, is_probe_message};
use crate::stage::layout::StageLayout;
use crate::stage::marks::{is_crowded, progress};

/// The distance between a link and the messages that travel along it.
pub(crate) const LANE_OFFSET: f64 = 4.0;
/// The most messages on one route that are always drawn singly while the run is paused, when they can't flicker.
const MAX_SINGLE_PAUSED: usize = 24;

/// Returns the position of a moving message on its route. With reduced motion, it makes three stops instead of gliding.
pub fn position(route: &(Path, bool), flight: &Flight, now: SimTime, reduced_motion: bool) -> Point {
    let share = progress(now, flight.sent, flight.arrives);
    let share = if reduced_motion { ((share * 3.0).floor().min(2.0) + 0.5) / 3.0 } else { share };
    route.0.lane(share, route.1, LANE_OFFSET)
}

/// Returns the messages per second of real time, if the messages that move along one route are too many to draw singly.
pub(crate) fn stream_rate(moving: &[&Flight], pace: &Pace, now: SimTime) -> Option<f64> {
    if !pace.playing && moving.len() <= MAX_SINGLE_PAUSED {
        return None;
    }
    let speed_permille = u64::from(pace.speed_now(now));
    let flight_us: u64 = moving.iter().map(|flight| flight.arrives.since(flight.sent)).sum();
    let mean_us = flight_us.checked_div(moving.len() as u64).unwrap_or(0);
    is_crowded(moving.len(), mean_us, speed_permille)
        .then(|| moving.len() as f64 * speed_permille as f64 * 1_000.0 / mean_us.max(1) as f64)
}

/// Returns the drawn message that is nearest to `point` and within `radius` of it, with its position.
pub fn nearest(
    player: &Player,
    plan: &StageLayout,
    (pace, reduced_motion): (&Pace, bool),
    point: Point,
    radius: f64,
) -> Option<(Flight, Point)> {
    let is_hidden = crate::families::cluster::manager::hidden_messages(player, plan);
    let nearest = |marks: &mut dyn Iterator<Item = (Flight, Point)>| {
        marks
            .filter(|(flight, at)| at.distance(point) <= radius && !is_hidden(flight))
            .min_by(|a, b| a.1.distance(point).total_cmp(&b.1.distance(point)))
    };
    if plan.service.is_some() {
        let drawn = crate::families::moving(player, plan, pace.speed_permille, reduced_motion).into_iter();
        let in_flight = drawn.filter(|message| !message.is_lost && message.flight.arrives > player.now());
        return nearest(&mut in_flight.map(|message| (message.flight, message.at)));
    }
    let is_drawn =
        |flight: &&Flight| !flight.held && !is_probe_message(player.world(), flight.from, flight.to, &flight.brief);
    let mut moving: Vec<&Flight> = player.flights().filter(is_drawn).collect();
    ha_lab_systems::sort::by_key(&mut moving, |flight| (flight.from, flight.to));
    let routes = moving.chunk_by(|one, other| (one.from, one.to) == (other.from, other.to));
    let mut marks = routes.filter(|flights| stream_rate(flights, pace, player.now()).is_none()).flat_map(|flights| {
        let route = plan.route(flights[0].from, flights[0].to);
        flights.iter().map(move |flight| (**flight, position(&route, flight, player.now(), reduced_motion)))
    });
    nearest(&mut marks)
}

/// Returns the action that drops the message with this ID, if it is moving.
pub fn drop_action(player: &Player, id: u64) -> Option<Action> {
    let message = player.world().in_flight().find(|message| message.id == id)?;
    let earlier = player
        .world()
        .in_flight()
        .filter(|other| (other.from, other.to) == (message.from, message.to) && other.id < id);
    let [from, to] = [message.from, message.to].map(|machine| Target::of(player.run().layout(), machine));
    Some(Action::DropMessage { from, to, position: u16::try_from(earlier.count()).ok()? })
}

/// Returns the width of the line for a stream of messages, which grows with their rate.
pub(crate) fn stream_width(messages_per_s: f64) -> f64 {
    (messages_per_s.sqrt() / 3.0).clamp(2.5, 7.0)
}

/// Returns the position of a held message. Held messages queue up in their lane, in front of the cut.
pub(crate) fn held_position((path, reversed): &(Path, bool), cut: Option<Point>, place: usize) -> Point {
    let barrier = cut.map_or(0.5, |at| path.nearest(at));
    let barrier = if *reversed { 1.0 - barrier } else { barrier };
    let back = (14.0 + 12.0 * place as f64) / path.length().max(1.0);
    path.lane((barrier - back).max(0.02), *reversed, LANE_OFFSET)
}

/// Whether the stage draws the messages that wait for a machine. Once nothing is routed to a dead one, they would only distract.
pub(crate) fn shows_held(world: &World<Ha>, to: MachineId) -> bool {
    world.machine(to).status().has_process() || current_routes(world).iter().any(|(_, target)| *target == Some(to))
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::Scenario;

    use super::*;
    use crate::stage::layout::RouterKind;

    #[test]
    fn a_click_near_a_message_drops_that_message() {
        let mut player = Player::new(Scenario::default());
        let plan = StageLayout::new(player.run().layout(), RouterKind::Proxy, 1000.0, 550.0);
        // At this speed, only pausing turns the streams into single messages.
        let mut pace = Pace::new(100_000);
        pace.playing = false;
        let mut hits = 0;
        for step in 0..40 {
            player.seek(SimTime::from_us(1_000_000 + step * 53_000));
            for flight in player.flights().filter(|flight| !flight.held) {
                let at = position(&plan.route(flight.from, flight.to), flight, player.now(), false);
                let Some((hit, hit_at)) = nearest(&player, &plan, (&pace, false), at, 1.0) else {
                    assert!(is_probe_message(player.world(), flight.from, flight.to, &flight.brief));
                    continue;
                };
                assert!(hit_at.distance(at) <= 1.0);
                let mut copy = player.clone();
                copy.act(drop_action(&player, hit.id).expect("it is moving")).expect("it can be dropped");
                assert_eq!(copy.losses().last().map(|lost| lost.flight.id), Some(hit.id));
                hits += 1;
            }
            assert_eq!(nearest(&player, &plan, (&pace, false), Point::new(0.0, 0.0), 20.0), None);
        }
        assert!(hits > 10, "{hits}");
    }
}
