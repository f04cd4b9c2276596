//! The load balancer of a cluster, which routes each request to the worker that owns the key's shard.
//!
//! The balancer knows the workers only through the registry, so it learns that one is down only when the manager
//! revokes its lease. Without the manager it keeps using its last routes (static stability).
//!
//! Reads that may be stale can go to any replica of the shard, and are load-balanced (see `read_balancing`).
//!
//! A request without a route fails immediately. If the worker is declared dead, closes the connection, or times out
//! (HAProxy's `timeout server`), the outcome is reported as unknown, and the client's policy decides on a retry. A
//! refused connection is a plain failure, because the request was never sent. With fencing tokens, a response under a
//! stale token is not passed on.

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::{Input, Lane, LocalTime, MachineId, Micros, Outbox, Rng};
use litemap::LiteMap;

use super::read_balancing::Readers;
use crate::ha::config::Config;
use crate::ha::inspect::Role;
use crate::ha::limits::excess_forwarded;
use crate::ha::manager::registry::{Registrar, Registry};
use crate::ha::message::{Answer, Message, Op, OpKind, Pos, RequestId, Timer};
use crate::ha::note::{Note, Stale};
use crate::ha::parts::link::confirm_refusal;
use crate::ha::parts::shutdown::Stop;
use crate::ha::pool::Outlier;
use crate::ha::program::Program;
use crate::ha::service::Hop;
use crate::ha::system::Ha;
use crate::ha::wait::{Goal, Query, Task, Timeout, Wait};

/// The load balancer of a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Gateway {
    config: Rc<Config>,
    registrar: Registrar,
    /// Each shard's owner and its fencing token.
    routes: Vec<(Option<u8>, u32)>,
    /// Forwarded requests that await a response.
    forwarded: LiteMap<(RequestId, u8), Forwarded>,
    /// Request deadlines, which are sorted because all have the same timeout. The first entry is never a finished
    /// request.
    deadlines: VecDeque<(LocalTime, (RequestId, u8))>,
    now: LocalTime,
    /// Load balancing of reads that any replica may answer.
    readers: Readers,
    /// The last response that was logged as rejected: its sender and token.
    refused: Option<(MachineId, u32)>,
}

/// A forwarded request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Forwarded {
    client: MachineId,
    worker: MachineId,
    shard: u8,
    /// Whether this is a load-balanced read that has not yet been counted as a failure of its replica.
    spread: bool,
    /// The key of a write whose client doesn't wait for the response.
    unawaited_key: Option<u8>,
}

impl Forwarded {
    /// Passes the answer on to the client, or only records it if the client doesn't wait.
    fn answer(self, (id, attempt): (RequestId, u8), answer: Answer, epoch: u32, out: &mut Outbox<Ha>) {
        match self.unawaited_key {
            None => out.stream(self.client, Message::Response { id, attempt, answer, epoch }),
            Some(_) if id.is_probe => {}
            Some(key) => {
                let version = if let Answer::Done(version) = answer { Some(version) } else { None };
                out.within(&ShardLane(self.shard), |out| out.note(Note::Produced { key, id, version }));
            }
        }
    }
}

/// Tags the balancer's trace notes with a shard.
struct ShardLane(u8);

impl Lane<Ha> for ShardLane {
    fn number(&self) -> u8 {
        self.0
    }

    fn message(&self, _: MachineId, body: Message) -> Message {
        body
    }

    fn timer(&self, timer: crate::ha::message::Timer) -> crate::ha::message::Timer {
        timer
    }

    fn write(&self, write: crate::ha::Write) -> crate::ha::Write {
        write
    }
}

impl Gateway {
    #[inline(never)]
    pub(in crate::ha) fn new(config: Rc<Config>, me: MachineId) -> Self {
        let registrar = Registrar::new(Rc::clone(&config), me, None);
        let routes = vec![(None, 0); usize::from(config.shards())];
        let readers = Readers::new(&config, me);
        Self {
            config,
            registrar,
            routes,
            forwarded: LiteMap::new(),
            deadlines: VecDeque::new(),
            now: LocalTime::default(),
            readers,
            refused: None,
        }
    }

    /// Returns the balancer's manager client.
    pub fn registrar(&self) -> &Registrar {
        &self.registrar
    }

    /// Returns the worker to which a shard's requests are routed.
    pub fn route(&self, shard: u8) -> Option<MachineId> {
        let (worker, _) = self.routes.get(usize::from(shard))?;
        worker.map(|worker| self.config.layout.data[usize::from(worker)])
    }

    /// Returns the outlier detection state of a worker, by index.
    pub fn outlier(&self, worker: usize) -> Option<Outlier> {
        self.readers.outlier(worker)
    }

    /// Returns the number of forwarded requests that await a response.
    pub fn open_requests(&self) -> usize {
        self.forwarded.len()
    }

    /// Sets the timer for the oldest request in flight.
    fn arm_deadline(&mut self, before: Option<(LocalTime, (RequestId, u8))>, out: &mut Outbox<Ha>) {
        while self.deadlines.front().is_some_and(|(_, key)| !self.forwarded.contains_key(key)) {
            self.deadlines.pop_front();
        }
        match self.deadlines.front() {
            oldest if oldest == before.as_ref() => {}
            Some((until, _)) => {
                let left_us = until.since(self.now);
                out.set_timer(Timer::Upstream(0), left_us, left_us);
            }
            None => out.cancel_timer(Timer::Upstream(0)),
        }
    }

    /// Fails the requests that have timed out.
    fn expire_requests(&mut self, out: &mut Outbox<Ha>) {
        while let Some((_, key)) = self.deadlines.front().copied().filter(|(until, _)| *until <= self.now) {
            self.deadlines.pop_front();
            if let Some(forwarded) = self.forwarded.get(&key).copied() {
                self.fail_request(key, forwarded, Answer::Unknown, out);
            }
        }
    }

    /// Updates the routes from the registry.
    fn update_routes(&mut self, out: &mut Outbox<Ha>) {
        let registry = Rc::clone(self.registrar.map());
        for (number, shard) in (0..).zip(registry.shards()) {
            let position = usize::from(number);
            let previous = std::mem::replace(&mut self.routes[position], (shard.owner, shard.token));
            if let (Some(owner), true) = (shard.owner, previous != self.routes[position]) {
                let to = self.config.layout.data[usize::from(owner)];
                out.within(&ShardLane(number), |out| out.note(Note::Routed { to, epoch: shard.token }));
            }
        }
        let config = Rc::clone(&self.config);
        // An owner in failsafe mode has no lease, but still responds.
        let owns = |forwarded: &Forwarded| {
            let owner = registry.shards().get(usize::from(forwarded.shard)).and_then(|shard| shard.owner);
            owner.is_some_and(|owner| config.layout.data[usize::from(owner)] == forwarded.worker)
        };
        self.fail_forwarded(
            |forwarded| is_revoked(&config, &registry, forwarded.worker) && !owns(forwarded),
            Answer::Unknown,
            out,
        );
    }

    fn request(&mut self, from: MachineId, id: RequestId, attempt: u8, op: Op, out: &mut Outbox<Ha>) {
        let shard = self.config.shard_of(op.key);
        let (_, token) = self.routes[usize::from(shard)];
        let anywhere = op.kind == OpKind::Read && self.config.spreads_reads();
        if anywhere {
            self.on_client_retry(id, attempt, out);
        }
        let target = if anywhere { self.pick_replica(shard, id, attempt, op) } else { self.route(shard) };
        let Some(worker) = target else {
            return out.stream(from, Message::Response { id, attempt, answer: Answer::Failed, epoch: token });
        };
        let is_unawaited =
            op.kind == OpKind::Write && self.config.cluster().is_some_and(|cluster| cluster.workers.fire_and_forget);
        let unawaited_key = is_unawaited.then_some(op.key);
        if is_unawaited {
            out.stream(from, Message::Response { id, attempt, answer: Answer::Done(Pos::default()), epoch: token });
        }
        self.remove_forwarded((id, attempt));
        self.forwarded
            .insert((id, attempt), Forwarded { client: from, worker, shard, spread: anywhere, unawaited_key });
        self.deadlines.push_back((self.now.after(self.timeout_us()), (id, attempt)));
        self.readers.sent(self.index(worker), id.is_probe);
        if let Some(key) = excess_forwarded(&self.forwarded, out) {
            self.remove_forwarded(key);
        }
        out.stream(worker, Message::Request { id, attempt, op, epoch: token, deadline_us: None });
    }

    fn timeout_us(&self) -> Micros {
        self.config.cluster().map_or(0, |cluster| cluster.workers.timeout_us)
    }

    fn index(&self, worker: MachineId) -> usize {
        self.config.layout.data_index(worker).expect("requests go to workers only")
    }

    fn find(&self, predicate: impl Fn(&Forwarded) -> bool) -> Option<(RequestId, u8)> {
        self.forwarded.iter().find(|(_, forwarded)| predicate(forwarded)).map(|(key, _)| *key)
    }

    /// Removes a request from those in flight.
    fn remove_forwarded(&mut self, key: (RequestId, u8)) -> Option<Forwarded> {
        let forwarded = self.forwarded.remove(&key)?;
        self.readers.ended(self.index(forwarded.worker), key.0.is_probe);
        Some(forwarded)
    }

    /// Reports a load-balanced read's result to outlier detection.
    fn record_result(&mut self, (id, forwarded): (RequestId, Forwarded), succeeded: bool, out: &mut Outbox<Ha>) {
        if forwarded.spread && !id.is_probe {
            self.readers.record_result(&self.config, self.index(forwarded.worker), succeeded, out);
        }
    }

    /// Counts the previous attempt as a failed read, since a client that retries got no response to it.
    fn on_client_retry(&mut self, id: RequestId, attempt: u8, out: &mut Outbox<Ha>) {
        let Some(before) = attempt.checked_sub(1) else { return };
        let Some(forwarded) = self.forwarded.get_mut(&(id, before)) else { return };
        let failed = *forwarded;
        forwarded.spread = false;
        self.record_result((id, failed), false, out);
    }

    /// Picks a live worker that holds a replica of the shard.
    fn pick_replica(&mut self, shard: u8, id: RequestId, attempt: u8, op: Op) -> Option<MachineId> {
        let registry = self.registrar.map();
        let holders = registry.shards().get(usize::from(shard))?.holders;
        let is_live_holder = |index: &u8| holders >> index & 1 == 1 && registry.worker(*index).is_some();
        let live_holders: Vec<u8> = (0..self.config.layout.data.len() as u8).filter(is_live_holder).collect();
        let index = self.readers.pick(&self.config, (shard, &live_holders), (id, attempt, op))?;
        Some(self.config.layout.data[usize::from(index)])
    }

    fn response(
        &mut self,
        from: MachineId,
        id: RequestId,
        attempt: u8,
        answer: Answer,
        epoch: u32,
        out: &mut Outbox<Ha>,
    ) {
        let Some(forwarded) = self.remove_forwarded((id, attempt)) else { return };
        self.record_result((id, forwarded), matches!(answer, Answer::Done(_)), out);
        let shard = forwarded.shard;
        let (_, newest) = self.routes[usize::from(shard)];
        let superseded = self.config.nodes.fencing.epochs && epoch < newest;
        let answer = match answer {
            Answer::Done(_) if superseded => {
                if self.refused.replace((from, epoch)) != Some((from, epoch)) {
                    let what = Stale::Response;
                    out.within(&ShardLane(shard), |out| out.note(Note::StaleRefused { from, epoch, newest, what }));
                }
                Answer::Unknown
            }
            // A worker's hint is of no use to a client that only knows balancers.
            Answer::NotMaster(_) => Answer::Failed,
            answer => answer,
        };
        forwarded.answer((id, attempt), answer, epoch, out);
    }

    /// Abandons the matching requests, and replies to their clients with `answer`.
    fn fail_forwarded(&mut self, predicate: impl Fn(&Forwarded) -> bool, answer: Answer, out: &mut Outbox<Ha>) {
        let lost: Vec<_> = self.forwarded.iter().filter(|(_, f)| predicate(f)).map(|(key, f)| (*key, *f)).collect();
        for (key, forwarded) in lost {
            self.fail_request(key, forwarded, answer, out);
        }
    }

    fn fail_request(
        &mut self,
        (id, attempt): (RequestId, u8),
        forwarded: Forwarded,
        answer: Answer,
        out: &mut Outbox<Ha>,
    ) {
        self.remove_forwarded((id, attempt));
        self.record_result((id, forwarded), false, out);
        let shard = forwarded.shard;
        let (_, epoch) = self.routes[usize::from(shard)];
        forwarded.answer((id, attempt), answer, epoch, out);
    }
}

impl Program for Gateway {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        // The ingress checks only that it runs.
        if let Input::Message { from, body: Message::Check { round, .. }, .. } = input {
            return out.datagram(from, Message::CheckReply { round, master: false, epoch: 0, well: true });
        }
        self.now = now;
        let previous_deadline = self.deadlines.front().copied();
        let update = self.registrar.step(now, &input, first, out);
        if update.map || matches!(input, Input::Start) && first && !self.config.cold_start {
            self.update_routes(out);
        }
        match input {
            Input::Message { from, body: Message::Request { id, attempt, op, .. }, .. } => {
                self.request(from, id, attempt, op, out);
            }
            Input::Message { from, body: Message::Response { id, attempt, answer, epoch }, .. } => {
                self.response(from, id, attempt, answer, epoch, out);
            }
            Input::Closed { peer, reason } => {
                while let Some(key) = self.find(|forwarded| forwarded.client == peer) {
                    self.remove_forwarded(key);
                }
                let refused = self.config.layout.data_index(peer).is_some() && confirm_refusal(peer, reason, out);
                let answer = if refused { Answer::Failed } else { Answer::Unknown };
                self.fail_forwarded(|forwarded| forwarded.worker == peer, answer, out);
            }
            Input::Timer(Timer::Ejection(worker)) => self.readers.period_ended(&self.config, usize::from(worker), out),
            Input::Timer(Timer::Upstream(_)) => self.expire_requests(out),
            _ => {}
        }
        self.arm_deadline(previous_deadline, out);
    }

    fn reconfigure(&mut self, config: Rc<Config>, _: LocalTime) {
        self.readers.resize(config.layout.data.len());
        self.registrar.reconfigure(Rc::clone(&config));
        self.config = config;
    }

    fn stop(&self) -> Stop {
        Stop::WhenIdle { is_idle: self.open_requests() == 0 }
    }

    fn role(&self) -> Role {
        Role::Balancer
    }

    fn epoch(&self) -> u32 {
        self.registrar.map().revision()
    }

    fn callees(&self) -> Vec<(Hop, Vec<MachineId>)> {
        vec![(Hop::Database, Vec::new())]
    }

    fn write_target(&self, shard: u8) -> Option<MachineId> {
        self.route(shard)
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        let owner = self.route(query.shard);
        let watched = Wait::each([
            self.config.manager_wait(Task::Renew),
            Wait::Timer(Timeout::Request, self.registrar.round_us()),
        ]);
        match query.goal {
            Goal::Serve | Goal::Call(_) if query.is_read && self.config.spreads_reads() => {
                Wait::answers(1, self.config.layout.data.iter().copied(), Goal::Serve)
            }
            Goal::Serve | Goal::Call(_) => Wait::any(self.config.layout.data.iter().map(|&worker| {
                let write = Wait::Answer(worker, Goal::Serve);
                let left = owner.map_or(Wait::NOTHING, |owner| Wait::Answer(owner, Goal::Serve).fails());
                if owner == Some(worker) { write } else { Wait::each([left, write, watched.clone()]) }
            })),
            Goal::Respond => owner.map_or(Wait::NOTHING, |owner| Wait::Answer(owner, Goal::Reply)),
            _ => Wait::NOTHING,
        }
    }
}

/// Whether the manager has revoked the worker's lease.
fn is_revoked(config: &Config, registry: &Registry, worker: MachineId) -> bool {
    config.layout.data_index(worker).is_none_or(|index| registry.worker(index as u8).is_none())
}
