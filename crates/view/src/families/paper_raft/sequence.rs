//! The sequence figure of the paper's Raft: every message with its fields, and the decisions that change a role or a log.
//!
//! Such a run has nothing to filter, so the figure has no subject. It ends at the playhead, and starts as early as its rows allow.

use std::collections::BTreeMap;

use ha_lab_engine::player::Player;
use ha_lab_engine::sequence::{LaneState, Options, Stamp};
use ha_lab_sim::{Event, Fault, MachineId, Output, SimTime, Sink, Status};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::paper_raft::{Message, Note, Rpc, note_of};
use ha_lab_text::families::paper_raft::board::{self as say, texts};
use ha_lab_text::{Lang, Names};

use super::{Bodies, Narration, sentence};
use crate::sequence::{Figure, Mark, Row};

/// How far back a run that plays by itself is replayed.
const HISTORY_US: u64 = 120_000_000;

/// A message, with the events that send it and that end its way.
struct Flight {
    from: MachineId,
    to: MachineId,
    message: Message,
    sent: Stamp,
    /// Its arrival or loss, and whether it has arrived.
    end: Option<(Stamp, bool)>,
}

/// Collects what a replay has to draw.
#[derive(Default)]
struct Recorder {
    bodies: Bodies,
    flights: BTreeMap<u64, Flight>,
    notes: Vec<(Stamp, Event<Ha>)>,
    /// Each change of a machine's status.
    states: Vec<(u64, MachineId, Status)>,
}

impl Sink<Ha> for Recorder {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        let (stamp, message) = (Stamp { order, at }, self.bodies.event(event));
        match *event {
            Event::Sent { id, from, to, .. } => {
                let flight = message.map(|message| Flight { from, to, message, sent: stamp, end: None });
                self.flights.extend(flight.map(|flight| (id, flight)));
            }
            Event::Arrived { id, .. } | Event::Lost { id, .. } => {
                if let Some(flight) = self.flights.get_mut(&id) {
                    flight.end = Some((stamp, matches!(event, Event::Arrived { .. })));
                }
            }
            Event::Machine { machine, status, .. } => self.states.push((order, machine, status)),
            Event::Fault { fault: Fault::Duplicate { .. }, .. } => {
                self.notes.push((stamp, *event));
            }
            Event::Fault {
                fault:
                    Fault::Command(..)
                    | Fault::Deliver { .. }
                    | Fault::DeliverAll
                    | Fault::DropMessage { .. }
                    | Fault::Restart(_),
                ..
            } => {}
            Event::Fault { .. } => self.notes.push((stamp, *event)),
            Event::Note { machine, .. } if let Some(note) = note_of(event) => {
                if matches!(note, Note::CountsVote { .. } | Note::Wins { .. }) {
                    self.forget_last_count(machine);
                }
                self.notes.extend(colour_of_note(note).map(|_| (stamp, *event)));
            }
            _ => {}
        }
    }

    fn answer(&mut self, _: MachineId, _: u64, effects: &[Output<Ha>]) {
        self.bodies.answer(effects);
    }
}

impl Recorder {
    /// Only the last count of an election that isn't won gets a row.
    fn forget_last_count(&mut self, candidate: MachineId) {
        let own = |event: &Event<Ha>| note_of(event).filter(|_| event.machine() == Some(candidate));
        let last = self
            .notes
            .iter()
            .rposition(|(_, it)| matches!(own(it), Some(Note::CountsVote { .. } | Note::StartsElection { .. })));
        if let Some(index) = last.filter(|index| matches!(own(&self.notes[*index].1), Some(Note::CountsVote { .. }))) {
            self.notes.remove(index);
        }
    }

    /// Returns where a message has its row. That is at its end, unless its sender does something else before then.
    fn place(&self, flight: &Flight) -> Stamp {
        let Some((end, has_arrived)) = flight.end else { return flight.sent };
        // A loss must not be drawn before its cause.
        if !has_arrived {
            return end;
        }
        let first = self.notes.partition_point(|(stamp, _)| stamp.order < flight.sent.order);
        let mut between = self.notes[first..].iter().take_while(|(stamp, _)| stamp.order < end.order);
        let is_overtaken = between.any(|(_, event)| match *event {
            Event::Note { machine, .. } if let Some(note) = note_of(event) => {
                machine == flight.from
                    && !matches!(
                        note,
                        Note::CountsVote { .. }
                            | Note::Wins { .. }
                            | Note::Commits { .. }
                            | Note::CannotCommit { .. }
                            | Note::BacksUp { .. }
                    )
            }
            _ => machine_of(event) == Some(flight.from),
        });
        if is_overtaken { flight.sent } else { end }
    }
}

/// Returns the colour of a decision's row, or `None` if the messages say enough.
fn colour_of_note(note: Note) -> Option<&'static str> {
    Some(match note {
        Note::Wins { .. } | Note::Commits { .. } => "--accent",
        Note::RefusesVote { .. } | Note::RefusesEntries { .. } | Note::Deletes { .. } => "--down",
        Note::Restarts { .. } | Note::Appends { .. } => "--up",
        Note::StartsElection { .. }
        | Note::CountsVote { .. }
        | Note::AdoptsTerm { steps_down: true, .. }
        | Note::Yields { .. }
        | Note::TakesRequest { .. }
        | Note::BacksUp { .. }
        | Note::CannotCommit { .. } => "--warn",
        _ => return None,
    })
}

fn colour_of_message(message: &Message) -> &'static str {
    match message.rpc {
        Rpc::RequestVoteReply { vote_granted: false } | Rpc::AppendEntriesReply { success: false, .. } => "--down",
        Rpc::RequestVote { .. } | Rpc::RequestVoteReply { .. } => "--vote",
        Rpc::AppendEntries { .. } | Rpc::AppendEntriesReply { .. } => "--repl",
    }
}

fn machine_of(event: &Event<Ha>) -> Option<MachineId> {
    match *event {
        Event::Note { machine, .. }
        | Event::Fault {
            fault:
                Fault::MachineCrash(machine)
                | Fault::ProcessCrash(machine)
                | Fault::PowerLoss(machine)
                | Fault::Freeze(machine)
                | Fault::Thaw(machine),
            ..
        } => Some(machine),
        _ => None,
    }
}

fn lane_state(status: Status) -> LaneState {
    match status {
        Status::Up => LaneState::Up,
        Status::Frozen => LaneState::Frozen,
        _ => LaneState::Down,
    }
}

impl Figure {
    /// Returns the figure of a run of the paper's Raft up to its playhead, or `None` if nothing has happened.
    pub(in crate::families) fn of_paper_raft(player: &Player, options: &Options, lang: Lang) -> Option<Self> {
        let start =
            player.now().us().saturating_sub(if player.scenario().is_by_hand() { u64::MAX } else { HISTORY_US });
        let (mut replay, mut recorder) = (player.replay(SimTime::from_us(start)), Recorder::default());
        let before: Vec<Status> = replay.world().machines().map(|(_, machine)| machine.status()).collect();
        replay.run_until(player.now(), &mut recorder);
        let mut lanes = if options.lanes.is_empty() { &player.run().layout().data } else { &options.lanes }.clone();
        lanes.retain(|machine| !options.hide.contains(machine));
        let names = Names::of_player(player);
        let mut rows = rows(&recorder, &lanes, &names, lang);
        rows.retain(|(row, _)| row.stamp.at >= options.from);
        let earlier = rows.drain(..rows.len().saturating_sub(options.rows)).count();
        let state = |machine: MachineId, order: u64| {
            let change = recorder.states.iter().rfind(|(at, changed, _)| *changed == machine && *at < order);
            lane_state(change.map_or(before[machine.index()], |(.., status)| *status))
        };
        let orders: Vec<u64> = rows.iter().map(|(row, _)| row.stamp.order).chain([u64::MAX]).collect();
        let finish = |(index, (mut row, arrival)): (usize, (Row, Option<u64>))| {
            if let (Mark::Arrow { arrives_after, .. }, Some(arrival)) = (&mut row.mark, arrival) {
                *arrives_after = orders.iter().rposition(|order| *order < arrival).filter(|last| *last > index);
            }
            // A crash changes the status in the event that follows it.
            let after = row.stamp.order + if matches!(row.mark, Mark::Crash { .. }) { 2 } else { 0 };
            row.states = lanes.iter().map(|lane| [row.stamp.order, after].map(|order| state(*lane, order))).collect();
            row
        };
        let mut figure = Self {
            lang,
            heading: names.reword(lang, &Narration::of(player, &names, lang).headline).into_owned(),
            lanes: lanes.iter().map(|lane| names.name(lang, *lane)).collect(),
            rows: rows.into_iter().enumerate().map(finish).collect(),
            remark: (earlier > 0 || start > 0).then(|| texts(lang).earlier_rows.to_owned()),
        };
        figure.write_times();
        Some(figure).filter(|figure| !figure.rows.is_empty())
    }
}

/// Returns the rows on these lanes in order, without their states, and each message's with the event of its arrival.
fn rows(recorder: &Recorder, lanes: &[MachineId], names: &Names, lang: Lang) -> Vec<(Row, Option<u64>)> {
    let lane = |machine| lanes.iter().position(|lane| *lane == machine);
    let row = |stamp, label: String, colour, mark| {
        let label = names.reword(lang, &label).into_owned();
        Row { stamp, time: String::new(), label, colour, mark, folded: 0, states: Vec::new() }
    };
    let arrow = |flight: &Flight| {
        let (from, to, message) = (lane(flight.from)?, lane(flight.to)?, &flight.message);
        let mark = match flight.end {
            Some((_, true)) => Mark::Arrow { from, to, arrives_after: None },
            Some((_, false)) => Mark::Lost { from, to },
            None => Mark::InFlight { from, to },
        };
        let label = say::message(lang, message);
        Some((
            row(recorder.place(flight), label, colour_of_message(message), mark),
            flight.end.map(|(end, _)| end.order),
        ))
    };
    let note = |(stamp, event): &(Stamp, Event<Ha>)| {
        let (mark, colour) = match (event, machine_of(event).map(lane)) {
            (_, None) => (Mark::Across, "--muted"),
            (_, Some(lane)) if let Some(note) = note_of(event) => {
                (Mark::Note { lane: lane?, timer: None }, colour_of_note(note)?)
            }
            (Event::Fault { fault: Fault::Freeze(_) | Fault::Thaw(_), .. }, Some(lane)) => {
                (Mark::Note { lane: lane?, timer: None }, "--muted")
            }
            (_, Some(lane)) => (Mark::Crash { lane: lane? }, "--down"),
        };
        Some((row(*stamp, sentence(event, names, lang), colour, mark), None))
    };
    let mut rows: Vec<_> =
        recorder.flights.values().filter_map(arrow).chain(recorder.notes.iter().filter_map(note)).collect();
    ha_lab_systems::sort::by_key(&mut rows, |(row, _)| row.stamp.order);
    rows
}
