//! The availability and the other metrics of the run so far.

use ha_lab_sim::Micros;
use ha_lab_systems::measure::{Health, Metrics, Response};
use ha_lab_text::{Label, count, duration, length, live, nines, percent, percent_number, slowest};
use ha_lab_view as view;
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;
use crate::widgets::terms::terms;
use crate::widgets::text::comma;

pub fn availability(lab: &Lab, metrics: &Metrics) -> Html {
    let (t, f) = (lab.lang.texts(), lab.lang.figures());
    let share = metrics.availability.time;
    let number = share.map_or_else(|| "–".to_owned(), |share| percent_number(share.good, share.all));
    // Without a probe, nothing is measured: no availability, no nines and no service status.
    let measured = share.is_some();
    let service = lab.player.metrics_recorder().service(lab.player.now());
    let split = lab.player.metrics_recorder().split_brain_now().is_some();
    let unsure = lab.player.metrics_recorder().is_unsure();
    // Right after a fault, the availability doesn't reflect it yet, so the nines would be misleading.
    let watching =
        measured && !split && (unsure || matches!(service.writes, Health::Unanswered { .. } | Health::Failing));
    let nines = if watching {
        html! { <span class="watching" data-testid="watching" title={t.watching_why}>{ Icon::Eye.sized(16) }{ t.watching }</span> }
    } else {
        nine_boxes(lab, metrics, measured)
    };
    let status = |operation: &'static str, health: Health| {
        if unsure && !split && health == Health::Up {
            return html! { <span>{ operation }<span class="open">{ Icon::Question.sized(12) }{ t.watching }</span></span> };
        }
        let (icon, class) = match health {
            // Both masters answer, but the writes to one of them will be lost.
            Health::Up if split => (Icon::Alert, "bad"),
            Health::Up => (Icon::Check, "ok"),
            Health::Unanswered { .. } => (Icon::Question, "open"),
            Health::Failing | Health::PartlyDown => (Icon::Alert, "bad"),
            Health::Down => (Icon::Cross, "bad"),
        };
        html! { <span>{ operation }<span class={class}>{ icon.sized(12) }{ live(lab.lang, health) }</span></span> }
    };
    let by_requests = metrics.availability.requests.map(|share| percent(lab.lang, share.good, share.all));
    html! {
        <section>
            <h2 title={f.availability.explain}>{ terms(lab, f.availability.name) }{ comma(lab.lang) }{ t.since_start }</h2>
            <div class={class_list(&[("big", true), ("split", split), ("unsure", watching)])}>
                <span class="number" data-testid="availability">{ number }<small>{ t.percent_sign }</small></span>
                { nines }
            </div>
            <p class="service">
                if measured {
                    { status(t.writes, service.writes) }
                    { status(t.reads, service.reads) }
                } else {
                    { t.not_measured }
                }
                if let Some(by_requests) = by_requests {
                    <span title={f.by_requests.explain}>{ f.by_requests.name }<b>{ by_requests }</b></span>
                }
            </p>
        </section>
    }
}

/// Renders the nines as boxes that fill up.
fn nine_boxes(lab: &Lab, metrics: &Metrics, measured: bool) -> Html {
    let (t, f) = (lab.lang.texts(), lab.lang.figures());
    let boxes = view::nine_boxes(if measured { metrics.nines() } else { Some(0.0) }).map(|nine| {
        let fill = format!("--fill:{}%", view::whole(nine.fill * 100.0));
        html! { <i class={if nine.fill >= 1.0 { "nine on" } else { "nine" }} style={fill}>{ "9" }</i> }
    });
    let text = match metrics.nines() {
        None if measured => f.nines.name.to_owned(),
        None => t.not_measured.to_owned(),
        some => nines(lab.lang, some),
    };
    html! { <span class="nines" role="img" aria-label={text} title={f.nines.explain}>{ for boxes }</span> }
}

pub fn tiles(lab: &Lab, metrics: &Metrics) -> Html {
    let f = lab.lang.figures();
    let tile = |label: Label, value: String, bad: bool| {
        let name = terms(lab, short_name(label.name));
        html! { <div class={if bad { "bad" } else { "" }} title={label.explain}><dt>{ name }</dt><dd>{ value }</dd></div> }
    };
    let time = |us: Option<Micros>| us.map_or_else(|| "–".to_owned(), |us| duration(lab.lang, us));
    let downtime = match lab.player.metrics_recorder().counted_downtime_us(lab.player.now()) {
        0 => length(lab.lang, 0),
        us => duration(lab.lang, us),
    };
    let lost = metrics.writes.lost;
    let third = if metrics.split_brains > 0 {
        tile(f.split_brains, count(metrics.split_brains.into()), true)
    } else {
        tile(f.failovers, count(metrics.failovers.into()), false)
    };
    let fourth = tile(f.lost_writes, count(lost), lost > 0);
    // The mean covers one kind of outage: failovers if there were any, otherwise repairs, otherwise planned outages.
    let by = metrics.mttr_by;
    let mean = match (by.failover_us, by.repair_us, by.planned_us) {
        (Some(us), ..) => tile(f.mttr_failover, time(Some(us)), false),
        (None, Some(us), _) => tile(f.mttr_repair, time(Some(us)), false),
        (None, None, Some(us)) => tile(f.mttr_planned, time(Some(us)), false),
        (None, None, None) => tile(f.mttr, time(None), false),
    };
    if !lab.player.world().config().shape().has_roles() {
        // A pool has no failovers and stores no data.
        let w = lab.lang.cluster_texts();
        let plain = |name: &'static str, value: u64, bad: bool| tile(Label { name, explain: name }, count(value), bad);
        let failed = metrics.writes.failed + metrics.writes.unknown + metrics.reads.failed;
        return html! {
            <dl class="tiles">
                { tile(f.downtime, downtime, false) }
                { plain(w.outages_word, metrics.outages, false) }
                { plain(w.failed_requests, failed, failed > 0) }
                { mean }
            </dl>
        };
    }
    html! {
        <dl class="tiles">
            { tile(f.downtime, downtime, false) }
            { third }
            { fourth }
            { mean }
        </dl>
    }
}

/// Renders the response times, which show the cost of safer replication.
pub fn responses(lab: &Lab, metrics: &Metrics) -> Html {
    let f = lab.lang.figures();
    let shown = [(f.write_response, metrics.write_response), (f.read_response, metrics.read_response)];
    let shown = shown.into_iter().filter_map(|(label, response)| {
        let Response { median_us, p99_us } = response?;
        let median = duration(lab.lang, median_us);
        Some(html! { <span title={label.explain}>{ label.name }<b>{ median }</b>{ slowest(lab.lang, p99_us) }</span> })
    });
    html! { <p class="service" data-testid="responses">{ for shown }</p> }
}

/// Renders the consistency anomalies that have occurred, or that the configuration allows.
pub fn hazards(lab: &Lab, metrics: &Metrics) -> Html {
    let f = lab.lang.figures();
    let config = lab.player.world().config();
    let shape = config.shape();
    let anywhere = config.clients.reads_anywhere && shape.stores_data;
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
            html! { <span title={label.explain}>{ terms(lab, label.name) }<b {class}>{ count(number) }</b></span> }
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
