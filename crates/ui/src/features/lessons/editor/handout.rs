//! The printable handout: a card for each step, with its picture and its link. The lecturer's edition includes the answers.

use ha_lab_engine::lesson::{self, Challenge, ForecastOutcome, Lesson, Question, Step};
use ha_lab_text::lesson::claimed;
use ha_lab_text::{Lang, clock};
use ha_lab_view::export::figure::{FigureOptions, Palette};
use ha_lab_view::lesson::{ChoiceLabels, Codes, HandoutLinks, Pictures, Playback, outline};
use yew::{AttrValue, Html, html};

use super::Msg;
use crate::browser::{self, Timeout};
use crate::core::{Lab, Link};
use crate::features::lessons::player::card::title;
use crate::features::lessons::player::prose::{inline, paragraphs};
use crate::features::lessons::player::{STYLE, drawing, prediction};
use crate::widgets::button::Button;
use crate::widgets::styles::{Styles, class_list};
use crate::widgets::text::colon;
use crate::widgets::{public_address, qr_code};

const HANDOUT_STYLE: &str = include_str!("../../../../../../assets/styles/handout.css");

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

/// The width and height that a step's picture fits into, in pixels. A small picture has large labels when it is printed.
const PICTURE_SIZE: (f64, f64) = (620.0, 440.0);
/// How long pictures are drawn before the page handles input again.
const SLICE_MS: f64 = 40.0;

/// The data of a handout that is too expensive to compute on every render.
pub struct Handout {
    edition: Edition,
    links: HandoutLinks,
    /// The outcome of each step's prediction. They are simulated when the lecturer's edition is first shown.
    outcomes: Vec<Option<ForecastOutcome>>,
    pictures: Pictures,
    /// The data URLs of each step's pictures.
    images: Vec<Vec<AttrValue>>,
    /// The timer for the next slice of drawing.
    timer: Option<Timeout>,
}

impl Handout {
    pub fn new(playback: &Playback, lang: Lang, link: &Link<Msg>) -> Self {
        let steps = playback.lesson.steps.len();
        let palette = browser::with_light_theme(|| Palette::read(browser::style_property));
        let options = FigureOptions { lang, palette, width: PICTURE_SIZE.0, height: PICTURE_SIZE.1 };
        let mut handout = Self {
            edition: Edition::Students,
            links: links(playback, Edition::Students),
            outcomes: Vec::new(),
            pictures: Pictures::new(&playback.lesson, options),
            images: vec![Vec::new(); steps],
            timer: None,
        };
        handout.draw(link);
        handout
    }

    pub fn choose(&mut self, edition: Edition, playback: &Playback) {
        if std::mem::replace(&mut self.edition, edition) != edition {
            self.links = links(playback, edition);
        }
        if edition == Edition::Lecturer && self.outcomes.is_empty() {
            let outcome = |step: &Step| step.forecast().and_then(|_| step.play(|| false)?.came);
            self.outcomes = playback.lesson.steps.iter().map(outcome).collect();
        }
    }

    /// Draws pictures for a moment, and sends [`Msg::DrawPictures`] soon if some are left.
    pub fn draw(&mut self, link: &Link<Msg>) {
        let deadline_ms = browser::now_ms() + SLICE_MS;
        self.pictures.advance(|| browser::now_ms() > deadline_ms);
        for (step, images) in self.images.iter_mut().enumerate() {
            let added = &self.pictures.of(step)[images.len()..];
            images.extend(added.iter().map(|svg| AttrValue::from(browser::data_url("image/svg+xml", svg))));
        }
        let link = link.clone();
        self.timer = (!self.pictures.is_done()).then(|| Timeout::new(0, move || link.emit(Msg::DrawPictures)));
    }
}

/// Returns the links of an edition. Those on the students' handout don't give the answers away either.
fn links(playback: &Playback, edition: Edition) -> HandoutLinks {
    let sent =
        if edition == Edition::Students { lesson::Edition::WithoutAnswers } else { lesson::Edition::WithSolutions };
    HandoutLinks::new(playback, sent)
}

/// Renders the handout below a toolbar.
pub fn view(handout: &Handout, lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Html {
    let (w, edition, lesson) = (lab.lang().lesson(), handout.edition, &playback.lesson);
    let choose = |test_id: &str, text, to| {
        Button { test_id: test_id.to_owned(), class: "text", text, pressed: Some(edition == to), ..Button::default() }
            .html(link, Msg::ShowHandout(Some(to)))
    };
    let (is_drawing, base) = (handout.timer.is_some(), browser::public_url());
    let codes = handout.links.codes(&base);
    html! {
        <main class="paper" data-testid="hand-out">
            <Styles css={STYLE} />
            <Styles css={HANDOUT_STYLE} />
            <div class="p-screen">
                <nav class="p-tools">
                    { Button { test_id: "hand-out-close".into(), text: w.back_to_lab, ..Button::default() }
                        .html(link, Msg::ShowHandout(None)) }
                    { choose("hand-out-students", w.hand_out, Edition::Students) }
                    { choose("hand-out-lecturer", w.with_answers, Edition::Lecturer) }
                    { Button { test_id: "hand-out-print".into(), class: "primary", disabled: is_drawing,
                        text: if is_drawing { w.preparing_pictures } else { w.print }, ..Button::default() }.html(link, Msg::Print) }
                </nav>
                { public_address::view(lab, &link.effects) }
                if codes == Codes::Runs { <p class="p-warning" data-testid="hand-out-too-long">{ w.codes_open_runs }</p> }
            </div>
            <h1>{ title(lab, playback).to_owned() }</h1>
            if edition == Edition::Lecturer {
                <div class="p-notes">{ paragraphs(lab, &lesson.notes) }</div>
            } else {
                <p class="p-student" data-testid="hand-out-student"><span>{ w.student_name }</span><span>{ w.student_number }</span></p>
            }
            if let Some(url) = handout.links.lesson(&base).filter(|_| codes == Codes::Lesson && !is_drawing) {
                { printed_link(lab, &url, w.open_lesson, true) }
            }
            <ol class="p-cards">{ for (0..lesson.steps.len()).map(|index| card(handout, lab, lesson, index, &base)) }</ol>
        </main>
    }
}

fn card(handout: &Handout, lab: &Lab, lesson: &Lesson, index: usize, base: &str) -> Html {
    let (w, edition, step) = (lab.lang().lesson(), handout.edition, &lesson.steps[index]);
    let heading = outline::position(lab.lang(), lesson, index);
    let outcome = handout.outcomes.get(index).and_then(Option::as_ref).filter(|_| edition == Edition::Lecturer);
    let description = format!("{heading}, {}", clock(step.snapshot.session.now.us()));
    let codes = handout.links.codes(base);
    let label = if codes == Codes::Runs { w.open_run } else { w.link };
    html! {
        <li key={index} class={class_list(&[("p-text", step.is_text_only)])}>
            <div>
                <h2>{ heading }</h2>
                { paragraphs(lab, &step.text) }
                if let Some(question) = &step.question {
                    { if step.forecast().is_some() {
                        prediction(lab, step, question, outcome)
                    } else {
                        multiple_choice(lab, question, edition)
                    } }
                }
                if let Some(task) = &step.task {
                    { paragraphs(lab, &task.ask) }
                    if edition == Edition::Lecturer {
                        <p><code>{ task.solution.iter().map(|event| event.line.as_str()).collect::<Vec<_>>().join("; ") }</code></p>
                        { paragraphs(lab, &task.why) }
                    }
                }
                if let Some(turn) = &step.turn { { multiple_choice(lab, &turn.as_question(), edition) } }
                if let Some(task) = &step.challenge { { challenge(lab, task, edition) } }
                if edition == Edition::Lecturer {
                    <div class="p-notes">{ paragraphs(lab, &step.notes) }</div>
                } else {
                    <p class="p-lines"><span>{ w.your_notes }</span><span></span><span></span></p>
                }
                // Encoding the QR codes again after every slice would take longer than drawing.
                if handout.timer.is_none() && !(step.is_text_only && codes == Codes::Runs) {
                    { printed_link(lab, &handout.links.step(base, index), label, codes != Codes::Lesson) }
                }
            </div>
            <div>
                { for handout.images[index].iter().map(|src| html! { <img src={src.clone()} alt={description.clone()} /> }) }
                { crate::features::lessons::player::figure::view(lab.lang(), step, None) }
            </div>
            if let Some(svg) = handout.pictures.breakdown(index).filter(|_| handout.timer.is_none()) {
                <img class="p-breakdown" src={browser::data_url("image/svg+xml", svg)} alt={lab.lang().texts().last_outage} />
            }
        </li>
    }
}

/// Renders a challenge's goals. The lecturer's edition adds its solution.
fn challenge(lab: &Lab, challenge: &Challenge, edition: Edition) -> Html {
    let w = lab.lang().lesson();
    html! {
        <div class="p-ask">
            <p>{ lab.lang().challenge().goal }</p>
            <ul>
                { for challenge.goal.facts.iter().map(|goal| html! { <li>{ claimed(lab.lang(), goal) }</li> }) }
                if let Some(most) = challenge.machines {
                    <li>{ format!("{}{}{} {most}", w.machine_limit, colon(lab.lang()), w.at_most) }</li>
                }
            </ul>
            if edition == Edition::Lecturer { <div class="p-notes">{ paragraphs(lab, &challenge.solution) }</div> }
        </div>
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
                    <b>{ ChoiceLabels::of(&question.choices).label(index) }</b>
                    <div>
                        <p>{ inline(lab, &choice.text) }</p>
                        if with_answers {
                            if choice.right { <strong>{ lab.lang().lesson().right }</strong> }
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
            { drawing::for_print(lab.lang(), step, outcome).unwrap_or_default() }
            <ul>{ for prediction::candidates(lab.lang(), step).into_iter().enumerate().map(|(index, name)| html! {
                <li class={class_list(&[("yes", right == Some(index))])} key={index}>
                    <b>{ ChoiceLabels::Numbers.label(index) }</b>
                    <div>
                        <p>{ name }</p>
                        if right == Some(index) { <strong>{ lab.lang().lesson().right }</strong> }
                    </div>
                </li>
            }) }</ul>
            if let Some(explanation) = explanation { <div class="p-notes">{ paragraphs(lab, explanation) }</div> }
        </div>
    }
}

/// Renders a link as text, and perhaps as a QR code. Without the code, it is of no use on paper.
fn printed_link(lab: &Lab, address: &str, label: &str, has_code: bool) -> Html {
    // A URL that is too long to type is shown as a short label, for those who read the handout on a screen.
    let text = if address.len() > MAX_PRINTED_URL {
        label
    } else {
        address.split_once("//").map_or(address, |(_, short)| short)
    };
    html! {
        <p class={class_list(&[("p-way", true), ("p-no-code", !has_code)])}>
            if has_code { { qr_code::for_print(address, lab.lang().share().code).unwrap_or_default() } }
            <a href={address.to_owned()} target="_blank" rel="noopener">{ text.to_owned() }</a>
        </p>
    }
}
