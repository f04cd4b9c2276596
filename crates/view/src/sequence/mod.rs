//! The sequence figure: a few lanes and labelled arrows, as a textbook would draw a run.
//!
//! The engine's [`Sequence`] chooses the rows. A [`Figure`] has their words and colours, and is all that the three painters read:
//! the page and the SVG file through its [`layout`](Figure::layout), and [Mermaid](Figure::mermaid) directly.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

mod foresight;
mod layout;
mod mermaid;
mod subject;

pub use foresight::Foresight;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario;
use ha_lab_engine::scenario::{Preset, presets};
use ha_lab_engine::sequence::{self, Detail, Fate, LaneState, Options, Sequence, Stamp, Step, limits};
use ha_lab_sim::{Event, Fault, MachineId, SimTime};
use ha_lab_systems::ha::Impact;
use ha_lab_systems::ha::decision::{Decision, Role};
use ha_lab_systems::ha::message::Kind;
use ha_lab_text::sequence::{self as say, Wording};
use ha_lab_text::{Lang, Names};
pub use layout::{Drawing, Shape};
pub(crate) use subject::has_subject;
pub use subject::{PendingCauses, ShownSequence, automatic, of_harm, recent_harms, with_causes};

use crate::families;
use crate::playback::captions;

/// A figure shorter than this shows its times in milliseconds.
const SHORT_US: u64 = 1_000_000;
/// The longest that a step takes, unless its machine is slow.
const STEP_US: u64 = 1_000;
/// The length of empty lanes, in rows.
const EMPTY_ROWS: usize = 4;

/// A sequence in one language and in its scenario's words.
#[derive(Clone, Debug, PartialEq)]
pub struct Figure {
    pub lang: Lang,
    /// How the subject ended.
    pub heading: String,
    pub lanes: Vec<String>,
    pub rows: Vec<Row>,
    /// What is left out, if that is more than usual.
    pub remark: Option<String>,
}

/// A row of a figure.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// Its first event.
    pub stamp: Stamp,
    /// Its time, unless the row above has the same.
    pub time: String,
    pub label: String,
    /// A custom property of the style sheet.
    pub colour: &'static str,
    pub mark: Mark,
    /// The number of rows that are folded into it.
    pub folded: usize,
    /// The state of each lane, just before the row and just after it.
    pub states: Vec<[LaneState; 2]>,
}

/// What a row draws. Lanes and rows are given by index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// A message that arrives: at once, or after a later row.
    Arrow { from: usize, to: usize, arrives_after: Option<usize> },
    /// A message that doesn't arrive.
    Lost { from: usize, to: usize },
    /// A message that is still on its way at the playhead.
    InFlight { from: usize, to: usize },
    /// An event on a lane. `timer` is the first row after the start of the timer that ends here.
    Note { lane: usize, timer: Option<usize> },
    /// The end of a lane's process.
    Crash { lane: usize },
    /// An event of the network, or rows that are left out.
    Across,
    /// The author's caption, which has no number.
    Caption,
}

/// Returns the options that leave out what a scenario's `view` or a lesson's step hides.
pub fn options(player: &Player, drawing: &scenario::Drawing) -> Options {
    let hide = drawing.hide.iter().filter_map(|target| player.run().resolve(*target).ok()).collect();
    let rows = if families::has_own_stage(player.scenario()) { limits::MAX_ROWS } else { limits::ROWS };
    Options { hide, rows, ..Options::default() }
}

/// Returns the options of the scenario's own `view`.
pub fn options_of_view(player: &Player) -> Options {
    options(player, &player.scenario().view.drawing())
}

impl Figure {
    pub fn new(player: &Player, sequence: &Sequence, lang: Lang) -> Self {
        let names = Names::of_player(player);
        let wording = Wording { lang, player, names: &names, sequence };
        let reword = |text: String| names.reword(lang, &text).into_owned();
        let rows = sequence.rows.iter().enumerate().map(|(index, row)| {
            let label = match &row.step {
                Step::Arrow(arrow) => wording.arrow(arrow),
                Step::Note(note) => wording.note(note),
                Step::Fold(_) => say::folded(lang, row.folded),
            };
            Row {
                stamp: row.step.stamp(),
                time: String::new(),
                label: reword(if row.times > 1 { say::repeated(lang, &label, row.times) } else { label }),
                colour: colour(&row.step),
                mark: mark(sequence, index, player.now()),
                folded: row.folded,
                states: row.states.clone(),
            }
        });
        let omitted = Some(sequence.omitted_operations).filter(|count| *count > 0);
        let mut figure = Self {
            lang,
            heading: reword(wording.heading()),
            lanes: sequence.lanes.iter().map(|lane| reword(wording.lane(lane))).collect(),
            rows: rows.collect(),
            remark: omitted.map(|count| reword(say::omitted_operations(lang, count, &names))),
        };
        figure.write_times();
        figure
    }

    /// Returns the figure of a run in which nothing has happened yet: the lanes of a client and of the data nodes.
    pub fn empty(player: &Player, options: &Options, lang: Lang) -> Self {
        let (names, layout) = (Names::of_player(player), player.run().layout());
        let machines =
            layout.clients.iter().take(1).chain(&layout.data).filter(|machine| !options.hide.contains(machine));
        let lane = |machine: &MachineId| names.reword(lang, &say::lane_of(lang, &names, *machine, true)).into_owned();
        // These rows never begin. They give the lanes their length.
        let (stamp, label) = (Stamp { order: u64::MAX, at: SimTime::NEVER }, String::new());
        let row =
            Row { stamp, time: String::new(), label, colour: "", mark: Mark::Across, folded: 0, states: Vec::new() };
        let lanes = machines.take(limits::LANES).map(lane).collect();
        Self { lang, heading: String::new(), lanes, rows: vec![row; EMPTY_ROWS], remark: None }
    }

    /// Returns a run's figure with its author's words. `choose` finds the rows, unless the system has a stage of its own.
    pub fn of_run(
        player: &Player,
        options: &Options,
        lang: Lang,
        choose: impl FnOnce() -> Option<Sequence>,
    ) -> Option<Self> {
        let figure = if families::has_own_stage(player.scenario()) {
            families::own_sequence(player, options, lang)?
        } else {
            Self::new(player, &choose()?, lang)
        };
        Some(figure.with_authors_words(player))
    }

    /// Says why a run has no figure.
    pub fn missing(player: &Player, options: &Options, lang: Lang) -> &'static str {
        families::own_sequence_missing(player.scenario(), lang).unwrap_or_else(|| say::missing(lang, options))
    }

    /// Adds the author's captions that appear during the figure, and makes an author's title its heading.
    #[must_use]
    pub(crate) fn with_authors_words(mut self, player: &Player) -> Self {
        let title = crate::lesson::either(self.lang, &player.scenario().title);
        let is_built_in = |preset: &Preset| preset.json.contains(&format!("\"{title}\""));
        if !title.is_empty() && (!player.scenario().has_built_in_story() || !presets().iter().any(is_built_in)) {
            title.clone_into(&mut self.heading);
        }
        self.with_captions(player)
    }

    /// Adds the author's captions, each after the rows of its instant. Of those before the first row, only the last is shown.
    #[must_use]
    pub fn with_captions(mut self, player: &Player) -> Self {
        let start = self.rows.first().map_or(SimTime::ZERO, |row| row.stamp.at);
        let said = captions::said(player, self.lang);
        let first = said.iter().rposition(|(at, _)| *at < start).unwrap_or(0);
        for (at, text) in said.into_iter().skip(first).filter(|(_, text)| !text.is_empty()) {
            let index = self.rows.iter().position(|row| row.stamp.at > at).unwrap_or(self.rows.len());
            let (stamp, states) = match index.checked_sub(1).map(|before| &self.rows[before]) {
                Some(row) => (Stamp { at, ..row.stamp }, row.states.iter().map(|[_, after]| [*after; 2]).collect()),
                None => (Stamp { order: 0, at }, self.rows[0].states.iter().map(|[before, _]| [*before; 2]).collect()),
            };
            for row in &mut self.rows {
                match &mut row.mark {
                    Mark::Arrow { arrives_after: Some(other), .. } => *other += usize::from(*other >= index),
                    Mark::Note { timer: Some(other), .. } => *other += usize::from(*other > index),
                    _ => {}
                }
            }
            let (time, label) = (String::new(), text.to_owned());
            self.rows
                .insert(index, Row { stamp, time, label, colour: "--ink", mark: Mark::Caption, folded: 0, states });
        }
        self
    }

    pub(crate) fn write_times(&mut self) {
        let times = || self.rows.iter().map(|row| row.stamp.at);
        let length_us = times().max().zip(times().min()).map_or(0, |(last, first)| last.since(first));
        let decimals = if length_us < SHORT_US { 3 } else { 1 };
        // Messages that were in flight together are in the order of their arrival, and the times must not run backwards.
        let (mut latest, mut previous) = (SimTime::ZERO, String::new());
        for row in &mut self.rows {
            latest = latest.max(row.stamp.at);
            let time = say::time(self.lang, latest, decimals);
            if time != previous {
                row.time.clone_from(&time);
                previous = time;
            }
        }
    }

    /// Returns the number of rows that have begun at a playhead.
    pub fn rows_until(&self, player: &Player) -> usize {
        self.rows
            .iter()
            .take_while(|row| row.stamp.at <= player.now() && row.stamp.order < player.world().events())
            .count()
    }

    /// Describes a row in a sentence, for screen readers.
    pub fn spoken(&self, row: &Row) -> String {
        match row.mark {
            Mark::Arrow { from, to, .. } | Mark::Lost { from, to } | Mark::InFlight { from, to } => {
                say::spoken_arrow(self.lang, &self.lanes[from], &self.lanes[to], &row.label)
            }
            // The sentences of the paper's Raft name their server.
            Mark::Note { lane, .. } | Mark::Crash { lane }
                if row.label.starts_with(&format!("{} ", self.lanes[lane])) =>
            {
                row.label.clone()
            }
            Mark::Note { lane, .. } | Mark::Crash { lane } => {
                say::spoken_note(self.lang, &self.lanes[lane], &row.label)
            }
            Mark::Across | Mark::Caption => row.label.clone(),
        }
    }
}

fn mark(sequence: &Sequence, index: usize, now: SimTime) -> Mark {
    let row = &sequence.rows[index];
    let lane = |machine| sequence.lane(machine).expect("every machine of a row has a lane");
    match &row.step {
        Step::Arrow(arrow) => {
            let (from, to) = (lane(arrow.first().from), lane(arrow.last().to));
            match arrow.last().fate {
                Fate::Arrived(_) => Mark::Arrow { from, to, arrives_after: arrow.arrives_after },
                _ if arrow.last().is_in_flight(now) => Mark::InFlight { from, to },
                Fate::Lost(..) | Fate::Undelivered(_) => Mark::Lost { from, to },
            }
        }
        Step::Note(sequence::Note { machine: Some(machine), since, .. }) => {
            let lane = lane(*machine);
            if matches!(row.states[lane], [LaneState::Up | LaneState::Frozen, LaneState::Down]) {
                return Mark::Crash { lane };
            }
            let first = |since: SimTime| {
                let is_before = |row: &sequence::Row| match &row.step {
                    // The request that it waits for leaves in the step that starts it, which takes a little time.
                    Step::Arrow(arrow) if arrow.first().from == *machine => {
                        arrow.first().sent.at <= since.after(STEP_US)
                    }
                    Step::Arrow(arrow) if arrow.last().to == *machine => row.step.end().at <= since,
                    step => step.stamp().at <= since,
                };
                sequence.rows[..index].iter().rposition(is_before).map_or(0, |before| before + 1)
            };
            Mark::Note { lane, timer: since.map(first) }
        }
        Step::Note(_) | Step::Fold(_) => Mark::Across,
    }
}

fn colour(step: &Step) -> &'static str {
    match step {
        Step::Arrow(arrow) if arrow.is_last_heard || arrow.is_unaffected => "--muted",
        Step::Arrow(arrow) if arrow.is_stale || arrow.goes_back => "--down",
        Step::Arrow(arrow) => match arrow.last().brief.kind {
            Kind::Failed | Kind::NotMaster | Kind::AppendRefused | Kind::VoteRefused => "--down",
            Kind::ReadRequest | Kind::WriteRequest | Kind::Done | Kind::Miss | Kind::Forward => "--req",
            _ if !arrow.last().requests.is_empty() => "--repl",
            _ => "--vote",
        },
        Step::Note(note) => match &note.detail {
            Detail::Promotion { .. } => "--accent",
            Detail::Decision(Decision::RejectsOldEpoch { .. } | Decision::RejectsCall(_))
            | Detail::Discarded { .. }
            | Detail::TimedOut(Some(_)) => "--down",
            Detail::Decision(decision) => match decision.role() {
                Role::Wins | Role::TakesOver | Role::StepsDown | Role::Redirects => "--accent",
                Role::Loses | Role::Waits => "--down",
                _ => "--warn",
            },
            Detail::Faults(events) => match events[0] {
                Event::Fault { fault: Fault::Freeze(_) | Fault::Thaw(_), .. } => "--muted",
                Event::Fault { fault, .. } if Impact::of(&fault) == Impact::Harm => "--down",
                Event::Fault { fault, .. } if Impact::of(&fault) == Impact::Repair => "--up",
                _ => "--muted",
            },
            _ => "--warn",
        },
        Step::Fold(_) => "--muted",
    }
}
