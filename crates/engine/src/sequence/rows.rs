//! The rows of a sequence: arrows and notes.

use ha_lab_sim::{Event, Loss, MachineId, SimTime};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::manager::zab::Zxid;
use ha_lab_systems::ha::message::{self, Brief, Refusal, RequestId};

use super::excerpt::Trigger;
use crate::player::RecordedEvent;

/// The place of an event in the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Stamp {
    pub order: u64,
    pub at: SimTime,
}

impl From<&RecordedEvent> for Stamp {
    fn from(record: &RecordedEvent) -> Self {
        Self { order: record.order, at: record.at }
    }
}

/// What became of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Arrived(Stamp),
    Lost(Stamp, Loss),
    /// It had neither arrived nor been lost by this time.
    Undelivered(SimTime),
}

/// A message of the trace.
#[derive(Clone, Debug)]
pub struct Message {
    pub id: u64,
    pub from: MachineId,
    pub to: MachineId,
    pub sent: Stamp,
    pub fate: Fate,
    pub brief: Brief,
    /// The message itself, without the wrapper of a shard. The operating system's replies have none.
    pub body: Option<message::Message>,
    /// The followed requests that it makes, answers, copies or confirms.
    pub requests: Vec<RequestId>,
    /// The value of `x` that it writes, returns, copies or caches.
    pub value: Option<u8>,
    /// The reason that the sender has logged, if it refuses a vote.
    pub refusal: Option<Refusal>,
    pub(super) trigger: Trigger,
    pub(super) is_kept: bool,
}

impl Message {
    /// Whether it has left so shortly before `now` that nothing says it won't arrive.
    pub fn is_in_flight(&self, now: SimTime) -> bool {
        matches!(self.fate, Fate::Undelivered(until) if until >= now)
            && now.since(self.sent.at) < super::limits::MARGIN_US
    }

    /// Returns its arrival, if it has arrived.
    pub fn arrived(&self) -> Option<Stamp> {
        if let Fate::Arrived(stamp) = self.fate { Some(stamp) } else { None }
    }
}

/// A message, or a path of messages through lanes that are left out.
#[derive(Clone, Debug)]
pub struct Arrow {
    /// The messages, of which there is at least one.
    pub hops: Vec<Message>,
    /// Whether it is the last message that its receiver got before a timeout.
    pub is_last_heard: bool,
    /// Whether it is an answer whose epoch matters.
    pub names_epoch: bool,
    /// Whether it gives a client a stale value.
    pub is_stale: bool,
    /// The row after which it arrives, if that is a later one.
    pub arrives_after: Option<usize>,
}

impl Arrow {
    pub(super) fn of(message: &Message) -> Self {
        let hops = vec![message.clone()];
        Self { hops, is_last_heard: false, names_epoch: false, is_stale: false, arrives_after: None }
    }

    pub fn first(&self) -> &Message {
        &self.hops[0]
    }

    pub fn last(&self) -> &Message {
        &self.hops[self.hops.len() - 1]
    }
}

/// An event, or a fact about a log at that event.
#[derive(Clone, Debug)]
pub struct Note {
    pub record: RecordedEvent,
    /// The machine on whose lane it is. A fault of the network has none.
    pub machine: Option<MachineId>,
    /// When the timer that ends here was started.
    pub since: Option<Stamp>,
    pub detail: Detail,
}

impl Note {
    pub(super) fn of(record: &RecordedEvent) -> Self {
        Self { record: *record, machine: record.event.machine(), since: None, detail: Detail::None }
    }
}

/// What a note says besides its event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Detail {
    None,
    /// The result of a vote. `voters` is known unless the members have changed.
    Votes {
        votes: u8,
        voters: Option<u8>,
    },
    /// A promotion, with the votes for it, and the value of `x` in the new master's log.
    Promotion {
        votes: Option<(u8, Option<u8>)>,
        value: Option<u8>,
    },
    /// The machine's log lacks this value of `x`, and nobody has sent it.
    NotReplicated(u8),
    /// The answer that has arrived is discarded, because its epoch is older than `newest`.
    Discarded {
        epoch: u32,
        newest: u32,
    },
    /// A Zab member gives up its vote for this candidate.
    Outranks {
        leader: MachineId,
        epoch: u32,
        zxid: Zxid,
    },
    /// The app server answers a write without having sent a delete to its cache.
    NotDeleted,
    /// The request ends because its timer has fired.
    TimedOut,
    /// The faults of one instant, which the note's event is the first of.
    Faults(Vec<Event<Ha>>),
}

/// The content of a row.
#[derive(Clone, Debug)]
pub enum Step {
    Arrow(Arrow),
    Note(Note),
    /// Rows that are left out, from this event on.
    Fold(Stamp),
}

impl Step {
    /// Returns its first event.
    pub fn stamp(&self) -> Stamp {
        match self {
            Self::Arrow(arrow) => arrow.first().sent,
            Self::Note(note) => Stamp::from(&note.record),
            Self::Fold(stamp) => *stamp,
        }
    }

    /// Returns the event with which it is complete: an arrow's arrival, or else its first event.
    pub fn end(&self) -> Stamp {
        let arrived = if let Self::Arrow(arrow) = self { arrow.last().arrived() } else { None };
        arrived.unwrap_or(self.stamp())
    }

    pub(super) fn machines(&self) -> Vec<MachineId> {
        match self {
            Self::Arrow(arrow) => vec![arrow.first().from, arrow.last().to],
            Self::Note(note) => note.machine.into_iter().collect(),
            Self::Fold(_) => Vec::new(),
        }
    }
}

/// The state of a lane's machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LaneState {
    Up,
    Frozen,
    /// It has no process.
    Down,
}

/// One row of a figure.
#[derive(Clone, Debug)]
pub struct Row {
    pub step: Step,
    /// How often it happens. The rows of a block that repeats all have the same number.
    pub times: usize,
    /// The number of rows that are folded into it.
    pub folded: usize,
    /// The state of each lane, just before the row and just after it.
    pub states: Vec<[LaneState; 2]>,
}
