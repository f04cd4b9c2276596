//! A lesson that is played: each step has its moment on the stage, and a reload goes on at the same one.

use ha_lab_engine::lesson::Lesson;
use ha_lab_engine::moment::{self, Moment};
use ha_lab_sim::SimTime;
use ha_lab_view::lesson::{Move, Operation, Playing, Progress};

use super::super::app::Ask;
use super::super::browser;
use super::super::compare::Beside;
use super::super::lab::Lab;
use super::{chapter, forecast, pair, shelf};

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
    let is_new = browser::tab_kept(ASKED).as_deref() != Some(search);
    if is_new {
        browser::tab_keep(ASKED, search);
    }
    is_new
}

/// Goes on where this tab was before it was loaded again.
pub fn go_on(lab: &mut Lab, ask: &Ask) {
    let Some(kept) = browser::tab_kept(LESSON) else { return };
    let (lesson, name) = match kept.strip_prefix(READY) {
        Some(name) => (shelf::named(name), Some(name.to_owned())),
        None => (Lesson::parse(&kept).ok(), None),
    };
    let progress: Option<Progress> = browser::tab_kept(PROGRESS).and_then(|kept| serde_json::from_str(&kept).ok());
    if let Some(chapter) = name.as_deref().and_then(chapter::named) {
        return chapter::fetch(chapter, chapter::At::Kept(progress.unwrap_or_default()), ask);
    }
    take_up_at(lab, lesson.and_then(|lesson| Playing::new(lesson, name)), progress.unwrap_or_default());
}

/// Goes on with a lesson that got so far.
pub fn take_up_at(lab: &mut Lab, playing: Option<Playing>, progress: Progress) {
    take_up(lab, playing.map(|playing| playing.at(progress)));
    lab.dirty = true;
}

/// Plays this lesson, whose moment is already there or on its way.
pub fn take_up(lab: &mut Lab, playing: Option<Playing>) {
    lab.goal = playing.as_ref().and_then(goal);
    lab.hint &= playing.is_none();
    if let Some(class) = &mut lab.class {
        class.playing = playing;
    }
}

/// The pause point to which it plays, or where it has the answer to a question.
fn goal(playing: &Playing) -> Option<SimTime> {
    playing.awaited().or_else(|| ahead(playing))
}

fn ahead(playing: &Playing) -> Option<SimTime> {
    playing.ahead().filter(|_| playing.progress.on_the_way).map(|step| step.moment.session.now)
}

/// Begins a lesson at a step.
pub fn open(lab: &mut Lab, lesson: Lesson, name: Option<String>, step: usize) {
    if lab.numbers {
        browser::go_to(super::super::numbers::LAB);
    }
    let steps = lesson.steps.len();
    let Some(playing) = Playing::new(lesson, name) else { return lab.say(lab.lang.lesson().empty) };
    take_up(lab, Some(playing));
    make(lab, Move::Show(step.min(steps - 1)));
    keep_all(lab);
    pair::tell_all(lab);
}

/// Nothing of a lesson is kept any more.
pub fn forget() {
    browser::tab_forget(LESSON);
    browser::tab_forget(PROGRESS);
}

/// Keeps the lesson for a reload, or forgets it.
pub fn keep_all(lab: &mut Lab) {
    let Some(playing) = lab.class.as_ref().and_then(|class| class.playing.as_ref()) else { return forget() };
    let ready = playing.name.as_ref().map(|name| format!("{READY}{name}"));
    let is_kept = browser::tab_keep(LESSON, &ready.unwrap_or_else(|| playing.lesson.to_json()));
    keep(lab);
    lab.has_kept(is_kept);
}

/// The lesson is over; the run stays.
pub fn leave(lab: &mut Lab) {
    take_up(lab, None);
    keep_all(lab);
    pair::tell_all(lab);
}

/// Goes to a step, here and in the other window.
pub fn make_and_tell(lab: &mut Lab, to: Move) {
    let from = pair::here(lab);
    make(lab, to);
    pair::did(lab, from, Operation::Lesson(to));
}

/// Goes to a step.
pub fn make(lab: &mut Lab, to: Move) {
    let to = match to {
        Move::Play(step) if has_seen(lab) => Move::Show(step),
        to => to,
    };
    let Some(class) = &mut lab.class else { return };
    let Some(playing) = &mut class.playing else { return };
    // Where the run was left, if it plays on.
    let before = playing.step().moment.session.now;
    playing.make(to);
    class.is_open = true;
    let (here, ahead) = (playing.step().moment.clone(), playing.ahead().map(|step| step.moment.clone()));
    lab.goal = None;
    match (to, ahead) {
        (Move::Play(_), Some(ahead)) => play_on(lab, before, ahead),
        (Move::Show(_), _) => show(lab, here),
        _ => {}
    }
    show_beside(lab);
    keep(lab);
    lab.dirty = true;
}

/// Puts beside the run what its step compares it with, and nothing else.
pub fn show_beside(lab: &mut Lab) {
    let Some(playing) = lab.class.as_ref().and_then(|class| class.playing.as_ref()) else { return };
    let wanted = playing.step().beside.as_deref();
    if wanted != lab.beside.as_ref().map(|beside| beside.lab.player.scenario()) {
        let wanted = wanted.map(|scenario| moment::Beside { scenario: scenario.clone(), only: Vec::new() });
        lab.beside = wanted.map(|wanted| Box::new(Beside::new(lab, wanted)));
    }
}

/// Keeps how far it is.
pub fn keep(lab: &Lab) {
    if let Some(playing) = lab.class.as_ref().and_then(|class| class.playing.as_ref()) {
        chapter::note(playing);
        browser::tab_keep(PROGRESS, &serde_json::to_string(&playing.progress).unwrap_or_default());
    }
}

/// Whether the run has been played past the next step: nobody wants to see that twice.
fn has_seen(lab: &Lab) -> bool {
    let ahead = lab.class.as_ref().and_then(|class| class.playing.as_ref()?.ahead());
    ahead.is_some_and(|step| lab.player.now() >= step.moment.session.now && is_played(lab, &step.moment))
}

/// Whether the lab plays just this run, and everything that was done in it was done here.
fn is_played(lab: &Lab, moment: &Moment) -> bool {
    let session = &moment.session;
    !lab.is_on_its_way()
        && lab.player.seed() == session.seed
        && lab.player.actions() == session.actions
        && *lab.player.scenario() == session.scenario
}

/// Shows a moment, which stands still.
fn show(lab: &mut Lab, moment: Moment) {
    let to = moment.session.now;
    if is_played(lab, &moment) && to <= lab.player.explored() {
        lab.pace.playing = false;
        lab.player.seek(to);
        lab.moved();
    } else {
        lab.resume(moment.session);
        lab.left = None;
    }
    lab.present(&moment.shown);
}

/// Plays on to a pause point of the same run. Who has left the run is brought back to where it was.
fn play_on(lab: &mut Lab, before: SimTime, ahead: Moment) {
    let goal = ahead.session.now;
    if !is_played(lab, &ahead) || lab.player.now() >= goal {
        let mut session = ahead.session;
        session.now = before;
        lab.resume(session);
    }
    lab.goal = Some(goal);
    lab.pace.playing = true;
}

/// Plays from a moment until there, wherever the lab has been meanwhile.
pub fn play_from(lab: &mut Lab, moment: Moment, until: SimTime) {
    if lab.is_on_its_way() || lab.player.now() != moment.session.now || !is_played(lab, &moment) {
        show(lab, moment);
        show_beside(lab);
    }
    lab.goal = Some(until);
    lab.pace.playing = true;
    lab.dirty = true;
}

/// The pause point is reached.
#[inline(never)]
pub fn arrive(lab: &mut Lab) {
    lab.goal = None;
    lab.pace.playing = false;
    lab.dirty = true;
    if !forecast::arrive(lab)
        && let Some(playing) = lab.class.as_mut().and_then(|class| class.playing.as_mut())
    {
        playing.arrive();
    }
    keep(lab);
}

/// How far the lesson is, for the other window.
pub fn progress(lab: &Lab) -> Progress {
    let playing = lab.class.as_ref().and_then(|class| class.playing.as_ref());
    playing.map(|playing| playing.progress.clone()).unwrap_or_default()
}
