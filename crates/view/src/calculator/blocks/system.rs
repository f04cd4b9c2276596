//! The block diagram of a scenario's system.

use crate::text::series;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::MachineId;
use ha_lab_study::predict::{Prediction, Rates, TierModel, ZoneModel, routers, tiers, zones};
use ha_lab_study::projection::{ReliabilityAssumptions, manager, shape, voting_witness};
use ha_lab_systems::ha::shape::Masters;
use ha_lab_text::{Lang, Names};
use ha_lab_theory::blocks::{Block, Kind, KnownPart};
use ha_lab_theory::{Share, YEAR_HOURS};

const HOUR_US: f64 = 3.6e9;
/// A shortage that is rarer than once in a thousand years gets no block.
const MAX_MTTF_US: f64 = 1_000.0 * YEAR_HOURS * HOUR_US;

/// Builds the diagram of what a scenario's service depends on. With shards, that is one shard.
///
/// All machines get the failure rates of a study of years. A failover is a block in series: it begins whenever the master fails, and
/// lasts as long as predicted from the settings. A service's tiers come first, and its zones last.
pub fn of_scenario(scenario: &Scenario, lang: Lang) -> Block {
    let w = lang.numbers();
    let config = scenario.config(scenario.seed);
    let (layout, names) = (&config.layout, Names::in_scenario(scenario, &config));
    let assumed = ReliabilityAssumptions::usual(scenario);
    let rates = assumed.rates();
    let part = |name: &str| part_with(name, rates);
    let outage = |name: &str, us: f64| part_with(name, Rates { mttr_us: (us / 1e3).ceil() * 1e3, ..rates });
    let parts = |machines: &[MachineId]| machines.iter().map(|id| part(&names.heading(lang, *id))).collect::<Vec<_>>();
    let group = |name: &str, needed: usize, mut blocks: Vec<Block>| {
        if blocks.len() > 1 { Some(Block::parallel(name, needed as u32, blocks)) } else { blocks.pop() }
    };

    let tier = |name: &str, tier: &TierModel| {
        let machines = match tier.machines[..] {
            [_] if tier.is_unchecked => vec![part(name)],
            [only] => vec![part_with(&names.heading(lang, only), tier.effective(rates))],
            _ => parts(&tier.machines),
        };
        let takeover = Some(tier.takeover_us).filter(|us| *us > 0.0 && scenario.is_service());
        let ingress = scenario.ingress.as_ref().filter(|_| layout.entry_points().contains(&tier.machines[0]));
        [
            group(name, tier.needed.into(), machines),
            takeover.map(|us| outage(series::takeover(lang, ingress), us)),
            // Whole hours are enough for a field that the user can edit.
            tier.shortage_rates(rates)
                .map(|rates| Rates { mttf_us: (rates.mttf_us / HOUR_US).ceil() * HOUR_US, ..rates })
                .filter(|rates| rates.mttf_us <= MAX_MTTF_US)
                .map(|rates| part_with(series::shortage(lang), rates)),
        ]
    };
    let mut blocks: Vec<_> =
        tiers(scenario).iter().flat_map(|model| tier(series::name(lang, model.part), model)).collect();
    let routers_name = if layout.balancers.is_empty() { w.b_proxies } else { w.b_balancers };
    blocks.extend(routers(scenario).iter().flat_map(|model| tier(routers_name, model)));

    let nodes_name = if scenario.service.is_some() { w.b_database } else { w.b_nodes };
    let (nodes, needed) = (usize::from(shape(scenario).nodes), usize::from(assumed.needed));
    let data = match voting_witness(scenario, &assumed) {
        _ if scenario.shape().masters == Masters::EachShard => {
            group(w.b_shard, needed, (1..=nodes).map(|number| part(&format!("{} {number}", w.b_replica))).collect())
        }
        Some(witness) => group(nodes_name, layout.majority(), parts(&[&layout.data[..], &[witness]].concat())),
        _ => group(nodes_name, needed, parts(&layout.data[..nodes.min(layout.data.len())])),
    };
    // A master in failsafe mode, or one that ignores its lease, keeps serving without the manager.
    let members =
        manager(scenario).filter(|(_, _, lease)| lease.checked && !lease.failsafe).and_then(|(_, count, _)| {
            let count = usize::from(count).min(layout.members.len());
            group(w.b_manager, count / 2 + 1, parts(&layout.members[..count]))
        });
    let failover_us = Prediction::of(scenario, rates).failover_us().filter(|us| *us > 0.0 && nodes > needed);
    blocks.extend([
        data,
        failover_us.map(|us| outage(w.b_failover, us)),
        members,
        parts(layout.storage.as_slice()).pop(),
    ]);
    blocks.extend(zones(scenario, rates).iter().map(|model| zone(model, &names, lang)));
    Block::series("", blocks.into_iter().flatten().collect())
}

fn part_with(name: &str, rates: Rates) -> Block {
    Block::part(name, rates.mttf_us / HOUR_US, rates.mttr_us / HOUR_US)
}

/// Returns a zone's block. Unless the zone is a single point of failure, it is in parallel with the rest of the service, because
/// a diagram can't share a machine between its tier and its zone.
fn zone(model: &ZoneModel, names: &Names, lang: Lang) -> Option<Block> {
    let name = series::zone(lang, &names.zone(lang, model.zone));
    let zone = part_with(&name, model.rates);
    if model.is_single_point {
        return Some(zone);
    }
    // A few digits are enough for a field that the user can edit.
    let risk = format!("{:.3e}", model.risk).parse().ok().filter(|risk| (1e-12..1.0).contains(risk))?;
    let rest = KnownPart { availability: Share::but(risk), mttr_hours: model.rates.mttr_us / HOUR_US };
    Some(Block::parallel(
        &name,
        1,
        vec![zone, Block { name: series::other_zones(lang).into(), kind: Kind::Known(rest) }],
    ))
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset, presets};

    use super::*;

    /// Returns how many machines each block of the series needs, and has.
    fn structure(name: &str) -> Vec<(usize, usize)> {
        let root = of_scenario(&parse(preset(name).expect("built in").json).expect("valid"), Lang::En);
        root.blocks().iter().map(|block| (block.needed(), block.blocks().len().max(1))).collect()
    }

    #[test]
    fn the_diagram_has_the_machines_of_the_scenario() {
        assert_eq!(structure("crash"), [(1, 1), (2, 3), (1, 1)], "proxy, nodes, failover");
        assert_eq!(structure("split-brain-prevented"), [(2, 3), (1, 1)], "a pair with its witness, failover");
        assert_eq!(structure("majority-loss"), [(3, 5), (1, 1)]);
        assert_eq!(structure("worker-crash"), [(1, 1), (1, 2), (1, 1), (2, 3)], "balancer, shard, failover, manager");
        assert_eq!(structure("two-proxies")[0], (1, 2));
    }

    #[test]
    fn every_built_in_scenario_has_a_diagram_with_a_result() {
        for preset in presets() {
            let answer = of_scenario(&parse(preset.json).expect("valid"), Lang::Zh).answer().expect(preset.name);
            assert!((0.9..1.0).contains(&answer.availability.up), "{}", preset.name);
        }
    }
}
