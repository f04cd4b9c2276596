//! The diagram's messages, built by matching the send and receive events in the player's buffer.
//!
//! The log contains only what is in the trace. A retransmitted message remains one entry. The log is updated
//! incrementally, and rebuilt when the run branches. For an earlier time, it is filled from a replay instead.

use std::collections::VecDeque;

use ha_lab_engine::player::{Player, RecordedEvent, limits};
use ha_lab_sim::{Event, Loss, MachineId, Micros, SimTime, Sink, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::{Brief, Kind};

use crate::stage::card::node::is_probe_message;
use crate::stage::marks::{Tint, mark};

/// A group of messages that are folded together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Category {
    /// Client requests and their replies.
    Request,
    /// Log replication.
    Replication,
    /// Votes and agreements.
    Vote,
    /// Commands, routes and addresses.
    Order,
    /// Heartbeats, health checks and keep-alives.
    Pulse,
    /// Probe traffic.
    Probe,
}

impl Category {
    /// All categories.
    pub const ALL: [Self; 6] = [Self::Request, Self::Replication, Self::Vote, Self::Order, Self::Pulse, Self::Probe];

    /// Returns the category of a message that isn't probe traffic.
    pub fn of(brief: &Brief) -> Self {
        match brief.kind {
            // An empty append only carries the commit index.
            Kind::Append if brief.appended().is_empty() => Self::Pulse,
            Kind::NotMaster | Kind::Failed | Kind::Forward => Self::Request,
            Kind::AppendRefused => Self::Replication,
            Kind::KeepAlive | Kind::Kept => Self::Pulse,
            Kind::VoteRefused => Self::Vote,
            kind => match mark(kind).tint {
                Tint::Request => Self::Request,
                Tint::Replication => Self::Replication,
                Tint::Vote => Self::Vote,
                Tint::Heartbeat => Self::Pulse,
                _ => Self::Order,
            },
        }
    }
}

/// The delivery status of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivery {
    /// In flight, as far as the run has been simulated.
    Flying,
    /// Waiting at the sender, because its connection can't deliver it.
    Held,
    /// Delivered.
    Arrived,
    /// Lost.
    Lost(Loss),
}

/// A message.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Message {
    /// The message's ID in the trace.
    pub id: u64,
    /// Sender.
    pub from: MachineId,
    /// Receiver.
    pub to: MachineId,
    /// A summary of the contents.
    pub brief: Brief,
    /// The category.
    pub family: Category,
    /// The time and event number of the first send. `None` if that event isn't in memory.
    pub sent: Option<(SimTime, u64)>,
    /// The time of the last send, which differs from the first after a retransmission.
    pub left: SimTime,
    /// When it arrived, was lost, or is expected to arrive.
    pub end: SimTime,
    /// The scheduled arrival time.
    pub due: SimTime,
    /// The number of the arrival or loss event.
    pub ended: Option<u64>,
    /// The delivery status.
    pub fate: Delivery,
}

impl Message {
    /// Whether the message was lost, held or retransmitted. Such messages are shown even if their category is folded.
    pub(crate) fn is_odd(&self) -> bool {
        matches!(self.fate, Delivery::Held | Delivery::Lost(_)) || self.sent.is_some_and(|(at, _)| at != self.left)
    }

    /// Returns the event that selects the message: its arrival or loss, or else its send.
    pub fn order(&self) -> u64 {
        let sent = self.sent.map(|(_, order)| order);
        self.ended.or(sent).unwrap_or_default()
    }
}

/// A send, arrival or loss event.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MessageEnd {
    /// The event's time.
    pub at: SimTime,
    /// The event's number.
    pub order: u64,
    /// The message's category.
    pub family: Category,
    /// See [`Message::is_odd`].
    pub(crate) odd: bool,
}

/// The messages in the player's buffer.
#[derive(Clone, Debug, Default)]
pub struct MessageLog {
    branch: u32,
    /// The numbers of the first event, and of the next event to read.
    span: (u64, u64),
    /// The playhead's position when events after it were read. Their categories are provisional, because the nodes'
    /// logs don't show yet which writes are probes.
    read_ahead_at: Option<u64>,
    /// The time of the first event.
    from: SimTime,
    /// The time of the last event.
    until: SimTime,
    /// The messages in send order, which is also ID order.
    messages: VecDeque<Message>,
    /// The messages that were sent before the first event.
    orphans: VecDeque<Message>,
    /// The send, arrival and loss events, in order.
    ends: VecDeque<MessageEnd>,
    /// Set if the messages are from a replay.
    replayed: Option<Replayed>,
}

/// A replayed part of the run.
#[derive(Clone, Debug, Default)]
struct Replayed {
    /// The time range that was asked for. The log ends earlier if it is full.
    range: (SimTime, SimTime),
    /// The events of the range. Their numbers are consecutive.
    events: Vec<RecordedEvent>,
}

impl Sink<Ha> for Replayed {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        if at >= self.range.0 && self.events.len() < MAX_REPLAYED {
            self.events.push(RecordedEvent { at, order, event: *event });
        }
    }
}

/// Maximum number of events in a replayed log.
pub(super) const MAX_REPLAYED: usize = 3 * limits::RING;
/// The simulated time between two readings of a replay. Probe traffic is recognized by log entries, which are compacted later.
const REPLAY_STEP_US: Micros = 250_000;

/// Maximum number of messages whose send event is unknown.
const MAX_ORPHANS: usize = 1_024;
/// Provisional categories are recomputed once the playhead has advanced by this many events.
const RECLASSIFY_AFTER: u64 = 2_000;

impl MessageLog {
    /// Reads new events from the player. Returns whether there were any.
    pub fn follow(&mut self, player: &Player) -> bool {
        if self.replayed.is_some() && self.branch == player.branch() {
            return self.extend_replayed(player);
        }
        let Some(first) = player.buffered_events().next() else { return false };
        let next = first.order + player.buffered_events().len() as u64;
        let is_continuation = self.branch == player.branch() && (self.span.0..=self.span.1).contains(&first.order);
        let playhead = player.world().events();
        if !is_continuation
            || next < self.span.1
            || self.read_ahead_at.is_some_and(|read_at| playhead >= next.min(read_at + RECLASSIFY_AFTER))
        {
            let read_ahead_at = (playhead < next).then_some(playhead);
            *self =
                Self { branch: player.branch(), span: (first.order, first.order), read_ahead_at, ..Self::default() };
        }
        let new = (self.span.1 - first.order) as usize;
        let is_new = next > self.span.1;
        for record in player.buffered_events().skip(new) {
            self.apply(player.world(), record);
            self.until = record.at;
        }
        self.span = (first.order, next);
        self.from = if first.order == 0 { SimTime::ZERO } else { first.at };
        while self.ends.front().is_some_and(|end| end.order < first.order) {
            self.ends.pop_front();
        }
        while self.messages.front().is_some_and(|message| message.sent.is_none_or(|(_, order)| order < first.order)) {
            self.messages.pop_front();
        }
        while self.orphans.front().is_some_and(|message| message.order() < first.order) {
            self.orphans.pop_front();
        }
        is_new
    }

    /// Replaces the log with the messages of a time range, which it replays.
    pub(super) fn replay(&mut self, player: &Player, from: SimTime, until: SimTime) {
        let until = until.min(player.explored());
        *self = Self { branch: player.branch(), from, until: from, ..Self::default() };
        let mut replayed = Replayed { range: (from, until), events: Vec::new() };
        let mut replay = player.replay(from);
        while self.until < until && replayed.events.len() < MAX_REPLAYED {
            let known = replayed.events.len();
            self.until = until.min(self.until.after(REPLAY_STEP_US.max(until.since(from) / 1_000)));
            replay.run_until(self.until, &mut replayed);
            replayed.events[known..].iter().for_each(|record| self.apply(replay.world(), record));
        }
        let first = replayed.events.first().map_or(0, |record| record.order);
        self.span = (first, first + replayed.events.len() as u64);
        self.replayed = Some(replayed);
    }

    /// Appends the player's events up to the playhead if they continue the replayed ones. Returns whether there were any.
    fn extend_replayed(&mut self, player: &Player) -> bool {
        let Some(known) = player.recent_events().next().and_then(|first| self.span.1.checked_sub(first.order)) else {
            return false;
        };
        let Some(mut replayed) = self.replayed.take() else { return false };
        let before = self.span.1;
        for record in player.recent_events().skip(known as usize).take(MAX_REPLAYED - replayed.events.len()) {
            self.apply(player.world(), record);
            replayed.events.push(*record);
            (self.span.1, self.until) = (record.order + 1, self.until.max(record.at));
        }
        if self.span.1 == player.world().events() {
            self.until = self.until.max(player.now());
        }
        replayed.range.1 = replayed.range.1.max(self.until);
        self.replayed = Some(replayed);
        self.span.1 > before
    }

    /// Whether another replay of this time range would add nothing, or too little to be worth it.
    pub(super) fn has_replayed(&self, player: &Player, from: SimTime, until: SimTime) -> bool {
        let Some(Replayed { range, events }) = self.replayed.as_ref().filter(|_| self.branch == player.branch()) else {
            return false;
        };
        // A full log is worth replacing once you have scrolled or zoomed past half of it.
        let is_full = events.len() == MAX_REPLAYED;
        let is_covered = until <= self.until
            || if is_full { from < self.from.after(self.until.since(self.from) / 2) } else { until <= range.1 };
        range.0 <= from && is_covered
    }

    /// Returns to the player's buffer. Returns whether the log was from a replay.
    pub(super) fn stop_replaying(&mut self) -> bool {
        let was_replayed = self.replayed.is_some();
        if was_replayed {
            *self = Self::default();
        }
        was_replayed
    }

    /// Returns an event by its number, if it is in memory or was replayed.
    pub fn event<'a>(&'a self, player: &'a Player, order: u64) -> Option<&'a RecordedEvent> {
        let replayed = || self.replayed.as_ref()?.events.get(usize::try_from(order.checked_sub(self.span.0)?).ok()?);
        find_event(player, order).or_else(replayed)
    }

    fn apply(&mut self, world: &World<Ha>, record: &RecordedEvent) {
        let RecordedEvent { at, order, event } = *record;
        match event {
            Event::Sent { id, from, to, arrives, brief, .. } => {
                // Replication after the playhead can't be looked up in the logs yet. Most of it is probe traffic.
                let is_ahead = order >= world.events()
                    && matches!(brief.kind, Kind::Append | Kind::AppendReply | Kind::Ack | Kind::Commit);
                let is_probe = is_ahead || is_probe_message(world, from, to, &brief);
                let category = if is_probe { Category::Probe } else { Category::of(&brief) };
                let held = arrives == SimTime::NEVER;
                let (end, delivery) = if held { (at, Delivery::Held) } else { (arrives, Delivery::Flying) };
                let sent = Some((at, order));
                self.messages.push_back(Message {
                    id,
                    from,
                    to,
                    brief,
                    family: category,
                    sent,
                    left: at,
                    end,
                    due: end,
                    ended: None,
                    fate: delivery,
                });
                self.ends.push_back(MessageEnd { at, order, family: category, odd: held });
            }
            Event::Arrived { id, from, to, brief } => {
                let category = self.change(id, |message| {
                    (message.end, message.ended, message.fate) = (at, Some(order), Delivery::Arrived);
                });
                let (category, irregular) = category.unwrap_or_else(|| {
                    let category = if brief.is_probe { Category::Probe } else { Category::of(&brief) };
                    let orphan = Message {
                        id,
                        from,
                        to,
                        brief,
                        family: category,
                        sent: None,
                        left: at,
                        end: at,
                        due: at,
                        ended: Some(order),
                        fate: Delivery::Arrived,
                    };
                    if self.orphans.len() == MAX_ORPHANS {
                        self.orphans.pop_front();
                    }
                    self.orphans.push_back(orphan);
                    (category, false)
                });
                self.ends.push_back(MessageEnd { at, order, family: category, odd: irregular });
            }
            Event::Lost { id, why, .. } => {
                let lost = self.change(id, |message| {
                    (message.end, message.ended, message.fate) = (at, Some(order), Delivery::Lost(why));
                });
                self.ends.extend(lost.map(|(category, irregular)| MessageEnd {
                    at,
                    order,
                    family: category,
                    odd: irregular,
                }));
            }
            Event::Held { id, .. } => {
                self.change(id, |message| message.fate = Delivery::Held);
            }
            Event::Resent { id, arrives, .. } => {
                self.change(id, |message| {
                    (message.left, message.end, message.due, message.fate) = (at, arrives, arrives, Delivery::Flying);
                });
            }
            _ => {}
        }
    }

    /// Updates a message in flight. If it becomes irregular, its send event is flagged too.
    fn change(&mut self, id: u64, change: impl FnOnce(&mut Message)) -> Option<(Category, bool)> {
        let index = self.messages.binary_search_by_key(&id, |message| message.id).ok()?;
        let message = &mut self.messages[index];
        change(message);
        let (category, irregular) = (message.family, message.is_odd());
        if let Some((_, sent)) = message.sent.filter(|_| irregular)
            && let Ok(index) = self.ends.binary_search_by_key(&sent, |end| end.order)
        {
            self.ends[index].odd = true;
        }
        Some((category, irregular))
    }

    /// Returns all messages, starting with those whose send event is unknown.
    pub fn messages(&self) -> impl DoubleEndedIterator<Item = &Message> {
        self.orphans.iter().chain(&self.messages)
    }

    /// Returns the send, arrival and loss events, in order.
    pub fn ends(&self) -> impl DoubleEndedIterator<Item = &MessageEnd> {
        self.ends.iter()
    }

    /// Returns the time range that the log covers.
    pub fn span(&self) -> (SimTime, SimTime) {
        (self.from, self.until)
    }

    /// Returns the number of the first event.
    pub fn first(&self) -> u64 {
        self.span.0
    }

    /// Returns the message that an event belongs to.
    pub fn about(&self, player: &Player, order: u64) -> Option<&Message> {
        let (Event::Sent { id, .. }
        | Event::Arrived { id, .. }
        | Event::Lost { id, .. }
        | Event::Held { id, .. }
        | Event::Resent { id, .. }) = self.event(player, order)?.event
        else {
            return None;
        };
        let index = self.messages.binary_search_by_key(&id, |message| message.id).ok();
        index.map(|index| &self.messages[index]).or_else(|| self.orphans.iter().find(|message| message.id == id))
    }
}

/// Returns an event by its number, if it is in memory.
pub(crate) fn find_event(player: &Player, order: u64) -> Option<&RecordedEvent> {
    let first = player.buffered_events().next()?.order;
    let in_ring = order.checked_sub(first).and_then(|index| player.buffered_events().nth(index as usize));
    in_ring.or_else(|| {
        let find = |events: &'_ [RecordedEvent]| events.binary_search_by_key(&order, |record| record.order).ok();
        let (before, upcoming) = (player.key_events(), player.key_events_ahead());
        find(before).map(|index| &before[index]).or_else(|| find(upcoming).map(|index| &upcoming[index]))
    })
}
