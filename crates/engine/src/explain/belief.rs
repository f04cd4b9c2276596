//! Finds false beliefs: where a component's view of the system differs from its actual state.
//!
//! Beliefs are read directly from process state. Correct beliefs aren't reported.

use ha_lab_sim::{MachineId, Micros, Status, World};
use ha_lab_systems::ha::ingress::{Ingress, Keepalived, VrrpState};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::master_standby::{DataNode, GrayFailure};
use ha_lab_systems::ha::message::Timer;
use ha_lab_systems::ha::sentinel::Sentinel;
use ha_lab_systems::ha::shape::{Decider, Masters};
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_systems::sort;

use super::chain::{Defect, End};
use super::quorum::{can_communicate, is_running, running, voters};
use crate::families::cluster::explain::{awaits_old_lease, manager, registry, session_time_left};

/// The actual state of a machine that another believes to be healthy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ActualState {
    /// The machine is not running.
    Gone(StopReason),
    /// The machine is running, but the link is cut in one or both directions.
    CutOff,
    /// The machine is running, but is not the master.
    NotMaster,
    /// The worker has registered again, and waits behind its old lease.
    Queued,
}

impl ActualState {
    fn defect(self, observer: MachineId) -> Option<Defect> {
        match self {
            Self::Gone(StopReason::Down) => Some(Defect::Down),
            Self::Gone(StopReason::Frozen) => Some(Defect::Frozen),
            Self::CutOff => Some(Defect::Cut(observer)),
            Self::Gone(StopReason::Starting) | Self::NotMaster | Self::Queued => None,
        }
    }
}

/// The reason a machine is not running.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StopReason {
    /// The machine or its process is down.
    Down,
    /// The machine is frozen.
    Frozen,
    /// The machine is starting.
    Starting,
}

impl StopReason {
    /// Returns why a machine is not running, or `None` if it is.
    pub(super) fn of(world: &World<Ha>, id: MachineId) -> Option<Self> {
        match world.machine(id).status() {
            Status::Up => None,
            Status::Down | Status::Crashed => Some(Self::Down),
            Status::Frozen => Some(Self::Frozen),
            Status::Starting | Status::Booting => Some(Self::Starting),
        }
    }
}

/// A false belief held by one or more machines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Belief {
    /// Machines follow a master or leader that can't act as one.
    Follow {
        /// The followers.
        who: Vec<MachineId>,
        /// The supposed master or leader.
        about: MachineId,
        /// The actual state of `whom`.
        reality: ActualState,
        /// The time until the first follower times out, or `None` if followers don't detect failures.
        timeout_us: Option<Micros>,
    },
    /// A machine still believes that it is the master or leader.
    Rule {
        /// The machine.
        who: MachineId,
        /// Its epoch or term.
        epoch: u32,
        /// The actual master and its newer epoch, if any.
        over: Option<(MachineId, u32)>,
        /// The number of voters it can reach, including itself, and the number it needs. `None` if no majority is
        /// required.
        hears: Option<(usize, usize)>,
        /// The time left on its lease, by its own clock. `None` if it has no lease and keeps writing.
        lease_us: Option<Micros>,
        /// Whether it is frozen, and will resume with this belief.
        frozen: bool,
    },
    /// Machines send requests to a target that can't answer them.
    Ask {
        /// The senders.
        who: Vec<MachineId>,
        /// The target.
        about: MachineId,
        /// The actual state of `whom`.
        reality: ActualState,
    },
    /// Machines suspect a master that is alive.
    Miss {
        /// The machines that suspect it.
        who: Vec<MachineId>,
        /// The master.
        about: MachineId,
        /// Whether the link to the master is cut.
        is_cut: bool,
    },
    /// The manager still considers a worker alive.
    Lease {
        /// The manager's leader, or `None` if there is none to revoke the lease.
        manager: Option<MachineId>,
        /// The worker that holds the lease.
        worker: MachineId,
        /// The worker's actual state.
        reality: ActualState,
        /// The time until the lease expires.
        left_us: Option<Micros>,
    },
    /// A machine appears healthy but fails requests (a gray failure).
    Healthy {
        /// The machine.
        who: MachineId,
        /// Whether requests hang rather than being rejected.
        hangs: bool,
    },
}

impl Belief {
    /// Returns the sort key. Lower is more important.
    fn rank(&self) -> u8 {
        match self {
            Self::Rule { over: Some(_), frozen: false, .. } => 0,
            Self::Follow { .. } | Self::Lease { .. } => 1,
            Self::Rule { frozen: false, .. } | Self::Healthy { .. } => 2,
            Self::Miss { .. } => 3,
            Self::Ask { .. } => 4,
            Self::Rule { .. } => 5,
        }
    }

    /// Returns the fault that its sentence names, if it names one.
    pub(super) fn fault(&self) -> Option<End> {
        let defect = match self {
            Self::Follow { who, reality, .. } | Self::Ask { who, reality, .. } => reality.defect(who[0])?,
            Self::Lease { manager, worker, reality, .. } => reality.defect(manager.unwrap_or(*worker))?,
            Self::Miss { who, is_cut, .. } => is_cut.then_some(Defect::Cut(who[0]))?,
            Self::Rule { frozen, .. } => frozen.then_some(Defect::Frozen)?,
            Self::Healthy { .. } => Defect::Gray,
        };
        Some(End::Fault(self.about(), defect))
    }

    /// Returns the machine that the belief is about.
    pub fn about(&self) -> MachineId {
        match self {
            Self::Follow { about, .. } | Self::Ask { about, .. } | Self::Miss { about, .. } => *about,
            Self::Rule { who, .. } | Self::Healthy { who, .. } => *who,
            Self::Lease { worker, .. } => *worker,
        }
    }
}

/// Returns all false beliefs, most important first.
pub fn beliefs(world: &World<Ha>) -> Vec<Belief> {
    let mut found = stale_followers(world);
    found.extend(stale_masters(world));
    found.extend(stale_sessions(world));
    found.extend(false_suspicions(world));
    found.extend(misrouted_requests(world));
    found.extend(gray_failures(world));
    sort::by_key(&mut found, Belief::rank);
    found
}

/// Returns the actual state of `subject` if it differs from what `observer` assumes. `expects_master` means that
/// `observer` takes it for the master.
pub(super) fn actual_state(
    world: &World<Ha>,
    observer: MachineId,
    subject: MachineId,
    expects_master: bool,
) -> Option<ActualState> {
    match StopReason::of(world, subject) {
        Some(reason) => Some(ActualState::Gone(reason)),
        None if !can_communicate(world, observer, subject) => Some(ActualState::CutOff),
        None if expects_master && !world.machine(subject).process().is_some_and(believes_it_is_master) => {
            Some(ActualState::NotMaster)
        }
        None => None,
    }
}

fn believes_it_is_master(process: &Node) -> bool {
    // It is correct to wait for a node that is restoring a backup or about to start serving.
    let waited_for = |node: &DataNode| matches!(node.role(), Role::Promoting | Role::Restoring | Role::Fencing);
    let leads = process.leads().is_some() || process.role() == Role::Elected;
    process.masters().is_some() || leads || process.data_nodes().any(waited_for)
}

/// Groups machines that hold the same belief.
fn grouped<K: PartialEq + Copy, T: Copy>(entries: Vec<(MachineId, K, T)>) -> Vec<(Vec<(MachineId, T)>, K)> {
    let mut groups: Vec<(Vec<(MachineId, T)>, K)> = Vec::new();
    for (machine, key, value) in entries {
        match groups.iter_mut().find(|(_, known)| *known == key) {
            Some((group, _)) => group.push((machine, value)),
            None => groups.push((vec![(machine, value)], key)),
        }
    }
    groups
}

/// Returns the time left on a machine's timer.
pub(super) fn left_us(world: &World<Ha>, id: MachineId, timer: Timer) -> Option<Micros> {
    let machine = world.machine(id);
    let armed = machine.timers().iter().find(|armed| armed.timer == timer)?;
    Some(armed.deadline.since(machine.local(world.now())))
}

/// Returns the process's data node, in a system with a single shard.
pub(super) fn sole_data_node(process: &Node) -> Option<&DataNode> {
    process.data().or_else(|| process.holder().filter(|holder| holder.config().shards() == 1)?.node(0))
}

/// Finds machines that still follow a failed, unreachable or former master.
fn stale_followers(world: &World<Ha>) -> Vec<Belief> {
    let config = world.config();
    let layout = &config.layout;
    let decider = config.shape().decider;
    let followed_by = |id: MachineId| -> Option<MachineId> {
        let process = world.machine(id).process()?;
        match process.role() {
            Role::Standby if matches!(decider, Decider::Standby | Decider::Majority | Decider::Operator) => {
                process.data()?.voter().master
            }
            Role::Follower | Role::Joining => process.member()?.leader(),
            Role::Sentinel => process.sentinel().filter(|sentinel| !sentinel.finds_down().0).map(Sentinel::master),
            _ => None,
        }
    };
    let time_left = |id: MachineId| left_us(world, id, world.machine(id).process()?.countdown()?);
    let mistaken = layout.data.iter().chain(&layout.members).chain(&layout.sentinels).filter_map(|id| {
        let master = followed_by(*id).filter(|master| master != id && world.machine(*id).status() == Status::Up)?;
        Some((*id, (master, actual_state(world, *id, master, true)?), time_left(*id)))
    });
    let belief = |(followers, (master, state)): (Vec<(MachineId, Option<Micros>)>, _)| Belief::Follow {
        about: master,
        reality: state,
        timeout_us: followers.iter().filter_map(|(_, left)| *left).min(),
        who: followers.into_iter().map(|(id, _)| id).collect(),
    };
    grouped(mistaken.collect()).into_iter().map(belief).collect()
}

/// A machine that believes it is master, with its epoch and the time left on its lease.
type SelfBelievedMaster = (MachineId, u32, Option<Micros>);

/// Finds masters that have been replaced or can't reach a majority.
fn stale_masters(world: &World<Ha>) -> Vec<Belief> {
    let config = world.config();
    let decider = config.shape().decider;
    let mut found = Vec::new();
    // One tier per shard, plus one for the manager's members.
    let mut tiers: Vec<Vec<SelfBelievedMaster>> = Vec::new();
    for shard in 0..config.shards() {
        let master_of = |id: &MachineId| -> Option<SelfBelievedMaster> {
            let machine = world.machine(*id);
            let process = machine.process()?;
            let node = process.data().or_else(|| process.holder()?.node(shard))?;
            let master = node.as_master()?;
            let leased = config.nodes.fencing.lease.is_some() || config.checks_claims();
            let lease_us = master.lease_until.filter(|_| leased).map(|until| until.since(machine.local(world.now())));
            Some((*id, master.epoch, lease_us))
        };
        tiers.push(config.layout.data.iter().filter_map(master_of).collect());
    }
    let leader = |id: &MachineId| Some((*id, world.machine(*id).process()?.leads()?, None));
    tiers.push(config.members().iter().filter_map(leader).collect());
    let manager_tier = tiers.len() - 1;
    for (tier, masters) in tiers.into_iter().enumerate() {
        let newest = masters.iter().max_by_key(|(_, epoch, _)| *epoch).map(|(id, epoch, _)| (*id, *epoch));
        let needs_majority = tier == manager_tier || config.votes() || config.nodes.fencing.lease.is_some();
        for (master_id, epoch, lease_us) in masters {
            let frozen = world.machine(master_id).status() == Status::Frozen;
            let replaced_by = newest.filter(|(_, newest)| *newest > epoch);
            let electorate = if tier == manager_tier || decider == Decider::Majority {
                voters(world)
            } else {
                Some(config.layout.voters().collect())
            };
            let quorum = electorate.filter(|_| needs_majority && !frozen).map(|voters| {
                (voters.iter().filter(|id| can_communicate(world, master_id, **id)).count(), voters.len() / 2 + 1)
            });
            if replaced_by.is_some() || quorum.is_some_and(|(reachable, needed)| reachable < needed) {
                found.push(Belief::Rule { who: master_id, epoch, over: replaced_by, hears: quorum, lease_us, frozen });
            }
        }
    }
    // Report a machine once, even if it was replaced on several shards.
    found.dedup_by_key(|belief| belief.about());
    found
}

/// Finds failed or unreachable workers that the manager still considers alive.
fn stale_sessions(world: &World<Ha>) -> Vec<Belief> {
    let config = world.config();
    if !config.shape().is_managed() {
        return Vec::new();
    }
    let (manager, registry) = (manager(world), registry(world).unwrap_or_default());
    let members: Vec<MachineId> = config.members().iter().copied().filter(|id| is_running(world, *id)).collect();
    let mistaken = |(index, _): (u8, _)| {
        let worker = config.layout.data[usize::from(index)];
        // A worker can talk to any member, but only the leader renews its lease.
        let relays = |member: &MachineId| {
            can_communicate(world, *member, worker)
                && manager.is_none_or(|leader| !members.contains(&leader) || can_communicate(world, *member, leader))
        };
        let is_cut = !members.is_empty() && !members.iter().any(relays);
        let state = match actual_state(world, worker, worker, false) {
            None if is_cut => ActualState::CutOff,
            None if registry.owned_by(index) > 0 && awaits_old_lease(world, &registry, index) => ActualState::Queued,
            other => other?,
        };
        let left_us = session_time_left(world, index);
        Some(Belief::Lease { manager, worker, reality: state, left_us })
    };
    registry.workers().filter_map(mistaken).collect()
}

/// Finds machines that suspect a live master.
fn false_suspicions(world: &World<Ha>) -> Vec<Belief> {
    let config = world.config();
    let layout = &config.layout;
    let suspected_by = |id: MachineId| -> Option<MachineId> {
        let process = world.machine(id).process()?;
        match process.role() {
            Role::Suspecting | Role::Candidate | Role::Fencing | Role::Promoting if let Some(node) = process.data() => {
                node.voter().master
            }
            Role::PreCandidate | Role::Candidate | Role::Looking if !process.member()?.is_outside() => manager(world),
            // During a failover a Sentinel gives clients the new master, but it is the old one that it suspects.
            Role::Sentinel => process.sentinel().filter(|it| it.finds_down().0).map(|it| it.memory().master),
            _ => None,
        }
    };
    let mistaken = layout.data.iter().chain(&layout.members).chain(&layout.sentinels).filter_map(|id| {
        let suspect = suspected_by(*id).filter(|suspect| suspect != id && world.machine(*id).status() == Status::Up)?;
        let master = world.machine(suspect);
        let is_alive = master.status() == Status::Up && master.process().is_some_and(believes_it_is_master);
        is_alive.then(|| (*id, (suspect, !can_communicate(world, *id, suspect)), ()))
    });
    let belief = |(observers, (suspect, is_cut)): (Vec<(MachineId, ())>, _)| Belief::Miss {
        who: observers.into_iter().map(|(id, ())| id).collect(),
        about: suspect,
        is_cut,
    };
    grouped(mistaken.collect()).into_iter().map(belief).collect()
}

/// Finds machines that send requests to a target that can't answer.
fn misrouted_requests(world: &World<Ha>) -> Vec<Belief> {
    let config = world.config();
    let layout = &config.layout;
    let shape = config.shape();
    // An ensemble member forwards requests to the leader.
    let must_lead = shape.masters == Masters::One && shape.decider != Decider::Members;
    let calls_apps = !layout.service.apps.is_empty() && layout.entry_points() == layout.service.apps;
    let mut mistaken = Vec::new();
    let mut check = |sender: MachineId, target: MachineId, leads: bool| {
        if let Some(state) = actual_state(world, sender, target, leads)
            && !mistaken.contains(&(sender, (target, state), ()))
        {
            mistaken.push((sender, (target, state), ()));
        }
    };
    for (id, machine) in world.machines().filter(|(_, machine)| machine.status() == Status::Up) {
        let Some(process) = machine.process() else { continue };
        match process.role() {
            // Without a load balancer or an ingress, clients call each app server in turn.
            Role::Client if config.ingress.is_none() && calls_apps => {
                layout.service.apps.iter().for_each(|to| check(id, *to, false));
            }
            _ if let Some(balancer) = process.balancer().filter(|_| gets_requests(world, id)) => {
                let backends = balancer.nodes().iter().zip(balancer.backends());
                backends.filter(|(_, backend)| balancer.sends_to(backend)).for_each(|(to, _)| check(id, *to, false));
            }
            role => {
                for to in (0..config.shards()).filter_map(|shard| process.write_target(shard)) {
                    check(id, to, must_lead && role != Role::Balancer && layout.data_index(to).is_some());
                }
            }
        }
    }
    let belief = |(senders, (target, state)): (Vec<(MachineId, ())>, _)| Belief::Ask {
        who: senders.into_iter().map(|(id, ())| id).collect(),
        about: target,
        reality: state,
    };
    grouped(mistaken).into_iter().map(belief).collect()
}

/// Whether a balancer forwards requests. DNS doesn't, and neither does one that no client group uses behind an ingress.
fn gets_requests(world: &World<Ha>, balancer: MachineId) -> bool {
    let config = world.config();
    let process = |id: MachineId| world.machine(id).process();
    let is_used =
        config.layout.clients.iter().any(|id| process(*id).and_then(|it| it.client()?.next_hop()) == Some(balancer));
    match config.ingress {
        Some(Ingress::Keepalived(_)) => {
            let is_serving = |it: &Keepalived| it.state() == VrrpState::Master && it.is_program_up();
            is_used && process(balancer).and_then(Node::keepalived).is_some_and(is_serving)
        }
        Some(Ingress::Dns(_)) => is_used,
        _ => true,
    }
}

/// Finds nodes with a gray failure.
fn gray_failures(world: &World<Ha>) -> Vec<Belief> {
    let gray = |id: MachineId| {
        let process = running(world, id).filter(|process| process.is_gray() && !world.config().layout.is_pod(id))?;
        Some(Belief::Healthy { who: id, hangs: hangs(process) })
    };
    world.machines().filter_map(|(id, _)| gray(id)).collect()
}

/// Whether a process has a gray failure that makes requests hang.
pub(super) fn hangs(process: &Node) -> bool {
    process.trouble() == GrayFailure::Hangs
}
