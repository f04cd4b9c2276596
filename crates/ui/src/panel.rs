//! The panel: figures, the last outage taken apart, and the inspector.

use ha_lab_sim::Micros;
use ha_lab_systems::measure::{Figures, Live, Phases, Response};
use ha_lab_text::{Label, cause, clock, count, duration, length, live, nines, parts, percent, percent_number, slowest};
use ha_lab_view as view;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlSelectElement;
use yew::{Event, Html, html};

use super::app::{Ask, Msg, on};
use super::chosen::{Wish, door};
use super::guide::{style, terms};
use super::icons::Icon;
use super::lab::Lab;
use super::parts::{Button, class_list, colon, comma};
use super::{inspector, lesson, predict, years};

/// Width of the bar that takes an outage apart.
const BAR: f64 = 352.0;

/// The panel.
#[inline(never)]
pub fn view(lab: &Lab, ask: &Ask) -> Html {
    if let Some(beside) = &lab.beside {
        return lesson::beside_two(lab, ask).unwrap_or_else(|| super::compare::panel(lab, beside, ask));
    }
    let t = lab.lang.texts();
    let figures = lab.player.ledger().figures(lab.player.now());
    let (lesson, has_room) = lesson::in_panel(lab, ask);
    html! {
        <aside class="panel" aria-label={t.figures}>
            { style() }
            { availability(lab, &figures) }
            <div>{ tiles(lab, &figures) }{ responses(lab, &figures) }{ hazards(lab, &figures) }</div>
            { outage(lab, ask) }
            { lesson }
            if has_room {
                { years::from_lab::door(lab, ask) }
                { predict::row(lab, ask) }
                { inspector::view(lab, ask) }
            }
        </aside>
    }
}

fn availability(lab: &Lab, figures: &Figures) -> Html {
    let (t, f) = (lab.lang.texts(), lab.lang.figures());
    let share = figures.availability.time;
    let number = share.map_or_else(|| "–".to_owned(), |share| percent_number(share.good, share.all));
    // Without a probe there is nothing to say: neither a number nor nines nor "served".
    let measured = share.is_some();
    let service = lab.player.ledger().service(lab.player.now());
    let split = lab.player.ledger().split_brain_now().is_some();
    let unsure = lab.player.ledger().is_unsure();
    // Right after a fault the figure is still that of before, and no praise.
    let watching = measured && !split && (unsure || matches!(service.writes, Live::Unanswered { .. } | Live::Failing));
    let nines = if watching {
        html! { <span class="watching" data-testid="watching" title={t.watching_why}>{ Icon::Eye.sized(16) }{ t.watching }</span> }
    } else {
        nine_boxes(lab, figures, measured)
    };
    let say = |what: &'static str, how: Live| {
        if unsure && !split && how == Live::Up {
            return html! { <span>{ what }<span class="open">{ Icon::Question.sized(12) }{ t.watching }</span></span> };
        }
        let (icon, class) = match how {
            // Both masters answer, and one of them in vain.
            Live::Up if split => (Icon::Alert, "bad"),
            Live::Up => (Icon::Check, "ok"),
            Live::Unanswered { .. } => (Icon::Question, "open"),
            Live::Failing | Live::PartlyDown => (Icon::Alert, "bad"),
            Live::Down => (Icon::Cross, "bad"),
        };
        html! { <span>{ what }<span class={class}>{ icon.sized(12) }{ live(lab.lang, how) }</span></span> }
    };
    let by_requests = figures.availability.requests.map(|share| percent(lab.lang, share.good, share.all));
    html! {
        <section>
            <h2 title={f.availability.explain}>{ terms(lab, f.availability.name) }{ comma(lab.lang) }{ t.since_start }</h2>
            <div class={class_list(&[("big", true), ("split", split), ("unsure", watching)])}>
                <span class="number" data-testid="availability">{ number }<small>{ t.percent_sign }</small></span>
                { nines }
            </div>
            <p class="service">
                if measured {
                    { say(t.writes, service.writes) }
                    { say(t.reads, service.reads) }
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

/// The nines as boxes that fill up.
fn nine_boxes(lab: &Lab, figures: &Figures, measured: bool) -> Html {
    let (t, f) = (lab.lang.texts(), lab.lang.figures());
    let boxes = view::nine_boxes(if measured { figures.nines() } else { Some(0.0) }).map(|nine| {
        let fill = format!("--fill:{}%", view::whole(nine.fill * 100.0));
        html! { <i class={if nine.fill >= 1.0 { "nine on" } else { "nine" }} style={fill}>{ "9" }</i> }
    });
    let text = match figures.nines() {
        None if measured => f.nines.name.to_owned(),
        None => t.not_measured.to_owned(),
        some => nines(lab.lang, some),
    };
    html! { <span class="nines" role="img" aria-label={text} title={f.nines.explain}>{ for boxes }</span> }
}

fn tiles(lab: &Lab, figures: &Figures) -> Html {
    let f = lab.lang.figures();
    let tile = |label: Label, value: String, bad: bool| {
        let name = terms(lab, short(label.name));
        html! { <div class={if bad { "bad" } else { "" }} title={label.explain}><dt>{ name }</dt><dd>{ value }</dd></div> }
    };
    let time = |us: Option<Micros>| us.map_or_else(|| "–".to_owned(), |us| duration(lab.lang, us));
    let downtime = match lab.player.ledger().counted_downtime_us(lab.player.now()) {
        0 => length(lab.lang, 0),
        us => duration(lab.lang, us),
    };
    let lost = figures.writes.lost;
    let third = if figures.split_brains > 0 {
        tile(f.split_brains, count(figures.split_brains.into()), true)
    } else {
        tile(f.failovers, count(figures.failovers.into()), false)
    };
    let fourth = tile(f.lost_writes, count(lost), lost > 0);
    // A mean is one of outages of one kind. Where there was no failover, it is how long repairs took.
    let by = figures.mttr_by;
    let mean = match (by.failover_us, by.repair_us, by.planned_us) {
        (Some(us), ..) => tile(f.mttr_failover, time(Some(us)), false),
        (None, Some(us), _) => tile(f.mttr_repair, time(Some(us)), false),
        (None, None, Some(us)) => tile(f.mttr_planned, time(Some(us)), false),
        (None, None, None) => tile(f.mttr, time(None), false),
    };
    if !lab.player.world().config().shape().has_roles() {
        // Nobody takes over, and nothing is stored.
        let w = lab.lang.cluster_texts();
        let plain = |name: &'static str, value: u64, bad: bool| tile(Label { name, explain: name }, count(value), bad);
        let failed = figures.writes.failed + figures.writes.unknown + figures.reads.failed;
        return html! {
            <dl class="tiles">
                { tile(f.downtime, downtime, false) }
                { plain(w.outages_word, figures.outages, false) }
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

/// How long clients wait: what safety costs them.
fn responses(lab: &Lab, figures: &Figures) -> Html {
    let f = lab.lang.figures();
    let shown = [(f.write_response, figures.write_response), (f.read_response, figures.read_response)];
    let shown = shown.into_iter().filter_map(|(label, response)| {
        let Response { median_us, p99_us } = response?;
        let half = duration(lab.lang, median_us);
        Some(html! { <span title={label.explain}>{ label.name }<b>{ half }</b>{ slowest(lab.lang, p99_us) }</span> })
    });
    html! { <p class="service" data-testid="responses">{ for shown }</p> }
}

/// What goes wrong while the service is up: shown where it has happened, or where the system lets it happen.
fn hazards(lab: &Lab, figures: &Figures) -> Html {
    let f = lab.lang.figures();
    let config = lab.player.world().config();
    let shape = config.shape();
    let anywhere = config.clients.reads_anywhere && shape.stores_data;
    let repeats = !shape.is_managed() && config.ensemble().is_some_and(|ensemble| !ensemble.idempotence);
    let all = [
        (f.conflicting_writes, figures.writes.conflicting, false),
        (f.stale_reads, figures.reads.stale, anywhere),
        (f.repeated_writes, figures.writes.repeated, repeats),
        (f.stale_holders, figures.stale_holders.into(), false),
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

/// A name without what stands in brackets behind it.
fn short(name: &'static str) -> &'static str {
    name.split(['(', '（']).next().unwrap_or(name).trim_end()
}

/// The phases with their labels, in order.
fn phases(lab: &Lab, phases: &Phases) -> [(&'static str, Label, Micros); 7] {
    let f = lab.lang.figures();
    [
        ("detect", f.detect, phases.detect_us),
        ("decide", f.decide, phases.decide_us),
        ("fence", f.fence, phases.fence_us),
        ("promote", f.promote, phases.promote_us),
        ("redirect", f.redirect, phases.redirect_us),
        ("resume", f.resume, phases.resume_us),
        ("repair", f.repair, phases.repair_us),
    ]
}

fn outage(lab: &Lab, ask: &Ask) -> Html {
    let t = lab.lang.texts();
    let incidents = lab.player.ledger().incidents();
    if !incidents.is_empty() {
        return taken_apart(lab, lab.shown_incident(), ask);
    }
    html! {
        <section class="outage" data-testid="incident-card">
            <h2>{ t.last_outage }</h2>
            <div class="phases"></div>
            <p class="fine">{ t.no_outage }</p>
            { budget(lab) }
        </section>
    }
}

/// An outage with its phases.
#[inline(never)]
fn taken_apart(lab: &Lab, index: usize, ask: &Ask) -> Html {
    let (t, f) = (lab.lang.texts(), lab.lang.figures());
    let incidents = lab.player.ledger().incidents();
    let last = incidents.len() - 1;
    // Of very many outages the oldest are forgotten, but not that they were.
    let all = lab.player.ledger().figures(lab.player.now()).outages.max(incidents.len() as u64);
    let incident = &incidents[index];
    let until = lab.player.ledger().counted_until(incident, lab.player.now());
    let phases = phases(lab, &lab.player.ledger().phases(incident, until));
    let shown = parts(lab.lang, &phases.map(|(_, _, us)| us));
    let bar = view::parts(&phases.map(|(_, _, us)| us), BAR);
    let pager = (incidents.len() > 1).then(|| {
        let button = |icon, title, later, off| {
            Button { class: "quiet", icon: Some(icon), title, off, ..Button::default() }.html(ask, Msg::Incident(later))
        };
        html! {
            <span class="pager">
                { button(Icon::Left, t.earlier_outage, false, index == 0) }
                <span>{ format!("{}/{all}", all - (last - index) as u64) }</span>
                { button(Icon::Right, t.later_outage, true, index == last) }
                { Button { test: "compare-outages".into(), class: "quiet", icon: Some(Icon::Bars), title: t.compare_outages,
                    off: index == 0, pressed: Some(lab.outages_beside), ..Button::default() }.html(ask, Msg::Outages) }
            </span>
        }
    });
    let cause = cause(lab.lang, incident.cause);
    let title = if incident.open() { t.this_outage } else { t.latest_outage };
    // Where there are several shards, which one was down says more, and there is no room for both.
    let shard = super::cluster::has_shards(lab).then(|| ha_lab_text::cluster::shard(lab.lang, incident.shard));
    let heading = match shard {
        Some(shard) => html! { <span data-testid="incident-shard" title={title}>{ shard }</span> },
        // Which one it is stands beside it.
        None if incidents.len() > 1 => html! { { t.one_outage } },
        None => html! { { title } },
    };
    html! {
        <section class={class_list(&[("outage", true), ("open", incident.open())])} data-testid="incident-card">
            <h2>
                <span>{ heading }{ colon(lab.lang) }</span><b>{ shown[0].clone() }</b>
                <span class="cause" title={cause.explain}>{ cause.name }</span>
                if lab.whole { { door(lab, ask, "why-outage", Wish::Outage) } }
                { pager }
            </h2>
            if lab.outages_beside && index > 0 { { beside_others(lab, index) } } else {
            <div class="phases" aria-hidden="true">
                { for bar.iter().map(|part| {
                    let style = format!("--c:var(--p{});flex:{}", part.phase, view::fixed(part.share, 4));
                    let label = shown[part.phase + 1].clone();
                    html! { <i key={part.phase} style={style} title={phases[part.phase].1.name}><span>{ label }</span></i> }
                }) }
            </div>
            }
            <ul class="parts">
                { for phases.iter().enumerate().filter(|(_, (_, _, us))| *us > 0).map(|(index, (name, label, _))| html! {
                    <li key={*name} style={format!("--c:var(--p{index})")} data-testid={format!("phase-{name}")} title={label.explain}>
                        { terms(lab, label.name) }<b>{ shown[index + 1].clone() }</b>
                    </li>
                }) }
                if let Some(us) = incident.notice_us().filter(|us| *us > 0) {
                    <li class="before" title={f.notice.explain}>{ f.notice.name }<b>{ duration(lab.lang, us) }</b></li>
                }
            </ul>
            { predict::in_a_year(lab, incident, ask) }
        </section>
    }
}

/// Most outages under one another.
const BESIDE: usize = 4;

/// The outage under those before it, on one time scale: each phase begins at the same place in all of them.
#[inline(never)]
fn beside_others(lab: &Lab, index: usize) -> Html {
    let (ledger, now) = (lab.player.ledger(), lab.player.now());
    let shown = &ledger.incidents()[(index + 1).saturating_sub(BESIDE)..=index];
    let named: Vec<_> =
        shown.iter().map(|one| phases(lab, &ledger.phases(one, ledger.counted_until(one, now)))).collect();
    let lengths: Vec<_> = named.iter().map(|phases| phases.map(|(_, _, us)| us)).collect();
    let rows = shown.iter().zip(&named).zip(view::aligned(&lengths)).map(|((outage, phases), bar)| {
        // Shards go down in the same instant.
        let shard =
            super::cluster::has_shards(lab).then(|| ha_lab_text::cluster::shard(lab.lang, outage.shard) + " · ");
        html! {
            <li key={format!("{}-{}", outage.started.us(), outage.shard)}>
                <time>{ shard }{ clock(outage.started.us()) }</time>
                <span>
                    { for bar.iter().map(|part| {
                        let (_, label, us) = phases[part.phase];
                        let [from, share] = [part.from, part.share].map(|share| view::fixed(share * 100.0, 2));
                        let said = format!("{} {}", label.name, duration(lab.lang, us));
                        let style = format!("--c:var(--p{});left:{from}%;width:{share}%", part.phase);
                        html! { <i key={part.phase} {style} title={said.clone()}><span class="sr">{ said }</span></i> }
                    }) }
                </span>
                <b>{ duration(lab.lang, outage.outage_us(ledger.counted_until(outage, now))) }</b>
            </li>
        }
    });
    html! { <ol class="outages" data-testid="outages">{ for rows }</ol> }
}

/// What the objective allows in a month, and what is used.
fn budget(lab: &Lab) -> Html {
    let f = lab.lang.figures();
    let text = view::objective(lab.lang, &lab.player);
    html! { <p class="fine" title={f.budget.explain}>{ terms(lab, &text) }</p> }
}

/// A select's chosen place.
pub fn chosen(event: &Event) -> usize {
    let select = event.target().and_then(|target| target.dyn_into::<HtmlSelectElement>().ok());
    select.map_or(0, |select| select.selected_index().unsigned_abs() as usize)
}

/// Tabs of the inspector are buttons.
pub fn tab_button(ask: &Ask, msg: Msg, name: &str, pressed: bool, test: &str) -> Html {
    html! {
        <button type="button" aria-pressed={pressed.to_string()} data-testid={test.to_owned()} onclick={on(ask, msg)}>
            { name.to_owned() }
        </button>
    }
}
