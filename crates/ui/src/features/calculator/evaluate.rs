//! The evaluation tab: a real system's incident list on the left, and the results on the right.

use ha_lab_study::evaluate::{
    Alert, Column, DateOrder, Evaluation, EvaluationError, IncidentFile, Mean, OTHER_STATES, Unit,
};
use ha_lab_study::limits;
use ha_lab_text::{Label, Lang, calculator};
use ha_lab_typed::{NoText, text_within};
use ha_lab_view::calculator::evaluate::{DateField, Form};
use ha_lab_view::calculator::{Calculator, Field};
use ha_lab_view::drawing::chart::{Cell, bars};
use ha_lab_view::text::evaluate as i18n;
use ha_lab_view::text::evaluate::EvaluateTexts;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::{Event, Html, InputEvent, TargetCast as _, html};

use super::{Msg, fields, model_name, overrides};
use crate::browser;
use crate::core::{Effect, Lab, Link, Page};
use crate::widgets::button::{on, scenario_button};
use crate::widgets::charts::{BAR_ROW, Frame, bar_chart, table};
use crate::widgets::file_text;
use crate::widgets::terms::terms;
use crate::widgets::text::colon;

/// The messages of the evaluation form.
#[derive(Clone)]
pub enum EvaluateMsg {
    /// The text of the incident list.
    List(String),
    /// The text of an opened file, or why it couldn't be read.
    OpenText(Result<String, NoText>),
    /// The bytes of an opened xlsx workbook.
    OpenWorkbook(Vec<u8>),
    /// Loads the example list.
    LoadExample,
    /// The text of a date field.
    Date(DateField, String),
    /// The order of day, month and year in the list's dates.
    DateOrder(Option<DateOrder>),
    /// The column for a role, or none.
    Column(Column, Option<usize>),
    /// A state, and whether it means up.
    State(String, bool),
    /// The sheet to read.
    Sheet(Option<String>),
    /// The unit of bare durations.
    Unit(Option<Unit>),
    /// The text of the year field.
    Year(String),
    /// The text of the time zone field.
    Zone(String),
    /// The index of the service to evaluate, or all of them.
    Service(Option<usize>),
    /// Opens the first tab with the measured MTTF and MTTR.
    UseInCalculator,
}

pub fn update(form: &mut Form, calculator: &mut Calculator, msg: EvaluateMsg, lang: Lang) -> Vec<Effect> {
    let mut effects = Vec::new();
    match msg {
        EvaluateMsg::List(list) => form.edit(list),
        EvaluateMsg::OpenWorkbook(bytes) => form.open_workbook(&bytes),
        EvaluateMsg::OpenText(text) => form.open(text),
        EvaluateMsg::LoadExample => form.write(i18n::example(lang).to_owned()),
        EvaluateMsg::Date(field, text) => form.days[field as usize] = text,
        EvaluateMsg::DateOrder(order) => form.overrides.order = order,
        EvaluateMsg::Column(role, index) => form.assign(role, index),
        EvaluateMsg::State(state, is_up) => form.overrides.states.push((state, is_up)),
        EvaluateMsg::Sheet(name) => form.select_sheet(name),
        EvaluateMsg::Unit(unit) => form.overrides.unit = unit,
        EvaluateMsg::Year(text) => form.overrides.year = text,
        EvaluateMsg::Zone(text) => form.overrides.zone = text,
        EvaluateMsg::Service(index) => {
            let services = form.found().map_or_default(|evaluation| evaluation.services.clone());
            form.service = index.and_then(|index| services.get(index).cloned());
        }
        EvaluateMsg::UseInCalculator => {
            let means = form.found().and_then(|evaluation| Some((evaluation.mttf?.mean_s, evaluation.mttr?.mean_s)));
            if let Some((mttf_s, mttr_s)) = means {
                calculator.use_measured(mttf_s, mttr_s);
                effects.push(Effect::Navigate(Page::CALCULATOR));
            }
        }
    }
    form.settle(calculator.budget);
    effects
}

/// Returns the text that screen readers announce when the result changes.
pub fn announcement(form: &Form, lab: &Lab) -> String {
    form.found().map_or_else(String::new, |evaluation| {
        let colon = colon(lab.lang());
        format!(
            "{}{colon}{}",
            EvaluateTexts::of(lab.lang()).availability,
            i18n::percent(lab.lang(), evaluation.availability)
        )
    })
}

pub fn view(calculator: &Calculator, form: &Form, lab: &Lab, link: &Link<Msg>) -> Html {
    html! {
        <main class="numbers">
            { inputs(calculator, form, lab, link) }
            <div class="n-out">
                { match &form.answer {
                    None => html! {
                        <>
                            { introduction(lab, link) }
                            <div class="n-cards">
                                { budget(lab, calculator.budget.allowed_s(), None) }
                                { alerts(calculator, lab, &Alert::usual(&calculator.budget), None) }
                            </div>
                        </>
                    },
                    Some(Err(error)) => error_card(lab, error, link),
                    Some(Ok(evaluation)) => results(calculator, lab, evaluation, link),
                } }
            </div>
        </main>
    }
}

fn inputs(calculator: &Calculator, form: &Form, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, t, w) = (lab.lang(), EvaluateTexts::of(lab.lang()), lab.lang().numbers());
    let write = link.clone();
    let oninput = move |event: InputEvent| {
        let area: HtmlTextAreaElement = event.target_unchecked_into();
        write.emit(Msg::Evaluate(EvaluateMsg::List(area.value())));
    };
    let open = link.clone();
    let onchange = move |event: Event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            open_file(&file, open.clone());
        }
        // Without this, choosing the same file again wouldn't fire a change event.
        input.set_value("");
    };
    let label = |name: &'static str| Label { name, explain: w.budget_explain };
    html! {
        <section class="n-inputs" aria-label={w.inputs}>
            <label class="n-label" for="e-list">{ t.list }</label>
            <textarea id="e-list" class="e-list" data-testid="e-list" spellcheck="false" wrap="off" value={form.list.clone()} {oninput} />
            <div class="b-acts">
                <label class="file">
                    <input type="file" accept=".csv,.tsv,.txt,.xlsx,.xlsm,.json,.jsonl,.ndjson,text/csv,text/plain"
                        data-testid="e-file" aria-label={t.open} {onchange} />
                    <span>{ t.open }</span>
                </label>
                if form.answer.is_none() {
                    <button type="button" data-testid="e-example" onclick={on(link, Msg::Evaluate(EvaluateMsg::LoadExample))}>
                        { t.example }
                    </button>
                } else {
                    <button type="button" data-testid="e-clear"
                        onclick={on(link, Msg::Evaluate(EvaluateMsg::List(String::new())))}>{ t.clear }</button>
                }
            </div>
            if let Some(error) = form.no_text {
                <p class="wrong" role="alert" data-testid="e-no-text">{ i18n::no_table(lang, error) }</p>
            }
            <div class="n-fields">
                { fields::row(calculator, lab, Field::Objective, label(w.objective), false, link) }
                { fields::row(calculator, lab, Field::Window, label(w.window), false, link) }
                { date_field(form, lab, DateField::From, link) }
                { date_field(form, lab, DateField::Until, link) }
                { services(form, lab, link) }
            </div>
            { overrides::view(form, lab, link) }
        </section>
    }
}

fn open_file(file: &web_sys::File, link: Link<Msg>) {
    let name = file.name();
    browser::read_bytes(file, IncidentFile::BYTES_TO_READ, move |bytes| match bytes {
        Ok(bytes) if IncidentFile::is_xlsx(&bytes) => link.emit(Msg::Evaluate(EvaluateMsg::OpenWorkbook(bytes))),
        bytes => {
            let read = bytes.and_then(|bytes| text_within(&bytes, limits::INCIDENT_BYTES));
            file_text::send(&link, name, read, |text| Msg::Evaluate(EvaluateMsg::OpenText(text)));
        }
    });
}

fn date_field(form: &Form, lab: &Lab, field: DateField, link: &Link<Msg>) -> Html {
    let t = EvaluateTexts::of(lab.lang());
    let (id, name) = if field == DateField::From { ("e-from", t.from) } else { ("e-until", t.until) };
    let error = form.is_wrong(field).then_some(t.day_wrong);
    let input = overrides::TextField { id, name, hint: t.day_hint, text: &form.days[field as usize], error };
    input.view(link, move |text| EvaluateMsg::Date(field, text))
}

fn services(form: &Form, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = EvaluateTexts::of(lab.lang());
    let services = form.found().map_or(&[][..], |evaluation| &evaluation.services);
    if services.len() < 2 {
        return html! {};
    }
    let index = services.iter().position(|item| Some(item) == form.service.as_ref());
    let names = services.iter().map(|name| i18n::shorten(name, 60)).collect();
    overrides::select("e-service".into(), t.service, t.all_services, names, index, link, EvaluateMsg::Service)
}

fn introduction(lab: &Lab, link: &Link<Msg>) -> Html {
    let t = EvaluateTexts::of(lab.lang());
    html! {
        <section class="n-card e-first" id="n-result" tabindex="-1">
            <h2>{ t.title }</h2>
            <p>{ t.explain }</p>
            <p>
                <button type="button" class="primary" data-testid="e-try"
                    onclick={on(link, Msg::Evaluate(EvaluateMsg::LoadExample))}>{ t.example }</button>
            </p>
        </section>
    }
}

/// Renders why there is no result. If the list is ambiguous, each interpretation gets a button.
fn error_card(lab: &Lab, error: &EvaluationError, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang(), EvaluateTexts::of(lab.lang()));
    let readings = if let EvaluationError::Dates { readings, .. } = error { &readings[..] } else { &[] };
    let choices: Vec<_> = match error {
        EvaluationError::AmbiguousColumn { role, candidates } => candidates
            .iter()
            .map(|(index, name)| (i18n::column(lang, *index, name), EvaluateMsg::Column(*role, Some(*index))))
            .collect(),
        EvaluationError::AmbiguousSheet { sheets } => {
            sheets.iter().map(|name| (name.clone(), EvaluateMsg::Sheet(Some(name.clone())))).collect()
        }
        EvaluationError::UnknownStates { states } => {
            let words = states.iter().take(1).map(String::as_str).chain((states.len() > 1).then_some(OTHER_STATES));
            let answer =
                |word: &str, is_up| (i18n::state_means(lang, word, is_up), EvaluateMsg::State(word.into(), is_up));
            words.flat_map(|word| [answer(word, true), answer(word, false)]).collect()
        }
        _ => Vec::new(),
    };
    let is_about_columns = matches!(
        error,
        EvaluationError::NoColumns { .. } | EvaluationError::AmbiguousColumn { .. } | EvaluationError::Nothing { .. }
    );
    html! {
        <section class="n-card e-first" id="n-result" tabindex="-1" role="alert" data-testid="e-refused">
            <p>{ i18n::refusal(lang, error) }</p>
            if !readings.is_empty() {
                <p>{ t.which_order }</p>
                <p class="b-acts">{ for readings.iter().enumerate().map(|(index, (order, day))| html! {
                    <button type="button" data-testid={format!("e-order-{index}")} title={i18n::order(lang, *order)}
                        onclick={on(link, Msg::Evaluate(EvaluateMsg::DateOrder(Some(*order))))}>{ i18n::day(*day) }</button>
                }) }</p>
            }
            if !choices.is_empty() {
                <p class="b-acts e-choices">{ for choices.into_iter().enumerate().map(|(index, (name, choice))| html! {
                    <button type="button" data-testid={format!("e-choice-{index}")} onclick={on(link, Msg::Evaluate(choice))}>
                        { name }
                    </button>
                }) }</p>
            }
            if is_about_columns { <p class="fine">{ t.choose_below }</p> }
            if matches!(error, EvaluationError::NoYear { .. }) { <p class="fine">{ t.year_below }</p> }
        </section>
    }
}

fn results(calculator: &Calculator, lab: &Lab, evaluation: &Evaluation, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang(), EvaluateTexts::of(lab.lang()));
    let tile = |name: &'static str, value: String, detail: String, test_id: &'static str| {
        html! {
            <div>
                <dt>{ terms(lab, name) }if !detail.is_empty() { <small>{ detail }</small> }</dt><dd data-testid={test_id}>{ value }</dd>
            </div>
        }
    };
    let mean = |mean: Option<Mean>| {
        mean.map_or_else(
            || ("–".to_owned(), String::new()),
            |mean| {
                let [at, from, to] =
                    [mean.mean_s, mean.interval_s.0, mean.interval_s.1].map(|s| calculator::time(lang, s));
                (at, i18n::between(lang, &from, &to))
            },
        )
    };
    let ((mttf, mttf_interval), (mttr, mttr_interval)) = (mean(evaluation.mttf), mean(evaluation.mttr));
    html! {
        <>
            <section class="n-result" id="n-result" tabindex="-1" aria-label={t.availability}>
                <h2>{ terms(lab, t.availability) }</h2>
                <div class="n-head">
                    <p class="n-big" data-testid="e-availability">{ i18n::percent(lang, evaluation.availability) }</p>
                    <p class="n-also">{ t.interval }{ " " }
                        <b data-testid="e-interval">{ i18n::interval(lang, evaluation) }</b></p>
                </div>
                <dl class="n-tiles e-tiles">
                    { tile(t.outages, evaluation.outages.len().to_string(), String::new(), "e-outages") }
                    { tile(t.down, i18n::length(lang, evaluation.down_s), String::new(), "e-down") }
                    { tile(t.mttf, mttf, mttf_interval, "e-mttf") }
                    { tile(t.mttr, mttr, mttr_interval, "e-mttr") }
                    if evaluation.planned.0 > 0 {
                    { tile(t.planned, i18n::length(lang, evaluation.planned.1), String::new(), "e-planned") }
                }
                </dl>
                { remarks(lab, evaluation) }
                { assumptions(lab, evaluation) }
            </section>
            <div class="n-cards">
                { improvements(lab, evaluation) }
                { suggested_scenarios(lab, evaluation, link) }
                { budget(lab, evaluation.spent.allowed_s, Some(evaluation)) }
                { causes(lab, evaluation) }
                { alerts(calculator, lab, &evaluation.alerts, Some(evaluation)) }
                { closing_cards(lab, evaluation, link) }
            </div>
        </>
    }
}

/// Lists the remarks on the rows. They are directly below the result, because skipped rows make it look better than it is.
fn remarks(lab: &Lab, evaluation: &Evaluation) -> Html {
    const MAX_SHOWN: usize = 100;
    if evaluation.remarks.is_empty() {
        return html! {};
    }
    html! {
        <details class="e-remarks" open={evaluation.lost() > 0} data-testid="e-remarks">
            <summary>{ EvaluateTexts::of(lab.lang()).left_out }{ " (" }{ evaluation.remarks.len() }{ ")" }</summary>
            <ul>{ for evaluation.remarks.iter().take(MAX_SHOWN).map(|item| html! { <li>{ i18n::remark(lab.lang(), item) }</li> }) }</ul>
        </details>
    }
}

/// Lists the columns and assumptions that were used. They are always visible, because a wrong one changes every result.
fn assumptions(lab: &Lab, evaluation: &Evaluation) -> Html {
    let (lang, t) = (lab.lang(), EvaluateTexts::of(lab.lang()));
    html! {
        <div class="e-used" data-testid="e-used">
            <h3>{ t.columns_used }</h3>
            <dl>{ for i18n::columns(lang, &evaluation.layout).into_iter().map(|(role, column)| html! {
                <div><dt>{ role }</dt><dd>{ column }</dd></div>
            }) }</dl>
            <ul>{ for i18n::assumptions(lang, evaluation).into_iter().map(|(_, sentence)| html! { <li>{ sentence }</li> }) }</ul>
            <p class="fine">{ t.change_reading }</p>
        </div>
    }
}

fn improvements(lab: &Lab, evaluation: &Evaluation) -> Html {
    let (lang, t) = (lab.lang(), EvaluateTexts::of(lab.lang()));
    html! {
        <section class="n-card" data-testid="e-help">
            <h2>{ t.help }</h2>
            <p class="fine">{ t.help_explain }</p>
            <dl class="n-facts">
                { for evaluation.levers.iter().take(6).map(|lever| html! {
                    <div><dt>{ i18n::help(lang, &lever.help) }</dt>
                        <dd>{ i18n::length(lang, lever.saved_s) }<small>{ i18n::percent(lang, lever.availability) }</small></dd></div>
                }) }
            </dl>
        </section>
    }
}

fn suggested_scenarios(lab: &Lab, evaluation: &Evaluation, link: &Link<Msg>) -> Html {
    let t = EvaluateTexts::of(lab.lang());
    html! {
        <section class="n-card" data-testid="e-tests">
            <h2>{ t.tests }</h2>
            <p class="fine">{ t.tests_explain }</p>
            <ul class="e-tests">
                { for evaluation.tests.iter().map(|test| html! {
                    <li>
                        <span>{ i18n::shorten(test.cause.as_deref().unwrap_or(t.always), 160) }</span>
                        { scenario_button(lab, test.scenario, &link.effects) }
                    </li>
                }) }
            </ul>
        </section>
    }
}

/// Renders the error budget and, if there is an evaluation, how much of it was spent.
fn budget(lab: &Lab, allowed_s: f64, evaluation: Option<&Evaluation>) -> Html {
    let (lang, t) = (lab.lang(), EvaluateTexts::of(lab.lang()));
    let row = |name: &'static str, seconds: i64, test_id: &'static str| {
        let class = if seconds as f64 > allowed_s { "bad" } else { "good" };
        html! { <div {class}><dt>{ name }</dt><dd data-testid={test_id}>{ i18n::of_budget(lang, seconds, allowed_s) }</dd></div> }
    };
    html! {
        <section class="n-card" data-testid="e-budget">
            <h2>{ terms(lab, t.budget) }</h2>
            <dl class="n-facts">
                <div><dt>{ t.allowed }</dt><dd data-testid="e-allowed">{ calculator::time(lang, allowed_s) }</dd></div>
                if let Some(evaluation) = evaluation {
                    { row(t.last, evaluation.spent.last_s, "e-last") }
                    { row(t.worst, evaluation.spent.worst.0, "e-worst") }
                }
            </dl>
        </section>
    }
}

fn causes(lab: &Lab, evaluation: &Evaluation) -> Html {
    const MAX_SHOWN: usize = 8;
    let (lang, t) = (lab.lang(), EvaluateTexts::of(lab.lang()));
    if evaluation.causes.is_empty() || evaluation.down_s == 0 {
        return html! {};
    }
    let frame = Frame::of(lab);
    let shown = &evaluation.causes[..evaluation.causes.len().min(MAX_SHOWN)];
    let downs: Vec<_> = shown.iter().map(|(_, down_s)| *down_s as f64).collect();
    let texts = shown.iter().map(|(cause, down_s)| {
        let share = calculator::share(lang, *down_s as f64 / evaluation.down_s as f64, 2);
        let cause = if cause.is_empty() { t.no_cause.to_owned() } else { i18n::shorten(cause, 40) };
        (cause, format!("{} · {share}", i18n::length(lang, *down_s)))
    });
    html! {
        <section class="n-card" data-testid="e-causes">
            <h2>{ t.causes }</h2>
            { bar_chart(t.causes.into(), frame.width, &bars(&downs, frame.width, BAR_ROW), &texts.collect::<Vec<_>>()) }
        </section>
    }
}

/// Renders the objective's burn-rate alerts and, if there is an evaluation, how many outages each would have caught.
fn alerts(calculator: &Calculator, lab: &Lab, alerts: &[Alert], evaluation: Option<&Evaluation>) -> Html {
    let (lang, t) = (lab.lang(), EvaluateTexts::of(lab.lang()));
    let headers = [t.windows, t.burn, t.spends, t.after].into_iter().chain(evaluation.map(|_| t.caught));
    let caught_by = |evaluation: &Evaluation, index: Option<usize>| {
        let all = evaluation.outages.len();
        i18n::outages(
            lang,
            evaluation.outages.iter().filter(|item| item.alert.map(|(alert, _)| alert) == index).count(),
            all,
        )
    };
    html! {
        <section class="n-card wide" data-testid="e-alerts">
            <h2>{ t.alerts }</h2>
            <p class="fine">{ t.alerts_explain }</p>
            <div class="b-table" tabindex="0" role="region" aria-label={t.alerts}>
                <table class="table">
                    <thead><tr>{ for headers.map(|header| html! {
                        <th scope="col">{ header }</th>
                    }) }</tr></thead>
                    <tbody>
                        { for alerts.iter().enumerate().map(|(index, alert)| html! {
                            <tr>
                                <th scope="row">{ i18n::windows(lang, alert) }{ " " }
                                    <small>{ if alert.pages { t.pages } else { t.ticket } }</small></th>
                                <td>{ i18n::times(alert.burn) }</td>
                                <td>{ calculator::share(lang, alert.share, 2) }</td>
                                <td>{ alert.after_s.map_or_else(|| t.never.to_owned(), |after_s| i18n::length(lang, after_s)) }</td>
                                if let Some(evaluation) = evaluation { <td>{ caught_by(evaluation, Some(index)) }</td> }
                            </tr>
                        }) }
                        if let Some(evaluation) = evaluation {
                            <tr>
                                <th scope="row">{ t.nobody }</th><td></td><td></td><td></td>
                                <td data-testid="e-unnoticed">{ caught_by(evaluation, None) }</td>
                            </tr>
                        }
                    </tbody>
                </table>
            </div>
            if let Some(evaluation) = evaluation { { outages(calculator, lab, evaluation) } }
        </section>
    }
}

/// Renders all outages as a table with a CSV download.
fn outages(calculator: &Calculator, lab: &Lab, evaluation: &Evaluation) -> Html {
    let (lang, t) = (lab.lang(), EvaluateTexts::of(lab.lang()));
    let headers = [t.line, t.began, t.lasted, t.cause, t.alert].map(Cell::from);
    let rows: Vec<_> = evaluation
        .outages
        .iter()
        .map(|item| {
            let length = item.to - item.from;
            let after = item.alert.map(|(_, after_s)| after_s);
            vec![
                item.line.to_string().into(),
                i18n::moment(item.from).into(),
                Cell::new(i18n::length(lang, length), &length),
                item.cause.clone().into(),
                Cell::new(
                    after.map_or_else(|| t.never.to_owned(), |after_s| i18n::length(lang, after_s)),
                    &after.map_or_else(String::new, |after_s| after_s.to_string()),
                ),
            ]
        })
        .collect();
    table(lab, Some(model_name(calculator)), "outages", &headers, &rows)
}

/// Renders the users' reports, the premises of the confidence interval, and the button that opens the first tab.
fn closing_cards(lab: &Lab, evaluation: &Evaluation, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang(), EvaluateTexts::of(lab.lang()));
    html! {
        <>
            if let Some(reports) = &evaluation.felt {
                <section class="n-card" data-testid="e-users">
                    <h2>{ t.users }</h2>
                    { for i18n::felt(lang, reports).into_iter().map(|text| html! { <p>{ text }</p> }) }
                    if let Some(availability) = reports.availability {
                        <dl class="n-facts">
                            <div><dt>{ t.felt }</dt><dd data-testid="e-felt">{ i18n::percent(lang, availability) }</dd></div>
                        </dl>
                    }
                </section>
            }
            <section class="n-card" data-testid="e-premises">
                <h2>{ t.seen }</h2>
                <p class="e-premises">{ t.interval_premise }</p>
                if evaluation.mttf.is_some() && evaluation.mttr.is_some() {
                    <p>
                        <button type="button" data-testid="e-compute" onclick={on(link, Msg::Evaluate(EvaluateMsg::UseInCalculator))}>
                            { t.compute_with }
                        </button>
                    </p>
                }
            </section>
        </>
    }
}
