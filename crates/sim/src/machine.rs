//! A machine: a process, its inbox and timers, a clock and a disk.

use std::collections::VecDeque;

use serde::Serialize;

use super::disk::{Disk, Ticket};
use super::limits;
use super::queue::Position;
use super::rng::{Domain, KeyPrefix};
use super::system::{Input, Output, SourceLocation, System};
use super::time::{Clock, LocalTime, Micros, SimTime};
use super::timers::Timers;
use super::world::MachineId;

/// A machine as the scenario describes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct MachineSpec {
    /// Time from power-on until the operating system is running.
    pub boot_us: Micros,
    /// Time the process takes to start once the operating system is running.
    pub start_us: Micros,
    /// Duration of one disk sync.
    pub sync_us: Micros,
    /// The initial value of the local clock.
    pub clock_offset_us: Micros,
    /// Clock drift in parts per billion.
    pub clock_rate_ppb: i64,
    /// Whether it is up when the world starts.
    pub up: bool,
}

impl Default for MachineSpec {
    fn default() -> Self {
        Self { boot_us: 0, start_us: 0, sync_us: 0, clock_offset_us: 0, clock_rate_ppb: 0, up: true }
    }
}

/// The status of a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum Status {
    /// Running.
    Up = 1,
    /// Paused, possibly in mid-step. The process resumes without noticing the pause.
    Frozen = 2,
    /// The operating system runs, the process does not.
    Crashed = 3,
    /// The operating system runs, the process is starting.
    Starting = 4,
    /// Nothing runs.
    Down = 5,
    /// The operating system is booting.
    Booting = 6,
}

impl Status {
    /// Whether the operating system answers.
    pub fn has_os(self) -> bool {
        matches!(self, Self::Up | Self::Frozen | Self::Crashed | Self::Starting)
    }

    /// Whether there is a process, running or frozen.
    pub fn has_process(self) -> bool {
        matches!(self, Self::Up | Self::Frozen)
    }
}

/// An active timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ArmedTimer<T> {
    /// The timer's identifier.
    pub timer: T,
    /// When it was set, on the local clock.
    pub set_at: LocalTime,
    /// When it expires, on the local clock.
    pub deadline: LocalTime,
    pub(super) generation: u64,
    /// The queue position at which the timer fires.
    pub(super) due: Position,
    /// The timer's queue entry. An entry that is popped before `due` is requeued at `due`.
    pub(super) entry: Option<Position>,
}

/// An item in a machine's inbox.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum InboxItem<S: System> {
    /// An input and the number of the event that caused it.
    Input(Input<S>, u64),
    /// An expired timer, ignored if its generation has changed by the time it is handled.
    Timer(S::Timer, u64),
}

/// The effects of a step, held until the step ends.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct HeldEffects<S: System> {
    pub(super) ends: SimTime,
    /// The number of the event that caused the step.
    pub(super) cause: u64,
    pub(super) effects: Vec<Output<S>>,
}

/// One machine of the world.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Machine<S: System> {
    pub(super) spec: MachineSpec,
    pub(super) status: Status,
    /// The incarnation number, used to discard events scheduled before a crash.
    pub(super) incarnation: u32,
    pub(super) process: Option<S::Process>,
    pub(super) clock: Clock,
    pub(super) disk: Disk<S>,
    pub(super) timers: Timers<S::Timer>,
    pub(super) inbox: VecDeque<InboxItem<S>>,
    /// The number of messages (probes) spending their service time in parallel before they enter the inbox.
    pub(super) parallel_messages: u32,
    /// The number of such messages in the inbox.
    pub(super) weightless_messages: u32,
    /// The effects of the step in progress, and when it ends; they are kept while the machine is frozen.
    pub(super) held: Option<HeldEffects<S>>,
    pub(super) slow_permille: u32,
    pub(super) next_ticket: Ticket,
    pub(super) timers_set: u64,
    pub(super) timer_rng: KeyPrefix,
    pub(super) steps: u64,
    pub(super) step_rng: KeyPrefix,
    /// The source location of the process's last state transition.
    pub(super) last_transition: Option<SourceLocation>,
}

impl<S: System> Machine<S> {
    pub(super) fn new(seed: u64, id: MachineId, spec: MachineSpec, durable: S::Durable) -> Self {
        Self {
            spec,
            status: Status::Down,
            incarnation: 0,
            process: None,
            clock: Clock::new(spec.clock_offset_us, spec.clock_rate_ppb),
            disk: Disk::new(durable, spec.sync_us),
            timers: Timers::new(),
            inbox: VecDeque::new(),
            parallel_messages: 0,
            weightless_messages: 0,
            held: None,
            slow_permille: 1000,
            next_ticket: Ticket::FIRST,
            timers_set: 0,
            timer_rng: KeyPrefix::new(seed, Domain::Timer, id.number().into()),
            steps: 0,
            step_rng: KeyPrefix::new(seed, Domain::Step, id.number().into()),
            last_transition: None,
        }
    }

    /// Returns the machine's status.
    pub fn status(&self) -> Status {
        self.status
    }

    /// Returns the process, if there is one.
    pub fn process(&self) -> Option<&S::Process> {
        self.process.as_ref()
    }

    /// Returns the disk.
    pub fn disk(&self) -> &Disk<S> {
        &self.disk
    }

    /// Returns the active timers.
    pub fn timers(&self) -> &[ArmedTimer<S::Timer>] {
        self.timers.as_slice()
    }

    /// Returns the local time at a simulated instant.
    pub fn local(&self, now: SimTime) -> LocalTime {
        self.clock.local(now)
    }

    /// Returns the clock drift in parts per billion.
    pub fn clock_rate_ppb(&self) -> i64 {
        self.clock.rate_ppb()
    }

    /// Returns the slowdown in thousandths; 1000 is normal.
    pub fn slow_permille(&self) -> u32 {
        self.slow_permille
    }

    /// Returns the source location of the process's last state transition, if any.
    pub fn turned_at(&self) -> Option<SourceLocation> {
        self.last_transition
    }

    /// Returns the number of queued inputs.
    pub fn waiting(&self) -> usize {
        self.inbox.len()
    }

    /// Whether a step is in progress, with its effects still held.
    pub fn is_in_step(&self) -> bool {
        self.held.is_some()
    }

    /// Returns the service time of this input on this machine.
    pub(super) fn cost_us(&self, input: &Input<S>) -> Micros {
        let cost_us = self.process.as_ref().map_or(0, |process| S::cost_us(process, input));
        self.slowed_us(cost_us)
    }

    /// Scales a duration by the machine's slowdown.
    pub(super) fn slowed_us(&self, normal_us: Micros) -> Micros {
        match self.slow_permille {
            1000 => normal_us,
            slow => normal_us.saturating_mul(slow.into()) / 1000,
        }
    }

    /// Whether the inbox is full.
    pub(super) fn is_full(&self) -> bool {
        self.inbox_room() == 0
    }

    /// Returns how many more messages the inbox takes. A running machine has as much room again for probes.
    pub(super) fn inbox_room(&self) -> usize {
        let probes = if self.status == Status::Up { self.parallel_messages + self.weightless_messages } else { 0 };
        (limits::INBOX + limits::INBOX.min(probes as usize))
            .saturating_sub(self.inbox.len() + self.parallel_messages as usize)
    }

    /// Whether it can take a step now.
    pub(super) fn is_idle(&self) -> bool {
        self.status == Status::Up && self.held.is_none()
    }

    /// Discards all volatile state.
    pub(super) fn clear_volatile_state(&mut self) {
        self.process = None;
        self.timers = Timers::new();
        self.inbox.clear();
        (self.parallel_messages, self.weightless_messages) = (0, 0);
        self.held = None;
        self.incarnation += 1;
    }
}
