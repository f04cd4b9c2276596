//! What the stage and the inspector show of a chosen event.
//!
//! What always holds: they show it on the machines on which the space-time diagram marks it.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::Ha;

use super::spacetime::Location;

/// Where the stage marks an event: a message is on the way between two machines.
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

/// The last thing that changed a machine's role or state. Of several in this very instant, the chosen one.
pub fn last_change(player: &Player, machine: MachineId, chosen: Option<u64>) -> Option<&RecordedEvent> {
    let is_change = |told: &&RecordedEvent| match told.event {
        Event::Machine { machine: whose, .. } => whose == machine,
        Event::Note { machine: whose, note, .. } => whose == machine && note.is_turn(),
        _ => false,
    };
    just_now(player, chosen).filter(is_change).or_else(|| player.story().iter().rfind(is_change))
}

/// The chosen event, if it belongs to the story and the playhead stands at it.
pub fn just_now(player: &Player, chosen: Option<u64>) -> Option<&RecordedEvent> {
    player.story().iter().rev().take_while(|told| told.at == player.now()).find(|told| Some(told.order) == chosen)
}
