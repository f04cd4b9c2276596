//! The layout of the page, which features fill through [`Slot`]s.

use ha_lab_text::text;
use yew::{Callback, Html, html};

use crate::core::{Dialog, Effect, Lab, Slot, Slots};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::terms::terms_style;
use crate::widgets::text::localized;
use crate::widgets::{dialog, header, loading};

pub fn view(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    html! {
        <div class="app">
            <a class="skip" href="#stage">{ text!(lab.lang(), skip_to_stage) }</a>
            <header class="head">
                { header::brand(lab.lang()) }
                { header::nav(lab, effects) }
                <div class="scenario">{ slots.top(Slot::Title).unwrap_or_else(|| title(lab, effects)) }</div>
                { terms_style() }
                { header::preferences(lab, effects) }
            </header>
            { slots.top(Slot::Main) }
            // Yew matches children by position. Without a placeholder, opening the panel would replace the header and the stage.
            { slots.top(Slot::Panel).unwrap_or_default() }
            { slots.top(Slot::Footer) }
            { dialog::overlays(lab, slots) }
            <div class="sr" role="status" aria-live="polite">{ slots.top(Slot::Announcement) }</div>
        </div>
    }
}

/// Renders the page while the code for its address is loading.
pub fn before_start(lab: &Lab, effects: &Callback<Effect>) -> Html {
    html! {
        <div class="app" key="before-start">
            if !lab.is_embedded() { <header class="head" inert=true>{ header::brand(lab.lang()) }{ header::nav(lab, effects) }</header> }
            { loading::notice(lab, effects) }
        </div>
    }
}

/// Renders the scenario's title, which opens the list of scenarios.
fn title(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let title = localized(lab.lang(), &lab.player().scenario().title);
    let title = if title.is_empty() { text!(lab.lang(), own_system) } else { title };
    html! {
        <h1>
            <button type="button" data-testid="scenario-open" title={text!(lab.lang(), choose_scenario)}
                onclick={on(effects, Effect::Open(Dialog::Scenarios))}><span>{ title }</span>{ Icon::Down.sized(12) }</button>
        </h1>
    }
}
