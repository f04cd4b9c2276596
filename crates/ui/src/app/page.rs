//! The layout of the page, which features fill through [`Slot`]s.

use ha_lab_text::text;
use yew::{Callback, Html, html};

use crate::core::{Dialog, Effect, Lab, Slot, Slots};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;
use crate::widgets::terms::terms_style;
use crate::widgets::text::localized;
use crate::widgets::{dialog, header};

pub fn view(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    html! {
        <div class={class_list(&[("app", true), ("simple", !lab.details()), ("wide", !lab.has_panel())])}>
            <a class="skip" href="#stage">{ text!(lab.lang(), skip_to_stage) }</a>
            <header class="head">
                { header::brand(lab.lang()) }
                if lab.env().loaded { { header::nav(lab, effects) } }
                <div class="scenario">{ slots.top(Slot::Title).unwrap_or_else(|| title(lab, effects)) }</div>
                if lab.env().loaded {
                    { terms_style() }
                    if lab.details() { <div class="main-tools">{ slots.all(Slot::Toolbar) }</div> }
                    { header::preferences(lab, effects) }
                }
            </header>
            { slots.top(Slot::AboveMain) }
            { slots.top(Slot::Main) }
            // The placeholders keep the stage in its place until the second part of the program has loaded.
            if let Some(text) = slots.top(Slot::TextView) {
                { text }
            } else if lab.has_panel() {
                { slots.top(Slot::Panel).unwrap_or_else(|| html! { <aside class="panel" aria-busy="true"></aside> }) }
            }
            { slots.top(Slot::Footer).unwrap_or_else(|| html! { <footer class="time" aria-busy="true"></footer> }) }
            { dialog::overlays(lab, slots) }
            <div class="sr" role="status" aria-live="polite">{ slots.top(Slot::Announcement) }</div>
        </div>
    }
}

/// Renders the scenario's title, which opens the list of scenarios.
fn title(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let title = localized(lab.lang(), &lab.player().scenario().title);
    let title = if title.is_empty() { text!(lab.lang(), own_system) } else { title };
    html! {
        <h1>
            <button type="button" data-testid="scenario-open" title={text!(lab.lang(), choose_scenario)} disabled={!lab.env().loaded}
                onclick={on(effects, Effect::Open(Dialog::Scenarios))}><span>{ title }</span>{ Icon::Down.sized(12) }</button>
        </h1>
    }
}
