//! The target of an action: a fixed machine, or a role.

use ha_lab_sim::MachineId;
use serde::{Deserialize, Serialize};

use crate::ha::config::{Layout, Part};

/// The target of an action. In JSON: `"master"`, or `{"node": 1}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Target {
    /// The node that became master most recently (in the newest epoch), even if it is down now.
    Master,
    /// The most up-to-date standby that is up.
    Standby,
    /// The node that was master before the present one.
    OldMaster,
    /// A data node, by index. Node 0 is the preferred master.
    Node(u8),
    /// The witness, which votes but stores no data.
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
    #[serde(rename = "site")]
    ClientGroup(u8),
    /// The storage that all data nodes share.
    Storage,
    /// A load balancer that is part of a `pool` or a `cluster`, by index. For one in `service`, use `load_balancer`.
    Balancer(u8),
    /// A server of the manager (etcd or ZooKeeper), by index.
    Member(u8),
    /// The server that leads the manager's ensemble when the action runs.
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
    /// A Kubernetes node, by index.
    KubernetesNode(u8),
    /// The Kubernetes control plane.
    ControlPlane,
    /// The Kubernetes Service. It represents kube-proxy on all nodes, and can't be made to fail.
    KubernetesService,
    /// The machine that holds keepalived's virtual IP, or held it last, even if it is down now.
    VipHolder,
}

impl Target {
    /// Returns the fixed target for a machine.
    pub fn of(layout: &Layout, machine: MachineId) -> Self {
        layout.part(machine).target()
    }

    /// Returns the machine that a fixed target names, or `None` for a role.
    #[doc(hidden)]
    pub fn part(self) -> Option<Part> {
        Some(match self {
            Self::Master | Self::Standby | Self::OldMaster | Self::Leader | Self::VipHolder => return None,
            Self::Node(index) => Part::Data(index),
            Self::Witness => Part::Witness,
            Self::Proxy(index) => Part::Proxy(index),
            Self::Dns => Part::Dns,
            Self::Fencer => Part::Fencer,
            Self::Operator => Part::Operator,
            Self::ClientGroup(index) => Part::Client(index),
            Self::Storage => Part::Storage,
            Self::Balancer(index) => Part::Balancer(index),
            Self::Member(index) => Part::Member(index),
            Self::Sentinel(index) => Part::Sentinel(index),
            Self::LoadBalancer(index) => Part::LoadBalancer(index),
            Self::App(index) => Part::App(index),
            Self::Cache(index) => Part::Cache(index),
            Self::Dependency => Part::Dependency,
            Self::Ingress => Part::Ingress,
            Self::KubernetesNode(index) => Part::KubernetesNode(index),
            Self::ControlPlane => Part::ControlPlane,
            Self::KubernetesService => Part::KubernetesService,
        })
    }

    /// Whether the target is a fixed machine rather than a role.
    pub fn is_place(self) -> bool {
        self.part().is_some()
    }
}
