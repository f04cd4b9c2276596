//! The same crash in five systems, side by side. The runs are simulated when the dialog opens, one at a time.

use ha_lab_engine::scenario::{parse, preset};
use ha_lab_text::guide::{down_for, failed_of};
use ha_lab_text::{duration, length};
use ha_lab_view::drawing::fixed::fixed;
use ha_lab_view::guide::{Demo, DemoResult, Demos, observe};
use yew::{Callback, Html, html};

use super::{Fetched, Glossary, Msg};
use crate::browser::{Timeout, texts};
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::scenario_button;
use crate::widgets::text::localized;

const FILE: &str = "one-machine-dies.json";
/// The pause between two runs, in which the page can respond.
const PAUSE_MS: u32 = 20;

/// The runs, and the results so far.
#[derive(Default)]
pub struct Designs {
    runs: Option<Fetched<Demos>>,
    results: Vec<DemoResult>,
}

impl Designs {
    /// Fetches the list of runs, unless it is already there.
    pub fn fetch(&mut self, link: &Link<Msg>) {
        if !matches!(self.runs, Some(Fetched::Loaded(_))) {
            self.runs = Some(Fetched::Loading);
            let link = link.clone();
            texts::load(FILE, move |text| link.emit(Msg::DesignsFetched(text)));
        }
    }

    pub fn receive(&mut self, text: Option<String>, link: &Link<Msg>) {
        let runs = text.and_then(|text| ha_lab_engine::scenario::read_back(&text).ok());
        self.runs = Some(runs.map_or(Fetched::Failed, Fetched::Loaded));
        schedule_next(link);
    }

    /// Simulates the next run, if one is left.
    pub fn simulate_next(&mut self, link: &Link<Msg>) {
        let Some(Fetched::Loaded(runs)) = &self.runs else { return };
        if let Some(next) = runs.runs.get(self.results.len()) {
            let scenario = preset(&next.scenario).and_then(|preset| parse(preset.json).ok());
            self.results.push(scenario.map_or_default(|scenario| observe(&scenario)));
            schedule_next(link);
        }
    }
}

fn schedule_next(link: &Link<Msg>) {
    let link = link.clone();
    Timeout::new(PAUSE_MS, move || link.emit(Msg::SimulateNext)).forget();
}

/// Renders the dialog's body.
pub fn body(state: &Glossary, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let w = lab.lang().guide();
    let runs = match &state.designs.runs {
        Some(Fetched::Loaded(runs)) => runs,
        Some(Fetched::Failed) => return html! { <div class="body"><p role="alert">{ w.no_texts }</p></div> },
        _ => return html! { <div class="body"><p role="status">{ w.loading }</p></div> },
    };
    let glossary = state.terms.get();
    let terms =
        runs.words.iter().filter_map(|id| glossary.and_then(|glossary| glossary.terms.get(glossary.place(id)?)));
    html! {
        <div class="body w-runs" tabindex="0" data-testid="runs">
            <dl class="w-four">
                { for terms.map(|term| html! {
                    <div>
                        <dt>{ localized(lab.lang(), &term.name).to_owned() }</dt>
                        <dd>{ localized(lab.lang(), &term.text).to_owned() }</dd>
                    </div>
                }) }
            </dl>
            <ol>{ for runs.runs.iter().enumerate().map(|(index, demo)| row(lab, demo, state.designs.results.get(index), effects)) }</ol>
        </div>
    }
}

/// Renders one run: what it demonstrates, and its results once it has been simulated.
fn row(lab: &Lab, demo: &Demo, result: Option<&DemoResult>, effects: &Callback<Effect>) -> Html {
    let w = lab.lang().guide();
    html! {
        <li key={demo.scenario.clone()} data-testid={format!("run-{}", demo.scenario)}>
            <div class="w-run">
                { scenario_button(lab, &demo.scenario, effects) }<p>{ localized(lab.lang(), &demo.shows).to_owned() }</p>
            </div>
            if let Some(result) = result {
                <div class="w-seen">
                    { strip(lab, result) }
                    <p>
                        { w.interruption }{ " " }
                        <b data-testid="downtime">
                            { if result.downtime_us == 0 {
                                w.no_interruption.to_owned()
                            } else {
                                duration(lab.lang(), result.downtime_us)
                            } }
                        </b>
                    </p>
                    <p>{ w.failed }{ " " }<b>{ failed_of(lab.lang(), result.failed, result.requests) }</b></p>
                </div>
            } else {
                <p class="w-seen" role="status">{ w.playing }</p>
            }
        </li>
    }
}

/// Renders a small timeline with the run's outages.
fn strip(lab: &Lab, result: &DemoResult) -> Html {
    let share = |us: u64| fixed(100.0 * us as f64 / result.until_us.max(1) as f64, 2);
    let label = format!("{}, {}", length(lab.lang(), result.until_us), down_for(lab.lang(), result.downtime_us));
    html! {
        <div class="w-strip" role="img" aria-label={label}>
            { for result.down.iter().map(|(from, to)| html! {
                <i style={format!("left:{}%;width:{}%", share(*from), share(to - from))}></i>
            }) }
        </div>
    }
}
