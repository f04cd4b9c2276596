//! A scripted system for testing the simulator: each process executes commands, and traces its inputs as notes.

use ha_lab_sim::{
    CloseReason, Event, Fault, Input, LinkSpec, LocalTime, MachineId, MachineSpec, MessageBrief, Micros, Origin,
    Outbox, Process, Rng, SimTime, Sink, StableHash, System, TraceHash, World, WorldSpec,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Scripted;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ScriptedProcess;

/// A command, and the time that its step takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Command(pub Op, pub Micros);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Nothing,
    Datagram {
        to: MachineId,
        number: u32,
    },
    Stream {
        to: MachineId,
        number: u32,
    },
    /// Sends the numbers from 0 to `count - 1`.
    Streams {
        to: MachineId,
        count: u32,
    },
    Close {
        to: MachineId,
    },
    Persist {
        number: u32,
    },
    Timer {
        id: u32,
        lo: u32,
        hi: u32,
    },
    Cancel {
        id: u32,
    },
    PowerOff {
        target: MachineId,
    },
}

/// A trace note of a scripted process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Note {
    Did(Op),
    Received { from: MachineId, number: u32 },
    Fired { id: u32, local_us: u64 },
    Synced { ticket: u64 },
    Failed { ticket: u64 },
    Opened { peer: MachineId },
    Closed { peer: MachineId, reason: CloseReason },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Number(pub u32);

impl StableHash for Number {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        sink(self.0.into());
    }
}

impl MessageBrief<Self> for Number {
    fn brief(&self) -> Self {
        *self
    }
}

impl StableHash for Command {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        self.0.words(sink);
        sink(self.1);
    }
}

impl StableHash for Op {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        let to = |m: MachineId| u64::from(m.number());
        let (tag, a, b) = match *self {
            Self::Nothing => (0, 0, 0),
            Self::Datagram { to: m, number } => (1, to(m), number.into()),
            Self::Stream { to: m, number } => (2, to(m), number.into()),
            Self::Streams { to: m, count } => (3, to(m), count.into()),
            Self::Close { to: m } => (4, to(m), 0),
            Self::Persist { number } => (5, number.into(), 0),
            Self::Timer { id, lo, hi } => (6, u64::from(id), u64::from(lo) << 32 | u64::from(hi)),
            Self::Cancel { id } => (7, id.into(), 0),
            Self::PowerOff { target } => (8, to(target), 0),
        };
        [tag, a, b].into_iter().for_each(sink);
    }
}

impl StableHash for Note {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        let to = |m: MachineId| u64::from(m.number());
        let (tag, a, b) = match *self {
            Self::Did(op) => {
                sink(2);
                return op.words(sink);
            }
            Self::Received { from, number } => (3, to(from), number.into()),
            Self::Fired { id, local_us } => (4, id.into(), local_us),
            Self::Synced { ticket } => (5, ticket, 0),
            Self::Failed { ticket } => (6, ticket, 0),
            Self::Opened { peer } => (7, to(peer), 0),
            Self::Closed { peer, reason } => (8, to(peer), reason as u64),
        };
        [tag, a, b].into_iter().for_each(sink);
    }
}

impl System for Scripted {
    type Config = ();
    type Process = ScriptedProcess;
    type Message = Number;
    type Brief = Number;
    type Timer = Number;
    type Command = Command;
    type Durable = u32;
    type Write = u32;
    type Note = Note;

    fn boot((): &(), _: MachineId, _: &u32, _: bool) -> ScriptedProcess {
        ScriptedProcess
    }

    fn provision((): &(), _: MachineId) -> u32 {
        0
    }

    fn wipe(_: &u32) -> u32 {
        0
    }

    fn write(durable: &mut u32, write: u32) {
        *durable = write;
    }

    fn cost_us(_: &ScriptedProcess, input: &Input<Self>) -> Micros {
        if let Input::Command(Command(_, cost)) = input { *cost } else { 0 }
    }

    fn is_key_event(_: &Note) -> bool {
        true
    }
}

impl Process<Scripted> for ScriptedProcess {
    fn step(&mut self, now: LocalTime, input: Input<Scripted>, _: &mut Rng, out: &mut Outbox<Scripted>) {
        match input {
            Input::Start => {}
            Input::Message { from, body, .. } => out.note(Note::Received { from, number: body.0 }),
            Input::Timer(Number(id)) => out.note(Note::Fired { id, local_us: now.us() }),
            Input::Synced(ticket) => out.note(Note::Synced { ticket: ticket.number() }),
            Input::WriteFailed(ticket) => out.note(Note::Failed { ticket: ticket.number() }),
            Input::Opened { peer } => out.note(Note::Opened { peer }),
            Input::Closed { peer, reason } => out.note(Note::Closed { peer, reason }),
            Input::Command(Command(op, _)) => {
                match op {
                    Op::Nothing => {}
                    Op::Datagram { to, number } => out.datagram(to, Number(number)),
                    Op::Stream { to, number } => out.stream(to, Number(number)),
                    Op::Streams { to, count } => (0..count).for_each(|number| out.stream(to, Number(number))),
                    Op::Close { to } => out.close(to),
                    Op::Persist { number } => {
                        out.persist(number);
                    }
                    Op::Timer { id, lo, hi } => out.set_timer(Number(id), lo.into(), hi.into()),
                    Op::Cancel { id } => out.cancel_timer(Number(id)),
                    Op::PowerOff { target } => out.power_off(target),
                }
                out.note(Note::Did(op));
            }
        }
    }
}

/// A world of scripted processes, with its trace and hash.
#[derive(Clone, Debug)]
pub struct Harness {
    pub world: World<Scripted>,
    pub trace: Vec<(SimTime, Event<Scripted>)>,
    pub hash: TraceHash,
}

pub struct TraceAndHash<'a>(&'a mut Vec<(SimTime, Event<Scripted>)>, &'a mut TraceHash);

impl Sink<Scripted> for TraceAndHash<'_> {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Scripted>) {
        self.0.push((at, *event));
        self.1.event(at, order, event);
    }
}

pub const A: MachineId = MachineId::from_index(0);
pub const B: MachineId = MachineId::from_index(1);
pub const C: MachineId = MachineId::from_index(2);

/// One millisecond.
pub const MS: u64 = 1_000;

impl Harness {
    /// `count` machines with latencies of `lo` to `hi` ms, syncs of 2 ms, and a connection timeout of 5 s.
    pub fn new(seed: u64, count: usize, lo: u64, hi: u64) -> Self {
        Self::with(
            seed,
            MachineSpec { boot_us: 10 * MS, start_us: 5 * MS, sync_us: 2 * MS, ..MachineSpec::default() },
            count,
            LinkSpec { latency_lo_us: lo * MS, latency_hi_us: hi * MS, loss_ppm: 0 },
        )
    }

    pub fn with(seed: u64, machine: MachineSpec, count: usize, link: LinkSpec) -> Self {
        let spec = WorldSpec {
            config: (),
            machines: vec![machine; count],
            links: vec![link; count * count],
            connection_timeout_us: 5_000 * MS,
        };
        let mut harness = Self { world: World::new(seed, spec), trace: Vec::new(), hash: TraceHash::new(seed) };
        harness.world.start(&mut TraceAndHash(&mut harness.trace, &mut harness.hash));
        harness
    }

    /// Runs until `ms`.
    pub fn until(&mut self, ms: u64) -> &mut Self {
        self.until_us(ms * MS)
    }

    pub fn until_us(&mut self, us: u64) -> &mut Self {
        self.world.run_until(SimTime::from_us(us), &mut TraceAndHash(&mut self.trace, &mut self.hash));
        self
    }

    pub fn fault(&mut self, fault: Fault<Scripted>) -> &mut Self {
        self.world.apply(Origin::Hand, &fault, &mut TraceAndHash(&mut self.trace, &mut self.hash));
        self
    }

    pub fn command(&mut self, machine: MachineId, op: Op) -> &mut Self {
        self.fault(Fault::Command(machine, Command(op, 0)))
    }

    /// Gives a command whose step takes `cost_us`.
    pub fn slow_command(&mut self, machine: MachineId, op: Op, cost_us: u64) -> &mut Self {
        self.fault(Fault::Command(machine, Command(op, cost_us)))
    }

    /// Returns a machine's notes, with times in microseconds.
    pub fn notes(&self, id: MachineId) -> Vec<(u64, Note)> {
        self.trace
            .iter()
            .filter_map(|(at, event)| match *event {
                Event::Note { machine, note, .. } if machine == id => Some((at.us(), note)),
                _ => None,
            })
            .collect()
    }

    /// Returns the numbers that a machine has received, in order.
    pub fn received(&self, id: MachineId) -> Vec<u32> {
        let received = |(_, note)| if let Note::Received { number, .. } = note { Some(number) } else { None };
        self.notes(id).into_iter().filter_map(received).collect()
    }

    /// Returns the time of a machine's first such note, in microseconds.
    pub fn when(&self, id: MachineId, expected: Note) -> Option<u64> {
        self.notes(id).into_iter().find(|(_, note)| *note == expected).map(|(at, _)| at)
    }

    /// Returns when and why a machine's connections were closed.
    pub fn closed(&self, id: MachineId) -> Vec<(u64, CloseReason)> {
        let closed = |(at, note)| if let Note::Closed { reason, .. } = note { Some((at, reason)) } else { None };
        self.notes(id).into_iter().filter_map(closed).collect()
    }
}
