//! Leadership transfer (§3.10): the leader stops accepting proposals, brings the successor up to date and tells it to campaign at
//! once. The vote requests are flagged as a transfer, so voters grant them even though they have a leader.

use ha_lab_sim::MachineId;

use super::Raft;
use super::io::{Effect, Outbox};
use super::log::Command;
use super::message::{Message, Timer};
use super::note::{Busy, Note, RoleChangeReason};
use super::role::{Role, Transfer};

impl<C: Command> Raft<C> {
    pub(super) fn transfer(&mut self, to: MachineId, out: &mut Outbox<C>) {
        let members = self.members();
        let Role::Leader(leader) = &mut self.role else {
            return out.push(Effect::NotLeader { hint: self.leader });
        };
        if to == self.me || !members.is_voter(to) {
            return out.refuse(Busy::NoSuchSuccessor);
        }
        if leader.transfer.is_some() {
            return out.refuse(Busy::Transferring);
        }
        leader.transfer = Some(Transfer { to, told: false });
        out.note(Note::TransferBegan { to });
        let us = self.config.timing.base_us();
        out.set_timer(Timer::Transfer, (us, us));
        self.on_successor_progress(to, out);
        self.send_append(to, true, out);
    }

    /// Sends `TimeoutNow` if `follower` is the successor and has the whole log.
    pub(super) fn on_successor_progress(&mut self, follower: MachineId, out: &mut Outbox<C>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let complete = leader.progress.get(follower).is_some_and(|p| p.matched == self.log.last_index());
        if let Some(transfer) = &mut leader.transfer
            && transfer.to == follower
            && complete
            && !transfer.told
        {
            transfer.told = true;
            out.send(follower, Message::TimeoutNow { term: self.term });
        }
    }

    /// Campaigns at the leader's request. Skips the pre-vote, because the leader has not been lost.
    pub(super) fn timeout_now(&mut self, term: u32, out: &mut Outbox<C>) {
        if term > self.term {
            self.become_follower(term, None, RoleChangeReason::NewerTerm, out);
        }
        if term == self.term && self.role == Role::Follower && self.may_campaign() {
            self.become_candidate(RoleChangeReason::TimeoutNow, true, out);
        }
    }

    /// Aborts a transfer that has taken an election timeout. The leader carries on.
    pub(super) fn transfer_timeout(&mut self, out: &mut Outbox<C>) {
        if let Role::Leader(leader) = &mut self.role
            && let Some(transfer) = leader.transfer.take()
        {
            out.note(Note::TransferFailed { to: transfer.to });
        }
    }
}

/// Records the outcome of a transfer when the leader steps down.
pub(super) fn end_transfer<C: Command>(transfer: Option<Transfer>, why: RoleChangeReason, out: &mut Outbox<C>) {
    if let Some(Transfer { to, told }) = transfer {
        let succeeded = told && why == RoleChangeReason::NewerTerm;
        out.note(if succeeded { Note::TransferDone { to } } else { Note::TransferFailed { to } });
        out.cancel_timer(Timer::Transfer);
    }
}
