//! Finds the condition that keeps a node from being promoted.
//!
//! Votes are predicted with [`DataNode::would_say`], the same logic that answers real candidates.

use ha_lab_sim::{MachineId, Micros, Status, World};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::manager::Member;
use ha_lab_systems::ha::master_standby::{DataNode, State};
use ha_lab_systems::ha::message::{NodeTimer, Refusal, Timer};
use ha_lab_systems::ha::note::Deferral;
use ha_lab_systems::ha::product::Hold;
use ha_lab_systems::ha::shape::{Decider, Masters};
use ha_lab_systems::ha::shards::{Database, Worker};
use ha_lab_systems::ha::{Ha, Node, NodeKind, VoteRequest};

use crate::explain::belief::{StopReason, left_us, sole_data_node, timer_of};
use crate::explain::manager::{manager, registry, session_time_left};
use crate::explain::quorum::{can_communicate, voters};
use crate::explain::roles::hold;

/// What keeps a node from being master.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// The node is not running.
    Still(StopReason),
    /// The node still follows a master.
    Follows {
        /// The master it follows.
        master: MachineId,
        /// The time since it last heard from the master, and the timeout. `None` if only its timer is known.
        silence: Option<(Micros, Micros)>,
        /// The time until it suspects the master, or `None` if it doesn't detect failures itself.
        left_us: Option<Micros>,
    },
    /// The node has lost its disk, including its record of past votes.
    Amnesia,
    /// Only the operator may promote the node.
    Barred,
    /// The node is not a voting member of its ensemble.
    Voteless,
    /// The node is not in the in-sync set, given as a bitmask in which bit *i* is data node *i*.
    NotInSync(u8),
    /// The node can't get enough votes.
    Votes(Votes),
    /// The node is requesting votes, or is about to, and could win.
    Asks {
        /// The expected votes.
        votes: Votes,
        /// The time until it requests votes or stops waiting for replies.
        left_us: Option<Micros>,
    },
    /// The node was chosen, and is waiting for the old master's lease to expire.
    Lease {
        /// The time remaining.
        left_us: Micros,
    },
    /// The node was chosen, and is waiting for confirmation that the targets are powered off.
    Power {
        /// The machines being fenced.
        targets: Vec<MachineId>,
        /// The number of fencing requests sent so far.
        orders: u32,
    },
    /// The node was chosen, and is starting its service.
    Opens {
        /// The time remaining.
        left_us: Option<Micros>,
    },
    /// The node is doing a full resync from the master.
    Copies {
        /// The time remaining.
        left_us: Option<Micros>,
    },
    /// The node's data is unusable, and there is no master to resync from.
    Outdated,
    /// The node is restoring a backup.
    Restores {
        /// The time remaining.
        left_us: Option<Micros>,
    },
    /// Failover is manual.
    Operator {
        /// The time until the operator acts, or `None` if they haven't been paged.
        left_us: Option<Micros>,
    },
    /// The Sentinels choose the master.
    Sentinels {
        /// The master they have chosen.
        master: MachineId,
    },
    /// The manager chooses the master.
    Manager {
        /// The owner of the data, according to the manager.
        owner: Option<MachineId>,
        /// If the owner isn't running, the time until its lease expires.
        left_us: Option<Micros>,
        /// Whether the manager has no leader, and so can't decide.
        leaderless: bool,
    },
    /// The node's database is down, while its agent is running.
    DatabaseDown,
    /// The node is further behind than the lag limit allows.
    Lagging {
        /// The lag, in writes.
        behind: u32,
    },
    /// The monitor's rules hold the failover back.
    Deferred {
        /// The reason for the delay.
        why: Deferral,
        /// The maximum time remaining.
        left_us: Micros,
    },
    /// The real program's own rules exclude the node.
    #[doc(hidden)]
    Held(Hold),
    /// The user's program hasn't promoted it.
    #[doc(hidden)]
    Script,
}

/// The expected result of a vote.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Votes {
    /// The number of votes needed.
    pub needed: usize,
    /// The voters that agree or would agree, including the candidate.
    pub agree: Vec<MachineId>,
    /// The voters that refuse, with their reasons.
    pub refuse: Vec<(MachineId, Refusal)>,
    /// The voters that are down or unreachable, or can't store a vote.
    pub silent: Vec<MachineId>,
}

impl Votes {
    /// Whether enough voters agree.
    pub fn are_enough(&self) -> bool {
        self.agree.len() >= self.needed
    }
}

/// Returns why a node is not master or leader, or `None` if it is or never can be.
pub fn why_not_master(world: &World<Ha>, id: MachineId) -> Option<Obstacle> {
    let config = world.config();
    let has_standbys = config.shape().masters == Masters::One && config.layout.data.len() > 1;
    let may_lead = config.members().contains(&id) || has_standbys && config.layout.data_index(id).is_some();
    if !may_lead {
        return None;
    }
    let process = world.machine(id).process();
    if process.is_some_and(|process| process.masters().is_some() || process.leads().is_some()) {
        return None;
    }
    if let Some(stopped) = StopReason::of(world, id) {
        return Some(Obstacle::Still(stopped));
    }
    let process = process?;
    match &process.kind {
        NodeKind::Member(member) => Some(member_obstacle(world, id, member)),
        _ => node_obstacle(world, id, process, sole_data_node(process)?),
    }
}

fn node_obstacle(world: &World<Ha>, id: MachineId, process: &Node, node: &DataNode) -> Option<Obstacle> {
    let config = world.config();
    let left = |timer| left_us(world, id, timer_of(process, timer));
    match node.state() {
        State::Master(_) => return None,
        State::Promoting(_) => return Some(Obstacle::Opens { left_us: left(NodeTimer::Recovery) }),
        State::Restoring(..) => return Some(Obstacle::Restores { left_us: left(NodeTimer::Restore) }),
        State::Fencing(fencing) if fencing.targets != 0 && config.nodes.fencing.stonith.is_some() => {
            let data = config.layout.data.iter().enumerate();
            let targets = data.filter(|(index, _)| fencing.targets >> index & 1 == 1).map(|(_, id)| *id).collect();
            return Some(Obstacle::Power { targets, orders: fencing.order });
        }
        State::Fencing(_) => return Some(Obstacle::Lease { left_us: left(NodeTimer::LeaseWait).unwrap_or(0) }),
        State::Standby | State::Candidate(_) => {}
    }
    if config.layout.data_index(id).is_some_and(|index| !config.is_candidate(index)) {
        return Some(Obstacle::Barred);
    }
    if process.holder().is_some_and(|worker| worker.database() != Database::Running) {
        return Some(Obstacle::DatabaseDown);
    }
    if let Some(behind) = process.holder().and_then(Worker::excess_lag) {
        return Some(Obstacle::Lagging { behind });
    }
    if let Some(hold) = hold(process) {
        return Some(Obstacle::Held(hold));
    }
    if let Some((why, left_us)) = node.deferral(world.machine(id).local(world.now())) {
        return Some(Obstacle::Deferred { why, left_us });
    }
    match config.shape().decider {
        Decider::Manager => return Some(manager_obstacle(world)),
        Decider::Script => return Some(Obstacle::Script),
        Decider::Sentinels => {
            let sentinels = config.layout.sentinels.iter().filter_map(|id| world.machine(*id).process()?.sentinel());
            return sentinels.map(|sentinel| Obstacle::Sentinels { master: sentinel.master() }).next();
        }
        _ => {}
    }
    let voter = node.voter();
    if node.is_copying() {
        return Some(Obstacle::Copies { left_us: left(NodeTimer::Restore) });
    }
    if !voter.remembers {
        return Some(Obstacle::Amnesia);
    }
    if node.is_outdated() {
        return Some(Obstacle::Outdated);
    }
    if let (Role::Standby, Some(master)) = (node.role(), voter.master) {
        let now = world.machine(id).local(world.now());
        let silent_us = now.since(voter.detector.heard_at());
        let limit_us = voter.detector.limit_us(&config.nodes.detection);
        return Some(Obstacle::Follows {
            master,
            silence: Some((silent_us, limit_us)),
            left_us: left(NodeTimer::Silence),
        });
    }
    if config.agrees_in_sync() && !config.layout.data_index(id).is_some_and(|index| voter.in_sync.has(index)) {
        return Some(Obstacle::NotInSync(voter.in_sync.members));
    }
    match config.shape().decider {
        Decider::Operator => {
            let left_us = config.layout.operator.and_then(|operator| left_us(world, operator, Timer::Operator));
            Some(Obstacle::Operator { left_us })
        }
        Decider::Majority => {
            let votes = votes_for(world, id, node);
            let left_us = left(NodeTimer::Canvass).or(left(NodeTimer::Silence));
            Some(if votes.are_enough() { Obstacle::Asks { votes, left_us } } else { Obstacle::Votes(votes) })
        }
        _ => {
            let votes = Votes { needed: 1, agree: vec![id], ..Votes::default() };
            Some(Obstacle::Asks { votes, left_us: left(NodeTimer::Canvass).or(left(NodeTimer::Silence)) })
        }
    }
}

/// Returns how the voters would answer the candidate now.
fn votes_for(world: &World<Ha>, id: MachineId, node: &DataNode) -> Votes {
    let layout = &world.config().layout;
    let known = layout.voters().filter_map(|voter| Some(world.machine(voter).process()?.epoch()));
    // A candidate that learns of a newer epoch retries with an even newer one.
    let newest = known.max().unwrap_or(0).max(node.voter().epoch);
    let epoch = layout.epoch_after(newest, layout.data_index(id).unwrap_or(0));
    let request = VoteRequest { epoch, last: node.log_end(), handover: 0, pre: true };
    let mut votes = Votes { needed: node.majority(), agree: vec![id], ..Votes::default() };
    for voter in layout.voters().filter(|voter| *voter != id && node.is_voter(*voter)) {
        let answer = match world.machine(voter).process().map(|process| &process.kind) {
            _ if !can_communicate(world, id, voter) || !crate::explain::quorum::can_vote(world, voter) => None,
            // It has to store its vote first.
            _ if world.machine(voter).disk().is_full() => None,
            Some(NodeKind::Data(other)) => Some(other.would_say(id, request)),
            Some(NodeKind::Witness(witness)) => Some(witness.would_say(id, request)),
            _ => None,
        };
        match answer {
            None => votes.silent.push(voter),
            Some(Refusal::None) => votes.agree.push(voter),
            Some(why) => votes.refuse.push((voter, why)),
        }
    }
    votes
}

fn manager_obstacle(world: &World<Ha>) -> Obstacle {
    let registry = registry(world).unwrap_or_default();
    let owner = registry.shard(0).and_then(|shard| shard.owner);
    let machine = owner.map(|index| world.config().layout.data[usize::from(index)]);
    let is_owner_down = machine.is_some_and(|id| world.machine(id).status() != Status::Up);
    let left_us = owner.filter(|_| is_owner_down).and_then(|index| session_time_left(world, index));
    Obstacle::Manager { owner: machine, left_us, leaderless: manager(world).is_none() }
}

/// Returns what keeps an ensemble member from leading.
fn member_obstacle(world: &World<Ha>, id: MachineId, member: &Member) -> Obstacle {
    let members = voters(world).unwrap_or_default();
    if member.is_outside() {
        return Obstacle::Amnesia;
    }
    if member.is_arbiter(id) {
        return Obstacle::Held(Hold::Arbiter);
    }
    if !members.contains(&id) {
        return Obstacle::Voteless;
    }
    let left_us = left_us(world, id, member.countdown());
    if let Some(master) = member.leader().filter(|leader| *leader != id) {
        return Obstacle::Follows { master, silence: None, left_us };
    }
    if member.role() == Role::Elected {
        return Obstacle::Opens { left_us: None };
    }
    let mut votes = Votes { needed: members.len() / 2 + 1, agree: vec![id], ..Votes::default() };
    for other in members.into_iter().filter(|other| *other != id) {
        match world.machine(other).process().and_then(Node::member) {
            Some(voter)
                if can_communicate(world, id, other)
                    && !voter.is_outside()
                    && !world.machine(other).disk().is_full() =>
            {
                let has_leader = voter.leader().is_some_and(|leader| can_communicate(world, other, leader));
                if has_leader {
                    votes.refuse.push((other, Refusal::HearsMaster));
                } else if voter.log().last() > member.log().last() {
                    votes.refuse.push((other, Refusal::BehindMe));
                } else {
                    votes.agree.push(other);
                }
            }
            _ => votes.silent.push(other),
        }
    }
    if votes.are_enough() { Obstacle::Asks { votes, left_us } } else { Obstacle::Votes(votes) }
}
