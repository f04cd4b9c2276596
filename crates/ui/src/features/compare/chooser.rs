//! The suggested comparisons, a section of Settings.

use ha_lab_view::results::compare::{Alternative, Suggestions, similar_scenarios};
use yew::{Callback, Event, Html, html};

use crate::core::{Effect, Lab, builtin_scenarios};
use crate::widgets::button::on;
use crate::widgets::form::selected_index;
use crate::widgets::styles::Styles;
use crate::widgets::text::localized;

/// Renders the changes to try, starting with the settings behind the outage.
pub fn view(suggestions: &Suggestions, lab: &Lab, effects: &Callback<Effect>) -> Html {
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
        <div class="w-suggestions" data-testid="suggestions">
            <Styles css={super::STYLE} />
            <p>{ t.explain }</p>
            <p class="w-experiments" data-testid="what-if-note">{ suggestions.note(lab.lang()) }</p>
            if !behind_outage.is_empty() {
                <h2>{ t.behind_outage }</h2>
                <div class="cards" data-testid="behind-outage">
                    { for behind_outage.iter().enumerate().map(|(index, (alternative, share))| card(index, alternative, share)) }
                </div>
                <h2>{ t.other_changes }</h2>
            }
            <div class="cards">
                { for others.iter().zip(behind_outage.len()..).map(|(other, index)| card(index, other, other.explain)) }
            </div>
            { builtin(lab, effects) }
        </div>
    }
}

/// Renders the list of the built-in scenarios with the same system.
fn builtin(lab: &Lab, effects: &Callback<Effect>) -> Html {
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
        if !similar.is_empty() {
            <select data-testid="what-if-ready" data-index="0" aria-label={t.ready} title={t.ready_explain} {onchange}>
                <option selected={true}>{ t.ready }{ "…" }</option>
                { for similar.iter().map(|other| html! { <option data-verbatim="">{ localized(lab.lang(), &other.title) }</option> }) }
            </select>
        }
    }
}
