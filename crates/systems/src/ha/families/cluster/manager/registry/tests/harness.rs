//! A test harness that simulates the members of an ensemble, and clients that consist only of a registrar.
//!
//! Workers come first, then one balancer, then the members.

use std::rc::Rc;

use ha_lab_sim::{
    self as sim, Event, Fault, Input, LinkSpec, LocalTime, MachineId, MachineSpec, Micros, Origin, Outbox, Output,
    Process, Rng, SimTime, System, World, WorldSpec,
};

use super::super::{Note, Registrar, Registry, RegistryCommand, Revision};
use crate::ha::config::{
    ClientConfig, Decision, Detection, Durability, Fallback, Fencing, NodeConfig, Part, Replication, ReplicationMode,
    Router, SilenceLimit, Standby, SystemKind,
};
use crate::ha::manager::{
    ClusterConfig, EnsembleConfig, LeaseConfig, ManagerLease, Member, MemberDisk, Protocol, Reads, Wire, Workers, raft,
    zab,
};
use crate::ha::message::{Brief, Command, Message, Timer};
use crate::ha::{Config, Durable, Ha, Layout, Program as _, Write, note};

pub const MS: Micros = 1_000;
pub const S: Micros = 1_000 * MS;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct TestSystem;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Actor {
    kind: Kind,
    first: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Kind {
    Member(Box<Member>),
    Client(Box<Client>),
}

/// A process that contains only a registrar.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub registrar: Registrar,
    /// The revisions received, in order.
    pub(crate) revisions: Vec<Revision>,
    pub lost: u32,
    pub(crate) renewed: u32,
}

impl System for TestSystem {
    type Config = Rc<Config>;
    type Process = Actor;
    type Message = Message;
    type Brief = Brief;
    type Timer = Timer;
    type Command = Command;
    type Durable = Durable;
    type Write = Write;
    type Note = note::Note;

    fn boot(config: &Rc<Config>, machine: MachineId, durable: &Durable, first: bool) -> Actor {
        let shared = Rc::clone(config);
        let kind = match config.layout.part(machine) {
            Part::Member(_) => Kind::Member(Box::new(Member::new(shared, machine, durable))),
            part => {
                let worker = if let Part::Data(index) = part { Some(index) } else { None };
                let registrar = Registrar::new(shared, machine, worker);
                Kind::Client(Box::new(Client { registrar, revisions: Vec::new(), lost: 0, renewed: 0 }))
            }
        };
        Actor { kind, first }
    }

    fn provision(config: &Rc<Config>, machine: MachineId) -> Durable {
        let index = config.members().iter().position(|member| *member == machine);
        let disk = index
            .map(|index| MemberDisk::provision(config, config.ensemble().expect("the system has an ensemble"), index));
        Durable { provisioned: true, member: disk.map(Box::new), ..Durable::default() }
    }

    fn wipe(_: &Durable) -> Durable {
        Durable::default()
    }

    fn write(durable: &mut Durable, write: Write) {
        durable.apply(write);
    }

    fn cost_us(_: &Actor, _: &Input<Self>) -> Micros {
        0
    }

    fn is_key_event(_: &note::Note) -> bool {
        true
    }
}

impl Process<TestSystem> for Actor {
    fn step(&mut self, now: LocalTime, input: Input<TestSystem>, rng: &mut Rng, out: &mut Outbox<TestSystem>) {
        // The processes belong to another `System`, so they need their own outbox, which continues this one's tickets.
        let mut inner = Outbox::<Ha>::detached();
        while inner.next_ticket() < out.next_ticket() {
            inner.persist(Write::Provisioned);
        }
        let skip = inner.items().len();
        let input = translated(input);
        match &mut self.kind {
            Kind::Member(member) => member.step(now, input, self.first, rng, &mut inner),
            Kind::Client(client) => client.step(now, &input, self.first, &mut inner),
        }
        for item in inner.items()[skip..].iter().cloned() {
            match item {
                Output::Datagram(to, body) => out.datagram(to, body),
                Output::Stream(to, body) => out.stream(to, body),
                Output::Close(peer) => out.close(peer),
                Output::SetTimer(timer, lo, hi) => out.set_timer(timer, lo, hi),
                Output::CancelTimer(timer) => out.cancel_timer(timer),
                Output::Persist(ticket, write) => assert_eq!(out.persist(write), ticket),
                Output::Note(_, note) => out.note(note),
                Output::Work(..)
                | Output::TimeOutIfStalled(_)
                | Output::PowerOff(_)
                | Output::PowerOn(_)
                | Output::Guest(..)
                | Output::Exit
                | Output::ExitIdle => {
                    panic!("{item:?}")
                }
            }
        }
    }
}

fn translated(input: Input<TestSystem>) -> Input<Ha> {
    match input {
        Input::Start => Input::Start,
        Input::Message { from, wire, body } => Input::Message { from, wire, body },
        Input::Timer(timer) => Input::Timer(timer),
        Input::Synced(ticket) => Input::Synced(ticket),
        Input::WriteFailed(ticket) => Input::WriteFailed(ticket),
        Input::Opened { peer } => Input::Opened { peer },
        Input::Closed { peer, reason } => Input::Closed { peer, reason },
        Input::Command(command) => Input::Command(command),
    }
}

impl Client {
    fn step(&mut self, now: LocalTime, input: &Input<Ha>, first: bool, out: &mut Outbox<Ha>) {
        let update = self.registrar.step(now, input, first, out);
        self.lost += u32::from(update.lost);
        self.renewed += u32::from(update.renewed);
        if update.map {
            self.revisions.push(self.registrar.map().revision());
        }
        match input {
            Input::Command(Command::Ready(_)) => self.registrar.join(out),
            Input::Command(Command::Recover) => self.registrar.leave(out),
            Input::Command(Command::Drain(worker)) => {
                self.registrar.ask(RegistryCommand::Drain { worker: worker.number(), on: true }, out);
            }
            _ => {}
        }
    }
}

/// The kind of manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flavor {
    Etcd,
    Zookeeper,
}

/// A running test harness.
pub(crate) struct Harness {
    pub world: World<TestSystem>,
    pub events: Vec<(SimTime, Event<TestSystem>)>,
    pub workers: usize,
    pub members: usize,
}

/// Returns a configuration with a 3 s TTL, a keep-alive every second, 200 ms ticks, and an election timeout of about 1
/// s.
pub fn config(flavor: Flavor, workers: usize, spares: u8, members: usize) -> Config {
    let layout = Layout::new(workers, false, 0, false, false, false, 0).with_balancers(1).with_members(members);
    let protocol = match flavor {
        Flavor::Etcd => Protocol::Raft(raft::Config::etcd()),
        Flavor::Zookeeper => {
            let all = zab::Members::of(layout.members.iter().copied());
            Protocol::Zab(zab::Config { tick_us: 200 * MS, ..zab::Config::zookeeper(all) })
        }
    };
    let wire = if flavor == Flavor::Etcd { Wire::Datagram } else { Wire::Connection };
    let manager = EnsembleConfig {
        protocol,
        wire,
        reads: Reads::Local,
        idempotence: true,
        founders: members as u8,
        session_us: 0,
        logs: Vec::new(),
    };
    let lease = LeaseConfig { ttl_us: 3 * S, keep_alive_us: S, checked: true, ..LeaseConfig::default() };
    let cluster =
        ClusterConfig { manager, workers: Workers { shards: 3, copies: 2, spares, lease, ..Workers::default() } };
    let replication =
        Replication { mode: ReplicationMode::Sync, durability: Durability::Synced, fallback: Fallback::Strict };
    Config {
        seed: 1,
        layout,
        system: SystemKind::Cluster(cluster),
        nodes: NodeConfig {
            replication,
            standby: Standby { start_up_us: 0, serves_reads: false },
            detection: Detection { heartbeat_us: S, limit: SilenceLimit::Missed { heartbeats: 3 } },
            decision: Decision::Manager(ManagerLease::default()),
            fencing: Fencing { stonith: None, lease: None, epochs: false },
            recovery_us: 0,
            write_us: 0,
            read_us: 0,
            ..NodeConfig::default()
        },
        router: Router::Balancer,
        clients: ClientConfig {
            client_groups: 1,
            mean_gap_us: None,
            read_permille: 0,
            reads_anywhere: false,
            timeout_us: S,
            attempts: 1,
            backoff_us: S,
            probe_us: None,
            ..ClientConfig::default()
        },
        cold_start: false,
        service: None,
        ingress: None,
        placement: None,
        product: None,
        vote_round_trip_us: 0,
        node_latency_us: 0,
    }
}

impl Harness {
    /// Three workers, one balancer, three members.
    pub fn new(flavor: Flavor, seed: u64) -> Self {
        Self::of(config(flavor, 3, 0, 3), seed, (MS, 5 * MS))
    }

    pub fn of(config: Config, seed: u64, (latency_lo_us, latency_hi_us): (Micros, Micros)) -> Self {
        let (workers, members, count) = (config.layout.data.len(), config.members().len(), config.layout.machines());
        let spec = WorldSpec {
            config: Rc::new(config),
            machines: vec![MachineSpec { sync_us: MS, ..MachineSpec::default() }; count],
            links: vec![LinkSpec { latency_lo_us, latency_hi_us, loss_ppm: 0 }; count * count],
            connection_timeout_us: 20 * S,
        };
        let mut harness = Self { world: World::new(seed, spec), events: Vec::new(), workers, members };
        harness.world.start(&mut harness.events);
        harness
    }

    pub fn run(&mut self, for_us: Micros) {
        let until = self.world.now().after(for_us);
        self.world.run_until(until, &mut self.events);
    }

    /// Runs until the condition holds. Panics after 30 s.
    pub fn until(&mut self, description: &str, condition: impl Fn(&Self) -> bool) {
        let end = self.world.now().after(30 * S);
        while !condition(self) {
            assert!(self.world.now() < end, "timed out waiting until {description}\n{}", self.format_events());
            self.run(MS);
        }
    }

    pub fn apply(&mut self, fault: Fault<TestSystem>) {
        self.world.apply(Origin::Hand, &fault, &mut self.events);
    }

    pub fn worker(&self, index: usize) -> MachineId {
        assert!(index < self.workers);
        MachineId::from_index(index)
    }

    pub fn balancer(&self) -> MachineId {
        MachineId::from_index(self.workers)
    }

    pub(crate) fn member_id(&self, index: usize) -> MachineId {
        MachineId::from_index(self.workers + 1 + index)
    }

    pub fn member(&self, id: MachineId) -> Option<&Member> {
        match self.world.machine(id).process().map(|actor| &actor.kind) {
            Some(Kind::Member(member)) => Some(member),
            _ => None,
        }
    }

    pub fn client(&self, id: MachineId) -> Option<&Client> {
        match self.world.machine(id).process().map(|actor| &actor.kind) {
            Some(Kind::Client(client)) => Some(client),
            _ => None,
        }
    }

    /// Returns the newest leader that is serving.
    pub fn leader(&self) -> Option<MachineId> {
        let leads = |id| self.member(id).and_then(Member::serves_as_leader).map(|epoch| (epoch, id));
        (0..self.members).filter_map(|index| leads(self.member_id(index))).max().map(|(_, id)| id)
    }

    /// Returns the newest registry that any live member has applied.
    pub fn newest(&self) -> Option<Rc<Registry>> {
        let members = (0..self.members).filter_map(|index| self.member(self.member_id(index)));
        members.map(Member::registry).max_by_key(|registry| registry.revision()).cloned()
    }

    /// Like `newest`, but panics if no member is alive.
    pub fn registry(&self) -> Rc<Registry> {
        self.newest().expect("a member is running")
    }

    /// Returns the registry's trace notes, with time and machine.
    pub fn notes(&self) -> impl Iterator<Item = (SimTime, MachineId, Note)> {
        self.events.iter().filter_map(|(at, event)| match event {
            Event::Note { machine, note: note::Note::Registry(note), .. } => Some((*at, *machine, *note)),
            _ => None,
        })
    }

    /// Returns the time of the first matching note.
    pub fn when(&self, predicate: impl Fn(&Note) -> bool) -> Option<SimTime> {
        self.notes().find(|(_, _, note)| predicate(note)).map(|(at, ..)| at)
    }

    /// Formats all events except messages, for a test failure.
    pub(crate) fn format_events(&self) -> String {
        let notes = self.events.iter().filter(|(_, event)| matches!(event, Event::Note { .. } | Event::Machine { .. }));
        notes.map(|(at, event)| format!("{:>9} {event:?}", at.us())).collect::<Vec<_>>().join("\n")
    }

    /// Partitions some machines from all others.
    pub fn cut_off(&mut self, isolated: &[MachineId]) {
        let count = self.workers + 1 + self.members;
        self.apply(sim::Fault::partition(count, |id| u8::from(isolated.contains(&id))));
    }
}
