//! Turns chosen steps into rows: in the order of the trace, with their faults, and with repeats counted.

use std::mem::discriminant;

use ha_lab_sim::{Event, MachineId, Status};
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::Note as TraceNote;
use ha_lab_systems::ha::service;
use ha_lab_systems::sort;

use super::faults::Faults;
use super::lanes::Lanes;
use super::{Detail, LaneState, Message, Note, Options, Row, Step, Subject, limits, payload};
use crate::player::Player;

pub(super) struct Arranger<'a> {
    player: &'a Player,
    lanes: Lanes<'a>,
    faults: Faults<'a>,
    options: &'a Options,
}

impl<'a> Arranger<'a> {
    pub fn new(player: &'a Player, subject: &Subject, ends: &'a [MachineId], options: &'a Options) -> Self {
        let lanes = Lanes::new(player.run().layout(), subject, ends, options);
        Self { player, lanes, faults: Faults::of(player), options }
    }

    /// Returns the lanes and the rows of these steps.
    pub fn arrange(&self, mut steps: Vec<Step>) -> (Vec<Vec<MachineId>>, Vec<Row>) {
        self.faults.add_to(&mut steps);
        steps.retain(|step| step.stamp().at >= self.options.from);
        // A fact that a note derives from an event has that event's number, and comes first.
        let is_fact = |step: &Step| {
            matches!(step, Step::Note(Note { detail: Detail::NotReplicated(_) | Detail::NotDeleted, .. }))
        };
        let key = |step: &Step| (step.stamp().order, !is_fact(step), step.machines().first().copied());
        sort::by_key(&mut steps, key);
        steps.dedup_by_key(|step| key(step));
        let mut steps = self.lanes.reduce(steps);
        order_by_arrival(&mut steps);
        (self.lanes.of(&steps), count_repeats(steps))
    }

    /// Folds rows that are too many, and adds what depends on the final rows: late arrivals, and the states of the lanes.
    pub fn finish(&self, lanes: &[Vec<MachineId>], mut rows: Vec<Row>, max_rows: usize) -> Vec<Row> {
        if rows.len() > max_rows + limits::SPARE_ROWS {
            fold(&mut rows, max_rows);
        }
        for index in 0..rows.len() {
            let arrives_after = self.arrives_after(&rows, index);
            let row = &mut rows[index];
            if let Step::Arrow(arrow) = &mut row.step {
                arrow.arrives_after = arrives_after;
            }
            row.states = lanes.iter().map(|lane| self.states(lane, &row.step)).collect();
        }
        rows
    }

    /// Returns the last later row that a level arrow would wrongly seem to arrive before.
    fn arrives_after(&self, rows: &[Row], index: usize) -> Option<usize> {
        let Step::Arrow(arrow) = &rows[index].step else { return None };
        let (arrived, lane) = (arrow.last().arrived()?, self.lanes.lane(arrow.last().to));
        let is_copy = payload::is_copy(arrow.first().brief.kind);
        (index + 1..rows.len()).rfind(|later| match &rows[*later].step {
            Step::Arrow(other) => {
                // Whether a write or a read is answered before a copy arrives is the point of many figures.
                let is_answer = is_copy && other.first().brief.kind == Kind::Done;
                (lane.contains(&other.first().from) || is_answer) && other.first().sent < arrived
                    || lane.contains(&other.last().to) && other.last().arrived().is_some_and(|other| other < arrived)
            }
            step => {
                let is_fault = matches!(step, Step::Note(note) if matches!(note.detail, Detail::Faults(_)));
                step.stamp() < arrived
                    && (is_copy && is_fault || step.machines().iter().all(|machine| lane.contains(machine)))
            }
        })
    }

    /// Returns a lane's state before and after a step. A lane with several machines is always up.
    fn states(&self, lane: &[MachineId], step: &Step) -> [LaneState; 2] {
        let (&[machine], stamp) = (lane, step.stamp()) else { return [LaneState::Up; 2] };
        // A fault's change of status follows it in the trace.
        let is_own_fault = matches!(step, Step::Note(note) if note.machine == Some(machine)
            && matches!(note.record.event, Event::Fault { .. } | Event::Machine { .. })
            && !matches!(note.detail, Detail::NotReplicated(_)));
        let story = self.player.story();
        let before = story.partition_point(|record| record.order < stamp.order);
        let after = if is_own_fault { story.partition_point(|record| record.at <= stamp.at) } else { before };
        [before, after].map(|end| {
            let status = story[..end].iter().rev().find_map(|record| match record.event {
                Event::Machine { machine: subject, status, .. } if subject == machine => Some(status),
                _ => None,
            });
            match status {
                Some(Status::Up) | None => LaneState::Up,
                Some(Status::Frozen) => LaneState::Frozen,
                Some(_) => LaneState::Down,
            }
        })
    }
}

/// Puts neighbouring arrows from different senders to one receiver in the order of their arrival, if both were in flight together.
fn order_by_arrival(steps: &mut [Step]) {
    let overtakes = |earlier: &Step, later: &Step| match (earlier, later) {
        (Step::Arrow(first), Step::Arrow(second)) => {
            first.last().to == second.last().to
                && first.first().from != second.first().from
                && second.last().arrived().is_some()
                && later.end() < earlier.end()
        }
        _ => false,
    };
    for end in 1..steps.len() {
        for index in (0..end).rev() {
            if !overtakes(&steps[index], &steps[index + 1]) {
                break;
            }
            steps.swap(index, index + 1);
        }
    }
}

/// Replaces each block of steps that repeats with its first occurrence.
fn count_repeats(steps: Vec<Step>) -> Vec<Row> {
    let mut times = vec![1; steps.len()];
    let mut start = 0;
    while start < steps.len() {
        let repeats = |length: usize| {
            let mut blocks = steps[start..].chunks_exact(length);
            let first = blocks.next().unwrap_or_default();
            1 + blocks.take_while(|block| block.iter().zip(first).all(|(a, b)| is_alike(a, b))).count()
        };
        let mut blocks = (1..=limits::REPEATED_ROWS).map(|length| (length, repeats(length)));
        let (length, count) = blocks.find(|(_, count)| *count > 1).unwrap_or((1, 1));
        times[start..start + length * count].fill(0);
        times[start..start + length].fill(count);
        start += length * count;
    }
    let kept = steps.into_iter().zip(times).filter(|(_, times)| *times > 0);
    kept.map(|(step, times)| Row { step, times, folded: 0, states: Vec::new() }).collect()
}

/// Whether two steps have the same lanes and labels, and belong to the same request.
fn is_alike(first: &Step, second: &Step) -> bool {
    let content = |message: &Message| {
        let is_vote = message.requests.is_empty().then_some((message.brief.number, message.brief.count));
        let answer = match message.body {
            Some(ha_lab_systems::ha::message::Message::Response { answer, .. }) => Some(discriminant(&answer)),
            _ => None,
        };
        (message.brief.kind, message.brief.epoch, is_vote, answer, message.value, discriminant(&message.fate))
    };
    let is_same = match (first, second) {
        (Step::Arrow(a), Step::Arrow(b)) => {
            content(a.last()) == content(b.last()) && a.last().requests == b.last().requests
        }
        (Step::Note(a), Step::Note(b)) => {
            let is_same_event = match (a.record.event, b.record.event) {
                (Event::Fired { timer: a, .. }, Event::Fired { timer: b, .. }) => discriminant(&a) == discriminant(&b),
                (Event::Note { note: a, .. }, Event::Note { note: b, .. }) => match (a, b) {
                    (TraceNote::Finished { outcome: a, .. }, TraceNote::Finished { outcome: b, .. }) => a == b,
                    (
                        TraceNote::Service(service::Note::Rejected { why: a, .. }),
                        TraceNote::Service(service::Note::Rejected { why: b, .. }),
                    ) => a == b,
                    _ => a == b,
                },
                (a, b) => a == b,
            };
            is_same_event && a.detail == b.detail
        }
        _ => false,
    };
    is_same && first.machines() == second.machines()
}

/// Folds the middle of a long figure, which is usually a request's retries. Faults and promotions stay.
fn fold(rows: &mut Vec<Row>, max_rows: usize) {
    const FIRST_ROWS: usize = 3;
    const LAST_ROWS: usize = 4;
    let may_fold = |row: &Row| match &row.step {
        Step::Note(note) => {
            !matches!(note.detail, Detail::Promotion { .. } | Detail::Faults(_) | Detail::Discarded { .. })
        }
        Step::Arrow(arrow) => !arrow.is_stale && !arrow.names_epoch,
        Step::Fold(_) => false,
    };
    while rows.len() > max_rows {
        let middle = FIRST_ROWS..rows.len().saturating_sub(LAST_ROWS);
        let runs =
            middle.clone().map(|start| (rows[start..middle.end].iter().take_while(|row| may_fold(row)).count(), start));
        let Some((length, start)) = runs.max().filter(|(length, _)| *length > limits::SPARE_ROWS) else { return };
        let folded = length.min((rows.len() + 1 - max_rows).max(limits::SPARE_ROWS + 1));
        let row = Row { step: Step::Fold(rows[start].step.stamp()), times: 1, folded, states: Vec::new() };
        rows.splice(start..start + folded, [row]);
    }
}
