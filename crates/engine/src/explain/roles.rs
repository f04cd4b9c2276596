//! Looks up the roles of the data nodes that are running.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::{Ha, Node};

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
    let is_master = |process: &Node, shard| match process.holder() {
        Some(worker) => worker.node(shard).is_some_and(|node| node.as_master().is_some()),
        None => process.masters().is_some(),
    };
    let data = &world.config().layout.data;
    world.config().shape().has_roles()
        && (0..world.config().shards())
            .any(|shard| !data.iter().any(|id| running(world, *id).is_some_and(|process| is_master(process, shard))))
}
