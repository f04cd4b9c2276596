//! A uniform view of any protocol's log, for the visualization, target selection and tests.
//!
//! Positions are those of the metrics recorder: an epoch (Raft's term, or the epoch of a zxid) and an index that counts
//! all entries. A zxid's counter restarts in each epoch, but the index continues, which tells the recorder how much one
//! log inherited from another.

use super::registry::RegistryCommand;
use super::service::{Cmd, Ensemble};
use super::{raft, zab};
use crate::ha::entry::{Entry, Op, OpKind, Pos};
use crate::ha::own_value;
use crate::ha::parts::log::Log;

/// A reference to any protocol's log.
#[derive(Clone, Copy, Debug)]
pub enum LogRef<'a> {
    /// The log of a data node or of the shared storage.
    Data(&'a Log),
    /// A Raft member's log.
    Raft(&'a raft::Log<Cmd>),
    /// A Zab member's log.
    Zab(&'a zab::TxnLog<Ensemble>),
}

impl<'a> LogRef<'a> {
    /// Returns the index of the last entry.
    pub fn last_index(self) -> u32 {
        match self {
            Self::Data(log) => log.last_index(),
            Self::Raft(log) => log.last_index(),
            Self::Zab(log) => zab_base(log) + log.len(),
        }
    }

    /// Returns the index before the first uncompacted entry.
    pub fn base_index(self) -> u32 {
        match self {
            Self::Data(log) => log.base_index(),
            Self::Raft(log) => log.base(),
            Self::Zab(log) => zab_base(log),
        }
    }

    /// Returns the position of the last entry.
    pub fn last(self) -> Pos {
        match self {
            Self::Data(log) => log.last(),
            Self::Raft(log) => to_pos(log.last()),
            Self::Zab(log) => Pos { epoch: log.last().epoch(), index: self.last_index() },
        }
    }

    /// Returns the position at `index`, if the log has it.
    pub fn pos(self, index: u32) -> Option<Pos> {
        match self {
            Self::Data(log) => log.pos(index),
            Self::Raft(log) => log.pos(index).map(to_pos),
            Self::Zab(log) if index == zab_base(log) => Some(Pos { epoch: log.floor().epoch(), index }),
            Self::Zab(_) => self.get(index).map(|entry| Pos { epoch: entry.epoch, index }),
        }
    }

    /// Returns the entry at `index`, unless it is missing or compacted.
    pub fn get(self, index: u32) -> Option<Entry> {
        match self {
            Self::Data(log) => log.get(index).copied(),
            Self::Raft(log) => log.get(index).map(|entry| match &entry.payload {
                raft::Payload::Command(cmd) => to_entry(entry.term, cmd),
                raft::Payload::Noop | raft::Payload::Members(_) => to_entry(entry.term, &TERM_START),
            }),
            Self::Zab(log) => {
                let record = log.get(index.checked_sub(zab_base(log) + 1)?)?;
                Some(to_entry(record.zxid.epoch(), &record.txn))
            }
        }
    }

    /// Returns the uncompacted entries, newest first.
    pub fn newest_first(self) -> impl Iterator<Item = (Pos, Entry)> + 'a {
        (self.base_index() + 1..=self.last_index()).rev().filter_map(move |index| {
            let entry = self.get(index)?;
            Some((Pos { epoch: entry.epoch, index }, entry))
        })
    }

    /// Returns the version of the user's own value in the snapshot that precedes the entries.
    pub fn compacted_own_version(self) -> Pos {
        match self {
            Self::Data(log) => log.version(own_value::KEY, 0),
            Self::Raft(log) => log.snapshot().state.version(own_value::KEY),
            Self::Zab(log) => log.snapshot().state.version(own_value::KEY),
        }
    }

    /// Returns the registry command in the entry at `index`, if it has one.
    pub fn order(self, index: u32) -> Option<RegistryCommand> {
        let cmd = match self {
            Self::Data(_) => return None,
            Self::Raft(log) => match &log.get(index)?.payload {
                raft::Payload::Command(cmd) => cmd,
                raft::Payload::Noop | raft::Payload::Members(_) => return None,
            },
            Self::Zab(log) => &log.get(index.checked_sub(zab_base(log) + 1)?)?.txn,
        };
        if let Cmd::Order(logged) = cmd { Some(logged.order) } else { None }
    }

    /// Returns the transaction with this zxid, if this is a Zab log that contains it.
    pub fn transaction(self, epoch: u32, counter: u32) -> Option<Entry> {
        let Self::Zab(log) = self else { return None };
        let zxid = zab::Zxid::new(epoch, counter);
        let record = log.get(log.place_behind(zxid).checked_sub(1)?)?;
        (record.zxid == zxid).then(|| to_entry(epoch, &record.txn))
    }
}

/// The no-op with which a leader opens its term.
const TERM_START: Cmd = Cmd::Write { request: None, op: NO_OP };

/// The operation of an entry that no client requested. For registry commands, see [`LogRef::order`].
const NO_OP: Op = Op { kind: OpKind::Read, key: 0 };

fn to_entry(epoch: u32, cmd: &Cmd) -> Entry {
    match *cmd {
        Cmd::Write { request, op } => Entry::new(epoch, request, op),
        Cmd::Order(_) | Cmd::Members(_) => Entry::new(epoch, None, NO_OP),
    }
}

/// Converts a Raft log position to the metrics recorder's form.
pub(super) fn to_pos(pos: raft::Pos) -> Pos {
    Pos { epoch: pos.term, index: pos.index }
}

/// Returns the number of compacted transactions, derived from the snapshot's count.
fn zab_base(log: &zab::TxnLog<Ensemble>) -> u32 {
    let snapshot = log.snapshot();
    snapshot.state.applied - log.place_behind(snapshot.zxid)
}
