//! Dropping one message that is in flight.
//!
//! A datagram is lost. On a connection, the sender retransmits the message after a timeout, and later messages wait for it.

use super::{Fault, MachineId, Scheduled, World};
use crate::connection::{EndState, Pair};
use crate::system::{MessageBrief, System};
use crate::trace::{Event, Loss, Sink};

impl<S: System> World<S> {
    /// Returns the fault that drops a message in flight from `from` to `to`, if there is one at this `position`. The messages are
    /// counted from 0, in the order in which they were sent.
    pub fn drop_fault(&self, from: MachineId, to: MachineId, position: usize) -> Option<Fault<S>> {
        let (id, brief, connection) = self.messages_between(from, to).into_iter().nth(position)?;
        let retransmits = connection.is_some_and(|connection| self.can_retransmit(connection, from, to));
        Some(Fault::DropMessage { id, from, to, retransmits, brief })
    }

    /// Returns the datagram with this ID, while it is in flight.
    pub fn datagram(&self, wanted: u64) -> Option<&S::Message> {
        self.datagrams().find_map(|(id, .., body)| (id == wanted).then_some(body))
    }

    /// Returns the ID, summary and connection of each message in flight from `from` to `to`, ordered by ID.
    fn messages_between(&self, from: MachineId, to: MachineId) -> Vec<(u64, S::Brief, Option<u64>)> {
        let mut messages: Vec<(u64, S::Brief, Option<u64>)> = Vec::new();
        for scheduled in self.held_and_queued() {
            let message = match scheduled {
                Scheduled::Datagram { id, from: a, to: b, body } if (*a, *b) == (from, to) => (*id, body.brief(), None),
                Scheduled::Segment { connection, from: a, to: b, segment } if (*a, *b) == (from, to) => {
                    (segment.id, segment.brief, Some(*connection))
                }
                _ => continue,
            };
            messages.insert(messages.partition_point(|earlier| earlier.0 < message.0), message);
        }
        messages
    }

    /// Whether the sender's end of a connection is still open.
    fn can_retransmit(&self, connection: u64, from: MachineId, to: MachineId) -> bool {
        let pair = Pair::new(from, to);
        let state = self.connections.get(pair);
        state.is_some_and(|state| state.id == connection && state.ends[pair.side(from)] == EndState::Open)
    }

    fn take_message(&mut self, wanted: u64) -> Option<Scheduled<S>> {
        let is_wanted = |scheduled: &Scheduled<S>| match scheduled {
            Scheduled::Datagram { id, .. } => *id == wanted,
            Scheduled::Segment { segment, .. } => segment.id == wanted,
            _ => false,
        };
        match &mut self.held {
            Some(held) => held.datagrams.iter().position(is_wanted).map(|index| held.datagrams.remove(index)),
            None => self.queue.take(is_wanted),
        }
    }

    #[inline(never)]
    pub(super) fn drop_message(&mut self, id: u64, sink: &mut impl Sink<S>) {
        match self.take_message(id) {
            Some(Scheduled::Datagram { from, to, .. }) => {
                self.emit(sink, Event::Lost { id, from, to, why: Loss::Dropped });
            }
            Some(Scheduled::Segment { connection, from, to, segment }) if self.can_retransmit(connection, from, to) => {
                let pair = Pair::new(from, to);
                let side = pair.side(from);
                if self.connections.get(pair).is_some_and(|state| state.directions[side].stalled_since.is_none()) {
                    self.schedule_retransmit(pair, side);
                }
                self.hold(pair, side, segment, sink);
            }
            Some(Scheduled::Segment { connection, from, to, .. }) => {
                self.emit(sink, Event::Lost { id, from, to, why: Loss::Dropped });
                // Nobody is left to fill the gap in the stream, so the receiver never gets what follows it.
                for (later, _, on) in self.messages_between(from, to) {
                    if later > id && on == Some(connection) {
                        self.take_message(later);
                        self.emit(sink, Event::Lost { id: later, from, to, why: Loss::Closed });
                    }
                }
            }
            _ => {}
        }
    }
}
