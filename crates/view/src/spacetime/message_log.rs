//! Messages with both their ends, put together from the player's newest events.
//!
//! What always holds: nothing is here that the trace does not tell, and a message is one line, however often it set out. The
//! tape follows the player event by event, and is made anew when another course of events begins.

use std::collections::VecDeque;

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{Event, Loss, MachineId, SimTime};
use ha_lab_systems::ha::message::{Brief, Kind};

use crate::{Tint, is_probe_message, mark};

/// What messages are about: what is folded away together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Category {
    /// Requests of clients, and what becomes of them.
    Request,
    /// Entries of logs.
    Replication,
    /// Votes, and what is agreed on.
    Vote,
    /// Orders, routes, addresses.
    Order,
    /// Heartbeats, health checks, claims kept alive.
    Pulse,
    /// The probe's own traffic.
    Probe,
}

impl Category {
    /// All of them.
    pub const ALL: [Self; 6] = [Self::Request, Self::Replication, Self::Vote, Self::Order, Self::Pulse, Self::Probe];

    /// Of a message that is not the probe's.
    pub fn of(brief: &Brief) -> Self {
        match brief.kind {
            // Nothing new, only how far the log holds.
            Kind::Append if brief.count == 0 => Self::Pulse,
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

/// What became of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivery {
    /// It is on its way, as far as is known.
    Flying,
    /// Its connection cannot carry it.
    Held,
    /// It arrived.
    Arrived,
    /// It will never arrive.
    Lost(Loss),
}

/// A message.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Message {
    /// The trace's number for it.
    pub id: u64,
    /// Sender.
    pub from: MachineId,
    /// Receiver.
    pub to: MachineId,
    /// What it says.
    pub brief: Brief,
    /// What it is about.
    pub family: Category,
    /// When it first set out, and the number of that event. None if that was before what is kept.
    pub sent: Option<(SimTime, u64)>,
    /// When it set out last: a connection sends again what it could not carry.
    pub left: SimTime,
    /// When it arrived, was lost, or is due.
    pub end: SimTime,
    /// When it would have arrived, had nothing happened to it.
    pub due: SimTime,
    /// The number of the event that ended it.
    pub ended: Option<u64>,
    /// What became of it.
    pub fate: Delivery,
}

impl Message {
    /// Whether it did not arrive as it should: that is never folded away.
    pub fn is_odd(&self) -> bool {
        matches!(self.fate, Delivery::Held | Delivery::Lost(_)) || self.sent.is_some_and(|(at, _)| at != self.left)
    }

    /// The event by which it is chosen: its arrival, if it arrived.
    pub fn order(&self) -> u64 {
        let sent = self.sent.map(|(_, order)| order);
        self.ended.or(sent).unwrap_or_default()
    }
}

/// One end of a message among all events.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MessageEnd {
    /// When.
    pub at: SimTime,
    /// The event's number.
    pub order: u64,
    /// What the message is about.
    pub family: Category,
    /// It did not arrive as it should.
    pub odd: bool,
}

/// See the [module](self).
#[derive(Clone, Debug, Default)]
pub struct MessageLog {
    branch: u32,
    /// Numbers of the first event on the tape, and of the one that comes next.
    span: (u64, u64),
    /// Where the playhead was when what lay ahead of it was taken in: no log tells yet whose replication that is.
    foreseen: Option<u64>,
    /// When the first event was.
    from: SimTime,
    /// When the last one was.
    until: SimTime,
    /// In the order in which they set out, which is that of their ids.
    messages: VecDeque<Message>,
    /// Those that set out before the first event.
    strays: VecDeque<Message>,
    /// Their ends, in order.
    ends: VecDeque<MessageEnd>,
}

/// Most messages whose beginning is not known.
const STRAYS: usize = 1_024;
/// After so many events, what was foreseen is looked at anew.
const CLEARER: u64 = 2_000;

impl MessageLog {
    /// Takes in what is new; tells whether there was anything.
    pub fn follow(&mut self, player: &Player) -> bool {
        let Some(first) = player.whole_wire().next() else { return false };
        let next = first.order + player.whole_wire().len() as u64;
        let goes_on = self.branch == player.branch() && (self.span.0..=self.span.1).contains(&first.order);
        let here = player.world().events();
        if !goes_on || next < self.span.1 || self.foreseen.is_some_and(|then| here >= next.min(then + CLEARER)) {
            let foreseen = (here < next).then_some(here);
            *self = Self { branch: player.branch(), span: (first.order, first.order), foreseen, ..Self::default() };
        }
        let new = (self.span.1 - first.order) as usize;
        let is_new = next > self.span.1;
        for told in player.whole_wire().skip(new) {
            self.hear(player, told);
            self.until = told.at;
        }
        self.span = (first.order, next);
        self.from = if first.order == 0 { SimTime::ZERO } else { first.at };
        while self.ends.front().is_some_and(|end| end.order < first.order) {
            self.ends.pop_front();
        }
        while self.messages.front().is_some_and(|it| it.sent.is_none_or(|(_, order)| order < first.order)) {
            self.messages.pop_front();
        }
        while self.strays.front().is_some_and(|it| it.order() < first.order) {
            self.strays.pop_front();
        }
        is_new
    }

    fn hear(&mut self, player: &Player, told: &RecordedEvent) {
        let RecordedEvent { at, order, event } = *told;
        match event {
            Event::Sent { id, from, to, arrives, brief, .. } => {
                // Most of what lies ahead of the logs is the probe's.
                let is_ahead = order >= player.world().events()
                    && matches!(brief.kind, Kind::Append | Kind::AppendReply | Kind::Ack | Kind::Commit);
                let is_probes = is_ahead || is_probe_message(player.world(), from, to, &brief);
                let family = if is_probes { Category::Probe } else { Category::of(&brief) };
                let held = arrives == SimTime::NEVER;
                let (end, fate) = if held { (at, Delivery::Held) } else { (arrives, Delivery::Flying) };
                let sent = Some((at, order));
                self.messages.push_back(Message {
                    id,
                    from,
                    to,
                    brief,
                    family,
                    sent,
                    left: at,
                    end,
                    due: end,
                    ended: None,
                    fate,
                });
                self.ends.push_back(MessageEnd { at, order, family, odd: held });
            }
            Event::Arrived { id, from, to, brief } => {
                let family = self.change(id, |message| {
                    (message.end, message.ended, message.fate) = (at, Some(order), Delivery::Arrived);
                });
                let (family, odd) = family.unwrap_or_else(|| {
                    let family = if brief.canary { Category::Probe } else { Category::of(&brief) };
                    let stray = Message {
                        id,
                        from,
                        to,
                        brief,
                        family,
                        sent: None,
                        left: at,
                        end: at,
                        due: at,
                        ended: Some(order),
                        fate: Delivery::Arrived,
                    };
                    if self.strays.len() == STRAYS {
                        self.strays.pop_front();
                    }
                    self.strays.push_back(stray);
                    (family, false)
                });
                self.ends.push_back(MessageEnd { at, order, family, odd });
            }
            Event::Lost { id, why, .. } => {
                let lost = self.change(id, |message| {
                    (message.end, message.ended, message.fate) = (at, Some(order), Delivery::Lost(why));
                });
                self.ends.extend(lost.map(|(family, odd)| MessageEnd { at, order, family, odd }));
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

    /// Changes a message that is on its way; what is odd about it shows at its beginning, too.
    fn change(&mut self, id: u64, change: impl FnOnce(&mut Message)) -> Option<(Category, bool)> {
        let index = self.messages.binary_search_by_key(&id, |message| message.id).ok()?;
        let message = &mut self.messages[index];
        change(message);
        let (family, odd) = (message.family, message.is_odd());
        if let Some((_, sent)) = message.sent.filter(|_| odd)
            && let Ok(index) = self.ends.binary_search_by_key(&sent, |end| end.order)
        {
            self.ends[index].odd = true;
        }
        Some((family, odd))
    }

    /// All messages; those whose beginning is not known come first.
    pub fn messages(&self) -> impl DoubleEndedIterator<Item = &Message> {
        self.strays.iter().chain(&self.messages)
    }

    /// Their ends, in order.
    pub fn ends(&self) -> impl DoubleEndedIterator<Item = &MessageEnd> {
        self.ends.iter()
    }

    /// The stretch of time of which all messages are known.
    pub fn span(&self) -> (SimTime, SimTime) {
        (self.from, self.until)
    }

    /// Number of the first event on it.
    pub fn first(&self) -> u64 {
        self.span.0
    }

    /// The message that an event is about.
    pub fn about(&self, player: &Player, order: u64) -> Option<&Message> {
        let (Event::Sent { id, .. }
        | Event::Arrived { id, .. }
        | Event::Lost { id, .. }
        | Event::Held { id, .. }
        | Event::Resent { id, .. }) = find_event(player, order)?.event
        else {
            return None;
        };
        let index = self.messages.binary_search_by_key(&id, |message| message.id).ok();
        index.map(|index| &self.messages[index]).or_else(|| self.strays.iter().find(|message| message.id == id))
    }
}

/// An event of the run by its number, if it is kept.
pub fn find_event(player: &Player, order: u64) -> Option<&RecordedEvent> {
    let first = player.whole_wire().next()?.order;
    let in_ring = order.checked_sub(first).and_then(|index| player.whole_wire().nth(index as usize));
    in_ring.or_else(|| {
        let find = |story: &'_ [RecordedEvent]| story.binary_search_by_key(&order, |told| told.order).ok();
        let (before, ahead) = (player.story(), player.story_ahead());
        find(before).map(|index| &before[index]).or_else(|| find(ahead).map(|index| &ahead[index]))
    })
}
