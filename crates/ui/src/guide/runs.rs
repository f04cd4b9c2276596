//! One machine dies, and five systems answer: what four big words mean, side by side. Each run is played here, one after the other.

use ha_lab_engine::scenario::{parse, preset};
use ha_lab_text::guide::{down_for, failed_of};
use ha_lab_text::{duration, length};
use ha_lab_view::fixed;
use ha_lab_view::guide::{Observed, Runs, Shown, observe};
use yew::{Html, html};

use super::super::app::{Ask, Msg};
use super::super::lab::Lab;
use super::super::parts::text;
use super::super::texts;
use super::card::watch;
use super::{Guide, Text, Wish};

const FILE: &str = "one-machine-dies.json";

/// The runs, and what has been seen of them so far.
#[derive(Default)]
pub struct Compared {
    runs: Option<Text<Runs>>,
    seen: Vec<Observed>,
}

/// The dialog is open: what is not here yet is fetched.
pub fn begin(guide: &mut Guide) {
    if !matches!(guide.compared.runs, Some(Text::Here(_))) {
        guide.compared.runs = Some(Text::Awaited);
        let ask = guide.ask.clone();
        texts::load(FILE, move |text| ask.emit(Msg::Guide(Wish::Runs(text))));
    }
}

/// It is here.
pub fn arrive(guide: &mut Guide, text: Option<String>) {
    let read = text.and_then(|text| ha_lab_engine::scenario::read_back(&text).ok());
    guide.compared.runs = Some(read.map_or(Text::Missing, Text::Here));
    go_on(guide);
}

/// Plays one, and lets the page breathe before the next.
pub fn observe_next(guide: &mut Guide) {
    let Some(Text::Here(runs)) = &guide.compared.runs else { return };
    if let Some(next) = runs.runs.get(guide.compared.seen.len()) {
        let read = preset(&next.scenario).and_then(|preset| parse(preset.json).ok());
        guide.compared.seen.push(read.map(|scenario| observe(&scenario)).unwrap_or_default());
        go_on(guide);
    }
}

fn go_on(guide: &Guide) {
    let ask = guide.ask.clone();
    gloo_timers::callback::Timeout::new(20, move || ask.emit(Msg::Guide(Wish::Observe))).forget();
}

/// What the dialog shows.
#[inline(never)]
pub fn body(lab: &Lab, ask: &Ask) -> Html {
    let w = lab.lang.guide();
    let Some(guide) = &lab.guide else { return html! {} };
    let runs = match &guide.compared.runs {
        Some(Text::Here(runs)) => runs,
        Some(Text::Missing) => return html! { <div class="body"><p role="alert">{ w.no_texts }</p></div> },
        _ => return html! { <div class="body"><p role="status">{ w.loading }</p></div> },
    };
    let glossary = guide.glossary.here();
    let words =
        runs.words.iter().filter_map(|id| glossary.and_then(|glossary| glossary.terms.get(glossary.place(id)?)));
    html! {
        <div class="body w-runs" tabindex="0" data-testid="runs">
            <dl class="w-four">
                { for words.map(|term| html! {
                    <div><dt>{ text(lab.lang, &term.name).to_owned() }</dt><dd>{ text(lab.lang, &term.text).to_owned() }</dd></div>
                }) }
            </dl>
            <ol>{ for runs.runs.iter().enumerate().map(|(place, one)| row(lab, one, guide.compared.seen.get(place), ask)) }</ol>
        </div>
    }
}

/// A run: what was seen in it, and what it shows.
fn row(lab: &Lab, one: &Shown, seen: Option<&Observed>, ask: &Ask) -> Html {
    let w = lab.lang.guide();
    html! {
        <li key={one.scenario.clone()} data-testid={format!("run-{}", one.scenario)}>
            <div class="w-run">{ watch(lab, &one.scenario, ask) }<p>{ text(lab.lang, &one.shows).to_owned() }</p></div>
            if let Some(seen) = seen {
                <div class="w-seen">
                    { strip(lab, seen) }
                    <p>
                        { w.interruption }{ " " }
                        <b data-testid="downtime">
                            { if seen.downtime_us == 0 { w.no_interruption.to_owned() } else { duration(lab.lang, seen.downtime_us) } }
                        </b>
                    </p>
                    <p>{ w.failed }{ " " }<b>{ failed_of(lab.lang, seen.failed, seen.requests) }</b></p>
                </div>
            } else {
                <p class="w-seen" role="status">{ w.playing }</p>
            }
        </li>
    }
}

/// The time of the run from left to right, with its outages.
fn strip(lab: &Lab, seen: &Observed) -> Html {
    let share = |us: u64| fixed(100.0 * us as f64 / seen.until_us.max(1) as f64, 2);
    let label = format!("{}, {}", length(lab.lang, seen.until_us), down_for(lab.lang, seen.downtime_us));
    html! {
        <div class="w-strip" role="img" aria-label={label}>
            { for seen.down.iter().map(|(from, to)| html! {
                <i style={format!("left:{}%;width:{}%", share(*from), share(to - from))}></i>
            }) }
        </div>
    }
}
