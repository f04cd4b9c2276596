//! The leader: obtains a new epoch and a quorum that shares its history.
//!
//! 1. *Gathering*: followers connect and report their accepted epochs. Once a quorum has, counting the leader, the new epoch is
//!    the highest of them plus one. The leader persists it and then sends LEADERINFO.
//! 2. *Awaiting epochs*: a quorum must accept the new epoch. A follower with a newer history than the leader's is dropped. After
//!    this stage no older leader can commit, and the leader's history contains every committed transaction.
//! 3. *Synchronising*: the leader sends its history to each follower (`synchronise`). Once a quorum has it on disk, the whole
//!    history is committed.
//! 4. *Broadcasting* (`broadcast`): the leader is established and serves.
//!
//! Each of the first three stages must finish within `initLimit` ticks, or a new election starts. Late followers go through the
//! same stages without waiting for others.

use std::collections::VecDeque;

use ha_lab_sim::{MachineId, Ticket};
use litemap::LiteMap;

use super::durable::Write;
use super::election::LookingReason;
use super::io::{Effect, Outbox, Timer};
use super::message::Message;
use super::note::{DropReason, Note};
use super::zxid::Zxid;
use super::{Core, Members, Service, Transition};

/// The protocol phase of a leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LeaderPhase {
    /// Not accepting followers yet.
    Preparing,
    /// Waiting for a quorum of followers to connect.
    Gathering,
    /// Writing the new accepted epoch to disk.
    AcceptingEpoch(Ticket),
    /// Waiting for a quorum to accept the new epoch.
    AwaitingEpochs,
    /// Waiting for a quorum to have the history. The leader counts itself once this write is synced.
    Synchronising(Ticket),
    /// A quorum has the history, and the server is starting.
    Starting,
    /// Established and serving.
    Broadcasting,
}

/// The protocol phase of a follower, as tracked by its leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LearnerPhase {
    /// Waiting for the leader to choose an epoch.
    Registered,
    /// LEADERINFO was sent.
    EpochSent,
    /// ACKEPOCH was received, with the follower's last zxid.
    EpochAcked(Zxid),
    /// The leader's history was sent.
    Synchronising,
    /// The follower has the history on disk.
    Synchronised,
    /// UPTODATE was sent.
    Serving,
}

/// A follower, as its leader sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Learner {
    /// The follower's phase.
    pub phase: LearnerPhase,
    /// The last zxid that the follower has on disk.
    pub acked: Zxid,
    /// Half ticks since the follower's last message.
    pub(crate) silent_half_ticks: u32,
    /// The proposal whose acknowledgement is being timed: the newest one when timing began.
    pub(super) awaited_ack: Zxid,
    /// Half ticks for which `awaited_ack` has been unacknowledged.
    pub(super) awaited_half_ticks: u32,
}

impl Learner {
    /// Whether the follower is sent proposals and commits.
    pub(super) fn is_forwarded_to(&self) -> bool {
        matches!(self.phase, LearnerPhase::Synchronising | LearnerPhase::Synchronised | LearnerPhase::Serving)
    }

    /// Whether the follower's acknowledgements count towards a quorum.
    pub(super) fn counts(&self) -> bool {
        matches!(self.phase, LearnerPhase::Synchronised | LearnerPhase::Serving)
    }
}

/// The state of a member that leads.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leading {
    pub(super) phase: LeaderPhase,
    /// The leader's epoch; until it is chosen, the highest accepted epoch reported so far.
    pub(super) epoch: u32,
    /// The members that have reported their epoch, including the leader (`connectingFollowers`).
    connecting: Members,
    /// The members that have accepted the new epoch (`electingFollowers`).
    electing: Members,
    /// The connected followers.
    pub(super) learners: LiteMap<MachineId, Learner>,
    /// Whether the next half tick completes a tick.
    pub(super) second_half: bool,
    /// Pending `sync` operations, each with the zxid it waits for and the requesting follower (`None` if local).
    pub(super) syncs: VecDeque<(Zxid, Option<MachineId>, u64)>,
}

impl Leading {
    pub(super) fn start<A: Service>(core: &mut Core<A>, out: &mut Outbox<A>) -> Self {
        let is_delayed = out.start_delay(core.config.work.listen_us, core.config.work.listen_us / 2);
        let mut leading = Self {
            phase: if is_delayed { LeaderPhase::Preparing } else { LeaderPhase::Gathering },
            epoch: core.storage.ahead().accepted_epoch,
            connecting: Members::of([core.me]),
            electing: Members::default(),
            learners: LiteMap::new(),
            second_half: false,
            syncs: VecDeque::new(),
        };
        out.set_timer(Timer::Stage, core.config.init_us());
        if !is_delayed {
            leading.propose_epoch(core, out);
        }
        leading
    }

    /// Creates a leader that is established at the start of the run, with all followers synchronised.
    pub(super) fn established<A: Service>(core: &mut Core<A>, epoch: u32, out: &mut Outbox<A>) -> Self {
        let upto = core.storage.history().last();
        let learner = Learner {
            phase: LearnerPhase::Serving,
            acked: upto,
            silent_half_ticks: 0,
            awaited_ack: upto,
            awaited_half_ticks: 0,
        };
        let members = core.voters().now.members;
        let leading = Self {
            phase: LeaderPhase::Broadcasting,
            epoch,
            connecting: members,
            electing: members,
            learners: members.iter().filter(|id| *id != core.me).map(|other| (other, learner)).collect(),
            second_half: false,
            syncs: VecDeque::new(),
        };
        out.set_timer(Timer::HalfTick, core.config.tick_us / 2);
        out.note(Note::Established { epoch, leading: true, upto });
        core.deliver(upto, out);
        out.push(Effect::ServiceStarted { epoch, leading: true });
        leading
    }

    pub(super) fn serves(&self) -> bool {
        self.phase == LeaderPhase::Broadcasting
    }

    pub(super) fn has_epoch(&self) -> bool {
        !matches!(self.phase, LeaderPhase::Preparing | LeaderPhase::Gathering)
    }

    pub(super) fn on_message<A: Service>(
        &mut self,
        core: &mut Core<A>,
        from: MachineId,
        body: Message<A>,
        out: &mut Outbox<A>,
    ) -> Transition {
        if let Message::FollowerInfo { accepted_epoch } = body {
            self.on_follower_info(core, from, accepted_epoch, out);
            return Transition::Stay;
        }
        let Some(learner) = self.learners.get_mut(&from) else { return Transition::Stay };
        learner.silent_half_ticks = 0;
        match body {
            Message::AckEpoch { current_epoch, last } => self.on_ack_epoch(core, from, current_epoch, last, out),
            Message::Ack(zxid) if zxid == Zxid::new(self.epoch, 0) => return self.on_ack_history(core, from, out),
            Message::Ack(zxid) => return self.on_ack(core, from, zxid, out),
            Message::Pong(touched) => out.push(Effect::Touched { from, touched }),
            Message::Request(txn) => return self.on_request(core, from, txn, out),
            Message::SyncRequest(ctx) => self.sync(core, Some(from), ctx, out),
            _ => {}
        }
        Transition::Stay
    }

    fn on_follower_info<A: Service>(
        &mut self,
        core: &mut Core<A>,
        from: MachineId,
        accepted_epoch: u32,
        out: &mut Outbox<A>,
    ) {
        if self.phase == LeaderPhase::Preparing {
            return out.send(from, Message::Refused);
        }
        let learner = Learner {
            phase: LearnerPhase::Registered,
            acked: Zxid::ZERO,
            silent_half_ticks: 0,
            awaited_ack: Zxid::ZERO,
            awaited_half_ticks: 0,
        };
        self.learners.insert(from, learner);
        match self.phase {
            LeaderPhase::Gathering => {
                self.connecting.insert(from);
                self.epoch = self.epoch.max(accepted_epoch);
                self.propose_epoch(core, out);
            }
            LeaderPhase::AcceptingEpoch(_) => {}
            _ => self.send_epoch(from, out),
        }
    }

    /// Chooses the new epoch once a quorum has reported, and persists it before announcing it.
    fn propose_epoch<A: Service>(&mut self, core: &mut Core<A>, out: &mut Outbox<A>) {
        if core.voters().have_quorum(self.connecting) {
            self.epoch = self.epoch.checked_add(1).expect("the epoch fits in a u32");
            out.note(Note::EpochProposed { epoch: self.epoch });
            let ticket = core.storage.write(Write::AcceptedEpoch(self.epoch), out);
            self.phase = LeaderPhase::AcceptingEpoch(ticket);
            out.set_timer(Timer::Stage, core.config.init_us());
        }
    }

    fn send_epoch<A: Service>(&mut self, to: MachineId, out: &mut Outbox<A>) {
        if let Some(learner) = self.learners.get_mut(&to) {
            learner.phase = LearnerPhase::EpochSent;
            out.send(to, Message::LeaderInfo { epoch: self.epoch });
        }
    }

    fn on_ack_epoch<A: Service>(
        &mut self,
        core: &mut Core<A>,
        from: MachineId,
        current_epoch: Option<u32>,
        last: Zxid,
        out: &mut Outbox<A>,
    ) {
        let Some(learner) = self.learners.get_mut(&from) else { return };
        if learner.phase != LearnerPhase::EpochSent {
            return;
        }
        learner.phase = LearnerPhase::EpochAcked(last);
        match self.phase {
            LeaderPhase::AwaitingEpochs => {
                let Some(current_epoch) = current_epoch else { return };
                let latest = core.storage.ahead();
                if (current_epoch, last) > (latest.current_epoch, latest.log.last()) {
                    return self.drop_follower(from, DropReason::Ahead, out);
                }
                self.electing.insert(from);
                self.begin_synchronisation(core, out);
            }
            LeaderPhase::Synchronising(_) | LeaderPhase::Starting | LeaderPhase::Broadcasting => {
                self.synchronise(core, from, last, out);
            }
            LeaderPhase::Preparing | LeaderPhase::Gathering | LeaderPhase::AcceptingEpoch(_) => {}
        }
    }

    /// Starts synchronisation once a quorum has accepted the epoch. No older leader can commit after that.
    fn begin_synchronisation<A: Service>(&mut self, core: &mut Core<A>, out: &mut Outbox<A>) {
        if !core.voters().have_quorum(self.electing) {
            return;
        }
        let write = Write::CurrentEpoch { epoch: self.epoch, last: core.storage.history().last() };
        self.phase = LeaderPhase::Synchronising(core.storage.write(write, out));
        out.set_timer(Timer::Stage, core.config.init_us());
        let ready: Vec<_> = self.learners.iter().map(|(id, learner)| (*id, learner.phase)).collect();
        for (id, phase) in ready {
            if let LearnerPhase::EpochAcked(last) = phase {
                self.synchronise(core, id, last, out);
            }
        }
    }

    fn on_ack_history<A: Service>(&mut self, core: &mut Core<A>, from: MachineId, out: &mut Outbox<A>) -> Transition {
        let Some(learner) = self.learners.get_mut(&from) else { return Transition::Stay };
        if learner.phase != LearnerPhase::Synchronising {
            return Transition::Stay;
        }
        learner.phase = LearnerPhase::Synchronised;
        if self.serves() {
            self.send_up_to_date(from, out);
            Transition::Stay
        } else {
            self.establish(core, out)
        }
    }

    fn send_up_to_date<A: Service>(&mut self, id: MachineId, out: &mut Outbox<A>) {
        if let Some(learner) = self.learners.get_mut(&id) {
            learner.phase = LearnerPhase::Serving;
            out.send(id, Message::UpToDate);
        }
    }

    /// Starts the server once a quorum has the history on disk.
    fn establish<A: Service>(&mut self, core: &mut Core<A>, out: &mut Outbox<A>) -> Transition {
        let LeaderPhase::Synchronising(own) = self.phase else { return Transition::Stay };
        if !core.storage.is_synced(own) || !core.voters().have_quorum(self.synced_members(core)) {
            return Transition::Stay;
        }
        out.cancel_timer(Timer::Stage);
        if out.start_delay(core.config.work.serve_us, core.config.work.serve_us / 2) {
            self.phase = LeaderPhase::Starting;
            return Transition::Stay;
        }
        self.serve(core, out)
    }

    /// Commits the whole history and starts serving as the established leader.
    fn serve<A: Service>(&mut self, core: &mut Core<A>, out: &mut Outbox<A>) -> Transition {
        let ready = self.synced_members(core);
        self.phase = LeaderPhase::Broadcasting;
        core.vote.peer_epoch = self.epoch;
        out.set_timer(Timer::HalfTick, core.config.tick_us / 2);
        let upto = core.storage.history().last();
        out.note(Note::Established { epoch: self.epoch, leading: true, upto });
        core.deliver(upto, out);
        for id in ready.iter() {
            self.send_up_to_date(id, out);
        }
        for (_, learner) in &mut self.learners {
            learner.silent_half_ticks = 0;
        }
        out.push(Effect::ServiceStarted { epoch: self.epoch, leading: true });
        self.hand_over(core, out)
    }

    /// Returns the leader and its synchronised followers.
    pub(super) fn synced_members<A: Service>(&self, core: &Core<A>) -> Members {
        let followers = self.learners.iter().filter(|(_, learner)| learner.counts()).map(|(id, _)| *id);
        Members::of(followers.chain([core.me]))
    }

    pub(super) fn on_synced<A: Service>(
        &mut self,
        core: &mut Core<A>,
        synced: Ticket,
        out: &mut Outbox<A>,
    ) -> Transition {
        match self.phase {
            LeaderPhase::AcceptingEpoch(ticket) if synced >= ticket => {
                out.note(Note::EpochAccepted { epoch: self.epoch });
                self.phase = LeaderPhase::AwaitingEpochs;
                if core.may_ack_epoch() {
                    self.electing.insert(core.me);
                }
                out.set_timer(Timer::Stage, core.config.init_us());
                let waiting: Vec<_> = self.learners.keys().copied().collect();
                for id in waiting {
                    self.send_epoch(id, out);
                }
                self.begin_synchronisation(core, out);
                Transition::Stay
            }
            LeaderPhase::Synchronising(_) => self.establish(core, out),
            LeaderPhase::Broadcasting => self.advance_commit(core, out),
            _ => Transition::Stay,
        }
    }

    pub(super) fn on_closed<A: Service>(&mut self, peer: MachineId, out: &mut Outbox<A>) {
        if self.learners.remove(&peer).is_some() {
            out.note(Note::FollowerDropped { follower: peer, why: DropReason::Closed });
        }
    }

    pub(super) fn drop_follower<A: Service>(&mut self, id: MachineId, why: DropReason, out: &mut Outbox<A>) {
        if self.learners.remove(&id).is_some() {
            out.note(Note::FollowerDropped { follower: id, why });
            out.close(id);
        }
    }

    pub(super) fn on_timer<A: Service>(&mut self, core: &mut Core<A>, timer: Timer, out: &mut Outbox<A>) -> Transition {
        match timer {
            Timer::Restart if self.phase == LeaderPhase::Preparing => {
                self.phase = LeaderPhase::Gathering;
                self.propose_epoch(core, out);
                Transition::Stay
            }
            Timer::Restart if self.phase == LeaderPhase::Starting => self.serve(core, out),
            Timer::Stage if !self.serves() => Transition::Look(LookingReason::NoQuorum),
            Timer::HalfTick if self.serves() => self.half_tick(core, out),
            _ => Transition::Stay,
        }
    }

    /// Leaves the leader role.
    pub(super) fn leave<A: Service>(&mut self, why: LookingReason, out: &mut Outbox<A>) {
        out.note(Note::SteppedDown { epoch: if self.has_epoch() { self.epoch } else { 0 }, why });
        out.cancel_timer(Timer::Stage);
        out.cancel_timer(Timer::HalfTick);
        // Followers that were sent the successor's name switch on their own. Closing their connections could lose that message.
        for (id, learner) in &self.learners {
            if why != LookingReason::Removed || !learner.is_forwarded_to() {
                out.close(*id);
            }
        }
        for (_, requester, ctx) in self.syncs.drain(..) {
            if requester.is_none() {
                out.push(Effect::SyncDropped(ctx));
            }
        }
        if self.serves() {
            out.push(Effect::ServiceStopped);
        }
    }
}
