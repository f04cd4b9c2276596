//! Decides what blocks the service. The caption, "What is going on?" and "Why?" all get their answer here.
//!
//! It reads only the state of the machines and the network, so it also works on the past states of a replay.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Ha, Node, Part};

use super::manager::{in_failsafe_mode, registry};
use super::quorum::{is_running, lacks_majority, running};
use super::{Belief, Condition, ConditionKind};

/// What keeps requests from succeeding. If several apply, the first one counts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Blocker {
    /// Requests don't get as far as an app server.
    Entry(Condition),
    /// None of these machines is running, and requests need one of them.
    Stopped(Group, Vec<MachineId>),
    /// The data system needs a majority, and no voter can reach one.
    NoMajority,
    /// A shard has no master or is about to lose it, or a machine has a wrong view of the data system.
    Failover(Option<Belief>),
    /// The failure of a load balancer or an app server hasn't been detected.
    Undetected(Belief),
    /// Requests queue up, or overload protection rejects them.
    Load(Condition),
}

/// Machines that can replace each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Group {
    /// The proxies or balancers of the data system.
    Routers,
    /// The shared storage.
    Storage,
    /// The nodes that have a shard's data.
    Copies,
}

impl Blocker {
    /// Returns what blocks the service, given the world's conditions and beliefs. With a `shard`, only its copies have to be running.
    pub(super) fn of(
        world: &World<Ha>,
        conditions: &[Condition],
        beliefs: &[Belief],
        shard: Option<u8>,
    ) -> Option<Self> {
        if let Some(condition) = conditions.iter().find(|condition| condition.kind() == ConditionKind::Blocked) {
            return Some(Self::Entry(condition.clone()));
        }
        if let Some(stopped) = stopped_group(world, shard) {
            return Some(stopped);
        }
        // A master that has been replaced does no harm by its belief alone.
        let about_data = beliefs.iter().find(|belief| {
            tier_of(world, belief) >= Tier::Router && !matches!(belief, Belief::Rule { over: Some(_), .. })
        });
        let must_step_down = in_failsafe_mode(world).is_some_and(|(_, missing)| !missing.is_empty());
        if about_data.is_some() || must_step_down || lacks_master(world) {
            // A node that has been chosen needs no more votes.
            let needs_votes = lacks_majority(world) && with_role(world, &[Role::Fencing, Role::Promoting]).is_empty();
            return Some(if needs_votes { Self::NoMajority } else { Self::Failover(about_data.cloned()) });
        }
        let undetected =
            beliefs.iter().find(|belief| matches!(tier_of(world, belief), Tier::LoadBalancers | Tier::Apps));
        let fails_requests = |condition: &&Condition| {
            matches!(condition.kind(), ConditionKind::Overload | ConditionKind::Protection)
                && !matches!(condition, Condition::Fallback(_))
        };
        undetected
            .cloned()
            .map(Self::Undetected)
            .or_else(|| conditions.iter().find(fails_requests).cloned().map(Self::Load))
    }
}

/// Returns the tier of the machine that a belief is about.
pub(super) fn tier_of(world: &World<Ha>, belief: &Belief) -> Tier {
    let layout = &world.config().layout;
    layout.tier(layout.part(belief.about()))
}

fn stopped_group(world: &World<Ha>, shard: Option<u8>) -> Option<Blocker> {
    let (layout, shards) = (&world.config().layout, world.config().shards());
    let stopped = |group, machines: &[MachineId]| {
        let is_stopped = !machines.is_empty() && !machines.iter().any(|id| is_running(world, *id));
        is_stopped.then(|| Blocker::Stopped(group, machines.to_vec()))
    };
    let registry = if shards > 1 { registry(world) } else { None };
    let stopped_copies = |shard: u8| {
        let holders = registry.as_ref().and_then(|registry| Some(registry.shard(shard)?.holders)).unwrap_or(u8::MAX);
        let has_copy = |id: &MachineId| matches!(layout.part(*id), Part::Data(index) if holders >> index & 1 == 1);
        stopped(Group::Copies, &layout.data.iter().copied().filter(has_copy).collect::<Vec<_>>())
    };
    stopped(Group::Routers, layout.fronts())
        .or_else(|| stopped(Group::Storage, layout.storage.as_slice()))
        .or_else(|| (0..shards).filter(|one| shard.is_none_or(|shard| shard == *one)).find_map(stopped_copies))
}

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
