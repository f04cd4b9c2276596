//! The follower: synchronises with the leader's history and then keeps up with it.
//!
//! 1. *Connecting*: the follower sends FOLLOWERINFO. It retries a few times, because the leader may not know yet that it won.
//! 2. *Discovery*: LEADERINFO names the new epoch. The follower persists its promise to follow no older epoch, and only then
//!    sends ACKEPOCH with its last zxid.
//! 3. *Synchronisation*: the follower applies DIFF, TRUNC or SNAP and the transactions that follow to its log. On NEWLEADER it
//!    writes the current epoch after them, and acknowledges only when all of this is on disk.
//! 4. *Broadcast*: on UPTODATE the synchronised history is committed, so the follower delivers it and starts serving. It then
//!    acknowledges each PROPOSE once it is on disk and delivers it on COMMIT.
//!
//! A proposal can arrive before NEWLEADER if the leader is already broadcasting. It must be acknowledged after NEWLEADER.
//! Otherwise it could be committed with the acknowledgement of a member that still ranks by its older epoch in the next election,
//! and then be lost (ZOOKEEPER-4646).

use std::collections::VecDeque;
use std::rc::Rc;

use FollowerPhase as P;
use ha_lab_sim::{MachineId, Ticket};

use super::durable::Write;
use super::election::LookingReason;
use super::io::{Effect, Outbox, Refusal, Timer};
use super::log::Record;
use super::message::Message;
use super::note::Note;
use super::zxid::Zxid;
use super::{Core, Service, Transition, limits};

/// The protocol phase of a follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum FollowerPhase {
    /// Connecting to the leader.
    Connecting {
        /// The remaining attempts.
        tries: u8,
    },
    /// Writing the accepted epoch to disk.
    AcceptingEpoch {
        /// The write.
        ticket: Ticket,
        /// The epoch of the follower's history, to be reported in ACKEPOCH.
        current_epoch: u32,
    },
    /// The epoch is acknowledged; waiting for the leader's history.
    AwaitingHistory,
    /// Receiving the leader's history.
    Synchronising,
    /// Writing the history to disk.
    AcceptingHistory {
        /// The last write of the history.
        ticket: Ticket,
    },
    /// The history is acknowledged; waiting for a quorum to have it.
    AwaitingQuorum,
    /// Serving.
    Broadcasting,
}

/// The state of a member that has a leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Following {
    pub(super) leader: MachineId,
    pub(super) phase: FollowerPhase,
    /// The leader's epoch; 0 before LEADERINFO.
    pub(super) epoch: u32,
    /// The last zxid of the history sent during synchronisation.
    upto: Zxid,
    /// The last zxid that the leader has reported as committed.
    committed: Zxid,
    /// The last zxid acknowledged to the leader.
    pub(super) acked: Zxid,
    /// `sync` operations that the leader has not answered.
    syncs: VecDeque<u64>,
}

impl Following {
    pub(super) fn start<A: Service>(core: &Core<A>, leader: MachineId, out: &mut Outbox<A>) -> Self {
        let following = Self {
            leader,
            phase: FollowerPhase::Connecting { tries: core.config.connect_tries },
            epoch: 0,
            upto: Zxid::ZERO,
            committed: Zxid::ZERO,
            acked: Zxid::ZERO,
            syncs: VecDeque::new(),
        };
        following.register(core, out);
        following.await_leader(core, out);
        following
    }

    /// Creates a follower that is already synchronised at the start of the run.
    pub(super) fn established<A: Service>(
        core: &mut Core<A>,
        leader: MachineId,
        epoch: u32,
        out: &mut Outbox<A>,
    ) -> Self {
        let upto = core.storage.history().last();
        let phase = FollowerPhase::Broadcasting;
        let following = Self { leader, phase, epoch, upto, committed: upto, acked: upto, syncs: VecDeque::new() };
        out.set_timer(Timer::Silence, core.config.sync_us());
        out.note(Note::Established { epoch, leading: false, upto });
        core.deliver(upto, out);
        out.push(Effect::ServiceStarted { epoch, leading: false });
        following
    }

    pub(super) fn serves(&self) -> bool {
        self.phase == FollowerPhase::Broadcasting
    }

    /// Resets the leader timeout: `initLimit` ticks before NEWLEADER, `syncLimit` after. No timeout runs while the history is
    /// written to disk, because ZooKeeper does not read from the leader then (`Learner.syncWithLeader`).
    fn await_leader<A: Service>(&self, core: &Core<A>, out: &mut Outbox<A>) {
        match self.phase {
            P::AcceptingHistory { .. } => {}
            P::AwaitingQuorum | P::Broadcasting => out.set_timer(Timer::Silence, core.config.sync_us()),
            _ => out.set_timer(Timer::Silence, core.config.init_us()),
        }
    }

    fn register<A: Service>(&self, core: &Core<A>, out: &mut Outbox<A>) {
        let accepted_epoch = core.storage.ahead().accepted_epoch;
        out.send(self.leader, Message::FollowerInfo { accepted_epoch });
    }

    pub(super) fn on_message<A: Service>(
        &mut self,
        core: &mut Core<A>,
        body: Message<A>,
        out: &mut Outbox<A>,
    ) -> Transition {
        self.await_leader(core, out);
        match (self.phase, body) {
            (P::Connecting { .. }, Message::Refused) => self.retry_connect(core, LookingReason::LeaderRefused, out),
            (P::Connecting { .. }, Message::LeaderInfo { epoch }) => self.on_leader_info(core, epoch, out),
            (P::AwaitingHistory, Message::Diff { upto }) => {
                self.begin_synchronisation(upto);
                Transition::Stay
            }
            (P::AwaitingHistory, Message::Trunc { upto }) => self.on_trunc(core, upto, out),
            (P::AwaitingHistory, Message::Snap { snapshot, upto }) => {
                self.begin_synchronisation(upto);
                core.storage.receive(snapshot);
                Transition::Stay
            }
            (P::Synchronising, Message::History(records)) => Self::append(core, records, out),
            (P::Synchronising, Message::NewLeader { .. }) => {
                let replaced = core.storage.complete(out);
                if replaced && !(core.storage.history().snapshot().zxid..=self.upto).contains(&core.delivered) {
                    core.install_snapshot(out);
                }
                let write = Write::CurrentEpoch { epoch: self.epoch, last: core.storage.history().last() };
                self.phase = P::AcceptingHistory { ticket: core.storage.write(write, out) };
                out.cancel_timer(Timer::Silence);
                Transition::Stay
            }
            (P::AwaitingQuorum, Message::UpToDate) => {
                self.become_up_to_date(core, out);
                Transition::Stay
            }
            (P::Synchronising | P::AcceptingHistory { .. } | P::AwaitingQuorum | P::Broadcasting, body) => {
                self.on_broadcast(core, body, out)
            }
            // Ignore messages left over from an older connection or unexpected in this phase.
            _ => Transition::Stay,
        }
    }

    /// Handles proposals and commits, which can arrive before synchronisation ends.
    fn on_broadcast<A: Service>(&mut self, core: &mut Core<A>, body: Message<A>, out: &mut Outbox<A>) -> Transition {
        match body {
            Message::Propose(record) => return Self::append(core, Rc::from([record]), out),
            Message::Commit(zxid) => {
                self.committed = self.committed.max(zxid);
                if self.serves() {
                    core.deliver(self.committed, out);
                }
            }
            Message::Designate(leader) => return core.follow_designated(leader),
            Message::Ping if self.serves() => {
                let touched = Rc::new(std::mem::take(&mut core.touched));
                out.send(self.leader, Message::Pong(touched));
            }
            Message::SyncReply(ctx) => {
                self.syncs.retain(|waiting| *waiting != ctx);
                out.push(Effect::SyncDone(ctx));
            }
            _ => {}
        }
        Transition::Stay
    }

    /// Handles a closed connection to the leader. While connecting, this counts as a failed attempt.
    pub(super) fn on_closed<A: Service>(&mut self, core: &Core<A>, out: &mut Outbox<A>) -> Transition {
        match self.phase {
            P::Connecting { .. } => self.retry_connect(core, LookingReason::LeaderRefused, out),
            _ => Transition::Look(LookingReason::LeaderClosed),
        }
    }

    /// Retries a limited number of times when the leader is not leading yet or leads an older epoch.
    fn retry_connect<A: Service>(&mut self, core: &Core<A>, why: LookingReason, out: &mut Outbox<A>) -> Transition {
        let P::Connecting { tries } = &mut self.phase else { return Transition::Look(why) };
        *tries = tries.saturating_sub(1);
        if *tries == 0 {
            return Transition::Look(why);
        }
        out.set_timer(Timer::Connect, core.config.connect_retry_us);
        Transition::Stay
    }

    fn on_leader_info<A: Service>(&mut self, core: &mut Core<A>, epoch: u32, out: &mut Outbox<A>) -> Transition {
        let latest = core.storage.ahead();
        let (accepted_epoch, current_epoch) = (latest.accepted_epoch, latest.current_epoch);
        if epoch < accepted_epoch {
            // This member accepted an epoch that was never established, so it cannot join until the next one. ZooKeeper restarts
            // the election at once, finds the same leader, and loops as fast as the network allows.
            return self.retry_connect(core, LookingReason::OldEpoch, out);
        }
        self.epoch = epoch;
        if epoch > accepted_epoch {
            let ticket = core.storage.write(Write::AcceptedEpoch(epoch), out);
            self.phase = FollowerPhase::AcceptingEpoch { ticket, current_epoch };
        } else {
            // The epoch may have been promised to another leader that proposed the same number. It must not count for both.
            self.ack_epoch(core, None, out);
        }
        Transition::Stay
    }

    fn ack_epoch<A: Service>(&mut self, core: &Core<A>, current_epoch: Option<u32>, out: &mut Outbox<A>) {
        self.phase = FollowerPhase::AwaitingHistory;
        out.send(self.leader, Message::AckEpoch { current_epoch, last: core.storage.history().last() });
    }

    /// Enters synchronisation after DIFF, TRUNC or SNAP.
    fn begin_synchronisation(&mut self, upto: Zxid) {
        self.phase = FollowerPhase::Synchronising;
        self.upto = upto;
        self.committed = upto;
        self.acked = upto;
    }

    fn on_trunc<A: Service>(&mut self, core: &mut Core<A>, upto: Zxid, out: &mut Outbox<A>) -> Transition {
        self.begin_synchronisation(upto);
        let before = core.storage.history().len();
        if upto < core.storage.history().snapshot().zxid {
            // The log cannot be truncated to before its snapshot; ZooKeeper exits here. This can only happen if a member lost its
            // disk and still voted.
            return Transition::Halt;
        }
        core.storage.write(Write::Truncate(upto), out);
        out.note(Note::Truncated { to: upto, dropped: before - core.storage.history().len() });
        if core.delivered > upto {
            core.install_snapshot(out);
        }
        Transition::Stay
    }

    fn append<A: Service>(core: &mut Core<A>, records: Rc<[Record<A>]>, out: &mut Outbox<A>) -> Transition {
        let mut before = core.storage.history().last();
        for record in records.iter() {
            if !record.zxid.follows(before) {
                return Transition::Look(LookingReason::OutOfOrder);
            }
            before = record.zxid;
        }
        core.storage.append(records, out);
        Transition::Stay
    }

    fn become_up_to_date<A: Service>(&mut self, core: &mut Core<A>, out: &mut Outbox<A>) {
        self.phase = FollowerPhase::Broadcasting;
        // All members of an ensemble must report the same vote (ZOOKEEPER-1732).
        core.vote.peer_epoch = self.epoch;
        out.note(Note::Established { epoch: self.epoch, leading: false, upto: self.upto });
        core.deliver(self.committed, out);
        out.push(Effect::ServiceStarted { epoch: self.epoch, leading: false });
    }

    /// Sends the acknowledgements that were waiting for this disk sync.
    pub(super) fn on_synced<A: Service>(&mut self, core: &Core<A>, synced: Ticket, out: &mut Outbox<A>) {
        match self.phase {
            FollowerPhase::AcceptingEpoch { ticket, current_epoch } if synced >= ticket => {
                out.note(Note::EpochAccepted { epoch: self.epoch });
                self.ack_epoch(core, core.may_ack_epoch().then_some(current_epoch), out);
            }
            FollowerPhase::AcceptingHistory { ticket } if synced >= ticket => {
                self.phase = FollowerPhase::AwaitingQuorum;
                self.await_leader(core, out);
                out.send(self.leader, Message::Ack(Zxid::new(self.epoch, 0)));
                self.ack_proposals(core, out);
            }
            FollowerPhase::AwaitingQuorum | FollowerPhase::Broadcasting => self.ack_proposals(core, out),
            _ => {}
        }
    }

    fn ack_proposals<A: Service>(&mut self, core: &Core<A>, out: &mut Outbox<A>) {
        let synced = core.storage.stable().log.last();
        if synced > self.acked {
            self.acked = synced;
            out.send(self.leader, Message::Ack(synced));
        }
    }

    pub(super) fn on_timer<A: Service>(&self, core: &Core<A>, timer: Timer, out: &mut Outbox<A>) -> Transition {
        match timer {
            Timer::Silence => return Transition::Look(LookingReason::LeaderSilent),
            Timer::Connect if matches!(self.phase, FollowerPhase::Connecting { .. }) => self.register(core, out),
            _ => {}
        }
        Transition::Stay
    }

    pub(super) fn propose<A: Service>(&self, txn: A::Txn, out: &mut Outbox<A>) {
        if self.serves() {
            out.send(self.leader, Message::Request(txn));
        } else {
            out.push(Effect::ProposalRefused { txn, why: Refusal::NotServing });
        }
    }

    pub(super) fn sync<A: Service>(&mut self, ctx: u64, out: &mut Outbox<A>) {
        if self.serves() && self.syncs.len() < limits::WAITING_SYNCS {
            self.syncs.push_back(ctx);
            out.send(self.leader, Message::SyncRequest(ctx));
        } else {
            out.push(Effect::SyncDropped(ctx));
        }
    }

    /// Leaves the follower role.
    pub(super) fn leave<A: Service>(&mut self, why: LookingReason, out: &mut Outbox<A>) {
        out.note(Note::LostLeader { leader: self.leader, why });
        out.cancel_timer(Timer::Silence);
        out.cancel_timer(Timer::Connect);
        // Keep the connection after a refusal, as notifications may be in flight, and to a removed leader, which now follows.
        if !matches!(why, LookingReason::LeaderRefused | LookingReason::Removed) {
            out.close(self.leader);
        }
        for ctx in self.syncs.drain(..) {
            out.push(Effect::SyncDropped(ctx));
        }
        if self.serves() {
            out.push(Effect::ServiceStopped);
        }
    }
}
