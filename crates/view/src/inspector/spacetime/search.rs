//! Searches messages and key events by kind, sender, receiver and time. Filters are offered from what the run contains.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{Event, MachineId, SimTime, Status};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_systems::sort;

use super::key_events::{EventKind, Location};
use super::message_log::{Delivery, Message, MessageLog};

/// The kind of event to search for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// Messages of a kind.
    Kind(Kind),
    /// Votes for a machine.
    VoteFor(MachineId),
    /// Key events of a kind.
    Turn(EventKind),
}

/// A reference to a key event, used as a time bound.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventRef {
    /// The event's time.
    pub at: SimTime,
    /// The event's number.
    pub order: u64,
}

/// One condition of a query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Filter {
    /// Only this kind of event.
    What(Subject),
    /// Only lost messages.
    Lost,
    /// Only from this machine.
    From(MachineId),
    /// Only to this machine.
    To(MachineId),
    /// Only after this event.
    After(EventRef),
    /// Only before this event.
    Before(EventRef),
}

/// A search query, with at most one filter of each kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Query {
    subject: Option<Subject>,
    lost: bool,
    from: Option<MachineId>,
    to: Option<MachineId>,
    after: Option<EventRef>,
    before: Option<EventRef>,
}

impl Query {
    /// Adds a filter, replacing any of the same kind.
    #[must_use]
    pub fn with(mut self, filter: Filter) -> Self {
        match filter {
            Filter::What(subject) => self.subject = Some(subject),
            Filter::Lost => self.lost = true,
            Filter::From(machine) => self.from = Some(machine),
            Filter::To(machine) => self.to = Some(machine),
            Filter::After(bound) => self.after = Some(bound),
            Filter::Before(bound) => self.before = Some(bound),
        }
        self
    }

    /// Removes the filter of this kind.
    #[must_use]
    pub fn without(mut self, filter: Filter) -> Self {
        match filter {
            Filter::What(_) => self.subject = None,
            Filter::Lost => self.lost = false,
            Filter::From(_) => self.from = None,
            Filter::To(_) => self.to = None,
            Filter::After(_) => self.after = None,
            Filter::Before(_) => self.before = None,
        }
        self
    }

    /// Returns the filters.
    pub fn pieces(&self) -> Vec<Filter> {
        let pieces = [
            self.subject.map(Filter::What),
            self.lost.then_some(Filter::Lost),
            self.from.map(Filter::From),
            self.to.map(Filter::To),
            self.after.map(Filter::After),
            self.before.map(Filter::Before),
        ];
        pieces.into_iter().flatten().collect()
    }

    /// Whether the query has no filters.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Whether a message matches. Time bounds apply to its arrival if the query names a receiver, and otherwise to its
    /// send.
    pub fn finds(&self, message: &Message) -> bool {
        let is_match = match self.subject {
            None => true,
            Some(Subject::Kind(kind)) => message.brief.kind == kind,
            Some(Subject::VoteFor(machine)) => voted_for(message) == Some(machine),
            Some(Subject::Turn(_)) => false,
        };
        let sent = message.sent.map_or(0, |(_, order)| order);
        let event_number = if self.to.is_some() { message.ended.unwrap_or(u64::MAX) } else { sent };
        is_match
            && (!self.lost || matches!(message.fate, Delivery::Lost(_)))
            && self.from.is_none_or(|from| from == message.from)
            && self.to.is_none_or(|to| to == message.to)
            && self.after.is_none_or(|after| event_number > after.order)
            && self.before.is_none_or(|before| event_number < before.order)
    }

    /// Whether a key event matches. Key events match only if the query asks for their kind.
    pub(crate) fn finds_turn(&self, record: &RecordedEvent) -> bool {
        let (Some(Subject::Turn(kind)), false) = (self.subject, self.lost) else { return false };
        let location = Location::of(&record.event);
        EventKind::of(record.at, &record.event) == Some(kind)
            && [self.from, self.to].into_iter().flatten().all(|machine| location.has(machine))
            && self.after.is_none_or(|after| record.order > after.order)
            && self.before.is_none_or(|before| record.order < before.order)
    }

    /// Whether anything matches.
    pub fn has_answer(&self, player: &Player, log: &MessageLog) -> bool {
        player.key_events().iter().chain(player.key_events_ahead()).any(|record| self.finds_turn(record))
            || log.messages().any(|message| self.finds(message))
    }

    /// Returns the numbers of all matching events, in order.
    pub fn all(&self, player: &Player, log: &MessageLog) -> Vec<u64> {
        if self.is_empty() {
            return Vec::new();
        }
        let key_events =
            player.key_events().iter().chain(player.key_events_ahead()).filter(|record| self.finds_turn(record));
        let key_events = key_events.map(|record| record.order);
        let messages = log.messages().filter(|message| self.finds(message)).map(Message::order);
        let mut all: Vec<u64> = key_events.chain(messages).collect();
        all.sort_unstable(); // there can be thousands
        all
    }
}

/// Returns the candidate that a message votes for, if it is a vote.
pub fn voted_for(message: &Message) -> Option<MachineId> {
    let machine = |number: u32| MachineId::from_index(number as usize);
    match message.brief.kind {
        Kind::VoteGranted => Some(message.to),
        Kind::Notification => Some(machine(message.brief.number)),
        // This message numbers machines from 1, and uses 0 for no vote.
        Kind::MasterDown => message.brief.number.checked_sub(1).map(machine),
        _ => None,
    }
}

/// Returns every machine that received a vote.
fn candidates(log: &MessageLog) -> Vec<MachineId> {
    sort::distinct(log.messages().filter_map(voted_for))
}

/// A suggested query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExampleQuery {
    /// All votes for a machine.
    VotesFor(MachineId),
    /// Messages to a machine after its lease expired.
    AfterLease(MachineId, EventRef),
    /// Messages from an old master after a new one was promoted.
    AfterSuperseded(MachineId, EventRef),
    /// Messages to a machine after it went down.
    AfterDown(MachineId, EventRef),
    /// All lost messages.
    Lost,
    /// All promotions to master or leader.
    Promotions,
}

impl ExampleQuery {
    /// Returns the query.
    pub fn query(self) -> Query {
        let all = Query::default();
        match self {
            Self::VotesFor(machine) => all.with(Filter::What(Subject::VoteFor(machine))),
            Self::AfterLease(machine, bound) | Self::AfterDown(machine, bound) => {
                all.with(Filter::To(machine)).with(Filter::After(bound))
            }
            Self::AfterSuperseded(machine, bound) => all.with(Filter::From(machine)).with(Filter::After(bound)),
            Self::Lost => all.with(Filter::Lost),
            Self::Promotions => all.with(Filter::What(Subject::Turn(EventKind::Promotion))),
        }
    }

    /// Returns the examples that apply to this run, most instructive first. Each kind uses only a machine's latest
    /// event.
    pub fn ready(player: &Player, log: &MessageLog) -> Vec<Self> {
        let events = || player.key_events().iter().chain(player.key_events_ahead()).rev();
        let about = |make: fn(MachineId, EventRef) -> Self, is_match: fn(&Event<Ha>) -> bool| {
            let mut found = Vec::new();
            events().filter(|record| is_match(&record.event)).for_each(|record| {
                let machine =
                    record.event.machine().filter(|machine_id| found.iter().all(|(found, _)| found != machine_id));
                found.extend(machine.map(|machine| (machine, EventRef { at: record.at, order: record.order })));
            });
            found.into_iter().map(move |(machine, bound)| make(machine, bound))
        };
        let lost_lease = about(Self::AfterLease, |event| {
            matches!(event, Event::Note { note: Note::SteppedDown { why: StepDown::LeaseLost, .. }, .. })
        });
        let down = about(Self::AfterDown, |event| {
            matches!(event, Event::Machine { status: Status::Down | Status::Crashed, .. })
        });
        let mut masters = events().filter_map(|record| match record.event {
            Event::Note { machine, note: Note::BecameMaster { .. }, .. } => Some((machine, record)),
            _ => None,
        });
        let superseded = masters.next().zip(masters.next()).filter(|((new, _), (old, _))| new != old);
        let superseded = superseded
            .map(|((_, record), (old, _))| Self::AfterSuperseded(old, EventRef { at: record.at, order: record.order }));
        let votes = candidates(log).into_iter().map(Self::VotesFor);
        lost_lease.chain(superseded).chain(votes).chain(down).chain([Self::Lost, Self::Promotions]).collect()
    }
}

/// Maximum number of events offered as time bounds. The newest are kept.
const MAX_TIME_BOUNDS: usize = 160;

/// Returns every filter that applies to this run.
pub fn pieces(player: &Player, log: &MessageLog, machines: &[MachineId]) -> Vec<Filter> {
    let kinds = sort::distinct(log.messages().map(|message| message.brief.kind));
    let events = || player.key_events().iter().chain(player.key_events_ahead());
    let key_events = events().filter_map(|record| EventKind::of(record.at, &record.event));
    let key_events = sort::distinct(key_events.filter(|kind| *kind != EventKind::Other));
    let mut all: Vec<Filter> = key_events.into_iter().map(|kind| Filter::What(Subject::Turn(kind))).collect();
    all.push(Filter::Lost);
    all.extend(candidates(log).into_iter().map(|machine| Filter::What(Subject::VoteFor(machine))));
    all.extend(kinds.into_iter().map(|kind| Filter::What(Subject::Kind(kind))));
    all.extend(machines.iter().flat_map(|machine| [Filter::To(*machine), Filter::From(*machine)]));
    let record = events()
        .rev()
        .filter(|record| !matches!(EventKind::of(record.at, &record.event), None | Some(EventKind::Other)));
    for record in record.take(MAX_TIME_BOUNDS) {
        let bound = EventRef { at: record.at, order: record.order };
        all.extend([Filter::After(bound), Filter::Before(bound)]);
    }
    all
}
