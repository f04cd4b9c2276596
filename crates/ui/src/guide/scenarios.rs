//! The ready scenarios by what people ask, and a search that knows symptoms, systems and both languages.

use ha_lab_engine::scenario::{Scenario, presets};
use ha_lab_text::guide::{level, minutes};
use ha_lab_view::guide::{Way, minutes as minutes_of, questions, way};
use yew::{Html, InputEvent, html};

use super::super::app::{Ask, Msg, on};
use super::super::dialogs::{SEARCH, typed};
use super::super::icons::Icon;
use super::super::lab::{Dialog, Lab};
use super::super::parts::text;
use super::on::{next_up, played};
use super::{Wish, place_of};

/// Most results that are shown: whoever has to read more had better ask for something else.
const RESULTS: usize = 12;

/// What the dialog shows; `errors` says what is wrong with the file that was opened.
#[inline(never)]
pub fn scenarios(lab: &Lab, errors: Html, ask: &Ask) -> Html {
    let w = lab.lang.guide();
    let Some(guide) = &lab.guide else { return html! {} };
    let typing = ask.clone();
    let oninput = move |event: InputEvent| typing.emit(Msg::Guide(Wish::Scenario(typed(&event))));
    let is_searched = !guide.scenario.trim().is_empty();
    html! {
        <>
            <div class="w-seek">
                <input type="text" id={SEARCH} data-testid="scenario-search" autocomplete="off" spellcheck="false"
                    value={guide.scenario.clone()} placeholder={w.find_scenario} aria-label={w.find_scenario} {oninput} />
            </div>
            <div class="body w-ways" data-testid="scenarios">
                { errors }
                if is_searched { { found(lab, guide, ask) } } else { { all(lab, ask) } }
            </div>
        </>
    }
}

/// The best ones, with their stories: one has to be chosen among them.
fn found(lab: &Lab, guide: &super::Guide, ask: &Ask) -> Html {
    let w = lab.lang.guide();
    let found = guide.index.as_ref().map(|index| index.find(&guide.scenario)).unwrap_or_default();
    html! {
        <>
            <h3><span role="status">{ if found.is_empty() { w.no_scenario } else { w.found } }</span></h3>
            <div class="cards w-told" data-testid="found">
                { for found.into_iter().take(RESULTS).map(|place| card(lab, place, true, ask)) }
            </div>
        </>
    }
}

fn all(lab: &Lab, ask: &Ask) -> Html {
    let w = lab.lang.guide();
    let next = next_up(lab);
    let here = played(lab).map(|place| presets()[place].name);
    html! {
        <>
            if let Some(next) = next {
                <h3>{ w.next_up }</h3>
                <div class="cards w-told">{ card(lab, next, true, ask) }</div>
            }
            { for questions().iter().enumerate().map(|(number, question)| {
                let is_here = question.scenarios.iter().any(|way| Some(&*way.name) == here);
                let ways = question.scenarios.iter().filter_map(|way| place_of(&way.name));
                html! {
                    // On a phone all of them together would be a wall again.
                    <details key={number} open={!lab.narrow || is_here} data-testid={format!("question-{number}")}>
                        <summary><h3>{ text(lab.lang, &question.ask).to_owned() }</h3><span>{ question.scenarios.len() }</span></summary>
                        <div class="cards">
                            { for ways.map(|place| card(lab, place, false, ask)) }
                            if question.scenarios.iter().any(|way| way.name == "no-copies") { { compare(lab, ask) } }
                        </div>
                    </details>
                }
            }) }
        </>
    }
}

/// The way to the runs that are compared.
fn compare(lab: &Lab, ask: &Ask) -> Html {
    let w = lab.lang.guide();
    html! {
        <button type="button" class="w-compare" data-testid="runs-open" title={w.runs_explain} onclick={on(ask, Msg::Open(Dialog::Runs))}>
            <b>{ w.runs }</b><span class="w-facts">{ w.runs_compare }{ Icon::Right.sized(12) }</span>
        </button>
    }
}

/// A scenario to choose.
fn card(lab: &Lab, place: usize, tells: bool, ask: &Ask) -> Html {
    let (Some(preset), Some(scenario)) = (presets().get(place), lab.shelf.get(place)) else { return html! {} };
    let story = text(lab.lang, &scenario.story);
    html! {
        <button type="button" key={preset.name} data-testid={format!("preset-{}", preset.name)} title={(!tells).then(|| story.to_owned())}
            aria-current={(scenario == lab.player.scenario()).then_some("true")} onclick={on(ask, Msg::Preset(place))}>
            <b>{ text(lab.lang, &scenario.title).to_owned() }</b>
            if tells { <span>{ story.to_owned() }</span> }
            { way(preset.name).map_or_else(|| html! {}, |way| facts(lab, way, scenario)) }
        </button>
    }
}

/// How difficult it is, and how long.
fn facts(lab: &Lab, way: &Way, scenario: &Scenario) -> Html {
    html! {
        <span class="w-facts">
            <i class="w-level" aria-hidden="true">
                { for (1..=3).map(|step| html! { <i class={if step <= way.level { "on" } else { "" }}></i> }) }
            </i>
            { level(lab.lang, way.level) }{ " · " }{ minutes(lab.lang, minutes_of(scenario)) }
        </span>
    }
}
