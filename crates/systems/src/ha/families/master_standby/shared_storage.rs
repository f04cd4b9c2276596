//! The data node's side of shared storage: the master writes to it, a node being promoted reads from it, and standbys
//! hold no data.
//!
//! A master caches what it has read and written. It drops the cache when it steps down, because other nodes may write
//! from then on.

use std::rc::Rc;

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use super::promotion::{Promotion, Stage};
use super::{DataNode, State};
use crate::ha::message::{Message, Timer};
use crate::ha::note::Note;
use crate::ha::parts::log::Log;
use crate::ha::system::Ha;

/// Heartbeats between two retries of writes that the storage has not confirmed.
const STORE_RETRY_BEATS: u32 = 3;

/// The shared storage's progress, as tracked by the master.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stored {
    /// Index of the next entry to send.
    pub next: u32,
    /// The last index that the storage has confirmed.
    pub has: u32,
}

impl DataNode {
    /// Returns the shared storage, if there is one.
    pub(in crate::ha) fn storage(&self) -> Option<MachineId> {
        self.config.layout.storage
    }

    /// Whether a full local disk prevents writes, which it doesn't with shared storage.
    pub(super) fn cannot_write(&self) -> bool {
        self.disk.read_only && self.storage().is_none()
    }

    /// Drops the data read from shared storage, because this node is no longer master or being promoted.
    pub(super) fn unmount(&mut self) {
        if self.storage().is_some() {
            self.log = Log::default();
            (self.disk.synced, self.committed, self.standby.matched) = (0, 0, 0);
            self.poisoned = false;
        }
    }

    /// Reserves the storage for this node and requests its log, once the service has started.
    pub(super) fn mount(&mut self, out: &mut Outbox<Ha>) {
        if let (State::Promoting(promotion), Some(storage)) = (&mut self.state, self.config.layout.storage) {
            promotion.stage = Stage::Reading;
            let epoch = promotion.epoch;
            out.stream(storage, Message::Mount { epoch });
            let heartbeat_us = self.config.nodes.detection.heartbeat_us;
            out.set_timer(Timer::Heartbeat, heartbeat_us, heartbeat_us);
        }
    }

    /// Retries an unanswered mount, since the storage may be down or the connection lost.
    pub(super) fn retry_mount(&mut self, out: &mut Outbox<Ha>) {
        if matches!(&self.state, State::Promoting(Promotion { stage: Stage::Reading, .. })) {
            self.mount(out);
        }
    }

    /// Handles a successful mount and starts the recovery.
    pub(super) fn mounted(&mut self, now: LocalTime, epoch: u32, log: &Rc<Log>, out: &mut Outbox<Ha>) {
        let State::Promoting(promotion) = &mut self.state else { return };
        if promotion.epoch != epoch || promotion.stage != Stage::Reading {
            return;
        }
        promotion.stage = Stage::Recovering;
        self.log = (**log).clone();
        let last = self.log.last();
        self.election.newest_epoch = self.election.newest_epoch.max(last.epoch);
        self.disk.synced = last.index;
        self.committed = self.log.base_index();
        out.note(Note::Mounted { pos: last });
        if let Some(pos) = self.log.poison(last.index) {
            self.poisoned = true;
            out.note(Note::Poisoned { pos });
        }
        match self.config.nodes.recovery_us {
            0 => self.recovered(now, out),
            pause => out.set_timer(Timer::Recovery, pause, pause),
        }
    }

    /// Handles a rejection by the storage, which is reserved for a newer epoch.
    pub(super) fn refused_by_storage(&mut self, epoch: u32, out: &mut Outbox<Ha>) {
        self.election.newest_epoch = self.election.newest_epoch.max(epoch);
        if matches!(&self.state, State::Promoting(promotion) if promotion.epoch < epoch) {
            self.state = State::Standby;
            self.unmount();
            out.cancel_timer(Timer::Recovery);
            out.cancel_timer(Timer::Heartbeat);
            let limit = self.silence_limit_us();
            out.set_timer(Timer::Silence, limit, limit);
        }
    }

    /// Sends the storage the entries that it lacks.
    pub(super) fn store(&mut self, out: &mut Outbox<Ha>) {
        let committed = self.committed;
        let (State::Master(master), Some(storage)) = (&mut self.state, self.config.layout.storage) else { return };
        let (epoch, stored) = (master.epoch, &mut master.stored);
        // Entries read from the storage are durable, even though this epoch has not committed them yet.
        let committed = committed.max(stored.has);
        while stored.next <= self.log.last_index() {
            // Unconfirmed entries are never compacted.
            let (Some(before), Some(entries)) = (self.log.pos(stored.next - 1), self.log.batch_after(stored.next - 1))
            else {
                return;
            };
            stored.next += entries.len() as u32;
            out.stream(storage, Message::Append { epoch, before, entries: entries.into(), committed });
        }
    }

    /// Resends unconfirmed writes every few heartbeats, since a write or its confirmation may have been lost with a
    /// connection.
    pub(super) fn retry_store(&mut self, out: &mut Outbox<Ha>) {
        if let State::Master(master) = &mut self.state
            && master.round % STORE_RETRY_BEATS == 0
        {
            master.stored.next = master.stored.has + 1;
            self.store(out);
        }
    }

    /// Handles the storage's confirmation of the entries up to `upto`.
    pub(super) fn stored(&mut self, now: LocalTime, epoch: u32, upto: u32, out: &mut Outbox<Ha>) {
        let State::Master(master) = &mut self.state else { return };
        if master.epoch != epoch {
            return;
        }
        master.stored.has = master.stored.has.max(upto);
        self.disk.synced = master.stored.has;
        self.commit(now, out);
        self.try_handover(now, out);
    }
}
