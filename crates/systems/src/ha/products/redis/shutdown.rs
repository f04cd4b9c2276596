//! The shutdown of a Redis 7 master (`server.c`: `prepareForShutdown`).
//!
//! It pauses writes, and waits until its replicas have acknowledged its whole offset. They report that once a second.

use ha_lab_sim::{Domain, LocalTime, MachineId, Micros, Outbox, Rng};

use crate::ha::master_standby::DataNode;
use crate::ha::message::Timer;
use crate::ha::sentinel::HELLO_US;
use crate::ha::system::Ha;

/// The interval of `serverCron`, which checks whether the master may exit.
const CRON_US: Micros = 100_000;
const ACK_US: Micros = 1_000_000;
/// The default `shutdown-timeout`.
const SHUTDOWN_TIMEOUT_US: Micros = 10_000_000;

/// Whether this is a Redis master that has replicas to wait for.
pub(crate) fn awaits_offsets(server: &DataNode) -> bool {
    super::runs(&server.config) && server.as_master().is_some_and(|master| master.peers.iter().any(|peer| peer.linked))
}

/// Whether a Sentinel's connection is blocked. Its hello message is a `PUBLISH`, which the pause holds up like a write, and
/// its pings wait behind that. The Sentinels can therefore fail over while the master is still waiting. A new
/// connection starts with a ping, which is answered.
pub(crate) fn blocks_sentinel(server: &mut DataNode, now: LocalTime, sentinel: MachineId) -> bool {
    let is_new = super::own(server)
        .new_connections
        .iter()
        .position(|peer| *peer == sentinel)
        .map(|at| super::own_mut(server).new_connections.remove(at))
        .is_some();
    if is_new || !server.shutdown.stopping || now >= server.shutdown.deadline {
        return false;
    }
    let until_hello_us =
        Rng::keyed(server.config.seed, Domain::Attempt, u64::MAX - 1, sentinel.number().into()).below(HELLO_US);
    SHUTDOWN_TIMEOUT_US - server.shutdown.deadline.since(now).min(SHUTDOWN_TIMEOUT_US) > until_hello_us
}

/// Records a Sentinel that reconnects during a stop.
pub(crate) fn connection_opened(server: &mut DataNode, peer: MachineId) {
    if server.shutdown.stopping
        && server.config.layout.sentinels.contains(&peer)
        && !super::own(server).new_connections.contains(&peer)
    {
        super::own_mut(server).new_connections.push(peer);
    }
}

/// Schedules another check if a replica still lags and there is time left. Returns whether it did.
pub(crate) fn awaits_offsets_again(server: &DataNode, now: LocalTime, out: &mut Outbox<Ha>) -> bool {
    let waits = super::runs(&server.config) && now < server.shutdown.deadline && !server.is_flushed();
    if waits {
        out.set_timer(Timer::Shutdown, CRON_US, CRON_US);
    }
    waits
}

/// Starts the wait for the replicas.
pub(crate) fn await_offsets(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    server.shutdown.deadline = now.after(SHUTDOWN_TIMEOUT_US);
    out.set_timer(Timer::Shutdown, CRON_US, CRON_US + ACK_US);
}
