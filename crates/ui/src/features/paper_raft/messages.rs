//! The side of the stage: the messages in flight, and what the last step did.

use ha_lab_engine::scenario::Action;
use ha_lab_text::families::paper_raft::board::{self as say, texts};
use ha_lab_view::families::paper_raft::{MessageCard, Narration};
use yew::{Html, html};

use super::Msg;
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::{Button, on};

/// The ID of the oldest message's first button.
pub const FIRST_ID: &str = "raft-first";

pub fn view(
    messages: &[MessageCard],
    selected: Option<&MessageCard>,
    by_hand: bool,
    lab: &Lab,
    link: &Link<Msg>,
) -> Html {
    let t = texts(lab.lang());
    let all = Button {
        test_id: "deliver-all".into(),
        text: t.deliver_all,
        disabled: messages.is_empty(),
        ..Button::default()
    };
    let card = |(position, message): (usize, &MessageCard)| {
        let (is_selected, [deliver, drop, duplicate]) = (selected == Some(message), message.actions());
        let label = |text: &str| format!("{text} {}", message.title);
        let button = |id: &str, text: &str, action| {
            Button { test_id: format!("{id}-{position}"), text, title: &label(text), ..Button::default() }
                .html(&link.effects, Effect::Act(action))
        };
        html! {
            <li key={message.id} class={is_selected.then_some("selected")} data-testid={format!("message-{position}")}>
                <button type="button" class="r-message" data-testid={format!("select-{position}")} title={t.compare}
                    aria-pressed={is_selected.to_string()} onclick={on(link, Msg::Select(message.id))}>
                    <b>{ message.title.clone() }</b>{ " " }<span>{ message.fields.clone() }</span>
                </button>
                if is_selected { <p class="r-comparison" role="status">{ message.comparison.clone() }</p> }
                <div class="r-buttons">
                    if by_hand {
                        <button type="button" class="primary" id={(position == 0).then_some(FIRST_ID)}
                            aria-label={label(t.deliver)} data-testid={format!("deliver-{position}")}
                            onclick={on(&link.effects, Effect::Act(deliver))}>{ t.deliver }</button>
                    }
                    { button("drop", t.drop, drop) }
                    if by_hand { { button("duplicate", t.duplicate, duplicate) } }
                </div>
            </li>
        }
    };
    html! {
        <section class="r-flight" data-testid="messages">
            <header>
                <h2>{ say::in_flight(lab.lang(), messages.len()) }</h2>
                if by_hand { { all.html(&link.effects, Effect::Act(Action::DeliverAll)) } }
            </header>
            <ol>{ for messages.iter().enumerate().map(card) }</ol>
        </section>
    }
}

pub fn happened(narration: &Narration, lab: &Lab) -> Html {
    html! {
        <section class="r-happened" data-testid="happened" hidden={narration.happened.iter().all(|it| *it == narration.headline)}>
            <h2>{ texts(lab.lang()).happened }</h2>
            <ol tabindex="0">{ for narration.happened.iter().map(|sentence| html! { <li>{ sentence.clone() }</li> }) }</ol>
        </section>
    }
}
