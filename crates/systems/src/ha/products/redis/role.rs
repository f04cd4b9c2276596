//! A data node under Redis Sentinel, which is master or replica because it was told to be.
//!
//! The node runs no failure detection and no elections. It restarts in its previous role, so a master that was replaced
//! meanwhile accepts writes again until a Sentinel notices.

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};

use super::{psync, shutdown};
use crate::ha::master_standby::{DataNode, Decided, State};
use crate::ha::message::{Message, Timer};
use crate::ha::note::StepDown;
use crate::ha::parts::durable::Write;
use crate::ha::parts::voter::AfterSync;
use crate::ha::sentinel::{self, Report};
use crate::ha::system::Ha;

/// `repl-diskless-sync-delay`: how long the master waits for more replicas before the first full sync.
const FIRST_SYNC_US: Micros = 5_000_000;
const SECOND_US: Micros = 1_000_000;

/// Starts the node for the first time, or in its previous role.
pub(crate) fn start_under_sentinels(server: &mut DataNode, now: LocalTime, first: bool, out: &mut Outbox<Ha>) {
    if first && server.index == 0 {
        server.become_master(now, 1, 0, out);
    } else if first {
        // The system was set up just now, and the data have not been copied yet.
        out.set_timer(Timer::Silence, FIRST_SYNC_US, FIRST_SYNC_US + SECOND_US);
    } else {
        server.voter.master = server.voter.voted_for.filter(|master| *master != server.me);
        if server.voter.master.is_none() {
            server.decided(now, server.next_epoch(), 1, 1, Decided::default(), out);
        }
    }
}

/// Whether to ignore a message because it comes from a master that this node doesn't follow.
pub(crate) fn ignores_message(server: &DataNode, from: MachineId, body: &Message) -> bool {
    super::has_sentinels(&server.config)
        && server.voter.master != Some(from)
        && matches!(body, Message::Heartbeat { .. } | Message::Append { .. } | Message::Copy { .. })
}

/// Handles a Sentinel's query or command.
pub(crate) fn on_sentinel_message(
    server: &mut DataNode,
    now: LocalTime,
    from: MachineId,
    message: sentinel::Message,
    out: &mut Outbox<Ha>,
) {
    use sentinel::Message as SentinelMessage;
    if shutdown::blocks_sentinel(server, now, from) {
        return;
    }
    match message {
        SentinelMessage::Ping => out.stream(from, Message::Sentinel(SentinelMessage::Pong)),
        SentinelMessage::Info => out.stream(from, Message::Sentinel(SentinelMessage::Report(report(server, now)))),
        SentinelMessage::ReplicaOf { master: Some(master), epoch } if master != server.me => {
            replicate(server, now, master, epoch, out);
        }
        SentinelMessage::FullResync if server.state == State::Standby && server.voter.master == Some(from) => {
            psync::need_full_resync(server);
        }
        // The node is already being promoted by an earlier command.
        SentinelMessage::ReplicaOf { master: None, .. }
            if matches!(server.state, State::Promoting(_)) && server.voter.master.is_some() => {}
        // Sentinels may choose an old master that has restarted and was never made a replica. Redis has nothing to do
        // then, but the lab orders logs by epoch, so it needs one newer than that of the master it replaces.
        SentinelMessage::ReplicaOf { master: None, epoch } => {
            server.step_down(now, StepDown::NewerEpoch, out);
            server.election.newest_epoch = server.election.newest_epoch.max(epoch);
            DataNode::explain_order(out);
            server.decided(now, server.next_epoch(), 1, 1, Decided::default(), out);
        }
        _ => {}
    }
}

/// Returns the reply to `INFO`.
fn report(server: &DataNode, now: LocalTime) -> Report {
    let master = server.as_master();
    let down_s = match super::own(server).link_lost_at {
        _ if master.is_some() || server.standby.linked => 0,
        // Redis counts whole seconds of its clock, which may have been set back.
        Some(at) => i32::try_from((now.us() / SECOND_US).saturating_sub(at.us() / SECOND_US)).unwrap_or(i32::MAX),
        None => -1,
    };
    Report {
        is_master: master.is_some(),
        follows: server.voter.master.filter(|_| master.is_none()),
        linked: server.standby.linked,
        down_s,
        offset: psync::replication_offset(server),
        epoch: master.map_or(server.voter.master_epoch, |master| master.epoch),
        newest: server.election.newest_epoch.max(server.voter.epoch),
    }
}

/// Makes this node a replica of `master`. The disk records that and the newest known epoch, so that no epoch is
/// ever started twice.
fn replicate(server: &mut DataNode, now: LocalTime, master: MachineId, epoch: u32, out: &mut Outbox<Ha>) {
    server.step_down(now, StepDown::Replaced, out);
    server.election.newest_epoch = server.election.newest_epoch.max(epoch);
    let epoch_promised = server.election.newest_epoch.max(server.voter.epoch);
    (server.voter.epoch, server.voter.voted_for) = (epoch_promised, Some(master));
    let promise = Write::Promise { epoch: epoch_promised, voted_for: Some(master) };
    server.disk.pending.persist(promise, AfterSync::Log(0), out);
    server.heard_from_master(now, master, epoch, out);
}

/// Handles a replication link that closed or timed out (`repl-timeout`), or starts the first sync.
pub(crate) fn link_lost(server: &mut DataNode, now: LocalTime) {
    if std::mem::take(&mut server.standby.linked) {
        super::own_mut(server).link_lost_at = Some(now);
    } else if server.voter.master.is_none() && server.state == State::Standby {
        server.voter.master = server.config.layout.data.first().copied();
    }
}
