//! The glossary: the card that explains a term, the list of all terms, and the comparison of five designs.

mod card;
mod designs;
mod list;
#[cfg(test)]
mod page_tests;

use std::rc::Rc;

use ha_lab_view::guide;
use web_sys::Element;
use yew::Html;

use crate::browser;
use crate::browser::texts;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Slot, Slots, TermLinks};
use crate::widgets::dialog;
use crate::widgets::terms::terms;

const FILE: &str = "glossary.json";

#[derive(Default)]
pub struct Glossary {
    terms: Fetched<Rc<guide::Glossary>>,
    /// The open card.
    open: Option<card::OpenCard>,
    /// The text of the list's search field.
    query: String,
    designs: designs::Designs,
}

/// A text that is fetched on demand.
#[derive(Default)]
enum Fetched<T> {
    #[default]
    Loading,
    Loaded(T),
    Failed,
}

impl<T> Fetched<T> {
    fn get(&self) -> Option<&T> {
        match self {
            Self::Loaded(text) => Some(text),
            _ => None,
        }
    }
}

#[derive(Clone)]
pub enum Msg {
    /// The glossary's text, or `None` if it could not be fetched.
    Fetched(Option<String>),
    Retry,
    /// Opens a term's card, given the term's index, its element, and whether the keyboard was used.
    Explain(usize, Element, bool),
    Search(String),
    DesignsFetched(Option<String>),
    SimulateNext,
}

impl Feature for Glossary {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn start(&mut self, lab: &Lab, link: &Link<Msg>) {
        // An embedded lab doesn't link terms, because its reader is there for the page around it.
        if !lab.is_embedded() {
            fetch(link);
        }
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Fetched(text) => {
                let glossary = text.and_then(|text| guide::Glossary::parse(&text).ok()).map(Rc::new);
                let explain = link.reform(|(term, element, by_key)| Msg::Explain(term, element, by_key));
                lab.link_terms(glossary.clone().map(|glossary| TermLinks { glossary, explain, render: terms }));
                self.terms = glossary.map_or(Fetched::Failed, Fetched::Loaded);
            }
            Msg::Retry => {
                self.terms = Fetched::Loading;
                fetch(link);
            }
            Msg::Explain(term, element, by_key) => {
                // A term inside the card replaces the card's content, and the card stays in its place.
                self.open.get_or_insert_with(|| card::OpenCard::new(term, element, by_key)).term = term;
                lab.open_popover();
                browser::Timeout::new(0, || browser::focus_in_place(browser::by_id("word"))).forget();
            }
            Msg::Search(query) => self.query = query,
            Msg::DesignsFetched(text) => self.designs.receive(text, link),
            Msg::SimulateNext => self.designs.simulate_next(link),
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::PopoverClosed => {
                if let Some(card) = self.open.take() {
                    card.restore_focus();
                }
            }
            Event::DialogChanged => {
                self.open = None;
                self.query.clear();
                if matches!(lab.dialog(), Some(Dialog::Glossary | Dialog::Designs)) && self.terms.get().is_none() {
                    fetch(link);
                }
                if lab.dialog() == Some(Dialog::Designs) {
                    self.designs.fetch(link);
                }
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let w = lab.lang().guide();
        let (title, description, body) = match slot {
            Slot::Popover => return self.open.is_some().then(|| card::view(self, lab, link)),
            Slot::Dialog(Dialog::Glossary) => (w.words, w.words_explain, list::body(self, lab, link)),
            Slot::Dialog(Dialog::Designs) => (w.runs, w.runs_explain, designs::body(self, lab, &link.effects)),
            _ => return None,
        };
        Some(dialog::Content { title, description, body, ..Default::default() }.html(lab, &link.effects, slots))
    }
}

fn fetch(link: &Link<Msg>) {
    let link = link.clone();
    texts::load(FILE, move |text| link.emit(Msg::Fetched(text)));
}
