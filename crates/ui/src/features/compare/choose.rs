//! The dialog in which one says what should be another.

use ha_lab_view::compare::{Alternative, similar_scenarios};
use ha_lab_view::form::Page;
use yew::{Callback, Event, Html, html};

use super::STYLE;
use crate::core::{Dialog, Effect, Lab, builtin_scenarios};
use crate::widgets::button::on;
use crate::widgets::form::selected_index;
use crate::widgets::styles::Styles;
use crate::widgets::text::localized;

/// What can be changed, the most telling first.
pub fn body(offers: &[Alternative], effects: &Callback<Effect>) -> Html {
    html! {
        <div class="body" tabindex="0">
            <div class="cards">
                { for offers.iter().cloned().enumerate().map(|(place, offer)| html! {
                    <button type="button" key={offer.name.clone()} data-testid={format!("offer-{place}")}
                        onclick={on(effects, Effect::Compare(Box::new(offer.scenario)))}>
                        <b>{ offer.name }</b><span>{ offer.explain }</span>
                    </button>
                }) }
            </div>
        </div>
    }
}

/// The ways to any other setting, and to ready scenarios with the same system.
pub fn footer(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = lab.lang.compare();
    let (places, kin): (Vec<usize>, Vec<_>) = similar_scenarios(lab.player.scenario(), builtin_scenarios()).unzip();
    let pick = effects.clone();
    let onchange = move |event: Event| {
        // The first line says what the list is for.
        if let Some(place) = selected_index(&event).checked_sub(1).and_then(|place| places.get(place)) {
            pick.emit(Effect::Compare(Box::new(builtin_scenarios()[*place].clone())));
        }
    };
    html! {
        <div class="dialog-foot">
            <Styles css={STYLE} />
            <button type="button" data-testid="what-if-settings" onclick={on(effects, Effect::Open(Dialog::Settings(Page::System)))}>
                { t.others }
            </button>
            if !kin.is_empty() {
                <select data-testid="what-if-ready" data-index="0" aria-label={t.ready} title={t.ready_explain} {onchange}>
                    <option selected={true}>{ t.ready }{ "…" }</option>
                    { for kin.iter().map(|other| html! { <option>{ localized(lab.lang, &other.title) }</option> }) }
                </select>
            }
        </div>
    }
}
