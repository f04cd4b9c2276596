//! Finds the states that a system doesn't leave by itself, and the operator's command that ends each.
//!
//! `docs/systems.md` lists them with their sources. Restarting machines or repairing the network isn't such a command.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::inspect::{Role, best_standby, current_master};
use ha_lab_systems::ha::manager::Member;
use ha_lab_systems::ha::manager::registry::Shard;
use ha_lab_systems::ha::product::{Hold, ProductKind};
use ha_lab_systems::ha::{Ha, Layout, Node};

use super::quorum::{configuration, is_running, running, voters};
use super::roles::{all_held, hold, lacks_master, with_role};
use crate::families::cluster::explain::{member, registry};
use crate::families::kubernetes::explain::{ClusterState, pod_serves};
use crate::scenario::{Action, Target};

/// A command without which the service stays down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Intervention {
    /// A replication group has lost its majority. This node has restarted, and has to start a new group.
    Bootstrap(MachineId),
    /// A replication group has lost its majority. This node is still a member, and has to become the only one.
    ForceMembers(MachineId),
    /// MHA has aborted the failover. This replica has to be promoted.
    MhaFailover(MachineId),
    /// Every copy of this shard that had all acknowledged writes is lost.
    AcceptLoss(u8),
    /// A majority of an ensemble like etcd has lost its disks. This member has to continue alone.
    ForceNewCluster(MachineId),
    /// A probe kills every container before it has started. It has to allow more time, which no action can do.
    RelaxProbe,
}

impl Intervention {
    /// Returns the command that the system needs now, if it needs one.
    pub fn needed(world: &World<Ha>) -> Option<Self> {
        // No command helps on a node that can't write.
        Self::of_state(world).filter(|command| command.node().is_none_or(|node| !world.machine(node).disk().is_full()))
    }

    /// Returns the command that brings an ensemble back if the members that are down never return.
    pub fn last_resort(world: &World<Ha>) -> Option<Self> {
        without_majority(world, &|id| world.machine(id).status().has_process())
    }

    fn node(self) -> Option<MachineId> {
        match self {
            Self::Bootstrap(node)
            | Self::ForceMembers(node)
            | Self::MhaFailover(node)
            | Self::ForceNewCluster(node) => Some(node),
            Self::AcceptLoss(_) | Self::RelaxProbe => None,
        }
    }

    fn of_state(world: &World<Ha>) -> Option<Self> {
        let config = world.config();
        if let Some(intervention) = for_ensemble(world).or_else(|| for_probe(world)) {
            Some(intervention)
        } else if !with_role(world, &[Role::Fencing, Role::Promoting]).is_empty() {
            None
        } else if config.runs(ProductKind::GroupReplication) {
            for_group(world)
        } else if !lacks_master(world) {
            None
        } else if matches!(all_held(world), Some((_, Hold::DeadReplica(_)))) {
            best_standby(world).map(Self::MhaFailover)
        } else {
            let registry = registry(world).filter(|_| config.agent().is_none())?;
            let is_lost = |shard: &Shard| shard.owner.is_none() && shard.is_lost();
            registry.shards().iter().position(is_lost).map(|shard| Self::AcceptLoss(shard as u8))
        }
    }

    /// Returns the command as an action, if the lab has one for it.
    pub fn action(self, layout: &Layout) -> Option<Action> {
        Some(match self {
            Self::Bootstrap(node) | Self::ForceMembers(node) | Self::MhaFailover(node) => {
                Action::Promote { on: Target::of(layout, node) }
            }
            Self::AcceptLoss(shard) => Action::AcceptLoss { shard },
            Self::ForceNewCluster(member) => Action::ForceNewCluster { on: Target::of(layout, member) },
            Self::RelaxProbe => return None,
        })
    }
}

/// A member whose process has ended can't vote again, so only those that are still in the group can form a majority.
fn for_group(world: &World<Ha>) -> Option<Intervention> {
    let is_inside = |id: MachineId| world.machine(id).process().is_some_and(|it| hold(it) != Some(Hold::OutsideGroup));
    let members = voters(world)?;
    if members.iter().filter(|id| is_inside(**id)).count() > members.len() / 2 {
        return None;
    }
    if let Some(primary) = current_master(world) {
        let node = running(world, primary).and_then(Node::data)?;
        let is_blocked = node.lacks_group_majority(world.machine(primary).local(world.now()));
        return is_blocked.then_some(Intervention::ForceMembers(primary));
    }
    let node = best_standby(world).filter(|node| is_running(world, *node))?;
    Some(if is_inside(node) { Intervention::ForceMembers(node) } else { Intervention::Bootstrap(node) })
}

/// A member that has lost its disk can be added again only by a majority.
fn for_ensemble(world: &World<Ha>) -> Option<Intervention> {
    without_majority(world, &|id| !member(world.machine(id)).is_some_and(Member::is_outside))
}

/// Returns the member that has to continue alone, if too few are intact.
fn without_majority(world: &World<Ha>, is_intact: &dyn Fn(MachineId) -> bool) -> Option<Intervention> {
    let members = configuration(world)?;
    let intact = || members.iter().filter(|id| is_intact(**id));
    if intact().count() > members.len() / 2 {
        return None;
    }
    let survivors = intact().filter_map(|id| Some((running(world, *id)?.member()?, *id)));
    let best = survivors.filter(|(member, _)| member.can_stand_alone()).max_by_key(|(member, _)| member.log().last());
    best.map(|(_, id)| Intervention::ForceNewCluster(id))
}

fn for_probe(world: &World<Ha>) -> Option<Intervention> {
    let deployment = &world.config().kubernetes()?.deployment;
    // The liveness probe begins only after a startup probe has passed.
    let probe = deployment.startup_probe.or(deployment.liveness_probe)?;
    let allowed_us = probe.initial_delay_us + u64::from(probe.failure_threshold) * probe.period_us;
    let is_stuck = deployment.startup_us? >= allowed_us
        && matches!(crate::families::cluster_state(world), Some((ClusterState::KilledByProbe(_, true), _)))
        && !world.config().layout.service.apps.iter().any(|pod| pod_serves(world, *pod));
    is_stuck.then_some(Intervention::RelaxProbe)
}
