//! Compares the sequence figures of generated runs with the whole trace, which this file records by itself.

mod words;

use std::collections::BTreeMap;

use ha_lab_engine::causes::Harm;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Scenario, Target};
use ha_lab_engine::sequence::{Arrow, Detail, Fate, Options, Sequence, Step, Subject, SubjectKind, limits};
use ha_lab_sim::{Domain, Event, MachineId, Output, Rng, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::decision::Decision;
use ha_lab_systems::ha::inspect::log_of;
use ha_lab_systems::ha::message::{Brief, Kind, RequestId, Timer};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::own_value::OwnRequest;
use ha_lab_text::Lang;
use ha_lab_view::sequence::{Figure, Mark, of_harm};

use self::words::{BARS, COUNTED, TIMES, VOTES};
use crate::description::Description;
use crate::generator::generate;
use crate::search::{Findings, search};

const ARROWS: &str = "every arrow has its messages, with those ends and that fate";
const NOTES: &str = "every note is an event of the trace";
const ORDER: &str = "the rows don't contradict the order of the trace";
const NUMBERS: &str = "a value, an epoch or a count in a label is the message's";
const LOGS: &str = "what a note says about a log is in that log";
const SUBJECT: &str = "the operation and the promotion that a figure is about are in it";
const SIZE: &str = "a figure has about 14 rows and 5 lanes, unless its operations need more, and fits on a phone";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_sequences_match_the_trace() {
    search(52, generate, check, &[ARROWS, NOTES, ORDER, NUMBERS, LOGS, SUBJECT, SIZE, COUNTED, BARS, VOTES, TIMES]);
}

#[test]
fn a_generated_check_notices_a_falsified_sequence() {
    let yaml = "database: {nodes: 3, replication: {mode: async}}\nuntil: 14s\nevents: [4.4s: write x delayed, 5s: kill A, 12s: read x]";
    let mut player = Player::new(ha_lab_engine::scenario::read(yaml).unwrap());
    player.seek(SimTime::from_secs(14));
    let (trace, truth) = (Trace::of(&player), Sequence::of(&player, &Options::default()).unwrap());
    let last_arrow = |sequence: &mut Sequence, change: fn(&mut Arrow)| {
        let Step::Arrow(arrow) = &mut sequence.rows.last_mut().unwrap().step else { panic!("the read's answer") };
        change(arrow);
    };
    let note = |sequence: &mut Sequence, change: fn(&mut ha_lab_engine::sequence::Note)| {
        let promotion = sequence.rows.iter_mut().find_map(|row| match &mut row.step {
            Step::Note(note) if matches!(note.detail, Detail::Promotion { .. }) => Some(note),
            _ => None,
        });
        change(promotion.unwrap());
    };
    let violated = |falsify: &dyn Fn(&mut Sequence)| {
        let (mut sequence, mut findings) = (truth.clone(), Findings::default());
        falsify(&mut sequence);
        check_sequence(&player, &trace, &sequence, &mut findings);
        [ARROWS, NOTES, ORDER, NUMBERS, LOGS, SUBJECT].into_iter().find(|rule| findings.holds(rule) == Some(false))
    };
    assert_eq!(violated(&|_| {}), None);
    assert_eq!(violated(&|it| last_arrow(it, |arrow| arrow.hops[0].id += 1)), Some(ARROWS));
    assert_eq!(violated(&|it| note(it, |note| note.stamp.order += 1)), Some(NOTES));
    assert_eq!(violated(&|it| it.rows.swap(0, 1)), Some(ORDER));
    assert_eq!(violated(&|it| last_arrow(it, |arrow| arrow.hops[0].value = Some(7))), Some(NUMBERS));
    let has_the_write = |note: &mut ha_lab_engine::sequence::Note| {
        let Detail::Promotion { value, .. } = &mut note.detail else { unreachable!() };
        *value = Some(1);
    };
    assert_eq!(violated(&|it| note(it, has_the_write)), Some(LOGS));
    assert_eq!(violated(&|it| it.rows.truncate(3)), Some(SUBJECT));
}

#[test]
fn the_timeout_of_a_standby_that_was_frozen_runs_from_when_it_resumes() {
    let yaml = "database: {nodes: 3, replication: {mode: async}}
events: [3s: cut A B, 4s: freeze C for 6s, 5s: write x delayed, 6s: kill A, 20s: read x]";
    let mut player = Player::new(ha_lab_engine::scenario::read(yaml).unwrap());
    player.seek(SimTime::from_secs(24));
    let starts =
        Sequence::of(&player, &Options::default()).unwrap().rows.into_iter().filter_map(|row| match row.step {
            Step::Note(note) if note.detail == Detail::Decision(Decision::MissesHeartbeat) => note.since,
            _ => None,
        });
    assert_eq!(starts.map(|start| start.us() / 10_000).collect::<Vec<_>>(), [1_000]);
}

/// All events of a run, by number.
#[derive(Default)]
struct Trace {
    events: Vec<(SimTime, Event<Ha>)>,
    /// The numbers of the events that send each message, and that end it.
    messages: BTreeMap<u64, (usize, Option<usize>)>,
    /// Each setting of a timer, after this many events.
    timers: Vec<(usize, MachineId, Timer)>,
}

impl Sink<Ha> for Trace {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        let index = self.events.len();
        assert_eq!(index as u64, order);
        match *event {
            Event::Sent { id, .. } => drop(self.messages.insert(id, (index, None))),
            Event::Arrived { id, .. } | Event::Lost { id, .. } => self.messages.get_mut(&id).unwrap().1 = Some(index),
            _ => {}
        }
        self.events.push((at, *event));
    }

    fn answer(&mut self, machine: MachineId, _: u64, effects: &[Output<Ha>]) {
        for effect in effects {
            if let Output::SetTimer(timer, ..) = *effect {
                self.timers.push((self.events.len(), machine, timer));
            }
        }
    }
}

impl Trace {
    fn of(player: &Player) -> Self {
        let mut trace = Self::default();
        player.replay_into(SimTime::ZERO, (player.now(), u64::MAX), &mut trace);
        trace
    }

    fn brief(&self, id: u64) -> Brief {
        let Event::Sent { brief, .. } = self.events[self.messages[&id].0].1 else { unreachable!("it is a sending") };
        brief
    }

    fn notes(&self) -> impl Iterator<Item = (usize, MachineId, Note)> {
        self.events.iter().enumerate().filter_map(|(order, (_, event))| match *event {
            Event::Note { machine, note, .. } => Some((order, machine, note)),
            _ => None,
        })
    }

    /// Whether a note's event is the one that it names. A decision without an event of its own follows the one that it names.
    fn has_note(&self, note: &ha_lab_engine::sequence::Note) -> bool {
        let (at, event) = self.events[note.stamp.order as usize];
        match (&note.detail, event) {
            _ if note.place > 0 => {
                at <= note.stamp.at
                    && self.events.get(note.stamp.order as usize + 1).is_none_or(|next| note.stamp.at <= next.0)
            }
            _ if at != note.stamp.at => false,
            (Detail::Faults(faults), _) => faults.contains(&event),
            (
                Detail::Promotion { decision: Decision::TakesOver { epoch }, .. },
                Event::Note { note: noted, machine, .. },
            ) => {
                matches!(noted, Note::BecameMaster { epoch: its, .. } if its == *epoch) && note.machine == Some(machine)
            }
            (Detail::Promotion { .. } | Detail::Decision(_) | Detail::Attempts { .. }, _) => {
                matches!(event, Event::Note { machine, .. } if note.machine.is_none_or(|own| own == machine))
            }
            _ => note.place < 0 || event.machine() == note.machine,
        }
    }

    fn has(&self, arrow: &Arrow) -> bool {
        let is_path = arrow.hops.windows(2).all(|two| two[0].to == two[1].from && two[0].arrived() < Some(two[1].sent));
        is_path
            && arrow.hops.iter().all(|hop| {
                let Some(&(sent, end)) = self.messages.get(&hop.id) else { return false };
                let has_fate = match (hop.fate, end.map(|end| (end as u64, self.events[end]))) {
                    (Fate::Arrived(stamp), Some((order, (at, Event::Arrived { .. }))))
                    | (Fate::Lost(stamp, _), Some((order, (at, Event::Lost { .. })))) => {
                        (stamp.order, stamp.at) == (order, at)
                    }
                    (Fate::Undelivered(until), end) => end.is_none_or(|(_, (at, _))| at > until),
                    _ => false,
                };
                let (at, event) = self.events[sent];
                has_fate
                    && (hop.sent.order, hop.sent.at) == (sent as u64, at)
                    && matches!(event, Event::Sent { from, to, .. } if (from, to) == (hop.from, hop.to))
            })
    }
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let (mut player, mut rng) = (Player::new(scenario.clone()), Rng::keyed(scenario.seed, Domain::Schedule, 0, 3));
    // Few generated faults hit the master, so half of the runs get one that does.
    let hit = (rng.below(2) == 0).then(|| 1 + rng.below(3));
    for step in 1..=8 {
        player.play(SimTime::from_us(scenario.until_us / 10 * step + rng.below(500_000)), || false);
        let layout = player.run().layout();
        if player.run().shape().stores_data {
            let from = Some(Target::ClientGroup(rng.below(layout.clients.len() as u64) as u8));
            let on = (rng.below(4) == 0).then(|| Target::Node(rng.below(layout.data.len() as u64) as u8));
            let write = Action::Write { value: String::new(), from, on, delayed: rng.below(2) == 0 };
            _ = player.act(if rng.below(2) == 0 { write } else { Action::Read { from, on } });
        }
        if hit == Some(step) {
            player.play(player.now().after(rng.below(100_000)), || false);
            let on = Target::Master;
            _ = player.act(if rng.below(2) == 0 { Action::MachineCrash { on } } else { Action::Freeze { on } });
        }
    }
    player.seek(SimTime::from_us(scenario.until_us));
    let trace = Trace::of(&player);
    let mut subjects: Vec<Subject> =
        SubjectKind::ALL.into_iter().filter_map(|kind| Subject::last(&player, Some(kind), SimTime::ZERO)).collect();
    subjects.extend(Subject::last(&player, None, SimTime::ZERO).filter(|default| !subjects.contains(default)));
    let of_harms: Vec<Subject> = Harm::recent(&player).iter().filter_map(|harm| of_harm(&player, harm, None)).collect();
    subjects
        .extend(of_harms.into_iter().filter(|subject| matches!(subject, Subject::Outage(_) | Subject::LostWrites(_))));
    for subject in subjects {
        let found = Sequence::with_unfolded(&player, subject, &Options::default());
        findings.require(SUBJECT, found.is_some() || matches!(subject, Subject::Outage(_)), || {
            format!("{subject:?} has no rows")
        });
        let Some((usual, unfolded)) = found else { continue };
        let figure = Figure::new(&player, &usual, Lang::En);
        let max_rows = if let Subject::Operations(_) = subject { limits::OPERATION_ROWS + 1 } else { 18 };
        let is_small = usual.rows.len() <= max_rows && usual.lanes.len() <= limits::LANES + 1;
        findings.require(SIZE, is_small && figure.layout(360.0, 0).width <= 375.0, || figure.mermaid());
        words::check_completeness(&player, &trace, &usual, unfolded.as_ref(), findings);
        for sequence in [usual].iter().chain(&unfolded) {
            check_sequence(&player, &trace, sequence, findings);
        }
    }
}

fn check_sequence(player: &Player, trace: &Trace, sequence: &Sequence, findings: &mut Findings) {
    let figure = Figure::new(player, sequence, Lang::En);
    let details = |index: usize| format!("row {} of\n{}", index + 1, figure.mermaid());
    for (index, (row, drawn)) in sequence.rows.iter().zip(&figure.rows).enumerate() {
        match &row.step {
            Step::Arrow(arrow) => {
                let ends = [arrow.first().from, arrow.last().to].map(|machine| sequence.lane(machine));
                let is_drawn = match drawn.mark {
                    Mark::Arrow { from, to, .. } => arrow.last().arrived().is_some() && ends == [Some(from), Some(to)],
                    Mark::Lost { from, to } | Mark::InFlight { from, to } => {
                        arrow.last().arrived().is_none() && ends == [Some(from), Some(to)]
                    }
                    _ => false,
                };
                findings.require(ARROWS, is_drawn && trace.has(arrow), || details(index));
                if findings.holds(ARROWS) == Some(true) {
                    findings.require(NUMBERS, has_its_numbers(player, trace, arrow, &drawn.label), || details(index));
                }
            }
            Step::Note(note) => {
                findings.require(NOTES, trace.has_note(note), || details(index));
                if let Some(holds) = is_in_log(player, note) {
                    findings.require(LOGS, holds, || details(index));
                }
            }
            Step::Fold(_) => {}
        }
    }
    words::check(trace, sequence, &figure, findings);
    let misplaced = misplaced_row(sequence);
    findings.require(ORDER, misplaced.is_none(), || details(misplaced.unwrap_or(0)));
    findings.require(SUBJECT, has_subject(player, trace, sequence), || details(0));
}

/// Returns the numbers that follow a word in a label.
fn numbers_after(label: &str, word: &str) -> Vec<u32> {
    let digits = |rest: &str| rest.chars().take_while(char::is_ascii_digit).collect::<String>().parse().ok();
    label.split(word).skip(1).filter_map(digits).collect()
}

fn has_its_numbers(player: &Player, trace: &Trace, arrow: &Arrow, label: &str) -> bool {
    let brief = trace.brief(arrow.first().id);
    let sent = arrow.first().sent.order as usize;
    let writes = |id: RequestId, value: u32| id.own().is_some_and(|own| !own.is_read && value == u32::from(own.number));
    let entries = brief.appended();
    let is_value = |value: u32| match (brief.kind, OwnRequest::of_ordinal(brief.number)) {
        (Kind::WriteRequest, Some(write)) => value == u32::from(write.number),
        // The answer that reaches the client has what the client read. An earlier attempt's may differ.
        (Kind::Done, Some(read)) => {
            let operation = player.metrics_recorder().operations().iter().find(|it| it.request == read).unwrap();
            operation.ended != arrow.last().arrived().map(|arrived| arrived.at) || operation.value == Some(value as u8)
        }
        (Kind::Append, _) => trace.notes().any(|(.., note)| match note {
            Note::Logged { id, pos } => writes(id, value) && entries.contains(&pos.index),
            _ => false,
        }),
        _ => {
            let mut earlier = trace.notes().take_while(|(order, ..)| *order < sent);
            value == 0 || earlier.any(|(.., note)| matches!(note, Note::Issued { id, .. } if writes(id, value)))
        }
    };
    let is_epoch = |epoch: u32| match brief.kind {
        // A registry's summary lacks the token, so it has to be one that a node has used or is about to.
        Kind::Map => trace.notes().any(|(.., note)| match note {
            Note::Decided { epoch: used, .. } | Note::BecameMaster { epoch: used, .. } => used == epoch,
            _ => false,
        }),
        _ => epoch == brief.epoch,
    };
    // After an `add`, a value is a sum, and no longer the number of a write.
    let has_sums = player.scenario().faults.scheduled.iter().any(|event| matches!(event.action, Action::Add { .. }));
    (has_sums || numbers_after(label, "x = ").into_iter().all(is_value))
        && ["epoch ", "term ", "token "].iter().flat_map(|word| numbers_after(label, word)).all(is_epoch)
}

/// Whether the log agrees with a note, if that says something about it.
fn is_in_log(player: &Player, note: &ha_lab_engine::sequence::Note) -> Option<bool> {
    let (value, has_it) = match note.detail {
        Detail::Promotion { value: Some(value), .. } => (value, true),
        Detail::NotReplicated(Some(value)) => (value, false),
        _ => return None,
    };
    let mut replay = player.replay(SimTime::ZERO);
    replay.run_until(note.stamp.at, &mut ());
    let log = log_of(replay.world().machine(note.machine?));
    let newest = log.newest_first().find_map(|(_, entry)| entry.own_value());
    // A compacted log doesn't show it.
    (newest.is_some() || log.base_index() == 0).then(|| (newest.unwrap_or(0) == value) == has_it)
}

/// Returns a row that is drawn before one that ended before it began, or on whose lanes the events are out of order.
fn misplaced_row(sequence: &Sequence) -> Option<usize> {
    let rows = &sequence.rows;
    // Each touch of a lane: its position from the top, in half rows, and its event.
    let mut touches: Vec<(usize, usize, u64, usize)> = Vec::new();
    for (index, row) in rows.iter().enumerate() {
        // An answer may be drawn before the copies that the same step sends, and a copy may be lost at once.
        let is_copy = |other: &Step| match other {
            Step::Arrow(it) => (it.first().sent.at, it.first().brief.kind) == (row.step.stamp().at, Kind::Append),
            _ => false,
        };
        if rows[index + 1..].iter().any(|later| later.step.end() < row.step.stamp() && !is_copy(&later.step)) {
            return Some(index);
        }
        let mut touch = |machine, position, order| {
            touches.extend(sequence.lane(machine).map(|lane| (lane, position, order, index)));
        };
        match &row.step {
            Step::Arrow(arrow) => {
                // What one step sends is sent at once.
                let arrows =
                    rows.iter().filter_map(|row| if let Step::Arrow(other) = &row.step { Some(other) } else { None });
                let own = arrow.first();
                let between = rows.iter().filter_map(|row| match &row.step {
                    Step::Arrow(other) => other.last().arrived().filter(|_| other.last().to == own.from),
                    Step::Note(note) => (note.machine == Some(own.from)).then_some(note.stamp),
                    Step::Fold(_) => None,
                });
                let neighbours = arrows.map(Arrow::first).filter(|other| {
                    (other.from, other.sent.at) == (own.from, own.sent.at)
                        && between.clone().all(|event| !(other.sent..own.sent).contains(&event))
                });
                touch(own.from, 2 * index, neighbours.map(|other| other.sent.order).min().unwrap_or(own.sent.order));
                if let Some(arrived) = arrow.last().arrived() {
                    touch(arrow.last().to, arrow.arrives_after.map_or(2 * index, |last| 2 * last + 1), arrived.order);
                }
            }
            Step::Note(note) => {
                note.machine.into_iter().for_each(|machine| touch(machine, 2 * index, note.stamp.order));
            }
            Step::Fold(_) => {}
        }
    }
    let is_early = |(lane, position, order, _): &&(usize, usize, u64, usize)| {
        touches.iter().any(|other| other.0 == *lane && other.1 > *position && other.2 < *order)
    };
    touches.iter().find(is_early).map(|(.., index)| *index)
}

fn has_subject(player: &Player, trace: &Trace, sequence: &Sequence) -> bool {
    let has_event = |order: u64| sequence.rows.iter().any(|row| row.step.stamp().order == order);
    match sequence.subject {
        Subject::Failover(promotion) | Subject::LostWrites(promotion) => has_event(promotion.record.order),
        Subject::Outage(_) => true,
        Subject::SplitBrain(split) => {
            let is_new_master = |(order, machine, note): &(usize, MachineId, Note)| {
                trace.events[*order].0 > SimTime::ZERO
                    && *machine == split.nodes[1]
                    && matches!(note, Note::BecameMaster { epoch, .. } if *epoch == split.epochs[1])
            };
            trace.notes().find(is_new_master).is_none_or(|(order, ..)| has_event(order as u64))
        }
        Subject::Operations(last) => {
            let request = player.metrics_recorder().operations()[last].request;
            let is_about_it = |order: u64| match trace.events[order as usize].1 {
                Event::Sent { brief, .. } => OwnRequest::of_ordinal(brief.number) == Some(request),
                Event::Note { note: Note::Issued { id, .. } | Note::Finished { id, .. }, .. } => {
                    id.own() == Some(request)
                }
                _ => false,
            };
            sequence.rows.iter().any(|row| is_about_it(row.step.stamp().order))
        }
    }
}
