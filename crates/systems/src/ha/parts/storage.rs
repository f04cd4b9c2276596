//! The shared storage: one volume (SAN or NAS) that the master writes to and a promoted standby reads from.
//!
//! ```text
//!            Append ▶        ◀ AppendReply
//!   Master ─────────── Storage ─────────── node that is to be master
//!                        ◀ Mount   Mounted ▶
//! ```
//!
//! The storage holds the only copy, so it is a single point of failure. While it is down, slow or partitioned, no
//! master can acknowledge anything.
//!
//! With epoch fencing, a node being promoted *reserves* the storage before it reads. From then on the storage, the last
//! stop of any late write, rejects older epochs (SCSI-3 persistent reservations, or a store's fencing token). A read
//! after the reservation therefore includes every acknowledged write.
//!
//! Without epochs the storage accepts any write at any position, like a plain disk. A master that is unaware of being
//! replaced overwrites its successor's entries. The successor doesn't notice, because it reads from memory. But each
//! entry refers to its predecessor, so the next reader stops at the foreign entry, and everything that the successor
//! acknowledged after it is lost. The model therefore keeps only what a reader would find.
//!
//! A master that cannot reach the storage still sends heartbeats, so nobody replaces it, as in a gray failure. Backups
//! of the storage are not simulated.

use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, MachineId, Micros, Outbox, Rng};

use crate::ha::config::{Config, Durability};
use crate::ha::inspect::Role;
use crate::ha::message::{Entry, Message, Pos, Timer};
use crate::ha::note::{Note, Stale};
use crate::ha::parts::durable::{Durable, Write};
use crate::ha::parts::log::Log;
use crate::ha::parts::voter::{AfterSync, PendingWrites};
use crate::ha::program::Program;
use crate::ha::system::Ha;
use crate::ha::wait::{Goal, Query, Wait};

/// A volume that all data nodes share.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Storage {
    config: Rc<Config>,
    /// The log as a reader would find it.
    log: Log,
    /// The last index on disk.
    synced: u32,
    /// The commit index, as reported by the last writer.
    committed: u32,
    /// The epoch of the newest reservation.
    reserved: u32,
    /// Whether the disk is rejecting writes.
    full: bool,
    pending: PendingWrites,
    /// The last rejection that was logged: sender and epoch.
    refused: Option<(MachineId, u32)>,
    /// The last writer whose entries were logged as unreadable.
    unreadable: Option<(MachineId, u32)>,
}

impl Storage {
    pub(in crate::ha) fn new(config: Rc<Config>, durable: &Durable) -> Self {
        let log = durable.log.clone();
        Self {
            config,
            synced: log.last_index(),
            committed: log.base_index(),
            reserved: durable.epoch,
            full: false,
            pending: PendingWrites::default(),
            refused: None,
            unreadable: None,
            log,
        }
    }

    /// Returns the log as a reader would find it.
    pub fn log(&self) -> &Log {
        &self.log
    }

    /// Returns the last index on disk.
    pub fn synced_index(&self) -> u32 {
        self.synced
    }

    /// Returns the epoch of the newest reservation. With epoch fencing, older epochs are rejected.
    pub fn reserved(&self) -> u32 {
        self.reserved
    }

    fn log_synced(&mut self, upto: u32) {
        self.synced = self.synced.max(upto);
        self.log.compact(self.committed.min(self.synced));
    }

    /// Rejects a superseded node and tells it so, if epoch fencing is on. Returns whether it did.
    fn rejects_stale_epoch(&mut self, from: MachineId, epoch: u32, out: &mut Outbox<Ha>) -> bool {
        let newest = self.reserved;
        if !self.config.nodes.fencing.epochs || epoch >= newest {
            return false;
        }
        if self.refused.replace((from, epoch)) != Some((from, epoch)) {
            out.note(Note::StaleRefused { from, epoch, newest, what: Stale::Storage });
        }
        out.stream(from, Message::AppendRefused { epoch: newest, last: Pos::default(), base: 0 });
        true
    }

    /// Reserves the storage for a node being promoted, and returns the log once the reservation is on disk.
    fn mount(&mut self, from: MachineId, epoch: u32, out: &mut Outbox<Ha>) {
        if self.rejects_stale_epoch(from, epoch, out) {
            return;
        }
        let answer = Message::Mounted { epoch, log: Rc::new(self.log.clone()) };
        if !self.config.nodes.fencing.epochs {
            return out.stream(from, answer);
        }
        if epoch > self.reserved {
            self.reserved = epoch;
            out.note(Note::Reserved { node: from, epoch });
        }
        let promise = Write::Promise { epoch, voted_for: Some(from) };
        self.pending.persist(promise, AfterSync::Stream(from, answer), out);
    }

    /// Handles a write from a node that believes it is master.
    fn write(
        &mut self,
        from: MachineId,
        epoch: u32,
        before: Pos,
        entries: &Rc<[Entry]>,
        committed: u32,
        out: &mut Outbox<Ha>,
    ) {
        if self.rejects_stale_epoch(from, epoch, out) {
            return;
        }
        let upto = before.index + entries.len() as u32;
        if (committed..before.index).contains(&self.log.last_index()) {
            // The entries in the gap were lost with a connection, and never confirmed or read. The writer will resend
            // them along with these, as any initiator does with unanswered writes.
            return;
        }
        if self.log.pos(before.index) == Some(before) {
            self.replace(from, epoch, before, entries, out);
            self.committed = self.committed.max(committed.min(self.log.last_index()));
        } else if before.index >= self.log.base_index() {
            // The write destroys the old entries, and the new ones don't follow from their predecessor.
            self.truncate(from, epoch, before.index, out);
            if self.unreadable.replace((from, epoch)) != Some((from, epoch)) {
                out.note(Note::Unreadable { from, end: self.log.last() });
            }
        }
        let reply = Message::AppendReply { epoch, received: upto, synced: upto.min(self.synced) };
        match self.config.nodes.replication.durability {
            Durability::Received => out.stream(from, reply),
            Durability::Synced | Durability::Applied if self.full => {} // the writer will retry
            Durability::Synced | Durability::Applied => {
                let reply = Message::AppendReply { epoch, received: upto, synced: upto };
                if let Some(AfterSync::Stream(to, message)) = self.pending.after_last(AfterSync::Stream(from, reply)) {
                    out.stream(to, message);
                }
            }
        }
    }

    /// Writes entries after `before`, overwriting any that are there.
    fn replace(&mut self, from: MachineId, epoch: u32, before: Pos, entries: &Rc<[Entry]>, out: &mut Outbox<Ha>) {
        let index = |position: usize| before.index + 1 + position as u32;
        let is_known = |(position, entry): &(usize, &Entry)| self.log.get(index(*position)) == Some(*entry);
        let known = entries.iter().enumerate().take_while(is_known).count();
        if known == entries.len() {
            return; // already written; only the reply was lost
        }
        self.truncate(from, epoch, before.index + known as u32, out);
        self.append(if known == 0 { Rc::clone(entries) } else { entries[known..].into() }, out);
    }

    /// Drops the entries that follow `after`, which have become unreadable.
    fn truncate(&mut self, by: MachineId, epoch: u32, after: u32, out: &mut Outbox<Ha>) {
        let dropped = self.log.truncate(after);
        if dropped > 0 {
            self.synced = self.synced.min(after);
            self.pending.truncate_log(after);
            self.committed = self.committed.min(after);
            out.note(Note::Overwritten { by, epoch, dropped });
            self.append([].into(), out);
        }
    }

    /// Appends entries to the readable log: in memory at once, and on disk asynchronously.
    fn append(&mut self, entries: Rc<[Entry]>, out: &mut Outbox<Ha>) {
        let after = self.log.last();
        for entry in entries.iter() {
            self.log.push(*entry);
        }
        if !self.full {
            let write = Write::Entries { after, entries, committed: self.committed.min(self.synced) };
            self.pending.persist(write, AfterSync::Log(self.log.last_index()), out);
        }
    }

    /// Rewrites everything that may not have reached the disk.
    fn retry_disk(&mut self, out: &mut Outbox<Ha>) {
        let promise = Write::Promise { epoch: self.reserved, voted_for: None };
        self.pending.persist(promise, AfterSync::Log(0), out);
        let after = self.log.pos(self.synced).expect("the log is not compacted past the synced index");
        let entries = self.log.entries().filter(|(pos, _)| pos.index > after.index).map(|(_, entry)| *entry).collect();
        let write = Write::Entries { after, entries, committed: self.committed.min(self.synced) };
        self.pending.persist(write, AfterSync::Recovered(self.log.last_index()), out);
    }
}

impl Program for Storage {
    fn step(&mut self, _: LocalTime, input: Input<Ha>, _: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        match input {
            Input::Message { from, body: Message::Mount { epoch }, .. } => self.mount(from, epoch, out),
            Input::Message { from, body: Message::Append { epoch, before, entries, committed }, .. } => {
                self.write(from, epoch, before, &entries, committed, out);
            }
            Input::Synced(ticket) => {
                while let Some(action) = self.pending.synced(ticket) {
                    match action {
                        AfterSync::Log(upto) => self.log_synced(upto),
                        AfterSync::Recovered(upto) => {
                            self.log_synced(upto);
                            self.full = false;
                            if self.synced < self.log.last_index() {
                                self.full = true; // more entries arrived in the meantime
                                self.retry_disk(out);
                            }
                        }
                        AfterSync::Stream(to, message) => out.stream(to, message),
                        AfterSync::Datagram(..)
                        | AfterSync::OwnVote(_)
                        | AfterSync::OwnRecord(_)
                        | AfterSync::Remembers => {}
                    }
                }
            }
            Input::WriteFailed(ticket) => {
                self.pending.failed(ticket);
                self.pending.truncate_log(self.synced);
                if !std::mem::replace(&mut self.full, true) {
                    out.note(Note::DiskFailed);
                }
                let pause = self.config.nodes.detection.heartbeat_us;
                out.set_timer(Timer::DiskRetry, pause, pause);
            }
            Input::Timer(Timer::DiskRetry) => self.retry_disk(out),
            _ => {}
        }
    }

    fn reconfigure(&mut self, config: Rc<Config>, _: LocalTime) {
        self.config = config;
    }

    /// Probe writes are ordered with the others, so they can't be served in parallel. They cost no time instead.
    fn cost_us(&self, message: &Message) -> Micros {
        let is_work = matches!(message, Message::Append { entries, .. } if !entries.iter().all(Entry::is_probe));
        if is_work { self.config.nodes.write_us } else { 0 }
    }

    fn role(&self) -> Role {
        Role::Storage
    }

    fn epoch(&self) -> u32 {
        self.reserved()
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        Wait::DiskPerRequest.needed_if(query.goal == Goal::Copy)
    }
}
