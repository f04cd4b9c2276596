//! Raft: every order in which a small ensemble's messages, syncs, timers and crashes can happen.
//!
//! The servers are the core itself. The network delivers in any order; a message that is never delivered is a lost one,
//! so loss needs no act of its own. A crash and the restart behind it are one act, too: a server that is down takes no
//! steps, and one that is up may take none either. It loses any part of the unsynced writes, the newest first.
//!
//! Without leaving anything out, the first campaign is server 0's: servers differ in nothing but their names.

use std::collections::{BTreeSet, VecDeque};
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use ha_lab_consensus::raft::{
    Command, Config, Durable, Effect, Input, Log, Members, Message, Note, Outbox, Payload, Pos, Raft, Role, Timer,
    Write, WriteId,
};
use ha_lab_sim::MachineId;
use ha_lab_test_support::model::{Local, digest, holds, prove, refute};
use stateright::{Model, Property};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Word(u8);

impl Command for Word {
    type State = ();
}

/// What is explored, and how far.
#[derive(Clone, Copy, Debug)]
struct Bounds {
    config: Config,
    servers: usize,
    /// No server campaigns in a newer term.
    terms: u32,
    /// Election timeouts, all servers together.
    timeouts: u8,
    proposals: u8,
    reads: u8,
    crashes: u8,
    /// Heartbeats that are due, beside those that a read asks for.
    beats: u8,
    /// Messages that arrive once more.
    doubled: u8,
    /// Writes take their time, and a crash can come before the sync.
    slow_disks: bool,
    /// Broken on purpose: in a crash the disk forgets its newest entry and its vote, though they were synced.
    lying_disks: bool,
}

const PAPER: Config = Config { pre_vote: false, check_quorum: false, ..Config::paper() };

const SMALL: Bounds = Bounds {
    config: PAPER,
    servers: 3,
    terms: 2,
    timeouts: 2,
    proposals: 1,
    reads: 0,
    crashes: 0,
    beats: 0,
    doubled: 0,
    slow_disks: false,
    lying_disks: false,
};

/// One server, its disk and its timers.
#[derive(Clone, Debug)]
struct Server {
    raft: Raft<Word>,
    disk: Durable<Word>,
    unsynced: VecDeque<(WriteId, Write<Word>)>,
    timers: BTreeSet<Timer>,
    /// Of all the above.
    digest: u64,
}

#[derive(Clone, Debug, PartialEq)]
struct Packet {
    from: MachineId,
    to: MachineId,
    message: Message<Word>,
    digest: u64,
}

/// What was seen on the way, as far as the properties ask for it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Seen {
    /// Bit *i* of place *t*: server *i* has led in term *t*.
    leaders: Vec<u8>,
    /// What was applied anywhere, and the term in which that was first known.
    applied: Vec<(Pos, Payload<Word>, u32)>,
    /// Two servers applied different entries at one place.
    forked: bool,
    /// A leader lost an entry.
    shortened: bool,
    /// Reads under way, and what was committed when they came.
    reads: Vec<u32>,
    stale: bool,
    overwritten: bool,
    answered: bool,
}

#[derive(Clone, Debug)]
pub struct World {
    servers: Vec<Rc<Server>>,
    /// Under way, in the order of the digests.
    packets: Vec<Rc<Packet>>,
    left: Left,
    seen: Rc<Seen>,
}

/// How much may still happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Left {
    timeouts: u8,
    proposals: u8,
    reads: u8,
    crashes: u8,
    beats: u8,
    doubled: u8,
}

impl Hash for World {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.servers.iter().for_each(|server| server.digest.hash(hasher));
        self.packets.iter().for_each(|packet| packet.digest.hash(hasher));
        self.left.hash(hasher);
        self.seen.hash(hasher);
    }
}

impl PartialEq for World {
    fn eq(&self, other: &Self) -> bool {
        digest(self) == digest(other)
    }
}

#[derive(Clone, Debug, PartialEq)]
enum Act {
    Begin,
    Deliver(Rc<Packet>),
    /// It arrives, and will arrive once more.
    Double(Rc<Packet>),
    Timer(usize, Timer),
    /// The oldest write that waits is on the disk.
    Sync(usize),
    /// The first so many unsynced writes survive.
    CrashAndRestart(usize, usize),
    Propose(usize),
    Read(usize),
}

type Place = ha_lab_test_support::model::Place<World>;

impl Server {
    fn sealed(mut self) -> Rc<Self> {
        self.digest = digest(&(&self.raft, &self.disk, &self.unsynced, &self.timers));
        Rc::new(self)
    }
}

impl World {
    fn new(bounds: &Bounds) -> Self {
        let members = Members::of((0..bounds.servers).map(MachineId::from_index));
        let Bounds { timeouts, proposals, reads, crashes, beats, doubled, .. } = *bounds;
        let seen = Seen { leaders: vec![0; bounds.terms as usize + 1], ..Seen::default() };
        let mut world = Self {
            servers: Vec::new(),
            packets: Vec::new(),
            left: Left { timeouts, proposals, reads, crashes, beats, doubled },
            seen: Rc::new(seen),
        };
        for index in 0..bounds.servers {
            let disk = Durable::new(members);
            let raft = Raft::new(bounds.config, MachineId::from_index(index), &disk);
            let server = Server { raft, disk, unsynced: VecDeque::new(), timers: BTreeSet::new(), digest: 0 };
            world.servers.push(Rc::new(server));
            world.step(bounds, index, Input::Start);
        }
        world
    }

    /// Gives whether anything came of it.
    fn step(&mut self, bounds: &Bounds, index: usize, input: Input<Word>) -> bool {
        let mut server = Server::clone(&self.servers[index]);
        let before = (server.raft.is_leader(), server.raft.term(), server.raft.log().last());
        let mut out = Outbox::default();
        server.raft.step(input, &mut out);
        let mut quiet = true;
        out.each(|effect, out| {
            quiet &= matches!(effect, Effect::Note(_) | Effect::SetTimer(..) | Effect::NotLeader { .. });
            match effect {
                Effect::Send(to, message) => self.send(server.raft.me(), to, message),
                Effect::SetTimer(timer, ..) => _ = server.timers.insert(timer),
                Effect::CancelTimer(timer) => _ = server.timers.remove(&timer),
                Effect::Persist(id, write) if bounds.slow_disks => server.unsynced.push_back((id, write)),
                Effect::Persist(id, write) => {
                    server.disk.apply(write);
                    server.raft.step(Input::Synced(id), out);
                }
                Effect::Committed(pos, payload) => self.applied(server.raft.term(), pos, payload),
                Effect::ReadReady { ctx, index } => {
                    let seen = Rc::make_mut(&mut self.seen);
                    seen.stale |= index < seen.reads[ctx as usize];
                    seen.answered = true;
                }
                Effect::Note(Note::BecameLeader { term, .. }) => {
                    Rc::make_mut(&mut self.seen).leaders[term as usize] |= 1 << index;
                }
                Effect::Note(Note::ConflictRepaired { .. }) => Rc::make_mut(&mut self.seen).overwritten = true,
                _ => {}
            }
        });
        let (led, term, last) = before;
        if led && server.raft.is_leader() && server.raft.term() == term && !server.raft.log().has(last) {
            Rc::make_mut(&mut self.seen).shortened = true;
        }
        let server = server.sealed();
        quiet &= server.digest == self.servers[index].digest;
        self.servers[index] = server;
        if !quiet {
            let servers = &self.servers;
            self.packets.retain(|packet| !is_dead(&packet.message, &servers[packet.to.index()]));
        }
        !quiet
    }

    fn send(&mut self, from: MachineId, to: MachineId, message: Message<Word>) {
        let digest = digest(&(from, to, &message));
        let at = self.packets.partition_point(|packet| packet.digest < digest);
        self.packets.insert(at, Rc::new(Packet { from, to, message, digest }));
    }

    fn applied(&mut self, term: u32, pos: Pos, payload: Payload<Word>) {
        let at = pos.index as usize - 1;
        match self.seen.applied.get(at) {
            Some((known, what, _)) if *known == pos && *what == payload => {}
            Some(_) => Rc::make_mut(&mut self.seen).forked = true,
            None => Rc::make_mut(&mut self.seen).applied.push((pos, payload, term)),
        }
    }

    fn crash_and_restart(&mut self, bounds: &Bounds, index: usize, kept: usize) {
        let mut server = Server::clone(&self.servers[index]);
        for (_, write) in std::mem::take(&mut server.unsynced).into_iter().take(kept) {
            server.disk.apply(write);
        }
        if bounds.lying_disks {
            server.disk.vote = None;
            server.disk.log.truncate(server.disk.log.last_index().saturating_sub(1));
        }
        server.timers.clear();
        server.raft = Raft::new(bounds.config, server.raft.me(), &server.disk);
        self.servers[index] = Rc::new(server);
        self.step(bounds, index, Input::Start);
    }

    fn can_time_out(&self, bounds: &Bounds, index: usize) -> bool {
        let raft = &self.servers[index].raft;
        let first = self.servers.iter().all(|server| server.raft.term() == 0) && self.left.timeouts == bounds.timeouts;
        self.left.timeouts > 0 && raft.term() < bounds.terms && (index == 0 || !first)
    }

    fn acts(&self, bounds: &Bounds, acts: &mut Vec<Act>) {
        // Behind a failure the core's own assertions would end the search before it can tell.
        if bounds.lying_disks && !(self.election_safety() && self.leader_completeness() && self.log_matching()) {
            return;
        }
        for (at, packet) in self.packets.iter().enumerate() {
            if at == 0 || self.packets[at - 1] != *packet {
                acts.push(Act::Deliver(Rc::clone(packet)));
                if self.left.doubled > 0 {
                    acts.push(Act::Double(Rc::clone(packet)));
                }
            }
        }
        for (index, server) in self.servers.iter().enumerate() {
            for timer in &server.timers {
                let may = match timer {
                    Timer::Election => self.can_time_out(bounds, index),
                    Timer::Heartbeat => self.left.beats > 0,
                    _ => true,
                };
                acts.extend(may.then_some(Act::Timer(index, *timer)));
            }
            acts.extend((!server.unsynced.is_empty()).then_some(Act::Sync(index)));
            if self.left.crashes > 0 {
                acts.extend((0..=server.unsynced.len()).map(|kept| Act::CrashAndRestart(index, kept)));
            }
            acts.extend((self.left.proposals > 0 && server.raft.is_leader()).then_some(Act::Propose(index)));
            acts.extend((self.left.reads > 0 && server.raft.leader().is_some()).then_some(Act::Read(index)));
        }
    }

    fn happen(&mut self, bounds: &Bounds, act: Act) -> bool {
        match act {
            Act::Begin => return false,
            Act::Deliver(packet) => {
                let at = self.packets.iter().position(|other| *other == packet).expect("it is under way");
                self.packets.remove(at);
                let input = Input::Message { from: packet.from, body: packet.message.clone() };
                return self.step(bounds, packet.to.index(), input);
            }
            Act::Double(packet) => {
                self.left.doubled -= 1;
                let input = Input::Message { from: packet.from, body: packet.message.clone() };
                return self.step(bounds, packet.to.index(), input);
            }
            Act::Timer(index, timer) => {
                let mut server = Server::clone(&self.servers[index]);
                server.timers.remove(&timer);
                self.servers[index] = Rc::new(server);
                match timer {
                    Timer::Election => self.left.timeouts -= 1,
                    Timer::Heartbeat => self.left.beats -= 1,
                    _ => {}
                }
                self.step(bounds, index, Input::Timer(timer));
            }
            Act::Sync(index) => {
                let mut server = Server::clone(&self.servers[index]);
                let (id, write) = server.unsynced.pop_front().expect("one waits");
                server.disk.apply(write);
                self.servers[index] = Rc::new(server);
                self.step(bounds, index, Input::Synced(id));
            }
            Act::CrashAndRestart(index, kept) => {
                self.left.crashes -= 1;
                self.crash_and_restart(bounds, index, kept);
            }
            Act::Propose(index) => {
                let word = Word(self.left.proposals);
                self.left.proposals -= 1;
                self.step(bounds, index, Input::Propose(word));
            }
            Act::Read(index) => {
                self.left.reads -= 1;
                let seen = Rc::make_mut(&mut self.seen);
                let ctx = seen.reads.len() as u64;
                seen.reads.push(seen.applied.len() as u32);
                self.step(bounds, index, Input::ReadIndex(ctx));
            }
        }
        true
    }

    // ---- figure 3.2 ------------------------------------------------------------------------------------------

    fn election_safety(&self) -> bool {
        self.seen.leaders.iter().all(|who| who.count_ones() <= 1)
    }

    fn leader_append_only(&self) -> bool {
        !self.seen.shortened
    }

    /// If two logs have the same entry at one place, they are the same up to there.
    fn log_matching(&self) -> bool {
        let logs: Vec<&Log<Word>> =
            self.servers.iter().flat_map(|server| [server.raft.log(), &server.disk.log]).collect();
        logs.iter().enumerate().all(|(at, one)| logs[..at].iter().all(|other| match_up(one, other)))
    }

    fn leader_completeness(&self) -> bool {
        self.servers.iter().filter(|server| server.raft.is_leader()).all(|leader| {
            let before = self.seen.applied.iter().filter(|(.., term)| *term < leader.raft.term());
            before.into_iter().all(|(pos, ..)| leader.raft.log().has(*pos))
        })
    }

    fn state_machine_safety(&self) -> bool {
        !self.seen.forked
    }

    fn reads_are_fresh(&self) -> bool {
        !self.seen.stale
    }

    // ---- what has to be possible, or the exploration shows nothing ---------------------------------------------

    fn a_word_is_applied_everywhere(&self) -> bool {
        let word = self.seen.applied.iter().find(|(_, payload, _)| matches!(payload, Payload::Command(_)));
        word.is_some_and(|(pos, ..)| self.servers.iter().all(|server| server.raft.commit() >= pos.index))
    }

    fn a_word_outlives_its_leader(&self) -> bool {
        let word = self.seen.applied.iter().find(|(_, payload, _)| matches!(payload, Payload::Command(_)));
        word.is_some_and(|(pos, ..)| self.seen.leaders.iter().skip(pos.term as usize + 1).any(|who| *who != 0))
    }
}

/// An answer that can do nothing any more, whatever comes: its term is over, or its campaign. A term that is on the
/// disk does not come back.
fn is_dead(message: &Message<Word>, to: &Server) -> bool {
    let over = message.term() < to.disk.term;
    match message {
        Message::Vote { pre: false, term, .. } => {
            over || (to.disk.term == *term && to.raft.term() == *term && !matches!(to.raft.role(), Role::Candidate(_)))
        }
        Message::Appended { .. } | Message::AppendRefused { .. } | Message::HeartbeatReply { .. } => over,
        _ => false,
    }
}

fn match_up(one: &Log<Word>, other: &Log<Word>) -> bool {
    let upto = one.last_index().min(other.last_index());
    let common = (1..=upto).rev().find(|index| one.pos(*index) == other.pos(*index));
    common.is_none_or(|common| (1..=common).all(|index| one.get(index) == other.get(index)))
}

impl Model for Bounds {
    type State = Place;
    type Action = Act;

    fn init_states(&self) -> Vec<Place> {
        vec![Place::Nowhere]
    }

    fn actions(&self, place: &Place, acts: &mut Vec<Act>) {
        match place {
            Place::Nowhere => acts.push(Act::Begin),
            Place::At(world) => world.get().acts(self, acts),
        }
    }

    fn next_state(&self, place: &Place, act: Act) -> Option<Place> {
        let Place::At(world) = place else { return Some(Place::At(Local::new(World::new(self)))) };
        let mut world = World::clone(&world.get());
        // Who only misses a message is not told apart from who got one that changes nothing.
        world.happen(self, act).then(|| Place::At(Local::new(world)))
    }

    fn format_action(&self, act: &Act) -> String {
        match act {
            Act::Deliver(packet) | Act::Double(packet) => {
                let Packet { from, to, message, .. } = &**packet;
                format!("from {} to {}: {:?}", from.index(), to.index(), message.brief())
            }
            other => format!("{other:?}"),
        }
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let mut properties = vec![
            Property::always("election safety", |_, place| holds(place, World::election_safety, true)),
            Property::always("leader append-only", |_, place| holds(place, World::leader_append_only, true)),
            Property::always("log matching", |_, place| holds(place, World::log_matching, true)),
            Property::always("leader completeness", |_, place| holds(place, World::leader_completeness, true)),
            Property::always("state machine safety", |_, place| holds(place, World::state_machine_safety, true)),
            Property::always("reads are fresh", |_, place| holds(place, World::reads_are_fresh, true)),
        ];
        if self.proposals > 0 {
            properties.extend([
                Property::sometimes("a word is applied everywhere", |_, place| {
                    holds(place, World::a_word_is_applied_everywhere, false)
                }),
                Property::sometimes("a word outlives its leader", |_, place| {
                    holds(place, World::a_word_outlives_its_leader, false)
                }),
                Property::sometimes("a log is repaired", |_, place| {
                    holds(place, |w: &World| w.seen.overwritten, false)
                }),
            ]);
        }
        if self.reads > 0 {
            properties.push(Property::sometimes("a read is answered", |_, place| {
                holds(place, |world: &World| world.seen.answered, false)
            }));
        }
        properties
    }
}

// ---- the searches ------------------------------------------------------------------------------------------------

#[test]
fn two_terms_and_a_word() {
    prove("Raft: 2 terms, 1 word", SMALL);
}

#[test]
fn two_terms_and_a_crash() {
    prove("Raft: 2 terms, 1 crash", Bounds { proposals: 0, crashes: 1, ..SMALL });
}

#[test]
fn two_terms_and_slow_disks() {
    prove("Raft: 2 terms, syncs take their time", Bounds { proposals: 0, slow_disks: true, ..SMALL });
}

/// §6.4: with the round of heartbeats no read misses what was acknowledged before it came.
#[test]
#[ignore = "a minute or two: ./dev prove"]
fn two_terms_and_a_read() {
    prove("Raft: 2 terms, 1 read", Bounds { proposals: 0, reads: 1, ..SMALL });
}

#[test]
#[ignore = "half a minute: ./dev prove"]
fn two_terms_slow_disks_and_a_crash() {
    prove("Raft: 2 terms, slow disks, 1 crash", Bounds { proposals: 0, crashes: 1, slow_disks: true, ..SMALL });
}

#[test]
#[ignore = "half a minute: ./dev prove"]
fn two_terms_and_a_heartbeat() {
    prove("Raft: 2 terms, 1 heartbeat", Bounds { proposals: 0, beats: 1, ..SMALL });
}

// ---- what the search must find, or it would find nothing -------------------------------------------------------------

/// §3.8: a vote or an entry that a disk forgets after it has promised to keep it.
#[test]
fn a_lying_disk_is_found_out() {
    let lies = Bounds { proposals: 0, crashes: 1, lying_disks: true, ..SMALL };
    refute("Raft: a disk forgets what was synced", lies, &["election safety", "leader completeness", "log matching"]);
}

#[test]
fn a_read_without_a_quorum_is_found_out() {
    let config = Config { read_index_without_quorum: true, ..PAPER };
    let hasty = Bounds { config, proposals: 0, reads: 1, ..SMALL };
    refute("Raft: a leader reads without asking", hasty, &["reads are fresh"]);
}
