//! Durable state, the writes that change it, and a running member's view of both.
//!
//! The accepted epoch is a promise not to follow leaders of older epochs. The current epoch identifies the leader whose history
//! the log holds. They are stored separately because a member can crash after promising but before synchronising (see
//! ZOOKEEPER-335).
//!
//! Writes reach the disk in order, and a crash loses a suffix of them. A write that depends on a failed write has no effect: the
//! history must have no gaps, and the current epoch must not be set without its history.

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::Ticket;

use super::Service;
use super::io::Outbox;
use super::log::{Record, Snapshot, TxnLog};
use super::zxid::Zxid;

/// The durable state of one member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Durable<A: Service> {
    /// The newest epoch that the member has promised to follow (`acceptedEpoch`).
    pub accepted_epoch: u32,
    /// The epoch of the last leader that the member synchronised with (`currentEpoch`).
    pub current_epoch: u32,
    /// The zxid of the last reconfiguration known to be committed (`zoo.cfg.dynamic`; a proposed one is in
    /// `zoo.cfg.dynamic.next`).
    pub in_force: Zxid,
    /// The history.
    pub log: TxnLog<A>,
}

impl<A: Service> Default for Durable<A> {
    fn default() -> Self {
        Self { accepted_epoch: 0, current_epoch: 0, in_force: Zxid::ZERO, log: TxnLog::default() }
    }
}

/// One change to the durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Write<A: Service> {
    /// The promise not to follow older epochs.
    AcceptedEpoch(u32),
    /// The log up to `last` is the history of the leader of this epoch.
    CurrentEpoch {
        /// The epoch.
        epoch: u32,
        /// The zxid at which the log must end for this write to apply.
        last: Zxid,
    },
    /// Marks the reconfiguration with this zxid as committed.
    InForce(Zxid),
    /// Appends transactions after `after`.
    Append {
        /// The zxid at which the log must end for this write to apply.
        after: Zxid,
        /// The transactions to append.
        records: Rc<[Record<A>]>,
    },
    /// Removes everything after this zxid.
    Truncate(Zxid),
    /// The log is replaced by its leader's.
    Replace(Rc<TxnLog<A>>),
    /// A newer snapshot of the same history.
    Checkpoint {
        /// The snapshot.
        snapshot: Snapshot<A>,
        /// The minimum number of transactions to keep.
        keep: u32,
    },
}

impl<A: Service> Durable<A> {
    /// Carries out one synced write.
    pub fn apply(&mut self, write: Write<A>) {
        match write {
            Write::AcceptedEpoch(epoch) => self.accepted_epoch = self.accepted_epoch.max(epoch),
            Write::CurrentEpoch { epoch, last } if self.log.last() == last => self.current_epoch = epoch,
            Write::InForce(version) => self.in_force = self.in_force.max(version),
            Write::Append { after, ref records } if self.log.last() == after => {
                for record in records.iter() {
                    self.log.push(record.clone());
                }
            }
            // An earlier write that this one depends on has failed.
            Write::CurrentEpoch { .. } | Write::Append { .. } => {}
            Write::Truncate(to) => {
                self.log.truncate(to);
            }
            Write::Replace(log) => self.log = TxnLog::clone(&log),
            Write::Checkpoint { snapshot, keep } => self.log.checkpoint(snapshot, keep),
        }
    }
}

/// A running member's view of its disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Storage<A: Service> {
    /// The synced state.
    stable: Durable<A>,
    /// Writes that are not synced yet.
    pending: VecDeque<(Ticket, Write<A>)>,
    /// The state with all pending writes applied. The member works with this.
    latest: Durable<A>,
    /// A leader's history being received by SNAP. It replaces the log in one write once complete; otherwise a crash halfway would
    /// lose acknowledged transactions and the membership.
    incoming: Option<TxnLog<A>>,
}

impl<A: Service> Storage<A> {
    pub(super) fn new(durable: &Durable<A>) -> Self {
        Self { stable: durable.clone(), pending: VecDeque::new(), latest: durable.clone(), incoming: None }
    }

    /// Returns the synced state. Only this may be acknowledged to others.
    pub fn stable(&self) -> &Durable<A> {
        &self.stable
    }

    /// Returns the state with all pending writes applied.
    pub fn ahead(&self) -> &Durable<A> {
        &self.latest
    }

    /// Returns the log that the member works with, including pending writes.
    pub fn history(&self) -> &TxnLog<A> {
        self.incoming.as_ref().unwrap_or(&self.latest.log)
    }

    /// Starts receiving a history that will replace the log.
    pub(super) fn receive(&mut self, snapshot: Snapshot<A>) {
        self.incoming = Some(TxnLog::from_snapshot(snapshot));
    }

    pub(super) fn append(&mut self, records: Rc<[Record<A>]>, out: &mut Outbox<A>) {
        if let Some(log) = &mut self.incoming {
            records.iter().for_each(|record| log.push(record.clone()));
        } else {
            self.write(Write::Append { after: self.latest.log.last(), records }, out);
        }
    }

    /// Writes the received history to disk. Returns whether there was one.
    pub(super) fn complete(&mut self, out: &mut Outbox<A>) -> bool {
        let log = self.incoming.take();
        log.map(|log| self.write(Write::Replace(Rc::new(log)), out)).is_some()
    }

    /// Discards a partly received history after the leader is lost.
    pub(super) fn abandon(&mut self) {
        self.incoming = None;
    }

    pub(super) fn share_log(&mut self, other: &TxnLog<A>) {
        self.stable.log.share(other);
        self.latest.log.share(other);
    }

    pub(super) fn write(&mut self, write: Write<A>, out: &mut Outbox<A>) -> Ticket {
        self.latest.apply(write.clone());
        let ticket = out.persist(write.clone());
        self.pending.push_back((ticket, write));
        ticket
    }

    pub(super) fn synced(&mut self, ticket: Ticket) {
        while let Some((_, write)) = self.pending.pop_front_if(|(waiting, _)| *waiting <= ticket) {
            self.stable.apply(write);
        }
    }

    /// Whether the write with this ticket, and all before it, are on the disk.
    pub(super) fn is_synced(&self, ticket: Ticket) -> bool {
        self.pending.front().is_none_or(|(waiting, _)| *waiting > ticket)
    }

    /// Drops a failed write. Returns false if it was not pending, such as a write from before a restart.
    pub(super) fn failed(&mut self, ticket: Ticket) -> bool {
        let before = self.pending.len();
        self.pending.retain(|(waiting, _)| *waiting != ticket);
        self.pending.len() < before
    }

    /// Rebuilds `ahead` from the synced state and the remaining writes after a write failure.
    pub(super) fn recover(&mut self) {
        self.latest = self.stable.clone();
        for (_, write) in &self.pending {
            self.latest.apply(write.clone());
        }
    }
}
