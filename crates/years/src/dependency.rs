//! A system model's dependencies other than its nodes: the manager, load balancers, app servers and shared storage.
//!
//! A [`Dependency`] is a separate group of machines with their own failures and repairs. It is up while enough of them
//! are up and one leads. Without it the service is down, unless `goes_on` is set (static stability). In that case
//! failover is suspended, and the leader serves for a limited time and then stops until the dependency recovers.

use serde::{Deserialize, Serialize};

use super::Cause;
use super::distribution::Distribution;
use super::model::{NODES, SHORTEST_US};

/// A dependency: a group of machines other than the nodes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Dependency {
    /// The kind of dependency.
    pub what: DependencyKind,
    /// The number of machines.
    pub nodes: u8,
    /// The number of machines that must be up.
    pub needed: u8,
    /// A machine's time to failure.
    pub up: Distribution,
    /// A machine's repair time. Each machine has its own crew.
    pub repair: Distribution,
    /// The recovery time after the group's leader fails, or after enough machines return.
    #[serde(default = "Distribution::none")]
    pub takeover: Distribution,
    /// The time between common-cause failures, which take down all running machines.
    #[serde(default)]
    pub common_cause: Option<Distribution>,
    /// How long the service keeps running without this dependency, with failover suspended. If absent, it stops
    /// immediately.
    #[serde(default)]
    pub goes_on: Option<Distribution>,
    /// Each machine's index in the model's `zones`, starting with the first machine. Unlisted machines are in no zone.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub zones: Vec<Option<u8>>,
}

/// The kind of a dependency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DependencyKind {
    /// The proxies or load balancers that route requests.
    Router,
    /// The storage that all nodes share.
    Storage,
    /// The manager that chooses the leader.
    Manager,
    /// The load balancers in front of the app servers.
    LoadBalancers,
    /// The app servers.
    Apps,
    /// Another service that the app servers call.
    Service,
    /// The cache, if the database can't take the load without it.
    Cache,
}

impl DependencyKind {
    /// Returns the cause under which its outages are counted.
    pub(super) fn cause(self) -> Cause {
        match self {
            Self::Storage => Cause::Storage,
            Self::Manager => Cause::Manager,
            Self::Router | Self::LoadBalancers | Self::Apps | Self::Service | Self::Cache => Cause::Router,
        }
    }
}

impl Dependency {
    /// Whether the machine counts and distributions are valid, in a model with this many zones.
    pub(super) fn is_possible(&self, zones: usize) -> bool {
        let valid_zones =
            self.zones.len() <= self.nodes.into() && self.zones.iter().flatten().all(|zone| usize::from(*zone) < zones);
        let valid_counts = (1..=NODES).contains(&self.nodes) && (1..=self.nodes).contains(&self.needed);
        let valid_uptimes = self
            .times_to_failure()
            .all(|distribution| distribution.is_possible() && distribution.mean_us() >= SHORTEST_US);
        let durations = [Some(&self.repair), Some(&self.takeover), self.goes_on.as_ref()];
        valid_zones && valid_counts && valid_uptimes && durations.into_iter().flatten().all(Distribution::is_possible)
    }

    /// Returns the time-to-failure distributions.
    pub(super) fn times_to_failure(&self) -> impl Iterator<Item = &Distribution> {
        [&self.up].into_iter().chain(&self.common_cause)
    }
}
