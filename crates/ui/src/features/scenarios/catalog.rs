//! The built-in scenarios, grouped by question, with a search in both languages.

use ha_lab_engine::scenario::{Scenario, presets};
use ha_lab_text::guide::{level, minutes};
use ha_lab_view::edit::blank_scenario;
use ha_lab_view::guide::{CatalogEntry, catalog_entry, minutes as minutes_of, questions};
use yew::{Callback, Html, InputEvent, html};

use super::next_step::Position;
use super::{Msg, Scenarios, own_systems};
use crate::core::{Dialog, Effect, Lab, Link, builtin_index, builtin_scenarios};
use crate::widgets::button::on;
use crate::widgets::dialog;
use crate::widgets::form::input_value;
use crate::widgets::icons::Icon;
use crate::widgets::text::localized;

/// The maximum number of search results. Beyond that, a more specific query is the better way to find one.
const MAX_RESULTS: usize = 12;

/// Renders the dialog's body. `errors` lists the problems of the last opened file.
pub fn view(state: &Scenarios, lab: &Lab, errors: Html, link: &Link<Msg>) -> Html {
    let w = lab.lang().guide();
    let effects = &link.effects;
    let on_search = link.clone();
    let oninput = move |event: InputEvent| on_search.emit(Msg::Search(input_value(&event)));
    let has_query = !state.query.trim().is_empty();
    html! {
        <>
            <div class="w-seek">
                <input type="text" id={dialog::SEARCH} data-testid="scenario-search" autocomplete="off" spellcheck="false"
                    value={state.query.clone()} placeholder={w.find_scenario} aria-label={w.find_scenario} {oninput} />
            </div>
            <div class="body w-ways" data-testid="scenarios">
                { errors }
                if has_query {
                    { search_results(state, lab, effects) }
                } else {
                    { own_systems::view(&state.own, lab, &link.reform(Msg::Own)) }
                    { groups(state.position(lab), lab, effects) }
                }
            </div>
        </>
    }
}

/// Renders the best matches, with their descriptions to help the user choose.
fn search_results(state: &Scenarios, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let w = lab.lang().guide();
    let found = state.index.as_ref().map(|index| index.find(&state.query)).unwrap_or_default();
    html! {
        <>
            <h3><span role="status">{ if found.is_empty() { w.no_scenario } else { w.found } }</span></h3>
            <div class="cards w-told" data-testid="found">
                { for found.into_iter().take(MAX_RESULTS).map(|index| card(lab, index, true, effects)) }
            </div>
        </>
    }
}

fn groups(current: &Position, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let w = lab.lang().guide();
    let next = current.next.as_ref().map(|(index, _)| *index);
    let current_name = current.index.map(|index| presets()[index].name);
    html! {
        <>
            <div class="cards w-told">{ blank(lab, effects) }</div>
            if let Some(next) = next {
                <h3>{ w.next_up }</h3>
                <div class="cards w-told">{ card(lab, next, true, effects) }</div>
            }
            { for questions().iter().enumerate().map(|(number, question)| {
                let is_current = question.scenarios.iter().any(|entry| Some(&*entry.name) == current_name);
                let indices = question.scenarios.iter().filter_map(|entry| builtin_index(&entry.name));
                html! {
                    // On a phone, only the current group is expanded, because the whole list would be too long.
                    <details key={number} open={!lab.env().narrow || is_current} data-testid={format!("question-{number}")}>
                        <summary>
                            <h3>{ localized(lab.lang(), &question.ask).to_owned() }</h3>
                            <span>{ question.scenarios.len() }</span>
                        </summary>
                        <div class="cards">
                            { for indices.map(|index| card(lab, index, false, effects)) }
                            if question.scenarios.iter().any(|entry| entry.name == "no-copies") { { compare(lab, effects) } }
                        </div>
                    </details>
                }
            }) }
        </>
    }
}

/// Renders the button that starts a blank system.
fn blank(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = lab.lang().edit();
    html! {
        <button type="button" data-testid="blank-system" onclick={on(effects, Effect::Build(Box::new(blank_scenario())))}>
            <b>{ t.blank }</b><span>{ t.blank_explain }</span>
        </button>
    }
}

/// Renders the button that opens the comparison of five designs.
fn compare(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let w = lab.lang().guide();
    html! {
        <button type="button" class="w-compare" data-testid="runs-open" title={w.runs_explain}
            onclick={on(effects, Effect::Open(Dialog::Designs))}>
            <b>{ w.runs }</b><span class="w-facts">{ w.runs_compare }{ Icon::Right.sized(12) }</span>
        </button>
    }
}

/// Renders the button for the built-in scenario with this index.
fn card(lab: &Lab, index: usize, shows_description: bool, effects: &Callback<Effect>) -> Html {
    let (Some(preset), Some(scenario)) = (presets().get(index), builtin_scenarios().get(index)) else {
        return html! {};
    };
    let description = localized(lab.lang(), &scenario.story);
    html! {
        <button type="button" key={preset.name} data-testid={format!("preset-{}", preset.name)}
            title={(!shows_description).then(|| description.to_owned())}
            aria-current={(scenario == lab.player().scenario()).then_some("true")} onclick={on(effects, Effect::LoadBuiltin(index))}>
            <b>{ localized(lab.lang(), &scenario.title).to_owned() }</b>
            if shows_description { <span>{ description.to_owned() }</span> }
            { catalog_entry(preset.name).map_or_else(|| html! {}, |entry| facts(lab, entry, scenario)) }
        </button>
    }
}

/// Renders a scenario's difficulty and duration.
fn facts(lab: &Lab, entry: &CatalogEntry, scenario: &Scenario) -> Html {
    html! {
        <span class="w-facts">
            <i class="w-level" aria-hidden="true">
                { for (1..=3).map(|step| html! { <i class={if step <= entry.level { "on" } else { "" }}></i> }) }
            </i>
            { level(lab.lang(), entry.level) }{ " · " }{ minutes(lab.lang(), minutes_of(scenario)) }
        </span>
    }
}
