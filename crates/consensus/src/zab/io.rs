//! The inputs and effects of a member. An embedder maps them one to one onto the simulator's.

use std::panic::Location;
use std::rc::Rc;

use ha_lab_sim::{CloseReason, MachineId, Micros, SourceLocation, StableHash, Ticket};
use serde::Serialize;

use super::Service;
use super::durable::Write;
use super::log::Snapshot;
use super::message::Message;
use super::note::Note;
use super::zxid::Zxid;

/// An input to a member.
///
/// Messages travel on connections: they arrive in order, and none arrives from a connection after it is reported closed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input<A: Service> {
    /// The member has just started from its durable state.
    Start,
    /// Replaces [`Input::Start`] for an ensemble that is established from the start. On every disk, both the accepted and the
    /// current epoch must be this epoch.
    Established {
        /// The leader.
        leader: MachineId,
        /// The leader's epoch.
        epoch: u32,
    },
    /// A message has arrived.
    Message {
        /// The sender.
        from: MachineId,
        /// The message.
        body: Message<A>,
    },
    /// A timer has expired.
    Timer(Timer),
    /// The write with this ticket and all earlier writes are durable.
    Synced(Ticket),
    /// The write with this ticket failed.
    WriteFailed(Ticket),
    /// A connection with `peer` is established.
    Opened {
        /// The machine at the other end.
        peer: MachineId,
    },
    /// The connection with `peer` is gone; what was sent on it may or may not have arrived.
    Closed {
        /// The machine at the other end.
        peer: MachineId,
        /// How it ended.
        reason: CloseReason,
    },
    /// Broadcast a transaction. A follower forwards it to its leader.
    Propose(A::Txn),
    /// Report when everything that the leader has proposed so far is delivered here (ZooKeeper's `sync`).
    Sync(u64),
    /// The state requested by [`Effect::CheckpointDue`].
    Checkpoint {
        /// The last transaction in the state.
        zxid: Zxid,
        /// The embedder's state after it.
        state: Rc<A::State>,
    },
}

/// One effect of a step.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Effect<A: Service> {
    /// Send on the connection with the machine; it is opened if there is none.
    Send(MachineId, Message<A>),
    /// Close the connection with the machine.
    Close(MachineId),
    /// Set or reset the timer to a random duration in `lo..=hi`.
    SetTimer(Timer, Micros, Micros),
    /// Cancel the timer.
    CancelTimer(Timer),
    /// Write to the disk; the ticket comes back when it is synced.
    Persist(Ticket, Write<A>),

    /// The leader has assigned a zxid to a transaction and is broadcasting it.
    Proposed {
        /// The transaction's zxid.
        zxid: Zxid,
        /// The transaction.
        txn: A::Txn,
    },
    /// A transaction was refused and is guaranteed to have no effect.
    ProposalRefused {
        /// The transaction.
        txn: A::Txn,
        /// The reason.
        why: Refusal,
    },
    /// Replace the embedder's state with this snapshot.
    InstallSnapshot(Snapshot<A>),
    /// A committed transaction, to be applied: every member is given the same ones in the same order.
    Delivered {
        /// The transaction's zxid.
        zxid: Zxid,
        /// The transaction.
        txn: A::Txn,
    },
    /// Asks the embedder to pass its state after exactly `zxid` as [`Input::Checkpoint`].
    CheckpointDue {
        /// The last transaction delivered.
        zxid: Zxid,
    },
    /// The member starts serving: it is up to date and accepts transactions.
    ServiceStarted {
        /// The leader's epoch.
        epoch: u32,
        /// Whether this member is the leader.
        leading: bool,
    },
    /// The member stops serving. The outcome of its undelivered proposals is unknown.
    ServiceStopped,
    /// A `sync` is done.
    SyncDone(u64),
    /// A `sync` will not be answered.
    SyncDropped(u64),
    /// A follower's `touched` data since the last ping, such as its active sessions.
    Touched {
        /// The follower.
        from: MachineId,
        /// The collected data.
        touched: Rc<A::Touched>,
    },
    /// Record a note in the trace.
    Note(Note),
}

/// Why a transaction is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum Refusal {
    /// The member does not serve.
    NotServing = 1,
    /// Too many proposals are outstanding.
    Busy = 2,
    /// The epoch has used up its counters.
    Rollover = 3,
    /// The previous reconfiguration is not committed yet.
    ReconfigInProgress = 4,
    /// Too few of the new members are synchronised with the leader.
    NewConfigNoQuorum = 5,
    /// The membership would be unchanged or have fewer than two members.
    BadMembers = 6,
}

/// The timers of a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum Timer {
    /// Looking: the wait for a better vote before the election ends.
    Finalize = 1,
    /// Looking: the interval for resending notifications.
    Notify = 2,
    /// Following: the delay before the next connection attempt.
    Connect = 3,
    /// Following: the timeout for the leader's next message.
    Silence = 4,
    /// Leading: the timeout for reaching a quorum in a stage of discovery or synchronisation.
    Stage = 5,
    /// Leading: half a tick.
    HalfTick = 6,
    /// Halted: the supervisor's restart delay. Other roles: a processing delay ([`ProcessingDelays`](super::ProcessingDelays)).
    Restart = 7,
}

impl Timer {
    /// All timers.
    pub const ALL: [Self; 7] =
        [Self::Finalize, Self::Notify, Self::Connect, Self::Silence, Self::Stage, Self::HalfTick, Self::Restart];
}

impl StableHash for Timer {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        sink(*self as u64);
    }
}

/// The effects of one step, in order.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Outbox<A: Service> {
    items: Vec<Effect<A>>,
    next_ticket: Ticket,
    /// The source locations of the key-event notes (`Note::is_key_event`), in order.
    locations: Vec<SourceLocation>,
}

impl<A: Service> Outbox<A> {
    /// Creates an empty outbox. Writes get consecutive tickets starting at `next`. Given
    /// [`next_ticket`](ha_lab_sim::Outbox::next_ticket), these are the tickets that the simulator will give them.
    pub fn new(next: Ticket) -> Self {
        Self { items: Vec::new(), next_ticket: next, locations: Vec::new() }
    }

    /// The effects so far.
    pub fn items(&self) -> &[Effect<A>] {
        &self.items
    }

    /// Takes the source locations of the key-event notes, in order.
    pub fn take_places(&mut self) -> Vec<SourceLocation> {
        std::mem::take(&mut self.locations)
    }

    /// The effects, and the ticket of the next write.
    pub fn into_parts(self) -> (Vec<Effect<A>>, Ticket) {
        (self.items, self.next_ticket)
    }

    pub(super) fn push(&mut self, effect: Effect<A>) {
        self.items.push(effect);
    }

    pub(super) fn send(&mut self, to: MachineId, body: Message<A>) {
        self.push(Effect::Send(to, body));
    }

    pub(super) fn close(&mut self, peer: MachineId) {
        self.push(Effect::Close(peer));
    }

    pub(super) fn set_timer(&mut self, timer: Timer, us: Micros) {
        self.push(Effect::SetTimer(timer, us, us));
    }

    /// Starts a processing delay; a member has at most one at a time. Returns false if the delay is zero.
    pub(super) fn start_delay(&mut self, duration_us: Micros, spread_us: Micros) -> bool {
        if duration_us > 0 {
            self.push(Effect::SetTimer(Timer::Restart, duration_us - spread_us, duration_us + spread_us));
        }
        duration_us > 0
    }

    pub(super) fn cancel_timer(&mut self, timer: Timer) {
        self.push(Effect::CancelTimer(timer));
    }

    pub(super) fn persist(&mut self, write: Write<A>) -> Ticket {
        let ticket = self.next_ticket;
        self.next_ticket = ticket.next();
        self.push(Effect::Persist(ticket, write));
        ticket
    }

    #[track_caller]
    pub(super) fn note(&mut self, note: Note) {
        if note.is_key_event() {
            self.locations.push(Location::caller());
        }
        self.push(Effect::Note(note));
    }
}
