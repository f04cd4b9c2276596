//! The messages between the nodes, and their timers.

use std::rc::Rc;

use serde::Serialize;

use super::journal::Record;
use super::store::Values;
use super::{Key, Store, Version, VersionVector, Via};
use crate::ha::families::OwnMessage;
use crate::ha::message::{self, Brief, Kind, Pos, RequestId};
use crate::ha::own_value::OwnRequest;
use crate::ha::topic::{Purpose, Topic, answers, says};

/// A request of a leaderless store, as the node that has taken it numbers it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Round {
    pub(super) number: u16,
    pub(super) id: RequestId,
    pub(super) attempt: u8,
}

/// A message. Masters use connections, and the nodes of a leaderless store datagrams.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum Message {
    /// Asks a master for its log after this position, whose epoch is the master's disk. If it `resumes` a link that seems up,
    /// only the process that had that link answers.
    Subscribe { after: Pos, resumes: bool },
    /// The answer of a machine whose master has crashed, while its keepalived runs.
    Refused,
    /// The records after a position in the sender's log. Without any, it is a heartbeat.
    Records { after: Pos, records: Rc<[Record]> },
    /// A master that has lost its disk asks for a copy.
    WantsCopy,
    /// The sender's data, unless it has lost its disk too.
    Copy(Option<Rc<Store>>),
    /// Asks a node to store a write. A stand-in holds it for the nodes in the bit set `hint`. A probe has no version.
    Put { round: Round, key: Key, version: Option<Rc<Version>>, hint: u8 },
    /// Asks a node for its copy.
    Get { round: Round, key: Key },
    /// The answer to either: the write is on the disk, or these are the versions.
    Reply { round: Round, versions: Option<Vec<Rc<Version>>> },
    /// Versions that the receiver may lack, from a read or from a stand-in.
    Repair { key: Key, versions: Vec<Rc<Version>>, via: Via },
    /// Confirms to a stand-in that the versions that had seen this are on the disk.
    HandedOver { key: Key, seen: VersionVector },
    /// All of the sender's versions.
    Compare(Rc<Values>),
    /// What a client has last read or written. It gets this with an answer, and sends it back before a write.
    Context { key: u8, seen: VersionVector },
}

impl Message {
    /// Returns the user's request that it serves, or else the last of the user's writes that it carries.
    pub fn own_request(&self) -> Option<OwnRequest> {
        match self {
            Self::Put { round, .. } | Self::Get { round, .. } | Self::Reply { round, .. } => round.id.own(),
            _ => self.versions().into_iter().rev().find_map(|version| version.request),
        }
    }

    /// Returns the user's writes that it carries.
    pub fn versions(&self) -> Vec<&Version> {
        let own = |versions: &'_ [Rc<Version>]| versions.iter().any(|version| version.request.is_some());
        let versions = match self {
            Self::Records { records, .. } => {
                return records.iter().map(|record| &*record.version).filter(|it| it.request.is_some()).collect();
            }
            Self::Put { version, .. } => version.as_slice(),
            Self::Reply { versions: Some(versions), .. } | Self::Repair { versions, .. } => versions,
            Self::Compare(values) => values.get(&Key::X).map_or(&[][..], Vec::as_slice),
            _ => &[],
        };
        if own(versions) { versions.iter().map(Rc::as_ref).collect() } else { Vec::new() }
    }
}

impl From<Message> for message::Message {
    fn from(message: Message) -> Self {
        Self::MultiWriter(Box::new(message))
    }
}

impl OwnMessage for Message {
    fn brief(&self) -> Brief {
        let (kind, id) = match self {
            Self::Subscribe { .. } | Self::Refused | Self::WantsCopy => (Kind::Follow, None),
            Self::Records { records, .. } if records.is_empty() => (Kind::Alive, None),
            Self::Records { .. } | Self::Compare(_) => (Kind::Replicate, None),
            Self::Copy(_) => (Kind::Copy, None),
            Self::Put { round, .. } => (Kind::Replicate, Some(round.id)),
            Self::Get { round, .. } => (Kind::ReadCopy, Some(round.id)),
            Self::Reply { round, .. } => (Kind::CopyReply, Some(round.id)),
            Self::Repair { .. } => (Kind::Repair, None),
            Self::HandedOver { .. } => (Kind::CopyReply, None),
            Self::Context { .. } => (Kind::Context, None),
        };
        let number = id.map(|id| id.ordinal).or_else(|| Some(self.own_request()?.ordinal())).unwrap_or(0);
        Brief { kind, is_probe: id.is_some_and(|id| id.is_probe), epoch: 0, number, encoded_detail: 0, lane: 0 }
    }

    /// A figure can draw only what isn't routine, so all that concerns the user's value is news.
    fn topic(&self) -> Purpose {
        let topic = if self.own_request().is_some() { Topic::News } else { Topic::Routine };
        if matches!(self, Self::Reply { .. }) { answers(topic) } else { says(topic) }
    }

    fn context_of(&self) -> Option<u8> {
        if let Self::Context { key, .. } = self { Some(*key) } else { None }
    }
}

/// A timer of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Timer {
    /// The timeout of the link from this master, or the pause before the next attempt to connect.
    Link(u8),
    /// A stand-in's next attempt to hand its writes over.
    Handoff,
    /// The next comparison of the copies.
    AntiEntropy,
}

impl Timer {
    pub(in crate::ha) fn code(self) -> u64 {
        match self {
            Self::Handoff => 0,
            Self::AntiEntropy => 1,
            Self::Link(node) => 2 + u64::from(node),
        }
    }
}

impl From<Timer> for message::Timer {
    fn from(timer: Timer) -> Self {
        Self::MultiWriter(timer)
    }
}
