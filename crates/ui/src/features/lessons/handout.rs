//! The printable handout: a card for each step, with its link. The lecturer's edition includes the answers.

use ha_lab_engine::lesson::{ForecastOutcome, Question, Step};
use ha_lab_text::step_of;
use ha_lab_view::lesson::{Playback, address, either, number};
use yew::{Html, html};

use super::prose::{inline, paragraphs};
use super::{Msg, STYLE, drawing, prediction};
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::qr_code;
use crate::widgets::styles::{Styles, class_list};

/// Who the handout is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edition {
    /// Without the answers.
    Students,
    /// With answers and notes.
    Lecturer,
}

/// The longest URL that is printed in full.
const MAX_PRINTED_URL: usize = 90;

/// The data of a handout that is too expensive to compute on every render.
pub struct Handout {
    edition: Edition,
    /// The URL of each step.
    urls: Vec<String>,
    /// The outcome of each step's prediction. Only the lecturer's edition simulates them.
    outcomes: Vec<Option<ForecastOutcome>>,
}

impl Handout {
    pub fn new(playback: Option<&Playback>, edition: Edition) -> Self {
        let Some(playback) = playback else { return Self { edition, urls: Vec::new(), outcomes: Vec::new() } };
        let (page, steps) = (browser::public_url(), &playback.lesson.steps);
        let urls = (0..steps.len()).map(|step| format!("{page}{}", address(playback, step))).collect();
        let needs_outcome = |step: &Step| edition == Edition::Lecturer && step.forecast().is_some();
        let outcomes =
            steps.iter().map(|step| if needs_outcome(step) { step.play(|| false)?.came } else { None }).collect();
        Self { edition, urls, outcomes }
    }
}

/// Renders the handout below a toolbar.
pub fn view(handout: &Handout, lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let edition = handout.edition;
    let lesson = &playback.lesson;
    let title = either(lab.lang, &lesson.title);
    let title = if title.is_empty() { w.untitled } else { title };
    let choose = |test_id: &str, text, to| {
        Button { test_id: test_id.to_owned(), class: "text", text, pressed: Some(edition == to), ..Button::default() }
            .html(link, Msg::ShowHandout(Some(to)))
    };
    let steps = lesson.steps.iter().zip(&handout.urls).zip(&handout.outcomes).enumerate();
    html! {
        <main class="paper" data-testid="hand-out">
            <Styles css={STYLE} />
            <nav class="p-tools">
                { Button { test_id: "hand-out-close".into(), text: w.back_to_lab, ..Button::default() }
                    .html(link, Msg::ShowHandout(None)) }
                { choose("hand-out-students", w.hand_out, Edition::Students) }
                { choose("hand-out-lecturer", w.with_answers, Edition::Lecturer) }
                { Button { test_id: "hand-out-print".into(), class: "primary", text: w.print, ..Button::default() }
                    .html(link, Msg::Print) }
            </nav>
            <h1>{ title.to_owned() }</h1>
            if edition == Edition::Lecturer { <div class="p-notes">{ paragraphs(lab, &lesson.notes) }</div> }
            <ol class="p-cards">
                { for steps.map(|(index, ((step, address), outcome))| {
                    card(lab, (step, outcome.as_ref()), &step_of(lab.lang, index + 1, lesson.steps.len()), address, edition)
                }) }
            </ol>
        </main>
    }
}

fn card(
    lab: &Lab,
    (step, outcome): (&Step, Option<&ForecastOutcome>),
    heading: &str,
    address: &str,
    edition: Edition,
) -> Html {
    let w = lab.lang.lesson();
    html! {
        <li key={heading.to_owned()}>
            <h2>{ heading.to_owned() }</h2>
            { paragraphs(lab, &step.text) }
            if let Some(question) = &step.question {
                { if step.forecast().is_some() {
                    prediction(lab, step, question, outcome)
                } else {
                    multiple_choice(lab, question, edition)
                } }
            }
            if edition == Edition::Lecturer {
                <div class="p-notes">{ paragraphs(lab, &step.notes) }</div>
            } else {
                <p class="p-lines">{ w.your_notes }</p>
            }
            { step_link(lab, address) }
        </li>
    }
}

/// Renders a multiple-choice question. The lecturer's edition marks the right choices and explains each one.
fn multiple_choice(lab: &Lab, question: &Question, edition: Edition) -> Html {
    let with_answers = edition == Edition::Lecturer;
    html! {
        <div class="p-ask">
            { paragraphs(lab, &question.ask) }
            <ul>{ for question.choices.iter().enumerate().map(|(index, choice)| html! {
                <li class={class_list(&[("yes", with_answers && choice.right)])} key={index}>
                    <b>{ number(index).to_string() }</b>
                    <div>
                        <p>{ inline(lab, &choice.text) }</p>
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

/// Renders a prediction: a chart to draw on, or the machines to choose from. It includes the outcome if there is one.
fn prediction(lab: &Lab, step: &Step, question: &Question, outcome: Option<&ForecastOutcome>) -> Html {
    let explanation = step.forecast().filter(|_| outcome.is_some()).map(|forecast| &forecast.why);
    let right = prediction::right_choice(outcome, step);
    html! {
        <div class="p-ask">
            { paragraphs(lab, &question.ask) }
            { drawing::for_print(lab.lang, step, outcome).unwrap_or_default() }
            <ul>{ for prediction::candidates(lab.lang, step).into_iter().enumerate().map(|(index, name)| html! {
                <li class={class_list(&[("yes", right == Some(index))])} key={index}>
                    <b>{ number(index).to_string() }</b>
                    <div>
                        <p>{ name }</p>
                        if right == Some(index) { <strong>{ lab.lang.lesson().right }</strong> }
                    </div>
                </li>
            }) }</ul>
            if let Some(explanation) = explanation { <div class="p-notes">{ paragraphs(lab, explanation) }</div> }
        </div>
    }
}

/// Renders the link to a step, as a QR code and as text.
fn step_link(lab: &Lab, address: &str) -> Html {
    let w = lab.lang.lesson();
    // A URL that is too long to type is shown as a short label, for those who read the handout on a screen.
    let text = if address.len() > MAX_PRINTED_URL {
        w.link
    } else {
        address.split_once("//").map_or(address, |(_, short)| short)
    };
    html! {
        <p class="p-way">
            { qr_code::for_print(address, lab.lang.share().code).unwrap_or_default() }
            <a href={address.to_owned()} target="_blank" rel="noopener">{ text.to_owned() }</a>
        </p>
    }
}
