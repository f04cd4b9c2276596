//! The messages and notes of a replay that a sequence may draw, with their contents and triggers.
//!
//! Routine messages are dropped, unless they belong to a followed request or turn out to trigger something.

mod following;

use std::collections::VecDeque;

use ha_lab_sim::{Event, MachineId, MessageBrief as _, Output, SimTime, Sink, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::inspect::log_of;
use ha_lab_systems::ha::manager::{raft, zab};
use ha_lab_systems::ha::message::{self, Brief, Kind, Refusal, RequestId};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::sort;

use self::following::Following;
use super::{Fate, Message, Stamp, limits, payload};
use crate::event_chain::{TimerKind, Triggers};
use crate::player::{Player, RecordedEvent};

/// What has triggered a step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Trigger {
    /// The number of the step's input event.
    pub input: Option<u64>,
    /// The message that is the input, or that has started the delay or the disk write that is.
    pub message: Option<u64>,
    /// Whether the message itself is the input.
    pub is_direct: bool,
}

/// An event other than a message.
#[derive(Clone, Copy, Debug)]
pub(super) struct Noted {
    pub record: RecordedEvent,
    pub trigger: Trigger,
    /// The followed request that it is about.
    pub request: Option<RequestId>,
    /// When a request's timer was started.
    pub since: Option<Stamp>,
}

/// What to replay.
#[derive(Default)]
pub(super) struct Wanted {
    /// Time ranges, with both ends.
    pub ranges: Vec<(SimTime, SimTime)>,
    /// The numbers of arrivals whose messages are kept.
    pub arrivals: Vec<u64>,
    /// Requests to follow, besides those on `x`.
    pub requests: Vec<RequestId>,
    /// The times at which the logs are read. They have to be within the ranges.
    pub readings: Vec<SimTime>,
}

impl Wanted {
    /// Adds a range, and a margin before it.
    pub fn add(&mut self, from: SimTime, until: SimTime) {
        self.ranges.push((SimTime::from_us(from.us().saturating_sub(limits::MARGIN_US)), until));
    }
}

/// See the [module](self).
pub(super) struct Excerpt {
    /// In the order of sending.
    pub messages: Vec<Message>,
    pub notes: Vec<Noted>,
    /// The value of `x` in each data node's log, at the times of [`Wanted::readings`].
    values: Vec<(SimTime, MachineId, u8)>,
}

impl Excerpt {
    pub fn of(player: &Player, mut wanted: Wanted) -> Self {
        let mut recorder = Recorder::new(player, sort::distinct(wanted.arrivals), wanted.requests);
        let mut readings = sort::distinct(wanted.readings).into_iter().peekable();
        let mut values = Vec::new();
        sort::by_key(&mut wanted.ranges, |range| *range);
        let mut replay = player.replay(wanted.ranges.first().map_or(player.now(), |(from, _)| *from));
        for (from, until) in wanted.ranges {
            let until = until.min(player.now());
            if player.checkpoint_before(from) > replay.world().now() {
                recorder.interrupt(replay.world().now());
                replay = player.replay(from);
            }
            while let Some(at) = readings.next_if(|at| *at <= until) {
                replay.run_until(at, &mut recorder);
                values.extend(values_of_x(player, replay.world()).map(|(machine, value)| (at, machine, value)));
            }
            replay.run_until(until, &mut recorder);
            let last = until.after(limits::UNDELIVERED_US).min(player.now());
            while recorder.following.has_undelivered() && replay.world().now() < last {
                let next = replay.world().now().after(limits::MARGIN_US).min(last);
                replay.run_until(readings.peek().map_or(next, |at| next.min(*at)), &mut recorder);
                if let Some(at) = readings.next_if(|at| *at <= replay.world().now()) {
                    values.extend(values_of_x(player, replay.world()).map(|(machine, value)| (at, machine, value)));
                }
            }
        }
        recorder.interrupt(replay.world().now());
        Self { messages: recorder.kept.into(), notes: recorder.notes.into(), values }
    }

    pub fn message(&self, id: Option<u64>) -> Option<&Message> {
        self.messages.binary_search_by_key(&id?, |message| message.id).ok().map(|index| &self.messages[index])
    }

    /// Returns the message that arrives in event number `order`.
    pub fn arrival(&self, order: u64) -> Option<&Message> {
        let earlier = &self.messages[..self.messages.partition_point(|message| message.sent.order < order)];
        earlier.iter().rfind(|message| message.arrived().is_some_and(|arrived| arrived.order == order))
    }

    /// Returns the message that has triggered the note with this event number.
    pub fn trigger_of(&self, order: u64) -> Option<&Message> {
        let index = self.notes.binary_search_by_key(&order, |noted| noted.record.order).ok()?;
        self.message(self.notes[index].trigger.message)
    }

    /// Returns the message that another one answers.
    pub fn request_of(&self, answer: &Message) -> Option<&Message> {
        self.message(answer.trigger.message).filter(|request| request.from == answer.to)
    }

    /// Returns the value of `x` in a node's log, if it was read at this time.
    pub fn value(&self, at: SimTime, machine: MachineId) -> Option<u8> {
        self.values.iter().find(|(time, node, _)| (*time, *node) == (at, machine)).map(|(.., value)| *value)
    }
}

fn values_of_x<'a>(player: &'a Player, world: &'a World<Ha>) -> impl Iterator<Item = (MachineId, u8)> + 'a {
    world.config().layout.data.iter().map(|node| {
        let log = log_of(world.machine(*node));
        let newest = log.newest_first().find_map(|(_, entry)| entry.own_value());
        (*node, newest.unwrap_or_else(|| player.metrics_recorder().own_value(log.compacted_own_version())))
    })
}

/// The sink that makes an excerpt.
struct Recorder<'a> {
    following: Following<'a>,
    triggers: Triggers,
    arrivals: Vec<u64>,
    /// The messages of the current step that haven't been sent yet.
    outbox: VecDeque<(MachineId, message::Message)>,
    /// The latest messages, whose IDs are consecutive.
    recent: VecDeque<Message>,
    /// The latest inputs, in order.
    inputs: VecDeque<Trigger>,
    kept: VecDeque<Message>,
    notes: VecDeque<Noted>,
    /// The reason of the last refused vote, by voter and candidate.
    refusals: Vec<((MachineId, MachineId), Refusal)>,
}

impl<'a> Recorder<'a> {
    fn new(player: &'a Player, arrivals: Vec<u64>, requests: Vec<RequestId>) -> Self {
        Self {
            following: Following::new(player, requests),
            triggers: Triggers::default(),
            arrivals,
            outbox: VecDeque::new(),
            recent: VecDeque::new(),
            inputs: VecDeque::new(),
            kept: VecDeque::new(),
            notes: VecDeque::new(),
            refusals: Vec::new(),
        }
    }

    /// Ends a stretch of the replay.
    fn interrupt(&mut self, now: SimTime) {
        self.kept.extend(self.recent.drain(..).filter(|message| message.is_kept));
        for message in self.kept.iter_mut().filter(|message| message.fate == Fate::Undelivered(SimTime::NEVER)) {
            message.fate = Fate::Undelivered(now);
        }
        self.following.interrupt();
        self.triggers = Triggers::default();
    }

    fn message(&mut self, id: u64) -> Option<&mut Message> {
        match self.recent.front().and_then(|first| id.checked_sub(first.id)) {
            Some(index) => self.recent.get_mut(index as usize),
            None => self.kept.binary_search_by_key(&id, |message| message.id).ok().map(|index| &mut self.kept[index]),
        }
    }

    fn input(&self, order: Option<u64>) -> Trigger {
        let found = self.inputs.binary_search_by_key(&order, |trigger| trigger.input);
        found.map_or(Trigger { input: order, ..Trigger::default() }, |index| self.inputs[index])
    }

    fn add_input(&mut self, order: u64, message: Option<u64>, is_direct: bool) {
        push(&mut self.inputs, Trigger { input: Some(order), message, is_direct }, limits::RECENT);
    }

    /// Keeps a message, and the one that has triggered it, which it may answer.
    fn keep(&mut self, mut id: Option<u64>) {
        for _ in 0..2 {
            let Some(message) = id.and_then(|id| self.message(id)) else { return };
            message.is_kept = true;
            id = message.trigger.message;
        }
    }

    fn sent(&mut self, id: u64, (from, to): (MachineId, MachineId), brief: Brief, sent: Stamp, trigger: Trigger) {
        let is_next = |(receiver, body): &mut (MachineId, message::Message)| *receiver == to && body.brief() == brief;
        let body = self.outbox.pop_front_if(is_next).map(|(_, body)| match body {
            message::Message::Shard(_, inner) => *inner,
            body => body,
        });
        let logged = self.refusals.iter().rfind(|(way, _)| *way == (from, to) && brief.kind == Kind::VoteRefused);
        let mut message = Message {
            id,
            from,
            to,
            sent,
            fate: Fate::Undelivered(SimTime::NEVER),
            brief,
            is_kept: !payload::is_routine(&brief, body.as_ref()),
            body,
            requests: Vec::new(),
            value: None,
            refusal: logged.map(|(_, why)| *why),
            trigger,
        };
        self.following.sent(&mut message);
        if message.requests.is_empty() {
            // It may ask for what a followed request has to wait for.
            let cause = trigger.message.filter(|_| trigger.is_direct).and_then(|id| self.message(id));
            message.is_kept |= cause.is_some_and(|cause| !cause.requests.is_empty());
        } else {
            message.is_kept = true;
            self.keep(trigger.message);
        }
        if let Some(oldest) = push(&mut self.recent, message, limits::RECENT).filter(|oldest| oldest.is_kept) {
            push(&mut self.kept, oldest, limits::KEPT);
        }
    }

    fn ended(&mut self, id: u64, fate: Fate, is_wanted: bool) {
        let Some(message) = self.message(id) else { return };
        message.fate = fate;
        if !message.requests.is_empty() {
            let message = message.clone();
            self.following.ended(&message);
        }
        self.keep(Some(id).filter(|_| is_wanted));
    }

    fn note(&mut self, record: RecordedEvent, machine: MachineId, note: &Note, trigger: Trigger) {
        if let Some((candidate, why)) = refusal(note) {
            self.refusals.retain(|(way, _)| *way != (machine, candidate));
            self.refusals.push(((machine, candidate), why));
        }
        let request = self.following.note(note);
        if request.is_some() || note.is_story() || matches!(note, Note::Zab(zab::Note::Voted { .. })) {
            self.keep(trigger.message);
            push(&mut self.notes, Noted { record, trigger, request, since: None }, limits::KEPT);
        }
    }
}

impl Sink<Ha> for Recorder<'_> {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        let (stamp, record) = (Stamp { order, at }, RecordedEvent { at, order, event: *event });
        let cause = self.triggers.event(order, event);
        let trigger = self.input(cause);
        match *event {
            Event::Sent { id, from, to, brief, .. } => self.sent(id, (from, to), brief, stamp, trigger),
            Event::Arrived { id, .. } => {
                self.ended(id, Fate::Arrived(stamp), self.arrivals.binary_search(&order).is_ok());
                self.add_input(order, Some(id), true);
            }
            Event::Lost { id, why, .. } => self.ended(id, Fate::Lost(stamp, why), false),
            Event::Synced { .. } => self.add_input(order, trigger.message, false),
            Event::Fired { timer, .. } if TimerKind::of(timer) == TimerKind::Delay => {
                self.add_input(order, trigger.message, false);
            }
            Event::Fired { .. } | Event::Closed { .. } => {
                if let Some((request, since)) = self.following.interruption(event) {
                    push(&mut self.notes, Noted { record, trigger, request: Some(request), since }, limits::KEPT);
                }
            }
            Event::Note { machine, note, .. } => self.note(record, machine, &note, trigger),
            _ => {}
        }
    }

    fn answer(&mut self, machine: MachineId, cause: u64, effects: &[Output<Ha>]) {
        self.triggers.answer(machine, cause, effects);
        self.following.answer(machine, effects);
        self.outbox.clear();
        self.outbox.extend(effects.iter().filter_map(|effect| match effect {
            Output::Datagram(to, body) | Output::Stream(to, body) => Some((*to, body.clone())),
            _ => None,
        }));
    }
}

/// Appends an item, and returns the oldest one if that has to make room.
fn push<T>(list: &mut VecDeque<T>, item: T, limit: usize) -> Option<T> {
    let oldest = if list.len() >= limit { list.pop_front() } else { None };
    list.push_back(item);
    oldest
}

/// Returns the candidate and the reason, if a note refuses a vote. Raft's message doesn't carry the reason.
fn refusal(note: &Note) -> Option<(MachineId, Refusal)> {
    match *note {
        Note::Voted { candidate, why, .. } if why != Refusal::None => Some((candidate, why)),
        Note::Raft(raft::Note::VoteRefused { candidate, why, .. }) => Some((candidate, why.into())),
        _ => None,
    }
}
