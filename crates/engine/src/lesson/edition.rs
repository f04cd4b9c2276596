//! The versions of a lesson that a teacher hands out. What a version leaves out is removed from its data.

use super::write::Document;
use super::{Lesson, Question, SolvingSettings, Step};
use crate::scenario::Text;

/// How much of a lesson its readers get.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edition {
    /// Everything.
    Teacher,
    /// Everything but the notes.
    WithSolutions,
    /// Neither the notes nor the solutions of challenges.
    Students,
    /// Neither the notes, nor the correct answers, explanations, solutions and claims. Hints stay.
    WithoutAnswers,
}

impl Lesson {
    /// Returns a copy with only what the edition has.
    #[must_use]
    pub fn edition(&self, edition: Edition) -> Self {
        let mut lesson = self.clone();
        if edition != Edition::Teacher {
            lesson.notes = Text::default();
            for step in &mut lesson.steps {
                (step.notes, step.text_checks) = (Text::default(), Vec::new());
            }
        }
        if matches!(edition, Edition::Students | Edition::WithoutAnswers) {
            for challenge in lesson.steps.iter_mut().flat_map(|step| &mut step.challenge) {
                (challenge.solution, challenge.solved_by) = (Text::default(), SolvingSettings::default());
                challenge.variants.iter_mut().for_each(|variant| variant.solved_by = SolvingSettings::default());
            }
        }
        if edition == Edition::WithoutAnswers {
            lesson.steps.iter_mut().for_each(remove_answers);
            lesson.without_answers = lesson.steps.iter().flat_map(|step| &step.question).any(Question::is_open)
                || lesson.steps.iter().any(|step| step.turn.is_some() || step.task.is_some());
        }
        lesson.has_literal_marks &= lesson.has_marks();
        lesson.drop_unused_pictures();
        lesson
    }

    /// Returns a hash that identifies the lesson, and is the same for all its editions.
    pub fn fingerprint(&self) -> u64 {
        self.edition(Edition::WithoutAnswers).hash()
    }

    /// Returns a hash of all that it has. Neither a new version of the format nor a new option of scenarios changes it.
    pub fn hash(&self) -> u64 {
        let mut document = Document::of(self);
        document.lesson = 0;
        document.hash()
    }
}

impl Question {
    /// Whether the lesson leaves the answer open: no choice is marked as correct, and the run doesn't answer it.
    pub fn is_open(&self) -> bool {
        self.forecast.is_none() && self.choices.iter().all(|choice| !choice.right)
    }
}

fn remove_answers(step: &mut Step) {
    // A claim says how the run ends.
    step.claim = None;
    if step.turn.is_some() || step.question.as_ref().is_some_and(|question| question.forecast.is_none()) {
        (step.marked, step.answered_at) = (Vec::new(), step.answered_at.filter(|_| step.is_answered_at_once()));
    }
    if let Some(question) = &mut step.question {
        for choice in &mut question.choices {
            (choice.right, choice.why) = (false, Text::default());
        }
        if let Some(forecast) = &mut question.forecast {
            forecast.why = Text::default();
        }
    }
    for option in step.turn.iter_mut().flat_map(|turn| &mut turn.options) {
        (option.choice.right, option.choice.why) = (false, Text::default());
    }
    if let Some(task) = &mut step.task {
        (task.solution, task.why) = (Vec::new(), Text::default());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LESSON: &str = r#"{"lesson": 2, "notes": {"en": "NOTE"}, "steps": [
        {"moment": {"scenario": "crash", "at": "9s"}, "notes": {"zh": "NOTE"}, "claim": {"master": "A"},
         "question": {"ask": {"en": "Who?"}, "choices": [
            {"text": {"en": "B"}, "right": true, "why": {"en": "ANSWER"}}, {"text": {"en": "C"}, "why": {"zh": "ANSWER"}}]}},
        {"question": {"ask": {"en": "Who?"}, "forecast": "master", "until": "20s", "why": {"en": "ANSWER"}}},
        {"challenge": {"goal": {"lost_writes": 0}, "free": [], "hints": [{"en": "HINT"}], "solution": {"en": "ANSWER"}}}]}"#;

    #[test]
    fn an_edition_has_no_trace_of_what_it_leaves_out() {
        let lesson = Lesson::parse(LESSON).unwrap();
        for (edition, expected) in [
            (Edition::Teacher, [2, 4, 1, 1, 1]),
            (Edition::WithSolutions, [0, 4, 1, 1, 1]),
            (Edition::Students, [0, 3, 1, 1, 1]),
            (Edition::WithoutAnswers, [0, 0, 0, 0, 1]),
        ] {
            let sent = Lesson::from_link(&lesson.edition(edition).to_link()).unwrap();
            assert_eq!(sent, lesson.edition(edition));
            let json = sent.to_json();
            let found = ["NOTE", "ANSWER", r#""right": true"#, "claim", "HINT"].map(|word| json.matches(word).count());
            assert_eq!(found, expected, "{edition:?}");
            assert_eq!(sent.fingerprint(), lesson.fingerprint());
        }
        assert_ne!(Lesson::parse(&LESSON.replace("9s", "8s")).unwrap().fingerprint(), lesson.fingerprint());
    }

    #[test]
    fn only_a_lesson_that_says_so_may_lack_its_answers() {
        let json = Lesson::parse(LESSON).unwrap().edition(Edition::WithoutAnswers).to_json();
        let path = |json: String| Lesson::parse(&json).unwrap_err().0[0].path.clone();
        assert_eq!(path(json.replace(r#""answers": false,"#, "")), "steps[0].question.choices");
        assert_eq!(path(json.replace(r#""lesson": 9"#, r#""lesson": 2"#)), "answers");
    }
}
