//! The machines of a service's tiers, and which tier any machine belongs to.

use ha_lab_sim::MachineId;
use serde::Serialize;

use super::config::ServiceConfig;
use crate::ha::config::{Config, Layout, Part, SystemKind};
use crate::ha::ingress::Ingress;
use crate::ha::limits;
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
}

/// The machines in front of the data system.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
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
}

impl ServiceLayout {
    /// Returns how many load balancers, app servers, cache nodes, dependencies and ingress machines the options ask for.
    pub fn counts(service: Option<&ServiceConfig>, ingress: Option<&Ingress>) -> [usize; 5] {
        let count = |of: fn(&ServiceConfig) -> Option<u8>| usize::from(service.and_then(of).unwrap_or(0));
        [
            count(|service| Some(service.load_balancers.as_ref()?.balancers)).min(limits::LOAD_BALANCERS),
            count(|service| Some(service.app.nodes)).min(limits::APPS),
            count(|service| Some(service.cache?.nodes)).min(limits::CACHES),
            count(|service| service.dependency.map(|_| 1)),
            usize::from(ingress.is_some_and(Ingress::has_machine)),
        ]
    }
}

impl Layout {
    /// Appends the machines of a service, as far as they fit into a world. Validation reports those that don't.
    #[must_use]
    pub fn with_service(mut self, service: Option<&ServiceConfig>, ingress: Option<&Ingress>) -> Self {
        let mut free = (self.machines()..ha_lab_sim::limits::MACHINES).map(MachineId::from_index);
        let [load_balancers, apps, caches, mut dependency, mut ingress] =
            ServiceLayout::counts(service, ingress).map(|count| free.by_ref().take(count).collect::<Vec<_>>());
        self.service =
            ServiceLayout { load_balancers, apps, caches, dependency: dependency.pop(), ingress: ingress.pop() };
        self
    }

    /// Returns a machine's tier.
    pub fn tier(&self, part: Part) -> Tier {
        match part {
            Part::Client(_) => Tier::Clients,
            Part::Ingress => Tier::Ingress,
            Part::Balancer(_) if self.is_pool() => Tier::LoadBalancers,
            Part::LoadBalancer(_) => Tier::LoadBalancers,
            Part::Data(_) if self.is_pool() => Tier::Apps,
            Part::App(_) => Tier::Apps,
            Part::Dependency => Tier::Dependency,
            Part::Cache(_) => Tier::Cache,
            Part::Proxy(_) | Part::Balancer(_) | Part::Dns => Tier::Router,
            Part::Data(_)
            | Part::Witness
            | Part::Fencer
            | Part::Operator
            | Part::Storage
            | Part::Member(_)
            | Part::Sentinel(_) => Tier::Database,
        }
    }

    /// Returns the machines of a tier, sorted by ID.
    pub fn machines_of(&self, tier: Tier) -> Vec<MachineId> {
        self.parts().into_iter().filter(|(_, part)| self.tier(*part) == tier).map(|(id, _)| id).collect()
    }

    /// Returns the machines that take the clients' requests: the load balancers, else the app servers, else the proxies.
    pub fn entry_points(&self) -> &[MachineId] {
        let ServiceLayout { load_balancers, apps, .. } = &self.service;
        [load_balancers, apps].into_iter().find(|tier| !tier.is_empty()).map_or(self.fronts(), Vec::as_slice)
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
        self.service.is_some() || self.ingress.is_some() || self.placement.is_some()
    }

    /// Returns the options of the load balancers of a service or a pool.
    pub fn load_balancers(&self) -> Option<&BalancerConfig> {
        match &self.system {
            SystemKind::Pool(pool) => Some(&pool.balancer),
            _ => self.service.as_ref()?.load_balancers.as_ref(),
        }
    }
}
