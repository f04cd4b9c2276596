//! A real system evaluated: its list of incidents on the left, what it comes to on the right, and the way into the lab.

use ha_lab_study::evaluate::{Alert, Column, DateOrder, Evaluation, EvaluationError, IncidentFile, Mean, Unit};
use ha_lab_study::limits;
use ha_lab_text::{Label, Lang, evaluate as i18n, numbers};
use ha_lab_theory::explore::{Architecture, Input};
use ha_lab_typed::NoText;
use ha_lab_view::calculator::{Calculator, Field};
use ha_lab_view::chart::{Cell, bars};
use ha_lab_view::evaluate::{DateField, Form};
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::{Event, Html, InputEvent, TargetCast as _, html};

use super::{Msg, fields, model_name, overrides};
use crate::browser;
use crate::core::{Effect, Lab, Link, Page};
use crate::widgets::button::{on, scenario_button};
use crate::widgets::charts::{BAR_ROW, Frame, bar_chart, table};
use crate::widgets::terms::terms;

/// The messages of the evaluation form.
#[derive(Clone)]
pub enum Message {
    /// This is the list.
    Write(String),
    /// A file, or why it has no text.
    Open(Result<String, NoText>),
    /// An xlsx workbook was opened.
    OpenWorkbook(Vec<u8>),
    /// A list to try.
    Example,
    /// This was typed as a day.
    Day(DateField, String),
    /// Dates are meant like this.
    Mean(Option<DateOrder>),
    /// The column for a role, or none.
    Assign(Column, Option<usize>),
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
    /// To the formulas, with the figures that were found.
    Compute,
}

/// Does it.
pub fn update(form: &mut Form, desk: &mut Calculator, message: Message, lang: Lang) -> Vec<Effect> {
    let mut effects = Vec::new();
    match message {
        Message::Write(list) => form.edit(list),
        Message::OpenWorkbook(bytes) => form.open_workbook(&bytes),
        Message::Open(text) => form.open(text),
        Message::Example => form.write(i18n::example(lang).to_owned()),
        Message::Day(end, text) => form.days[end as usize] = text,
        Message::Mean(order) => form.overrides.order = order,
        Message::Assign(role, index) => form.assign(role, index),
        Message::Sheet(name) => form.select_sheet(name),
        Message::Unit(unit) => form.overrides.unit = unit,
        Message::Year(text) => form.overrides.year = text,
        Message::Zone(text) => form.overrides.zone = text,
        Message::Service(place) => {
            let services = form.found().map(|found| found.services.clone()).unwrap_or_default();
            form.service = place.and_then(|place| services.get(place).cloned());
        }
        Message::Compute => {
            let means = form.found().and_then(|found| Some((found.mttf?.mean_s, found.mttr?.mean_s)));
            if let Some((mttf_s, mttr_s)) = means {
                desk.choose(Architecture::Single);
                for (input, seconds) in [(Input::Mttf, mttf_s), (Input::Mttr, mttr_s)] {
                    let hours = numbers::digits(seconds / 3_600.0, 4);
                    desk.type_in(Field::Input(input), format!("{hours} h"));
                }
                effects.push(Effect::Navigate(Page::CALCULATOR));
            }
        }
    }
    form.settle(desk.budget);
    effects
}

/// What is said when the answer changes.
pub fn spoken(lab: &Lab, form: &Form) -> String {
    form.found().map_or_else(String::new, |found| {
        let colon = crate::widgets::text::colon(lab.lang);
        format!("{}{colon}{}", lab.lang.evaluate().availability, i18n::percent(lab.lang, found.availability))
    })
}

/// All of it.
pub fn view(lab: &Lab, desk: &Calculator, form: &Form, link: &Link<Msg>) -> Html {
    html! {
        <main class="numbers">
            { inputs(lab, desk, form, link) }
            <div class="n-out">
                { match &form.answer {
                    None => html! {
                        <>
                        { introduction(lab, link) }
                        <div class="n-cards">
                            { budget(lab, desk.budget.allowed_s(), None) }
                            { alerts(lab, desk, &Alert::usual(&desk.budget), None) }
                        </div>
                        </>
                    },
                    Some(Err(why)) => refused(lab, why, link),
                    Some(Ok(found)) => results(lab, desk, found, link),
                } }
            </div>
        </main>
    }
}

fn inputs(lab: &Lab, desk: &Calculator, form: &Form, link: &Link<Msg>) -> Html {
    let (lang, t, w) = (lab.lang, lab.lang.evaluate(), lab.lang.numbers());
    let write = link.clone();
    let oninput = move |event: InputEvent| {
        let area: HtmlTextAreaElement = event.target_unchecked_into();
        write.emit(Msg::Evaluate(Message::Write(area.value())));
    };
    let open = link.clone();
    let onchange = move |event: Event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            let open = open.clone();
            // One byte over the limit shows that a file is too large. This also covers the largest text in UTF-16.
            let most = limits::WORKBOOK_BYTES + 1;
            browser::read_bytes(&file, most, move |bytes| {
                open.emit(Msg::Evaluate(match bytes {
                    Ok(bytes) if IncidentFile::is_xlsx(&bytes) => Message::OpenWorkbook(bytes),
                    bytes => Message::Open(bytes.and_then(|bytes| browser::table_text(&bytes, most))),
                }));
            });
        }
        // The same file can be opened again after it was changed.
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
                    <button type="button" data-testid="e-example" onclick={on(link, Msg::Evaluate(Message::Example))}>{ t.example }</button>
                } else {
                    <button type="button" data-testid="e-clear"
                        onclick={on(link, Msg::Evaluate(Message::Write(String::new())))}>{ t.clear }</button>
                }
            </div>
            if let Some(why) = form.no_text {
                <p class="wrong" role="alert" data-testid="e-no-text">{ i18n::no_table(lang, why) }</p>
            }
            <div class="n-fields">
                { fields::row(lab, desk, Field::Objective, label(w.objective), false, link) }
                { fields::row(lab, desk, Field::Window, label(w.window), false, link) }
                { day(lab, form, DateField::From, link) }
                { day(lab, form, DateField::Until, link) }
                { services(lab, form, link) }
            </div>
            { overrides::view(lab, form, link) }
        </section>
    }
}

fn day(lab: &Lab, form: &Form, end: DateField, link: &Link<Msg>) -> Html {
    let t = lab.lang.evaluate();
    let (id, name) = if end == DateField::From { ("e-from", t.from) } else { ("e-until", t.until) };
    let error = form.is_wrong(end).then_some(t.day_wrong);
    let field = overrides::TextField { id, name, hint: t.day_hint, text: &form.days[end as usize], error };
    field.view(link, move |text| Message::Day(end, text))
}

fn services(lab: &Lab, form: &Form, link: &Link<Msg>) -> Html {
    let t = lab.lang.evaluate();
    let services = form.found().map_or(&[][..], |found| &found.services);
    if services.len() < 2 {
        return html! {};
    }
    let index = services.iter().position(|one| Some(one) == form.service.as_ref());
    let names = services.iter().map(|name| i18n::shorten(name, 60)).collect();
    overrides::select("e-service".into(), t.service, t.all_services, names, index, link, Message::Service)
}

fn introduction(lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang.evaluate();
    html! {
        <section class="n-card e-first" id="n-result" tabindex="-1">
            <h2>{ t.title }</h2>
            <p>{ t.explain }</p>
            <p>
                <button type="button" class="primary" data-testid="e-try"
                    onclick={on(link, Msg::Evaluate(Message::Example))}>{ t.example }</button>
            </p>
        </section>
    }
}

/// Why there is no result. If the list is ambiguous, each reading gets a button.
fn refused(lab: &Lab, why: &EvaluationError, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang, lab.lang.evaluate());
    let readings = if let EvaluationError::Dates { readings, .. } = why { &readings[..] } else { &[] };
    let choices: Vec<_> = match why {
        EvaluationError::AmbiguousColumn { role, candidates } => candidates
            .iter()
            .map(|(index, name)| (i18n::column(lang, *index, name), Message::Assign(*role, Some(*index))))
            .collect(),
        EvaluationError::AmbiguousSheet { sheets } => {
            sheets.iter().map(|name| (name.clone(), Message::Sheet(Some(name.clone())))).collect()
        }
        _ => Vec::new(),
    };
    let is_about_columns = matches!(
        why,
        EvaluationError::NoColumns { .. } | EvaluationError::AmbiguousColumn { .. } | EvaluationError::Nothing { .. }
    );
    html! {
        <section class="n-card e-first" id="n-result" tabindex="-1" role="alert" data-testid="e-refused">
            <p>{ i18n::refusal(lang, why) }</p>
            if !readings.is_empty() {
                <p>{ t.which_order }</p>
                <p class="b-acts">{ for readings.iter().enumerate().map(|(place, (order, day))| html! {
                    <button type="button" data-testid={format!("e-order-{place}")} title={i18n::order(lang, *order)}
                        onclick={on(link, Msg::Evaluate(Message::Mean(Some(*order))))}>{ i18n::day(*day) }</button>
                }) }</p>
            }
            if !choices.is_empty() {
                <p class="b-acts e-choices">{ for choices.into_iter().enumerate().map(|(index, (name, choice))| html! {
                    <button type="button" data-testid={format!("e-choice-{index}")} onclick={on(link, Msg::Evaluate(choice))}>{ name }</button>
                }) }</p>
            }
            if is_about_columns { <p class="fine">{ t.choose_below }</p> }
            if matches!(why, EvaluationError::NoYear { .. }) { <p class="fine">{ t.year_below }</p> }
        </section>
    }
}

fn results(lab: &Lab, desk: &Calculator, found: &Evaluation, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang, lab.lang.evaluate());
    let tile = |name: &'static str, value: String, more: String, test_id: &'static str| {
        html! {
            <div>
                <dt>{ terms(lab, name) }if !more.is_empty() { <small>{ more }</small> }</dt><dd data-testid={test_id}>{ value }</dd>
            </div>
        }
    };
    let mean = |mean: Option<Mean>| {
        mean.map_or_else(
            || ("–".to_owned(), String::new()),
            |mean| {
                let [at, from, to] =
                    [mean.mean_s, mean.interval_s.0, mean.interval_s.1].map(|s| numbers::time(lang, s));
                (at, i18n::between(lang, &from, &to))
            },
        )
    };
    let ((mttf, mttf_in), (mttr, mttr_in)) = (mean(found.mttf), mean(found.mttr));
    html! {
        <>
        <section class="n-result" id="n-result" tabindex="-1" aria-label={t.availability}>
            <h2>{ terms(lab, t.availability) }</h2>
            <div class="n-head">
                <p class="n-big" data-testid="e-availability">{ i18n::percent(lang, found.availability) }</p>
                <p class="n-also">{ t.interval }{ " " }
                    <b data-testid="e-interval">{ i18n::interval(lang, found) }</b></p>
            </div>
            <dl class="n-tiles e-tiles">
                { tile(t.outages, found.outages.len().to_string(), String::new(), "e-outages") }
                { tile(t.down, i18n::length(lang, found.down_s), String::new(), "e-down") }
                { tile(t.mttf, mttf, mttf_in, "e-mttf") }
                { tile(t.mttr, mttr, mttr_in, "e-mttr") }
                if found.planned.0 > 0 { { tile(t.planned, i18n::length(lang, found.planned.1), String::new(), "e-planned") } }
            </dl>
            { remarks(lab, found) }
            { assumptions(lab, found) }
        </section>
        <div class="n-cards">
            { help(lab, found) }
            { tests(lab, found, link) }
            { budget(lab, found.spent.allowed_s, Some(found)) }
            { causes(lab, found) }
            { alerts(lab, desk, &found.alerts, Some(found)) }
            { rest(lab, found, link) }
        </div>
        </>
    }
}

/// Rows that are missing make the result look better than it is, so they stand right below it.
fn remarks(lab: &Lab, found: &Evaluation) -> Html {
    const SHOWN: usize = 100;
    if found.remarks.is_empty() {
        return html! {};
    }
    html! {
        <details class="e-remarks" open={found.lost() > 0} data-testid="e-remarks">
            <summary>{ lab.lang.evaluate().left_out }{ " (" }{ found.remarks.len() }{ ")" }</summary>
            <ul>{ for found.remarks.iter().take(SHOWN).map(|one| html! { <li>{ i18n::remark(lab.lang, one) }</li> }) }</ul>
        </details>
    }
}

/// The columns and assumptions that were used. Always visible, because a wrong one changes every result.
fn assumptions(lab: &Lab, found: &Evaluation) -> Html {
    let (lang, t) = (lab.lang, lab.lang.evaluate());
    html! {
        <div class="e-used" data-testid="e-used">
            <h3>{ t.columns_used }</h3>
            <dl>{ for i18n::columns(lang, &found.layout).into_iter().map(|(role, column)| html! {
                <div><dt>{ role }</dt><dd>{ column }</dd></div>
            }) }</dl>
            <ul>{ for i18n::assumptions(lang, found).into_iter().map(|(_, sentence)| html! { <li>{ sentence }</li> }) }</ul>
            <p class="fine">{ t.change_reading }</p>
        </div>
    }
}

fn help(lab: &Lab, found: &Evaluation) -> Html {
    let (lang, t) = (lab.lang, lab.lang.evaluate());
    html! {
        <section class="n-card" data-testid="e-help">
            <h2>{ t.help }</h2>
            <p class="fine">{ t.help_explain }</p>
            <dl class="n-facts">
                { for found.levers.iter().take(6).map(|lever| html! {
                    <div><dt>{ i18n::help(lang, &lever.help) }</dt>
                        <dd>{ i18n::length(lang, lever.saved_s) }<small>{ i18n::percent(lang, lever.availability) }</small></dd></div>
                }) }
            </dl>
        </section>
    }
}

fn tests(lab: &Lab, found: &Evaluation, link: &Link<Msg>) -> Html {
    let t = lab.lang.evaluate();
    html! {
        <section class="n-card" data-testid="e-tests">
            <h2>{ t.tests }</h2>
            <p class="fine">{ t.tests_explain }</p>
            <ul class="e-tests">
                { for found.tests.iter().map(|test| html! {
                    <li><span>{ i18n::shorten(test.cause.as_deref().unwrap_or(t.always), 160) }</span>{ scenario_button(lab, test.scenario, &link.effects) }</li>
                }) }
            </ul>
        </section>
    }
}

/// What the objective allows; with a list, also what was spent.
fn budget(lab: &Lab, allowed_s: f64, found: Option<&Evaluation>) -> Html {
    let (lang, t) = (lab.lang, lab.lang.evaluate());
    let row = |name: &'static str, seconds: i64, test_id: &'static str| {
        let class = if seconds as f64 > allowed_s { "bad" } else { "good" };
        html! { <div {class}><dt>{ name }</dt><dd data-testid={test_id}>{ i18n::of_budget(lang, seconds, allowed_s) }</dd></div> }
    };
    html! {
        <section class="n-card" data-testid="e-budget">
            <h2>{ terms(lab, t.budget) }</h2>
            <dl class="n-facts">
                <div><dt>{ t.allowed }</dt><dd data-testid="e-allowed">{ numbers::time(lang, allowed_s) }</dd></div>
                if let Some(found) = found {
                    { row(t.last, found.spent.last_s, "e-last") }
                    { row(t.worst, found.spent.worst.0, "e-worst") }
                }
            </dl>
        </section>
    }
}

fn causes(lab: &Lab, found: &Evaluation) -> Html {
    const SHOWN: usize = 8;
    let (lang, t) = (lab.lang, lab.lang.evaluate());
    if found.causes.is_empty() || found.down_s == 0 {
        return html! {};
    }
    let frame = Frame::of(lab);
    let shown = &found.causes[..found.causes.len().min(SHOWN)];
    let downs: Vec<_> = shown.iter().map(|(_, down_s)| *down_s as f64).collect();
    let texts = shown.iter().map(|(cause, down_s)| {
        let share = numbers::share(lang, *down_s as f64 / found.down_s as f64, 2);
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

/// The alerts of the objective; with a list, also which outages each would have caught.
fn alerts(lab: &Lab, desk: &Calculator, alerts: &[Alert], found: Option<&Evaluation>) -> Html {
    let (lang, t) = (lab.lang, lab.lang.evaluate());
    let heads = [t.windows, t.burn, t.spends, t.after].into_iter().chain(found.map(|_| t.caught));
    let first = |found: &Evaluation, place: Option<usize>| {
        let all = found.outages.len();
        i18n::outages(lang, found.outages.iter().filter(|one| one.alert.map(|(alert, _)| alert) == place).count(), all)
    };
    html! {
        <section class="n-card wide" data-testid="e-alerts">
            <h2>{ t.alerts }</h2>
            <p class="fine">{ t.alerts_explain }</p>
            <div class="b-table" tabindex="0" role="region" aria-label={t.alerts}>
                <table class="table">
                    <thead><tr>{ for heads.map(|head| html! {
                        <th scope="col">{ head }</th>
                    }) }</tr></thead>
                    <tbody>
                        { for alerts.iter().enumerate().map(|(place, alert)| html! {
                            <tr>
                                <th scope="row">{ i18n::windows(lang, alert) }{ " " }
                                    <small>{ if alert.pages { t.pages } else { t.ticket } }</small></th>
                                <td>{ i18n::times(alert.burn) }</td>
                                <td>{ numbers::share(lang, alert.share, 2) }</td>
                                <td>{ alert.after_s.map_or_else(|| t.never.to_owned(), |after_s| i18n::length(lang, after_s)) }</td>
                                if let Some(found) = found { <td>{ first(found, Some(place)) }</td> }
                            </tr>
                        }) }
                        if let Some(found) = found {
                            <tr>
                                <th scope="row">{ t.nobody }</th><td></td><td></td><td></td>
                                <td data-testid="e-unnoticed">{ first(found, None) }</td>
                            </tr>
                        }
                    </tbody>
                </table>
            </div>
            if let Some(found) = found { { outages(lab, desk, found) } }
        </section>
    }
}

/// All outages, as a table and as a file.
fn outages(lab: &Lab, desk: &Calculator, found: &Evaluation) -> Html {
    let (lang, t) = (lab.lang, lab.lang.evaluate());
    let heads = [t.line, t.began, t.lasted, t.cause, t.alert].map(Cell::from);
    let rows: Vec<_> = found
        .outages
        .iter()
        .map(|one| {
            let length = one.to - one.from;
            let after = one.alert.map(|(_, after_s)| after_s);
            vec![
                one.line.to_string().into(),
                i18n::moment(one.from).into(),
                Cell::new(i18n::length(lang, length), &length),
                one.cause.clone().into(),
                Cell::new(
                    after.map_or_else(|| t.never.to_owned(), |after_s| i18n::length(lang, after_s)),
                    &after.map_or_else(String::new, |after_s| after_s.to_string()),
                ),
            ]
        })
        .collect();
    table(lab, Some(model_name(desk)), "outages", &heads, &rows)
}

/// What users said, what all of it rests on, and the way to the formulas.
fn rest(lab: &Lab, found: &Evaluation, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang, lab.lang.evaluate());
    html! {
        <>
        if let Some(felt) = &found.felt {
            <section class="n-card" data-testid="e-users">
                <h2>{ t.users }</h2>
                { for i18n::felt(lang, felt).into_iter().map(|said| html! { <p>{ said }</p> }) }
                if let Some(availability) = felt.availability {
                    <dl class="n-facts">
                        <div><dt>{ t.felt }</dt><dd data-testid="e-felt">{ i18n::percent(lang, availability) }</dd></div>
                    </dl>
                }
            </section>
        }
        <section class="n-card" data-testid="e-premises">
            <h2>{ t.seen }</h2>
            <p class="e-premises">{ t.interval_premise }</p>
            if found.mttf.is_some() && found.mttr.is_some() {
                <p>
                    <button type="button" data-testid="e-compute" onclick={on(link, Msg::Evaluate(Message::Compute))}>{ t.compute_with }</button>
                </p>
            }
        </section>
        </>
    }
}
