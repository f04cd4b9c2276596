//! The trace: the single record of a run, delivered event by event to a [`Sink`].
//!
//! Nearly nine in ten events are message sends and arrivals, and every sink sees them all. A message that is not held up
//! therefore produces exactly these two events.

use serde::Serialize;

use super::connection::CloseReason;
use super::disk::Ticket;
use super::machine::Status;
use super::report::Report;
use super::system::{Output, StableHash, System, Wire};
use super::time::SimTime;
use super::wide;
use super::world::{Fault, MachineId, Origin};

/// Why a message did not arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum Loss {
    /// The network dropped it.
    Random = 1,
    /// The link is cut, or the machines are in different partitions.
    Cut = 2,
    /// The receiving machine or process is down.
    Down = 3,
    /// The receiver's inbox is full.
    Overflow = 4,
    /// The connection that it travelled on is gone.
    Closed = 5,
    /// [`Fault::DropMessage`] dropped it.
    Dropped = 6,
}

/// A trace event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event<S: System> {
    /// A message was sent. It may still be lost.
    Sent {
        /// The message ID, used by later events.
        id: u64,
        /// Sender.
        from: MachineId,
        /// Receiver.
        to: MachineId,
        /// Datagram or connection.
        wire: Wire,
        /// The expected arrival time; [`SimTime::NEVER`] if the message is held and cannot be sent yet.
        arrives: SimTime,
        /// A summary of the message.
        brief: S::Brief,
    },
    /// A message arrived.
    Arrived {
        /// The message.
        id: u64,
        /// Sender.
        from: MachineId,
        /// Receiver.
        to: MachineId,
        /// A summary of the message.
        brief: S::Brief,
    },
    /// A message will never arrive.
    Lost {
        /// The message.
        id: u64,
        /// Sender.
        from: MachineId,
        /// Receiver.
        to: MachineId,
        /// The cause of the loss.
        why: Loss,
    },
    /// A message on a connection is waiting for transmission or retransmission.
    Held {
        /// The message.
        id: u64,
        /// Sender.
        from: MachineId,
        /// Receiver.
        to: MachineId,
    },
    /// A held message was transmitted.
    Resent {
        /// The message.
        id: u64,
        /// Sender.
        from: MachineId,
        /// Receiver.
        to: MachineId,
        /// The new arrival time.
        arrives: SimTime,
    },
    /// A connection was established, as seen from `machine`.
    Opened {
        /// The local end.
        machine: MachineId,
        /// The other end.
        peer: MachineId,
    },
    /// A connection was closed, as seen from `machine`.
    Closed {
        /// The local end.
        machine: MachineId,
        /// The other end.
        peer: MachineId,
        /// How it ended.
        reason: CloseReason,
    },
    /// A timer expired and was delivered to its process.
    Fired {
        /// The machine that set the timer.
        machine: MachineId,
        /// The timer.
        timer: S::Timer,
    },
    /// Writes up to this ticket are durable.
    Synced {
        /// The machine that owns the disk.
        machine: MachineId,
        /// The ticket of the last synced write.
        ticket: Ticket,
    },
    /// A machine changed its status.
    Machine {
        /// The machine.
        machine: MachineId,
        /// The new status.
        status: Status,
        /// The number of writes lost in the change.
        lost_writes: u32,
    },
    /// A fault was injected or repaired.
    Fault {
        /// The source of the fault.
        origin: Origin,
        /// The fault or repair.
        fault: Fault<S>,
    },
    /// A process emitted a note.
    Note {
        /// The process's machine.
        machine: MachineId,
        /// The component of the process, if it has several concurrent ones; otherwise 0.
        lane: u8,
        /// The note.
        note: S::Note,
    },
}

/// How long an event is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Retention {
    /// For the session: faults, roles, incidents.
    KeyEvent,
    /// In a ring buffer, and rebuilt by replay: messages and timers.
    Wire,
}

impl<S: System> Event<S> {
    /// Returns the event's retention tier.
    pub fn tier(&self) -> Retention {
        match self {
            Self::Machine { .. } | Self::Fault { .. } => Retention::KeyEvent,
            Self::Note { note, .. } if S::is_key_event(note) => Retention::KeyEvent,
            _ => Retention::Wire,
        }
    }

    /// Returns the machine that the event concerns, if there is a single one.
    pub fn machine(&self) -> Option<MachineId> {
        match *self {
            Self::Sent { from: machine, .. }
            | Self::Held { from: machine, .. }
            | Self::Resent { from: machine, .. }
            | Self::Arrived { to: machine, .. }
            | Self::Lost { to: machine, .. }
            | Self::Opened { machine, .. }
            | Self::Closed { machine, .. }
            | Self::Fired { machine, .. }
            | Self::Synced { machine, .. }
            | Self::Machine { machine, .. }
            | Self::Note { machine, .. } => Some(machine),
            Self::Fault { fault, .. } => fault.machine(),
        }
    }
}

impl<S: System> StableHash for Event<S> {
    #[inline(always)]
    fn words(&self, sink: &mut impl FnMut(u64)) {
        let head = |tag: u64, a: MachineId, b: MachineId, detail: u64| {
            tag | u64::from(a.number()) << 8 | u64::from(b.number()) << 16 | detail << 24
        };
        match self {
            Self::Sent { id, from, to, wire, arrives, brief } => {
                sink(head(1, *from, *to, *wire as u64));
                sink(*id);
                sink(arrives.us());
                brief.words(sink);
            }
            Self::Arrived { id, from, to, brief: _ } => {
                sink(head(2, *from, *to, 0));
                sink(*id);
            }
            Self::Lost { id, from, to, why } => {
                sink(head(3, *from, *to, *why as u64));
                sink(*id);
            }
            Self::Held { id, from, to } => {
                sink(head(4, *from, *to, 0));
                sink(*id);
            }
            Self::Resent { id, from, to, arrives } => {
                sink(head(5, *from, *to, 0));
                sink(*id);
                sink(arrives.us());
            }
            Self::Opened { machine, peer } => sink(head(6, *machine, *peer, 0)),
            Self::Closed { machine, peer, reason } => sink(head(7, *machine, *peer, *reason as u64)),
            Self::Fired { machine, timer } => {
                sink(head(8, *machine, *machine, 0));
                timer.words(sink);
            }
            Self::Synced { machine, ticket } => {
                sink(head(9, *machine, *machine, 0));
                sink(ticket.number());
            }
            Self::Machine { machine, status, lost_writes } => {
                sink(head(10, *machine, *machine, *status as u64 | u64::from(*lost_writes) << 8));
            }
            Self::Fault { origin, fault } => {
                sink(0x0b | (*origin as u64) << 24);
                fault.words(sink);
            }
            Self::Note { machine, lane, note } => {
                sink(head(12, *machine, *machine, u64::from(*lane)));
                note.words(sink);
            }
        }
    }
}

/// An observer of a run.
pub trait Sink<S: System> {
    /// Receives event number `order`, which happened at `at`.
    fn event(&mut self, at: SimTime, order: u64, event: &Event<S>);

    /// Receives the effects of the step that event number `cause` triggered on `machine`. Its messages and notes follow as
    /// events. This call is not part of the trace, so most sinks can ignore it.
    #[inline(always)]
    fn answer(&mut self, _machine: MachineId, _cause: u64, _effects: &[Output<S>]) {}

    /// Whether processes are to make reports.
    #[inline(always)]
    fn wants_reports(&self) -> bool {
        false
    }

    /// Receives the reports of each step, before its [effects](Self::answer). Those never follow if the machine crashes first.
    fn reports(&mut self, _at: SimTime, _machine: MachineId, _reports: Vec<Report>) {}
}

/// Discards all events.
impl<S: System> Sink<S> for () {
    fn event(&mut self, _: SimTime, _: u64, _: &Event<S>) {}
}

/// Lets rarely used sinks pass as `&mut dyn Sink`, because the whole simulator is compiled again for each sink type.
impl<S: System, T: Sink<S> + ?Sized> Sink<S> for &mut T {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<S>) {
        (**self).event(at, order, event);
    }

    #[inline(always)]
    fn answer(&mut self, machine: MachineId, cause: u64, effects: &[Output<S>]) {
        (**self).answer(machine, cause, effects);
    }

    #[inline(always)]
    fn wants_reports(&self) -> bool {
        (**self).wants_reports()
    }

    fn reports(&mut self, at: SimTime, machine: MachineId, reports: Vec<Report>) {
        (**self).reports(at, machine, reports);
    }
}

impl<S: System, A: Sink<S>, B: Sink<S>> Sink<S> for (A, B) {
    #[inline(always)]
    fn event(&mut self, at: SimTime, order: u64, event: &Event<S>) {
        self.0.event(at, order, event);
        self.1.event(at, order, event);
    }

    #[inline(always)]
    fn answer(&mut self, machine: MachineId, cause: u64, effects: &[Output<S>]) {
        self.0.answer(machine, cause, effects);
        self.1.answer(machine, cause, effects);
    }
}

/// Keeps everything: for tests and short traces.
impl<S: System> Sink<S> for Vec<(SimTime, Event<S>)> {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<S>) {
        self.push((at, *event));
    }
}

/// The running hash of a trace and its seed: two runs with equal hashes were the same run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceHash(u64);

impl TraceHash {
    /// The hash of an empty trace under this seed.
    pub fn new(seed: u64) -> Self {
        let mut hash = Self(0x4841_4c61_6221_0001); // "HALab!", format 1
        hash.add(seed);
        hash
    }

    /// 64 bits; printed as 16 hexadecimal digits.
    pub fn value(self) -> u64 {
        self.0
    }

    fn add(&mut self, word: u64) {
        // One multiplication a word, folded: the mixing step of wyhash (Wang Yi, public domain).
        let (low, high) = wide::product(self.0 ^ word, 0x9e37_79b9_7f4a_7c15);
        self.0 = low ^ high ^ word.rotate_left(32);
    }
}

impl<S: System> Sink<S> for TraceHash {
    #[inline(always)]
    fn event(&mut self, at: SimTime, order: u64, event: &Event<S>) {
        self.add(at.us());
        self.add(order);
        event.words(&mut |word| self.add(word));
    }
}
