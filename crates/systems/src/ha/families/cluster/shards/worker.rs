//! A cluster's worker, which runs one data node for each shard that it holds and keeps a lease at the manager.
//!
//! 1. The registrar renews the lease and watches the registry.
//! 2. Each shard's registry record is passed to its data node, which becomes master, steps down, or follows
//!    ([`DataNode::apply_shard_record`]). For a newly assigned replica, the worker starts an empty node.
//! 3. A request goes to the node of its key's shard.
//! 4. A node's updates for the manager are retried until the registry shows them.
//!
//! The nodes share the machine's disk, clock and connections, and the worker's lease. `shutdown` implements the orderly
//! stop, `polling` Kubernetes' leader election, and `supervised` what changes when an agent runs the database as a
//! separate process.

mod polling;
mod shutdown;
mod supervised;
mod wait;

use std::rc::Rc;

use ha_lab_sim::{Input, Lane, LocalTime, MachineId, Micros, Outbox, Rng, Ticket};
use polling::Polling;
use shutdown::Shutdown;

use crate::ha::GrayFailure;
use crate::ha::config::Config;
use crate::ha::inspect::Role;
use crate::ha::manager::registry::{
    self, Registrar, RegistrarUpdate, Registry, RegistryCommand, Shard, ShardReport, ShardReports,
};
use crate::ha::manager::tree::Contender;
use crate::ha::manager::{ClusterConfig, LogRef};
use crate::ha::master_standby::{DataNode, ManagerUpdate};
use crate::ha::message::{Answer, Command, Message, NodeTimer, Pos, Timer};
use crate::ha::note::StepDown;
use crate::ha::parts::durable::{Durable, Write};
use crate::ha::parts::early_timer::EarlyTimer;
use crate::ha::parts::shutdown::Stop;
use crate::ha::patroni::Agent;
use crate::ha::products::kafka::broker::Broker;
use crate::ha::products::kafka::isr;
use crate::ha::program::Program;
use crate::ha::system::Ha;
use crate::ha::wait::{Query, Wait};

/// A worker of a sharded cluster.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Worker {
    config: Rc<Config>,
    me: MachineId,
    index: u8,
    registrar: Registrar,
    /// The worker's state in the coordinator election, if there is one.
    contender: Option<Box<Contender>>,
    /// The data nodes by shard, or `None` for a shard that the worker doesn't hold.
    nodes: Vec<Option<Box<DataNode>>>,
    /// The update last sent to the manager for each shard.
    sent_updates: Vec<Option<ManagerUpdate>>,
    /// The registry last passed to the nodes.
    known: Rc<Registry>,
    /// The disk contents at boot, for shards that the worker may hold later.
    disks: Vec<Durable>,
    polling: Polling,
    agent: Option<Box<Agent>>,
    /// The phase of an orderly stop, once it has begun.
    shutdown: Option<Shutdown>,
    broker: Broker,
}

/// Returns a worker's initial disk: for each shard, an empty data node's disk in the owner's first epoch.
pub fn provision(config: &Config, cluster: &ClusterConfig, machine: MachineId) -> Vec<Durable> {
    let Some(index) = config.layout.data_index(machine) else { return Vec::new() };
    let registry = Registry::provision(config);
    let disk_of = |number: u8| {
        let shard = registry.shards().get(usize::from(number)).copied().unwrap_or_default();
        let holds = shard.holders >> index & 1 == 1;
        let owner = shard.owner.filter(|_| holds).map(|owner| config.layout.data[usize::from(owner)]);
        let epoch = if holds { shard.token } else { 0 };
        Durable { provisioned: true, epoch, voted_for: owner, in_sync: shard.in_sync, ..Durable::default() }
    };
    (0..cluster.workers.shards).map(disk_of).collect()
}

/// Tags the effects of a data node with its shard.
pub(in crate::ha) struct ShardLane<'a> {
    pub shard: u8,
    pub config: &'a Config,
}

impl Lane<Ha> for ShardLane<'_> {
    fn number(&self) -> u8 {
        self.shard
    }

    fn message(&self, to: MachineId, body: Message) -> Message {
        // Clients and balancers talk to the worker as a whole, so only messages between replicas carry a shard.
        let between_holders = self.config.layout.data_index(to).is_some();
        if between_holders { Message::Shard(self.shard, Box::new(body)) } else { body }
    }

    fn timer(&self, timer: Timer) -> Timer {
        Timer::Shard(self.shard, NodeTimer::of(timer))
    }

    fn write(&self, write: Write) -> Write {
        Write::Shard(self.shard, Box::new(write))
    }
}

impl Worker {
    #[inline(never)]
    pub(in crate::ha) fn new(config: Rc<Config>, me: MachineId, index: u8, durable: &Durable) -> Self {
        let registrar = Registrar::new(Rc::clone(&config), me, Some(index));
        let shards = usize::from(config.shards());
        let disks: Vec<_> = (0..shards)
            .map(|shard| {
                let disk = durable.shards.get(shard).cloned().unwrap_or_default();
                Durable { bad_release: durable.bad_release, ..disk }
            })
            .collect();
        // Any data on the disk may be needed, so hold every shard until the registry is known.
        let node = |disk: &Durable| Some(Box::new(DataNode::new(Rc::clone(&config), me, index.into(), disk)));
        let nodes = disks.iter().map(node).collect();
        let known = Rc::clone(registrar.map());
        let election = config.cluster().and_then(|cluster| cluster.workers.election.recipe());
        let contender = election.map(|recipe| Box::new(Contender::new(recipe, index)));
        let (sent_updates, polling) = (vec![None; shards], Polling::new(shards));
        let agent = config.agent().map(|options| Box::new(Agent::new(options, index)));
        Self {
            config,
            me,
            index,
            registrar,
            contender,
            nodes,
            sent_updates,
            known,
            disks,
            polling,
            agent,
            shutdown: None,
            broker: Broker::default(),
        }
    }

    /// Returns the static configuration.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the data node of a shard, if the worker holds it.
    pub fn node(&self, shard: u8) -> Option<&DataNode> {
        self.nodes.get(usize::from(shard))?.as_deref()
    }

    /// Returns the shards whose local node believes that it is master.
    pub fn owns(&self) -> impl Iterator<Item = u8> {
        let is_master = |shard: &u8| self.node(*shard).is_some_and(|node| node.as_master().is_some());
        (0..self.config.shards()).filter(is_master)
    }

    pub(in crate::ha) fn nodes_mut(&mut self) -> impl Iterator<Item = &mut DataNode> {
        self.nodes.iter_mut().flatten().map(|node| &mut **node)
    }

    /// Returns the worker's manager client.
    pub fn registrar(&self) -> &Registrar {
        &self.registrar
    }

    /// Returns the worker's state in the coordinator election, if there is one.
    pub fn contender(&self) -> Option<&Contender> {
        self.contender.as_deref()
    }

    fn sync_logs(&mut self, now: LocalTime, is_stopping: bool, out: &mut Outbox<Ha>) {
        if self.config.sync_interval_writes().is_some() {
            for shard in 0..self.config.shards() {
                self.with_node(shard, out, |node, out| node.sync_log_if_due(now, is_stopping, out));
            }
        }
    }

    /// Whether the disk has lost a shard's data and not got it back yet. This applies even without a node for the
    /// shard, because a restarted worker is shown old revisions, in which it may no longer or not yet hold the shard.
    fn has_lost(&self, shard: u8) -> bool {
        let on_disk = || self.disks.get(usize::from(shard)).is_none_or(|disk| disk.provisioned);
        !self.node(shard).map_or_else(on_disk, |node| node.voter().remembers)
    }

    fn shard_reports(&self, now: LocalTime) -> ShardReports {
        // A replica that needs a full resync should be chosen last.
        let end = |node: &DataNode| if node.is_outdated() { Pos::default() } else { node.log_end() };
        let report_of = |node: &DataNode| ShardReport { end: end(node), hears: node.heard_epoch(now) };
        (0..self.config.shards()).map(|shard| self.node(shard).map_or_default(report_of)).collect()
    }

    /// Returns the shards (a bit set) of which this worker is master through failsafe leases.
    fn failsafe_shards(&self, now: LocalTime) -> u8 {
        let is_master = |shard: &u8| {
            self.node(*shard).is_some_and(|node| {
                node.continues_in_failsafe(now) || self.agent.is_some() && node.as_master().is_some()
            })
        };
        (0..self.config.shards()).filter(is_master).fold(0, |bits, shard| bits | 1 << shard)
    }

    fn lost(&self) -> u8 {
        (0..self.config.shards()).filter(|shard| self.has_lost(*shard)).fold(0, |bits, shard| bits | 1 << shard)
    }

    /// Passes an input to a shard's node.
    fn step_shard(&mut self, shard: u8, now: LocalTime, input: Input<Ha>, out: &mut Outbox<Ha>) {
        self.with_node(shard, out, |node, out| node.handle_input(now, input, false, out));
    }

    fn with_node(&mut self, shard: u8, out: &mut Outbox<Ha>, action: impl FnOnce(&mut DataNode, &mut Outbox<Ha>)) {
        let Some(Some(node)) = self.nodes.get_mut(usize::from(shard)) else { return };
        out.within(&ShardLane { shard, config: &self.config }, |out| action(node, out));
    }

    fn for_each_node(&mut self, now: LocalTime, input: impl Fn() -> Input<Ha>, out: &mut Outbox<Ha>) {
        for shard in 0..self.config.shards() {
            self.step_shard(shard, now, input(), out);
        }
    }

    fn failed(&mut self, now: LocalTime, ticket: Ticket, out: &mut Outbox<Ha>) {
        self.for_each_node(now, || Input::WriteFailed(ticket), out);
    }

    fn start(&mut self, now: LocalTime, first: bool, out: &mut Outbox<Ha>) {
        self.for_each_node(now, || Input::Start, out);
        self.poll(now, out);
        if first && !self.config.cold_start {
            let lease = self.registrar.lease_and_expiry();
            let registry = Rc::clone(self.registrar.map());
            for (number, shard) in (0..).zip(registry.shards()) {
                self.update_replica(number, shard.holders);
                self.with_node(number, out, |node, out| {
                    if let Some((_, until)) = lease {
                        node.renewed(now, until, out);
                    }
                    node.warm_start(now, shard, out);
                });
            }
        }
    }

    /// Starts a node for a newly assigned replica, or drops the node of one that was removed.
    fn update_replica(&mut self, number: u8, holders: u8) {
        let (position, holds) = (usize::from(number), holders >> self.index & 1 == 1);
        let node = &mut self.nodes[position];
        if !holds {
            // A later replica starts from scratch, but a lost disk counts as lost until it has received data again.
            let provisioned = node.take().map_or(self.disks[position].provisioned, |node| node.voter().remembers);
            self.disks[position] = Durable { provisioned, ..Durable::default() };
        } else if node.is_none() {
            let disk = &self.disks[position];
            *node = Some(Box::new(DataNode::new(Rc::clone(&self.config), self.me, self.index.into(), disk)));
        }
    }

    /// Passes lease and registry changes on to the nodes.
    fn apply_registrar_update(&mut self, now: LocalTime, changes: RegistrarUpdate, out: &mut Outbox<Ha>) {
        if changes.lost {
            let why = if changes.gave_up { StepDown::RenewalFailed } else { StepDown::LeaseLost };
            for shard in 0..self.config.shards() {
                self.with_node(shard, out, |node, out| node.lease_lost(now, why, out));
            }
        }
        // Ignore a registry older than the lease: a restarted worker is shown old revisions, and members can lag. It
        // could name this worker as owner under a lost lease's token, or delete a replica that has since been
        // reassigned to it.
        let is_current = |(lease, _): &(u32, LocalTime)| *lease <= self.registrar.map().revision();
        let lease = self.registrar.lease_and_expiry().filter(is_current);
        // The shards of an older lease aren't this process's.
        let waits = lease.is_some_and(|(lease, _)| !self.registrar.map().is_oldest_lease(self.index, lease));
        let is_usable = lease.is_some() && !waits;
        let until = lease.filter(|_| is_usable && (changes.renewed || changes.map)).map(|(_, until)| until);
        if let Some(until) = until {
            for shard in 0..self.config.shards() {
                self.with_node(shard, out, |node, out| node.renewed(now, until, out));
            }
        }
        if changes.map || until.is_some() {
            let registry = Rc::clone(self.registrar.map());
            let known = std::mem::replace(&mut self.known, Rc::clone(&registry));
            for (number, shard) in (0..).zip(registry.shards()) {
                let handed_over = was_handed_over(&known, &registry, number);
                let emptied = were_emptied(&known, &registry, number);
                if lease.is_some() || self.node(number).is_some_and(|node| node.log_end().index == 0) {
                    self.drop_if_unassigned(now, number, shard.holders, out);
                }
                let mut shard = self.visible_record(now, number, *shard, handed_over);
                let is_idle = self.node(number).is_some_and(|node| node.epoch_as_master().is_none());
                if !is_usable && is_idle && (self.config.queues_leases() || self.registrar.is_stranger()) {
                    shard.owner = shard.owner.filter(|owner| *owner != self.index);
                }
                self.with_node(number, out, |node, out| {
                    node.apply_shard_record(now, &shard, (handed_over, emptied), out);
                    isr::update_fenced(node, &registry);
                });
            }
        }
    }

    /// Returns the shard's record as this worker sees it.
    fn visible_record(&mut self, now: LocalTime, number: u8, shard: Shard, handed_over: bool) -> Shard {
        match (&self.agent, self.node(number)) {
            (Some(agent), Some(node)) => agent.visible_record(shard, node, now),
            _ => self.polled_record(now, number, shard, handed_over),
        }
    }

    /// Discards a replica that is no longer assigned to this worker. A master steps down first.
    fn drop_if_unassigned(&mut self, now: LocalTime, number: u8, holders: u8, out: &mut Outbox<Ha>) {
        let holds = holders >> self.index & 1 == 1;
        if !holds && self.node(number).is_some() {
            self.with_node(number, out, |node, out| node.discard(now, out));
        }
        self.update_replica(number, holders);
    }

    /// Sends the nodes' updates to the manager: once, and again with every renewal until the registry shows them.
    fn send_updates(&mut self, resend: bool, out: &mut Outbox<Ha>) {
        for shard in 0..self.config.shards() {
            let position = usize::from(shard);
            let update = self.nodes[position].as_ref().and_then(|node| node.pending_update());
            // A successor that has registered again can't serve yet, so the shard stays here.
            let update = update.map(|update| match update {
                ManagerUpdate::HandOver(token, to) if self.known.is_queued(to) => {
                    ManagerUpdate::HandOver(token, self.index)
                }
                update => update,
            });
            let before = std::mem::replace(&mut self.sent_updates[position], update);
            match update {
                Some(update) if resend || before != Some(update) => {
                    self.registrar.ask(self.command_for(shard, update), out);
                }
                _ => {}
            }
        }
    }

    fn command_for(&self, shard: u8, update: ManagerUpdate) -> RegistryCommand {
        match update {
            ManagerUpdate::Record(set) => {
                RegistryCommand::Record { shard, token: set.epoch, set, seen: self.known.revision() }
            }
            ManagerUpdate::HandOver(token, to) => RegistryCommand::HandOver { shard, token, to },
        }
    }

    fn command(&mut self, now: LocalTime, command: Command, out: &mut Outbox<Ha>) {
        match command {
            Command::Drain(_) => self.registrar.ask(RegistryCommand::Drain { worker: self.index, on: true }, out),
            Command::Ready(_) => self.registrar.ask(RegistryCommand::Drain { worker: self.index, on: false }, out),
            Command::Join => self.registrar.join(out),
            // The registrar has handled it.
            Command::FireTimer(_) => {}
            Command::Stop if self.config.cluster().is_some_and(|cluster| cluster.workers.abrupt_stop) => {
                self.sync_logs(now, true, out);
                out.exit();
            }
            Command::Stop => self.begin_stop(out),
            Command::Leave => {
                let has_lease = self.registrar.lease_and_expiry().is_some();
                self.registrar.leave(out);
                for shard in (0..self.config.shards()).filter(|_| !has_lease) {
                    self.with_node(shard, out, |node, out| node.resign(now, out));
                }
            }
            command => self.for_each_node(now, || Input::Command(command), out),
        }
    }
}

impl Program for Worker {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        self.registrar.has_lost(self.lost());
        self.registrar.reigns(self.failsafe_shards(now));
        let is_keep_alive = matches!(input, Input::Timer(Timer::Registry(registry::Timer::KeepAlive)));
        if is_keep_alive {
            self.registrar.has_logs(self.shard_reports(now));
        }
        let has_client = self.agent.as_ref().is_none_or(|agent| agent.is_running());
        let changes =
            if has_client { self.registrar.step(now, &input, first, out) } else { RegistrarUpdate::default() };
        if let Some(contender) = &mut self.contender {
            contender.step(&input, changes, &mut self.registrar, out);
        }
        if self.finish_stop(now, &input, out) {
            return;
        }
        if self.broker.exits(&self.config, &self.registrar, &input, out) {
            return out.exit();
        }
        let stop_timed_out = matches!(input, Input::Timer(Timer::Shutdown));
        match input {
            _ if self.with_agent(now, out, |agent| agent.handles(&input, first)) == Some(true) => {}
            Input::Start => self.start(now, first, out),
            Input::Message { from, wire, body } => match body {
                // Don't follow a master until the manager knows that the disk is lost, or the owner might count this
                // replica.
                Message::Shard(shard, _) if self.has_lost(shard) && self.registrar.lease_and_expiry().is_none() => {}
                Message::Shard(..) if self.broker.lacks_metadata(&self.registrar) => {}
                Message::Shard(shard, body) => {
                    self.step_shard(shard, now, Input::Message { from, wire, body: *body }, out);
                }
                Message::Request { id, attempt, op, .. } => {
                    let shard = self.config.shard_of(op.key);
                    if self.node(shard).is_some() && !self.broker.is_starting() {
                        self.step_shard(shard, now, Input::Message { from, wire, body }, out);
                    } else {
                        let answer = Answer::NotMaster(None);
                        out.stream(from, Message::Response { id, attempt, answer, epoch: 0 });
                    }
                }
                Message::Check { round, .. } if self.is_terminating_pod() => {
                    out.datagram(from, Message::CheckReply { round, master: false, epoch: 0, well: false });
                }
                // When the master holds a manager's lease, proxies and clients query the node directly.
                Message::Check { .. } | Message::WhoHas => {
                    self.step_shard(0, now, Input::Message { from, wire, body }, out);
                }
                _ => {}
            },
            Input::Timer(Timer::Registry(registry::Timer::Look)) => self.poll(now, out),
            Input::Timer(Timer::Shard(shard, timer)) => self.step_shard(shard, now, Input::Timer(timer.plain()), out),
            Input::Synced(ticket) => self.for_each_node(now, || Input::Synced(ticket), out),
            // The nodes share the disk, so a failed write affects all of them.
            Input::WriteFailed(ticket) => self.failed(now, ticket, out),
            Input::Closed { peer, reason } => self.for_each_node(now, || Input::Closed { peer, reason }, out),
            Input::Command(command) => self.command(now, command, out),
            Input::Timer(_) | Input::Opened { .. } => {}
        }
        let changes = self.with_agent(now, out, |agent| agent.on_update(changes, is_keep_alive)).unwrap_or(changes);
        self.apply_registrar_update(now, changes, out);
        if is_keep_alive {
            for shard in 0..self.config.shards() {
                self.with_node(shard, out, |node, out| node.check_standbys(now, out));
            }
        }

        self.send_updates(changes.renewed, out);
        self.sync_logs(now, self.shutdown.is_some(), out);
        self.continue_stop(now, stop_timed_out, out);
    }

    fn reconfigure(&mut self, config: Rc<Config>, now: LocalTime) {
        self.nodes_mut().for_each(|node| node.reconfigure(Rc::clone(&config), now));
        self.registrar.reconfigure(Rc::clone(&config));
        self.config = config;
    }

    fn cost_us(&self, message: &Message) -> Micros {
        self.config.nodes.service_time_us(message)
    }

    fn stop(&self) -> Stop {
        Stop::ByItself { has_begun: self.is_stopping() }
    }

    fn role(&self) -> Role {
        if self.owns().next().is_some() { Role::Owner } else { Role::Worker }
    }

    fn epoch(&self) -> u32 {
        self.registrar.map().revision()
    }

    fn masters(&self) -> Option<u32> {
        self.node(0)?.masters()
    }

    fn client_log(&self) -> Option<LogRef<'_>> {
        self.node(0)?.client_log()
    }

    fn trouble(&self) -> GrayFailure {
        self.nodes.iter().flatten().map(|node| node.trouble()).max().unwrap_or_default()
    }

    fn early_timer(&self) -> EarlyTimer {
        let has_lease = self.config.checks_claims() && self.registrar.lease_and_expiry().is_some();
        EarlyTimer::Deadline(has_lease.then_some(Timer::Registry(registry::Timer::OwnLease)))
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        self.wait_for_goal(query)
    }
}

/// Whether the new owner got the shard from a previous owner whose lease is still valid.
fn was_handed_over(before: &Registry, after: &Registry, shard: u8) -> bool {
    let record_of = |registry: &Registry| registry.shards().get(usize::from(shard)).copied().unwrap_or_default();
    let lease = |registry: &Registry, worker: u8| registry.worker(worker).map(|worker| worker.lease);
    let (old, new) = (record_of(before), record_of(after));
    let keeps_lease = |owner: u8| lease(before, owner).is_some_and(|old| lease(after, owner) == Some(old));
    let was_transferred = |owner: u8| new.owner != Some(owner) && keeps_lease(owner);
    new.token > old.token && old.owner.is_some_and(was_transferred)
}

/// Bit *i*: worker *i* lost its replica of a shard between the two revisions.
fn were_emptied(before: &Registry, after: &Registry, shard: u8) -> u8 {
    let emptied = |worker: &u8| after.lost_replica(shard, *worker) > before.lost_replica(shard, *worker);
    (0..u8::BITS as u8).filter(emptied).fold(0, |bits, worker| bits | 1 << worker)
}
