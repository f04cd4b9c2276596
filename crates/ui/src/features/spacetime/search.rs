//! The search field: building a query from suggested filters, and stepping through the matches.

use ha_lab_text::inspector::spacetime::finds;
use ha_lab_view::inspector::spacetime::{Suggestion, piece};
use yew::{Callback, FocusEvent, Html, InputEvent, KeyboardEvent, PointerEvent, TargetCast as _, html};

use super::{Msg, State};
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;

/// The ID of the input.
const INPUT_ID: &str = "st-search";
/// The ID of the list of suggestions.
const LIST_ID: &str = "st-list";

/// The state of the search field.
#[derive(Clone, Debug, Default)]
pub struct SearchInput {
    pub text: String,
    /// Whether the list of suggestions is open.
    pub open: bool,
    /// The index of the suggestion that Enter accepts.
    pub highlighted: usize,
}

/// Returns the suggestions for the current text.
pub fn suggestions(state: &State, lab: &Lab) -> Vec<Suggestion> {
    state.model.suggest(&state.search.text, lab.player(), lab.lang(), lab.names())
}

/// Renders the query's filters, the input, and the navigation between matches.
pub fn view(state: &State, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().spacetime();
    let model = &state.model;
    let filters = model.query.pieces().into_iter().map(|filter| {
        let text = piece(lab.lang(), filter, lab.player(), lab.names());
        let title = format!("{}: {text}", t.remove);
        html! {
            <button type="button" class="st-part" data-testid="st-part" title={title.clone()} aria-label={title}
                onclick={on(link, Msg::SetQuery(model.query.without(filter)))}>
                <span>{ text }</span>{ Icon::Cross.sized(9) }
            </button>
        }
    });
    html! {
        <div class="st-search" role="search" aria-label={t.search}>
            { for filters }
            { field(state, lab, link) }
            if !model.query.is_empty() { { match_navigation(state, lab, link) } }
        </div>
    }
}

fn field(state: &State, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().spacetime();
    let SearchInput { text, open, highlighted } = &state.search;
    let all = if *open { suggestions(state, lab) } else { Vec::new() };
    let send = |msg: fn(String) -> Msg| {
        let link = link.clone();
        move |event: InputEvent| {
            let field: web_sys::HtmlInputElement = event.target_unchecked_into();
            link.emit(msg(field.value()));
        }
    };
    let is_empty = text.is_empty();
    let on_key = link.clone();
    let onkeydown = move |event: KeyboardEvent| {
        let msg = match event.key().as_str() {
            "ArrowDown" => Msg::MoveSuggestion(true),
            "ArrowUp" => Msg::MoveSuggestion(false),
            "Enter" => Msg::AcceptSuggestion(None),
            "Escape" => Msg::ShowSuggestions(false),
            "Backspace" if is_empty => Msg::RemoveLastFilter,
            _ => return,
        };
        if event.key() != "Backspace" {
            event.prevent_default();
        }
        on_key.emit(msg);
    };
    let option = |(index, suggestion): (usize, &Suggestion)| {
        let on_accept = link.clone();
        // A click would come too late: the input would lose the focus first, which closes the list.
        let onpointerdown = move |event: PointerEvent| {
            event.prevent_default();
            on_accept.emit(Msg::AcceptSuggestion(Some(index)));
        };
        html! {
            <li id={format!("{LIST_ID}-{index}")} role="option" aria-selected={(index == *highlighted).to_string()}
                class={if suggestion.whole { "whole" } else { "" }} {onpointerdown}>{ suggestion.text.clone() }</li>
        }
    };
    let has_any = !all.is_empty();
    html! {
        <div class="st-field">
            <input type="text" id={INPUT_ID} data-testid="st-search" role="combobox" autocomplete="off" spellcheck="false"
                aria-label={t.search} placeholder={t.search_hint} aria-autocomplete="list" aria-controls={LIST_ID}
                aria-expanded={has_any.to_string()} aria-activedescendant={has_any.then(|| format!("{LIST_ID}-{highlighted}"))}
                value={text.clone()} oninput={send(Msg::SearchText)} {onkeydown}
                onfocus={on_focus_change(link, Msg::ShowSuggestions(true))} onblur={on_focus_change(link, Msg::ShowSuggestions(false))} />
            <ul id={LIST_ID} role="listbox" aria-label={t.suggestions} hidden={!has_any}>
                { for all.iter().enumerate().map(option) }
            </ul>
            if *open && !has_any && !text.trim().is_empty() { <p class="st-none" role="status">{ t.no_such }</p> }
        </div>
    }
}

/// Renders the number of matches, and the buttons for the previous and the next one.
fn match_navigation(state: &State, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().spacetime();
    let all = &state.model.finds;
    let position = lab.highlight().event.and_then(|order| all.binary_search(&order).ok()).map(|index| index + 1);
    let text = if all.is_empty() { t.nothing.to_owned() } else { finds(lab.lang(), position, all.len()) };
    let button = |test_id: &str, icon, title, msg| {
        Button {
            test_id: test_id.into(),
            class: "quiet icon",
            icon: Some(icon),
            title,
            disabled: all.is_empty(),
            ..Button::default()
        }
        .html(link, msg)
    };
    html! {
        <>
            <span class="st-count" role="status" data-testid="st-count">{ text }</span>
            { button("st-previous", Icon::Up, t.previous, Msg::StepMatch(false)) }
            { button("st-next", Icon::Down, t.next, Msg::StepMatch(true)) }
        </>
    }
}

/// Returns a focus or blur handler that sends `msg`.
fn on_focus_change(link: &Link<Msg>, msg: Msg) -> Callback<FocusEvent> {
    let link = link.clone();
    Callback::from(move |_| link.emit(msg.clone()))
}
