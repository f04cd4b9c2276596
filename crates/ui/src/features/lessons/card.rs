//! The lesson beside the stage: at which step it is, what is said there, what is asked, and the way on.

use ha_lab_text::step_of;
use ha_lab_view::lesson::{Move, Playback, either};
use yew::{Html, html};

use super::hand_out::HandOut;
use super::prose::explained;
use super::{Lessons, Msg, STYLE, chapter, judge, program, question};
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;

/// The card.
pub fn view(lab: &Lab, state: &Lessons, playing: &Playback, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let step = playing.step();
    let title = either(lab.lang, &playing.lesson.title);
    let title = if title.is_empty() { w.untitled } else { title };
    let mode = if state.counts { question::Mode::Counting } else { question::Mode::Alone };
    html! {
        <section class="lesson" data-testid="lesson" aria-label={title.to_owned()}>
            <Styles css={STYLE} />
            { bar(lab, state, playing, link) }
            if state.is_open {
                <div class="l-text" tabindex="0" key={playing.progress.step}>
                    <h2>{ title.to_owned() }</h2>
                    <div aria-live="polite" data-testid="lesson-text">
                        { explained(lab, &step.text, program::written(playing).as_deref()) }
                    </div>
                    { program::view(lab, playing, state.program.as_ref(), link) }
                    { judge::view(lab, state, playing, link) }
                    if let Some(asked) = &step.question { { question::view(lab, playing, asked, mode, link) } }
                </div>
                { tools(lab, state, playing, link) }
            }
        </section>
    }
}

/// Back, where one is, and on.
pub fn bar(lab: &Lab, state: &Lessons, playing: &Playback, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let next = playing.next();
    let next_label = match next {
        _ if playing.awaited().is_some() => w.skip,
        None => w.last,
        Some(_) if playing.progress.on_the_way => w.skip,
        Some(Move::Play(_)) => w.play_on,
        Some(_) => w.next,
    };
    let place = step_of(lab.lang, playing.progress.step + 1, playing.lesson.steps.len());
    let fold = if state.is_open { w.fold } else { w.unfold };
    html! {
        <div class="l-bar">
            { Button { test_id: "lesson-back".into(), class: "icon", icon: Some(Icon::Left), title: w.back, disabled: playing.back().is_none(),
                ..Button::default() }.html(link, Msg::Turn(false)) }
            <button type="button" class="quiet l-place" data-testid="lesson-step" aria-expanded={state.is_open.to_string()}
                title={fold} onclick={on(link, Msg::Fold)}>{ place }</button>
            if let Some(chapter) = chapter::next(playing).filter(|_| next.is_none() && playing.awaited().is_none()) {
                { Button { test_id: "lesson-next".into(), class: "primary", icon: Some(Icon::Right), text: w.next_chapter,
                    title: chapter::title(lab.lang, chapter), ..Button::default() }.html(link, Msg::Chapter(chapter, 0)) }
            } else {
                { Button { test_id: "lesson-next".into(), class: "primary", icon: Some(Icon::Right), text: next_label,
                    disabled: next.is_none() && playing.awaited().is_none(),
                    ..Button::default() }.html(link, Msg::Turn(true)) }
            }
        </div>
    }
}

/// What else can be done with a lesson.
fn tools(lab: &Lab, state: &Lessons, playing: &Playback, link: &Link<Msg>) -> Html {
    let (w, t) = (lab.lang.lesson(), lab.lang.texts());
    let tool = |test_id: &str, text, title, wish| {
        Button { test_id: test_id.to_owned(), class: "quiet small-text", text, title, ..Button::default() }
            .html(link, wish)
    };
    let asks = playing.step().question.is_some();
    html! {
        <div class="l-tools">
            if asks {
                { Button { test_id: "lesson-count".into(), class: "quiet small-text text", text: w.count_hands, pressed: Some(state.counts),
                    ..Button::default() }.html(link, Msg::Count) }
            }
            { tool("lesson-present", w.present, "", Msg::Present) }
            { tool("lesson-print", w.print, "", Msg::HandOut(Some(HandOut::Students))) }
            { tool("lesson-edit", w.edit_short, w.edit, Msg::Rework) }
            { tool("lesson-leave", t.close, w.leave, Msg::Leave) }
        </div>
    }
}
