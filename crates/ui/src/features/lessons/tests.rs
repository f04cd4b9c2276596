//! Tests of playing and editing a lesson.

use super::*;
use crate::core::Controls;

fn started(lab: &Lab) -> Lessons {
    let mut lessons = Lessons::default();
    lessons.start(lab, &Link::noop());
    lessons
}

fn step(lessons: &Lessons) -> usize {
    lessons.playback.as_ref().unwrap().progress.step
}

#[test]
fn a_lesson_shows_its_first_step_and_continues_after_a_reload() {
    let mut lab = Lab::with_builtin("split-brain");
    let mut lessons = started(&lab);
    let effects = lessons.on_event(&Event::LessonChosen("first-ten-minutes"), &mut lab, &Link::noop());
    assert!(matches!(effects[..], [Effect::CloseDialog]));
    assert_eq!(*lab.player.scenario(), lessons.playback.as_ref().unwrap().step().moment.session.scenario);

    // The first "Next" may only start playing towards the next step. The second one then skips there.
    lessons.update(Msg::Next, &mut lab, &Link::noop());
    lessons.update(Msg::Next, &mut lab, &Link::noop());
    assert!(step(&lessons) > 0);

    let mut reloaded = started(&lab);
    reloaded.restore(&mut lab, &Link::noop());
    assert_eq!(step(&reloaded), step(&lessons));
}

#[test]
fn adding_a_step_opens_the_editor_and_stores_the_draft() {
    let mut lab = Lab::with_builtin("crash");
    let mut lessons = started(&lab);
    let effects = lessons.update(Msg::Editor(EditorMsg::AddStep), &mut lab, &Link::noop());
    let [Effect::Open(Dialog::LessonEditor), Effect::Store(DRAFT_KEY, stored)] = &effects[..] else {
        panic!("{effects:?}")
    };
    assert_eq!(Draft::from_text(stored).unwrap().lesson.steps.len(), 1);
    assert!(!lab.pace.playing);
}

#[test]
fn an_embedded_lab_plays_no_lessons() {
    let mut lab = Lab::with_builtin("crash");
    lab.env.mode = Mode::Embedded(Controls::All);
    let mut lessons = started(&lab);
    lessons.update(Msg::OpenBuiltin("first-ten-minutes"), &mut lab, &Link::noop());
    assert!(lessons.playback.is_none());
}
