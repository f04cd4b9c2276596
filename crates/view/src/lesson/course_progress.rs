//! The reader's progress in the course and in other lessons, as the browser stores it.
//!
//! A step is done once the reader has seen it and, if it has a question or a turn, answered it or met its goal.

use std::collections::{BTreeMap, BTreeSet};

use ha_lab_engine::scenario::read_back;
use ha_lab_systems::sort;
use serde::{Deserialize, Serialize};

use super::Playback;

const VERSION: u32 = 2;
/// The maximum number of lessons without a name whose progress is kept. Every preview of a changed draft is one.
const MAX_OWN_LESSONS: usize = 1_000;

/// The steps that are done, by [`Playback::key`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CourseProgress {
    version: u32,
    lessons: BTreeMap<String, LessonProgress>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct LessonProgress {
    done: BTreeSet<usize>,
    /// The step that was open last.
    last: usize,
}

impl CourseProgress {
    /// Reads the stored progress. Without it, reads version 1, which has the furthest step of each chapter, counted from 1.
    pub fn read(stored: Option<&str>, version_1: Option<&str>) -> Self {
        let current = stored.and_then(|text| read_back::<Self>(text).ok()).filter(|stored| stored.version == VERSION);
        current.unwrap_or_else(|| {
            let furthest: BTreeMap<String, usize> = version_1.and_then(|text| read_back(text).ok()).unwrap_or_default();
            let migrate = |(name, steps): (String, usize)| {
                let steps = steps.min(ha_lab_engine::lesson::limits::STEPS);
                (name, LessonProgress { done: (0..steps).collect(), last: steps.saturating_sub(1) })
            };
            Self { version: VERSION, lessons: sort::into_tree(furthest.into_iter().map(migrate)) }
        })
    }

    /// Returns the text to store.
    pub fn to_text(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Records the current step of a lesson.
    pub fn record(&mut self, playback: &Playback) {
        let is_own = |key: &&String| key.starts_with('#') && **key != playback.key;
        if let Some(other) = self.lessons.keys().filter(is_own).nth(MAX_OWN_LESSONS - 1).cloned() {
            self.lessons.remove(&other);
        }
        let lesson = self.lessons.entry(playback.key.clone()).or_default();
        lesson.last = playback.progress.step;
        if !playback.is_asking() && !playback.has_open_turn() {
            lesson.done.insert(lesson.last);
        }
    }

    /// Moves a lesson's progress to another key, and adds it to what is there.
    pub fn rename(&mut self, from: &str, to: &str) {
        if let Some(LessonProgress { done, last }) = self.lessons.remove(from) {
            let lesson = self.lessons.entry(to.to_owned()).or_insert(LessonProgress { done: BTreeSet::new(), last });
            lesson.done.extend(done);
        }
    }

    /// Returns the step that was open last, or the first.
    pub fn last(&self, key: &str) -> usize {
        self.lessons.get(key).map_or(0, |lesson| lesson.last)
    }

    /// Whether a step is done.
    pub fn is_done(&self, name: &str, step: usize) -> bool {
        self.lessons.get(name).is_some_and(|lesson| lesson.done.contains(&step))
    }

    /// Returns how many of a lesson's steps are done.
    pub fn count(&self, name: &str, steps: usize) -> usize {
        (0..steps).filter(|step| self.is_done(name, *step)).count()
    }

    /// Returns the step at which a lesson continues: where the reader left it, or after its end, the first that isn't done.
    pub fn resume_at(&self, name: &str, steps: usize) -> usize {
        self.resume_among(name, &(0..steps).collect::<Vec<_>>())
    }

    /// Like [`Self::resume_at`], for a lesson whose core steps have these indexes.
    pub fn resume_among(&self, name: &str, core: &[usize]) -> usize {
        let last = self.lessons.get(name).map(|lesson| lesson.last).filter(|last| Some(last) < core.last());
        last.or_else(|| core.iter().copied().find(|step| !self.is_done(name, *step)))
            .or(core.first().copied())
            .unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::Lesson;

    use super::*;
    use crate::lesson::{Move, challenge_key, chapters};

    #[test]
    fn only_visited_and_answered_steps_count() {
        let lesson = Lesson::parse(
            r#"{ "lesson": 1, "steps": [ { "moment": { "scenario": "crash" } }, {},
                { "question": { "ask": { "en": "?" }, "choices": [{ "text": { "en": "a" }, "right": true }, { "text": { "en": "b" } }] } },
                {} ] }"#,
        );
        let mut playback = Playback::new(lesson.unwrap(), Some("demo".to_owned())).unwrap();
        let mut progress = CourseProgress::read(None, None);
        for step in [0, 3, 2] {
            playback.make(Move::Show(step));
            progress.record(&playback);
        }
        assert_eq!((progress.count("demo", 4), progress.resume_at("demo", 4)), (2, 2));
        playback.answers().unwrap().chosen = Some(1);
        progress.record(&playback);
        playback.make(Move::Show(3));
        progress.record(&playback);
        assert_eq!((progress.count("demo", 4), progress.resume_at("demo", 4)), (3, 1), "the skipped step comes next");
        assert_eq!(CourseProgress::read(Some(&progress.to_text()), Some(r#"{"demo": 4}"#)), progress);
    }

    #[test]
    fn released_progress_opens_whole() {
        let progress = CourseProgress::read(None, Some(r#"{"1-availability":10,"3-clusters":4}"#));
        assert_eq!([progress.count("1-availability", 10), progress.count("3-clusters", 15)], [10, 4]);
        assert_eq!([progress.resume_at("1-availability", 10), progress.resume_at("3-clusters", 15)], [0, 3]);
        assert_eq!(CourseProgress::read(Some("{"), Some("[")).count("3-clusters", 15), 0);
        assert_eq!(challenge_key(Some("8-challenges"), 3, "A single proxy"), "One door");
        assert_eq!(challenge_key(None, 3, "A single proxy"), "A single proxy");
    }

    #[test]
    fn the_list_of_chapters_has_their_challenges() {
        let challenges: Vec<_> = chapters().iter().flat_map(|chapter| chapter.challenges).collect();
        assert!(challenges.len() >= 16 && challenges.iter().all(|(_, [en, zh])| !en.is_empty() && !zh.is_empty()));
    }
}
