//! The shutdown of a Redis 7 master (`server.c`: `prepareForShutdown`).
//!
//! It pauses writes, and waits until its replicas have acknowledged its whole offset. They report that once a second.

use ha_lab_sim::{LocalTime, Micros, Outbox};

use super::DataNode;
use crate::ha::message::Timer;
use crate::ha::product::ProductKind;
use crate::ha::system::Ha;

/// The interval of `serverCron`, which checks whether the master may exit.
const CRON_US: Micros = 100_000;
const ACK_US: Micros = 1_000_000;
/// The default `shutdown-timeout`.
const SHUTDOWN_TIMEOUT_US: Micros = 10_000_000;

impl DataNode {
    /// Whether this is a Redis master that has replicas to wait for.
    pub(super) fn awaits_offsets(&self) -> bool {
        self.config.runs(ProductKind::Redis)
            && self.as_master().is_some_and(|master| master.peers.iter().any(|peer| peer.linked))
    }

    /// Schedules another check if a replica still lags and there is time left. Returns whether it did.
    pub(super) fn awaits_offsets_again(&self, now: LocalTime, out: &mut Outbox<Ha>) -> bool {
        let waits = now < self.shutdown_deadline && !self.is_flushed();
        if waits {
            out.set_timer(Timer::Shutdown, CRON_US, CRON_US);
        }
        waits
    }

    pub(super) fn await_offsets(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        self.shutdown_deadline = now.after(SHUTDOWN_TIMEOUT_US);
        out.set_timer(Timer::Shutdown, CRON_US, CRON_US + ACK_US);
    }
}
