//! A service's dependencies other than its nodes, and their failure rates.
//!
//! Routers and shared storage are in series with the nodes. A manager isn't: without its majority there is no failover,
//! but the current master keeps serving until its lease expires (static stability). In failsafe mode, or if the master
//! doesn't check its own clock, it serves indefinitely.

use ha_lab_engine::scenario::{LeaseConfig, Manager, Scenario, Target};
use ha_lab_sim::Micros;

use super::{NEVER, ReliabilityAssumptions, common_cause, independent_mttf_us};
use crate::predict::election_us;
use crate::years::{Dependency, DependencyKind, Distribution};

/// Returns the scenario's manager, if any, with its member count and lease settings.
pub fn manager(scenario: &Scenario) -> Option<(&Manager, u8, &LeaseConfig)> {
    scenario.system.manager()
}

/// Returns all dependencies of the service, failing at the same rate as the nodes.
pub fn dependencies(scenario: &Scenario, assumptions: &ReliabilityAssumptions) -> Vec<Dependency> {
    let mut groups = Vec::new();
    if let Some((manager, members, lease)) = manager(scenario) {
        let forever = lease.failsafe || !lease.checked;
        let expiry = Distribution::Uniform {
            lo_us: lease.ttl_us.saturating_sub(lease.keep_alive_us),
            hi_us: lease.ttl_us.max(lease.keep_alive_us),
        };
        let takeover_us = election_us(scenario, manager, members, lease);
        groups.push(Dependency {
            takeover: Distribution::Constant { us: takeover_us as Micros },
            goes_on: Some(if forever { NEVER } else { expiry }),
            ..group(DependencyKind::Manager, members, members / 2 + 1, assumptions)
        });
    }
    let layout = scenario.layout();
    let count = layout.fronts().len() as u8;
    if count > 0 {
        // With two routers, clients switch to the other after a request times out.
        let to_clients = scenario.network.to_clients;
        let us = scenario.clients.timeout_us + 2 * (to_clients.lo_us + to_clients.hi_us);
        let takeover = Distribution::Constant { us: if count > 1 { us } else { 0 } };
        groups.push(Dependency { takeover, ..group(DependencyKind::Router, count, 1, assumptions) });
    }
    if layout.storage.is_some() {
        groups.push(group(DependencyKind::Storage, 1, 1, assumptions));
    }
    groups
}

fn group(kind: DependencyKind, nodes: u8, needed: u8, assumptions: &ReliabilityAssumptions) -> Dependency {
    let exponential = |mean_us| Distribution::Exponential { mean_us };
    Dependency {
        what: kind,
        nodes,
        needed,
        up: exponential(independent_mttf_us(assumptions, nodes)),
        repair: exponential(assumptions.mttr_us),
        takeover: Distribution::Constant { us: 0 },
        common_cause: common_cause(assumptions, nodes),
        goes_on: None,
    }
}

/// Returns the scenario target for one machine of a dependency.
pub(super) fn machine(scenario: &Scenario, kind: DependencyKind, index: u8) -> Target {
    match kind {
        DependencyKind::Manager => Target::Member(index),
        DependencyKind::Storage => Target::Storage,
        DependencyKind::Router if scenario.shape().has_balancers => Target::Balancer(index),
        DependencyKind::Router => Target::Proxy(index),
    }
}
