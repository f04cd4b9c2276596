//! The proxies and the DNS server between clients and nodes.
//!
//! A virtual IP has no process of its own, because the master announces it to the clients. Client-side discovery needs
//! only the clients (see [`client`](crate::ha::client)).

use std::rc::Rc;

use ha_lab_sim::{CloseReason, Input, LocalTime, MachineId, Micros, Outbox, Rng};
use litemap::LiteMap;

use crate::ha::config::{Config, Proxy as Options, Router};
use crate::ha::inspect::Role;
use crate::ha::message::{Answer, Command, Message, Op, OpKind, RequestId, Timer};
use crate::ha::note::{Note, Stale};
use crate::ha::parts::durable::{Durable, Write};
use crate::ha::parts::link::confirm_refusal;
use crate::ha::parts::shutdown::Stop;
use crate::ha::pool::{attempt_rng, crosses_threshold};
use crate::ha::products::orchestrator::report_reachable;
use crate::ha::program::Program;
use crate::ha::service::Hop;
use crate::ha::shape::Decider;
use crate::ha::system::Ha;
use crate::ha::vocabulary::node_set::bits;
use crate::ha::wait::{Goal, Query, Task, Wait};

/// A proxy: checks the nodes' health and forwards requests to the master.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proxy {
    config: Rc<Config>,
    machine: MachineId,
    backends: Vec<Backend>,
    target: Option<usize>,
    newest_epoch: u32,
    /// Forwarded requests that await a response, each with its client and node.
    forwarded: LiteMap<(RequestId, u8), (MachineId, usize)>,
    /// The last response that was logged as rejected: its sender and epoch.
    refused: Option<(MachineId, u32)>,
    /// The round-robin position for reads that may go to any node.
    round_robin: u32,
}

/// What a proxy knows of one node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Backend {
    /// Whether the node is marked up.
    pub up: bool,
    /// Whether the node reports that it is master.
    pub master: bool,
    /// The node's epoch at the last check.
    pub epoch: u32,
    /// Consecutive checks that contradicted `up`.
    pub against: u8,
    /// Consecutive checks that contradicted `master`.
    pub(crate) role_against: u8,
    /// The number of the current check.
    pub round: u32,
    /// Whether that check has been answered or has timed out.
    pub answered: bool,
    /// When the node last answered a check.
    pub heard_at: LocalTime,
    /// Whether the node was marked down, and has answered no request since.
    pub silent: bool,
}

impl Proxy {
    pub(in crate::ha) fn new(config: Rc<Config>, machine: MachineId) -> Self {
        let backends = vec![Backend::default(); config.layout.data.len()];
        Self {
            config,
            machine,
            backends,
            target: None,
            newest_epoch: 0,
            forwarded: LiteMap::new(),
            refused: None,
            round_robin: 0,
        }
    }

    /// Returns the state of each node.
    pub fn backends(&self) -> &[Backend] {
        &self.backends
    }

    /// Returns the node to which writes are routed.
    pub fn target(&self) -> Option<MachineId> {
        self.target.map(|index| self.config.layout.data[index])
    }

    /// Returns the number of forwarded requests that await a response.
    pub fn open_requests(&self) -> usize {
        self.forwarded.len()
    }

    fn start(&mut self, now: LocalTime, first: bool, out: &mut Outbox<Ha>) {
        for backend in &mut self.backends {
            backend.heard_at = now;
        }
        if first && !self.config.cold_start {
            for backend in &mut self.backends {
                backend.up = true;
                backend.epoch = 1;
            }
            self.backends[0].master = true;
        }
        for index in 0..self.backends.len() {
            self.check(index, out);
        }
        self.choose(out);
    }

    // ---- health checks -------------------------------------------------------------------------------

    fn check(&mut self, index: usize, out: &mut Outbox<Ha>) {
        let Router::Proxy(Options { check_us, check_timeout_us, deep, .. }) = self.config.router else { return };
        let backend = &mut self.backends[index];
        backend.round += 1;
        backend.answered = false;
        out.datagram(self.config.layout.data[index], Message::Check { round: backend.round, deep });
        let timeout_us =
            if crate::ha::products::haproxy::runs_on(&self.config, self.machine) { check_us } else { check_timeout_us };
        out.set_timer(Timer::CheckTimeout(index as u8), timeout_us, timeout_us);
        if self.target.is_none() {
            let up = bits((0..).zip(&self.backends).filter(|(_, backend)| backend.up).map(|(node, _)| node));
            report_reachable(&self.config, index, up, out);
        }
    }

    /// Starts HAProxy's `timeout check`, now that the check is connected.
    fn check_connected(&self, from: MachineId, round: u32, out: &mut Outbox<Ha>) {
        let Router::Proxy(Options { check_timeout_us, .. }) = self.config.router else { return };
        let is_awaited = |index: &usize| self.backends[*index].round == round && !self.backends[*index].answered;
        if let Some(index) = self.config.layout.data_index(from).filter(is_awaited) {
            out.set_timer(Timer::CheckTimeout(index as u8), check_timeout_us, check_timeout_us);
        }
    }

    #[expect(clippy::too_many_arguments, reason = "the fields of the message")]
    fn checked(
        &mut self,
        now: LocalTime,
        from: MachineId,
        round: u32,
        mut master: bool,
        epoch: u32,
        healthy: bool,
        out: &mut Outbox<Ha>,
    ) {
        let Some(index) = self.config.layout.data_index(from) else { return };
        let backend = &mut self.backends[index];
        if backend.round != round || backend.answered {
            return;
        }
        backend.answered = true;
        backend.heard_at = now;
        out.cancel_timer(Timer::CheckTimeout(index as u8));
        let previous_epoch = std::mem::replace(&mut backend.epoch, epoch);
        // A node that follows a newer master is no longer master.
        backend.master &= master || !self.config.nodes.fencing.epochs || epoch <= previous_epoch;
        if master && self.config.nodes.fencing.epochs && epoch < self.newest_epoch {
            master = false;
            backend.master = false;
            if previous_epoch != epoch || backend.up {
                let newest = self.newest_epoch;
                out.note(Note::StaleRefused { from, epoch, newest, what: Stale::Route });
            }
        } else {
            self.newest_epoch = self.newest_epoch.max(epoch);
        }
        self.record_check(index, healthy, master, out);
        self.schedule_check(index, Micros::MAX, out);
    }

    /// Handles the timeout of a health check.
    fn check_timed_out(&mut self, now: LocalTime, index: usize, out: &mut Outbox<Ha>) {
        let Router::Proxy(Options { node_grace_us, .. }) = self.config.router else { return };
        let backend = &mut self.backends[index];
        backend.answered = true; // ignore a late reply
        let silent_us = now.since(backend.heard_at);
        match node_grace_us.map(|grace| grace.saturating_sub(silent_us)) {
            None => {
                self.record_check(index, false, false, out);
                self.schedule_check(index, Micros::MAX, out);
            }
            Some(0) => {
                self.mark_down(index, out);
                self.schedule_check(index, Micros::MAX, out);
            }
            // A dead node can't report itself unhealthy. Schedule the last check for the end of its grace period.
            Some(left) => self.schedule_check(index, left, out),
        }
    }

    /// Stops using a node at once.
    fn mark_down(&mut self, index: usize, out: &mut Outbox<Ha>) {
        let backend = &mut self.backends[index];
        (backend.against, backend.master) = (0, false);
        if std::mem::take(&mut backend.up) {
            self.health_changed(index, false, out);
        }
        self.choose(out);
    }

    /// Schedules the next check a full interval after the last one ended, as in HAProxy. The timeout may be longer than
    /// the interval.
    fn schedule_check(&self, index: usize, at_most_us: Micros, out: &mut Outbox<Ha>) {
        let Router::Proxy(Options { check_us, .. }) = self.config.router else { return };
        let pause = check_us.min(at_most_us);
        out.set_timer(Timer::Check(index as u8), pause, pause);
    }

    /// Counts one check, and marks the node up or down after enough consecutive results. Each check also reports
    /// whether the node is master, which changes by the same thresholds.
    fn record_check(&mut self, index: usize, healthy: bool, master: bool, out: &mut Outbox<Ha>) {
        let Router::Proxy(Options { fall, rise, .. }) = self.config.router else { return };
        let backend = &mut self.backends[index];
        crosses_threshold(&mut backend.master, &mut backend.role_against, healthy && master, fall, rise);
        if crosses_threshold(&mut backend.up, &mut backend.against, healthy, fall, rise) {
            self.health_changed(index, healthy, out);
        }
        self.choose(out);
    }

    /// Marks a node down, or up again.
    fn health_changed(&mut self, index: usize, up: bool, out: &mut Outbox<Ha>) {
        let Router::Proxy(Options { shutdown_sessions, .. }) = self.config.router else { return };
        let node = self.config.layout.data[index];
        out.note(Note::Health { node, up });
        let silent = std::mem::replace(&mut self.backends[index].silent, !up && !shutdown_sessions);
        // Requests in flight keep waiting. If the node returns without having answered, they were lost with the old
        // connection, which would only be noticed on its next use.
        let is_lost = if up { silent } else { shutdown_sessions };
        if is_lost {
            self.fail_forwarded(index, Answer::Unknown, out);
            out.close(node);
        }
    }

    /// Picks the node for writes among those that are up and report being master: the newest epoch with epoch fencing,
    /// otherwise the one already in use.
    fn choose(&mut self, out: &mut Outbox<Ha>) {
        let is_live_master = |index: &usize| self.backends[*index].up && self.backends[*index].master;
        let before = self.target.filter(is_live_master);
        let best = if self.config.nodes.fencing.epochs || before.is_none() {
            (0..self.backends.len())
                .filter(is_live_master)
                .max_by_key(|index| (self.backends[*index].epoch, usize::MAX - index))
        } else {
            before
        };
        if best != self.target {
            self.target = best;
            if let Some(index) = best {
                let epoch = self.backends[index].epoch;
                out.note(Note::Routed { to: self.config.layout.data[index], epoch });
            }
        }
    }

    // ---- requests ------------------------------------------------------------------------------------

    fn request(&mut self, from: MachineId, id: RequestId, attempt: u8, op: Op, out: &mut Outbox<Ha>) {
        let anywhere = op.kind == OpKind::Read && self.config.spreads_reads();
        let target = if anywhere { self.next_reader() } else { self.master_for(id, attempt) };
        let epoch = self.newest_epoch;
        let Some(target) = target else {
            // No node is available, so fail at once, as HAProxy does with a 503.
            return out.stream(from, Message::Response { id, attempt, answer: Answer::Failed, epoch });
        };
        self.forwarded.insert((id, attempt), (from, target));
        if let Some(key) = crate::ha::limits::excess_forwarded(&self.forwarded, out) {
            self.forwarded.remove(&key);
        }
        out.stream(self.config.layout.data[target], Message::Request { id, attempt, op, epoch, deadline_us: None });
    }

    /// Returns the master for a request. Without epochs, all nodes that pass the master check are treated alike.
    fn master_for(&self, id: RequestId, attempt: u8) -> Option<usize> {
        let masters =
            || (0..self.backends.len()).filter(|index| self.backends[*index].up && self.backends[*index].master);
        let count = masters().count();
        if self.config.nodes.fencing.epochs || count < 2 {
            return self.target;
        }
        masters().nth(attempt_rng(self.config.seed, id, attempt, 0).below(count as u64) as usize)
    }

    fn next_reader(&mut self) -> Option<usize> {
        let mut up = (0..).zip(&self.backends).filter(|(_, backend)| backend.up).map(|(index, _)| index).collect();
        self.config.keep_nearest(self.machine, &mut up);
        self.round_robin = self.round_robin.wrapping_add(1);
        (!up.is_empty()).then(|| up[self.round_robin as usize % up.len()].into())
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
        if let Some(index) = self.config.layout.data_index(from) {
            self.backends[index].silent = false;
        }
        let newest = self.newest_epoch;
        if self.config.nodes.fencing.epochs && epoch < newest && matches!(answer, Answer::Done(_)) {
            // The request may have taken effect, but on a master that has been replaced, so the client must not rely on
            // it.
            if self.refused.replace((from, epoch)) != Some((from, epoch)) {
                out.note(Note::StaleRefused { from, epoch, newest, what: Stale::Response });
            }
            if let Some((client, _)) = self.forwarded.remove(&(id, attempt)) {
                out.stream(client, Message::Response { id, attempt, answer: Answer::Unknown, epoch: newest });
            }
            return;
        }
        if let Some((client, _)) = self.forwarded.remove(&(id, attempt)) {
            // A node's hint is of no use to a client that only knows proxies.
            let answer = if let Answer::NotMaster(_) = answer { Answer::Failed } else { answer };
            out.stream(client, Message::Response { id, attempt, answer, epoch });
        }
    }

    fn closed(&mut self, peer: MachineId, reason: CloseReason, out: &mut Outbox<Ha>) {
        match self.config.layout.data_index(peer) {
            Some(index) => {
                let answer = if confirm_refusal(peer, reason, out) { Answer::Failed } else { Answer::Unknown };
                self.fail_forwarded(index, answer, out);
            }
            None => self.forwarded.retain(|_, (client, _)| *client != peer),
        }
    }

    /// Fails the requests forwarded to this node, like a 502.
    fn fail_forwarded(&mut self, index: usize, answer: Answer, out: &mut Outbox<Ha>) {
        let epoch = self.newest_epoch;
        let lost: Vec<_> =
            self.forwarded.iter().filter(|(_, (_, node))| *node == index).map(|(key, value)| (*key, value.0)).collect();
        for ((id, attempt), client) in lost {
            self.forwarded.remove(&(id, attempt));
            out.stream(client, Message::Response { id, attempt, answer, epoch });
        }
    }
}

impl Program for Proxy {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        // The ingress checks only that it runs.
        if let Input::Message { from, body: Message::Check { round, .. }, .. } = input {
            return out.datagram(from, Message::CheckReply { round, master: false, epoch: 0, well: true });
        }
        match input {
            Input::Start => self.start(now, first, out),
            Input::Timer(Timer::Check(index)) => self.check(usize::from(index), out),
            Input::Timer(Timer::CheckTimeout(index)) => self.check_timed_out(now, usize::from(index), out),
            Input::Message { from, body, .. } => match body {
                Message::CheckReply { round, master, epoch, well: healthy } => {
                    self.checked(now, from, round, master, epoch, healthy, out);
                }
                Message::Stopping { .. } => {
                    if let Some(index) = self.config.layout.data_index(from) {
                        // The answer to a check in flight must not bring the node back. Its timeout schedules the next one.
                        self.backends[index].answered = true;
                        self.mark_down(index, out);
                    }
                }
                Message::Accepted { round } => self.check_connected(from, round, out),
                Message::Request { id, attempt, op, .. } => self.request(from, id, attempt, op, out),
                Message::Response { id, attempt, answer, epoch } => {
                    self.response(from, id, attempt, answer, epoch, out);
                }
                _ => {}
            },
            Input::Command(Command::AddNode(node)) => {
                if let Some(index) = self.config.layout.data_index(node) {
                    self.check(index, out);
                }
            }
            Input::Closed { peer, reason } => self.closed(peer, reason, out),
            Input::Timer(_) | Input::Synced(_) | Input::WriteFailed(_) | Input::Opened { .. } | Input::Command(_) => {}
        }
    }

    fn reconfigure(&mut self, config: Rc<Config>, now: LocalTime) {
        self.backends.resize(config.layout.data.len(), Backend { heard_at: now, ..Backend::default() });
        self.config = config;
    }

    fn stop(&self) -> Stop {
        Stop::WhenIdle { is_idle: self.forwarded.is_empty() }
    }

    fn role(&self) -> Role {
        Role::Proxy
    }

    fn epoch(&self) -> u32 {
        self.newest_epoch
    }

    fn callees(&self) -> Vec<(Hop, Vec<MachineId>)> {
        vec![(Hop::Database, Vec::new())]
    }

    fn write_target(&self, _: u8) -> Option<MachineId> {
        self.target()
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        let Router::Proxy(options) = self.config.router else { return Wait::NOTHING };
        let layout = &self.config.layout;
        // A check that fails may take its whole timeout, or in HAProxy an interval to connect.
        let connect_us =
            if crate::ha::products::haproxy::runs_on(&self.config, self.machine) { options.check_us } else { 0 };
        let checked = |node, passes: bool| {
            let index = layout.data_index(node).expect("a backend is a data node");
            let backend = self.backends[index];
            let (count, each_us) =
                if passes { (options.rise, 0) } else { (options.fall, options.check_timeout_us.max(connect_us)) };
            let done = if backend.master == passes { 0 } else { backend.role_against };
            let checks = query.checks(index, count.saturating_sub(done), options.check_us, each_us);
            // An agent answers the checks, and can be down while its database serves.
            let agent = Wait::Answer(node, Goal::Check { deep: false });
            if passes && self.config.checks_ask_agent() { Wait::each([agent, checks]) } else { checks }
        };
        match (query.goal, self.target()) {
            (Goal::Serve | Goal::Call(_), _) if query.is_read && self.config.spreads_reads() => {
                let nodes = || self.config.layout.data.iter().copied().zip(&self.backends);
                let read = |node| Wait::Answer(node, Goal::Serve);
                let left = |node| Wait::each([Wait::Answer(node, Goal::Reply).fails(), checked(node, false)]);
                let used =
                    nodes().filter(|(_, backend)| backend.up).map(|(node, _)| Wait::any([read(node), left(node)]));
                let found = |(node, backend): (_, &Backend)| {
                    Wait::each([read(node), checked(node, true).needed_if(!backend.up)])
                };
                Wait::each([Wait::any(nodes().map(found)), Wait::all(used)])
            }
            (Goal::Serve | Goal::Call(_), target) => Wait::any(self.config.layout.data.iter().map(|&node| {
                let write = Wait::Answer(node, Goal::Serve);
                // The checks find only an ensemble's leader, even if the other members forward writes.
                let leads = Wait::Progress(node, Goal::Lead(Task::Commit))
                    .needed_if(self.config.shape().decider == Decider::Members);
                let in_time = Wait::RoundTrip(node, options.check_timeout_us);
                let left = target.map_or(Wait::NOTHING, |target| Wait::Answer(target, Goal::Serve).fails());
                // Without epochs, the old target stays in use until it is marked down.
                let old = target.filter(|_| !self.config.nodes.fencing.epochs).map(|target| checked(target, false));
                let noticed = Wait::all(old.into_iter().chain([checked(node, true)]));
                if target == Some(node) { write } else { Wait::each([left, leads, write, in_time, noticed]) }
            })),
            (Goal::Respond, Some(target)) => Wait::Answer(target, Goal::Reply),
            // orchestrator does without a majority only once the checks no longer reach one.
            (Goal::Promote(node), target) => {
                let needed = layout.majority() - usize::from(layout.witness.is_some());
                Wait::each([
                    target.map_or(Wait::NOTHING, |target| Wait::Answer(target, Goal::Reply).fails()),
                    Wait::answers(needed, layout.data.iter().copied(), Goal::Reply).fails(),
                    checked(node, false),
                ])
            }
            _ => Wait::NOTHING,
        }
    }
}

/// The DNS server, with one record for the master.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Dns {
    config: Rc<Config>,
    node: MachineId,
    epoch: u32,
}

impl Dns {
    pub(in crate::ha) fn new(config: Rc<Config>, durable: &Durable) -> Self {
        let (node, epoch) = durable.name.unwrap_or((config.layout.data[0], 1));
        Self { config, node, epoch }
    }

    /// Returns the node that the name points at, and its epoch.
    pub fn record(&self) -> (MachineId, u32) {
        (self.node, self.epoch)
    }
}

impl Program for Dns {
    fn step(&mut self, _: LocalTime, input: Input<Ha>, _: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        let Input::Message { from, body, .. } = &input else { return };
        match *body {
            Message::DnsUpdate { epoch } if self.config.nodes.fencing.epochs && epoch < self.epoch => {
                out.note(Note::StaleRefused { from: *from, epoch, newest: self.epoch, what: Stale::Route });
            }
            Message::DnsUpdate { epoch } if (self.node, self.epoch) == (*from, epoch) => {} // no change
            Message::DnsUpdate { epoch } => {
                (self.node, self.epoch) = (*from, epoch);
                out.persist(Write::Name(*from, epoch));
                out.note(Note::Routed { to: *from, epoch });
            }
            Message::DnsQuery => out.datagram(*from, Message::DnsAnswer { node: self.node, epoch: self.epoch }),
            _ => {}
        }
    }

    fn role(&self) -> Role {
        Role::Dns
    }

    fn epoch(&self) -> u32 {
        self.epoch
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        match query.goal {
            Goal::Announce(node) if node != self.node => Wait::Answer(node, Goal::Announce(node)),
            _ => Wait::NOTHING,
        }
    }
}
