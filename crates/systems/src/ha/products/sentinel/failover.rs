//! A Sentinel's failover logic: agreeing that the master is down, electing a leader, and running the failover.

use std::cmp::Reverse;

use ha_lab_sim::{Domain, LocalTime, MachineId, Micros, Outbox, Rng};

use super::instance::{INFO_US, Instance, PING_US, ReconfigState};
use super::message::{Abort, Message, Note, Report};
use super::{HELLO_US, HaNote, Sentinel};
use crate::ha::decision::{Decision, Explain as _, Reason, Role};
use crate::ha::product::ProductKind;
use crate::ha::system::Ha;

/// `sentinel_ask_period`.
const ASK_PERIOD_US: Micros = 1_000_000;
/// `SENTINEL_MAX_DESYNC`, in milliseconds.
const DESYNC_MS: u64 = 1_000;
/// `sentinel_election_timeout`.
pub(super) const ELECTION_TIMEOUT_US: Micros = 10_000_000;
/// `sentinel_slave_reconf_timeout`.
const RECONF_TIMEOUT_US: Micros = 10_000_000;

/// A failover in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Failover {
    /// The failover's epoch.
    pub epoch: u32,
    /// The current phase.
    pub phase: FailoverPhase,
    /// When the current phase began.
    pub since: LocalTime,
    /// Whether the operator forced the failover, so that it needs no agreement.
    pub forced: bool,
}

/// The phase of a failover. Each timer tick advances it by one step at most. Nodes are given by index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum FailoverPhase {
    /// Waiting to be elected leader.
    WaitStart,
    /// Choosing the replica to promote.
    Select,
    /// Sending the promotion command to the replica.
    Promote(usize),
    /// Waiting for the replica to report that it is master.
    WaitPromotion(usize),
    /// Reconfiguring the other replicas to follow the new master.
    Move(usize),
    /// Only this Sentinel's own configuration is left to update.
    Update(usize),
}

impl Sentinel {
    /// Runs the failover logic after each check of the master.
    pub(super) fn handle_failover(&mut self, now: LocalTime, rng: &mut Rng, out: &mut Outbox<Ha>) {
        self.check_objectively_down(now, out);
        if self.may_start_failover(now, out) {
            self.start_failover(now, rng, false, out);
            self.ask_others(now, true, out);
        }
        self.advance(now, out);
        self.ask_others(now, false, out);
    }

    /// `sentinelCheckObjectivelyDown`.
    fn check_objectively_down(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let master = self.saved.master;
        let quorum = self.options().quorum;
        let agree = 1 + self.others.iter().filter(|other| other.agrees).count() as u8;
        let is_down = self.node(master).is_down && agree >= quorum;
        if is_down && !self.objectively_down {
            out.note(HaNote::Sentinel(Note::ObjectivelyDown { master, agree, quorum }));
            self.explain_agreement(agree, quorum, out);
        } else if !is_down && self.node(master).is_down {
            self.explain_disagreement(now, agree, quorum, out);
        }
        self.objectively_down = is_down;
    }

    /// `sentinelStartFailoverIfNeeded`: no failover starts while one is in progress, or soon after an attempt.
    fn may_start_failover(&mut self, now: LocalTime, out: &mut Outbox<Ha>) -> bool {
        if !self.objectively_down || self.failover.is_some() {
            return false;
        }
        let Some(for_us) = self.pause_left_us(now) else { return true };
        if !std::mem::replace(&mut self.delay_logged, true) {
            out.note(HaNote::Sentinel(Note::Waits { for_us }));
            out.means(|| (Decision::Pauses { for_us }, vec![Reason::Own(Role::Agrees)]));
        }
        false
    }

    /// Returns the rest of the pause after an attempt, which lasts for twice `failover-timeout`.
    pub(super) fn pause_left_us(&self, now: LocalTime) -> Option<Micros> {
        let until = self.failover_started_at?.after(2 * self.options().failover_timeout_us);
        (now < until).then(|| until.since(now))
    }

    pub(super) fn votes_needed(&self) -> usize {
        (self.others.len().div_ceil(2) + 1).max(self.options().quorum.into())
    }

    /// Whether a node may be promoted, and lost its link no earlier than ten times `down-after-milliseconds` before the master failed.
    pub(super) fn is_fit(&self, now: LocalTime, node: &Instance) -> bool {
        let master = self.node(self.saved.master);
        let down_us = master.down_at.filter(|_| master.is_down).map_or(0, |at| now.since(at));
        let disconnected_us = u64::from(node.report.down_s.max(0).unsigned_abs()) * 1_000_000;
        self.config.is_candidate(self.index(node.machine))
            && disconnected_us <= down_us + 10 * self.options().down_after_us
    }

    /// `sentinelStartFailover`. The Sentinel votes for itself, since no other can have requested a vote in a new epoch.
    fn start_failover(&mut self, now: LocalTime, rng: &mut Rng, forced: bool, out: &mut Outbox<Ha>) {
        self.saved.epoch += 1;
        let epoch = self.saved.epoch;
        out.note(HaNote::Sentinel(Note::TriesFailover { epoch }));
        self.failover = Some(Failover { epoch, phase: FailoverPhase::WaitStart, since: now, forced });
        self.record_attempt(now, rng);
        if !forced {
            self.vote(now, self.me, epoch, rng, out);
        }
    }

    /// Records an attempt with a random delay, so that two Sentinels that failed together don't retry together.
    fn record_attempt(&mut self, now: LocalTime, rng: &mut Rng) {
        self.failover_started_at = Some(now.after(rng.below(DESYNC_MS) * 1_000));
        self.delay_logged = false;
    }

    /// `SENTINEL FAILOVER`: forces a failover, even if the master is healthy.
    pub(super) fn force(&mut self, now: LocalTime, rng: &mut Rng, out: &mut Outbox<Ha>) {
        if self.failover.is_none() && self.select_replica(now).is_some() {
            self.start_failover(now, rng, true, out);
        }
    }

    /// `sentinelAskMasterStateToOtherSentinels`: asks the others whether the master is down, and for their votes.
    fn ask_others(&mut self, now: LocalTime, at_once: bool, out: &mut Outbox<Ha>) {
        let is_down = self.node(self.saved.master).is_down;
        let query =
            Message::IsMasterDown { master: self.saved.master, epoch: self.saved.epoch, vote: self.failover.is_some() };
        let mut recipients = Vec::new();
        for other in &mut self.others {
            let elapsed = now.since(other.replied_at);
            if elapsed > 5 * ASK_PERIOD_US {
                (other.agrees, other.vote) = (false, None);
            }
            if is_down && other.connected && (at_once || elapsed >= ASK_PERIOD_US) {
                recipients.push(other.machine);
            }
        }
        for other in recipients {
            self.send_after_save(other, query, out);
        }
    }

    /// `sentinelVoteLeader`: casts at most one vote per epoch. Returns the latest vote, whichever candidate got it.
    pub(super) fn vote(
        &mut self,
        now: LocalTime,
        candidate: MachineId,
        epoch: u32,
        rng: &mut Rng,
        out: &mut Outbox<Ha>,
    ) -> Option<(MachineId, u32)> {
        let before = self.saved;
        self.saved.epoch = epoch.max(before.epoch);
        if before.vote.is_none_or(|(_, voted)| voted < epoch) && self.saved.epoch == epoch {
            self.saved.vote = Some((candidate, epoch));
            out.note(HaNote::Voted { candidate, epoch, why: crate::ha::message::Refusal::None });
            if candidate != self.me {
                self.record_attempt(now, rng);
            }
        }
        if self.saved != before || candidate == self.me {
            self.save(out);
        }
        self.saved.vote
    }

    /// Counts this Sentinel's votes in `epoch` (`sentinelGetLeader`).
    pub(super) fn votes(&self, epoch: u32) -> usize {
        let others = self.others.iter().filter(|other| other.vote == Some((self.me, self.saved.epoch))).count();
        others + usize::from(self.saved.vote == Some((self.me, epoch)))
    }

    /// `sentinelFailoverStateMachine`.
    fn advance(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let Some(failover) = self.failover else { return };
        let timeout_us = self.options().failover_timeout_us;
        let timed_out = now.since(failover.since) > timeout_us;
        match failover.phase {
            FailoverPhase::WaitStart => {
                let needed = self.votes_needed();
                let votes = self.votes(failover.epoch);
                if votes >= needed || failover.forced {
                    let (votes, needed) = if failover.forced { (0, 0) } else { (votes as u8, needed as u8) };
                    out.note(HaNote::Sentinel(Note::Elected { epoch: failover.epoch, votes, needed }));
                    self.explain_election(failover, votes, out);
                    self.enter(now, FailoverPhase::Select);
                } else if self.failover_started_at.is_some_and(|at| now.since(at) > ELECTION_TIMEOUT_US.min(timeout_us))
                {
                    self.abort(now, Abort::NotElected, out);
                }
            }
            FailoverPhase::Select => match self.select_replica(now) {
                Some(node) => {
                    out.note(HaNote::Sentinel(Note::Selected { node: self.nodes[node].machine }));
                    self.enter(now, FailoverPhase::Promote(node));
                }
                None => self.abort(now, Abort::NoGoodReplica, out),
            },
            FailoverPhase::Promote(node) if self.nodes[node].connected => {
                // The old master may restart as master in an epoch of its own, which must be older than this one.
                let newest = self.nodes.iter().map(|node| node.report.newest).max().unwrap_or(0);
                let epoch = newest + self.nodes.len() as u32;
                out.decides(|| (Decision::Implied(Role::Asks), vec![Reason::Own(Role::Wins)]));
                self.nodes[node].send(Message::ReplicaOf { master: None, epoch }, out);
                self.enter(now, FailoverPhase::WaitPromotion(node));
            }
            FailoverPhase::Promote(_) | FailoverPhase::WaitPromotion(_) if timed_out => {
                self.abort(now, Abort::ReplicaTimeout, out);
            }
            FailoverPhase::Move(node) => self.reconfigure_replicas(now, node, timed_out, out),
            FailoverPhase::Promote(_) | FailoverPhase::WaitPromotion(_) | FailoverPhase::Update(_) => {}
        }
    }

    fn enter(&mut self, now: LocalTime, phase: FailoverPhase) {
        if let Some(failover) = &mut self.failover {
            (failover.phase, failover.since) = (phase, now);
        }
    }

    fn abort(&mut self, now: LocalTime, why: Abort, out: &mut Outbox<Ha>) {
        let epoch = self.failover.take().map_or(0, |failover| failover.epoch);
        out.note(HaNote::Sentinel(Note::Aborted { why }));
        self.explain_abort(now, why, epoch, out);
    }

    /// `sentinelSelectSlave`: picks the replica with the highest offset among those that respond and haven't been
    /// disconnected from their master for long.
    fn select_replica(&self, now: LocalTime) -> Option<usize> {
        let master = self.node(self.saved.master);
        let max_info_age_us = if master.is_down { 5 * PING_US } else { 3 * INFO_US };
        let is_eligible = |node: &Instance| {
            self.is_fit(now, node)
                && node.machine != master.machine
                && !node.is_down
                && node.connected
                && now.since(node.answered_at) <= 5 * PING_US
                && node.info_at.is_some_and(|at| now.since(at) <= max_info_age_us)
        };
        let eligible = self.nodes.iter().enumerate().filter(|(_, node)| is_eligible(node));
        // Redis breaks a tie by the random run ID.
        let tie = |index: usize| {
            if self.config.runs(ProductKind::Redis) {
                Rng::keyed(self.config.seed, Domain::Attempt, u64::MAX, index as u64).word()
            } else {
                index as u64
            }
        };
        eligible
            .min_by_key(|(index, node)| {
                (self.config.nodes.replica_priority(*index), Reverse(node.report.offset), tie(*index))
            })
            .map(|(index, _)| index)
    }

    /// Handles a node's `INFO` reply (`sentinelRefreshInstanceInfo`).
    pub(super) fn on_info(&mut self, now: LocalTime, index: usize, report: Report, out: &mut Outbox<Ha>) {
        self.nodes[index].on_info(now, report);
        if self.tilted_at.is_some() || self.nodes[index].machine == self.saved.master {
            return;
        }
        let promoted = match self.failover.map(|failover| failover.phase) {
            Some(
                FailoverPhase::Promote(node)
                | FailoverPhase::WaitPromotion(node)
                | FailoverPhase::Move(node)
                | FailoverPhase::Update(node),
            ) => Some(node),
            _ => None,
        };
        let grace_us = if report.is_master { 4 * HELLO_US } else { self.options().failover_timeout_us };
        let node = &self.nodes[index];
        let misconfigured_since = if report.is_master { node.role_at } else { node.master_at };
        let is_misconfigured = report.is_master || report.follows != Some(self.saved.master);
        if report.is_master && promoted == Some(index) {
            if let Some(Failover { phase: FailoverPhase::WaitPromotion(_), epoch, .. }) = self.failover {
                self.promoted(now, index, epoch, out);
            }
        } else if is_misconfigured
            && self.master_looks_sane(now)
            && node.not_down_for(now, grace_us)
            && now.since(misconfigured_since) > grace_us
        {
            self.make_replica(index, self.saved.master, out);
        }
        let follows = promoted.map(|node| self.nodes[node].machine);
        let node = &mut self.nodes[index];
        if matches!(node.reconfig, ReconfigState::Told(_)) && !report.is_master && report.follows == follows {
            node.reconfig = ReconfigState::Begun;
        }
        if node.reconfig == ReconfigState::Begun && report.linked {
            node.reconfig = ReconfigState::Done;
        }
    }

    /// Records that the replica has become master, which is reported to clients and other Sentinels from now on.
    fn promoted(&mut self, now: LocalTime, node: usize, epoch: u32, out: &mut Outbox<Ha>) {
        out.note(HaNote::Sentinel(Note::Promoted { node: self.nodes[node].machine }));
        self.saved.since = epoch;
        self.save(out);
        self.enter(now, FailoverPhase::Move(node));
        for node in &mut self.nodes {
            node.reconfig = ReconfigState::None;
        }
        for other in &mut self.others {
            other.force_hello();
        }
    }

    /// Whether the master responds and reports itself as master (`sentinelMasterLooksSane`).
    fn master_looks_sane(&self, now: LocalTime) -> bool {
        let master = self.node(self.saved.master);
        let has_recent_info = master.info_at.is_some_and(|at| now.since(at) < 2 * INFO_US);
        master.report.is_master && !master.is_down && !self.objectively_down && has_recent_info
    }

    fn make_replica(&mut self, index: usize, master: MachineId, out: &mut Outbox<Ha>) {
        let node = &self.nodes[index];
        out.note(HaNote::Sentinel(Note::MadeReplica { node: node.machine, of: master }));
        node.send(Message::ReplicaOf { master: Some(master), epoch: self.node(master).report.epoch }, out);
    }

    /// `sentinelFailoverReconfNextSlave` and `sentinelFailoverDetectEnd`: `parallel-syncs` at a time.
    fn reconfigure_replicas(&mut self, now: LocalTime, promoted: usize, timed_out: bool, out: &mut Outbox<Ha>) {
        let old = self.index(self.saved.master);
        let parallel = usize::from(self.options().parallel_syncs);
        let is_moving = |node: &Instance| matches!(node.reconfig, ReconfigState::Told(_) | ReconfigState::Begun);
        let mut moving = self.nodes.iter().filter(|node| is_moving(node)).count();
        let replicas = |index: &usize| *index != promoted && *index != old;
        for index in (0..self.nodes.len()).filter(replicas) {
            let node = &mut self.nodes[index];
            if matches!(node.reconfig, ReconfigState::Told(at) if now.since(at) > RECONF_TIMEOUT_US) {
                node.reconfig = ReconfigState::Done; // a replica with the wrong master is corrected later
            }
            if node.reconfig == ReconfigState::None && node.connected && (moving < parallel || timed_out) {
                node.reconfig = ReconfigState::Told(now);
                moving += 1;
                self.make_replica(index, self.nodes[promoted].machine, out);
            }
        }
        let is_done = |index: usize| self.nodes[index].reconfig == ReconfigState::Done || self.nodes[index].is_down;
        if !self.nodes[promoted].is_down && (timed_out || (0..self.nodes.len()).filter(replicas).all(is_done)) {
            self.enter(now, FailoverPhase::Update(promoted));
        }
    }

    /// `sentinelResetMasterAndChangeAddress`: switches to a new master, and resets the state of all nodes.
    pub(super) fn switch_master(&mut self, now: LocalTime, to: MachineId, out: &mut Outbox<Ha>) {
        out.note(HaNote::Sentinel(Note::Switched { to, epoch: self.saved.since }));
        self.saved.master = to;
        self.save(out);
        (self.failover, self.failover_started_at, self.objectively_down) = (None, None, false);
        for node in &mut self.nodes {
            let Report { epoch, newest, .. } = node.report;
            let report = Report { is_master: node.machine == to, epoch, newest, ..Report::default() };
            *node = Instance::new(node.machine, now, report);
        }
    }
}
