//! Lessons: sequences of snapshots, each with audience text, presenter notes, a question, and an assertion checked by
//! simulation.
//!
//! Recordings, pause points, playlists, course sections and incident replays are all lessons. [`Lesson::parse`] reads
//! both hand-written lessons and those saved from the page. The format is described in `docs/lesson-format.md`.
//!
//! Invariants: all errors are reported in one pass, each with its path and the expected value; nothing exceeds
//! [`limits`]; and lessons round-trip through JSON.
//!
//! ```
//! use ha_lab_engine::lesson::Lesson;
//!
//! let lesson = Lesson::parse(r#"{
//!     "lesson": 1,
//!     "steps": [
//!         {
//!             "moment": { "scenario": "crash", "at": "12s" },
//!             "text": { "en": "The master is dead, and nobody has noticed yet.", "zh": "主节点已经宕机，但还没有谁察觉。" },
//!             "claim": { "failovers": 0, "master": "nobody" }
//!         },
//!         { "moment": { "at": "30s" }, "claim": { "failovers": 1, "longest_outage": { "at_most": "10s" } } }
//!     ]
//! }"#)?;
//! for step in &lesson.steps {
//!     let result = step.play(|| false).expect("not cancelled");
//!     assert!(result.verdicts.iter().all(|verdict| verdict.holds), "{result:?}");
//! }
//! # Ok::<(), ha_lab_engine::scenario::Problems>(())
//! ```

mod assertion;
mod built_in;
mod calculator;
mod challenge;
mod curve;
mod earlier_hashes;
mod edition;
mod figure;
mod forecast;
mod hand_in;
pub mod limits;
mod link;
mod markdown;
pub mod markdown_parts;
pub mod markup;
mod panel;
mod picture;
mod reach;
mod read;
mod solving;
mod student;
mod task;
mod text_check;
mod turn;
mod variant;
mod warning;
mod write;

pub use assertion::{Assertion, Bounds, Condition, Master, Metric, MetricUnit, ObservedValue, StepResult, Verdict};
pub use built_in::{BuiltInLesson, built_in_lessons};
pub use calculator::CalculatorModel;
pub use challenge::Challenge;
pub use curve::{Curve, Difference, FULL_PERMILLE, OutageSummary};
pub use edition::Edition;
pub use figure::StepFigure;
pub use forecast::{Forecast, ForecastKind, ForecastOutcome};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::sort;
pub use hand_in::{HandIn, TaskName};
pub use link::{LINK_PREFIX, LinkError, is_link};
pub use panel::Panel;
pub use picture::{PictureError, PictureFiles};
pub use reach::Obstacle;
pub use solving::SolvingSettings;
pub use student::Student;
pub use task::{LessonTask, RecordError, TaskCheck, TaskEvent, TaskState};
pub use text_check::{TextCheck, TextCheckKind};
pub use turn::{Turn, TurnOption};
pub use variant::Variant;
pub use warning::ScenarioWarnings;

use crate::scenario::{Drawing, Problems, Scenario, Target, Text};
use crate::snapshot::{Snapshot, ViewState};

/// The format version that is written. All earlier ones can be read.
pub const VERSION: u64 = 9;

/// A lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lesson {
    /// The lesson's title.
    pub title: Text,
    /// Presenter notes: what the lesson covers and how long it takes.
    pub notes: Text,
    /// The steps, in order.
    pub steps: Vec<Step>,
    /// Whether the answers have been removed, so that a question may have no correct choice.
    pub without_answers: bool,
    /// Whether the texts have signs that version 5 would read as markup, but that are plain text in this older lesson.
    pub has_literal_marks: bool,
    /// The files of the pictures in its texts.
    pub pictures: PictureFiles,
}

/// One step of a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The snapshot to show.
    pub snapshot: Snapshot,
    /// A scenario to run alongside, with the same seed and actions.
    pub beside: Option<Box<Scenario>>,
    /// The text for the audience.
    pub text: Text,
    /// The presenter notes.
    pub notes: Text,
    /// The question for the audience.
    pub question: Option<Question>,
    /// The assertion that the run must satisfy.
    pub claim: Option<Assertion>,
    /// The challenge for the reader.
    pub challenge: Option<Challenge>,
    /// The panels that the step declares. [`Step::panels`] has the default for a step that declares none.
    pub show: Option<Vec<Panel>>,
    /// Whether the lab adds panels that the step doesn't declare, as it does for every step before version 9.
    pub auto_panels: bool,
    /// The machine to select.
    pub select: Option<Target>,
    /// The model that [`Panel::Calculator`] shows.
    pub calculator: Option<CalculatorModel>,
    /// The machines that the stage highlights.
    pub subject: Vec<Subject>,
    /// Whether "Next" leads to this step.
    pub importance: Importance,
    /// The change that the reader tries.
    pub turn: Option<Turn>,
    /// The goal that the reader reaches on the stage.
    pub task: Option<LessonTask>,
    /// Whether the text takes the place of the stage. The step then has its neighbour's snapshot.
    pub is_text_only: bool,
    /// What the stage draws of the system.
    pub drawing: Drawing,
    /// The figure below the stage.
    pub figure: Option<StepFigure>,
    /// The events that stay in the picture once they have happened.
    pub marked: Vec<MarkedEvent>,
    /// The time at which the run stops on the answer to a multiple-choice question. By default, it plays to the next step.
    pub answered_at: Option<SimTime>,
    /// The checks of the numbers in its text.
    pub text_checks: Vec<TextCheck>,
}

/// A machine that a step is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Subject {
    /// The machine.
    pub machine: Target,
    /// English words that its card must show at the step's moment. They may be empty.
    pub shows: String,
}

/// An event that a step keeps in the picture.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MarkedEvent {
    /// Words of its line in the English event log.
    pub phrase: String,
    /// What readers see instead of that line. It may be empty.
    pub label: Text,
}

/// A step's place in its lesson. "Next" and "Back" skip the steps that are less important than the current one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Importance {
    /// Every reader gets it.
    #[default]
    Core,
    /// The step before it offers it.
    Optional,
    /// Only a link or saved progress leads to it.
    Unlisted,
}

impl Importance {
    const ALL: [Self; 3] = [Self::Core, Self::Optional, Self::Unlisted];

    /// Returns the name used in lesson files.
    fn name(self) -> &'static str {
        match self {
            Self::Core => "core",
            Self::Optional => "optional",
            Self::Unlisted => "unlisted",
        }
    }
}

/// A question with its answers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    /// The question.
    pub ask: Text,
    /// The choices, at least one of which is correct unless the answers have been removed. Empty for a prediction question.
    pub choices: Vec<Choice>,
    /// The prediction, if the run provides the answer.
    pub forecast: Option<Forecast>,
}

/// An answer to choose.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choice {
    /// The answer.
    pub text: Text,
    /// Whether this choice is correct.
    pub right: bool,
    /// The explanation shown to a reader who picks this choice.
    pub why: Text,
}

impl Lesson {
    /// Parses a lesson from JSON.
    ///
    /// # Errors
    ///
    /// Returns up to 50 errors, each with its path and the expected value.
    pub fn parse(text: &str) -> Result<Self, Problems> {
        read::lesson(text)
    }

    /// Parses a lesson from Markdown, with one file per language. Either may be empty.
    ///
    /// # Errors
    ///
    /// Returns the same errors and JSON paths as [`Lesson::parse`], and also reports mismatches between the languages.
    pub fn from_prose(en: &str, zh: &str) -> Result<Self, Problems> {
        markdown::lesson(en, zh)
    }

    /// Returns the lesson as readable JSON that round-trips through [`Lesson::parse`].
    pub fn to_json(&self) -> String {
        write::Document::of(self).to_json()
    }

    /// Whether a text may have italics, a formula or a code fence.
    pub fn has_marks(&self) -> bool {
        self.marked_up_texts().any(|text| markup::has_marks(&text.en) || markup::has_marks(&text.zh))
    }

    fn marked_up_texts(&self) -> impl Iterator<Item = &Text> {
        self.steps.iter().flat_map(Step::texts).chain([&self.notes])
    }

    /// Returns every text that its author can translate.
    pub fn texts_mut(&mut self) -> Vec<&mut Text> {
        [&mut self.title, &mut self.notes].into_iter().chain(self.steps.iter_mut().flat_map(Step::texts_mut)).collect()
    }

    /// Gives each text-only step the snapshot of the step before it, so that it doesn't interrupt a run. Those at the
    /// start get the lesson's first snapshot.
    pub fn align_text_steps(&mut self) {
        let mut source = self.steps.iter().position(|step| !step.is_text_only);
        for index in 0..self.steps.len() {
            if self.steps[index].is_text_only {
                self.steps[index].snapshot =
                    source.map_or_else(|| Step::text_only().snapshot, |source| self.steps[source].snapshot.clone());
            } else {
                source = Some(index);
            }
        }
    }
}

impl Step {
    /// Creates a step with only a snapshot.
    pub fn of(snapshot: Snapshot) -> Self {
        Self {
            snapshot,
            beside: None,
            text: Text::default(),
            notes: Text::default(),
            question: None,
            claim: None,
            challenge: None,
            show: None,
            auto_panels: true,
            select: None,
            calculator: None,
            subject: Vec::new(),
            importance: Importance::Core,
            turn: None,
            task: None,
            is_text_only: false,
            drawing: Drawing::default(),
            figure: None,
            marked: Vec::new(),
            answered_at: None,
            text_checks: Vec::new(),
        }
    }

    /// Creates an empty text-only step.
    pub fn text_only() -> Self {
        let session = read::start(Scenario::default());
        Self { is_text_only: true, ..Self::of(Snapshot { session, hash: None, shown: ViewState::default() }) }
    }

    /// Returns the texts that may have markup, including the notes.
    pub fn texts(&self) -> Vec<&Text> {
        let mut texts = vec![&self.text, &self.notes];
        let options = self.turn.iter().flat_map(|turn| &turn.options).map(|option| &option.choice);
        for choice in self.question.iter().flat_map(|question| &question.choices).chain(options) {
            texts.extend([&choice.text, &choice.why]);
        }
        texts.extend(
            self.question.iter().map(|question| &question.ask).chain(self.forecast().map(|forecast| &forecast.why)),
        );
        texts.extend(
            self.turn.iter().map(|turn| &turn.ask).chain(self.task.iter().flat_map(|task| [&task.ask, &task.why])),
        );
        texts.extend(self.challenge.iter().flat_map(|challenge| challenge.hints.iter().chain([&challenge.solution])));
        texts
    }

    /// Returns every text that its author can translate, including the labels.
    pub fn texts_mut(&mut self) -> Vec<&mut Text> {
        let mut texts = vec![&mut self.text, &mut self.notes];
        texts.extend(self.marked.iter_mut().map(|event| &mut event.label));
        if let Some(Question { ask, choices, forecast }) = &mut self.question {
            texts.push(ask);
            texts.extend(choices.iter_mut().flat_map(|choice| [&mut choice.text, &mut choice.why]));
            texts.extend(forecast.as_mut().map(|forecast| &mut forecast.why));
        }
        if let Some(turn) = &mut self.turn {
            texts.push(&mut turn.ask);
            texts.extend(turn.options.iter_mut().flat_map(|option| [&mut option.choice.text, &mut option.choice.why]));
        }
        texts.extend(self.task.iter_mut().flat_map(|task| [&mut task.ask, &mut task.label, &mut task.why]));
        if let Some(StepFigure::Downtime(bars)) = &mut self.figure {
            texts.extend(bars.iter_mut().map(|(label, _)| label));
        }
        if let Some(challenge) = &mut self.challenge {
            texts.extend(challenge.hints.iter_mut().chain([&mut challenge.solution]));
        }
        texts
    }

    /// Whether its multiple-choice question is marked without playing the run.
    pub fn is_answered_at_once(&self) -> bool {
        self.answered_at == Some(self.snapshot.session.now)
    }

    /// Returns the machines that the step can select, with their names.
    pub fn machines(&self) -> Vec<(Target, String)> {
        machines(&self.snapshot)
    }

    /// Whether playing on from `before` reaches this step, making it a pause point in the same run. User actions in
    /// between are replayed on the way.
    pub fn is_ahead_of(&self, before: &Self) -> bool {
        let (later, earlier) = (&self.snapshot.session, &before.snapshot.session);
        let (shared, added) = later.actions.split_at(earlier.actions.len().min(later.actions.len()));
        later.now > earlier.now
            && later.seed == earlier.seed
            && shared == earlier.actions
            && added.iter().all(|(at, _)| *at >= earlier.now)
            && later.scenario == earlier.scenario
            && self.beside == before.beside
    }
}

/// Returns a snapshot's machines, with their custom or default names.
fn machines(snapshot: &Snapshot) -> Vec<(Target, String)> {
    let scenario = &snapshot.session.scenario;
    let layout = scenario.config(snapshot.session.seed).layout.clone();
    let mut initial: Vec<Part> = layout.parts().into_iter().map(|(_, part)| part).collect();
    sort::by_key(&mut initial, |part| match part {
        Part::Data(_) => 0,
        Part::Member(_) | Part::Sentinel(_) => 1,
        Part::Balancer(_) => 2,
        _ if part.descriptor().name.has_index() => 3,
        _ => 4,
    });
    let named = |part: Part| {
        let target = part.target();
        let custom = scenario.machines.names.iter().find(|custom| custom.on == target);
        (target, custom.map_or_else(|| short_name(part), |custom| custom.name.clone()))
    };
    let added = layout.data.len() as u8..nodes_at(snapshot, snapshot.session.now) as u8;
    initial.into_iter().chain(added.map(Part::Data)).map(named).collect()
}

/// Returns the number of data nodes that a snapshot's run has at a time, including those added by then.
fn nodes_at(snapshot: &Snapshot, at: SimTime) -> usize {
    let session = &snapshot.session;
    let config = session.scenario.config(session.seed);
    let scheduled = session.scenario.faults.scheduled.iter().map(|entry| (entry.span_us().0, &entry.action));
    let manual = session.actions.iter().map(|(at, action)| (at.us(), action));
    let added = scheduled.chain(manual).filter(|(at_us, action)| *at_us <= at.us() && action.adds_node());
    let initial = config.layout.data.len();
    initial + added.take(config.max_nodes().saturating_sub(initial)).count()
}

#[cfg(test)]
mod tests;
