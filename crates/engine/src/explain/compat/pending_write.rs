//! Finds where the oldest pending write is blocked.

use ha_lab_sim::{MachineId, Micros, World};
use ha_lab_systems::ha::config::Durability;
use ha_lab_systems::ha::master_standby::{DataNode, Master};
use ha_lab_systems::ha::message::{OpKind, RequestId, Timer};
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Ha, Node, NodeKind};

use crate::explain::belief::{ActualState, StopReason, actual_state, hangs};
use crate::explain::manager::manager;
use crate::explain::quorum::{can_communicate, voters};

/// A write that is waiting for a response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingWrite {
    /// The request's ID.
    pub id: RequestId,
    /// The client group that sent the write.
    pub site: MachineId,
    /// The attempt number, starting at 1.
    pub attempt: u8,
    /// The time elapsed in this attempt.
    pub since_us: Micros,
    /// The time until the client times out or retries.
    pub patience_us: Micros,
    /// What blocks the write.
    pub why: WriteBlocker,
}

/// What blocks a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WriteBlocker {
    /// The write failed, and the client is backing off before a retry.
    Pause,
    /// The write was sent to a machine that can't answer.
    Unanswerable {
        /// The destination, possibly reached through a proxy or load balancer.
        to: MachineId,
        /// The destination's actual state.
        reality: ActualState,
    },
    /// The write is in flight.
    OnItsWay {
        /// The destination.
        to: MachineId,
    },
    /// Requests hang on the node.
    Hangs {
        /// The node.
        node: MachineId,
    },
    /// The write is in the master's log, but too few replicas have it.
    Copies {
        /// The master.
        master: MachineId,
        /// The number of replicas that have the write.
        have: usize,
        /// The number of replicas required.
        needed: usize,
        /// The replicas that lack the write, each with the reason.
        missing: Vec<(MachineId, LagReason)>,
    },
    /// The write isn't synced to the master's disk yet.
    Disk {
        /// The master.
        master: MachineId,
    },
    /// The write is queued or being handled in the tiers in front of the data system.
    InService,
}

/// The reason a replica lacks a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LagReason {
    /// The replica is not running.
    Gone(StopReason),
    /// The replica is cut off from the master.
    CutOff,
    /// The replica is still catching up.
    Behind,
}

/// Returns the oldest pending write. Probes count only if there is no other write.
pub fn oldest_write(world: &World<Ha>) -> Option<PendingWrite> {
    oldest_write_of(world, &world.config().layout.clients)
}

/// Like [`oldest_write`], for these client groups only. Other machines are ignored.
pub fn oldest_write_of(world: &World<Ha>, client_groups: &[MachineId]) -> Option<PendingWrite> {
    let mut oldest: Option<((bool, u8, Micros), PendingWrite)> = None;
    for clients in client_groups {
        let machine = world.machine(*clients);
        let Some(NodeKind::Client(client)) = machine.process().map(|process| &process.kind) else { continue };
        let now = machine.local(world.now());
        for (slot, pending) in client.slots().filter(|(_, pending)| pending.op.kind != OpKind::Read) {
            let timers = [Timer::Request(slot), Timer::Retry(slot)];
            let Some(armed) = machine.timers().iter().find(|armed| timers.contains(&armed.timer)) else { continue };
            let since_us = now.since(armed.set_at);
            let key = (!pending.id.canary, pending.attempt, since_us);
            if oldest.as_ref().is_some_and(|(known, _)| *known >= key) {
                continue;
            }
            let blocked_by = match pending.target {
                None => WriteBlocker::Pause,
                Some(target) => blocker(world, *clients, target, pending.id, pending.op.key),
            };
            let write = PendingWrite {
                id: pending.id,
                site: *clients,
                attempt: pending.attempt + 1,
                since_us,
                patience_us: armed.deadline.since(now),
                why: blocked_by,
            };
            oldest = Some((key, write));
        }
    }
    oldest.map(|(_, write)| write)
}

/// Returns what blocks a write that was sent to `target`.
fn blocker(world: &World<Ha>, clients: MachineId, target: MachineId, id: RequestId, key: u8) -> WriteBlocker {
    if let Some(found) = log_blocker(world, id) {
        return found;
    }
    let layout = &world.config().layout;
    let call_of = |app: &MachineId| {
        let mut calls = world.machine(*app).process()?.app()?.pending();
        Some((*app, calls.find(|pending| pending.id == id)?.target?))
    };
    let (clients, target) = layout.service.apps.iter().find_map(call_of).unwrap_or((clients, target));
    // The next hop, if the target forwards requests.
    let next = match world.machine(target).process().map(|process| &process.kind) {
        Some(NodeKind::Proxy(proxy)) => proxy.target(),
        Some(NodeKind::Gateway(gateway)) => gateway.route(world.config().shard_of(key)),
        _ => None,
    };
    for (from, to) in [(clients, target)].into_iter().chain(next.map(|next| (target, next))) {
        if let Some(reality) = actual_state(world, from, to, false) {
            return WriteBlocker::Unanswerable { to, reality };
        }
    }
    let to = next.unwrap_or(target);
    if world.machine(to).process().is_some_and(hangs) {
        WriteBlocker::Hangs { node: to }
    } else if !layout.service.apps.is_empty() && layout.tier(layout.part(to)) <= Tier::Dependency {
        WriteBlocker::InService
    } else {
        WriteBlocker::OnItsWay { to }
    }
}

/// Returns what blocks a write that is in a master's log but not yet acknowledged.
fn log_blocker(world: &World<Ha>, id: RequestId) -> Option<WriteBlocker> {
    let layout = &world.config().layout;
    for machine in &layout.data {
        let Some(process) = world.machine(*machine).process() else { continue };
        for node in process.data_nodes() {
            let pending = node
                .as_master()
                .and_then(|master| Some((master, master.waiting.iter().find(|waiting| waiting.id == id)?.index)));
            if let Some((master, index)) = pending {
                return Some(master_blocker(world, *machine, node, master, index));
            }
        }
    }
    ensemble_blocker(world, id)
}

fn lag_reason(world: &World<Ha>, master: MachineId, other: MachineId) -> LagReason {
    match StopReason::of(world, other) {
        Some(reason) => LagReason::Gone(reason),
        None if can_communicate(world, master, other) => LagReason::Behind,
        None => LagReason::CutOff,
    }
}

/// Returns what blocks the write, according to the master's replication state.
fn master_blocker(world: &World<Ha>, machine: MachineId, node: &DataNode, master: &Master, index: u32) -> WriteBlocker {
    let replication = node.config().nodes.replication;
    let data = &world.config().layout.data;
    if let (Some(storage), true) = (world.config().layout.storage, master.stored.has < index) {
        let missing = vec![(storage, lag_reason(world, machine, storage))];
        return WriteBlocker::Copies { master: machine, have: 0, needed: 1, missing };
    }
    let confirmations = node.confirmations(master);
    let mut waited_for: Vec<usize> = confirmations.standbys().collect();
    let mut needed = usize::from(confirmations.needed);
    if confirmations.is_blocked && waited_for.is_empty() {
        // The master is alone in the in-sync set, and waits for any standby to return.
        waited_for = (0..data.len()).filter(|other| data[*other] != machine).collect();
        needed = waited_for.len();
    }
    let has_write = |other: &usize| master.peers[*other].has >= index;
    let have = waited_for.iter().filter(|other| has_write(other)).count();
    if have >= needed || waited_for.is_empty() {
        let is_slow = replication.durability == Durability::Synced && node.synced_index() < index;
        return if is_slow { WriteBlocker::Disk { master: machine } } else { WriteBlocker::OnItsWay { to: machine } };
    }
    let missing = waited_for.into_iter().filter(|other| !has_write(other));
    let missing = missing.map(|other| (data[other], lag_reason(world, machine, data[other]))).collect();
    WriteBlocker::Copies { master: machine, have, needed, missing }
}

/// Returns what blocks the write, according to the members' synced logs.
fn ensemble_blocker(world: &World<Ha>, id: RequestId) -> Option<WriteBlocker> {
    if world.config().cluster().is_some() {
        return None;
    }
    let master = manager(world)?;
    let leader = world.machine(master).process()?.member()?;
    let found = leader.log().newest_first().take(64).find(|(_, entry)| entry.request == Some(id))?;
    let position = found.0;
    if position.index <= leader.committed() {
        return Some(WriteBlocker::OnItsWay { to: master });
    }
    let members = voters(world)?;
    let has_write = |other: &MachineId| {
        let member = world.machine(*other).process().and_then(Node::member);
        member.is_some_and(|member| {
            member.synced_index() >= position.index && member.log().pos(position.index) == Some(position)
        })
    };
    let others = || members.iter().filter(|other| **other != master);
    let missing =
        others().filter(|other| !has_write(other)).map(|other| (*other, lag_reason(world, master, *other))).collect();
    Some(WriteBlocker::Copies {
        master,
        have: others().filter(|other| has_write(other)).count(),
        needed: members.len() / 2,
        missing,
    })
}
