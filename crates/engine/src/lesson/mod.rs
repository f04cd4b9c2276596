//! A lesson: moments in order, each with words for those who see it, notes for who presents it, a question, and a claim that
//! is checked by playing it.
//!
//! Recordings, pause points, playlists, sections of a course and replayed incidents are all lessons. [`Lesson::parse`] reads
//! what somebody has written by hand or saved on the page; `docs/lesson-format.md` describes it for them.
//!
//! What always holds: everything that is wrong with a lesson is named with its place and what would be right, in one go;
//! nothing is longer than [`limits`] allow; a lesson that was written is the lesson that is read.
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
//!     let played = step.play(|| false).expect("nobody stops it");
//!     assert!(played.verdicts.iter().all(|verdict| verdict.holds), "{played:?}");
//! }
//! # Ok::<(), ha_lab_engine::scenario::Problems>(())
//! ```

mod challenge;
mod claim;
mod curve;
mod forecast;
pub mod limits;
mod prose;
mod read;
mod ready;
mod write;

pub use challenge::Challenge;
pub use claim::{Bounds, Claim, Fact, Figure, Found, Master, Measure, Played, Verdict};
pub use curve::{ALL, Curve, Difference, Dip};
pub use forecast::{Came, Forecast, Foreseen};
pub use ready::{Ready, ready};

use crate::moment::Moment;
use crate::scenario::{Problems, Scenario, Text};

/// The number of the format that is written, and the highest that is read.
pub const VERSION: u64 = 1;

/// A lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lesson {
    /// What it is called.
    pub title: Text,
    /// For who presents it: what it is about, and how long it takes.
    pub notes: Text,
    /// What is shown, in order.
    pub steps: Vec<Step>,
}

/// One moment of a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// What is shown.
    pub moment: Moment,
    /// What is played beside it, with the same seed and actions.
    pub beside: Option<Box<Scenario>>,
    /// For those who see it.
    pub text: Text,
    /// For who presents it.
    pub notes: Text,
    /// What they are asked.
    pub question: Option<Question>,
    /// What must have happened.
    pub claim: Option<Claim>,
    /// What the reader is to make of the system.
    pub challenge: Option<Challenge>,
}

/// A question with its answers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    /// The question.
    pub ask: Text,
    /// Among what one chooses; at least one is right. Empty where the run gives the answer.
    pub choices: Vec<Choice>,
    /// What the run answers.
    pub forecast: Option<Forecast>,
}

/// An answer to choose.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choice {
    /// The answer.
    pub text: Text,
    /// Whether it is right.
    pub right: bool,
    /// Why it is, or why not: for who has chosen it.
    pub why: Text,
}

impl Lesson {
    /// Reads a lesson.
    ///
    /// # Errors
    ///
    /// Everything that is wrong, each with its place and what would be right; at most 50 of them.
    pub fn parse(text: &str) -> Result<Self, Problems> {
        read::lesson(text)
    }

    /// Reads a lesson that is written as Markdown, a file for each language; either may be empty.
    ///
    /// # Errors
    ///
    /// As [`Lesson::parse`], with the places that the same lesson has as JSON; and where the languages differ.
    pub fn from_prose(en: &str, zh: &str) -> Result<Self, Problems> {
        read::document(&prose::document(en, zh)?)
    }

    /// The lesson as a document that [`Lesson::parse`] reads back to the same, written as one would by hand.
    pub fn to_json(&self) -> String {
        write::lesson(self)
    }
}

impl Step {
    /// A moment that nothing is said about yet.
    pub fn of(moment: Moment) -> Self {
        let (text, notes) = (Text::default(), Text::default());
        Self { moment, beside: None, text, notes, question: None, claim: None, challenge: None }
    }

    /// Whether whoever is at another step gets here by playing on: it is a pause point of the same run. What was done by hand
    /// in between happens again on the way.
    pub fn is_ahead_of(&self, before: &Self) -> bool {
        let (here, there) = (&self.moment.session, &before.moment.session);
        let (done, more) = here.actions.split_at(there.actions.len().min(here.actions.len()));
        here.now > there.now
            && here.seed == there.seed
            && done == there.actions
            && more.iter().all(|(at, _)| *at >= there.now)
            && here.scenario == there.scenario
            && self.beside == before.beside
    }
}

#[cfg(test)]
mod tests;
