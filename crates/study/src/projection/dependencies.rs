//! A service's dependencies other than its nodes, and their failure rates.
//!
//! Routers and shared storage are in series with the nodes. A manager isn't: without its majority there is no failover,
//! but the current master keeps serving until its lease expires (static stability). In failsafe mode, or if the master
//! doesn't check its own clock, it serves indefinitely.

use ha_lab_engine::scenario::{LeaseConfig, Manager, Scenario, Target};
use ha_lab_sim::Micros;

use super::{NEVER, ReliabilityAssumptions, apart, together};
use crate::predict::election_us;
use crate::years::{Dependency, DependencyKind, Distribution};

/// Returns the scenario's manager, if any, with its member count and lease settings.
pub fn manager(scenario: &Scenario) -> Option<(&Manager, u8, &LeaseConfig)> {
    scenario.system.manager()
}

/// Returns all dependencies of the service, failing at the same rate as the nodes.
pub fn dependencies(scenario: &Scenario, assumed: &ReliabilityAssumptions) -> Vec<Dependency> {
    let mut supports = Vec::new();
    if let Some((manager, members, claim)) = manager(scenario) {
        let forever = claim.failsafe || !claim.checked;
        let runs_out = Distribution::Uniform {
            lo_us: claim.ttl_us.saturating_sub(claim.keep_alive_us),
            hi_us: claim.ttl_us.max(claim.keep_alive_us),
        };
        let takeover_us = election_us(scenario, manager, members, claim);
        supports.push(Dependency {
            takeover: Distribution::Constant { us: takeover_us as Micros },
            goes_on: Some(if forever { NEVER } else { runs_out }),
            ..group(DependencyKind::Manager, members, members / 2 + 1, assumed)
        });
    }
    let layout = scenario.layout();
    let count = layout.fronts().len() as u8;
    if count > 0 {
        // With two routers, clients switch to the other after a request times out.
        let to_clients = scenario.network.to_clients;
        let us = scenario.clients.timeout_us + 2 * (to_clients.lo_us + to_clients.hi_us);
        let takeover = Distribution::Constant { us: if count > 1 { us } else { 0 } };
        supports.push(Dependency { takeover, ..group(DependencyKind::Router, count, 1, assumed) });
    }
    if layout.storage.is_some() {
        supports.push(group(DependencyKind::Storage, 1, 1, assumed));
    }
    supports
}

fn group(what: DependencyKind, nodes: u8, needed: u8, assumed: &ReliabilityAssumptions) -> Dependency {
    let exponential = |mean_us| Distribution::Exponential { mean_us };
    Dependency {
        what,
        nodes,
        needed,
        up: exponential(apart(assumed, nodes)),
        repair: exponential(assumed.mttr_us),
        takeover: Distribution::Constant { us: 0 },
        common_cause: together(assumed, nodes),
        goes_on: None,
    }
}

/// Returns the scenario target for one machine of a dependency.
pub(super) fn machine(scenario: &Scenario, what: DependencyKind, place: u8) -> Target {
    match what {
        DependencyKind::Manager => Target::Member(place),
        DependencyKind::Storage => Target::Storage,
        DependencyKind::Router if scenario.shape().has_balancers => Target::Balancer(place),
        DependencyKind::Router => Target::Proxy(place),
    }
}
