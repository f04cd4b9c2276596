//! The standby role: receives heartbeats, follows the master's log, and suspects a master that goes silent.

use std::rc::Rc;

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use super::{DataNode, Rebuild, State};
use crate::ha::config::{Decision, Durability};
use crate::ha::decision::{self, Explain as _, Reason};
use crate::ha::message::{Entry, Message, Pos, Snapshot, Timer};
use crate::ha::note::{Deferral, Note, Stale, StepDown};
use crate::ha::parts::durable::Write;
use crate::ha::parts::log::Log;
use crate::ha::parts::voter::{AfterSync, Voter};
use crate::ha::products::hooks;
use crate::ha::system::Ha;

/// How many heartbeats may report missing entries before the standby requests them again.
const STARVED_BEATS: u8 = 10;

/// A node's progress in following its master.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Standby {
    /// Whether the replication connection from the master is open or has been requested.
    pub linked: bool,
    /// The last index known to match the master's log.
    pub(super) matched: u32,
    pub(super) caught_up: bool,
    pub rebuild: Rebuild,
    /// Consecutive heartbeats that reported entries this node lacks, with none of them arriving.
    pub(super) starved_beats: u8,
    /// The highest index that the master is known to have.
    pub(super) master_end: u32,
    /// Whether the master has removed entries that this node lacks, and it waits for the operator.
    pub(super) needs_reinit: bool,
}

impl DataNode {
    #[expect(clippy::too_many_arguments, reason = "the fields of the message")]
    pub(super) fn heartbeat(
        &mut self,
        now: LocalTime,
        from: MachineId,
        epoch: u32,
        round: u32,
        last: Pos,
        committed: u32,
        out: &mut Outbox<Ha>,
    ) {
        self.election.newest_epoch = self.election.newest_epoch.max(epoch);
        if self.rejects_stale_epoch(from, epoch, Stale::Heartbeat, out) {
            return;
        }
        match &self.state {
            State::Master(_) => return self.resolve_dual_master(now, from, epoch, out),
            // Only a newer master cancels a promotion that has been decided.
            State::Fencing(_) | State::Promoting(_) if epoch < self.voter.epoch => return,
            State::Candidate(candidate) if !candidate.pre && epoch < candidate.epoch => return,
            State::Restoring(..) => return,
            // Without epoch fencing nothing is rejected, but a replaced master must still learn that it was replaced.
            _ if self.voter.master != Some(from) && epoch < self.voter.master_epoch => {
                let refusal = Message::AppendRefused { epoch: self.voter.master_epoch, last: self.log.last(), base: 0 };
                return out.datagram(from, refusal);
            }
            _ => {}
        }
        self.heard_from_master(now, from, epoch, out);
        if self.config.answers_heartbeats() && (epoch >= self.voter.epoch || hooks::answers_old_masters(self)) {
            let granted = self.voter.grant_lease(&self.config, now, epoch);
            out.datagram(from, Message::HeartbeatReply { epoch, round, granted });
        }
        if self.storage().is_some() {
            return self.mark_caught_up(out); // there is nothing to catch up with
        }
        self.committed = self.committed.max(committed.min(self.standby.matched));
        self.standby.master_end = self.standby.master_end.max(last.index);
        self.notice_caught_up(last, out);
        if self.standby.matched >= last.index || self.standby.rebuild == Rebuild::UnderWay {
            self.standby.starved_beats = 0;
        } else if self.standby.starved_beats < STARVED_BEATS {
            self.standby.starved_beats += 1;
        } else {
            self.standby.linked = false; // the requested entries aren't arriving, so request them again
        }
    }

    /// Handles a heartbeat from a node that is being promoted.
    pub(super) fn preparing(&mut self, now: LocalTime, from: MachineId, epoch: u32, out: &mut Outbox<Ha>) {
        self.election.newest_epoch = self.election.newest_epoch.max(epoch);
        if epoch < self.voter.epoch {
            return; // a newer election has started since
        }
        match self.state {
            State::Master(_) if self.config.nodes.fencing.epochs => self.step_down(now, StepDown::NewerEpoch, out),
            State::Master(_) | State::Restoring(..) => return,
            State::Standby | State::Candidate(_) | State::Fencing(_) | State::Promoting(_) => {}
        }
        if !self.voter.suspects && self.voter.master != Some(from) && self.state == State::Standby {
            return; // the current master is still alive
        }
        self.state = State::Standby;
        self.unmount();
        for timer in [Timer::Fence, Timer::LeaseWait, Timer::Recovery, Timer::Heartbeat] {
            out.cancel_timer(timer);
        }
        self.voter.give_time(&self.config, from, out);
    }

    pub(super) fn notice_caught_up(&mut self, last: Pos, out: &mut Outbox<Ha>) {
        if !self.standby.caught_up
            && !self.is_outdated()
            && self.standby.matched >= last.index
            && self.voter.may_remember(&self.config)
        {
            out.note(Note::CaughtUp { pos: self.log.last() });
            self.mark_caught_up(out);
        }
    }

    /// Marks this node as caught up. If its disk was wiped, it can vote again from here on.
    fn mark_caught_up(&mut self, out: &mut Outbox<Ha>) {
        if !std::mem::replace(&mut self.standby.caught_up, true) && !self.voter.remembers {
            let Voter { epoch, voted_for, .. } = self.voter;
            self.disk.pending.persist(Write::Promise { epoch, voted_for }, AfterSync::Log(0), out);
            self.disk.pending.persist(Write::Provisioned, AfterSync::Remembers, out);
        }
    }

    /// Rejects a message from a stale epoch and tells the sender, if epoch fencing is on. Returns whether it did.
    pub(super) fn rejects_stale_epoch(
        &mut self,
        from: MachineId,
        epoch: u32,
        stale: Stale,
        out: &mut Outbox<Ha>,
    ) -> bool {
        let newest = self.voter.epoch;
        if !self.config.nodes.fencing.epochs || epoch >= newest {
            return false;
        }
        if self.election.refused.replace((from, epoch, stale)) != Some((from, epoch, stale)) {
            out.note(Note::StaleRefused { from, epoch, newest, what: stale });
        }
        out.datagram(from, Message::AppendRefused { epoch: newest, last: self.log.last(), base: 0 });
        true
    }

    /// Follows `master`, which has just been heard from.
    pub(in crate::ha) fn heard_from_master(
        &mut self,
        now: LocalTime,
        master: MachineId,
        epoch: u32,
        out: &mut Outbox<Ha>,
    ) {
        self.state = State::Standby;
        self.election.waits_for_all = false; // a serving master has already heard from all nodes
        self.election.votes_are_late = false;
        self.election.hold = None;
        self.applier.cutoff = None;
        self.unmount();
        for timer in [Timer::Fence, Timer::LeaseWait, Timer::Recovery, Timer::Heartbeat] {
            out.cancel_timer(timer);
        }
        let is_new_master = self.voter.hear(&self.config, now, master, epoch, &mut self.disk.pending, out);
        if is_new_master {
            self.abort_resync();
            self.shutdown.absent = 0; // only the master sees which nodes return
            self.standby.linked = false;
            self.standby.caught_up = false;
            self.standby.matched = self.log.base_index();
            (self.standby.master_end, self.standby.needs_reinit) = (0, false);
            out.note(Note::Follows { master, epoch });
            hooks::follows_new_master(self, out);
        }
        if !self.standby.linked {
            self.standby.linked = true;
            self.standby.starved_beats = 0;
            let is_reconnection = hooks::connects(self) || is_new_master;
            self.request_log(master, epoch, is_reconnection, out);
        }
    }

    /// Asks the master for the entries after this log. Unless it `is_reconnection`, the real product would still be connected.
    pub(super) fn request_log(&self, master: MachineId, epoch: u32, is_reconnection: bool, out: &mut Outbox<Ha>) {
        let needs_log = is_reconnection && self.voter.remembers && !self.is_outdated();
        out.stream(master, Message::Follow { epoch, last: self.log.last(), base: self.log.base_index(), needs_log });
    }

    /// Handles the failure detector's timeout.
    pub(super) fn on_master_timeout(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        self.abort_resync();
        if self.state != State::Standby || self.is_managed() {
            return;
        }
        if !hooks::defers(self, now, Deferral::StillConnected, Timer::Silence, out) {
            self.voter.explain_timeout(&self.config, now, out);
            self.voter.suspect(now, out);
            hooks::master_timed_out(self, now);
            self.start_failover(now, out);
        }
    }

    /// Pages the operator or schedules an election, because the master is considered down.
    pub(in crate::ha) fn start_failover(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if !self.voter.remembers || self.is_outdated() {
            return; // an empty disk must not become master
        }
        match self.config.nodes.decision {
            Decision::Operator { .. } => self.page_operator(out),
            Decision::Manager(_) | Decision::Sentinels(_) | Decision::Script(_) => {}
            _ if !self.config.is_candidate(self.index) || self.election.hold.is_some() => {}
            _ if hooks::defers(self, now, Deferral::Cooldown, Timer::Canvass, out) => {}
            Decision::Alone { .. } | Decision::Majority => {
                if self.election.waits_for_all {
                    out.note(Note::WaitsForAll);
                }
                // The most preferred remaining node goes first. Redis Cluster also delays by rank.
                let heartbeat_us = self.config.nodes.detection.heartbeat_us;
                let data = &self.config.layout.data;
                let rank = data[..self.index]
                    .iter()
                    .filter(|node| Some(**node) != self.voter.master && self.is_voter(**node))
                    .count() as u64;
                let jitter = if self.voter.master_has_stopped() { 0 } else { heartbeat_us / 8 };
                let delay_us = rank * heartbeat_us / 2 + hooks::election_delay_us(self);
                out.set_timer(Timer::Canvass, delay_us, delay_us + jitter);
            }
        }
    }

    #[expect(clippy::too_many_arguments, reason = "the fields of the message")]
    pub(super) fn append(
        &mut self,
        now: LocalTime,
        from: MachineId,
        epoch: u32,
        before: Pos,
        entries: &Rc<[Entry]>,
        committed: u32,
        out: &mut Outbox<Ha>,
    ) {
        self.election.newest_epoch = self.election.newest_epoch.max(epoch);
        if self.rejects_stale_epoch(from, epoch, Stale::Append, out) {
            return;
        }
        if !self.may_follow(now, from, epoch, out) {
            return self.explain_ignored_copy(from, out);
        }
        self.standby.starved_beats = 0;
        let upto = before.index + entries.len() as u32;
        self.standby.master_end = self.standby.master_end.max(upto);
        if self.is_copying() {
            // The full copy includes these entries.
            if hooks::overflows_during_resync(self, now, entries, out) {
                self.abort_resync();
                self.resync_if_needed(now, from, out);
            }
            return;
        }
        let base = self.log.base();
        let logs_match = if before.index >= base.index {
            self.log.pos(before.index) == Some(before)
        } else {
            // The last compacted entry must match the incoming one, or the logs have diverged.
            entries.get((base.index - before.index - 1) as usize).is_none_or(|entry| entry.epoch == base.epoch)
        };
        if !logs_match {
            let last = self.conflict_hint(before);
            return out.stream(from, Message::AppendRefused { epoch, last, base: base.index });
        }
        let known = entries
            .iter()
            .enumerate()
            .take_while(|(i, entry)| {
                let index = before.index + 1 + *i as u32;
                index <= self.log.base_index() || self.log.get(index) == Some(entry)
            })
            .count();
        let is_empty = self.log.last_index() == 0 && !self.voter.remembers;
        let has_diverged = self.applied_index() > before.index + known as u32;
        let needs_resync = known < entries.len() && (is_empty || has_diverged);
        if (needs_resync || self.is_outdated()) && self.resync_if_needed(now, from, out) {
            return;
        }
        hooks::accepts_data(self, false);
        if known < entries.len() {
            let new_entries = if known == 0 { Rc::clone(entries) } else { entries[known..].into() };
            self.write_log(before.index + known as u32, new_entries, out);
        }
        if self.is_outdated() {
            out.note(Note::Copied { pos: self.log.last() });
            self.end_resync(out);
            self.apply_copy(self.standby.master_end, out);
        }
        self.standby.needs_reinit = false;
        self.standby.matched = self.standby.matched.max(upto).min(self.log.last_index());
        self.committed = self.committed.max(committed.min(self.standby.matched));
        self.apply_log(now, out);
        let reply = |received, synced| Message::AppendReply { epoch, received, synced };
        match self.config.nodes.replication.durability {
            Durability::Received => {
                out.stream(from, reply(self.standby.matched, self.disk.synced.min(self.standby.matched)));
            }
            Durability::Synced | Durability::Applied => {
                let answer = AfterSync::Stream(from, reply(self.standby.matched, self.standby.matched));
                if let Some(AfterSync::Stream(to, message)) = self.disk.pending.after_last(answer) {
                    self.reply_after_sync(to, message, out);
                }
            }
        }
    }

    /// Returns where the master should retry when `before` doesn't match this log: at the end of the log, or before the
    /// whole epoch in which the logs differ (the fast back-up of Ongaro §5.3).
    fn conflict_hint(&self, before: Pos) -> Pos {
        match self.log.pos(before.index) {
            None => self.log.last(),
            Some(local) if local.epoch <= before.epoch => local,
            Some(local) => (self.log.base_index()..before.index)
                .rev()
                .filter_map(|index| self.log.pos(index))
                .find(|pos| pos.epoch < local.epoch)
                .unwrap_or(self.log.base()),
        }
    }

    /// Whether to accept entries from this sender, which must be the current master. Starts following a newer master.
    fn may_follow(&mut self, now: LocalTime, from: MachineId, epoch: u32, out: &mut Outbox<Ha>) -> bool {
        if !matches!(self.state, State::Standby | State::Candidate(_)) {
            return false;
        }
        if self.voter.master == Some(from) && self.voter.master_epoch == epoch {
            return true;
        }
        if epoch > self.voter.master_epoch && epoch >= self.voter.epoch {
            self.heard_from_master(now, from, epoch, out);
        }
        false
    }

    pub(super) fn copy(
        &mut self,
        now: LocalTime,
        from: MachineId,
        epoch: u32,
        snapshot: &Rc<Snapshot>,
        committed: u32,
        out: &mut Outbox<Ha>,
    ) {
        if self.rejects_stale_epoch(from, epoch, Stale::Append, out) || !self.may_follow(now, from, epoch, out) {
            return;
        }
        if !self.is_within_retention(snapshot) && self.resync_if_needed(now, from, out) {
            return;
        }
        self.end_resync(out);
        hooks::accepts_data(self, true);
        self.install(Rc::clone(snapshot), committed, out);
        let upto = self.log.last_index();
        let reply = AfterSync::Stream(from, Message::AppendReply { epoch, received: upto, synced: upto });
        if let Some(AfterSync::Stream(to, message)) = self.disk.pending.after_last(reply) {
            self.reply_after_sync(to, message, out);
        }
    }

    fn install(&mut self, snapshot: Rc<Snapshot>, committed: u32, out: &mut Outbox<Ha>) {
        self.apply_all(out);
        self.log = Log::from_snapshot((*snapshot).clone());
        let upto = self.log.last_index();
        self.disk.synced = 0;
        self.disk.pending.truncate_log(0);
        self.standby.matched = upto;
        self.committed = committed.min(upto);
        self.poisoned = snapshot.poisoned;
        out.note(Note::Copied { pos: self.log.last() });
        self.disk.pending.persist(Write::Replace(snapshot), AfterSync::Log(upto), out);
    }

    /// Makes this log equal to another standby's longer one.
    pub(in crate::ha) fn replace_log(&mut self, log: &Log, out: &mut Outbox<Ha>) {
        if log.pos(self.log.last_index()) != Some(self.log.last()) {
            self.install(Rc::new(log.snapshot(log.base_index())), log.base_index(), out);
        }
        let after = self.log.last_index();
        self.write_log(
            after,
            log.entries().filter(|(pos, _)| pos.index > after).map(|(_, entry)| *entry).collect(),
            out,
        );
    }

    /// Resolves a conflict between two masters.
    fn resolve_dual_master(&mut self, now: LocalTime, other: MachineId, epoch: u32, out: &mut Outbox<Ha>) {
        // The epoch decides if a majority has voted for it. Rank decides only if there is no such vote.
        if self.config.nodes.fencing.epochs
            || matches!(self.config.nodes.decision, Decision::Majority | Decision::Manager(_))
        {
            if epoch > self.voter.epoch {
                self.step_down(now, StepDown::NewerEpoch, out);
                self.heard_from_master(now, other, epoch, out);
            }
            return;
        }
        let other_index = self.config.layout.data_index(other).expect("only data nodes are masters");
        let own_epoch = self.voter.epoch;
        if other_index > self.index {
            self.resolve_by_priority(now, epoch, out);
        } else if epoch > own_epoch {
            self.step_down(now, StepDown::Outranked, out);
            self.heard_from_master(now, other, epoch, out);
        } else {
            // The other master wins, but must start an epoch newer than this node's, or no other node would follow it.
            out.datagram(other, Message::AppendRefused { epoch: own_epoch, last: self.log.last(), base: 0 });
            self.step_down(now, StepDown::Outranked, out);
        }
    }

    /// Keeps the master role by rank, as in VRRP, when there is no epoch fencing. The higher-ranked master moves to an
    /// epoch newer than the other's, and its log becomes authoritative.
    pub(super) fn resolve_by_priority(&mut self, now: LocalTime, other_epoch: u32, out: &mut Outbox<Ha>) {
        if other_epoch > self.voter.epoch {
            self.step_down(now, StepDown::Outranked, out);
            out.means(|| (decision::Decision::HasPriority, vec![Reason::Input]));
            self.renew_epoch(now, true, out);
        }
    }
}
