//! A lesson on paper: a card for each step, with its address. Students get the questions, the lecturer the answers as well.

use ha_lab_engine::lesson::{ForecastOutcome, Question, Step};
use ha_lab_text::step_of;
use ha_lab_view::lesson::{address, either, letter};
use yew::{Html, html};

use super::prose::{line_of, paragraphs};
use super::{Lessons, Msg, STYLE, drawing, forecast};
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::qr_code;
use crate::widgets::styles::{Styles, class_list};

/// For whom it is printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HandOut {
    /// Without the answers.
    Students,
    /// With answers and notes.
    Lecturer,
}

/// The addresses of all steps.
pub fn addresses(state: &Lessons) -> Vec<String> {
    let Some(playing) = &state.playing else { return Vec::new() };
    let page = browser::page_url();
    (0..playing.lesson.steps.len()).map(|step| format!("{page}{}", address(playing, step))).collect()
}

/// What the runs answer to the questions of all steps, played for who needs the answers.
pub fn came(state: &Lessons, what: Option<HandOut>) -> Vec<Option<ForecastOutcome>> {
    let steps = state.playing.iter().flat_map(|playing| &playing.lesson.steps);
    let asks = |step: &Step| what == Some(HandOut::Lecturer) && step.forecast().is_some();
    steps.map(|step| if asks(step) { step.play(|| false)?.came } else { None }).collect()
}

/// The page as it is printed, with what leads back above it.
pub fn view(lab: &Lab, state: &Lessons, what: HandOut, link: &Link<Msg>) -> Option<Html> {
    let w = lab.lang.lesson();
    let playing = state.playing.as_ref()?;
    let lesson = &playing.lesson;
    let title = either(lab.lang, &lesson.title);
    let title = if title.is_empty() { w.untitled } else { title };
    let choose = |test_id: &str, text, to| {
        Button { test_id: test_id.to_owned(), class: "text", text, pressed: Some(what == to), ..Button::default() }
            .html(link, Msg::HandOut(Some(to)))
    };
    let steps = lesson.steps.iter().zip(&state.addresses).zip(&state.came).enumerate();
    Some(html! {
        <main class="paper" data-testid="hand-out">
            <Styles css={STYLE} />
            <nav class="p-tools">
                { Button { test_id: "hand-out-close".into(), text: w.back_to_lab, ..Button::default() }
                    .html(link, Msg::HandOut(None)) }
                { choose("hand-out-students", w.hand_out, HandOut::Students) }
                { choose("hand-out-lecturer", w.with_answers, HandOut::Lecturer) }
                { Button { test_id: "hand-out-print".into(), class: "primary", text: w.print, ..Button::default() }
                    .html(link, Msg::Print) }
            </nav>
            <h1>{ title.to_owned() }</h1>
            if what == HandOut::Lecturer { <div class="p-notes">{ paragraphs(lab, &lesson.notes) }</div> }
            <ol class="p-cards">
                { for steps.map(|(place, ((step, address), came))| {
                    card(lab, (step, came.as_ref()), &step_of(lab.lang, place + 1, lesson.steps.len()), address, what)
                }) }
            </ol>
        </main>
    })
}

fn card(lab: &Lab, (step, came): (&Step, Option<&ForecastOutcome>), place: &str, address: &str, what: HandOut) -> Html {
    let w = lab.lang.lesson();
    html! {
        <li key={place.to_owned()}>
            <h2>{ place.to_owned() }</h2>
            { paragraphs(lab, &step.text) }
            if let Some(question) = &step.question {
                { if step.forecast().is_some() { foreseen(lab, step, question, came) } else { asked(lab, question, what) } }
            }
            if what == HandOut::Lecturer {
                <div class="p-notes">{ paragraphs(lab, &step.notes) }</div>
            } else {
                <p class="p-lines">{ w.your_notes }</p>
            }
            { way(lab, address) }
        </li>
    }
}

/// The question; with the right answers and why, for who asks it.
fn asked(lab: &Lab, question: &Question, what: HandOut) -> Html {
    let with_answers = what == HandOut::Lecturer;
    html! {
        <div class="p-ask">
            { paragraphs(lab, &question.ask) }
            <ul>{ for question.choices.iter().enumerate().map(|(place, choice)| html! {
                <li class={class_list(&[("yes", with_answers && choice.right)])} key={place}>
                    <b>{ letter(place).to_string() }</b>
                    <div>
                        <p>{ line_of(lab, &choice.text) }</p>
                        if with_answers {
                            if choice.right { <strong>{ lab.lang.lesson().right }</strong> }
                            { paragraphs(lab, &choice.why) }
                        }
                    </div>
                </li>
            }) }</ul>
        </div>
    }
}

/// A question that the run answers: paper to draw on, or the machines to choose from. With what came of it for who asks.
fn foreseen(lab: &Lab, step: &Step, question: &Question, came: Option<&ForecastOutcome>) -> Html {
    let why = step.forecast().filter(|_| came.is_some()).map(|forecast| &forecast.why);
    let right = forecast::place_of(came, step);
    html! {
        <div class="p-ask">
            { paragraphs(lab, &question.ask) }
            { drawing::paper(lab.lang, step, came).unwrap_or_default() }
            <ul>{ for forecast::candidates(lab.lang, step).into_iter().enumerate().map(|(place, name)| html! {
                <li class={class_list(&[("yes", right == Some(place))])} key={place}>
                    <b>{ letter(place).to_string() }</b>
                    <div>
                        <p>{ name }</p>
                        if right == Some(place) { <strong>{ lab.lang.lesson().right }</strong> }
                    </div>
                </li>
            }) }</ul>
            if let Some(why) = why { <div class="p-notes">{ paragraphs(lab, why) }</div> }
        </div>
    }
}

/// How to come to a moment from paper: by its code, or by its address.
fn way(lab: &Lab, address: &str) -> Html {
    let w = lab.lang.lesson();
    // What nobody would type is a link for who reads this on a screen.
    let text =
        if address.len() > TYPED { w.link } else { address.split_once("//").map_or(address, |(_, short)| short) };
    html! {
        <p class="p-way">
            { qr_code::for_print(address, lab.lang.share().code).unwrap_or_default() }
            <a href={address.to_owned()} target="_blank" rel="noopener">{ text.to_owned() }</a>
        </p>
    }
}

/// Longest address that people type.
const TYPED: usize = 90;
