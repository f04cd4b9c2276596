//! Which shards a stage of a failover is about.

use ha_lab_engine::explain::{Belief, Committed, Reason, Situation, session_time_left};
use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::master_standby::DataNode;
use ha_lab_text::families::cluster::manager::{ShardNews, has_owners};

use super::failure;
use crate::families::cluster::cards::routes;
use crate::stage::card::node::Health;

/// Returns what a situation means for the shards of a cluster.
pub(crate) fn of_shards(player: &Player, situation: &Situation) -> Option<ShardNews> {
    let (world, layout) = (player.world(), &player.world().config().layout);
    let state =
        Committed::of(world).filter(|state| has_owners(world.config()) && !state.registry.shards().is_empty())?;
    let owned_by = |worker: MachineId, matches: &dyn Fn(u8) -> bool| {
        let is_owned =
            |shard: u8| state.registry.shards()[usize::from(shard)].owner.map(usize::from) == layout.data_index(worker);
        let shards: Vec<u8> =
            (0..world.config().shards()).filter(|shard| is_owned(*shard) && matches(*shard)).collect();
        (!shards.is_empty()).then_some(shards)
    };
    let holder = |worker: MachineId| world.machine(worker).process()?.holder();
    let role = |worker: MachineId, shard: u8| holder(worker)?.node(shard).map(DataNode::role);
    let held = |worker: MachineId| {
        let index = layout.data_index(worker)? as u8;
        state.registry.worker(index)?;
        let (reality, shards) = (failure(world, worker, state.has_leader)?, owned_by(worker, &|_| true)?);
        Some(match session_time_left(world, index).filter(|_| state.has_leader) {
            Some(0) => ShardNews::Expired(worker, shards),
            Some(_) => ShardNews::Held(worker, reality, shards),
            None => ShardNews::Stalled(worker, reality, shards),
        })
    };
    match *situation {
        Situation::Mistaken(Belief::Lease { worker, .. }) => held(worker),
        Situation::Vacant(_) if let Some(news) = layout.data.iter().copied().find_map(held) => Some(news),
        Situation::Vacant(_) => layout.data.iter().find_map(|&worker| {
            let known =
                holder(worker).filter(|_| Health::of(world.machine(worker).status()) == Health::Up)?.registrar().map();
            let is_unknown =
                |shard: u8| state.registry.shard(shard).is_some_and(|shard| shard.token > known.revision());
            let is_moving = |shard: u8| {
                state.registry.shard(shard).is_some_and(|shard| shard.successor.is_some())
                    && role(worker, shard) != Some(Role::Master)
            };
            let notifying = owned_by(worker, &is_unknown).map(|shards| ShardNews::Notifying(worker, shards));
            notifying.or_else(|| Some(ShardNews::HandingOver(worker, owned_by(worker, &is_moving)?)))
        }),
        Situation::Promoting(worker) => {
            Some(ShardNews::Opening(worker, owned_by(worker, &|shard| role(worker, shard) == Some(Role::Promoting))?))
        }
        Situation::Failing(Reason::HandingOver(worker)) => {
            let is_moving = |shard: u8| state.registry.shard(shard).is_some_and(|shard| shard.successor.is_some());
            Some(ShardNews::HandingOver(worker, owned_by(worker, &is_moving)?))
        }
        Situation::Redirecting(worker) | Situation::Resuming(worker) => {
            let newest = state
                .registry
                .shards()
                .iter()
                .filter(|shard| shard.owner.map(usize::from) == layout.data_index(worker));
            let newest = newest.map(|shard| shard.token).max();
            let shards = owned_by(worker, &|shard| state.registry.shard(shard).map(|shard| shard.token) == newest)?;
            let mut routes = layout.balancers.iter().flat_map(|balancer| (0..).zip(routes(world, *balancer)));
            let is_stale = routes.any(|(shard, (_, to))| shards.contains(&shard) && to != Some(worker));
            Some(if is_stale { ShardNews::Redirecting(worker, shards) } else { ShardNews::Resuming(worker, shards) })
        }
        _ => None,
    }
}
