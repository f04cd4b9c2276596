//! A data node under a cluster manager: the registry chooses each shard's master, and there are no elections.
//!
//! 1. The worker passes on the shard's registry record ([`DataNode::apply_shard_record`]). A new owner becomes master with the
//!    owner's fencing token as its epoch. The manager has already waited for the previous owner's lease to expire.
//! 2. If leases are enforced, the master accepts writes only while its worker's lease is valid ([`DataNode::renewed`]).
//! 3. The worker polls [`DataNode::pending_update`] for updates to send to the manager: record a new in-sync set, or transfer the
//!    shard after a handover.
//! 4. In failsafe mode, all other replicas also grant the master a lease with every heartbeat. The master then keeps
//!    serving while the manager is unreachable, and keeps the shard when the manager returns, because the manager
//!    doesn't reassign a shard whose replicas all hear its master. A node that is made owner anyway waits for the lease
//!    that it granted to expire.

use std::rc::Rc;

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use super::master::Master;
use super::replication::Waiting;
use super::{DataNode, Decided, State};
use crate::ha::config::Decision;
use crate::ha::limits::Limit;
use crate::ha::manager::registry::Shard;
use crate::ha::message::{Answer, Entry, InSync, Message, Pos, RequestId, Timer};
use crate::ha::note::{FencedBy, Note, StepDown};
use crate::ha::parts::durable::Write;
use crate::ha::parts::log::Log;
use crate::ha::products::hooks;
use crate::ha::system::Ha;

/// What a node knows about its shard's ownership.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Ownership {
    /// When the worker's lease expires, by the local clock.
    pub(super) lease_until: Option<LocalTime>,
    /// A handover that the manager has not recorded yet: the old epoch and the target data node.
    pub(super) handed_over: Option<(u32, u8)>,
    /// Whether no other node has owned the shard since this one did.
    pub was_last_owner: bool,
}

impl Ownership {
    pub(super) fn new(was_last_owner: bool) -> Self {
        Self { lease_until: None, handed_over: None, was_last_owner }
    }
}

/// An update that a data node asks the manager to make.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) enum ManagerUpdate {
    /// Record this in-sync set.
    Record(InSync),
    /// Transfer the shard from the master of this epoch, which has stepped down, to this data node.
    HandOver(u32, u8),
}

/// Whether the registry holds a different in-sync set for this master that is at least as new as its proposal. That is
/// either the proposal itself, or the set without a member that the manager removed.
fn has_newer_in_sync(master: &Master, recorded: InSync) -> bool {
    let newest = master.proposed.map_or(master.in_sync, |(set, _)| set).version;
    recorded.epoch == master.epoch && recorded.version >= newest && recorded != master.in_sync
}

impl DataNode {
    /// Whether a cluster manager chooses the master.
    pub(in crate::ha) fn is_managed(&self) -> bool {
        matches!(self.config.nodes.decision, Decision::Manager(_))
    }

    /// Whether leases from the other replicas keep the master serving while the manager is unreachable.
    fn is_failsafe(&self) -> bool {
        self.config.has_failsafe_leases()
    }

    pub(in crate::ha) fn other_holders(&self) -> Vec<MachineId> {
        let is_other_holder = |index: &usize| self.holders >> index & 1 == 1 && *index != self.index;
        (0..self.config.layout.data.len()).filter(is_other_holder).map(|index| self.config.layout.data[index]).collect()
    }

    /// Performs a warm start: the shard's owner is already master, with its fencing token as the epoch.
    pub(in crate::ha) fn warm_start(&mut self, now: LocalTime, shard: &Shard, out: &mut Outbox<Ha>) {
        self.holders = shard.holders;
        let Some(owner) = shard.owner.map(usize::from) else { return };
        if owner == self.index {
            self.become_master(now, shard.token, 0, out);
        } else {
            self.heard_from_master(now, self.config.layout.data[owner], shard.token, out);
            self.voter.grant_lease(&self.config, now, shard.token);
        }
    }

    /// Applies the shard's current registry record. `handed_over` means that the previous owner is alive and handed the
    /// shard over. Bit *i* of `emptied` means that data node *i* has lost a replica since the last call.
    pub(in crate::ha) fn apply_shard_record(
        &mut self,
        now: LocalTime,
        shard: &Shard,
        (handed_over, emptied): (bool, u8),
        out: &mut Outbox<Ha>,
    ) {
        self.holders = shard.holders;
        if let State::Master(master) = &mut self.state {
            master.joining &= shard.holders;
            for (index, peer) in master.peers.iter_mut().enumerate() {
                peer.linked &= shard.holders >> index & 1 == 1;
            }
        }
        if self.as_master().is_none_or(|master| master.proposed.is_none()) {
            // The registry's set is authoritative, and may have fewer members than the one on this disk.
            self.voter.in_sync = shard.in_sync;
        }
        self.election.newest_epoch = self.election.newest_epoch.max(shard.token);
        if shard.token >= self.voter.epoch && shard.owner.is_some_and(|owner| usize::from(owner) != self.index) {
            self.ownership.was_last_owner = false;
        }
        if self.ownership.handed_over.is_some_and(|(epoch, _)| epoch < shard.token) {
            self.ownership.handed_over = None;
        }
        self.cancel_handover(shard);
        if !hooks::agent_sets_standbys(self)
            && self.as_master().is_some_and(|master| has_newer_in_sync(master, shard.in_sync))
        {
            self.apply_in_sync(now, shard.in_sync, out);
        }
        self.on_replicas_wiped(now, emptied & !shard.in_sync.members, out);
        let master_epoch = self.epoch_as_master();
        if shard.owner != Some(self.index as u8) {
            if master_epoch.is_some() {
                self.lose_ownership(now, shard, out);
            }
        } else if master_epoch == Some(shard.token) {
            self.update_as_owner(now, shard, out);
        } else if self.has_resigned(shard.token) {
            // This node must not reuse a token under which it may have written, so it hands over to itself to get a new one.
            self.ownership.handed_over = Some((shard.token, self.index as u8));
        } else if self.may_take_over(now) && master_epoch.is_none_or(|epoch| epoch < shard.token) {
            self.take_over(now, shard.token, handed_over, out);
        }
    }

    /// Returns the epoch in which this node is master or is being promoted.
    pub fn epoch_as_master(&self) -> Option<u32> {
        match &self.state {
            State::Master(master) => Some(master.epoch),
            State::Fencing(fencing) => Some(fencing.epoch),
            State::Promoting(promotion) => Some(promotion.epoch),
            State::Standby | State::Candidate(_) | State::Restoring(..) => None,
        }
    }

    /// Cancels a handover whose target is no longer eligible because it died or fell behind. The shard returns to this
    /// node under a new token; otherwise it would never have a master again.
    fn cancel_handover(&mut self, shard: &Shard) {
        let me = self.index as u8;
        let Some((epoch, to)) = self.ownership.handed_over else { return };
        let is_in_sync = self.config.agrees_in_sync() && shard.is_held_by(to) && shard.in_sync.has(to.into());
        if shard.owner == Some(me) && shard.token == epoch && shard.successor != Some(to) && !is_in_sync {
            self.ownership.handed_over = Some((epoch, me));
        }
    }

    /// Handles replicas (a bit set) that were lost with their disks, or deleted. Their earlier progress no longer
    /// counts, and the registry has removed them from the in-sync set. They rejoin it like new replicas.
    fn on_replicas_wiped(&mut self, now: LocalTime, others: u8, out: &mut Outbox<Ha>) {
        let others = others & !(1 << self.index);
        let State::Master(master) = &mut self.state else { return };
        for (index, peer) in master.peers.iter_mut().enumerate() {
            if others >> index & 1 == 1 {
                (peer.has, peer.synced, peer.behind_us) = (0, 0, None);
            }
        }
        master.joining &= !others;
        if let Some((set, _)) = master.proposed
            && set.members & others != 0
        {
            self.propose_in_sync(now, set.members & !others, out);
        }
    }

    /// Whether this node may become master: it has not handed over, and its worker holds a lease.
    fn may_take_over(&self, now: LocalTime) -> bool {
        let has_lease = self.ownership.lease_until.is_some_and(|until| now < until || !self.config.checks_claims());
        has_lease && self.ownership.handed_over.is_none()
    }

    /// Whether this node was master under `token` and stepped down without losing the shard: in failsafe mode, while it
    /// couldn't renew its session, or because its database crashed.
    fn has_resigned(&self, token: u32) -> bool {
        let can_resume = (self.is_failsafe() || self.config.resumes_leases()) && self.voter.master_epoch == token;
        (can_resume || hooks::has_kept_lock(self, token))
            && self.state == State::Standby
            && self.ownership.handed_over.is_none()
    }

    /// Starts the promotion of this node, which now owns the shard.
    fn take_over(&mut self, now: LocalTime, token: u32, handover: bool, out: &mut Outbox<Ha>) {
        let continues = self.continues_in_failsafe(now);
        self.step_down(now, StepDown::NewerEpoch, out);
        self.explain_assignment(token, out);
        if continues {
            // This node was master until now, so there is no lease to wait for and no log to replay.
            return self.renew_epoch_as(now, token, true, out);
        }
        if hooks::resumes_as_master(self) {
            return self.renew_epoch_as(now, token, false, out);
        }
        let lease_left_us = if self.is_failsafe() { self.voter.lease_left_us(now) } else { 0 };
        self.decided(now, token, 0, 0, Decided { handover, lease_left_us, ..Decided::default() }, out);
    }

    /// Steps down or abandons the promotion, because this node no longer owns the shard.
    fn lose_ownership(&mut self, now: LocalTime, shard: &Shard, out: &mut Outbox<Ha>) {
        let why = if shard.owner.is_some() { StepDown::NewerEpoch } else { StepDown::LeaseLost };
        match &self.state {
            // The manager expired the worker's lease, but the failsafe leases from the other replicas are still valid.
            State::Master(_) if shard.owner.is_none() && self.is_failsafe() && self.holds_lease(now) => {}
            State::Master(_) => self.step_down(now, why, out),
            _ => {
                self.state = State::Standby;
                for timer in [Timer::Fence, Timer::LeaseWait, Timer::Recovery, Timer::Heartbeat] {
                    out.cancel_timer(timer);
                }
            }
        }
    }

    /// Applies changes while this node remains the owner: a new set of replicas, or a successor to hand over to.
    fn update_as_owner(&mut self, now: LocalTime, shard: &Shard, out: &mut Outbox<Ha>) {
        let Some(master) = self.as_master().filter(|_| !hooks::agent_sets_standbys(self)) else { return };
        let members = master.in_sync.members & shard.holders | 1 << self.index;
        let (switching_to, proposed) = (master.switching_to, master.proposed.is_some());
        if self.config.agrees_in_sync() && members != master.in_sync.members && !proposed {
            self.propose_in_sync(now, members, out);
        }
        let successor = shard.successor.map(|index| self.config.layout.data[usize::from(index)]);
        if successor.is_some() && switching_to.is_none() {
            self.switchover(now, successor, out);
        }
    }

    /// Records that the worker's lease is valid until `until`.
    pub(in crate::ha) fn renewed(&mut self, now: LocalTime, until: LocalTime, out: &mut Outbox<Ha>) {
        self.ownership.lease_until = Some(until);
        let enforces_lease = self.config.checks_claims();
        let State::Master(master) = &mut self.state else { return };
        if enforces_lease && master.lease_until.is_none_or(|old| until > old) {
            master.lease_until = Some(until);
            self.arm_lease_expiry(now, out);
            self.commit(now, out);
        }
    }

    pub(super) fn arm_lease_expiry(&self, now: LocalTime, out: &mut Outbox<Ha>) {
        if let (true, State::Master(master)) = (self.config.checks_claims(), &self.state) {
            let left = master.lease_until.map_or(0, |until| until.since(now));
            out.set_timer(Timer::Lease, left, left);
        }
    }

    /// Handles the loss of the worker's lease, as reported by the manager or by the worker's own clock.
    pub(in crate::ha) fn lease_lost(&mut self, now: LocalTime, why: StepDown, out: &mut Outbox<Ha>) {
        self.ownership.lease_until = None;
        self.check_standbys(now, out);
        if self.is_failsafe() && self.holds_lease(now) {
            let epoch = self.voter.epoch;
            return out.note(Note::Failsafe { epoch });
        }
        self.step_down(now, why, out);
    }

    /// Failsafe mode with a retry timeout: a master without a lease steps down as soon as a standby doesn't answer, instead
    /// of when that standby's grant expires.
    pub(in crate::ha) fn check_standbys(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let applies =
            self.is_failsafe() && self.config.retry_timeout_us().is_some() && self.ownership.lease_until.is_none();
        let Some(master) = self.as_master().filter(|_| applies) else { return };
        let mut standbys =
            (0..master.peers.len()).filter(|index| self.holders >> index & 1 == 1 && *index != self.index);
        if standbys.any(|index| now.since(master.peers[index].heard_at) > self.silence_limit_us()) {
            self.step_down(now, StepDown::StandbyUnreachable, out);
        }
    }

    /// Whether this node is a master in failsafe mode with leases from all other replicas, and so doesn't depend on its
    /// worker's lease.
    pub(in crate::ha) fn continues_in_failsafe(&self, now: LocalTime) -> bool {
        self.is_failsafe() && self.holds_lease(now)
    }

    /// Returns the epoch of the master from which this standby is receiving heartbeats, or 0 if there is none.
    pub(in crate::ha) fn heard_epoch(&self, now: LocalTime) -> u32 {
        let silent_us = now.since(self.voter.detector.heard_at());
        let hears = self.state == State::Standby && self.voter.master.is_some() && silent_us <= self.silence_limit_us();
        if hears { self.voter.master_epoch } else { 0 }
    }

    /// Steps down because the worker is leaving the cluster without the manager, so that another node can take the
    /// shard.
    pub(in crate::ha) fn resign(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        self.step_down(now, StepDown::LeaseLost, out);
    }

    /// Returns how the previous owner is fenced after the manager reassigns its shard.
    pub(super) fn fenced_by_manager(&self) -> FencedBy {
        if hooks::replaces_itself(self) {
            FencedBy::SameNode
        } else if self.config.checks_claims() {
            FencedBy::Lease
        } else if self.config.nodes.fencing.epochs {
            FencedBy::Epoch
        } else {
            FencedBy::Nothing
        }
    }

    /// Deletes the data of a shard that this node no longer holds.
    pub(in crate::ha) fn discard(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        self.step_down(now, StepDown::NewerEpoch, out);
        for timer in [Timer::Silence, Timer::Fence, Timer::LeaseWait, Timer::Recovery, Timer::Heartbeat] {
            out.cancel_timer(timer);
        }
        out.persist(Write::Replace(Rc::new(Log::default().snapshot(0))));
    }

    /// Handles a client's retry. With idempotency keys, a write that is already in the log is not appended again:
    /// returns true, and answers now or when the entry commits. An entry that a new master inherited is not committed
    /// yet, because the next master may lack it until this master's first entry is sufficiently replicated.
    pub(super) fn on_client_retry(
        &mut self,
        from: MachineId,
        id: RequestId,
        attempt: u8,
        out: &mut Outbox<Ha>,
    ) -> bool {
        let is_same_request = |(_, entry): &(Pos, &Entry)| entry.request == Some(id);
        let is_idempotent = self.config.ensemble().is_some_and(|ensemble| ensemble.idempotence);
        let Some(first) = self.log.entries().rev().find(is_same_request).map(|(pos, _)| pos) else {
            if is_idempotent && self.may_have_compacted(id) {
                out.note(Note::LimitReached(Limit::RetainedEntries));
            }
            return false;
        };
        let committed = self.committed;
        let State::Master(master) = &mut self.state else { return false };
        if !is_idempotent {
            let pos = Pos { epoch: master.epoch, index: self.log.last_index() + 1 };
            out.note(Note::Repeated { id, first, pos, twice: true });
        } else if first.index <= committed {
            out.stream(from, Message::Response { id, attempt, answer: Answer::Done(first), epoch: master.epoch });
        } else {
            let waiting = Waiting { index: first.index, id, attempt, from };
            let position = master.waiting.partition_point(|queued| queued.index <= first.index);
            let was_empty = master.waiting.is_empty();
            master.waiting.insert(position, waiting);
            if was_empty {
                self.arm_degrade(false, out);
            }
        }
        is_idempotent
    }

    /// Whether a user's write may be in the compacted part of the log, because the rest has only later writes of its client group.
    fn may_have_compacted(&self, id: RequestId) -> bool {
        let is_numbered_alike =
            |other: &RequestId| other.client_group == id.client_group && !other.is_probe && other.own().is_none();
        if self.log.base_index() == 0 || !is_numbered_alike(&id) {
            return false;
        }
        let oldest = self.log.entries().filter_map(|(_, entry)| entry.request).find(is_numbered_alike);
        oldest.is_some_and(|oldest| oldest.ordinal > id.ordinal)
    }

    /// Returns the update that this node wants the manager to make.
    pub(in crate::ha) fn pending_update(&self) -> Option<ManagerUpdate> {
        if let Some((epoch, to)) = self.ownership.handed_over {
            return Some(ManagerUpdate::HandOver(epoch, to));
        }
        let (set, _) = self.as_master()?.proposed?;
        Some(ManagerUpdate::Record(set))
    }
}
