//! The missing parts of an incomplete lesson, as messages for its author.

use ha_lab_engine::lesson::Lesson;
use ha_lab_engine::scenario::Text;
use ha_lab_text::Lang;
use ha_lab_text::lesson::gap;

use super::ChoiceLabels;

/// Something that the author still has to write. Steps are numbered from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MissingPart {
    /// A step's question has no text.
    Question(usize),
    /// The choice with this label has no text.
    Choice(usize, char),
    /// No choice is marked correct.
    Right(usize),
    /// A challenge has no goal.
    Goal(usize),
    /// A challenge has no setting to change.
    Settings(usize),
    /// A challenge's runs end before its step.
    Until(usize),
}

impl MissingPart {
    /// Returns everything that a lesson is missing, in order.
    pub fn all(lesson: &Lesson) -> Vec<Self> {
        let empty = |text: &Text| text.en.is_empty() && text.zh.is_empty();
        let mut missing = Vec::new();
        for (step_index, step) in lesson.steps.iter().enumerate() {
            if let Some(challenge) = &step.challenge {
                missing.extend(challenge.goal.facts.is_empty().then_some(Self::Goal(step_index)));
                missing.extend(challenge.free.is_empty().then_some(Self::Settings(step_index)));
                let ends_early = challenge.goal.until.is_some_and(|until| until < step.snapshot.session.now);
                missing.extend(ends_early.then_some(Self::Until(step_index)));
            }
            let Some(question) = &step.question else { continue };
            missing.extend(empty(&question.ask).then_some(Self::Question(step_index)));
            if question.forecast.is_some() {
                continue;
            }
            let blank = question.choices.iter().enumerate().filter(|(_, choice)| empty(&choice.text));
            let labels = ChoiceLabels::of(&question.choices);
            missing.extend(blank.map(|(choice_index, _)| Self::Choice(step_index, labels.label(choice_index))));
            missing.extend((question.is_open() && !lesson.without_answers).then_some(Self::Right(step_index)));
        }
        missing
    }

    /// Returns the message for the author.
    pub fn text(self, lang: Lang) -> String {
        match self {
            Self::Question(step) => gap::question(lang, step + 1),
            Self::Choice(step, label) => gap::choice(lang, step + 1, label),
            Self::Right(step) => gap::right(lang, step + 1),
            Self::Goal(step) => gap::goal(lang, step + 1),
            Self::Settings(step) => gap::settings(lang, step + 1),
            Self::Until(step) => gap::until(lang, step + 1),
        }
    }
}
