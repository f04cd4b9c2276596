//! The built-in files of each generator.
//!
//! A drill's number selects its kind by position. Any change to a list, or to a file other than in its texts, needs a new generator.

use std::sync::LazyLock;

use ha_lab_engine::scenario::Scenario;
use ha_lab_systems::ha::ingress::Ingress;

use crate::{Group, Kind, Monitoring};

macro_rules! files {
    ($($name:literal),*) => {
        &[$(include_str!(concat!("../../../assets/drills/", $name, ".yaml"))),*]
    };
}

#[rustfmt::skip]
const FIRST: &[&str] = files!(
    "kinds/gray-failure", "kinds/bad-release", "kinds/slow-dependency", "kinds/traffic-spike", "kinds/retry-storm",
    "generator-1/cache-stampede", "kinds/full-disk", "kinds/slow-disk", "kinds/lost-majority", "kinds/one-way-partition",
    "kinds/split-brain", "kinds/stuck-virtual-ip", "kinds/zone-loss"
);

/// The kinds that generator 2 adds. They replace those of the same name.
#[rustfmt::skip]
const SECOND: &[&str] = files!(
    "kinds/cache-stampede", "kinds/dead-master", "kinds/isolated-master", "kinds/unmonitored-master", "kinds/eager-shedding",
    "kinds/spike-with-shedding", "kinds/tight-bulkhead", "kinds/hung-dependency", "kinds/dead-node", "kinds/bad-rollout",
    "kinds/unreachable-node", "kinds/forgotten-cordon"
);

/// The first screen gives these causes away, so generator 2 has them only at level 2.
const NOT_HARD: [&str; 4] = ["lost-majority", "split-brain", "stuck-virtual-ip", "zone-loss"];

pub const SYSTEMS: [(&str, &str); 3] = [
    ("shop", include_str!("../../../assets/drills/systems/shop.yaml")),
    ("two-zones", include_str!("../../../assets/drills/systems/two-zones.yaml")),
    ("kubernetes", include_str!("../../../assets/drills/systems/kubernetes.yaml")),
];
pub(crate) const DESIGN_CHANGES: &str = include_str!("../../../assets/drills/design-changes.yaml");
pub(crate) const DISTRACTIONS: &str = include_str!("../../../assets/drills/distractions.yaml");
pub(crate) const KUBERNETES_DISTRACTIONS: &str = include_str!("../../../assets/drills/distractions-kubernetes.yaml");

fn read(files: &[&str]) -> Vec<Kind> {
    files.iter().map(|source| Kind::read(source).expect("the built-in kinds are valid")).collect()
}

static FIRST_KINDS: LazyLock<Vec<Kind>> = LazyLock::new(|| read(FIRST));
static SECOND_KINDS: LazyLock<Vec<Kind>> = LazyLock::new(|| {
    let (mut kinds, added) = (FIRST_KINDS.clone(), read(SECOND));
    kinds.retain(|kind| added.iter().all(|other| other.name != kind.name));
    for kind in kinds.iter_mut().filter(|kind| NOT_HARD.contains(&kind.name.as_str())) {
        kind.levels = vec![2];
    }
    kinds.extend(added);
    kinds
});

/// Returns a generator's kinds, or none if this release doesn't have that generator.
pub fn kinds(generator: u32) -> &'static [Kind] {
    match generator {
        1 => &FIRST_KINDS,
        2 => &SECOND_KINDS,
        _ => &[],
    }
}

/// Whether a system has the parts that the built-in kind of this name is about.
pub(crate) fn can_occur(kind: &str, scenario: &Scenario, monitoring: &Monitoring) -> bool {
    let has = |group| monitoring.group(group).next().is_some();
    match kind {
        "dead-node" | "bad-rollout" | "unreachable-node" | "forgotten-cordon" => has(Group::Node),
        "slow-dependency" | "tight-bulkhead" | "hung-dependency" => has(Group::Dependency),
        "cache-stampede" => has(Group::Cache),
        "stuck-virtual-ip" => matches!(scenario.ingress, Some(Ingress::Keepalived(_))),
        "zone-loss" => !monitoring.zones.is_empty(),
        _ => true,
    }
}
