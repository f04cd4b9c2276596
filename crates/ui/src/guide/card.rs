//! The card about a term: what it is, what real systems call it, and the scenario that shows it.

use ha_lab_engine::scenario::{parse, presets};
use ha_lab_view::guide::{SYSTEMS, Sign, Term, signs};
use ha_lab_view::whole;
use web_sys::Element;
use yew::{Html, html};

use super::super::app::{Ask, Msg};
use super::super::browser;
use super::super::icons::Icon;
use super::super::lab::{Dialog, Lab};
use super::super::parts::{Button, text};
use super::{Guide, focus_soon, place_of, terms};

/// How wide it is, if the window is no narrower; and how far it keeps from the edges, and from its term.
const WIDTH: f64 = 348.0;
const EDGE: f64 = 8.0;
const GAP: f64 = 6.0;

/// A card that is open.
pub struct Open {
    term: usize,
    /// The term that was chosen; the focus goes back there, if it came from there.
    from: Element,
    by_key: bool,
    style: String,
}

impl Open {
    /// The card is closed.
    pub fn leave(self) {
        let is_in_dialog = self.from.closest("dialog").is_ok_and(|dialog| dialog.is_some());
        // After a click the keys belong to the stage again.
        let to = if self.by_key || is_in_dialog { Some(self.from) } else { browser::by_id("stage") };
        browser::focus_in_place(to);
    }
}

/// Opens the card of a term. One that stands in a card takes its place.
pub fn open(guide: &mut Guide, term: usize, from: Element, by_key: bool) {
    match &mut guide.open {
        Some(open) => open.term = term,
        None => guide.open = Some(Open { term, style: place(&from), from, by_key }),
    }
    focus_soon("word");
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
#[inline(never)]
pub fn card(lab: &Lab, ask: &Ask) -> Html {
    let Some(guide) = &lab.guide else { return html! {} };
    let found = guide.open.as_ref().zip(guide.glossary.here());
    let Some((open, term)) = found.and_then(|(open, glossary)| Some((open, glossary.terms.get(open.term)?))) else {
        return html! {};
    };
    let w = lab.lang.guide();
    let name = text(lab.lang, &term.name);
    let close = super::super::app::on(ask, Msg::Close);
    html! {
        <>
            <div class="w-veil" onclick={close}></div>
            <section id="word" class="w-card" data-testid="word" role="dialog" aria-label={name.to_owned()} tabindex="-1"
                style={open.style.clone()}>
                <h3>{ name.to_owned() }</h3>
                { about(lab, term) }
                <div class="w-foot">
                    { watch(lab, &term.scenario, ask) }
                    if lab.dialog != Some(Dialog::Words) {
                        { Button { test: "word-all".into(), class: "quiet small-text", text: w.all_words, ..Button::default() }
                            .html(ask, Msg::Open(Dialog::Words)) }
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
    let said = ha_lab_text::unbroken(text(lab.lang, &term.text));
    if lab.dialog == Some(Dialog::Words) {
        html! { { said } }
    } else {
        terms(lab, &said)
    }
}

/// A button that plays the scenario.
pub fn watch(lab: &Lab, name: &str, ask: &Ask) -> Html {
    let Some(place) = place_of(name) else { return html! {} };
    let title = match lab.shelf.get(place) {
        Some(scenario) => text(lab.lang, &scenario.title).to_owned(),
        None => {
            parse(presets()[place].json).map_or_else(|_| String::new(), |read| text(lab.lang, &read.title).to_owned())
        }
    };
    html! {
        <button type="button" class="w-watch" data-testid={format!("watch-{name}")} title={lab.lang.guide().watch}
            onclick={super::super::app::on(ask, Msg::Preset(place))}>{ Icon::Play.sized(12) }{ title }</button>
    }
}

/// A tiny picture: a line for each machine. Words beside it say the same.
fn picture(lines: &[String]) -> Html {
    let cell = |sign: Sign| match sign {
        Sign::Empty => html! { <i></i> },
        Sign::Well => html! { <i class="well"></i> },
        Sign::Down => html! { <i class="down"></i> },
        Sign::Unsure => html! { <i class="unsure"></i> },
        Sign::Dot => html! { <i class="dot"></i> },
        Sign::Letter(letter) => html! { <i class="own">{ letter }</i> },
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
