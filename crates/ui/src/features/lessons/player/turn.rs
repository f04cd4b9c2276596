//! "Your turn": the reader picks a change, the run plays with it, and its metrics decide whether the goal is met.
//!
//! Every attempt starts at its option's moment, so its result is the one that `halab check` has verified.

use ha_lab_engine::lesson::{Condition, Step, Turn, TurnOption};
use ha_lab_engine::scenario::Action;
use ha_lab_text::lesson::{claimed_in, found_in};
use ha_lab_text::running_for;
use ha_lab_view::lesson::{Playback, TurnAttempt, letter};
use yew::{Html, html};

use super::prose::{inline, paragraphs};
use super::{Change, LessonPlayer, Msg};
use crate::core::{Effect, Event, Lab, Link};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;
use crate::widgets::text::colon;

/// Starts an option's attempt when the reader takes its action on the stage.
pub(super) fn on_event(state: &mut LessonPlayer, event: &Event, lab: &mut Lab) {
    match event {
        Event::Applying(effect) if let Effect::Act(action) = &**effect => {
            let playback = state.playback.as_ref().filter(|playback| playback.has_open_turn() && !lab.is_audience());
            state.option_on_stage = playback.and_then(|playback| option_with(playback.step(), action));
        }
        Event::Applied if let Some(option) = state.option_on_stage.take() => attempt(state, lab, option),
        _ => {}
    }
}

/// Returns the index of the option that only adds this action to the step's run.
fn option_with(step: &Step, action: &Action) -> Option<usize> {
    let start = &step.snapshot.session;
    let earlier = start.actions.partition_point(|(at, _)| *at <= start.now);
    step.turn.as_ref()?.options.iter().map(|option| &option.snapshot.session).position(|run| {
        run.scenario == start.scenario && matches!(run.actions.get(earlier..), Some([(_, own)]) if own == action)
    })
}

/// Plays the run with the option at this index.
pub(super) fn attempt(state: &mut LessonPlayer, lab: &mut Lab, option: usize) {
    let Some(playback) = state.playback.as_mut() else { return };
    let Some(turn) = &playback.step().turn else { return };
    let Some(snapshot) = turn.options.get(option).map(|option| option.snapshot.clone()) else { return };
    let until = turn.until();
    playback.progress.on_the_way = false;
    playback.progress.attempt = Some(TurnAttempt::of(option));
    state.play_from(lab, snapshot, until);
    state.store_progress();
    state.changes.push(Change::Replaced);
}

/// Jumps to the result of the running attempt. Returns false if there is none.
pub(super) fn skip_ahead(state: &mut LessonPlayer, lab: &mut Lab) -> bool {
    let Some((turn, option)) = state.playback.as_ref().and_then(Playback::running_option) else { return false };
    let mut session = option.snapshot.session.clone();
    session.now = turn.until();
    state.pause_at = Some(session.now);
    lab.resume(session);
    lab.play();
    state.changes.push(Change::Replaced);
    true
}

/// Checks the goal of the running attempt. Returns false if there is none.
pub(super) fn record_result(state: &mut LessonPlayer, lab: &Lab) -> bool {
    let Some(playback) = state.playback.as_mut() else { return false };
    let Some((turn, option)) = playback.running_option() else { return false };
    let (ran, wanted) = (lab.player(), &option.snapshot.session);
    // After Undo or a fault of the reader's own, the option's explanation would describe another run.
    let is_same_run =
        *ran.scenario() == wanted.scenario && ran.seed() == wanted.seed && ran.actions() == wanted.actions;
    let verdicts = turn.goal.judge(ran);
    match playback.progress.attempt.as_mut().filter(|_| is_same_run) {
        Some(attempt) => attempt.verdicts = Some(verdicts),
        None => playback.progress.attempt = None,
    }
    true
}

/// Renders the task, the goal, the control and the result of the last attempt. The audience can't use the control.
pub fn view(lab: &Lab, playback: &Playback, turn: &Turn, link: &Link<Msg>) -> Html {
    let (lang, attempt) = (lab.lang(), playback.progress.attempt.as_ref());
    let w = lang.lesson();
    let verdicts = attempt.and_then(|attempt| attempt.verdicts.as_deref());
    let is_met = attempt.is_some_and(TurnAttempt::is_met);
    let button = |(index, option): (usize, &TurnOption)| {
        let is_chosen = attempt.is_some_and(|attempt| attempt.option == index);
        html! {
            <button type="button" data-testid={format!("option-{}", letter(index))} aria-pressed={is_chosen.to_string()}
                disabled={lab.is_audience()} onclick={on(link, Msg::Attempt(index))}>{ inline(lab, &option.choice.text) }</button>
        }
    };
    let condition = |(index, wanted): (usize, &Condition)| {
        let verdict = verdicts.and_then(|verdicts| verdicts.get(index));
        html! {
            <li class={verdict.map(|verdict| if verdict.holds { "yes" } else { "no" })}>
                { claimed_in(lang, wanted, lab.player().scenario()) }
                if let Some(verdict) = verdict {
                    <b>{ if verdict.holds { Icon::Check } else { Icon::Cross }.sized(12) }
                        { found_in(lang, verdict, lab.player().scenario()) }</b>
                }
            </li>
        }
    };
    let right = turn.options.iter().position(|option| option.choice.right).filter(|_| !is_met && !lab.is_audience());
    let why = attempt.and_then(|attempt| turn.options.get(attempt.option)).map(|option| &option.choice.why);
    html! {
        <div class={class_list(&[("l-turn", true), ("judged", verdicts.is_some()), ("met", is_met)])}
            role="group" aria-label={w.your_turn} data-testid="turn">
            <div class="l-order"><b>{ w.your_turn }{ colon(lang) }</b>{ paragraphs(lab, &turn.ask) }</div>
            <div class="l-options">{ for turn.options.iter().enumerate().map(button) }</div>
            <ul class="l-goal" aria-label={lang.challenge().goal} data-goal={format!("{}{}", lang.challenge().goal, colon(lang))}>
                { for turn.goal.facts.iter().enumerate().map(condition) }
            </ul>
            <div class="l-result" role="status" data-testid="turn-result">
                if let Some(why) = why.filter(|_| verdicts.is_some()) {
                    <b>{ if is_met { w.goal_met } else { w.goal_missed } }</b>{ paragraphs(lab, why) }
                    if let Some(right) = right {
                        <button type="button" class="l-reveal" data-testid="turn-answer" onclick={on(link, Msg::Attempt(right))}>
                            { w.reveal }
                        </button>
                    }
                } else if attempt.is_some() {
                    <p aria-hidden="true">{ running_for(lang, turn.until().us().saturating_sub(lab.destination().us())) }</p>
                }
            </div>
        </div>
    }
}
