//! Warns the author of the challenges that they haven't solved, because only a solution shows that a goal can be met.

use std::collections::BTreeSet;

use ha_lab_engine::lesson::{Lesson, Step};
use ha_lab_text::lesson_link;
use yew::{Html, html};

use crate::core::Lab;
use crate::features::lessons::player::solved::task_key;

/// Returns the indexes of the steps whose challenges aren't among the `solved` ones.
pub fn steps(lesson: &Lesson, solved: &BTreeSet<String>) -> Vec<usize> {
    let is_unsolved = |step: &Step| task_key(step).is_some_and(|key| !solved.contains(&key));
    lesson.steps.iter().enumerate().filter(|(_, step)| is_unsolved(step)).map(|(index, _)| index).collect()
}

pub fn view(steps: &[usize], class: &'static str, lab: &Lab) -> Html {
    let warning = |step: &usize| html! { <p {class} data-testid="challenge-unsolved">{ lesson_link::unsolved(lab.lang(), step + 1) }</p> };
    steps.iter().map(warning).collect()
}
