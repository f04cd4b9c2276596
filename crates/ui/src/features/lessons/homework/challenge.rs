//! Challenges: the reader's attempt, and grading it with 100 seeds in Web Workers.
//!
//! The stage always shows the scenario that is graded. If the user opens another one, grading is unavailable until they return.

use ha_lab_engine::lesson::{Step, Student, TaskName};
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::SimTime;
use ha_lab_study::judge::{GradedRun, InvalidSolution, RUNS, Submission};
use ha_lab_study::{MergedResults, Task};
use ha_lab_systems::ha::limits::Limit;
use ha_lab_view::lesson::{
    Attempt, Playback, challenge_key, failure_time, is_file_address, is_own_heading, replay_start,
};

use super::hand_in::NAME_FIELD;
use super::session::StudentSession;
use super::{Homework, Msg};
use crate::browser::pool::{Pool, PoolError, PoolMessage, PoolStatus};
use crate::browser::{self, Store};
use crate::core::{Dialog, Effect, Event, Lab, Link, Section, Tab, migrations};
use crate::features::lessons::player::solved::task_key;
use crate::features::lessons::player::{LessonPlayer, has_reader};
use crate::widgets::fields;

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
    /// Jumps to the end of the graded run.
    SkipToVerdict,
    /// Switches between the system and the settings, on a phone.
    ToggleSettings,
    /// The student's name, as it is typed.
    Name(String),
    /// The student number, as it is typed.
    Number(String),
    /// Opens the Hand in dialog.
    HandIn,
    /// Closes another student's hand-in.
    EndReview,
}

/// The challenge of the current step.
pub struct OpenChallenge {
    /// The local storage key of the attempt.
    key: String,
    pub task: TaskName,
    /// The variant that the student number selects, and the one from before the Hand in dialog was opened.
    pub variant: Option<usize>,
    pub variant_worked_on: Option<usize>,
    /// The step in that variant.
    pub step: Step,
    /// The author of the hand-in that is shown in place of the reader's own attempt. Nothing about it is stored.
    pub author: Option<Student>,
    pub attempt: Attempt,
    /// Whether a phone shows the settings in place of the system.
    pub shows_settings: bool,
    /// The JSON pointer of the list item that is expanded.
    pub open_item: Option<String>,
    /// The results of the current settings, once they have been submitted.
    pub grading: Option<Result<Grading, InvalidSolution>>,
    /// The scenario of the graded run that has been opened. Only its seed and the times of its faults differ from the attempt's.
    graded_run: Option<Scenario>,
    /// The index of the last failed test's worst run, and the time from which it was played.
    last_failure: Option<(u64, SimTime)>,
    /// The end of the graded run, while it plays.
    plays_until: Option<SimTime>,
    /// The id of the element that gets the focus once it is rendered.
    wanted_focus: Option<&'static str>,
}

/// The results so far.
pub struct Grading {
    submission: Submission,
    pub finished: u64,
    pub failed: u64,
    pub worst: Option<GradedRun>,
    /// For each finished run, the first limit of the simulator that it reached.
    pub limits: Vec<Option<Limit>>,
    /// The workers, `None` once they have finished, or the error that stopped them.
    pub pool: Result<Option<Pool>, PoolError>,
}

impl OpenChallenge {
    fn new(key: String, playback: &Playback, session: &StudentSession) -> Option<Self> {
        let mut tasks = playback.lesson.challenges(playback.name.as_deref());
        let (_, task) = tasks.find(|(step, _)| *step == playback.progress.step)?;
        let review = session.review_of(&task);
        let author = review.map(|hand_in| hand_in.student.clone());
        let variant = playback.step().variant_of(&author.clone().unwrap_or_else(|| session.student()));
        let step = playback.step().in_variant(variant);
        let attempt = match review {
            Some(hand_in) => Attempt::with_solution(&step, &hand_in.snapshot.session.scenario),
            None => Store::Local.get(&key).and_then(|text| Attempt::from_text(&step, &text)),
        };
        Some(Self {
            key,
            task,
            variant,
            variant_worked_on: variant,
            author: author.filter(|_| attempt.is_some()),
            attempt: attempt.unwrap_or_else(|| Attempt::new(&step)),
            step,
            shows_settings: false,
            open_item: None,
            grading: None,
            graded_run: None,
            last_failure: None,
            plays_until: None,
            wanted_focus: None,
        })
    }

    /// Changes to the student's variant of `original`, and keeps the settings that the student has changed.
    fn select_variant(&mut self, original: &Step, student: &Student, lab: &mut Lab) {
        let variant = original.variant_of(student);
        if std::mem::replace(&mut self.variant, variant) == variant {
            return;
        }
        let is_changed = *self.attempt.scenario() != self.step.snapshot.session.scenario;
        self.step = original.in_variant(variant);
        match Attempt::from_text(&self.step, &self.attempt.to_text()).filter(|_| is_changed) {
            Some(attempt) => self.attempt = attempt,
            None => self.attempt.reset(&self.step),
        }
        self.settings_changed(lab);
    }

    /// Takes over the attempt that another tab has stored, so that the next change here builds on it.
    fn follow_other_tab(&mut self, lab: &mut Lab) {
        let Some(stored) = Store::Local.get(&self.key).and_then(|text| Attempt::from_text(&self.step, &text)) else {
            return;
        };
        self.attempt.hints = self.attempt.hints.max(stored.hints);
        if stored.scenario() != self.attempt.scenario() {
            self.attempt = stored;
            self.settings_changed(lab);
        }
    }

    fn settings_changed(&mut self, lab: &mut Lab) {
        (self.grading, self.graded_run, self.plays_until) = (None, None, None);
        if !self.is_on_stage(lab) {
            self.show(lab);
        }
    }

    /// Whether the stage shows the attempt, or one of its graded runs.
    pub fn is_on_stage(&self, lab: &Lab) -> bool {
        let shown = lab.player().scenario();
        shown == self.attempt.scenario() || Some(shown) == self.graded_run.as_ref()
    }

    /// Whether the verdict waits for the end of the graded run.
    pub fn awaits_verdict(&self) -> bool {
        self.plays_until.is_some()
    }

    /// Whether the reader has been told that the current settings meet the goal.
    pub fn has_passed(&self) -> bool {
        self.meets_goal() && !self.awaits_verdict()
    }

    fn show_verdict(&mut self) {
        self.plays_until = None;
        if self.has_passed() && self.author.is_none() {
            self.wanted_focus = Some("solution");
        }
    }

    fn meets_goal(&self) -> bool {
        matches!(self.grading, Some(Ok(Grading { finished: RUNS, failed: 0, .. })))
    }

    fn show(&self, lab: &mut Lab) {
        lab.open_session(self.attempt.session(&self.step));
    }

    /// Plays the worst run of a failed test. After a success, it plays the faults that the last failed test showed.
    fn play_result(&mut self, lab: &mut Lab) {
        let Some(Ok(Grading { submission, worst, .. })) = &self.grading else { return };
        let seen = self.last_failure.filter(|_| worst.is_none());
        let index = worst.as_ref().map(|worst| worst.world).or(seen.map(|(index, _)| index)).unwrap_or(0);
        let mut session = submission.snapshot(index).session;
        let end = session.now;
        session.now = seen.map_or_else(|| replay_start(&session.scenario, end), |(_, start)| start);
        if worst.is_some() {
            self.last_failure = Some((index, session.now));
        }
        (self.graded_run, self.plays_until, self.shows_settings) =
            (Some(session.scenario.clone()), (!lab.env().reduced_motion).then_some(end), false);
        lab.open_session(session);
        lab.set_playing(!lab.env().reduced_motion);
    }
}

/// Opens the current step's challenge with the stored attempt, unless it is open already.
pub fn follow_step(state: &mut Homework, player: &LessonPlayer, lab: &mut Lab) {
    let has_challenge = |playback: &&Playback| playback.step().challenge.is_some() && !playback.progress.on_the_way;
    let Some(playback) = player.playback().filter(has_challenge).filter(|_| has_reader(lab)) else {
        state.challenge = None;
        return;
    };
    // The students of a learning platform may share a computer.
    let owner = state.session.scorm.as_ref().map_or_default(|scorm| format!(".{}", scorm.student().number));
    let key = format!("attempt.{}.{}{owner}", playback.key, playback.progress.step);
    if state.challenge.as_ref().is_some_and(|open| open.key == key) {
        return;
    }
    let Some(open) = OpenChallenge::new(key, playback, &state.session) else { return };
    if !open.is_on_stage(lab) {
        open.show(lab);
    }
    if let Some(scorm) = state.session.scorm_for(&open.task) {
        scorm.visit(open.task.challenge);
    }
    state.challenge = Some(open);
    lab.request_render();
}

/// Moves the focus after a render, limits Settings, "Why?" and "What if" to the challenge's own settings, and ends a
/// platform's session.
pub fn on_event(state: &mut Homework, event: &Event, lab: &mut Lab, effects: &mut Vec<Effect>) {
    if matches!(event, Event::Applying(effect) if matches!(**effect, Effect::Why(_)))
        || matches!(event, Event::PanelChanged)
    {
        let on_stage = state.challenge.as_ref().filter(|open| open.is_on_stage(lab));
        lab.limit_advice_to(on_stage.map(|open| &open.step));
    }
    if matches!(event, Event::Leaving) {
        state.session.leave();
    }
    let Some(open) = &mut state.challenge else { return };
    match event {
        Event::StoredElsewhere if open.author.is_none() => open.follow_other_tab(lab),
        Event::Rendered => open.wanted_focus.take().into_iter().for_each(browser::focus),
        Event::Frame { .. }
            if open.plays_until.is_some_and(|end| lab.player().now() >= end || !open.is_on_stage(lab)) =>
        {
            open.show_verdict();
            lab.request_render();
            if open.is_on_stage(lab) {
                lab.pause();
            }
        }
        Event::PanelChanged
            if lab.env().is_lesson && lab.section().is_some_and(|section| section != Section::Suggestions) =>
        {
            (open.shows_settings, open.wanted_focus) = (true, Some("challenge-settings"));
            effects
                .extend([Effect::ShowTab(Tab::Lesson), Effect::Notify(lab.lang().challenge().only_these.to_owned())]);
        }
        _ => {}
    }
}

pub fn update(
    state: &mut Homework,
    msg: ChallengeMsg,
    player: &LessonPlayer,
    lab: &mut Lab,
    link: &Link<Msg>,
    effects: &mut Vec<Effect>,
) {
    let (Some(open), Some(playback)) = (&mut state.challenge, player.playback()) else { return };
    match msg {
        ChallengeMsg::Field(fields::Msg::OpenItem(pointer)) => return open.open_item = pointer,
        ChallengeMsg::Return => return open.show(lab),
        ChallengeMsg::ShowWorstRun => return show_worst(open, lab),
        ChallengeMsg::SkipToVerdict => {
            lab.pause();
            open.plays_until.into_iter().for_each(|end| lab.seek_far(end));
            return open.show_verdict();
        }
        ChallengeMsg::ToggleSettings => return open.shows_settings ^= true,
        ChallengeMsg::Name(name) => {
            state.session.name = name;
            return effects.push(state.session.store());
        }
        ChallengeMsg::Number(number) => {
            state.session.number = number;
            open.select_variant(playback.step(), &state.session.student(), lab);
            effects.push(state.session.store());
        }
        ChallengeMsg::HandIn => {
            lab.pause();
            (open.variant_worked_on, open.wanted_focus) = (open.variant, Some(NAME_FIELD));
            // The stage has the notice that the link was copied.
            open.shows_settings = false;
            return effects.push(Effect::Open(Dialog::HandIn));
        }
        ChallengeMsg::EndReview => {
            state.session.end_review();
            return state.challenge = None;
        }
        ChallengeMsg::Grade => {
            // An animated stage would take a core from the workers.
            lab.pause();
            open.grading = Some(Submission::new(&open.step, open.attempt.scenario()).map(|submission| {
                let pool = Pool::start(Task::Judge(submission.case()), &link.reform(Msg::Worker)).map(Some);
                Grading { submission, finished: 0, failed: 0, worst: None, limits: Vec::new(), pool }
            }));
        }
        ChallengeMsg::ShowHint => {
            (open.attempt.hints, open.wanted_focus) = (open.attempt.hints.saturating_add(1), Some("last-hint"));
        }
        ChallengeMsg::Field(fields::Msg::Set(pointer, value) | fields::Msg::Type(pointer, value)) => {
            open.attempt.set(&open.step, &pointer, value);
            open.settings_changed(lab);
        }
        ChallengeMsg::Reset => {
            open.attempt.reset(&open.step);
            open.wanted_focus = Some("challenge-settings");
            open.settings_changed(lab);
        }
    }
    if open.author.is_none() {
        Store::Local.set(&open.key, &open.attempt.to_text());
    }
}

/// Handles a worker's message.
pub fn on_worker_message(state: &mut Homework, player: &mut LessonPlayer, lab: &mut Lab, message: PoolMessage) {
    let (Some(open), Some(playback)) = (&mut state.challenge, player.playback()) else { return };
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
    grading.limits = runs.iter().map(|run| run.limit_reached).collect();
    match status {
        PoolStatus::Unchanged | PoolStatus::Progressed => {}
        PoolStatus::Finished => grading.pool = Ok(None),
        PoolStatus::Failed(error) => grading.pool = Err(error),
    }
    // The reader may have turned to something else while the test ran.
    if matches!(grading.pool, Ok(None)) && open.is_on_stage(lab) && lab.dialog().is_none() {
        open.play_result(lab);
    }
    if !open.meets_goal() || open.author.is_some() {
        return;
    }
    if !open.awaits_verdict() {
        open.show_verdict();
    }
    let keys = [name(playback), variant_name(playback, open.variant)];
    let task = task_key(playback.step()).filter(|_| playback.name.is_none());
    if let Some(scorm) = state.session.scorm_for(&open.task) {
        scorm.solve(open.task.challenge);
    }
    player.mark_solved(keys.into_iter().chain(task));
}

/// Shows the worst run at its outage, paused.
fn show_worst(open: &mut OpenChallenge, lab: &mut Lab) {
    let Some(Ok(Grading { submission, worst: Some(worst), .. })) = &open.grading else { return };
    let mut session = submission.snapshot(worst.world).session;
    session.now = failure_time(&session.scenario, session.now);
    (open.graded_run, open.shows_settings) = (Some(session.scenario.clone()), false);
    lab.open_session(session);
}

/// Returns the key that identifies the current step's challenge.
fn name(playback: &Playback) -> String {
    // Teachers' own lessons may have the same headings as the course and as each other.
    if playback.name.as_deref().is_none_or(is_file_address) {
        return format!("{}.{}", playback.key, playback.progress.step);
    }
    challenge_key(playback.name.as_deref(), playback.progress.step, heading(playback)).to_owned()
}

fn heading(playback: &Playback) -> &str {
    playback.step().text.en.lines().next().unwrap_or_default().trim_start_matches('#').trim()
}

/// Returns the key that identifies a variant of the current step's challenge.
fn variant_name(playback: &Playback, variant: Option<usize>) -> String {
    let has_variants = playback.step().challenge.as_ref().is_some_and(|challenge| !challenge.variants.is_empty());
    match variant {
        Some(variant) => format!("{}#{variant}", name(playback)),
        None if has_variants => format!("{}#original", name(playback)),
        None => name(playback),
    }
}

/// Whether the current step's challenge has ever been solved. Each variant, and the original, counts separately.
pub fn is_solved(state: &Homework, player: &LessonPlayer, playback: &Playback) -> bool {
    if state.challenge.as_ref().is_some_and(OpenChallenge::awaits_verdict) {
        return false;
    }
    // On a learning platform, a student has only one variant.
    if state.session.scorm.is_some() {
        return player.solved().contains(&name(playback));
    }
    let variant = state.challenge.as_ref().and_then(|open| open.variant);
    let heading = Some(heading(playback)).filter(|heading| playback.name.is_none() && is_own_heading(heading));
    player.solved().contains(&variant_name(playback, variant))
        || variant.is_none() && migrations::is_solved_without_variant(player.solved(), &name(playback), heading)
}
