//! The metrics of the run so far.

use ha_lab_sim::Micros;
use ha_lab_systems::measure::{Metrics, Response};
use ha_lab_text::results::status;
use ha_lab_text::{Label, count, duration, length, nines, slowest};
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::results::metrics;
use ha_lab_view::results::status::{served_share, shows_nines};
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::status::evidence_note;
use crate::widgets::terms::terms;

/// Renders what the footer leaves out of the availability: its nines, the share of served requests, and its evidence.
pub fn availability(lab: &Lab) -> Html {
    let (f, s) = (lab.lang().metric_labels(), status::texts(lab.lang()));
    let (recorder, now) = (lab.player().metrics_recorder(), lab.player().now());
    let degradation = recorder.status(now).and_then(|status| status.degradation);
    html! {
        <>
            <p class="service">
                if let Some(share) = served_share(recorder, now) {
                    <span title={s.by_requests_help}>{ f.by_requests.name }<b>{ status::availability(lab.lang(), Some(share)) }</b></span>
                }
                if recorder.late_requests() > 0 {
                    <span title={s.requests_help} data-testid="late">{ status::late(lab.lang(), recorder.late_requests()) }</span>
                }
                if let Some(which) = degradation {
                    <span class="open" data-testid="degradation">{ status::degradation(lab.lang(), which) }</span>
                }
            </p>
            if let Some(availability) = recorder.run_availability(now).filter(|_| shows_nines(lab.player().scenario(), now)) {
                { nine_boxes(lab, availability.nines()) }
            }
            { evidence_note(lab, false) }
        </>
    }
}

/// Renders the nines as boxes that fill up.
fn nine_boxes(lab: &Lab, reached: Option<f64>) -> Html {
    let label = lab.lang().metric_labels().nines;
    let boxes = metrics::nine_boxes(reached).map(|nine| {
        let fill = format!("--fill:{}%", whole(nine.fill * 100.0));
        html! { <i class={if nine.fill >= 1.0 { "nine on" } else { "nine" }} style={fill}>{ "9" }</i> }
    });
    let text = if reached.is_some() { nines(lab.lang(), reached) } else { label.name.to_owned() };
    html! { <span class="nines" role="img" aria-label={text} title={label.explain}>{ for boxes }</span> }
}

pub fn tiles(lab: &Lab, metrics: &Metrics) -> Html {
    let f = lab.lang().metric_labels();
    let named = |name: Html, label: Label, value: String, bad: bool| {
        html! { <div class={if bad { "bad" } else { "" }} title={label.explain}><dt>{ name }</dt><dd>{ value }</dd></div> }
    };
    let tile = |label: Label, value: String, bad: bool| named(short_name(label.name).into(), label, value, bad);
    let time = |us: Option<Micros>| us.map_or_else(|| "–".to_owned(), |us| duration(lab.lang(), us));
    let (recorder, now, s) = (lab.player().metrics_recorder(), lab.player().now(), status::texts(lab.lang()));
    let downtime = match metrics.availability.time.map(|_| metrics.downtime_us) {
        Some(0) => length(lab.lang(), 0),
        us => time(us),
    };
    let downtime = tile(Label { explain: s.downtime_help, ..f.downtime }, downtime, false);
    let lost = metrics.writes.lost;
    let third = if metrics.split_brains > 0 {
        tile(f.split_brains, count(metrics.split_brains.into()), true)
    } else {
        tile(f.failovers, count(metrics.failovers.into()), false)
    };
    let fourth = tile(f.lost_writes, count(lost), lost > 0);
    // The mean covers one kind of outage: the first of these that there was.
    let by = metrics.mttr_by;
    let means = [
        (f.mttr_failover, by.failover_us),
        (f.mttr_rerouting, by.rerouting_us),
        (f.mttr_repair, by.repair_us),
        (f.mttr_planned, by.planned_us),
    ];
    let (label, mean_us) = means.into_iter().find(|(_, us)| us.is_some()).unwrap_or((f.mttr, None));
    // Its name is the only one that needs the glossary.
    let mean = named(terms(lab, short_name(label.name)), label, time(mean_us), false);
    let middle = if lab.player().world().config().shape().has_roles() {
        [third, fourth]
    } else {
        // A pool has no failovers and stores no data.
        let w = lab.lang().cluster_texts();
        let plain = |name: &'static str, value: u64, bad: bool| tile(Label { name, explain: name }, count(value), bad);
        let failed = metrics.writes.failed + metrics.writes.unknown + metrics.reads.failed;
        let incidents = tile(Label { name: s.incidents, explain: s.incidents_help }, count(metrics.incidents), false);
        [incidents, plain(w.failed_requests, failed, failed > 0)]
    };
    html! { <>
        <dl class="tiles">{ downtime }{ for middle }{ mean }</dl>
        if let Some(text) = status::degraded_time(lab.lang(), &recorder.measured_incidents(now)) {
            <p class="service" data-testid="degraded-time">{ text }</p>
        }
    </> }
}

/// Renders the response times, which show the cost of safer replication.
pub fn responses(lab: &Lab, metrics: &Metrics) -> Html {
    let f = lab.lang().metric_labels();
    let shown = [(f.write_response, metrics.write_response), (f.read_response, metrics.read_response)];
    let shown = shown.into_iter().filter_map(|(label, response)| {
        let Response { median_us, p99_us } = response?;
        let median = duration(lab.lang(), median_us);
        Some(
            html! { <span title={label.explain}>{ label.name }<b>{ median }</b>{ slowest(lab.lang(), p99_us) }</span> },
        )
    });
    html! { <p class="service" data-testid="responses">{ for shown }</p> }
}

/// Renders the consistency anomalies that have occurred, or that the configuration allows.
pub fn hazards(lab: &Lab, metrics: &Metrics) -> Html {
    let f = lab.lang().metric_labels();
    let config = lab.player().world().config();
    let shape = config.shape();
    let anywhere = config.clients.reads_anywhere && shape.stores_data || !config.layout.service.caches.is_empty();
    let repeats = !shape.is_managed() && config.ensemble().is_some_and(|ensemble| !ensemble.idempotence);
    let all = [
        (f.conflicting_writes, metrics.writes.conflicting, false),
        (f.stale_reads, metrics.reads.stale, anywhere),
        (f.repeated_writes, metrics.writes.repeated, repeats),
        (f.stale_holders, metrics.stale_holders.into(), false),
    ];
    let shown =
        all.into_iter().filter(|(_, happened, possible)| *happened > 0 || *possible).map(|(label, number, _)| {
            let class = if number > 0 { "bad" } else { "" };
            html! { <span title={label.explain}>{ label.name }<b {class}>{ count(number) }</b></span> }
        });
    let shown: Vec<Html> = shown.collect();
    if shown.is_empty() {
        html! {}
    } else {
        html! { <p class="service" data-testid="hazards">{ for shown }</p> }
    }
}

/// Returns a name without its parenthesized suffix.
fn short_name(name: &'static str) -> &'static str {
    name.split(['(', '（']).next().unwrap_or(name).trim_end()
}
