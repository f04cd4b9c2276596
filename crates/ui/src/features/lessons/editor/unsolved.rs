//! Warns the author of the challenges that they haven't solved, because only a solution shows that a goal can be met.

use std::collections::BTreeSet;

use ha_lab_engine::lesson::{Challenge, Lesson, Step};
use ha_lab_engine::scenario::Text;
use ha_lab_text::lesson_link;
use yew::{Html, html};

use crate::core::{Lab, request};

/// Returns the key under which a step's task is stored as solved. It depends on what is graded, and not on any text.
pub fn task_key(step: &Step) -> Option<String> {
    let challenge = Challenge { hints: Vec::new(), solution: Text::default(), ..step.challenge.clone()? };
    let session = &step.moment.session;
    let start = request::start_of(session.seed, session.scenario.clone());
    let task = Lesson { steps: vec![Step { challenge: Some(challenge), ..Step::of(start) }], ..Lesson::default() };
    Some(format!("task.{:016x}", task.fingerprint()))
}

/// Returns the indexes of the steps whose challenges aren't among the `solved` ones.
pub fn steps(lesson: &Lesson, solved: &BTreeSet<String>) -> Vec<usize> {
    let is_unsolved = |step: &Step| task_key(step).is_some_and(|key| !solved.contains(&key));
    lesson.steps.iter().enumerate().filter(|(_, step)| is_unsolved(step)).map(|(index, _)| index).collect()
}

pub fn view(steps: &[usize], class: &'static str, lab: &Lab) -> Html {
    let warning = |step: &usize| html! { <p {class} data-testid="challenge-unsolved">{ lesson_link::unsolved(lab.lang(), step + 1) }</p> };
    steps.iter().map(warning).collect()
}
