//! The inputs and effects of a server.
//!
//! The embedder forwards every effect in order: sends, timers, writes and notes to its own outbox, the rest to the state machine
//! and the clients. The server numbers its own writes; [`InFlight`] maps the tickets of [`sim::Outbox`](ha_lab_sim::Outbox) to
//! these numbers.

use std::collections::VecDeque;
use std::panic::Location;
use std::rc::Rc;

use ha_lab_sim::{MachineId, Micros, SourceLocation, Ticket};

use super::durable::Write;
use super::log::{Command, Entry, Payload, Pos, Snapshot};
use super::members::Change;
use super::message::{Message, Timer};
use super::note::{Busy, Note};

/// The sequence number of a write since the server last started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct WriteId(pub(super) u64);

/// An input to a server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input<C: Command> {
    /// The server has just started from its durable state.
    Start,
    /// A message has arrived.
    Message {
        /// The sender.
        from: MachineId,
        /// The message.
        body: Message<C>,
    },
    /// A timer has expired.
    Timer(Timer),
    /// This write and all earlier writes are durable.
    Synced(WriteId),
    /// This write failed.
    WriteFailed(WriteId),
    /// A client proposes a command.
    Propose(C),
    /// A client requests a linearizable read (§6.4). The number identifies the read and must be unique on this server.
    ReadIndex(u64),
    /// The operator requests a leadership transfer (§3.10).
    Transfer(MachineId),
    /// The operator requests a membership change (§4).
    Change(Change),
    /// Replaces [`Input::Start`]: lead from the start, in the term for which all disks record a vote for this server.
    TakeOffice,
    /// Campaign now, without waiting for the timer.
    Campaign,
    /// Step down, because the embedder's own failure detector no longer sees a majority.
    QuorumLost,
    /// Compact the log up to `index`, given the state after that entry (§5.1).
    Compact {
        /// The last entry in the state. It must be committed.
        index: u32,
        /// The state.
        state: C::State,
    },
}

/// One effect of a step.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Effect<C: Command> {
    /// Send a message. Messages may be lost, duplicated and reordered.
    Send(MachineId, Message<C>),
    /// Set or reset the timer to a random local duration in `lo..=hi`.
    SetTimer(Timer, Micros, Micros),
    /// Cancel the timer.
    CancelTimer(Timer),
    /// Write to the disk, after all earlier writes.
    Persist(WriteId, Write<C>),
    /// An entry is committed: apply it. They come in order, without gaps.
    Committed(Pos, Payload<C>),
    /// Replace the state with this snapshot. The entries that it covers are not delivered.
    Restore(Rc<Snapshot<C>>),
    /// The proposal or change was appended at this position. It succeeds if this position commits, and has failed for good if
    /// another entry commits at the same index.
    Proposed(Pos),
    /// The server has just started and can reach this many peers.
    Reaches(u32),
    /// The proposal was forwarded to the known leader. It is lost if that leader is down.
    Forwarded,
    /// The request was refused because this server is not the leader.
    NotLeader {
        /// The leader in this server's view, if any.
        hint: Option<MachineId>,
    },
    /// The leader cannot accept the request now.
    Dropped(Busy),
    /// The read may proceed: every write acknowledged before it arrived has been applied.
    ReadReady {
        /// The read.
        ctx: u64,
        /// The read index, which has been applied.
        index: u32,
    },
    /// The read cannot be answered here and now.
    ReadRefused {
        /// The read.
        ctx: u64,
        /// The leader in this server's view, if any.
        hint: Option<MachineId>,
    },
    /// Record a note in the trace.
    Note(Note),
}

/// Effects waiting to be carried out, in order.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Outbox<C: Command> {
    effects: Vec<Effect<C>>,
    /// The source locations of the key-event notes (`Note::is_key_event`), in order.
    locations: Vec<SourceLocation>,
}

impl<C: Command> Default for Outbox<C> {
    fn default() -> Self {
        Self { effects: Vec::new(), locations: Vec::new() }
    }
}

impl<C: Command> Outbox<C> {
    /// Carries out all effects in order, including those that `carry_out` adds.
    pub fn each(&mut self, mut carry_out: impl FnMut(Effect<C>, &mut Self)) {
        self.locations.clear();
        while !self.effects.is_empty() {
            let mut oldest = std::mem::take(&mut self.effects);
            for effect in oldest.drain(..) {
                carry_out(effect, self);
            }
            if self.effects.is_empty() {
                self.effects = oldest; // reuse the allocation in the next step
            }
        }
    }

    /// Removes and returns all effects, oldest first.
    pub fn drain(&mut self) -> impl Iterator<Item = Effect<C>> {
        self.locations.clear();
        self.effects.drain(..)
    }

    /// Takes the source locations of the key-event notes, in order.
    pub fn take_places(&mut self) -> Vec<SourceLocation> {
        std::mem::take(&mut self.locations)
    }

    /// Returns the pending effects.
    pub fn effects(&self) -> impl Iterator<Item = &Effect<C>> {
        self.effects.iter()
    }

    /// Builds the effect in place, avoiding the copy that `push` would make.
    fn put(&mut self, make: impl FnOnce() -> Effect<C>) {
        self.effects.extend(std::iter::once_with(make));
    }

    pub(super) fn push(&mut self, effect: Effect<C>) {
        self.effects.push(effect);
    }

    pub(super) fn send(&mut self, to: MachineId, message: Message<C>) {
        self.put(|| Effect::Send(to, message));
    }

    pub(super) fn set_timer(&mut self, timer: Timer, (lo_us, hi_us): (Micros, Micros)) {
        self.put(|| Effect::SetTimer(timer, lo_us, hi_us));
    }

    pub(super) fn cancel_timer(&mut self, timer: Timer) {
        self.put(|| Effect::CancelTimer(timer));
    }

    /// Returns `prev` and the entries of the last effect, if it is an append. The log has not changed since.
    pub(super) fn last_append(&self) -> Option<(Pos, &Rc<[Entry<C>]>)> {
        match self.effects.last()? {
            Effect::Send(_, Message::Append { prev, entries, .. }) => Some((*prev, entries)),
            _ => None,
        }
    }

    /// Refuses a request to the leader.
    pub(super) fn refuse(&mut self, why: Busy) {
        self.note(Note::Refused { why });
        self.push(Effect::Dropped(why));
    }

    #[track_caller]
    pub(super) fn note(&mut self, note: Note) {
        if note.is_key_event() {
            self.locations.push(Location::caller());
        }
        self.put(|| Effect::Note(note));
    }
}

/// Maps the simulator's tickets to the server's pending writes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct InFlight(VecDeque<(Ticket, WriteId)>);

impl InFlight {
    /// Records a write's ticket.
    pub fn sent(&mut self, ticket: Ticket, write: WriteId) {
        self.0.push_back((ticket, write));
    }

    /// Marks everything up to this ticket as synced. Returns the server's last write among them, if any.
    pub fn synced(&mut self, ticket: Ticket) -> Option<WriteId> {
        let done = self.0.partition_point(|(sent, _)| *sent <= ticket);
        self.0.drain(..done).next_back().map(|(_, write)| write)
    }

    /// Marks this ticket as failed. Returns its write, if it belongs to the server.
    pub fn failed(&mut self, ticket: Ticket) -> Option<WriteId> {
        let at = self.0.iter().position(|(sent, _)| *sent == ticket)?;
        self.0.remove(at).map(|(_, write)| write)
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_sim::Outbox;
    use ha_lab_sim::echo::Echo;

    use super::*;

    #[test]
    fn a_sync_covers_all_writes_up_to_its_ticket() {
        let mut world = Outbox::<Echo>::detached();
        let mut in_flight = InFlight::default();
        let tickets: Vec<_> = (1..=4).map(|_| world.persist(Default::default())).collect();
        for (ticket, write) in tickets.iter().zip([1, 2, 3]) {
            in_flight.sent(*ticket, WriteId(write));
        }
        assert_eq!(in_flight.synced(tickets[1]), Some(WriteId(2)));
        assert_eq!(in_flight.synced(tickets[1]), None);
        assert_eq!(in_flight.failed(tickets[3]), None, "this server did not issue the write");
        assert_eq!(in_flight.failed(tickets[2]), Some(WriteId(3)));
        assert_eq!(in_flight, InFlight::default());
    }
}
