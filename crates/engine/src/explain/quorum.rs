//! Determines the voters, and whether enough of them are up to form a quorum.

use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::manager::Member;
use ha_lab_systems::ha::manager::member::CoreRef;
use ha_lab_systems::ha::product::{Hold, ProductKind};
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Ha, Node};

use crate::families::cluster::explain::{manager, member};

/// The number of voters, and how many are up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quorum {
    /// The total number of voters, up or down.
    pub voters: usize,
    /// The number of voters that are up and able to vote.
    pub up: usize,
}

impl Quorum {
    /// Returns the current quorum state, or `None` if the system doesn't use majorities.
    pub fn of(world: &World<Ha>) -> Option<Self> {
        let voters = voters(world)?;
        Some(Self { voters: voters.len(), up: voters.iter().filter(|id| can_vote(world, **id)).count() })
    }

    /// Returns the size of the smallest majority.
    pub fn needed(self) -> usize {
        self.voters / 2 + 1
    }

    /// Whether too few voters are up to form a majority.
    pub fn is_lost(self) -> bool {
        self.up < self.needed()
    }
}

/// Returns all voters, up or down, or `None` if the system doesn't use majorities.
pub fn voters(world: &World<Ha>) -> Option<Vec<MachineId>> {
    let config = world.config();
    match (configuration(world), config.shape().decider) {
        (Some(members), _) => Some(members),
        (None, Decider::Manager | Decider::Members) => Some(config.members().to_vec()),
        (None, Decider::Majority) => {
            // The membership of a replication group changes.
            let nodes = config.layout.data.iter().filter_map(|id| world.machine(*id).process()?.data_nodes().next());
            let newest =
                nodes.max_by_key(|node| node.as_master().map_or(node.voter().in_sync, |master| master.in_sync));
            Some(config.layout.voters().filter(|id| newest.is_none_or(|node| node.is_voter(*id))).collect())
        }
        (None, _) => None,
    }
}

/// Like [`voters`], as one side of a partition sees them. A member uses a new configuration before that is committed.
pub fn voters_for(world: &World<Ha>, side: &[MachineId]) -> Option<Vec<MachineId>> {
    let members = side.iter().filter(|id| can_vote(world, **id)).filter_map(|id| member(world.machine(*id)));
    members
        .max_by_key(|member| member.log().last())
        .map(Member::members)
        .filter(|all| !all.is_empty())
        .or_else(|| voters(world))
}

/// Whether the machine can vote: it is running and hasn't lost its persistent state.
pub fn can_vote(world: &World<Ha>, id: MachineId) -> bool {
    let machine = world.machine(id);
    machine.status() == Status::Up
        && !member(machine).is_some_and(Member::is_outside)
        && !matches!(machine.process().and_then(super::roles::hold), Some(Hold::OutsideGroup | Hold::Replaced))
}

/// Whether the system votes, and no voter can reach a majority. MHA needs every replica instead, and orchestrator
/// those that its proxy reaches.
pub(crate) fn lacks_majority(world: &World<Ha>) -> bool {
    let config = world.config();
    !(config.runs(ProductKind::Mha) || config.runs(ProductKind::Orchestrator) && !config.layout.proxies.is_empty())
        && voters(world).is_some_and(|voters| !voters.iter().any(|one| reaches_majority(world, *one, &voters)))
}

/// Whether a machine can reach more than half of the voters, and those are able to vote.
pub(crate) fn reaches_majority(world: &World<Ha>, one: MachineId, voters: &[MachineId]) -> bool {
    voters.iter().filter(|id| can_vote(world, **id) && can_communicate(world, one, **id)).count() > voters.len() / 2
}

/// Returns a machine's process, unless it is down or frozen.
pub(crate) fn running(world: &World<Ha>, id: MachineId) -> Option<&Node> {
    world.machine(id).process().filter(|_| is_running(world, id))
}

pub(crate) fn is_running(world: &World<Ha>, id: MachineId) -> bool {
    world.machine(id).status() == Status::Up
}

/// Whether both machines are running and can reach each other.
pub fn can_communicate(world: &World<Ha>, first: MachineId, second: MachineId) -> bool {
    let passes = |from: MachineId, to: MachineId| from == to || world.network().passes(from, to);
    is_running(world, first) && is_running(world, second) && passes(first, second) && passes(second, first)
}

/// Returns the smaller side, if three or more machines or zones fall into two sides that are entirely apart.
pub(crate) fn cut_off<T>(all: &[T], are_apart: impl Fn(&T, &T) -> bool) -> Option<Vec<&T>> {
    let (first, rest) = all.split_first().filter(|_| all.len() > 2)?;
    let (there, mut here): (Vec<&T>, Vec<&T>) = rest.iter().partition(|other| are_apart(first, other));
    here.insert(0, first);
    let is_clean = !there.is_empty() && here.iter().all(|one| there.iter().all(|other| are_apart(one, other)));
    is_clean.then_some(if here.len() <= there.len() { here } else { there })
}

/// Returns the ensemble's membership according to its leader, or else the newest committed one.
pub fn configuration(world: &World<Ha>) -> Option<Vec<MachineId>> {
    if let Some(leader) = manager(world) {
        return member(world.machine(leader)).map(Member::members);
    }
    let members = world.config().members().iter().filter_map(|id| member(world.machine(*id)));
    let committed = members.map(|member| match member.inside() {
        CoreRef::Raft(server) => (server.commit().into(), server.committed_members().voters().collect()),
        CoreRef::Zab(server) => {
            let current = server.voters().now;
            (current.version.word(), current.members.iter().collect())
        }
    });
    committed.max_by_key(|(newest, _)| *newest).map(|(_, members)| members)
}
