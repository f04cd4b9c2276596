//! Why is this write not answered? The oldest write that clients wait for, followed to where it is held up.

use super::belief::{Reality, Standstill};
use super::manager::manager;
use super::quorum::{hear_each_other, voters};
use crate::ha::config::{Durability, Fallback, ReplicationMode};
use crate::ha::master_standby::{DataNode, Master, Trouble};
use crate::ha::message::{OpKind, RequestId, Timer};
use crate::ha::{Ha, Node, NodeKind};
use crate::sim::{MachineId, Micros, Status, World};

/// A write without an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Waiting {
    /// Which.
    pub id: RequestId,
    /// The site that waits.
    pub site: MachineId,
    /// Which try this is, from 1.
    pub attempt: u8,
    /// How long this try has been under way.
    pub since_us: Micros,
    /// How long the site still waits.
    pub patience_us: Micros,
    /// What holds it up.
    pub why: Hold,
}

/// What holds a write up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Hold {
    /// It failed, and the site pauses before it tries again.
    Pause,
    /// Nobody can answer where it was sent.
    Unanswerable {
        /// Whom it was sent to, perhaps by way of others.
        to: MachineId,
        /// What that one is.
        reality: Reality,
    },
    /// It is on its way.
    OnItsWay {
        /// To whom.
        to: MachineId,
    },
    /// The node hangs its requests.
    Hangs {
        /// Which.
        node: MachineId,
    },
    /// It stands in the master's log, and too few others have it.
    Copies {
        /// The master.
        master: MachineId,
        /// How many others have it.
        have: usize,
        /// How many have to.
        needed: usize,
        /// Those who may still bring it, and what keeps each from it.
        missing: Vec<(MachineId, Lack)>,
    },
    /// It is not on the master's disk yet.
    Disk {
        /// The master.
        master: MachineId,
    },
}

/// Why somebody does not have a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lack {
    /// It does not run.
    Gone(Standstill),
    /// Nothing passes between it and the master.
    CutOff,
    /// It is being sent the log.
    Behind,
}

/// The oldest write that clients wait for; a canary only where there is no other.
pub fn oldest_write(world: &World<Ha>) -> Option<Waiting> {
    oldest_write_of(world, &world.config().layout.clients)
}

/// The same among the writes of these sites. A machine that is no site has none.
pub fn oldest_write_of(world: &World<Ha>, sites: &[MachineId]) -> Option<Waiting> {
    let mut oldest: Option<((bool, u8, Micros), Waiting)> = None;
    for site in sites {
        let machine = world.machine(*site);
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
            let why = match pending.target {
                None => Hold::Pause,
                Some(target) => held(world, *site, target, pending.id, pending.op.key),
            };
            let waiting = Waiting {
                id: pending.id,
                site: *site,
                attempt: pending.attempt + 1,
                since_us,
                patience_us: armed.deadline.since(now),
                why,
            };
            oldest = Some((key, waiting));
        }
    }
    oldest.map(|(_, waiting)| waiting)
}

/// What holds a write up that was sent to `target`.
fn held(world: &World<Ha>, site: MachineId, target: MachineId, id: RequestId, key: u8) -> Hold {
    if let Some(hold) = in_a_log(world, id) {
        return hold;
    }
    // By way of whom it goes on.
    let next = match world.machine(target).process().map(|process| &process.kind) {
        Some(NodeKind::Proxy(proxy)) => proxy.target(),
        Some(NodeKind::Gateway(gateway)) => gateway.route(world.config().shard_of(key)),
        _ => None,
    };
    for (from, to) in [(site, target)].into_iter().chain(next.map(|next| (target, next))) {
        let reality = match world.machine(to).status() {
            Status::Down | Status::Crashed => Reality::Gone(Standstill::Down),
            Status::Frozen => Reality::Gone(Standstill::Frozen),
            Status::Starting | Status::Booting => Reality::Gone(Standstill::Starting),
            Status::Up if !hear_each_other(world, from, to) => Reality::CutOff,
            Status::Up => continue,
        };
        return Hold::Unanswerable { to, reality };
    }
    let to = next.unwrap_or(target);
    let hangs = |process: &Node| match &process.kind {
        NodeKind::Member(member) => member.trouble() == Trouble::Hangs,
        NodeKind::Worker(worker) => worker.trouble() == Trouble::Hangs,
        _ => process.data_nodes().any(|node| node.trouble() == Trouble::Hangs),
    };
    if world.machine(to).process().is_some_and(hangs) { Hold::Hangs { node: to } } else { Hold::OnItsWay { to } }
}

/// A master has the write in its log, and it is not acknowledged.
fn in_a_log(world: &World<Ha>, id: RequestId) -> Option<Hold> {
    let layout = &world.config().layout;
    for machine in &layout.data {
        let Some(process) = world.machine(*machine).process() else { continue };
        for node in process.data_nodes() {
            let waits = node
                .as_master()
                .and_then(|master| Some((master, master.waiting.iter().find(|waiting| waiting.id == id)?.index)));
            if let Some((master, index)) = waits {
                return Some(in_master(world, *machine, node, master, index));
            }
        }
    }
    in_ensemble(world, id)
}

fn lack(world: &World<Ha>, master: MachineId, other: MachineId) -> Lack {
    match world.machine(other).status() {
        Status::Down | Status::Crashed => Lack::Gone(Standstill::Down),
        Status::Frozen => Lack::Gone(Standstill::Frozen),
        Status::Starting | Status::Booting => Lack::Gone(Standstill::Starting),
        Status::Up if !hear_each_other(world, master, other) => Lack::CutOff,
        Status::Up => Lack::Behind,
    }
}

/// As the master counts it.
fn in_master(world: &World<Ha>, machine: MachineId, node: &DataNode, master: &Master, index: u32) -> Hold {
    let replication = node.config().nodes.replication;
    let data = &world.config().layout.data;
    if let (Some(storage), true) = (world.config().layout.storage, master.stored.has < index) {
        let missing = vec![(storage, lack(world, machine, storage))];
        return Hold::Copies { master: machine, have: 0, needed: 1, missing };
    }
    let others = || (0..data.len()).filter(|other| data[*other] != machine);
    let waited_for: Vec<usize> = match replication.mode {
        ReplicationMode::SemiSync { .. } if !master.degraded => {
            others().filter(|other| world.config().is_candidate(*other)).collect()
        }
        ReplicationMode::Sync => {
            let members = master.in_sync.members | master.proposed.map_or(0, |(set, _)| set.members) | master.joining;
            let members: Vec<usize> = others().filter(|other| members >> other & 1 == 1).collect();
            // Strict: an owner alone acknowledges nothing, whoever comes back.
            if members.is_empty() && replication.fallback == Fallback::Strict { others().collect() } else { members }
        }
        _ => Vec::new(),
    };
    let has = |other: &usize| master.peers[*other].has >= index;
    let have = waited_for.iter().filter(|other| has(other)).count();
    let needed = match replication.mode {
        ReplicationMode::SemiSync { standbys } => usize::from(standbys),
        _ => waited_for.len(),
    };
    if have >= needed || waited_for.is_empty() {
        let is_slow = replication.durability == Durability::Synced && node.synced_index() < index;
        return if is_slow { Hold::Disk { master: machine } } else { Hold::OnItsWay { to: machine } };
    }
    let missing = waited_for.into_iter().filter(|other| !has(other));
    let missing = missing.map(|other| (data[other], lack(world, machine, data[other]))).collect();
    Hold::Copies { master: machine, have, needed, missing }
}

/// As the disks of the members have it.
fn in_ensemble(world: &World<Ha>, id: RequestId) -> Option<Hold> {
    if world.config().cluster().is_some() {
        return None;
    }
    let master = manager(world)?;
    let leader = world.machine(master).process()?.member()?;
    let found = leader.log().newest_first().take(64).find(|(_, entry)| entry.request == Some(id))?;
    let at = found.0;
    if at.index <= leader.committed() {
        return Some(Hold::OnItsWay { to: master });
    }
    let members = voters(world)?;
    let has = |other: &MachineId| {
        let member = world.machine(*other).process().and_then(Node::member);
        member.is_some_and(|member| member.synced_index() >= at.index && member.log().pos(at.index) == Some(at))
    };
    let others = || members.iter().filter(|other| **other != master);
    let missing = others().filter(|other| !has(other)).map(|other| (*other, lack(world, master, *other))).collect();
    Some(Hold::Copies { master, have: others().filter(|other| has(other)).count(), needed: members.len() / 2, missing })
}
