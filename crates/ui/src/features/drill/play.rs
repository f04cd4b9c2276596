//! Playing a drill: its clock, and the three steps in the side panel.

use ha_lab_drill::{Choice, Diagnosis, Entry, Group, Metric, Order, Progress, Shift, Ticket, text};
use ha_lab_text::Lang;
use web_sys::HtmlInputElement;
use yew::{Html, MouseEvent, TargetCast as _, html};

use super::chart::Axis;
use super::monitor::{FIRST_S, HISTORY_S, Monitor};
use super::{HINTS, Msg, button, explanations, feeds, heading, paragraph, row, section};
use crate::browser::{self, Timeout};
use crate::core::Link;
use crate::widgets::button::Button;

/// How far the button for waiting advances the clock.
const SKIP_S: u32 = 10;
const MAIN: &str = "drill-play";

pub struct Play {
    pub shift: Shift,
    pub ticket: Ticket,
    pub is_guided: bool,
    pub prevention: Option<String>,
    /// The name of the machine whose details are shown.
    selected: String,
    tab: Tab,
    filter: String,
    /// The next second. There is none while the drill is paused.
    clock: Option<Timeout>,
    is_diagnosing: bool,
    cause: Option<String>,
    place: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Step {
    Respond,
    Diagnose,
    Prevent,
}

/// What is shown below the map.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Tab {
    Machine,
    Logs,
    Changes,
}

#[derive(Clone)]
pub enum PlayMsg {
    Tick,
    ToggleClock,
    Pause,
    Skip,
    Select(String),
    Show(Tab),
    Filter(String),
    Give(Order),
    /// Takes back the journal's entry with this index.
    Cancel(usize),
    Hint,
    Diagnose(bool),
    Cause(String),
    Place(String),
    Confirm,
    Prevention(String),
}

impl Play {
    /// Starts paused, so that the player can read the alert.
    pub fn new(shift: Shift, ticket: Ticket, is_guided: bool) -> Self {
        let selected = shift.monitoring().in_order()[0].name.clone();
        Self {
            shift,
            ticket,
            is_guided,
            prevention: None,
            selected,
            tab: Tab::Machine,
            filter: String::new(),
            clock: None,
            is_diagnosing: false,
            cause: None,
            place: None,
        }
    }

    pub fn step(&self) -> Step {
        match self.shift.preventions() {
            Some(_) => Step::Prevent,
            None if self.is_diagnosing || self.shift.is_over() => Step::Diagnose,
            None => Step::Respond,
        }
    }

    /// Handles a message. On a projector, the clock stops when the effect of the last order has become visible.
    pub fn update(&mut self, msg: PlayMsg, is_projected: bool, link: &Link<Msg>) {
        let mut runs = self.clock.is_some();
        let before_s = self.shift.monitoring().now_s();
        match msg {
            PlayMsg::Tick if runs => {
                self.clock = None;
                self.shift.advance(1);
            }
            PlayMsg::Tick => {}
            PlayMsg::ToggleClock => runs = !runs,
            PlayMsg::Pause => runs = false,
            PlayMsg::Skip => self.shift.advance(SKIP_S),
            PlayMsg::Select(name) => (self.selected, self.tab) = (name, Tab::Machine),
            PlayMsg::Show(tab) => self.tab = tab,
            PlayMsg::Filter(filter) => self.filter = filter,
            PlayMsg::Cancel(index) => self.shift.cancel(index),
            PlayMsg::Give(order) => runs |= self.shift.give(order),
            PlayMsg::Hint => self.shift.take_hint(),
            PlayMsg::Diagnose(is_diagnosing) => self.is_diagnosing = is_diagnosing,
            PlayMsg::Cause(cause) => self.cause = Some(cause),
            PlayMsg::Place(place) => self.place = Some(place),
            PlayMsg::Confirm => {
                if let (Some(cause), Some(place)) = (self.cause.clone(), self.place.clone()) {
                    self.shift.diagnose(Diagnosis { cause, place });
                }
            }
            PlayMsg::Prevention(id) => self.prevention = Some(id),
        }
        let passed = before_s + 1..=self.shift.monitoring().now_s();
        let shows_effect = self.shift.journal().last().is_some_and(|last| passed.contains(&(last.done_s + SKIP_S)));
        if !runs || is_projected && shows_effect || self.step() != Step::Respond {
            self.clock = None;
        } else if self.clock.is_none() {
            let link = link.clone();
            self.clock = Some(Timeout::new(1_000, move || link.emit(Msg::Play(PlayMsg::Tick))));
        }
    }

    pub fn view(&self, lang: Lang, cursor: Option<u32>, link: &Link<Msg>) -> Html {
        let (monitoring, step, w) = (self.shift.monitoring(), self.step(), text::page(lang));
        let seconds = monitoring.now_s().saturating_sub(HISTORY_S).max(FIRST_S)..=monitoring.now_s();
        let axis = Axis { lang, seconds, alert_s: self.shift.alert_s(), journal: self.shift.journal(), cursor, link };
        let monitor = Monitor { lang, monitoring, axis };
        let steps = [(Step::Respond, w.stop_errors), (Step::Diagnose, w.name_cause), (Step::Prevent, w.prevent)];
        let item = |(each, name): (Step, &'static str)| html! { <li aria-current={(each == step).then_some("step")}>{ name }</li> };
        let (mut content, buttons) = match step {
            Step::Respond => self.respond(lang, link),
            Step::Diagnose => self.diagnose(lang, link),
            Step::Prevent => self.prevent(lang, link),
        };
        content.insert(0, heading(steps[step as usize].1));
        let hints = self.shift.hints().iter().map(|hint| paragraph("d-note", text::localized(lang, hint)));
        // After a click, Space should pause, and not press the same button again.
        let onmouseup = |event: MouseEvent| {
            if event.target_dyn_into::<HtmlInputElement>().is_none() {
                browser::focus_in_place(browser::by_id(MAIN));
            }
        };
        html! {
            <main id={MAIN} class="d-play" tabindex="-1" {onmouseup}>
                <div class="d-monitor">
                    <div class="d-status">
                        { monitor.alert() }
                        if self.is_guided {
                            <p class="d-note" role="status" data-testid="drill-guidance">{ self.guidance(lang) }</p>
                        }
                    </div>
                    <div id={HINTS} class="d-notes" role="status" data-testid="drill-notes">
                        { hints.collect::<Vec<_>>() }
                    </div>
                    { monitor.dashboard() }
                    { monitor.map(&self.selected) }
                    { self.details(&monitor, link) }
                </div>
                <div class="d-panel">
                    <ol class="d-steps" aria-label={w.steps}>{ Vec::from(steps.map(item)) }</ol>
                    { row("d-step", content) }
                    { row("d-foot", buttons) }
                </div>
            </main>
        }
    }

    /// Renders the tabs, and the selected machine or one of the feeds.
    fn details(&self, monitor: &Monitor, link: &Link<Msg>) -> Html {
        let (lang, monitoring, w) = (monitor.lang, monitor.monitoring, text::page(monitor.lang));
        let content = match (self.tab, monitoring.machine(&self.selected)) {
            (Tab::Machine, Some(machine)) => {
                let mut orders = [Shift::orders_for(machine), self.shift.own_orders(Some(machine))].concat();
                orders.retain(|_| self.step() == Step::Respond);
                let explanations = explanations(machine.group.metrics(), &orders, monitoring, lang);
                monitor.details(machine, self.orders(&orders, lang, link), explanations)
            }
            (Tab::Changes, _) => feeds::changes(lang, monitoring),
            _ => feeds::all_logs(lang, monitoring, &self.filter, link),
        };
        let changes = format!("{} ({})", w.changes, monitoring.changes.len());
        let tabs =
            [(Tab::Machine, "machine", w.tier), (Tab::Logs, "logs", w.all_logs), (Tab::Changes, "changes", &changes)];
        let tabs = tabs.map(|(tab, name, label)| {
            Button { pressed: Some(tab == self.tab), ..button(&format!("drill-tab-{name}"), "", label) }
                .html(link, Msg::Play(PlayMsg::Show(tab)))
        });
        html! { <section class="d-details" data-testid="drill-details">{ row("d-tabs", tabs.into()) }{ content }</section> }
    }

    /// Renders the orders, the newest first. One that is queued can be cancelled.
    fn journal(&self, lang: Lang, link: &Link<Msg>) -> Html {
        let (monitoring, w) = (self.shift.monitoring(), text::page(lang));
        let item = |(index, entry): (usize, &Entry)| {
            let (order, progress) =
                (text::action(lang, monitoring, &entry.order), text::progress(lang, entry, monitoring));
            html! {
                <li>
                    <span>{ text::clock(entry.given_s, 0) }</span>{ " " }<span>{ text::labelled(lang, &order, &progress) }</span>
                    if entry.is_queued(monitoring.now_s()) {
                        { button(&format!("drill-cancel-{index}"), "", w.cancel).html(link, Msg::Play(PlayMsg::Cancel(index))) }
                    }
                </li>
            }
        };
        let busy_s = self.shift.journal().last().map_or(0, |last| last.done_s.saturating_sub(monitoring.now_s()));
        let note = match self.shift.journal() {
            [] => w.no_actions.to_owned(),
            _ if !self.shift.has_orders_left() => w.no_actions_left.to_owned(),
            _ if busy_s > 0 => text::queue(lang, busy_s),
            _ => String::new(),
        };
        let items: Vec<Html> = self.shift.journal().iter().enumerate().rev().map(item).collect();
        section(
            "drill-journal",
            w.your_actions,
            vec![paragraph("fine", &note), html! { <ul class="d-lines">{ items }</ul> }],
        )
    }

    /// Returns the guided drill's advice for what the player sees now.
    fn guidance(&self, lang: Lang) -> &'static str {
        let (monitoring, w) = (self.shift.monitoring(), text::page(lang));
        let selected = monitoring.machine(&self.selected).filter(|machine| machine.group == Group::App);
        let is_waiting = self.shift.journal().last().is_some_and(|last| monitoring.now_s() < last.done_s + SKIP_S);
        match self.step() {
            Step::Prevent => w.guide_prevent,
            Step::Diagnose => w.guide_cause,
            Step::Respond if monitoring.alert().is_none() => w.resolved,
            Step::Respond if is_waiting => w.guide_wait,
            Step::Respond if selected.is_some_and(|app| app.series.latest(Metric::Errors) > Some(50)) => w.guide_act,
            Step::Respond => w.guide_look,
        }
    }

    fn orders(&self, orders: &[Order], lang: Lang, link: &Link<Msg>) -> Html {
        let order_button = |order: Order| {
            let monitoring = self.shift.monitoring();
            let label = format!(
                "{} · {}",
                text::action(lang, monitoring, &order),
                text::seconds(lang, monitoring.takes_s(&order))
            );
            let is_pending =
                self.shift.journal().iter().any(|it| it.order == order && it.progress == Progress::Pending);
            let disabled = is_pending || !self.shift.has_orders_left();
            let test_id = format!("drill-order-{order}").replace(' ', "-");
            Button {
                title: text::action_description(lang, monitoring, &order),
                disabled,
                ..button(&test_id, "", &label)
            }
            .html(link, Msg::Play(PlayMsg::Give(order)))
        };
        row("d-buttons", orders.iter().cloned().map(order_button).collect())
    }

    fn hint_button(&self, lang: Lang, link: &Link<Msg>) -> Html {
        let hint = Button { disabled: !self.shift.has_more_hints(), ..button("drill-hint", "", text::page(lang).hint) };
        hint.html(link, Msg::Play(PlayMsg::Hint))
    }

    /// Returns the content and the buttons of the first step. The next two functions do the same for theirs.
    fn respond(&self, lang: Lang, link: &Link<Msg>) -> (Vec<Html>, Vec<Html>) {
        let (shift, w) = (&self.shift, text::page(lang));
        let orders = shift.service_orders();
        let content = vec![
            paragraph("", w.stop_explain),
            section(
                "drill-service",
                w.service_actions,
                vec![self.orders(&orders, lang, link), explanations(&[], &orders, shift.monitoring(), lang)],
            ),
            self.journal(lang, link),
        ];
        let send = |test_id, class, label, msg| button(test_id, class, label).html(link, Msg::Play(msg));
        let (is_running, is_resolved) = (self.clock.is_some(), shift.monitoring().alert().is_none());
        let time = text::time_left(lang, shift.monitoring().now_s(), shift.elapsed_s(), is_running);
        let buttons = vec![
            html! { <b class="d-clock" data-testid="drill-clock">{ time }</b> },
            send("drill-pause", "", if is_running { w.pause } else { w.resume }, PlayMsg::ToggleClock),
            send("drill-skip", "", w.skip, PlayMsg::Skip),
            self.hint_button(lang, link),
            button("drill-to-actions", "d-to-actions", w.actions).html(link, Msg::ShowPanel),
            send(
                "drill-diagnose",
                if is_resolved { "primary d-next" } else { "d-next" },
                w.name_cause,
                PlayMsg::Diagnose(true),
            ),
        ];
        (content, buttons)
    }

    fn diagnose(&self, lang: Lang, link: &Link<Msg>) -> (Vec<Html>, Vec<Html>) {
        let (monitoring, w) = (self.shift.monitoring(), text::page(lang));
        let causes = choices(
            "cause",
            &self.shift.causes().iter().collect::<Vec<_>>(),
            self.cause.as_deref(),
            PlayMsg::Cause,
            lang,
            link,
        );
        let place = |place: &str| {
            let (test_id, label) = (format!("drill-place-{place}"), text::place(lang, monitoring, place));
            Button { pressed: Some(self.place.as_deref() == Some(place)), ..button(&test_id, "", &label) }
                .html(link, Msg::Play(PlayMsg::Place(place.to_owned())))
        };
        let mut content = vec![
            section(
                "drill-places",
                w.where_failed,
                vec![row("d-buttons", monitoring.places().into_iter().map(place).collect())],
            ),
            section("drill-causes", w.what_failed, vec![causes]),
        ];
        if self.shift.is_over() || monitoring.alert().is_some() {
            content
                .insert(0, paragraph("d-warning", if self.shift.is_over() { w.time_is_up } else { w.still_failing }));
        }
        let is_incomplete = self.cause.is_none() || self.place.is_none();
        let buttons = vec![
            Button { disabled: self.shift.is_over(), ..button("drill-back", "", w.back) }
                .html(link, Msg::Play(PlayMsg::Diagnose(false))),
            self.hint_button(lang, link),
            Button { disabled: is_incomplete, ..button("drill-confirm", "primary d-next", w.confirm) }
                .html(link, Msg::Play(PlayMsg::Confirm)),
        ];
        (content, buttons)
    }

    fn prevent(&self, lang: Lang, link: &Link<Msg>) -> (Vec<Html>, Vec<Html>) {
        let (w, changes) = (text::page(lang), self.shift.preventions().unwrap_or_default());
        let changes = choices("prevention", &changes, self.prevention.as_deref(), PlayMsg::Prevention, lang, link);
        let finish =
            Button { disabled: self.prevention.is_none(), ..button("drill-finish", "primary d-next", w.run_again) };
        (vec![paragraph("", w.choose_change), changes], vec![finish.html(link, Msg::Finish)])
    }
}

/// Renders answers with letters, by which a class can vote.
fn choices(
    name: &str,
    all: &[&Choice],
    chosen: Option<&str>,
    msg: fn(String) -> PlayMsg,
    lang: Lang,
    link: &Link<Msg>,
) -> Html {
    let choice = |(choice, letter): (&&Choice, char)| {
        let (test_id, label) =
            (format!("drill-{name}-{}", choice.id), format!("{letter}. {}", text::localized(lang, &choice.text)));
        Button { pressed: Some(chosen == Some(&choice.id)), ..button(&test_id, "", &label) }
            .html(link, Msg::Play(msg(choice.id.clone())))
    };
    row("d-choices", all.iter().zip('A'..).map(choice).collect())
}
