//! The dialog in which one says what should be another.

use ha_lab_view::compare::{kin, offers};
use ha_lab_view::form::Page;
use yew::{Event, Html, html};

use super::super::app::{Ask, Msg, on};
use super::super::lab::{Dialog, Lab};
use super::super::panel::chosen;
use super::super::parts::text;
use super::super::styles::Styles;
use super::{STYLE, Wish};

/// Finds out what could be asked of the present run.
#[inline(never)]
pub fn prepare(lab: &mut Lab) {
    lab.fill_shelf();
    lab.offers = offers(lab.player.scenario(), lab.lang);
}

/// What can be changed, the most telling first.
#[inline(never)]
pub fn body(lab: &Lab, ask: &Ask) -> Html {
    html! {
        <div class="body" tabindex="0">
            <div class="cards">
                { for lab.offers.iter().cloned().enumerate().map(|(place, offer)| html! {
                    <button type="button" key={offer.name.clone()} data-testid={format!("offer-{place}")}
                        onclick={on(ask, Msg::Compare(Wish::With(Box::new(offer.scenario))))}>
                        <b>{ offer.name }</b><span>{ offer.explain }</span>
                    </button>
                }) }
            </div>
        </div>
    }
}

/// The ways to any other setting, and to ready scenarios with the same system.
#[inline(never)]
pub fn foot(lab: &Lab, ask: &Ask) -> Html {
    let t = lab.lang.compare();
    let (places, kin): (Vec<usize>, Vec<_>) = kin(lab.player.scenario(), &lab.shelf).unzip();
    let pick = ask.clone();
    let onchange = move |event: Event| {
        // The first line says what the list is for.
        if let Some(place) = chosen(&event).checked_sub(1).and_then(|place| places.get(place)) {
            pick.emit(Msg::Compare(Wish::Ready(*place)));
        }
    };
    html! {
        <div class="dialog-foot">
            <Styles css={STYLE} />
            <button type="button" data-testid="what-if-settings" onclick={on(ask, Msg::Open(Dialog::Settings(Page::System)))}>
                { t.others }
            </button>
            if !kin.is_empty() {
                <select data-testid="what-if-ready" data-index="0" aria-label={t.ready} title={t.ready_explain} {onchange}>
                    <option selected={true}>{ t.ready }{ "…" }</option>
                    { for kin.iter().map(|other| html! { <option>{ text(lab.lang, &other.title) }</option> }) }
                </select>
            }
        </div>
    }
}
