//! The card that explains a term: its definition, its names in real systems, and a scenario that shows it.

use ha_lab_view::guide::{PictureCell, SYSTEMS, Term, signs};
use ha_lab_view::whole;
use web_sys::Element;
use yew::{Html, html};

use super::{Glossary, Msg};
use crate::browser;
use crate::core::{Dialog, Effect, Lab, Link};
use crate::widgets::button::{Button, on, scenario_button};
use crate::widgets::terms::terms;
use crate::widgets::text::localized;

/// How wide it is, if the window is no narrower; and how far it keeps from the edges, and from its term.
const WIDTH: f64 = 348.0;
const EDGE: f64 = 8.0;
const GAP: f64 = 6.0;

/// A card that is open.
pub struct Open {
    pub term: usize,
    /// The term that was chosen; the focus goes back there, if it came from there.
    from: Element,
    by_key: bool,
    style: String,
}

impl Open {
    /// Returns the card for the term in the element `from`.
    pub fn new(term: usize, from: Element, by_key: bool) -> Self {
        Self { term, style: place(&from), from, by_key }
    }

    /// The card is closed.
    pub fn leave(self) {
        let is_in_dialog = self.from.closest("dialog").is_ok_and(|dialog| dialog.is_some());
        // After a click the keys belong to the stage again.
        let to = if self.by_key || is_in_dialog { Some(self.from) } else { browser::by_id("stage") };
        browser::focus_in_place(to);
    }
}

/// Below the term or above it, where there is more room, and inside of the window.
fn place(from: &Element) -> String {
    let (at, (width, height)) = (from.get_bounding_client_rect(), browser::viewport());
    let own = WIDTH.min(width - 2.0 * EDGE);
    let left = at.left().clamp(EDGE, (width - own - EDGE).max(EDGE));
    let (above, below) = (at.top(), height - at.bottom());
    let (side, offset, room) =
        if below >= above { ("top", at.bottom() + GAP, below) } else { ("bottom", height - at.top() + GAP, above) };
    let [left, own, offset, room] = [left, own, offset, room - GAP - EDGE].map(whole);
    format!("left:{left}px;width:{own}px;{side}:{offset}px;max-height:{room}px")
}

/// The card, if one is open. It belongs to the dialog that is open, or to the page.
pub fn view(state: &Glossary, lab: &Lab, link: &Link<Msg>) -> Html {
    let found = state.open.as_ref().zip(state.terms.here());
    let Some((open, term)) = found.and_then(|(open, glossary)| Some((open, glossary.terms.get(open.term)?))) else {
        return html! {};
    };
    let w = lab.lang.guide();
    let name = localized(lab.lang, &term.name);
    let close = on(&link.effects, Effect::CloseTopmost);
    html! {
        <>
            <div class="w-veil" onclick={close}></div>
            <section id="word" class="w-card" data-testid="word" role="dialog" aria-label={name.to_owned()} tabindex="-1"
                style={open.style.clone()}>
                <h3>{ name.to_owned() }</h3>
                { about(lab, term) }
                <div class="w-foot">
                    { scenario_button(lab, &term.scenario, &link.effects) }
                    if lab.dialog != Some(Dialog::Glossary) {
                        { Button { test_id: "word-all".into(), class: "quiet small-text", text: w.all_words, ..Button::default() }
                            .html(&link.effects, Effect::Open(Dialog::Glossary)) }
                    }
                </div>
            </section>
        </>
    }
}

/// What is said of a term, here and in the list.
pub fn about(lab: &Lab, term: &Term) -> Html {
    let called: Vec<_> = SYSTEMS.iter().filter_map(|system| Some((*system, term.called.get(*system)?))).collect();
    html! {
        <>
            <p>{ others(lab, term) }</p>
            if !term.picture.is_empty() { { picture(&term.picture) } }
            if !called.is_empty() {
                <dl class="w-called" aria-label={lab.lang.guide().called}>
                    { for called.into_iter().map(|(system, name)| html! { <div><dt>{ system }</dt><dd>{ name.clone() }</dd></div> }) }
                </dl>
            }
        </>
    }
}

/// Its text, in which other terms are marked, as long as a card can follow a card.
fn others(lab: &Lab, term: &Term) -> Html {
    let said = ha_lab_text::unbroken(localized(lab.lang, &term.text));
    if lab.dialog == Some(Dialog::Glossary) {
        html! { { said } }
    } else {
        terms(lab, &said)
    }
}

/// A tiny picture: a line for each machine. Words beside it say the same.
fn picture(lines: &[String]) -> Html {
    let cell = |sign: PictureCell| match sign {
        PictureCell::Empty => html! { <i></i> },
        PictureCell::Well => html! { <i class="well"></i> },
        PictureCell::Down => html! { <i class="down"></i> },
        PictureCell::Unsure => html! { <i class="unsure"></i> },
        PictureCell::Dot => html! { <i class="dot"></i> },
        PictureCell::Letter(letter) => html! { <i class="own">{ letter }</i> },
    };
    html! {
        <div class="w-picture" aria-hidden="true">
            { for lines.iter().map(|line| {
                let (whose, cells) = signs(line);
                html! { <p><b>{ whose.to_owned() }</b>{ for cells.into_iter().map(cell) }</p> }
            }) }
        </div>
    }
}
