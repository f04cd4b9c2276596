//! A run in which the user delivers each datagram.
//!
//! A datagram is held until [`Fault::Deliver`](super::Fault::Deliver) or [`Fault::DeliverAll`](super::Fault::DeliverAll)
//! releases it. It then arrives at once, and is lost if its link is cut by then.

use super::{MachineId, Scheduled, World};
use crate::queue::Queue;
use crate::system::{MessageBrief, System, Wire};
use crate::trace::{Event, Sink};

/// The datagrams of a run by hand.
#[derive(Clone, Debug)]
pub(super) struct Held<S: System> {
    /// Oldest first.
    pub(super) datagrams: Vec<Scheduled<S>>,
    /// Whether new ones are delivered at once, because they result from delivering all.
    pub(super) is_releasing: bool,
}

impl<S: System> World<S> {
    /// Returns each datagram in flight with its ID, sender and receiver. In a run by hand, the oldest is first.
    pub fn datagrams(&self) -> impl Iterator<Item = (u64, MachineId, MachineId, &S::Message)> {
        self.held_and_queued().filter_map(|scheduled| match scheduled {
            Scheduled::Datagram { id, from, to, body } => Some((*id, *from, *to, body)),
            _ => None,
        })
    }

    /// Discards all future events.
    pub fn halt(&mut self) {
        self.queue = Queue::new();
    }

    pub(super) fn held_and_queued(&self) -> impl Iterator<Item = &Scheduled<S>> {
        self.held.iter().flat_map(|held| &held.datagrams).chain(self.queue.iter().map(|(_, scheduled)| scheduled))
    }

    #[cold]
    pub(super) fn hold_datagram(&mut self, from: MachineId, to: MachineId, body: S::Message, sink: &mut impl Sink<S>) {
        let id = self.next_message;
        self.next_message += 1;
        self.emit(sink, Event::Sent { id, from, to, wire: Wire::Datagram, arrives: self.now, brief: body.brief() });
        let datagram = Scheduled::Datagram { id, from, to, body };
        match &mut self.held {
            Some(held) if !held.is_releasing => held.datagrams.push(datagram),
            _ => self.queue.push(self.now, datagram),
        }
    }

    pub(super) fn deliver_held(&mut self, from: MachineId, to: MachineId, position: u16) {
        if let Some(held) = &mut self.held
            && let Some(index) = held.index_of(from, to, position)
        {
            self.queue.push(self.now, held.datagrams.remove(index));
        }
    }

    pub(super) fn duplicate_held(&mut self, from: MachineId, to: MachineId, position: u16, sink: &mut impl Sink<S>) {
        if let Some(held) = &self.held
            && let Some(index) = held.index_of(from, to, position)
            && let Scheduled::Datagram { body, .. } = held.datagrams[index].clone()
        {
            self.hold_datagram(from, to, body, sink);
        }
    }

    pub(super) fn deliver_all_held(&mut self) {
        let Some(held) = &mut self.held else { return };
        // Events of one instant run first in, first out, which keeps the order.
        held.is_releasing = true;
        held.datagrams.drain(..).for_each(|datagram| self.queue.push(self.now, datagram));
    }
}

impl<S: System> Held<S> {
    /// Returns the index of the datagram at this position among those from `sender` to `receiver`.
    fn index_of(&self, sender: MachineId, receiver: MachineId, position: u16) -> Option<usize> {
        let is_on_link = |index: &usize| match self.datagrams[*index] {
            Scheduled::Datagram { from, to, .. } => (from, to) == (sender, receiver),
            _ => false,
        };
        (0..self.datagrams.len()).filter(is_on_link).nth(position.into())
    }
}
