//! Linearizable reads without a log entry (`ReadIndex`, §6.4).
//!
//! The leader records its commit index and confirms its leadership with a round of heartbeats: a majority that replies had not
//! elected another leader when the read arrived. It must first commit an entry of its own term, because until then it does not
//! know what earlier leaders committed. A follower asks the leader for the index and reads once it has applied that far.

use ha_lab_sim::MachineId;

use super::io::{Effect, Outbox};
use super::log::Command;
use super::members::bit;
use super::message::Message;
use super::note::{Note, RoleChangeReason};
use super::role::{Leader, Read, Role};
use super::{Raft, limits};

impl<C: Command> Raft<C> {
    /// Handles a read from a local client.
    pub(super) fn read_index(&mut self, ctx: u64, out: &mut Outbox<C>) {
        match self.leader {
            _ if self.is_leader() => self.enqueue_read(None, ctx, out),
            Some(leader) if self.forwarded_reads.len() < limits::READS => {
                self.forwarded_reads.push((ctx, None));
                out.send(leader, Message::ReadIndex { term: self.term, ctx });
            }
            _ => self.refuse_read(ctx, out),
        }
    }

    /// Handles a follower's request for a read index.
    pub(super) fn on_read_index_request(&mut self, from: MachineId, term: u32, ctx: u64, out: &mut Outbox<C>) {
        if term > self.term {
            self.become_follower(term, None, RoleChangeReason::NewerTerm, out);
        }
        if self.is_leader() {
            self.enqueue_read(Some(from), ctx, out);
        } else {
            out.send(from, Message::ReadIndexReply { term: self.term, ctx, index: None });
        }
    }

    fn enqueue_read(&mut self, from: Option<MachineId>, ctx: u64, out: &mut Outbox<C>) {
        if self.config.read_index_without_quorum {
            return self.answer_read(from, ctx, Some(self.commit), out);
        }
        let Role::Leader(leader) = &mut self.role else { return };
        if leader.reads.len() >= limits::READS {
            return self.answer_read(from, ctx, None, out);
        }
        leader.reads.push_back(Read { from, ctx, asked: None });
        self.begin_reads(out);
    }

    /// Assigns a read index and heartbeat round to waiting reads, once an entry of this term is committed.
    pub(super) fn begin_reads(&mut self, out: &mut Outbox<C>) {
        let is_unassigned = |read: &Read| read.asked.is_none();
        if !matches!(&self.role, Role::Leader(leader) if leader.reads.back().is_some_and(is_unassigned))
            || !self.has_committed_in_term()
        {
            return;
        }
        let round = self.send_heartbeats(out);
        if let Role::Leader(leader) = &mut self.role {
            for read in leader.reads.iter_mut().rev().take_while(|read| is_unassigned(read)) {
                read.asked = Some((self.commit, round));
            }
        }
        self.answer_reads(out);
    }

    /// Answers the reads whose round a majority has answered.
    pub(super) fn answer_reads(&mut self, out: &mut Outbox<C>) {
        let members = self.members();
        while let Role::Leader(leader) = &mut self.role
            && let Some(&Read { from, ctx, asked: Some((index, round)) }) = leader.reads.front()
        {
            let answered = leader.progress.iter().filter(|(_, progress)| progress.acked_round >= round);
            if !members.is_quorum(answered.fold(bit(self.me), |set, (follower, _)| set | bit(follower))) {
                break;
            }
            leader.reads.pop_front();
            self.answer_read(from, ctx, Some(index), out);
        }
    }

    fn answer_read(&self, from: Option<MachineId>, ctx: u64, index: Option<u32>, out: &mut Outbox<C>) {
        match (from, index) {
            (Some(follower), index) => {
                out.send(follower, Message::ReadIndexReply { term: self.term, ctx, index });
            }
            (None, Some(index)) => out.push(Effect::ReadReady { ctx, index }),
            (None, None) => self.refuse_read(ctx, out),
        }
    }

    /// Refuses all pending reads when the leader steps down.
    pub(super) fn fail_pending_reads(&mut self, old: &mut Leader, out: &mut Outbox<C>) {
        for read in old.reads.drain(..) {
            self.answer_read(read.from, read.ctx, None, out);
        }
    }

    /// Handles the leader's reply to a forwarded read.
    pub(super) fn on_read_index_response(&mut self, ctx: u64, index: Option<u32>, out: &mut Outbox<C>) {
        let Some(position) =
            self.forwarded_reads.iter().position(|(read_ctx, read_index)| *read_ctx == ctx && read_index.is_none())
        else {
            return;
        };
        if index.is_some() {
            self.forwarded_reads[position].1 = index;
            self.release_reads(out);
        } else {
            self.forwarded_reads.remove(position);
            self.refuse_read(ctx, out);
        }
    }

    /// Releases the forwarded reads whose index has been applied.
    pub(super) fn release_reads(&mut self, out: &mut Outbox<C>) {
        let commit = self.commit;
        self.forwarded_reads.retain(|(ctx, index)| match index {
            Some(index) if *index <= commit => {
                out.push(Effect::ReadReady { ctx: *ctx, index: *index });
                false
            }
            _ => true,
        });
    }

    pub(super) fn refuse_read(&self, ctx: u64, out: &mut Outbox<C>) {
        let hint = self.leader.filter(|leader| *leader != self.me);
        out.note(Note::ReadRefused { term: self.term, leader: hint });
        out.push(Effect::ReadRefused { ctx, hint });
    }
}
