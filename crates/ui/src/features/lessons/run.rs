//! A lesson that is played: each step has its moment on the stage, and a reload goes on at the same one.

use ha_lab_engine::lesson::Lesson;
use ha_lab_engine::snapshot;
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use ha_lab_view::lesson::{Move, Operation, Playback, Progress};

use super::{Lessons, Msg, chapter, forecast, pair, shelf};
use crate::browser::Storage;
use crate::core::{Effect, Lab, Link, Page};

/// What the tab keeps: the lesson, or the name of a ready one.
const LESSON: &str = "lesson";
/// How far it is.
const PROGRESS: &str = "lesson-at";
/// What was asked for behind the `?`, and has been opened.
const ASKED: &str = "lesson-asked";
/// What stands before the name of a ready lesson; a document begins with a brace.
const READY: char = '=';

/// Whether the address asks for a lesson that this tab has not opened yet.
pub fn is_new(search: &str) -> bool {
    let is_new = Storage::Tab.get(ASKED).as_deref() != Some(search);
    if is_new {
        Storage::Tab.set(ASKED, search);
    }
    is_new
}

/// Goes on where this tab was before it was loaded again.
pub fn go_on(state: &mut Lessons, lab: &mut Lab, link: &Link<Msg>) {
    let Some(kept) = Storage::Tab.get(LESSON) else { return };
    let (lesson, name) = match kept.strip_prefix(READY) {
        Some(name) => (shelf::named(name), Some(name.to_owned())),
        None => (Lesson::parse(&kept).ok(), None),
    };
    let progress: Option<Progress> = Storage::Tab.get(PROGRESS).and_then(|kept| serde_json::from_str(&kept).ok());
    if let Some(chapter) = name.as_deref().and_then(chapter::named) {
        return chapter::fetch(chapter, chapter::At::Kept(progress.unwrap_or_default()), link);
    }
    take_up_at(state, lab, lesson.and_then(|lesson| Playback::new(lesson, name)), progress.unwrap_or_default());
}

/// Goes on with a lesson that got so far.
pub fn take_up_at(state: &mut Lessons, lab: &mut Lab, playing: Option<Playback>, progress: Progress) {
    take_up(state, lab, playing.map(|playing| playing.at(progress)));
    lab.dirty = true;
}

/// Plays this lesson, whose moment is already there or on its way.
pub fn take_up(state: &mut Lessons, lab: &mut Lab, playing: Option<Playback>) {
    state.goal = playing.as_ref().and_then(goal);
    lab.hint &= playing.is_none();
    state.playing = playing;
}

/// The pause point to which it plays, or where it has the answer to a question.
fn goal(playing: &Playback) -> Option<SimTime> {
    playing.awaited().or_else(|| ahead(playing))
}

fn ahead(playing: &Playback) -> Option<SimTime> {
    playing.ahead().filter(|_| playing.progress.on_the_way).map(|step| step.moment.session.now)
}

/// Begins a lesson at a step.
pub fn open(state: &mut Lessons, lab: &mut Lab, lesson: Lesson, name: Option<String>, step: usize) {
    if lab.page != Page::Lab {
        state.effects.push(Effect::Navigate(Page::Lab));
    }
    let steps = lesson.steps.len();
    let Some(playing) = Playback::new(lesson, name) else { return state.notify(lab.lang.lesson().empty) };
    take_up(state, lab, Some(playing));
    make(state, lab, Move::Show(step.min(steps - 1)));
    keep_all(state);
    pair::tell_all(state, lab);
}

/// Nothing of a lesson is kept any more.
pub fn forget() {
    Storage::Tab.remove(LESSON);
    Storage::Tab.remove(PROGRESS);
}

/// Keeps the lesson for a reload, or forgets it.
pub fn keep_all(state: &mut Lessons) {
    let Some(playing) = state.playing.as_ref() else { return forget() };
    let ready = playing.name.as_ref().map(|name| format!("{READY}{name}"));
    let is_kept = Storage::Tab.set(LESSON, &ready.unwrap_or_else(|| playing.lesson.to_json()));
    keep(state);
    state.effects.extend((!is_kept).then_some(Effect::StorageFailed));
}

/// The lesson is over; the run stays.
pub fn leave(state: &mut Lessons, lab: &mut Lab) {
    take_up(state, lab, None);
    keep_all(state);
    pair::tell_all(state, lab);
}

/// Goes to a step, here and in the other window.
pub fn make_and_tell(state: &mut Lessons, lab: &mut Lab, to: Move) {
    let from = pair::here(lab);
    make(state, lab, to);
    pair::did(state, lab, from, Operation::Lesson(to));
}

/// Goes to a step.
pub fn make(state: &mut Lessons, lab: &mut Lab, to: Move) {
    let to = match to {
        Move::Play(step) if has_seen(state, lab) => Move::Show(step),
        to => to,
    };
    let Some(playing) = &mut state.playing else { return };
    // Where the run was left, if it plays on.
    let before = playing.step().moment.session.now;
    playing.make(to);
    state.is_open = true;
    let (here, ahead) = (playing.step().moment.clone(), playing.ahead().map(|step| step.moment.clone()));
    state.goal = None;
    match (to, ahead) {
        (Move::Play(_), Some(ahead)) => play_on(state, lab, before, ahead),
        (Move::Show(_), _) => show(lab, here),
        _ => {}
    }
    show_beside(state, lab);
    keep(state);
    lab.dirty = true;
}

/// Puts beside the run what its step compares it with, and nothing else.
pub fn show_beside(state: &Lessons, lab: &mut Lab) {
    let Some(playing) = state.playing.as_ref() else { return };
    let wanted = playing.step().beside.as_deref();
    if wanted != lab.twin.as_ref().map(|beside| beside.lab.player.scenario()) {
        let wanted = wanted.map(|scenario| snapshot::ComparedRun { scenario: scenario.clone(), only: Vec::new() });
        lab.set_twin(wanted);
    }
}

/// Keeps how far it is.
pub fn keep(state: &Lessons) {
    if let Some(playing) = state.playing.as_ref() {
        chapter::note(playing);
        Storage::Tab.set(PROGRESS, &serde_json::to_string(&playing.progress).unwrap_or_default());
    }
}

/// Whether the run has been played past the next step: nobody wants to see that twice.
fn has_seen(state: &Lessons, lab: &Lab) -> bool {
    let ahead = state.playing.as_ref().and_then(Playback::ahead);
    ahead.is_some_and(|step| lab.player.now() >= step.moment.session.now && is_played(lab, &step.moment))
}

/// Whether the lab plays just this run, and everything that was done in it was done here.
fn is_played(lab: &Lab, moment: &Snapshot) -> bool {
    let session = &moment.session;
    !lab.is_seeking()
        && lab.player.seed() == session.seed
        && lab.player.actions() == session.actions
        && *lab.player.scenario() == session.scenario
}

/// Shows a moment, which stands still.
fn show(lab: &mut Lab, moment: Snapshot) {
    let to = moment.session.now;
    if is_played(lab, &moment) && to <= lab.player.explored() {
        lab.pace.playing = false;
        lab.player.seek(to);
        lab.after_seek();
    } else {
        lab.resume(moment.session);
        lab.suspended = None;
    }
    lab.restore_view_state(&moment.shown);
}

/// Plays on to a pause point of the same run. Who has left the run is brought back to where it was.
fn play_on(state: &mut Lessons, lab: &mut Lab, before: SimTime, ahead: Snapshot) {
    let goal = ahead.session.now;
    if !is_played(lab, &ahead) || lab.player.now() >= goal {
        let mut session = ahead.session;
        session.now = before;
        lab.resume(session);
    }
    state.goal = Some(goal);
    lab.pace.playing = true;
}

/// Plays from a moment until there, wherever the lab has been meanwhile.
pub fn play_from(state: &mut Lessons, lab: &mut Lab, moment: Snapshot, until: SimTime) {
    if lab.is_seeking() || lab.player.now() != moment.session.now || !is_played(lab, &moment) {
        show(lab, moment);
        show_beside(state, lab);
    }
    state.goal = Some(until);
    lab.pace.playing = true;
    lab.dirty = true;
}

/// The pause point is reached.
pub fn arrive(state: &mut Lessons, lab: &mut Lab) {
    state.goal = None;
    lab.pace.playing = false;
    lab.dirty = true;
    if !forecast::arrive(state, lab)
        && let Some(playing) = state.playing.as_mut()
    {
        playing.arrive();
    }
    keep(state);
}

/// How far the lesson is, for the other window.
pub fn progress(state: &Lessons) -> Progress {
    let playing = state.playing.as_ref();
    playing.map(|playing| playing.progress.clone()).unwrap_or_default()
}
