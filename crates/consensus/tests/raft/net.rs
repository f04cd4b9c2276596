//! A deterministic test network for Raft servers, with delays, losses, partitions, slow syncs and crashes. [`Checks`]
//! sees every effect.
//!
//! Each random draw has its own key, so removing a fault from a schedule changes nothing else.

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use ha_lab_consensus::raft::{
    Change, Command, Config, Durable, Effect, Input, Kind, Members, Message, Note, Outbox, Payload, Raft, Timer, Write,
    WriteId,
};
use ha_lab_sim::{Domain, MachineId, Rng};

use crate::invariants::Checks;

/// The command of the test state machine, whose state is the list of applied values.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Value(pub u32);

impl Command for Value {
    type State = Rc<Vec<u32>>;
}

pub fn m(index: usize) -> MachineId {
    MachineId::from_index(index)
}

/// Decides whether a message from one server to another is dropped.
pub type DropFilter = fn(usize, usize, &Message<Value>) -> bool;

/// The writes that a crash loses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lost {
    /// Only the process crashes, and the operating system syncs all writes.
    Nothing,
    /// All unsynced writes except the first N.
    AllBut(usize),
}

#[derive(Clone, Debug)]
enum Event {
    Deliver { from: usize, to: usize, message: Message<Value> },
    Synced { node: usize, incarnation: u32, write: WriteId },
    Failed { node: usize, incarnation: u32, write: WriteId },
    Timer { node: usize, incarnation: u32, timer: Timer, set: u64 },
}

#[derive(Clone, Debug)]
pub struct Node {
    pub server: Option<Raft<Value>>,
    pub disk: Durable<Value>,
    pub unsynced: VecDeque<(WriteId, Write<Value>)>,
    /// The disk rejects writes.
    pub full: bool,
    /// The disk accepts writes, but doesn't sync them.
    pub stalled: bool,
    /// The state machine.
    pub values: Rc<Vec<u32>>,
    /// The index of the last applied entry.
    pub applied: u32,
    timers: BTreeMap<Timer, u64>,
    incarnation: u32,
    disk_busy_until: u64,
}

pub struct Net {
    pub seed: u64,
    pub config: Config,
    pub now_us: u64,
    pub nodes: Vec<Node>,
    /// The servers' notes, with time and server.
    pub notes: Vec<(u64, usize, Note)>,
    /// Finished reads: the server, the read's ID, and the read index unless the read was refused.
    pub reads: Vec<(usize, u64, Option<u32>)>,
    pub latency_us: (u64, u64),
    pub sync_us: (u64, u64),
    pub loss_ppm: u32,
    pub duplicate_ppm: u32,
    /// Drops the messages for which it returns true.
    pub drop_filter: Option<DropFilter>,
    /// How many messages of each kind were sent.
    pub kinds: BTreeMap<Kind, u32>,
    pub checks: Checks,
    /// Bit `to` of element `from` is set if that direction is cut.
    cut: Vec<u32>,
    queue: BTreeMap<(u64, u64), Event>,
    order: u64,
    drawn: BTreeMap<(u8, u64), u64>,
    next_read: u64,
    next_value: u32,
}

impl Net {
    /// Starts `machines` servers, of which the first `voters` form the ensemble.
    pub fn new(seed: u64, config: Config, machines: usize, voters: usize) -> Self {
        let members = Members::of((0..voters).map(m));
        let node = |index| Node {
            server: None,
            disk: Durable::new(if index < voters { members } else { Members::default() }),
            unsynced: VecDeque::new(),
            full: false,
            stalled: false,
            values: Rc::default(),
            applied: 0,
            timers: BTreeMap::new(),
            incarnation: 0,
            disk_busy_until: 0,
        };
        let mut net = Self {
            seed,
            config,
            now_us: 0,
            nodes: (0..machines).map(node).collect(),
            notes: Vec::new(),
            reads: Vec::new(),
            latency_us: (1_000, 1_000),
            sync_us: (1_000, 1_000),
            loss_ppm: 0,
            duplicate_ppm: 0,
            drop_filter: None,
            kinds: BTreeMap::new(),
            checks: Checks::default(),
            cut: vec![0; machines],
            queue: BTreeMap::new(),
            order: 0,
            drawn: BTreeMap::new(),
            next_read: 0,
            next_value: 0,
        };
        (0..machines).for_each(|node| net.start(node));
        net
    }

    // Observers.

    pub fn server(&self, node: usize) -> &Raft<Value> {
        self.nodes[node].server.as_ref().expect("the server is up")
    }

    /// The leader of the newest term that has one.
    pub fn leader(&self) -> Option<usize> {
        let leads = |node: &usize| self.nodes[*node].server.as_ref().is_some_and(Raft::is_leader);
        (0..self.nodes.len()).filter(leads).max_by_key(|node| self.server(*node).term())
    }

    pub fn noted(&self, node: usize, predicate: impl Fn(&Note) -> bool) -> bool {
        self.notes.iter().any(|(_, author, note)| *author == node && predicate(note))
    }

    pub fn values(&self, node: usize) -> &[u32] {
        &self.nodes[node].values
    }

    // Actions.

    pub fn campaign(&mut self, node: usize) {
        self.step(node, Input::Campaign);
    }

    /// Proposes a new value at this server, and returns it.
    pub fn propose(&mut self, node: usize) -> u32 {
        self.next_value += 1;
        self.step(node, Input::Propose(Value(self.next_value)));
        self.next_value
    }

    pub fn read(&mut self, node: usize) -> u64 {
        self.next_read += 1;
        self.checks.read_begins(self.next_read);
        self.step(node, Input::ReadIndex(self.next_read));
        self.next_read
    }

    pub fn change(&mut self, node: usize, change: Change) {
        self.step(node, Input::Change(change));
    }

    pub fn compact(&mut self, node: usize) {
        let Node { applied: index, values: state, .. } = self.nodes[node].clone();
        self.step(node, Input::Compact { index, state });
    }

    /// Fires a timer now.
    pub fn fire(&mut self, node: usize, timer: Timer) {
        self.step(node, Input::Timer(timer));
    }

    pub fn crash(&mut self, node: usize, lost: Lost) {
        let machine = &mut self.nodes[node];
        if machine.server.take().is_some() {
            let kept = if let Lost::AllBut(kept) = lost { kept } else { usize::MAX };
            for (_, write) in std::mem::take(&mut machine.unsynced).into_iter().take(kept) {
                machine.disk.apply(write);
            }
            machine.timers.clear();
            machine.incarnation += 1;
        }
    }

    pub fn start(&mut self, node: usize) {
        let machine = &mut self.nodes[node];
        if machine.server.is_none() {
            self.checks.restarts(m(node), &machine.disk);
            machine.server = Some(Raft::new(self.config, m(node), &machine.disk));
            machine.values = Rc::clone(&machine.disk.log.snapshot().state);
            machine.applied = machine.disk.log.base();
            self.step(node, Input::Start);
        }
    }

    /// Cuts one direction of a link.
    pub fn cut(&mut self, from: usize, to: usize) {
        self.cut[from] |= 1 << to;
    }

    /// Splits the servers into two groups. Bit *i* of `side` selects the group of server *i*.
    pub fn partition(&mut self, side: u32) {
        for (from, cut) in self.cut.iter_mut().enumerate() {
            *cut = if side >> from & 1 == 1 { !side } else { side };
        }
    }

    pub fn isolate(&mut self, node: usize) {
        self.partition(1 << node);
    }

    pub fn heal(&mut self) {
        self.cut.fill(0);
    }

    /// Whether this direction of a link is intact.
    pub fn connected(&self, from: usize, to: usize) -> bool {
        self.cut[from] >> to & 1 == 0
    }

    pub fn stall_disk(&mut self, node: usize, stalled: bool) {
        self.nodes[node].stalled = stalled;
        if !stalled {
            let writes: Vec<_> = self.nodes[node].unsynced.iter().map(|(write, _)| *write).collect();
            for write in writes {
                self.sync_later(node, write);
            }
        }
    }

    /// Syncs one write of a stalled disk.
    pub fn sync_one(&mut self, node: usize) {
        if let Some((write, _)) = self.nodes[node].unsynced.front() {
            self.sync_later(node, *write);
        }
        self.settle();
    }

    /// Processes messages and syncs until none is pending. No timer fires.
    pub fn settle(&mut self) {
        while let Some(at) =
            self.queue.iter().find(|(_, event)| !matches!(event, Event::Timer { .. })).map(|(at, _)| *at)
        {
            self.apply(at);
        }
    }

    /// Makes every leader send heartbeats, and settles.
    pub fn heartbeat(&mut self) {
        for node in 0..self.nodes.len() {
            if self.nodes[node].server.as_ref().is_some_and(Raft::is_leader) {
                self.fire(node, Timer::Heartbeat);
            }
        }
        self.settle();
    }

    /// Advances time.
    pub fn run(&mut self, us: u64) {
        let end = self.now_us + us;
        while let Some((at, _)) =
            self.queue.first_key_value().map(|(at, event)| (*at, event)).filter(|(at, _)| at.0 <= end)
        {
            self.apply(at);
        }
        self.now_us = end;
    }

    pub fn step(&mut self, node: usize, input: Input<Value>) {
        let Some(mut server) = self.nodes[node].server.take() else { return };
        self.checks.before(&server);
        let mut out = Outbox::default();
        server.step(input, &mut out);
        self.checks.after(&server);
        out.each(|effect, _| {
            self.checks.effect(&server, &effect);
            self.execute(node, effect);
        });
        self.nodes[node].server = Some(server);
    }

    fn execute(&mut self, node: usize, effect: Effect<Value>) {
        match effect {
            Effect::Send(to, message) => self.send(node, to.index(), &message),
            Effect::SetTimer(timer, lo, hi) => {
                self.order += 1;
                let due = self.now_us + self.draw(Domain::Timer, node as u64).between(lo, hi);
                self.nodes[node].timers.insert(timer, self.order);
                self.schedule(
                    due,
                    Event::Timer { node, incarnation: self.nodes[node].incarnation, timer, set: self.order },
                );
            }
            Effect::CancelTimer(timer) => {
                self.nodes[node].timers.remove(&timer);
            }
            Effect::Persist(write, _) if self.nodes[node].full => {
                self.schedule(self.now_us, Event::Failed { node, incarnation: self.nodes[node].incarnation, write });
            }
            Effect::Persist(id, write) => {
                self.nodes[node].unsynced.push_back((id, write));
                if !self.nodes[node].stalled {
                    self.sync_later(node, id);
                }
            }
            Effect::Committed(pos, payload) => {
                self.nodes[node].applied = pos.index;
                if let Payload::Command(Value(value)) = payload {
                    Rc::make_mut(&mut self.nodes[node].values).push(value);
                }
            }
            Effect::Restore(snapshot) => {
                self.nodes[node].applied = snapshot.pos.index;
                self.nodes[node].values = Rc::clone(&snapshot.state);
            }
            Effect::ReadReady { ctx, index } => self.reads.push((node, ctx, Some(index))),
            Effect::ReadRefused { ctx, .. } => self.reads.push((node, ctx, None)),
            Effect::Note(note) => self.notes.push((self.now_us, node, note)),
            Effect::Proposed(_)
            | Effect::Forwarded
            | Effect::Reaches(_)
            | Effect::NotLeader { .. }
            | Effect::Dropped(_) => {}
        }
    }

    fn send(&mut self, from: usize, to: usize, message: &Message<Value>) {
        *self.kinds.entry(message.brief().kind).or_default() += 1;
        let dropped = self.drop_filter.is_some_and(|drop_filter| drop_filter(from, to, message));
        let mut rng = self.draw(Domain::Message, (from * 32 + to) as u64);
        let copies = 1 + u32::from(rng.chance_ppm(self.duplicate_ppm));
        for _ in 0..copies {
            let arrives = self.now_us + rng.between(self.latency_us.0, self.latency_us.1);
            if !dropped && self.connected(from, to) && !rng.chance_ppm(self.loss_ppm) {
                self.schedule(arrives, Event::Deliver { from, to, message: message.clone() });
            }
        }
    }

    fn sync_later(&mut self, node: usize, write: WriteId) {
        let duration_us = self.draw(Domain::Step, node as u64).between(self.sync_us.0, self.sync_us.1);
        let done = self.nodes[node].disk_busy_until.max(self.now_us) + duration_us;
        self.nodes[node].disk_busy_until = done;
        self.schedule(done, Event::Synced { node, incarnation: self.nodes[node].incarnation, write });
    }

    fn draw(&mut self, domain: Domain, owner: u64) -> Rng {
        let ordinal = self.drawn.entry((domain as u8, owner)).or_default();
        *ordinal += 1;
        Rng::keyed(self.seed, domain, owner, *ordinal)
    }

    fn schedule(&mut self, at: u64, event: Event) {
        self.order += 1;
        self.queue.insert((at, self.order), event);
    }

    fn apply(&mut self, at: (u64, u64)) {
        let Some(event) = self.queue.remove(&at) else { return };
        self.now_us = self.now_us.max(at.0);
        match event {
            Event::Deliver { from, to, message } if self.connected(from, to) => {
                self.step(to, Input::Message { from: m(from), body: message });
            }
            Event::Deliver { .. } => {}
            Event::Timer { node, incarnation, timer, set } => {
                let machine = &mut self.nodes[node];
                if machine.incarnation == incarnation && machine.timers.get(&timer) == Some(&set) {
                    machine.timers.remove(&timer);
                    self.step(node, Input::Timer(timer));
                }
            }
            Event::Synced { node, incarnation, write } => {
                let machine = &mut self.nodes[node];
                if machine.incarnation == incarnation
                    && machine.unsynced.front().is_some_and(|(next, _)| *next <= write)
                {
                    while machine.unsynced.front().is_some_and(|(next, _)| *next <= write) {
                        let (_, write) = machine.unsynced.pop_front().expect("a write is pending");
                        machine.disk.apply(write);
                    }
                    self.step(node, Input::Synced(write));
                }
            }
            Event::Failed { node, incarnation, write } => {
                if self.nodes[node].incarnation == incarnation {
                    self.step(node, Input::WriteFailed(write));
                }
            }
        }
    }
}
