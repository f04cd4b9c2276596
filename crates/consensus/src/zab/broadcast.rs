//! Broadcast: how an established leader commits transactions and detects failed followers.
//!
//! The leader gives a transaction the next zxid, appends it to its log and sends it to every follower that has begun to
//! synchronise. The transaction is committed when a quorum has it on disk; the leader counts itself only once its own write is
//! synced. Commits are sent, and transactions delivered, in zxid order.
//!
//! The leader pings twice per tick. It drops a follower that is silent, or leaves a proposal unacknowledged, for `syncLimit`
//! ticks, and steps down at a full tick if it has no quorum. A machine crash is therefore detected after `syncLimit` ticks, and a
//! process crash at once, because its connections close.

use ha_lab_sim::MachineId;

use super::durable::Write;
use super::election::LookingReason;
use super::io::{Effect, Outbox, Refusal, Timer};
use super::leader::{Leading, LearnerPhase};
use super::log::Record;
use super::members::Members;
use super::message::Message;
use super::note::{DropReason, Note};
use super::zxid::Zxid;
use super::{Core, Service, Transition, limits};

impl Leading {
    /// Returns the zxid of the next proposal, or `None` if the epoch's counter is exhausted.
    fn next_zxid<A: Service>(&self, core: &Core<A>) -> Option<Zxid> {
        let last = core.storage.history().last();
        let counter = if last.epoch() == self.epoch { last.counter() } else { 0 };
        (counter < core.config.last_counter).then(|| Zxid::new(self.epoch, counter + 1))
    }

    /// Returns the number of uncommitted proposals.
    fn outstanding<A: Service>(&self, core: &Core<A>) -> u32 {
        let counter = |zxid: Zxid| if zxid.epoch() == self.epoch { zxid.counter() } else { 0 };
        counter(core.storage.history().last()) - counter(core.delivered)
    }

    pub(super) fn propose<A: Service>(&mut self, core: &mut Core<A>, txn: A::Txn, out: &mut Outbox<A>) -> Transition {
        let why = if !self.serves() {
            Refusal::NotServing
        } else if self.outstanding(core) >= limits::OUTSTANDING {
            Refusal::Busy
        } else if let Some(why) = A::members(&txn).and_then(|members| self.reconfig_refusal(core, members)) {
            out.note(Note::ReconfigRefused { why });
            why
        } else if let Some(zxid) = self.next_zxid(core) {
            let after = core.storage.history().last();
            let record = Record::<A> { zxid, txn };
            out.push(Effect::Proposed { zxid, txn: record.txn.clone() });
            for (id, _) in self.learners.iter().filter(|(_, learner)| learner.is_forwarded_to()) {
                out.send(*id, Message::Propose(record.clone()));
            }
            core.storage.write(Write::Append { after, records: [record].into() }, out);
            return Transition::Stay;
        } else {
            Refusal::Rollover
        };
        out.push(Effect::ProposalRefused { txn, why });
        if why == Refusal::Rollover { Transition::Look(LookingReason::Rollover) } else { Transition::Stay }
    }

    pub(super) fn on_request<A: Service>(
        &mut self,
        core: &mut Core<A>,
        from: MachineId,
        txn: A::Txn,
        out: &mut Outbox<A>,
    ) -> Transition {
        if self.serves() && self.outstanding(core) < limits::OUTSTANDING && self.next_zxid(core).is_some() {
            return self.propose(core, txn, out);
        }
        out.note(Note::RequestDropped { follower: from });
        if self.serves() && self.next_zxid(core).is_none() {
            Transition::Look(LookingReason::Rollover)
        } else {
            Transition::Stay
        }
    }

    pub(super) fn on_ack<A: Service>(
        &mut self,
        core: &mut Core<A>,
        from: MachineId,
        zxid: Zxid,
        out: &mut Outbox<A>,
    ) -> Transition {
        match self.learners.get_mut(&from) {
            Some(learner) if learner.counts() => {
                learner.acked = learner.acked.max(zxid);
                self.advance_commit(core, out)
            }
            _ => Transition::Stay,
        }
    }

    /// Commits what a quorum has on the disk.
    pub(super) fn advance_commit<A: Service>(&mut self, core: &mut Core<A>, out: &mut Outbox<A>) -> Transition {
        if !self.serves() {
            return Transition::Stay;
        }
        let on_disk = |id: MachineId| match self.learners.get(&id) {
            Some(learner) if learner.counts() => learner.acked,
            _ if id == core.me => core.storage.stable().log.last(),
            _ => Zxid::ZERO,
        };
        let voters = core.voters();
        let committed = voters.agreed(on_disk);
        if committed <= core.delivered {
            return Transition::Stay;
        }
        for (id, _) in self.learners.iter().filter(|(_, learner)| learner.is_forwarded_to()) {
            out.send(*id, Message::Commit(committed));
        }
        core.deliver(committed, out);
        while let Some((_, requester, ctx)) = self.syncs.pop_front_if(|(zxid, ..)| *zxid <= committed) {
            complete_sync(requester, ctx, out);
        }
        if core.voters().now == voters.now {
            return Transition::Stay;
        }
        // A quorum of the new configuration alone may allow further commits.
        match self.hand_over(core, out) {
            Transition::Stay => self.advance_commit(core, out),
            next => next,
        }
    }

    /// Answers a `sync` once everything proposed so far is committed.
    pub(super) fn sync<A: Service>(
        &mut self,
        core: &Core<A>,
        requester: Option<MachineId>,
        ctx: u64,
        out: &mut Outbox<A>,
    ) {
        if self.serves() && self.outstanding(core) == 0 {
            complete_sync(requester, ctx, out);
        } else if self.serves() && self.syncs.len() < limits::WAITING_SYNCS {
            self.syncs.push_back((core.storage.history().last(), requester, ctx));
        } else if requester.is_none() {
            out.push(Effect::SyncDropped(ctx));
        }
    }

    /// Runs every half tick: drops unresponsive followers, checks the quorum and sends pings.
    pub(super) fn half_tick<A: Service>(&mut self, core: &Core<A>, out: &mut Outbox<A>) -> Transition {
        out.set_timer(Timer::HalfTick, core.config.tick_us / 2);
        let (init_limit, sync_limit) = (2 * core.config.init_limit, 2 * core.config.sync_limit);
        let proposed = core.storage.history().last();
        let mut dropped = Vec::new();
        for (id, learner) in &mut self.learners {
            learner.silent_half_ticks += 1;
            if !learner.counts() || learner.acked >= learner.awaited_ack {
                (learner.awaited_ack, learner.awaited_half_ticks) = (proposed, 0);
            } else {
                learner.awaited_half_ticks += 1;
            }
            let limit = if learner.counts() { sync_limit } else { init_limit };
            if learner.silent_half_ticks >= limit {
                dropped.push((*id, DropReason::Silent));
            } else if learner.awaited_half_ticks >= sync_limit {
                dropped.push((*id, DropReason::Slow));
            }
        }
        for (id, why) in dropped {
            self.drop_follower(id, why, out);
        }
        let is_full_tick = self.second_half;
        self.second_half = !is_full_tick;
        if is_full_tick && !core.voters().have_quorum(Members::of(self.learners.keys().copied().chain([core.me]))) {
            return Transition::Look(LookingReason::QuorumLost);
        }
        for (id, learner) in &self.learners {
            if learner.phase == LearnerPhase::Serving {
                out.send(*id, Message::Ping);
            }
        }
        Transition::Stay
    }
}

/// Completes a `sync`. The commits of earlier proposals have already been sent on the same connection.
fn complete_sync<A: Service>(requester: Option<MachineId>, ctx: u64, out: &mut Outbox<A>) {
    match requester {
        Some(follower) => out.send(follower, Message::SyncReply(ctx)),
        None => out.push(Effect::SyncDone(ctx)),
    }
}
