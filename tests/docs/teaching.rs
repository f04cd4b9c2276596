//! The rules for the content of the course and the built-in lessons that `halab check` doesn't impose on users' lessons.

use ha_lab_engine::lesson::{Lesson, Step};
use ha_lab_view::lesson::{Line, Span, chapters, lines};

/// The most words of prose in a step, whose text shares a phone's screen with its animation.
const MOST_WORDS: usize = 65;

/// Returns every chapter and built-in lesson with its name.
fn all() -> Vec<(String, Lesson)> {
    let chapters = chapters().iter().map(|entry| (entry.name.to_owned(), crate::course::chapter(entry.name)));
    let lessons = crate::built_in_lessons::lessons().into_iter().map(|(path, text)| {
        let lesson = Lesson::parse(&text).unwrap_or_else(|problems| panic!("{path}:\n{problems}"));
        (path, lesson)
    });
    chapters.chain(lessons).collect()
}

/// Returns every step with its location.
fn steps() -> Vec<(String, Step)> {
    let numbered = |(name, lesson): (String, Lesson)| {
        (1..).zip(lesson.steps).map(move |(number, step)| (format!("{name}, step {number}"), step))
    };
    all().into_iter().flat_map(numbered).collect()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_step_is_short_and_declares_at_most_two_panels() {
    for (location, step) in steps() {
        assert!(step.is_text_only || step.show.is_some_and(|panels| panels.len() <= 2), "{location}");
        let prose = step.text.en.lines().filter(|line| !line.starts_with(['#', '|', ' ']));
        let words = prose.flat_map(str::split_whitespace).count();
        assert!(words <= MOST_WORDS, "{location} has {words} words");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_challenge_has_hints_and_a_solution() {
    let challenges: Vec<_> =
        steps().into_iter().filter_map(|(location, step)| Some((location, step.challenge?))).collect();
    assert_eq!(challenges.len(), 25);
    for (location, challenge) in challenges {
        assert!((1..=3).contains(&challenge.hints.len()), "{location}");
        for text in challenge.hints.iter().chain([&challenge.solution]) {
            assert!(!text.en.is_empty() && !text.zh.is_empty(), "{location}");
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_ending_links_to_another_lesson() {
    for (name, mut lesson) in all() {
        let last = lesson.steps.pop().expect("a lesson has steps");
        let solution = last.challenge.map(|challenge| challenge.solution).or(last.task.map(|task| task.why));
        let text = solution.unwrap_or(last.text);
        let is_link = |span: &Span| matches!(span, Span::Link(_, to) if to.starts_with("?lesson=") || to.starts_with("?failover="));
        let has_link = |line: &Line| match line {
            Line::Words(spans) => spans.iter().any(is_link),
            Line::List(items) => items.iter().flat_map(|item| &item.spans).any(is_link),
            _ => false,
        };
        assert!(lines(&text.en).iter().any(has_link), "{name}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn neither_position_nor_length_gives_the_answers_away() {
    let questions = steps().into_iter().filter_map(|(_, step)| step.question);
    let questions: Vec<_> = questions.map(|question| question.choices).filter(|choices| !choices.is_empty()).collect();
    // For each way of guessing, the number of questions that it gets right.
    let mut scores = [0; 7];
    for choices in &questions {
        let right = choices.iter().position(|choice| choice.right).expect("a right answer");
        let by_length = |lengths: Vec<usize>| {
            let others = || lengths.iter().enumerate().filter(|(index, _)| *index != right).map(|(_, length)| *length);
            [others().all(|other| other < lengths[right]), others().all(|other| other > lengths[right])]
        };
        let en = by_length(choices.iter().map(|choice| choice.text.en.chars().count()).collect());
        let zh = by_length(choices.iter().map(|choice| choice.text.zh.chars().count()).collect());
        let guesses = [right == 0, right == 1, right == choices.len() - 1].into_iter().chain(en).chain(zh);
        for (score, is_right) in scores.iter_mut().zip(guesses) {
            *score += usize::from(is_right);
        }
    }
    assert!(scores.iter().all(|score| score * 100 < questions.len() * 45), "{scores:?} of {}", questions.len());
}
