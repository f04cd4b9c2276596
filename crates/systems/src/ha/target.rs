//! The target of an action: a fixed machine, or a role.

use ha_lab_sim::MachineId;
use serde::{Deserialize, Serialize};

use super::config::{Layout, Part};

/// The target of an action. In JSON: `"master"`, or `{"node": 1}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Target {
    /// The node that believes it is master in the newest epoch, whether or not it is up.
    Master,
    /// The most up-to-date standby that is up.
    Standby,
    /// The node that was master before the present one.
    OldMaster,
    /// A data node, by index; 0 is the preferred master.
    Node(u8),
    /// The voter without data.
    Witness,
    /// A proxy, by index.
    Proxy(u8),
    /// The DNS server.
    Dns,
    /// The fencing device.
    Fencer,
    /// The on-call operator.
    Operator,
    /// A client group, by index.
    Site(u8),
    /// The storage that all data nodes share.
    Storage,
    /// A pool's load balancer, by index.
    Balancer(u8),
    /// A member of a cluster's manager, by index.
    Member(u8),
    /// The leader of the manager ensemble at that time.
    Leader,
    /// A Sentinel, by index.
    Sentinel(u8),
    /// A service's load balancer, by index.
    LoadBalancer(u8),
    /// An app server, by index.
    App(u8),
    /// A cache node, by index.
    Cache(u8),
    /// The non-critical service that app servers call.
    Dependency,
    /// The DNS service or global balancer in front of all tiers.
    Ingress,
}

impl Target {
    /// Returns the fixed target for a machine.
    pub fn of(layout: &Layout, machine: MachineId) -> Self {
        match layout.part(machine) {
            Part::Data(index) => Self::Node(index),
            Part::Witness => Self::Witness,
            Part::Proxy(index) => Self::Proxy(index),
            Part::Dns => Self::Dns,
            Part::Fencer => Self::Fencer,
            Part::Operator => Self::Operator,
            Part::Client(index) => Self::Site(index),
            Part::Storage => Self::Storage,
            Part::Balancer(index) => Self::Balancer(index),
            Part::Member(index) => Self::Member(index),
            Part::Sentinel(index) => Self::Sentinel(index),
            Part::LoadBalancer(index) => Self::LoadBalancer(index),
            Part::App(index) => Self::App(index),
            Part::Cache(index) => Self::Cache(index),
            Part::Dependency => Self::Dependency,
            Part::Ingress => Self::Ingress,
        }
    }

    /// Whether the target is a fixed machine rather than a role.
    pub fn is_place(self) -> bool {
        !matches!(self, Self::Master | Self::Standby | Self::OldMaster | Self::Leader)
    }
}
