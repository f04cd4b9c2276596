//! A member that blocks on its disk, as etcd does.
//!
//! etcd ticks, sends messages and syncs its log in one loop (`etcdserver/raft.go`, `raftNode.start`). During a sync it still
//! receives messages, but it sends none and drops its ticks. So a leader whose disk stalls sends no heartbeats, and is replaced.
//!
//! Only syncs that take longer than a heartbeat interval block the member here. Shorter ones would delay a message by a few
//! milliseconds, and change no election.

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};

use super::super::raft::{Config, Message, Timer, Timing};
use super::super::service::Cmd;
use crate::ha::limits::{HELD_MESSAGES, Limit};
use crate::ha::note::Note;
use crate::ha::system::Ha;

/// The number of waiting messages from which on only those with a client's request are kept. Raft repeats the others.
const HELD: usize = 256;

/// The sync in progress, and the messages that wait for it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Stall {
    sync_started_at: Option<LocalTime>,
    held: Vec<(MachineId, Message<Cmd>)>,
}

impl Stall {
    /// Records a write. It starts a sync unless one is in progress.
    pub(super) fn wrote(&mut self, now: LocalTime) {
        self.sync_started_at.get_or_insert(now);
    }

    /// Whether the member is blocked.
    pub(super) fn blocks(&self, now: LocalTime, config: &Config) -> bool {
        config.blocks_on_disk
            && self.sync_started_at.is_some_and(|started_at| now.since(started_at) > config.timing.heartbeat_us())
    }

    /// Keeps a message until the sync completes.
    pub(super) fn hold(&mut self, to: MachineId, message: Message<Cmd>, out: &mut Outbox<Ha>) {
        let has_request =
            matches!(message, Message::Propose { .. } | Message::ReadIndex { .. } | Message::ReadIndexReply { .. });
        if self.held.len() < if has_request { HELD_MESSAGES } else { HELD } {
            self.held.push((to, message));
        } else if has_request {
            out.note(Note::LimitReached(Limit::HeldMessages));
        }
    }

    /// Ends the sync, and returns the messages that waited for it. If more writes are pending, their sync begins.
    pub(super) fn end(&mut self, now: LocalTime, writes_pending: bool) -> Vec<(MachineId, Message<Cmd>)> {
        self.sync_started_at = writes_pending.then_some(now);
        std::mem::take(&mut self.held)
    }
}

/// The range with which a timer starts over if it fires while the member is blocked.
pub(super) fn restart_us(timer: Timer, timing: Timing) -> (Micros, Micros) {
    match timer {
        Timer::Election => timing.election_us(),
        Timer::Heartbeat => (timing.heartbeat_us(), timing.heartbeat_us()),
        Timer::Lease | Timer::Quorum | Timer::Transfer | Timer::CatchUp | Timer::Disk => timing.lease_us(),
    }
}
