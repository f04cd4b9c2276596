//! One of several masters. It acknowledges a write once its own disk has it, and forwards nobody else's.
//!
//! As in MySQL, the receiver drives replication: it subscribes to each other master's log, and connects again if that falls silent.

use std::rc::Rc;

use ha_lab_sim::{CloseReason, Input, LocalTime, MachineId, Micros, Outbox, Rng, Ticket};

use super::journal::Record;
use super::replica::{Replica, Request};
use super::{Conflicts, Key, MAX_MASTERS, Message, MultiMaster, Note, Options, Store, Timer, Update};
use crate::ha::families::Boot;
use crate::ha::inspect::Role;
use crate::ha::limits::BATCH;
use crate::ha::message::{self, Answer, Command, Op, OpKind, Pos};
use crate::ha::service::Hop;
use crate::ha::wait::{Goal, Query, Rule, Timeout, Wait};
use crate::ha::{GrayFailure, Ha, Program};

const SECOND_US: Micros = 1_000_000;

/// The state of the link from another master.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Link {
    /// Its writes or heartbeats arrive.
    #[default]
    Up,
    /// An attempt to connect is under way, after this many that have failed.
    Connecting(u32),
    /// This many attempts have failed, and the next comes after a pause.
    Pausing(u32),
    /// There are no more attempts.
    Abandoned,
}

/// How a master keeps its links.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Timing {
    /// The silence after which a link is lost.
    silence_us: Micros,
    attempt_us: Micros,
    /// The pause after an attempt that was refused, and after one that timed out.
    pause_us: [Micros; 2],
    /// The most attempts, or 0 for no limit.
    attempts: u32,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Peer {
    link: Link,
    /// The last of its records that is on the disk or on the way there.
    received: Pos,
    /// The last of this master's records that it was sent, while it is subscribed.
    sent: Option<u32>,
    /// Whether it has subscribed to this process.
    has_subscribed: bool,
    /// Whether the connection has timed out since its last records arrived.
    has_timed_out: bool,
    /// Whether it has lost its disk too.
    is_empty: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Then {
    Acknowledge(Request),
    Received(MachineId),
    #[default]
    Nothing,
}

/// A master's process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Master {
    replica: Replica<Then>,
    conflicts: Conflicts,
    timing: Timing,
    peers: [Peer; MAX_MASTERS],
}

impl Master {
    pub(super) fn new(boot: Boot<'_>, options: &MultiMaster) -> Self {
        let timing = match &options.mysql {
            Some(mysql) => Timing {
                silence_us: mysql.replica_net_timeout_us,
                attempt_us: mysql.replica_net_timeout_us,
                pause_us: [mysql.source_connect_retry_us; 2],
                attempts: mysql.source_retry_count,
            },
            None => Timing { silence_us: 2 * SECOND_US, attempt_us: SECOND_US, pause_us: [SECOND_US, 0], attempts: 0 },
        };
        Self { replica: Replica::new(boot), conflicts: options.conflicts, timing, peers: Default::default() }
    }

    /// Returns the state of the link from another master.
    pub fn link(&self, from: MachineId) -> Link {
        self.peers[from.index()].link
    }

    /// Connects to the other masters, once the disk has data.
    fn start(&mut self, out: &mut Outbox<Ha>) {
        for peer in self.replica.peers() {
            self.resume_from_disk(peer);
            self.subscribe(peer, false, out);
            self.set_link(peer, Link::Up, self.timing.silence_us, out);
        }
    }

    fn resume_from_disk(&mut self, peer: MachineId) {
        let store = self.replica.store.as_ref();
        self.peers[peer.index()].received = store.map_or_default(|store| store.sources[peer.index()].received);
    }

    fn subscribe(&self, to: MachineId, resumes: bool, out: &mut Outbox<Ha>) {
        out.stream(to, Message::Subscribe { after: self.peers[to.index()].received, resumes }.into());
    }

    fn set_link(&mut self, from: MachineId, link: Link, for_us: Micros, out: &mut Outbox<Ha>) {
        match (std::mem::replace(&mut self.peers[from.index()].link, link) == Link::Up, link == Link::Up) {
            (true, false) => out.note(Note::LinkLost { from }.into()),
            (false, true) => out.note(Note::LinkRestored { from }.into()),
            _ => {}
        }
        out.set_timer(Timer::Link(from.number()).into(), for_us, for_us);
    }

    fn connect(&mut self, to: MachineId, failed: u32, out: &mut Outbox<Ha>) {
        self.set_link(to, Link::Connecting(failed), self.timing.attempt_us, out);
        self.subscribe(to, false, out);
    }

    fn attempt_failed(&mut self, to: MachineId, failed: u32, has_timed_out: bool, out: &mut Outbox<Ha>) {
        if failed == self.timing.attempts {
            self.peers[to.index()].link = Link::Abandoned;
            return out.note(Note::LinkAbandoned { from: to }.into());
        }
        match self.timing.pause_us[usize::from(has_timed_out)] {
            0 => self.connect(to, failed, out),
            pause_us => self.set_link(to, Link::Pausing(failed), pause_us, out),
        }
    }

    fn link_timer(&mut self, peer: MachineId, out: &mut Outbox<Ha>) {
        // Closing any connection would keep one with a long latency from ever working.
        out.time_out_if_stalled(peer);
        match self.link(peer) {
            Link::Up => self.connect(peer, 0, out),
            Link::Connecting(failed) => self.attempt_failed(peer, failed.saturating_add(1), true, out),
            Link::Pausing(failed) => self.connect(peer, failed, out),
            Link::Abandoned => {}
        }
    }

    fn closed(&mut self, peer: MachineId, reason: CloseReason, out: &mut Outbox<Ha>) {
        let Peer { sent, has_timed_out, .. } = &mut self.peers[peer.index()];
        *sent = None;
        *has_timed_out |= reason == CloseReason::TimedOut;
        let was_silent = *has_timed_out;
        match (self.link(peer), reason) {
            (Link::Pausing(_) | Link::Abandoned, _) => {}
            (Link::Connecting(failed), CloseReason::Refused) => {
                self.attempt_failed(peer, failed.saturating_add(1), false, out);
            }
            // A real link wouldn't notice that a silent machine has booted.
            (Link::Up, CloseReason::Refused) if was_silent => {}
            (Link::Up, CloseReason::Refused) => self.connect(peer, 0, out),
            // Both directions share one connection here, so its end says nothing about this link until the timer does.
            (link, _) => self.subscribe(peer, link == Link::Up, out),
        }
    }

    /// Sends a subscriber the records that it hasn't been sent, or else a heartbeat.
    fn send_log(&mut self, to: MachineId, out: &mut Outbox<Ha>) {
        let (Some(store), Some(sent)) = (&self.replica.store, &mut self.peers[to.index()].sent) else { return };
        let unsent = store.log.after(*sent);
        for records in unsent.chunks(BATCH).chain(unsent.is_empty().then_some(unsent)) {
            let after = Pos { epoch: store.disk, index: *sent };
            out.stream(to, Message::Records { after, records: records.into() }.into());
            *sent = records.last().map_or(*sent, |record| record.index);
        }
    }

    /// Sends heartbeats, or asks for a copy if the disk has no data.
    fn heartbeat(&mut self, out: &mut Outbox<Ha>) {
        for peer in self.replica.peers() {
            self.send_log(peer, out);
            if self.replica.store.is_none() {
                out.datagram(peer, Message::WantsCopy.into());
            }
        }
        let interval_us = if self.replica.store.is_some() { self.timing.silence_us / 2 } else { SECOND_US };
        out.set_timer(message::Timer::Heartbeat, interval_us, interval_us);
    }

    fn receive(&mut self, from: MachineId, after: Pos, records: Rc<[Record]>, out: &mut Outbox<Ha>) {
        if self.replica.store.is_none() || matches!(self.link(from), Link::Pausing(_) | Link::Abandoned) {
            return;
        }
        self.set_link(from, Link::Up, self.timing.silence_us, out);
        let Peer { received, has_timed_out, .. } = &mut self.peers[from.index()];
        *has_timed_out = false;
        let position = if received.epoch == after.epoch { received.index } else { 0 };
        match records.last() {
            // The disk has refused some records. Asking only once for each heartbeat keeps a full disk from causing a storm.
            None if after.index > position => self.subscribe(from, false, out),
            Some(last) if (after.index..last.index).contains(&position) => {
                *received = Pos { epoch: after.epoch, index: last.index };
                self.replica.persist(Update::Receive { from, after, records }, Then::Received(from), out);
            }
            _ => {}
        }
    }

    fn copy(&mut self, from: MachineId, data: Option<&Store>, out: &mut Outbox<Ha>) {
        self.peers[from.index()].is_empty = data.is_none();
        let (me, disk) = (self.replica.me, self.replica.disk);
        let are_all_empty = self.replica.peers().all(|peer| self.peers[peer.index()].is_empty);
        let options: Option<&Options> = self.replica.config.multi_writer().filter(|_| are_all_empty);
        let store = data.map(|data| data.copy_for(me, disk)).or_else(|| Some(Store::new(options?.clone(), me, disk)));
        if store.is_some_and(|store| self.replica.install(store, out)) {
            out.note(Note::Copied { from: data.map(|_| from) }.into());
        }
    }

    fn message(&mut self, from: MachineId, message: Message, out: &mut Outbox<Ha>) {
        match message {
            // After a machine has crashed, a real link from it stays silent until its timeout.
            Message::Subscribe { after, resumes } if !resumes || self.peers[from.index()].has_subscribed => {
                self.peers[from.index()].has_subscribed = true;
                let is_this_log = after.epoch == self.replica.disk;
                self.peers[from.index()].sent = Some(if is_this_log { after.index } else { 0 });
                self.send_log(from, out);
            }
            Message::Records { after, records } => self.receive(from, after, records, out),
            Message::Refused => self.closed(from, CloseReason::Refused, out),
            Message::WantsCopy => out.datagram(from, Message::Copy(self.replica.store.clone()).into()),
            Message::Copy(data) => self.copy(from, data.as_deref(), out),
            _ => {}
        }
    }

    fn request(&mut self, now: LocalTime, request: Request, op: Op, out: &mut Outbox<Ha>) {
        let update = match (&self.replica.store, op.kind) {
            (Some(store), OpKind::Read) => return request.serve(store.get(Key::Value(op.key)), self.conflicts, out),
            _ if request.id.is_probe => Update::Probe,
            _ => Update::Take { id: request.id, key: op.key, now, context: None },
        };
        self.replica.persist(update, Then::Acknowledge(request), out);
    }

    fn synced(&mut self, ticket: Ticket, out: &mut Outbox<Ha>) {
        let (was_empty, mut has_written) = (self.replica.store.is_none(), false);
        while let Some((then, record)) = self.replica.next_synced(ticket, out) {
            has_written |= record.is_some();
            if let Then::Acknowledge(request) = then {
                request.answer(Answer::Done(record.map_or_default(|record| record.version.id)), out);
            }
        }
        if was_empty && self.replica.store.is_some() && !self.replica.is_down {
            self.start(out);
        }
        self.replica.peers().filter(|_| has_written).for_each(|peer| self.send_log(peer, out));
    }
}

impl Program for Master {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, _: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        if self.replica.intercepts(&input, out) {
            if let Input::Message { from, body: message::Message::MultiWriter(message), .. } = input
                && matches!(*message, Message::Subscribe { .. })
            {
                out.datagram(from, Message::Refused.into());
            }
            return;
        }
        let has_data = self.replica.store.is_some();
        match input {
            Input::Command(Command::ServiceCrash) => {
                self.peers = Default::default();
                self.replica.peers().for_each(|peer| out.close(peer));
            }
            Input::Start | Input::Command(Command::ServiceStart) => {
                if has_data {
                    self.start(out);
                }
                self.heartbeat(out);
            }
            Input::Message { from, body: message::Message::Request { id, attempt, op, .. }, .. } => {
                self.request(now, Request { from, id, attempt }, op, out);
            }
            Input::Message { from, body: message::Message::MultiWriter(message), .. } => {
                self.message(from, *message, out);
            }
            Input::Timer(message::Timer::Heartbeat) => self.heartbeat(out),
            Input::Timer(message::Timer::MultiWriter(Timer::Link(peer))) => {
                self.link_timer(MachineId::from_index(peer.into()), out);
            }
            Input::Synced(ticket) => self.synced(ticket, out),
            Input::WriteFailed(ticket) => match self.replica.failed(ticket) {
                Some(Then::Acknowledge(request)) => request.answer(Answer::Failed, out),
                Some(Then::Received(from)) => self.resume_from_disk(from),
                Some(Then::Nothing) | None => {}
            },
            Input::Closed { peer, reason } if has_data && self.replica.config.layout.data.contains(&peer) => {
                self.closed(peer, reason, out);
            }
            Input::Command(Command::Skip) if has_data && !self.replica.is_down => {
                self.replica.persist(Update::Skip, Then::Nothing, out);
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
        match query.goal {
            Goal::Serve | Goal::Call(_) | Goal::Check { .. } if self.replica.store.is_none() => {
                let copy = Wait::answers(1, self.replica.peers(), Goal::Reply);
                let next = Wait::Timer(Timeout::Restore, SECOND_US);
                Wait::any([Wait::each([copy, Wait::Disk, next]), Wait::Rule(Rule::NoData)])
            }
            Goal::Serve | Goal::Call(_) => Wait::DiskPerRequest.needed_if(!query.is_read),
            Goal::Reject => Wait::DiskPerRequest.fails().possible_if(!query.is_read),
            _ => Wait::NOTHING,
        }
    }
}
