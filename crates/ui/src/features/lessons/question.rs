//! A question: chosen by who plays alone, or counted hand by hand; the right answer comes last.

use ha_lab_engine::lesson::{Choice, Question};
use ha_lab_view::lesson::{Advice, Answers, Operation, Playback, letter};
use ha_lab_view::number_input::NumberInput;
use yew::{Html, html};

use super::prose::{line_of, paragraphs};
use super::{Lessons, Msg, forecast, pair, run};
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::number_field::NumberField;
use crate::widgets::styles::class_list;

/// Who sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Somebody alone, who chooses.
    Alone,
    /// Who counts hands.
    Counting,
    /// A hall.
    Shown,
}

/// Changes what was answered at this step, here and in the other window.
pub fn answer(state: &mut Lessons, lab: &Lab, how: impl FnOnce(&mut Answers)) {
    let playing = state.playing.as_mut();
    let Some(answers) = playing.and_then(Playback::answers) else { return };
    how(answers);
    run::keep(state);
    let here = pair::here(lab);
    pair::did(state, lab, here, Operation::Go(here.at_us));
}

/// The question with its answers.
pub fn view(lab: &Lab, playing: &Playback, question: &Question, mode: Mode, link: &Link<Msg>) -> Html {
    if let Some(asked) = &question.forecast {
        return forecast::view(lab, playing, question, asked, mode, link);
    }
    let w = lab.lang.lesson();
    let none = Answers::new(question.choices.len());
    let answers = playing.progress.answers.get(&playing.progress.step).unwrap_or(&none);
    let is_answered = answers.revealed || mode == Mode::Alone && answers.chosen.is_some();
    let advice = answers.advice(question).filter(|_| mode == Mode::Counting && !is_answered);
    let advice = match advice {
        Some(Advice::Explain) => w.advice_explain,
        Some(Advice::Discuss) => w.advice_discuss,
        Some(Advice::GoOn) => w.advice_go_on,
        None if answers.has_hands(0) => "",
        None => w.hands_explain,
    };
    html! {
        <div class={class_list(&[("l-ask", true), ("answered", is_answered)])} role="group" aria-label={w.question} data-testid="question">
            { paragraphs(lab, &question.ask) }
            <ol>{ for question.choices.iter().enumerate().map(|(place, choice)| {
                item(lab, (place, choice), answers, is_answered, mode, link)
            }) }</ol>
            if mode == Mode::Counting {
                <div class="l-votes">
                    { Button { test_id: "reveal".into(), text: w.reveal, class: "text", pressed: Some(answers.revealed), ..Button::default() }
                        .html(link, Msg::Reveal) }
                    if answers.votes.len() < 2 {
                        { Button { test_id: "vote-again".into(), text: w.vote_again, disabled: !answers.can_vote_again(), ..Button::default() }
                            .html(link, Msg::Again) }
                    }
                </div>
                <p class="l-advice" role="status" data-testid="advice">{ advice }</p>
            } else if mode == Mode::Alone && !is_answered {
                <p class="fine">{ w.choose_first }</p>
            }
        </div>
    }
}

/// One of its answers.
pub fn item(
    lab: &Lab,
    (place, choice): (usize, &Choice),
    answers: &Answers,
    is_answered: bool,
    mode: Mode,
    link: &Link<Msg>,
) -> Html {
    let w = lab.lang.lesson();
    let is_chosen = mode == Mode::Alone && answers.chosen == Some(place);
    // Who plays alone reads why the chosen answer is wrong; a hall, why the right one is right.
    let is_told = is_answered && (choice.right || is_chosen);
    let name = letter(place).to_string();
    let text = line_of(lab, &choice.text);
    let label = html! { <><b class="l-letter" data-letter={name.clone()}>{ name.clone() }</b><span>{ text }</span></> };
    let icon = if choice.right { Icon::Check } else { Icon::Cross };
    let class = class_list(&[("yes", is_told && choice.right), ("no", is_told && !choice.right)]);
    html! {
        <li {class} key={place}>
            <div class="l-choice">
                if mode == Mode::Alone {
                    <button type="button" data-testid={format!("choice-{name}")} aria-pressed={is_chosen.to_string()}
                        onclick={on(link, Msg::Choose(place))}>{ label }</button>
                } else {
                    <p>{ label }</p>
                }
                if mode == Mode::Counting { { hands(lab, place, &name, answers, link) } }
            </div>
            { bars(lab, place, answers) }
            if is_told {
                <div class="l-why" data-testid={format!("why-{name}")}>
                    { icon.html() }
                    <div><b>{ if choice.right { w.right } else { w.wrong } }</b>{ paragraphs(lab, &choice.why) }</div>
                </div>
            }
        </li>
    }
}

/// How many hands it gets. Enter leads to the next one.
fn hands(lab: &Lab, place: usize, name: &str, answers: &Answers, link: &Link<Msg>) -> Html {
    let value = answers.votes.last().and_then(|vote| vote.get(place)).copied().unwrap_or_default();
    let on_input = link.reform(move |text| Msg::Hands(place, text));
    let onkeydown = move |event: yew::KeyboardEvent| {
        if event.key() == "Enter" {
            browser::focus(&format!("hands-{}", place + 1));
        }
    };
    html! {
        <span class="l-count" {onkeydown}>
            <NumberField id={format!("hands-{place}")} test_id={format!("hands-{name}")}
                label={format!("{} {name}", lab.lang.lesson().hands)} lang={lab.lang} input={NumberInput::HANDS} {on_input}
                value={if value == 0 { String::new() } else { value.to_string() }} />
        </span>
    }
}

/// The share of all hands, vote beside vote.
fn bars(lab: &Lab, place: usize, answers: &Answers) -> Html {
    let w = lab.lang.lesson();
    let counted = (0..answers.votes.len()).filter(|vote| answers.has_hands(*vote));
    html! {
        <>{ for counted.map(|vote| {
            let percent = answers.percent(vote, place);
            let hands = answers.votes[vote][place];
            let (class, title) = if vote == 0 { ("l-hands", w.first_vote) } else { ("l-hands second", w.second_vote) };
            html! {
                <div {class} {title} key={vote} data-testid={format!("bar-{vote}-{}", letter(place))}>
                    <i style={format!("width:{percent}%")}></i><span>{ format!("{hands} · {percent} %") }</span>
                </div>
            }
        }) }</>
    }
}
