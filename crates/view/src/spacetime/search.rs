//! Finding messages and turns: what, from whom, to whom, before or after which moment. Each part is chosen from what there is.

use ha_lab_engine::player::{Player, Told};
use ha_lab_sim::{Event, MachineId, SimTime, Status};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_systems::sort;

use super::tape::{Fate, Message, Tape};
use super::turns::{Turn, Where};

/// What is looked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum What {
    /// Messages of a kind.
    Kind(Kind),
    /// Votes for this one.
    VoteFor(MachineId),
    /// Turns of the story.
    Turn(Turn),
}

/// A turn of the story, as a moment that others come before or after.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    /// When.
    pub at: SimTime,
    /// The event's number.
    pub order: u64,
}

/// A part of a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Piece {
    /// What.
    What(What),
    /// Only messages that did not arrive.
    Lost,
    /// From whom.
    From(MachineId),
    /// To whom.
    To(MachineId),
    /// Only after this.
    After(Moment),
    /// Only before this.
    Before(Moment),
}

/// A question. What is left out may be anything.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Query {
    what: Option<What>,
    lost: bool,
    from: Option<MachineId>,
    to: Option<MachineId>,
    after: Option<Moment>,
    before: Option<Moment>,
}

impl Query {
    /// The same with one part more, in place of another of its kind.
    #[must_use]
    pub fn with(mut self, piece: Piece) -> Self {
        match piece {
            Piece::What(what) => self.what = Some(what),
            Piece::Lost => self.lost = true,
            Piece::From(machine) => self.from = Some(machine),
            Piece::To(machine) => self.to = Some(machine),
            Piece::After(moment) => self.after = Some(moment),
            Piece::Before(moment) => self.before = Some(moment),
        }
        self
    }

    /// The same without a part.
    #[must_use]
    pub fn without(mut self, piece: Piece) -> Self {
        match piece {
            Piece::What(_) => self.what = None,
            Piece::Lost => self.lost = false,
            Piece::From(_) => self.from = None,
            Piece::To(_) => self.to = None,
            Piece::After(_) => self.after = None,
            Piece::Before(_) => self.before = None,
        }
        self
    }

    /// Its parts.
    pub fn pieces(&self) -> Vec<Piece> {
        let pieces = [
            self.what.map(Piece::What),
            self.lost.then_some(Piece::Lost),
            self.from.map(Piece::From),
            self.to.map(Piece::To),
            self.after.map(Piece::After),
            self.before.map(Piece::Before),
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
            Some(What::Kind(kind)) => message.brief.kind == kind,
            Some(What::VoteFor(whom)) => voted_for(message) == Some(whom),
            Some(What::Turn(_)) => false,
        };
        let sent = message.sent.map_or(0, |(_, order)| order);
        let counts = if self.to.is_some() { message.ended.unwrap_or(u64::MAX) } else { sent };
        is_it
            && (!self.lost || matches!(message.fate, Fate::Lost(_)))
            && self.from.is_none_or(|from| from == message.from)
            && self.to.is_none_or(|to| to == message.to)
            && self.after.is_none_or(|after| counts > after.order)
            && self.before.is_none_or(|before| counts < before.order)
    }

    /// Whether a turn of the story is meant: only if turns are asked for.
    pub fn finds_turn(&self, told: &Told) -> bool {
        let (Some(What::Turn(turn)), false) = (self.what, self.lost) else { return false };
        let place = Where::of(&told.event);
        Turn::of(told.at, &told.event) == Some(turn)
            && [self.from, self.to].into_iter().flatten().all(|machine| place.has(machine))
            && self.after.is_none_or(|after| told.order > after.order)
            && self.before.is_none_or(|before| told.order < before.order)
    }

    /// Whether anything is meant.
    pub fn has_answer(&self, player: &Player, tape: &Tape) -> bool {
        player.story().iter().chain(player.story_ahead()).any(|told| self.finds_turn(told))
            || tape.messages().any(|message| self.finds(message))
    }

    /// The numbers of all events that are meant, in order.
    pub fn all(&self, player: &Player, tape: &Tape) -> Vec<u64> {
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
fn candidates(tape: &Tape) -> Vec<MachineId> {
    sort::distinct(tape.messages().filter_map(voted_for))
}

/// A ready-made question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// Every vote for this one.
    VotesFor(MachineId),
    /// What reached this one after its lease ran out.
    AfterLease(MachineId, Moment),
    /// What this one still sent after another was master.
    AfterSuperseded(MachineId, Moment),
    /// What was sent to this one after it went down.
    AfterDown(MachineId, Moment),
    /// What was lost.
    Lost,
    /// Who became master or leader.
    Promotions,
}

impl Question {
    /// What it asks.
    pub fn query(self) -> Query {
        let all = Query::default();
        match self {
            Self::VotesFor(whom) => all.with(Piece::What(What::VoteFor(whom))),
            Self::AfterLease(whom, moment) | Self::AfterDown(whom, moment) => {
                all.with(Piece::To(whom)).with(Piece::After(moment))
            }
            Self::AfterSuperseded(whom, moment) => all.with(Piece::From(whom)).with(Piece::After(moment)),
            Self::Lost => all.with(Piece::Lost),
            Self::Promotions => all.with(Piece::What(What::Turn(Turn::Promotion))),
        }
    }

    /// Those that may be asked here, the most telling first; of those about the same machine only the newest.
    pub fn ready(player: &Player, tape: &Tape) -> Vec<Self> {
        let story = || player.story().iter().chain(player.story_ahead()).rev();
        let about = |ask: fn(MachineId, Moment) -> Self, is_it: fn(&Event<Ha>) -> bool| {
            let mut known = Vec::new();
            story().filter(|told| is_it(&told.event)).for_each(|told| {
                let machine = told.event.machine().filter(|it| known.iter().all(|(known, _)| known != it));
                known.extend(machine.map(|machine| (machine, Moment { at: told.at, order: told.order })));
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
            .map(|((_, told), (old, _))| Self::AfterSuperseded(old, Moment { at: told.at, order: told.order }));
        let votes = candidates(tape).into_iter().map(Self::VotesFor);
        lost_lease.chain(superseded).chain(votes).chain(down).chain([Self::Lost, Self::Promotions]).collect()
    }
}

/// Moments that are offered at most: the newest.
const MOMENTS: usize = 160;

/// Every part that a question can have here.
pub fn pieces(player: &Player, tape: &Tape, machines: &[MachineId]) -> Vec<Piece> {
    let kinds = sort::distinct(tape.messages().map(|message| message.brief.kind));
    let story = || player.story().iter().chain(player.story_ahead());
    let turns = story().filter_map(|told| Turn::of(told.at, &told.event));
    let turns = sort::distinct(turns.filter(|turn| *turn != Turn::Other));
    let mut all: Vec<Piece> = turns.into_iter().map(|turn| Piece::What(What::Turn(turn))).collect();
    all.push(Piece::Lost);
    all.extend(candidates(tape).into_iter().map(|whom| Piece::What(What::VoteFor(whom))));
    all.extend(kinds.into_iter().map(|kind| Piece::What(What::Kind(kind))));
    all.extend(machines.iter().flat_map(|machine| [Piece::To(*machine), Piece::From(*machine)]));
    let told = story().rev().filter(|told| !matches!(Turn::of(told.at, &told.event), None | Some(Turn::Other)));
    for told in told.take(MOMENTS) {
        let moment = Moment { at: told.at, order: told.order };
        all.extend([Piece::After(moment), Piece::Before(moment)]);
    }
    all
}
