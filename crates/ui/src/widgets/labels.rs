//! Labels that both the stage and the inspector show.

use ha_lab_systems::ha::pool::Strategy;
use ha_lab_text::{ClusterTexts, PoolOptions};
use ha_lab_view::families::cluster::cards::ShardRole;

/// Returns the CSS class and the label for a worker's role in a shard.
pub fn shard_role(w: &'static ClusterTexts, role: ShardRole) -> (&'static str, &'static str) {
    match role {
        ShardRole::Owner => ("owner", w.hold_owner),
        ShardRole::Opening => ("opening", w.hold_opening),
        ShardRole::HandingOver => ("handing", w.hold_handing),
        ShardRole::Follower => ("follower", w.hold_follower),
        ShardRole::Behind => ("behind", w.hold_behind),
        ShardRole::LostOwner => ("lost owner", w.hold_lost_owner),
        ShardRole::LostCopy => ("lost", w.hold_lost_copy),
    }
}

pub fn strategy_name(options: &PoolOptions, strategy: Strategy) -> &'static str {
    match strategy {
        Strategy::RoundRobin => options.round_robin.name,
        Strategy::Weighted => options.weighted.name,
        Strategy::Random => options.random.name,
        Strategy::LeastConnections => options.least_connections.name,
        Strategy::TwoChoices => options.two_choices.name,
        Strategy::ConsistentHash => options.consistent_hash.name,
    }
}
