//! Moves what is stored under [a lesson's earlier hashes](Lesson::earlier_hashes) to its key: the progress, the answers, the
//! attempts and the solved challenges.

use std::collections::BTreeSet;

use ha_lab_engine::lesson::{Lesson, Step};
use ha_lab_view::lesson::Playback;

use super::course_map::{PROGRESS_KEY, load_progress};
use super::{LessonPlayer, solved};
use crate::browser::Store;

/// Whether a text has a key such as `#0123456789abcdef`. Those of today have a number before the hash.
fn has_earlier_key(text: &str) -> bool {
    let is_hash = |digits: &str| digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    text.split(['#', '.']).skip(1).any(|rest| rest.get(..16).is_some_and(is_hash))
}

fn earlier_task_keys(step: &Step) -> Vec<String> {
    let hashes = solved::task(step).map_or_default(|task| task.earlier_fingerprints());
    hashes.iter().map(|hash| format!("task.{hash:016x}")).collect()
}

/// Whether a step's challenge is solved under an earlier key.
pub fn is_solved(step: &Step, solved: &BTreeSet<String>) -> bool {
    solved.iter().any(|key| has_earlier_key(key)) && earlier_task_keys(step).iter().any(|key| solved.contains(key))
}

impl LessonPlayer {
    /// Starts a lesson's playback, after which its key finds all that is stored for it.
    pub(super) fn playback_of(&mut self, lesson: Lesson, name: Option<String>) -> Option<Playback> {
        let playback = Playback::new(lesson, name)?;
        if playback.name.is_none() {
            self.move_to_key(&playback);
        }
        Some(playback)
    }

    fn move_to_key(&mut self, Playback { lesson, key, .. }: &Playback) {
        let names = Store::Local.names();
        let lists = [PROGRESS_KEY, solved::SOLVED_KEY].map(|name| Store::Local.get(name).unwrap_or_default());
        if !names.iter().chain(&lists).any(|text| has_earlier_key(text)) {
            return;
        }
        for earlier in lesson.earlier_fingerprints().iter().map(|hash| format!("#{hash:016x}")) {
            for name in names.iter().filter(|name| name.contains(&earlier)) {
                move_value(name, &name.replace(&earlier, key));
            }
            if lists[0].contains(&earlier) {
                self.course = load_progress();
                self.course.rename(&earlier, key);
                Store::Local.set(PROGRESS_KEY, &self.course.to_text());
            }
            if lists[1].contains(&earlier) {
                Store::Local.set(
                    solved::SOLVED_KEY,
                    &Store::Local.get(solved::SOLVED_KEY).unwrap_or_default().replace(&earlier, key),
                );
                self.solved.extend(solved::load());
            }
        }
    }
}

/// Moves a value, unless the new name has one already.
fn move_value(from: &str, to: &str) {
    if Store::Local.get(to).is_none() && Store::Local.get(from).is_some_and(|value| Store::Local.set(to, &value)) {
        Store::Local.remove(from);
    }
}
