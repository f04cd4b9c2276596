//! The static configuration of every process: the machines' roles, and all options.
//!
//! A single node runs the same code as a master without standbys.

mod apply;
mod clients;
mod nodes;
mod route;

pub use apply::Apply;
pub use clients::ClientConfig;
use ha_lab_sim::MachineId;
pub use nodes::{
    Backup, Decision, Detection, Durability, Fallback, Fencing, Lease, MasterStandby, MasterStandby as NodeConfig,
    Monitor, Replication, ReplicationMode, SilenceLimit, Standby, Stonith,
};
pub use route::{Dns, Proxy};

pub use super::families::SystemKind;
use super::ingress::Ingress;
use super::limits;
use super::manager::{Agent, ClusterConfig, EnsembleConfig, Protocol, raft};
use super::product::ProductKind;
use super::products::redis;
pub use super::sentinel::{MinReplicas, Sentinels};
use super::service::{Placement, ServiceConfig, ServiceLayout};
use super::shape::Decider;
use super::vocabulary::part::MACHINE_KINDS;
pub use super::vocabulary::part::Part;

/// The complete configuration of a system.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    /// The seed of the clients' random number generators.
    pub seed: u64,
    /// The role of each machine.
    pub layout: Layout,
    /// The kind of system.
    pub system: SystemKind,
    /// The options of the data nodes.
    pub nodes: NodeConfig,
    /// How clients find the master.
    pub router: Router,
    /// The options of the clients.
    pub clients: ClientConfig,
    /// Whether the system starts without a master and has to elect one.
    pub cold_start: bool,
    /// The tiers between the clients and the data system.
    pub service: Option<ServiceConfig>,
    /// How clients reach the first tier.
    pub ingress: Option<Ingress>,
    /// Where the machines are, if zones have latencies between them.
    pub placement: Option<Placement>,
    /// The longest time that a vote takes without a fault: the round trip between two voters, and the voter's disk write.
    pub vote_round_trip_us: ha_lab_sim::Micros,
    /// The longest usual latency between two nodes.
    pub node_latency_us: ha_lab_sim::Micros,
    /// The product whose own rules apply.
    pub product: Option<ProductKind>,
}

impl Config {
    /// Whether reads go to any node, and not only to the master.
    pub(super) fn spreads_reads(&self) -> bool {
        self.clients.reads_anywhere && self.nodes.standby.serves_reads
    }

    /// Returns the options of the manager ensemble, if there is one.
    pub fn ensemble(&self) -> Option<&EnsembleConfig> {
        match &self.system {
            SystemKind::Ensemble(ensemble) => Some(ensemble),
            SystemKind::Cluster(cluster) => Some(&cluster.manager),
            _ => None,
        }
    }

    /// Whether the members have the timers of hashicorp/raft.
    pub fn runs_hashicorp_raft(&self) -> bool {
        let protocol = self.ensemble().map(|ensemble| &ensemble.protocol);
        matches!(protocol, Some(Protocol::Raft(raft::Config { timing: raft::Timing::Hashicorp { .. }, .. })))
    }

    /// Returns the members of the manager ensemble.
    pub fn members(&self) -> &[MachineId] {
        match &self.system {
            SystemKind::Ensemble(_) => &self.layout.data,
            _ => &self.layout.members,
        }
    }

    /// Returns the cluster that the ensemble manages, unless the ensemble holds the data itself.
    pub fn cluster(&self) -> Option<&ClusterConfig> {
        match &self.system {
            SystemKind::Cluster(cluster) => Some(cluster),
            _ => None,
        }
    }

    /// Whether data node `index` may be promoted automatically.
    pub fn is_candidate(&self, index: usize) -> bool {
        let initial = self.layout.initial_nodes();
        let is_added_voter =
            (initial..self.layout.data.len()).contains(&index) && self.layout.learners >> index & 1 == 0;
        (index + usize::from(self.nodes.never_promoted) < initial || is_added_voter) && !self.nodes.excludes(index)
    }

    /// Whether the replicas' leases keep a master serving without the manager. Patroni has its own failsafe mode.
    pub(in crate::ha) fn has_failsafe_leases(&self) -> bool {
        self.agent().is_none() && self.cluster().is_some_and(|cluster| cluster.workers.lease.failsafe)
    }

    /// Whether the data nodes run this product.
    pub fn runs(&self, product: ProductKind) -> bool {
        self.product == Some(product)
    }

    /// Returns how many standbys a master needs in order to accept writes, if it needs any.
    pub fn min_replicas(&self) -> Option<MinReplicas> {
        let from_sentinels = match &self.nodes.decision {
            Decision::Sentinels(sentinels) => sentinels.min_replicas,
            _ => None,
        };
        let mut min = from_sentinels.or(self.nodes.min_replicas)?;
        min.max_lag_us = min.max_lag_us.min(redis::repl_timeout_us(self).unwrap_or(u64::MAX));
        Some(min)
    }

    /// Returns the options of the agent beside each database, if there is one.
    pub fn agent(&self) -> Option<Agent> {
        self.nodes.agent()
    }

    /// Returns the rules of the external monitor, if they apply.
    pub fn monitor(&self) -> Option<Monitor> {
        self.nodes.monitor.filter(|_| matches!(self.nodes.decision, Decision::Alone { .. } | Decision::Majority))
    }

    /// Whether the system has standbys that apply a replicated log as a separate step, so that they can lag in applying it.
    pub fn has_appliers(&self) -> bool {
        let shape = self.shape();
        let has_log =
            !matches!(shape.decider, Decider::Nobody | Decider::Sentinels | Decider::Members | Decider::Script);
        has_log && !shape.has_balancers && self.layout.storage.is_none()
    }

    /// Returns how long a full resync takes.
    pub fn resync_us(&self) -> ha_lab_sim::Micros {
        self.nodes.copy_us + redis::full_sync::options(self).transfer_us
    }

    /// Returns the number of shards.
    pub fn shards(&self) -> u8 {
        self.cluster().map_or(1, |cluster| cluster.workers.shards)
    }

    /// Returns the shard to which a key belongs.
    pub fn shard_of(&self, key: u8) -> u8 {
        key % self.shards()
    }

    /// Returns the first probe key. The last keys, one per shard, are reserved for probes.
    pub(crate) fn first_probe_key(&self) -> u8 {
        limits::KEYS as u8 - self.shards()
    }

    /// Returns the key under which the data system stores an item.
    pub(in crate::ha) fn key_of_item(&self, item: u16) -> u8 {
        (item % u16::from(self.first_probe_key())) as u8
    }
}

/// The role of each machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Layout {
    /// Master and standbys; the first is the preferred master.
    pub data: Vec<MachineId>,
    /// A voter without data.
    pub witness: Option<MachineId>,
    /// Proxies, if clients go through them.
    pub proxies: Vec<MachineId>,
    /// The DNS server, if clients use one.
    pub dns: Option<MachineId>,
    /// The fencing device, which can power off a node.
    pub fencer: Option<MachineId>,
    /// The on-call operator.
    pub operator: Option<MachineId>,
    /// The client groups.
    pub clients: Vec<MachineId>,
    /// The storage that all data nodes share. Without one, each node has its own disk and the log is replicated.
    pub storage: Option<MachineId>,
    /// The load balancers of a pool, or those that route a cluster's requests to shard owners.
    pub balancers: Vec<MachineId>,
    /// The members of the manager ensemble, if they hold no client data themselves.
    pub members: Vec<MachineId>,
    /// The Sentinels, if they choose the master.
    pub sentinels: Vec<MachineId>,
    /// For each data node that was added while the system ran: the newest epoch at that time. These nodes are the last of `data`.
    pub added_after_epoch: Vec<u32>,
    /// Bit *i*: data node *i* was added and is still catching up, so it doesn't vote.
    pub learners: u8,
    /// The machines in front of the data system.
    pub service: ServiceLayout,
    /// Whether the data nodes are a pool whose servers hold the virtual IP themselves, without load balancers.
    pub is_direct_pool: bool,
    /// Whether an ingress can lead straight to the data nodes, because any of them takes every request.
    pub is_data_an_entry: bool,
}

impl Layout {
    /// Lays out the machines in a fixed order: data nodes, witness, proxies, DNS server, fencing device, operator,
    /// client groups.
    #[expect(clippy::fn_params_excessive_bools, reason = "one flag per optional machine")]
    pub fn new(
        data: usize,
        witness: bool,
        proxies: usize,
        dns: bool,
        fencer: bool,
        operator: bool,
        client_groups: usize,
    ) -> Self {
        let mut next = 0;
        let mut take = |count: usize| -> Vec<MachineId> {
            let ids = (next..next + count).map(MachineId::from_index).collect();
            next += count;
            ids
        };
        Self {
            data: take(data),
            witness: take(usize::from(witness)).pop(),
            proxies: take(proxies),
            dns: take(usize::from(dns)).pop(),
            fencer: take(usize::from(fencer)).pop(),
            operator: take(usize::from(operator)).pop(),
            clients: take(client_groups),
            storage: None,
            balancers: Vec::new(),
            members: Vec::new(),
            sentinels: Vec::new(),
            added_after_epoch: Vec::new(),
            learners: 0,
            service: ServiceLayout::default(),
            is_direct_pool: false,
            is_data_an_entry: false,
        }
    }

    /// Appends `count` members of a manager ensemble.
    #[must_use]
    pub fn with_members(mut self, count: usize) -> Self {
        let first = self.machines();
        self.members = (first..first + count).map(MachineId::from_index).collect();
        self
    }

    /// Appends `count` Sentinels.
    #[must_use]
    pub fn with_sentinels(mut self, count: usize) -> Self {
        let first = self.machines();
        self.sentinels = (first..first + count).map(MachineId::from_index).collect();
        self
    }

    /// Appends `count` load balancers.
    #[must_use]
    pub fn with_balancers(mut self, count: usize) -> Self {
        let first = self.machines();
        self.balancers = (first..first + count).map(MachineId::from_index).collect();
        self
    }

    /// Whether the nodes form a stateless pool, without roles or stored data.
    pub fn is_pool(&self) -> bool {
        self.is_direct_pool || !self.balancers.is_empty() && self.members.is_empty()
    }

    /// Appends a storage that all data nodes share.
    #[must_use]
    pub fn with_storage(mut self) -> Self {
        self.storage = Some(MachineId::from_index(self.machines()));
        self
    }

    /// Returns the separate machines that choose the master: the manager's members, or the Sentinels.
    pub fn deciders(&self) -> &[MachineId] {
        if self.members.is_empty() { &self.sentinels } else { &self.members }
    }

    /// Returns the machines that clients connect through: proxies or load balancers.
    pub fn fronts(&self) -> &[MachineId] {
        if self.balancers.is_empty() { &self.proxies } else { &self.balancers }
    }

    /// Returns every machine with its role, ordered by ID.
    pub fn parts(&self) -> Vec<(MachineId, Part)> {
        let mut parts = Vec::new();
        for kind in MACHINE_KINDS {
            let machines = (kind.machines)(self).iter().enumerate();
            parts.extend(machines.map(|(index, id)| (*id, (kind.part)(index as u8))));
        }
        // Machines that were added during the run have the last IDs.
        if !parts.is_sorted_by_key(|(id, _)| *id) {
            for (id, part) in parts.clone() {
                parts[id.index()] = (id, part);
            }
        }
        parts
    }

    /// Returns a machine's role. A machine after the last one is a data node that is added later in the run.
    pub fn part(&self, machine: MachineId) -> Part {
        let parts = self.parts();
        match machine.index().checked_sub(parts.len()) {
            Some(later) => Part::Data((self.data.len() + later) as u8),
            None => parts[machine.index()].1,
        }
    }

    /// Returns the number of data nodes that the run started with.
    pub fn initial_nodes(&self) -> usize {
        self.data.len() - self.added_after_epoch.len()
    }

    /// Whether a machine is a data node that was added and doesn't vote yet.
    pub fn is_learner(&self, machine: MachineId) -> bool {
        self.learners != 0 && self.data_index(machine).is_some_and(|index| self.learners >> index & 1 == 1)
    }

    /// Returns the number of machines.
    pub fn machines(&self) -> usize {
        self.parts().len()
    }

    /// Returns all voters, dead or alive: the witness, and every data node that is not a learner.
    pub fn voters(&self) -> impl Iterator<Item = MachineId> + '_ {
        self.data.iter().copied().filter(|node| !self.is_learner(*node)).chain(self.witness)
    }

    /// Returns the smallest number of voters that is more than half.
    pub fn majority(&self) -> usize {
        self.voters().count() / 2 + 1
    }

    /// Returns the smallest epoch after `newest` that belongs to data node `index`. Epochs are assigned round-robin, so
    /// no two nodes are ever master in the same epoch, however they were chosen.
    pub(crate) fn epoch_after(&self, newest: u32, index: usize) -> u32 {
        (newest + 1..=u32::MAX)
            .find(|epoch| self.owner_of(*epoch) == index % self.data.len())
            .expect("each node owns one of every N epochs")
    }

    /// Returns the index of the data node to which `epoch` belongs. An added node shares only the epochs that were unused then.
    pub(super) fn owner_of(&self, epoch: u32) -> usize {
        let nodes = self.initial_nodes() + self.added_after_epoch.iter().filter(|newest| **newest < epoch).count();
        (epoch as usize + nodes - 1) % nodes
    }

    /// Returns a data node's index.
    pub fn data_index(&self, machine: MachineId) -> Option<usize> {
        self.data.iter().position(|id| *id == machine)
    }
}

/// How clients find the master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Router {
    /// Proxies that check the nodes' health.
    Proxy(Proxy),
    /// A virtual IP that the master holds and announces (gratuitous ARP).
    Vip,
    /// A DNS name with a TTL.
    Dns(Dns),
    /// Clients know all nodes and ask them.
    Discovery,
    /// A pool's load balancer, which can use any node.
    Balancer,
}
