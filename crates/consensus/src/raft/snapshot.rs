//! Log compaction (§5): each server replaces applied entries with a snapshot. The leader sends its snapshot to a follower that
//! needs compacted entries.

use std::rc::Rc;

use ha_lab_sim::MachineId;

use super::Raft;
use super::io::{Effect, Outbox};
use super::log::{Command, Log, Snapshot};
use super::message::Message;
use super::note::Note;

impl<C: Command> Raft<C> {
    /// §5.1: compacts the log, given the embedder's state after `index`.
    pub(super) fn compact(&mut self, index: u32, state: C::State, out: &mut Outbox<C>) {
        assert!(index <= self.commit, "only committed entries are applied");
        if index <= self.log.base() {
            return;
        }
        self.log.compact(index, state);
        out.note(Note::SnapshotTaken { pos: self.log.snapshot().pos });
        self.persist_snapshot(out);
    }

    /// §5.2: installs the leader's snapshot, sent because the entries that this server needs are compacted.
    pub(super) fn install_snapshot(&mut self, from: MachineId, snapshot: Rc<Snapshot<C>>, out: &mut Outbox<C>) {
        let pos = snapshot.pos;
        if pos.index > self.commit {
            if self.log.has(pos) {
                // The log already has these entries, so only the commit index needs to advance.
                self.commit_to(pos.index, out);
            } else {
                self.replace_log(Log::from_snapshot(Rc::clone(&snapshot)), out);
                self.commit = pos.index;
                out.note(Note::SnapshotInstalled { pos });
                out.push(Effect::Restore(snapshot));
                self.release_reads(out);
            }
        }
        self.send_after_sync(from, Message::Appended { term: self.term, matched: self.commit }, out);
    }
}
