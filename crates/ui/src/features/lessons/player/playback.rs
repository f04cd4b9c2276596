//! Lesson playback: moving between steps, showing each step's snapshot, and restoring the step after a reload.

use ha_lab_engine::lesson::Lesson;
use ha_lab_engine::snapshot::{ComparedRun, Snapshot, ViewState};
use ha_lab_sim::SimTime;
use ha_lab_view::lesson::{Move, Operation, Playback, Progress, is_file_address};

use super::{
    Change, LessonPlayer, Msg, address, builtin, chapter, course_map, javascript, position, prediction,
    stored_progress, turn,
};
use crate::browser::{self, Store};
use crate::core::{Effect, Lab, Link, Page};

/// The tab storage key of the lesson: its JSON, or its name as in [`Playback::name`].
pub const LESSON_KEY: &str = "lesson";
/// The tab storage key of the progress.
const PROGRESS_KEY: &str = "lesson-at";
/// The tab storage key of the last query string that requested a lesson.
const REQUEST_KEY: &str = "lesson-asked";
/// Marks a stored lesson as a name. JSON starts with a brace instead.
const NAME_PREFIX: char = '=';

/// Records a query string that requests a lesson, and returns whether it differs from the last one in this tab.
pub fn record_request(search: &str) -> bool {
    let is_new = Store::Tab.get(REQUEST_KEY).as_deref() != Some(search);
    if is_new {
        Store::Tab.set(REQUEST_KEY, search);
    }
    is_new
}

/// Lets the same query open its lesson again.
pub fn forget_request() {
    Store::Tab.remove(REQUEST_KEY);
}

/// Whether this tab's lesson is stored by its name.
pub fn has_stored_name() -> bool {
    Store::Tab.get(LESSON_KEY).is_some_and(|stored| stored.starts_with(NAME_PREFIX))
}

impl LessonPlayer {
    /// Restores the lesson that was playing in this tab before the reload.
    pub fn restore(&mut self, lab: &mut Lab, link: &Link<Msg>) {
        let Some(stored) = Store::Tab.get(LESSON_KEY) else { return };
        let (lesson, name) = match stored.strip_prefix(NAME_PREFIX) {
            Some(name) => (builtin::find(name), Some(name.to_owned())),
            None => (Lesson::parse(&stored).ok(), None),
        };
        let stored = Store::Tab.get(PROGRESS_KEY).and_then(|stored| stored_progress::read(&stored, name.as_deref()));
        let (progress, dropped) = stored.unwrap_or_default();
        self.javascript = javascript::stored();
        if dropped > 0 {
            self.notify(lab.lang().lesson().answers_dropped);
        }
        if let Some(chapter) = name.as_deref().and_then(chapter::find) {
            self.awaits_lesson = true;
            return chapter::fetch(chapter, chapter::Start::Restored(progress), link);
        }
        if let Some(file) = name.as_ref().filter(|name| is_file_address(name)) {
            self.awaits_lesson = true;
            return address::fetch(file.clone(), address::Start::Restored(progress), link);
        }
        let playback = lesson.and_then(|lesson| self.playback_of(lesson, name));
        self.resume_at(lab, playback, progress);
    }

    /// Continues a lesson from the given progress.
    pub(super) fn resume_at(&mut self, lab: &mut Lab, playback: Option<Playback>, progress: Progress) {
        self.set_playback(lab, playback.map(|playback| playback.at(progress)));
        lab.request_render();
    }

    /// Sets the current lesson without changing the run. The caller loads the step's snapshot, if necessary.
    fn set_playback(&mut self, lab: &mut Lab, playback: Option<Playback>) {
        self.pause_at = playback.as_ref().and_then(pause_time);
        lab.set_lesson_playing(playback.is_some());
        lab.point_at(Vec::new());
        if let Some(previous) = std::mem::replace(&mut self.playback, playback) {
            self.visited.keep_lesson(previous);
        }
        self.applied_step = None;
        self.update_details(lab);
    }

    /// Closes Details when a lesson starts, so that the reader sees only what its steps declare, and restores it afterwards.
    fn update_details(&mut self, lab: &mut Lab) {
        let details = match (&self.playback, self.details_before) {
            (Some(_), None) => {
                self.details_before = Some(lab.details());
                let stays_open = lab.details() && self.keeps_details;
                lab.set_all_controls(stays_open);
                stays_open
            }
            (Some(_), Some(_)) => return,
            (None, _) => self.details_before.take().unwrap_or(lab.details()),
        };
        if details != lab.details() {
            lab.set_details(details);
        }
    }

    /// Starts a lesson at a step.
    pub fn open(&mut self, lab: &mut Lab, lesson: Lesson, name: Option<String>, step: usize) {
        self.start(lab, lesson, name, step, false);
    }

    fn start(&mut self, lab: &mut Lab, lesson: Lesson, name: Option<String>, step: usize, is_preview: bool) {
        // After Back or Forward, the address leads to the lab already.
        if Page::from_hash(&browser::hash()) != Page::Lab {
            self.effects.push(Effect::Navigate(Page::Lab));
        }
        let (steps, step) = (lesson.steps.len(), self.take_wanted_step(&lesson).unwrap_or(step));
        let Some(playback) = self.playback_of(lesson, name) else { return self.notify(lab.lang().lesson().empty) };
        // The previous lesson's program must not run in this one.
        javascript::clear(self);
        self.is_preview = is_preview;
        self.changes.push(Change::Opened);
        if self.playback.is_none() {
            lab.begin_lesson();
        }
        let earlier = self.load_answers(&playback);
        self.set_playback(lab, Some(playback));
        self.go_to(lab, Move::Show(step.min(steps - 1)));
        if let Some(earlier) = earlier {
            let progress = Progress { answers: earlier.answers, ..self.progress() };
            self.playback = self.playback.take().map(|playback| playback.at(progress));
        }
        self.store_lesson();
        self.changes.push(Change::Replaced);
    }

    /// Opens the editor's draft, with a button that leads back to the editor.
    pub fn preview(&mut self, lab: &mut Lab, draft: Lesson, step: usize) {
        self.start(lab, draft, None, step, true);
    }

    pub fn mark_as_preview(&mut self) {
        self.is_preview = true;
    }

    pub fn is_preview(&self) -> bool {
        self.is_preview && self.playback.is_some()
    }

    /// Returns the step of the challenge that a lesson is to open at, once.
    fn take_wanted_step(&mut self, lesson: &Lesson) -> Option<usize> {
        let number = self.wanted_challenge.take()?;
        lesson.challenges(None).find(|(_, task)| task.challenge == number).map(|(step, _)| step)
    }

    /// Takes over another window's lesson, without changing the run.
    pub fn adopt_lesson(&mut self, lab: &mut Lab, playback: Option<Playback>) {
        self.set_playback(lab, playback);
        self.store_lesson();
    }

    /// Takes over another window's step and answers, without changing the run.
    pub fn adopt_progress(&mut self, lab: &mut Lab, progress: Progress) {
        // Applying the same step again would close what the presenter has opened.
        let (playback, applied_step) = (self.playback.take(), self.applied_step);
        self.set_playback(lab, playback.map(|playback| playback.at(progress)));
        self.applied_step = applied_step;
        self.store_progress();
    }

    /// Stores the lesson and its progress for a reload, or removes them if no lesson is playing.
    fn store_lesson(&mut self) {
        let Some(playback) = self.playback.as_ref() else { return clear_storage() };
        let reference = playback.name.as_ref().map(|name| format!("{NAME_PREFIX}{name}"));
        Store::Tab.set(LESSON_KEY, &reference.unwrap_or_else(|| playback.lesson.to_json()));
        self.store_progress();
    }

    /// Closes the lesson, and returns to the user's system if it has replaced one.
    pub fn leave(&mut self, lab: &mut Lab) {
        if let Some(playback) = self.playback.take() {
            self.visited.keep_lesson(playback);
            lab.leave_lesson();
        }
        self.close(lab);
    }

    /// Closes the lesson, and keeps the run.
    pub fn close(&mut self, lab: &mut Lab) {
        if self.playback.is_some() {
            lab.end_lesson();
        }
        self.set_playback(lab, None);
        self.store_lesson();
        self.changes.push(Change::Replaced);
    }

    /// Goes to a step in both windows.
    pub fn go_to_and_sync(&mut self, lab: &mut Lab, to: Move) {
        let from = position(lab);
        self.go_to(lab, to);
        self.report_operation(lab, from, Operation::Lesson(to));
    }

    /// Goes to a step in this window.
    pub fn go_to(&mut self, lab: &mut Lab, to: Move) {
        // The next step's text doesn't describe what this step's program has done.
        let had_javascript = self.javascript.as_mut().is_some_and(javascript::JavaScript::stop);
        let to = match to {
            Move::Play(step) if had_javascript || self.has_passed_next_step(lab) => Move::Show(step),
            to => to,
        };
        let Some(playback) = &mut self.playback else { return };
        // If the user has left the run, playback resumes from this time.
        let before = playback.step().snapshot.session.now;
        playback.make(to);
        self.applied_step = None;
        self.changes.push(Change::Moved);
        let is_asking = playback.is_asking();
        let (current, next) = (playback.step().snapshot.clone(), playback.ahead().map(|step| step.snapshot.clone()));
        self.pause_at = None;
        match (to, next) {
            (Move::Play(_), Some(next)) => self.play_to(lab, before, next),
            // The timeline shows how far the run has been simulated, which would give the answer away.
            (Move::Show(_), _) if is_asking && lab.player().explored() > current.session.now => {
                restart_at(lab, current);
            }
            (Move::Show(_), _) => show_snapshot(lab, current),
            _ => {}
        }
        self.show_comparison(lab);
        self.store_progress();
        lab.request_render();
    }

    /// Starts the comparison that the current step specifies, and ends any other.
    pub(super) fn show_comparison(&self, lab: &mut Lab) {
        let Some(playback) = self.playback.as_ref() else { return };
        let wanted = playback.step().beside.as_deref();
        if wanted != lab.twin().map(|twin| twin.lab.player().scenario()) {
            let wanted = wanted.map(|scenario| ComparedRun { scenario: scenario.clone(), only: Vec::new() });
            lab.set_twin(wanted);
        }
    }

    /// Stores the progress.
    pub(super) fn store_progress(&mut self) {
        if let Some(playback) = self.playback.as_ref() {
            // The author tries the students' link in the same browser, and should see it as they will.
            if !self.is_preview {
                self.course = course_map::record_progress(playback);
            }
            self.store_answers(playback);
            Store::Tab.set(PROGRESS_KEY, &stored_progress::write(&playback.progress));
        }
    }

    /// Whether the run has already played past the next step, so that playing to it would repeat what the user has seen.
    fn has_passed_next_step(&self, lab: &Lab) -> bool {
        let next = self.playback.as_ref().and_then(Playback::ahead);
        next.is_some_and(|step| lab.player().now() >= step.snapshot.session.now && is_current_run(lab, &step.snapshot))
    }

    /// Plays to a later snapshot of the same run. If the user has left that run or passed the snapshot, it restarts at `before`.
    pub(super) fn play_to(&mut self, lab: &mut Lab, before: SimTime, next: Snapshot) {
        let pause_at = next.session.now;
        if !is_current_run(lab, &next) || lab.player().now() >= pause_at {
            let mut session = next.session;
            session.now = before;
            lab.resume(session);
        }
        self.pause_at = Some(pause_at);
        lab.play();
    }

    /// Plays from a snapshot to `until`, and restores the snapshot first if the lab has moved away from it.
    pub(super) fn play_from(&mut self, lab: &mut Lab, snapshot: Snapshot, until: SimTime) {
        if lab.is_seeking() || lab.player().now() != snapshot.session.now || !is_current_run(lab, &snapshot) {
            show_snapshot(lab, snapshot);
            self.show_comparison(lab);
        }
        self.pause_at = Some(until);
        lab.play();
        lab.request_render();
    }

    /// Pauses, and then records the outcome of a pending prediction or advances to the next step.
    pub(super) fn on_pause_reached(&mut self, lab: &mut Lab) {
        self.pause_at = None;
        lab.pause();
        lab.request_render();
        if !prediction::record_outcome(self, lab)
            && !turn::record_result(self, lab)
            && let Some(playback) = self.playback.as_mut()
        {
            playback.arrive();
        }
        self.store_progress();
    }

    /// Returns the progress, or the default if no lesson is playing.
    pub fn progress(&self) -> Progress {
        let playback = self.playback.as_ref();
        playback.map_or_default(|playback| playback.progress.clone())
    }
}

/// Returns the time at which playback pauses: when a pending prediction or attempt gets its outcome, or else at the next step.
fn pause_time(playback: &Playback) -> Option<SimTime> {
    playback.awaited().or_else(|| Some(playback.running_option()?.0.until())).or_else(|| next_step_time(playback))
}

fn next_step_time(playback: &Playback) -> Option<SimTime> {
    playback.ahead().filter(|_| playback.progress.on_the_way).map(|step| step.snapshot.session.now)
}

/// Removes the lesson and its progress from tab storage.
pub fn clear_storage() {
    Store::Tab.remove(LESSON_KEY);
    Store::Tab.remove(PROGRESS_KEY);
}

/// Whether the lab has the snapshot's scenario, seed and actions, and isn't seeking.
fn is_current_run(lab: &Lab, snapshot: &Snapshot) -> bool {
    let session = &snapshot.session;
    !lab.is_seeking()
        && lab.player().seed() == session.seed
        && lab.player().actions() == session.actions
        && *lab.player().scenario() == session.scenario
}

/// Restores a view, but leaves the side panel as it is.
pub fn restore_view(lab: &mut Lab, shown: ViewState) {
    // Without a name, a highlighted event would lead to the log.
    lab.restore_view_state(&ViewState { tab: Some(String::new()), ..shown });
}

/// Shows a snapshot, paused.
fn show_snapshot(lab: &mut Lab, snapshot: Snapshot) {
    let to = snapshot.session.now;
    if is_current_run(lab, &snapshot) && to <= lab.player().explored() {
        lab.pause();
        lab.jump_to(to);
        lab.restore_view_state(&snapshot.shown);
    } else {
        restart_at(lab, snapshot);
    }
}

/// Simulates a snapshot's run from its start, and pauses at the snapshot.
fn restart_at(lab: &mut Lab, snapshot: Snapshot) {
    lab.open_session(snapshot.session);
    lab.restore_view_state(&snapshot.shown);
}
