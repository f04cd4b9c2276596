//! Which architecture fits: questions on the left; on the right what came of playing every design, one run after the other.

use gloo_timers::callback::Timeout;
use ha_lab_study::choose::{
    Design, FaultImpact, InjectedFault, Job, LossTolerance, Product, Recommendation, Requirements, Sizing, Trial,
    Verdict, sizings,
};
use ha_lab_study::predict::Rates;
use ha_lab_text::{Label, choose as i18n, numbers};
use ha_lab_theory::explore::{Basis, Input};
use ha_lab_view::calculator::{Calculator, Field};
use yew::{Event, Html, html};

use super::{Msg, fields};
use crate::browser;
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::on;
use crate::widgets::form::selected_index;
use crate::widgets::progress;
use crate::widgets::terms::terms;
use crate::widgets::text::colon;

/// What can be wished for here.
#[derive(Clone, Copy)]
pub enum Message {
    /// An answer: which question, and the place of what was chosen.
    Answer(Question, usize),
    /// Play everything.
    Play,
    /// Play the next run.
    Next,
    /// Open this design in the lab, with this fault.
    Open(&'static Design, InjectedFault),
}

/// What is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// What may be lost.
    LossTolerance,
    /// How long it may be down.
    Outage,
    /// Who is on call.
    OnCall,
    /// Over how many zones.
    Zones,
    /// How many machines.
    Machines,
    /// What is there already.
    Has,
}

const LOSSES: [LossTolerance; 3] = [LossTolerance::Nothing, LossTolerance::Moment, LossTolerance::Anything];
/// Ten seconds, a minute, ten minutes, an hour, a day.
const OUTAGES_US: [u64; 5] = [10_000_000, 60_000_000, 600_000_000, 3_600_000_000, 86_400_000_000];
const MOST_ZONES: usize = 3;
const MOST_MACHINES: usize = 8;

/// Real time that is played before the page can do something else.
const AT_ONCE_MS: f64 = 12.0;

/// The answers, and what came of them.
#[derive(Default)]
pub struct Adviser {
    needs: Requirements,

    /// What is being played, for which answers, and what has been seen so far.
    playing: Option<(Requirements, Vec<Job>, Vec<FaultImpact>)>,
    /// The run that is under way.
    trial: Option<Box<Trial>>,
    /// What was played last, and for which answers.
    found: Option<(Requirements, Recommendation)>,
    /// What an availability asks for, and of which one that was reckoned.
    backwards: Option<((f64, Rates), Vec<Sizing>)>,
}

impl Adviser {
    /// Plays for a moment, and lets the page breathe before the next.
    fn go_on(&mut self, link: &Link<Msg>) {
        let Some((needs, jobs, seen)) = &mut self.playing else { return };
        let until = browser::now_ms() + AT_ONCE_MS;
        while let Some(job) = jobs.get(seen.len()).filter(|_| browser::now_ms() < until) {
            if let Some(one) = self.trial.get_or_insert_with(|| Box::new(job.begin(needs))).go_on() {
                seen.push(one);
                self.trial = None;
            }
        }
        if seen.len() == jobs.len() {
            let choice = Recommendation::from(needs, jobs, seen);
            self.found = self.playing.take().map(|(needs, ..)| (needs, choice));
        } else {
            schedule_next(link);
        }
    }
}

fn schedule_next(link: &Link<Msg>) {
    let link = link.clone();
    Timeout::new(1, move || link.emit(Msg::Advise(Message::Next))).forget();
}

/// The answers with what stands in the fields that this part shares with the others.
fn needs(desk: &Calculator, needs: &Requirements) -> Requirements {
    let us = |input| desk.entry(Field::Input(input)).value * 1e6;
    let rates = Rates { mttf_us: us(Input::Mttf), mttr_us: us(Input::Mttr) };
    Requirements { objective: desk.budget.objective, rates, ..needs.clone() }
}

/// Another part is shown, or a field that it shares with the others has changed.
pub fn settle(adviser: &mut Adviser, desk: &Calculator) {
    let Requirements { objective, rates, .. } = needs(desk, &adviser.needs);
    if adviser.backwards.as_ref().is_none_or(|(known, _)| *known != (objective, rates)) {
        adviser.backwards = Some(((objective, rates), sizings(objective, rates)));
    }
}

/// Does it.
pub fn update(adviser: &mut Adviser, desk: &Calculator, message: Message, link: &Link<Msg>) -> Vec<Effect> {
    let asked = &mut adviser.needs;
    match message {
        Message::Answer(question, place) => match question {
            Question::LossTolerance => asked.loss = LOSSES[place.min(LOSSES.len() - 1)],
            Question::Outage => asked.outage_us = OUTAGES_US[place.min(OUTAGES_US.len() - 1)],
            Question::OnCall => asked.on_call = place == 1,
            Question::Zones => asked.zones = place.min(MOST_ZONES - 1) as u8 + 1,
            Question::Machines => asked.machines = place.min(MOST_MACHINES - 1) as u8 + 1,
            Question::Has => asked.has = place.checked_sub(1).and_then(|place| Some(Product::ALL.get(place)?.1)),
        },
        Message::Play => {
            let needs = needs(desk, asked);
            adviser.playing = Some((needs.clone(), Job::all(&needs), Vec::new()));
            adviser.trial = None;

            schedule_next(link);
        }
        Message::Next => adviser.go_on(link),
        Message::Open(design, fault) => {
            let needs = adviser.found.as_ref().map_or_else(|| asked.clone(), |(needs, _)| needs.clone());
            let mut scenario = design.scenario(&needs, fault);
            (scenario.title, scenario.story) = (i18n::title(design), i18n::fault_story(fault));
            return vec![Effect::Load(Box::new(scenario))];
        }
    }
    Vec::new()
}

/// All of it.
pub fn view(lab: &Lab, desk: &Calculator, adviser: &Adviser, link: &Link<Msg>) -> Html {
    let needs = needs(desk, &adviser.needs);
    html! {
        <main class="numbers">
            { questions(lab, desk, &needs, link) }
            <div class="n-out">
                { proposed(lab, adviser, &needs, link) }
                <div class="n-cards">
                    { backwards(lab, adviser) }
                    if let Some((_, choice)) = &adviser.found { { everything(lab, choice) } }
                </div>
            </div>
        </main>
    }
}

fn questions(lab: &Lab, desk: &Calculator, needs: &Requirements, link: &Link<Msg>) -> Html {
    let (lang, t, w) = (lab.lang, lab.lang.choose(), lab.lang.numbers());
    let select = |question: Question, id: &'static str, name: &'static str, all: Vec<String>, here: usize| {
        let link = link.clone();
        let onchange = move |event: Event| link.emit(Msg::Advise(Message::Answer(question, selected_index(&event))));
        html! {
            <div class="c-question">
                <label for={id}>{ terms(lab, name) }</label>
                <select {id} data-testid={id} data-index={here.to_string()} {onchange}>
                    { for all.into_iter().enumerate().map(|(place, one)| html! { <option selected={place == here}>{ one }</option> }) }
                </select>
            </div>
        }
    };
    let place = |found: Option<usize>| found.unwrap_or_default();
    let counted = |most: usize| (1..=most).map(|one| one.to_string()).collect::<Vec<_>>();
    let products = Product::ALL.iter().map(|(_, one)| i18n::product(lang, *one).to_owned());
    let row = |field, label: Label| fields::row(lab, desk, field, label, false, link);
    let label = |input, name| Label { name, ..numbers::input(lang, input, Basis::Mttf) };
    html! {
        <section class="n-inputs" aria-label={w.inputs}>
            { select(Question::LossTolerance, "c-loss", t.loss, LOSSES.map(|one| i18n::loss(lang, one).to_owned()).into(),
                place(LOSSES.iter().position(|one| *one == needs.loss))) }
            { select(Question::Outage, "c-outage", t.outage, OUTAGES_US.map(|us| i18n::limit(lang, us)).into(),
                place(OUTAGES_US.iter().position(|us| *us == needs.outage_us))) }
            { select(Question::OnCall, "c-on-call", t.on_call, vec![t.no.into(), t.yes.into()], usize::from(needs.on_call)) }
            { select(Question::Zones, "c-zones", t.zones, counted(MOST_ZONES), usize::from(needs.zones) - 1) }
            { select(Question::Machines, "c-machines", t.machines, counted(MOST_MACHINES), usize::from(needs.machines) - 1) }
            { select(Question::Has, "c-has", t.has, std::iter::once(t.nothing.to_owned()).chain(products).collect(),
                place(Product::ALL.iter().position(|(_, one)| Some(*one) == needs.has).map(|place| place + 1))) }
            <div class="n-fields">
                { row(Field::Objective, Label { name: w.objective, explain: w.budget_explain }) }
                { row(Field::Input(Input::Mttf), label(Input::Mttf, t.mttf)) }
                { row(Field::Input(Input::Mttr), label(Input::Mttr, t.mttr)) }
            </div>
        </section>
    }
}

fn proposed(lab: &Lab, adviser: &Adviser, needs: &Requirements, link: &Link<Msg>) -> Html {
    let t = lab.lang.choose();
    let is_old = adviser.found.as_ref().is_some_and(|(played, _)| played != needs);
    html! {
        <section id="n-result" tabindex="-1" class="c-result">
            <h2>{ t.title }</h2>
            <p class="fine">{ terms(lab, t.explain) }</p>
            if let Some((_, jobs, seen)) = &adviser.playing {
                { progress::bar(seen.len() as u64, jobs.len() as u64, i18n::played(lab.lang, seen.len(), jobs.len())) }
            } else {
                <p><button type="button" class="primary" data-testid="c-play"
                    onclick={on(link, Msg::Advise(Message::Play))}>{ t.play }</button></p>
            }
            if is_old { <p class="fine n-old" data-testid="c-old">{ t.again }</p> }
            if let Some((answered, choice)) = &adviser.found {
                <h3><span role="status">{ if choice.fits.is_empty() { t.none } else { t.fits } }</span></h3>
                <div class="n-cards c-fits" data-testid="c-fits">{ for choice.fits.iter().map(|fit| one(lab, fit, answered, link)) }</div>
                if let Some(near) = &choice.near {
                    <h3>{ t.near }</h3>
                    <div class="n-cards" data-testid="c-near">{ one(lab, near, answered, link) }</div>
                }
                <p class="fine" data-testid="c-year">{ terms(lab, t.year_explain) }</p>
            }
        </section>
    }
}

/// A design with what it came to.
fn one(lab: &Lab, verdict: &Verdict, needs: &Requirements, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang, lab.lang.choose());
    let note = i18n::note(lang, verdict.design, needs);
    let loses_in = verdict.double_fault.filter(|(_, seen)| seen.lost > 0).map(|(fault, _)| fault);
    html! {
        <article class="n-card c-design" key={verdict.design.name} data-testid={format!("c-{}", verdict.design.name)}>
            <h2>{ terms(lab, i18n::design(lang, verdict.design)) }</h2>
            <dl>{ for i18n::results(lang, verdict).into_iter().map(|(name, value)| html! {
                <div><dt>{ terms(lab, name) }</dt><dd>{ value }</dd></div>
            }) }</dl>
            if verdict.lacks.is_empty() {
                <p class="fine"><b>{ t.weak }</b>{ colon(lang) }
                    { terms(lab, &i18n::weak(lang, verdict.weak)) }</p>
            } else {
                <ul class="c-lacks" aria-label={t.lacks}>
                    { for verdict.lacks.iter().map(|lack| html! {
                        <li>{ terms(lab, &i18n::lack(lang, *lack, verdict)) }</li>
                    }) }
                </ul>
            }
            if let Some(note) = note { <p class="fine">{ note }</p> }
            <p>
                <button type="button" data-testid={format!("c-open-{}", verdict.design.name)}
                    onclick={on(link, Msg::Advise(Message::Open(verdict.design, InjectedFault::Crash)))}>{ t.open }</button>
                if let Some(fault) = loses_in {
                    <button type="button" data-testid={format!("c-double-fault-{}", verdict.design.name)}
                        onclick={on(link, Msg::Advise(Message::Open(verdict.design, fault)))}>{ t.open_double_fault }</button>
                }
            </p>
        </article>
    }
}

fn backwards(lab: &Lab, adviser: &Adviser) -> Html {
    let (lang, t) = (lab.lang, lab.lang.choose());
    html! {
        <section class="n-card wide" data-testid="c-backwards">
            <h2>{ t.backwards }</h2>
            <p class="fine">{ terms(lab, t.backwards_explain) }</p>
            <dl class="n-facts">
                { for adviser.backwards.iter().flat_map(|(_, ways)| ways).map(|way| html! {
                    <div>
                        <dt>{ i18n::copies(lang, way.copies) }
                            <small>{ terms(lab, if way.by_majority { t.majority } else { t.one_enough }) }</small></dt>
                        <dd>{ i18n::way(lang, way) }</dd>
                    </div>
                }) }
            </dl>
        </section>
    }
}

fn everything(lab: &Lab, choice: &Recommendation) -> Html {
    let (lang, t) = (lab.lang, lab.lang.choose());
    let seen = |seen: Option<FaultImpact>| seen.map_or_else(|| "–".to_owned(), |seen| i18n::seen(lang, seen));
    let double_fault = |verdict: &Verdict| {
        verdict.double_fault.map_or_else(|| "–".to_owned(), |(_, seen)| i18n::double_fault(lang, seen))
    };
    let heads = [t.design, t.replication, t.crash, t.zone, t.split, t.double_fault, t.year, t.count];
    html! {
        <section class="n-card wide" data-testid="c-all">
            <h2>{ t.all }</h2>
            <p class="fine">{ terms(lab, t.premises) }</p>
            <div class="b-table c-table" tabindex="0" role="region" aria-label={t.all}>
                <table class="table">
                    <thead><tr>{ for heads.map(|head| html! {
                        <th scope="col">{ head }</th>
                    }) }</tr></thead>
                    <tbody>{ for choice.all.iter().map(|verdict| html! {
                        <tr>
                            <th scope="row">{ i18n::design(lang, verdict.design) }</th>
                            <td>{ i18n::replication(lang, verdict.replication) }</td>
                            <td>{ seen(Some(verdict.crash)) }</td><td>{ seen(verdict.zone) }</td><td>{ seen(verdict.split) }</td>
                            <td>{ double_fault(verdict) }</td>
                            <td>{ i18n::year(lang, verdict.availability) }</td><td>{ verdict.machines.to_string() }</td>
                        </tr>
                    }) }</tbody>
                </table>
            </div>
        </section>
    }
}
