//! A task on the stage. The run plays from the reader's first action, and pauses when the goal is met or can no longer be.

use ha_lab_engine::lesson::{LessonTask, TaskState, Verdict};
use ha_lab_engine::scenario::Action;
use ha_lab_text::action_among;
use ha_lab_text::lesson::task::{actions_used, so_far, texts};
use ha_lab_text::lesson::{claimed_in, found_in};
use ha_lab_view::lesson::{Playback, TurnAttempt, either};
use yew::{Html, html};

use super::prose::paragraphs;
use super::{Change, LessonPlayer, Msg};
use crate::core::{Effect, Event, Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;
use crate::widgets::text::colon;

pub(super) fn on_event(state: &mut LessonPlayer, event: &Event, lab: &mut Lab) {
    let Some(playback) = state.playback.as_mut().filter(|playback| playback.has_open_turn()) else { return };
    let Some(task) = playback.step().task.as_ref().filter(|_| !lab.is_seeking()) else { return };
    let is_by_hand = lab.player().scenario().is_by_hand();
    match event {
        Event::Applying(effect) if !is_by_hand && matches!(**effect, Effect::Act(_) | Effect::ToggleLink(_)) => {
            lab.play();
        }
        // A step by hand is a seek.
        Event::Seeked if !is_by_hand => {}
        Event::Frame { played: true } | Event::Seeked => match task.state(playback.step(), lab.player()) {
            TaskState::Met => {
                let mut attempt = TurnAttempt::of(0);
                attempt.verdicts = Some(task.goal.judge(lab.player()));
                playback.progress.attempt = Some(attempt);
                state.store_progress();
                stop(state, lab);
            }
            TaskState::Missed if !std::mem::replace(&mut state.has_missed_task, true) => stop(state, lab),
            TaskState::Missed => {}
            _ => state.has_missed_task = false,
        },
        _ => {}
    }
}

fn stop(state: &mut LessonPlayer, lab: &mut Lab) {
    lab.pause();
    lab.request_render();
    state.changes.push(Change::Replaced);
}

/// Plays the author's solution. By hand, the reader steps through it.
pub(super) fn show_solution(state: &mut LessonPlayer, lab: &mut Lab) {
    let Some(step) = state.playback.as_ref().map(Playback::step) else { return };
    let Some(task) = &step.task else { return };
    lab.open_session(task.solved_run(step));
    if !step.snapshot.session.scenario.is_by_hand() {
        lab.play();
    }
    state.changes.push(Change::Replaced);
}

/// Renders the task, its goal with the current values, and the result.
pub fn view(lab: &Lab, playback: &Playback, task: &LessonTask, link: &Link<Msg>) -> Html {
    let (lang, step, is_met) = (lab.lang(), playback.step(), !playback.has_open_turn());
    let (w, t) = (lang.lesson(), texts(lang));
    let (state, used) = (task.state(step, lab.player()), LessonTask::used(step, lab.player()));
    let label = either(lang, &task.label);
    let scenario = lab.player().scenario();
    let condition = |verdict: &Verdict| {
        html! { <li>{ claimed_in(lang, &verdict.fact, scenario) }{ so_far(lang, &found_in(lang, verdict, scenario)) }</li> }
    };
    let button =
        |test_id: &str, text, msg| Button { test_id: test_id.to_owned(), text, ..Button::default() }.html(link, msg);
    let mut off_stage = task.actions_off_stage();
    off_stage.retain(|action| !(lab.has_own_stage() || action.is_operation() && lab.can_write() && lab.shows_logs()));
    let action_button = |(index, action): (usize, &Action)| {
        let text = &action_among(lang, action, lab.names());
        Button { test_id: format!("task-action-{index}"), text, ..Button::default() }
            .html(&link.effects, Effect::Act(action.clone()))
    };
    let result = match state {
        _ if is_met => html! { <><b>{ w.goal_met }</b>{ paragraphs(lab, &task.why) }</> },
        TaskState::Missed => html! { <><b>{ w.goal_missed }</b>if Some(used) > task.actions { { t.too_many } }</> },
        _ if scenario.is_by_hand() && lab.player().next_step().is_some() => lang.by_hand().solution_steps.into(),
        _ if scenario.is_by_hand() => lang.by_hand().task_how.into(),
        TaskState::Waiting => t.how.into(),
        _ if task.actions == Some(used) => t.watching.into(),
        _ => t.running.into(),
    };
    html! {
        <div class={class_list(&[("l-turn", true), ("judged met", is_met)])} role="group" aria-label={w.your_turn} data-testid="task">
            <div class="l-order"><b>{ w.your_turn }{ colon(lang) }</b>{ paragraphs(lab, &task.ask) }</div>
            if !label.is_empty() {
                <p class="l-tick" data-testid="task-goal" data-met={is_met.to_string()}>
                    <i role="img" aria-label={lang.challenge().goal}>if is_met { { Icon::Check.sized(12) } }</i>{ label }
                </p>
            } else if !is_met {
                <ul class="l-goal" aria-label={lang.challenge().goal}>{ for task.goal.judge(lab.player()).iter().map(condition) }</ul>
            }
            <div class="l-result" role="status" data-testid="task-result">{ result }</div>
            if !lab.is_audience() && !is_met {
                if !off_stage.is_empty() { <div class="l-options">{ for off_stage.into_iter().enumerate().map(action_button) }</div> }
                <div class="l-tries">
                    <span>{ task.actions.map(|most| actions_used(lang, used, most)) }</span>
                    if state != TaskState::Waiting { { button("task-again", t.again, Msg::Show(playback.progress.step)) } }
                    if !task.solution.is_empty() { { button("task-solution", t.show_solution, Msg::ShowSolution) } }
                </div>
            }
        </div>
    }
}
