//! The messages in flight, with everything needed to draw them.

use std::collections::VecDeque;

use ha_lab_sim::{Event, Fault, Loss, MachineId, SimTime, Wire};

use super::limits;
use crate::ha::Ha;
use crate::ha::message::{Brief, Kind};

/// A message in flight. Its progress is (now − sent) / (arrives − sent).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Flight {
    /// The message's ID.
    pub id: u64,
    /// Sender.
    pub from: MachineId,
    /// Receiver.
    pub to: MachineId,
    /// Datagram or connection.
    pub wire: Wire,
    /// When the message was sent or, on a connection, last resent.
    pub sent: SimTime,
    /// The expected arrival time; [`SimTime::NEVER`] while the message is held.
    pub arrives: SimTime,
    /// Whether the message is held because its connection cannot carry it now.
    pub held: bool,
    /// The message's summary.
    pub brief: Brief,
}

/// A message that was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lost {
    /// The message as it was before the loss.
    pub flight: Flight,
    /// When it was lost.
    pub at: SimTime,
    /// Why it was lost.
    pub why: Loss,
}

/// All messages in flight, ordered by ID, and the most recently lost ones.
#[derive(Clone, Debug, Default)]
pub struct Flights {
    /// The oldest usually arrive first, so removal from the front must be cheap.
    in_flight: VecDeque<Flight>,
    lost: VecDeque<Lost>,
    /// Bit *i*: the last input that can make machine *i* confirm a read was a probe's.
    serving_probes: u64,
}

/// Whether a linearizable read causes messages of this kind. They don't name their request, so a probe's are known by their cause.
fn confirms_read(kind: Kind) -> bool {
    use Kind::{Heartbeat, HeartbeatReply, ReadIndex, ReadIndexReply, SyncReply, SyncRequest};
    matches!(kind, Heartbeat | HeartbeatReply | ReadIndex | ReadIndexReply | SyncRequest | SyncReply)
}

impl Flights {
    /// Returns the messages in flight, ordered by ID.
    pub fn flying(&self) -> &VecDeque<Flight> {
        &self.in_flight
    }

    /// Returns the recently lost messages, oldest first.
    pub fn lost(&self) -> impl DoubleEndedIterator<Item = &Lost> {
        self.lost.iter()
    }

    fn find(&self, id: u64) -> Option<usize> {
        self.in_flight.binary_search_by_key(&id, |flight| flight.id).ok()
    }

    /// Records an event. Returns whether it concerns a probe's message.
    pub fn event(&mut self, at: SimTime, event: &Event<Ha>) -> bool {
        match *event {
            Event::Sent { id, from, to, wire, arrives, mut brief } => {
                brief.is_probe |= confirms_read(brief.kind) && self.serving_probes >> from.index() & 1 == 1;
                if self.in_flight.len() < limits::FLIGHTS {
                    self.in_flight.push_back(Flight { id, from, to, wire, sent: at, arrives, held: false, brief });
                }
                brief.is_probe
            }
            Event::Held { id, .. } => self.change(id, |flight| {
                flight.held = true;
                flight.arrives = SimTime::NEVER;
            }),
            Event::Resent { id, arrives, .. } => self.change(id, |flight| {
                flight.held = false;
                flight.sent = at;
                flight.arrives = arrives;
            }),
            Event::Arrived { id, to, brief, .. } => {
                let flight = self.find(id).and_then(|index| self.in_flight.remove(index));
                let is_probe = flight.map_or(brief, |flight| flight.brief).is_probe;
                if matches!(
                    brief.kind,
                    Kind::ReadRequest | Kind::ReadIndex | Kind::SyncRequest | Kind::Heartbeat | Kind::VoteGranted
                ) {
                    self.serving_probes = self.serving_probes & !(1 << to.index()) | u64::from(is_probe) << to.index();
                }
                is_probe
            }
            Event::Fired { machine, .. } => {
                self.serving_probes &= !(1 << machine.index());
                false
            }
            Event::Lost { id, why, .. } => {
                let Some(flight) = self.find(id).and_then(|index| self.in_flight.remove(index)) else { return false };
                self.record_loss(Lost { flight, at, why });
                flight.brief.is_probe
            }
            // This transmission is lost, although the message stays in flight.
            Event::Fault { fault: Fault::DropMessage { id, retransmits: true, .. }, .. } => {
                if let Some(index) = self.find(id) {
                    self.record_loss(Lost { flight: self.in_flight[index], at, why: Loss::Dropped });
                }
                false
            }
            _ => false,
        }
    }

    fn record_loss(&mut self, lost: Lost) {
        if self.lost.len() == limits::LOSSES {
            self.lost.pop_front();
        }
        self.lost.push_back(lost);
    }

    fn change(&mut self, id: u64, change: impl FnOnce(&mut Flight)) -> bool {
        let Some(index) = self.find(id) else { return false };
        change(&mut self.in_flight[index]);
        self.in_flight[index].brief.is_probe
    }
}
