//! Log replication on the follower (§3.5): it copies the leader's entries and acknowledges them once they are on disk.

use std::rc::Rc;

use ha_lab_sim::MachineId;

use super::Raft;
use super::io::Outbox;
use super::log::{Command, Entry, Pos};
use super::message::Message;

impl<C: Command> Raft<C> {
    /// Appends entries if the log matches the leader's at `prev`.
    pub(super) fn append_entries(
        &mut self,
        from: MachineId,
        prev: Pos,
        entries: Rc<[Entry<C>]>,
        commit: u32,
        out: &mut Outbox<C>,
    ) {
        let term = self.term;
        if prev.index < self.commit {
            // A stale message. Committed entries are the same in both logs.
            return self.send_after_sync(from, Message::Appended { term, matched: self.commit }, out);
        }
        if !self.log.has(prev) {
            let index = self.log.last_up_to(prev.index, prev.term);
            let hint = self.log.pos(index).unwrap_or_default();
            return self.send_after_sync(from, Message::AppendRefused { term, prev: prev.index, hint }, out);
        }
        // Truncate only on a real conflict: the message may be old, and later entries may already be acknowledged.
        let position =
            |(offset, entry): (usize, &Entry<C>)| Pos { term: entry.term, index: prev.index + 1 + offset as u32 };
        let existing = entries.iter().enumerate().map(position).take_while(|pos| self.log.has(*pos)).count();
        let matched = prev.index + entries.len() as u32;
        if existing < entries.len() {
            let new = if existing == 0 { entries } else { entries[existing..].into() };
            self.append_after(prev.index + existing as u32, new, out);
        }
        self.commit_to(commit.min(matched), out);
        self.send_after_sync(from, Message::Appended { term, matched }, out);
    }

    /// Handles a heartbeat. Its commit index covers only entries that this server has acknowledged.
    pub(super) fn heartbeat(&mut self, from: MachineId, commit: u32, round: u32, out: &mut Outbox<C>) {
        self.commit_to(commit.min(self.log.last_index()), out);
        out.send(from, Message::HeartbeatReply { term: self.term, round });
    }
}
