//! The outage breakdown: the phases of one incident, alone or below the incidents before it.

use ha_lab_engine::causes::HarmKind;
use ha_lab_engine::explain::{Incident, main_incident};
use ha_lab_systems::measure::ServiceIncident;
use ha_lab_text::playback::limit;
use ha_lab_text::results::status;
use ha_lab_text::{cause, clock, duration, parts};
use ha_lab_view::drawing::fixed::fixed;
use ha_lab_view::results::breakdown::Breakdown;
use ha_lab_view::results::metrics::{self, aligned};
use ha_lab_view::results::objective::objective;

use yew::{Html, html};

use super::{Metrics, Msg};
use crate::core::{Lab, Link, Why};
use crate::widgets::button::{Button, why_button};
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;
use crate::widgets::terms::terms;
use crate::widgets::text::colon;

/// The width of the bar of phases.
const BAR_WIDTH: f64 = 352.0;

pub fn view(state: &Metrics, lab: &Lab, link: &Link<Msg>) -> Html {
    let (t, recorder) = (lab.lang().texts(), lab.player().metrics_recorder());
    let shown = lab.shown_outage().filter(|outage| recorder.is_measured(outage.until));
    let Some(outage) = &shown else {
        return html! {
            <section class="outage" data-testid="incident-card">
                <h2>{ t.last_outage }</h2>
                <div class="phases"></div>
                <p class="fine">{ recorder.measured_until().map_or(t.no_outage.into(), |until| limit::not_measured(lab.lang(), until)) }</p>
                { budget(lab) }
            </section>
        };
    };
    let breakdown = breakdown(state, lab, outage);
    let pager = pager(state, lab, outage.record, link);
    let title = if outage.is_ongoing { t.this_outage } else { t.latest_outage };
    // The pager already shows which incident this is.
    let heading = if pager.is_some() { t.one_outage } else { title };
    let is_compared = state.compares_outages && outage.record.number > 1;
    let picture = if is_compared { comparison(state, lab, outage.record) } else { bar(lab, &breakdown) };
    // A full outage needs no line of its own.
    let line = incident_line(lab, Some(outage.record).filter(|incident| !incident.is_full_outage()));
    card(lab, &breakdown, [heading.into(), pager.unwrap_or_default(), picture, line.unwrap_or_default()], link)
}

fn breakdown(state: &Metrics, lab: &Lab, outage: &Incident) -> Breakdown {
    let samples = &mut state.samples.borrow_mut()[outage.record.number as usize % MAX_COMPARED];
    Breakdown::of(lab.player(), outage, samples, lab.lang())
}

fn why(lab: &Lab, link: &Link<Msg>) -> Html {
    why_button(lab, &link.effects, "why-outage", Why::Harm(Some(HarmKind::Outage)))
}

/// Renders the buttons for the other incidents, if any of them has a breakdown.
fn pager(state: &Metrics, lab: &Lab, shown: ServiceIncident, link: &Link<Msg>) -> Option<Html> {
    let (t, recorder) = (lab.lang().texts(), lab.player().metrics_recorder());
    let (all, main) = (recorder.service_incidents(lab.player().now()), main_incident(lab.player())?);
    // A link names an incident by one of its outages.
    let choice = |incident: &ServiceIncident| {
        Some(Msg::Show(if incident.number == main.number {
            None
        } else {
            Some(recorder.outages_of(*incident).next()?.0)
        }))
    };
    let earlier = all.iter().rev().filter(|other| other.number < shown.number).find_map(choice);
    let later = all.iter().filter(|other| other.number > shown.number).find_map(choice);
    earlier.or(later)?;
    let button = |icon, title, msg: Option<Msg>| {
        Button { class: "quiet", icon: Some(icon), title, disabled: msg.is_none(), ..Button::default() }
            .html(link, msg.unwrap_or(Msg::Show(None)))
    };
    let position = format!("{}/{}", shown.number, all.last()?.number);
    Some(html! {
        <span class="pager">
            { button(Icon::Left, t.earlier_outage, earlier) }
            <span>{ position }</span>
            { button(Icon::Right, t.later_outage, later) }
            { Button { test_id: "compare-outages".into(), class: "quiet", icon: Some(Icon::BarChart), title: t.compare_outages,
                disabled: shown.number == 1, pressed: Some(state.compares_outages), ..Button::default() }
                .html(link, Msg::ToggleComparison) }
        </span>
    })
}

fn incident_line(lab: &Lab, incident: Option<ServiceIncident>) -> Option<Html> {
    let text = status::numbered_incident(lab.lang(), &incident?);
    Some(html! { <p class="fine" data-testid="incident" title={status::texts(lab.lang()).incidents_help}>{ text }</p> })
}

fn card(lab: &Lab, outage: &Breakdown, [heading, pager, picture, footer]: [Html; 4], link: &Link<Msg>) -> Html {
    let (notice, cause) = (lab.lang().metric_labels().notice, outage.known_cause().map(|kind| cause(lab.lang(), kind)));
    let shown = parts(lab.lang(), &outage.lengths());
    // It has the same digits as the status and the caption.
    let format = if outage.is_ongoing { status::elapsed } else { duration };
    let total = format(lab.lang(), outage.lengths().iter().sum());
    html! {
        <section class={class_list(&[("outage", true), ("open", outage.is_ongoing)])} data-testid="incident-card">
            <h2>
                <span>{ heading }{ colon(lab.lang()) }</span><b>{ total }</b>
                if let Some(cause) = cause { <span class="cause" title={cause.explain}>{ cause.name }</span> }
                { why(lab, link) }
                { pager }
            </h2>
            { picture }
            <ul class="parts">
                { for outage.phases.iter().enumerate().filter(|(_, phase)| phase.us > 0).map(|(index, phase)| html! {
                    <li key={index} style={format!("--c:var({})", phase.colour)} data-testid={format!("phase-{}", phase.id)}
                        title={phase.explain.clone()}>
                        { phase.name.clone() }<b>{ shown[index + 1].clone() }</b>
                    </li>
                }) }
                if let Some(us) = outage.notice_us {
                    <li class="before" title={notice.explain}>{ notice.name }<b>{ duration(lab.lang(), us) }</b></li>
                }
            </ul>
            { footer }
        </section>
    }
}

fn bar(lab: &Lab, outage: &Breakdown) -> Html {
    let shown = parts(lab.lang(), &outage.lengths());
    let segments = metrics::parts(&outage.lengths(), BAR_WIDTH).into_iter().map(|part| {
        let (phase, label) = (&outage.phases[part.phase], shown[part.phase + 1].clone());
        let style = format!("--c:var({});flex:{}", phase.colour, fixed(part.share, 4));
        html! { <i key={part.phase} {style} title={phase.name.clone()} data-name={phase.name.clone()}><span>{ label }</span></i> }
    });
    html! { <div class="phases" aria-hidden="true">{ for segments }</div> }
}

/// The maximum number of outages in a comparison.
pub const MAX_COMPARED: usize = 4;

/// Renders an outage below the earlier ones, on one time scale. Each phase starts at the same position in all rows.
fn comparison(state: &Metrics, lab: &Lab, last: ServiceIncident) -> Html {
    let (recorder, now) = (lab.player().metrics_recorder(), lab.player().now());
    let mut all = recorder.service_incidents(now);
    all.retain(|incident| incident.number <= last.number);
    let shown = &all[all.len().saturating_sub(MAX_COMPARED)..];
    let named: Vec<_> =
        shown.iter().map(|it| breakdown(state, lab, &Incident::of(recorder, *it, now)).columns(lab.lang())).collect();
    let lengths: Vec<_> = named.iter().map(|phases| phases.each_ref().map(|phase| phase.us)).collect();
    let rows = shown.iter().zip(&named).zip(aligned(&lengths)).map(|((outage, phases), bar)| {
        html! {
            <li key={outage.number}>
                <time>{ clock(outage.started.us()) }</time>
                <span>
                    { for bar.iter().map(|part| {
                        let phase = &phases[part.phase];
                        let [from, share] = [part.from, part.share].map(|share| fixed(share * 100.0, 2));
                        let text = format!("{} {}", phase.name, duration(lab.lang(), phase.us));
                        let style = format!("--c:var({});left:{from}%;width:{share}%", phase.colour);
                        html! { <i key={part.phase} {style} title={text.clone()}><span class="sr">{ text }</span></i> }
                    }) }
                </span>
                <b>{ duration(lab.lang(), outage.length_us()) }</b>
            </li>
        }
    });
    html! { <ol class="outages" data-testid="outages">{ for rows }</ol> }
}

/// Renders the monthly error budget, and how much of it is used.
fn budget(lab: &Lab) -> Html {
    let f = lab.lang().metric_labels();
    let text = objective(lab.lang(), lab.player());
    html! { <p class="fine" title={f.budget.explain}>{ terms(lab, &text) }</p> }
}
