//! The lists of all systems and kinds of processes. `CONTRIBUTING.md` has the steps for adding one.
//!
//! [`Ha`] names their types for the simulator, and boots them.

use std::rc::Rc;

use ha_lab_sim::limits::Buffer;
use ha_lab_sim::{Input, LocalTime, MachineId, Micros, Outbox, Process, Rng, System};

use super::client::Client;
use super::config::{Config, Part, Router};
use super::fencing::{Fencer, Operator};
use super::ingress::Keepalived;
use super::inspect::Role;
use super::kubernetes::{self, Cluster, ControlPlane, Kubelet, ProbeTarget};
use super::limits::Limit;
use super::manager::{self, ClusterConfig, EnsembleConfig, Member, MemberDisk};
use super::master_standby::{self, DataNode};
use super::message::{Brief, Command, Entry, InSync, Message, OpKind, Timer};
use super::note::Note;
use super::paper_raft;
use super::parts::durable::{Durable, Write};
use super::parts::shutdown::Shutdown;
use super::parts::witness::Witness;
use super::patroni::Call;
use super::pool::{self, Balancer, PoolConfig, Worker};
use super::router::{Dns, Proxy};
use super::sentinel::Sentinel;
use super::service::{App, Cache, Hop};
use super::shape::{Decider, Shape};
use super::shards::{self, Gateway};
use super::storage::Storage;

/// The kind of system: what runs on the machines of [`Part::Data`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(clippy::large_enum_variant, reason = "a run has only one")]
pub enum SystemKind {
    /// A master and its standbys, or a master alone.
    MasterStandby,
    /// The members of a manager ensemble, which hold the client data themselves. Of [`Config::nodes`], only the service
    /// times apply.
    Ensemble(EnsembleConfig),
    /// Stateless workers behind a balancer. [`Config::nodes`] doesn't apply.
    Pool(PoolConfig),
    /// Workers that hold the data in shards, and a manager ensemble that says which worker owns which shard. With one
    /// shard it is a master with its standbys under the manager's lease.
    Cluster(ClusterConfig),
    /// No data system: a service's app servers answer by themselves.
    Stateless,
    /// The Raft of the paper, without clients. [`Config::nodes`] doesn't apply.
    PaperRaft(std::sync::Arc<paper_raft::PaperRaft>),
}

impl Config {
    /// Returns the system's general properties.
    pub fn shape(&self) -> Shape {
        match &self.system {
            SystemKind::MasterStandby if self.layout.data.len() < 2 => master_standby::shape(Decider::Nobody),
            SystemKind::MasterStandby => master_standby::shape(Decider::from(&self.nodes.decision)),
            SystemKind::Ensemble(_) => manager::ENSEMBLE,
            SystemKind::PaperRaft(_) => paper_raft::SHAPE,
            SystemKind::Pool(_) | SystemKind::Stateless => pool::SHAPE,
            SystemKind::Cluster(_) if self.router == Router::Balancer => shards::SHAPE,
            SystemKind::Cluster(_) => master_standby::shape(Decider::Manager),
        }
    }
}

/// The lab's family of processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ha;

/// One process, and whether this is its machine's first boot.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node {
    /// The kind of process and its state.
    pub kind: NodeKind,
    first: bool,
    crashes_at_start: bool,
    pub(super) shutdown: Shutdown,
    pub(super) keepalived: Option<Box<Keepalived>>,
}

/// The kinds of processes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum NodeKind {
    /// A master or standby.
    Data(Box<DataNode>),
    /// A member of a manager ensemble.
    Member(Box<Member>),
    /// Votes, holds no data.
    Witness(Witness),
    /// Forwards requests.
    Proxy(Proxy),
    /// Serves DNS.
    Dns(Dns),
    /// Powers off nodes.
    Fencer(Fencer),
    /// The on-call operator.
    Operator(Operator),
    /// Sends requests.
    Client(Client),
    /// Holds the data of all data nodes.
    Storage(Storage),
    /// A worker of a pool, or a service's dependency.
    Worker(Box<Worker>),
    /// Spreads requests over a pool or over app servers, or is a service's ingress.
    Balancer(Box<Balancer>),
    /// A worker of a cluster, which holds shards.
    Holder(Box<shards::Worker>),
    /// Routes a cluster's requests to the owners of their shards.
    Gateway(Box<Gateway>),
    /// Monitors a master and its replicas, and runs failovers.
    Sentinel(Box<Sentinel>),
    /// An app server, or a worker of a pool that has a dependency.
    App(Box<App>),
    /// A cache node.
    Cache(Box<Cache>),
    /// The kubelet of a Kubernetes node.
    Kubelet(Box<Kubelet>),
    /// The Kubernetes control plane.
    ControlPlane(Box<ControlPlane>),
    /// A server of the paper's Raft.
    PaperRaft(Box<paper_raft::Process>),
}

impl System for Ha {
    type Config = Rc<Config>;
    type Process = Node;
    type Message = Message;
    type Brief = Brief;
    type Timer = Timer;
    type Command = Command;
    type Durable = Durable;
    type Write = Write;
    type Note = Note;

    fn boot(config: &Rc<Config>, machine: MachineId, durable: &Durable, first: bool) -> Node {
        let shared = Rc::clone(config);
        let kind = match config.layout.part(machine) {
            Part::Data(index) => match config.system {
                SystemKind::MasterStandby => {
                    NodeKind::Data(Box::new(DataNode::new(shared, machine, index.into(), durable)))
                }
                SystemKind::Ensemble(_) => NodeKind::Member(Box::new(Member::new(shared, machine, durable))),
                SystemKind::Cluster(_) => {
                    NodeKind::Holder(Box::new(shards::Worker::new(shared, machine, index, durable)))
                }
                SystemKind::PaperRaft(ref options) => {
                    NodeKind::PaperRaft(Box::new(paper_raft::Process::new(options, machine, durable, first)))
                }
                SystemKind::Stateless => unreachable!("a stateless service has no data nodes"),
                SystemKind::Pool(ref pool) if pool.dependency.is_some() => {
                    NodeKind::App(Box::new(App::new(shared, machine, index, durable)))
                }
                SystemKind::Pool(ref pool) => {
                    NodeKind::Worker(Box::new(Worker::new(config, pool.worker, Hop::Backends, durable)))
                }
            },
            Part::Member(_) => NodeKind::Member(Box::new(Member::new(shared, machine, durable))),
            Part::Sentinel(_) => NodeKind::Sentinel(Box::new(Sentinel::new(shared, machine, durable))),
            Part::Witness => NodeKind::Witness(Witness::new(shared, durable)),
            Part::Proxy(_) => NodeKind::Proxy(Proxy::new(shared, machine)),
            Part::Dns => NodeKind::Dns(Dns::new(shared, durable)),
            Part::Fencer => NodeKind::Fencer(Fencer::new(shared, machine)),
            Part::Operator => NodeKind::Operator(Operator::new(shared, durable)),
            Part::Client(client_group) => NodeKind::Client(Client::new(shared, machine, client_group)),
            Part::Storage => NodeKind::Storage(Storage::new(shared, durable)),
            Part::Balancer(_) if config.cluster().is_some() => {
                NodeKind::Gateway(Box::new(Gateway::new(shared, machine)))
            }
            Part::Balancer(_) | Part::LoadBalancer(_) | Part::Ingress | Part::KubernetesService => {
                NodeKind::Balancer(Box::new(Balancer::new(shared, machine, first)))
            }
            Part::App(index) => NodeKind::App(Box::new(App::new(shared, machine, index, durable))),
            Part::Cache(index) => NodeKind::Cache(Box::new(Cache::new(shared, machine, index, durable))),
            Part::KubernetesNode(_) => NodeKind::Kubelet(Box::new(Kubelet::new(shared, machine))),
            Part::ControlPlane => NodeKind::ControlPlane(Box::new(ControlPlane::new(shared, durable))),
            Part::Dependency => {
                let options = config.dependency().copied().unwrap_or_default();
                NodeKind::Worker(Box::new(Worker::new(config, options.worker, Hop::Dependency, durable)))
            }
        };
        Node {
            kind,
            first,
            crashes_at_start: durable.crashes_at_start,
            shutdown: Shutdown::default(),
            keepalived: Keepalived::on(config, machine).map(Box::new),
        }
    }

    fn provision(config: &Rc<Config>, machine: MachineId) -> Durable {
        let member = config.ensemble().and_then(|options| {
            let index = config.members().iter().position(|member| *member == machine)?;
            Some(Box::new(MemberDisk::provision(config, options, index)))
        });
        let all_nodes = ((1_u16 << config.layout.data.len()) - 1) as u8;
        let votes = matches!(config.layout.part(machine), Part::Data(_) | Part::Witness);
        let cluster = config.kubernetes().map(|_| Cluster::initial(config));
        Durable {
            provisioned: true,
            pod: cluster.as_ref().and_then(|cluster| cluster.pod(machine)).and_then(|pod| Some((pod.spec, pod.node?))),
            cluster: cluster.filter(|_| config.layout.service.control_plane == Some(machine)).map(Rc::new),
            // The cluster was set up with its first data node as master of epoch 1.
            epoch: u32::from(!config.cold_start),
            voted_for: config.layout.data.first().copied().filter(|_| votes && !config.cold_start),
            in_sync: InSync { epoch: 1, version: 0, members: all_nodes },
            member,
            shards: config.cluster().map_or(Vec::new(), |cluster| shards::provision(config, cluster, machine)),
            ..Durable::default()
        }
    }

    fn wipe(durable: &Durable) -> Durable {
        // A new disk makes a new member, which must never reuse an epoch of the one that it replaces.
        let Durable { epoch, backup, bad_release, shards, cluster, .. } = durable.clone();
        let shards = shards.iter().map(Self::wipe).collect();
        Durable { epoch, backup, bad_release, shards, cluster, ..Durable::default() }
    }

    fn lose_page_cache(durable: &mut Durable) {
        if let Some(flushed) = durable.flushed {
            durable.log.truncate(flushed);
        }
        durable.shards.iter_mut().for_each(Self::lose_page_cache);
    }

    fn write(durable: &mut Durable, write: Write) {
        durable.apply(write);
    }

    fn reconfigure(process: &mut Node, config: &Rc<Config>, now: LocalTime) {
        process.reconfigure(config, now);
    }

    fn command_offline(durable: &mut Durable, command: &Command) {
        match command {
            // The release is rolled out to every disk, so a node that is down starts with it.
            Command::BadRelease => durable.bad_release = true,
            Command::Recover => (durable.bad_release, durable.crashes_at_start) = (false, false),
            // A member that is down learns of the alarm when it returns.
            Command::NoSpace(full) => durable.no_space = *full,
            _ => {}
        }
    }

    fn cost_us(process: &Node, input: &Input<Self>) -> Micros {
        let Input::Message { body, .. } = input else { return 0 };
        match (body, &process.kind) {
            (Message::Request { op, .. }, NodeKind::Data(node)) => cost_us(node.config(), op.kind),
            (Message::Request { op, .. }, NodeKind::Member(member)) => cost_us(member.config(), op.kind),
            (Message::Request { op, .. }, NodeKind::Holder(worker)) => cost_us(worker.config(), op.kind),
            (Message::Append { entries, .. }, NodeKind::Storage(storage)) => {
                // Probe writes are ordered with the others, so they can't be served in parallel; they cost no time
                // instead.
                if entries.iter().all(Entry::is_probe) { 0 } else { storage.cost_us() }
            }
            _ => 0,
        }
    }

    fn weighs(message: &Message) -> bool {
        !matches!(message, Message::Request { id, .. } if id.is_probe)
    }

    /// A health check opens a connection first. If nothing listens, it is refused and the check fails at once, as in
    /// HAProxy.
    fn refusal(message: &Message) -> Option<Message> {
        match *message {
            Message::Check { round, .. } | Message::Kubernetes(kubernetes::Message::Probe { round, .. }) => {
                Some(Message::CheckReply { round, master: false, epoch: 0, well: false })
            }
            Message::Patroni(Call::Request { round, .. }) => {
                Some(Message::Patroni(Call::Response { round, status: None }))
            }
            _ => None,
        }
    }

    fn acceptance(config: &Rc<Config>, from: MachineId, message: &Message, is_frozen: bool) -> Option<Message> {
        if let Message::Kubernetes(kubernetes::Message::Probe { round, target: ProbeTarget::Port }) = *message {
            return Some(Message::CheckReply { round, master: false, epoch: 0, well: true });
        }
        super::products::haproxy::acceptance(config, from, message, is_frozen)
    }

    fn host(durable: &Durable) -> Option<MachineId> {
        durable.pod.map(|(_, node)| node)
    }

    fn exit_notice() -> Option<Message> {
        Some(kubernetes::Message::Exited.into())
    }

    fn overflow(buffer: Buffer) -> Option<Note> {
        Some(Note::LimitReached(Limit::of_buffer(buffer)))
    }

    fn connect_timeout_us(config: &Rc<Config>, machine: MachineId) -> Option<Micros> {
        let timeout_us = config.load_balancers()?.connect_timeout_us;
        timeout_us.filter(|_| matches!(config.layout.part(machine), Part::Balancer(_) | Part::LoadBalancer(_)))
    }

    fn is_key_event(note: &Note) -> bool {
        note.is_key_event()
    }

    fn is_by_hand(config: &Rc<Config>) -> bool {
        config.paper_raft().is_some_and(|raft| raft.by_hand)
    }

    fn is_turn(note: &Note) -> bool {
        note.is_turn()
    }
}

fn cost_us(config: &Config, kind: OpKind) -> Micros {
    if kind == OpKind::Read { config.nodes.read_us } else { config.nodes.write_us }
}

impl Node {
    /// Returns the process's current role.
    pub fn role(&self) -> Role {
        match &self.kind {
            NodeKind::Data(node) => node.role(),
            NodeKind::Member(member) => member.role(),
            NodeKind::PaperRaft(process) => process.role(),
            NodeKind::Witness(_) => Role::Witness,
            NodeKind::Sentinel(_) => Role::Sentinel,
            NodeKind::Proxy(_) => Role::Proxy,
            NodeKind::Dns(_) => Role::Dns,
            NodeKind::Fencer(_) => Role::Fencer,
            NodeKind::Operator(_) => Role::Operator,
            NodeKind::Client(_) => Role::Client,
            NodeKind::Storage(_) => Role::Storage,
            NodeKind::Balancer(_) | NodeKind::Gateway(_) => Role::Balancer,
            NodeKind::Holder(worker) if worker.owns().next().is_some() => Role::Owner,
            NodeKind::Holder(_)
            | NodeKind::Worker(_)
            | NodeKind::App(_)
            | NodeKind::Cache(_)
            | NodeKind::Kubelet(_) => Role::Worker,
            NodeKind::ControlPlane(_) => Role::ControlPlane,
        }
    }

    /// Returns the process's current epoch, as far as it knows.
    pub fn epoch(&self) -> u32 {
        match &self.kind {
            NodeKind::Data(node) => node.as_master().map_or(node.voter().epoch, |master| master.epoch),
            NodeKind::Witness(witness) => witness.voter().epoch,
            NodeKind::Sentinel(sentinel) => sentinel.memory().epoch,
            NodeKind::Proxy(proxy) => proxy.newest_epoch(),
            NodeKind::Dns(dns) => dns.record().1,
            NodeKind::Storage(storage) => storage.reserved(),
            NodeKind::Member(member) => member.term(),
            NodeKind::PaperRaft(process) => process.term(),
            NodeKind::Holder(worker) => worker.registrar().map().revision(),
            NodeKind::Gateway(gateway) => gateway.registrar().map().revision(),
            _ => 0,
        }
    }
}

impl Process<Ha> for Node {
    fn step(&mut self, now: LocalTime, mut input: Input<Ha>, rng: &mut Rng, out: &mut Outbox<Ha>) {
        if let Input::Command(Command::FireTimer(timer)) = input {
            let Some(early) = self.early_timer(timer, out) else { return };
            input = early;
        }
        if matches!(input, Input::Command(Command::CrashLoop)) {
            out.persist(Write::CrashesAtStart);
            return out.exit();
        }
        if self.crashes_at_start {
            return out.exit();
        }
        let first = self.first;
        if self.keepalived.as_mut().is_some_and(|keepalived| keepalived.intercepts(now, &input, first, out))
            || self.shutdown.intercepts(&self.kind, &input, out)
        {
            return;
        }
        // The ingress checks only that a proxy runs.
        if let Input::Message { from, body: Message::Check { round, .. }, .. } = input
            && matches!(self.kind, NodeKind::Proxy(_) | NodeKind::Gateway(_))
        {
            return out.datagram(from, Message::CheckReply { round, master: false, epoch: 0, well: true });
        }
        let stops_itself = matches!(self.kind, NodeKind::Member(_) | NodeKind::Data(_) | NodeKind::Holder(_));
        if matches!(input, Input::Command(Command::Stop)) && !stops_itself {
            return out.exit();
        }
        match &mut self.kind {
            NodeKind::Data(node) if node.scripted().is_some() => node.step_scripted(now, input, first, rng, out),
            NodeKind::Data(node) => node.step(now, input, first, out),
            NodeKind::Member(member) => member.step(now, input, first, out),
            NodeKind::PaperRaft(process) => process.step(input, out),
            NodeKind::Witness(witness) => witness.step(now, input, first, out),
            NodeKind::Proxy(proxy) => proxy.step(now, input, first, out),
            NodeKind::Dns(dns) => dns.step(&input, out),
            NodeKind::Fencer(fencer) => fencer.step(now, &input, out),
            NodeKind::Operator(operator) => operator.step(&input, out),
            NodeKind::Client(client) => client.step(now, &input, first, out),
            NodeKind::Storage(storage) => storage.step(input, out),
            NodeKind::Worker(worker) => worker.step(now, &input, first, out),
            NodeKind::Balancer(balancer) => balancer.step(now, &input, out),
            NodeKind::Holder(worker) => worker.step(now, input, first, out),
            NodeKind::Gateway(gateway) => gateway.step(now, &input, first, out),
            NodeKind::Sentinel(sentinel) => sentinel.step(now, &input, first, rng, out),
            NodeKind::App(app) => app.step(now, &input, first, out),
            NodeKind::Cache(cache) => cache.step(now, &input, first, out),
            NodeKind::Kubelet(kubelet) => kubelet.step(now, &input, first, out),
            NodeKind::ControlPlane(control_plane) => control_plane.step(now, &input, first, out),
        }
        self.shutdown.exit_if_idle(&self.kind, out);
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn an_event_fits_in_64_bytes() {
        let bytes = size_of::<ha_lab_sim::Event<super::Ha>>();
        assert!(bytes <= 64, "{bytes}");
    }
}
