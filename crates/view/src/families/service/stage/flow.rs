//! The messages that move on a service's stage. Each is a message of the trace.
//!
//! On a LAN, messages are too fast and too many to see. So each link shows a sample of them, which start when they were sent but
//! travel more slowly. In slow motion, all messages are drawn where they really are.

use std::borrow::Cow;

use ha_lab_engine::player::{Flight, Player};
use ha_lab_sim::{Event, MachineId, Micros};
use ha_lab_systems::ha::message::Kind;
use litemap::LiteMap;

use super::ServiceStage;
use super::picture::barrier;
use crate::drawing::geometry::Point;
use crate::stage::card::node::is_probe_message;
use crate::stage::layout::StageLayout;
use crate::stage::marks::{Mark, Shape, mark, mark_of, progress};
use crate::stage::messages::LANE_OFFSET;

/// The real time for which a sampled message travels.
const TRAVEL_US: Micros = 700_000;
/// The most requests that are on one link at a time. Of every other kind of message, there is one.
const REQUESTS_PER_LINK: u64 = 3;
/// Above this speed, only the links' widths show the traffic.
const MAX_SPEED_PERMILLE: u32 = 5_000;
/// The most events that are searched, and the most messages that are drawn.
const MAX_EVENTS: usize = 30_000;
const MAX_MESSAGES: usize = 240;

/// A message on the stage.
#[derive(Clone, Copy, Debug)]
pub struct Moving {
    /// The message, with its real times.
    pub flight: Flight,
    /// Its position.
    pub at: Point,
    /// Its shape, color and size.
    pub mark: Mark,
    /// Whether it can't get any further, and is drawn as a cross.
    pub is_lost: bool,
}

/// Returns the messages to draw at this playback speed. With `reduced_motion`, requests are left out, and other messages make
/// three stops instead of gliding.
pub(crate) fn moving(player: &Player, stage: &StageLayout, speed_permille: u32, reduced_motion: bool) -> Vec<Moving> {
    let Some(service) = stage.service.as_deref().filter(|_| speed_permille <= MAX_SPEED_PERMILLE) else {
        return Vec::new();
    };
    let (world, now) = (player.world(), player.now());
    let travel_us = (TRAVEL_US * u64::from(speed_permille.min(2_000)) / 1_000).max(REQUESTS_PER_LINK);
    let is_slow = |flight: &Flight| !flight.held && flight.arrives.since(flight.sent) >= travel_us;
    let slow = player
        .flights()
        .filter(|flight| is_slow(flight) && !is_probe_message(world, flight.from, flight.to, &flight.brief));
    let flights = sample(player, service, travel_us).into_iter().chain(slow.copied());
    let place = |flight: Flight| {
        let Flight { sent, arrives, .. } = flight;
        let [from, to] = [flight.from, flight.to].map(|machine| world.network().host(machine).unwrap_or(machine));
        let share = progress(now, sent, arrives.max(sent.after(travel_us)));
        let share = if reduced_motion { ((share * 3.0).floor().min(2.0) + 0.5) / 3.0 } else { share };
        let link =
            stage.links.iter().find(|link| link.pairs.iter().any(|pair| *pair == (from, to) || *pair == (to, from)));
        let path = match link {
            Some(link) => Cow::Borrowed(&link.path),
            None if is_slow(&flight) && stage.has(from) && stage.has(to) => Cow::Owned(service.route(from, to).0),
            None => return None,
        };
        let is_reversed = service.router.is_reversed(from, to);
        let stop = if !world.network().passes(from, to) {
            let at = barrier(service, &path);
            if is_reversed { 1.0 - at } else { at }
        } else if player.losses().any(|lost| lost.flight.id == flight.id) {
            0.85
        } else {
            f64::INFINITY
        };
        let mark = mark_of(&flight.brief);
        // Requests run on their link, and everything else beside it.
        let aside = if mark.shape == Shape::Dot { 0.0 } else { LANE_OFFSET };
        let at = path.lane(share.min(stop), is_reversed, aside);
        Some(Moving { flight, at, mark: Mark { size: mark.size * 0.8, ..mark }, is_lost: share >= stop })
    };
    let is_wanted = |flight: &Flight| !reduced_motion || mark(flight.brief.kind).shape != Shape::Dot;
    flights.filter(is_wanted).filter_map(place).take(MAX_MESSAGES).collect()
}

/// Whether a kind of message only acknowledges or checks, and would hide the others.
fn is_routine(kind: Kind) -> bool {
    use Kind::{
        Ack, AppendReply, CacheUpdate, Check, CheckReply, Commit, Done, HeartbeatReply, Hello, Info, Kept, Miss, Pong,
        Report,
    };
    matches!(
        kind,
        Done | Miss
            | CacheUpdate
            | Check
            | CheckReply
            | HeartbeatReply
            | AppendReply
            | Ack
            | Commit
            | Kept
            | Pong
            | Info
            | Report
            | Hello
    )
}

/// Returns the first message of each shape on each link in each period, of those that are still travelling on the stage. The
/// periods are fixed, so a message stays in the sample from one frame to the next.
fn sample(player: &Player, service: &ServiceStage, travel_us: Micros) -> Vec<Flight> {
    let (world, now) = (player.world(), player.now());
    let machines = (0..world.config().layout.machines()).map(MachineId::from_index);
    let ports: Vec<MachineId> = machines.map(|machine| service.router.first_of_bundle(machine)).collect();
    let mut first = LiteMap::<_, Flight>::new();
    for record in
        player.recent_events().rev().take(MAX_EVENTS).take_while(|record| now.since(record.at) < 2 * travel_us)
    {
        let Event::Sent { id, from, to, wire, arrives, brief } = record.event else { continue };
        if is_routine(brief.kind) || arrives.since(record.at) >= travel_us || is_probe_message(world, from, to, &brief)
        {
            continue;
        }
        let (shape, link) = (mark(brief.kind).shape, (ports.get(from.index()), ports.get(to.index())));
        let period = record.at.us() / if shape == Shape::Dot { travel_us / REQUESTS_PER_LINK } else { travel_us };
        first
            .insert((link, shape, period), Flight { id, from, to, wire, sent: record.at, arrives, held: false, brief });
    }
    first.values().copied().filter(|flight| now.since(flight.sent) < travel_us).collect()
}
