//! The monitoring of a drill: the alert, the dashboard, the map of the machines, and the selected machine's details.
//!
//! These views get only the [`Monitoring`], so they can't show a fault.

use ha_lab_drill::{Check, Group, Machine, Metric, Monitoring, PodPhase, Series, text};
use ha_lab_text::Lang;
use yew::{Html, html};

use super::chart::{self, Axis};
use super::play::PlayMsg;
use super::{METRICS, Msg, feeds, paragraph, row, section};
use crate::widgets::button::on;
use crate::widgets::styles::class_list;

/// The columns of the map, in the order of a request.
const COLUMNS: [&[Group]; 8] = [
    &[Group::Clients, Group::Ingress],
    &[Group::Balancer],
    &[Group::App, Group::Pod],
    &[Group::Node, Group::ControlPlane],
    &[Group::Cache, Group::Dependency],
    &[Group::Proxy],
    &[Group::Database, Group::Witness, Group::Other],
    &[Group::Manager],
];
/// The charts start after the system has warmed up, and go back at most this far.
pub const FIRST_S: u32 = 6;
pub const HISTORY_S: u32 = 120;

pub struct Monitor<'a> {
    pub lang: Lang,
    pub monitoring: &'a Monitoring,
    pub axis: Axis<'a>,
}

impl Monitor<'_> {
    pub fn alert(&self) -> Html {
        let (alert, w) = (self.monitoring.alert(), text::page(self.lang));
        html! {
            <div class={class_list(&[("d-alert", true), ("resolved", alert.is_none())])} data-testid="drill-alert">
                <b>{ text::alert(self.lang, alert) }</b>
                <span>{ text::failed_so_far(self.lang, self.monitoring.failed_requests) }</span>
                // The percentage changes every second, which would be too much to read aloud.
                <span class="sr" role="status">{ if alert.is_none() { w.resolved } else { "" } }</span>
            </div>
        }
    }

    pub fn dashboard(&self) -> Html {
        html! {
            <section aria-label={text::page(self.lang).dashboard} data-testid="drill-dashboard">
                { self.charts(&self.monitoring.service, &Metric::DASHBOARD) }
            </section>
        }
    }

    fn charts(&self, series: &Series, metrics: &[Metric]) -> Html {
        let chart = |metric: &Metric| {
            let has_retries = *metric == Metric::Requests && metrics == Metric::DASHBOARD;
            let title = if has_retries { text::page(self.lang).all_requests } else { text::metric(self.lang, *metric) };
            self.axis.chart(title, series, *metric)
        };
        row("d-charts", metrics.iter().map(chart).collect())
    }

    pub fn map(&self, selected: &str) -> Html {
        let (machines, mut columns, mut follows_cache) = (self.monitoring.in_order(), Vec::new(), false);
        for groups in COLUMNS {
            let machines = machines.iter().filter(|machine| groups.contains(&machine.group));
            let cards: Vec<Html> = machines.map(|machine| self.card(machine, machine.name == selected)).collect();
            if !cards.is_empty() {
                // The app servers call the database as well as the cache, and not through it.
                let is_beside = follows_cache || matches!(groups[0], Group::Node | Group::Manager);
                follows_cache = groups[0] == Group::Cache;
                let class = class_list(&[("d-column", true), ("beside", is_beside), ("wide", cards.len() > 4)]);
                columns.push(html! { <div {class}>{ cards }</div> });
            }
        }
        row("d-system", vec![paragraph("fine", text::page(self.lang).select_machine), row("d-map", columns)])
    }

    fn card(&self, machine: &Machine, is_selected: bool) -> Html {
        let has_errors = machine.group == Group::Clients && machine.series.latest(Metric::Errors) >= Some(5);
        let is_unready = machine.pod.as_ref().is_some_and(|pod| pod.phase != PodPhase::Ready);
        let warns =
            has_errors || is_unready || !machine.series.is(Metric::Running) || machine.check == Some(Check::Fails);
        html! {
            <button type="button" class={class_list(&[("d-card", true), ("warns", warns)])} aria-pressed={is_selected.to_string()}
                data-testid={format!("drill-machine-{}", machine.name)}
                onclick={on(self.axis.link, Msg::Play(PlayMsg::Select(machine.name.clone())))}>
                <b>{ text::name(self.lang, self.monitoring, machine) }{ " " }<small>{ machine.zone.clone() }</small></b>
                <span>{ text::status(self.lang, machine) }</span>
            </button>
        }
    }

    /// Renders a machine's name and buttons, the table of its tier, and its charts and log.
    pub fn details(&self, machine: &Machine, buttons: Html, explanations: Html) -> Html {
        let lang = self.lang;
        let log: Vec<_> = machine.log.iter().rev().map(|line| (machine, line)).collect();
        html! {
            <>
                <div id={METRICS} class="d-metrics">
                    <header>
                        <h2>{ text::name(lang, self.monitoring, machine) }</h2>
                        { paragraph("fine", text::glossary::group(lang, machine.group)) }
                        { buttons }
                    </header>
                    { self.table(machine) }
                </div>
                { self.charts(&machine.series, machine.group.metrics()) }
                { explanations }
                { section("drill-log", text::page(lang).log, feeds::log(lang, self.monitoring, &log, "")) }
            </>
        }
    }

    /// Compares the machines of the selected one's tier, at the cursor's time.
    fn table(&self, selected: &Machine) -> Html {
        let (lang, w, at_s) = (self.lang, text::page(self.lang), self.axis.shown_s());
        let (metrics, machines) = (selected.group.metrics(), self.monitoring.in_order());
        let facts = |machine: &Machine| match &machine.pod {
            // These have no history.
            pod if at_s < self.monitoring.now_s() => vec![String::new(); if pod.is_some() { 3 } else { 1 }],
            Some(pod) => {
                vec![pod.node.clone().unwrap_or_default(), format!("v{}", pod.version), pod.restarts.to_string()]
            }
            None => vec![text::status(lang, machine)],
        };
        let line = |machine: &Machine| {
            let cell = |metric: &Metric| {
                let class = chart::is_bad(*metric, machine.series.at(*metric, at_s)).then_some("bad");
                html! { <td {class}>{ chart::value(lang, &machine.series, *metric, at_s) }</td> }
            };
            html! {
                <tr class={(machine.id == selected.id).then_some("selected")} data-testid={format!("drill-row-{}", machine.name)}>
                    <th scope="row">{ text::name(lang, self.monitoring, machine) }</th>
                    <>{ for facts(machine).into_iter().map(|fact| html! { <td>{ fact }</td> }) }</>
                    <>{ for metrics.iter().map(cell) }</>
                </tr>
            }
        };
        let first = self.axis.cursor().map_or_else(|| w.machine.to_owned(), |at_s| text::clock(at_s, 0));
        let headings = if selected.group == Group::Pod { vec![w.node, w.version, w.restarts] } else { vec![w.status] };
        let headings = headings.into_iter().chain(metrics.iter().map(|metric| text::metric(lang, *metric)));
        html! {
            <div class="d-table" role="group" tabindex="0" aria-label={w.tier} data-testid="drill-tier">
                <table>
                    <thead>
                        <tr><th scope="col">{ first }</th><>{ for headings.map(|it| html! { <th scope="col">{ it }</th> }) }</></tr>
                    </thead>
                    <tbody>{ for machines.into_iter().filter(|machine| machine.group == selected.group).map(line) }</tbody>
                </table>
            </div>
        }
    }
}
