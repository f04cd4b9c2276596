//! What the manager of a cluster knows: who leads it, its registry, and how long it waits for a silent worker.

use std::rc::Rc;

use crate::ha::cluster::registry::{Registry, Timer as RegistryTimer};
use crate::ha::cluster::{Member, Protocol};
use crate::ha::message::Timer;
use crate::ha::{Ha, Node};
use crate::sim::{Machine, MachineId, Micros, World};

/// The member that leads the manager in the newest term, on a machine that runs or is frozen.
pub fn manager(world: &World<Ha>) -> Option<MachineId> {
    let members = world.config().members();
    let leads = members.iter().filter_map(|id| Some((world.machine(*id).process()?.leads()?, *id)));
    leads.max().map(|(_, id)| id)
}

/// The registry as the manager has it: its leader's, or else the newest that anybody knows.
pub fn registry(world: &World<Ha>) -> Option<Rc<Registry>> {
    let leader = manager(world).and_then(|id| member(world.machine(id)));
    if let Some(leader) = leader {
        return Some(Rc::clone(leader.registry()));
    }
    let known = world.machines().filter_map(|(_, machine)| {
        let process = machine.process()?;
        let of_member = process.member().map(Member::registry);
        let of_worker = process.holder().map(|worker| worker.registrar().map());
        of_member.or(of_worker).or(process.gateway().map(|gateway| gateway.registrar().map())).map(Rc::clone)
    });
    known.max_by_key(|registry| registry.revision())
}

/// The member on a machine, if one runs there.
pub fn member(machine: &Machine<Ha>) -> Option<&Member> {
    machine.process().and_then(Node::member)
}

/// How long the manager's leader waits for a word of a worker before it has its claim revoked.
pub fn manager_waits(world: &World<Ha>, worker: u8) -> Option<Micros> {
    let machine = world.machine(manager(world)?);
    let leader = member(machine)?;
    leader.claims().find(|(claimed, _)| *claimed == worker)?;
    let now = machine.local(world.now());
    let left = |wanted: RegistryTimer| {
        let armed = machine.timers().iter().find(|armed| armed.timer == Timer::Registry(wanted));
        armed.map(|armed| armed.deadline.since(now))
    };
    match world.config().ensemble()?.protocol {
        Protocol::Raft(_) => left(RegistryTimer::Lease(worker)),
        Protocol::Zab(zab) => {
            let more = leader.ticks_left(worker)?.saturating_sub(1);
            Some(left(RegistryTimer::Tick)? + u64::from(more) * zab.tick_us)
        }
    }
}
