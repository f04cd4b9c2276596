//! The "What if" dialog, in which the user chooses the second run.

use ha_lab_view::forms::settings::Page;
use ha_lab_view::results::compare::{Alternative, Suggestions, similar_scenarios};
use yew::{Callback, Event, Html, html};

use super::STYLE;
use crate::core::{Dialog, Effect, Lab, builtin_scenarios};
use crate::widgets::button::on;
use crate::widgets::form::selected_index;
use crate::widgets::styles::Styles;
use crate::widgets::text::localized;

/// Renders the changes to try, starting with the settings behind the outage.
pub fn body(suggestions: &Suggestions, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = lab.lang().compare();
    let Suggestions { behind_outage, others, .. } = suggestions;
    let card = |index: usize, alternative: &Alternative, text: &str| {
        html! {
            <button type="button" key={index} data-testid={format!("offer-{index}")}
                onclick={on(effects, Effect::CompareChange(Box::new(alternative.clone()), None))}>
                <b>{ alternative.name.clone() }</b><span>{ text.to_owned() }</span>
            </button>
        }
    };
    html! {
        <div class="body" tabindex="0">
            <p class="w-experiments" data-testid="what-if-note">{ suggestions.note(lab.lang()) }</p>
            if !behind_outage.is_empty() {
                <h3>{ t.behind_outage }</h3>
                <div class="cards" data-testid="behind-outage">
                    { for behind_outage.iter().enumerate().map(|(index, (alternative, share))| card(index, alternative, share)) }
                </div>
                <h3>{ t.other_changes }</h3>
            }
            <div class="cards">
                { for others.iter().zip(behind_outage.len()..).map(|(other, index)| card(index, other, other.explain)) }
            </div>
        </div>
    }
}

/// Renders a button for the other settings, and a list of the built-in scenarios with the same system.
pub fn footer(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = lab.lang().compare();
    let (indexes, similar): (Vec<usize>, Vec<_>) =
        similar_scenarios(lab.player().scenario(), builtin_scenarios()).unzip();
    let on_pick = effects.clone();
    let onchange = move |event: Event| {
        // The first option is a placeholder.
        if let Some(index) = selected_index(&event).checked_sub(1).and_then(|index| indexes.get(index)) {
            on_pick.emit(Effect::Compare(Box::new(builtin_scenarios()[*index].clone())));
        }
    };
    html! {
        <div class="dialog-foot">
            <Styles css={STYLE} />
            <button type="button" data-testid="what-if-settings" onclick={on(effects, Effect::Open(Dialog::Settings(Page::System)))}>
                { t.others }
            </button>
            if !similar.is_empty() {
                <select data-testid="what-if-ready" data-index="0" aria-label={t.ready} title={t.ready_explain} {onchange}>
                    <option selected={true}>{ t.ready }{ "…" }</option>
                    { for similar.iter().map(|other| html! { <option data-verbatim="">{ localized(lab.lang(), &other.title) }</option> }) }
                </select>
            }
        </div>
    }
}
