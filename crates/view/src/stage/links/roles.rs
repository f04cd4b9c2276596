//! What passes between two machines, given their present roles. It doesn't depend on the messages in flight.

use std::mem::discriminant;

use ha_lab_engine::explain::can_communicate;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, LinkTraffic};
use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::config::ReplicationMode;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Ha, Node, Part};
use ha_lab_text::stage::links::texts;
use ha_lab_text::{Lang, MemberActivity, NodeActivity};

use crate::data::replicas::replication;
use crate::families::member_activity;
use crate::stage::card::checks::{backend, holds_vip};
use crate::stage::card::node::current_routes;

/// What a link carries. Of several on one link, the first in this order names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Payload {
    ReadsAndWrites,
    Writes,
    Reads,
    Requests,
    KeepAlives,
    Monitoring,
    Watch,
    CacheLookups,
    NameLookups,
    Heartbeats,
    Synchronous,
    SemiSynchronous,
    Asynchronous,
    Log,
}

impl Payload {
    pub fn label(self, lang: Lang) -> &'static str {
        let t = texts(lang);
        match self {
            Self::ReadsAndWrites => t.reads_and_writes,
            Self::Writes => t.writes,
            Self::Reads => t.reads,
            Self::Requests => t.requests,
            Self::KeepAlives => t.keep_alives,
            Self::Monitoring => t.monitoring,
            Self::Watch => t.watch,
            Self::CacheLookups => t.cache_lookups,
            Self::NameLookups => t.name_lookups,
            Self::Heartbeats => t.heartbeats,
            Self::Synchronous => t.synchronous,
            Self::SemiSynchronous => t.semi_synchronous,
            Self::Asynchronous => t.asynchronous,
            Self::Log => t.log,
        }
    }

    /// Whether an author's word covers it.
    pub fn is(self, traffic: LinkTraffic) -> bool {
        match traffic {
            LinkTraffic::Requests => self <= Self::Requests,
            LinkTraffic::Writes => self <= Self::Writes,
            LinkTraffic::Reads => self == Self::Reads,
            LinkTraffic::Replication => self >= Self::Synchronous,
            LinkTraffic::SyncReplication => matches!(self, Self::Synchronous | Self::SemiSynchronous),
            LinkTraffic::AsyncReplication => self == Self::Asynchronous,
            LinkTraffic::KeepAlives => self == Self::KeepAlives,
            LinkTraffic::Heartbeats => self == Self::Heartbeats,
            LinkTraffic::Monitoring => self == Self::Monitoring,
            LinkTraffic::Watch => self == Self::Watch,
            LinkTraffic::Lookups => matches!(self, Self::CacheLookups | Self::NameLookups),
        }
    }
}

/// What one machine sends to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Flow {
    pub payload: Payload,
    pub from: MachineId,
    pub to: MachineId,
}

/// The roles of a run's machines at the playhead.
pub(super) struct Roles<'a> {
    player: &'a Player,
    world: &'a World<Ha>,
    routes: Vec<(MachineId, Option<MachineId>)>,
    /// What the clients send to a master.
    requests: Payload,
}

impl<'a> Roles<'a> {
    pub fn of(player: &'a Player) -> Self {
        let (world, scenario) = (player.world(), player.scenario());
        let buttons = scenario.view.buttons.iter().flat_map(|button| &button.actions);
        let mut actions = scenario.faults.scheduled.iter().map(|entry| &entry.action).chain(buttons);
        let clients = &world.config().clients;
        let requests = match clients.read_permille {
            _ if !world.config().shape().stores_data => Payload::Requests,
            _ if clients.mean_gap_us.is_none() || actions.any(Action::is_operation) => Payload::ReadsAndWrites,
            0 => Payload::Writes,
            1_000 => Payload::Reads,
            _ => Payload::ReadsAndWrites,
        };
        Self { player, world, routes: current_routes(world), requests }
    }

    fn part(&self, machine: MachineId) -> Part {
        self.world.config().layout.part(machine)
    }

    fn process(&self, machine: MachineId) -> Option<&Node> {
        self.world.machine(machine).process()
    }

    fn runs(&self, machine: MachineId) -> bool {
        self.world.machine(machine).status() == Status::Up
    }

    /// Whether a machine runs, and is a master or a leader in its own view.
    fn leads(&self, machine: MachineId) -> bool {
        let is_master = |node: &Node| {
            node.masters().or(node.leads()).is_some() || node.data_nodes().any(|shard| shard.as_master().is_some())
        };
        self.runs(machine) && self.process(machine).is_some_and(is_master)
    }

    /// Returns what `from` sends to `to`, or would if `to` were running.
    pub(crate) fn flow(&self, from: MachineId, to: MachineId) -> Option<Flow> {
        let config = self.world.config();
        let payload = match (self.part(from), self.part(to)) {
            (Part::Data(_), Part::Data(_)) if config.shape().has_conflicts() => Payload::Writes,
            (Part::Data(_), Part::Data(_)) => self.replication(from, to)?,
            (Part::Data(_), Part::Member(_)) => Payload::KeepAlives,
            (Part::Data(_), Part::Witness) if self.leads(from) => Payload::Heartbeats,
            (Part::Data(_), Part::Storage) if self.leads(from) => Payload::Writes,
            (Part::Sentinel(_), Part::Data(_)) => Payload::Monitoring,
            (Part::Balancer(_), Part::Member(_)) => Payload::Watch,
            (Part::App(_), Part::Cache(_)) => Payload::CacheLookups,
            (Part::Client(_) | Part::App(_), Part::Dns) => Payload::NameLookups,
            (Part::App(_), Part::Dependency) => Payload::Requests,
            (own, other) if holds_vip(self.world, from) == Some(true) && discriminant(&own) == discriminant(&other) => {
                Payload::Heartbeats
            }
            _ if [from, to].iter().any(|end| holds_vip(self.world, *end) == Some(false)) => return None,
            (caller, Part::Data(_)) if is_caller(caller) => self.calls(from, to)?,
            (Part::Client(_) | Part::App(_), Part::Proxy(_) | Part::Balancer(_)) => {
                self.next_hop(from).is_none_or(|hop| hop == to).then_some(self.requests)?
            }
            (caller, server) if config.has_tiers() && is_caller(caller) => {
                let is_behind = config.layout.tier(caller) < config.layout.tier(server);
                (is_behind && self.is_in_rotation(from, to)).then_some(Payload::Requests)?
            }
            _ => return None,
        };
        Some(Flow { payload, from, to })
    }

    fn replication(&self, master: MachineId, standby: MachineId) -> Option<Payload> {
        let (config, node) = (self.world.config(), self.process(master).filter(|_| self.leads(master))?);
        let mode = if config.shards() > 1 {
            let (owner, other) = (node.holder()?, self.process(standby)?.holder()?);
            let is_copied =
                |shard| owner.node(shard).is_some_and(|own| own.as_master().is_some()) && other.node(shard).is_some();
            (0..config.shards()).any(is_copied).then_some(config.nodes.replication.mode)?
        } else if self.leads(standby) {
            return None;
        } else if node.member().is_some() {
            // Its card calls a leader a candidate until it has taken over.
            let is_taking_over =
                matches!(member_activity(self.player, master), NodeActivity::Member(MemberActivity::Takes { .. }));
            return (!is_taking_over).then_some(Payload::Log);
        } else {
            replication(self.world, master, standby)?
        };
        Some(match mode {
            ReplicationMode::Async => Payload::Asynchronous,
            ReplicationMode::SemiSync { .. } => Payload::SemiSynchronous,
            _ => Payload::Synchronous,
        })
    }

    fn next_hop(&self, caller: MachineId) -> Option<MachineId> {
        self.process(caller).filter(|node| node.client().is_some() || node.app().is_some())?.write_target(0)
    }

    /// Returns the data nodes to which a caller sends its writes.
    fn targets(&self, caller: MachineId) -> Vec<MachineId> {
        let (layout, mut targets) = (&self.world.config().layout, Vec::new());
        // A link past a hidden router stands for the route through it.
        let hop = self.next_hop(caller).unwrap_or(caller);
        targets.extend(layout.data.contains(&hop).then_some(hop));
        targets.extend(self.routes.iter().filter(|(from, _)| [caller, hop].contains(from)).filter_map(|(_, to)| *to));
        targets
    }

    /// Whether a caller tries one node after another, because it finds no master. Its route then changes with every request.
    fn is_searching(&self, caller: MachineId) -> bool {
        let config = self.world.config();
        let is_direct = matches!(config.router, ha_lab_systems::ha::config::Router::Discovery);
        let targets = self.targets(caller);
        targets.is_empty() || is_direct && config.layout.data.len() > 1 && !targets.iter().any(|node| self.leads(*node))
    }

    fn calls(&self, caller: MachineId, node: MachineId) -> Option<Payload> {
        let config = self.world.config();
        if config.shape().has_conflicts() {
            return (self.targets(caller).contains(&node) || config.layout.proxies.contains(&caller))
                .then_some(self.requests);
        }
        if !config.shape().has_roles() {
            return self.is_in_rotation(caller, node).then_some(Payload::Requests);
        }
        let spreads_reads = config.clients.reads_anywhere
            && (config.nodes.standby.serves_reads || config.shape().decider == Decider::Members);
        if !self.is_searching(caller) && self.targets(caller).contains(&node) {
            Some(self.requests)
        } else {
            (spreads_reads && self.requests != Payload::Writes).then_some(Payload::Reads)
        }
    }

    fn is_in_rotation(&self, caller: MachineId, server: MachineId) -> bool {
        backend(self.world, caller, server).is_none_or(|(balancer, backend)| balancer.sends_to(backend))
    }

    /// Whether a link between two machines is drawn even if it carries nothing, because it may at any moment.
    pub(crate) fn is_on_standby(&self, a: MachineId, b: MachineId) -> bool {
        let (config, layout) = (self.world.config(), &self.world.config().layout);
        let lacks_master = |machine: MachineId, peers: &[MachineId]| {
            self.runs(machine)
                && !peers.iter().any(|peer| self.leads(*peer) && can_communicate(self.world, machine, *peer))
        };
        let has_none = |peers| lacks_master(a, peers) || lacks_master(b, peers);
        let votes = matches!(config.shape().decider, Decider::Standby | Decider::Majority | Decider::Members);
        match (self.part(a), self.part(b)) {
            _ if config.is_scripted() => true,
            // The link to a failed master stays until another node has taken over.
            (Part::Data(_), Part::Data(_)) if config.shards() == 1 => {
                has_none(&layout.data) && (votes || !self.runs(a) || !self.runs(b)) || self.leads(a) && self.leads(b)
            }
            (Part::Data(_), Part::Data(_)) | (Part::Sentinel(_), Part::Sentinel(_)) => false,
            (Part::Member(_), Part::Member(_)) => has_none(&layout.members),
            (Part::Data(_), Part::Witness | Part::Storage) | (Part::Witness | Part::Storage, Part::Data(_)) => {
                has_none(&layout.data)
            }
            (caller, Part::Data(_)) if is_caller(caller) && config.shape().has_roles() => {
                self.runs(a) && self.is_searching(a)
            }
            (Part::Data(_), caller) if is_caller(caller) => self.is_on_standby(b, a),
            _ => true,
        }
    }
}

fn is_caller(part: Part) -> bool {
    use Part::{App, Balancer, Client, Ingress, KubernetesService, LoadBalancer, Proxy};
    matches!(part, Client(_) | Ingress | LoadBalancer(_) | KubernetesService | App(_) | Proxy(_) | Balancer(_))
}
