//! The search field: parts of a question are chosen from what there is, and the finds gone through.

use ha_lab_text::spacetime::finds;
use ha_lab_view::spacetime::{Suggestion, piece};
use yew::{Html, InputEvent, KeyboardEvent, PointerEvent, TargetCast as _, html};

use super::{Msg, Shown};
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;

/// The field.
pub const FIELD: &str = "st-search";
/// The list below it.
const LIST: &str = "st-list";

/// What somebody types, and what is offered for it.
#[derive(Clone, Debug, Default)]
pub struct Typing {
    /// What was typed.
    pub text: String,
    /// The list is open.
    pub open: bool,
    /// The suggestion that Enter takes.
    pub at: usize,
}

/// What fits now.
pub fn suggestions(lab: &Lab, shown: &Shown) -> Vec<Suggestion> {
    shown.it.suggest(&shown.typing.text, &lab.player, lab.lang, &lab.names)
}

/// The question so far, the field, and the way through what was found.
pub fn view(lab: &Lab, shown: &Shown, link: &Link<Msg>) -> Html {
    let t = lab.lang.spacetime();
    let it = &shown.it;
    let parts = it.query.pieces().into_iter().map(|part| {
        let text = piece(lab.lang, part, &lab.player, &lab.names);
        let title = format!("{}: {text}", t.remove);
        html! {
            <button type="button" class="st-part" data-testid="st-part" title={title.clone()} aria-label={title}
                onclick={on(link, Msg::Ask(it.query.without(part)))}>
                <span>{ text }</span>{ Icon::Cross.sized(9) }
            </button>
        }
    });
    html! {
        <div class="st-search" role="search" aria-label={t.search}>
            { for parts }
            { field(lab, shown, link) }
            if !it.query.is_empty() { { through(lab, shown, link) } }
        </div>
    }
}

fn field(lab: &Lab, shown: &Shown, link: &Link<Msg>) -> Html {
    let t = lab.lang.spacetime();
    let Typing { text, open, at } = &shown.typing;
    let all = if *open { suggestions(lab, shown) } else { Vec::new() };
    let send = |wish: fn(String) -> Msg| {
        let link = link.clone();
        move |event: InputEvent| {
            let field: web_sys::HtmlInputElement = event.target_unchecked_into();
            link.emit(wish(field.value()));
        }
    };
    let is_empty = text.is_empty();
    let by_key = link.clone();
    let onkeydown = move |event: KeyboardEvent| {
        let wish = match event.key().as_str() {
            "ArrowDown" => Msg::Suggestion(true),
            "ArrowUp" => Msg::Suggestion(false),
            "Enter" => Msg::Take(None),
            "Escape" => Msg::Offer(false),
            "Backspace" if is_empty => Msg::Shorter,
            _ => return,
        };
        if event.key() != "Backspace" {
            event.prevent_default();
        }
        by_key.emit(wish);
    };
    let option = |(index, one): (usize, &Suggestion)| {
        let take = link.clone();
        // Before the field loses the focus, and with it the list.
        let onpointerdown = move |event: PointerEvent| {
            event.prevent_default();
            take.emit(Msg::Take(Some(index)));
        };
        html! {
            <li id={format!("{LIST}-{index}")} role="option" aria-selected={(index == *at).to_string()}
                class={if one.whole { "whole" } else { "" }} {onpointerdown}>{ one.text.clone() }</li>
        }
    };
    let has_any = !all.is_empty();
    html! {
        <div class="st-field">
            <input type="text" id={FIELD} data-testid="st-search" role="combobox" autocomplete="off" spellcheck="false"
                aria-label={t.search} placeholder={t.search_hint} aria-autocomplete="list" aria-controls={LIST}
                aria-expanded={has_any.to_string()} aria-activedescendant={has_any.then(|| format!("{LIST}-{at}"))}
                value={text.clone()} oninput={send(Msg::Type)} {onkeydown}
                onfocus={super::when(link, Msg::Offer(true))} onblur={super::when(link, Msg::Offer(false))} />
            <ul id={LIST} role="listbox" aria-label={t.suggestions} hidden={!has_any}>
                { for all.iter().enumerate().map(option) }
            </ul>
            if *open && !has_any && !text.trim().is_empty() { <p class="st-none" role="status">{ t.no_such }</p> }
        </div>
    }
}

/// How many were found, and from one to the next.
fn through(lab: &Lab, shown: &Shown, link: &Link<Msg>) -> Html {
    let t = lab.lang.spacetime();
    let all = &shown.it.finds;
    let at = lab.highlight.event.and_then(|order| all.binary_search(&order).ok()).map(|index| index + 1);
    let text = if all.is_empty() { t.nothing.to_owned() } else { finds(lab.lang, at, all.len()) };
    let button = |test_id: &str, icon, title, wish| {
        Button {
            test_id: test_id.into(),
            class: "quiet icon",
            icon: Some(icon),
            title,
            disabled: all.is_empty(),
            ..Button::default()
        }
        .html(link, wish)
    };
    html! {
        <>
            <span class="st-count" role="status" data-testid="st-count">{ text }</span>
            { button("st-previous", Icon::Up, t.previous, Msg::Find(false)) }
            { button("st-next", Icon::Down, t.next, Msg::Find(true)) }
        </>
    }
}
