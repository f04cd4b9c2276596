//! Finds what keeps requests from entering a service: a tier that is down, the virtual IP, or DNS.

use ha_lab_sim::{MachineId, Micros, World};
use ha_lab_systems::ha::ingress::{Ingress, Keepalived, Vrrp, VrrpState, VrrpTimer};
use ha_lab_systems::ha::message::Timer;
use ha_lab_systems::ha::pool::Balancer;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_systems::sort;

use super::{Condition, running};
use crate::explain::quorum::can_communicate;

/// How long a gratuitous ARP may be in flight. Until then, an old ARP entry is not called stale.
const ANNOUNCE_US: Micros = 500_000;

pub(super) fn conditions(world: &World<Ha>) -> Vec<Condition> {
    let config = world.config();
    let is_down = |tier: &Tier| {
        let machines = config.layout.machines_of(*tier);
        // Clients keep their last answer while DNS is down.
        let is_needed = *tier != Tier::Ingress || !matches!(config.ingress, Some(Ingress::Dns(_)));
        is_needed
            && machines.iter().any(|id| config.layout.is_physical(*id))
            && !machines.iter().any(|id| serves(world, *id))
    };
    let down = [Tier::Ingress, Tier::LoadBalancers, Tier::Apps].into_iter().find(is_down);
    let mut found: Vec<_> = down.map(Condition::TierDown).into_iter().collect();
    if let Some(vrrp) = config.ingress.as_ref().and_then(Ingress::vrrp) {
        found.extend(virtual_ip(world, vrrp));
        let is_program_down = |id: &&MachineId| running(world, **id).is_some() && !serves(world, **id);
        let down = config.layout.entry_points().iter().find(is_program_down).copied();
        found.extend(down.filter(|id| !found.contains(&Condition::VipStuck(*id))).map(Condition::ProgramDown));
    }
    if let Some(ingress) = config.layout.service.ingress.and_then(|id| running(world, id)?.balancer()) {
        if matches!(config.ingress, Some(Ingress::Dns(_))) {
            found.extend(stale_dns_answer(world, ingress));
        }
        found.extend(only_zone(world, ingress).map(Condition::TrafficMoved));
    }
    found
}

/// Whether a machine is running, and the program beside its keepalived too.
fn serves(world: &World<Ha>, id: MachineId) -> bool {
    running(world, id).is_some_and(|process| process.keepalived().is_none_or(Keepalived::is_program_up))
}

/// Returns each running client group with the entry point that it uses.
fn routes(world: &World<Ha>) -> impl Iterator<Item = (MachineId, MachineId)> {
    world.config().layout.clients.iter().filter_map(|id| Some((*id, running(world, *id)?.client()?.next_hop()?)))
}

fn virtual_ip(world: &World<Ha>, vrrp: &Vrrp) -> Option<Condition> {
    let fronts = world.config().layout.entry_points();
    let in_state = |state: VrrpState| {
        let has_state =
            move |id: &MachineId| running(world, *id).and_then(Node::keepalived).map(Keepalived::state) == Some(state);
        fronts.iter().copied().filter(has_state)
    };
    let holders: Vec<MachineId> = in_state(VrrpState::Master).collect();
    let is_reached = |id: &MachineId| routes(world).any(|(clients, _)| can_communicate(world, clients, *id));
    let Some(holder) = holders.iter().copied().find(is_reached) else {
        let priority = |id: &MachineId| running(world, *id).and_then(Node::keepalived).map(Keepalived::priority);
        return in_state(VrrpState::Backup).filter(is_reached).max_by_key(priority).map(Condition::VipVacant);
    };
    for (clients, front) in routes(world) {
        if holders.contains(&front) && !serves(world, front) {
            return Some(Condition::VipStuck(front));
        }
        if !holders.contains(&front) && can_communicate(world, clients, holder) && !has_just_announced(world, holder) {
            return Some(Condition::StaleArp(front, holder));
        }
    }
    match holders.get(1) {
        Some(other) => Some(Condition::VipHeldTwice([holders[0], *other])),
        None => (holder != fronts[vrrp.first_master(fronts.len())]).then_some(Condition::VipMoved(holder)),
    }
}

fn has_just_announced(world: &World<Ha>, holder: MachineId) -> bool {
    let machine = world.machine(holder);
    let mut timers = machine.timers().iter().filter(|armed| armed.timer == Timer::Vrrp(VrrpTimer::Announce));
    timers.any(|armed| machine.local(world.now()).since(armed.set_at) < ANNOUNCE_US)
}

/// Finds a client group that uses an entry point that can't serve it, while DNS has another to offer.
fn stale_dns_answer(world: &World<Ha>, dns: &Balancer) -> Option<Condition> {
    let has_backend = |balancer: &Balancer| balancer.backends().iter().any(|backend| balancer.sends_to(backend));
    let works = |clients, front| {
        can_communicate(world, clients, front) && running(world, front).and_then(Node::balancer).is_none_or(has_backend)
    };
    let (_, front) = routes(world)
        .find(|(clients, front)| !works(*clients, *front) && dns.nodes().iter().any(|other| works(*clients, *other)))?;
    let is_offered =
        dns.nodes().iter().zip(dns.backends()).any(|(node, backend)| *node == front && dns.sends_to(backend));
    Some(if is_offered { Condition::DnsUnaware(front) } else { Condition::DnsCached(front) })
}

/// Returns the zone to which the ingress directs all traffic, if it has taken the entry points of other zones out.
fn only_zone(world: &World<Ha>, ingress: &Balancer) -> Option<u8> {
    let placement = world.config().placement.as_ref()?;
    let used = ingress.nodes().iter().zip(ingress.backends()).filter(|(_, backend)| ingress.sends_to(backend));
    let [zone] = sort::distinct(used.map(|(node, _)| placement.zone(*node)))[..] else { return None };
    zone.filter(|_| ingress.nodes().iter().any(|node| placement.zone(*node) != zone))
}
