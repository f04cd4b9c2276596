//! Looks up the roles of the data nodes that are running, and the rules that keep them from a role.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::product::Hold;
use ha_lab_systems::ha::shards::Worker;
use ha_lab_systems::ha::{Ha, Node};

use super::belief::sole_data_node;
use super::chain::is_master;
use super::quorum::running;

/// Returns the data nodes that are running and have one of these roles, for any shard.
pub(super) fn with_role(world: &World<Ha>, roles: &[Role]) -> Vec<MachineId> {
    let has_role = |process: &Node| {
        roles.contains(&process.role()) || process.data_nodes().any(|node| roles.contains(&node.role()))
    };
    let data = world.config().layout.data.iter().copied();
    data.filter(|id| running(world, *id).is_some_and(has_role)).collect()
}

/// Whether the system has masters, and a shard has none that is running.
pub(super) fn lacks_master(world: &World<Ha>) -> bool {
    let data = &world.config().layout.data;
    world.config().shape().has_roles()
        && (0..world.config().shards()).any(|shard| !data.iter().any(|id| is_master(world, *id, shard)))
}

/// Returns why the real program's own rules exclude a data node.
pub(super) fn hold(process: &Node) -> Option<Hold> {
    process.holder().and_then(Worker::ineligible).map(Hold::Patroni).or_else(|| sole_data_node(process)?.hold())
}

/// Returns the first running candidate and what excludes it, if the real program's rules exclude all of them.
pub(super) fn all_held(world: &World<Ha>) -> Option<(MachineId, Hold)> {
    let config = world.config();
    let candidates = config.layout.data.iter().enumerate().filter(|(index, _)| config.is_candidate(*index));
    let holds = candidates.filter_map(|(_, id)| Some(hold(running(world, *id)?).map(|hold| (*id, hold))));
    holds.collect::<Option<Vec<_>>>()?.into_iter().next()
}
