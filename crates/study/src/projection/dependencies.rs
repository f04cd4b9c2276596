//! A service's dependencies other than its nodes, and their failure rates.
//!
//! Routers, shared storage and a service's tiers are in series with the nodes. A manager isn't: without its majority there is no failover,
//! but the current master keeps serving until its lease expires (static stability). In failsafe mode, or if the master
//! doesn't check its own clock, it serves indefinitely.

use ha_lab_engine::scenario::{Class, LeaseConfig, Manager, Scenario, Target};
use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::Config;

use super::{NEVER, ReliabilityAssumptions, common_cause, independent_mttf_us};
use crate::predict::{Series, TierModel, election_us, routers, tiers, zones};
use crate::years::{Dependency, DependencyKind, Distribution, YEAR_US};

/// Returns the scenario's manager, if any, with its member count and lease settings.
pub fn manager(scenario: &Scenario) -> Option<(&Manager, u8, &LeaseConfig)> {
    scenario.system.manager()
}

/// Returns the dependencies of the service that can fail.
pub fn dependencies(scenario: &Scenario, assumptions: &ReliabilityAssumptions) -> Vec<Dependency> {
    let config = scenario.config(scenario.seed);
    let assumed = |class| assumptions.for_class(scenario, class);
    let mut groups = Vec::new();
    if let Some(((manager, members, lease), assumed)) = manager(scenario).zip(assumed(Class::Members)) {
        let forever = lease.failsafe || !lease.checked;
        let expiry = Distribution::Uniform {
            lo_us: lease.ttl_us.saturating_sub(lease.keep_alive_us),
            hi_us: lease.ttl_us.max(lease.keep_alive_us),
        };
        let takeover_us = election_us(scenario, manager, members, lease);
        groups.push(Dependency {
            takeover: Distribution::Constant { us: takeover_us as Micros },
            goes_on: Some(if forever { NEVER } else { expiry }),
            ..group(
                DependencyKind::Manager,
                &config.layout.members[..members.into()],
                members / 2 + 1,
                &config,
                &assumed,
            )
        });
    }
    let of_tier = |tier: TierModel| {
        let assumed = assumed(tier.class(scenario))?;
        let mut dependency = group(kind_of(tier.part), &tier.machines, tier.needed, &config, &assumed);
        dependency.takeover = Distribution::Constant { us: tier.takeover_us as Micros };
        if tier.share < 1.0 {
            dependency.up = Distribution::Exponential { mean_us: tier.effective(assumed.rates()).mttf_us as Micros };
        }
        Some(dependency)
    };
    groups.extend(routers(scenario).and_then(of_tier));
    let storage = config.layout.storage.zip(assumed(Class::Storage));
    groups.extend(storage.map(|(storage, assumed)| group(DependencyKind::Storage, &[storage], 1, &config, &assumed)));
    let tiers = tiers(scenario);
    let shortages: Vec<_> =
        tiers.iter().filter_map(|tier| shortage(scenario, tier, &config, &assumed(tier.class(scenario))?)).collect();
    groups.extend(tiers.into_iter().filter_map(of_tier));
    groups.extend(shortages);
    groups
}

/// Returns a single machine whose downtime equals the requests that too few app servers reject. Simulated years know only up and down.
fn shortage(
    scenario: &Scenario,
    tier: &TierModel,
    config: &Config,
    assumptions: &ReliabilityAssumptions,
) -> Option<Dependency> {
    let (rates, all) = (assumptions.rates(), tier.machines.len() as u32);
    let usual = tier.shortage(all, rates.share());
    let by_zones = zones(scenario, rates).into_iter().filter(|model| !model.is_single_point).map(|model| {
        let is_inside =
            |id: &&MachineId| config.placement.as_ref().and_then(|places| places.zone(**id)) == Some(model.zone);
        let left = all - tier.machines.iter().filter(is_inside).count() as u32;
        model.rates.share().down * (tier.shortage(left, rates.share()) - usual)
    });
    let mttf_us = rates.with_unavailability(usual + by_zones.sum::<f64>())?.mttf_us as Micros;
    (mttf_us < 1_000 * YEAR_US).then(|| Dependency {
        up: Distribution::Exponential { mean_us: mttf_us },
        zones: Vec::new(),
        ..group(DependencyKind::Apps, &tier.machines[..1], 1, config, assumptions)
    })
}

fn group(
    kind: DependencyKind,
    machines: &[MachineId],
    needed: u8,
    config: &Config,
    assumptions: &ReliabilityAssumptions,
) -> Dependency {
    let (exponential, nodes) = (|mean_us| Distribution::Exponential { mean_us }, machines.len() as u8);
    let zones = config.placement.iter().flat_map(|placement| machines.iter().map(|machine| placement.zone(*machine)));
    Dependency {
        what: kind,
        nodes,
        needed,
        up: exponential(independent_mttf_us(assumptions, nodes)),
        repair: exponential(assumptions.mttr_us),
        takeover: Distribution::Constant { us: 0 },
        common_cause: common_cause(assumptions, nodes),
        goes_on: None,
        zones: zones.collect(),
    }
}

/// Returns the kind of dependency that a component in series is in simulated years.
fn kind_of(part: Series) -> DependencyKind {
    match part {
        Series::Router => DependencyKind::Router,
        Series::Storage => DependencyKind::Storage,
        Series::Manager => DependencyKind::Manager,
        Series::LoadBalancers => DependencyKind::LoadBalancers,
        Series::Apps => DependencyKind::Apps,
        Series::Cache => DependencyKind::Cache,
        Series::Dependency => DependencyKind::Service,
        Series::Nodes | Series::Zones => unreachable!("the nodes and zones are parts of the system model itself"),
    }
}

/// Returns the scenario target for one machine of a dependency.
pub(super) fn machine(scenario: &Scenario, kind: DependencyKind, index: u8) -> Target {
    match kind {
        DependencyKind::Manager => Target::Member(index),
        DependencyKind::Storage => Target::Storage,
        DependencyKind::Router if scenario.shape().has_balancers => Target::Balancer(index),
        DependencyKind::Router => Target::Proxy(index),
        DependencyKind::LoadBalancers => Target::LoadBalancer(index),
        DependencyKind::Apps => Target::App(index),
        DependencyKind::Cache => Target::Cache(index),
        DependencyKind::Service => Target::Dependency,
    }
}
