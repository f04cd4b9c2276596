//! The layout of the page, which features fill through [`Slot`]s.

use ha_lab_text::text;
use yew::{Callback, Html, html};

use crate::core::{Controls, Dialog, Effect, Lab, Mode, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::text::localized;
use crate::widgets::{dialog, header};

pub fn view(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    slots.top(Slot::Page).unwrap_or_else(|| match lab.env.mode {
        Mode::Embedded(controls) if lab.is_stage_only() => small_frame(lab, controls, slots),
        _ => full(lab, effects, slots),
    })
}

fn full(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    html! {
        <div class="app">
            <a class="skip" href="#stage">{ text!(lab.lang, skip_to_stage) }</a>
            <header class="head">
                { header::brand(lab.lang) }
                if lab.env.loaded { { header::nav(lab, effects) } }
                <div class="scenario">
                    { slots.top(Slot::Title).unwrap_or_else(|| title(lab)) }
                    if lab.env.loaded { { change_button(lab, effects) } }
                </div>
                if lab.env.loaded {
                    <div class="main-tools">{ slots.all(Slot::Toolbar) }</div>
                    { header::preferences(lab, effects) }
                }
            </header>
            { slots.top(Slot::AboveMain) }
            { slots.top(Slot::Main) }
            // The placeholders keep the stage in its place until the second part of the program has loaded.
            { slots.top(Slot::Panel).unwrap_or_else(|| html! { <aside class="panel" aria-busy="true"></aside> }) }
            { slots.top(Slot::Footer).unwrap_or_else(|| html! { <footer class="time" aria-busy="true"></footer> }) }
            { dialog::overlays(lab, slots) }
            <div class="sr" role="status" aria-live="polite">{ slots.top(Slot::Announcement) }</div>
        </div>
    }
}

fn small_frame(lab: &Lab, controls: Controls, slots: Slots) -> Html {
    let bar = slots.top(Slot::EmbedBar);
    html! {
        <div class={if controls == Controls::None { "guest bare" } else { "guest" }}>
            <header class="sr"><h1>{ localized(lab.lang, &lab.player.scenario().title) }</h1></header>
            { slots.top(Slot::Main) }
            if controls == Controls::Few {
                <footer class="guest-bar" aria-busy={bar.is_none().to_string()}>{ bar }</footer>
            }
            <div class="sr" role="status" aria-live="polite">{ slots.top(Slot::Announcement) }</div>
        </div>
    }
}

fn title(lab: &Lab) -> Html {
    let scenario = lab.player.scenario();
    let title = localized(lab.lang, &scenario.title);
    let title = if title.is_empty() { text!(lab.lang, own_system) } else { title };
    html! { <h1 title={localized(lab.lang, &scenario.story).to_owned()}>{ title }</h1> }
}

fn change_button(lab: &Lab, effects: &Callback<Effect>) -> Html {
    Button { test_id: "scenario-open".into(), text: text!(lab.lang, change), class: "small-text", ..Button::default() }
        .html(effects, Effect::Open(Dialog::Scenarios))
}
