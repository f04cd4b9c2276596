//! A data node's disk: writing the log, acting on finished writes, and recovering from failed ones.

use std::rc::Rc;

use ha_lab_sim::{LocalTime, MachineId, Outbox, Ticket};

use super::DataNode;
use super::page_cache::LastSync;
use crate::ha::config::Durability;
use crate::ha::limits::UNAPPLIED;
use crate::ha::message::{Entry, Message, OpKind, Snapshot, Timer};
use crate::ha::note::Note;
use crate::ha::parts::durable::{Durable, Write};
use crate::ha::parts::voter::{AfterSync, PendingWrites, Voter};
use crate::ha::products::hooks;
use crate::ha::system::Ha;

/// What a node has on its disk, and what it is writing there.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Disk {
    /// The last log index on disk.
    pub synced: u32,
    /// Whether the disk is rejecting writes.
    pub read_only: bool,
    pub pending: PendingWrites,
    pub backup: Option<Rc<Snapshot>>,
    pub(super) last_sync: Option<LastSync>,
}

impl Disk {
    pub(super) fn new(durable: &Durable) -> Self {
        let (synced, backup) = (durable.log.last_index(), durable.backup.clone());
        Self { synced, read_only: false, pending: PendingWrites::default(), backup, last_sync: None }
    }
}

impl DataNode {
    pub(super) fn synced(&mut self, now: LocalTime, ticket: Ticket, out: &mut Outbox<Ha>) {
        while let Some(action) = self.disk.pending.synced(ticket) {
            match action {
                AfterSync::Log(upto) => self.log_synced(now, upto, out),
                AfterSync::Recovered(upto) => {
                    self.log_synced(now, upto, out);
                    self.disk.read_only = false;
                    if self.storage().is_none() && self.disk.synced < self.log.last_index() {
                        self.disk.read_only = true; // more entries arrived in the meantime
                        self.retry_disk(out);
                    }
                }
                AfterSync::Stream(to, message) => self.reply_after_sync(to, message, out),
                AfterSync::Datagram(to, message) => out.datagram(to, message),
                AfterSync::OwnVote(epoch) => self.own_vote(now, epoch, out),
                AfterSync::OwnRecord(set) => self.in_sync_recorded(now, self.me, set.epoch, set, out),
                AfterSync::Remembers => self.voter.remembers = true,
            }
        }
    }

    fn log_synced(&mut self, now: LocalTime, upto: u32, out: &mut Outbox<Ha>) {
        self.disk.synced = self.disk.synced.max(upto);
        self.log.compact(self.compactable());
        self.commit(now, out);
    }

    /// Returns the last index that may be compacted: committed, on disk, matching the master's log, and applied.
    pub(in crate::ha) fn compactable(&self) -> u32 {
        let durable = hooks::settled_index(self).min(self.disk.synced);
        let nodes = &self.config.nodes;
        match self.as_master() {
            // A snapshot would spare a standby the work of applying, and hide how many writes it has missed.
            Some(master) if nodes.apply.takes_time() || nodes.log_writes.is_some() => {
                let standbys = master.peers.iter().enumerate().filter(|(index, _)| *index != self.index);
                let needed = standbys.map(|(_, peer)| peer.has).min().unwrap_or(durable);
                durable.min(needed.max(self.log.last_index().saturating_sub(UNAPPLIED as u32)))
            }
            Some(_) => durable,
            None => durable.min(self.standby.matched).min(self.applied_index()),
        }
    }

    /// Sends a reply that was waiting for the disk. The log may since have been truncated, or a write may have failed,
    /// so the reply confirms only what is still there. A reply to a former master is dropped.
    pub(super) fn reply_after_sync(&self, to: MachineId, message: Message, out: &mut Outbox<Ha>) {
        match message {
            Message::AppendReply { epoch, .. } if epoch != self.voter.master_epoch => {}
            Message::AppendReply { epoch, received, synced } => {
                let upto = self.disk.synced.min(self.standby.matched);
                let waits_for_apply = self.config.nodes.replication.durability == Durability::Applied;
                let confirmed = if waits_for_apply { upto.min(self.applied_index()) } else { upto };
                let (received, synced) = (received.min(confirmed), synced.min(upto));
                out.stream(to, Message::AppendReply { epoch, received, synced });
            }
            message => out.stream(to, message),
        }
    }

    pub(super) fn write_failed(&mut self, ticket: Ticket, out: &mut Outbox<Ha>) {
        self.disk.pending.failed(ticket);
        // Later writes depend on this one, so the log on disk ends where it did, even if they succeed.
        self.disk.pending.truncate_log(self.disk.synced);
        if !self.disk.read_only {
            self.disk.read_only = true;
            out.note(Note::DiskFailed);
        }
        let pause = self.config.nodes.detection.heartbeat_us;
        out.set_timer(Timer::DiskRetry, pause, pause);
    }

    /// Rewrites everything that may not have reached the disk.
    pub(super) fn retry_disk(&mut self, out: &mut Outbox<Ha>) {
        let Voter { epoch, voted_for, in_sync, .. } = self.voter;
        let vote = if voted_for == Some(self.me) { AfterSync::OwnVote(epoch) } else { AfterSync::Log(0) };
        self.disk.pending.persist(Write::Promise { epoch, voted_for }, vote, out);
        self.disk.pending.persist(Write::InSync(in_sync), AfterSync::Log(0), out);
        if self.storage().is_some() {
            // With shared storage, the local disk holds only the voting state.
            self.disk.pending.persist(Write::InSync(in_sync), AfterSync::Recovered(self.disk.synced), out);
        } else if !hooks::rewrites_data(self, out) {
            self.rewrite_log(out);
        }
        if self.applier.applied().is_some() {
            self.save_applied(out);
        }
        if self.is_outdated() {
            self.disk.pending.persist(Write::Outdated(true), AfterSync::Log(0), out);
        }
        if !self.voter.remembers && self.standby.caught_up {
            self.disk.pending.persist(Write::Provisioned, AfterSync::Remembers, out);
        }
    }

    fn rewrite_log(&mut self, out: &mut Outbox<Ha>) {
        let base = self.log.base_index();
        if self.disk.synced < base {
            self.disk.pending.persist(Write::Replace(Rc::new(self.log.snapshot(base))), AfterSync::Log(base), out);
        }
        let after = self.log.pos(self.disk.synced.max(base)).expect("the log has every entry from its base on");
        let entries = self.log.entries().filter(|(pos, _)| pos.index > after.index).map(|(_, entry)| *entry).collect();
        let write = Write::Entries { after, entries, committed: self.compactable() };
        self.disk.pending.persist(write, AfterSync::Recovered(self.log.last_index()), out);
    }

    /// Removes the entries that follow `after` from memory, and returns their number.
    pub(super) fn truncate_log(&mut self, after: u32, out: &mut Outbox<Ha>) -> u32 {
        let dropped = self.log.truncate(after);
        if dropped > 0 {
            self.disk.synced = self.disk.synced.min(after);
            self.disk.pending.truncate_log(after);
            self.committed = self.committed.min(after);
            self.truncate_applied(after, out);
            self.poisoned = self.log.poison(self.applied_index()).is_some();
        }
        dropped
    }

    /// Replaces the entries that follow `after`: in memory at once, and on disk asynchronously.
    pub(super) fn write_log(&mut self, after: u32, entries: Rc<[Entry]>, out: &mut Outbox<Ha>) {
        let dropped = self.truncate_log(after, out);
        if dropped > 0 {
            out.note(Note::Rewound { to: self.log.last(), dropped });
        }
        let (after, is_applied) = (self.log.last(), self.applies_at_once(&entries, out));
        for entry in entries.iter() {
            let pos = self.log.push(*entry);
            if entry.op.kind == OpKind::Poison && is_applied && !self.poisoned {
                self.poisoned = true;
                out.note(Note::Poisoned { pos });
            }
        }
        let is_in_memory = hooks::keeps_in_memory(self, &entries, dropped > 0 || self.is_outdated(), out);
        if !is_in_memory && !self.disk.read_only && self.storage().is_none() {
            let write = Write::Entries { after, entries, committed: self.compactable() };
            self.disk.pending.persist(write, AfterSync::Log(self.log.last_index()), out);
        }
    }
}
