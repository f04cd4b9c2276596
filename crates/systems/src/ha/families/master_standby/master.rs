//! The master role: heartbeats, the lease, the agreed in-sync set, and switchover.

use std::collections::VecDeque;

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};

use super::replication::{Waiting, WaitingRead};
use super::shared_storage::Stored;
use super::{DataNode, State};
use crate::ha::config::{Decision, Fallback, ReplicationMode};
use crate::ha::decision::{self, Explain as _, Reason, Role};
use crate::ha::limits::forgets_lease_round;
use crate::ha::message::{Answer, Entry, InSync, Message, Op, OpKind, Timer};
use crate::ha::note::{Note, StepDown};
use crate::ha::parts::durable::Write;
use crate::ha::parts::voter::AfterSync;
use crate::ha::products::hooks;
use crate::ha::system::Ha;
use crate::ha::{Detector, ReplicationTimeout};

/// Heartbeats between two attempts to have an in-sync set recorded.
const PROPOSAL_RETRY_BEATS: u32 = 3;

/// The state that only a master keeps.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Master {
    /// The master's epoch.
    pub epoch: u32,
    /// Index of the last entry that it inherited.
    pub base: u32,
    /// Replication progress of each data node, by index. The master's own slot is unused.
    pub peers: Vec<Peer>,
    /// Replication progress of the shared storage, if there is one.
    pub stored: Stored,
    /// Requests that wait for their acknowledgement, oldest first.
    pub waiting: VecDeque<Waiting>,
    /// Reads of inherited writes that could still be lost. They wait until an entry of this epoch commits.
    pub reads: Vec<WaitingRead>,
    /// When the lease expires, by the master's clock. `None` until a heartbeat round has been granted.
    pub lease_until: Option<LocalTime>,
    /// Outstanding heartbeat rounds: number, send time, and who has answered (bit *i*: machine *i*).
    pub rounds: VecDeque<(u32, LocalTime, u32)>,
    /// The number of heartbeats sent.
    pub round: u32,
    /// Whether the master is running with fewer standbys than configured.
    pub degraded: bool,
    /// The in-sync set in effect.
    pub in_sync: InSync,
    /// The in-sync set being recorded, and who has recorded it (bit *i*: machine *i*).
    pub proposed: Option<(InSync, u32)>,
    /// Bit *i*: data node *i* has nearly caught up, and writes now wait for it. It therefore gets every acknowledged
    /// write and can be proposed for the in-sync set. Otherwise it would lag behind a busy master forever.
    pub joining: u8,
    /// The target of a switchover in progress. The master rejects writes meanwhile.
    pub switching_to: Option<MachineId>,
    /// Remaining announcements of the virtual IP.
    pub(crate) announcements: u8,
    /// Bit *i*: data node *i* was powered off on this master's request.
    pub shot: u32,
    /// Whether the preferred master has caught up and the failback timer is running.
    pub(crate) failback_armed: bool,
    /// Whether writes are rejected because too few standbys are connected.
    pub short_of_standbys: bool,
}

/// A standby's replication progress, as tracked by the master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Peer {
    /// Whether the standby is following over an open connection.
    pub linked: bool,
    /// Index of the next entry to send.
    pub next: u32,
    /// The last index that the standby has confirmed, at the configured durability.
    pub has: u32,
    /// The last index on the standby's disk.
    pub synced: u32,
    /// When the standby last replied.
    pub heard_at: LocalTime,
    /// A recent end of the master's log and its time, used to measure replication lag.
    pub mark: (u32, LocalTime),
    /// Replication lag: how long the standby took to reach the last mark. `None` if it is not known to be keeping up.
    pub(crate) behind_us: Option<Micros>,
    /// The heartbeat round and preceding index of a multi-batch send of which the standby has accepted nothing yet.
    pub probed: Option<(u32, u32)>,
}

impl Peer {
    /// Returns the progress of a standby that doesn't follow yet, on a master whose log ends at `last`.
    pub(super) fn unlinked(last: u32, now: LocalTime) -> Self {
        Self {
            linked: false,
            next: last + 1,
            has: 0,
            synced: 0,
            heard_at: now,
            mark: (last, now),
            behind_us: None,
            probed: None,
        }
    }

    /// Resets the progress of a standby that starts following a log that ends at `last`.
    pub(super) fn begin(&mut self, last: u32, now: LocalTime) {
        (self.linked, self.has, self.heard_at) = (true, 0, now);
        (self.mark, self.behind_us, self.probed) = ((last, now), None, None);
    }

    /// Records that the standby matches, up to `has`, a log that ends at `last`. A standby never quite catches up with
    /// a busy log, so lag is the time it took to reach an earlier end of the log (Raft adds servers in such rounds,
    /// Ongaro §4.2.1).
    pub(super) fn reached(&mut self, has: u32, last: u32, now: LocalTime) {
        self.has = self.has.max(has);
        self.probed = None;
        if self.has >= self.mark.0 {
            self.behind_us = Some(if self.has >= last { 0 } else { now.since(self.mark.1) });
            self.mark = (last, now);
        }
    }

    /// Whether to send the log after `index` in this round, when that takes several batches. If the first batch is
    /// rejected, all are, and resending all of them for each rejection would multiply the traffic. So only a rejection
    /// that points further back counts (etcd's `MaybeDecrTo`). The next heartbeat resets this, because the batches may
    /// have been silently ignored.
    pub(super) fn probes(&mut self, round: u32, index: u32) -> bool {
        let is_new =
            self.probed.is_none_or(|(probed_round, probed_index)| probed_round != round || index < probed_index);
        if is_new {
            self.probed = Some((round, index));
        }
        is_new
    }

    /// Whether the standby is connected and lags by at most `limit_us`.
    pub(in crate::ha) fn keeps_up(&self, limit_us: Micros) -> bool {
        self.linked && self.behind_us.is_some_and(|behind_us| behind_us <= limit_us)
    }
}

impl DataNode {
    /// Makes this node master of `epoch`.
    pub(in crate::ha) fn become_master(&mut self, now: LocalTime, epoch: u32, logs_read: u8, out: &mut Outbox<Ha>) {
        let base = self.log.last();
        let first_epoch = base.index == 0 && epoch == 1;
        let peer = Peer::unlinked(base.index, now);
        let fenced = if let State::Promoting(promotion) = &self.state { promotion.shot } else { 0 };
        let announcements = if first_epoch { 0 } else { self.announcements_due() };
        self.voter.epoch = epoch;
        self.voter.voted_for = Some(self.me);
        self.voter.master = Some(self.me);
        self.voter.master_epoch = epoch;
        self.voter.suspects = false;
        self.voter.chosen = None;
        self.voter.may_be_master = 1 << self.index;
        self.ownership.was_last_owner = true;
        if !self.voter.remembers {
            self.voter.remembers = true;
            self.disk.pending.persist(Write::Provisioned, AfterSync::Remembers, out);
        }
        self.end_resync(out);
        self.apply_all(out);
        self.standby.matched = base.index;
        self.election.waits_for_all = false;
        self.election.votes_are_late = false;
        self.election.hold = None;
        let lease = self.config.nodes.fencing.lease;
        self.state = State::Master(Box::new(Master {
            epoch,
            base: base.index,
            peers: vec![peer; self.config.layout.data.len()],
            stored: Stored { next: base.index + 1, has: base.index },
            waiting: VecDeque::new(),
            reads: Vec::new(),
            // A warm start begins with a lease that was just granted.
            lease_until: lease
                .filter(|_| first_epoch)
                .map(|lease| now.after(lease.length_us))
                .or(self.ownership.lease_until),
            rounds: VecDeque::new(),
            round: 0,
            degraded: false,
            in_sync: self.voter.in_sync,
            proposed: None,
            joining: 0,
            switching_to: None,
            announcements,
            shot: fenced,
            failback_armed: false,
            short_of_standbys: false,
        }));
        for timer in [Timer::Silence, Timer::Canvass, Timer::Fence, Timer::LeaseWait, Timer::Recovery] {
            out.cancel_timer(timer);
        }
        out.note(Note::BecameMaster { epoch, base, logs_read });
        out.means(|| (decision::Decision::TakesOver { epoch }, vec![Reason::Own(Role::Wins)]));
        hooks::became_master(self, out);
        if lease.is_some() && first_epoch {
            let length = lease.map_or(0, |lease| lease.length_us);
            out.set_timer(Timer::Lease, length, length);
        }
        if self.is_managed() {
            self.arm_lease_expiry(now, out);
        }
        if !first_epoch {
            // Append a no-op to open the epoch, so that logs of older epochs differ from here on.
            let no_op = Op { kind: OpKind::Read, key: 0 };
            self.write_log(base.index, [Entry::new(epoch, None, no_op).written_at(now)].into(), out);
            self.store(out);
            self.propose_initial_in_sync(now, out);
            self.exclude_absent(now, out);
        }
        self.announce(out);
        if first_epoch {
            // Warm start: offset the heartbeats from the whole seconds at which scenarios inject faults.
            let heartbeat_us = self.config.nodes.detection.heartbeat_us;
            out.set_timer(Timer::Heartbeat, 1, heartbeat_us / 8);
        } else {
            self.heartbeat_timer(now, out);
        }
        self.commit(now, out);
    }

    /// Sends a heartbeat and runs the master's periodic checks.
    pub(super) fn heartbeat_timer(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let fence_each_other = self.config.duels();
        let lease = self.config.nodes.fencing.lease;
        let round = match &mut self.state {
            State::Master(master) => &mut master.round,
            State::Restoring(_, round) => round,
            _ => return self.announce_promotion(out),
        };
        *round += 1;
        let round = *round - 1;
        let (epoch, last, committed) = (self.voter.epoch, self.log.last(), hooks::announced_commit(self));
        if !hooks::skips_heartbeat(self, now) {
            for voter in self.other_voters() {
                out.datagram(voter, Message::Heartbeat { epoch, round, last, committed, open: true });
            }
        }
        let heartbeat_us = self.config.nodes.detection.heartbeat_us;
        out.set_timer(Timer::Heartbeat, heartbeat_us, heartbeat_us);
        let State::Master(master) = &mut self.state else { return };
        if let Some(lease) = lease {
            master.rounds.push_back((round, now, 1 << self.me.index()));
            if forgets_lease_round(master.rounds.len(), now.since(master.rounds[0].1) >= lease.length_us) {
                master.rounds.pop_front();
            }
        }
        if round > 0 {
            self.announce(out);
        }
        if fence_each_other {
            self.schedule_standby_fencing(now, out);
        }
        self.count_standbys(now, out);
        hooks::check_members(self, now, out);
        self.poll_caught_up_standbys(out);
        self.resend_in_sync(out);
        self.retry_store(out);
        self.count_grant(now, self.me, round, out); // enough by itself if there is no other voter
    }

    // ---- lease ---------------------------------------------------------------------------------------

    pub(super) fn heartbeat_reply(
        &mut self,
        now: LocalTime,
        from: MachineId,
        epoch: u32,
        granted: Option<u32>,
        out: &mut Outbox<Ha>,
    ) {
        let index = self.config.layout.data_index(from);
        let State::Master(master) = &mut self.state else { return };
        if master.epoch != epoch {
            return;
        }
        if let Some(index) = index {
            master.peers[index].heard_at = now;
            master.shot &= !(1 << index);
        }
        if let Some(round) = granted.filter(|_| !self.config.layout.is_learner(from)) {
            self.count_grant(now, from, round, out);
        }
    }

    /// Counts a voter's lease grant in reply to a heartbeat.
    fn count_grant(&mut self, now: LocalTime, from: MachineId, round: u32, out: &mut Outbox<Ha>) {
        let needed = if self.is_managed() { self.holders.count_ones() } else { self.config.layout.majority() as u32 };
        let Some(lease) = self.config.nodes.fencing.lease else { return };
        let State::Master(master) = &mut self.state else { return };
        let Some((_, sent_at, granters)) = master.rounds.iter_mut().find(|(number, ..)| *number == round) else {
            return;
        };
        *granters |= 1 << from.index();
        if granters.count_ones() >= needed {
            // The lease runs from the send time of the heartbeat that a majority answered.
            let until = sent_at.after(lease.length_us);
            if master.lease_until.is_none_or(|old| until > old) {
                master.lease_until = Some(until);
                let left_us = until.since(now);
                out.set_timer(Timer::Lease, left_us, left_us);
            }
            master.rounds.retain(|(number, ..)| *number > round);
            self.commit(now, out);
        }
    }

    /// Whether this node is master and either needs no lease or holds one by its own clock.
    pub(super) fn holds_lease(&self, now: LocalTime) -> bool {
        match (&self.state, self.config.nodes.fencing.lease) {
            (State::Master(master), lease) if lease.is_some() || self.config.checks_claims() => {
                master.lease_until.is_some_and(|until| now < until)
            }
            (State::Master(_), _) => self.is_allowed_to_serve(),
            _ => false,
        }
    }

    pub(super) fn lease_timer(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let lost = matches!(&self.state, State::Master(master) if master.lease_until.is_some_and(|until| now >= until));
        if lost {
            self.step_down(now, StepDown::LeaseLost, out);
        }
    }

    /// Gives up the master role. Clients with pending writes are told that the outcome is unknown.
    pub(in crate::ha) fn step_down(&mut self, now: LocalTime, why: StepDown, out: &mut Outbox<Ha>) {
        let State::Master(master) = std::mem::replace(&mut self.state, State::Standby) else { return };
        out.note(Note::SteppedDown { epoch: master.epoch, why });
        self.explain_step_down(master.epoch, why, out);
        self.committed = self.committed.min(hooks::announced_commit(self));
        self.unmount();
        for Waiting { id, attempt, from, .. } in master.waiting {
            let epoch = master.epoch;
            out.stream(from, Message::Response { id, attempt, answer: Answer::Unknown, epoch });
        }
        for WaitingRead { id, attempt, from, .. } in master.reads {
            let epoch = master.epoch;
            out.stream(from, Message::Response { id, attempt, answer: Answer::NotMaster(None), epoch });
        }
        for timer in [Timer::Heartbeat, Timer::Lease, Timer::Degrade, Timer::Failback, Timer::Switchover, Timer::Fence]
        {
            out.cancel_timer(timer);
        }
        self.voter.master = None;
        self.voter.suspects = true;
        self.voter.detector = Detector::new(now);
        self.standby.linked = false;
        let limit = self.silence_limit_us();
        out.set_timer(Timer::Silence, limit, limit);
    }

    // ---- the in-sync set -----------------------------------------------------------------------------

    /// Proposes the in-sync set for a new master's epoch: the inherited members and this node.
    fn propose_initial_in_sync(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if !self.config.agrees_in_sync() || hooks::agent_sets_standbys(self) {
            return;
        }
        let State::Master(master) = &mut self.state else { return };
        let members = master.in_sync.members | 1 << self.index;
        let set = InSync { epoch: master.epoch, version: 0, members };
        master.in_sync = set;
        self.propose_in_sync(now, members, out);
    }

    /// Returns the machines that must record a new in-sync set: those that decide on promotions.
    pub(super) fn recorders(&self) -> Vec<MachineId> {
        match self.config.nodes.decision {
            Decision::Majority => self.other_voters(),
            Decision::Operator { .. } => self.config.layout.operator.into_iter().collect(),
            // A standby that decides alone consults nobody, so there is nowhere to record the set. Under a manager, the
            // worker records it in the registry.
            Decision::Alone { .. } | Decision::Manager(_) | Decision::Sentinels(_) | Decision::Script(_) => Vec::new(),
        }
    }

    /// Resends the proposal every few heartbeats to recorders that haven't answered, since the proposal or its reply
    /// may have been lost with a connection.
    fn resend_in_sync(&self, out: &mut Outbox<Ha>) {
        let State::Master(master) = &self.state else { return };
        let Some((set, recorded_by)) = master.proposed else { return };
        if master.round % PROPOSAL_RETRY_BEATS == 0 {
            for recorder in self.recorders().into_iter().filter(|recorder| recorded_by >> recorder.index() & 1 == 0) {
                out.stream(recorder, Message::SetInSync { epoch: set.epoch, set });
            }
        }
    }

    /// Proposes a new in-sync set to the machines that decide on promotions.
    pub(in crate::ha) fn propose_in_sync(&mut self, now: LocalTime, members: u8, out: &mut Outbox<Ha>) {
        let State::Master(master) = &mut self.state else { return };
        let version = master.proposed.map_or(master.in_sync.version, |(set, _)| set.version) + 1;
        let set = InSync { epoch: master.epoch, version, members };
        master.proposed = Some((set, 0));
        for recorder in self.recorders() {
            out.stream(recorder, Message::SetInSync { epoch: set.epoch, set });
        }
        self.voter.in_sync = self.voter.in_sync.max(set);
        self.disk.pending.persist(Write::InSync(set), AfterSync::OwnRecord(set), out);
        self.commit(now, out);
    }

    pub(super) fn in_sync_recorded(
        &mut self,
        now: LocalTime,
        from: MachineId,
        epoch: u32,
        set: InSync,
        out: &mut Outbox<Ha>,
    ) {
        let majority = self.config.layout.majority() as u32;
        let decision = &self.config.nodes.decision;
        let operator = self.config.layout.operator;
        let State::Master(master) = &mut self.state else { return };
        let Some((proposed, recorded_by)) = &mut master.proposed else { return };
        if master.epoch != epoch || *proposed != set || self.config.layout.is_learner(from) {
            return;
        }
        *recorded_by |= 1 << from.index();
        let recorded_by = *recorded_by;
        let enough = match decision {
            Decision::Majority => {
                hooks::is_recorded(&self.config, master, recorded_by).unwrap_or(recorded_by.count_ones() >= majority)
            }
            Decision::Operator { .. } => operator.is_some_and(|operator| recorded_by >> operator.index() & 1 == 1),
            Decision::Alone { .. } | Decision::Sentinels(_) | Decision::Script(_) => true,
            Decision::Manager(_) => false,
        };
        if enough {
            self.apply_in_sync(now, set, out);
        }
    }

    /// Puts the proposed in-sync set into effect, now that it is recorded.
    pub(super) fn apply_in_sync(&mut self, now: LocalTime, set: InSync, out: &mut Outbox<Ha>) {
        if let State::Master(master) = &mut self.state {
            let removed = std::mem::replace(&mut master.in_sync, set).members & !set.members;
            let is_proposed = master.proposed.take().is_some_and(|(proposed, _)| proposed.members == set.members);
            out.note(Note::InSyncSet { set });
            Self::explain_exclusion(&self.config, removed, is_proposed, out);
            let is_alone = set.members.is_power_of_two();
            let degrades = matches!(self.config.nodes.replication.fallback, Fallback::Degrade { .. });
            if is_alone && degrades && self.config.write_quorum().uses_in_sync_set() && !master.degraded {
                master.degraded = true;
                out.note(Note::Degraded { on: true, needed: 1 });
            } else if !is_alone && master.degraded {
                master.degraded = false;
                out.note(Note::Degraded { on: false, needed: 1 });
            }
            self.commit(now, out);
        }
    }

    /// Handles the replication timeout: writes have waited too long for a standby.
    pub(super) fn degrade(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if let Some(left_us) = hooks::extra_timeout_us(self, now) {
            return out.set_timer(Timer::Degrade, left_us, left_us);
        }
        let me = self.index;
        let State::Master(master) = &mut self.state else { return };
        let Some(oldest) = master.waiting.front().map(|waiting| waiting.index) else { return };
        match self.config.nodes.replication.mode {
            ReplicationMode::Async | ReplicationMode::SharedStorage => {}
            ReplicationMode::SemiSync { standbys: needed } => {
                for peer in master.peers.iter_mut().filter(|peer| peer.has < oldest) {
                    peer.behind_us = None;
                }
                if !master.degraded {
                    master.degraded = true;
                    out.note(Note::Degraded { on: true, needed });
                    self.commit(now, out);
                }
            }
            ReplicationMode::Sync => {
                master.joining = 0; // stop waiting for joining standbys that delay writes
                let is_caught_up = |index: usize| index == me || master.peers[index].has >= oldest;
                let members = master.in_sync.members;
                let kept = (0..master.peers.len()).filter(|i| members >> i & 1 == 1 && is_caught_up(*i));
                let kept = kept.fold(0_u8, |set, index| set | 1 << index);
                // In strict mode a master that is alone blocks writes anyway. Keep the others in the set: they have
                // every acknowledged write and should stay eligible.
                let enough = self.config.write_quorum().accepts_in_sync_set(kept);
                if kept != members && enough && master.proposed.is_none_or(|(set, _)| set.members != kept) {
                    self.propose_in_sync(now, kept, out);
                } else {
                    self.commit(now, out);
                }
            }
        }
        self.arm_degrade(true, out);
    }

    /// Sets the replication timeout, after which the master stops waiting for unresponsive standbys.
    pub(super) fn arm_degrade(&mut self, is_restart: bool, out: &mut Outbox<Ha>) {
        let timeout_us = match self.config.write_quorum().timeout() {
            _ if hooks::owns_in_sync_set(self) => return,
            None => return,
            Some(ReplicationTimeout::After(after_us)) => after_us,
            Some(ReplicationTimeout::Detector) => self.silence_limit_us(),
        };
        let State::Master(master) = &self.state else { return };
        if is_restart && master.waiting.is_empty() {
            out.cancel_timer(Timer::Degrade);
        } else {
            out.set_timer(Timer::Degrade, timeout_us, timeout_us);
        }
    }

    // ---- switchover ----------------------------------------------------------------------------------

    /// Starts a planned switchover: stop accepting writes, wait for the target to catch up, then hand over.
    pub(super) fn switchover(&mut self, now: LocalTime, to: Option<MachineId>, out: &mut Outbox<Ha>) {
        let limit = self.silence_limit_us() + self.extra_wait_us();
        let State::Master(master) = &mut self.state else { return };
        let best = (0..master.peers.len())
            .filter(|index| *index != self.index && master.peers[*index].linked && self.config.is_candidate(*index))
            .max_by_key(|index| (master.peers[*index].has, usize::MAX - index))
            .map(|index| self.config.layout.data[index]);
        let Some(to) = to.filter(|to| *to != self.me).or(best) else { return };
        if master.switching_to.is_some() || self.config.layout.data_index(to).is_none() {
            return;
        }
        master.switching_to = Some(to);
        out.note(Note::SwitchoverBegan { to });
        out.set_timer(Timer::Switchover, limit, limit);
        self.try_handover(now, out);
    }

    /// Hands over once the target has the whole log and no write is pending.
    pub(super) fn try_handover(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let last = self.log.last();
        let State::Master(master) = &self.state else { return };
        let Some(to) = master.switching_to else { return };
        let index = self.config.layout.data_index(to).expect("the target was checked when the switchover began");
        let peer = master.peers[index];
        let eligible = !self.config.agrees_in_sync() || master.in_sync.has(index);
        let replicated = if self.storage().is_some() { master.stored.has } else { peer.has };
        let is_ready =
            hooks::may_hand_over(self, master, index).unwrap_or(replicated == last.index && master.waiting.is_empty());
        if eligible && peer.linked && is_ready {
            let epoch = master.epoch;
            if self.is_managed() {
                self.ownership.handed_over = Some((epoch, index as u8));
            } else {
                out.stream(to, Message::Handover { epoch, last });
            }
            hooks::handed_over(self);
            self.step_down(now, StepDown::Handover, out);
        }
    }

    pub(super) fn switchover_failed(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if let State::Master(master) = &mut self.state
            && let Some(to) = master.switching_to.take()
        {
            master.failback_armed = false;
            out.note(Note::SwitchoverFailed { to });
            self.commit(now, out);
        }
    }

    /// Starts the failback timer, if one is configured, now that the preferred master has caught up.
    pub(super) fn consider_failback(&mut self, out: &mut Outbox<Ha>) {
        if let Some(after) = self.config.nodes.failback_after_us
            && self.index != 0
            && let State::Master(master) = &mut self.state
            && !master.failback_armed
        {
            master.failback_armed = true;
            out.set_timer(Timer::Failback, after, after);
        }
    }

    pub(super) fn failback(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let State::Master(master) = &mut self.state else { return };
        master.failback_armed = master.peers[0].linked;
        if master.failback_armed {
            self.switchover(now, Some(self.config.layout.data[0]), out);
        }
    }

    // ---- mutual fencing --------------------------------------------------------------------------------

    fn schedule_standby_fencing(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let limit = self.silence_limit_us();
        let stagger = self.config.nodes.fencing.stonith.map_or(0, |stonith| stonith.stagger_us);
        let State::Master(master) = &self.state else { return };
        let silent = self.silent_standbys(master, now, limit);
        if silent != 0 {
            let pause = stagger * self.index as u64;
            let (least_us, most_us) = hooks::until_fencing_us(self, now, pause).unwrap_or((pause, pause));
            out.set_timer(Timer::Fence, least_us, most_us);
        }
    }

    fn silent_standbys(&self, master: &Master, now: LocalTime, limit: Micros) -> u32 {
        (0..master.peers.len())
            .filter(|i| *i != self.index && now.since(master.peers[*i].heard_at) > limit && master.shot >> i & 1 == 0)
            .fold(0, |set, index| set | 1 << index)
    }

    pub(super) fn fence_silent_standbys(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let limit = self.silence_limit_us();
        let Some(fencer) = self.config.layout.fencer else { return };
        let State::Master(master) = &self.state else { return };
        let silent = self.silent_standbys(master, now, limit);
        for (index, target) in self.config.layout.data.iter().enumerate() {
            if silent >> index & 1 == 1 {
                out.note(Note::Suspected { master: *target, silent_us: now.since(master.peers[index].heard_at) });
                out.note(Note::FenceOrdered { target: *target, order: 1 });
                out.stream(fencer, Message::Fence { target: *target, epoch: master.epoch, order: 1 });
            }
        }
        if let State::Master(master) = &mut self.state {
            master.shot |= silent;
        }
    }
}
