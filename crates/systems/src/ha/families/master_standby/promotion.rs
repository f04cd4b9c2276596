//! Promotion of the chosen node: fence the old master, replay the log, and start the service.

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use super::{DataNode, Decided, State};
use crate::ha::message::{Message, Timer};
use crate::ha::note::{FencedBy, Note};
use crate::ha::products::hooks;
use crate::ha::system::Ha;

/// The heartbeat intervals for which a node waits for the fencing device's reply, beyond the device's delay.
pub(super) const FENCE_REPLY_BEATS: u64 = 4;

/// The progress of fencing the old master.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Fencing {
    /// The epoch in which this node will be master.
    pub epoch: u32,
    /// How the promotion was decided.
    pub decided: Decided,
    /// Bit *i*: data node *i* must still be powered off.
    pub targets: u32,
    /// Bit *i*: data node *i* has been powered off.
    pub shot: u32,
    /// The number of fencing requests sent so far.
    pub order: u32,
    /// Whether the last fencing request is unanswered.
    pub waiting: bool,
}

/// The state of a promotion after fencing.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Promotion {
    /// The epoch in which this node will be master.
    pub epoch: u32,
    /// The number of standbys whose logs were compared before the decision.
    pub logs_read: u8,
    /// The current stage.
    pub stage: Stage,
    /// Bit *i*: data node *i* was powered off for this promotion, so its silence is expected.
    pub shot: u32,
    /// Whether this node was master until now and has kept the virtual IP.
    pub has_address: bool,
}

/// The stage of a promotion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    /// The node applies the writes that it has received.
    Replaying,
    /// The service is starting, before the log is read from shared storage.
    Starting,
    /// The log is being read from shared storage.
    Reading,
    /// The service prepares to take writes.
    Recovering,
    /// The service is ready, but the node's vote for itself is not on disk yet.
    Recovered,
}

impl DataNode {
    /// Starts the promotion of this node to master of `epoch`.
    pub(in crate::ha) fn decided(
        &mut self,
        now: LocalTime,
        epoch: u32,
        votes: u8,
        needed: u8,
        mut decided: Decided,
        out: &mut Outbox<Ha>,
    ) {
        let (answered, rivals) = match &self.state {
            State::Candidate(candidate) => {
                let has_voted = |index: usize| candidate.votes >> self.config.layout.data[index].index() & 1 == 1;
                let rivals = (0..self.config.layout.data.len())
                    .filter(|index| candidate.rivals >> index & 1 == 1 && *index != self.index && !has_voted(*index));
                (candidate.logs, Some(rivals.fold(0, |set, index| set | 1 << index)))
            }
            _ => (1 << self.index, None),
        };
        if rivals.is_some() && !decided.handover {
            hooks::elected(self, now, out);
        }
        decided.logs_read = if self.storage().is_some() { 0 } else { answered.count_ones() as u8 };
        out.note(Note::Decided { epoch, votes, needed, logs_read: decided.logs_read });
        if self.voter.epoch < epoch {
            self.vote_for_self(epoch, out);
        }
        out.cancel_timer(Timer::Canvass);
        out.cancel_timer(Timer::Silence);
        // Fence every node that may be master according to the voters (except those that just voted) or the operator.
        // Otherwise fence the silent master or, after a restart, every node that didn't answer.
        let last_heard = match self.voter.master.and_then(|master| self.config.layout.data_index(master)) {
            Some(index) if index != self.index => 1 << index,
            _ => ((1_u32 << self.config.layout.data.len()) - 1) & !(1 << self.index) & !answered,
        };
        let fencing = self.config.nodes.fencing;
        let by_operator = decided.may_be_master.map(|set| u32::from(set) & !(1 << self.index));
        // A node that has left is not fenced. If it has restarted unnoticed, it fences this one before it takes over.
        let left = if self.config.duels() { u32::from(self.shutdown.absent) } else { 0 };
        let targets = rivals.filter(|_| self.config.votes()).or(by_operator).unwrap_or(last_heard & !left);
        let needs_fencing = fencing.stonith.is_some() && targets != 0 || decided.lease_left_us > 0;
        self.state = State::Fencing(Fencing { epoch, decided, targets, shot: left, order: 0, waiting: false });
        self.announce_promotion(out);
        if self.is_alone() {
            self.fenced(now, FencedBy::Nothing, out);
        } else if decided.handover || self.voter.master_has_stopped() && !needs_fencing {
            self.fenced(now, FencedBy::Handover, out);
        } else if decided.fenced {
            self.fenced(now, FencedBy::Operator, out);
        } else if self.is_managed() && decided.lease_left_us == 0 {
            self.fenced(now, self.fenced_by_manager(), out);
        } else if let Some(stonith) = fencing.stonith.filter(|_| targets != 0) {
            let pause = stonith.stagger_us * self.index as u64;
            out.set_timer(Timer::Fence, pause, pause);
        } else if let Some(lease) = fencing.lease {
            // The remaining time was measured on the granters' clocks, and this clock may run fast.
            let left = decided.lease_left_us;
            let wait = if left > 0 { lease.stretched_us(left) } else { 0 };
            out.set_timer(Timer::LeaseWait, wait, wait);
        } else {
            self.fenced(now, if fencing.epochs { FencedBy::Epoch } else { FencedBy::Nothing }, out);
        }
    }

    /// Tells the voters not to elect another node, since fencing and log replay can take a long time.
    pub(super) fn announce_promotion(&mut self, out: &mut Outbox<Ha>) {
        let (State::Fencing(Fencing { epoch, .. }) | State::Promoting(Promotion { epoch, .. })) = self.state else {
            return;
        };
        let (last, committed) = (self.log.last(), self.committed);
        for voter in self.other_voters() {
            out.datagram(voter, Message::Heartbeat { epoch, round: 0, last, committed, open: false });
        }
        let heartbeat_us = self.config.nodes.detection.heartbeat_us;
        out.set_timer(Timer::Heartbeat, heartbeat_us, heartbeat_us);
        self.retry_mount(out);
    }

    /// Sends a fencing request, or retries one that timed out.
    pub(super) fn fence_timer(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if let State::Master(_) = self.state {
            return self.fence_silent_standbys(now, out);
        }
        let (Some(stonith), Some(fencer)) = (self.config.nodes.fencing.stonith, self.config.layout.fencer) else {
            return;
        };
        let State::Fencing(fencing) = &mut self.state else { return };
        let targets: Vec<MachineId> = (0..self.config.layout.data.len())
            .filter(|index| fencing.targets >> index & 1 == 1)
            .map(|index| self.config.layout.data[index])
            .collect();
        if fencing.waiting {
            out.note(Note::FenceFailed { target: targets[0], order: fencing.order });
            Self::explain_fencing_failure(Some(fencer), out);
        }
        if fencing.order >= u32::from(stonith.tries) {
            return self.page_operator(out);
        }
        fencing.order += 1;
        fencing.waiting = true;
        for target in targets {
            out.note(Note::FenceOrdered { target, order: fencing.order });
            out.stream(fencer, Message::Fence { target, epoch: fencing.epoch, order: fencing.order });
        }
        let timeout_us = stonith.delay_us + FENCE_REPLY_BEATS * self.config.nodes.detection.heartbeat_us;
        out.set_timer(Timer::Fence, timeout_us, timeout_us);
    }

    pub(super) fn fence_reply(
        &mut self,
        now: LocalTime,
        target: MachineId,
        epoch: u32,
        order: u32,
        confirmed: bool,
        out: &mut Outbox<Ha>,
    ) {
        let index = self.config.layout.data_index(target).expect("only data nodes are fenced");
        let limit = self.silence_limit_us();
        if let State::Master(master) = &mut self.state {
            if confirmed {
                master.shot |= 1 << index;
                // The answer is out of date if the node has rebooted and reconnected since.
                if now.since(master.peers[index].heard_at) > limit {
                    self.mark_fenced(1 << index);
                    self.exclude_absent(now, out);
                }
            }
            return;
        }
        let State::Fencing(fencing) = &mut self.state else { return };
        if (fencing.epoch, fencing.order) != (epoch, order) {
            return;
        }
        if confirmed {
            fencing.targets &= !(1 << index);
            fencing.shot |= 1 << index;
            if fencing.targets == 0 {
                self.fenced(now, FencedBy::PowerCut, out);
            }
        } else {
            fencing.waiting = false;
            out.note(Note::FenceFailed { target, order });
            Self::explain_fencing_failure(self.config.layout.fencer, out);
            out.set_timer(Timer::Fence, 0, 0);
        }
    }

    pub(super) fn lease_waited(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if matches!(self.state, State::Fencing(_)) {
            self.fenced(now, FencedBy::Lease, out);
        }
    }

    pub(super) fn fenced_by_operator(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        self.fenced(now, FencedBy::Operator, out);
    }

    /// Replays the log or starts the service, now that the old master can no longer write.
    fn fenced(&mut self, now: LocalTime, by: FencedBy, out: &mut Outbox<Ha>) {
        let State::Fencing(fencing) = &self.state else { return };
        let (epoch, shot, logs_read) = (fencing.epoch, fencing.shot, fencing.decided.logs_read);
        self.explain_fencing(fencing, by, out);
        self.mark_fenced(shot as u8);
        out.note(Note::Fenced { epoch, by });
        out.cancel_timer(Timer::Fence);
        out.cancel_timer(Timer::Canvass);
        self.state =
            State::Promoting(Promotion { epoch, logs_read, stage: Stage::Replaying, shot, has_address: false });
        if !self.begin_replay(now, out) {
            self.start_service(now, out);
        }
    }

    fn start_service(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        self.apply_all(out);
        let start_up_us = self.config.nodes.standby.start_up_us + hooks::delay_promotion_us(self, now);
        let recovery_us = self.config.nodes.recovery_us;
        // A log on shared storage must be read before the recovery.
        let (stage, pause) = match self.storage() {
            Some(_) => (Stage::Starting, start_up_us),
            None => (Stage::Recovering, start_up_us + recovery_us),
        };
        let State::Promoting(promotion) = &mut self.state else { return };
        promotion.stage = stage;
        out.note(Note::Promoting {
            epoch: promotion.epoch,
            last: self.log.last(),
            takes_us: start_up_us + recovery_us,
        });
        if pause == 0 {
            self.recovered(now, out);
        } else {
            out.set_timer(Timer::Recovery, pause, pause);
        }
    }

    /// Advances the promotion after one of its stages. The node must not write in this epoch until its
    /// vote is on disk: after a crash it could forget the epoch and start it again.
    pub(super) fn recovered(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if let State::Promoting(promotion) = &mut self.state {
            match promotion.stage {
                Stage::Replaying => return self.start_service(now, out),
                Stage::Starting => return self.mount(out),
                Stage::Reading => return,
                Stage::Recovering | Stage::Recovered => promotion.stage = Stage::Recovered,
            }
            let (epoch, logs_read) = (promotion.epoch, promotion.logs_read);
            if self.election.own_epoch >= epoch {
                self.become_master(now, epoch, logs_read, out);
            }
        }
    }

    /// Becomes master in a new epoch without an election, as soon as its own vote is on disk. `has_address` says
    /// whether the node already holds the virtual IP.
    pub(super) fn renew_epoch(&mut self, now: LocalTime, has_address: bool, out: &mut Outbox<Ha>) {
        self.renew_epoch_as(now, self.next_epoch(), has_address, out);
    }

    /// Like `renew_epoch`, but in the given epoch.
    pub(super) fn renew_epoch_as(&mut self, now: LocalTime, epoch: u32, has_address: bool, out: &mut Outbox<Ha>) {
        self.vote_for_self(epoch, out);
        let stage = if self.storage().is_some() { Stage::Starting } else { Stage::Recovered };
        self.state = State::Promoting(Promotion { epoch, logs_read: 0, stage, shot: 0, has_address });
        self.recovered(now, out);
    }
}
