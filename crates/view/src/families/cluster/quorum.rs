//! Counts the voters that a Raft leader is in contact with.

use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::manager::raft;

/// Returns how many voters a leader has heard from within the last election timeout, including itself. Its own quorum
/// check uses the same rule (§6.2). Heartbeat rounds can't be used instead, because every linearizable read starts a
/// new one.
pub(crate) fn voters_in_contact(
    player: &Player,
    leader: MachineId,
    server: &raft::Raft<ha_lab_systems::ha::manager::Cmd>,
) -> u32 {
    let voters = server.configuration().1;
    let timeout_us = match player.world().config().ensemble().map(|ensemble| &ensemble.protocol) {
        Some(ha_lab_systems::ha::manager::Protocol::Raft(config)) => config.timing.base_us(),
        _ => 0,
    };
    let mut silent: Vec<MachineId> = voters.voters().filter(|voter| *voter != leader).collect();
    let others = silent.len();
    for record in player.recent_events().rev() {
        if silent.is_empty() || player.now().since(record.at) > timeout_us {
            break;
        }
        if let Event::Arrived { from, to, .. } = record.event
            && to == leader
        {
            silent.retain(|voter| *voter != from);
        }
    }
    u32::from(voters.is_voter(leader)) + (others - silent.len()) as u32
}
