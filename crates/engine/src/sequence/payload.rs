//! What a message carries: a request, an answer, copies of `x`, or their confirmation.

use ha_lab_systems::ha::manager::{Cmd, raft, zab};
use ha_lab_systems::ha::message::{Brief, Kind, Message, RequestId};

/// Returns a message without the wrapper of its shard.
pub(super) fn unwrapped(message: &Message) -> &Message {
    if let Message::Shard(_, inner) = message { inner } else { message }
}

/// Returns the writes of `x` that a message copies to a log, each with its log index or zxid.
pub(super) fn copies(message: &Message) -> Vec<(RequestId, u64)> {
    let own = |(id, place): (Option<RequestId>, u64)| Some((id.filter(|id| id.own().is_some())?, place));
    let of_record = |record: &zab::Record<_>| (Cmd::request(&record.txn), record.zxid.word());
    match message {
        Message::Append { before, entries, .. } => {
            entries.iter().map(|entry| entry.request).zip(u64::from(before.index) + 1..).filter_map(own).collect()
        }
        Message::Raft(raft::Message::Append { prev, entries, .. }) => {
            let request = |entry: &raft::Entry<Cmd>| match &entry.payload {
                raft::Payload::Command(command) => command.request(),
                raft::Payload::Noop | raft::Payload::Members(_) => None,
            };
            entries.iter().map(request).zip(u64::from(prev.index) + 1..).filter_map(own).collect()
        }
        Message::Zab(zab::Message::Propose(record)) => own(of_record(record)).into_iter().collect(),
        Message::Zab(zab::Message::History(records)) => records.iter().map(of_record).filter_map(own).collect(),
        _ => Vec::new(),
    }
}

/// Returns the log index or zxid up to which a message confirms that entries have been received, and that they are on disk.
pub(super) fn confirmed(message: &Message) -> Option<[u64; 2]> {
    match *message {
        Message::AppendReply { received, synced, .. } => Some([received.into(), synced.into()]),
        Message::Raft(raft::Message::Appended { matched, .. }) => Some([matched.into(); 2]),
        Message::Zab(zab::Message::Ack(zxid)) => Some([zxid.word(); 2]),
        _ => None,
    }
}

/// Returns the request that a message makes, forwards or answers.
pub(super) fn request(message: &Message) -> Option<RequestId> {
    match message {
        Message::Request { id, .. } | Message::Response { id, .. } => Some(*id),
        Message::Raft(raft::Message::Propose { command, .. }) | Message::Zab(zab::Message::Request(command)) => {
            command.request()
        }
        _ => None,
    }
}

pub(super) fn is_request(kind: Kind) -> bool {
    matches!(kind, Kind::ReadRequest | Kind::WriteRequest)
}

pub(super) fn is_answer(kind: Kind) -> bool {
    matches!(kind, Kind::Done | Kind::NotMaster | Kind::Failed | Kind::Miss)
}

pub(super) fn is_copy(kind: Kind) -> bool {
    matches!(kind, Kind::Append | Kind::Propose | Kind::History)
}

/// Whether a message is a client's request or its answer.
pub(super) fn is_traffic(kind: Kind) -> bool {
    is_request(kind) || is_answer(kind)
}

/// Whether a healthy system sends such messages all the time, so that one is only drawn if it decides something.
pub(super) fn is_routine(brief: &Brief, body: Option<&Message>) -> bool {
    use Kind as K;
    let is_periodic = matches!(
        brief.kind,
        K::Heartbeat | K::HeartbeatReply | K::Check | K::CheckReply | K::Accepted | K::KeepAlive | K::Kept | K::Advert
    ) || matches!(
        brief.kind,
        K::Ping | K::Pong | K::Info | K::Report | K::Hello | K::DnsQuery | K::DnsAnswer
    );
    let serves_clients = is_traffic(brief.kind)
        || is_copy(brief.kind)
        || matches!(brief.kind, K::AppendReply | K::Ack | K::Commit | K::Forward | K::CacheUpdate)
        || matches!(brief.kind, K::ReadIndex | K::ReadIndexReply | K::SyncRequest | K::SyncReply);
    match body {
        // Agents call each other only before a decision.
        Some(Message::Patroni(_)) => false,
        Some(Message::Kubernetes(_)) => true,
        _ => is_periodic || serves_clients,
    }
}
