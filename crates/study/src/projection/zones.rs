//! The zones of a scenario, as common causes in its long-term model.

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::Micros;

use super::{MIN_REALISTIC_MTTF_US, ReliabilityAssumptions, has_realistic_faults, voting_witness};
use crate::predict::{ZoneModel, recurring_rates, replicas, zones};
use crate::years::{Dependency, Distribution, YEAR_US, Zone};

/// Returns the zones that hold a node or a machine of a dependency, with their indexes in the scenario.
///
/// The model has no Sentinels, so a zone that is a single point of failure is given all nodes.
pub(super) fn modelled(
    scenario: &Scenario,
    assumptions: &ReliabilityAssumptions,
    dependencies: &[Dependency],
) -> Vec<(u8, Zone)> {
    let config = scenario.config(scenario.seed);
    let mut replicas = replicas(scenario, &config);
    replicas.extend(voting_witness(scenario, assumptions));
    let exponential = |us: f64| Distribution::Exponential { mean_us: (us as Micros).min(1_000 * YEAR_US) };
    let modelled = |ZoneModel { zone, rates, is_single_point, .. }| {
        let given = recurring_rates(scenario, zone).filter(|given| given.mttf_us >= MIN_REALISTIC_MTTF_US as f64);
        let rates = given.or((!has_realistic_faults(scenario)).then_some(rates))?;
        let is_inside =
            |node| is_single_point || config.placement.as_ref().and_then(|places| places.zone(node)) == Some(zone);
        let nodes: Vec<u8> =
            (0..).zip(&replicas).filter(|(_, node)| is_inside(**node)).map(|(index, _)| index).collect();
        let is_used = !nodes.is_empty() || dependencies.iter().any(|dependency| dependency.zones.contains(&Some(zone)));
        is_used.then(|| (zone, Zone { nodes, up: exponential(rates.mttf_us), repair: exponential(rates.mttr_us) }))
    };
    zones(scenario, assumptions.rates()).into_iter().filter_map(modelled).collect()
}

/// Replaces the scenario's zone indexes in the dependencies with those of the model, and returns the model's zones.
pub(super) fn renumber(modelled: Vec<(u8, Zone)>, dependencies: &mut [Dependency]) -> Vec<Zone> {
    for zone in dependencies.iter_mut().flat_map(|dependency| &mut dependency.zones) {
        *zone = modelled.iter().position(|(index, _)| Some(*index) == *zone).map(|position| position as u8);
    }
    modelled.into_iter().map(|(_, zone)| zone).collect()
}
