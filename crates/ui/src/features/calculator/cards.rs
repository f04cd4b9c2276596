//! The calculator's main result, and the cards below it.

use ha_lab_text::{Label, calculator as i18n};
use ha_lab_theory::Share;
use ha_lab_theory::article::Row;
use ha_lab_theory::explore::{Amount, Period, Scale as SliderScale, curves};
use ha_lab_view::calculator::{Calculator, Field};
use ha_lab_view::drawing::chart::{Cell, Kind, Scale, bars};
use yew::{Event, Html, html};

use super::{Msg, fields, model_name};
use crate::core::{Lab, Link};
use crate::widgets::charts::{BAR_ROW, Curve, Frame, LineChart, bar_chart, share_header, table, time_header};
use crate::widgets::form::selected_index;
use crate::widgets::styles::class_list;
use crate::widgets::terms::terms;
use crate::widgets::text::colon;

/// Formats a share with a percent sign.
pub fn percent(lab: &Lab, share: Share) -> String {
    format!("{}{}", i18n::percent(share), lab.lang().texts().percent_sign)
}

/// Returns a table cell that shows a percentage, and exports the fraction at full precision.
fn availability(lab: &Lab, share: Share) -> Cell {
    Cell::new(percent(lab, share), &share.text())
}

/// Returns the text that screen readers announce when the result changes.
pub fn announcement(calculator: &Calculator, lab: &Lab) -> String {
    let w = lab.lang().numbers();
    if let Some(error) = calculator.board().and_then(|editor| editor.says(lab.lang())) {
        return error;
    }
    if !calculator.is_good() {
        return w.last_good.into();
    }
    format!("{}{}{}", w.availability, colon(lab.lang()), percent(lab, calculator.said().availability))
}

/// Renders a value with its label.
pub fn tile(lab: &Lab, name: &str, value: String, test_id: &'static str) -> Html {
    html! { <div><dt>{ terms(lab, name) }</dt><dd data-testid={test_id}>{ value }</dd></div> }
}

/// Renders the main result.
pub fn result(calculator: &Calculator, lab: &Lab) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let answer = calculator.said();
    let tile = |name: String, value: String, test_id: &'static str| tile(lab, &name, value, test_id);
    let number = i18n::percent(answer.availability);
    let size = match number.chars().count() {
        0..=9 => "n-big",
        10..=14 => "n-big long",
        _ => "n-big longer",
    };
    let downtime = |period| {
        tile(
            i18n::downtime_in(lang, period).into(),
            i18n::time(lang, answer.downtime_s(period)),
            match period {
                Period::Year => "n-downtime",
                Period::Month => "n-month",
                Period::Week => "n-week",
                Period::Day => "n-day",
            },
        )
    };
    html! {
        <section class="n-result" id="n-result" tabindex="-1" aria-label={w.availability}>
            <h2>{ terms(lab, w.availability) }if calculator.is_good() { <span class="n-note">{ w.exact }</span> }</h2>
            <div class="n-head">
                <p class={size} data-testid="n-availability">{ number }<small>{ lang.texts().percent_sign }</small></p>
                <p class="n-nines" data-testid="n-nines">{ i18n::nines(lang, answer.availability) }</p>
                if let Some(share) = answer.in_full {
                    <p class="n-also">{ w.in_full }{ " " }<b data-testid="n-in-full">{ percent(lab, share) }</b></p>
                }
            </div>
            if !calculator.is_good() {
                <p class="wrong n-stays" data-testid="n-stays">
                    { w.last_good }
                    if let Some(wrong) = &calculator.wrong { { " " }{ i18n::wrong(lang, wrong, Amount::Factor) } }
                </p>
            }
            <dl class="n-tiles">
                { for Period::ALL.into_iter().map(downtime) }
                { tile(w.outages.into(), i18n::digits(answer.outages_per_year, 3), "n-outages") }
                { tile(w.mean_outage.into(), i18n::time(lang, answer.outage_s()), "n-outage") }
                { tile(w.mean_up.into(), i18n::time(lang, answer.up_s()), "n-up") }
            </dl>
        </section>
    }
}

/// Renders each cause's share of the downtime.
pub fn causes(calculator: &Calculator, lab: &Lab) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let frame = Frame::of(lab);
    let downs: Vec<_> = calculator.answer.causes.iter().map(|(_, down)| *down).collect();
    let bars = bars(&downs, frame.width, BAR_ROW);
    let per_year = |down: f64| i18n::time(lang, down * Period::Year.seconds());
    let share = |bar: f64| i18n::share(lang, bar, 3);
    let texts: Vec<_> = calculator
        .answer
        .causes
        .iter()
        .zip(&bars)
        .map(|((cause, down), bar)| {
            (i18n::cause(lang, *cause).to_owned(), format!("{} · {}", per_year(*down), share(bar.share)))
        })
        .collect();
    let headers = [
        w.cause.into(),
        share_header(lab, w.unavailability),
        time_header(lab, i18n::downtime_in(lang, Period::Year)),
        share_header(lab, w.share),
    ];
    let rows: Vec<_> = calculator
        .answer
        .causes
        .iter()
        .zip(&bars)
        .map(|((cause, down), bar)| {
            vec![
                i18n::cause(lang, *cause).into(),
                Cell::new(i18n::digits(*down, 3), down),
                Cell::new(per_year(*down), &(down * Period::Year.seconds())),
                Cell::new(share(bar.share), &bar.share),
            ]
        })
        .collect();
    html! {
        <section class="n-card" data-testid="n-causes">
            <h2>{ w.causes }</h2>
            <p class="fine">{ w.causes_explain }</p>
            { bar_chart(w.causes.into(), frame.width, &bars, &texts) }
            { table(lab, Some(model_name(calculator)), "causes", &headers, &rows) }
        </section>
    }
}

/// Renders the availability as a function of one input.
pub fn sweep(calculator: &Calculator, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let inputs = calculator.shown.architecture.inputs();
    let swept = if inputs.contains(&calculator.moved) { calculator.moved } else { inputs[0] };
    let basis = calculator.shown.basis;
    let entry = calculator.entry(Field::Input(swept));
    let unit = if swept.amount() == Amount::Time { entry.unit.seconds() } else { 1.0 };
    let steps = swept.span(calculator.shown.nodes()).scale;
    // A share near 1 is plotted by its distance from 1.
    let x_of = |value: f64| if steps == SliderScale::Nines { 1.0 - value } else { value / unit };
    let kind = match steps {
        SliderScale::Linear => Kind::Linear,
        SliderScale::Whole => Kind::Whole,
        SliderScale::Log | SliderScale::Nines => Kind::Log,
    };
    let frame = Frame::of(lab);
    let points = curves::sweep(&calculator.shown, swept);
    let unavailability: Vec<_> = points.iter().map(|(value, share)| (x_of(*value), share.down)).collect();
    let (left, right) = frame.x_range();
    let x_range = if steps == SliderScale::Nines { (right, left) } else { (left, right) };
    let x = Scale::around(kind, unavailability.iter().map(|point| point.0), x_range);
    let y = Scale::around(Kind::Log, unavailability.iter().map(|point| point.1), frame.y_range());
    let label = i18n::input(lang, swept, basis);
    let unit_label = match swept.amount() {
        Amount::Time => i18n::bracketed(lang, i18n::unit(lang, entry.unit)),
        Amount::Share => i18n::bracketed(lang, "%"),
        _ => String::new(),
    };
    let x_label = move |value: f64, more: usize| match (steps, swept.amount()) {
        (SliderScale::Nines, _) => i18n::axis_percent(lang, value),
        (_, Amount::Share) => i18n::digits(value * 100.0, 3 + more),
        _ => i18n::tick_number(value, more),
    };
    let now = (x_of(calculator.shown.get(swept)), calculator.answer.availability.down);
    let headers = [
        format!("{}{unit_label}", label.name).into(),
        share_header(lab, w.availability),
        share_header(lab, w.unavailability),
        time_header(lab, i18n::downtime_in(lang, Period::Year)),
    ];
    let rows: Vec<_> = points
        .iter()
        .map(|(value, share)| {
            let text = ha_lab_view::calculator::show(Field::Input(swept), *value, entry.unit);
            let down_s = share.down * Period::Year.seconds();
            vec![
                text.into(),
                availability(lab, *share),
                Cell::new(i18n::digits(share.down, 3), &share.down),
                Cell::new(i18n::time(lang, down_s), &down_s),
            ]
        })
        .collect();
    let link = link.clone();
    let onchange = move |event: Event| {
        link.emit(Msg::Sweep(inputs[selected_index(&event).min(inputs.len() - 1)]));
    };
    let current = inputs.iter().position(|input| *input == swept).unwrap_or(0);
    let lines = LineChart {
        title: format!("{}{}{}", w.sweep, colon(lang), label.name),
        // These tick labels have a percent sign, so the axis title needs no unit.
        x_title: if steps == SliderScale::Nines { label.name.into() } else { format!("{}{unit_label}", label.name) },
        curves: vec![Curve { points: unavailability, class: "c0", name: String::new(), dots: kind == Kind::Whole }],
        marks: vec![now],
        x_label: &x_label,
        y_label: &|down| i18n::axis_percent(lang, down),
        frame,
        x,
        y,
    };
    html! {
        <section class="n-card" data-testid="n-sweep">
            <div class="n-title">
                <h2>{ w.sweep }</h2>
                <select data-testid="n-moved" aria-label={w.sweep_of} data-index={current.to_string()} {onchange}>
                    { for inputs.iter().map(|input| html! {
                        <option selected={*input == swept}>{ i18n::input(lang, *input, basis).name }</option>
                    }) }
                </select>
            </div>
            { lines.html() }
            { table(lab, Some(model_name(calculator)), "sweep", &headers, &rows) }
        </section>
    }
}

/// Renders the availability as a function of the number of nodes.
pub fn nodes(calculator: &Calculator, lab: &Lab) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let series = curves::over_nodes(&calculator.shown);
    if series.is_empty() {
        return html! {};
    }
    let frame = Frame::of(lab);
    let all: Vec<_> = series.iter().flat_map(|curve| &curve.points).copied().collect();
    let x = Scale::around(Kind::Whole, all.iter().map(|point| point.0), frame.x_range());
    let y = Scale::around(Kind::Log, all.iter().map(|point| point.1.down), frame.y_range());
    let classes = ["c0", "c1"];
    let curves = series.iter().zip(classes).map(|(curve, class)| Curve {
        points: curve.points.iter().map(|(nodes, share)| (*nodes, share.down)).collect(),
        class,
        name: i18n::rule(lang, curve.rule),
        dots: true,
    });
    let headers = [
        w.nodes.into(),
        w.number_of_nodes.into(),
        share_header(lab, w.availability),
        share_header(lab, w.unavailability),
    ];
    let rows: Vec<_> = series
        .iter()
        .flat_map(|curve| {
            curve.points.iter().map(move |(nodes, share)| {
                vec![
                    i18n::rule(lang, curve.rule).into(),
                    nodes.to_string().into(),
                    availability(lab, *share),
                    Cell::new(i18n::digits(share.down, 3), &share.down),
                ]
            })
        })
        .collect();
    let lines = LineChart {
        title: w.nodes.into(),
        x_title: w.number_of_nodes.into(),
        curves: curves.collect(),
        marks: vec![(f64::from(calculator.shown.nodes()), calculator.answer.availability.down)],
        x_label: &i18n::tick_number,
        y_label: &|down| i18n::axis_percent(lang, down),
        frame,
        x,
        y,
    };
    html! {
        <section class="n-card" data-testid="n-nodes-card">
            <h2>{ w.nodes }</h2>
            <p class="fine">{ w.nodes_explain }</p>
            { lines.html() }
            { table(lab, Some(model_name(calculator)), "nodes", &headers, &rows) }
        </section>
    }
}

/// Renders the error budget of an objective.
pub fn budget(calculator: &Calculator, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let (budget, availability) = (&calculator.budget, calculator.said().availability);
    let burn = budget.burn(availability);
    let label = |name: &'static str| Label { name, explain: w.budget_explain };
    let used = format!("--fill:{}%", ha_lab_view::drawing::fixed::whole((burn * 100.0).min(100.0)));
    let tile = |name: &'static str, value: String, test_id: &'static str| tile(lab, name, value, test_id);
    html! {
        <section data-testid="n-budget"
            class={class_list(&[("n-card", true), ("wide", calculator.board().is_none() && !calculator.shown.architecture.has_nodes())])}>
            <h2>{ terms(lab, w.budget) }</h2>
            <p class="fine">{ w.budget_explain }</p>
            <div class="n-pair">
                { fields::row(calculator, lab, Field::Objective, label(w.objective), false, link) }
                { fields::row(calculator, lab, Field::Window, label(w.window), false, link) }
            </div>
            if [Field::Objective, Field::Window].into_iter().any(|field| calculator.entry(field).wrong.is_some()) {
                <p class="wrong n-stays">{ w.last_good }</p>
            }
            <dl class="n-tiles four">
                { tile(w.allowed, i18n::time(lang, budget.allowed_s()), "n-allowed") }
                { tile(w.expected, i18n::time(lang, budget.expected_s(availability)), "n-expected") }
                { tile(w.burn, format!("{} ×", i18n::digits(burn, 3)), "n-burn") }
                { tile(w.failovers_in_budget, i18n::digits(budget.allowed_s() / calculator.said().outage_s(), 3), "n-fit") }
            </dl>
            <div class={if burn > 1.0 { "n-burn over" } else { "n-burn" }} style={used} aria-hidden="true"><i></i></div>
            <p class="fine"><b>{ if burn > 1.0 { w.missed } else { w.kept } }</b></p>
        </section>
    }
}

/// Compares the article's formula with the exact result.
pub fn article(calculator: &Calculator, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let row: &Row = &calculator.article;
    let (formula, exact) = curves::article(row);
    let frame = Frame::of(lab);
    let unit = calculator.entry(Field::ArticleStandby).unit;
    let hours = unit.seconds() / 3_600.0;
    let points = |curve: &[curves::Point]| curve.iter().map(|(at, share)| (at / hours, share.down)).collect::<Vec<_>>();
    let (formula_points, exact_points) = (points(&formula), points(&exact));
    let x = Scale::around(Kind::Log, exact_points.iter().map(|point| point.0), frame.x_range());
    let y = Scale::around(Kind::Log, formula_points.iter().chain(&exact_points).map(|point| point.1), frame.y_range());
    let current_x = row.mtbf_slave_hours / hours;
    let claimed = curves::article_share(row);
    let label = |name: &'static str| Label { name, explain: w.article_reads };
    let fact = |name: &'static str, note: &'static str, share: Share, class: &'static str, test_id: &'static str| {
        html! {
            <div class={class}>
                <dt>{ name }if !note.is_empty() { <small>{ note }</small> }</dt><dd data-testid={test_id}>{ percent(lab, share) }</dd>
            </div>
        }
    };
    let unit_label = format!("{}{}", w.article_standby, i18n::bracketed(lang, i18n::unit(lang, unit)));
    let headers = [unit_label.clone().into(), share_header(lab, w.article_says), share_header(lab, w.article_real)];
    let rows: Vec<_> = formula
        .iter()
        .zip(&exact)
        .map(|((at, formula), (_, exact))| {
            vec![
                Cell::new(i18n::digits(at / hours, 6), &(at / hours)),
                availability(lab, *formula),
                availability(lab, *exact),
            ]
        })
        .collect();
    let lines = LineChart {
        title: w.article.into(),
        x_title: unit_label,
        curves: vec![
            Curve { points: formula_points, class: "c2", name: w.article_says.into(), dots: false },
            Curve { points: exact_points, class: "c0", name: w.article_real.into(), dots: false },
        ],
        marks: vec![(current_x, claimed.down), (current_x, row.pair().down)],
        x_label: &i18n::tick_number,
        y_label: &|down| i18n::axis_percent(lang, down),
        frame,
        x,
        y,
    };
    html! {
        <section class="n-card n-article" data-testid="n-article">
            <h2>{ w.article }</h2>
            <p class="fine">{ w.article_explain }</p>
            <div class="n-beside">
                <div>
                    { fields::row(calculator, lab, Field::ArticleStandby, label(w.article_standby), true, link) }
                    { fields::row(calculator, lab, Field::ArticleMaster, label(w.article_master), true, link) }
                    { fields::row(calculator, lab, Field::ArticleRepair, label(w.article_repair), true, link) }
                    <dl class="n-facts">
                        { fact(w.article_says, "", claimed, "bad", "n-article-says") }
                        { fact(w.article_alone, "", row.master_alone(), "", "n-article-alone") }
                        { fact(w.article_real, w.article_real_note, row.pair(), "good", "n-article-real") }
                    </dl>
                    <p class="n-verdict" data-testid="n-verdict">{ i18n::verdict(lang, claimed) }</p>
                    <p class="fine">{ w.article_reads }</p>
                </div>
                <div>
                    { lines.html() }
                    { table(lab, Some(model_name(calculator)), "article", &headers, &rows) }
                </div>
            </div>
        </section>
    }
}
