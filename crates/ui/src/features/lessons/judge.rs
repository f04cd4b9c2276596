//! A challenge: its goal, and the judge, who plays the reader's system in a hundred worlds. Workers do the playing.

use std::collections::BTreeSet;

use ha_lab_engine::lesson::{Challenge, Condition, Step};
use ha_lab_engine::scenario::Scenario;
use ha_lab_study::judge::{GradedRun, InvalidSolution, RUNS, Submission, machines};
use ha_lab_study::{MergedResults, Task};
use ha_lab_text::challenge as i18n;
use ha_lab_text::lesson::{claimed, found};
use ha_lab_view::form::Page;
use ha_lab_view::lesson::Playback;
use yew::{Html, html};

use super::{Lessons, Msg};
use crate::browser::Storage;
use crate::browser::pool::{Pool, PoolError, PoolMessage, PoolStatus};
use crate::core::{Dialog, Effect, Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::progress;
use crate::widgets::styles::class_list;

/// Challenges that were solved in this browser, by their English names.
const SOLVED: &str = "solved";

/// A solution before its judge.
pub struct Judging {
    /// The name of its challenge.
    challenge: String,
    /// What stood on the stage. What is said of it is not said of another system.
    solution: Scenario,
    hearing: Result<Hearing, InvalidSolution>,
}

/// What has come out so far.
struct Hearing {
    trial: Submission,
    played: u64,
    failed: u64,
    worst: Option<GradedRun>,
    /// Who plays, until all is played; or why they cannot.
    pool: Result<Option<Pool>, PoolError>,
}

/// Calls the judge.
pub fn start(state: &mut Lessons, lab: &mut Lab, link: &Link<Msg>) {
    let solution = lab.player.scenario().clone();
    let Some(step) = state.playing.as_ref().map(Playback::step) else { return };
    // A stage that goes on moving would take a core from the workers.
    lab.pace.playing = false;
    let message = link.reform(Msg::Judged);
    let hearing = Submission::new(step, &solution).map(|trial| {
        let pool = Pool::start(Task::Judge(trial.case()), &message).map(Some);
        Hearing { trial, played: 0, failed: 0, worst: None, pool }
    });
    state.judging = Some(Judging { challenge: name(step).to_owned(), solution, hearing });
}

/// Hears a worker.
pub fn handle(state: &mut Lessons, message: PoolMessage) {
    let Some(Judging { challenge, hearing: Ok(hearing), .. }) = &mut state.judging else { return };
    let Ok(Some(pool)) = &mut hearing.pool else { return };
    let status = pool.handle(message);
    let MergedResults::Judged(worlds) = pool.scheduler().sum() else { return };
    for judged in worlds.iter().skip(hearing.played as usize).filter(|judged| !judged.holds()) {
        hearing.failed += 1;
        if hearing.worst.as_ref().is_none_or(|worst| worst.miss() < judged.miss()) {
            hearing.worst = Some(judged.clone());
        }
    }
    hearing.played = worlds.len() as u64;
    match status {
        PoolStatus::Unchanged | PoolStatus::Progressed => {}
        PoolStatus::Finished => hearing.pool = Ok(None),
        PoolStatus::Failed(error) => hearing.pool = Err(error),
    }
    if hearing.played == RUNS && hearing.failed == 0 && state.solved.insert(challenge.clone()) {
        Storage::Local.set(SOLVED, &serde_json::to_string(&state.solved).unwrap_or_default());
    }
}

/// Shows the end of the worst world, which stands still.
pub fn show_worst(state: &mut Lessons, lab: &mut Lab) {
    let judging = state.judging.as_mut();
    let Some(Judging { solution, hearing: Ok(hearing), .. }) = judging else { return };
    let Some(worst) = &hearing.worst else { return };
    let moment = hearing.trial.moment(worst.world);
    // The same system, only that its faults come at other times.
    solution.clone_from(&moment.session.scenario);
    lab.resume(moment.session);
    lab.suspended = None;
}

/// The challenges that were solved in this browser.
pub fn solved() -> BTreeSet<String> {
    Storage::Local.get(SOLVED).and_then(|kept| ha_lab_engine::scenario::read_back(&kept).ok()).unwrap_or_default()
}

/// The heading of a step.
fn name(step: &Step) -> &str {
    step.text.en.lines().next().unwrap_or_default().trim_start_matches('#').trim()
}

/// What is to be reached, and what the judge says.
pub fn view(lab: &Lab, state: &Lessons, playing: &Playback, link: &Link<Msg>) -> Html {
    let step = playing.step();
    let Some(challenge) = &step.challenge else { return html! {} };
    let w = lab.lang.challenge();
    let judging = state.judging.as_ref();
    let judging = judging.filter(|one| one.challenge == name(step) && one.solution == *lab.player.scenario());
    let unfit = judging.and_then(|judging| judging.hearing.as_ref().err()).map(|why| i18n::unfit(lab.lang, why));
    let judging = judging.and_then(|judging| judging.hearing.as_ref().ok());
    // After trouble, the judge can be called again.
    let error = judging.and_then(|judging| judging.pool.as_ref().err());
    let judging = judging.filter(|_| error.is_none());
    let is_over = judging.is_some_and(|judging| judging.played == RUNS);
    let is_solved = judging.is_some_and(|judging| is_over && judging.failed == 0);
    html! {
        <>
        <div class={class_list(&[("l-goal", true), ("solved", is_solved)])} role="group" aria-label={w.goal} data-testid="challenge">
            <h3>
                { w.goal }
                if state.solved.contains(name(step)) { <span class="l-solved">{ Icon::Check.html() }{ w.solved_before }</span> }
            </h3>
            <ul>
                { for challenge.goal.facts.iter().map(|fact| goal(lab, fact, judging.filter(|_| is_over))) }
                { most(lab, challenge) }
            </ul>
            if let Some(error) = error { { progress::error(lab, error) } }
            if let Some(why) = &unfit { <p class="error" role="status" data-testid="unfit">{ why.clone() }</p> }
            if let Some(judging) = judging.filter(|_| !is_over) {
                { progress::bar(judging.played, RUNS, ha_lab_text::compare::played(lab.lang, judging.played, RUNS)) }
            }
            if is_over { <p class="fine">{ if is_solved { w.share } else { w.worst_explain } }</p> }
        </div>
        <div class="l-judge">
            <p aria-live="polite" data-testid="judged">
                if let Some(judging) = judging.filter(|_| is_over) { { i18n::judged(lab.lang, judging.failed, RUNS) } }
            </p>
            <button type="button" data-testid="change-system" onclick={on(&link.effects, Effect::Open(Dialog::Settings(Page::System)))}>
                { w.change }</button>
            if is_over && !is_solved {
                { Button { test_id: "worst".into(), class: "primary", text: w.worst, ..Button::default() }
                    .html(link, Msg::Worst) }
            } else {
                { Button { test_id: "judge".into(), class: "primary", text: w.judge, disabled: unfit.is_some() || judging.is_some(),
                    ..Button::default() }.html(link, Msg::Judge) }
            }
        </div>
        </>
    }
}

/// One thing that is asked for; after the judge has spoken, with what came out in the worst world.
fn goal(lab: &Lab, fact: &Condition, judging: Option<&Hearing>) -> Html {
    let worst = judging.and_then(|judging| judging.worst.as_ref());
    let missed = worst.and_then(|worst| worst.verdicts.iter().find(|verdict| verdict.fact == *fact && !verdict.holds));
    let mark = judging.map(|_| if missed.is_some() { ("no", Icon::Cross) } else { ("yes", Icon::Check) });
    html! {
        <li class={mark.as_ref().map_or("", |(class, _)| *class)}>
            if let Some((_, icon)) = mark { { icon.html() } }
            { claimed(lab.lang, fact) }
            if let Some(verdict) = missed { <b>{ i18n::instead(lab.lang, &found(lab.lang, verdict)) }</b> }
        </li>
    }
}

fn most(lab: &Lab, challenge: &Challenge) -> Html {
    let Some(most) = challenge.machines else { return html! {} };
    let has = machines(lab.player.world().config());
    html! { <li>{ i18n::machines(lab.lang, most, has) }</li> }
}
