//! A cluster: a consensus ensemble that either stores the data in its log or assigns shards to workers.

use ha_lab_systems::ha::config::{
    Decision, Detection, Fencing, Lease, NodeConfig, Replication, ReplicationMode, Standby, SystemKind,
};
use ha_lab_systems::ha::manager::{ClusterConfig, DataPath, Election, EnsembleConfig, ManagerLease, Members, Timing};
use ha_lab_systems::ha::shape::Shape;
use ha_lab_systems::ha::{self, Layout, WriteQuorum, limits};

use crate::scenario::rules::Checker;
use crate::scenario::systems::{NodeOption, ProcessConfig, Surroundings, System, master_standby};
use crate::scenario::{
    Actual, Clients, Cluster, Jvm, LeaseConfig, Manager, Redundancy, Router, Rule, Target, Theory, Workers,
};

/// The maximum clock drift assumed between nodes that grant a lease in failsafe mode.
const FAILSAFE_DRIFT_PPM: u32 = 1_000;

impl System for Cluster {
    fn shape(&self) -> Shape {
        match &self.data {
            DataPath::ThroughTheLog => ha::manager::ENSEMBLE,
            DataPath::Workers(_) => ha::shards::SHAPE,
        }
    }

    fn layout(&self, surroundings: Surroundings) -> Layout {
        let members = usize::from(self.members) + usize::from(self.spare_members);
        match &self.data {
            DataPath::ThroughTheLog => surroundings.nodes(members),
            DataPath::Workers(workers) => surroundings
                .nodes(usize::from(workers.count) + usize::from(workers.spares))
                .with_balancers(usize::from(workers.balancers).clamp(1, limits::BALANCERS))
                .with_members(members.clamp(1, limits::ENSEMBLE)),
        }
    }

    fn process_config(&self, layout: &Layout, jvm: Jvm) -> ProcessConfig {
        let (system, nodes) = match &self.data {
            DataPath::ThroughTheLog => {
                (SystemKind::Ensemble(EnsembleConfig::of(self, jvm, &layout.data)), member(self, layout.data.len()))
            }
            DataPath::Workers(workers) => {
                (SystemKind::Cluster(managed(self, jvm, workers, layout)), holder(self, workers))
            }
        };
        // Any worker that holds a shard serves reads from its local copy.
        let reads_anywhere = self.reads.is_local() && matches!(self.data, DataPath::Workers(_));
        ProcessConfig { system, nodes, cold_start: self.cold_start, reads_anywhere }
    }

    fn check(&self, rules: &mut Checker<'_>) {
        check_ensemble(&self.manager, "system.cluster.manager", rules);
        let (max, spares) = (limits::ENSEMBLE as u8, self.spare_members);
        let at = ["system.cluster.spare_members", "system.cluster.members"];
        if self.members.saturating_add(spares) > max {
            rules.refuse(Rule::MostMembers { most: max }, Actual::Counts(self.members, spares), &at);
        }
        if let DataPath::Workers(workers) = &self.data {
            return check_workers(self, workers, rules);
        }
        let logs = self.logs.len();
        let withholds_entries = matches!(&self.manager, Manager::Etcd(etcd) if etcd.withhold_entries);
        if logs > 0 && !self.cold_start && !withholds_entries {
            rules.refuse(
                Rule::LogsNeedColdStart,
                Actual::literal("logs"),
                &["system.cluster.logs", "system.cluster.cold_start"],
            );
        } else if logs > usize::from(self.members) {
            let count = self.members.into();
            rules.refuse(
                Rule::OneLogEach { count },
                Actual::literal(logs),
                &["system.cluster.logs", "system.cluster.members"],
            );
        }
    }

    /// With workers, redundancy is counted over the replicas of one shard.
    fn redundancy(&self, _: &Clients) -> Redundancy {
        match &self.data {
            DataPath::ThroughTheLog => {
                // An arbiter helps only writes that don't wait for a majority.
                let nodes = if self.acknowledge_early { self.members } else { self.data_members() };
                Redundancy { nodes, needed: nodes.min(self.members / 2 + 1) }
            }
            DataPath::Workers(workers) => {
                let nodes = workers.copies.clamp(1, workers.count.max(1));
                let quorum = WriteQuorum::new(workers.replication, nodes - 1).with_min_in_sync(workers.min_in_sync);
                Redundancy { nodes, needed: quorum.min_nodes().min(nodes) }
            }
        }
    }

    fn node_option(&self) -> Option<NodeOption> {
        let (path, count) = match &self.data {
            DataPath::Workers(workers) => ("system.cluster.data.workers.count", workers.count),
            DataPath::ThroughTheLog => ("system.cluster.members", self.members),
        };
        Some(NodeOption { path, count, others: 0 })
    }

    fn count_mut(&mut self, kind: Target) -> Option<(&mut u8, usize)> {
        match (kind, &mut self.data) {
            (Target::Node(_), DataPath::Workers(workers)) => Some((&mut workers.count, limits::POOL)),
            (Target::Balancer(_), DataPath::Workers(workers)) => Some((&mut workers.balancers, limits::BALANCERS)),
            (Target::Node(_) | Target::Member(_), _) => Some((&mut self.members, limits::ENSEMBLE)),
            _ => None,
        }
    }

    /// A manager places the shards of its workers, so any of them may be first.
    fn starts_with_first_master(&self) -> bool {
        !self.cold_start && !self.shape().is_managed()
    }

    fn theory(&self) -> Theory<'_> {
        match &self.data {
            DataPath::ThroughTheLog => Theory::Quorum(self),
            DataPath::Workers(workers) => Theory::Shards(self, workers),
        }
    }

    fn shards(&self) -> u8 {
        match &self.data {
            DataPath::ThroughTheLog => 1,
            DataPath::Workers(workers) => workers.shards,
        }
    }

    fn manager(&self) -> Option<(&Manager, u8, &LeaseConfig)> {
        match &self.data {
            DataPath::ThroughTheLog => None,
            DataPath::Workers(workers) => Some((&self.manager, self.members.max(1), &workers.lease)),
        }
    }

    fn start_warm(&mut self) {
        self.cold_start = false;
    }
}

fn check_workers(options: &Cluster, workers: &Workers, rules: &mut Checker<'_>) {
    let at = |field: &str| format!("system.cluster.data.workers.{field}");
    if rules.scenario.router != Router::default() {
        rules.refuse(Rule::ClusterHasItsBalancer, Actual::Router, &["router", "system"]);
    }
    if !options.logs.is_empty() {
        rules.refuse(Rule::LogsNeedTheLog, Actual::literal("logs"), &["system.cluster.logs", "system.cluster.data"]);
    }
    let max = limits::POOL as u8;
    if workers.count.saturating_add(workers.spares) > max {
        let found = Actual::Counts(workers.count, workers.spares);
        rules.refuse(Rule::MostWorkers { most: max }, found, &[&at("spares"), &at("count")]);
    }

    if workers.min_in_sync > workers.copies {
        let rule = Rule::EnoughCopies { copies: workers.copies };
        rules.refuse(rule, Actual::literal(workers.min_in_sync), &[&at("min_in_sync"), &at("copies")]);
    }
    let standbys = workers.copies.saturating_sub(1);
    match workers.replication.mode {
        ReplicationMode::SemiSync { standbys: required } if required > standbys => {
            let (field, other) = (at("replication.mode.semi_sync.standbys"), at("copies"));
            rules.refuse(Rule::EnoughStandbys { standbys }, Actual::literal(required), &[&field, &other]);
        }
        ReplicationMode::SharedStorage => {
            rules.refuse(Rule::NotShared, Actual::literal("shared_storage"), &[&at("replication.mode")]);
        }
        _ => {}
    }
    if workers.election != Election::None && !matches!(options.manager, Manager::Zookeeper(_)) {
        rules.refuse(Rule::ElectionNeedsNodes, Actual::Election, &[&at("election"), "system.cluster.manager"]);
    }
    check_lease_config(&workers.lease, &at("claim"), rules);
}

/// Rejects inconsistent ensemble timings.
pub(crate) fn check_ensemble(manager: &Manager, at: &str, rules: &mut Checker<'_>) {
    if let Manager::Etcd(etcd) = manager
        && let Timing::Continuous(times) = &etcd.timing
        && times.election_lo_us > times.election_hi_us
    {
        let at = |field| format!("{at}.etcd.timing.continuous.{field}");
        let found = Actual::Above(times.election_lo_us, times.election_hi_us);
        rules.refuse(Rule::Ordered, found, &[&at("election_lo_us"), &at("election_hi_us")]);
    }
}

/// Rejects a lease that would expire before it is renewed.
pub(crate) fn check_lease_config(lease_config: &LeaseConfig, at: &str, rules: &mut Checker<'_>) {
    if lease_config.keep_alive_us >= lease_config.ttl_us {
        let rule = Rule::KeptAliveInTime { ttl_us: lease_config.ttl_us };
        let fields = [format!("{at}.keep_alive_us"), format!("{at}.ttl_us")];
        rules.refuse(rule, Actual::literal(lease_config.keep_alive_us), &fields.each_ref().map(String::as_str));
    }
}

/// Describes an ensemble member as a data node, for service times and the metrics recorder. A write is acknowledged
/// once a majority has it, and a member that has seen a newer term or epoch rejects older ones.
fn member(cluster: &Cluster, members: usize) -> NodeConfig {
    NodeConfig {
        standbys: members as u8 - 1,
        replication: Replication {
            mode: if cluster.acknowledge_early && cluster.is_replica_set() {
                ReplicationMode::Async
            } else {
                ReplicationMode::SemiSync { standbys: (members / 2) as u8 }
            },
            ..Replication::default()
        },
        standby: Standby { serves_reads: true, ..Standby::default() },
        recovery_us: 0,
        write_us: cluster.write_us,
        read_us: cluster.read_us,
        ..NodeConfig::default()
    }
}

/// Returns the configuration of a worker, which is a data node under the manager.
fn holder(cluster: &Cluster, workers: &Workers) -> NodeConfig {
    let lease = ManagerLease {
        ensemble: cluster.manager.clone(),
        members: Members(cluster.members),
        lease: workers.lease,
        agent: None,
    };
    master_standby::nodes(NodeConfig {
        standbys: workers.copies.saturating_sub(1),
        replication: workers.replication,
        standby: Standby { serves_reads: true, ..Standby::default() },
        detection: Detection { heartbeat_us: workers.heartbeat_us, ..Detection::default() },
        decision: Decision::Manager(lease),
        fencing: Fencing { stonith: None, lease: None, epochs: workers.tokens },
        recovery_us: workers.recovery_us,
        write_us: cluster.write_us,
        read_us: cluster.read_us,
        ..NodeConfig::default()
    })
}

/// Returns the failsafe lease, if enabled. The other replicas grant it, with the same TTL as the manager's lease.
pub(crate) fn failsafe(lease_config: &LeaseConfig) -> Option<Lease> {
    lease_config.failsafe.then_some(Lease { length_us: lease_config.ttl_us, drift_ppm: FAILSAFE_DRIFT_PPM })
}

fn managed(cluster: &Cluster, jvm: Jvm, workers: &Workers, layout: &Layout) -> ClusterConfig {
    let shards = workers.shards.clamp(1, limits::SHARDS);
    let copies = workers.copies.max(1);
    ClusterConfig {
        manager: EnsembleConfig::of(cluster, jvm, &layout.members),
        workers: Workers { shards, copies, ..workers.clone() },
    }
}

/// Returns a cluster configuration with a single shard that all data nodes hold.
pub(crate) fn leased(lease: &ManagerLease, jvm: Jvm, layout: &Layout) -> ClusterConfig {
    let cluster = Cluster { manager: lease.ensemble.clone(), members: lease.members.0, ..Cluster::default() };
    let nodes = layout.data.len() as u8;
    ClusterConfig {
        manager: EnsembleConfig::of(&cluster, jvm, &layout.members),
        workers: Workers { count: nodes, shards: 1, copies: nodes, lease: lease.lease, ..Workers::default() },
    }
}
