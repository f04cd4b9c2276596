//! The lesson's card: the step's text, its question or challenge, and the navigation.
//!
//! Only the text scrolls, so the question and the main button stay in view.

use ha_lab_engine::lesson::{Question, Step};
use ha_lab_text::lesson::homework::challenge_of;
use ha_lab_text::optional_steps;
use ha_lab_view::lesson::{Move, Playback, either, outline};
use yew::{Html, html};

use super::prose::{paragraphs, with_terms};
use super::{LessonPlayer, Msg, course_map, javascript, narration, question, task, turn};
use crate::core::{Dialog, Effect, Lab, Link, Tab};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;

/// What the other parts of `lessons` add to the card.
pub struct Extras<'a> {
    /// The teachers' controls.
    pub tools: Option<Html>,
    pub challenge: Option<ChallengeView<'a>>,
}

/// The challenge that the reader is working on.
pub struct ChallengeView<'a> {
    /// The step in the reader's variant.
    pub step: &'a Step,
    /// The content that scrolls with the text.
    pub workspace: Html,
    /// The content that stays in view.
    pub task: Html,
    pub is_solved: bool,
}

/// Returns the lesson's title.
pub fn title<'a>(lab: &Lab, playback: &'a Playback) -> &'a str {
    Some(either(lab.lang(), &playback.lesson.title))
        .filter(|title| !title.is_empty())
        .unwrap_or(lab.lang().lesson().untitled)
}

pub fn view(state: &LessonPlayer, lab: &Lab, playback: &Playback, extras: Extras, link: &Link<Msg>) -> Html {
    let (tools, challenge) = (extras.tools, extras.challenge.as_ref());
    let (step, index) = (challenge.map_or(playback.step(), |open| open.step), playback.progress.step);
    let mode = if state.counts_votes() { question::Mode::Polling } else { question::Mode::Solo };
    // A program and a question together are too high to stay in view, so the program then scrolls with the text.
    let javascript = Some(javascript::view(lab, playback, state.javascript.as_ref(), link));
    let (scrolled_javascript, javascript) =
        if step.question.is_some() { (javascript, None) } else { (None, javascript) };
    let notes = either(lab.lang(), &step.notes);
    let is_done = !playback.is_asking() && !playback.has_open_turn();
    let caption = narration::view(lab, playback);
    let (in_place_of_text, below_text) =
        if narration::replaces_text(lab, playback) { (caption, None) } else { (None, caption) };
    let is_main = super::page::is_text_only(lab, playback);
    html! {
        <section class={class_list(&[("lesson l-card", true), ("text-only", is_main)])} role={is_main.then_some("main")}
            id={is_main.then_some("stage")} data-testid="lesson" aria-label={title(lab, playback).to_owned()}>
            if let Some(tools) = tools { { tools } }
            // The live region must outlast the steps, and the key resets the scroll position for each.
            <div class="l-reading" aria-live="polite">
                <div class="l-text" tabindex="0" key={index}>
                    if let Some(caption) = in_place_of_text { { caption } } else {
                        <div data-testid="lesson-text">{ with_terms(lab, &step.text, javascript::original(playback).as_deref()) }</div>
                    }
                    { scrolled_javascript }
                    { challenge.map_or_default(|open| open.workspace.clone()) }
                    if is_done { { optional_offer(lab, playback, link) } }
                    if state.is_teaching && !notes.is_empty() {
                        <details class="l-aside" data-testid="notes">
                            <summary>{ lab.lang().lesson().notes }</summary>{ paragraphs(lab, &step.notes) }
                        </details>
                    }
                </div>
            </div>
            { below_text }
            <div class="l-task" data-testid="lesson-task">
                { javascript }
                { challenge.map_or_default(|open| open.task.clone()) }
                if let Some(question) = &step.question { { question::view(lab, playback, question, mode, link) } }
                if let Some(own) = &step.task { { task::view(lab, playback, own, link) } }
                if let Some(own) = &step.turn { { turn::view(lab, playback, own, link) } }
            </div>
            if playback.ahead().is_none() && is_done && challenge.is_none_or(|open| open.is_solved) {
                { course_map::ending(state, lab, playback, link) }
            }
            { navigation(state, lab, playback, challenge, link) }
        </section>
    }
}

/// Renders the button that leads to the optional steps after this one.
pub fn optional_offer(lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Option<Html> {
    let skipped = playback.skipped();
    let first = *skipped.first()?;
    let text = optional_steps(lab.lang(), &outline::subject(lab.lang(), &playback.lesson, first), skipped.len());
    let button = Button { test_id: "lesson-optional".into(), class: "l-optional", text: &text, ..Button::default() };
    Some(button.html(link, Msg::Show(first)))
}

/// Renders "Back", the position in the lesson, and the main button.
pub fn navigation(
    state: &LessonPlayer,
    lab: &Lab,
    playback: &Playback,
    challenge: Option<&ChallengeView>,
    link: &Link<Msg>,
) -> Html {
    let (current, steps) = (playback.progress.step, playback.lesson.steps.len());
    // A challenge has the number that `halab judge` gives it, and no other.
    let challenges = |steps: &[Step]| steps.iter().filter(|step| step.challenge.is_some()).count();
    let core = playback.core_steps();
    let position = match (&playback.step().challenge, &playback.lesson.steps) {
        (Some(_), all) => challenge_of(lab.lang(), challenges(&all[..=current]), challenges(all)),
        (None, _) => outline::position(lab.lang(), &playback.lesson, current),
    };
    let is_on_map = lab.env().is_lesson && course_map::name_of(playback).is_some();
    let segment = |step: usize| {
        let is_done = state.course.is_done(&playback.key, step);
        html! { <i class={class_list(&[("done", is_done), ("here", step == current)])}></i> }
    };
    html! {
        <div class="l-bar">
            { Button { test_id: "lesson-back".into(), class: "icon", icon: Some(Icon::Left), title: lab.lang().lesson().back,
                disabled: playback.back().is_none(), ..Button::default() }.html(link, Msg::Back) }
            <button type="button" class="l-place" data-testid="lesson-place" disabled={!is_on_map} onclick={on(link, Msg::ListSteps)}>
                <span data-testid="lesson-step" data-step={(current + 1).to_string()} data-steps={steps.to_string()}
                    data-next={playback.next_index().map(|next| (next + 1).to_string())}>{ position }</span>
                <span class="l-steps" aria-hidden="true">{ for core.iter().copied().map(segment) }</span>
            </button>
            if playback.is_playing_on() { { pause_button(lab, link) } }
            { main_button(state, lab, playback, challenge, link) }
        </div>
    }
}

fn pause_button(lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().texts();
    let (icon, title) = if lab.pace().playing { (Icon::Pause, t.pause) } else { (Icon::Play, t.play) };
    Button { test_id: "lesson-pause".into(), class: "icon", icon: Some(icon), title, ..Button::default() }
        .html(&link.effects, Effect::TogglePlay)
}

fn main_button(
    state: &LessonPlayer,
    lab: &Lab,
    playback: &Playback,
    challenge: Option<&ChallengeView>,
    link: &Link<Msg>,
) -> Html {
    let w = lab.lang().lesson();
    let button = |text, is_primary: bool| Button {
        test_id: "lesson-next".into(),
        class: if is_primary { "l-main primary" } else { "l-main" },
        icon: Some(Icon::Right),
        text,
        ..Button::default()
    };
    let next = |text, is_primary| button(text, is_primary).html(link, Msg::Next);
    // A question without an answer has nothing to reveal.
    let is_open = playback.step().question.as_ref().is_some_and(Question::is_open);
    let leads_to_drill = super::has_reader(lab)
        && !lab.is_embedded()
        && either(lab.lang(), &playback.step().text).contains("](?drill=guided)");
    match playback.next() {
        _ if playback.is_playing_on() => next(w.skip, true),
        _ if playback.has_drawing() => next(lab.lang().forecast().done, true),
        _ if playback.is_asking() && state.has_audience(lab) && !is_open => {
            next(if playback.is_choice_watched() { lab.lang().forecast().see } else { w.reveal }, true)
        }
        Some(_) if challenge.is_some() && playback.ahead().is_some_and(|step| step.challenge.is_some()) => {
            next(lab.lang().challenge().next, challenge.is_some_and(|open| open.is_solved))
        }
        None if state.is_preview => {
            button(w.edit, !playback.has_open_turn()).html(&link.effects, Effect::ShowTab(Tab::Editor))
        }
        None if course_map::ends_core_path(playback) || leads_to_drill => {
            button(w.go_on_call, !playback.has_open_turn()).html(link, Msg::OpenDrill)
        }
        None => match course_map::next_chapter(playback) {
            Some(chapter) => button(w.next_chapter, !playback.has_open_turn())
                .html(link, Msg::OpenChapter(chapter, chapter.core_steps[0])),
            None => button(w.course_map, true).html(&link.effects, Effect::Open(Dialog::Course)),
        },
        Some(_) if playback.is_asking() => next(w.skip_question, false),
        Some(_) if playback.has_open_turn() => next(w.skip_turn, false),
        Some(Move::Play(_)) => next(w.play_on, true),
        Some(_) => next(w.next, true),
    }
}
