//! Links from technical terms to the glossary. A term has a dotted underline, and opens a card.

use std::rc::Rc;

use ha_lab_view::guide::{Glossary, TermContext, TermMatch};
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::{Callback, Html, KeyboardEvent, MouseEvent, TargetCast as _, html};

use crate::core::{Lab, TermLinks};
use crate::widgets::styles::Styles;

const STYLE: &str = include_str!("../../../../assets/styles/guide.css");

/// Mounts the style sheet for terms and the glossary.
pub fn terms_style() -> Html {
    html! { <Styles css={STYLE} /> }
}

/// Renders a text with its glossary terms linked.
pub fn terms(lab: &Lab, text: &str) -> Html {
    linked(lab, text, false)
}

/// Like [`terms`], but leaves out the terms that are also everyday words.
pub fn lesson_terms(lab: &Lab, text: &str) -> Html {
    linked(lab, text, true)
}

fn linked(lab: &Lab, text: &str, is_lesson: bool) -> Html {
    let Some(TermLinks { glossary, explain, .. }) = lab.terms().filter(|_| !lab.is_audience()) else {
        return html! { { text.to_owned() } };
    };
    let marks = marks(lab, glossary, text, is_lesson);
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

fn marks(lab: &Lab, glossary: &Glossary, text: &str, is_lesson: bool) -> Rc<[TermMatch]> {
    let context = if is_lesson { TermContext::of_lesson } else { TermContext::of };
    glossary.marks_in(lab.lang(), text, context(lab.player().scenario()))
}

/// Renders one term. It isn't a `<button>`, because it can be inside a field's label and must not activate that field.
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
