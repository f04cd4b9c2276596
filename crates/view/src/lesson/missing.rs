//! What a lesson still lacks before everybody can open it, as its author would say it.

use ha_lab_engine::lesson::Lesson;
use ha_lab_engine::scenario::Text;
use ha_lab_text::{Lang, lesson_gap};

use super::letter;

/// One thing that is still to be written. Steps and choices count from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MissingPart {
    /// A step asks, but not what.
    Question(usize),
    /// An answer has no text.
    Choice(usize, usize),
    /// No answer is the right one.
    Right(usize),
}

impl MissingPart {
    /// All of a lesson's, in order.
    pub fn all(lesson: &Lesson) -> Vec<Self> {
        let empty = |text: &Text| text.en.is_empty() && text.zh.is_empty();
        let mut gaps = Vec::new();
        for (at, step) in lesson.steps.iter().enumerate() {
            let Some(question) = &step.question else { continue };
            gaps.extend(empty(&question.ask).then_some(Self::Question(at)));
            if question.forecast.is_some() {
                continue;
            }
            let blank = question.choices.iter().enumerate().filter(|(_, choice)| empty(&choice.text));
            gaps.extend(blank.map(|(place, _)| Self::Choice(at, place)));
            gaps.extend(question.choices.iter().all(|choice| !choice.right).then_some(Self::Right(at)));
        }
        gaps
    }

    /// The same as a sentence.
    pub fn text(self, lang: Lang) -> String {
        match self {
            Self::Question(step) => lesson_gap::question(lang, step + 1),
            Self::Choice(step, choice) => lesson_gap::choice(lang, step + 1, letter(choice)),
            Self::Right(step) => lesson_gap::right(lang, step + 1),
        }
    }
}
