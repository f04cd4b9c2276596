//! No data system: the pods of a Deployment answer requests by themselves.

use ha_lab_systems::ha::config::SystemKind;
use ha_lab_systems::ha::options::{Field, HasOptions};
use ha_lab_systems::ha::{self, Layout, Shape};
use serde::{Deserialize, Serialize};

use crate::scenario::rules::Checker;
use crate::scenario::systems::{NodeOption, ProcessConfig, Surroundings, System};
use crate::scenario::{Actual, Clients, Jvm, KubernetesRule, Redundancy, Router, SingleNode, Target, Theory};

/// A service on Kubernetes without a database. It has no options.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Stateless {}

impl HasOptions for Stateless {
    const OPTIONS: &'static [Field] = &[];
}

impl System for Stateless {
    fn shape(&self) -> Shape {
        ha::pool::SHAPE
    }

    fn layout(&self, surroundings: Surroundings) -> Layout {
        Layout::new(0, false, 0, false, false, false, surroundings.client_groups)
    }

    fn process_config(&self, _: &Layout, _: Jvm) -> ProcessConfig {
        let nodes = SingleNode { write_us: 0, read_us: 0, ..SingleNode::default() }.node();
        ProcessConfig { system: SystemKind::Stateless, nodes, cold_start: false, reads_anywhere: false }
    }

    fn check(&self, rules: &mut Checker<'_>) {
        let scenario = rules.scenario;
        if scenario.kubernetes().is_none() {
            rules.refuse(KubernetesRule::NeedsKubernetes.into(), Actual::literal("stateless"), &["system", "service"]);
        }
        let of_database = [
            ("router", scenario.router != Router::default()),
            ("clients.reads_anywhere", scenario.clients.reads_anywhere),
            ("service.cache", scenario.service.as_ref().is_some_and(|service| service.cache.is_some())),
        ];
        for (path, _) in of_database.into_iter().filter(|(_, is_set)| *is_set) {
            rules.refuse(KubernetesRule::NeedsDatabase.into(), Actual::literal(path), &[path, "system"]);
        }
    }

    fn redundancy(&self, _: &Clients) -> Redundancy {
        Redundancy { nodes: 0, needed: 0 }
    }

    fn node_option(&self) -> Option<NodeOption> {
        None
    }

    fn count_mut(&mut self, _: Target) -> Option<(&mut u8, usize)> {
        None
    }

    fn theory(&self) -> Theory<'_> {
        Theory::None
    }
}
