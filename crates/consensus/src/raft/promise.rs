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
pub(super) struct Promises<C: Command> {
    last_write: WriteId,
    waiting: VecDeque<Waiting<C>>,
    /// The last log index on disk.
    synced: u32,
    /// Term or vote have changed since they were last written.
    term_changed: bool,
    disk: Disk,
}

/// The health of the disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Disk {
    Well,
    /// A write failed.
    Failed,
    /// The whole state is being rewritten.
    Rewriting(WriteId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Waiting<C: Command> {
    write: WriteId,
    /// The last log index on disk once this write is synced.
    last: u32,
    then: Then<C>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Then<C: Command> {
    Nothing,
    Send(MachineId, Message<C>),
    /// Request votes, now that the candidate's own vote in this term is durable.
    Canvass(u32),
}

impl<C: Command> Promises<C> {
    pub(super) fn new(synced: u32) -> Self {
        Self { last_write: WriteId(0), waiting: VecDeque::new(), synced, term_changed: false, disk: Disk::Well }
    }

    /// Whether the disk has failed, so that the server does not participate.
    pub(super) fn is_stuck(&self) -> bool {
        self.disk != Disk::Well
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
        for waiting in &mut self.waiting {
            waiting.last = waiting.last.min(index);
        }
    }
}

impl<C: Command> Raft<C> {
    /// Persists term and vote if they have changed. Must precede any write or message that depends on them.
    pub(super) fn persist_term(&mut self, out: &mut Outbox<C>) {
        if self.promises.term_changed && !self.promises.is_stuck() {
            self.promises.term_changed = false;
            self.persist(Write::Term { term: self.term, vote: self.vote }, Then::Nothing, out);
        }
    }

    /// Replaces the log after index `after` with `entries`, and starts the disk write.
    pub(super) fn append_behind(&mut self, after: u32, entries: Rc<[Entry<C>]>, out: &mut Outbox<C>) {
        self.persist_term(out);
        let before = self.log.members().0;
        let dropped = self.log.truncate(after);
        let after = self.log.last();
        if dropped > 0 {
            assert!(after.index >= self.commit, "a committed entry is thrown away");
            self.promises.truncated(after.index);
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
        self.persist(Write::Entries { after, entries }, Then::Nothing, out);
    }

    /// Replaces the whole log and starts the disk write.
    pub(super) fn replace_log(&mut self, log: super::Log<C>, out: &mut Outbox<C>) {
        self.persist_term(out);
        self.promises.truncated(0);
        self.log = log;
        self.persist(Write::Install(self.log.snapshot().clone()), Then::Nothing, out);
    }

    /// Persists a log compaction.
    pub(super) fn persist_snapshot(&mut self, out: &mut Outbox<C>) {
        self.persist(Write::Compact(self.log.snapshot().clone()), Then::Nothing, out);
    }

    /// Sends a message once all earlier writes are synced.
    pub(super) fn promise(&mut self, to: MachineId, message: Message<C>, out: &mut Outbox<C>) {
        self.persist_term(out);
        let promises = &mut self.promises;
        if promises.waiting.is_empty() {
            out.send(to, message);
        } else if promises.waiting.len() < limits::PROMISES {
            let (write, last) = (promises.last_write, self.log.last_index());
            promises.waiting.push_back(Waiting { write, last, then: Then::Send(to, message) });
        }
    }

    /// Persists the candidate's term and vote, and requests votes once they are synced.
    pub(super) fn canvass_when_safe(&mut self, out: &mut Outbox<C>) {
        self.promises.term_changed = false;
        self.persist(Write::Term { term: self.term, vote: self.vote }, Then::Canvass(self.term), out);
    }

    fn persist(&mut self, write: Write<C>, then: Then<C>, out: &mut Outbox<C>) {
        let promises = &mut self.promises;
        promises.last_write = WriteId(promises.last_write.0 + 1);
        promises.waiting.push_back(Waiting { write: promises.last_write, last: self.log.last_index(), then });
        out.push(Effect::Persist(promises.last_write, write));
    }

    /// Handles a sync of this write and all earlier ones, and releases what waited for them.
    pub(super) fn synced(&mut self, write: WriteId, out: &mut Outbox<C>) {
        match self.promises.disk {
            Disk::Failed => return,
            Disk::Rewriting(everything) if write < everything => return,
            Disk::Rewriting(_) => self.promises.disk = Disk::Well,
            Disk::Well => {
                let before = self.promises.synced;
                while self.promises.waiting.front().is_some_and(|waiting| waiting.write <= write) {
                    let waiting = self.promises.waiting.pop_front().expect("there is one");
                    self.promises.synced = self.promises.synced.max(waiting.last);
                    match waiting.then {
                        Then::Nothing => {}
                        Then::Send(to, message) => out.send(to, message),
                        Then::Canvass(term) => self.canvass(term, out),
                    }
                }
                if self.promises.synced > before {
                    self.own_log_synced(out);
                }
                return;
            }
        }
        self.promises.synced = self.log.last_index();
        out.note(Note::DiskRecovered);
        self.start(out);
    }

    /// Handles a failed write. Nothing that depends on it may be acknowledged.
    pub(super) fn write_failed(&mut self, write: WriteId, out: &mut Outbox<C>) {
        match self.promises.disk {
            // The failure is already being handled.
            Disk::Failed => return,
            Disk::Rewriting(everything) if write < everything => return,
            Disk::Rewriting(_) => {}
            Disk::Well => {
                self.become_follower(self.term, None, RoleChangeReason::DiskFailed, out);
                out.cancel_timer(Timer::Election);
                out.note(Note::DiskFailed);
            }
        }
        self.promises.disk = Disk::Failed;
        self.promises.waiting.clear();
        let pause_us = self.config.timing.base_us();
        out.set_timer(Timer::Disk, (pause_us, pause_us));
    }

    /// Rewrites the whole durable state.
    pub(super) fn write_everything(&mut self, out: &mut Outbox<C>) {
        if self.promises.disk == Disk::Failed {
            let everything = Durable { term: self.term, vote: self.vote, log: self.log.clone(), floor: self.floor };
            self.promises.last_write = WriteId(self.promises.last_write.0 + 1);
            self.promises.disk = Disk::Rewriting(self.promises.last_write);
            self.promises.term_changed = false;
            out.push(Effect::Persist(self.promises.last_write, Write::All(Box::new(everything))));
        }
    }
}
