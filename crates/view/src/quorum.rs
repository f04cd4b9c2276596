//! How many a leader hears.

pub use ha_lab_engine::explain::{Quorum, configuration};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::cluster::raft;

/// How many voters a leader has heard within the last election timeout, itself included. That is what its own look for
/// a quorum asks (§6.2); rounds of heartbeats do not tell it, for every linearizable read begins one.
#[inline(never)]
pub(super) fn heard(player: &Player, leader: MachineId, server: &raft::Raft<ha_lab_systems::ha::cluster::Cmd>) -> u32 {
    let voters = server.configuration().1;
    let timeout_us = match player.world().config().ensemble().map(|ensemble| &ensemble.protocol) {
        Some(ha_lab_systems::ha::cluster::Protocol::Raft(config)) => config.timing.base_us(),
        _ => 0,
    };
    let mut silent: Vec<MachineId> = voters.voters().filter(|voter| *voter != leader).collect();
    let others = silent.len();
    for told in player.wire().rev() {
        if silent.is_empty() || player.now().since(told.at) > timeout_us {
            break;
        }
        if let Event::Arrived { from, to, .. } = told.event
            && to == leader
        {
            silent.retain(|voter| *voter != from);
        }
    }
    u32::from(voters.is_voter(leader)) + (others - silent.len()) as u32
}
