//! The adviser tab: the requirements on the left, and on the right the designs that meet them in simulation.

use ha_lab_study::choose::{
    Design, FaultImpact, InjectedFault, Job, LossTolerance, Product, Recommendation, Requirements, Sizing, Trial,
    Verdict, sizings,
};
use ha_lab_study::predict::Rates;
use ha_lab_text::{Label, calculator};
use ha_lab_theory::explore::{Basis, Input};
use ha_lab_view::calculator::{Calculator, Field};
use ha_lab_view::text::choose as i18n;
use ha_lab_view::text::choose::ChooseTexts;
use yew::{Event, Html, html};

use super::{Msg, fields};
use crate::browser::{self, Timeout};
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::on;
use crate::widgets::form::selected_index;
use crate::widgets::progress;
use crate::widgets::terms::terms;
use crate::widgets::text::colon;

/// The messages of the adviser.
#[derive(Clone, Copy)]
pub enum AdviserMsg {
    /// The index of the option that was chosen for a question.
    Answer(Question, usize),
    /// Starts simulating all designs.
    Start,
    /// Runs the next time slice of the simulation.
    Continue,
    /// Open this design in the lab, with this fault.
    Open(&'static Design, InjectedFault),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// How much data may be lost.
    LossTolerance,
    /// The longest acceptable outage.
    Outage,
    /// Whether someone is on call.
    OnCall,
    Zones,
    Machines,
    /// The product that is already in use.
    Product,
}

const QUESTIONS: [Question; 6] = [
    Question::LossTolerance,
    Question::Outage,
    Question::OnCall,
    Question::Zones,
    Question::Machines,
    Question::Product,
];
const LOSSES: [LossTolerance; 3] = [LossTolerance::Nothing, LossTolerance::Moment, LossTolerance::Anything];
/// Ten seconds, a minute, ten minutes, an hour, a day.
const OUTAGES_US: [u64; 5] = [10_000_000, 60_000_000, 600_000_000, 3_600_000_000, 86_400_000_000];
const MAX_ZONES: usize = 3;
const MAX_MACHINES: usize = 8;

/// The real time for which the simulation may block the main thread.
const SLICE_MS: f64 = 12.0;

/// The requirements, and the results for them.
#[derive(Default)]
pub struct Adviser {
    requirements: Requirements,
    /// The index of the option that the user has chosen for each question.
    pub choices: [Option<usize>; QUESTIONS.len()],
    /// The simulation in progress: its requirements, its jobs, and the results of the finished jobs.
    running: Option<(Requirements, Vec<Job>, Vec<FaultImpact>)>,
    /// The job that is running.
    trial: Option<Box<Trial>>,
    /// The last recommendation, with the requirements that it is for.
    recommendation: Option<(Requirements, Recommendation)>,
    /// The longest acceptable failover for each number of replicas, with the objective and rates that it was computed for.
    sizings: Option<((f64, Rates), Vec<Sizing>)>,
}

fn schedule_next(link: &Link<Msg>) {
    let link = link.clone();
    Timeout::new(1, move || link.emit(Msg::Adviser(AdviserMsg::Continue))).forget();
}

/// Returns the requirements with the objective, MTTF and MTTR from the fields that all tabs share.
fn with_shared_inputs(calculator: &Calculator, requirements: &Requirements) -> Requirements {
    let us = |input| calculator.entry(Field::Input(input)).value * 1e6;
    let rates = Rates { mttf_us: us(Input::Mttf), mttr_us: us(Input::Mttr) };
    Requirements { objective: calculator.budget.objective, rates, ..requirements.clone() }
}

impl Adviser {
    /// Recomputes the sizings if the shared fields have changed.
    pub fn update_sizings(&mut self, calculator: &Calculator) {
        let Requirements { objective, rates, .. } = with_shared_inputs(calculator, &self.requirements);
        if self.sizings.as_ref().is_none_or(|(inputs, _)| *inputs != (objective, rates)) {
            self.sizings = Some(((objective, rates), sizings(objective, rates)));
        }
    }

    /// Returns an adviser with these [choices](Self::choices).
    pub fn with_choices(choices: impl Iterator<Item = Option<usize>>) -> Self {
        let mut adviser = Self::default();
        for (question, index) in QUESTIONS.into_iter().zip(choices) {
            if let Some(index) = index {
                adviser.answer(question, index);
            }
        }
        adviser
    }

    fn answer(&mut self, question: Question, index: usize) {
        self.choices[question as usize] = Some(index);
        let answers = &mut self.requirements;
        match question {
            Question::LossTolerance => answers.loss = LOSSES[index.min(LOSSES.len() - 1)],
            Question::Outage => answers.outage_us = OUTAGES_US[index.min(OUTAGES_US.len() - 1)],
            Question::OnCall => answers.on_call = index == 1,
            Question::Zones => answers.zones = index.min(MAX_ZONES - 1) as u8 + 1,
            Question::Machines => answers.machines = index.min(MAX_MACHINES - 1) as u8 + 1,
            Question::Product => {
                answers.has = index.checked_sub(1).and_then(|index| Some(Product::ALL.get(index)?.1));
            }
        }
    }

    pub fn update(&mut self, calculator: &Calculator, msg: AdviserMsg, link: &Link<Msg>) -> Vec<Effect> {
        match msg {
            AdviserMsg::Answer(question, index) => self.answer(question, index),
            AdviserMsg::Start => {
                let requirements = with_shared_inputs(calculator, &self.requirements);
                self.running = Some((requirements.clone(), Job::all(&requirements), Vec::new()));
                self.trial = None;
                schedule_next(link);
            }
            AdviserMsg::Continue => self.run_slice(link),
            AdviserMsg::Open(design, fault) => {
                let requirements = self
                    .recommendation
                    .as_ref()
                    .map_or_else(|| self.requirements.clone(), |(requirements, _)| requirements.clone());
                let mut scenario = design.scenario(&requirements, fault);
                (scenario.title, scenario.story) = (i18n::title(design), i18n::fault_story(fault));
                return vec![Effect::Load(Box::new(scenario))];
            }
        }
        Vec::new()
    }

    /// Simulates for one time slice, and schedules the next so that the page stays responsive.
    fn run_slice(&mut self, link: &Link<Msg>) {
        let Some((requirements, jobs, impacts)) = &mut self.running else { return };
        let until = browser::now_ms() + SLICE_MS;
        while let Some(job) = jobs.get(impacts.len()).filter(|_| browser::now_ms() < until) {
            if let Some(impact) = self.trial.get_or_insert_with(|| Box::new(job.begin(requirements))).go_on() {
                impacts.push(impact);
                self.trial = None;
            }
        }
        if impacts.len() == jobs.len() {
            let recommendation = Recommendation::from(requirements, jobs, impacts);
            self.recommendation = self.running.take().map(|(requirements, ..)| (requirements, recommendation));
        } else {
            schedule_next(link);
        }
    }
}

pub fn view(calculator: &Calculator, adviser: &Adviser, lab: &Lab, link: &Link<Msg>) -> Html {
    let requirements = with_shared_inputs(calculator, &adviser.requirements);
    html! {
        <main class="numbers">
            { questions(calculator, lab, &requirements, link) }
            <div class="n-out">
                { recommendation_view(adviser, lab, &requirements, link) }
                <div class="n-cards">
                    { sizings_card(adviser, lab) }
                    if let Some((_, recommendation)) = &adviser.recommendation { { all_designs(lab, recommendation) } }
                </div>
            </div>
        </main>
    }
}

fn questions(calculator: &Calculator, lab: &Lab, requirements: &Requirements, link: &Link<Msg>) -> Html {
    let (lang, t, w) = (lab.lang(), ChooseTexts::of(lab.lang()), lab.lang().numbers());
    let select = |question: Question, id: &'static str, name: &'static str, all: Vec<String>, current: usize| {
        let link = link.clone();
        let onchange =
            move |event: Event| link.emit(Msg::Adviser(AdviserMsg::Answer(question, selected_index(&event))));
        html! {
            <div class="c-question">
                <label for={id}>{ terms(lab, name) }</label>
                <select {id} data-testid={id} data-index={current.to_string()} {onchange}>
                    { for all.into_iter().enumerate().map(|(index, item)| html! { <option selected={index == current}>{ item }</option> }) }
                </select>
            </div>
        }
    };
    let or_first = |found: Option<usize>| found.unwrap_or_default();
    let numbers_up_to = |most: usize| (1..=most).map(|item| item.to_string()).collect::<Vec<_>>();
    let products = Product::ALL.iter().map(|(_, item)| i18n::product(lang, *item).to_owned());
    let row = |field, label: Label| fields::row(calculator, lab, field, label, false, link);
    let label = |input, name| Label { name, ..calculator::input(lang, input, Basis::Mttf) };
    html! {
        <section class="n-inputs" aria-label={w.inputs}>
            { select(Question::LossTolerance, "c-loss", t.loss, LOSSES.map(|item| i18n::loss(lang, item).to_owned()).into(),
                or_first(LOSSES.iter().position(|item| *item == requirements.loss))) }
            { select(Question::Outage, "c-outage", t.outage, OUTAGES_US.map(|us| i18n::limit(lang, us)).into(),
                or_first(OUTAGES_US.iter().position(|us| *us == requirements.outage_us))) }
            { select(Question::OnCall, "c-on-call", t.on_call, vec![t.no.into(), t.yes.into()], usize::from(requirements.on_call)) }
            { select(Question::Zones, "c-zones", t.zones, numbers_up_to(MAX_ZONES), usize::from(requirements.zones) - 1) }
            { select(Question::Machines, "c-machines", t.machines, numbers_up_to(MAX_MACHINES), usize::from(requirements.machines) - 1) }
            { select(Question::Product, "c-has", t.has, std::iter::once(t.nothing.to_owned()).chain(products).collect(),
                or_first(Product::ALL.iter().position(|(_, item)| Some(*item) == requirements.has).map(|index| index + 1))) }
            <div class="n-fields">
                { row(Field::Objective, Label { name: w.objective, explain: w.budget_explain }) }
                { row(Field::Input(Input::Mttf), label(Input::Mttf, t.mttf)) }
                { row(Field::Input(Input::Mttr), label(Input::Mttr, t.mttr)) }
            </div>
        </section>
    }
}

fn recommendation_view(adviser: &Adviser, lab: &Lab, requirements: &Requirements, link: &Link<Msg>) -> Html {
    let t = ChooseTexts::of(lab.lang());
    let is_stale = adviser.recommendation.as_ref().is_some_and(|(simulated, _)| simulated != requirements);
    html! {
        <section id="n-result" tabindex="-1" class="c-result">
            <h2>{ t.title }</h2>
            <p class="fine">{ terms(lab, t.explain) }</p>
            if let Some((_, jobs, impacts)) = &adviser.running {
                { progress::bar(impacts.len() as u64, jobs.len() as u64, i18n::played(lab.lang(), impacts.len(), jobs.len())) }
            } else {
                <p><button type="button" class="primary" data-testid="c-play"
                    onclick={on(link, Msg::Adviser(AdviserMsg::Start))}>{ t.play }</button></p>
            }
            if is_stale { <p class="fine n-old" data-testid="c-old">{ t.again }</p> }
            if let Some((simulated, recommendation)) = &adviser.recommendation {
                <h3><span role="status">{ if recommendation.fits.is_empty() { t.none } else { t.fits } }</span></h3>
                <div class="n-cards c-fits" data-testid="c-fits">
                    { for recommendation.fits.iter().map(|fit| design_card(lab, fit, simulated, link)) }
                </div>
                if let Some(near) = &recommendation.near {
                    <h3>{ t.near }</h3>
                    <div class="n-cards" data-testid="c-near">{ design_card(lab, near, simulated, link) }</div>
                }
                <p class="fine" data-testid="c-year">{ terms(lab, t.year_explain) }</p>
            }
        </section>
    }
}

/// Renders a design with its results.
fn design_card(lab: &Lab, verdict: &Verdict, requirements: &Requirements, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang(), ChooseTexts::of(lab.lang()));
    let note = i18n::note(lang, verdict.design, requirements);
    let loses_in = verdict.double_fault.filter(|(_, impact)| impact.lost > 0).map(|(fault, _)| fault);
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
                    { for verdict.lacks.iter().map(|shortfall| html! {
                        <li>{ terms(lab, &i18n::lack(lang, *shortfall, verdict)) }</li>
                    }) }
                </ul>
            }
            if let Some(note) = note { <p class="fine">{ note }</p> }
            <p>
                <button type="button" data-testid={format!("c-open-{}", verdict.design.name)}
                    onclick={on(link, Msg::Adviser(AdviserMsg::Open(verdict.design, InjectedFault::Crash)))}>{ t.open }</button>
                if let Some(fault) = loses_in {
                    <button type="button" data-testid={format!("c-double-fault-{}", verdict.design.name)}
                        onclick={on(link, Msg::Adviser(AdviserMsg::Open(verdict.design, fault)))}>{ t.open_double_fault }</button>
                }
            </p>
        </article>
    }
}

fn sizings_card(adviser: &Adviser, lab: &Lab) -> Html {
    let (lang, t) = (lab.lang(), ChooseTexts::of(lab.lang()));
    html! {
        <section class="n-card wide" data-testid="c-backwards">
            <h2>{ t.backwards }</h2>
            <p class="fine">{ terms(lab, t.backwards_explain) }</p>
            <dl class="n-facts">
                { for adviser.sizings.iter().flat_map(|(_, sizings)| sizings).map(|sizing| html! {
                    <div>
                        <dt>{ i18n::copies(lang, sizing.copies) }
                            <small>{ terms(lab, if sizing.by_majority { t.majority } else { t.one_enough }) }</small></dt>
                        <dd>{ i18n::way(lang, sizing) }</dd>
                    </div>
                }) }
            </dl>
        </section>
    }
}

fn all_designs(lab: &Lab, recommendation: &Recommendation) -> Html {
    let (lang, t) = (lab.lang(), ChooseTexts::of(lab.lang()));
    let cell = |impact: Option<FaultImpact>| impact.map_or_else(|| "–".to_owned(), |impact| i18n::seen(lang, impact));
    let double_fault = |verdict: &Verdict| {
        verdict.double_fault.map_or_else(|| "–".to_owned(), |(_, impact)| i18n::double_fault(lang, impact))
    };
    let headers = [t.design, t.replication, t.crash, t.zone, t.split, t.double_fault, t.year, t.count];
    html! {
        <section class="n-card wide" data-testid="c-all">
            <h2>{ t.all }</h2>
            <p class="fine">{ terms(lab, t.premises) }</p>
            <div class="b-table c-table" tabindex="0" role="region" aria-label={t.all}>
                <table class="table">
                    <thead><tr>{ for headers.map(|header| html! {
                        <th scope="col">{ header }</th>
                    }) }</tr></thead>
                    <tbody>{ for recommendation.all.iter().map(|verdict| html! {
                        <tr>
                            <th scope="row">{ i18n::design(lang, verdict.design) }</th>
                            <td>{ i18n::replication(lang, verdict.replication) }</td>
                            <td>{ cell(Some(verdict.crash)) }</td><td>{ cell(verdict.zone) }</td><td>{ cell(verdict.split) }</td>
                            <td>{ double_fault(verdict) }</td>
                            <td>{ i18n::year(lang, verdict.availability) }</td><td>{ verdict.machines.to_string() }</td>
                        </tr>
                    }) }</tbody>
                </table>
            </div>
        </section>
    }
}
