//! The years dialog: the assumptions, the controls and the results.

use ha_lab_study::Summary;
use ha_lab_study::failover::{runs, timeout_us, victim};
use ha_lab_study::predict::agrees_in_sync;
use ha_lab_study::projection::{Shape, has_realistic_faults, manager};
use ha_lab_systems::ha::shape::Masters;
use ha_lab_text::calculator::{not_read, years as i18n};
use ha_lab_text::{count, duration};
use ha_lab_typed as typed;
use ha_lab_typed::NumberError;
use ha_lab_view::text::series;
use yew::{Event, Html, InputEvent, html};

use super::Msg;
use super::study::{HOURS, MTTF_HOURS, MTTR_HOURS, Study};
use crate::core::{Lab, Link};
use crate::widgets::button::on;
use crate::widgets::charts::CHART_STYLE;
use crate::widgets::form::{input_value, selected_index};
use crate::widgets::progress;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;
use crate::widgets::years::{controls, results};

/// Renders the dialog's body.
pub fn body(study: &Study, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().years();
    let shape = study.shape;
    let can_start = study.assumptions().is_some();
    html! {
        <div class="body y-dialog" tabindex="0">
            <Styles css={CHART_STYLE} />
            { inputs(study, lab, shape, link) }
            { controls::controls(lab, &study.years, (can_start, study.is_running()), progress_bar(study, lab), &link.reform(Msg::Years)) }
            { controls::error(lab, &study.years) }
            if let Some(shown) = &study.years.results {
                if !study.is_running() && shown.history.is_some() {
                    <p class="y-worst">
                        <button type="button" class="primary" data-testid="y-worst-open"
                            onclick={on(link, Msg::ReplayLongestOutage)}>{ t.worst_open }</button>
                        <span class="fine">{ terms(lab, t.worst_explain) }</span>
                    </p>
                }
                { results::view(lab, None, shown, study.years.pool.is_some()) }
            }
            { assumptions(study, lab, shape) }
        </div>
    }
}

fn inputs(study: &Study, lab: &Lab, shape: Shape, link: &Link<Msg>) -> Html {
    let t = lab.lang().years();
    let parse_error = |text: &str| match typed::read(text, HOURS) {
        Err(reason @ (NumberError::Ambiguous { .. } | NumberError::Unfinished)) => Some(not_read(lab.lang(), &reason)),
        _ => None,
    };
    let field = |id: &'static str,
                 name: &'static str,
                 text: &str,
                 is_valid: bool,
                 error: &'static str,
                 to_msg: fn(String) -> Msg| {
        let link = link.clone();
        let oninput = move |event: InputEvent| link.emit(to_msg(input_value(&event)));
        html! {
            <div class="y-field">
                <label for={id}>{ terms(lab, name) }</label>
                <input {id} data-testid={id} type="text" inputmode="decimal" autocomplete="off" value={text.to_owned()}
                    aria-invalid={(!is_valid).then_some("true")} disabled={study.is_running()} {oninput} />
                if !is_valid { <p class="wrong">{ parse_error(text).unwrap_or_else(|| error.to_owned()) }</p> }
            </div>
        }
    };
    let on_toggle = link.clone();
    let toggle = move |_: Event| on_toggle.emit(Msg::ToggleAllFail);
    let on_select = link.clone();
    let onchange = move |event: Event| on_select.emit(Msg::Needed(selected_index(&event)));
    html! {
        <div class="y-fields">
            { field("y-mttf", t.mttf_hours, &study.mttf, Study::parse_hours(&study.mttf, MTTF_HOURS).is_some(), t.mttf_wrong, Msg::Mttf) }
            { field("y-mttr", t.mttr_hours, &study.mttr, Study::parse_hours(&study.mttr, MTTR_HOURS).is_some(), t.mttr_wrong, Msg::Mttr) }
            if shape.nodes > 1 {
                { field("y-shared", t.shared_percent, &study.common_cause,
                    Study::parse_percent(&study.common_cause).is_some(), t.shared_wrong, Msg::CommonCause) }
            }
            if study.has_dependencies {
                <div class="y-field">
                    <label for="y-all">{ terms(lab, if study.scenario.is_service() { t.all_tiers_fail } else { t.all_fail }) }</label>
                    <input id="y-all" data-testid="y-all" type="checkbox" checked={study.all_fail} disabled={study.is_running()}
                        onchange={toggle} />
                </div>
            }
            <div class="y-field">
                <label for="y-needed">{ t.needed }</label>
                <select id="y-needed" data-testid="y-needed" data-index={(study.needed - 1).to_string()} {onchange}
                    disabled={study.is_running()}>
                    { for (1..=shape.nodes).map(|needed| html! {
                        <option selected={needed == study.needed}>{ i18n::of(lab.lang(), needed, shape.nodes) }</option>
                    }) }
                </select>
            </div>
        </div>
    }
}

/// Renders the progress of the current phase.
fn progress_bar(study: &Study, lab: &Lab) -> Html {
    let Some(pool) = &study.failover_pool else { return controls::progress(lab, &study.years) };
    let all = runs(&study.scenario);
    let done = (pool.scheduler().answered() * ha_lab_study::RUNS_PER_JOB).min(all);
    progress::bar(done, all, i18n::measuring(lab.lang(), done, all))
}

/// Lists the assumptions behind the results.
fn assumptions(study: &Study, lab: &Lab, shape: Shape) -> Html {
    let (lang, t) = (lab.lang(), lab.lang().years());
    let all = study.failovers.len() as u64;
    let unrecovered = study.failovers.iter().filter(|run| run.outage_us.is_none()).count() as u64;
    let summary = Summary::of(study.failovers.iter().filter_map(|run| run.outage_us));
    let cost = summary.map(|summary| {
        let [median, p90, max] = [summary.quantiles_us[2], summary.quantiles_us[3], summary.max_us];
        i18n::failover_cost(lang, &count(all), &duration(lang, median), &duration(lang, p90), &duration(lang, max))
    });
    let unmeasured = if victim(&study.scenario).is_some() { t.will_measure } else { t.nobody_takes_over };
    let keeps_serving = study.serves_without_majority && study.needed == shape.needed;
    let one_shard = study.scenario.shape().masters == Masters::EachShard;
    html! {
        <section class="y-assumed" data-testid="y-assumed">
            <h3>{ t.assumed }</h3>
            <ul>
                if let Some(cost) = cost { <li data-testid="y-cost"><b>{ terms(lab, &cost) }</b></li> }
                if unrecovered > 0 {
                    <li>{ terms(lab, &i18n::not_recovered(lang, unrecovered, all, timeout_us(&study.scenario))) }</li>
                }
                if study.failovers.is_empty() {
                    <li>{ terms(lab, unmeasured) }</li>
                }
                if study.scenario.view.eye_times { <li>{ terms(lab, t.eye_times) }</li> }
                <li>{ terms(lab, t.independent) }</li>
                <li>{ terms(lab, &i18n::crews(lang, shape.nodes)) }</li>
                if study.needed > 1 && !keeps_serving { <li>{ terms(lab, t.needed_note) }</li> }
                if shape.nodes > 1 && agrees_in_sync(&study.scenario) { <li>{ terms(lab, t.in_sync_note) }</li> }
                if one_shard { <li data-testid="y-shard">{ terms(lab, t.one_shard) }</li> }
                if study.all_fail && study.has_dependencies {
                    if has_realistic_faults(&study.scenario) {
                        <li>{ terms(lab, t.given_fail) }</li>
                    } else {
                        <li>{ terms(lab, if study.scenario.service.is_some() { t.tiers_fail } else { t.supports_fail }) }</li>
                    }
                    { for series::notes(lang, &study.scenario).iter().map(|note| html! { <li>{ terms(lab, note) }</li> }) }
                    if manager(&study.scenario).is_some() { <li>{ terms(lab, t.static_stability) }</li> }
                } else {
                    <li>{ terms(lab, t.nodes_only) }</li>
                }
            </ul>
        </section>
    }
}
