//! A term of the field, where it stands on the page: a dotted line below it, and a card about it when it is chosen.

use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::{Callback, Html, KeyboardEvent, MouseEvent, TargetCast as _, html};

use crate::core::{Lab, TermLinks};
use crate::widgets::styles::Styles;

const STYLE: &str = include_str!("../../../../assets/styles/guide.css");

/// The style sheet of everything here, for as long as the page is drawn.
pub fn terms_style() -> Html {
    html! { <Styles css={STYLE} /> }
}

/// A text of the page with its terms marked.
pub fn terms(lab: &Lab, text: &str) -> Html {
    let Some(TermLinks { glossary, explain }) = lab.terms.as_ref().filter(|_| !lab.is_audience()) else {
        return html! { { text.to_owned() } };
    };
    let marks = glossary.marks(lab.lang, text);
    if marks.is_empty() {
        return html! { { text.to_owned() } };
    }
    let mut from = 0;
    let mut parts = Vec::with_capacity(2 * marks.len() + 1);
    for mark in &*marks {
        parts.push(html! { { text[from..mark.at.start].to_owned() } });
        from = mark.at.end;
        parts.push(term(&text[mark.at.clone()], mark.term, explain));
    }
    parts.push(html! { { text[from..].to_owned() } });
    html! { <>{ for parts }</> }
}

/// One of them. It is no `<button>`, because it may stand in the label of a field, and must not use the field then.
fn term(text: &str, term: usize, open_card: &Callback<(usize, Element, bool)>) -> Html {
    let explain = {
        let open_card = open_card.clone();
        move |target: Option<Element>, by_key| {
            if let Some(at) = target.and_then(|target| target.closest(".term").ok().flatten()) {
                open_card.emit((term, at, by_key));
            }
        }
    };
    let onclick = {
        let explain = explain.clone();
        Callback::from(move |event: MouseEvent| {
            event.prevent_default();
            event.stop_propagation();
            explain(event.target().and_then(|target| target.dyn_into().ok()), false);
        })
    };
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            explain(event.target_dyn_into(), true);
        }
    });
    html! { <span class="term" role="button" tabindex="0" aria-haspopup="dialog" {onclick} {onkeydown}>{ text.to_owned() }</span> }
}
