//! Generates `docs/course-outline.md` from the course's chapters and the other built-in lessons.

use std::fmt::Write as _;

use ha_lab_engine::lesson::{BuiltInLesson, Lesson, built_in_lessons};
use ha_lab_view::lesson::chapters;

use crate::generated_page::assert_current;

const INTRODUCTION: &str = "\
The course is built into the lab, in English and Chinese. Select **Course**, start with \"The first ten minutes\", and then take \
the core chapters in order. Each step shows a simulation, and many ask you to predict or to do something. You should know how \
clients, servers and a database work together; the course introduces the terms of high availability.

- Your progress is saved in your browser. There are no accounts, so it doesn't move with you to another computer.
- If you are stuck on a challenge, ask for its hints, one at a time. They don't lower a [homework](guide/teach.md#grade-homework) \
score. The explanation of the solution appears once you have solved it.
- Times are estimates, and leave out the optional steps.
";

const FIRST_LESSON: &str = "first-ten-minutes";

fn write_lessons(body: &mut String, title: &str, is_listed: impl Fn(&str) -> bool) {
    writeln!(body, "\n## {title}").unwrap();
    for BuiltInLesson { name, json } in built_in_lessons().iter().filter(|lesson| is_listed(lesson.name)) {
        let Lesson { title, steps, .. } = Lesson::parse(json).unwrap();
        writeln!(body, "\n### {}\n\n{} · `?lesson={name}` · {} steps", title.en, title.zh, steps.len()).unwrap();
    }
}

#[test]
fn the_outline_of_the_course_is_current() {
    let mut body = INTRODUCTION.to_owned();
    write_lessons(&mut body, "The first lesson", |name| name == FIRST_LESSON);
    for (title, is_core) in [("Core chapters", true), ("Further chapters", false)] {
        let group = || chapters().iter().filter(move |chapter| chapter.is_core() == is_core);
        let minutes: usize = group().map(|chapter| chapter.minutes).sum();
        writeln!(body, "\n## {title}\n\nTogether, these take about {minutes} minutes.").unwrap();
        for chapter in group() {
            let ([en, zh], name, minutes) = (chapter.title, chapter.name, chapter.minutes);
            writeln!(body, "\n### {en}\n\n{zh} · `?lesson={name}` · about {minutes} min\n").unwrap();
            for (step, [heading, _]) in chapter.headings {
                let note = if chapter.core_steps.contains(step) { "" } else { " (optional)" };
                writeln!(body, "- {heading}{note}").unwrap();
            }
        }
    }
    write_lessons(&mut body, "Lectures and exercises for instructors", |name| name != FIRST_LESSON);
    assert_current("course-outline", "Outline of the course", "assets/course", &body);
}
