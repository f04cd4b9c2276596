//! A server's log: a snapshot and the entries after it.
//!
//! The log tracks the configuration at each index. A server uses the latest one in its log, committed or not (§4.1), and must
//! fall back to the previous one if that entry is truncated.

use std::fmt::Debug;
use std::hash::Hash;
use std::rc::Rc;

use serde::Serialize;

use super::members::Members;
use crate::chunks::Chunks;

/// A command of the replicated state machine, and the type of its state.
///
/// Both are opaque to Raft. States are cloned when a snapshot is sent or written, so make cloning cheap.
pub trait Command: Clone + Eq + Hash + Debug {
    /// The state machine's state. The default is its initial state.
    type State: Clone + Eq + Hash + Debug + Default;
}

/// A log position: an entry's term and index.
///
/// Comparing last positions, term first, determines which log is more up to date (§3.6.1).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Pos {
    /// The term; 0 before the first entry.
    pub term: u32,
    /// 1 for the first entry.
    pub index: u32,
}

/// The contents of an entry.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Payload<C> {
    /// A no-op: a new leader's first entry, which lets it commit the entries of earlier terms (§3.6.2, §6.4).
    Noop,
    /// A command of the state machine.
    Command(C),
    /// A complete new configuration, which takes effect as soon as it is in the log (§4.1).
    Members(Members),
}

/// One entry.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Entry<C> {
    /// The term of the leader that created the entry.
    pub term: u32,
    /// The entry's contents.
    pub payload: Payload<C>,
}

/// The state after all entries up to a position (§5.1).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Snapshot<C: Command> {
    /// The position of the last entry in the snapshot.
    pub pos: Pos,
    /// The configuration at that position.
    pub members: Members,
    /// The state.
    pub state: C::State,
}

/// A log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Log<C: Command> {
    snapshot: Rc<Snapshot<C>>,
    entries: Chunks<Entry<C>>,
    /// The index and configuration of each configuration entry after the snapshot.
    changes: Vec<(u32, Members)>,
}

impl<C: Command> Log<C> {
    /// Creates a log that starts after a snapshot.
    pub fn from_snapshot(snapshot: Rc<Snapshot<C>>) -> Self {
        let entries = Chunks::behind(snapshot.pos.index);
        Self { snapshot, entries, changes: Vec::new() }
    }

    /// Shares the memory of equal chunks with `other`. The contents do not change.
    pub fn share(&mut self, other: &Self) {
        self.entries.share(&other.entries);
        if !Rc::ptr_eq(&self.snapshot, &other.snapshot) && self.snapshot == other.snapshot {
            self.snapshot = Rc::clone(&other.snapshot);
        }
    }

    /// Returns the address and size of each chunk; see [`Chunks::memory`].
    pub fn memory(&self) -> impl Iterator<Item = (usize, usize)> {
        self.entries.memory()
    }

    /// Returns the snapshot that precedes the entries.
    pub fn snapshot(&self) -> &Rc<Snapshot<C>> {
        &self.snapshot
    }

    /// Returns the position of the last entry.
    pub fn last(&self) -> Pos {
        self.pos(self.last_index()).expect("the last index has a position")
    }

    /// Index of the last entry.
    pub fn last_index(&self) -> u32 {
        self.entries.last()
    }

    /// Index up to which the snapshot reaches.
    pub fn base(&self) -> u32 {
        self.entries.base()
    }

    /// Returns the entry at `index`, unless it is compacted or past the end.
    pub fn get(&self, index: u32) -> Option<&Entry<C>> {
        self.entries.get(index)
    }

    /// Returns the position at `index`, if its term is known.
    pub fn pos(&self, index: u32) -> Option<Pos> {
        if index == self.snapshot.pos.index {
            return Some(self.snapshot.pos);
        }
        self.get(index).map(|entry| Pos { term: entry.term, index })
    }

    /// Whether the log contains this position. If so, all earlier entries match too: the log matching property (§3.5).
    pub fn has(&self, pos: Pos) -> bool {
        self.pos(pos.index) == Some(pos)
    }

    /// The entries that are kept, oldest first, with their indexes.
    pub fn entries(&self) -> impl DoubleEndedIterator<Item = (u32, &Entry<C>)> {
        self.entries.iter()
    }

    /// Returns up to `limit` entries after `index`.
    pub fn after(&self, index: u32, limit: u32) -> Rc<[Entry<C>]> {
        let upto = self.last_index().min(index.saturating_add(limit));
        (index + 1..=upto).map(|index| self.get(index).expect("the entry is after the snapshot").clone()).collect()
    }

    /// Returns the last index up to `index` whose term is at most `term`: the last point at which this log can match one that has
    /// `term` at `index` (§3.5). The search stops before the snapshot, where terms are unknown.
    pub(crate) fn last_up_to(&self, index: u32, term: u32) -> u32 {
        let mut index = index.min(self.last_index());
        while self.pos(index).is_some_and(|pos| pos.term > term) {
            index -= 1;
        }
        index
    }

    /// Returns the latest configuration and its index.
    pub fn members(&self) -> (u32, Members) {
        self.changes.last().copied().unwrap_or((self.snapshot.pos.index, self.snapshot.members))
    }

    /// The configuration before the latest one, if the log has one.
    pub(crate) fn members_before(&self) -> Option<Members> {
        let before = self.changes.len().checked_sub(1)?;
        Some(before.checked_sub(1).map_or(self.snapshot.members, |before| self.changes[before].1))
    }

    /// Appends an entry and returns its position.
    pub fn push(&mut self, entry: Entry<C>) -> Pos {
        let (term, members) = (entry.term, entry.members());
        let index = self.entries.push(entry);
        self.changes.extend(members.map(|members| (index, members)));
        Pos { term, index }
    }

    /// Removes the entries after `index` and returns their number.
    pub fn truncate(&mut self, index: u32) -> u32 {
        self.changes.retain(|(at, _)| *at <= index);
        self.entries.truncate(index)
    }

    /// Replaces the entries up to `index` with a snapshot of `state` (§5.1). The log must contain `index`.
    pub fn compact(&mut self, index: u32, state: C::State) {
        let pos = self.pos(index).expect("the snapshot index is in the log");
        let members = self.changes.iter().rev().find(|(at, _)| *at <= index);
        let members = members.map_or(self.snapshot.members, |(_, members)| *members);
        self.snapshot = Rc::new(Snapshot { pos, members, state });
        self.changes.retain(|(at, _)| *at > index);
        self.entries.drop_through(index);
    }
}

impl<C> Entry<C> {
    /// Returns the entry's configuration, if it has one.
    pub fn members(&self) -> Option<Members> {
        match self.payload {
            Payload::Members(members) => Some(members),
            Payload::Noop | Payload::Command(_) => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_sim::MachineId;

    use super::super::members::Change;
    use super::*;

    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    struct Nothing;

    impl Command for Nothing {
        type State = ();
    }

    /// A compacted log equals one started from the snapshot, and a truncated log uses its last remaining configuration.
    #[test]
    fn membership_survives_compaction_and_truncation() {
        let m = MachineId::from_index;
        let mut configurations = vec![Members::of([m(0), m(1)])];
        let first = Snapshot { pos: Pos::default(), members: configurations[0], state: () };
        let mut log = Log::<Nothing>::from_snapshot(Rc::new(first));
        for index in 1..=12 {
            let before = configurations[index - 1];
            let change = before.after(Change::AddLearner(m(index + 1))).filter(|_| index % 3 == 0 && index < 10);
            log.push(Entry { term: 1, payload: change.map_or(Payload::Noop, Payload::Members) });
            configurations.push(change.unwrap_or(before));
        }
        for base in 0..=12 {
            let mut compacted = log.clone();
            compacted.compact(base, ());
            let pos = log.pos(base).expect("the entry exists");
            let snapshot = Snapshot { pos, members: configurations[base as usize], state: () };
            let mut restored = Log::from_snapshot(Rc::new(snapshot));
            log.entries().filter(|(index, _)| *index > base).for_each(|(_, entry)| _ = restored.push(entry.clone()));
            assert_eq!(compacted, restored, "compacted up to {base}");
            for end in base..=12 {
                let mut truncated = compacted.clone();
                truncated.truncate(end);
                assert_eq!(
                    truncated.members().1,
                    configurations[end as usize],
                    "compacted up to {base}, truncated after {end}"
                );
            }
        }
    }
}
