//! The member as the registry's server for workers and balancers: commands, leases and watches.
//!
//! 1. **Commands** may be sent to any member that has a leader. Raft followers forward them, as in etcd, and Zab's core
//!    does so itself. The member that was asked replies once it has applied the command.
//! 2. **Leases** are timed only by the leader. In etcd, keep-alives are forwarded to it. In ZooKeeper, members answer
//!    them and report the sessions to the leader with their next pong. The leader is asked first only when a session
//!    moves to a member (REVALIDATE), so a member without a leader can't take one over. A new leader restarts every
//!    lease with its full TTL, in etcd plus an election timeout, because the old leader may have granted that much. So
//!    no lease expires because of a leader change.
//! 3. An expired lease is **revoked through the log**. Without a majority nothing is revoked or reassigned, and every
//!    shard keeps its owner. With each command the leader records **the most up-to-date replicas** of each shard, as of
//!    their last keep-alives. Without in-sync sets, this decides which takes over. Positions are thus compared
//!    centrally, as in MySQL's orchestrator. Patroni's agents compare them themselves.
//! 4. **Watches**: etcd streams every revision. ZooKeeper's watches fire once, and the client must ask again and sees
//!    only the newest revision. A ZooKeeper-like member rejects clients that have seen a newer revision than its own.
//! 5. **A full database** (etcd's `NOSPACE`) accepts no commands. Lease renewals still work, because they write
//!    nothing. But a worker that renews by writing, as in Kubernetes leader election, loses its lease. Leases still
//!    expire (`apply/capped.go`), so a worker that already waits for a lock gets it.
//!
//! A member without a leader says so, and its clients try another member.

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};
use litemap::LiteMap;

use super::super::config::{Protocol, Wire};
use super::super::registry::{
    self, CommandId, Message, MostUpToDate, Note, Outcome, Registration, Registry, RegistryCommand, Revision,
    ShardReports, Timer, UNHEARD, ttl_us,
};
use super::super::service::{Cmd, LoggedCommand};
use super::super::tree::{Path, ReadKind, Tree, Watches};
use super::{Core, Member};
use crate::ha::limits::{ORDERS, WATCH_HISTORY};
use crate::ha::message::{self, Message as HaMessage, Pos};
use crate::ha::system::Ha;
use crate::ha::wait::{Goal, Holdback, Query, Timeout, Wait};
use crate::ha::{GrayFailure, note};

/// How often etcd's lessor checks for expired leases (`lease/lessor.go`: 500 ms). A lease can expire at any time
/// between two checks, so one random delay in this range is equivalent to simulating them.
const EXPIRY_CHECK_US: Micros = 500_000;

/// How long etcd waits before it retries revoking an expired lease (`defaultExpiredleaseRetryInterval`).
const REVOKE_RETRY_US: Micros = 3_000_000;

/// A member's state for its registry clients.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct RegistryServer {
    /// The connected clients, and whether each has a watch set.
    clients: LiteMap<MachineId, bool>,
    /// ZooKeeper: the sessions that this member may renew by itself, by client.
    sessions: LiteMap<MachineId, Revision>,
    /// Watches on nodes of the tree.
    watches: Watches,
    /// Commands received by this member and not yet applied, oldest first.
    pending: VecDeque<CommandId>,
    /// Recent revisions of the registry, oldest first, from which a watch stream can resume.
    recent: VecDeque<Rc<Registry>>,
    /// On the leader: the leases being timed, by worker.
    leases: LiteMap<u8, LeaseTimer>,
    /// On the leader: the leases that are queued behind those, by ID. They expire later, so they need no timer yet.
    queued_leases: LiteMap<Revision, LeaseTimer>,
    /// On a ZooKeeper leader: when its sessions were last counted down.
    ticked_at: LocalTime,
    /// On the leader: each worker's last reported log positions.
    reports: LiteMap<u8, ShardReports>,
}

/// A lease or session being timed by the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct LeaseTimer {
    lease: Revision,
    heard_at: LocalTime,
    /// How long the lease lasts from `heard_at` (etcd).
    lasts_us: Micros,
    /// The remaining ticks (ZooKeeper). etcd's leases use timers.
    ticks: u32,
    /// Whether the lease has expired and must be revoked.
    expired: bool,
    /// Whether the revocation is delayed because all possible successors are silent.
    deferred: bool,
}

impl Member {
    /// Returns the registry, as far as this member has applied it.
    pub fn registry(&self) -> &Rc<Registry> {
        &self.state.registry
    }

    /// On the leader: returns the worker and ID of each lease being timed.
    pub fn claims(&self) -> impl Iterator<Item = (u8, Revision)> {
        self.registry_server.leases.iter().map(|(worker, lease_timer)| (*worker, lease_timer.lease))
    }

    /// On the leader: whether a worker's lease has expired, but isn't revoked yet.
    pub fn has_expired(&self, worker: u8) -> bool {
        self.registry_server.leases.get(&worker).is_some_and(|lease_timer| lease_timer.expired)
    }

    /// On the leader: returns the time until a worker's lease expires without a keep-alive.
    pub fn lease_left_us(&self, worker: u8, left_us: impl Fn(message::Timer) -> Micros) -> Option<Micros> {
        let lease_timer = self.registry_server.leases.get(&worker)?;
        Some(match self.options().protocol {
            // The timer now counts down to the next attempt to revoke the lease.
            _ if lease_timer.expired => 0,
            Protocol::Raft(_) => left_us(timer(Timer::Lease(worker))),
            Protocol::Zab(zab) => {
                left_us(timer(Timer::Tick)) + u64::from(lease_timer.ticks.saturating_sub(1)) * zab.tick_us
            }
        })
    }

    /// On the leader: returns what has to happen before a worker may have a shard.
    pub(super) fn wait_for_assignment(&self, worker: u8, query: Query<'_>) -> Wait {
        let Some(shard) = self.state.registry.shard(query.shard) else { return Wait::NEVER };
        // The rule is about the worker, and not about this member.
        let refused = |rule| Wait::Refusal(self.config.layout.data[usize::from(worker)], rule);
        let is_eligible = self.state.registry.exclusion(shard, worker).map_or(Wait::NOTHING, refused);
        let Some(owner) = shard.owner else { return is_eligible };
        let machine = self.config.layout.data[usize::from(owner)];
        let lease_timer = self.registry_server.leases.get(&owner);
        let is_kept = match lease_timer {
            Some(lease_timer) if lease_timer.expired => Wait::NEVER,
            Some(lease_timer) => Wait::Progress(machine, Goal::Keep(lease_timer.lease)),
            None => Wait::Progress(machine, Goal::Reply),
        };
        let expiry = match self.lease_left_us(owner, |timer| query.left_us(timer)) {
            Some(left_us @ 1..) => Wait::Timer(Timeout::Lease, left_us),
            // The lease is being revoked, or a new leader is about to give it a whole TTL.
            _ => Wait::Timer(Timeout::Election, ttl_us(&self.config) + REVOKE_RETRY_US),
        };
        let is_dropped = is_kept.clone().fails().because(Holdback::Renewed(machine));
        Wait::any([is_kept.possible_if(owner == worker), Wait::each([is_dropped, is_eligible, expiry])])
    }

    /// Whether this member has a leader, and so can serve clients.
    pub(super) fn has_leader(&self) -> bool {
        match &self.core {
            Core::Raft(core) => core.raft.leader().is_some(),
            Core::Zab(core) => core.zab.serves(),
        }
    }

    fn is_zab(&self) -> bool {
        matches!(self.core, Core::Zab(_))
    }

    pub(super) fn registry_message(&mut self, now: LocalTime, from: MachineId, body: &Message, out: &mut Outbox<Ha>) {
        if matches!(
            body,
            Message::Watch { .. } | Message::KeepAlive { .. } | Message::Order { .. } | Message::Look { .. }
        ) {
            if self.gray.trouble == GrayFailure::Hangs {
                return;
            }
            if self.gray.trouble == GrayFailure::Fails || !self.has_leader() {
                return send_registry(from, Message::Unavailable, out);
            }
            self.registry_server.clients.entry(from).or_insert(false);
        }
        match *body {
            Message::Watch { has, seen } => self.watch(from, has, seen, out),
            // A client that has seen a newer revision was already rejected when it connected.
            Message::KeepAlive { round, lease: worker_lease, seen, ref logs } if !self.is_behind(seen) => {
                self.on_keep_alive(now, from, round, worker_lease.map(|worker_lease| (worker_lease, logs)), out);
                if !self.is_zab() {
                    self.release_unconfirmed_shards(now, out); // ZooKeeper's leader checks on every tick
                }
            }
            Message::Order { number, seen, order: command } => {
                self.on_command(now, CommandId { client: from, number, seen }, command, out);
            }
            Message::Look { number, applied, path, what: read_kind, watch } if self.is_zab() => {
                self.read_znode(from, (number, applied), (path, read_kind), watch, out);
            }
            Message::ForwardOrder { ask: command_id, order: command } => {
                if matches!(&self.core, Core::Raft(core) if core.raft.is_leader()) {
                    self.propose(now, Some(command_id), command, out);
                }
            }
            Message::ForwardKeepAlive { client, round, lease: worker_lease, ref logs } => {
                if let Some(renewed) = self.renew(now, worker_lease, logs, out) {
                    self.relay(from, Message::ForwardKept { client, round, lease: worker_lease, kept: renewed }, out);
                }
                self.release_unconfirmed_shards(now, out);
            }
            Message::ForwardKept { client, round, lease: (_, lease), kept: renewed }
                if self.registry_server.clients.contains_key(&client) =>
            {
                if renewed && self.is_zab() {
                    self.registry_server.sessions.insert(client, lease);
                }
                send_registry(client, if renewed { Message::Kept { round } } else { Message::Gone { lease } }, out);
            }
            _ => {}
        }
    }

    pub(super) fn registry_timer(&mut self, now: LocalTime, timer: Timer, out: &mut Outbox<Ha>) {
        match timer {
            Timer::Lease(worker) => self.expire(now, worker, out),
            Timer::Tick => self.tick(now, out),
            Timer::KeepAlive | Timer::OwnLease | Timer::Look | Timer::Retry | Timer::Registration => {}
        }
    }

    /// Drops a disconnected client's watches and pending commands. Its lease remains until it expires or is revoked.
    pub(super) fn client_closed(&mut self, peer: MachineId) {
        self.registry_server.clients.remove(&peer);
        self.registry_server.sessions.remove(&peer);
        self.registry_server.watches.forget(peer);
        self.registry_server.pending.retain(|command_id| command_id.client != peer);
    }

    /// Disconnects all clients because the member has stopped serving, as ZooKeeper does.
    pub(super) fn close_clients(&mut self, out: &mut Outbox<Ha>) {
        for client in std::mem::take(&mut self.registry_server.clients).into_iter().map(|(client, _)| client) {
            out.close(client);
        }
        self.registry_server.sessions.clear();
        self.registry_server.watches = Watches::default();
        self.registry_server.pending.clear();
    }

    // ---- commands ------------------------------------------------------------------------------------

    fn on_command(&mut self, now: LocalTime, command_id: CommandId, command: RegistryCommand, out: &mut Outbox<Ha>) {
        if !self.registry_server.pending.contains(&command_id) {
            self.registry_server.pending.push_back(command_id);
        }
        if self.registry_server.pending.len() > ORDERS {
            self.registry_server.pending.pop_front();
        }
        match (&self.core, self.hint()) {
            (Core::Raft(core), Some(leader)) if !core.raft.is_leader() => {
                self.relay(leader, Message::ForwardOrder { ask: command_id, order: command }, out);
            }
            _ => self.propose(now, Some(command_id), command, out),
        }
    }

    fn propose(
        &mut self,
        now: LocalTime,
        command_id: Option<CommandId>,
        command: RegistryCommand,
        out: &mut Outbox<Ha>,
    ) {
        let ends_lease = matches!(command, RegistryCommand::Revoke { .. } | RegistryCommand::RevokeAll { .. });
        if self.no_space && !(ends_lease && self.config.passes_locks_when_full()) {
            return; // the client will retry
        }
        let cmd = Cmd::Order(Rc::new(LoggedCommand { ask: command_id, order: command, ahead: self.most_up_to_date() }));
        match self.core {
            Core::Raft(_) => self.step_raft(now, super::super::raft::Input::Propose(cmd), None, out),
            Core::Zab(_) => self.step_zab(now, super::super::zab::Input::Propose(cmd), None, out),
        }
    }

    /// Returns each shard's most up-to-date live replicas, according to their keep-alives. Only a leader receives them
    /// all, and a new leader knows nothing until the next ones arrive.
    fn most_up_to_date(&self) -> MostUpToDate {
        let mut up_to_date = UNHEARD;
        if self.serves_as_leader().is_none() {
            return up_to_date;
        }
        for (position, shard) in self.state.registry.shards().iter().enumerate() {
            let is_alive =
                |worker: u8| self.registry_server.leases.get(&worker).is_some_and(|lease_timer| !lease_timer.expired);
            let report = self
                .registry_server
                .reports
                .iter()
                .filter(|(worker, _)| shard.is_held_by(**worker) && is_alive(**worker));
            let ends = report.filter_map(|(worker, logs)| Some((*worker, logs.get(position)?.end)));
            let newest_end = ends.clone().map(|(_, end)| end).max();
            up_to_date[position] =
                ends.filter(|(_, end)| Some(*end) == newest_end).fold(0, |bits, (worker, _)| bits | 1 << worker);
        }
        up_to_date
    }

    /// Failsafe mode: returns the shards (a bit set) whose other live replicas all report hearing this worker as
    /// master.
    fn failsafe_shards(&self, worker: u8) -> u8 {
        let is_alive =
            |other: &u8| self.registry_server.leases.get(other).is_some_and(|lease_timer| !lease_timer.expired);
        let hears_owner = |other: &u8, position: usize, token: Revision| {
            let report = self.registry_server.reports.get(other).and_then(|logs| logs.get(position));
            report.is_none_or(|report| report.hears == token) // a new leader hasn't heard from every worker yet
        };
        let owned = self.state.registry.shards().iter().enumerate().filter(|(_, shard)| shard.owner == Some(worker));
        let confirmed_shards = owned.filter(|(position, shard)| {
            let others = (0..u8::BITS as u8).filter(|other| *other != worker && shard.is_held_by(*other));
            let mut others = others.filter(is_alive).peekable();
            others.peek().is_some() && others.all(|other| hears_owner(&other, *position, shard.token))
        });
        confirmed_shards.fold(0, |bits, (position, _)| bits | 1 << position)
    }

    /// Failsafe mode: takes a shard from an owner without a lease once any replica stops hearing it.
    fn release_unconfirmed_shards(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if !self.is_failsafe() || self.serves_as_leader().is_none() {
            return;
        }
        let registry = Rc::clone(&self.state.registry);
        for worker in (0..u8::BITS as u8).filter(|worker| registry.worker(*worker).is_none()) {
            let owned = registry.shards().iter().enumerate().filter(|(_, shard)| shard.owner == Some(worker));
            let owned = owned.fold(0, |bits, (position, _)| bits | 1 << position);
            if owned == 0 {
                continue;
            }
            let confirmed_shards = self.failsafe_shards(worker);
            if owned & !confirmed_shards != 0 {
                self.propose(now, None, RegistryCommand::Lapse { worker, lease: 0, heard: confirmed_shards }, out);
            }
        }
    }

    /// Whether this worker owns a shard whose possible successors have all been silent for two keep-alives. Its lease
    /// is then revoked only once one of them is heard, or together with theirs. Otherwise a dead worker would become
    /// the owner, and the old owner's disk would no longer count, although nothing was acknowledged since.
    fn waits_for_successors(&self, now: LocalTime, worker: u8) -> bool {
        let chooses_owner = self.config.agent().is_none() && self.config.poll_us().is_none();
        let Some(cluster) = self.config.cluster().filter(|_| chooses_owner) else { return false };
        let tick_us = if let Protocol::Zab(zab) = cluster.manager.protocol { zab.tick_us } else { 0 };
        let limit_us = 2 * cluster.workers.lease.keep_alive_us + tick_us;
        let live_lease = |other: u8| self.registry_server.leases.get(&other).filter(|lease_timer| !lease_timer.expired);
        let registry = &self.state.registry;
        registry.shards().iter().filter(|shard| shard.owner == Some(worker) && !registry.is_queued(worker)).any(
            |shard| {
                let successors =
                    (0..u8::BITS as u8).filter(|other| *other != worker && shard.in_sync.has((*other).into()));
                let mut silent = successors
                    .filter_map(|other| {
                        Some(now.since(live_lease(other)?.heard_at) > limit_us && !registry.is_queued(other))
                    })
                    .peekable();
                silent.peek().is_some() && silent.all(|silent| silent)
            },
        )
    }

    fn is_failsafe(&self) -> bool {
        self.config.has_failsafe_leases()
    }

    /// Proposes the operator's acceptance of data loss on a shard without an owner.
    pub(super) fn accept_loss(&mut self, now: LocalTime, shard: u8, out: &mut Outbox<Ha>) {
        if !self.outside && self.config.cluster().is_some() {
            self.propose(now, None, RegistryCommand::AcceptLoss { shard }, out);
        }
    }

    /// Forwards a client's message to another member, or sends the reply back.
    fn relay(&self, to: MachineId, body: Message, out: &mut Outbox<Ha>) {
        match self.options().wire {
            Wire::Connection => out.stream(to, HaMessage::Registry(Box::new(body))),
            Wire::Datagram => out.datagram(to, HaMessage::Registry(Box::new(body))),
        }
    }

    /// Applies a committed registry command, and notifies its sender and all watchers.
    pub(super) fn apply_command(&mut self, now: LocalTime, pos: Pos, logged: LoggedCommand, out: &mut Outbox<Ha>) {
        let LoggedCommand { ask: command_id, order: command, .. } = logged;
        let (before, tree) = (Rc::clone(&self.state.registry), Rc::clone(&self.state.tree));
        let outcome = Rc::make_mut(&mut self.state).carry_out(pos, logged);
        if self.leadership.is_some() {
            for note in registry::changes(&before, &self.state.registry, command) {
                out.note(note::Note::Registry(note));
                self.explain_owner(note, &before, logged, out);
            }
        }
        if let Some(at) = self.registry_server.pending.iter().position(|waiting| Some(*waiting) == command_id)
            && let Some(CommandId { client, number, .. }) = self.registry_server.pending.remove(at)
        {
            if let (RegistryCommand::Grant { .. }, Outcome::Done(lease), true) = (command, outcome, self.is_zab()) {
                self.registry_server.sessions.insert(client, lease);
            }
            send_registry(client, Message::Ordered { number, outcome }, out);
        }
        self.registry_changed(out);
        self.tree_changed(&tree, out);
        self.sync_lease_timers(now, 0, out);
    }

    // ---- watches -------------------------------------------------------------------------------------

    fn watch(&mut self, from: MachineId, client_revision: Revision, seen: Revision, out: &mut Outbox<Ha>) {
        if self.is_behind(seen) {
            let own_revision = self.state.registry.revision();
            out.note(note::Note::Registry(Note::TooNew { client: from, seen, mine: own_revision }));
            return send_registry(from, Message::TooNew, out);
        }
        self.registry_server.clients.insert(from, true);
        if self.is_zab() {
            return send_registry(from, Message::Map(Rc::clone(&self.state.registry)), out);
        }
        if self.registry_server.recent.is_empty() {
            self.registry_server.recent.push_back(Rc::clone(&self.state.registry));
        }
        for registry in self.registry_server.recent.iter().filter(|registry| registry.revision() > client_revision) {
            send_registry(from, Message::Map(Rc::clone(registry)), out);
        }
    }

    /// ZooKeeper: whether a client that has seen revision `seen` must try another member, so that it never goes back in
    /// time.
    fn is_behind(&self, seen: Revision) -> bool {
        self.is_zab() && seen > self.state.registry.revision()
    }

    /// Notifies watchers after a command or a snapshot has changed the registry.
    pub(super) fn registry_changed(&mut self, out: &mut Outbox<Ha>) {
        let registry = Rc::clone(&self.state.registry);
        let revision = registry.revision();
        if self.registry_server.recent.back().is_some_and(|newest| newest.revision() == revision) {
            return;
        }
        self.registry_server.recent.push_back(Rc::clone(&registry));
        if self.registry_server.recent.len() > WATCH_HISTORY {
            self.registry_server.recent.pop_front();
        }
        if self.gray.trouble != GrayFailure::None {
            return;
        }
        let is_one_shot = self.is_zab();
        for (client, watches) in self.registry_server.clients.iter_mut().filter(|(_, watches)| **watches) {
            *watches = !is_one_shot;
            send_registry(
                *client,
                if is_one_shot { Message::Fired { revision } } else { Message::Map(Rc::clone(&registry)) },
                out,
            );
        }
    }

    // ---- the tree ------------------------------------------------------------------------------------

    /// Returns the number of watches on a znode at this member.
    pub fn watches_on(&self, path: Path) -> usize {
        self.registry_server.watches.on(path)
    }

    /// Returns the znodes that a client watches at this member.
    pub fn watches_of(&self, client: MachineId) -> impl Iterator<Item = Path> {
        self.registry_server.watches.of(client)
    }

    /// Answers a client's read of a znode from the applied state, unless the client has seen a newer state.
    fn read_znode(
        &mut self,
        from: MachineId,
        (number, applied): (u32, u32),
        (path, read_kind): (Path, ReadKind),
        watch: bool,
        out: &mut Outbox<Ha>,
    ) {
        if applied > self.state.applied {
            return send_registry(from, Message::TooNew, out);
        }
        if watch {
            self.registry_server.watches.set(from, path, read_kind);
        }
        let found = Rc::new(self.state.tree.read(path, read_kind, self.state.applied));
        send_registry(from, Message::Found { number, found }, out);
    }

    /// Fires the watches after a command or a snapshot has changed the tree.
    pub(super) fn tree_changed(&mut self, before: &Rc<Tree>, out: &mut Outbox<Ha>) {
        if Rc::ptr_eq(before, &self.state.tree) {
            return;
        }
        if self.leadership.is_some() {
            for (path, change) in self.state.tree.changes_since(before) {
                out.note(note::Note::Registry(Note::Znode { path, change }));
            }
        }
        for (client, path, event) in self.registry_server.watches.fire(before, &self.state.tree) {
            if self.gray.trouble == GrayFailure::None {
                send_registry(client, Message::NodeFired { path, event }, out);
            }
        }
    }

    // ---- leases --------------------------------------------------------------------------------------

    fn on_keep_alive(
        &mut self,
        now: LocalTime,
        from: MachineId,
        round: u32,
        worker_lease: Option<((u8, Revision), &ShardReports)>,
        out: &mut Outbox<Ha>,
    ) {
        let Some((worker_lease, logs)) = worker_lease else { return send_registry(from, Message::Kept { round }, out) };
        let leader = self.hint();
        let lease_exists = self.state.registry.has_lease(worker_lease.0, worker_lease.1);
        let is_local_session = self.registry_server.sessions.get(&from) == Some(&worker_lease.1);
        let renewed = match (&mut self.core, leader) {
            (Core::Zab(core), Some(_)) if is_local_session => {
                if lease_exists {
                    core.zab.touched().insert(worker_lease, Rc::clone(logs));
                }
                Some(lease_exists)
            }
            (Core::Raft(_) | Core::Zab(_), Some(leader)) => {
                let logs = Rc::clone(logs);
                return self.relay(
                    leader,
                    Message::ForwardKeepAlive { client: from, round, lease: worker_lease, logs },
                    out,
                );
            }
            (Core::Raft(_) | Core::Zab(_), None) => self.renew(now, worker_lease, logs, out),
        };
        match renewed {
            Some(true) => send_registry(from, Message::Kept { round }, out),
            Some(false) => send_registry(from, Message::Gone { lease: worker_lease.1 }, out),
            None => {}
        }
    }

    /// Renews a lease on the leader, and returns whether it still exists. Returns `None` before the leader serves, and
    /// for a lease that has expired but isn't revoked yet.
    pub(super) fn renew(
        &mut self,
        now: LocalTime,
        (worker, lease): (u8, Revision),
        logs: &ShardReports,
        out: &mut Outbox<Ha>,
    ) -> Option<bool> {
        self.serves_as_leader()?;
        if self.no_space && self.config.poll_us().is_some() {
            return None; // such a lease is renewed by a write
        }
        match self.registry_server.leases.get(&worker) {
            Some(lease_timer) if lease_timer.lease == lease && lease_timer.expired => None,
            Some(lease_timer) if lease_timer.lease == lease => {
                self.start_lease_timer(now, worker, self.lease_timer(now, lease, 0), out);
                self.registry_server.reports.insert(worker, Rc::clone(logs));
                Some(true)
            }
            _ if self.registry_server.queued_leases.contains_key(&lease) => {
                let lease_timer = self.lease_timer(now, lease, 0);
                self.registry_server.queued_leases.insert(lease, lease_timer);
                Some(true)
            }
            _ => Some(false),
        }
    }

    /// Restarts the timers of all leases when this member starts serving as leader.
    pub(super) fn restart_lease_timers(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let Some(cluster) = self.config.cluster() else { return };
        let extra_us = match cluster.manager.protocol {
            Protocol::Raft(raft) => raft.timing.base_us(),
            Protocol::Zab(zab) => {
                // Ticks follow the clock, and not the election (`ExpiryQueue`). The first leader's start with the run.
                let since_us = if self.serves_as_leader() > Some(1) { now.us() % zab.tick_us } else { 0 };
                self.registry_server.ticked_at = LocalTime::from_us(now.us() - since_us);
                out.set_timer(timer(Timer::Tick), zab.tick_us - since_us, zab.tick_us - since_us);
                0
            }
        };
        self.sync_lease_timers(now, extra_us, out);
    }

    /// Stops timing leases when this member is no longer leader.
    pub(super) fn stop_lease_timers(&mut self, out: &mut Outbox<Ha>) {
        if self.config.cluster().is_none() {
            return;
        }
        let is_raft = !self.is_zab();
        self.registry_server.reports.clear();
        self.registry_server.queued_leases.clear();
        for worker in
            std::mem::take(&mut self.registry_server.leases).into_iter().map(|(worker, _)| worker).filter(|_| is_raft)
        {
            out.cancel_timer(timer(Timer::Lease(worker)));
        }
        if !is_raft {
            out.cancel_timer(timer(Timer::Tick));
        }
    }

    /// Starts and stops lease timers to match the registry.
    fn sync_lease_timers(&mut self, now: LocalTime, extra_us: Micros, out: &mut Outbox<Ha>) {
        if !self.leadership.is_some_and(|leadership| leadership.serves) {
            return;
        }
        let registry = Rc::clone(&self.state.registry);
        let is_revoked =
            |(worker, lease_timer): &(&u8, &LeaseTimer)| !registry.is_oldest_lease(**worker, lease_timer.lease);
        let revoked: Vec<u8> =
            self.registry_server.leases.iter().filter(is_revoked).map(|(worker, _)| *worker).collect();
        for worker in revoked {
            self.registry_server.leases.remove(&worker);
            self.registry_server.reports.remove(&worker);
            if !self.is_zab() {
                out.cancel_timer(timer(Timer::Lease(worker)));
            }
        }
        let mut known = std::mem::take(&mut self.registry_server.queued_leases);
        for (worker, _) in registry.workers() {
            for &Registration { lease, .. } in registry.registrations(worker) {
                let lease_timer = known.remove(&lease).unwrap_or_else(|| self.lease_timer(now, lease, extra_us));
                if !registry.is_oldest_lease(worker, lease) {
                    self.registry_server.queued_leases.insert(lease, lease_timer);
                } else if !self.registry_server.leases.contains_key(&worker) {
                    self.start_lease_timer(now, worker, lease_timer, out);
                }
            }
        }
    }

    /// Returns the timer of a lease that has just been renewed.
    fn lease_timer(&self, now: LocalTime, lease: Revision, extra_us: Micros) -> LeaseTimer {
        let ttl_us = ttl_us(&self.config);
        let ticks = match self.options().protocol {
            Protocol::Raft(_) => 0,
            // A session expires at the first tick after its timeout.
            Protocol::Zab(zab) => {
                let since_us = now.since(self.registry_server.ticked_at).min(zab.tick_us - 1);
                ((since_us + ttl_us) / zab.tick_us) as u32 + 1
            }
        };
        LeaseTimer { lease, heard_at: now, lasts_us: ttl_us + extra_us, ticks, expired: false, deferred: false }
    }

    fn start_lease_timer(&mut self, now: LocalTime, worker: u8, lease_timer: LeaseTimer, out: &mut Outbox<Ha>) {
        if !self.is_zab() {
            let min_us = lease_timer.lasts_us.saturating_sub(now.since(lease_timer.heard_at));
            // A Kubernetes Lease is a plain record, which etcd doesn't check.
            let check_us = if self.config.poll_us().is_some() { 0 } else { EXPIRY_CHECK_US };
            out.set_timer(timer(Timer::Lease(worker)), min_us, min_us + check_us);
        }
        self.registry_server.leases.insert(worker, lease_timer);
    }

    /// ZooKeeper: counts all sessions down by one tick.
    fn tick(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let Protocol::Zab(zab) = self.options().protocol else { return };
        out.set_timer(timer(Timer::Tick), zab.tick_us, zab.tick_us);
        self.registry_server.ticked_at = now;
        for (_, lease_timer) in &mut self.registry_server.queued_leases {
            lease_timer.ticks = lease_timer.ticks.saturating_sub(1);
        }
        let mut expired_workers = Vec::new();
        for (worker, lease_timer) in &mut self.registry_server.leases {
            lease_timer.ticks = lease_timer.ticks.saturating_sub(1);
            if lease_timer.ticks == 0 {
                lease_timer.ticks = zab.sync_limit.max(1);
                expired_workers.push(*worker);
            }
        }
        for worker in expired_workers {
            self.expire(now, worker, out);
        }
        self.release_unconfirmed_shards(now, out);
    }

    /// Proposes to revoke an expired lease, and retries until it is gone.
    fn expire(&mut self, now: LocalTime, worker: u8, out: &mut Outbox<Ha>) {
        let is_raft = !self.is_zab();
        let Some(lease_timer) = self.registry_server.leases.get_mut(&worker) else { return };
        let LeaseTimer { lease, heard_at, .. } = *lease_timer;
        if !std::mem::replace(&mut lease_timer.expired, true) {
            out.note(note::Note::Registry(Note::Expired { worker, lease, silent_us: now.since(heard_at) }));
            self.explain_expiry(worker, lease, now.since(heard_at), out);
        }
        if self.waits_for_successors(now, worker) {
            let pause_us = self.config.cluster().map_or(0, |cluster| cluster.workers.lease.keep_alive_us);
            if let Some(lease_timer) = self.registry_server.leases.get_mut(&worker) {
                (lease_timer.deferred, lease_timer.ticks) = (true, 1);
            }
            if is_raft {
                out.set_timer(timer(Timer::Lease(worker)), pause_us, pause_us);
            }
            return;
        }
        if is_raft {
            out.set_timer(timer(Timer::Lease(worker)), REVOKE_RETRY_US, REVOKE_RETRY_US);
        }
        // Leases whose revocation waited for this worker are revoked with it.
        let waiting =
            self.registry_server.leases.iter().filter(|(other, lease_timer)| **other != worker && lease_timer.deferred);
        let waiting = waiting.map(|(other, _)| *other).filter(|other| !self.waits_for_successors(now, *other));
        let is_alone = |worker: &u8| !self.state.registry.is_queued(*worker);
        let waiting = waiting.filter(is_alone).fold(0, |bits, other| bits | 1 << other);
        let command = if waiting != 0 && is_alone(&worker) {
            RegistryCommand::RevokeAll { workers: waiting | 1 << worker, upto: self.state.registry.revision() }
        } else if self.is_failsafe() {
            RegistryCommand::Lapse { worker, lease, heard: self.failsafe_shards(worker) }
        } else {
            RegistryCommand::Revoke { worker, lease }
        };
        self.propose(now, None, command, out);
        self.release_unconfirmed_shards(now, out);
    }
}

fn send_registry(client: MachineId, body: Message, out: &mut Outbox<Ha>) {
    out.stream(client, HaMessage::Registry(Box::new(body)));
}

fn timer(timer: Timer) -> message::Timer {
    message::Timer::Registry(timer)
}
