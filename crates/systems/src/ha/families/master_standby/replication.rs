//! Replication: the master sends its log, tracks each standby's progress, and acknowledges a write once enough have it.

use std::rc::Rc;

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use super::{DataNode, Master, Peer, State};
use crate::ha::config::{Config, Decision, Durability, Fallback, MinReplicas, ReplicationMode};
use crate::ha::limits::BATCH;
use crate::ha::message::{Answer, Entry, Message, Op, Pos, RequestId, Timer};
use crate::ha::note::{Note, StepDown};
use crate::ha::own_value;
use crate::ha::parts::write_quorum::{Confirmations, QuorumState};
use crate::ha::products::hooks;
use crate::ha::system::Ha;

/// A read that waits until the value it would return is committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct WaitingRead {
    /// The key to read.
    pub key: u8,
    /// The request.
    pub id: RequestId,
    /// The attempt number.
    pub attempt: u8,
    /// The machine to reply to.
    pub from: MachineId,
}

/// A write that waits for its acknowledgement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Waiting {
    /// The write's log index.
    pub index: u32,
    /// The request.
    pub id: RequestId,
    /// The attempt number.
    pub attempt: u8,
    /// The machine to reply to.
    pub from: MachineId,
}

impl Master {
    /// Returns the state that determines the write quorum. `me` is the master's index.
    fn quorum_state(&self, config: &Config, me: usize) -> QuorumState {
        let nodes = 0..self.peers.len();
        let add = |set: u8, index: usize| set | 1 << index;
        QuorumState {
            standbys: nodes.clone().filter(|index| *index != me).fold(0, add),
            candidates: nodes.filter(|index| config.is_candidate(*index)).fold(0, add),
            in_sync: self.in_sync.members,
            proposed: self.proposed.map_or(0, |(set, _)| set.members),
            joining: self.joining,
            is_degraded: self.degraded,
            is_managed: matches!(config.nodes.decision, Decision::Manager(_)),
        }
    }
}

impl DataNode {
    /// Appends a client's write; it is acknowledged when enough nodes have it.
    pub(super) fn propose_write(
        &mut self,
        now: LocalTime,
        from: MachineId,
        id: RequestId,
        attempt: u8,
        op: Op,
        out: &mut Outbox<Ha>,
    ) {
        let State::Master(master) = &mut self.state else { return };
        let epoch = master.epoch;
        let before = self.log.last_index();
        let first = master.waiting.is_empty();
        master.waiting.push_back(Waiting { index: before + 1, id, attempt, from });
        self.write_log(before, [Entry::new(epoch, Some(id), op).written_at(now)].into(), out);
        if op.key == own_value::KEY {
            self.own_write_logged(id, out);
        }
        if first {
            self.arm_degrade(false, out);
        }
        if self.storage().is_some() {
            self.store(out);
        } else {
            for index in 0..self.config.layout.data.len() {
                self.send_log(index, out);
            }
        }
        self.commit(now, out);
    }

    /// Appends a write that takes each standby `apply_ms` to apply. No client waits for it.
    pub(super) fn commit_large_write(&mut self, now: LocalTime, apply_ms: u32, out: &mut Outbox<Ha>) {
        let Some(master) = self.as_master().filter(|master| master.switching_to.is_none()) else { return };
        let entry = Entry::large(master.epoch, apply_ms).written_at(now);
        self.write_log(self.log.last_index(), [entry].into(), out);
        (0..self.config.layout.data.len()).for_each(|index| self.send_log(index, out));
        self.commit(now, out);
    }

    fn own_write_logged(&mut self, id: RequestId, out: &mut Outbox<Ha>) {
        let pos = self.log.last();
        out.note(Note::Logged { id, pos });
        let is_async = self.config.nodes.replication.mode == ReplicationMode::Async
            && self.scripted().is_none_or(|program| program.copies == Some(1));
        if is_async && self.delayed_write.is_none() && id.own().is_some_and(|request| request.is_delayed) {
            self.delayed_write = Some(pos);
            out.set_timer(Timer::DelayedWrite, own_value::DELAY_US, own_value::DELAY_US);
        }
    }

    /// Whether this master hasn't sent the user's delayed write to its standbys yet.
    pub fn delays_replication(&self) -> bool {
        self.delayed_write.is_some() && self.as_master().is_some()
    }

    pub(super) fn end_delay(&mut self, out: &mut Outbox<Ha>) {
        self.delayed_write = None;
        (0..self.config.layout.data.len()).for_each(|index| self.send_log(index, out));
    }

    /// Sends a standby the entries that it lacks.
    pub(in crate::ha) fn send_log(&mut self, index: usize, out: &mut Outbox<Ha>) {
        let committed = hooks::announced_commit(self);
        let State::Master(master) = &mut self.state else { return };
        let to = self.config.layout.data[index];
        let epoch = master.epoch;
        let peer = &mut master.peers[index];
        let last =
            self.delayed_write.filter(|pos| pos.epoch == epoch).map_or(self.log.last_index(), |pos| pos.index - 1);
        while index != self.index && peer.linked && peer.next <= last {
            let before = self.log.pos(peer.next - 1);
            let (Some(before), Some(mut entries)) = (before, self.log.batch_after(peer.next - 1)) else {
                // The entries are already compacted, so send a snapshot.
                let snapshot = Rc::new(self.log.snapshot(committed.max(self.log.base_index())));
                peer.next = snapshot.pos.index + 1;
                out.stream(to, Message::Copy { epoch, snapshot, committed });
                continue;
            };
            entries.truncate((last - before.index) as usize);
            peer.next += entries.len() as u32;
            out.stream(to, Message::Append { epoch, before, entries: entries.into(), committed });
        }
    }

    /// Handles a standby's request to follow, by finding where its log diverges from this one.
    pub(super) fn follow(
        &mut self,
        now: LocalTime,
        from: MachineId,
        epoch: u32,
        last: Pos,
        base: u32,
        out: &mut Outbox<Ha>,
    ) {
        let Some(index) = self.config.layout.data_index(from) else { return };
        let State::Master(master) = &mut self.state else { return };
        if master.epoch != epoch {
            return;
        }
        master.peers[index].begin(self.log.last_index(), now);
        self.shutdown.absent &= !(1 << index);
        if self.config.agrees_in_sync() {
            // A standby whose disk was wiped may have forgotten a set that it recorded, so send the set before the
            // data.
            let set = master.in_sync;
            out.stream(from, Message::SetInSync { epoch, set });
        }
        hooks::standby_connected(self, now, index, out);
        if self.storage().is_none() {
            self.send_from(index, last, base, out);
        } else if index == 0 {
            self.consider_failback(out); // with shared storage there is nothing to catch up on
        }
    }

    /// Sends the log from the last position that can match a standby's log, which ends or differs at `last`. Sends a
    /// snapshot if the standby has compacted that position (it is before `base`).
    fn send_from(&mut self, index: usize, last: Pos, base: u32, out: &mut Outbox<Ha>) {
        let highest = last.index.min(self.log.last_index());
        // Entries of epochs that are newer than the standby's cannot be in its log.
        let shared = (self.log.base_index().max(base)..=highest)
            .rev()
            .find(|i| self.log.pos(*i).is_some_and(|pos| pos.epoch <= last.epoch && (*i < last.index || pos == last)));
        let committed = hooks::announced_commit(self);
        let to = self.config.layout.data[index];
        let State::Master(master) = &mut self.state else { return };
        let epoch = master.epoch;
        let peer = &mut master.peers[index];
        let before = shared.and_then(|shared| self.log.pos(shared));
        match before {
            // Send an empty append anyway, because the reply tells how far the logs match.
            Some(before) if before.index == self.log.last_index() => {
                peer.next = before.index + 1;
                out.stream(to, Message::Append { epoch, before, entries: Rc::new([]), committed });
            }
            Some(before) => {
                let is_one_batch = self.log.last_index() - before.index <= BATCH as u32;
                if is_one_batch || peer.probes(master.round, before.index) {
                    peer.next = before.index + 1;
                    self.send_log(index, out);
                }
            }
            None => {
                let snapshot = Rc::new(self.log.snapshot(committed.max(self.log.base_index())));
                peer.next = snapshot.pos.index + 1;
                out.stream(to, Message::Copy { epoch, snapshot, committed });
                self.send_log(index, out);
            }
        }
    }

    pub(super) fn append_refused(
        &mut self,
        now: LocalTime,
        from: MachineId,
        epoch: u32,
        last: Pos,
        base: u32,
        out: &mut Outbox<Ha>,
    ) {
        self.election.newest_epoch = self.election.newest_epoch.max(epoch);
        if Some(from) == self.storage() {
            self.refused_by_storage(epoch, out);
        }
        let Some(own_epoch) = self.as_master().map(|master| master.epoch) else { return };
        if epoch > own_epoch {
            if self.config.nodes.fencing.epochs || self.is_managed() {
                self.step_down(now, StepDown::NewerEpoch, out);
            } else if self.config.layout.owner_of(epoch) > self.index {
                self.resolve_by_priority(now, epoch, out);
            } else {
                self.step_down(now, StepDown::Outranked, out);
            }
        } else if epoch == own_epoch
            && let Some(index) = self.config.layout.data_index(from)
        {
            if let State::Master(master) = &mut self.state {
                master.peers[index].heard_at = now;
            }
            self.send_from(index, last, base, out);
        }
    }

    pub(super) fn append_reply(
        &mut self,
        now: LocalTime,
        from: MachineId,
        epoch: u32,
        received: u32,
        synced: u32,
        out: &mut Outbox<Ha>,
    ) {
        let last = self.log.last_index();
        let limit_us = self.silence_limit_us();
        if Some(from) == self.storage() {
            return self.stored(now, epoch, received, out);
        }
        let Some(index) = self.config.layout.data_index(from) else { return };
        let State::Master(master) = &mut self.state else { return };
        if master.epoch != epoch {
            return;
        }
        let peer = &mut master.peers[index];
        peer.heard_at = now;
        peer.reached(received, last, now);
        peer.synced = peer.synced.max(synced);
        if index == 0 && peer.keeps_up(limit_us) {
            self.consider_failback(out); // it catches up fully during the switchover
        }
        self.commit(now, out);
        hooks::standby_confirmed(self, index);
        self.readmit_standby(now, index, out);
        self.try_handover(now, out);
    }

    /// Counts a standby toward acknowledgements again once it keeps up.
    fn readmit_standby(&mut self, now: LocalTime, index: usize, out: &mut Outbox<Ha>) {
        if hooks::updates_in_sync_set(self, now, out) || !hooks::may_join_in_sync(self, index) {
            return;
        }
        let acknowledged = self.acknowledged();
        let replication = self.config.nodes.replication;
        let lists_replicas = self.is_managed() && !self.config.agrees_in_sync() && !hooks::tracks_members(&self.config);
        let State::Master(master) = &mut self.state else { return };
        let has_caught_up = master.peers[index].keeps_up(u64::MAX);
        match (replication.mode, replication.fallback) {
            (ReplicationMode::SemiSync { standbys: needed }, Fallback::Degrade { after_us }) if master.degraded => {
                // Count the standbys that would have confirmed a write within the replication timeout.
                let state = QuorumState { is_degraded: false, ..master.quorum_state(&self.config, self.index) };
                let normal = self.config.write_quorum().confirmations(state);
                if normal.is_met_by(|standby| master.peers[standby].keeps_up(after_us)) {
                    master.degraded = false;
                    out.note(Note::Degraded { on: false, needed });
                }
            }
            (ReplicationMode::Sync, _) if !master.in_sync.has(index) && master.peers[index].linked => {
                let lag = acknowledged.saturating_sub(master.peers[index].has);
                if lag > 0 && lag <= BATCH as u32 {
                    master.joining |= 1 << index;
                } else if lag == 0 && master.proposed.is_none() {
                    let members = master.in_sync.members | 1 << index;
                    master.joining &= !(1 << index);
                    self.propose_in_sync(now, members, out);
                }
            }
            // A manager promotes only the replicas that are known to have had the data.
            _ if lists_replicas && has_caught_up && master.proposed.is_none() && !master.in_sync.has(index) => {
                let members = master.in_sync.members | 1 << index | 1 << self.index;
                self.propose_in_sync(now, members, out);
            }
            _ => {}
        }
    }

    /// Asks the standbys that have the whole log, but aren't in the in-sync set, to confirm their position again. A standby is
    /// readmitted only by a reply, and there is none while no write arrives, or while writes are rejected for lack of standbys.
    pub(super) fn poll_caught_up_standbys(&self, out: &mut Outbox<Ha>) {
        let readmits = self.config.write_quorum().uses_in_sync_set() && !hooks::owns_in_sync_set(self);
        let Some(master) = self.as_master().filter(|master| readmits && master.proposed.is_none()) else { return };
        let (epoch, before, committed) = (master.epoch, self.log.last(), hooks::announced_commit(self));
        for (index, (peer, to)) in master.peers.iter().zip(&self.config.layout.data).enumerate() {
            if peer.linked && peer.has == before.index && !master.in_sync.has(index) {
                out.stream(*to, Message::Append { epoch, before, entries: Rc::new([]), committed });
            }
        }
    }

    /// Returns the confirmations that a write needs, given this node's state as master.
    pub fn confirmations(&self, master: &Master) -> Confirmations {
        let nodes = ((1_u16 << master.peers.len()) - 1) as u8;
        let of_product = hooks::confirmations(self, master)
            .or_else(|| Some(self.scripted()?.confirmations(nodes & !(1 << self.index))));
        of_product
            .unwrap_or_else(|| self.config.write_quorum().confirmations(master.quorum_state(&self.config, self.index)))
    }

    /// Advances the commit index as far as the write quorum allows, and answers the waiting clients.
    pub(in crate::ha) fn commit(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let State::Master(master) = &self.state else { return };
        let own = match self.config.nodes.replication.durability {
            _ if self.storage().is_some() => master.stored.has,
            Durability::Received => self.log.last_index(),
            Durability::Synced | Durability::Applied => self.disk.synced,
        };
        let upto = self.confirmations(master).commit_index(own, |standby| master.peers[standby].has);
        // Inherited entries commit only together with an entry of this epoch: a node that has that entry has all
        // earlier ones, and no log without it is newer (Ongaro §5.4.2).
        if upto <= self.committed.max(master.base) {
            return;
        }
        if !self.holds_lease(now) {
            // Even if every disk has the write, this node cannot be sure that it is still master.
            return self.lease_timer(now, out);
        }
        self.committed = upto;
        self.acknowledge(out);
        self.log.compact(self.compactable());
    }

    /// Returns the last index that may have been acknowledged. A new master doesn't know which inherited entries were.
    pub fn acknowledged(&self) -> u32 {
        self.committed.max(self.as_master().map_or(0, |master| master.base))
    }

    /// Checks whether enough standbys are connected (`min-replicas-to-write`) and in sync (`min.insync.replicas`) to accept
    /// writes. Runs on each heartbeat; Redis does it once a second.
    pub(super) fn count_standbys(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let State::Master(master) = &mut self.state else { return };
        if master.epoch == 1 && master.round == 1 {
            return; // warm start: the standbys are still connecting
        }
        // A standby in a full resync doesn't count yet.
        let is_resyncing = |peer: &Peer| self.config.resync_us() > 0 && peer.behind_us.is_none();
        let are_too_few = |MinReplicas { to_write, max_lag_us }| {
            let is_connected =
                |peer: &&Peer| peer.linked && now.since(peer.heard_at) <= max_lag_us && !is_resyncing(peer);
            master.peers.iter().filter(is_connected).count() < usize::from(to_write)
        };
        let short_of_standbys = self.config.min_replicas().is_some_and(are_too_few)
            || self.config.write_quorum().is_below_minimum(master.in_sync.members);
        if std::mem::replace(&mut master.short_of_standbys, short_of_standbys) != short_of_standbys {
            out.note(Note::ShortOfStandbys { on: short_of_standbys });
        }
    }

    /// Answers the writes that have just committed.
    fn acknowledge(&mut self, out: &mut Outbox<Ha>) {
        let committed = self.committed;
        let me = self.index;
        let State::Master(master) = &mut self.state else { return };
        let epoch = master.epoch;
        let mut answered = false;
        while let Some(waiting) = master.waiting.pop_front_if(|waiting| waiting.index <= committed) {
            let pos = self.log.pos(waiting.index).unwrap_or(Pos { epoch, index: waiting.index });
            let standbys = (0..master.peers.len()).filter(|i| *i != me && master.peers[*i].has >= pos.index).count();
            let Waiting { id, attempt, from, .. } = waiting;
            out.note(Note::Acknowledged { id, pos, standbys: standbys as u8 });
            out.stream(from, Message::Response { id, attempt, answer: Answer::Done(pos), epoch });
            answered = true;
        }
        // An entry of this epoch has committed, and with it every inherited entry.
        for WaitingRead { key, id, attempt, from } in std::mem::take(&mut master.reads) {
            let answer = Answer::Done(self.log.version(key, committed));
            out.stream(from, Message::Response { id, attempt, answer, epoch });
        }
        if answered {
            self.arm_degrade(true, out);
        }
    }
}
