//! A service's tiers: the descriptor and the machines of each, and which tier any machine belongs to.

use ha_lab_sim::MachineId;
use serde::Serialize;

use super::config::{DependencyConfig, ServiceConfig};
use crate::ha::config::{Config, Layout, Part, SystemKind};
use crate::ha::ingress::Ingress;
use crate::ha::pool::BalancerConfig;

/// A tier, in the order in which requests pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Tier {
    /// The client groups.
    Clients,
    /// DNS or the global balancer.
    Ingress,
    /// The load balancers of a service or a pool.
    LoadBalancers,
    /// The app servers of a service, or the workers of a pool.
    Apps,
    /// The non-critical dependency.
    Dependency,
    /// The cache nodes.
    Cache,
    /// The proxies, balancers or DNS server through which the data system is reached.
    Router,
    /// The data nodes, and all that takes part in their failover.
    Database,
    /// The nodes and the control plane of Kubernetes, which get no requests themselves.
    Kubernetes,
}

/// Who calls whom.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Hop {
    /// A client group calls the service.
    Service,
    /// A load balancer calls its backends.
    Backends,
    /// An app server calls the data system.
    Database,
    /// An app server calls the cache.
    Cache,
    /// An app server calls the dependency.
    Dependency,
}

/// The general properties of a tier.
#[derive(Clone, Copy, Debug)]
pub struct TierDescriptor {
    /// Its name in JSON output and in the page's markup.
    pub id: &'static str,
    /// The hop on which the app servers call it, if it is a side tier: one that they call besides the data system.
    pub side_hop: Option<Hop>,
}

impl Tier {
    /// All tiers that requests pass, in order.
    pub const ALL: &[Self] = &[
        Self::Clients,
        Self::Ingress,
        Self::LoadBalancers,
        Self::Apps,
        Self::Dependency,
        Self::Cache,
        Self::Router,
        Self::Database,
    ];

    /// Returns the tier's general properties.
    pub fn descriptor(self) -> TierDescriptor {
        let (id, side_hop) = match self {
            Self::Clients => ("clients", None),
            Self::Ingress => ("ingress", None),
            Self::LoadBalancers => ("load_balancers", None),
            Self::Apps => ("apps", None),
            Self::Dependency => ("dependency", Some(Hop::Dependency)),
            Self::Cache => ("cache", Some(Hop::Cache)),
            Self::Router => ("router", None),
            Self::Database => ("database", None),
            Self::Kubernetes => ("kubernetes", None),
        };
        TierDescriptor { id, side_hop }
    }

    /// Whether the app servers call the tier besides the data system.
    pub fn is_side(self) -> bool {
        self.descriptor().side_hop.is_some()
    }

    /// Returns the side tiers, in order.
    pub fn sides() -> impl Iterator<Item = Self> {
        Self::ALL.iter().copied().filter(|tier| tier.is_side())
    }
}

impl Hop {
    /// All hops.
    pub const ALL: &[Self] = &[Self::Service, Self::Backends, Self::Database, Self::Cache, Self::Dependency];
}

/// The machines in front of the data system.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ServiceLayout {
    /// The load balancers in front of the app servers.
    pub load_balancers: Vec<MachineId>,
    /// The app servers.
    pub apps: Vec<MachineId>,
    /// The cache nodes.
    pub caches: Vec<MachineId>,
    /// The dependency.
    pub dependency: Option<MachineId>,
    /// The DNS service or global balancer.
    pub ingress: Option<MachineId>,
    /// The Kubernetes Service, unless load balancers take its place.
    pub kubernetes_service: Option<MachineId>,
    /// The Kubernetes nodes. With them, `apps` has a machine for every possible pod.
    pub kubernetes_nodes: Vec<MachineId>,
    /// The Kubernetes control plane.
    pub control_plane: Option<MachineId>,
}

impl ServiceLayout {
    /// Lays out the machines that the options ask for, in the order of their IDs. `take` returns up to the given number of new IDs.
    fn new(
        service: Option<&ServiceConfig>,
        ingress: Option<&Ingress>,
        mut take: impl FnMut(usize) -> Vec<MachineId>,
    ) -> Self {
        let count = |tier| service.map_or(0, |service| service.machines(tier));
        let is_on_kubernetes = count(Tier::Kubernetes) > 0;
        Self {
            load_balancers: take(count(Tier::LoadBalancers)),
            apps: take(count(Tier::Apps)),
            caches: take(count(Tier::Cache)),
            dependency: take(count(Tier::Dependency)).pop(),
            ingress: take(ingress.is_some_and(Ingress::has_machine).into()).pop(),
            kubernetes_service: take((is_on_kubernetes && count(Tier::LoadBalancers) == 0).into()).pop(),
            kubernetes_nodes: take(count(Tier::Kubernetes)),
            control_plane: take(is_on_kubernetes.into()).pop(),
        }
    }

    /// Returns how many machines the options ask for, even if a world can't hold them.
    pub fn wanted(service: Option<&ServiceConfig>, ingress: Option<&Ingress>) -> usize {
        let mut wanted = 0;
        Self::new(service, ingress, |count| {
            wanted += count;
            Vec::new()
        });
        wanted
    }

    /// Returns how many load balancers, app servers, cache nodes, dependencies and ingress machines the options ask for.
    pub fn counts(service: Option<&ServiceConfig>, ingress: Option<&Ingress>) -> [usize; 5] {
        let count = |tier| service.map_or(0, |service| service.machines(tier));
        let [load_balancers, apps, caches, dependency] =
            [Tier::LoadBalancers, Tier::Apps, Tier::Cache, Tier::Dependency].map(count);
        [load_balancers, apps, caches, dependency, Self::wanted(None, ingress)]
    }
}

impl Layout {
    /// Appends the machines of a service, as far as they fit into a world. Validation reports those that don't.
    #[must_use]
    pub fn with_service(mut self, service: Option<&ServiceConfig>, ingress: Option<&Ingress>) -> Self {
        let mut free = (self.machines()..ha_lab_sim::limits::MACHINES).map(MachineId::from_index);
        self.service = ServiceLayout::new(service, ingress, |count| free.by_ref().take(count).collect());
        self
    }

    /// Appends a pool's dependency, and the machine of its ingress.
    #[must_use]
    #[inline(never)]
    pub fn with_dependency(self, dependency: &DependencyConfig, ingress: Option<&Ingress>) -> Self {
        let mut service = ServiceConfig { dependency: Some(*dependency), ..ServiceConfig::default() };
        service.app.nodes = 0;
        self.with_service(Some(&service), ingress)
    }

    /// Whether the app servers are pods.
    pub fn is_on_kubernetes(&self) -> bool {
        self.service.control_plane.is_some()
    }

    /// Whether a machine is one of those that pods use.
    pub fn is_pod(&self, machine: MachineId) -> bool {
        self.is_on_kubernetes() && self.service.apps.contains(&machine)
    }

    /// Whether a machine has a power supply and a place of its own, unlike a pod or a Service.
    pub fn is_physical(&self, machine: MachineId) -> bool {
        !self.is_pod(machine) && self.service.kubernetes_service != Some(machine)
    }

    /// Whether no machine stores the clients' data.
    pub fn is_stateless(&self) -> bool {
        self.is_pool() || self.data.is_empty()
    }

    /// Returns the machine that is selected at first: the first Kubernetes node, or else the first data node.
    pub fn first_node(&self) -> MachineId {
        self.service.kubernetes_nodes.first().map_or_else(|| self.data[0], |node| *node)
    }

    /// Returns a machine's tier.
    pub fn tier(&self, part: Part) -> Tier {
        match part {
            Part::Balancer(_) if self.is_pool() => Tier::LoadBalancers,
            Part::Data(_) if self.is_pool() => Tier::Apps,
            _ => part.descriptor().tier,
        }
    }

    /// Returns the machines of a tier, sorted by ID.
    pub fn machines_of(&self, tier: Tier) -> Vec<MachineId> {
        self.parts().into_iter().filter(|(_, part)| self.tier(*part) == tier).map(|(id, _)| id).collect()
    }

    /// Returns the machines that take the clients' requests: the load balancers or the Service, else the app servers, else the proxies
    /// or the data nodes.
    pub fn entry_points(&self) -> &[MachineId] {
        let ServiceLayout { load_balancers, kubernetes_service, apps, .. } = &self.service;
        let last = if self.is_data_an_entry { &self.data } else { self.fronts() };
        [load_balancers, kubernetes_service.as_slice(), apps].into_iter().find(|tier| !tier.is_empty()).unwrap_or(last)
    }

    /// Returns the machines that call the data system: the app servers and cache nodes, or else the client groups.
    pub fn database_callers(&self) -> impl Iterator<Item = MachineId> + '_ {
        let ServiceLayout { apps, caches, .. } = &self.service;
        if apps.is_empty() { &self.clients } else { apps }.iter().chain(caches).copied()
    }
}

impl Config {
    /// Whether the system has tiers, an ingress or zones with latencies. It then reports the traffic of each tier.
    pub fn is_service(&self) -> bool {
        self.service.is_some()
            || self.ingress.is_some()
            || self.placement.is_some()
            || self.layout.service.dependency.is_some()
    }

    /// Whether the system is a service or a pool, which are drawn as tiers.
    pub fn has_tiers(&self) -> bool {
        self.is_service() || self.layout.is_pool()
    }

    /// Returns the options of the dependency of a service or a pool.
    pub fn dependency(&self) -> Option<&DependencyConfig> {
        match &self.system {
            SystemKind::Pool(pool) => pool.dependency.as_ref(),
            _ => self.service.as_ref()?.dependency.as_ref(),
        }
    }

    /// Whether a request continues without the dependency if the call to it fails.
    pub fn skips_dependency(&self) -> bool {
        match &self.system {
            SystemKind::Pool(pool) => pool.skip_dependency,
            _ => self.service.as_ref().is_some_and(|service| service.app.fallbacks.skip_dependency),
        }
    }

    /// Returns the options of the load balancers of a service or a pool.
    pub fn load_balancers(&self) -> Option<&BalancerConfig> {
        match &self.system {
            SystemKind::Pool(pool) => Some(&pool.balancer),
            _ => self.service.as_ref()?.load_balancers.as_ref(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Tier;

    #[test]
    fn the_tiers_are_listed_in_order_under_their_json_names() {
        assert!(Tier::ALL.is_sorted());
        for tier in Tier::ALL {
            assert_eq!(serde_json::to_value(tier).expect("a tier is a string"), tier.descriptor().id);
        }
    }
}
