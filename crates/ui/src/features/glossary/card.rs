//! The card that explains a term: its definition, its names in real systems, and a scenario that shows it.

use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::guide::{PictureCell, SYSTEMS, Term, signs};
use web_sys::Element;
use yew::{Html, html};

use super::{Glossary, Msg};
use crate::browser;
use crate::core::{Dialog, Effect, Lab, Link};
use crate::widgets::button::{Button, on, scenario_button};
use crate::widgets::terms::terms;
use crate::widgets::text::localized;

/// The card's maximum width, its distance from the window's edges, and its distance from the term.
const WIDTH: f64 = 348.0;
const EDGE: f64 = 8.0;
const GAP: f64 = 6.0;

/// An open card.
pub struct OpenCard {
    pub term: usize,
    /// The term's element, which gets the focus back if the keyboard opened the card or the term is in a dialog.
    anchor: Element,
    by_key: bool,
    style: String,
}

impl OpenCard {
    /// Returns the card for the term in the element `from`.
    pub fn new(term: usize, anchor: Element, by_key: bool) -> Self {
        Self { term, style: position_style(&anchor), anchor, by_key }
    }

    /// Restores the focus when the card closes.
    pub fn restore_focus(self) {
        let is_in_dialog = self.anchor.closest("dialog").is_ok_and(|dialog| dialog.is_some());
        // After a click, the focus goes to the stage, so that the shortcuts work.
        let to = if self.by_key || is_in_dialog { Some(self.anchor) } else { browser::by_id("stage") };
        browser::focus_in_place(to);
    }
}

/// Returns the style that places the card inside the window: below or above the term, wherever there is more room.
fn position_style(anchor: &Element) -> String {
    let (at, (width, height)) = (anchor.get_bounding_client_rect(), browser::viewport());
    let card_width = WIDTH.min(width - 2.0 * EDGE);
    let left = at.left().clamp(EDGE, (width - card_width - EDGE).max(EDGE));
    let (above, below) = (at.top(), height - at.bottom());
    let (side, offset, room) =
        if below >= above { ("top", at.bottom() + GAP, below) } else { ("bottom", height - at.top() + GAP, above) };
    let [left, card_width, offset, room] = [left, card_width, offset, room - GAP - EDGE].map(whole);
    format!("left:{left}px;width:{card_width}px;{side}:{offset}px;max-height:{room}px")
}

/// Renders the card, if one is open.
pub fn view(state: &Glossary, lab: &Lab, link: &Link<Msg>) -> Html {
    let found = state.open.as_ref().zip(state.terms.get());
    let Some((open, term)) = found.and_then(|(open, glossary)| Some((open, glossary.terms.get(open.term)?))) else {
        return html! {};
    };
    let w = lab.lang().guide();
    let name = localized(lab.lang(), &term.name);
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
                    if lab.dialog() != Some(Dialog::Glossary) {
                        { Button { test_id: "word-all".into(), class: "quiet small-text", text: w.all_words, ..Button::default() }
                            .html(&link.effects, Effect::Open(Dialog::Glossary)) }
                    }
                </div>
            </section>
        </>
    }
}

/// Renders a term's definition, illustration and names in real systems, for the card and the list.
pub fn about(lab: &Lab, term: &Term) -> Html {
    let called: Vec<_> = SYSTEMS.iter().filter_map(|system| Some((*system, term.called.get(*system)?))).collect();
    html! {
        <>
            <p>{ definition(lab, term) }</p>
            if !term.picture.is_empty() { { picture(&term.picture) } }
            if !called.is_empty() {
                <dl class="w-called" aria-label={lab.lang().guide().called}>
                    { for called.into_iter().map(|(system, name)| html! { <div><dt>{ system }</dt><dd>{ name.clone() }</dd></div> }) }
                </dl>
            }
        </>
    }
}

/// Renders a term's definition. Other terms in it are linked, except in the list of all terms.
fn definition(lab: &Lab, term: &Term) -> Html {
    let text = ha_lab_text::unbroken(localized(lab.lang(), &term.text));
    if lab.dialog() == Some(Dialog::Glossary) {
        html! { { text } }
    } else {
        terms(lab, &text)
    }
}

/// Renders a small illustration with one row per machine. Screen readers skip it, because the definition says the same.
fn picture(lines: &[String]) -> Html {
    let cell = |symbol: PictureCell| match symbol {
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
                let (machine, cells) = signs(line);
                html! { <p><b>{ machine.to_owned() }</b>{ for cells.into_iter().map(cell) }</p> }
            }) }
        </div>
    }
}
