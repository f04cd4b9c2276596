//! Finds zones that are down or cut off from each other.

use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::sort;

use super::Condition;
use crate::explain::quorum::{can_vote, cut_off, is_running, reaches_majority, voters};

pub(super) fn conditions(world: &World<Ha>) -> Vec<Condition> {
    let config = world.config();
    let Some(placement) = &config.placement else { return Vec::new() };
    let servers = || world.machines().map(|(id, _)| id).filter(|id| !config.layout.clients.contains(id));
    let members = |zone: u8| servers().filter(|id| placement.zone(*id) == Some(zone)).collect::<Vec<_>>();
    let zones: Vec<_> = sort::distinct(servers().filter_map(|id| placement.zone(id)))
        .into_iter()
        .map(|zone| (zone, members(zone)))
        .collect();

    // A zone with one machine is better described by that machine's name.
    let is_down = |machines: &[MachineId]| {
        machines.len() > 1 && machines.iter().all(|id| world.machine(*id).status() == Status::Down)
    };
    let down: Vec<u8> = zones.iter().filter(|(_, machines)| is_down(machines)).map(|(zone, _)| *zone).collect();
    let mut found = if down.is_empty() { Vec::new() } else { vec![Condition::ZoneDown(down)] };
    let running: Vec<_> =
        zones.iter().filter(|(_, machines)| machines.iter().any(|id| is_running(world, *id))).collect();
    if let Some(side) = cut_off(&running, |here, there| are_apart(world, &here.1, &there.1)) {
        let machines: Vec<MachineId> = side.iter().flat_map(|zone| zone.1.iter().copied()).collect();
        let zones = side.iter().map(|zone| zone.0).collect();
        found.push(Condition::ZonesCutOff { zones, is_minority: is_minority(world, &machines) });
        return found;
    }
    for (index, (first, here)) in zones.iter().enumerate() {
        for (second, there) in &zones[index + 1..] {
            if are_apart(world, here, there) {
                let minority = [here, there].map(|machines| is_minority(world, machines));
                found.push(Condition::ZonesCut { zones: [*first, *second], minority });
            }
        }
    }
    found
}

/// Whether both groups have running machines, and no link between the groups works.
fn are_apart(world: &World<Ha>, here: &[MachineId], there: &[MachineId]) -> bool {
    let has_running = |machines: &[MachineId]| machines.iter().any(|id| is_running(world, *id));
    let is_cut = |from: &MachineId| there.iter().all(|to| !world.network().passes(*from, *to));
    here.iter().all(is_cut) && has_running(here) && has_running(there)
}

/// Whether there are running voters among these machines, and none of them reaches a majority.
fn is_minority(world: &World<Ha>, machines: &[MachineId]) -> bool {
    let Some(voters) = voters(world) else { return false };
    let mut able = machines.iter().filter(|id| voters.contains(id) && can_vote(world, **id)).peekable();
    able.peek().is_some() && !able.any(|one| reaches_majority(world, *one, &voters))
}
