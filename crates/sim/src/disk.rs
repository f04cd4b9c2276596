//! A disk with a write cache: a write is durable only once its sync completes.
//!
//! Writes queue up, and one sync covers all queued writes (group commit). After a process crash the operating system finishes
//! them. A machine crash loses queued writes but not the sync in progress. A power loss loses both.

use super::limits;
use super::system::System;
use super::time::Micros;

/// The sequence number of a write on one machine; later writes have greater tickets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ticket(u64);

impl Ticket {
    /// The ticket of the first write.
    pub const FIRST: Self = Self(1);

    /// The ticket of the write after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// Returns the sequence number.
    pub const fn number(self) -> u64 {
        self.0
    }
}

/// One machine's disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Disk<S: System> {
    image: S::Durable,
    syncing: Vec<(Ticket, S::Write)>,
    waiting: Vec<(Ticket, S::Write)>,
    /// Time of one sync on a healthy disk.
    sync_us: Micros,
    /// 1000 is normal; 5000 makes a sync take five times as long.
    slow_permille: u32,
    full: bool,
}

impl<S: System> Disk<S> {
    pub(super) fn new(image: S::Durable, sync_us: Micros) -> Self {
        Self { image, syncing: Vec::new(), waiting: Vec::new(), sync_us, slow_permille: 1000, full: false }
    }

    /// Returns the state that would survive a power loss now.
    pub fn image(&self) -> &S::Durable {
        &self.image
    }

    /// Returns the number of writes that a power loss now would lose.
    pub fn unsynced(&self) -> usize {
        self.syncing.len() + self.waiting.len()
    }

    /// Whether writes fail.
    pub fn is_full(&self) -> bool {
        self.full
    }

    /// Returns the slowdown in thousandths; 1000 is normal.
    pub fn slow_permille(&self) -> u32 {
        self.slow_permille
    }

    /// Returns the time of one sync, including the slowdown.
    pub fn sync_us(&self) -> Micros {
        self.sync_us.saturating_mul(u64::from(self.slow_permille)) / 1000
    }

    pub(super) fn set_full(&mut self, full: bool) {
        self.full = full;
    }

    pub(super) fn set_slow(&mut self, permille: u32) {
        self.slow_permille = permille.max(1);
    }

    /// Queues a write. Returns false if the disk or its queue is full.
    pub(super) fn accept(&mut self, ticket: Ticket, write: S::Write) -> bool {
        if self.full || self.waiting.len() >= limits::DISK_QUEUE {
            return false;
        }
        self.waiting.push((ticket, write));
        true
    }

    /// Starts syncing all queued writes, unless a sync is in progress. Returns its duration.
    pub(super) fn begin_sync(&mut self) -> Option<Micros> {
        if !self.syncing.is_empty() || self.waiting.is_empty() {
            return None;
        }
        std::mem::swap(&mut self.syncing, &mut self.waiting);
        Some(self.sync_us())
    }

    /// Completes the sync by applying its writes to the image. Returns the last ticket.
    pub(super) fn end_sync(&mut self) -> Option<Ticket> {
        let mut last = None;
        for (ticket, write) in self.syncing.drain(..) {
            S::write(&mut self.image, write);
            last = Some(ticket);
        }
        last
    }

    /// Applies all pending writes, as the operating system does after a process crash.
    pub(super) fn flush(&mut self) {
        self.end_sync();
        std::mem::swap(&mut self.syncing, &mut self.waiting);
        self.end_sync();
    }

    /// Simulates a machine crash: only the sync in progress completes. Returns the number of lost writes.
    pub(super) fn crash(&mut self) -> usize {
        self.end_sync();
        self.power_loss()
    }

    /// Simulates a power loss: all unsynced writes are lost. Returns their number.
    pub(super) fn power_loss(&mut self) -> usize {
        S::lose_page_cache(&mut self.image);
        std::mem::take(&mut self.syncing).len() + std::mem::take(&mut self.waiting).len()
    }

    /// Returns the image for offline changes, while no process can write to it.
    pub(super) fn image_mut(&mut self) -> &mut S::Durable {
        &mut self.image
    }

    pub(super) fn wipe(&mut self) {
        self.power_loss();
        self.image = S::wipe(&self.image);
    }
}
