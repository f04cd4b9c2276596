//! The manager's client inside a worker or balancer: registers, renews the lease, and watches the registry.
//!
//! The client talks to one member of the ensemble at a time. It moves to the next when that member misses two
//! keep-alives, closes the connection, or cannot serve it. Its life cycle:
//!
//! 1. It connects, watches from the newest revision that it has, and registers if necessary. After a warm start a
//!    worker already has a lease, and a spare waits until it is told to join.
//! 2. It sends keep-alives with the worker's log positions. **The lease runs from the send time** of the request that
//!    was answered, so the manager always starts counting later, however long the reply took.
//! 3. When the lease expires by the local clock, the worker stops using it. etcd's Go client then abandons the lease, so the
//!    worker registers again, and waits until the manager has expired the old one. A ZooKeeper client such as kazoo keeps its
//!    session and its place in the queue until the manager reports it gone, and so does a worker in failsafe mode. There, a
//!    master that all other replicas hear stays master, and keeps the shards that haven't been reassigned.
//! 4. With a retry timeout, an unanswered keep-alive is retried at the other members. An owner that gets no answer within
//!    that time gives up its lease early.
//!
//! With an etcd-like manager, a worker's shards are not reassigned while it holds its lease, provided that clocks run
//! at the same rate and the worker checks its own. An old leader that is partitioned together with the worker may renew
//! the lease for up to two election timeouts. Its successor is elected after 0.9 of a timeout at the earliest and waits
//! one more, as in etcd. Random tests have not hit the remaining gap of 0.1. With a ZooKeeper-like manager, members
//! answer keep-alives themselves, and one that is partitioned from its leader keeps doing so for up to `syncLimit`
//! ticks. Both need fencing tokens.

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, MachineId, Outbox};

use super::{Message, Note, Outcome, Registry, RegistryCommand, Revision, ShardReports, Timer, ttl_us};
use crate::ha::config::Config;
use crate::ha::decision::Reason;
use crate::ha::limits::forgets_lease_round;
use crate::ha::manager::tree::{Path, ReadKind};
use crate::ha::message::{self, Message as HaMessage};
use crate::ha::note;
use crate::ha::system::Ha;
use crate::ha::topic::Topic;
use crate::ha::wait::{Goal, Query, Task, Timeout, Wait};

/// Unanswered keep-alives after which the client switches to another member.
const MAX_UNANSWERED: u8 = 2;

/// Attempts within one retry timeout, unless the ensemble has more members than that.
const ATTEMPTS: u64 = 3;

/// The manager's client inside a worker or balancer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Registrar {
    config: Rc<Config>,
    worker: Option<u8>,
    map: Rc<Registry>,
    /// The newest known revision, which may be newer than `map`.
    seen: Revision,
    lease_state: LeaseState,
    /// Whether this process has restarted with a new identity, and has had no lease yet.
    is_stranger: bool,
    /// Whether the process is exiting, so that it doesn't replace a lost lease.
    is_exiting: bool,
    /// Bit *s*: the worker's disk has lost shard *s*.
    lost: u8,
    /// Bit *s*: the worker is master of shard *s*, with or without a lease (failsafe mode).
    master_of: u8,
    /// The worker's most recently reported log positions.
    reports: ShardReports,
    session: Session,
    /// Outstanding keep-alives: sequence number, lease, and send time.
    rounds: VecDeque<(u32, Option<Revision>, LocalTime)>,
    next_round: u32,
    /// When the oldest unanswered renewal was sent. Only tracked with a retry timeout.
    renewing_since: Option<LocalTime>,
    next_number: u32,
    now: LocalTime,
}

impl Config {
    /// Returns the wait of a client of the manager, which may ask any member.
    pub(in crate::ha) fn manager_wait(&self, task: Task) -> Wait {
        Wait::answers(1, self.members().iter().copied(), Goal::Forward(task))
    }

    /// Returns the messages with which a client has last learned of a change in the registry.
    pub(in crate::ha) fn manager_news(&self) -> Vec<Reason> {
        let notice = self.has_sessions().then_some(Topic::WatchEvent);
        notice.into_iter().chain([Topic::Watch]).map(|topic| Reason::Told(self.members()[0], topic)).collect()
    }
}

/// The state of a worker's lease or session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum LeaseState {
    /// Not part of the cluster: a spare, or a client that only watches.
    Outside,
    /// The worker was told to leave.
    Left,
    /// The worker needs to register, and may have sent the request.
    Registering(Option<PendingRegistration>),
    /// The lease may exist, but can't be used before its next renewal.
    Granted(Revision),
    /// The worker holds the lease.
    Held { lease: Revision, until: LocalTime },
}

/// A pending registration request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct PendingRegistration {
    number: u32,
    /// The newest revision known when the request was sent.
    seen: Revision,
    /// When the request was first sent. The lease runs from this time.
    sent: LocalTime,
}

/// The connection to the current member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Session {
    /// The member's index in the ensemble.
    member: u8,
    /// Keep-alives sent since the member last replied.
    silent: u8,
    /// Consecutive members that could not serve the client. After all have failed, it waits for the next keep-alive.
    failed: u8,
    /// Whether the client has switched to this member and not heard from it yet.
    moved: bool,
    /// Whether the watch must be set when the member next replies, because it was never set or the last member tried
    /// failed.
    unwatched: bool,
}

/// What changed in one step of the registrar.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RegistrarUpdate {
    /// A newer registry arrived.
    pub map: bool,
    /// The lease was renewed, which extends [`Registrar::lease`].
    pub(crate) renewed: bool,
    /// The lease is lost: it expired by the local clock (if that is checked), or the manager reported it gone.
    pub lost: bool,
    /// The lease is lost because the retry timeout has passed.
    pub gave_up: bool,
}

impl Registrar {
    /// Creates the registrar of a worker, by index, or of a client that only watches.
    pub fn new(config: Rc<Config>, me: MachineId, worker: Option<u8>) -> Self {
        let members = config.members().len().max(1);
        let member = (usize::from(me.number()) % members) as u8;
        Self {
            worker,
            map: Rc::new(Registry::provision(&config)),
            seen: 0,
            lease_state: LeaseState::Outside,
            is_stranger: false,
            is_exiting: false,
            lost: 0,
            master_of: 0,
            reports: Rc::new([]),
            session: Session { member, silent: 0, failed: 0, moved: false, unwatched: false },
            rounds: VecDeque::new(),
            next_round: 1,
            renewing_since: None,
            next_number: 0,
            now: LocalTime::default(),
            config,
        }
    }
    pub(in crate::ha) fn reconfigure(&mut self, config: Rc<Config>) {
        self.config = config;
    }

    /// Processes one input. Pass it every input of the machine; it ignores those that aren't its own.
    pub fn step(&mut self, now: LocalTime, input: &Input<Ha>, first: bool, out: &mut Outbox<Ha>) -> RegistrarUpdate {
        self.now = now;
        let mut update = RegistrarUpdate::default();
        if let Some(lease) = self.expired_lease() {
            self.lose_lease(lease, false, &mut update, out);
        }
        match input {
            Input::Start => self.start(first, out),
            Input::Message { from, body: HaMessage::Registry(body), .. } if *from == self.member() => {
                self.on_message(body, &mut update, out);
            }
            Input::Timer(message::Timer::Registry(Timer::KeepAlive)) => self.on_keep_alive_timer(out),
            Input::Timer(message::Timer::Registry(Timer::Retry)) => self.retry(&mut update, out),
            Input::Command(message::Command::FireTimer(_)) => {
                if let (Some((lease, _)), Some(worker)) = (self.lease_and_expiry(), self.worker) {
                    if self.config.queues_leases() {
                        self.ask(RegistryCommand::Revoke { worker, lease }, out);
                    }
                    self.lose_lease(lease, false, &mut update, out);
                }
            }
            Input::Closed { peer, .. } if *peer == self.member() => self.abandon_member(out),
            _ => {}
        }
        update
    }

    /// Sends a command to the manager. It may be lost, so the caller must retry until the registry shows the change.
    pub fn ask(&mut self, command: RegistryCommand, out: &mut Outbox<Ha>) {
        self.order(command, out);
    }

    /// Like `ask`, but returns the request number that the reply will carry.
    pub fn order(&mut self, command: RegistryCommand, out: &mut Outbox<Ha>) -> u32 {
        let number = self.take_number();
        self.send(Message::Order { number, seen: self.seen, order: command }, out);
        number
    }

    /// Reads a znode from a ZooKeeper-like manager. Only a member that has applied at least `applied` may answer.
    pub fn look(
        &mut self,
        (path, read_kind): (Path, ReadKind),
        watch: bool,
        applied: u32,
        out: &mut Outbox<Ha>,
    ) -> u32 {
        let number = self.take_number();
        self.send(Message::Look { number, applied, path, what: read_kind, watch }, out);
        number
    }

    /// Sets the shards (a bit set) that the worker's disk has lost, to be reported with the next registration.
    pub(crate) fn has_lost(&mut self, shards: u8) {
        self.lost = shards;
    }

    /// Sets the shards (a bit set) of which the worker is master through failsafe leases. The next registration reports
    /// them, so that the worker keeps them.
    pub(crate) fn reigns(&mut self, shards: u8) {
        self.master_of = shards;
    }

    /// Sets each shard's log position and current master, to be reported with the next keep-alive.
    pub fn has_logs(&mut self, logs: ShardReports) {
        self.reports = logs;
    }

    /// Adds a spare, or a worker that has left, to the cluster.
    pub fn join(&mut self, out: &mut Outbox<Ha>) {
        if self.worker.is_some() && matches!(self.lease_state, LeaseState::Outside | LeaseState::Left) {
            self.lease_state = LeaseState::Registering(None);
            self.register(out);
        }
    }

    /// Releases the lease and leaves the cluster. If the request is lost, the lease expires by itself.
    pub fn leave(&mut self, out: &mut Outbox<Ha>) {
        let Some(worker) = self.worker else { return };
        if let LeaseState::Held { lease, .. } | LeaseState::Granted(lease) =
            std::mem::replace(&mut self.lease_state, LeaseState::Left)
        {
            out.cancel_timer(message::Timer::Registry(Timer::OwnLease));
            self.ask(RegistryCommand::Revoke { worker, lease }, out);
        }
    }

    /// Stops renewing the lease, which stays usable until it expires.
    pub(in crate::ha) fn let_lease_expire(&mut self, out: &mut Outbox<Ha>) {
        self.is_exiting = true;
        out.cancel_timer(message::Timer::Registry(Timer::KeepAlive));
    }

    /// Closes the connection and lets the lease expire, as a process does that exits. It gets no input until it reconnects.
    pub(in crate::ha) fn disconnect(&mut self, out: &mut Outbox<Ha>) {
        (self.lease_state, self.renewing_since) = (LeaseState::Left, None);
        self.session = Session { silent: 0, failed: 0, unwatched: true, ..self.session };
        for timer in [Timer::OwnLease, Timer::Retry] {
            out.cancel_timer(message::Timer::Registry(timer));
        }
        out.close(self.member());
    }

    /// Lets a client that was disconnected at an earlier time register again.
    pub(in crate::ha) fn reconnect(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        self.now = now;
        self.join(out);
    }

    /// Returns the newest registry received.
    pub fn map(&self) -> &Rc<Registry> {
        &self.map
    }

    /// Returns the worker's lease and its expiry time by the local clock.
    pub fn lease_and_expiry(&self) -> Option<(Revision, LocalTime)> {
        match self.lease_state {
            LeaseState::Held { lease, until } => Some((lease, until)),
            LeaseState::Outside | LeaseState::Left | LeaseState::Registering(_) | LeaseState::Granted(_) => None,
        }
    }

    /// Returns the lease being renewed, whether or not it is usable yet.
    fn lease(&self) -> Option<Revision> {
        match self.lease_state {
            LeaseState::Held { lease, .. } | LeaseState::Granted(lease) => Some(lease),
            LeaseState::Outside | LeaseState::Left | LeaseState::Registering(_) => None,
        }
    }

    /// Returns when the worker asked for the lease that it is waiting for, if that will queue behind an earlier one.
    pub fn registering_since(&self) -> Option<LocalTime> {
        let LeaseState::Registering(pending) = self.lease_state else { return None };
        pending.map(|pending| pending.sent).filter(|_| self.config.queues_leases())
    }

    /// Whether the registry's entries for this worker are those of an earlier process.
    pub(in crate::ha) fn is_stranger(&self) -> bool {
        self.is_stranger
    }

    /// Whether the worker can't register until the lease of its earlier process has expired.
    pub fn is_kept_out(&self) -> bool {
        let is_kept_out = |worker| self.config.is_kept_out(&self.map, worker);
        self.is_stranger && self.map.revision() > 0 && self.worker.is_some_and(is_kept_out)
    }

    /// Whether the worker is part of the cluster or is joining it.
    pub fn has_joined(&self) -> bool {
        matches!(self.lease_state, LeaseState::Held { .. } | LeaseState::Granted(_) | LeaseState::Registering(_))
    }

    /// Returns the member that the client is connected to.
    pub fn member(&self) -> MachineId {
        self.config.members()[usize::from(self.session.member)]
    }

    /// Returns the time in which the client tries every member.
    pub(in crate::ha) fn round_us(&self) -> u64 {
        (u64::from(MAX_UNANSWERED) + 1) * self.config.members().len() as u64 * self.keep_alive_us()
    }

    /// Returns for how long the worker uses its lease if no renewal succeeds.
    pub(in crate::ha) fn usable_us(&self, query: Query<'_>) -> Option<u64> {
        let (_, until) = self.lease_and_expiry()?;
        let next_renewal = query.now.after(query.left_us(message::Timer::Registry(Timer::KeepAlive)));
        let gives_up = self.config.retry_timeout_us().map(|us| self.renewing_since.unwrap_or(next_renewal).after(us));
        Some(gives_up.unwrap_or(until).min(until).since(query.now))
    }

    /// Returns what a worker waits for before it holds a lease.
    pub(in crate::ha) fn wait_for_lease(&self) -> Wait {
        let task = match self.lease_state {
            LeaseState::Outside | LeaseState::Left => return Wait::NEVER,
            LeaseState::Held { .. } => return Wait::NOTHING,
            LeaseState::Granted(_) => Task::Renew,
            LeaseState::Registering(_) => Task::Commit,
        };
        Wait::each([self.config.manager_wait(task), Wait::Timer(Timeout::Reconnection, self.round_us())])
    }

    /// Returns what the renewal of a lease waits for. Only Patroni takes over that of an earlier process.
    pub(in crate::ha) fn wait_for_renewal(&self, lease: Revision) -> Wait {
        let replaces = self.has_joined() && !self.config.queues_leases() && !self.is_kept_out();
        let is_own = self.lease() == Some(lease) || replaces;
        self.config.manager_wait(Task::Renew).possible_if(is_own)
    }

    fn send(&self, body: Message, out: &mut Outbox<Ha>) {
        out.stream(self.member(), HaMessage::Registry(Box::new(body)));
    }

    fn note(note: Note, out: &mut Outbox<Ha>) {
        out.note(note::Note::Registry(note));
    }

    fn take_number(&mut self) -> u32 {
        let number = self.next_number;
        self.next_number = number.wrapping_add(1);
        number
    }

    fn keep_alive_us(&self) -> u64 {
        self.config.cluster().map_or(0, |cluster| cluster.workers.lease.keep_alive_us)
    }

    /// Whether this client starts outside the cluster: a spare, or a client that only watches.
    fn is_spare(&self) -> bool {
        let spares = self.config.cluster().map_or(0, |cluster| cluster.workers.spares);
        let initial = self.config.layout.initial_nodes();
        self.worker.is_none_or(|worker| (initial.saturating_sub(spares.into())..initial).contains(&worker.into()))
    }

    fn start(&mut self, first: bool, out: &mut Outbox<Ha>) {
        self.next_number = self.now.us() as u32;
        self.is_stranger = !first && self.worker.is_some() && self.config.restarts_as_stranger();
        let warm = first && !self.config.cold_start;
        self.lease_state = match (self.is_spare(), warm) {
            (true, _) => LeaseState::Outside,
            (false, true) => LeaseState::Held { lease: 1, until: self.now.after(ttl_us(&self.config)) },
            (false, false) => LeaseState::Registering(None),
        };
        if !warm {
            self.map = Rc::new(Registry::cold(&self.config));
        }
        self.seen = self.map.revision();
        self.arm_expiry(out);
        if warm {
            // Warm start: delay the watch until the first keep-alive, by which time the members know their leader.
            self.session.unwatched = true;
        } else {
            self.open_session(out);
        }
        let pause_us = self.keep_alive_us();
        out.set_timer(message::Timer::Registry(Timer::KeepAlive), pause_us.div_ceil(2), pause_us);
    }

    // ---- connection ----------------------------------------------------------------------------------

    fn open_session(&mut self, out: &mut Outbox<Ha>) {
        self.watch(out);
        self.keep_alive(out);
        self.register(out);
    }

    fn watch(&self, out: &mut Outbox<Ha>) {
        self.send(Message::Watch { has: self.map.revision(), seen: self.seen }, out);
    }

    fn keep_alive(&mut self, out: &mut Outbox<Ha>) {
        let lease = self.worker.zip(self.lease());
        let round = self.next_round;
        self.next_round = round.wrapping_add(1);
        self.rounds.push_back((round, lease.map(|(_, lease)| lease), self.now));
        if forgets_lease_round(self.rounds.len(), self.now.since(self.rounds[0].2) >= ttl_us(&self.config)) {
            self.rounds.pop_front();
        }
        self.session.silent = self.session.silent.saturating_add(1);
        self.send(Message::KeepAlive { round, lease, seen: self.seen, logs: Rc::clone(&self.reports) }, out);
        if self.lease_and_expiry().is_some()
            && self.config.retry_timeout_us().is_some()
            && self.renewing_since.is_none()
        {
            self.renewing_since = Some(self.now);
            self.schedule_retry(out);
        }
    }

    /// Returns the remaining and the total retry timeout while a renewal is unanswered.
    fn retry_budget_us(&self) -> Option<(u64, u64)> {
        let timeout_us = self.config.retry_timeout_us()?;
        Some((self.renewing_since?.after(timeout_us).since(self.now), timeout_us))
    }

    /// Each member gets an equal share of the retry timeout, as in Patroni's etcd client.
    fn schedule_retry(&self, out: &mut Outbox<Ha>) {
        let Some((left_us, timeout_us)) = self.retry_budget_us() else { return };
        let pause_us = left_us.min(timeout_us.div_ceil(ATTEMPTS.max(self.config.members().len() as u64)));
        out.set_timer(message::Timer::Registry(Timer::Retry), pause_us, pause_us);
    }

    fn retry(&mut self, update: &mut RegistrarUpdate, out: &mut Outbox<Ha>) {
        let (Some((lease, _)), Some((left_us, tried_us))) = (self.lease_and_expiry(), self.retry_budget_us()) else {
            return;
        };
        if left_us > 0 {
            self.session.failed = 0;
            self.next_member(out);
            return self.schedule_retry(out);
        }
        self.renewing_since = None;
        if self.worker.is_some_and(|worker| self.map.owned_by(worker) > 0) {
            Self::note(Note::RenewalFailed { lease, tried_us }, out);
            update.gave_up = true;
            self.drop_lease(true, update, out);
        }
    }

    /// Requests a lease if one is needed. Retries reuse the request number as long as the resulting lease would still
    /// be valid.
    fn register(&mut self, out: &mut Outbox<Ha>) {
        let (LeaseState::Registering(pending), Some(worker)) = (self.lease_state, self.worker) else { return };
        let reusable = pending.filter(|pending| self.now < pending.sent.after(ttl_us(&self.config)));
        if reusable.is_none() && self.is_kept_out() {
            self.lease_state = LeaseState::Registering(None);
            return;
        }
        let (seen, sent) = (self.seen, self.now);
        let pending = reusable.unwrap_or_else(|| PendingRegistration { number: self.take_number(), seen, sent });
        self.lease_state = LeaseState::Registering(Some(pending));
        let PendingRegistration { number, seen, .. } = pending;
        let lost = self.lost;
        let command = match self.master_of {
            0 => RegistryCommand::Grant { worker, lost },
            master_of => RegistryCommand::Resume { worker, lost, reigns: master_of },
        };
        self.send(Message::Order { number, seen, order: command }, out);
    }

    fn on_keep_alive_timer(&mut self, out: &mut Outbox<Ha>) {
        let pause_us = self.keep_alive_us();
        out.set_timer(message::Timer::Registry(Timer::KeepAlive), pause_us, pause_us);
        let member_count = self.config.members().len();
        let all_failed = usize::from(self.session.failed) >= member_count;
        if all_failed || self.has_timed_out() {
            self.session.failed = 0;
            self.next_member(out);
        } else {
            self.keep_alive(out);
            self.register(out);
        }
    }

    /// Whether the member has been silent for too long. A ZooKeeper client waits for two thirds of the session timeout at most,
    /// which leaves time to renew it at another member (`ClientCnxn`: `readTimeout`).
    fn has_timed_out(&self) -> bool {
        let silent = self.session.silent;
        let is_last_chance = 3 * (u64::from(silent) + 2) * self.keep_alive_us() > 2 * ttl_us(&self.config);
        silent >= MAX_UNANSWERED || silent > 0 && self.config.has_sessions() && is_last_chance
    }

    /// Sends the next keep-alive now, and the one after it an interval and `extra_us` later.
    pub(in crate::ha) fn renew_now(&mut self, extra_us: u64, out: &mut Outbox<Ha>) {
        let interval_us = self.keep_alive_us();
        let pause_us = interval_us + extra_us.min(ttl_us(&self.config).saturating_sub(interval_us) / 4);
        out.set_timer(message::Timer::Registry(Timer::KeepAlive), pause_us, pause_us);
        self.keep_alive(out);
    }

    /// Switches to the next member because this one cannot serve, unless all have failed.
    fn abandon_member(&mut self, out: &mut Outbox<Ha>) {
        self.session.failed = self.session.failed.saturating_add(1);
        if usize::from(self.session.failed) < self.config.members().len() {
            self.next_member(out);
        } else {
            self.session.unwatched = true;
        }
    }

    fn next_member(&mut self, out: &mut Outbox<Ha>) {
        out.close(self.member());
        let member_count = self.config.members().len();
        let member = ((usize::from(self.session.member) + 1) % member_count) as u8;
        self.session = Session { member, silent: 0, moved: member_count > 1, unwatched: false, ..self.session };
        self.open_session(out);
    }

    fn on_message(&mut self, body: &Message, update: &mut RegistrarUpdate, out: &mut Outbox<Ha>) {
        if matches!(body, Message::Unavailable | Message::TooNew) {
            return self.abandon_member(out);
        }
        (self.session.silent, self.session.failed) = (0, 0);
        if std::mem::take(&mut self.session.unwatched) {
            self.watch(out);
        }
        if std::mem::take(&mut self.session.moved) {
            Self::note(Note::SessionMoved { member: self.member() }, out);
        }
        match body {
            Message::Kept { round } => self.on_keep_alive_reply(*round, update, out),
            Message::Gone { lease } if self.lease() == Some(*lease) => {
                self.lose_lease(*lease, true, update, out);
            }
            Message::Ordered { number, outcome } => self.on_command_result(*number, *outcome, update, out),
            Message::Map(map) => self.read(map, update, out),
            Message::Fired { revision } => {
                self.note_watch_fired(*revision, out);
                self.watch(out);
            }
            _ => {}
        }
    }

    /// Logs a fired watch, but only for clients that aren't workers. A worker's data nodes log the effects themselves.
    fn note_watch_fired(&self, revision: Revision, out: &mut Outbox<Ha>) {
        if self.worker.is_none() {
            Self::note(Note::WatchFired { revision }, out);
        }
    }

    fn read(&mut self, map: &Rc<Registry>, update: &mut RegistrarUpdate, out: &mut Outbox<Ha>) {
        if map.revision() <= self.map.revision() {
            return;
        }
        let was_kept_out = self.is_kept_out();
        (self.map, self.seen) = (Rc::clone(map), self.seen.max(map.revision()));
        update.map = true;
        if self.config.cluster().is_some_and(|cluster| cluster.manager.watches_stream()) {
            self.note_watch_fired(map.revision(), out);
        }
        let Some(worker) = self.worker else { return };
        match self.lease_state {
            LeaseState::Held { lease, .. } | LeaseState::Granted(lease)
                if lease <= map.revision() && !map.has_lease(worker, lease) =>
            {
                self.lose_lease(lease, true, update, out);
            }
            LeaseState::Registering(None) if was_kept_out => self.register(out),
            // A spare that joined before its last restart is part of the cluster.
            LeaseState::Outside if map.held_by(worker) > 0 => self.join(out),
            _ => {}
        }
    }

    // ---- the lease -----------------------------------------------------------------------------------

    /// Returns the lease if it has expired by the local clock and leases are enforced.
    fn expired_lease(&self) -> Option<Revision> {
        let (lease, until) = self.lease_and_expiry()?;
        (self.config.checks_claims() && self.now >= until).then_some(lease)
    }

    /// Sets the timer for the lease's expiry.
    fn arm_expiry(&self, out: &mut Outbox<Ha>) {
        if let (Some((_, until)), true) = (self.lease_and_expiry(), self.config.checks_claims()) {
            let left_us = until.since(self.now);
            out.set_timer(message::Timer::Registry(Timer::OwnLease), left_us, left_us);
        }
    }

    fn on_command_result(&mut self, number: u32, outcome: Outcome, update: &mut RegistrarUpdate, out: &mut Outbox<Ha>) {
        let LeaseState::Registering(Some(pending)) = self.lease_state else { return };
        if pending.number != number {
            return;
        }
        match outcome {
            Outcome::Done(lease) => {
                (self.seen, self.is_stranger) = (self.seen.max(lease), false);
                self.lease_state = LeaseState::Held { lease, until: pending.sent.after(ttl_us(&self.config)) };
                if self.expired_lease().is_some() && !self.config.queues_leases() {
                    // The lease expired before the reply arrived.
                    self.lease_state = LeaseState::Registering(None);
                    return self.register(out);
                }
                // The lease counts from the first attempt, so after a long outage it could expire before the next keep-alive.
                let (age_us, pause_us) = (self.now.since(pending.sent), self.keep_alive_us());
                if self.config.checks_claims() && age_us >= pause_us && age_us + pause_us >= ttl_us(&self.config) {
                    self.lease_state = LeaseState::Granted(lease);
                    return self.keep_alive(out);
                }
                update.renewed = true;
                self.arm_expiry(out);
            }
            Outcome::Refused => {
                // The manager has a newer lease, from before a restart or from a delayed request.
                self.lease_state = LeaseState::Registering(None);
                if self.seen > pending.seen {
                    self.register(out);
                }
            }
        }
    }

    fn on_keep_alive_reply(&mut self, round: u32, update: &mut RegistrarUpdate, out: &mut Outbox<Ha>) {
        let answered = self.rounds.iter().find(|(sent, ..)| *sent == round).copied();
        let (Some(lease), Some((_, renewed, sent))) = (self.lease(), answered) else { return };
        let until = self.lease_and_expiry().map_or(sent, |(_, until)| until);
        let until = until.max(sent.after(ttl_us(&self.config)));
        let is_too_late = until <= self.now && self.config.checks_claims() && self.config.queues_leases();
        if renewed == Some(lease) && !is_too_late {
            self.lease_state = LeaseState::Held { lease, until };
            update.renewed = true;
            self.arm_expiry(out);
            if self.renewing_since.take().is_some() {
                out.cancel_timer(message::Timer::Registry(Timer::Retry));
            }
        }
    }

    /// Stops using the lease, because it has expired by the local clock or the manager has `reported` it gone.
    fn lose_lease(&mut self, lease: Revision, reported: bool, update: &mut RegistrarUpdate, out: &mut Outbox<Ha>) {
        Self::note(Note::LeaseLost { lease, told: reported }, out);
        self.drop_lease(!reported, update, out);
    }

    fn drop_lease(&mut self, may_exist: bool, update: &mut RegistrarUpdate, out: &mut Outbox<Ha>) {
        self.renewing_since = None;
        out.cancel_timer(message::Timer::Registry(Timer::OwnLease));
        update.lost = true;
        self.lease_state = match self.lease() {
            _ if self.is_exiting => LeaseState::Left,
            Some(lease) if may_exist && self.config.resumes_leases() => LeaseState::Granted(lease),
            _ => LeaseState::Registering(None),
        };
        self.register(out);
    }
}
