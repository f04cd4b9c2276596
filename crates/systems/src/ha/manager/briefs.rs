//! Summaries of an ensemble's messages, for the trace and the visualization.
//!
//! Raft messages reuse the master-standby kinds where the meaning is the same: appends, heartbeats, votes. Zab messages
//! keep their own names, except that pings count as heartbeats and snapshots as copies. A message forwarded between
//! members keeps the kind that it has between client and member.

use ha_lab_sim::MessageBrief;

use super::registry::{self, Outcome, RegistryCommand};
use super::service::{Cmd, Ensemble};
use super::{raft, tree, zab};
use crate::ha::brief::{Brief, Kind};
use crate::ha::message::Refusal;

fn is_probe(cmd: &Cmd) -> bool {
    cmd.request().is_some_and(|id| id.canary)
}

pub(in crate::ha) fn raft_brief(message: &raft::Message<Cmd>) -> Brief {
    use raft::Message as M;
    let of = |kind, number, count| Brief { kind, canary: false, epoch: message.term(), number, count, lane: 0 };
    match message {
        M::RequestVote { last, pre, .. } => of(Kind::Canvass, last.index, u32::from(*pre)),
        M::Vote { granted: true, pre, .. } => of(Kind::VoteGranted, 0, u32::from(*pre)),
        M::Vote { granted: false, pre, .. } => of(Kind::VoteRefused, Refusal::None as u32, u32::from(*pre)),
        M::Append { prev, entries, .. } => {
            let probes = |entry: &raft::Entry<Cmd>| match &entry.payload {
                raft::Payload::Command(cmd) => is_probe(cmd),
                raft::Payload::Noop | raft::Payload::Members(_) => false,
            };
            let canary = !entries.is_empty() && entries.iter().all(probes);
            Brief { canary, ..of(Kind::Append, prev.index, entries.len() as u32) }
        }
        M::Appended { matched, .. } => of(Kind::AppendReply, *matched, *matched),
        M::AppendRefused { hint, .. } => of(Kind::AppendRefused, hint.index, hint.term),
        M::Heartbeat { commit, round, .. } => of(Kind::Heartbeat, *round, *commit),
        M::HeartbeatReply { round, .. } => of(Kind::HeartbeatReply, *round, 0),
        M::InstallSnapshot { snapshot, .. } => of(Kind::Copy, snapshot.pos.index, snapshot.pos.term),
        M::TimeoutNow { .. } => of(Kind::Handover, 0, 0),
        M::ReadIndex { ctx, .. } => of(Kind::ReadIndex, *ctx as u32, 0),
        M::Hello { answer, .. } => of(if *answer { Kind::CheckReply } else { Kind::Check }, 0, 0),
        M::Propose { command, .. } => Brief { canary: is_probe(command), ..of(Kind::Forward, 0, 0) },
        M::ReadIndexReply { index, .. } => of(Kind::ReadIndexReply, index.unwrap_or(0), u32::from(index.is_some())),
    }
}

pub(in crate::ha) fn zab_brief(message: &zab::Message<Ensemble>) -> Brief {
    use zab::Message as M;
    let short = message.brief();
    let of = |kind| Brief { kind, canary: false, epoch: short.epoch, number: short.zxid.counter(), count: 0, lane: 0 };
    match message {
        M::Notification(notification) => Brief {
            kind: Kind::Notification,
            canary: false,
            epoch: notification.vote.peer_epoch,
            number: notification.vote.leader.number().into(),
            count: notification.state as u32 | notification.vote.round << 8,
            lane: 0,
        },
        M::FollowerInfo { .. } => of(Kind::FollowerInfo),
        M::Refused => of(Kind::NotLeading),
        M::LeaderInfo { .. } => of(Kind::LeaderInfo),
        M::AckEpoch { .. } => of(Kind::AckEpoch),
        M::Diff { .. } => of(Kind::Diff),
        M::Trunc { .. } => of(Kind::Trunc),
        M::Snap { .. } => of(Kind::Copy),
        M::History(records) => Brief { count: records.len() as u32, ..of(Kind::History) },
        M::NewLeader { .. } => of(Kind::NewLeader),
        M::UpToDate => of(Kind::UpToDate),
        M::Propose(record) => Brief { canary: is_probe(&record.txn), ..of(Kind::Propose) },
        M::Ack(_) => of(Kind::Ack),
        M::Commit(_) => of(Kind::Commit),
        M::Designate(leader) => Brief { number: leader.number().into(), ..of(Kind::Designate) },
        M::Ping => of(Kind::Heartbeat),
        M::Pong(_) => of(Kind::HeartbeatReply),
        M::Request(cmd) => Brief { canary: is_probe(cmd), ..of(Kind::Forward) },
        M::SyncRequest(ctx) => Brief { number: *ctx as u32, ..of(Kind::SyncRequest) },
        M::SyncReply(ctx) => Brief { number: *ctx as u32, ..of(Kind::SyncReply) },
    }
}

pub(in crate::ha) fn registry_brief(message: &registry::Message) -> Brief {
    use registry::Message as M;
    let of = |kind, number, count| Brief { kind, canary: false, epoch: 0, number, count, lane: 0 };
    match message {
        M::Watch { has, .. } => of(Kind::Watch, *has, 0),
        M::Map(map) => of(Kind::Map, map.revision(), 0),
        M::Fired { revision } => of(Kind::WatchFired, *revision, 0),
        M::KeepAlive { round, claim, .. } => of(Kind::KeepAlive, *round, claim.map_or(0, |(_, lease)| lease)),
        M::ForwardKeepAlive { round, claim, .. } => of(Kind::KeepAlive, *round, claim.1),
        M::Kept { round } | M::ForwardKept { round, kept: true, .. } => of(Kind::Kept, *round, 0),
        M::ForwardKept { claim, kept: false, .. } => of(Kind::ClaimGone, claim.1, 0),
        M::Gone { lease } => of(Kind::ClaimGone, *lease, 0),
        M::Order { order, .. } | M::ForwardOrder { order, .. } => command_brief(*order),
        M::Ordered { outcome: Outcome::Done(revision), .. } => of(Kind::Ordered, *revision, 1),
        M::Ordered { outcome: Outcome::Refused, .. } => of(Kind::Ordered, 0, 0),
        M::Look { path, watch, .. } => of(Kind::Look, path.number().map_or(0, |number| number + 1), u32::from(*watch)),
        M::Found { found, .. } => of(Kind::Found, found.children.len() as u32, u32::from(found.node.is_some())),
        M::NodeFired { path, event } => {
            of(Kind::NodeFired, path.number().map_or(0, |number| number + 1), *event as u32)
        }
        M::Unavailable => of(Kind::Unavailable, 0, 0),
        M::TooNew => of(Kind::TooNew, 0, 0),
    }
}

/// Summarizes a registry command: its token, its worker or shard, and its kind.
fn command_brief(order: RegistryCommand) -> Brief {
    let (epoch, number, count) = match order {
        RegistryCommand::Grant { worker, .. } => (0, worker, 1),
        RegistryCommand::Revoke { worker, lease } => (lease, worker, 2),
        RegistryCommand::Record { shard, token, .. } => (token, shard, 3),
        RegistryCommand::HandOver { shard, token, .. } => (token, shard, 4),
        RegistryCommand::Drain { worker, on: true } => (0, worker, 5),
        RegistryCommand::Drain { worker, on: false } => (0, worker, 6),
        RegistryCommand::AcceptLoss { shard } => (0, shard, 7),
        RegistryCommand::Resume { worker, .. } => (0, worker, 11),
        RegistryCommand::Lapse { worker, lease, .. } => (lease, worker, 12),
        RegistryCommand::RevokeAll { workers, upto } => (upto, workers, 13),
        RegistryCommand::Fitness { worker, fit } => (0, worker, 14 + u32::from(fit)),
        RegistryCommand::Position { token, .. } => (token, 0, 16),
        RegistryCommand::Tree { by: (worker, _), op: tree::Op::Create { .. } } => (0, worker, 8),
        RegistryCommand::Tree { by: (worker, _), op: tree::Op::Set { .. } } => (0, worker, 9),
        RegistryCommand::Tree { by: (worker, _), op: tree::Op::Delete { .. } } => (0, worker, 10),
    };
    Brief { kind: Kind::Order, canary: false, epoch, number: number.into(), count, lane: 0 }
}
