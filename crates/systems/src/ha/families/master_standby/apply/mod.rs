//! Applying the log on a standby, which makes its writes visible to reads.
//!
//! - `progress`: the workers and the delay.
//! - `replay`: what a promotion does with the writes that are left.
//!
//! A node applies each entry at once, and has no [`Progress`], unless its options, a pause or a large write hold it back.
//!
//! Invariants: no entry is compacted before it is applied, and a master has applied its whole log.

mod progress;
mod replay;

use ha_lab_sim::{LocalTime, Micros, Outbox};
use progress::{Pace, Progress};

use super::{DataNode, State};
use crate::ha::config::Durability;
use crate::ha::limits::{Limit, UNAPPLIED};
use crate::ha::message::{Entry, Message, OpKind, Timer};
use crate::ha::note::{LagNote, Note};
use crate::ha::parts::durable::{Durable, Write};
use crate::ha::parts::voter::AfterSync;
use crate::ha::products::hooks;
use crate::ha::system::Ha;
use crate::ha::wait::{Query, Rule, Timeout, Wait};

/// What a node has applied of its log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Applier {
    progress: Option<Progress>,
    is_paused: bool,
    /// The last index that a full resync has copied, so that it needn't be applied.
    copied: u32,
    /// The last index that this node keeps if it is promoted, if its product discards the rest.
    pub cutoff: Option<u32>,
}

impl Applier {
    pub(super) fn new(durable: &Durable) -> Self {
        let in_log = |index: u32| index.clamp(durable.log.base_index(), durable.log.last_index());
        Self { progress: durable.applied.map(in_log).map(Progress::at), ..Self::default() }
    }

    /// Returns the last index applied, unless that is always the end of the log.
    pub(super) fn applied(&self) -> Option<u32> {
        self.progress.as_ref().map(Progress::applied)
    }
}

/// The writes that a standby has received, but not applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ApplyLag {
    /// Their number, without probes.
    pub writes: u32,
    /// The age of the oldest, like MySQL's `Seconds_Behind_Source`.
    pub behind_us: Micros,
}

impl DataNode {
    /// Returns the last log index that reads see.
    pub fn applied_index(&self) -> u32 {
        self.applier.applied().unwrap_or_else(|| self.log.last_index())
    }

    /// Whether this standby has been told to stop applying.
    pub fn is_apply_paused(&self) -> bool {
        self.applier.is_paused
    }

    /// Returns the writes that are left to apply, if there are any.
    pub fn apply_lag(&self, now: LocalTime) -> Option<ApplyLag> {
        let mut writes = self.log.entries_after(self.applier.applied()?).filter(|entry| entry.is_write());
        let behind_us = writes.next()?.age_us(now).max(0).cast_unsigned();
        Some(ApplyLag { writes: 1 + writes.count() as u32, behind_us })
    }

    fn pace(&self) -> Pace {
        let options = &self.config.nodes.apply;
        let skips_delay = matches!(self.state, State::Promoting(_)) && !hooks::promotion_keeps_delay(self);
        let delay_us = if skips_delay { 0 } else { options.delay_us(self.index) };
        Pace { write_us: options.write_us, workers: options.workers.into(), delay_us }
    }

    fn takes_time_to_apply(&self) -> bool {
        self.config.nodes.apply.write_us > 0 || self.config.nodes.apply.delay_us(self.index) > 0
    }

    /// Returns each further step of the applier if it runs from `now` on, with the last index applied then.
    pub(in crate::ha) fn apply_forecast(&self, now: LocalTime) -> impl Iterator<Item = (LocalTime, u32)> {
        let progress = self.applier.progress.clone().unwrap_or_else(|| Progress::at(self.log.last_index()));
        progress.forecast(&self.log, self.pace(), now)
    }

    /// Returns how long it takes to apply every write in the log.
    fn time_to_apply_us(&self, now: LocalTime) -> Micros {
        let last_write = self.log.entries().rfind(|(_, entry)| entry.is_write()).map_or(0, |(pos, _)| pos.index);
        self.apply_forecast(now).find(|(_, applied)| *applied >= last_write).map_or(0, |(at, _)| at.since(now))
    }

    /// Continues after a restart. Under a manager, the node doesn't work before it has a role.
    pub(super) fn start_applier(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if let index @ Some(_) = self.applier.applied() {
            out.note(Note::Lag(LagNote::Applied { index }));
        }
        if !self.is_managed() {
            self.apply_log(now, out);
        }
    }

    /// Prepares for entries that are about to be appended. Returns whether they are applied at once.
    pub(super) fn applies_at_once(&mut self, entries: &[Entry], out: &mut Outbox<Ha>) -> bool {
        let takes_time = || self.takes_time_to_apply() || entries.iter().any(|entry| entry.large_us() > 0);
        if self.applier.progress.is_none() && self.as_master().is_none() && takes_time() {
            self.set_progress(Some(self.log.last_index()), out);
        }
        self.applier.progress.is_none()
    }

    /// Moves the applied position, and gives up the work in progress.
    fn set_progress(&mut self, index: Option<u32>, out: &mut Outbox<Ha>) {
        self.applier.progress = index.map(Progress::at);
        out.cancel_timer(Timer::Apply);
        out.note(Note::Lag(LagNote::Applied { index }));
        self.save_applied(out);
    }

    pub(super) fn save_applied(&mut self, out: &mut Outbox<Ha>) {
        self.disk.pending.persist(Write::Applied(self.applier.applied()), AfterSync::Log(0), out);
    }

    /// Follows a truncation of the log to `index`.
    pub(super) fn truncate_applied(&mut self, index: u32, out: &mut Outbox<Ha>) {
        self.applier.copied = self.applier.copied.min(index);
        match &mut self.applier.progress {
            Some(progress) if progress.applied() <= index => progress.truncate(index),
            Some(_) => self.set_progress(Some(index), out),
            None => {}
        }
    }

    /// Applies the rest of the log at once, and ends a pause.
    pub(super) fn apply_all(&mut self, out: &mut Outbox<Ha>) {
        self.end_pause(out);
        (self.applier.cutoff, self.applier.copied) = (None, 0);
        if self.applier.progress.is_some() {
            self.set_progress(None, out);
            self.apply_poison(self.log.base_index(), out);
        }
    }

    /// Counts the log as applied, and the entries that follow up to `index` too, because a full resync has copied them.
    pub(super) fn apply_copy(&mut self, index: u32, out: &mut Outbox<Ha>) {
        self.apply_all(out);
        self.applier.copied = index;
    }

    /// Applies the entries that are due, and sets the timer for the next.
    pub(in crate::ha) fn apply_log(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let Some(before) = self.applier.applied() else { return };
        let (pace, last, is_paused) = (self.pace(), self.log.last_index(), self.applier.is_paused);
        let Some(progress) = &mut self.applier.progress else { return };
        progress.skip_to(self.applier.copied.min(last));
        if (last - progress.applied()) as usize > UNAPPLIED {
            progress.skip_to(last - UNAPPLIED as u32);
            out.note(Note::LimitReached(Limit::UnappliedEntries));
        }
        if !is_paused && let Some(next) = progress.advance(&self.log, pace, now) {
            out.set_timer(Timer::Apply, next.since(now), next.since(now));
        }
        let applied = progress.applied();
        if applied == last && !is_paused && !self.takes_time_to_apply() {
            self.set_progress(None, out);
        } else if applied > before {
            out.note(Note::Lag(LagNote::Applied { index: Some(applied) }));
            if self.log.entries_after(before).take((applied - before) as usize).any(Entry::is_write) {
                self.save_applied(out);
            }
        }
        if applied > before {
            self.apply_poison(before, out);
            self.confirm_applied(out);
        }
    }

    /// Stops serving if a poison write is among the entries after `index` that are applied.
    fn apply_poison(&mut self, index: u32, out: &mut Outbox<Ha>) {
        let is_poison = |index: &u32| self.log.get(*index).is_some_and(|entry| entry.op.kind == OpKind::Poison);
        let poison = (index + 1..=self.applied_index()).find(is_poison).and_then(|index| self.log.pos(index));
        if let Some(pos) = poison.filter(|_| !self.poisoned) {
            self.poisoned = true;
            out.note(Note::Poisoned { pos });
        }
    }

    /// Tells the master the new position, if it waits for that.
    fn confirm_applied(&self, out: &mut Outbox<Ha>) {
        let is_following = self.state == State::Standby && self.standby.linked && !self.is_outdated();
        if self.config.nodes.replication.durability == Durability::Applied
            && let Some(master) = self.voter.master.filter(|_| is_following)
        {
            let (epoch, matched) = (self.voter.master_epoch, self.standby.matched);
            self.reply_after_sync(master, Message::AppendReply { epoch, received: matched, synced: matched }, out);
        }
    }

    /// Stops applying. The writes that the workers have begun are rolled back.
    pub(super) fn pause_apply(&mut self, out: &mut Outbox<Ha>) {
        if matches!(self.state, State::Standby | State::Candidate(_)) {
            self.applier.is_paused = true;
            self.set_progress(Some(self.applied_index()), out);
        }
    }

    pub(super) fn resume_apply(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        self.applier.is_paused = false;
        self.apply_log(now, out);
    }

    /// Ends a pause without the operator's command.
    pub(in crate::ha) fn end_pause(&mut self, out: &mut Outbox<Ha>) {
        if std::mem::take(&mut self.applier.is_paused) {
            out.note(Note::Lag(LagNote::PauseEnded));
        }
    }

    /// Stops the workers, because the database has ended while its process in the simulation goes on.
    pub(in crate::ha) fn halt_applier(&mut self, out: &mut Outbox<Ha>) {
        self.end_pause(out);
        if let index @ Some(_) = self.applier.applied() {
            self.set_progress(index, out);
        }
    }

    /// Returns what keeps this standby from applying a write in time, if the master waits for that.
    pub(super) fn wait_for_apply(&self, query: Query<'_>) -> Wait {
        let (pace, clients) = (self.pace(), &self.config.clients);
        let writes_permille = u64::from(clients.client_groups) * (1_000 - u64::from(clients.read_permille));
        let is_overloaded = |gap_us| pace.write_us * writes_permille >= gap_us * 1_000 * pace.workers as u64;
        match self.config.nodes.replication.durability {
            Durability::Received | Durability::Synced => Wait::NOTHING,
            Durability::Applied if self.applier.is_paused && !hooks::ends_pauses(self) => Wait::Rule(Rule::ApplyPaused),
            Durability::Applied => {
                let left_us = self.time_to_apply_us(query.now);
                let is_too_slow = pace.delay_us + pace.write_us >= clients.timeout_us
                    || left_us >= clients.timeout_us && clients.mean_gap_us.is_some_and(is_overloaded);
                let is_held_up = left_us > pace.delay_us + pace.write_us * 2;
                if is_too_slow {
                    Wait::Rule(Rule::SlowApply)
                } else {
                    Wait::Timer(Timeout::Apply, left_us).needed_if(is_held_up)
                }
            }
        }
    }
}
