//! Summaries of an ensemble's messages, for the trace and the visualization.
//!
//! Raft messages reuse the master-standby kinds where the meaning is the same: appends, heartbeats, votes. Zab messages
//! keep their own names, except that pings count as heartbeats and snapshots as copies. A message forwarded between
//! members keeps the kind that it has between client and member.

use ha_lab_sim::MessageBrief;

use super::registry::{self, Outcome, RegistryCommand};
use super::service::{Cmd, Ensemble};
use super::{raft, tree, zab};
use crate::ha::message::Refusal;
use crate::ha::vocabulary::brief::{Brief, CommandKind, Kind};

fn is_probe(cmd: &Cmd) -> bool {
    cmd.request().is_some_and(|id| id.is_probe)
}

pub(in crate::ha) fn raft_brief(message: &raft::Message<Cmd>) -> Brief {
    use raft::Message as M;
    let summary = |kind, number, encoded_detail| Brief {
        kind,
        is_probe: false,
        epoch: message.term(),
        number,
        encoded_detail,
        lane: 0,
    };
    match message {
        M::RequestVote { last, pre, .. } => summary(Kind::Canvass, last.index, u32::from(*pre)),
        M::Vote { granted: true, pre, .. } => summary(Kind::VoteGranted, 0, u32::from(*pre)),
        M::Vote { granted: false, pre, .. } => summary(Kind::VoteRefused, Refusal::None as u32, u32::from(*pre)),
        M::Append { prev, entries, .. } => {
            let is_probe_entry = |entry: &raft::Entry<Cmd>| match &entry.payload {
                raft::Payload::Command(cmd) => is_probe(cmd),
                raft::Payload::Noop | raft::Payload::Members(_) => false,
            };
            let is_probe = !entries.is_empty() && entries.iter().all(is_probe_entry);
            Brief { is_probe, ..summary(Kind::Append, prev.index, entries.len() as u32) }
        }
        M::Appended { matched, .. } => summary(Kind::AppendReply, *matched, *matched),
        M::AppendRefused { hint, .. } => summary(Kind::AppendRefused, hint.index, hint.term),
        M::Heartbeat { commit, round, .. } => summary(Kind::Heartbeat, *round, *commit),
        M::HeartbeatReply { round, .. } => summary(Kind::HeartbeatReply, *round, 0),
        M::InstallSnapshot { snapshot, .. } => summary(Kind::Copy, snapshot.pos.index, snapshot.pos.term),
        M::TimeoutNow { .. } => summary(Kind::Handover, 0, 0),
        M::ReadIndex { ctx, .. } => summary(Kind::ReadIndex, *ctx as u32, 0),
        M::Hello { answer, .. } => summary(if *answer { Kind::CheckReply } else { Kind::Check }, 0, 0),
        M::Propose { command, .. } => Brief { is_probe: is_probe(command), ..summary(Kind::Forward, 0, 0) },
        M::ReadIndexReply { index, .. } => {
            summary(Kind::ReadIndexReply, index.unwrap_or(0), u32::from(index.is_some()))
        }
    }
}

pub(in crate::ha) fn zab_brief(message: &zab::Message<Ensemble>) -> Brief {
    use zab::Message as M;
    let zab_summary = message.brief();
    let summary = |kind| Brief {
        kind,
        is_probe: false,
        epoch: zab_summary.epoch,
        number: zab_summary.zxid.counter(),
        encoded_detail: 0,
        lane: 0,
    };
    match message {
        M::Notification(notification) => Brief {
            kind: Kind::Notification,
            is_probe: false,
            epoch: notification.vote.peer_epoch,
            number: notification.vote.leader.number().into(),
            encoded_detail: notification.state as u32 | notification.vote.round << 8,
            lane: 0,
        },
        M::FollowerInfo { .. } => summary(Kind::FollowerInfo),
        M::Refused => summary(Kind::NotLeading),
        M::LeaderInfo { .. } => summary(Kind::LeaderInfo),
        M::AckEpoch { .. } => summary(Kind::AckEpoch),
        M::Diff { .. } => summary(Kind::Diff),
        M::Trunc { .. } => summary(Kind::Trunc),
        M::Snap { .. } => summary(Kind::Copy),
        M::History(records) => Brief { encoded_detail: records.len() as u32, ..summary(Kind::History) },
        M::NewLeader { .. } => summary(Kind::NewLeader),
        M::UpToDate => summary(Kind::UpToDate),
        M::Propose(record) => Brief { is_probe: is_probe(&record.txn), ..summary(Kind::Propose) },
        M::Ack(_) => summary(Kind::Ack),
        M::Commit(_) => summary(Kind::Commit),
        M::Designate(leader) => Brief { number: leader.number().into(), ..summary(Kind::Designate) },
        M::Ping => summary(Kind::Heartbeat),
        M::Pong(_) => summary(Kind::HeartbeatReply),
        M::Request(cmd) => Brief { is_probe: is_probe(cmd), ..summary(Kind::Forward) },
        M::SyncRequest(ctx) => Brief { number: *ctx as u32, ..summary(Kind::SyncRequest) },
        M::SyncReply(ctx) => Brief { number: *ctx as u32, ..summary(Kind::SyncReply) },
    }
}

pub(in crate::ha) fn registry_brief(message: &registry::Message) -> Brief {
    use registry::Message as M;
    let summary =
        |kind, number, encoded_detail| Brief { kind, is_probe: false, epoch: 0, number, encoded_detail, lane: 0 };
    match message {
        M::Watch { has, .. } => summary(Kind::Watch, *has, 0),
        M::Map(map) => summary(Kind::Map, map.revision(), 0),
        M::Fired { revision } => summary(Kind::WatchFired, *revision, 0),
        M::KeepAlive { round, lease, .. } => summary(Kind::KeepAlive, *round, lease.map_or(0, |(_, lease)| lease)),
        M::ForwardKeepAlive { round, lease, .. } => summary(Kind::KeepAlive, *round, lease.1),
        M::Kept { round } | M::ForwardKept { round, kept: true, .. } => summary(Kind::Kept, *round, 0),
        M::ForwardKept { lease, kept: false, .. } => summary(Kind::LeaseGone, lease.1, 0),
        M::Gone { lease } => summary(Kind::LeaseGone, *lease, 0),
        M::Order { order: command, .. } | M::ForwardOrder { order: command, .. } => command_brief(*command),
        M::Ordered { outcome: Outcome::Done(revision), .. } => summary(Kind::Ordered, *revision, 1),
        M::Ordered { outcome: Outcome::Refused, .. } => summary(Kind::Ordered, 0, 0),
        M::Look { path, watch, .. } => {
            summary(Kind::Look, path.number().map_or(0, |number| number + 1), u32::from(*watch))
        }
        M::Found { found, .. } => summary(Kind::Found, found.children.len() as u32, u32::from(found.node.is_some())),
        M::NodeFired { path, event } => {
            summary(Kind::NodeFired, path.number().map_or(0, |number| number + 1), *event as u32)
        }
        M::Unavailable => summary(Kind::Unavailable, 0, 0),
        M::TooNew => summary(Kind::TooNew, 0, 0),
    }
}

/// Summarizes a registry command: its token, its worker or shard, and its kind.
fn command_brief(command: RegistryCommand) -> Brief {
    let (epoch, number, kind) = match command {
        RegistryCommand::Grant { worker, .. } => (0, worker, CommandKind::Grant),
        RegistryCommand::Revoke { worker, lease } => (lease, worker, CommandKind::Revoke),
        RegistryCommand::Record { shard, token, .. } => (token, shard, CommandKind::Record),
        RegistryCommand::HandOver { shard, token, .. } => (token, shard, CommandKind::HandOver),
        RegistryCommand::Drain { worker, on: true } => (0, worker, CommandKind::Drain),
        RegistryCommand::Drain { worker, on: false } => (0, worker, CommandKind::Undrain),
        RegistryCommand::AcceptLoss { shard } => (0, shard, CommandKind::AcceptLoss),
        RegistryCommand::Resume { worker, .. } => (0, worker, CommandKind::Resume),
        RegistryCommand::Lapse { worker, lease, .. } => (lease, worker, CommandKind::Lapse),
        RegistryCommand::RevokeAll { workers, upto } => (upto, workers, CommandKind::RevokeAll),
        RegistryCommand::Patroni { token, .. } => (token, 0, CommandKind::Patroni),
        RegistryCommand::Acquire { token, worker, .. } => (token, worker, CommandKind::Acquire),
        RegistryCommand::Fitness { worker, fit } => {
            (0, worker, if fit { CommandKind::Fit } else { CommandKind::Unfit })
        }
        RegistryCommand::Position { token, .. } => (token, 0, CommandKind::Position),
        RegistryCommand::Tree { by: (worker, _), op: tree::Op::Create { .. } } => (0, worker, CommandKind::Create),
        RegistryCommand::Tree { by: (worker, _), op: tree::Op::Set { .. } } => (0, worker, CommandKind::Set),
        RegistryCommand::Tree { by: (worker, _), op: tree::Op::Delete { .. } } => (0, worker, CommandKind::Delete),
    };
    Brief { kind: Kind::Order, is_probe: false, epoch, number: number.into(), encoded_detail: kind as u32, lane: 0 }
}
