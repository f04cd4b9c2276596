//! The lesson's card: the navigation, the step's text and question, and the tools.

use ha_lab_text::step_of;
use ha_lab_view::lesson::{Move, Playback, either};
use yew::{Html, html};

use super::handout::Edition;
use super::prose::with_terms;
use super::{EditorMsg, Lessons, Msg, PresentationMsg, QuestionMsg, STYLE, challenge, chapter, program, question};
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;

pub fn view(state: &Lessons, lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let step = playback.step();
    let title = either(lab.lang, &playback.lesson.title);
    let title = if title.is_empty() { w.untitled } else { title };
    let mode = if state.is_polling { question::Mode::Polling } else { question::Mode::Solo };
    html! {
        <section class="lesson" data-testid="lesson" aria-label={title.to_owned()}>
            <Styles css={STYLE} />
            { navigation(state, lab, playback, link) }
            if state.is_expanded {
                <div class="l-text" tabindex="0" key={playback.progress.step}>
                    <h2>{ title.to_owned() }</h2>
                    <div aria-live="polite" data-testid="lesson-text">
                        { with_terms(lab, &step.text, program::original(playback).as_deref()) }
                    </div>
                    { program::view(lab, playback, state.program.as_ref(), link) }
                    { challenge::view(state, lab, playback, link) }
                    if let Some(question) = &step.question { { question::view(lab, playback, question, mode, link) } }
                </div>
                { tools(state, lab, playback, link) }
            }
        </section>
    }
}

/// Renders the step counter between the "Back" and "Next" buttons.
pub fn navigation(state: &Lessons, lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let next = playback.next();
    let next_label = match next {
        _ if playback.awaited().is_some() => w.skip,
        None => w.last,
        Some(_) if playback.progress.on_the_way => w.skip,
        Some(Move::Play(_)) => w.play_on,
        Some(_) => w.next,
    };
    let counter = step_of(lab.lang, playback.progress.step + 1, playback.lesson.steps.len());
    let toggle_label = if state.is_expanded { w.fold } else { w.unfold };
    html! {
        <div class="l-bar">
            { Button { test_id: "lesson-back".into(), class: "icon", icon: Some(Icon::Left), title: w.back,
                disabled: playback.back().is_none(), ..Button::default() }.html(link, Msg::Back) }
            <button type="button" class="quiet l-place" data-testid="lesson-step" aria-expanded={state.is_expanded.to_string()}
                title={toggle_label} onclick={on(link, Msg::ToggleExpanded)}>{ counter }</button>
            if let Some(chapter) = chapter::next(playback).filter(|_| next.is_none() && playback.awaited().is_none()) {
                { Button { test_id: "lesson-next".into(), class: "primary", icon: Some(Icon::Right), text: w.next_chapter,
                    title: chapter::title(lab.lang, chapter), ..Button::default() }.html(link, Msg::OpenChapter(chapter, 0)) }
            } else {
                { Button { test_id: "lesson-next".into(), class: "primary", icon: Some(Icon::Right), text: next_label,
                    disabled: next.is_none() && playback.awaited().is_none(),
                    ..Button::default() }.html(link, Msg::Next) }
            }
        </div>
    }
}

/// Renders the buttons to poll, present, print, edit and close the lesson.
fn tools(state: &Lessons, lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Html {
    let (w, t) = (lab.lang.lesson(), lab.lang.texts());
    let tool = |test_id: &str, text, title, msg| {
        Button { test_id: test_id.to_owned(), class: "quiet small-text", text, title, ..Button::default() }
            .html(link, msg)
    };
    let has_question = playback.step().question.is_some();
    html! {
        <div class="l-tools">
            if has_question {
                { Button { test_id: "lesson-count".into(), class: "quiet small-text text", text: w.count_hands,
                    pressed: Some(state.is_polling), ..Button::default() }.html(link, Msg::Question(QuestionMsg::TogglePolling)) }
            }
            { tool("lesson-present", w.present, "", Msg::Presentation(PresentationMsg::Start)) }
            { tool("lesson-print", w.print, "", Msg::ShowHandout(Some(Edition::Students))) }
            { tool("lesson-edit", w.edit_short, w.edit, Msg::Editor(EditorMsg::EditCurrent)) }
            { tool("lesson-leave", t.close, w.leave, Msg::Close) }
        </div>
    }
}
