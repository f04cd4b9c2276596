//! Inspects a cluster's manager: its leader, its registry and its workers' leases.

use std::rc::Rc;

use ha_lab_sim::{Machine, MachineId, Micros, World};
use ha_lab_systems::ha::cluster::registry::{Registry, Timer as RegistryTimer};
use ha_lab_systems::ha::cluster::{Member, Protocol};
use ha_lab_systems::ha::message::Timer;
use ha_lab_systems::ha::{Ha, Node};

/// Returns the manager's leader in the newest term, whether running or frozen.
pub fn manager(world: &World<Ha>) -> Option<MachineId> {
    let members = world.config().members();
    let leaders = members.iter().filter_map(|id| Some((world.machine(*id).process()?.leads()?, *id)));
    leaders.max().map(|(_, id)| id)
}

/// Returns the leader's registry, or else the newest one known to any process.
pub fn registry(world: &World<Ha>) -> Option<Rc<Registry>> {
    let leader = manager(world).and_then(|id| member(world.machine(id)));
    if let Some(leader) = leader {
        return Some(Rc::clone(leader.registry()));
    }
    let known = world.machines().filter_map(|(_, machine)| {
        let process = machine.process()?;
        let member_registry = process.member().map(Member::registry);
        let worker_registry = process.holder().map(|worker| worker.registrar().map());
        member_registry
            .or(worker_registry)
            .or(process.gateway().map(|gateway| gateway.registrar().map()))
            .map(Rc::clone)
    });
    known.max_by_key(|registry| registry.revision())
}

/// Returns the ensemble member running on a machine, if any.
pub fn member(machine: &Machine<Ha>) -> Option<&Member> {
    machine.process().and_then(Node::member)
}

/// Returns how much longer the manager's leader will wait for a keep-alive before revoking a worker's lease.
pub fn session_time_left(world: &World<Ha>, worker: u8) -> Option<Micros> {
    let machine = world.machine(manager(world)?);
    let leader = member(machine)?;
    leader.claims().find(|(holder, _)| *holder == worker)?;
    let now = machine.local(world.now());
    let left = |wanted: RegistryTimer| {
        let armed = machine.timers().iter().find(|armed| armed.timer == Timer::Registry(wanted));
        armed.map(|armed| armed.deadline.since(now))
    };
    match world.config().ensemble()?.protocol {
        Protocol::Raft(_) => left(RegistryTimer::Lease(worker)),
        Protocol::Zab(zab) => {
            let extra_ticks = leader.ticks_left(worker)?.saturating_sub(1);
            Some(left(RegistryTimer::Tick)? + u64::from(extra_ticks) * zab.tick_us)
        }
    }
}
