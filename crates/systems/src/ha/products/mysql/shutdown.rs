//! The shutdown of a MySQL server under MHA or orchestrator (`mysqld.cc`: `close_connections`).
//!
//! It ends the clients' sessions at once. A source with replicas then lets its dump threads send the binary log for a fixed
//! time. It doesn't look at the replicas' positions, so it neither exits sooner if they have caught up, nor later if they lag.

use ha_lab_sim::{LocalTime, Micros, Outbox};

use crate::ha::master_standby::DataNode;
use crate::ha::message::Timer;
use crate::ha::system::Ha;

/// How long the dump threads outlive the other sessions: `dump_thread_kill_retries` sleeps of one second.
const DUMP_THREADS_US: Micros = 8_000_000;

/// Whether this is a source to which a replica is connected.
pub(crate) fn has_dump_threads(server: &DataNode) -> bool {
    server.config.has_external_monitor()
        && server.storage().is_none()
        && server.as_master().is_some_and(|master| master.peers.iter().any(|peer| peer.linked))
}

/// Starts the time for which the dump threads go on.
pub(crate) fn await_dump_threads(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    server.shutdown.deadline = now.after(DUMP_THREADS_US);
    out.set_timer(Timer::Shutdown, DUMP_THREADS_US, DUMP_THREADS_US);
}

/// Whether the heartbeats, which stand in for the monitor's checks, have ended because of a shutdown. They also feed the
/// replicas' own timeout, which must not expire while the dump threads are running.
pub(crate) fn fails_monitor_checks(server: &DataNode, now: LocalTime) -> bool {
    let replica_timeout_us = server.config.monitor().map_or(0, |monitor| monitor.replica_timeout_us);
    server.shutdown.stopping
        && server.config.has_external_monitor()
        && (replica_timeout_us == 0 || server.shutdown.deadline.since(now) < replica_timeout_us)
}
