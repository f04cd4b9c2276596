//! Looks up the key events and the faults before the playhead.

use ha_lab_sim::{Event, Fault, Micros, Origin, SimTime};
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::{Ha, Impact};

use crate::player::{Player, RecordedEvent};

/// Returns the key events in a time range, up to the playhead.
pub fn key_events(player: &Player, from: SimTime, until: SimTime) -> &[RecordedEvent] {
    let events = &player.key_events()[player.key_events().partition_point(|record| record.at < from)..];
    &events[..events.partition_point(|record| record.at <= until)]
}

/// Returns the faults, repairs and commands in a time range, except those of the fencing device and operations on `x`.
pub fn faults(player: &Player, from: SimTime, until: SimTime) -> impl DoubleEndedIterator<Item = (SimTime, Fault<Ha>)> {
    key_events(player, from, until).iter().filter_map(|record| match record.event {
        Event::Fault { fault: Fault::Command(_, Command::Own(_)), .. } => None,
        Event::Fault { fault, origin } if origin != Origin::Process => Some((record.at, fault)),
        _ => None,
    })
}

/// Returns the time this long before the playhead.
pub(super) fn before(player: &Player, us: Micros) -> SimTime {
    SimTime::from_us(player.now().us().saturating_sub(us))
}

/// Returns the key events after a time, newest first.
pub(super) fn events_after(player: &Player, at: SimTime) -> impl Iterator<Item = &RecordedEvent> {
    player.key_events().iter().rev().take_while(move |record| record.at > at)
}

pub(super) fn is_harm(event: &Event<Ha>) -> bool {
    matches!(event, Event::Fault { fault, .. } if Impact::of(fault) == Impact::Harm)
}

pub(super) fn harmed_since(player: &Player, at: SimTime) -> bool {
    events_after(player, at).any(|record| is_harm(&record.event))
}
