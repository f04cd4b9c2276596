//! Ensemble membership: voters, whose majority decides, and learners, which only receive the log (§4).

use ha_lab_sim::MachineId;
use serde::Serialize;

use super::limits;

/// The bit of a machine in a set of machines.
pub(super) fn bit(machine: MachineId) -> u32 {
    1 << machine.number()
}

/// The machines of a set, in order.
pub(super) fn machines(mut set: u32) -> impl Iterator<Item = MachineId> {
    std::iter::from_fn(move || {
        let lowest = (set != 0).then(|| set.trailing_zeros())?;
        set &= set - 1;
        Some(MachineId::from_index(lowest as usize))
    })
}

/// The configuration of an ensemble.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Members {
    voters: u32,
    learners: u32,
}

/// A membership change. Voters are added and removed one at a time, so that any majority before a change overlaps any majority
/// after it (§4.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Adds a server that receives the log but does not vote.
    AddLearner(MachineId),
    /// Promotes a learner, or adds a new server as a voter once it has caught up (§4.2.1).
    AddVoter(MachineId),
    /// Removes a voter or learner.
    Remove(MachineId),
}

impl Members {
    /// An ensemble of these voters.
    pub fn of(voters: impl IntoIterator<Item = MachineId>) -> Self {
        Self { voters: voters.into_iter().fold(0, |set, voter| set | bit(voter)), learners: 0 }
    }

    /// Whether the machine is a voter.
    pub fn is_voter(self, machine: MachineId) -> bool {
        self.voters & bit(machine) != 0
    }

    /// Whether the machine is a learner.
    pub fn is_learner(self, machine: MachineId) -> bool {
        self.learners & bit(machine) != 0
    }

    /// Whether the machine is a voter or a learner.
    pub fn contains(self, machine: MachineId) -> bool {
        (self.voters | self.learners) & bit(machine) != 0
    }

    /// The voters, in order.
    pub fn voters(self) -> impl Iterator<Item = MachineId> {
        machines(self.voters)
    }

    /// The learners, in order.
    pub fn learners(self) -> impl Iterator<Item = MachineId> {
        machines(self.learners)
    }

    /// Voters and learners, in order.
    pub fn everyone(self) -> impl Iterator<Item = MachineId> {
        machines(self.voters | self.learners)
    }

    /// Returns the size of a majority of the voters.
    pub fn quorum(self) -> u32 {
        self.voters.count_ones() / 2 + 1
    }

    /// Returns the number of voters in a bit set.
    pub(super) fn count(self, set: u32) -> u32 {
        (self.voters & set).count_ones()
    }

    /// Whether a bit set contains a majority of the voters.
    pub(super) fn is_quorum(self, set: u32) -> bool {
        self.voters != 0 && self.count(set) >= self.quorum()
    }

    /// Returns the configuration after a change. `None` if nothing changes, or if there would be too few or too many members.
    pub fn after(self, change: Change) -> Option<Self> {
        let mut next = self;
        match change {
            Change::AddLearner(server) => {
                next.voters &= !bit(server);
                next.learners |= bit(server);
            }
            Change::AddVoter(server) => {
                next.voters |= bit(server);
                next.learners &= !bit(server);
            }
            Change::Remove(server) => {
                next.voters &= !bit(server);
                next.learners &= !bit(server);
            }
        }
        let voters = next.voters.count_ones();
        let fits = (1..=limits::VOTERS).contains(&voters) && voters + next.learners.count_ones() <= limits::MEMBERS;
        (next != self && fits).then_some(next)
    }

    /// The two sets as one word each: voters, learners.
    pub fn bits(self) -> (u32, u32) {
        (self.voters, self.learners)
    }
}

impl Change {
    /// Returns the server that the change concerns.
    pub fn server(self) -> MachineId {
        match self {
            Self::AddLearner(server) | Self::AddVoter(server) | Self::Remove(server) => server,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn m(index: usize) -> MachineId {
        MachineId::from_index(index)
    }

    /// §4.1: with one voter more or less, every two majorities share a server. With two more they need not.
    #[test]
    fn majorities_before_and_after_a_single_change_overlap() {
        let overlap = |a: Members, b: Members| {
            (0..256_u32).all(|x| (0..256_u32).all(|y| !a.is_quorum(x) || !b.is_quorum(y) || x & y != 0))
        };
        for n in 1..6 {
            let before = Members::of((0..n).map(m));
            let after = before.after(Change::AddVoter(m(n))).expect("a new voter");
            assert!(overlap(before, after) && overlap(after, before));
        }
        let (two, four) = (Members::of((0..2).map(m)), Members::of((0..4).map(m)));
        assert!(overlap(two, two) && !overlap(Members::of([m(0)]), Members::of((0..3).map(m))) && overlap(two, four));
    }

    #[test]
    fn the_last_voter_cannot_be_removed() {
        let one = Members::of([m(3)]);
        assert_eq!(one.after(Change::Remove(m(3))), None);
        assert_eq!(one.after(Change::AddVoter(m(3))), None);
        assert_eq!(one.after(Change::Remove(m(1))), None);
    }
}
