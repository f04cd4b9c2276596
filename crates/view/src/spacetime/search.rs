//! Finding messages and turns: what, from whom, to whom, before or after which moment. Each part is chosen from what there is.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{Event, MachineId, SimTime, Status};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_systems::sort;

use super::key_events::{EventKind, Location};
use super::message_log::{Delivery, Message, MessageLog};

/// What is looked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// Messages of a kind.
    Kind(Kind),
    /// Votes for this one.
    VoteFor(MachineId),
    /// Turns of the story.
    Turn(EventKind),
}

/// A turn of the story, as a moment that others come before or after.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventRef {
    /// When.
    pub at: SimTime,
    /// The event's number.
    pub order: u64,
}

/// A part of a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Filter {
    /// What.
    What(Subject),
    /// Only messages that did not arrive.
    Lost,
    /// From whom.
    From(MachineId),
    /// To whom.
    To(MachineId),
    /// Only after this.
    After(EventRef),
    /// Only before this.
    Before(EventRef),
}

/// A question. What is left out may be anything.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Query {
    what: Option<Subject>,
    lost: bool,
    from: Option<MachineId>,
    to: Option<MachineId>,
    after: Option<EventRef>,
    before: Option<EventRef>,
}

impl Query {
    /// The same with one part more, in place of another of its kind.
    #[must_use]
    pub fn with(mut self, piece: Filter) -> Self {
        match piece {
            Filter::What(what) => self.what = Some(what),
            Filter::Lost => self.lost = true,
            Filter::From(machine) => self.from = Some(machine),
            Filter::To(machine) => self.to = Some(machine),
            Filter::After(moment) => self.after = Some(moment),
            Filter::Before(moment) => self.before = Some(moment),
        }
        self
    }

    /// The same without a part.
    #[must_use]
    pub fn without(mut self, piece: Filter) -> Self {
        match piece {
            Filter::What(_) => self.what = None,
            Filter::Lost => self.lost = false,
            Filter::From(_) => self.from = None,
            Filter::To(_) => self.to = None,
            Filter::After(_) => self.after = None,
            Filter::Before(_) => self.before = None,
        }
        self
    }

    /// Its parts.
    pub fn pieces(&self) -> Vec<Filter> {
        let pieces = [
            self.what.map(Filter::What),
            self.lost.then_some(Filter::Lost),
            self.from.map(Filter::From),
            self.to.map(Filter::To),
            self.after.map(Filter::After),
            self.before.map(Filter::Before),
        ];
        pieces.into_iter().flatten().collect()
    }

    /// Whether anything is asked.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Whether a message is meant. What somebody got counts from its arrival, what somebody sent from when it set out.
    pub fn finds(&self, message: &Message) -> bool {
        let is_it = match self.what {
            None => true,
            Some(Subject::Kind(kind)) => message.brief.kind == kind,
            Some(Subject::VoteFor(whom)) => voted_for(message) == Some(whom),
            Some(Subject::Turn(_)) => false,
        };
        let sent = message.sent.map_or(0, |(_, order)| order);
        let counts = if self.to.is_some() { message.ended.unwrap_or(u64::MAX) } else { sent };
        is_it
            && (!self.lost || matches!(message.fate, Delivery::Lost(_)))
            && self.from.is_none_or(|from| from == message.from)
            && self.to.is_none_or(|to| to == message.to)
            && self.after.is_none_or(|after| counts > after.order)
            && self.before.is_none_or(|before| counts < before.order)
    }

    /// Whether a turn of the story is meant: only if turns are asked for.
    pub fn finds_turn(&self, told: &RecordedEvent) -> bool {
        let (Some(Subject::Turn(turn)), false) = (self.what, self.lost) else { return false };
        let place = Location::of(&told.event);
        EventKind::of(told.at, &told.event) == Some(turn)
            && [self.from, self.to].into_iter().flatten().all(|machine| place.has(machine))
            && self.after.is_none_or(|after| told.order > after.order)
            && self.before.is_none_or(|before| told.order < before.order)
    }

    /// Whether anything is meant.
    pub fn has_answer(&self, player: &Player, tape: &MessageLog) -> bool {
        player.story().iter().chain(player.story_ahead()).any(|told| self.finds_turn(told))
            || tape.messages().any(|message| self.finds(message))
    }

    /// The numbers of all events that are meant, in order.
    pub fn all(&self, player: &Player, tape: &MessageLog) -> Vec<u64> {
        if self.is_empty() {
            return Vec::new();
        }
        let turns = player.story().iter().chain(player.story_ahead()).filter(|told| self.finds_turn(told));
        let turns = turns.map(|told| told.order);
        let messages = tape.messages().filter(|message| self.finds(message)).map(Message::order);
        let mut all: Vec<u64> = turns.chain(messages).collect();
        all.sort_unstable(); // there can be thousands
        all
    }
}

/// For whom a message votes, if it is a vote.
pub fn voted_for(message: &Message) -> Option<MachineId> {
    let machine = |number: u32| MachineId::from_index(number as usize);
    match message.brief.kind {
        Kind::VoteGranted => Some(message.to),
        Kind::Notification => Some(machine(message.brief.number)),
        // Machines are counted from 1 here: 0 is nobody.
        Kind::MasterDown => message.brief.number.checked_sub(1).map(machine),
        _ => None,
    }
}

/// Everybody who got a vote.
fn candidates(tape: &MessageLog) -> Vec<MachineId> {
    sort::distinct(tape.messages().filter_map(voted_for))
}

/// A ready-made question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExampleQuery {
    /// Every vote for this one.
    VotesFor(MachineId),
    /// What reached this one after its lease ran out.
    AfterLease(MachineId, EventRef),
    /// What this one still sent after another was master.
    AfterSuperseded(MachineId, EventRef),
    /// What was sent to this one after it went down.
    AfterDown(MachineId, EventRef),
    /// What was lost.
    Lost,
    /// Who became master or leader.
    Promotions,
}

impl ExampleQuery {
    /// What it asks.
    pub fn query(self) -> Query {
        let all = Query::default();
        match self {
            Self::VotesFor(whom) => all.with(Filter::What(Subject::VoteFor(whom))),
            Self::AfterLease(whom, moment) | Self::AfterDown(whom, moment) => {
                all.with(Filter::To(whom)).with(Filter::After(moment))
            }
            Self::AfterSuperseded(whom, moment) => all.with(Filter::From(whom)).with(Filter::After(moment)),
            Self::Lost => all.with(Filter::Lost),
            Self::Promotions => all.with(Filter::What(Subject::Turn(EventKind::Promotion))),
        }
    }

    /// Those that may be asked here, the most telling first; of those about the same machine only the newest.
    pub fn ready(player: &Player, tape: &MessageLog) -> Vec<Self> {
        let story = || player.story().iter().chain(player.story_ahead()).rev();
        let about = |ask: fn(MachineId, EventRef) -> Self, is_it: fn(&Event<Ha>) -> bool| {
            let mut known = Vec::new();
            story().filter(|told| is_it(&told.event)).for_each(|told| {
                let machine = told.event.machine().filter(|it| known.iter().all(|(known, _)| known != it));
                known.extend(machine.map(|machine| (machine, EventRef { at: told.at, order: told.order })));
            });
            known.into_iter().map(move |(machine, moment)| ask(machine, moment))
        };
        let lost_lease = about(Self::AfterLease, |event| {
            matches!(event, Event::Note { note: Note::SteppedDown { why: StepDown::LeaseLost, .. }, .. })
        });
        let down = about(Self::AfterDown, |event| {
            matches!(event, Event::Machine { status: Status::Down | Status::Crashed, .. })
        });
        let mut masters = story().filter_map(|told| match told.event {
            Event::Note { machine, note: Note::BecameMaster { .. }, .. } => Some((machine, told)),
            _ => None,
        });
        let superseded = masters.next().zip(masters.next()).filter(|((new, _), (old, _))| new != old);
        let superseded = superseded
            .map(|((_, told), (old, _))| Self::AfterSuperseded(old, EventRef { at: told.at, order: told.order }));
        let votes = candidates(tape).into_iter().map(Self::VotesFor);
        lost_lease.chain(superseded).chain(votes).chain(down).chain([Self::Lost, Self::Promotions]).collect()
    }
}

/// Moments that are offered at most: the newest.
const MOMENTS: usize = 160;

/// Every part that a question can have here.
pub fn pieces(player: &Player, tape: &MessageLog, machines: &[MachineId]) -> Vec<Filter> {
    let kinds = sort::distinct(tape.messages().map(|message| message.brief.kind));
    let story = || player.story().iter().chain(player.story_ahead());
    let turns = story().filter_map(|told| EventKind::of(told.at, &told.event));
    let turns = sort::distinct(turns.filter(|turn| *turn != EventKind::Other));
    let mut all: Vec<Filter> = turns.into_iter().map(|turn| Filter::What(Subject::Turn(turn))).collect();
    all.push(Filter::Lost);
    all.extend(candidates(tape).into_iter().map(|whom| Filter::What(Subject::VoteFor(whom))));
    all.extend(kinds.into_iter().map(|kind| Filter::What(Subject::Kind(kind))));
    all.extend(machines.iter().flat_map(|machine| [Filter::To(*machine), Filter::From(*machine)]));
    let told =
        story().rev().filter(|told| !matches!(EventKind::of(told.at, &told.event), None | Some(EventKind::Other)));
    for told in told.take(MOMENTS) {
        let moment = EventRef { at: told.at, order: told.order };
        all.extend([Filter::After(moment), Filter::Before(moment)]);
    }
    all
}
