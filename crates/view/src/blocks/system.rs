//! The block diagram of a scenario's system.

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::MachineId;
use ha_lab_study::predict::{Prediction, Rates};
use ha_lab_study::projection::{ReliabilityAssumptions, manager, shape};
use ha_lab_systems::ha::shape::Masters;
use ha_lab_text::{Lang, Names};
use ha_lab_theory::blocks::Block;

const HOUR_US: f64 = 3.6e9;

/// Builds the diagram of what a scenario's service depends on. With shards, that is one shard.
///
/// All machines get the failure rates of a study of years. A failover is a block in series: it begins whenever the master fails, and
/// lasts as long as predicted from the settings.
pub fn of_scenario(scenario: &Scenario, lang: Lang) -> Block {
    let w = lang.numbers();
    let config = scenario.config(scenario.seed);
    let (layout, names) = (&config.layout, Names::in_scenario(scenario, &config));
    let assumed = ReliabilityAssumptions::usual(scenario);
    let rates = Rates { mttf_us: assumed.mttf_us as f64, mttr_us: assumed.mttr_us as f64 };
    let part = |name: &str| Block::part(name, rates.mttf_us / HOUR_US, rates.mttr_us / HOUR_US);
    let parts = |machines: &[MachineId]| machines.iter().map(|id| part(&names.heading(lang, *id))).collect::<Vec<_>>();
    let group = |name: &str, needed: usize, mut blocks: Vec<Block>| {
        if blocks.len() > 1 { Some(Block::parallel(name, needed as u32, blocks)) } else { blocks.pop() }
    };

    let (nodes, needed) = (usize::from(shape(scenario).nodes), usize::from(assumed.needed));
    let data = match layout.witness {
        _ if scenario.shape().masters == Masters::EachShard => {
            group(w.b_shard, needed, (1..=nodes).map(|number| part(&format!("{} {number}", w.b_replica))).collect())
        }
        // The witness can stand in for a node's vote, but not for a copy that a write needs.
        Some(witness) if needed < layout.majority() => {
            group(w.b_nodes, layout.majority(), parts(&[&layout.data[..], &[witness]].concat()))
        }
        _ => group(w.b_nodes, needed, parts(&layout.data[..nodes.min(layout.data.len())])),
    };
    // A master in failsafe mode, or one that ignores its lease, keeps serving without the manager.
    let members =
        manager(scenario).filter(|(_, _, lease)| lease.checked && !lease.failsafe).and_then(|(_, count, _)| {
            let count = usize::from(count).min(layout.members.len());
            group(w.b_manager, count / 2 + 1, parts(&layout.members[..count]))
        });
    let failover_us = Prediction::of(scenario, rates).failover_us().filter(|us| *us > 0.0 && nodes > needed);
    let blocks = [
        group(if layout.balancers.is_empty() { w.b_proxies } else { w.b_balancers }, 1, parts(layout.fronts())),
        data,
        failover_us.map(|us| Block::part(w.b_failover, rates.mttf_us / HOUR_US, (us / 1e3).ceil() * 1e3 / HOUR_US)),
        members,
        parts(layout.storage.as_slice()).pop(),
    ];
    Block::series("", blocks.into_iter().flatten().collect())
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
