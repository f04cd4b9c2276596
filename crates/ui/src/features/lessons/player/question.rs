//! Multiple-choice questions, answered by a single reader or by a show of hands.

use ha_lab_engine::lesson::{Choice, Question};
use ha_lab_view::forms::number_input::NumberInput;
use ha_lab_view::lesson::{Advice, Answers, ChoiceLabels, Operation, Playback, letter};
use yew::{Html, html};

use super::prose::{inline, paragraphs};
use super::{LessonPlayer, Msg, QuestionMsg, position, prediction};
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::number_field::NumberField;
use crate::widgets::styles::class_list;

/// Who a question is rendered for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// A single reader, who picks an answer.
    Solo,
    /// A lecturer, who enters the number of votes for each choice.
    Polling,
    /// The audience, which has no controls.
    Audience,
}

/// Changes the answers to the current step in both windows.
pub(super) fn update_answers(state: &mut LessonPlayer, lab: &Lab, change: impl FnOnce(&mut Answers)) {
    let playback = state.playback.as_mut();
    let Some(answers) = playback.and_then(Playback::answers) else { return };
    change(answers);
    state.store_progress();
    let position = position(lab);
    state.report_operation(lab, position, Operation::Go(position.at_us));
}

/// Renders a question with its choices.
pub fn view(lab: &Lab, playback: &Playback, question: &Question, mode: Mode, link: &Link<Msg>) -> Html {
    if let Some(forecast) = &question.forecast {
        return prediction::view(lab, playback, question, forecast, mode, link);
    }
    let w = lab.lang().lesson();
    let (empty, labels) = (Answers::new(question.choices.len()), ChoiceLabels::of(&question.choices));
    let answers = playback.progress.answers.get(&playback.progress.step).unwrap_or(&empty);
    let (is_open, has_chosen) = (question.is_open(), mode == Mode::Solo && answers.chosen.is_some());
    let (is_watched, is_awaited) = (playback.is_choice_watched(), playback.awaited().is_some());
    let is_answered = (answers.revealed || has_chosen) && !is_open && !is_awaited;
    let advice = answers.advice(question).filter(|_| mode == Mode::Polling && !is_answered && !is_open && !is_awaited);
    let advice = match advice {
        Some(Advice::Explain) => w.advice_explain,
        Some(Advice::Discuss) => w.advice_discuss,
        Some(Advice::GoOn) => w.advice_go_on,
        None if answers.has_hands(0) => "",
        None => w.hands_explain,
    };
    let again = Button {
        test_id: "answer-again".into(),
        class: "small-text",
        text: lab.lang().forecast().again,
        ..Button::default()
    }
    .html(link, Msg::Question(QuestionMsg::Retry));
    html! {
        <div class={class_list(&[("l-ask", true), ("answered", is_answered)])} role="group" aria-label={w.question} data-testid="question">
            { paragraphs(lab, &question.ask) }
            <ol>{ for question.choices.iter().enumerate().map(|(index, choice)| {
                choice_item(lab, (index, choice), labels, answers, is_answered, mode, link)
            }) }</ol>
            if is_open && has_chosen { <p class="l-why" role="status" data-testid="answer-withheld">{ w.answer_withheld }</p> }
            if is_awaited { <p class="fine" role="status" data-testid="answer-awaited">{ lab.lang().forecast().wait }</p> }
            if mode == Mode::Solo && playback.has_outcome() { <div class="l-votes">{ again }</div> }
            if mode == Mode::Polling {
                <div class="l-votes">
                    if !is_open && !is_watched {
                        { Button { test_id: "reveal".into(), text: w.reveal, class: "text", pressed: Some(answers.revealed),
                            ..Button::default() }.html(link, Msg::Question(QuestionMsg::ToggleReveal)) }
                    }
                    if answers.votes.len() < 2 && !answers.stands {
                        { Button { test_id: "vote-again".into(), text: w.vote_again, disabled: !answers.can_vote_again(),
                            ..Button::default() }.html(link, Msg::Question(QuestionMsg::VoteAgain)) }
                    }
                </div>
                <p class="l-advice" role="status" data-testid="advice">{ advice }</p>
            }
        </div>
    }
}

/// Renders a choice's label, in the colour that it has on the voting page.
pub fn badge(index: usize, labels: ChoiceLabels) -> Html {
    html! { <b class="l-number" data-number={(index + 1).to_string()}>{ labels.label(index) }</b> }
}

/// Renders one choice.
pub fn choice_item(
    lab: &Lab,
    (index, choice): (usize, &Choice),
    labels: ChoiceLabels,
    answers: &Answers,
    is_answered: bool,
    mode: Mode,
    link: &Link<Msg>,
) -> Html {
    let w = lab.lang().lesson();
    let is_chosen = mode == Mode::Solo && answers.chosen == Some(index);
    let is_marked = is_answered && (choice.right || is_chosen);

    let name = letter(index).to_string();
    let text = inline(lab, &choice.text);
    let label = html! { <>{ badge(index, labels) }<span>{ text }</span></> };
    let icon = if choice.right { Icon::Check } else { Icon::Cross };
    let class = class_list(&[("yes", is_marked && choice.right), ("no", is_marked && !choice.right)]);
    html! {
        <li {class} key={index}>
            <div class="l-choice">
                if mode == Mode::Solo {
                    <button type="button" data-testid={format!("choice-{name}")} aria-pressed={is_chosen.to_string()}
                        onclick={on(link, Msg::Question(QuestionMsg::Choose(index)))}>
                        { label }
                    </button>
                } else {
                    <p>{ label }</p>
                }
                if mode == Mode::Polling { { votes_input(lab, index, labels, answers, link) } }
            </div>
            { vote_bars(lab, index, answers) }
            if is_marked {
                <div class="l-why" role="status" data-testid={format!("why-{name}")}>
                    { icon.html() }
                    <div><b>{ if choice.right { w.right } else { w.wrong } }</b>{ paragraphs(lab, &choice.why) }</div>
                </div>
            }
        </li>
    }
}

/// Renders the input for a choice's votes. Enter moves the focus to the next choice.
fn votes_input(lab: &Lab, index: usize, labels: ChoiceLabels, answers: &Answers, link: &Link<Msg>) -> Html {
    let value = answers.votes.last().and_then(|round| round.get(index)).copied().unwrap_or_default();
    let on_input = link.reform(move |text| Msg::Question(QuestionMsg::Votes(index, text)));
    let link = link.clone();
    let onkeydown = move |event: yew::KeyboardEvent| {
        // The shortcuts don't see keys that are pressed in a field, and a clicker must keep working.
        let msg = match event.key().as_str() {
            "Enter" => return browser::focus(&format!("hands-{}", index + 1)),
            _ if event.ctrl_key() || event.meta_key() || event.alt_key() => return,
            "PageDown" => Msg::Next,
            "PageUp" => Msg::Back,
            "b" | "B" | "." => Msg::Blank,
            _ => return,
        };
        event.prevent_default();
        link.emit(msg);
    };
    html! {
        <span class="l-count" {onkeydown}>
            <NumberField id={format!("hands-{index}")} test_id={format!("hands-{}", letter(index))}
                label={format!("{} {}", lab.lang().lesson().hands, labels.label(index))} lang={lab.lang()}
                input={NumberInput::HANDS} {on_input} value={if value == 0 { String::new() } else { value.to_string() }} />
        </span>
    }
}

/// Renders a choice's share of the votes, with a bar for each round.
fn vote_bars(lab: &Lab, index: usize, answers: &Answers) -> Html {
    let w = lab.lang().lesson();
    let rounds = (0..answers.votes.len()).filter(|round| answers.has_hands(*round));
    html! {
        <>{ for rounds.map(|round| {
            let percent = answers.percent(round, index);
            let votes = answers.votes[round][index];
            let (class, title) = if round == 0 { ("l-hands", w.first_vote) } else { ("l-hands second", w.second_vote) };
            html! {
                <div {class} {title} key={round} data-testid={format!("bar-{round}-{}", letter(index))}>
                    <i style={format!("width:{percent}%")}></i><span>{ format!("{votes} · {percent} %") }</span>
                </div>
            }
        }) }</>
    }
}
