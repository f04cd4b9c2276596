//! What each message is about, and what it carries. The reason for a decision names its messages by their topic.
//!
//! The matches for topics have no wildcard, so that a new message doesn't compile until it has one.

use ha_lab_sim::MessageBrief as _;

use crate::ha::manager::{Cmd, raft, registry, zab};
use crate::ha::message::{Message, RequestId};
use crate::ha::patroni::Call;
use crate::ha::{script, sentinel};

/// What a message is about. A request and its answer have the same topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// A client's request.
    Request,
    /// A write that a follower passes to its leader.
    Forward,
    /// Log entries, and their confirmation.
    Copy,
    /// An item that an app server stores in the cache, or deletes.
    CacheUpdate,
    /// What else a request may wait for, such as a commit or a read index.
    Serving,

    /// The renewal of a lease or a session. Of the signs of life that a system has, the first in this list keeps the role.
    KeepAlive,
    /// A Sentinel's check.
    Ping,
    /// A VRRP advertisement.
    Advert,
    /// The heartbeat of an ensemble's leader.
    LeaderHeartbeat,
    /// A master's heartbeat.
    Heartbeat,
    /// A health check of a proxy or a load balancer.
    HealthCheck,
    /// Anything else that a healthy system sends all the time.
    Routine,

    /// A pre-vote.
    PreVote,
    /// A vote.
    Vote,
    /// A question about a node's state, before a decision.
    Survey,
    /// An order to power a node off.
    Fence,
    /// A command to the manager.
    Order,
    /// A master's request that the manager give its shard to a successor.
    Transfer,
    /// A read of the manager's state, or its news.
    Watch,
    /// The notice that the manager's state has changed, which doesn't say how.
    WatchEvent,
    /// The steps in which a follower joins a new leader: it connects, accepts the epoch, gets the log, and confirms that.
    Join,
    /// The second step of joining.
    NewEpoch,
    /// The third step of joining.
    Catchup,
    /// The last step of joining.
    NewLeader,
    /// The refusal of a leader's message.
    Rejection,
    /// The message with which a master gives its role to a standby.
    Handover,
    /// The announcement of an orderly stop.
    Departure,
    /// Any other message that is sent only when something changes.
    News,
    /// A message that no real system has.
    Internal,
}

impl Topic {
    /// Returns the topic of a command to the manager.
    pub(in crate::ha) fn of_order(order: registry::RegistryCommand) -> Self {
        if matches!(order, registry::RegistryCommand::HandOver { .. }) { Self::Transfer } else { Self::Order }
    }

    /// Whether it is a part of serving clients.
    pub fn serves_clients(self) -> bool {
        self <= Self::Serving
    }

    /// Whether its messages show that their sender is alive.
    pub fn is_sign_of_life(self) -> bool {
        (Self::KeepAlive..=Self::HealthCheck).contains(&self)
    }

    /// Whether one machine asks whether another is alive.
    pub fn is_check(self) -> bool {
        matches!(self, Self::Ping | Self::HealthCheck)
    }

    /// Whether a healthy system sends such messages all the time, so that one is drawn only if it decides something.
    pub fn is_routine(self) -> bool {
        self <= Self::Routine
    }

    /// Whether it only prepares or completes a vote.
    pub fn is_formality(self) -> bool {
        matches!(self, Self::PreVote | Self::Join | Self::NewEpoch | Self::Catchup | Self::NewLeader)
    }
}

/// A topic, and whether the message is an answer.
pub(in crate::ha) type Purpose = (Topic, bool);

pub(in crate::ha) const fn says(topic: Topic) -> Purpose {
    (topic, false)
}

pub(in crate::ha) const fn answers(topic: Topic) -> Purpose {
    (topic, true)
}

pub(in crate::ha) fn vote(is_pre_vote: bool) -> Topic {
    if is_pre_vote { Topic::PreVote } else { Topic::Vote }
}

impl Message {
    /// Returns the message's topic, and whether it is an answer.
    pub fn topic(&self) -> (Topic, bool) {
        use Topic as T;
        match self {
            Self::Request { .. } => says(T::Request),
            Self::Response { .. } => answers(T::Request),
            Self::Append { .. } | Self::Copy { .. } => says(T::Copy),
            Self::AppendReply { .. } => answers(T::Copy),
            Self::AppendRefused { .. } => answers(T::Rejection),
            Self::CacheUpdate { .. } => says(T::CacheUpdate),
            Self::Heartbeat { .. } => says(T::Heartbeat),
            Self::HeartbeatReply { .. } => answers(T::Heartbeat),
            Self::Advert { .. } => says(T::Advert),
            Self::Check { .. } => says(T::HealthCheck),
            Self::CheckReply { .. } => answers(T::HealthCheck),
            Self::Accepted { .. } | Self::DnsQuery | Self::DnsAnswer { .. } => says(T::Routine),
            Self::Canvass { pre, .. } => says(vote(*pre)),
            Self::Ballot { pre, .. } => answers(vote(*pre)),
            Self::Patroni(Call::Request { .. }) => says(T::Survey),
            Self::Patroni(Call::Response { .. }) => answers(T::Survey),
            Self::Fence { .. } => says(T::Fence),
            Self::FenceReply { .. } => answers(T::Fence),
            Self::Handover { .. } => says(T::Handover),
            Self::Announce { .. }
            | Self::WhoHas
            | Self::DnsUpdate { .. }
            | Self::Follow { .. }
            | Self::LogRemoved { .. }
            | Self::Mount { .. }
            | Self::Mounted { .. }
            | Self::SetInSync { .. }
            | Self::InSyncRecorded { .. }
            | Self::Page { .. }
            | Self::Decline { .. }
            | Self::Promote { .. } => says(T::News),
            Self::Stopping { .. } => says(T::Departure),
            Self::Cooldown { .. } | Self::Group(_) => says(T::Internal),
            Self::Script(message) => match **message {
                script::Message::Own { .. } => says(T::News),
                script::Message::Labels { .. } => says(T::Internal),
            },
            Self::Shard(_, inner) => inner.topic(),
            crate::own_message!() => self.own().topic(),
            Self::Sentinel(message) => of_sentinel(*message),
        }
    }

    /// Returns the number that a [`Reason`](crate::ha::decision::Reason) names: the epoch, or the lease that it renews.
    pub fn epoch_or_lease(&self) -> u32 {
        match self {
            Self::Registry(message) if let registry::Message::KeepAlive { lease, .. } = **message => {
                lease.map_or(0, |(_, lease)| lease)
            }
            _ => self.brief().epoch,
        }
    }

    /// Returns the message without the wrapper of its shard.
    pub fn unwrapped(&self) -> &Self {
        if let Self::Shard(_, inner) = self { inner } else { self }
    }

    /// Returns the request that the message makes, forwards or answers.
    pub fn request(&self) -> Option<RequestId> {
        match self {
            Self::Request { id, .. } | Self::Response { id, .. } => Some(*id),
            Self::Raft(raft::Message::Propose { command, .. }) | Self::Zab(zab::Message::Request(command)) => {
                command.request()
            }
            _ => None,
        }
    }

    /// Returns the writes that the message copies to a log, each with its log index or zxid.
    pub fn copies(&self) -> Vec<(RequestId, u64)> {
        let placed = |(id, place): (Option<RequestId>, u64)| Some((id?, place));
        let of_record = |record: &zab::Record<_>| (Cmd::request(&record.txn), record.zxid.word());
        match self {
            Self::Append { before, entries, .. } => entries
                .iter()
                .map(|entry| entry.request)
                .zip(u64::from(before.index) + 1..)
                .filter_map(placed)
                .collect(),
            Self::Raft(raft::Message::Append { prev, entries, .. }) => {
                let request = |entry: &raft::Entry<Cmd>| match &entry.payload {
                    raft::Payload::Command(command) => command.request(),
                    raft::Payload::Noop | raft::Payload::Members(_) => None,
                };
                entries.iter().map(request).zip(u64::from(prev.index) + 1..).filter_map(placed).collect()
            }
            Self::Zab(zab::Message::Propose(record)) => placed(of_record(record)).into_iter().collect(),
            Self::Zab(zab::Message::History(records)) => records.iter().map(of_record).filter_map(placed).collect(),
            _ => Vec::new(),
        }
    }

    /// Returns the log index or zxid up to which the message confirms that entries have been received, and that they are on disk.
    pub fn confirmed(&self) -> Option<[u64; 2]> {
        match *self {
            Self::AppendReply { received, synced, .. } => Some([received.into(), synced.into()]),
            Self::Raft(raft::Message::Appended { matched, .. }) => Some([matched.into(); 2]),
            Self::Zab(zab::Message::Ack(zxid)) => Some([zxid.word(); 2]),
            _ => None,
        }
    }
}

fn of_sentinel(message: sentinel::Message) -> Purpose {
    use sentinel::Message as M;
    match message {
        M::Ping => says(Topic::Ping),
        M::Pong => answers(Topic::Ping),
        M::IsMasterDown { .. } => says(Topic::Survey),
        M::MasterDown { .. } => answers(Topic::Survey),
        M::Info | M::Report(_) | M::Hello { .. } => says(Topic::Routine),
        M::ReplicaOf { .. } | M::FullResync => says(Topic::News),
    }
}
