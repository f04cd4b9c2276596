//! The list of all terms, in the order of the alphabet, with a search.

use std::cmp::Ordering;

use ha_lab_view::guide::Glossary;
use web_sys::js_sys::{Array, JsString, Object};
use yew::{Html, InputEvent, html};

use super::super::app::{Ask, Msg};
use super::super::dialogs::{SEARCH, typed};
use super::super::lab::Lab;
use super::super::parts::{Button, text};
use super::card::{about, watch};
use super::{Text, Wish};

/// What the dialog shows.
#[inline(never)]
pub fn body(lab: &Lab, ask: &Ask) -> Html {
    let w = lab.lang.guide();
    let Some(guide) = &lab.guide else { return html! {} };
    let glossary = match &guide.glossary {
        Text::Here(glossary) => glossary,
        Text::Awaited => return html! { <div class="body"><p role="status">{ w.loading }</p></div> },
        Text::Missing => {
            let again = Button { test: "words-again".into(), text: w.again, ..Button::default() };
            return html! {
                <div class="body"><p role="alert">{ w.no_texts }{ " " }{ again.html(ask, Msg::Guide(Wish::Again)) }</p></div>
            };
        }
    };
    let typing = ask.clone();
    let oninput = move |event: InputEvent| typing.emit(Msg::Guide(Wish::Word(typed(&event))));
    let found = in_order(lab, glossary, &guide.word);
    html! {
        <>
            <div class="w-seek">
                <input type="text" id={SEARCH} data-testid="word-search" autocomplete="off" spellcheck="false"
                    value={guide.word.clone()} placeholder={w.find_word} aria-label={w.find_word} {oninput} />
            </div>
            <div class="body w-list" tabindex="0" data-testid="words">
                if found.is_empty() { <p class="fine" role="status">{ w.no_word }</p> }
                { for found.into_iter().map(|place| {
                    let term = &glossary.terms[place];
                    html! {
                        <section key={place}>
                            <h3>{ text(lab.lang, &term.name).to_owned() }</h3>
                            { about(lab, term) }
                            { watch(lab, &term.scenario, ask) }
                        </section>
                    }
                }) }
            </div>
        </>
    }
}

/// By name; who searches gets the best ones first.
fn in_order(lab: &Lab, glossary: &Glossary, query: &str) -> Vec<usize> {
    let mut found = glossary.find(query);
    if query.trim().is_empty() {
        let name = |place: &usize| text(lab.lang, &glossary.terms[*place].name);
        found.sort_by(|a, b| compare(name(a), name(b), lab.lang.tag()));
    }
    found
}

/// As a dictionary of the language has them: Chinese by its sounds, which only the browser knows.
fn compare(a: &str, b: &str, tag: &str) -> Ordering {
    let locales = Array::of1(&tag.into());
    JsString::from(a).locale_compare(b, &locales, &Object::new()).cmp(&0)
}
