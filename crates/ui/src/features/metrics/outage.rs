//! The outage breakdown: the phases of one outage, alone or below the outages before it.

use ha_lab_systems::measure::{Incident, ServiceIncident};
use ha_lab_text::{cause, clock, duration, parts, status};
use ha_lab_view::drawing::fixed::fixed;
use ha_lab_view::results::breakdown::Breakdown;
use ha_lab_view::results::metrics::{self, aligned};
use ha_lab_view::results::objective::objective;
use ha_lab_view::results::status::main_outages;
use yew::{Html, html};

use super::{Metrics, Msg};
use crate::core::{Lab, Link, Slot, Slots, Why};
use crate::widgets::button::{Button, why_button};
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;
use crate::widgets::terms::terms;
use crate::widgets::text::colon;

/// The width of the bar of phases.
const BAR_WIDTH: f64 = 352.0;

pub fn view(state: &Metrics, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let t = lab.lang().texts();
    let incidents = lab.player().metrics_recorder().incidents();
    let latest = || lab.player().metrics_recorder().latest_incident(lab.player().now());
    if let Some(outage) = state.cluster_outage(lab) {
        let title = if outage.is_ongoing { t.this_outage } else { t.latest_outage };
        let footer = incident_line(lab, latest()).unwrap_or_default();
        return card(lab, &outage, [title.into(), html! {}, bar(lab, &outage), footer], link);
    }
    if !incidents.is_empty() {
        return breakdown(state, lab, lab.shown_outage(), link, slots);
    }
    html! {
        <section class="outage" data-testid="incident-card">
            <h2>{ t.last_outage }</h2>
            <div class="phases"></div>
            { incident_line(lab, latest()).unwrap_or_else(|| html! { <p class="fine">{ t.no_outage }</p> }) }
            { budget(lab) }
        </section>
    }
}

/// Returns the indexes of the main outages before and after the one in the breakdown.
pub fn neighbours(lab: &Lab) -> (Option<usize>, Option<usize>) {
    let (main, shown) = (main_outages(lab.player().metrics_recorder(), lab.player().now()), lab.shown_outage());
    (main.iter().copied().rfind(|index| *index < shown), main.iter().copied().find(|index| *index > shown))
}

fn incident_line(lab: &Lab, incident: Option<ServiceIncident>) -> Option<Html> {
    let text = status::numbered_incident(lab.lang(), &incident?);
    Some(html! { <p class="fine" data-testid="incident" title={status::texts(lab.lang()).incidents_help}>{ text }</p> })
}

fn recorded(lab: &Lab, outage: &Incident) -> Breakdown {
    let recorder = lab.player().metrics_recorder();
    Breakdown::recorded(recorder, outage, recorder.counted_until(outage, lab.player().now()), lab.lang())
}

/// Renders a recorded outage, with a pager for the others.
fn breakdown(state: &Metrics, lab: &Lab, index: usize, link: &Link<Msg>, slots: Slots) -> Html {
    let t = lab.lang().texts();
    let incidents = lab.player().metrics_recorder().incidents();
    let main = main_outages(lab.player().metrics_recorder(), lab.player().now());
    let (earlier, later) = neighbours(lab);
    // The recorder drops the oldest outages if there are very many, but still counts them.
    let dropped = (lab.player().metrics().outages as usize).saturating_sub(incidents.len());
    let position = format!("{}/{}", dropped + main.partition_point(|main| *main <= index), dropped + main.len());
    let incident = &incidents[index];
    let outage = recorded(lab, incident);
    let pager = (earlier.is_some() || later.is_some()).then(|| {
        let button = |icon, title, msg, disabled| {
            Button { class: "quiet", icon: Some(icon), title, disabled, ..Button::default() }.html(link, msg)
        };
        html! {
            <span class="pager">
                { button(Icon::Left, t.earlier_outage, Msg::EarlierOutage, earlier.is_none()) }
                <span>{ position }</span>
                { button(Icon::Right, t.later_outage, Msg::LaterOutage, later.is_none()) }
                { Button { test_id: "compare-outages".into(), class: "quiet", icon: Some(Icon::BarChart), title: t.compare_outages,
                    disabled: index == 0, pressed: Some(state.compares_outages), ..Button::default() }.html(link, Msg::ToggleComparison) }
            </span>
        }
    });
    // An incident that was only this outage needs no line of its own.
    let all = lab.player().metrics_recorder().service_incidents(lab.player().now());
    let whole = all.into_iter().rfind(|whole| whole.includes(incident)).filter(|whole| whole.degraded_us > 0);
    let title = if incident.open() { t.this_outage } else { t.latest_outage };
    // The shard's name says more than the title, and there is no room for both.
    let shard = lab.has_shards().then(|| ha_lab_text::cluster::shard(lab.lang(), incident.shard));
    let heading = match shard {
        Some(shard) => html! { <span data-testid="incident-shard" title={title}>{ shard }</span> },
        // The pager already shows which outage this is.
        None if pager.is_some() => html! { { t.one_outage } },
        None => html! { { title } },
    };
    let picture = if state.compares_outages && index > 0 { comparison(lab, index) } else { bar(lab, &outage) };
    let footer = html! { <>{ incident_line(lab, whole) }{ slots.top(Slot::OutageFooter) }</> };
    card(lab, &outage, [heading, pager.unwrap_or_default(), picture, footer], link)
}

fn card(lab: &Lab, outage: &Breakdown, [heading, pager, picture, footer]: [Html; 4], link: &Link<Msg>) -> Html {
    let (notice, cause) = (lab.lang().figures().notice, cause(lab.lang(), outage.cause));
    let shown = parts(lab.lang(), &outage.lengths());
    html! {
        <section class={class_list(&[("outage", true), ("open", outage.is_ongoing)])} data-testid="incident-card">
            <h2>
                <span>{ heading }{ colon(lab.lang()) }</span><b>{ shown[0].clone() }</b>
                <span class="cause" title={cause.explain}>{ cause.name }</span>
                { why_button(lab, &link.effects, "why-outage", Why::Outage) }
                { pager }
            </h2>
            { picture }
            <ul class="parts">
                { for outage.phases.iter().enumerate().filter(|(_, phase)| phase.us > 0).map(|(index, phase)| html! {
                    <li key={index} style={format!("--c:var({})", phase.colour)} data-testid={format!("phase-{}", phase.id)}
                        title={phase.explain.clone()}>
                        { terms(lab, &phase.name) }<b>{ shown[index + 1].clone() }</b>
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
const MAX_COMPARED: usize = 4;

/// Renders an outage below the earlier ones, on one time scale. Each phase starts at the same position in all rows.
fn comparison(lab: &Lab, index: usize) -> Html {
    let (recorder, now) = (lab.player().metrics_recorder(), lab.player().now());
    let mut indexes = main_outages(recorder, now);
    indexes.retain(|earlier| *earlier < index);
    indexes.push(index);
    let shown = indexes[indexes.len().saturating_sub(MAX_COMPARED)..].iter().map(|index| &recorder.incidents()[*index]);
    let shown: Vec<_> = shown.collect();
    let named: Vec<_> = shown.iter().map(|outage| recorded(lab, outage).phases).collect();
    let lengths: Vec<[_; 7]> = named.iter().map(|phases| std::array::from_fn(|index| phases[index].us)).collect();
    let rows = shown.iter().zip(&named).zip(aligned(&lengths)).map(|((outage, phases), bar)| {
        // Several shards can go down at the same time.
        let shard = lab.has_shards().then(|| ha_lab_text::cluster::shard(lab.lang(), outage.shard) + " · ");
        html! {
            <li key={format!("{}-{}", outage.started.us(), outage.shard)}>
                <time>{ shard }{ clock(outage.started.us()) }</time>
                <span>
                    { for bar.iter().map(|part| {
                        let phase = &phases[part.phase];
                        let [from, share] = [part.from, part.share].map(|share| fixed(share * 100.0, 2));
                        let text = format!("{} {}", phase.name, duration(lab.lang(), phase.us));
                        let style = format!("--c:var({});left:{from}%;width:{share}%", phase.colour);
                        html! { <i key={part.phase} {style} title={text.clone()}><span class="sr">{ text }</span></i> }
                    }) }
                </span>
                <b>{ duration(lab.lang(), outage.outage_us(recorder.counted_until(outage, now))) }</b>
            </li>
        }
    });
    html! { <ol class="outages" data-testid="outages">{ for rows }</ol> }
}

/// Renders the monthly error budget, and how much of it is used.
fn budget(lab: &Lab) -> Html {
    let f = lab.lang().figures();
    let text = objective(lab.lang(), lab.player());
    html! { <p class="fine" title={f.budget.explain}>{ terms(lab, &text) }</p> }
}
