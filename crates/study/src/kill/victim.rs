//! Chooses the machine that gets the fault.

use ha_lab_engine::scenario::{Action, Scenario, Target};

use crate::failover;

/// The role of the machine that gets the fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Victim {
    /// The master or leader.
    Master,
    /// The machine to which keepalived gives the virtual IP.
    VipHolder,
    /// The first backend of a load balancer.
    Backend,
}

impl Victim {
    /// All roles. The first that a system has is its default.
    pub const ALL: [Self; 3] = [Self::Master, Self::VipHolder, Self::Backend];

    /// Returns the machine with this role, or `None` if the system has none.
    pub fn target(self, scenario: &Scenario) -> Option<Target> {
        let layout = scenario.layout();
        match self {
            Self::Master => failover::victim(scenario),
            Self::VipHolder => scenario.first_vip_holder(),
            Self::Backend if layout.is_on_kubernetes() => Some(Target::KubernetesNode(0)),
            Self::Backend if layout.is_pool() => Some(Target::Node(0)),
            Self::Backend => (!layout.service.load_balancers.is_empty()).then_some(Target::App(0)),
        }
    }

    /// Returns the machine that gets a fault. On Kubernetes, a backend's process is its pod's, and its machine is the node.
    pub fn target_of(self, fault: &str, scenario: &Scenario) -> Option<Target> {
        let hits_node = |node| {
            !matches!(fault, "process_crash" | "stop" | "crash_loop")
                && super::faults(node).iter().any(|(name, _)| name == fault)
        };
        match self.target(scenario)? {
            node @ Target::KubernetesNode(_) if !hits_node(node) => Some(Target::App(0)),
            target => Some(target),
        }
    }

    /// Returns the fault that kills only the program under an agent or beside keepalived, or `None` if this machine has neither.
    pub fn service_crash(self, scenario: &Scenario) -> Option<Action> {
        let on = self.target(scenario)?;
        match self {
            Self::Master => scenario.config(0).agent().map(|_| Action::DatabaseCrash { on }),
            Self::VipHolder => Some(Action::ServiceCrash { on }),
            Self::Backend => None,
        }
    }
}
