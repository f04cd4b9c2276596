//! Builds a world from a scenario: its machines, shared configuration and network links.

use std::rc::Rc;

use ha_lab_sim::{LinkSpec, MachineId, MachineSpec, Micros, WorldSpec};
use ha_lab_systems::ha::master_standby::expel_detection;
use ha_lab_systems::ha::pool::BalancerProduct;
use ha_lab_systems::ha::product::ProductKind;
use ha_lab_systems::ha::service::{DependencyConfig, Placement};
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Config, Ha, Layout, Part, config, limits};

use super::Setup;
use super::action::Target;
use super::document::{Class, Scenario};
use super::options::Router;
use super::systems::{ProcessConfig, Surroundings};

/// The link between a kubelet and its pods.
const LOOPBACK: LinkSpec = LinkSpec { latency_lo_us: 50, latency_hi_us: 50, loss_ppm: 0 };

impl Scenario {
    /// Returns the machine that holds keepalived's virtual IP at the start, if the ingress is keepalived.
    #[doc(hidden)]
    pub fn first_vip_holder(&self) -> Option<Target> {
        let (vrrp, layout) = (self.ingress.as_ref()?.vrrp()?, self.layout());
        let machines = layout.entry_points();
        Some(Target::of(&layout, *machines.get(vrrp.first_master(machines.len()))?))
    }

    /// Returns the machine layout.
    pub fn layout(&self) -> Layout {
        match self.pool_dependency() {
            Some(dependency) => self.system_layout().with_dependency(dependency, self.ingress.as_ref()),
            None => self.system_layout().with_service(self.service.as_ref(), self.ingress.as_ref()),
        }
    }

    fn pool_dependency(&self) -> Option<&DependencyConfig> {
        if let Setup::Pool(pool) = &self.system { pool.dependency.as_ref() } else { None }
    }

    /// Returns the options of the dependency of a service or a pool.
    #[doc(hidden)]
    pub fn dependency(&self) -> Option<&DependencyConfig> {
        self.pool_dependency().or_else(|| self.service.as_ref()?.dependency.as_ref())
    }

    /// Whether a request continues without the dependency if the call to it fails.
    #[doc(hidden)]
    pub fn skips_dependency(&self) -> bool {
        match &self.system {
            Setup::Pool(pool) => pool.skip_dependency,
            _ => self.service.as_ref().is_some_and(|service| service.app.fallbacks.skip_dependency),
        }
    }

    /// Whether the scenario has tiers, an ingress or zones with latencies. See [`Config::is_service`].
    pub fn is_service(&self) -> bool {
        self.service.is_some()
            || self.ingress.is_some()
            || self.network.geography.is_some()
            || self.pool_dependency().is_some()
    }

    /// Returns the layout of the system and its clients, without the tiers between them.
    pub(crate) fn system_layout(&self) -> Layout {
        let (proxies, dns) = match &self.router {
            _ if self.shape().has_balancers => (0, false),
            // Validation reports out-of-range counts; here they are only clamped.
            Router::Proxy(proxy) => (usize::from(proxy.proxies).min(limits::PROXIES), false),
            Router::Dns(_) => (0, true),
            Router::Vip | Router::Discovery => (0, false),
        };
        let client_groups = usize::from(self.clients.client_groups).min(limits::CLIENT_GROUPS);
        let layout = self.system.options().layout(Surroundings { proxies, dns, client_groups });
        let is_on_servers =
            self.ingress.as_ref().and_then(|ingress| ingress.vrrp()).is_some_and(|vrrp| vrrp.on_servers);
        if is_on_servers && layout.is_pool() {
            Layout { balancers: Vec::new(), is_direct_pool: true, is_data_an_entry: true, ..layout }
        } else {
            let is_data_an_entry = self.shape().has_conflicts() && self.ingress.is_some() && proxies == 0;
            Layout { is_data_an_entry, ..layout }
        }
    }

    /// Returns the configuration shared by all processes.
    pub fn config(&self, seed: u64) -> Config {
        let layout = self.layout();
        let ProcessConfig { mut system, mut nodes, cold_start, reads_anywhere } =
            self.system.options().process_config(&layout, self.machines.jvm);
        // A pool's product is its load balancer.
        if let config::SystemKind::Pool(pool) = &mut system {
            pool.balancer.product = pool.balancer.product.or(match self.product.as_deref() {
                Some("nginx") => Some(BalancerProduct::Nginx),
                Some("haproxy") => Some(BalancerProduct::Haproxy),
                _ => None,
            });
        }
        let product = self.product_kind(&nodes);
        if product == Some(ProductKind::GroupReplication) {
            nodes.detection = expel_detection(nodes.detection);
        }
        let placement = self.network.placement(&layout);
        Config {
            seed,
            product,
            system,
            nodes,
            router: if self.shape().has_balancers { config::Router::Balancer } else { router(&self.router) },
            service: self.service.clone(),
            ingress: self.ingress.clone(),
            vote_round_trip_us: self.vote_round_trip_us(&layout, placement.as_ref()),
            node_latency_us: self.network.between_nodes.hi_us,
            placement,
            layout,
            clients: config::ClientConfig {
                reads_anywhere: self.clients.reads_anywhere || reads_anywhere,
                ..self.clients
            },
            cold_start,
        }
    }

    /// Returns the source of the user's program, if one chooses the master.
    #[doc(hidden)]
    pub fn script(&self) -> Option<&str> {
        if let super::Setup::MasterStandby(options) = &self.system { options.decision.script() } else { None }
    }

    /// Returns the product whose own rules apply, unless the options have turned it into another kind of system.
    fn product_kind(&self, nodes: &config::NodeConfig) -> Option<ProductKind> {
        let is_sync = nodes.replication.mode == config::ReplicationMode::Sync;
        Some(match (self.product.as_deref()?, self.shape().decider) {
            ("kafka", Decider::Manager) => ProductKind::Kafka,
            ("mha", Decider::Majority) if !is_sync => ProductKind::Mha,
            ("mysql-group-replication", Decider::Majority) if is_sync => ProductKind::GroupReplication,
            ("orchestrator", Decider::Majority) if !is_sync => ProductKind::Orchestrator,
            ("pacemaker-corosync", Decider::Standby) => ProductKind::Pacemaker,
            ("redis-sentinel", Decider::Sentinels) => ProductKind::Redis,
            ("mongodb", Decider::Members) => ProductKind::MongoDb,
            ("zookeeper", Decider::Members) => ProductKind::ZooKeeper,
            _ => return None,
        })
    }

    /// Returns [`Config::vote_round_trip_us`]. A disk write may have to wait for the one before it.
    fn vote_round_trip_us(&self, layout: &Layout, placement: Option<&Placement>) -> Micros {
        let pairs = layout.data.iter().flat_map(|candidate| layout.voters().map(move |voter| (*candidate, voter)));
        let added_us = pairs.filter_map(|(candidate, voter)| placement?.latency_us(candidate, voter)).max();
        2 * (self.network.between_nodes.hi_us + added_us.unwrap_or(0) + self.machines.sync_us)
    }

    /// Returns the specification of the scenario's world.
    pub fn world(&self, seed: u64) -> WorldSpec<Ha> {
        let config = self.config(seed);
        let parts = config.layout.parts();
        let mut world = WorldSpec {
            machines: parts.iter().map(|(id, _)| self.machine(&config, *id)).collect(),
            links: parts.iter().flat_map(|from| parts.iter().map(|to| self.link(&config, *from, *to))).collect(),
            connection_timeout_us: self.network.connection_timeout_us,
            config: Rc::new(config),
        };
        self.system.options().adapt(self, &mut world);
        world
    }

    fn machine(&self, config: &Config, id: MachineId) -> MachineSpec {
        let layout = &config.layout;
        let is = |target: &Target| layout.machine(*target) == Some(id);
        let clock = self.machines.clocks.iter().find(|clock| is(&clock.on));
        let deployment = self.kubernetes().map(|cluster| cluster.deployment).filter(|_| layout.is_pod(id));
        // A pod is up if it has a node that is.
        let hardware = if deployment.is_some() { crate::families::first_node_of_pod(config, id) } else { Some(id) };
        MachineSpec {
            boot_us: self.machines.boot_us,
            start_us: deployment.and_then(|deployment| deployment.startup_us).unwrap_or(self.machines.start_us),
            sync_us: self.machines.sync_us,
            clock_offset_us: clock.map_or(0, |clock| clock.offset_us),
            clock_rate_ppb: clock.map_or(0, |clock| clock.rate_ppb),
            up: hardware.is_some() && self.machines.down.iter().all(|target| layout.machine(*target) != hardware),
        }
    }

    fn link(&self, config: &Config, from: (MachineId, Part), to: (MachineId, Part)) -> LinkSpec {
        if from == to && matches!(from.1, Part::KubernetesNode(_)) {
            return LOOPBACK;
        }
        let client = |part| matches!(part, Part::Client(_));
        let latency = if client(from.1) || client(to.1) { self.network.to_clients } else { self.network.between_nodes };
        let added_us = config.placement.as_ref().and_then(|placement| placement.latency_us(from.0, to.0)).unwrap_or(0);
        LinkSpec {
            latency_lo_us: latency.lo_us + added_us,
            latency_hi_us: latency.hi_us + added_us,
            loss_ppm: self.network.loss_ppm,
        }
    }
}

/// Returns the machines of a class, sorted by ID.
pub(super) fn members(layout: &Layout, class: Class) -> Vec<MachineId> {
    let is_member =
        |(id, part): &(MachineId, Part)| class.has(*part) && (class != Class::All || layout.is_physical(*id));
    layout.parts().into_iter().filter(is_member).map(|(id, _)| id).collect()
}

fn router(router: &Router) -> config::Router {
    match router {
        Router::Proxy(proxy) => config::Router::Proxy(*proxy),
        Router::Vip => config::Router::Vip,
        Router::Dns(dns) => config::Router::Dns(*dns),
        Router::Discovery => config::Router::Discovery,
    }
}
