//! The last number of a message's summary, with the type and the name that its kind gives it.

use std::ops::RangeInclusive;

use super::{Brief, Kind};
use crate::ha::manager::{tree, zab};

/// What a summary says about its message, besides the epoch and the main number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detail {
    /// Nothing that is read back. The trace may still have a number.
    None,
    /// The attempt of a request or of its response, from 0.
    Attempt(u32),
    /// The number of log entries in the message.
    Entries(u32),
    /// A heartbeat's log index: the master's last, or a Raft leader's commit index.
    Index(u32),
    /// The index up to which a standby has synced its log.
    Synced(u32),
    /// The members of an in-sync set, as a bit set.
    InSync(u8),
    /// The lease that a keep-alive renews.
    Lease(u32),
    /// A vote request or a vote, in an election or only in a pre-vote.
    #[expect(missing_docs, reason = "the variant describes it")]
    Vote { is_pre_vote: bool },
    /// The state of the sender of a Zab notification, and its election round.
    Election(zab::PeerState, u32),
    /// The command for the registry.
    Command(CommandKind),
    /// The change of a watched znode.
    Watch(tree::Event),
    /// A health check that is deep.
    Deep,
    /// The answer of a healthy node to a health check.
    Healthy,
    /// An announcement of the virtual IP that answers a query.
    Asked,
    /// A cache update that stores its item, instead of deleting it.
    Stores,
    /// The answer to a fencing order, a registry command or a read index that has succeeded.
    Succeeded,
    /// A read of a znode that sets a watch.
    SetsWatch,
    /// The answer about a znode that exists.
    Exists,
    /// The `INFO` reply of a master.
    FromMaster,
    /// A Sentinel's question about the master that also asks for a vote.
    AsksForVote,
    /// A Sentinel's answer that the master is down.
    MasterIsDown,
}

/// The kind of a registry command. The trace has these numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "each is the command of the same name, or its opposite")]
pub enum CommandKind {
    Grant = 1,
    Revoke,
    Record,
    HandOver,
    Drain,
    Undrain,
    AcceptLoss,
    Create,
    Set,
    Delete,
    Resume,
    Lapse,
    RevokeAll,
    Unfit,
    Fit,
    Position,
    Patroni,
    Acquire,
}

impl CommandKind {
    const ALL: [Self; 18] = [
        Self::Grant,
        Self::Revoke,
        Self::Record,
        Self::HandOver,
        Self::Drain,
        Self::Undrain,
        Self::AcceptLoss,
        Self::Create,
        Self::Set,
        Self::Delete,
        Self::Resume,
        Self::Lapse,
        Self::RevokeAll,
        Self::Unfit,
        Self::Fit,
        Self::Position,
        Self::Patroni,
        Self::Acquire,
    ];
}

impl Brief {
    /// Returns the last number, decoded for the message's kind.
    pub fn detail(&self) -> Detail {
        let number = self.encoded_detail;
        let flag = |detail| if number == 1 { detail } else { Detail::None };
        match self.kind {
            Kind::ReadRequest | Kind::WriteRequest | Kind::Done | Kind::NotMaster | Kind::Failed | Kind::Miss => {
                Detail::Attempt(number)
            }
            Kind::Append | Kind::History => Detail::Entries(number),
            Kind::Heartbeat => Detail::Index(number),
            Kind::AppendReply => Detail::Synced(number),
            Kind::SetInSync | Kind::InSyncRecorded => Detail::InSync(number as u8),
            Kind::KeepAlive if number > 0 => Detail::Lease(number),
            Kind::Canvass | Kind::VoteGranted | Kind::VoteRefused => Detail::Vote { is_pre_vote: number == 1 },
            Kind::Notification => [zab::PeerState::Looking, zab::PeerState::Following, zab::PeerState::Leading]
                .into_iter()
                .find(|state| *state as u32 == number & 0xff)
                .map_or(Detail::None, |state| Detail::Election(state, number >> 8)),
            Kind::Order => {
                CommandKind::ALL.into_iter().find(|kind| *kind as u32 == number).map_or(Detail::None, Detail::Command)
            }
            Kind::NodeFired => {
                [tree::Event::Created, tree::Event::Changed, tree::Event::Deleted, tree::Event::Children]
                    .into_iter()
                    .find(|event| *event as u32 == number)
                    .map_or(Detail::None, Detail::Watch)
            }
            Kind::Check => flag(Detail::Deep),
            Kind::CheckReply => flag(Detail::Healthy),
            Kind::Announce => flag(Detail::Asked),
            Kind::CacheUpdate => flag(Detail::Stores),
            Kind::FenceReply | Kind::Ordered | Kind::ReadIndexReply => flag(Detail::Succeeded),
            Kind::Look => flag(Detail::SetsWatch),
            Kind::Found => flag(Detail::Exists),
            Kind::Report => flag(Detail::FromMaster),
            Kind::IsMasterDown => flag(Detail::AsksForVote),
            Kind::MasterDown => flag(Detail::MasterIsDown),
            _ => Detail::None,
        }
    }

    /// Whether the message is a vote request or a vote in a pre-vote.
    pub fn is_pre_vote(&self) -> bool {
        self.detail() == Detail::Vote { is_pre_vote: true }
    }

    /// Whether the message is a request that isn't the first attempt.
    pub fn is_retry(&self) -> bool {
        matches!(self.kind, Kind::ReadRequest | Kind::WriteRequest) && self.encoded_detail > 0
    }

    /// Returns the log indexes of the entries in an append. The range is empty for other messages.
    pub fn appended(&self) -> RangeInclusive<u32> {
        let entries = if self.kind == Kind::Append { self.encoded_detail } else { 0 };
        self.number.saturating_add(1)..=self.number + entries
    }
}
