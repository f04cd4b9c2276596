//! What helps visitors along: terms that explain themselves, the list of all of them, scenarios to be searched, and the way on.
//!
//! All of it arrives with the second part of the program, and [`Lab::guide`](super::lab::Lab::guide) is empty until then. What
//! needs no browser is in [`view::guide`](ha_lab_view::guide).

mod card;
mod majority;
mod on;
mod runs;
mod scenarios;
mod term;
mod words;

use std::cell::RefCell;

pub use card::{card, watch};
use ha_lab_engine::scenario::presets;
use ha_lab_view::guide::{Glossary, Index, search};
pub use majority::majorities;
pub use on::way_on;
pub use runs::body as runs;
pub use scenarios::scenarios;
pub use term::{style, terms};
use web_sys::Element;
pub use words::body as words;

use super::app::Ask;
use super::lab::{Dialog, Lab};
use super::{browser, texts};

/// Everything that the page knows of it.
pub struct Guide {
    ask: Ask,
    glossary: Text<Glossary>,
    /// The card that is open.
    open: Option<card::Open>,
    /// What is looked for among the terms.
    word: String,
    /// What is looked for among the scenarios, and what finds it.
    scenario: String,
    index: Option<Index>,
    here: RefCell<Option<on::Here>>,
    compared: runs::Compared,
}

/// A text that is fetched.
enum Text<T> {
    Awaited,
    Here(T),
    Missing,
}

impl<T> Text<T> {
    fn here(&self) -> Option<&T> {
        match self {
            Self::Here(text) => Some(text),
            _ => None,
        }
    }
}

/// What can be wished for.
#[derive(Clone)]
pub enum Wish {
    /// The glossary is here, or cannot be had.
    Glossary(Option<String>),
    /// Ask for it again.
    Again,
    /// Explain this term, which stands here; it was chosen with a key.
    Explain(usize, Element, bool),
    /// Look for this among the terms.
    Word(String),
    /// Look for this among the scenarios.
    Scenario(String),
    /// The runs to compare are here, or cannot be had.
    Runs(Option<String>),
    /// Play the next of them.
    Observe,
}

const GLOSSARY: &str = "glossary.json";

/// The whole program is here: terms can be marked as soon as somebody knows which ones there are.
#[inline(never)]
pub fn settle(lab: &mut Lab, ask: &Ask) {
    if lab.guide.is_some() {
        return;
    }
    lab.guide = Some(Box::new(Guide {
        ask: ask.clone(),
        glossary: Text::Awaited,
        open: None,
        word: String::new(),
        scenario: String::new(),
        index: None,
        here: RefCell::default(),
        compared: runs::Compared::default(),
    }));
    // A guest in another page marks nothing: who wants to read is there for the other page.
    if lab.embed.is_none() {
        ask_for_glossary(ask);
    }
}

fn ask_for_glossary(ask: &Ask) {
    let ask = ask.clone();
    texts::load(GLOSSARY, move |text| ask.emit(super::app::Msg::Guide(Wish::Glossary(text))));
}

/// Does it.
#[inline(never)]
pub fn fulfil(lab: &mut Lab, wish: Wish) {
    if matches!(wish, Wish::Scenario(_)) {
        lab.fill_shelf();
    }
    let Some(guide) = &mut lab.guide else { return };
    match wish {
        Wish::Glossary(text) => {
            let read = text.and_then(|text| Glossary::parse(&text).ok());
            guide.glossary = read.map_or(Text::Missing, Text::Here);
        }
        Wish::Again => {
            guide.glossary = Text::Awaited;
            ask_for_glossary(&guide.ask);
        }
        Wish::Explain(term, at, by_key) => card::open(guide, term, at, by_key),
        Wish::Word(query) => guide.word = query,
        Wish::Scenario(query) => {
            guide.index.get_or_insert_with(|| search(&lab.shelf));
            guide.scenario = query;
        }
        Wish::Runs(text) => runs::arrive(guide, text),
        Wish::Observe => runs::observe_next(guide),
    }
}

/// A dialog is opened, or nothing is any more.
#[inline(never)]
pub fn turn(lab: &mut Lab, dialog: Option<Dialog>) {
    let Some(guide) = &mut lab.guide else { return };
    guide.open = None;
    guide.word.clear();
    guide.scenario.clear();
    if matches!(dialog, Some(Dialog::Words | Dialog::Runs)) && guide.glossary.here().is_none() {
        ask_for_glossary(&guide.ask);
    }
    if dialog == Some(Dialog::Runs) {
        runs::begin(guide);
    }
}

/// Closes the card, if one is open.
#[inline(never)]
pub fn close_card(lab: &mut Lab) -> bool {
    let open = lab.guide.as_mut().and_then(|guide| guide.open.take());
    let was_open = open.is_some();
    if let Some(open) = open {
        open.leave();
    }
    was_open
}

/// Whether a card is open.
pub fn is_open(lab: &Lab) -> bool {
    lab.guide.as_ref().is_some_and(|guide| guide.open.is_some())
}

/// The place of a ready scenario, which its message names.
fn place_of(name: &str) -> Option<usize> {
    presets().iter().position(|preset| preset.name == name)
}

/// Puts the focus there when the page has been drawn again.
fn focus_soon(id: &'static str) {
    gloo_timers::callback::Timeout::new(0, move || browser::focus_in_place(browser::by_id(id))).forget();
}
