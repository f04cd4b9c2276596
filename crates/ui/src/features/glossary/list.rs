//! The alphabetical list of all terms, with a search.

use std::cmp::Ordering;

use ha_lab_systems::sort;
use ha_lab_view::guide::Glossary;
use web_sys::js_sys::{Array, JsString, Object};
use yew::{Html, InputEvent, html};

use super::card::about;
use super::{Fetched, Msg};
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, scenario_button};
use crate::widgets::dialog;
use crate::widgets::form::input_value;
use crate::widgets::text::localized;

/// Renders the dialog's body.
pub fn body(state: &super::Glossary, lab: &Lab, link: &Link<Msg>) -> Html {
    let w = lab.lang().guide();
    let glossary = match &state.terms {
        Fetched::Loaded(glossary) => glossary,
        Fetched::Loading => return html! { <div class="body"><p role="status">{ w.loading }</p></div> },
        Fetched::Failed => {
            let retry = Button { test_id: "words-again".into(), text: w.again, ..Button::default() };
            return html! {
                <div class="body"><p role="alert">{ w.no_texts }{ " " }{ retry.html(link, Msg::Retry) }</p></div>
            };
        }
    };
    let on_search = link.clone();
    let oninput = move |event: InputEvent| on_search.emit(Msg::Search(input_value(&event)));
    let found = sorted_matches(lab, glossary, &state.query);
    html! {
        <>
            <div class="w-seek">
                <input type="text" id={dialog::SEARCH} data-testid="word-search" autocomplete="off" spellcheck="false"
                    value={state.query.clone()} placeholder={w.find_word} aria-label={w.find_word} {oninput} />
            </div>
            <div class="body w-list" tabindex="0" data-testid="words">
                if found.is_empty() { <p class="fine" role="status">{ w.no_word }</p> }
                { for found.into_iter().map(|index| {
                    let term = &glossary.terms[index];
                    html! {
                        <section key={index}>
                            <h3>{ localized(lab.lang(), &term.name).to_owned() }</h3>
                            { about(lab, term) }
                            { scenario_button(lab, &term.scenario, &link.effects) }
                        </section>
                    }
                }) }
            </div>
        </>
    }
}

/// Returns the indices of the matching terms, by relevance, or by name if the query is empty.
fn sorted_matches(lab: &Lab, glossary: &Glossary, query: &str) -> Vec<usize> {
    let mut found = glossary.find(query);
    if query.trim().is_empty() {
        let name = |index: &usize| localized(lab.lang(), &glossary.terms[*index].name);
        sort::by(&mut found, |a, b| compare(name(a), name(b), lab.lang().tag()));
    }
    found
}

/// Compares with the browser's collation, which sorts Chinese by pronunciation.
fn compare(a: &str, b: &str, tag: &str) -> Ordering {
    let locales = Array::of1(&tag.into());
    JsString::from(a).locale_compare(b, &locales, &Object::new()).cmp(&0)
}
