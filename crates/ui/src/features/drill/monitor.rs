//! The monitoring of a drill: the alert, the dashboard, the map of the machines, and the selected machine's details.
//!
//! These views get only the [`Monitoring`], so they can't show a fault.

use ha_lab_drill::{Check, Group, Machine, Metric, Monitoring, Order, Series, text};
use ha_lab_text::Lang;
use yew::{Html, html};

use super::play::PlayMsg;
use super::{METRICS, Msg, chart, explanations, lines, paragraph, row, section};
use crate::core::Link;
use crate::widgets::button::on;
use crate::widgets::styles::class_list;

/// The columns of the map, in the order of a request.
const COLUMNS: [&[Group]; 5] = [
    &[Group::Clients, Group::Ingress],
    &[Group::Balancer],
    &[Group::App],
    &[Group::Cache, Group::Dependency],
    &[Group::Database, Group::Witness, Group::Other],
];
/// The charts start after the system has warmed up, and go back at most this far.
const FIRST_S: u32 = 6;
const HISTORY_S: u32 = 120;

pub struct Monitor<'a> {
    pub lang: Lang,
    pub monitoring: &'a Monitoring,
    pub alert_s: u32,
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
        let now_s = self.monitoring.now_s();
        let seconds = now_s.saturating_sub(HISTORY_S).max(FIRST_S)..=now_s;
        let chart = |metric: &Metric| {
            let has_retries = *metric == Metric::Requests && metrics == Metric::DASHBOARD;
            let title = if has_retries { text::page(self.lang).all_requests } else { text::metric(self.lang, *metric) };
            chart::view(self.lang, title, series, *metric, seconds.clone(), self.alert_s)
        };
        row("d-charts", metrics.iter().map(chart).collect())
    }

    pub fn map(&self, selected: &str, link: &Link<Msg>) -> Html {
        let machines = self.monitoring.in_order();
        let column = |groups: &[Group]| {
            let machines = machines.iter().filter(|machine| groups.contains(&machine.group));
            let cards: Vec<Html> = machines.map(|machine| self.card(machine, machine.name == selected, link)).collect();
            (!cards.is_empty()).then(|| row("d-column", cards))
        };
        let caption = paragraph("fine", text::page(self.lang).select_machine);
        row("d-system", vec![caption, row("d-map", COLUMNS.into_iter().filter_map(column).collect())])
    }

    fn card(&self, machine: &Machine, is_selected: bool, link: &Link<Msg>) -> Html {
        let has_errors = machine.group == Group::Clients && machine.series.latest(Metric::Errors) >= Some(5);
        let warns = has_errors || !machine.series.is(Metric::Running) || machine.check == Some(Check::Fails);
        html! {
            <button type="button" class={class_list(&[("d-card", true), ("warns", warns)])} aria-pressed={is_selected.to_string()}
                data-testid={format!("drill-machine-{}", machine.name)}
                onclick={on(link, Msg::Play(PlayMsg::Select(machine.name.clone())))}>
                <b>{ text::name(self.lang, self.monitoring, machine) }{ " " }<small>{ machine.zone.clone() }</small></b>
                <span>{ text::status(self.lang, machine) }</span>
            </button>
        }
    }

    /// Renders a machine's metrics, log and recent changes, below its name and the buttons for these orders.
    pub fn details(&self, machine: &Machine, orders: &[Order], buttons: Html) -> Html {
        let (lang, w) = (self.lang, text::page(self.lang));
        let log = machine.log.iter().rev().filter(|line| line.at_s >= FIRST_S);
        let log = log
            .map(|line| (text::clock(line.at_s, self.alert_s), text::log_line(lang, self.monitoring, machine, line)));
        let log: Vec<(String, String)> = log.collect();
        let shown = log.iter().fold(text::status(lang, machine), |shown, (_, line)| shown + line);
        let terms = text::glossary::terms_in(lang, &shown).map(|definition| paragraph("fine", definition));
        let log = terms.chain([lines(log, w.no_log)]).collect();
        let changes = self.monitoring.changes.iter().rev().filter(|change| change.machine == machine.name);
        let changes =
            changes.map(|it| (text::clock(it.at_s, self.alert_s), text::localized(lang, &it.text).to_owned()));
        html! {
            <section class="d-details" data-testid="drill-details">
                <div id={METRICS} class="d-metrics">
                    <header>
                        <h2>{ text::name(lang, self.monitoring, machine) }</h2>
                        { paragraph("fine", text::glossary::group(lang, machine.group)) }
                        { buttons }
                    </header>
                    { self.charts(&machine.series, machine.group.metrics()) }
                </div>
                { explanations(machine.group.metrics(), orders, lang) }
                <div class="d-records">
                    { section("drill-log", w.log, log) }
                    { section("drill-changes", w.changes, vec![lines(changes.collect(), w.no_changes)]) }
                </div>
            </section>
        }
    }
}
