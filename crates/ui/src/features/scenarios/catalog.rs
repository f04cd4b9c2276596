//! The built-in scenarios, grouped by question, with a search in both languages.

use ha_lab_engine::scenario::{Scenario, presets};
use ha_lab_text::guide::{level, minutes};
use ha_lab_view::guide::{CatalogEntry, catalog_entry, minutes as minutes_of, questions};
use yew::{Callback, Html, InputEvent, html};

use super::next_step::Here;
use super::{Msg, Scenarios};
use crate::core::{Dialog, Effect, Lab, Link, builtin_index, builtin_scenarios};
use crate::widgets::button::on;
use crate::widgets::dialog;
use crate::widgets::form::input_value;
use crate::widgets::icons::Icon;
use crate::widgets::text::localized;

/// Most results that are shown: whoever has to read more had better ask for something else.
const RESULTS: usize = 12;

/// What the dialog shows; `errors` says what is wrong with the file that was opened.
pub fn view(state: &Scenarios, lab: &Lab, errors: Html, link: &Link<Msg>) -> Html {
    let w = lab.lang.guide();
    let effects = &link.effects;
    let typing = link.clone();
    let oninput = move |event: InputEvent| typing.emit(Msg::Search(input_value(&event)));
    let is_searched = !state.query.trim().is_empty();
    html! {
        <>
            <div class="w-seek">
                <input type="text" id={dialog::SEARCH} data-testid="scenario-search" autocomplete="off" spellcheck="false"
                    value={state.query.clone()} placeholder={w.find_scenario} aria-label={w.find_scenario} {oninput} />
            </div>
            <div class="body w-ways" data-testid="scenarios">
                { errors }
                if is_searched { { found(state, lab, effects) } } else { { all(state.here(lab), lab, effects) } }
            </div>
        </>
    }
}

/// The best ones, with their stories: one has to be chosen among them.
fn found(state: &Scenarios, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let w = lab.lang.guide();
    let found = state.index.as_ref().map(|index| index.find(&state.query)).unwrap_or_default();
    html! {
        <>
            <h3><span role="status">{ if found.is_empty() { w.no_scenario } else { w.found } }</span></h3>
            <div class="cards w-told" data-testid="found">
                { for found.into_iter().take(RESULTS).map(|place| card(lab, place, true, effects)) }
            </div>
        </>
    }
}

fn all(current: &Here, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let w = lab.lang.guide();
    let next = current.next.as_ref().map(|(index, _)| *index);
    let here = current.place.map(|place| presets()[place].name);
    html! {
        <>
            if let Some(next) = next {
                <h3>{ w.next_up }</h3>
                <div class="cards w-told">{ card(lab, next, true, effects) }</div>
            }
            { for questions().iter().enumerate().map(|(number, question)| {
                let is_here = question.scenarios.iter().any(|way| Some(&*way.name) == here);
                let ways = question.scenarios.iter().filter_map(|way| builtin_index(&way.name));
                html! {
                    // On a phone all of them together would be a wall again.
                    <details key={number} open={!lab.env.narrow || is_here} data-testid={format!("question-{number}")}>
                        <summary><h3>{ localized(lab.lang, &question.ask).to_owned() }</h3><span>{ question.scenarios.len() }</span></summary>
                        <div class="cards">
                            { for ways.map(|place| card(lab, place, false, effects)) }
                            if question.scenarios.iter().any(|way| way.name == "no-copies") { { compare(lab, effects) } }
                        </div>
                    </details>
                }
            }) }
        </>
    }
}

/// The way to the runs that are compared.
fn compare(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let w = lab.lang.guide();
    html! {
        <button type="button" class="w-compare" data-testid="runs-open" title={w.runs_explain} onclick={on(effects, Effect::Open(Dialog::Designs))}>
            <b>{ w.runs }</b><span class="w-facts">{ w.runs_compare }{ Icon::Right.sized(12) }</span>
        </button>
    }
}

/// A scenario to choose.
fn card(lab: &Lab, place: usize, tells: bool, effects: &Callback<Effect>) -> Html {
    let (Some(preset), Some(scenario)) = (presets().get(place), builtin_scenarios().get(place)) else {
        return html! {};
    };
    let story = localized(lab.lang, &scenario.story);
    html! {
        <button type="button" key={preset.name} data-testid={format!("preset-{}", preset.name)} title={(!tells).then(|| story.to_owned())}
            aria-current={(scenario == lab.player.scenario()).then_some("true")} onclick={on(effects, Effect::LoadBuiltin(place))}>
            <b>{ localized(lab.lang, &scenario.title).to_owned() }</b>
            if tells { <span>{ story.to_owned() }</span> }
            { catalog_entry(preset.name).map_or_else(|| html! {}, |way| facts(lab, way, scenario)) }
        </button>
    }
}

/// How difficult it is, and how long.
fn facts(lab: &Lab, way: &CatalogEntry, scenario: &Scenario) -> Html {
    html! {
        <span class="w-facts">
            <i class="w-level" aria-hidden="true">
                { for (1..=3).map(|step| html! { <i class={if step <= way.level { "on" } else { "" }}></i> }) }
            </i>
            { level(lab.lang, way.level) }{ " · " }{ minutes(lab.lang, minutes_of(scenario)) }
        </span>
    }
}
