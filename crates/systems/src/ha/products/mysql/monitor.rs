//! The rules by which an external monitor (MHA, orchestrator) holds a failover back.
//!
//! The monitor is not a machine of its own: the standbys apply its rules. The time of the last failover, which the real
//! monitor stores, is passed from the master to its standbys and kept on their disks. A promotion by hand ignores both rules.

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};

use super::Server;
use crate::ha::decision::{Decision, Explain as _, Reason, Role};
use crate::ha::master_standby::{DataNode, State};
use crate::ha::message::{Message, Timer};
use crate::ha::note::{Deferral, Note};
use crate::ha::parts::durable::Write;
use crate::ha::parts::voter::AfterSync;
use crate::ha::system::Ha;

/// Returns what keeps this standby from starting a failover that is otherwise due, and for how much longer.
pub fn deferral(server: &DataNode, now: LocalTime) -> Option<(Deferral, Micros)> {
    let monitor = server.config.monitor().filter(|_| server.state == State::Standby)?;
    let (why, left_us) = if server.voter.suspects {
        (Deferral::Cooldown, if was_last_master(server) { 0 } else { super::own(server).cooldown_until.since(now) })
    } else {
        let silent_us = now.since(server.voter.detector.heard_at());
        let is_due = silent_us >= server.silence_limit_us() && !super::own(server).link_reset;
        (Deferral::StillConnected, if is_due { monitor.replica_timeout_us.saturating_sub(silent_us) } else { 0 })
    };
    (left_us > 0).then_some((why, left_us))
}

/// Returns true if the failover is held back. `timer` then fires when it no longer is.
pub(crate) fn defers(server: &DataNode, now: LocalTime, rule: Deferral, timer: Timer, out: &mut Outbox<Ha>) -> bool {
    let Some((why, left_us)) = deferral(server, now).filter(|(why, _)| *why == rule) else { return false };
    out.note(Note::FailoverDeferred { why, left_us });
    let suspicion = (why == Deferral::Cooldown).then_some(Reason::Own(Role::Suspects));
    out.means(|| (Decision::Defers(why), suspicion.into_iter().collect()));
    out.set_timer(timer, left_us, left_us);
    true
}

/// The master's machine has closed the replication connection, which confirms its failure.
pub(crate) fn confirm_failure(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    if matches!(deferral(server, now), Some((Deferral::StillConnected, _))) {
        out.set_timer(Timer::Silence, 0, 0);
    }
    if let Some(own) = server.product.get_mut::<Server>() {
        own.link_reset = true;
    }
}

/// Records that the standby opens a new replication connection.
pub fn reconnect(server: &mut DataNode) {
    if let Some(own) = server.product.get_mut::<Server>() {
        own.link_reset = false;
    }
}

/// Starts the cooldown after this node wins an automatic failover.
pub(crate) fn start_cooldown(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    let cooldown_us = server.config.monitor().map_or(0, |monitor| monitor.cooldown_us);
    if cooldown_us > 0 && log_has_master(server) && !was_last_master(server) {
        block_failover(server, now.after(cooldown_us), out);
    }
}

/// Blocks automatic failovers until this time, also across restarts.
pub(crate) fn block_failover(server: &mut DataNode, until: LocalTime, out: &mut Outbox<Ha>) {
    super::own_mut(server).cooldown_until = until;
    server.disk.pending.persist(Write::Cooldown(until), AfterSync::Log(0), out);
}

/// Tells a standby that has just connected about the cooldown.
pub(crate) fn share_cooldown(server: &DataNode, now: LocalTime, standby: MachineId, out: &mut Outbox<Ha>) {
    let left_us = server.product.get::<Server>().map_or(0, |own| own.cooldown_until.since(now));
    if left_us > 0 {
        out.stream(standby, Message::Cooldown { left_us });
    }
}

/// False for the first election after a cold start, which is not a failover.
fn log_has_master(server: &DataNode) -> bool {
    server.voter.master.is_some() || server.log.last_index() > 0
}

/// Whether this is a source that has restarted. The monitor's checks then succeed again, so it stays the source unless a failover
/// has begun. The votes of its replicas stand in for that condition.
pub(crate) fn resumes_as_source(server: &DataNode) -> bool {
    server.config.rejoins_by_hand() && was_last_master(server)
}

/// Whether this node has restarted and was the last master that it knows of. Resuming that role is not a failover.
fn was_last_master(server: &DataNode) -> bool {
    server.voter.master.is_none() && server.config.layout.owner_of(server.log.last().epoch.max(1)) == server.index
}
