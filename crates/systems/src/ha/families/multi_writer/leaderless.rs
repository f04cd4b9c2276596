//! A node of a leaderless store. It coordinates the requests that it takes, and holds a copy or stands in for one.
//!
//! It follows the Dynamo paper (SOSP 2007, §4.5 to §4.7), except that all keys are on the same `n` nodes. Like Dynamo's
//! coordinator, it writes a new version to its own disk before it sends it.

use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, MachineId, Micros, Outbox, Rng, Ticket};
use litemap::LiteMap;

use super::message::Round;
use super::replica::{Replica, Request};
use super::version::merge;
use super::{
    Conflicts, Key, Leaderless, Message, Note, Options, Store, TIMEOUT_US, Timer, Update, Version, VersionVector, Via,
};
use crate::ha::families::Boot;
use crate::ha::inspect::Role;
use crate::ha::limits::may_wait;
use crate::ha::message::{self, Answer, Command, Op, OpKind};
use crate::ha::service::Hop;
use crate::ha::wait::{Goal, Query, Wait};
use crate::ha::{GrayFailure, Ha, Program};

/// How long a sloppy quorum waits for a node before it asks a stand-in.
const STAND_IN_US: Micros = 500_000;
/// The interval between a stand-in's attempts to hand over, and between those to set up a new disk.
const HANDOFF_US: Micros = 1_000_000;

/// A request that this node coordinates. It stays after its answer, until all copies have replied or it times out.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Open {
    request: Request,
    op: Op,
    /// The version that a write has made.
    written: Option<Rc<Version>>,
    /// The nodes that were asked, and those that have replied, as bit sets.
    asked: u8,
    replied: u8,
    /// What each node has replied to a read, or has been sent to repair that.
    copies: Vec<(MachineId, Vec<Rc<Version>>)>,
    /// The newest of those versions.
    newest: Vec<Rc<Version>>,
    waited_us: Micros,
    is_answered: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
enum Then {
    Coordinate(Request, Op),
    Reply(MachineId, Round),
    ConfirmHandoff(MachineId, Key, VersionVector),
    #[default]
    Nothing,
}

/// A node's process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Peer {
    replica: Replica<Then>,
    options: Leaderless,
    open: LiteMap<u16, Open>,
    next_round: u16,
    /// The context that each caller has sent for its next write.
    contexts: LiteMap<MachineId, VersionVector>,
}

fn nodes_in(set: u8) -> impl Iterator<Item = MachineId> {
    (0..8).filter(move |index| set >> index & 1 == 1).map(MachineId::from_index)
}

impl Peer {
    pub(super) fn new(boot: Boot<'_>, options: Leaderless) -> Self {
        Self { replica: Replica::new(boot), options, open: LiteMap::new(), next_round: 0, contexts: LiteMap::new() }
    }

    /// Returns the nodes that have the copies, as a bit set.
    fn owners(&self) -> u8 {
        (1 << self.options.n) - 1
    }

    fn needed(&self, is_read: bool) -> u8 {
        if is_read { self.options.r } else { self.options.w }
    }

    fn copy_of(&self, key: Key) -> Vec<Rc<Version>> {
        self.replica.store.as_ref().map_or_default(|store| store.get(key).to_vec())
    }

    /// Sends a message, or handles it at once if it is for this node.
    fn send(&mut self, to: MachineId, message: Message, out: &mut Outbox<Ha>) {
        if to == self.replica.me { self.message(to, message, out) } else { out.datagram(to, message.into()) }
    }

    fn request(&mut self, now: LocalTime, request: Request, op: Op, out: &mut Outbox<Ha>) {
        let seen = self.contexts.remove(&request.from).unwrap_or_default();
        if !may_wait(request.id, self.open.values().map(|open| open.request.id), out) {
            return request.answer(Answer::Failed, out);
        }
        let context = (self.options.conflicts == Conflicts::KeepBoth).then_some((request.from, seen));
        let update = match op.kind {
            OpKind::Read => return self.coordinate(request, op, None, out),
            _ if request.id.is_probe => Update::Probe,
            _ => Update::Take { id: request.id, key: op.key, now, context },
        };
        self.replica.persist(update, Then::Coordinate(request, op), out);
    }

    fn coordinate(&mut self, request: Request, op: Op, written: Option<Rc<Version>>, out: &mut Outbox<Ha>) {
        let number = self.next_round;
        self.next_round = number.wrapping_add(1);
        let (asked, replied, copies, newest, waited_us, is_answered) = Default::default();
        self.open.insert(number, Open { request, op, written, asked, replied, copies, newest, waited_us, is_answered });
        self.set_timeout(number, out);
        self.ask(number, self.owners(), 0, out);
    }

    fn interval_us(&self) -> Micros {
        if self.options.sloppy { STAND_IN_US } else { TIMEOUT_US }
    }

    fn set_timeout(&self, number: u16, out: &mut Outbox<Ha>) {
        out.set_timer(message::Timer::Upstream(number), self.interval_us(), self.interval_us());
    }

    /// Asks the nodes in a bit set. They stand in for those in `hint`.
    fn ask(&mut self, number: u16, nodes: u8, hint: u8, out: &mut Outbox<Ha>) {
        let Some(open) = self.open.get_mut(&number) else { return };
        open.asked |= nodes;
        let (round, key) =
            (Round { number, id: open.request.id, attempt: open.request.attempt }, Key::Value(open.op.key));
        let is_read = open.op.kind == OpKind::Read;
        let message = if is_read {
            Message::Get { round, key }
        } else {
            Message::Put { round, key, version: open.written.clone(), hint }
        };
        for node in nodes_in(nodes) {
            if node == self.replica.me && !is_read && hint == 0 {
                // Its own copy got the write when it took it.
                self.replied(node, round, None, out);
            } else {
                self.send(node, message.clone(), out);
            }
        }
    }

    fn replied(&mut self, from: MachineId, round: Round, versions: Option<Vec<Rc<Version>>>, out: &mut Outbox<Ha>) {
        let (rule, owners) = (self.options.conflicts, self.owners());
        let is_its = |open: &&mut Open| (open.request.id, open.request.attempt) == (round.id, round.attempt);
        let Some(open) = self.open.get_mut(&round.number).filter(is_its) else { return };
        open.replied |= 1 << from.index();
        if let Some(versions) = versions {
            for version in &versions {
                merge(&mut open.newest, version, rule);
            }
            open.copies.extend((owners >> from.index() & 1 == 1).then_some((from, versions)));
        }
        let needed = if open.op.kind == OpKind::Read { self.options.r } else { self.options.w };
        if open.replied.count_ones() < needed.into() {
            return;
        }
        if !std::mem::replace(&mut open.is_answered, true) {
            Self::answer(open, rule, out);
        }
        let (key, versions, is_complete) =
            (Key::Value(open.op.key), open.newest.clone(), open.replied & owners == owners);
        let ids = |versions: &[Rc<Version>]| versions.iter().map(|version| version.id).collect::<Vec<_>>();
        let mut stale = Vec::new();
        for (node, copy) in open.copies.iter_mut().filter(|(_, copy)| ids(copy) != ids(&versions)) {
            copy.clone_from(&versions);
            stale.extend(self.options.read_repair.then_some(*node));
        }
        for node in stale {
            self.send(node, Message::Repair { key, versions: versions.clone(), via: Via::ReadRepair }, out);
        }
        if is_complete {
            out.cancel_timer(message::Timer::Upstream(round.number));
            self.close(round.number, out);
        }
    }

    fn answer(open: &Open, rule: Conflicts, out: &mut Outbox<Ha>) {
        let Open { request, op, written, replied, newest, .. } = open;
        if let Some(own) = request.id.own() {
            out.note(Note::HasQuorum { request: own, answered: *replied }.into());
        }
        if rule == Conflicts::KeepBoth && !request.id.is_probe {
            let seen =
                written.as_ref().map_or_else(|| VersionVector::of_versions(newest), |version| version.seen.clone());
            out.stream(request.from, Message::Context { key: op.key, seen }.into());
        }
        if op.kind == OpKind::Read {
            request.serve(newest, rule, out);
        } else {
            request.answer(Answer::Done(written.as_ref().map_or_default(|version| version.id)), out);
        }
    }

    fn close(&mut self, number: u16, out: &mut Outbox<Ha>) {
        let Some(Open { request, op, written, replied, is_answered, .. }) = self.open.remove(&number) else { return };
        if written.is_some() {
            out.note(Note::Settled { key: Key::Value(op.key) }.into());
        }
        if is_answered {
            return;
        }
        let is_read = op.kind == OpKind::Read;
        if let Some(own) = request.id.own() {
            out.note(Note::LacksQuorum { request: own, answered: replied, needed: self.needed(is_read) }.into());
        }
        request.answer(if is_read { Answer::Failed } else { Answer::Unknown }, out);
    }

    /// Gives a request up, or asks one more stand-in for each copy that is still missing.
    fn timed_out(&mut self, number: u16, out: &mut Outbox<Ha>) {
        let (interval_us, owners, Leaderless { nodes, n, .. }) = (self.interval_us(), self.owners(), self.options);
        let Some(open) = self.open.get_mut(&number) else { return };
        open.waited_us += interval_us;
        if open.waited_us >= TIMEOUT_US {
            return self.close(number, out);
        }
        let is_done = open.is_answered && open.op.kind == OpKind::Read;
        let missing = if is_done { 0 } else { usize::from(n).saturating_sub(open.replied.count_ones() as usize) };
        let unasked = nodes_in(((1 << nodes) - 1) & !open.asked).take(missing);
        let (stand_ins, hint) = (unasked.fold(0, |set, node| set | 1 << node.index()), owners & !open.replied);
        self.set_timeout(number, out);
        self.ask(number, stand_ins, hint, out);
    }

    fn message(&mut self, from: MachineId, message: Message, out: &mut Outbox<Ha>) {
        if self.replica.store.is_none() {
            return;
        }
        let put = |key, versions, via, hint| Update::Put { from, key, versions, via, hint };
        match message {
            Message::Put { round, key, version, hint } => {
                let update = version.map_or(Update::Probe, |version| put(key, vec![version], Via::Quorum, hint));
                self.replica.persist(update, Then::Reply(from, round), out);
            }
            Message::Get { round, key } => {
                self.send(from, Message::Reply { round, versions: Some(self.copy_of(key)) }, out);
            }
            Message::Reply { round, versions } => self.replied(from, round, versions, out),
            Message::Repair { key, versions, via } => {
                let confirm = Then::ConfirmHandoff(from, key, VersionVector::of_versions(&versions));
                let then = if via == Via::Handoff { confirm } else { Then::Nothing };
                self.replica.persist(put(key, versions, via, 0), then, out);
            }
            Message::HandedOver { key, seen } => {
                self.replica.persist(Update::HandedOver { key, to: from, seen }, Then::Nothing, out);
            }
            Message::Compare(values) => {
                for (key, versions) in values.iter() {
                    if *versions != self.copy_of(*key) {
                        self.replica.persist(put(*key, versions.clone(), Via::AntiEntropy, 0), Then::Nothing, out);
                    }
                }
            }
            Message::Context { seen, .. } => _ = self.contexts.insert(from, seen),
            _ => {}
        }
    }

    fn synced(&mut self, ticket: Ticket, out: &mut Outbox<Ha>) {
        while let Some((then, record)) = self.replica.next_synced(ticket, out) {
            match then {
                Then::Coordinate(request, op) => self.coordinate(request, op, record.map(|record| record.version), out),
                Then::Reply(to, round) => self.send(to, Message::Reply { round, versions: None }, out),
                Then::ConfirmHandoff(to, key, seen) => self.send(to, Message::HandedOver { key, seen }, out),
                Then::Nothing => {}
            }
        }
    }

    /// Hands over what a stand-in holds. A node with a new disk starts empty, and the repairs fill it.
    fn hand_off(&mut self, out: &mut Outbox<Ha>) {
        let Some(store) = self.replica.store.clone() else {
            self.replica
                .install(Store::new(Options::Leaderless(self.options), self.replica.me, self.replica.disk), out);
            return out.set_timer(Timer::Handoff.into(), HANDOFF_US, HANDOFF_US);
        };
        for (key, owner) in store.hints.iter().flat_map(|(key, hint)| nodes_in(*hint).map(move |owner| (*key, owner))) {
            self.send(owner, Message::Repair { key, versions: store.get(key).to_vec(), via: Via::Handoff }, out);
        }
        if self.options.sloppy && self.replica.me.number() >= self.options.n {
            out.set_timer(Timer::Handoff.into(), HANDOFF_US, HANDOFF_US);
        }
    }

    fn schedule_anti_entropy(&self, out: &mut Outbox<Ha>) {
        if let Some(interval_us) = self.options.anti_entropy_us.filter(|_| self.replica.me.number() < self.options.n) {
            out.set_timer(Timer::AntiEntropy.into(), interval_us, interval_us);
        }
    }

    fn compare(&self, out: &mut Outbox<Ha>) {
        let values = Rc::new(self.replica.store.as_ref().map_or_default(|store| store.values.clone()));
        for owner in nodes_in(self.owners()).filter(|owner| *owner != self.replica.me) {
            out.datagram(owner, Message::Compare(Rc::clone(&values)).into());
        }
        self.schedule_anti_entropy(out);
    }
}

impl Program for Peer {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, _: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        if self.replica.intercepts(&input, out) {
            // The context was for this request alone.
            if let Input::Message { from, body: message::Message::Request { .. }, .. } = input {
                self.contexts.remove(&from);
            }
            return;
        }
        match input {
            Input::Command(Command::ServiceCrash) => self.open.clear(),
            Input::Start | Input::Command(Command::ServiceStart) => {
                self.hand_off(out);
                self.schedule_anti_entropy(out);
            }
            Input::Message { from, body: message::Message::Request { id, attempt, op, .. }, .. } => {
                self.request(now, Request { from, id, attempt }, op, out);
            }
            Input::Message { from, body: message::Message::MultiWriter(message), .. } => {
                self.message(from, *message, out);
            }
            Input::Timer(message::Timer::Upstream(number)) => self.timed_out(number, out),
            Input::Timer(message::Timer::MultiWriter(Timer::Handoff)) => self.hand_off(out),
            Input::Timer(message::Timer::MultiWriter(Timer::AntiEntropy)) => self.compare(out),
            Input::Synced(ticket) => self.synced(ticket, out),
            Input::WriteFailed(ticket) => {
                if let Some(Then::Coordinate(request, _)) = self.replica.failed(ticket) {
                    request.answer(Answer::Failed, out);
                }
            }
            _ => {}
        }
    }

    fn cost_us(&self, message: &message::Message) -> Micros {
        self.replica.cost_us(message)
    }

    fn callees(&self) -> Vec<(Hop, Vec<MachineId>)> {
        self.replica.callees()
    }

    fn role(&self) -> Role {
        Role::Peer
    }

    fn trouble(&self) -> GrayFailure {
        self.replica.gray.trouble
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        let disk = Wait::DiskPerRequest.needed_if(!query.is_read);
        let Leaderless { nodes, n, sloppy, .. } = self.options;
        let copy = |node| if node == self.replica.me { Wait::NOTHING } else { Wait::Answer(node, Goal::Copy) };
        let asked = (0..usize::from(if sloppy { nodes } else { n })).map(MachineId::from_index);
        let serve =
            Wait::each([disk.clone(), Wait::Quorum(self.needed(query.is_read).into(), asked.map(copy).collect())]);
        match query.goal {
            Goal::Serve | Goal::Call(_) => serve,
            Goal::Reject => serve.fails(),
            Goal::Copy => disk,
            _ => Wait::NOTHING,
        }
    }
}
