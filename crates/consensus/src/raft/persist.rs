//! Persists state before it is acknowledged (§3.8).
//!
//! Votes, append responses and a candidate's vote requests wait here until all earlier writes are synced. Messages that do not
//! depend on durable state are sent at once: heartbeats and the leader's appends (§10.2.1).
//!
//! After a failed write the disk's contents are unknown. The server drops all waiting messages, stops participating and retries a
//! full rewrite until it succeeds. It then resumes as a follower, as after a restart.

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::MachineId;

use super::durable::{Durable, Write};
use super::io::{Effect, Outbox, WriteId};
use super::log::{Command, Entry};
use super::message::{Message, Timer};
use super::note::{Note, RoleChangeReason};
use super::{Raft, limits};

/// Pending writes and the messages that wait for them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Persister<C: Command> {
    last_write: WriteId,
    pending: VecDeque<PendingWrite<C>>,
    /// The last log index on disk.
    synced: u32,
    /// Term or vote have changed since they were last written.
    term_changed: bool,
    disk: DiskState,
}

/// The health of the disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum DiskState {
    Healthy,
    /// A write failed.
    Failed,
    /// The whole state is being rewritten.
    Rewriting(WriteId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct PendingWrite<C: Command> {
    write: WriteId,
    /// The last log index on disk once this write is synced.
    last: u32,
    after_sync: AfterSync<C>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum AfterSync<C: Command> {
    Nothing,
    Send(MachineId, Message<C>),
    /// Request votes, now that the candidate's own vote in this term is durable.
    RequestVotes(u32),
}

impl<C: Command> Persister<C> {
    pub(super) fn new(synced: u32) -> Self {
        Self { last_write: WriteId(0), pending: VecDeque::new(), synced, term_changed: false, disk: DiskState::Healthy }
    }

    /// Whether the disk has failed, so that the server does not participate.
    pub(super) fn has_failed(&self) -> bool {
        self.disk != DiskState::Healthy
    }

    /// Returns the last log index on disk.
    pub(super) fn synced(&self) -> u32 {
        self.synced
    }

    pub(super) fn term_changed(&mut self) {
        self.term_changed = true;
    }

    /// Records a truncation after `index`, so that pending writes do not mark later indexes as synced.
    fn truncated(&mut self, index: u32) {
        self.synced = self.synced.min(index);
        for pending in &mut self.pending {
            pending.last = pending.last.min(index);
        }
    }
}

impl<C: Command> Raft<C> {
    /// Persists term and vote if they have changed. Must precede any write or message that depends on them.
    pub(super) fn persist_term(&mut self, out: &mut Outbox<C>) {
        if self.persister.term_changed && !self.persister.has_failed() {
            self.persister.term_changed = false;
            self.persist(Write::Term { term: self.term, vote: self.vote }, AfterSync::Nothing, out);
        }
    }

    /// Replaces the log after index `after` with `entries`, and starts the disk write.
    pub(super) fn append_after(&mut self, after: u32, entries: Rc<[Entry<C>]>, out: &mut Outbox<C>) {
        self.persist_term(out);
        let before = self.log.members().0;
        let dropped = self.log.truncate(after);
        let after = self.log.last();
        if dropped > 0 {
            assert!(after.index >= self.commit, "a committed entry must not be truncated");
            self.persister.truncated(after.index);
            out.note(Note::ConflictRepaired { after, dropped });
            let (index, members) = self.log.members();
            if index != before {
                out.note(Note::MembersUndone { index, members });
            }
        }
        for entry in entries.iter() {
            let index = self.log.push(entry.clone()).index;
            if let Some(members) = entry.members() {
                out.note(Note::MembersAppended { index, members });
            }
        }
        self.persist(Write::Entries { after, entries }, AfterSync::Nothing, out);
    }

    /// Replaces the whole log and starts the disk write.
    pub(super) fn replace_log(&mut self, log: super::Log<C>, out: &mut Outbox<C>) {
        self.persist_term(out);
        self.persister.truncated(0);
        self.log = log;
        self.persist(Write::Install(self.log.snapshot().clone()), AfterSync::Nothing, out);
    }

    /// Persists a log compaction.
    pub(super) fn persist_snapshot(&mut self, out: &mut Outbox<C>) {
        self.persist(Write::Compact(self.log.snapshot().clone()), AfterSync::Nothing, out);
    }

    /// Sends a message once all earlier writes are synced.
    pub(super) fn send_after_sync(&mut self, to: MachineId, message: Message<C>, out: &mut Outbox<C>) {
        self.persist_term(out);
        let persister = &mut self.persister;
        if persister.pending.is_empty() {
            out.send(to, message);
        } else if persister.pending.len() < limits::PROMISES {
            let (write, last) = (persister.last_write, self.log.last_index());
            persister.pending.push_back(PendingWrite { write, last, after_sync: AfterSync::Send(to, message) });
        }
    }

    /// Persists the candidate's term and vote, and requests votes once they are synced.
    pub(super) fn request_votes_after_sync(&mut self, out: &mut Outbox<C>) {
        self.persister.term_changed = false;
        self.persist(Write::Term { term: self.term, vote: self.vote }, AfterSync::RequestVotes(self.term), out);
    }

    fn persist(&mut self, write: Write<C>, after_sync: AfterSync<C>, out: &mut Outbox<C>) {
        let persister = &mut self.persister;
        persister.last_write = WriteId(persister.last_write.0 + 1);
        persister.pending.push_back(PendingWrite {
            write: persister.last_write,
            last: self.log.last_index(),
            after_sync,
        });
        out.push(Effect::Persist(persister.last_write, write));
    }

    /// Handles a sync of this write and all earlier ones, and releases what waited for them.
    pub(super) fn synced(&mut self, write: WriteId, out: &mut Outbox<C>) {
        match self.persister.disk {
            DiskState::Failed => return,
            DiskState::Rewriting(rewrite) if write < rewrite => return,
            DiskState::Rewriting(_) => self.persister.disk = DiskState::Healthy,
            DiskState::Healthy => {
                let before = self.persister.synced;
                while self.persister.pending.front().is_some_and(|pending| pending.write <= write) {
                    let pending = self.persister.pending.pop_front().expect("a write is pending");
                    self.persister.synced = self.persister.synced.max(pending.last);
                    match pending.after_sync {
                        AfterSync::Nothing => {}
                        AfterSync::Send(to, message) => out.send(to, message),
                        AfterSync::RequestVotes(term) => self.request_votes(term, out),
                    }
                }
                if self.persister.synced > before {
                    self.own_log_synced(out);
                }
                return;
            }
        }
        self.persister.synced = self.log.last_index();
        out.note(Note::DiskRecovered);
        self.start(out);
    }

    /// Handles a failed write. Nothing that depends on it may be acknowledged.
    pub(super) fn write_failed(&mut self, write: WriteId, out: &mut Outbox<C>) {
        match self.persister.disk {
            // The failure is already being handled.
            DiskState::Failed => return,
            DiskState::Rewriting(rewrite) if write < rewrite => return,
            DiskState::Rewriting(_) => {}
            DiskState::Healthy => {
                self.become_follower(self.term, None, RoleChangeReason::DiskFailed, out);
                out.cancel_timer(Timer::Election);
                out.note(Note::DiskFailed);
            }
        }
        self.persister.disk = DiskState::Failed;
        self.persister.pending.clear();
        let pause_us = self.config.timing.base_us();
        out.set_timer(Timer::Disk, (pause_us, pause_us));
    }

    /// Rewrites the whole durable state.
    pub(super) fn rewrite_state(&mut self, out: &mut Outbox<C>) {
        if self.persister.disk == DiskState::Failed {
            let state = Durable { term: self.term, vote: self.vote, log: self.log.clone(), floor: self.floor };
            self.persister.last_write = WriteId(self.persister.last_write.0 + 1);
            self.persister.disk = DiskState::Rewriting(self.persister.last_write);
            self.persister.term_changed = false;
            out.push(Effect::Persist(self.persister.last_write, Write::All(Box::new(state))));
        }
    }
}
