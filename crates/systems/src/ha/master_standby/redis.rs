//! The shutdown of a Redis 7 master (`server.c`: `prepareForShutdown`).
//!
//! It pauses writes, and waits until its replicas have acknowledged its whole offset. They report that once a second.

use ha_lab_sim::{LocalTime, Micros, Outbox};

use super::DataNode;
use crate::ha::message::Timer;
use crate::ha::program::Program;
use crate::ha::system::Ha;

/// The interval of `serverCron`, which checks whether the master may exit.
const CRON_US: Micros = 100_000;
const ACK_US: Micros = 1_000_000;
/// The default `shutdown-timeout`.
const SHUTDOWN_TIMEOUT_US: Micros = 10_000_000;

impl DataNode {
    /// Whether this is a Redis master that has replicas to wait for.
    pub(super) fn awaits_offsets(&self) -> bool {
        self.config.runs(Program::Redis)
            && self.as_master().is_some_and(|master| master.peers.iter().any(|peer| peer.linked))
    }

    pub(super) fn await_offsets(&self, now: LocalTime, out: &mut Outbox<Ha>) {
        let mut linked = self.as_master().into_iter().flat_map(|master| &master.peers).filter(|peer| peer.linked);
        if linked.any(|peer| peer.has < self.committed && now.since(peer.heard_at) > ACK_US) {
            out.set_timer(Timer::Shutdown, SHUTDOWN_TIMEOUT_US, SHUTDOWN_TIMEOUT_US);
        } else {
            out.set_timer(Timer::Shutdown, CRON_US, CRON_US + ACK_US);
        }
    }
}
