//! The chart of one run, with its incidents and split brains, and the menu that chooses what it shows.

use ha_lab_sim::SimTime;
use ha_lab_systems::ha::service::Fallbacks;
use ha_lab_systems::measure::{Level, ServiceIncident};
use ha_lab_systems::sort;
use ha_lab_text::results::status;
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::export::figure::{self, TextStyle};
use ha_lab_view::stage::rates::{self, RateLabel};
use ha_lab_view::timeline::chart::{ChartKind, TimelineChart};
use yew::{Event, Html, html};

use super::track::{Axis, percent};
use super::{Msg, brackets, transport};
use crate::core::{Lab, Link};
use crate::widgets::form::selected_index;
use crate::widgets::styles::class_list;

/// The most incidents, and the most split brains, that are drawn.
const MAX_SPANS: usize = 200;
/// The width that the label of a rate usually needs.
const RATE_LABEL_WIDTH: f64 = 150.0;
/// The padding and the margin of a label of the axis, together.
const AXIS_MARGIN: f64 = 9.0;

/// Renders the menu and the key of the chart, and the clock.
pub fn heading(kind: ChartKind, lab: &Lab, link: &Link<Msg>) -> Html {
    let s = status::texts(lab.lang());
    let has_only_probes = lab.player().world().config().clients.mean_gap_us.is_none();
    let texts = |kind| match kind {
        ChartKind::Requests if has_only_probes => (s.probes, s.requests_help),
        ChartKind::Requests => (s.requests, s.requests_help),
        ChartKind::Latency => (s.latency, s.latency_help),
        ChartKind::Availability => (s.availability, s.availability_help),
    };
    let index = ChartKind::ALL.iter().position(|other| *other == kind).unwrap_or(0);
    let on_choice = link.clone();
    let onchange = move |event: Event| {
        if let Some(kind) = ChartKind::ALL.get(selected_index(&event)) {
            on_choice.emit(Msg::ShowChart(*kind));
        }
    };
    // The other charts are flat until something happens, and the first screen has few controls.
    let (player, recorder) = (lab.player(), lab.player().metrics_recorder());
    let is_paused = !lab.pace().playing && !lab.env().is_lesson;
    let has_choice =
        index > 0 || is_paused || !player.actions().is_empty() || recorder.latest_incident(player.now()).is_some();
    html! {
        <div class="chart-head">
            { transport::clock_view(lab) }{ transport::speed_note(lab) }{ transport::back_to_now(lab, &link.effects) }
            if has_choice {
                <select data-testid="chart-kind" aria-label={s.chart} title={texts(kind).1} data-index={index.to_string()} {onchange}>
                    { for ChartKind::ALL.iter().map(|it| html! { <option selected={*it == kind}>{ texts(*it).0 }</option> }) }
                </select>
            } else {
                <span class="chart-name" title={texts(kind).1}>{ texts(kind).0 }</span>
            }
            if kind == ChartKind::Requests {
                <span class="chart-key"><i class="served"></i>{ s.served }</span>
                if has_fallbacks(lab) {
                    <span class="chart-key" title={s.fallback_help}><i class="fallback"></i>{ s.fallback }</span>
                }
                <span class="chart-key"><i class="unserved"></i>{ s.failed }</span>
                <span class="chart-key" title={s.pending_help}><i class="pending"></i>{ s.pending }</span>
                if can_retry(lab) { <span class="chart-key"><i class="retries"></i>{ s.retries }</span> }
            }
        </div>
    }
}

fn can_retry(lab: &Lab) -> bool {
    let config = lab.player().world().config();
    config.has_tiers() && config.clients.attempts.max(lab.player().scenario().clients.attempts) > 1
}

fn has_fallbacks(lab: &Lab) -> bool {
    lab.player().world().config().service.as_ref().is_some_and(|service| service.app.fallbacks != Fallbacks::default())
}

/// Returns the chart of everything that has been simulated.
pub fn of(lab: &Lab, kind: ChartKind) -> TimelineChart {
    TimelineChart::of(kind, lab.player().explored_metrics_recorder(), lab.player().explored())
}

pub fn view(lab: &Lab, kind: ChartKind, chart: &TimelineChart, axis: Axis) -> Html {
    let Axis { scale, now, .. } = axis;
    let (recorder, explored) = (lab.player().explored_metrics_recorder(), lab.player().explored());
    let span = |from: SimTime, until: Option<SimTime>| {
        let (from, until) = (scale.share(from), scale.share(until.unwrap_or(explored)));
        format!("left:{};width:{}", percent(from), percent(until - from))
    };
    let incidents = recorder.service_incidents(explored);
    let incidents = incidents.iter().rev().take(MAX_SPANS).map(|incident| {
        let class = if incident.worst == Level::Down { "incident down" } else { "incident" };
        html! { <i {class} style={span(incident.started, incident.ended)} title={incident_title(lab, incident)}></i> }
    });
    let split_brain = lab.lang().texts().split_brain_now;
    let splits = recorder.split_brains().iter().rev().take(MAX_SPANS).map(|split| {
        // The label of a faded band would have too little contrast.
        let until = split.until.unwrap_or(explored);
        let has_room = (scale.share(until) - scale.share(split.from)) * axis.width
            > figure::width(split_brain, TextStyle::bold(11.0, "")) + 16.0;
        let label = (until <= now && has_room).then_some(split_brain);
        let class = if split.from > now { "split ahead" } else { "split" };
        html! { <i {class} style={span(split.from, split.until)} title={split_brain}>{ label }</i> }
    });
    let has_rates = kind == ChartKind::Requests && has_rates(lab);
    let labels = if has_rates { rates::labels(lab.player(), lab.lang()) } else { Vec::new() };
    let [top, bottom] = if labels.is_empty() { chart.axis_labels(lab.lang()) } else { [None, None] };
    // The rates, or else the top of the axis, are at the right end.
    let top_width = top.as_ref().map_or(0.0, |top| figure::width(top, TextStyle::plain(11.0, "")) + AXIS_MARGIN);
    let room = if labels.is_empty() { axis.width - top_width } else { axis.width * scale.share(now) };
    html! {
        <div class={class_list(&[("track", true), ("tall", has_rates)])}>
            <i class={if kind == ChartKind::Requests { "served" } else { "measure" }}
                style={format!("clip-path:{}", chart.area(scale))}></i>
            if let Some(area) = chart.fallback_area(scale) {
                <i class="fallback" data-testid="chart-fallbacks" style={format!("clip-path:{area}")}></i>
            }
            if let Some(area) = chart.failed_area(scale) { <i class="unserved" style={format!("clip-path:{area}")}></i> }
            if let Some(area) = chart.pending_area(scale) {
                <i class="pending" data-testid="chart-pending" style={format!("clip-path:{area}")}></i>
            }
            if let Some(area) = chart.retry_area(scale) {
                <i class="retries" data-testid="chart-retries" style={format!("clip-path:{area}")}></i>
            }
            { for incidents }
            { for splits }
            if now < explored { <i class="after" style={span(now, None)}></i> }
            { brackets::view(lab, axis, room) }
            if !labels.is_empty() { { rate_labels(labels, chart, axis) } }
            if let Some(top) = top { <span class="axis"><span>{ top }</span></span> }
            if let Some(bottom) = bottom { <span class="axis low"><span>{ bottom }</span></span> }
        </div>
    }
}

/// Whether the chart labels its rates. A comparison and a small frame have no room for that.
fn has_rates(lab: &Lab) -> bool {
    lab.plan().service.is_some() && !lab.is_half() && !lab.is_small_frame()
}

/// Returns how far a timeline of this width has to reach, so that the rates fit after `end` and don't cover the chart.
pub fn with_room_for_rates(lab: &Lab, end: SimTime, width: f64) -> SimTime {
    let reserved = if has_rates(lab) { (RATE_LABEL_WIDTH / width).min(0.45) } else { 0.0 };
    SimTime::from_us((end.us() as f64 / (1.0 - reserved)) as u64)
}

/// Renders the rates beside the playhead. Each is as level with its value as the others allow.
fn rate_labels(labels: Vec<RateLabel>, chart: &TimelineChart, Axis { scale, now, width }: Axis) -> Html {
    let share = scale.share(now);
    let widest = labels.iter().map(|label| figure::width(&label.text, TextStyle::bold(12.5, ""))).fold(0.0, f64::max);
    let is_before = (1.0 - share) * width < widest + 12.0 && share > 0.5;
    let style = if is_before { format!("right:{}", percent(1.0 - share)) } else { format!("left:{}", percent(share)) };
    let gap = |height: f64| html! { <i style={format!("flex-grow:{}", whole(100.0 * height.max(0.0)))}></i> };
    let (mut above, mut rows) = (1.0, Vec::new());
    for label in labels {
        let level = chart.level(label.rate);
        rows.extend([
            gap(above - level),
            html! { <b style={format!("color:var({})", label.series.ink())}>{ label.text }</b> },
        ]);
        above = level;
    }
    let class = class_list(&[("rates", true), ("before", is_before)]);
    html! { <span {class} {style} data-testid="chart-rates">{ for rows }{ gap(above) }</span> }
}

/// Describes an incident, and lists the shards that had an outage in it.
fn incident_title(lab: &Lab, incident: &ServiceIncident) -> String {
    let mut title = status::numbered_incident(lab.lang(), incident);
    if lab.has_shards() {
        let outages = lab.player().explored_metrics_recorder().outages_of(*incident);
        let shards = sort::distinct(outages.map(|(_, outage)| outage.shard));
        if !shards.is_empty() {
            title = format!("{title} · {}", ha_lab_text::families::cluster::cards::shards(lab.lang(), &shards));
        }
    }
    title
}
