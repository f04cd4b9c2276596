//! A student's answers in a lesson from a link or a file, which outlast the tab. Its key changes with its questions.

use ha_lab_view::lesson::{Answers, Playback, Progress};

use super::{LessonPlayer, stored_progress};
use crate::browser::Store;

impl LessonPlayer {
    /// Returns the local storage key of the answers, if they are kept. A teacher's would show up in front of the class, and the
    /// students of a learning platform may share a computer.
    fn answers_key(&self, playback: &Playback) -> Option<String> {
        let is_kept =
            playback.name.is_none() && !(self.is_embedded || self.is_preview || self.is_teaching || self.is_package);
        is_kept.then(|| format!("answers.{}", playback.key))
    }

    /// Returns the progress with the answers of an earlier visit.
    pub(super) fn load_answers(&self, playback: &Playback) -> Option<Progress> {
        Some(stored_progress::read(&Store::Local.get(&self.answers_key(playback)?)?, None)?.0)
    }

    /// Stores the answers whose run isn't still playing.
    pub(super) fn store_answers(&self, playback: &Playback) {
        let Some(key) = self.answers_key(playback) else { return };
        let is_own = |answers: &Answers| answers.chosen.is_some() || answers.drawn.is_some();
        let mut answers = playback.progress.answers.clone();
        answers.retain(|_, answers| is_own(answers) && (!answers.stands || answers.revealed || answers.came.is_some()));
        if answers.is_empty() {
            Store::Local.remove(&key);
        } else {
            Store::Local.set(&key, &stored_progress::write(&Progress { answers, ..Progress::default() }));
        }
    }
}
