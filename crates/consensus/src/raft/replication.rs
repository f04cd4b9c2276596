//! Log replication on the leader (§3.5): appends entries, sends them and advances the commit index (§3.6.2).

use std::rc::Rc;

use ha_lab_sim::MachineId;
use ha_lab_sim::limits::MACHINES;

use super::io::{Effect, Outbox};
use super::log::{Command, Entry, Payload, Pos};
use super::message::{Message, Timer};
use super::note::{Busy, Note, RoleChangeReason};
use super::role::{Flow, Role};
use super::{Raft, limits};

impl<C: Command> Raft<C> {
    /// Appends a client's command, or forwards or refuses it.
    pub(super) fn propose(&mut self, command: C, out: &mut Outbox<C>) {
        let Role::Leader(leader) = &self.role else {
            let Some(leader) = self.leader.filter(|_| self.config.forwards) else {
                return out.push(Effect::NotLeader { hint: self.leader });
            };
            out.send(leader, Message::Propose { term: self.term, command });
            return out.push(Effect::Forwarded);
        };
        // §3.10: otherwise the successor might never catch up.
        if leader.transfer.is_some() {
            out.refuse(Busy::Transferring);
        } else if self.log.last_index() - self.commit >= limits::UNCOMMITTED {
            out.refuse(Busy::Full);
        } else {
            let pos = self.append(Payload::Command(command), out);
            out.push(Effect::Proposed(pos));
            self.send_entries_to_all(out);
        }
    }

    /// Appends to the leader's log. The entry is sent without waiting for the disk (§10.2.1), but the leader counts towards the
    /// majority only after its write is synced.
    pub(super) fn append(&mut self, payload: Payload<C>, out: &mut Outbox<C>) -> Pos {
        let entry = Entry { term: self.term, payload };
        self.append_after(self.log.last_index(), [entry].into(), out);
        self.log.last()
    }

    pub(super) fn send_entries_to_all(&mut self, out: &mut Outbox<C>) {
        self.for_each_follower(|raft, to| raft.send_entries(to, out));
    }

    /// Sends new entries, up to the in-flight limit.
    fn send_entries(&mut self, to: MachineId, out: &mut Outbox<C>) {
        while self.send_append(to, false, out) {}
    }

    /// Sends one append, or a snapshot if the entries are compacted. Sends an empty append only if `empty` is set. Returns
    /// whether anything was sent.
    pub(super) fn send_append(&mut self, to: MachineId, empty: bool, out: &mut Outbox<C>) -> bool {
        if self.config.withhold_entries || self.config.is_arbiter(to) {
            return false;
        }
        let Role::Leader(leader) = &mut self.role else { return false };
        let Some(progress) = leader.progress.get_mut(to) else { return false };
        if progress.is_paused(self.config.inflight()) {
            return false;
        }
        if progress.next > self.log.last_index() && !empty {
            return false;
        }
        let Some(prev) = self.log.pos(progress.next - 1) else {
            let pos = self.log.snapshot().pos;
            progress.flow = Flow::Snapshot { index: pos.index, beats: 0 };
            out.note(Note::SnapshotSent { to, pos });
            out.send(to, Message::InstallSnapshot { term: self.term, snapshot: self.log.snapshot().clone() });
            return true;
        };
        let entries = match out.last_append() {
            // Most followers are at the same position, so they share one entry list.
            Some((position, entries)) if position == prev => Rc::clone(entries),
            _ if prev.index == self.log.last_index() => Rc::clone(&self.no_entries),
            _ => self.log.after(prev.index, self.config.append_entries()),
        };
        match &mut progress.flow {
            Flow::Replicate { inflight } if !entries.is_empty() => {
                let last = prev.index + entries.len() as u32;
                inflight.push_back(last);
                progress.next = last + 1;
            }
            Flow::Probe { waits } => *waits = true,
            Flow::Replicate { .. } | Flow::Snapshot { .. } => {}
        }
        out.send(to, Message::Append { term: self.term, prev, entries, commit: self.commit });
        true
    }

    /// Handles a follower's acknowledgement up to `matched`.
    pub(super) fn on_append_accepted(&mut self, from: MachineId, matched: u32, out: &mut Outbox<C>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(progress) = leader.progress.get_mut(from) else { return };
        // An index past the leader's log belongs to another history, which means that a disk lost synced writes.
        let matched = matched.min(self.log.last_index());
        progress.accepted(matched);
        if matched > self.commit {
            self.advance_commit(out);
        }
        self.send_entries(from, out);
        self.on_successor_progress(from, out);
        self.on_learner_progress(from, out);
    }

    /// Handles a log mismatch at `prev`. The hint bounds where the logs can match, and the leader's log may rule out more (§3.5),
    /// so repair takes one round trip per conflicting term rather than per entry.
    pub(super) fn on_append_rejected(&mut self, from: MachineId, prev: u32, hint: Pos, out: &mut Outbox<C>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(progress) = leader.progress.get_mut(from) else { return };
        if progress.refused(prev, self.log.last_up_to(hint.index, hint.term)) {
            self.send_append(from, true, out);
        }
    }

    pub(super) fn heartbeat_timer(&mut self, out: &mut Outbox<C>) {
        if self.is_leader() {
            self.send_heartbeats(out);
            self.arm_heartbeat(out);
        }
    }

    /// Sends a new round of heartbeats and returns its number.
    pub(super) fn send_heartbeats(&mut self, out: &mut Outbox<C>) -> u32 {
        let Role::Leader(leader) = &mut self.role else { return 0 };
        leader.round += 1;
        for (to, progress) in leader.progress.iter() {
            let commit = self.commit.min(progress.matched);
            out.send(to, Message::Heartbeat { term: self.term, commit, round: leader.round });
        }
        leader.round
    }

    pub(super) fn heartbeat_reply(&mut self, from: MachineId, round: u32, out: &mut Outbox<C>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(progress) = leader.progress.get_mut(from) else { return };
        progress.on_heartbeat_reply(round, self.config.inflight(), limits::SNAPSHOT_BEATS);
        // Earlier appends may be lost, so send another, which is empty if all entries are in flight.
        if progress.matched < self.log.last_index() {
            self.send_append(from, true, out);
        }
        self.answer_reads(out);
    }

    /// Rechecks the commit index after the leader's own disk sync.
    pub(super) fn own_log_synced(&mut self, out: &mut Outbox<C>) {
        self.advance_commit(out);
    }

    /// §3.6.2: commits the highest entry that a majority has, and all before it, if it is from the leader's own term. An entry
    /// from an earlier term can still be overwritten even if a majority has it (figure 3.7).
    pub(super) fn advance_commit(&mut self, out: &mut Outbox<C>) {
        let Role::Leader(leader) = &self.role else { return };
        let members = self.members();
        let match_index = |voter: MachineId| match leader.progress.get(voter) {
            _ if voter == self.me => self.persister.synced(),
            Some(progress) => progress.matched,
            None => 0,
        };
        // Unused slots stay 0, at the end.
        let mut matched = [0; MACHINES];
        for (matched, voter) in matched.iter_mut().zip(members.voters()) {
            *matched = match_index(voter);
        }
        matched[..members.voters().count()].sort_unstable_by_key(|index| std::cmp::Reverse(*index));
        // Where arbiters leave fewer logs than a majority, all of them have to have the entry.
        let logs = members.voters().filter(|voter| !self.config.is_arbiter(*voter)).count();
        let index = matched[logs.clamp(1, members.quorum() as usize) - 1];
        if index <= self.commit || self.log.pos(index).is_none_or(|pos| pos.term != self.term) {
            return;
        }
        self.commit_to(index, out);
        self.for_each_follower(|raft, to| _ = raft.send_append(to, true, out));
        self.begin_reads(out);
        // §4.2.2: a removed leader keeps leading only until its removal is committed.
        if !members.is_voter(self.me) && self.log.members().0 <= self.commit {
            self.become_follower(self.term, None, RoleChangeReason::Removed, out);
        }
    }

    /// Advances the commit index to `index` and passes the entries to the state machine.
    pub(super) fn commit_to(&mut self, index: u32, out: &mut Outbox<C>) {
        if index <= self.commit {
            return;
        }
        for at in self.commit + 1..=index {
            let entry = self.log.get(at).expect("committed entries are in the log");
            if let Some(members) = entry.members() {
                out.note(Note::MembersCommitted { index: at, members });
            }
            out.push(Effect::Committed(Pos { term: entry.term, index: at }, entry.payload.clone()));
        }
        self.commit = index;
        out.note(Note::CommittedTo { index });
        self.release_reads(out);
    }

    /// Whether an entry of the leader's own term is committed.
    pub(super) fn has_committed_in_term(&self) -> bool {
        self.log.pos(self.commit).is_some_and(|pos| pos.term == self.term)
    }

    pub(super) fn arm_heartbeat(&self, out: &mut Outbox<C>) {
        out.set_timer(Timer::Heartbeat, self.config.timing.heartbeat_range_us());
    }

    /// Calls `action` for each follower. `action` must not change the set of followers.
    fn for_each_follower(&mut self, mut action: impl FnMut(&mut Self, MachineId)) {
        let mut position = 0;
        while let Role::Leader(leader) = &self.role
            && let Some(to) = leader.progress.machine(position)
        {
            action(self, to);
            position += 1;
        }
    }
}
