//! Ensemble membership and dynamic reconfiguration (ZooKeeper's `reconfig`; Shraer, Reed, Malkhi and Junqueira, "Dynamic
//! reconfiguration of primary/backup clusters", USENIX ATC 2012).
//!
//! A reconfiguration is a transaction that holds the whole new configuration; its zxid is the version. A member that has it in
//! its log but does not know it to be committed requires majorities of both the old and the new members ([`Voters`]), so neither
//! set can decide alone. Once it commits, the old configuration is dropped, and only then may the next one be proposed.
//!
//! Non-voting servers can still follow. They receive everything but count towards no quorum, so a new server catches up before it
//! is added, and a removed one stays in sync until it is shut down.

use ha_lab_sim::MachineId;
use serde::Serialize;

use super::zxid::Zxid;

/// A set of machines, such as the members of an ensemble or those who have acknowledged something.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Members(u32);

impl Members {
    /// Creates a set from these machines.
    pub fn of(machines: impl IntoIterator<Item = MachineId>) -> Self {
        let mut set = Self::default();
        for machine in machines {
            set.insert(machine);
        }
        set
    }

    /// One bit for each machine.
    pub const fn of_bits(bits: u32) -> Self {
        Self(bits)
    }

    /// Adds a machine.
    pub const fn insert(&mut self, machine: MachineId) {
        self.0 |= 1 << machine.number();
    }

    /// Removes a machine.
    pub const fn remove(&mut self, machine: MachineId) {
        self.0 &= !(1 << machine.number());
    }

    /// Whether the set contains a machine.
    pub const fn contains(self, machine: MachineId) -> bool {
        self.0 >> machine.number() & 1 == 1
    }

    /// Returns the number of machines.
    pub const fn len(self) -> u32 {
        self.0.count_ones()
    }

    /// Whether the set is empty.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Iterates over the machines, lowest ID first.
    pub fn iter(self) -> impl Iterator<Item = MachineId> {
        (0..u32::BITS as usize).filter(move |index| self.0 >> index & 1 == 1).map(MachineId::from_index)
    }

    /// How many members make a majority.
    pub const fn quorum(self) -> u32 {
        self.len() / 2 + 1
    }

    /// Whether `set` contains a majority of these members.
    pub const fn has_quorum(self, set: Self) -> bool {
        (self.0 & set.0).count_ones() >= self.quorum()
    }

    /// One bit for each machine.
    pub const fn bits(self) -> u32 {
        self.0
    }

    const fn or(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

/// A versioned set of voting members.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Configuration {
    /// The zxid of the reconfiguration, or zero for the initial configuration.
    pub version: Zxid,
    /// The voting members.
    pub members: Members,
}

/// The configurations whose majorities are required, in one member's view.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Voters {
    /// The newest configuration known to be committed.
    pub now: Configuration,
    /// The pending configuration, if any.
    pub next: Option<Configuration>,
}

impl Voters {
    /// Whether `set` contains a majority of both the committed and any pending configuration.
    pub(crate) fn have_quorum(self, set: Members) -> bool {
        self.now.members.has_quorum(set) && self.next.is_none_or(|next| next.members.has_quorum(set))
    }

    /// Returns the voters of both configurations.
    pub fn all(self) -> Members {
        self.now.members.or(self.next.map_or(self.now.members, |next| next.members))
    }

    /// Returns the members of the newest configuration, pending or committed.
    pub fn newest(self) -> Members {
        self.next.unwrap_or(self.now).members
    }

    /// Returns the greatest value that a quorum has reached. `reached` returns one member's value.
    pub fn agreed<T: Copy + Ord>(self, reached: impl Fn(MachineId) -> T) -> T {
        let quorum_value = |members: Members| {
            let mut values: Vec<T> = members.iter().map(&reached).collect();
            values.sort_unstable_by(|a, b| b.cmp(a));
            values[members.quorum() as usize - 1]
        };
        let committed = quorum_value(self.now.members);
        self.next.map_or(committed, |next| committed.min(quorum_value(next.members)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn members(machines: &[usize]) -> Members {
        Members::of(machines.iter().copied().map(MachineId::from_index))
    }

    fn voters(current: &[usize], next: Option<&[usize]>) -> Voters {
        let configuration =
            |counter, machines| Configuration { version: Zxid::new(1, counter), members: members(machines) };
        Voters { now: configuration(1, current), next: next.map(|machines| configuration(2, machines)) }
    }

    #[test]
    fn a_pending_reconfiguration_needs_both_majorities() {
        let (three, growing) = (voters(&[0, 1, 2], None), voters(&[0, 1, 2], Some(&[0, 1, 2, 3, 4])));
        assert!(
            three.have_quorum(members(&[0, 1])) && !three.have_quorum(members(&[0, 3, 4])),
            "non-members don't count"
        );
        assert!(!growing.have_quorum(members(&[0, 1])), "two of five are too few");
        assert!(!growing.have_quorum(members(&[0, 3, 4])), "one of three is too few");
        assert!(growing.have_quorum(members(&[0, 1, 4])));
    }

    #[test]
    fn the_agreed_zxid_is_the_one_both_majorities_have_reached() {
        let reached = |machine: MachineId| [9, 7, 5, 3, 1][machine.index()];
        assert_eq!(voters(&[0, 1, 2], None).agreed(reached), 7);
        assert_eq!(voters(&[0, 1, 2], Some(&[0, 1, 2, 3, 4])).agreed(reached), 5);
        assert_eq!(voters(&[0, 1, 2], Some(&[1, 2])).agreed(reached), 5, "a majority of two needs both members");
    }
}
