//! What the stage and the inspector show for the selected event.
//!
//! They highlight the same machines as the space-time diagram.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::Ha;

use crate::inspector::spacetime::Location;

/// Returns where the stage highlights an event. Messages and connections are highlighted between their two machines.
pub fn place(event: &Event<Ha>) -> Location {
    match *event {
        Event::Sent { from, to, .. }
        | Event::Arrived { from, to, .. }
        | Event::Lost { from, to, .. }
        | Event::Held { from, to, .. }
        | Event::Resent { from, to, .. } => Location::Between(from, to),
        Event::Opened { machine, peer } | Event::Closed { machine, peer, .. } => Location::Between(machine, peer),
        _ => Location::of(event),
    }
}

/// Returns the last event that changed a machine's role or status. If several happened at the current time, prefers the
/// selected one.
pub fn last_change(player: &Player, machine: MachineId, selected: Option<u64>) -> Option<&RecordedEvent> {
    let is_change = |record: &&RecordedEvent| match record.event {
        Event::Machine { machine: source, .. } => source == machine,
        Event::Note { machine: source, note, .. } => source == machine && note.is_turn(),
        _ => false,
    };
    just_now(player, selected).filter(is_change).or_else(|| player.key_events().iter().rfind(is_change))
}

/// Returns the selected event, if it is a key event at the playhead.
pub fn just_now(player: &Player, selected: Option<u64>) -> Option<&RecordedEvent> {
    player
        .key_events()
        .iter()
        .rev()
        .take_while(|record| record.at == player.now())
        .find(|record| Some(record.order) == selected)
}
