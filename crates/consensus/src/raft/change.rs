//! Single-server membership changes (§4).
//!
//! A change is an entry that holds the whole new configuration, and takes effect on each server as soon as it is in that server's
//! log (§4.1). The next change must wait until it is committed. A leader must first commit an entry of its own term, or two
//! conflicting changes could be in progress.
//!
//! A new voter first catches up in rounds, each covering the log as it was when the round began. Once a round takes less than an
//! election timeout, the server is close enough (§4.2.1). Without `Config::learner_first`, it counts towards the majority while
//! its log is still empty.

use ha_lab_sim::MachineId;

use super::io::{Effect, Outbox};
use super::log::{Command, Payload};
use super::members::{Change, Members, bit};
use super::message::Timer;
use super::note::{Busy, Note};
use super::role::{CatchUp, Progress, Role};
use super::{Raft, limits};

impl<C: Command> Raft<C> {
    pub(super) fn change(&mut self, change: Change, out: &mut Outbox<C>) {
        let Role::Leader(leader) = &self.role else {
            return out.push(Effect::NotLeader { hint: self.leader });
        };
        let (index, members) = self.log.members();
        if leader.transfer.is_some() {
            return out.refuse(Busy::Transferring);
        }
        if index > self.commit || leader.catch_up.is_some() {
            return out.refuse(Busy::ChangePending);
        }
        if !self.has_committed_in_term() {
            return out.refuse(Busy::NothingCommitted);
        }
        let Some(next) = members.after(change) else {
            return out.refuse(Busy::NoSuchChange);
        };
        if let (Change::AddVoter(server), true) = (change, self.config.learner_first) {
            self.begin_catch_up_round(CatchUp { server, round: 1, goal: 0, late: 0 }, out);
        } else {
            self.append_members(next, out);
        }
    }

    fn append_members(&mut self, members: Members, out: &mut Outbox<C>) {
        let pos = self.append(Payload::Members(members), out);
        out.push(Effect::Proposed(pos));
        self.update_replication_targets(out);
        self.send_entries_to_all(out);
    }

    /// Sets the replication targets to the members and any server that is catching up.
    fn update_replication_targets(&mut self, out: &mut Outbox<C>) {
        let (me, next, members) = (self.me, self.log.last_index().max(1), self.members());
        let Role::Leader(leader) = &mut self.role else { return };
        let catching_up = leader.catch_up.map(|catch_up| catch_up.server);
        let non_member = catching_up.filter(|server| !members.contains(*server));
        leader.progress.set_members(members.everyone().chain(non_member).filter(|server| *server != me), |server| {
            // Count a new follower as heard, because it has had no time to respond (§6.2).
            leader.heard |= bit(server);
            Progress::probing(next)
        });
        if leader.transfer.is_some_and(|transfer| !members.is_voter(transfer.to)) {
            self.transfer_timeout(out);
            out.cancel_timer(Timer::Transfer);
        }
    }

    fn begin_catch_up_round(&mut self, catch_up: CatchUp, out: &mut Outbox<C>) {
        let CatchUp { server, round, .. } = catch_up;
        let goal = self.log.last_index();
        let Role::Leader(leader) = &mut self.role else { return };
        leader.catch_up = Some(CatchUp { goal, late: 0, ..catch_up });
        out.note(Note::CatchingUp { server, round, goal });
        self.arm_catch_up(out);
        self.update_replication_targets(out);
        self.send_append(server, true, out);
        self.on_learner_progress(server, out);
    }

    /// Ends the catch-up round if `follower` is catching up and has reached the round's goal.
    pub(super) fn on_learner_progress(&mut self, follower: MachineId, out: &mut Outbox<C>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(catch_up) = leader.catch_up.filter(|catch_up| catch_up.server == follower) else { return };
        if leader.progress.get(follower).is_none_or(|progress| progress.matched < catch_up.goal) {
            return;
        }
        if catch_up.late == 0 {
            leader.catch_up = None;
            out.cancel_timer(Timer::CatchUp);
            if let Some(members) = self.members().after(Change::AddVoter(follower)) {
                self.append_members(members, out);
            }
        } else if catch_up.round < limits::CATCH_UP_ROUNDS {
            self.begin_catch_up_round(CatchUp { round: catch_up.round + 1, ..catch_up }, out);
        } else {
            self.abort_catch_up(follower, out);
        }
    }

    /// Handles another election timeout passing during a catch-up round.
    pub(super) fn catch_up_timeout(&mut self, out: &mut Outbox<C>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(catch_up) = &mut leader.catch_up else { return };
        catch_up.late += 1;
        let server = catch_up.server;
        if catch_up.late < limits::CATCH_UP_ROUNDS {
            self.arm_catch_up(out);
        } else {
            self.abort_catch_up(server, out);
        }
    }

    fn abort_catch_up(&mut self, server: MachineId, out: &mut Outbox<C>) {
        if let Role::Leader(leader) = &mut self.role {
            leader.catch_up = None;
        }
        out.note(Note::CatchUpFailed { server });
        out.cancel_timer(Timer::CatchUp);
        self.update_replication_targets(out);
    }

    fn arm_catch_up(&self, out: &mut Outbox<C>) {
        let us = self.config.timing.base_us();
        out.set_timer(Timer::CatchUp, (us, us));
    }
}
