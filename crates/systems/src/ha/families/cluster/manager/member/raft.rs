//! Embeds Raft in a member: passes inputs to the core, carries out its effects, and translates its events to trace
//! notes.

use std::rc::Rc;

use ha_lab_sim::{self as sim, LocalTime, MachineId, Micros, Outbox};

use super::super::config::Wire;
use super::super::entries::to_pos;
use super::super::raft::{
    Busy, Change, Config, Durable, Effect, InFlight, Input, Members, Message as RaftMessage, Note as RaftNote,
    Outbox as Effects, Payload, Raft, Refusal as RaftRefusal, Role, RoleChangeReason, Timer as RaftTimer, Timing,
};
use super::super::service::{Cmd, State};
use super::checks::Checks;
use super::peers::Peers;
use super::stall::{self, Stall};
use super::ticks::Ticker;
use super::{ClientRequest, Core, Leadership, Member, PendingWrite};
use crate::ha::limits::{FOLD_EVERY, Limit};
use crate::ha::message::{Answer, Message, OpKind, Pos, Refusal, Timer};
use crate::ha::note::{Note, StepDown};
use crate::ha::parts::durable::Write;
use crate::ha::parts::tie::Tie;
use crate::ha::products::mongodb;
use crate::ha::system::Ha;

/// The Raft core and the state needed to embed it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct RaftCore {
    pub raft: Box<Raft<Cmd>>,
    in_flight: InFlight,
    /// Empty between steps, and kept to reuse its allocation.
    effects: Effects<Cmd>,
    /// The state at an earlier index. Compacting the log up to there still leaves a tail of entries.
    saved_state: Rc<State>,
    pub(super) ticker: Ticker,
    checks: Checks,
    stall: Stall,
    pub(super) peers: Peers,
}

/// The server's state before a step.
#[derive(Clone, Copy)]
pub(super) struct StateBeforeStep {
    /// The sender of the message that the step handles.
    pub(super) from: Option<MachineId>,
    pub(super) stage: Stage,
    pub(super) term: u32,
    leader: Option<MachineId>,
    /// The votes received: bit *i* is machine *i*.
    pub(super) votes: u32,
    /// Whether the leader has told its successor to campaign.
    handed_over: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

impl RaftCore {
    pub(super) fn core(config: Config, me: MachineId, disk: &Durable<Cmd>) -> (Core, Rc<State>) {
        let state: <Cmd as super::super::raft::Command>::State = Rc::clone(&disk.log.snapshot().state);
        let raft = Box::new(Raft::new(config, me, disk));
        let core = Self {
            raft,
            in_flight: InFlight::default(),
            effects: Effects::default(),
            saved_state: Rc::clone(&state),
            ticker: Ticker::default(),
            checks: Checks::default(),
            stall: Stall::default(),
            peers: Peers::default(),
        };
        (Core::Raft(core), state)
    }

    /// Creates a core that belongs to no ensemble.
    pub(super) fn outside(config: Config, me: MachineId) -> (Core, Rc<State>) {
        Self::core(config, me, &Durable::new(Members::default()))
    }

    /// Converts a simulator input for the core. Returns `None` if it doesn't concern the core.
    pub(super) fn input(&mut self, input: &sim::Input<Ha>) -> Option<Input<Cmd>> {
        match *input {
            sim::Input::Timer(Timer::Raft(timer)) => Some(Input::Timer(timer)),
            sim::Input::Synced(ticket) => self.in_flight.synced(ticket).map(Input::Synced),
            sim::Input::WriteFailed(ticket) => self.in_flight.failed(ticket).map(Input::WriteFailed),
            _ => None,
        }
    }

    /// Returns why this membership change must be rejected now, if it must.
    pub(super) fn change_refusal(&self, now: LocalTime, me: MachineId, change: Change) -> Option<Busy> {
        let config = self.raft.config();
        let members = self.raft.configuration().1;
        let is_strict = config.strict_reconfig_check && self.raft.is_leader();
        is_strict.then(|| self.peers.change_refusal(now, (me, members), change, config.timing.heartbeat_us())).flatten()
    }

    /// On a leader: returns the connected voter to transfer leadership to. etcd takes the one that has been connected longest
    /// (`longestConnected`), and the others the most up-to-date one.
    pub(super) fn connected_successor(&self, now: LocalTime, me: MachineId, seed: u64) -> Option<MachineId> {
        let progress = &self.raft.as_leader()?.progress;
        let heartbeat_us = self.raft.config().timing.heartbeat_us();
        let members = self.raft.configuration().1;
        let others = members.voters().filter(|voter| {
            *voter != me && !self.raft.config().is_arbiter(*voter) && self.peers.is_connected(now, *voter, heartbeat_us)
        });
        if matches!(self.raft.config().timing, Timing::Ticks { .. }) {
            let order = |voter: MachineId| Tie::Connection.rank(seed, me.number().into(), voter.number().into());
            return others.min_by_key(|voter| (self.peers.restored_at(*voter), order(*voter)));
        }
        others.max_by_key(|voter| (progress.get(*voter).map(|progress| progress.matched), std::cmp::Reverse(*voter)))
    }

    /// Whether a message comes from the former leader of what is now a single-member ensemble. It may still have been
    /// in flight, and is ignored, as etcd ignores removed members. A leader that has just removed itself is still
    /// accepted.
    fn is_from_old_leader(&self, from: MachineId, body: &RaftMessage<Cmd>) -> bool {
        matches!(body, RaftMessage::Append { .. } | RaftMessage::Heartbeat { .. } | RaftMessage::InstallSnapshot { .. })
            && self.raft.leader() != Some(from)
            && self.raft.configuration().1 == Members::of([self.raft.me()])
    }

    /// Sets a timer of the core, to the exact moment where the imitated system has one.
    fn set_timer(
        &mut self,
        now: LocalTime,
        seed: u64,
        timer: RaftTimer,
        (lo, hi): (Micros, Micros),
        out: &mut Outbox<Ha>,
    ) {
        let rng_key = (seed, self.raft.me());
        let (lo, hi) = match self.raft.config().timing {
            Timing::Hashicorp { heartbeat_timeout_us, .. }
                if timer == RaftTimer::Election && *self.raft.role() == Role::Follower =>
            {
                let us = self.checks.contact(now, heartbeat_timeout_us, rng_key);
                (us, us)
            }
            timing => self.ticker.range(now, timing, rng_key, (timer, lo, hi)),
        };
        out.set_timer(Timer::Raft(timer), lo, hi);
    }

    fn before(&self, from: Option<MachineId>) -> StateBeforeStep {
        let (stage, votes, handed_over) = match self.raft.role() {
            Role::Follower => (Stage::Follower, 0, false),
            Role::PreCandidate(ballots) => (Stage::PreCandidate, ballots.granted, false),
            Role::Candidate(ballots) => (Stage::Candidate, ballots.granted, false),
            Role::Leader(leader) => (Stage::Leader, 0, leader.transfer.is_some_and(|transfer| transfer.told)),
        };
        let (term, leader) = (self.raft.term(), self.raft.leader());
        StateBeforeStep { from, stage, term, leader, votes, handed_over }
    }
}

impl From<RaftRefusal> for Refusal {
    fn from(why: RaftRefusal) -> Self {
        match why {
            RaftRefusal::OlderTerm | RaftRefusal::AlreadyVoted => Self::AlreadyVoted,
            RaftRefusal::HasLeader | RaftRefusal::HearsLeader => Self::HearsMaster,
            RaftRefusal::BehindMe => Self::BehindMe,
        }
    }
}

impl Member {
    /// Runs one step of the core and carries out its effects. `request` is the write being proposed, if any.
    pub(in crate::ha) fn step_raft(
        &mut self,
        now: LocalTime,
        input: Input<Cmd>,
        request: Option<ClientRequest>,
        out: &mut Outbox<Ha>,
    ) {
        let Core::Raft(core) = &mut self.core else { return };
        let from = match &input {
            Input::Timer(timer) if core.stall.blocks(now, core.raft.config()) => {
                let range = stall::restart_us(*timer, core.raft.config().timing);
                return core.set_timer(now, self.config.seed, *timer, range, out);
            }
            Input::Message { from, body } if core.is_from_old_leader(*from, body) => return,
            Input::Message { from, .. } => Some(*from),
            _ => None,
        };
        let before = core.before(from);
        if matches!(input, Input::Start | Input::TakeOffice) {
            core.ticker.start(now);
        }
        if let Some(from) = from {
            core.peers.record_message(now, from, core.raft.config().timing.heartbeat_us());
        }
        if before.stage != Stage::Follower {
            core.checks = Checks::default();
        }
        let released = match input {
            Input::Synced(_) => core.stall.end(now, core.in_flight != InFlight::default()),
            // The core gives up all its writes, and starts again.
            Input::WriteFailed(_) => core.stall.end(now, false),
            _ => Vec::new(),
        };
        let mut effects = std::mem::take(&mut core.effects);
        core.raft.step(input, &mut effects);
        if from.is_some() && core.raft.leader() == from {
            self.heard_at = now;
        }
        for (to, message) in released {
            self.send_raft(now, to, message, out);
        }
        let mut locations = effects.take_places().into_iter();
        for effect in effects.drain() {
            if let Effect::Note(note) = &effect {
                out.speak_for(if note.is_key_event() { locations.next() } else { None });
            }
            self.raft_effect(now, effect, &before, request, out);
            out.speak_for(None);
        }
        let Core::Raft(core) = &mut self.core else { return };
        core.effects = effects;
        if self.state.applied >= core.saved_state.applied + FOLD_EVERY && !core.raft.is_stuck() {
            self.compact_log(now, out);
        }
        if let Some(Leadership { epoch, base, serves: false, .. }) = self.leadership
            && mongodb::acknowledges_early(self)
            && !mongodb::heartbeats::is_catching_up(self)
        {
            self.start_serving(now, epoch, base, out);
        }
        self.forward_queued(now, out);
        self.exit_when_replaced(out);
    }

    /// Sends a message of the core, or holds it back while the disk is stalled.
    pub(in crate::ha) fn send_raft(
        &mut self,
        now: LocalTime,
        to: MachineId,
        message: RaftMessage<Cmd>,
        out: &mut Outbox<Ha>,
    ) {
        if mongodb::delays(self, to, &message) {
            return;
        }
        if let Core::Raft(core) = &mut self.core
            && core.stall.blocks(now, core.raft.config())
        {
            return core.stall.hold(to, message, out);
        }
        match self.options().wire {
            Wire::Connection => out.stream(to, Message::Raft(message)),
            Wire::Datagram => out.datagram(to, Message::Raft(message)),
        }
    }

    fn raft_effect(
        &mut self,
        now: LocalTime,
        effect: Effect<Cmd>,
        before: &StateBeforeStep,
        request: Option<ClientRequest>,
        out: &mut Outbox<Ha>,
    ) {
        match effect {
            Effect::Send(to, message) => {
                if matches!(message, RaftMessage::TimeoutNow { .. }) {
                    self.explain_handover(out);
                }
                self.send_raft(now, to, message, out);
            }
            Effect::SetTimer(timer, lo, hi) => {
                let lease_us = mongodb::heartbeats::arbiter_lease_us(self).filter(|_| timer == RaftTimer::Lease);
                let (lo, hi) = lease_us.map_or((lo, hi), |us| (us, us));
                let Core::Raft(core) = &mut self.core else { return };
                core.set_timer(now, self.config.seed, timer, (lo, hi), out);
            }
            Effect::CancelTimer(timer) => out.cancel_timer(Timer::Raft(timer)),
            Effect::Persist(id, write) => {
                let ticket = out.persist(Write::Raft(write));
                if let Core::Raft(core) = &mut self.core {
                    core.in_flight.sent(ticket, id);
                    core.stall.wrote(now);
                }
            }
            Effect::Committed(pos, payload) => self.entry_committed(now, to_pos(pos), &payload, out),
            Effect::Restore(snapshot) => {
                self.state = Rc::clone(&snapshot.state);
                if let Core::Raft(core) = &mut self.core {
                    core.saved_state = Rc::clone(&snapshot.state);
                }
                self.registry_changed(out);
            }
            Effect::Proposed(pos)
                if mongodb::acknowledges_early(self) && request.is_some_and(|it| it.kind != OpKind::Read) =>
            {
                if let Some(request) = request {
                    self.acknowledge(request, to_pos(pos), to_pos(pos), out);
                }
            }
            Effect::Proposed(pos) => {
                if let Some(request) = request {
                    self.writes.push_back(PendingWrite { request, at: Some(to_pos(pos)) });
                }
            }
            Effect::Reaches(reached) => self.advance_election_ticks(now, reached, out),
            Effect::Forwarded => {
                if let Some(request) = request {
                    self.track_forwarded(now, request, true, out);
                }
            }
            Effect::NotLeader { hint } => {
                let Some(request) = request else { return };
                if self.raft_config().forwards {
                    self.track_forwarded(now, request, false, out);
                } else {
                    self.answer(request, Answer::NotMaster(hint), out);
                }
            }
            Effect::Dropped(busy) => {
                if busy == Busy::Full {
                    out.note(Note::LimitReached(Limit::UncommittedEntries));
                }
                if let Some(request) = request {
                    let should_redirect = busy == Busy::Transferring;
                    self.answer(request, if should_redirect { Answer::NotMaster(None) } else { Answer::Failed }, out);
                }
            }
            Effect::ReadReady { ctx, .. } => self.read_ready(ctx, true, out),
            Effect::ReadRefused { ctx, .. } => self.read_ready(ctx, false, out),
            Effect::Note(note) => {
                if let (Core::Raft(core), RaftNote::BecameFollower { .. } | RaftNote::BecameCandidate { .. }) =
                    (&mut self.core, note)
                {
                    core.ticker.on_role_change();
                }
                if out.wants_reports() {
                    self.explain_raft(note, before, out);
                }
                self.translate_raft_note(now, note, before, out);
            }
        }
    }

    /// Shortens the first election timeout if the member has just started and reaches enough peers.
    fn advance_election_ticks(&mut self, now: LocalTime, reached: u32, out: &mut Outbox<Ha>) {
        let Core::Raft(core) = &mut self.core else { return };
        if core.raft.is_leader() {
            return;
        }
        let others = core.raft.configuration().1.everyone().filter(|other| *other != self.me).count();
        if let Some(left_us) = core.ticker.advance(now, core.raft.config().timing, (reached, others as u32)) {
            out.set_timer(Timer::Raft(RaftTimer::Election), left_us, left_us);
        }
    }

    fn entry_committed(&mut self, now: LocalTime, pos: Pos, payload: &Payload<Cmd>, out: &mut Outbox<Ha>) {
        let version = match payload {
            Payload::Command(cmd) => {
                let version = self.apply(now, pos, cmd, out);
                self.acknowledge_forwarded(cmd, pos, version, out);
                version
            }
            Payload::Noop | Payload::Members(_) => {
                Rc::make_mut(&mut self.state).skip(pos);
                pos
            }
        };
        // Committing the first entry of its own term commits everything that the leader inherited (Ongaro §3.6.2).
        if let Some(Leadership { epoch, base, serves: false, .. }) = self.leadership
            && epoch == pos.epoch
            && !mongodb::heartbeats::is_catching_up(self)
        {
            self.start_serving(now, epoch, base, out);
        }
        while let Some(PendingWrite { request, at: Some(at) }) = self.writes.front().copied()
            && at.index <= pos.index
        {
            self.writes.pop_front();
            if at == pos {
                self.acknowledge(request, at, version, out);
            } else {
                // Another entry took this index, so the write will never commit.
                self.answer(request, Answer::Failed, out);
            }
        }
    }

    /// Compacts the log up to the previously saved state, and saves the current one.
    fn compact_log(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let Core::Raft(core) = &mut self.core else { return };
        let state = std::mem::replace(&mut core.saved_state, Rc::clone(&self.state));
        if state.applied > 0 {
            self.step_raft(now, Input::Compact { index: state.applied, state }, None, out);
        }
    }

    /// Translates an event of the core to the common trace notes where they exist.
    fn translate_raft_note(&mut self, now: LocalTime, note: RaftNote, before: &StateBeforeStep, out: &mut Outbox<Ha>) {
        match note {
            RaftNote::BecamePreCandidate { why, .. } => {
                self.note_campaign(now, why, before, out);
                out.note(Note::Raft(note));
            }
            RaftNote::BecameCandidate { term, why } => {
                if why != RoleChangeReason::PreVoteWon {
                    self.note_campaign(now, why, before, out);
                }
                let last = self.log().last();
                out.note(Note::Canvassing { epoch: term, last });
            }
            RaftNote::BecameFollower { term, leader: Some(leader), .. } => self.follow(now, leader, term, out),
            RaftNote::BecameFollower { why: RoleChangeReason::Refused, .. } if before.stage == Stage::Candidate => {
                self.note_election_failed(before, out);
            }
            RaftNote::BecameLeader { term, last } => {
                let base = to_pos(last);
                self.leadership = Some(Leadership { epoch: term, base, serves: false, handing_to: None });
                self.epoch = term;
                if let Core::Raft(core) = &mut self.core {
                    core.peers.track_voters(now, core.raft.configuration().1);
                }
                let needed = self.quorum();
                if before.stage != Stage::Follower {
                    out.note(Note::Decided { epoch: term, votes: needed, needed, logs_read: needed });
                    if mongodb::is_mongodb(self) {
                        mongodb::heartbeats::begin_catch_up(self, now);
                    }
                }
                out.note(Note::Raft(note));
            }
            RaftNote::SteppedDown { why, .. } => {
                self.heard_at = now;
                let reason = match why {
                    RoleChangeReason::NewerTerm if before.handed_over => StepDown::Handover,
                    RoleChangeReason::NoQuorum => StepDown::NoQuorum,
                    RoleChangeReason::DiskFailed => StepDown::DiskFailed,
                    RoleChangeReason::Removed => StepDown::Removed,
                    _ => StepDown::NewerEpoch,
                };
                if !self.stop_leading(reason, out) {
                    out.note(Note::Raft(note));
                }
                self.explain_step_down(reason, before.from.map(|from| (from, self.term())), out);
            }
            RaftNote::VoteGranted { candidate, term, pre: false } => {
                out.note(Note::Voted { candidate, epoch: term, why: Refusal::None });
            }
            RaftNote::VoteRefused { candidate, term, pre: false, why } => {
                out.note(Note::Voted { candidate, epoch: term, why: why.into() });
            }
            RaftNote::ConflictRepaired { after, dropped } => out.note(Note::Rewound { to: to_pos(after), dropped }),
            RaftNote::SnapshotInstalled { pos } => out.note(Note::Copied { pos: to_pos(pos) }),
            RaftNote::TransferBegan { to } => {
                if let Some(leadership) = &mut self.leadership {
                    leadership.handing_to = Some(to);
                }
                out.note(Note::SwitchoverBegan { to });
            }
            RaftNote::TransferFailed { to } => {
                if self.stopping && !mongodb::shutdown::is_quiescing(self) {
                    out.exit();
                }
                if let Some(leadership) = &mut self.leadership {
                    leadership.handing_to = None;
                }
                out.note(Note::SwitchoverFailed { to });
            }
            RaftNote::DiskFailed => out.note(Note::DiskFailed),
            // These are too frequent to log, and their effects are visible anyway.
            RaftNote::CommittedTo { .. }
            | RaftNote::SnapshotTaken { .. }
            | RaftNote::TransferDone { .. }
            | RaftNote::ReadRefused { .. } => {}
            RaftNote::BecameFollower { .. }
            | RaftNote::VoteGranted { .. }
            | RaftNote::VoteRefused { .. }
            | RaftNote::MembersAppended { .. }
            | RaftNote::MembersCommitted { .. }
            | RaftNote::MembersUndone { .. }
            | RaftNote::CatchingUp { .. }
            | RaftNote::CatchUpFailed { .. }
            | RaftNote::SnapshotSent { .. }
            | RaftNote::Refused { .. }
            | RaftNote::DiskRecovered => out.note(Note::Raft(note)),
        }
    }

    /// Logs why the member starts campaigning: the leader timed out, or the last election failed.
    fn note_campaign(&self, now: LocalTime, why: RoleChangeReason, before: &StateBeforeStep, out: &mut Outbox<Ha>) {
        if before.stage == Stage::Candidate {
            self.note_election_failed(before, out);
        } else if why == RoleChangeReason::Timeout && before.stage == Stage::Follower {
            self.note_leader_timeout(now, before.leader, out);
        }
    }

    fn note_election_failed(&self, before: &StateBeforeStep, out: &mut Outbox<Ha>) {
        let votes = before.votes.count_ones() as u8;
        out.note(Note::CanvassFailed { epoch: before.term, votes, needed: self.quorum() });
    }
}
