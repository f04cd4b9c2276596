//! Puts machines on shared hosts. A host is a zone without latency, so that the review fails it as a whole.

use ha_lab_engine::scenario::{self, Scenario, Target};
use ha_lab_systems::sort;
use serde_json::{Map, json};

use crate::{Import, ImportError, Problem};

/// Returns the servers, with the names that an operator can give for them.
fn servers(scenario: &Scenario) -> Vec<(Target, String)> {
    let layout = scenario.layout();
    let named = |on: Target| {
        let own = scenario.machines.names.iter().find(|named| named.on == on).map(|named| named.name.clone());
        let default = match on {
            Target::Member(index) => Some(format!("etcd{}", index + 1)),
            Target::Sentinel(index) => Some(format!("sentinel{}", index + 1)),
            _ => None,
        };
        Some((on, own.or(default)?))
    };
    layout.parts().into_iter().filter_map(|(machine, _)| named(Target::of(&layout, machine))).collect()
}

pub(super) fn place(scenario: Scenario, hosts: &[Vec<String>]) -> Result<Scenario, ImportError> {
    if hosts.is_empty() {
        return Ok(scenario);
    }
    let names: Vec<String> = servers(&scenario).into_iter().map(|(_, name)| name).collect();
    if let Some(unknown) = hosts.iter().flatten().find(|name| !names.contains(name)) {
        return Err(Problem::NoSuchMachine(unknown.clone(), names).into());
    }
    let zones: Map<_, _> = sort::into_tree(
        hosts.iter().zip(1..).map(|(machines, number): (_, u32)| (format!("shared-host-{number}"), json!(machines))),
    );
    let text = format!("{}zones: {}\nlatency: {{between_zones: 0ms}}\n", scenario::to_yaml(&scenario), json!(zones));
    Ok(scenario::read(&text).map_err(Problem::Scenario)?)
}

impl Import {
    /// Returns the names of the machines that [`Options::same_host`](crate::Options::same_host) can list.
    #[doc(hidden)]
    pub fn machine_names(&self) -> Vec<String> {
        servers(&self.scenario).into_iter().map(|(_, name)| name).collect()
    }
}
