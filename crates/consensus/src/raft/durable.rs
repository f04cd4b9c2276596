//! Persistent state (term, vote and log, §3.8) and the writes that change it.

use std::rc::Rc;

use ha_lab_sim::MachineId;

use super::log::{Command, Entry, Log, Pos, Snapshot};
use super::members::Members;

/// The durable state of one server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Durable<C: Command> {
    /// The latest term that the server has seen.
    pub term: u32,
    /// The candidate that the server voted for in that term.
    pub vote: Option<MachineId>,
    /// The log.
    pub log: Log<C>,
    /// The server votes as if its log reached at least this position. Its disk may replace one that held more, so a candidate
    /// must have everything that was committed when it was set up (etcd gives such a server a new ID).
    pub floor: Pos,
}

/// One atomic change to the durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Write<C: Command> {
    /// The term, and the vote in it.
    Term {
        /// The term.
        term: u32,
        /// The vote.
        vote: Option<MachineId>,
    },
    /// Replaces the log after `after` with these entries.
    Entries {
        /// The last entry that stays.
        after: Pos,
        /// The new entries.
        entries: Rc<[Entry<C>]>,
    },
    /// The log up to here is replaced by this snapshot.
    Compact(Rc<Snapshot<C>>),
    /// The whole log is replaced by this snapshot.
    Install(Rc<Snapshot<C>>),
    /// Rewrites everything, because the disk's contents are unknown after a failed write.
    All(Box<Durable<C>>),
}

impl<C: Command> Durable<C> {
    /// Returns the state of a new server with these initial members. With no members, the server is to be added later.
    pub fn new(members: Members) -> Self {
        let snapshot = Snapshot { pos: Pos::default(), members, state: C::State::default() };
        Self { term: 0, vote: None, log: Log::from_snapshot(Rc::new(snapshot)), floor: Pos::default() }
    }

    /// Applies one synced write. A write that depends on a failed one has no effect; the server then acknowledges nothing until
    /// it has rewritten everything.
    pub fn apply(&mut self, write: Write<C>) {
        match write {
            Write::Term { term, vote } => {
                self.term = term;
                self.vote = vote;
            }
            Write::Entries { after, .. } if !self.log.has(after) => {}
            Write::Entries { after, entries } => {
                self.log.truncate(after.index);
                for entry in entries.iter() {
                    self.log.push(entry.clone());
                }
            }
            Write::Compact(snapshot) if !self.log.has(snapshot.pos) => {}
            Write::Compact(snapshot) => self.log.compact(snapshot.pos.index, snapshot.state.clone()),
            Write::Install(snapshot) => self.log = Log::from_snapshot(snapshot),
            Write::All(everything) => *self = *everything,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::Payload;

    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    struct Nothing;

    impl Command for Nothing {
        type State = ();
    }

    fn entries(term: u32) -> Rc<[Entry<Nothing>]> {
        [Entry { term, payload: Payload::Noop }].into()
    }

    /// If the write that replaces a conflicting suffix fails, the next write must not be appended to that suffix.
    #[test]
    fn a_write_that_depends_on_a_failed_write_is_ignored() {
        let mut disk = Durable::<Nothing>::new(Members::default());
        let start = Pos::default();
        disk.apply(Write::Entries { after: start, entries: entries(1) });
        let before = disk.clone();
        disk.apply(Write::Entries { after: Pos { term: 2, index: 1 }, entries: entries(2) });
        assert_eq!(disk, before);
        disk.apply(Write::Entries { after: start, entries: entries(2) });
        disk.apply(Write::Entries { after: Pos { term: 2, index: 1 }, entries: entries(2) });
        assert_eq!(disk.log.last(), Pos { term: 2, index: 2 });
    }
}
