//! Inspects a cluster's manager: its leader, its registry and its workers' leases.

use std::rc::Rc;

use ha_lab_sim::{Machine, MachineId, Micros, World};
use ha_lab_systems::ha::manager::Member;
use ha_lab_systems::ha::manager::registry::{Registrar, Registry, ttl_us};
use ha_lab_systems::ha::master_standby::DataNode;
use ha_lab_systems::ha::shards::Database;
use ha_lab_systems::ha::{Ha, Node};

use crate::explain::quorum::{can_communicate, lacks_majority, reaches_majority, running, voters};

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
    newest_copy(world)
}

/// Returns the newest registry that a member has applied, or that a worker or a balancer has received.
fn newest_copy(world: &World<Ha>) -> Option<Rc<Registry>> {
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

/// What a manager has committed.
pub struct Committed<'a> {
    /// The leases and the owners of the shards.
    pub registry: Rc<Registry>,
    /// The member that has applied the most, unless all are down.
    pub member: Option<&'a Member>,
    /// Whether a leader is timing the leases, and can commit.
    pub has_leader: bool,
    /// Whether a majority of the members is up.
    pub has_majority: bool,
}

impl<'a> Committed<'a> {
    /// Returns the newest committed state that is in any machine's memory, or `None` in a system without a manager.
    pub fn of(world: &'a World<Ha>) -> Option<Self> {
        world.config().cluster()?;
        let voters = voters(world)?;
        let newest = voters.iter().filter_map(|id| member(world.machine(*id))).max_by_key(|member| member.committed());
        let leader =
            manager(world).filter(|id| reaches_majority(world, *id, &voters)).and_then(|id| member(world.machine(id)));
        let is_current = |leader: &&Member| Some(leader.committed()) >= newest.map(Member::committed);
        let leader = leader.filter(|leader| leader.serves_as_leader().is_some()).filter(is_current);
        Some(Self {
            registry: leader
                .map(|leader| Rc::clone(leader.registry()))
                .or_else(|| newest_copy(world))
                .unwrap_or_default(),
            member: leader.or(newest),
            has_leader: leader.is_some(),
            has_majority: leader.is_some() || !lacks_majority(world),
        })
    }
}

/// Returns the ensemble member running on a machine, if any.
pub fn member(machine: &Machine<Ha>) -> Option<&Member> {
    machine.process().and_then(Node::member)
}

/// Returns how much longer the manager's leader will wait for a keep-alive before revoking a worker's lease.
pub fn session_time_left(world: &World<Ha>, worker: u8) -> Option<Micros> {
    let machine = world.machine(manager(world)?);
    let now = machine.local(world.now());
    let left_us = |timer| machine.timers().iter().find(|it| it.timer == timer).map_or(0, |it| it.deadline.since(now));
    member(machine)?.lease_left_us(worker, left_us)
}

/// Whether a running worker has to wait for the expiry of a lease that it no longer renews.
pub fn awaits_old_lease(world: &World<Ha>, registry: &Registry, worker: u8) -> bool {
    // Until the new lease is recorded, the old one shows by having been renewed before the worker asked.
    let machine = world.machine(world.config().layout.data[usize::from(worker)]);
    let registrar = machine.process().and_then(|process| Some(process.holder()?.registrar()));
    let is_older = || {
        let asked = registrar?.registering_since()?;
        Some(session_time_left(world, worker)? + machine.local(world.now()).since(asked) < ttl_us(world.config()))
    };
    registry.is_queued(worker) || registrar.is_some_and(Registrar::is_kept_out) || is_older() == Some(true)
}

/// Whether the system has a single master, which may keep serving after its lease has expired.
pub(crate) fn has_failsafe_mode(world: &World<Ha>) -> bool {
    world.config().cluster().is_some_and(|cluster| cluster.workers.lease.failsafe)
        && world.config().shards() == 1
        && world.config().agent().is_none_or(|agent| !agent.pause)
}

/// Returns the master that is in failsafe mode, and the standbys that it can't reach.
pub(crate) fn in_failsafe_mode(world: &World<Ha>) -> Option<(MachineId, Vec<MachineId>)> {
    let serves_without_lease = |id: &MachineId| {
        running(world, *id).and_then(Node::holder).is_some_and(|worker| {
            let is_master = worker.node(0).and_then(DataNode::as_master).is_some_and(|it| it.switching_to.is_none());
            is_master && worker.database() == Database::Running && worker.registrar().lease_and_expiry().is_none()
        })
    };
    let data = || world.config().layout.data.iter().copied();
    let master = data().find(|id| has_failsafe_mode(world) && serves_without_lease(id))?;
    let members = running(world, master)?.holder()?.failsafe_members().unwrap_or(u8::MAX);
    let asked = data().enumerate().filter(|(index, _)| members >> index & 1 == 1).map(|(_, id)| id);
    Some((master, asked.filter(|id| !can_communicate(world, master, *id)).collect()))
}
