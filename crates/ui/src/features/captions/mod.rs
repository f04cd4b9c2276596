//! An author's captions and highlights on the stage.

use std::convert::Infallible;

use ha_lab_text::{text, unbroken};
use ha_lab_view::playback::captions;
use ha_lab_view::stage::spotlight;
use yew::{Html, html};

use crate::core::{Dialog, Effect, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::styles::{Styles, position_style};
use crate::widgets::text::localized;

const STYLES: &str = include_str!("../../../../../assets/styles/captions.css");

#[derive(Default)]
pub struct Captions;

impl Feature for Captions {
    type Msg = Infallible;

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, _: Slots) -> Option<Html> {
        match slot {
            // A lesson has its own text and subject, and a comparison is about another run.
            _ if lab.env().is_lesson || lab.is_half() => None,
            Slot::Caption => captions::all(lab.player().scenario(), lab.lang()).next().map(|_| caption(lab, link)),
            Slot::PictureMarks if !lab.player().scenario().captions.is_empty() => Some(highlight(lab)),
            _ => None,
        }
    }
}

/// Renders the caption. The full lab keeps its own below the author's, because the settings may have changed there.
fn caption(lab: &Lab, link: &Link<Infallible>) -> Html {
    let (player, lang) = (lab.player(), lab.lang());
    let authored = captions::caption(player, lang);
    let own = || unbroken(&lab.narration().caption.text(lang, lab.names()));
    let spacer = |text| html! { <p class="sentence spacer" data-verbatim="">{ unbroken(text) }</p> };
    let about = Button { test_id: "story".into(), class: "quiet", text: text!(lang, read_story), ..Button::default() };
    html! {
        <section class="caption authored">
            <Styles css={STYLES} />
            <p class="sentence" data-testid="authored-caption" data-verbatim="" aria-live="polite">{ authored.map(unbroken) }</p>
            if authored.is_none() && !lab.plan().is_minimal() { <p class="sentence" data-testid="caption">{ own() }</p> }
            <>{ for captions::all(player.scenario(), lang).map(spacer) }</>
            if !lab.is_small_frame() {
                <div class="below">
                    if authored.is_some() { <p data-testid="caption">{ own() }</p> }
                    if !localized(lang, &player.scenario().story).is_empty() {
                        { about.html(&link.effects, Effect::Open(Dialog::Description)) }
                    }
                </div>
            }
        </section>
    }
}

fn highlight(lab: &Lab) -> Html {
    let outlines = spotlight::outlines(lab.plan(), &captions::highlighted(lab.player()));
    html! {
        <div class="spotlight" aria-hidden="true">
            <Styles css={STYLES} />
            if !outlines.is_empty() { <svg><path d={spotlight::veil(lab.plan(), &outlines)} /></svg> }
            { for outlines.iter().map(|rect| html! { <div data-testid="highlight" style={position_style(*rect)}></div> }) }
        </div>
    }
}

#[cfg(test)]
mod page_tests;
