//! The simulator's state and event loop: schedules everything and emits the trace.

mod by_hand;
mod connections;
mod drop_message;
mod fault;
mod growth;
mod guests;
mod machines;

pub use fault::{Detail, Fault, Origin, Scope};
use serde::Serialize;

use super::connection::{CloseReason, Connections, EndState, Pair, Segment};
use super::limits::{self, Buffer};
use super::machine::{ArmedTimer, HeldEffects, InboxItem, Machine, MachineSpec, Status};
use super::network::{Delivery, LinkSpec, Network};
use super::queue::{Position, Queue};
use super::system::{Input, MessageBrief, Outbox, Output, Process, System, Wire};
use super::time::{Micros, SimTime};
use super::trace::{Event, Loss, Sink};

/// The ID of a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct MachineId(u8);

impl MachineId {
    /// Machine number `index` of the world.
    pub const fn from_index(index: usize) -> Self {
        assert!(index < limits::MACHINES, "too many machines");
        Self(index as u8)
    }

    /// Returns the ID as an index.
    pub const fn index(self) -> usize {
        self.0 as usize
    }

    /// Returns the ID as a byte.
    pub const fn number(self) -> u8 {
        self.0
    }
}

/// The description of a world, apart from its seed.
#[derive(Clone, Debug)]
pub struct WorldSpec<S: System> {
    /// The configuration shared by all processes.
    pub config: S::Config,
    /// The machines, in order of their ids.
    pub machines: Vec<MachineSpec>,
    /// One-way links, `from × machines + to`.
    pub links: Vec<LinkSpec>,
    /// An unanswered connection is given up after this long (TCP user timeout, RFC 5482).
    pub connection_timeout_us: Micros,
}

/// A scheduled event.
#[derive(Clone, Debug)]
enum Scheduled<S: System> {
    Datagram {
        id: u64,
        from: MachineId,
        to: MachineId,
        body: S::Message,
    },
    Segment {
        connection: u64,
        from: MachineId,
        to: MachineId,
        segment: Segment<S>,
    },
    /// A message has spent its service time in parallel (see `System::weighs`).
    ParallelServiceEnds {
        from: MachineId,
        to: MachineId,
        incarnation: u32,
        body: S::Message,
        /// Number of the event with which it arrived.
        cause: u64,
    },
    /// A connection request reaches its target.
    Syn {
        connection: u64,
        from: MachineId,
        to: MachineId,
    },
    /// The handshake reply reaches the initiator.
    SynAck {
        connection: u64,
        from: MachineId,
        to: MachineId,
    },
    /// A close notification reaches `to`.
    Close {
        connection: u64,
        peer: MachineId,
        to: MachineId,
        reason: CloseReason,
    },
    /// A lost close notification is retransmitted.
    CloseRetransmit {
        connection: u64,
        from: MachineId,
        to: MachineId,
        reason: CloseReason,
    },
    /// A retransmission timeout expires.
    Retransmit {
        connection: u64,
        from: MachineId,
        to: MachineId,
    },
    Timer {
        machine: MachineId,
        timer: S::Timer,
    },
    StepEnds {
        machine: MachineId,
        incarnation: u32,
    },
    SyncEnds {
        machine: MachineId,
        incarnation: u32,
    },
    Starts {
        machine: MachineId,
        incarnation: u32,
    },
}

/// A message in flight, for display.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InFlight<B> {
    /// The message.
    pub id: u64,
    /// Sender.
    pub from: MachineId,
    /// Receiver.
    pub to: MachineId,
    /// When it will arrive if nothing happens on the way.
    pub arrives: SimTime,
    /// A summary of the message.
    pub brief: B,
}

/// A simulated world.
#[derive(Clone, Debug)]
pub struct World<S: System> {
    seed: u64,
    now: SimTime,
    config: S::Config,
    machines: Vec<Machine<S>>,
    network: Network,
    connections: Connections<S>,
    queue: Queue<Scheduled<S>>,
    connection_timeout_us: Micros,
    /// Number of the next trace event.
    order: u64,
    next_message: u64,
    next_connection: u64,
    steps_this_instant: u32,
    /// A pool of empty effect vectors for reuse.
    effect_pool: Vec<Vec<Output<S>>>,
    /// In a run by hand, the datagrams that wait for the user.
    held: Option<Box<by_hand::Held<S>>>,
}

impl<S: System> World<S> {
    /// A world at time zero in which nothing has started yet.
    pub fn new(seed: u64, spec: WorldSpec<S>) -> Self {
        let count = spec.machines.len();
        assert!(count <= limits::MACHINES, "a world supports at most {} machines", limits::MACHINES);
        assert_eq!(spec.links.len(), count * count, "one link for each ordered pair of machines");
        let machines: Vec<Machine<S>> = spec
            .machines
            .iter()
            .enumerate()
            .map(|(index, machine)| {
                let id = MachineId::from_index(index);
                Machine::new(seed, id, *machine, S::provision(&spec.config, id))
            })
            .collect();
        let mut network = Network::new(seed, count, |from, to| spec.links[from.index() * count + to.index()]);
        for (index, machine) in machines.iter().enumerate() {
            if let Some(host) = S::host(machine.disk.image()) {
                network.set_host(MachineId::from_index(index), host);
            }
        }
        Self {
            seed,
            now: SimTime::ZERO,
            held: S::is_by_hand(&spec.config)
                .then(|| Box::new(by_hand::Held { datagrams: Vec::new(), is_releasing: false })),
            config: spec.config,
            machines,
            network,
            connections: Connections::new(count),
            queue: Queue::new(),
            connection_timeout_us: spec.connection_timeout_us,
            order: 0,
            next_message: 0,
            next_connection: 0,
            steps_this_instant: 0,
            effect_pool: Vec::new(),
        }
    }

    /// Starts every machine that is up from the beginning.
    pub fn start(&mut self, sink: &mut impl Sink<S>) {
        for index in 0..self.machines.len() {
            if self.machines[index].spec.up {
                self.start_process(MachineId::from_index(index), true, sink);
            }
        }
    }

    /// The simulated time.
    pub fn now(&self) -> SimTime {
        self.now
    }

    /// Returns the seed of all random number generators in the run.
    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// Returns the configuration shared by all processes.
    pub fn config(&self) -> &S::Config {
        &self.config
    }

    /// One machine.
    pub fn machine(&self, id: MachineId) -> &Machine<S> {
        &self.machines[id.index()]
    }

    /// Visits every machine's state so that equal parts can share memory. `each` must not change any value.
    pub fn share_memory(&mut self, mut each: impl FnMut(Option<&mut S::Process>, &mut S::Durable)) {
        self.queue.shrink();
        for machine in &mut self.machines {
            each(machine.process.as_mut(), machine.disk.image_mut());
        }
    }

    /// All machines with their ids.
    pub fn machines(&self) -> impl Iterator<Item = (MachineId, &Machine<S>)> {
        self.machines.iter().enumerate().map(|(index, machine)| (MachineId::from_index(index), machine))
    }

    /// Returns the network.
    pub fn network(&self) -> &Network {
        &self.network
    }

    /// Returns the number of events in the trace.
    pub fn events(&self) -> u64 {
        self.order
    }

    /// Returns the number of pending messages, timers and queued inputs.
    pub fn pending(&self) -> usize {
        self.queue.len() + self.machines.iter().map(Machine::waiting).sum::<usize>()
    }

    /// Returns the time of the next event.
    pub fn next_at(&self) -> Option<SimTime> {
        self.queue.next_at()
    }

    /// Returns the messages in flight, in no particular order.
    pub fn in_flight(&self) -> impl Iterator<Item = InFlight<S::Brief>> {
        self.queue.iter().filter_map(|(arrives, scheduled)| match scheduled {
            Scheduled::Datagram { id, from, to, body } => {
                Some(InFlight { id: *id, from: *from, to: *to, arrives, brief: body.brief() })
            }
            Scheduled::Segment { from, to, segment, .. } => {
                Some(InFlight { id: segment.id, from: *from, to: *to, arrives, brief: segment.brief })
            }
            _ => None,
        })
    }

    /// Whether `machine` considers its connection to `peer` established.
    pub fn believes_connected(&self, machine: MachineId, peer: MachineId) -> bool {
        machine != peer
            && self
                .connections
                .get(Pair::new(machine, peer))
                .is_some_and(|connection| connection.ends[Pair::new(machine, peer).side(machine)] == EndState::Open)
    }

    /// Runs everything that happens up to and including `until`, and moves the time there.
    pub fn run_until(&mut self, until: SimTime, sink: &mut impl Sink<S>) {
        while self.next_at().is_some_and(|at| at <= until) {
            self.advance(sink);
        }
        if self.now < until {
            self.now = until;
            self.steps_this_instant = 0;
        }
    }

    /// Runs the next event; false if there is none.
    #[inline(never)] // the function is large, so keep one copy per sink type
    pub fn advance(&mut self, sink: &mut impl Sink<S>) -> bool {
        let Some((position, scheduled)) = self.queue.pop() else { return false };
        let at = position.at;
        debug_assert!(at >= self.now, "time must not go backwards");
        if at > self.now {
            self.steps_this_instant = 0;
        }
        self.steps_this_instant += 1;
        assert!(self.steps_this_instant < limits::STEPS_PER_INSTANT, "livelock at {} µs", at.us());
        self.now = at;
        match scheduled {
            Scheduled::Datagram { id, from, to, body } => self.datagram_arrives(id, from, to, body, sink),
            Scheduled::Segment { connection, from, to, segment } => {
                self.segment_arrives(connection, from, to, segment, sink);
            }
            Scheduled::ParallelServiceEnds { from, to, incarnation, body, cause } => {
                self.parallel_service_ends((from, to), incarnation, body, cause, sink);
            }
            Scheduled::Syn { connection, from, to } => self.syn_arrives(connection, from, to, sink),
            Scheduled::SynAck { connection, from, to } => self.syn_ack_arrives(connection, from, to, sink),
            Scheduled::Close { connection, peer, to, reason } => self.close_end(connection, peer, to, reason, sink),
            Scheduled::CloseRetransmit { connection, from, to, reason } => {
                if self.connections.get(Pair::new(from, to)).is_some_and(|current| current.id == connection) {
                    self.send_close(connection, from, to, reason);
                }
            }
            Scheduled::Retransmit { connection, from, to } => self.retransmit(connection, from, to, sink),
            Scheduled::Timer { machine, timer } => self.timer_expires(machine, timer, position, sink),
            Scheduled::StepEnds { machine, incarnation } => self.step_ends(machine, incarnation, sink),
            Scheduled::SyncEnds { machine, incarnation } => self.sync_ends(machine, incarnation, sink),
            Scheduled::Starts { machine, incarnation } => self.finish_start(machine, incarnation, sink),
        }
        true
    }

    fn emit(&mut self, sink: &mut impl Sink<S>, event: Event<S>) {
        self.emit_inline(sink, event);
    }

    /// Emits inline. Used for message events, the most frequent kind, so that the sink's match on the event is optimised away.
    #[inline(always)]
    fn emit_inline(&mut self, sink: &mut impl Sink<S>, event: Event<S>) {
        sink.event(self.now, self.order, &event);
        self.order += 1;
    }

    #[cold]
    fn note_overflow(&mut self, machine: MachineId, buffer: Buffer, sink: &mut impl Sink<S>) {
        if let Some(note) = S::overflow(buffer) {
            self.emit(sink, Event::Note { machine, lane: 0, note });
        }
    }

    // ---- steps -------------------------------------------------------------------------------------

    /// Delivers an input caused by the last event, or queues it if the machine is busy.
    fn deliver(&mut self, id: MachineId, input: Input<S>, sink: &mut impl Sink<S>) {
        self.deliver_with_cause(id, input, self.last_event(), sink);
    }

    /// Returns the number of the last emitted event.
    fn last_event(&self) -> u64 {
        self.order - 1
    }

    /// Like `deliver`, for an input caused by event number `cause`.
    fn deliver_with_cause(&mut self, id: MachineId, input: Input<S>, cause: u64, sink: &mut impl Sink<S>) {
        let machine = &mut self.machines[id.index()];
        if machine.is_idle() && machine.inbox.is_empty() {
            self.step(id, input, cause, sink);
        } else {
            machine.weightless_messages += u32::from(!Self::weighs(&input));
            machine.inbox.push_back(InboxItem::Input(input, cause));
        }
        if !self.machines[id.index()].inbox.is_empty() {
            self.run_steps(id, sink);
        }
    }

    fn weighs(input: &Input<S>) -> bool {
        !matches!(input, Input::Message { wire: Wire::Connection, body, .. } if !S::weighs(body))
    }

    /// Runs a machine's steps until one takes time or the inbox is empty.
    fn run_steps(&mut self, id: MachineId, sink: &mut impl Sink<S>) {
        while self.machines[id.index()].is_idle() {
            let Some(item) = self.machines[id.index()].inbox.pop_front() else { return };
            let is_weightless = matches!(&item, InboxItem::Input(input, _) if !Self::weighs(input));
            self.machines[id.index()].weightless_messages -= u32::from(is_weightless);
            self.handle_inbox_item(id, item, sink);
        }
    }

    fn handle_inbox_item(&mut self, id: MachineId, item: InboxItem<S>, sink: &mut impl Sink<S>) {
        match item {
            InboxItem::Input(input, cause) => self.step(id, input, cause, sink),
            InboxItem::Timer(timer, generation) => {
                let machine = &mut self.machines[id.index()];
                let is_current = |position: &usize| machine.timers()[*position].generation == generation;
                let Some(position) = machine.timers.position(timer).filter(is_current) else { return };
                machine.timers.swap_remove(position);
                self.emit(sink, Event::Fired { machine: id, timer });
                self.step(id, Input::Timer(timer), self.last_event(), sink);
            }
        }
    }

    fn step(&mut self, id: MachineId, input: Input<S>, cause: u64, sink: &mut impl Sink<S>) {
        let items = self.effect_pool.pop().unwrap_or_default();
        let machine = &mut self.machines[id.index()];
        let cost = if Self::weighs(&input) { machine.cost_us(&input) } else { 0 };
        let process = machine.process.as_mut().expect("a machine that is up has a process");
        let mut rng = machine.step_rng.rng(machine.steps);
        machine.steps += 1;
        let mut out = Outbox::new(items, machine.next_ticket);
        out.reports.0 = sink.wants_reports().then(Vec::new);
        process.step(machine.clock.local(self.now), input, &mut rng, &mut out);
        machine.last_transition = out.turned_at().or(machine.last_transition);
        if let Some(reports) = out.reports.0.take() {
            sink.reports(self.now, id, reports);
        }
        let (items, next_ticket) = out.into_parts();
        machine.next_ticket = next_ticket;
        if cost == 0 {
            self.apply_effects(id, items, cause, sink);
        } else {
            let ends = self.now.after(cost);
            let incarnation = machine.incarnation;
            machine.held = Some(HeldEffects { ends, cause, effects: items });
            self.queue.push(ends, Scheduled::StepEnds { machine: id, incarnation });
        }
    }

    fn step_ends(&mut self, id: MachineId, incarnation: u32, sink: &mut impl Sink<S>) {
        let machine = &mut self.machines[id.index()];
        if machine.incarnation != incarnation || machine.status != Status::Up {
            return; // a frozen machine's effects wait for the thaw
        }
        if let Some(HeldEffects { cause, effects, .. }) = machine.held.take_if(|held| held.ends <= self.now) {
            self.apply_effects(id, effects, cause, sink);
            self.run_steps(id, sink);
        }
    }

    /// Applies, in order, the effects of the step caused by event number `cause`.
    fn apply_effects(&mut self, id: MachineId, mut items: Vec<Output<S>>, cause: u64, sink: &mut impl Sink<S>) {
        sink.answer(id, cause, &items);
        for item in items.drain(..) {
            match item {
                Output::Datagram(to, body) => self.send_datagram(id, to, body, sink),
                Output::Stream(to, body) => self.send_stream(id, to, body, sink),
                Output::Close(peer) => self.close(id, peer, sink),
                Output::TimeOutIfStalled(peer) => self.time_out_if_stalled(id, peer),
                Output::SetTimer(timer, lo, hi) => self.set_timer(id, timer, lo, hi),
                Output::Work(timer, duration_us) => {
                    let duration_us = self.machines[id.index()].slowed_us(duration_us);
                    self.set_timer(id, timer, duration_us, duration_us);
                }
                Output::CancelTimer(timer) => self.cancel_timer(id, timer),
                Output::Persist(ticket, write) => {
                    if self.machines[id.index()].disk.accept(ticket, write) {
                        self.begin_sync(id);
                    } else {
                        if !self.machines[id.index()].disk.is_full() {
                            self.note_overflow(id, Buffer::Disk, sink);
                        }
                        self.machines[id.index()].inbox.push_back(InboxItem::Input(Input::WriteFailed(ticket), cause));
                    }
                }
                Output::PowerOff(target) => {
                    self.apply(Origin::Process, &Fault::PowerLoss(target), sink);
                    if target == id {
                        break; // the remaining effects are discarded
                    }
                }
                Output::PowerOn(target) => self.apply(Origin::Process, &Fault::Restart(target), sink),
                Output::Exit => {
                    self.crash_process(id, sink);
                    break;
                }
                Output::ExitIdle => {
                    self.refuse_connections(id, sink);
                    self.crash_process(id, sink);
                    break;
                }
                Output::Guest(guest, order) => self.order_guest(id, guest, *order, sink),
                Output::Note(lane, note) => self.emit(sink, Event::Note { machine: id, lane, note }),
            }
        }
        if self.effect_pool.len() < limits::MACHINES {
            self.effect_pool.push(items);
        }
    }

    // ---- timers and disk ---------------------------------------------------------------------------

    fn set_timer(&mut self, id: MachineId, timer: S::Timer, lo: Micros, hi: Micros) {
        let machine = &mut self.machines[id.index()];
        let generation = machine.timers_set;
        machine.timers_set += 1;
        let wait = if lo >= hi { lo } else { machine.timer_rng.rng(generation).between(lo, hi) };
        let set_at = machine.clock.local(self.now);
        let deadline = set_at.after(wait);
        let due = self.queue.reserve(machine.clock.sim(deadline).max(self.now));
        let existing = machine.timers.get_mut(timer);
        // Most timers are reset long before they expire, so the existing queue entry is reused.
        let entry = existing.as_ref().and_then(|existing| existing.entry).filter(|entry| *entry < due);
        let armed = ArmedTimer { timer, set_at, deadline, generation, due, entry: entry.or(Some(due)) };
        match existing {
            Some(existing) => *existing = armed,
            None => machine.timers.push(armed),
        }
        if entry.is_none() {
            self.queue.push_at(due, Scheduled::Timer { machine: id, timer });
        }
    }

    fn cancel_timer(&mut self, id: MachineId, timer: S::Timer) {
        let timers = &mut self.machines[id.index()].timers;
        let Some(position) = timers.position(timer) else { return };
        if let Some(entry) = timers.remove(position).entry {
            self.queue.remove(entry);
        }
    }

    fn timer_expires(&mut self, id: MachineId, timer: S::Timer, position: Position, sink: &mut impl Sink<S>) {
        let armed = self.machines[id.index()].timers.get_mut(timer);
        let Some(armed) = armed.filter(|armed| armed.entry == Some(position)) else { return };
        if armed.due > position {
            armed.entry = Some(armed.due);
            return self.queue.push_at(armed.due, Scheduled::Timer { machine: id, timer });
        }
        armed.entry = None;
        let generation = armed.generation;
        self.machines[id.index()].inbox.push_back(InboxItem::Timer(timer, generation));
        self.run_steps(id, sink);
    }

    /// Requeues a machine's timers after its clock has jumped or changed rate.
    fn reschedule_timers(&mut self, id: MachineId) {
        let machine = &mut self.machines[id.index()];
        for armed in machine.timers.as_mut_slice() {
            armed.generation = machine.timers_set;
            machine.timers_set += 1;
            armed.due = self.queue.reserve(machine.clock.sim(armed.deadline).max(self.now));
            armed.entry = Some(armed.due);
            self.queue.push_at(armed.due, Scheduled::Timer { machine: id, timer: armed.timer });
        }
    }

    fn begin_sync(&mut self, id: MachineId) {
        let machine = &mut self.machines[id.index()];
        if let Some(duration_us) = machine.disk.begin_sync() {
            self.queue.push(
                self.now.after(duration_us),
                Scheduled::SyncEnds { machine: id, incarnation: machine.incarnation },
            );
        }
    }

    fn sync_ends(&mut self, id: MachineId, incarnation: u32, sink: &mut impl Sink<S>) {
        if self.machines[id.index()].incarnation != incarnation {
            return;
        }
        if let Some(ticket) = self.machines[id.index()].disk.end_sync() {
            self.emit(sink, Event::Synced { machine: id, ticket });
            self.deliver(id, Input::Synced(ticket), sink);
        }
        self.begin_sync(id);
    }

    // ---- datagrams ---------------------------------------------------------------------------------

    fn send_datagram(&mut self, from: MachineId, to: MachineId, body: S::Message, sink: &mut impl Sink<S>) {
        if self.held.is_some() {
            return self.hold_datagram(from, to, body, sink);
        }
        let id = self.next_message;
        self.next_message += 1;
        let passes = self.network.passes(from, to);
        let (arrives, lost) = match self.network.draw(from, to) {
            Delivery::Arrives(latency) => (self.now.after(latency), false),
            Delivery::Lost => (self.now, true),
        };
        self.emit_inline(sink, Event::Sent { id, from, to, wire: Wire::Datagram, arrives, brief: body.brief() });
        if !passes {
            self.emit(sink, Event::Lost { id, from, to, why: Loss::Cut });
        } else if lost {
            self.emit(sink, Event::Lost { id, from, to, why: Loss::Random });
        } else {
            self.queue.push(arrives, Scheduled::Datagram { id, from, to, body });
        }
    }

    fn datagram_arrives(&mut self, id: u64, from: MachineId, to: MachineId, body: S::Message, sink: &mut impl Sink<S>) {
        let receiver = &self.machines[to.index()];
        let why = if !self.network.passes(from, to) {
            Loss::Cut
        } else if !receiver.status.has_process() {
            Loss::Down
        } else if receiver.is_full() {
            // A frozen machine reads nothing, so a real one drops datagrams too.
            if receiver.status == Status::Up {
                self.note_overflow(to, Buffer::Inbox, sink);
            }
            Loss::Overflow
        } else {
            let acceptance = S::acceptance(&self.config, from, &body, receiver.status == Status::Frozen);
            self.emit_inline(sink, Event::Arrived { id, from, to, brief: body.brief() });
            if let Some(acceptance) = acceptance {
                self.send_datagram(to, from, acceptance, sink);
            }
            let input = Input::Message { from, wire: Wire::Datagram, body };
            return self.deliver(to, input, sink);
        };
        self.emit(sink, Event::Lost { id, from, to, why });
        if why == Loss::Down
            && self.machines[to.index()].status.has_os()
            && let Some(refusal) = S::refusal(&body)
        {
            self.send_datagram(to, from, refusal, sink);
        }
    }
}
