//! Reconstructs the failures and repairs before and during an outage.
//!
//! Events aren't recorded during a study. A chunk depends only on its seed and number, so it is rerun up to the outage
//! while recording each state change.

use std::collections::VecDeque;

use ha_lab_sim::Micros;
use serde::Serialize;

use super::engine::{Chunk, NodeState};
use super::limits;
use super::tally::SimulatedOutage;

/// An outage, with what led to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct History {
    /// The outage.
    pub outage: SimulatedOutage,
    /// The nodes that were down before the first event.
    pub down_before: Vec<u8>,
    /// The zones that were down before the first event.
    pub zones_down_before: Vec<u8>,
    /// The dependencies that were down before the first event.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub supports_away_before: Vec<u8>,
    /// The leader before the first event.
    pub leader_before: Option<u8>,
    /// The last events before the outage, the one that caused it, and the first events during it.
    pub events: Vec<Event>,
    /// The number of later events during the outage that were omitted.
    pub left_out: u64,
}

/// An event in an outage's history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Event {
    /// The time since the start of the chunk.
    pub at_us: Micros,
    /// The index of the affected node, zone or dependency.
    pub node: u8,
    /// What happened.
    pub what: EventKind,
}

/// The kind of a history event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum EventKind {
    /// The node failed.
    Failed,
    /// The node failed without being detected.
    FailedUnseen,
    /// The node's failure was detected.
    Found,
    /// The node was repaired.
    Repaired,
    /// The node was taken down for maintenance.
    TakenDown,
    /// The node's maintenance ended.
    Maintained,
    /// A zone failed. `node` is the zone's index.
    ZoneFailed,
    /// A zone recovered. `node` is the zone's index.
    ZoneBack,
    /// The node became leader.
    Leads,
    /// A dependency went down. `node` is its index in `supports`.
    SupportAway,
    /// A dependency recovered. `node` is its index in `supports`.
    SupportBack,
}

/// The state of the system at one instant.
#[derive(Clone, PartialEq, Eq)]
struct SystemState {
    nodes: Vec<NodeState>,
    leader: Option<u8>,
    zones: Vec<bool>,
    supports: Vec<bool>,
}

impl SystemState {
    fn of(chunk: &Chunk) -> Self {
        let (nodes, leader) = chunk.nodes();
        Self {
            nodes: nodes.to_vec(),
            leader,
            zones: chunk.zones_down().collect(),
            supports: chunk.dependencies_up().collect(),
        }
    }

    fn down(&self) -> Vec<u8> {
        (0..).zip(&self.nodes).filter(|(_, state)| **state != NodeState::Up).map(|(node, _)| node).collect()
    }

    /// Returns the events that lead from this state to `later`.
    fn until<'a>(&'a self, later: &'a Self, at_us: Micros) -> impl Iterator<Item = Event> + 'a {
        let pairs = (0..).zip(self.nodes.iter().zip(&later.nodes));
        let nodes = pairs.filter_map(move |(node, (before, after))| {
            let kind = change(*before, *after)?;
            Some(Event { at_us, node, what: kind })
        });
        let zones = (0..).zip(self.zones.iter().zip(&later.zones)).filter(|(_, (before, after))| before != after);
        let zones = zones.map(move |(node, (_, down))| Event {
            at_us,
            node,
            what: if *down { EventKind::ZoneFailed } else { EventKind::ZoneBack },
        });
        let elected = later.leader.filter(|_| later.leader != self.leader);
        let dependencies =
            (0..).zip(self.supports.iter().zip(&later.supports)).filter(|(_, (before, after))| before != after);
        let dependencies = dependencies.map(move |(node, (_, is_up))| Event {
            at_us,
            node,
            what: if *is_up { EventKind::SupportBack } else { EventKind::SupportAway },
        });
        zones.chain(dependencies).chain(nodes).chain(elected.map(|node| Event { at_us, node, what: EventKind::Leads }))
    }
}

fn change(before: NodeState, after: NodeState) -> Option<EventKind> {
    match (before, after) {
        (NodeState::Up, NodeState::Undetected) => Some(EventKind::FailedUnseen),
        (NodeState::Up, NodeState::Waiting | NodeState::Repairing) => Some(EventKind::Failed),
        (NodeState::Undetected, NodeState::Waiting | NodeState::Repairing) => Some(EventKind::Found),
        (NodeState::Repairing, NodeState::Up) => Some(EventKind::Repaired),
        (NodeState::Up, NodeState::Maintained) => Some(EventKind::TakenDown),
        (NodeState::Maintained, NodeState::Up) => Some(EventKind::Maintained),
        _ => None,
    }
}

/// Reruns a chunk to the end of an outage and returns its history.
pub(super) fn history(mut chunk: Chunk, outage: SimulatedOutage) -> History {
    let end = outage.from_us + outage.length_us;
    let mut events = VecDeque::new();
    let (mut during, mut left_out) = (0, 0);
    let mut before = SystemState::of(&chunk);
    // Include the final instant, in which the new leader ends the outage.
    while chunk.step(end + 1) {
        let after = SystemState::of(&chunk);
        let at_us = chunk.now();
        let has_started = at_us > outage.from_us || chunk.down_since() == Some(outage.from_us);
        for event in before.until(&after, at_us) {
            if at_us > outage.from_us {
                during += 1;
                if during > limits::HISTORY_DURING {
                    left_out += 1;
                    continue;
                }
            } else if events.len() == limits::HISTORY_BEFORE {
                events.pop_front();
            }
            events.push_back((before.clone(), event));
        }
        before = after;
        if has_started && chunk.down_since().is_none() {
            break;
        }
    }
    let first = events.front().map_or(&before, |(state, _)| state);
    let (down_before, leader_before) = (first.down(), first.leader);
    let zones_down_before = (0..).zip(&first.zones).filter(|(_, down)| **down).map(|(zone, _)| zone).collect();
    let supports_away_before =
        (0..).zip(&first.supports).filter(|(_, is_up)| !**is_up).map(|(dependency, _)| dependency).collect();
    let events = events.into_iter().map(|(_, event)| event).collect();
    History { outage, down_before, zones_down_before, supports_away_before, leader_before, events, left_out }
}
