//! A term of the field, where it stands on the page: a dotted line below it, and a card about it when it is chosen.

use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::{Callback, Html, KeyboardEvent, MouseEvent, TargetCast as _, html};

use super::super::app::Msg;
use super::super::lab::Lab;
use super::super::styles::Styles;
use super::Wish;

const STYLE: &str = include_str!("../../../../assets/styles/guide.css");

/// The style sheet of everything here, for as long as the page is drawn.
pub fn style() -> Html {
    html! { <Styles css={STYLE} /> }
}

/// A text of the page with its terms marked.
#[inline(never)]
pub fn terms(lab: &Lab, text: &str) -> Html {
    let guide = lab.guide.as_ref().filter(|_| !lab.is_hall());
    let Some((guide, glossary)) = guide.and_then(|guide| Some((guide, guide.glossary.here()?))) else {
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
        parts.push(term(&text[mark.at.clone()], mark.term, &guide.ask));
    }
    parts.push(html! { { text[from..].to_owned() } });
    html! { <>{ for parts }</> }
}

/// One of them. It is no `<button>`, because it may stand in the label of a field, and must not use the field then.
fn term(text: &str, term: usize, ask: &super::Ask) -> Html {
    let explain = {
        let ask = ask.clone();
        move |target: Option<Element>, by_key| {
            if let Some(at) = target.and_then(|target| target.closest(".term").ok().flatten()) {
                ask.emit(Msg::Guide(Wish::Explain(term, at, by_key)));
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
