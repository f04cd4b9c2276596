//! Who has a say, and whether enough of them are up to decide anything.

use super::manager::{manager, member};
use crate::ha::Ha;
use crate::ha::cluster::Member;
use crate::ha::cluster::member::Inside;
use crate::ha::shape::Decider;
use crate::sim::{MachineId, Status, World};

/// Voters, and how many of them run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quorum {
    /// All of them, dead or alive.
    pub voters: usize,
    /// Those that run.
    pub up: usize,
}

impl Quorum {
    /// Of the system as it runs; none where no majority decides.
    pub fn of(world: &World<Ha>) -> Option<Self> {
        let voters = voters(world)?;
        Some(Self { voters: voters.len(), up: voters.iter().filter(|id| has_a_say(world, **id)).count() })
    }

    /// The smallest majority.
    pub fn needed(self) -> usize {
        self.voters / 2 + 1
    }

    /// Too few are left: the others may not decide without them.
    pub fn is_lost(self) -> bool {
        self.up < self.needed()
    }
}

/// Who has to agree when something is decided, dead or alive; none where no majority decides.
pub fn voters(world: &World<Ha>) -> Option<Vec<MachineId>> {
    let config = world.config();
    match (configuration(world), config.shape().decider) {
        (Some(members), _) => Some(members),
        (None, Decider::Manager | Decider::Members) => Some(config.members().to_vec()),
        (None, Decider::Majority) => Some(config.layout.voters().collect()),
        (None, _) => None,
    }
}

/// Whether it runs, and has not lost the disk with its promises.
pub fn has_a_say(world: &World<Ha>, id: MachineId) -> bool {
    let machine = world.machine(id);
    machine.status() == Status::Up && !member(machine).is_some_and(Member::is_outside)
}

pub(super) fn runs(world: &World<Ha>, id: MachineId) -> bool {
    world.machine(id).status() == Status::Up
}

/// Whether the two run and hear each other.
pub fn hear_each_other(world: &World<Ha>, one: MachineId, other: MachineId) -> bool {
    let passes = |from: MachineId, to: MachineId| from == to || world.network().passes(from, to);
    runs(world, one) && runs(world, other) && passes(one, other) && passes(other, one)
}

/// The members that an ensemble goes by: its leader's, or else the newest ones that are committed.
pub fn configuration(world: &World<Ha>) -> Option<Vec<MachineId>> {
    if let Some(leader) = manager(world) {
        return member(world.machine(leader)).map(Member::members);
    }
    let members = world.config().members().iter().filter_map(|id| member(world.machine(*id)));
    let committed = members.map(|member| match member.inside() {
        Inside::Raft(server) => (server.commit().into(), server.committed_members().voters().collect()),
        Inside::Zab(server) => {
            let now = server.voters().now;
            (now.version.word(), now.members.iter().collect())
        }
    });
    committed.max_by_key(|(newest, _)| *newest).map(|(_, members)| members)
}
