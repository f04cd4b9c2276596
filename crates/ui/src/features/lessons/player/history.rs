//! Lessons in the browser's history. Each step has an entry, and Back and Forward keep the reader's answers and actions.

use ha_lab_engine::player::Session;
use ha_lab_view::lesson::{Move, Playback};

use super::address::Start;
use super::{Change, LessonPlayer, Msg};
use crate::browser;
use crate::core::{HistoryEntry, Lab, Link};

/// The most lessons, and the most runs, that are kept for Back and Forward.
const MAX_KEPT: usize = 16;

/// What Back and Forward may return to.
#[derive(Default)]
pub struct Visited {
    /// The lessons that were closed, each by its key.
    lessons: Vec<(String, Playback)>,
    /// The runs that the reader has changed, each by the entry of its step.
    runs: Vec<(String, Session)>,
}

impl Visited {
    pub fn keep_lesson(&mut self, playback: Playback) {
        keep(&mut self.lessons, playback.key.clone(), playback);
    }
}

fn keep<T>(kept: &mut Vec<(String, T)>, key: String, value: T) {
    take(kept, &key);
    kept.drain(..kept.len().saturating_sub(MAX_KEPT - 1));
    kept.push((key, value));
}

fn take<T>(kept: &mut Vec<(String, T)>, key: &str) -> Option<T> {
    let index = kept.iter().position(|(other, _)| other == key)?;
    Some(kept.remove(index).1)
}

/// Returns the [`HistoryEntry::lesson`] of a step. A run that plays to the next step has that step's entry already.
fn entry_of(playback: &Playback) -> String {
    let next = playback.next_index().filter(|_| playback.progress.on_the_way);
    format!("{} {}", next.unwrap_or(playback.progress.step), playback.key)
}

/// Returns the index of an entry's step, and the key of its lesson.
fn parse(entry: &str) -> Option<(usize, &str)> {
    let (step, key) = entry.split_once(' ')?;
    Some((step.parse().ok()?, key))
}

/// Returns the step of the history's current entry, if that is in the lesson with this key.
pub fn current_step(key: &str) -> Option<usize> {
    parse(&HistoryEntry::current()?.lesson).filter(|(_, other)| *other == key).map(|(step, _)| step)
}

/// Returns the query after a move between two entries: with the new step, or without the lesson that the reader has left.
///
/// Returns `None` if the query stays as it is. One without a step gets none, so that it still resumes its lesson.
pub fn query_after_move(from: &str, to: &str) -> Option<String> {
    let in_same_lesson = parse(to).filter(|(_, key)| parse(from).is_some_and(|(_, other)| other == *key));
    let outdated: &[&str] =
        if in_same_lesson.is_some() { &["step", "challenge"] } else { &["lesson", "step", "challenge"] };
    outdated.iter().find_map(|name| browser::query(name))?;
    let step = in_same_lesson.map(|(index, _)| format!("step={}", index + 1));
    let is_kept = |field: &&str| !outdated.contains(&field.split('=').next().unwrap_or_default());
    let query = browser::search();
    let fields: Vec<_> = query.trim_start_matches('?').split('&').filter(is_kept).chain(step.as_deref()).collect();
    Some(if fields.is_empty() { String::new() } else { format!("?{}", fields.join("&")) })
}

impl LessonPlayer {
    /// Tells the lab which entry of the history describes the lesson.
    pub fn report_history(&self, lab: &mut Lab) {
        let entry = || self.playback.as_ref().map_or_default(entry_of);
        lab.set_lesson_in_history((!self.awaits_lesson).then(entry));
    }

    /// Goes to the lesson and the step of an entry, or leaves the lesson if the entry has none.
    pub fn revisit(&mut self, entry: &str, lab: &mut Lab, link: &Link<Msg>) {
        // The address has changed already, and a lesson that is still loading belongs to the entry before.
        self.linked = None;
        self.is_superseded |= std::mem::take(&mut self.awaits_lesson);
        self.keep_run(lab);
        let Some((step, key)) = parse(entry) else { return self.leave(lab) };
        if let Some(playback) = self.playback.as_ref().filter(|playback| playback.key == key) {
            let stays = [playback.back(), playback.next()].contains(&Some(Move::Stay(step)));
            self.go_to_and_sync(lab, if stays { Move::Stay(step) } else { Move::Show(step) });
        } else if let Some(Playback { lesson, name, progress, .. }) = take(&mut self.visited.lessons, key) {
            self.open(lab, lesson, name, step);
            self.playback.iter_mut().for_each(|playback| playback.progress.answers.clone_from(&progress.answers));
            self.store_progress();
        } else if self.open_by_name(key.to_owned(), Start::Step(step), lab, link).is_err() {
            // After a reload, a lesson without a name is at hand only if the address has its link.
            return self.leave(lab);
        }
        if let Some(session) = take(&mut self.visited.runs, entry).filter(|_| !self.awaits_lesson) {
            lab.open_session(session);
            self.changes.push(Change::Replaced);
        }
    }

    /// Keeps the run if the reader has changed it. A turn and a challenge have their own record of an attempt.
    fn keep_run(&mut self, lab: &Lab) {
        let Some(playback) = self.playback.as_ref().filter(|playback| !playback.progress.on_the_way) else { return };
        let (step, session) = (playback.step(), lab.session());
        let is_changed =
            session.actions != step.snapshot.session.actions || session.scenario != step.snapshot.session.scenario;
        if is_changed && step.turn.is_none() && step.challenge.is_none() {
            keep(&mut self.visited.runs, entry_of(playback), session);
        }
    }
}
