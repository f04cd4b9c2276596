//! Challenges: the reader's attempt, and grading it with 100 seeds in Web Workers.
//!
//! The stage always shows the scenario that is graded. If the user opens another one, grading is unavailable until they return.

use std::collections::BTreeSet;

use ha_lab_engine::scenario::Scenario;
use ha_lab_study::judge::{GradedRun, InvalidSolution, RUNS, Submission};
use ha_lab_study::{MergedResults, Task};
use ha_lab_view::lesson::{Attempt, Playback, challenge_key, failure_time, is_file_address};

use super::{Lessons, Msg, has_reader};
use crate::browser::pool::{Pool, PoolError, PoolMessage, PoolStatus};
use crate::browser::{self, Storage};
use crate::core::{Dialog, Effect, Event, Lab, Link};
use crate::widgets::fields;

/// The local storage key of the solved challenges.
const SOLVED_KEY: &str = "solved";

#[derive(Clone)]
pub enum ChallengeMsg {
    Field(fields::Msg),
    /// Returns to the challenge's own settings.
    Reset,
    /// Puts the attempt back on the stage.
    Return,
    ShowHint,
    Grade,
    ShowWorstRun,
}

/// The challenge of the current step.
pub struct OpenChallenge {
    /// The local storage key of the attempt.
    key: String,
    pub attempt: Attempt,
    /// The JSON pointer of the list item that is expanded.
    pub open_item: Option<String>,
    /// The results of the current settings, once they have been submitted.
    pub grading: Option<Result<Grading, InvalidSolution>>,
    /// The scenario of the worst run, once it has been opened. Only the times of its faults differ from the attempt's.
    worst_run: Option<Scenario>,
    /// The id of the element that gets the focus once it is rendered.
    wanted_focus: Option<&'static str>,
}

/// The results so far.
pub struct Grading {
    submission: Submission,
    pub finished: u64,
    pub failed: u64,
    pub worst: Option<GradedRun>,
    /// The workers, `None` once they have finished, or the error that stopped them.
    pub pool: Result<Option<Pool>, PoolError>,
}

impl OpenChallenge {
    /// Whether the stage shows the attempt, or its worst run.
    pub fn is_on_stage(&self, lab: &Lab) -> bool {
        let shown = lab.player.scenario();
        shown == self.attempt.scenario() || Some(shown) == self.worst_run.as_ref()
    }

    /// Whether the current settings have met the goal in all runs.
    pub fn has_passed(&self) -> bool {
        matches!(self.grading, Some(Ok(Grading { finished: RUNS, failed: 0, .. })))
    }

    fn show(&self, lab: &mut Lab, playback: &Playback) {
        lab.resume(self.attempt.session(playback.step()));
        lab.suspended = None;
    }
}

/// Opens the current step's challenge with the stored attempt, unless it is open already.
pub fn follow_step(state: &mut Lessons, lab: &mut Lab) {
    let has_challenge = |playback: &&Playback| playback.step().challenge.is_some() && !playback.progress.on_the_way;
    let Some(playback) = state.playback.as_ref().filter(has_challenge).filter(|_| has_reader(lab)) else {
        state.challenge = None;
        return;
    };
    let key = format!("attempt.{}.{}", playback.key, playback.progress.step);
    if state.challenge.as_ref().is_some_and(|open| open.key == key) {
        return;
    }
    let stored = Storage::Local.get(&key).and_then(|text| Attempt::from_text(playback.step(), &text));
    let attempt = stored.unwrap_or_else(|| Attempt::new(playback.step()));
    let open = OpenChallenge { key, attempt, open_item: None, grading: None, worst_run: None, wanted_focus: None };
    if !open.is_on_stage(lab) {
        open.show(lab, playback);
    }
    state.challenge = Some(open);
    lab.dirty = true;
}

/// Moves the focus after a render, and replaces the settings dialog with the challenge's own settings.
pub fn on_event(state: &mut Lessons, event: &Event, lab: &Lab) {
    let Some(open) = &mut state.challenge else { return };
    match event {
        Event::Rendered => open.wanted_focus.take().into_iter().for_each(browser::focus),
        Event::DialogChanged if matches!(lab.dialog, Some(Dialog::Settings(_))) => {
            open.wanted_focus = Some("challenge-settings");
            state.effects.extend([Effect::CloseDialog, Effect::Notify(lab.lang.challenge().only_these.to_owned())]);
        }
        _ => {}
    }
}

pub fn update(state: &mut Lessons, msg: ChallengeMsg, lab: &mut Lab, link: &Link<Msg>) {
    let (Some(open), Some(playback)) = (&mut state.challenge, &state.playback) else { return };
    let step = playback.step();
    match msg {
        ChallengeMsg::Field(fields::Msg::OpenItem(pointer)) => return open.open_item = pointer,
        ChallengeMsg::Return => return open.show(lab, playback),
        ChallengeMsg::ShowWorstRun => return show_worst(open, lab),
        ChallengeMsg::Grade => {
            // An animated stage would take a core from the workers.
            lab.pace.playing = false;
            open.grading = Some(Submission::new(step, open.attempt.scenario()).map(|submission| {
                let pool = Pool::start(Task::Judge(submission.case()), &link.reform(Msg::Worker)).map(Some);
                Grading { submission, finished: 0, failed: 0, worst: None, pool }
            }));
        }
        ChallengeMsg::ShowHint => {
            (open.attempt.hints, open.wanted_focus) = (open.attempt.hints.saturating_add(1), Some("last-hint"));
        }
        ChallengeMsg::Field(fields::Msg::Set(pointer, value)) => {
            open.attempt.set(step, &pointer, value);
            settings_changed(open, lab, playback);
        }
        ChallengeMsg::Reset => {
            open.attempt.reset(step);
            open.wanted_focus = Some("challenge-settings");
            settings_changed(open, lab, playback);
        }
    }
    if !Storage::Local.set(&open.key, &open.attempt.to_text()) {
        state.effects.push(Effect::StorageFailed);
    }
}

fn settings_changed(open: &mut OpenChallenge, lab: &mut Lab, playback: &Playback) {
    (open.grading, open.worst_run) = (None, None);
    if !open.is_on_stage(lab) {
        open.show(lab, playback);
    }
}

/// Handles a worker's message.
pub fn on_worker_message(state: &mut Lessons, message: PoolMessage) {
    let (Some(open), Some(playback)) = (&mut state.challenge, &state.playback) else { return };
    let Some(Ok(grading)) = &mut open.grading else { return };
    let Ok(Some(pool)) = &mut grading.pool else { return };
    let status = pool.handle(message);
    let MergedResults::Judged(runs) = pool.scheduler().sum() else { return };
    for run in runs.iter().skip(grading.finished as usize).filter(|run| !run.holds()) {
        grading.failed += 1;
        if grading.worst.as_ref().is_none_or(|worst| worst.miss() < run.miss()) {
            grading.worst = Some(run.clone());
        }
    }
    grading.finished = runs.len() as u64;
    match status {
        PoolStatus::Unchanged | PoolStatus::Progressed => {}
        PoolStatus::Finished => grading.pool = Ok(None),
        PoolStatus::Failed(error) => grading.pool = Err(error),
    }
    if open.has_passed() {
        open.wanted_focus = Some("solution");
        if state.solved.insert(name(playback)) {
            Storage::Local.set(SOLVED_KEY, &serde_json::to_string(&state.solved).unwrap_or_default());
        }
    }
}

/// Shows the worst run at its outage, paused.
fn show_worst(open: &mut OpenChallenge, lab: &mut Lab) {
    let Some(Ok(Grading { submission, worst: Some(worst), .. })) = &open.grading else { return };
    let mut session = submission.moment(worst.world).session;
    session.now = failure_time(&session.scenario, session.now);
    open.worst_run = Some(session.scenario.clone());
    lab.resume(session);
    lab.suspended = None;
}

/// Loads the keys of the challenges that were solved in this browser.
pub fn load_solved() -> BTreeSet<String> {
    Storage::Local
        .get(SOLVED_KEY)
        .and_then(|stored| ha_lab_engine::scenario::read_back(&stored).ok())
        .unwrap_or_default()
}

/// Returns the key that identifies the current step's challenge.
fn name(playback: &Playback) -> String {
    // Teachers' own lessons may have the same headings as the course and as each other.
    if playback.name.as_deref().is_none_or(is_file_address) {
        return format!("{}.{}", playback.key, playback.progress.step);
    }
    let heading = playback.step().text.en.lines().next().unwrap_or_default().trim_start_matches('#').trim();
    challenge_key(playback.name.as_deref(), playback.progress.step, heading).to_owned()
}

/// Whether the current step's challenge has ever been solved in this browser.
pub fn is_solved(state: &Lessons, playback: &Playback) -> bool {
    state.solved.contains(&name(playback))
}

/// Whether the current step has a challenge that is still to be solved.
pub fn is_pending(state: &Lessons, playback: &Playback) -> bool {
    state.challenge.is_some() && !is_solved(state, playback)
}
