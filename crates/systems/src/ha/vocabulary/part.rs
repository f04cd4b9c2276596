//! The kinds of machines, and the descriptor of each.
//!
//! Other code reads a [`MachineDescriptor`] instead of listing the kinds, so a new kind is described here once. Its process is booted
//! in `system.rs`.

use ha_lab_sim::MachineId;

use crate::ha::config::Layout;
use crate::ha::service::Tier;
use crate::ha::vocabulary::target::Target;

/// The role of one machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Part {
    /// A master or standby, with its index among the data nodes.
    Data(u8),
    /// A voter without data.
    Witness,
    /// A proxy, with its index among the proxies.
    Proxy(u8),
    /// The DNS server.
    Dns,
    /// The fencing device.
    Fencer,
    /// The on-call operator.
    Operator,
    /// A client group, with its index among the groups.
    Client(u8),
    /// The storage shared by all data nodes: a SAN or NAS volume.
    Storage,
    /// A load balancer of a pool or cluster, with its index among the balancers.
    Balancer(u8),
    /// A member of a cluster's manager ensemble, with its index among the members.
    Member(u8),
    /// A Sentinel, which monitors the master and its replicas and runs failovers, with its index among the Sentinels.
    Sentinel(u8),
    /// A load balancer in front of app servers, with its index in its tier.
    LoadBalancer(u8),
    /// An app server, with its index in its tier.
    App(u8),
    /// A cache node, with its index in its tier.
    Cache(u8),
    /// The non-critical service that app servers call.
    Dependency,
    /// The DNS service or global balancer in front of all tiers.
    Ingress,
    /// A Kubernetes node, by index.
    KubernetesNode(u8),
    /// The Kubernetes control plane.
    ControlPlane,
    /// The Kubernetes Service, which stands for kube-proxy on all nodes, and can't fail.
    KubernetesService,
}

/// The general properties of one kind of machine.
#[derive(Debug)]
pub struct MachineDescriptor {
    /// The role that its card has in the page's markup.
    pub role: &'static str,
    /// Its name in files.
    pub name: DefaultName,
    /// Returns the part with an index. A kind with only one machine ignores the index.
    pub part: fn(u8) -> Part,
    /// Returns the target with an index.
    pub target: fn(u8) -> Target,
    /// Returns the machines of this kind, by index.
    pub machines: fn(&Layout) -> &[MachineId],
    /// Its tier, except in a pool. [`Layout::tier`] covers pools too.
    pub(in crate::ha) tier: Tier,
    /// What it does.
    pub function: Function,
    /// Its position in a diagram that has the clients on the left and the failover machines on the right.
    pub rank: u8,
    /// Whether you can inject disk faults.
    pub has_disk: bool,
    /// Whether it has a timeout that you can fire early.
    pub has_timeout: bool,
}

/// The form of a machine's default name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DefaultName {
    /// A letter for each machine: A, B, C.
    Letter,
    /// A prefix and a number: P1, P2.
    Numbered(&'static str),
    /// A prefix and a number that form a host name, which is never capitalized: app-1, app-2.
    Host(&'static str),
    /// The abbreviation for the only machine: W.
    Fixed(&'static str),
    /// The English noun for the only machine, which is translated wherever it is shown.
    Noun(&'static str),
}

/// What a kind of machine does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Function {
    /// Sends requests.
    Client,
    /// Decides where callers connect: DNS, or a global balancer.
    Locator,
    /// Forwards requests: a proxy or a load balancer.
    Forwarder,
    /// Runs the application, which calls the data system.
    App,
    /// Answers the app servers' calls, beside the data system.
    SideServer,
    /// Is a node of the data system, or a pool's worker.
    Data,
    /// Stores the data of all data nodes.
    Storage,
    /// Chooses the master, together with the others of its kind.
    Decider,
    /// Takes part in a failover: a witness, fencing device or operator.
    Helper,
    /// Runs other machines: a Kubernetes node.
    Host,
}

static DATA: MachineDescriptor = MachineDescriptor {
    role: "worker",
    name: DefaultName::Letter,
    part: Part::Data,
    target: Target::Node,
    machines: |layout| &layout.data,
    tier: Tier::Database,
    function: Function::Data,
    rank: 7,
    has_disk: true,
    has_timeout: true,
};

static WITNESS: MachineDescriptor = MachineDescriptor {
    role: "witness",
    name: DefaultName::Fixed("W"),
    part: |_| Part::Witness,
    target: |_| Target::Witness,
    machines: |layout| layout.witness.as_slice(),
    tier: Tier::Database,
    function: Function::Helper,
    rank: 9,
    has_disk: true,
    has_timeout: true,
};

static PROXY: MachineDescriptor = MachineDescriptor {
    role: "proxy",
    name: DefaultName::Numbered("P"),
    part: Part::Proxy,
    target: Target::Proxy,
    machines: |layout| &layout.proxies,
    tier: Tier::Router,
    function: Function::Forwarder,
    rank: 6,
    has_disk: true,
    has_timeout: false,
};

static DNS: MachineDescriptor = MachineDescriptor {
    role: "dns",
    name: DefaultName::Fixed("DNS"),
    part: |_| Part::Dns,
    target: |_| Target::Dns,
    machines: |layout| layout.dns.as_slice(),
    tier: Tier::Router,
    function: Function::Locator,
    rank: 5,
    has_disk: true,
    has_timeout: false,
};

static FENCER: MachineDescriptor = MachineDescriptor {
    role: "fencer",
    name: DefaultName::Fixed("F"),
    part: |_| Part::Fencer,
    target: |_| Target::Fencer,
    machines: |layout| layout.fencer.as_slice(),
    tier: Tier::Database,
    function: Function::Helper,
    rank: 11,
    has_disk: true,
    has_timeout: false,
};

static OPERATOR: MachineDescriptor = MachineDescriptor {
    role: "operator",
    name: DefaultName::Fixed("O"),
    part: |_| Part::Operator,
    target: |_| Target::Operator,
    machines: |layout| layout.operator.as_slice(),
    tier: Tier::Database,
    function: Function::Helper,
    rank: 11,
    has_disk: true,
    has_timeout: true,
};

static CLIENT: MachineDescriptor = MachineDescriptor {
    role: "client",
    name: DefaultName::Numbered("S"),
    part: Part::Client,
    target: Target::ClientGroup,
    machines: |layout| &layout.clients,
    tier: Tier::Clients,
    function: Function::Client,
    rank: 0,
    has_disk: true,
    has_timeout: false,
};

static STORAGE: MachineDescriptor = MachineDescriptor {
    role: "storage",
    name: DefaultName::Fixed("V"),
    part: |_| Part::Storage,
    target: |_| Target::Storage,
    machines: |layout| layout.storage.as_slice(),
    tier: Tier::Database,
    function: Function::Storage,
    rank: 8,
    has_disk: true,
    has_timeout: false,
};

static BALANCER: MachineDescriptor = MachineDescriptor {
    role: "balancer",
    name: DefaultName::Numbered("L"),
    part: Part::Balancer,
    target: Target::Balancer,
    machines: |layout| &layout.balancers,
    tier: Tier::Router,
    function: Function::Forwarder,
    rank: 6,
    has_disk: true,
    has_timeout: false,
};

static MEMBER: MachineDescriptor = MachineDescriptor {
    role: "member",
    name: DefaultName::Numbered("M"),
    part: Part::Member,
    target: Target::Member,
    machines: |layout| &layout.members,
    tier: Tier::Database,
    function: Function::Decider,
    rank: 10,
    has_disk: true,
    has_timeout: true,
};

static SENTINEL: MachineDescriptor = MachineDescriptor {
    role: "sentinel",
    name: DefaultName::Numbered("Sentinel "),
    part: Part::Sentinel,
    target: Target::Sentinel,
    machines: |layout| &layout.sentinels,
    tier: Tier::Database,
    function: Function::Decider,
    rank: 10,
    has_disk: true,
    has_timeout: true,
};

static LOAD_BALANCER: MachineDescriptor = MachineDescriptor {
    role: "balancer",
    name: DefaultName::Host("lb-"),
    part: Part::LoadBalancer,
    target: Target::LoadBalancer,
    machines: |layout| &layout.service.load_balancers,
    tier: Tier::LoadBalancers,
    function: Function::Forwarder,
    rank: 2,
    has_disk: false,
    has_timeout: false,
};

static APP: MachineDescriptor = MachineDescriptor {
    role: "app",
    name: DefaultName::Host("app-"),
    part: Part::App,
    target: Target::App,
    machines: |layout| &layout.service.apps,
    tier: Tier::Apps,
    function: Function::App,
    rank: 3,
    has_disk: false,
    has_timeout: false,
};

static CACHE: MachineDescriptor = MachineDescriptor {
    role: "cache",
    name: DefaultName::Host("cache-"),
    part: Part::Cache,
    target: Target::Cache,
    machines: |layout| &layout.service.caches,
    tier: Tier::Cache,
    function: Function::SideServer,
    rank: 4,
    has_disk: false,
    has_timeout: false,
};

static DEPENDENCY: MachineDescriptor = MachineDescriptor {
    role: "dependency",
    name: DefaultName::Noun("dependency"),
    part: |_| Part::Dependency,
    target: |_| Target::Dependency,
    machines: |layout| layout.service.dependency.as_slice(),
    tier: Tier::Dependency,
    function: Function::SideServer,
    rank: 4,
    has_disk: false,
    has_timeout: false,
};

static INGRESS: MachineDescriptor = MachineDescriptor {
    role: "ingress",
    name: DefaultName::Noun("ingress"),
    part: |_| Part::Ingress,
    target: |_| Target::Ingress,
    machines: |layout| layout.service.ingress.as_slice(),
    tier: Tier::Ingress,
    function: Function::Locator,
    rank: 1,
    has_disk: false,
    has_timeout: false,
};

static KUBERNETES_SERVICE: MachineDescriptor = MachineDescriptor {
    role: "service",
    name: DefaultName::Fixed("Service"),
    part: |_| Part::KubernetesService,
    target: |_| Target::KubernetesService,
    machines: |layout| layout.service.kubernetes_service.as_slice(),
    tier: Tier::LoadBalancers,
    function: Function::Forwarder,
    rank: 2,
    has_disk: false,
    has_timeout: false,
};

static KUBERNETES_NODE: MachineDescriptor = MachineDescriptor {
    role: "node",
    name: DefaultName::Host("node-"),
    part: Part::KubernetesNode,
    target: Target::KubernetesNode,
    machines: |layout| &layout.service.kubernetes_nodes,
    tier: Tier::Kubernetes,
    function: Function::Host,
    rank: 12,
    has_disk: false,
    has_timeout: false,
};

static CONTROL_PLANE: MachineDescriptor = MachineDescriptor {
    role: "control-plane",
    name: DefaultName::Noun("control-plane"),
    part: |_| Part::ControlPlane,
    target: |_| Target::ControlPlane,
    machines: |layout| layout.service.control_plane.as_slice(),
    tier: Tier::Kubernetes,
    function: Function::Helper,
    rank: 13,
    has_disk: false,
    has_timeout: false,
};

/// All kinds, in the order of their machines' IDs.
pub static MACHINE_KINDS: &[&MachineDescriptor] = &[
    &DATA,
    &WITNESS,
    &PROXY,
    &DNS,
    &FENCER,
    &OPERATOR,
    &CLIENT,
    &STORAGE,
    &BALANCER,
    &MEMBER,
    &SENTINEL,
    &LOAD_BALANCER,
    &APP,
    &CACHE,
    &DEPENDENCY,
    &INGRESS,
    &KUBERNETES_SERVICE,
    &KUBERNETES_NODE,
    &CONTROL_PLANE,
];

impl Part {
    fn split(self) -> (&'static MachineDescriptor, u8) {
        match self {
            Self::Data(index) => (&DATA, index),
            Self::Witness => (&WITNESS, 0),
            Self::Proxy(index) => (&PROXY, index),
            Self::Dns => (&DNS, 0),
            Self::Fencer => (&FENCER, 0),
            Self::Operator => (&OPERATOR, 0),
            Self::Client(index) => (&CLIENT, index),
            Self::Storage => (&STORAGE, 0),
            Self::Balancer(index) => (&BALANCER, index),
            Self::Member(index) => (&MEMBER, index),
            Self::Sentinel(index) => (&SENTINEL, index),
            Self::LoadBalancer(index) => (&LOAD_BALANCER, index),
            Self::App(index) => (&APP, index),
            Self::Cache(index) => (&CACHE, index),
            Self::Dependency => (&DEPENDENCY, 0),
            Self::Ingress => (&INGRESS, 0),
            Self::KubernetesService => (&KUBERNETES_SERVICE, 0),
            Self::KubernetesNode(index) => (&KUBERNETES_NODE, index),
            Self::ControlPlane => (&CONTROL_PLANE, 0),
        }
    }

    /// Returns the descriptor of the machine's kind.
    pub fn descriptor(self) -> &'static MachineDescriptor {
        self.split().0
    }

    /// Returns the machine's index among those of its kind.
    pub fn index(self) -> u8 {
        self.split().1
    }

    /// Returns the fixed target for the machine.
    pub fn target(self) -> Target {
        let (kind, index) = self.split();
        (kind.target)(index)
    }

    /// Whether the machine serves requests in a service's tiers, so that it can have a gray failure.
    pub fn is_tier_server(self) -> bool {
        matches!(self.descriptor().function, Function::App | Function::SideServer)
    }
}

impl DefaultName {
    /// Whether there can be several machines with such a name.
    pub fn has_index(self) -> bool {
        !matches!(self, Self::Fixed(_) | Self::Noun(_))
    }

    pub(in crate::ha) fn with_index(self, index: u8) -> String {
        match self {
            Self::Letter => char::from(b'A' + index).to_string(),
            Self::Numbered(prefix) | Self::Host(prefix) => format!("{prefix}{}", u32::from(index) + 1),
            Self::Fixed(name) | Self::Noun(name) => name.to_owned(),
        }
    }
}

impl Layout {
    /// Returns the machine that `target` names, or `None` if it is a role or doesn't exist.
    pub fn machine(&self, target: Target) -> Option<MachineId> {
        let (kind, index) = target.part()?.split();
        (kind.machines)(self).get(usize::from(index)).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ha::ingress::{Ingress, TrafficManager};
    use crate::ha::pool::BalancerConfig;
    use crate::ha::service::{CacheConfig, DependencyConfig, Hop, ServiceConfig};

    #[test]
    fn each_descriptor_agrees_with_its_part_and_target() {
        for kind in MACHINE_KINDS {
            let part = (kind.part)(1);
            assert!(std::ptr::eq(part.descriptor(), *kind), "{part:?}");
            assert_eq!(part.target().part(), Some(part));
            assert_eq!(part.index(), u8::from(kind.name.has_index()), "{part:?}");
        }
    }

    #[test]
    fn the_tier_and_hop_of_each_kind_are_listed() {
        for kind in MACHINE_KINDS {
            let hop = kind.tier.descriptor().side_hop;
            assert_eq!(Tier::ALL.contains(&kind.tier), kind.tier != Tier::Kubernetes, "{:?}", kind.tier);
            assert!(hop.is_none_or(|hop| Hop::ALL.contains(&hop)), "{hop:?}");
            assert_eq!(hop.is_some(), kind.function == Function::SideServer, "{:?}", kind.tier);
        }
    }

    #[test]
    fn a_layout_with_every_kind_lists_its_machines_by_id() {
        let service = ServiceConfig {
            load_balancers: Some(BalancerConfig::default()),
            cache: Some(CacheConfig::default()),
            dependency: Some(DependencyConfig::default()),
            ..ServiceConfig::default()
        };
        let system = Layout::new(2, true, 2, true, true, true, 2).with_storage().with_balancers(2);
        let ingress = Ingress::Dns(TrafficManager::default());
        let layout = system.with_members(2).with_sentinels(2).with_service(Some(&service), Some(&ingress));
        // Kubernetes' Service takes the place of the load balancers.
        let pods = ServiceConfig {
            kubernetes: Some(crate::ha::kubernetes::KubernetesConfig::default()),
            ..ServiceConfig::default()
        };
        let layouts = [layout, Layout::new(1, false, 0, false, false, false, 1).with_service(Some(&pods), None)];
        for kind in MACHINE_KINDS {
            assert!(layouts.iter().any(|layout| !(kind.machines)(layout).is_empty()), "{:?}", (kind.part)(0));
        }
        for layout in layouts {
            for (index, (machine, part)) in layout.parts().into_iter().enumerate() {
                assert_eq!((machine.index(), layout.machine(part.target())), (index, Some(machine)), "{part:?}");
            }
        }
    }
}
