//! The traits that a simulated system implements, and the inputs and effects of its processes.

use std::any::Any;
use std::fmt::Debug;
use std::hash::Hash;
use std::panic::{Location, RefUnwindSafe};
use std::sync::Arc;

use serde::Serialize;

use super::connection::CloseReason;
use super::disk::Ticket;
use super::limits::Buffer;
use super::report::{Report, Reports};
use super::rng::Rng;
use super::time::{LocalTime, Micros};
use super::world::MachineId;

/// A value with a portable encoding as 64-bit words, the input to the trace hash.
///
/// `derive(Hash)` will not do: it writes `usize` lengths and `isize` discriminants, which differ on wasm32.
pub trait StableHash {
    /// Passes every word of the value to `sink`, always in the same order.
    fn words(&self, sink: &mut impl FnMut(u64));
}

/// A family of communicating processes. Defines every type that passes through the simulator.
pub trait System: Copy + Eq + Hash + Debug + 'static {
    /// The immutable configuration shared by all processes.
    type Config: Clone + Debug;
    /// A closed enum of the state machines.
    type Process: Process<Self> + Clone + Eq + Hash + Debug;
    /// A message between processes.
    type Message: Clone + Eq + Hash + Debug + MessageBrief<Self::Brief>;
    /// A message in at most 24 bytes, for the trace.
    type Brief: Copy + Eq + Hash + Debug + StableHash;
    /// The identifier of a timer.
    type Timer: Copy + Eq + Hash + Debug + StableHash;
    /// An operator command, or a fault injected into a process.
    type Command: Copy + Eq + Hash + Debug + StableHash;
    /// The state that survives a crash.
    type Durable: Clone + Eq + Hash + Debug + Default;
    /// One change to the durable state.
    type Write: Clone + Eq + Hash + Debug;
    /// A trace record emitted by a process, at most 40 bytes.
    type Note: Copy + Eq + Hash + Debug + StableHash;

    /// Creates the process for `machine` from its durable state. `first` is true at the start of the run, when the process acts
    /// as if it had been running all along.
    fn boot(config: &Self::Config, machine: MachineId, durable: &Self::Durable, first: bool) -> Self::Process;
    /// The durable state of a machine that was set up and never crashed.
    fn provision(config: &Self::Config, machine: MachineId) -> Self::Durable;
    /// Returns the state left after a disk loss: only what is stored elsewhere, such as a backup.
    fn wipe(durable: &Self::Durable) -> Self::Durable;
    /// Drops what was only in the operating system's page cache, because the machine has gone down.
    fn lose_page_cache(_: &mut Self::Durable) {}
    /// Carries out one synced write.
    fn write(durable: &mut Self::Durable, write: Self::Write);
    /// Gives a running process a new configuration, at its local time. See [`World::reconfigure`](crate::World::reconfigure).
    fn reconfigure(_: &mut Self::Process, _: &Self::Config, _: LocalTime) {}

    /// Applies a command to the disk of a machine with no running process. Most commands have no effect there.
    fn command_offline(_: &mut Self::Durable, _: &Self::Command) {}
    /// Service time of a step in microseconds, on a machine of normal speed.
    fn cost_us(process: &Self::Process, input: &Input<Self>) -> Micros;
    /// Whether a message on a connection occupies its machine for its service time. If not, it spends that time in parallel and
    /// then joins the inbox, so a probe sees the server's load without using its capacity.
    fn weighs(_: &Self::Message) -> bool {
        true
    }
    /// Returns the operating system's reply to a datagram for a stopped process. Most datagrams are dropped silently.
    fn refusal(_: &Self::Message) -> Option<Self::Message> {
        None
    }
    /// Returns the operating system's reply to a datagram from this machine for a process that exists, and may be frozen.
    fn acceptance(_: &Self::Config, _: MachineId, _: &Self::Message, _is_frozen: bool) -> Option<Self::Message> {
        None
    }
    /// Returns the note that records the overflow of one of the simulator's buffers, which a real machine may not have had.
    fn overflow(_: Buffer) -> Option<Self::Note> {
        None
    }
    /// Returns how long a machine's process waits for a connection to open, if it sets that itself. The operating system
    /// doesn't give up earlier.
    fn connect_timeout_us(_: &Self::Config, _: MachineId) -> Option<Micros> {
        None
    }
    /// Whether a note is a key event (kept for the session) rather than low-level detail.
    fn is_key_event(note: &Self::Note) -> bool;
    /// Whether a note records a state transition of its process. If so, the machine remembers the source location.
    fn is_turn(_: &Self::Note) -> bool {
        false
    }

    /// Whether datagrams are held until the user delivers them.
    fn is_by_hand(_: &Self::Config) -> bool {
        false
    }

    /// Returns the machine on which a machine runs at the start, if it is a guest.
    fn host(_: &Self::Durable) -> Option<MachineId> {
        None
    }

    /// Returns the message that a host's process gets when the process of one of its guests has ended.
    fn exit_notice() -> Option<Self::Message> {
        None
    }
}

/// The short form of a message.
pub trait MessageBrief<B> {
    /// Kind and the numbers that matter, without the payload.
    fn brief(&self) -> B;
}

/// A deterministic state machine: the same state, input and random number generator give the same effects.
pub trait Process<S: System> {
    /// Takes one input at local time `now` and puts its effects into `out`.
    fn step(&mut self, now: LocalTime, input: Input<S>, rng: &mut Rng, out: &mut Outbox<S>);
}

/// How a message travels.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Wire {
    /// May be lost, delayed or overtaken.
    Datagram,
    /// In order; loss becomes delay; broken by reset or timeout.
    Connection,
}

/// An input to a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input<S: System> {
    /// The process has just started from its durable state.
    Start,
    /// A message has arrived.
    Message {
        /// The sender.
        from: MachineId,
        /// The transport.
        wire: Wire,
        /// The payload.
        body: S::Message,
    },
    /// A timer has expired.
    Timer(S::Timer),
    /// The write with this ticket and all earlier writes are durable.
    Synced(Ticket),
    /// The write with this ticket failed.
    WriteFailed(Ticket),
    /// A connection to or from `peer` is established.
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
    /// An operator's command, or a fault inside the process.
    Command(S::Command),
}

/// One effect of a step.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Output<S: System> {
    /// Send without a connection.
    Datagram(MachineId, S::Message),
    /// Send on the connection with the machine; it is opened if there is none.
    Stream(MachineId, S::Message),
    /// Close the connection with the machine.
    Close(MachineId),
    /// Time out the connection with the machine if its handshake or its data is unacknowledged, like `TCP_USER_TIMEOUT`.
    TimeOutIfStalled(MachineId),
    /// Set or reset the timer to a random local duration in `lo..=hi`.
    SetTimer(S::Timer, Micros, Micros),
    /// Set the timer for background work of this duration, which takes longer on a slow machine.
    Work(S::Timer, Micros),
    /// Cancel the timer.
    CancelTimer(S::Timer),
    /// Write to the disk; the ticket comes back when it is synced.
    Persist(Ticket, S::Write),
    /// Cut the power of another machine, as a fencing device does.
    PowerOff(MachineId),
    /// Restore power and let the machine boot.
    PowerOn(MachineId),
    /// End the process: as after a crash, the operating system closes its connections and finishes its writes.
    Exit,
    /// Record a note in the trace. The number identifies the component, if the process has several.
    Note(u8, S::Note),
    /// End a process that has answered every request it accepted. Its peers see their connections refused rather than
    /// reset, so they can tell that unanswered requests were not executed.
    ExitIdle,
    /// Make another machine a guest of this one, and start or stop its process.
    Guest(MachineId, Box<GuestOrder<S>>),
}

/// What a host does with a guest. Each way of stopping it is answered with [`System::exit_notice`] once it has no process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum GuestOrder<S: System> {
    /// Apply the write to its disk and start its process, unless that is running or starting.
    Start(S::Write),
    /// Give its process a command to stop. A process that is still starting ends at once.
    Signal(S::Command),
    /// End its process.
    Kill,
    /// Only answer with the exit notice, if its process is neither running nor starting.
    Inspect,
}

/// A component of a process. Maps the component's messages, timers and writes to those of the whole process.
pub trait Lane<S: System> {
    /// Returns the component's number in the trace.
    fn number(&self) -> u8;
    /// Wraps a message from the component to machine `to`.
    fn message(&self, to: MachineId, body: S::Message) -> S::Message;
    /// Wraps a timer of the component.
    fn timer(&self, timer: S::Timer) -> S::Timer;
    /// Wraps a write of the component.
    fn write(&self, write: S::Write) -> S::Write;
}

/// A source location in the running program.
pub type SourceLocation = &'static Location<'static>;

/// The effects of one step, in order. They are applied together when the step ends.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Outbox<S: System> {
    items: Vec<Output<S>>,
    next_ticket: Ticket,
    /// The source location of this step's last state transition.
    last_transition: Option<SourceLocation>,
    /// The source location to record instead of the caller's.
    location_override: Option<SourceLocation>,
    pub(super) reports: Reports,
}

impl<S: System> Outbox<S> {
    pub(super) fn new(items: Vec<Output<S>>, next_ticket: Ticket) -> Self {
        Self { items, next_ticket, last_transition: None, location_override: None, reports: Reports::default() }
    }

    /// Creates an outbox without a world, for testing a single process.
    pub fn detached() -> Self {
        Self::new(Vec::new(), Ticket::FIRST)
    }

    /// Returns the source location of this step's last state transition, if any.
    pub fn turned_at(&self) -> Option<SourceLocation> {
        self.last_transition
    }

    /// Attributes later notes to `location` instead of the caller. Used to forward the notes of an embedded protocol core.
    pub fn speak_for(&mut self, location: Option<SourceLocation>) {
        self.location_override = location;
    }

    pub(super) fn into_parts(self) -> (Vec<Output<S>>, Ticket) {
        (self.items, self.next_ticket)
    }

    /// Runs a step of one component and maps its effects through `lane`.
    pub fn within(&mut self, lane: &impl Lane<S>, step: impl FnOnce(&mut Self)) {
        let (start, reported) = (self.items.len(), self.reports.0.as_ref().map_or(0, Vec::len));
        step(self);
        if let Some(reports) = &mut self.reports.0 {
            reports[reported..].iter_mut().for_each(|report| report.lane = lane.number());
        }
        for item in &mut self.items[start..] {
            let inner = std::mem::replace(item, Output::Close(MachineId::from_index(0)));
            *item = match inner {
                Output::Datagram(to, body) => Output::Datagram(to, lane.message(to, body)),
                Output::Stream(to, body) => Output::Stream(to, lane.message(to, body)),
                Output::SetTimer(timer, lo, hi) => Output::SetTimer(lane.timer(timer), lo, hi),
                Output::Work(timer, duration_us) => Output::Work(lane.timer(timer), duration_us),
                Output::CancelTimer(timer) => Output::CancelTimer(lane.timer(timer)),
                Output::Persist(ticket, write) => Output::Persist(ticket, lane.write(write)),
                Output::Note(_, note) => Output::Note(lane.number(), note),
                Output::Close(_)
                | Output::TimeOutIfStalled(_)
                | Output::PowerOff(_)
                | Output::PowerOn(_)
                | Output::Exit
                | Output::Guest(..)
                | Output::ExitIdle => inner,
            };
        }
    }

    /// The effects so far.
    pub fn items(&self) -> &[Output<S>] {
        &self.items
    }

    /// Builds the effect in place, avoiding the copy that `push` would make.
    fn put(&mut self, make: impl FnOnce() -> Output<S>) {
        self.items.extend(std::iter::once_with(make));
    }

    /// Sends a datagram.
    pub fn datagram(&mut self, to: MachineId, body: S::Message) {
        self.put(|| Output::Datagram(to, body));
    }

    /// Sends on the connection with `to`, which is opened if there is none.
    pub fn stream(&mut self, to: MachineId, body: S::Message) {
        self.put(|| Output::Stream(to, body));
    }

    /// Closes the connection with `peer`.
    pub fn close(&mut self, peer: MachineId) {
        self.put(|| Output::Close(peer));
    }

    /// Times out the connection with `peer` if that machine can't be reached; see [`Output::TimeOutIfStalled`].
    pub fn time_out_if_stalled(&mut self, peer: MachineId) {
        self.put(|| Output::TimeOutIfStalled(peer));
    }

    /// Sets or resets a timer to a random local duration in `lo..=hi`.
    pub fn set_timer(&mut self, timer: S::Timer, lo: Micros, hi: Micros) {
        self.put(|| Output::SetTimer(timer, lo, hi));
    }

    /// Sets or resets a timer for background work that takes `duration_us` on a machine of normal speed. Unlike service time, this
    /// leaves the process free to handle other inputs.
    pub fn work(&mut self, timer: S::Timer, duration_us: Micros) {
        self.put(|| Output::Work(timer, duration_us));
    }

    /// Cancels a timer, if it is set.
    pub fn cancel_timer(&mut self, timer: S::Timer) {
        self.put(|| Output::CancelTimer(timer));
    }

    /// Starts a disk write. It is durable once [`Input::Synced`] reports this ticket or a later one.
    pub fn persist(&mut self, write: S::Write) -> Ticket {
        let ticket = self.next_ticket;
        self.next_ticket = ticket.next();
        self.put(|| Output::Persist(ticket, write));
        ticket
    }

    /// The ticket of the next write of this machine.
    pub fn next_ticket(&self) -> Ticket {
        self.next_ticket
    }

    /// Cuts the power of another machine.
    pub fn power_off(&mut self, target: MachineId) {
        self.put(|| Output::PowerOff(target));
    }

    /// Restores power to another machine.
    pub fn power_on(&mut self, target: MachineId) {
        self.put(|| Output::PowerOn(target));
    }

    /// Starts or stops the process of a machine that runs on this one.
    pub fn order_guest(&mut self, guest: MachineId, order: GuestOrder<S>) {
        self.put(|| Output::Guest(guest, Box::new(order)));
    }

    /// Ends the process. Later effects of the same step are discarded.
    pub fn exit(&mut self) {
        self.put(|| Output::Exit);
    }

    /// Ends a process that has answered every request it accepted; see [`Output::ExitIdle`].
    pub fn exit_idle(&mut self) {
        self.put(|| Output::ExitIdle);
    }

    /// Whether an observer collects this step's reports.
    pub fn wants_reports(&self) -> bool {
        self.reports.0.is_some()
    }

    /// Tells that observer something that isn't part of the trace.
    pub fn report(&mut self, content: impl Any + Send + Sync + RefUnwindSafe) {
        if let Some(reports) = &mut self.reports.0 {
            reports.push(Report { position: self.items.len(), lane: 0, content: Arc::new(content) });
        }
    }

    /// Records a note in the trace.
    #[track_caller]
    pub fn note(&mut self, note: S::Note) {
        if S::is_turn(&note) {
            self.last_transition = Some(self.location_override.unwrap_or(Location::caller()));
        }
        self.put(|| Output::Note(0, note));
    }
}
