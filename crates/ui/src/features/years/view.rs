//! The years dialog: the assumptions, the controls and the results.

use ha_lab_study::Summary;
use ha_lab_study::failover::{RUNS, victim};
use ha_lab_study::predict::agrees_in_sync;
use ha_lab_study::projection::{Shape, manager};
use ha_lab_systems::ha::shape::Masters;
use ha_lab_text::numbers::not_read;
use ha_lab_text::{count, duration, years as i18n};
use ha_lab_typed as typed;
use ha_lab_typed::NumberError;
use yew::{Event, Html, InputEvent, html};

use super::Msg;
use super::study::{FromLab, HOURS, MTTF_HOURS, MTTR_HOURS};
use crate::core::{Lab, Link};
use crate::widgets::button::on;
use crate::widgets::charts::CHART_STYLE;
use crate::widgets::form::{input_value, selected_index};
use crate::widgets::progress;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;
use crate::widgets::years::{controls, results};

/// What stands in the dialog.
pub fn body(from: &FromLab, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang.years();

    let shape = from.shape;
    html! {
        <div class="body y-dialog" tabindex="0">
            <Styles css={CHART_STYLE} />
            { inputs(lab, from, shape, link) }
            { controls::controls(lab, &from.years, (from.assumed().is_some(), from.runs()), state(lab, from), &link.reform(Msg::Years)) }
            { controls::error(lab, &from.years) }
            if let Some(shown) = &from.years.results {
                if !from.runs() && shown.history.is_some() {
                    <p class="y-worst">
                        <button type="button" class="primary" data-testid="y-worst-open"
                            onclick={on(link, Msg::Worst)}>{ t.worst_open }</button>
                        <span class="fine">{ terms(lab, t.worst_explain) }</span>
                    </p>
                }
                { results::view(lab, None, shown, from.years.pool.is_some()) }
            }
            { assumptions(lab, from, shape) }
        </div>
    }
}

fn inputs(lab: &Lab, from: &FromLab, shape: Shape, link: &Link<Msg>) -> Html {
    let t = lab.lang.years();
    let asked = |text: &str| match typed::read(text, HOURS) {
        Err(why @ (NumberError::Ambiguous { .. } | NumberError::Unfinished)) => Some(not_read(lab.lang, &why)),
        _ => None,
    };
    let field = |id: &'static str,
                 name: &'static str,
                 text: &str,
                 right: bool,
                 wrong: &'static str,
                 wish: fn(String) -> Msg| {
        let link = link.clone();
        let oninput = move |event: InputEvent| link.emit(wish(input_value(&event)));
        html! {
            <div class="y-field">
                <label for={id}>{ terms(lab, name) }</label>
                <input {id} data-testid={id} type="text" inputmode="decimal" autocomplete="off" value={text.to_owned()}
                    aria-invalid={(!right).then_some("true")} disabled={from.runs()} {oninput} />
                if !right { <p class="wrong">{ asked(text).unwrap_or_else(|| wrong.to_owned()) }</p> }
            </div>
        }
    };
    let all = link.clone();
    let toggle = move |_: Event| all.emit(Msg::AllFail);
    let needs = link.clone();
    let onchange = move |event: Event| needs.emit(Msg::Needed(selected_index(&event)));
    html! {
        <div class="y-fields">
            { field("y-mttf", t.mttf_hours, &from.mttf, FromLab::hours(&from.mttf, MTTF_HOURS).is_some(), t.mttf_wrong, Msg::Mttf) }
            { field("y-mttr", t.mttr_hours, &from.mttr, FromLab::hours(&from.mttr, MTTR_HOURS).is_some(), t.mttr_wrong, Msg::Mttr) }
            if shape.nodes > 1 {
                { field("y-shared", t.shared_percent, &from.shared,
                    FromLab::percent(&from.shared).is_some(), t.shared_wrong, Msg::Shared) }
            }
            if from.leans {
                <div class="y-field">
                    <label for="y-all">{ terms(lab, t.all_fail) }</label>
                    <input id="y-all" data-testid="y-all" type="checkbox" checked={from.all_fail} disabled={from.runs()}
                        onchange={toggle} />
                </div>
            }
            <div class="y-field">
                <label for="y-needed">{ t.needed }</label>
                <select id="y-needed" data-testid="y-needed" data-index={(from.needed - 1).to_string()} {onchange}
                    disabled={from.runs()}>
                    { for (1..=shape.nodes).map(|needed| html! {
                        <option selected={needed == from.needed}>{ i18n::of(lab.lang, needed, shape.nodes) }</option>
                    }) }
                </select>
            </div>
        </div>
    }
}

/// How far it is.
fn state(lab: &Lab, from: &FromLab) -> Html {
    let Some(pool) = &from.measuring else { return controls::progress(lab, &from.years) };
    let done = (pool.scheduler().answered() * ha_lab_study::RUNS_PER_JOB).min(RUNS);
    progress::bar(done, RUNS, i18n::measuring(lab.lang, done, RUNS))
}

/// Everything that the years rest on.
fn assumptions(lab: &Lab, from: &FromLab, shape: Shape) -> Html {
    let (lang, t) = (lab.lang, lab.lang.years());
    let all = from.measured.len() as u64;
    let open = from.measured.iter().filter(|run| run.outage_us.is_none()).count() as u64;
    let summary = Summary::of(from.measured.iter().filter_map(|run| run.outage_us));
    let cost = summary.map(|summary| {
        let [median, p90, most] = [summary.quantiles_us[2], summary.quantiles_us[3], summary.max_us];
        i18n::failover_cost(lang, &count(all), &duration(lang, median), &duration(lang, p90), &duration(lang, most))
    });
    let unmeasured = if victim(&from.scenario).is_some() { t.will_measure } else { t.nobody_takes_over };
    let one_shard = from.scenario.shape().masters == Masters::EachShard;
    html! {
        <section class="y-assumed" data-testid="y-assumed">
            <h3>{ t.assumed }</h3>
            <ul>
                if let Some(cost) = cost { <li data-testid="y-cost"><b>{ terms(lab, &cost) }</b></li> }
                if open > 0 { <li>{ terms(lab, &i18n::nobody(lang, open, all)) }</li> }
                if from.measured.is_empty() {
                    <li>{ terms(lab, unmeasured) }</li>
                }
                if from.scenario.view.eye_times { <li>{ terms(lab, t.eye_times) }</li> }
                <li>{ terms(lab, t.independent) }</li>
                <li>{ terms(lab, &i18n::crews(lang, shape.nodes)) }</li>
                if from.needed > 1 { <li>{ terms(lab, t.needed_note) }</li> }
                if shape.nodes > 1 && agrees_in_sync(&from.scenario) { <li>{ terms(lab, t.in_sync_note) }</li> }
                if one_shard { <li data-testid="y-shard">{ terms(lab, t.one_shard) }</li> }
                if from.all_fail && from.leans {
                    <li>{ terms(lab, t.supports_fail) }</li>
                    if manager(&from.scenario).is_some() { <li>{ terms(lab, t.static_stability) }</li> }
                } else {
                    <li>{ terms(lab, t.nodes_only) }</li>
                }
            </ul>
        </section>
    }
}
