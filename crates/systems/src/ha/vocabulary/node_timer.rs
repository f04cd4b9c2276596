//! The timers of a data node that shares a worker with others.

use serde::Serialize;

use crate::ha::message::Timer;

/// A timer of a data node that shares a worker with others. Each variant matches the plain timer of the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
#[expect(missing_docs, reason = "each is the timer of the same name")]
pub enum NodeTimer {
    Heartbeat = 1,
    Silence,
    Canvass,
    Lease,
    LeaseWait,
    Recovery,
    Fence,
    Degrade,
    Failback,
    Switchover,
    Backup,
    Restore,
    DiskRetry,
    DelayedWrite,
    Apply,
}

impl NodeTimer {
    const ALL: [(Timer, Self); 15] = [
        (Timer::Heartbeat, Self::Heartbeat),
        (Timer::Silence, Self::Silence),
        (Timer::Canvass, Self::Canvass),
        (Timer::Lease, Self::Lease),
        (Timer::LeaseWait, Self::LeaseWait),
        (Timer::Recovery, Self::Recovery),
        (Timer::Fence, Self::Fence),
        (Timer::Degrade, Self::Degrade),
        (Timer::Failback, Self::Failback),
        (Timer::Switchover, Self::Switchover),
        (Timer::Backup, Self::Backup),
        (Timer::Restore, Self::Restore),
        (Timer::DiskRetry, Self::DiskRetry),
        (Timer::DelayedWrite, Self::DelayedWrite),
        (Timer::Apply, Self::Apply),
    ];

    /// Converts a data node's plain timer.
    pub fn of(timer: Timer) -> Self {
        Self::ALL.iter().find(|(plain, _)| *plain == timer).expect("a data node sets no other timers").1
    }

    /// Converts back to the plain timer.
    pub fn plain(self) -> Timer {
        Self::ALL.iter().find(|(_, node_timer)| *node_timer == self).expect("ALL lists every timer").0
    }
}
