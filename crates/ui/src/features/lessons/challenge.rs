//! Challenges: showing the goal, and grading the reader's system with 100 seeds in Web Workers.

use std::collections::BTreeSet;

use ha_lab_engine::lesson::{Challenge, Condition};
use ha_lab_engine::scenario::Scenario;
use ha_lab_study::judge::{GradedRun, InvalidSolution, RUNS, Submission, machines};
use ha_lab_study::{MergedResults, Task};
use ha_lab_text::challenge as i18n;
use ha_lab_text::lesson::{claimed, found};
use ha_lab_view::form::Page;
use ha_lab_view::lesson::{Playback, challenge_key};
use yew::{Html, html};

use super::{Lessons, Msg};
use crate::browser::Storage;
use crate::browser::pool::{Pool, PoolError, PoolMessage, PoolStatus};
use crate::core::{Dialog, Effect, Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::progress;
use crate::widgets::styles::class_list;

/// The local storage key of the solved challenges.
const SOLVED_KEY: &str = "solved";

/// A solution that was submitted for grading.
pub struct Attempt {
    /// The name of the challenge.
    challenge: String,
    /// The submitted scenario. The results are hidden while the lab has a different one.
    solution: Scenario,
    grading: Result<Grading, InvalidSolution>,
}

/// The results so far.
struct Grading {
    submission: Submission,
    finished: u64,
    failed: u64,
    worst: Option<GradedRun>,
    /// The workers, `None` once they have finished, or the error that stopped them.
    pool: Result<Option<Pool>, PoolError>,
}

/// Submits the current scenario for grading.
pub fn start(state: &mut Lessons, lab: &mut Lab, link: &Link<Msg>) {
    let solution = lab.player.scenario().clone();
    let Some(playback) = &state.playback else { return };
    // An animated stage would take a core from the workers.
    lab.pace.playing = false;
    let callback = link.reform(Msg::Worker);
    let grading = Submission::new(playback.step(), &solution).map(|submission| {
        let pool = Pool::start(Task::Judge(submission.case()), &callback).map(Some);
        Grading { submission, finished: 0, failed: 0, worst: None, pool }
    });
    state.attempt = Some(Attempt { challenge: name(playback).to_owned(), solution, grading });
}

/// Handles a worker's message.
pub fn on_worker_message(state: &mut Lessons, message: PoolMessage) {
    let Some(Attempt { challenge, grading: Ok(grading), .. }) = &mut state.attempt else { return };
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
    if grading.finished == RUNS && grading.failed == 0 && state.solved.insert(challenge.clone()) {
        Storage::Local.set(SOLVED_KEY, &serde_json::to_string(&state.solved).unwrap_or_default());
    }
}

/// Shows the end of the worst run, paused.
pub fn show_worst(state: &mut Lessons, lab: &mut Lab) {
    let Some(Attempt { solution, grading: Ok(grading), .. }) = &mut state.attempt else { return };
    let Some(worst) = &grading.worst else { return };
    let snapshot = grading.submission.moment(worst.world);
    // Only the times of the faults differ, so the results still apply to this scenario.
    solution.clone_from(&snapshot.session.scenario);
    lab.resume(snapshot.session);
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
fn name(playback: &Playback) -> &str {
    let heading = playback.step().text.en.lines().next().unwrap_or_default().trim_start_matches('#').trim();
    challenge_key(playback.name.as_deref(), playback.progress.step, heading)
}

/// Renders the goal and the results.
pub fn view(state: &Lessons, lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Html {
    let step = playback.step();
    let Some(challenge) = &step.challenge else { return html! {} };
    let w = lab.lang.challenge();
    let is_current =
        |attempt: &&Attempt| attempt.challenge == name(playback) && attempt.solution == *lab.player.scenario();
    let attempt = state.attempt.as_ref().filter(is_current);
    let rejection =
        attempt.and_then(|attempt| attempt.grading.as_ref().err()).map(|reason| i18n::unfit(lab.lang, reason));
    let grading = attempt.and_then(|attempt| attempt.grading.as_ref().ok());
    // After an error, the user can submit again.
    let error = grading.and_then(|grading| grading.pool.as_ref().err());
    let grading = grading.filter(|_| error.is_none());
    let is_finished = grading.is_some_and(|grading| grading.finished == RUNS);
    let is_solved = grading.is_some_and(|grading| is_finished && grading.failed == 0);
    html! {
        <>
            <div class={class_list(&[("l-goal", true), ("solved", is_solved)])} role="group" aria-label={w.goal} data-testid="challenge">
                <h3>
                    { w.goal }
                    if state.solved.contains(name(playback)) { <span class="l-solved">{ Icon::Check.html() }{ w.solved_before }</span> }
                </h3>
                <ul>
                    { for challenge.goal.facts.iter().map(|wanted| condition(lab, wanted, grading.filter(|_| is_finished))) }
                    { machine_limit(lab, challenge) }
                </ul>
                if let Some(error) = error { { progress::error(lab, error) } }
                if let Some(reason) = &rejection { <p class="error" role="status" data-testid="unfit">{ reason.clone() }</p> }
                if let Some(grading) = grading.filter(|_| !is_finished) {
                    { progress::bar(grading.finished, RUNS, ha_lab_text::compare::played(lab.lang, grading.finished, RUNS)) }
                }
                if is_finished { <p class="fine">{ if is_solved { w.share } else { w.worst_explain } }</p> }
            </div>
            <div class="l-judge">
                <p aria-live="polite" data-testid="judged">
                    if let Some(grading) = grading.filter(|_| is_finished) { { i18n::judged(lab.lang, grading.failed, RUNS) } }
                </p>
                <button type="button" data-testid="change-system" onclick={on(&link.effects, Effect::Open(Dialog::Settings(Page::System)))}>
                    { w.change }</button>
                if is_finished && !is_solved {
                    { Button { test_id: "worst".into(), class: "primary", text: w.worst, ..Button::default() }
                        .html(link, Msg::ShowWorstRun) }
                } else {
                    { Button { test_id: "judge".into(), class: "primary", text: w.judge, disabled: rejection.is_some() || grading.is_some(),
                        ..Button::default() }.html(link, Msg::Grade) }
                }
            </div>
        </>
    }
}

/// Renders one condition of the goal. After grading, it shows the worst run's value if that run missed the condition.
fn condition(lab: &Lab, wanted: &Condition, grading: Option<&Grading>) -> Html {
    let worst = grading.and_then(|grading| grading.worst.as_ref());
    let missed =
        worst.and_then(|worst| worst.verdicts.iter().find(|verdict| verdict.fact == *wanted && !verdict.holds));
    let mark = grading.map(|_| if missed.is_some() { ("no", Icon::Cross) } else { ("yes", Icon::Check) });
    html! {
        <li class={mark.as_ref().map_or("", |(class, _)| *class)}>
            if let Some((_, icon)) = mark { { icon.html() } }
            { claimed(lab.lang, wanted) }
            if let Some(verdict) = missed { <b>{ i18n::instead(lab.lang, &found(lab.lang, verdict)) }</b> }
        </li>
    }
}

fn machine_limit(lab: &Lab, challenge: &Challenge) -> Html {
    let Some(limit) = challenge.machines else { return html! {} };
    let count = machines(lab.player.world().config());
    html! { <li>{ i18n::machines(lab.lang, limit, count) }</li> }
}
