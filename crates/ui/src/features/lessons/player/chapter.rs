//! Fetching the chapters of the course and the famous outages on demand.

use std::rc::Rc;

use ha_lab_engine::lesson::{Importance, Lesson, Step};
use ha_lab_view::lesson::{Chapter, Playback, Progress, chapters};

use super::{LessonPlayer, Msg, playback};
use crate::browser::texts;
use crate::core::{Effect, Lab, Link, Loading};

/// Where a chapter starts once it has been fetched.
#[derive(Clone)]
pub enum Start {
    /// Shows the step with this index.
    Step(usize),
    /// Shows the first step that isn't optional.
    Core,
    /// Continues after a reload, with the stored answers. The run has already been restored.
    Restored(Progress),
}

impl Start {
    fn index_in(&self, steps: &[Step]) -> usize {
        match self {
            Self::Step(step) => *step,
            Self::Core => steps.iter().position(|step| step.importance == Importance::Core).unwrap_or(0),
            Self::Restored(progress) => progress.step,
        }
    }
}

/// The result of fetching a chapter.
#[derive(Clone)]
pub struct Fetched {
    chapter: &'static Chapter,
    start: Start,
    /// The lesson, or `None` if a request failed.
    lesson: Option<Rc<Lesson>>,
}

impl Fetched {
    /// Returns the step at which the chapter opens.
    pub(super) fn first_step(&self) -> Option<&Step> {
        let steps = &self.lesson.as_ref()?.steps;
        steps.get(self.start.index_in(steps)).or(steps.last())
    }
}

/// Returns the chapter with this name.
pub fn find(name: &str) -> Option<&'static Chapter> {
    chapters().iter().find(|chapter| chapter.name == name.trim())
}

/// Fetches a chapter in both languages, and then sends [`Msg::ChapterFetched`].
pub fn fetch(chapter: &'static Chapter, start: Start, link: &Link<Msg>) {
    link.emit(Msg::ChapterRequested);
    let link = link.clone();
    let reply = move |lesson| link.emit(Msg::ChapterFetched(Fetched { chapter, start: start.clone(), lesson }));
    texts::load(chapter.en, move |en| match en {
        Some(en) => {
            texts::load(chapter.zh, move |zh| reply(zh.and_then(|zh| Lesson::from_prose(&en, &zh).ok()).map(Rc::new)));
        }
        None => reply(None),
    });
}

pub(super) fn on_requested(state: &mut LessonPlayer, lab: &mut Lab) {
    state.failed_chapter = None;
    lab.show_loading_chapter(Some(Loading { has_failed: false, can_cancel: false }));
}

/// Handles the buttons of the notice that a chapter has failed to load.
pub fn before_effect(state: &mut LessonPlayer, effect: &Effect, lab: &mut Lab, link: &Link<Msg>) {
    match effect {
        Effect::RetryLoading if let Some((chapter, start)) = state.failed_chapter.take() => fetch(chapter, start, link),
        Effect::CancelLoading if state.failed_chapter.take().is_some() => lab.show_loading_chapter(None),
        _ => {}
    }
}

/// Opens a fetched chapter, or offers to try again.
pub(super) fn on_fetched(state: &mut LessonPlayer, lab: &mut Lab, Fetched { chapter, start, lesson }: Fetched) {
    lab.show_loading_chapter(None);
    if !state.end_wait() {
        return;
    }
    let name = Some(chapter.name.to_owned());
    match (lesson.map(Rc::unwrap_or_clone), start) {
        (Some(lesson), Start::Restored(progress)) => state.resume_at(lab, Playback::new(lesson, name), progress),
        (Some(lesson), start) => {
            state.effects.push(Effect::CloseDialog);
            let step = start.index_in(&lesson.steps);
            state.open(lab, lesson, name, step);
        }
        (None, start) => {
            if !matches!(start, Start::Restored(_)) {
                // A reload tries again too.
                playback::forget_request();
            }
            state.failed_chapter = Some((chapter, start));
            lab.show_loading_chapter(Some(Loading { has_failed: true, can_cancel: true }));
        }
    }
}
