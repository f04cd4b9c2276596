//! The On call page: choosing a drill, playing it, and its debrief.
//!
//! A drill has its own run and clock, so the lab's run stays as it is until a replay opens. The browser keeps every attempt, so a
//! reload continues it instead of rewinding it.

mod chart;
mod debrief;
mod feeds;
mod history;
mod lobby;
mod monitor;
#[cfg(test)]
mod page_tests;
mod play;
mod review;

use ha_lab_drill::{Address, Debrief, Error, Metric, Monitoring, Order, Shift, Ticket, text};
use ha_lab_engine::lesson::Student;
use ha_lab_text::Lang;
use web_sys::Element;
use web_sys::js_sys::{Function, JSON, Reflect};
use web_sys::wasm_bindgen::JsValue;
use yew::{Html, html};

use self::play::{Play, PlayMsg};
use crate::browser::{self, Store};
use crate::core::{Effect, Event, Feature, Key, Lab, Link, Page, Shortcut, Slot, Slots, drill_attempts as attempts};
use crate::widgets::button::Button;
use crate::widgets::styles::{Styles, class_list};
use crate::widgets::{dialog, header};

const STYLE: &str = include_str!("../../../../../assets/styles/drill.css");
/// The keys in the tab's storage.
const ADDRESS: &str = "drill-address";
const NAME: &str = "drill-name";
const STUDENT_NUMBER: &str = "drill-student";
/// The id of the heading that gets the focus when the screen or the step changes.
const HEADING: &str = "drill-heading";
/// The ids of the selected machine's metrics and of the hints, which a small screen scrolls to when they change.
const METRICS: &str = "drill-metrics";
const HINTS: &str = "drill-hints";
const HAND_IN: &str = "drill-hand-in";

#[derive(Default)]
pub struct OnCall {
    screen: Screen,
    /// The fragment that leads to the screen. It is empty in the lobby.
    address: String,
    fields: Fields,
    is_projected: bool,
    /// The second that all charts show.
    cursor: Option<u32>,
    moves_focus: bool,
    /// The id of the element to scroll to after the next render.
    scrolls_to: Option<&'static str>,
}

#[derive(Default)]
enum Screen {
    #[default]
    Lobby,
    /// Asks for the student number that selects the drill. With `true`, all students get the ticket's cause.
    Assignment(Ticket, bool),
    Playing(Box<Play>),
    /// With the student whose hand-in it is, unless it is the player's own, and the reason if it is flagged.
    Debrief(Box<Debrief>, Option<(Student, Option<Error>)>),
    Failed(Error),
}

/// What the user has typed or chosen.
#[derive(Default)]
struct Fields {
    name: String,
    student_number: String,
    drill_number: String,
    /// The index of the level, for a drill by its number and for a class.
    level: usize,
    /// The number of the assignment that the lobby offers to teachers.
    assignment: u32,
    /// The index of the level's kind that the whole class gets.
    class_cause: Option<usize>,
}

#[derive(Clone)]
pub enum Msg {
    Open(Address),
    /// Starts a drill with a random number, at this level.
    OpenAny(u8),
    /// Starts a drill at this level with a cause that the player hasn't met.
    OpenUnmet(u8),
    Cursor(Option<u32>),
    ClassCause(Option<usize>),
    Leave,
    /// Discards the attempt of the debrief, and starts its drill again.
    PlayAgain,
    ShowHandIn,
    ToggleProjector,
    /// Goes to the side panel, which a phone has below the monitoring.
    ShowPanel,
    Name(String),
    StudentNumber(String),
    DrillNumber(String),
    Level(usize),
    Play(PlayMsg),
    /// Ends the drill with the chosen prevention.
    Finish,
    Replay(debrief::Beside),
}

impl Feature for OnCall {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match (msg, &mut self.screen) {
            (Msg::Open(address), _) => browser::set_hash(&address.fragment()),
            (Msg::OpenAny(level), _) => {
                browser::set_hash(&Address::Drill(Ticket::newest(any_number(), level)).fragment());
            }
            (Msg::OpenUnmet(level), _) => {
                let (any, met) = (Ticket::newest(any_number(), level), history::causes_met());
                let unmet = any.next_with(&|kind| !met.contains(&kind.name.as_str()));
                browser::set_hash(&Address::Drill(unmet.unwrap_or(any)).fragment());
            }
            (Msg::Cursor(at_s), _) => self.cursor = at_s,
            (Msg::ClassCause(cause), _) => self.fields.class_cause = cause,
            (Msg::Leave, _) => {
                self.show(Screen::Lobby, "");
                browser::set_hash(Page::Drill.hash());
            }
            (Msg::PlayAgain, Screen::Debrief(debrief, _)) => {
                attempts::remove(&debrief.drill.ticket);
                self.screen = open(&self.address).unwrap_or_else(Screen::Failed);
            }
            (Msg::ShowHandIn, _) => self.scrolls_to = Some(HAND_IN),
            (Msg::ToggleProjector, _) => self.is_projected = !self.is_projected,
            (Msg::ShowPanel, _) => self.moves_focus = true,
            (Msg::Name(name), _) => {
                if !lab.is_embedded() {
                    Store::Tab.set(NAME, &name);
                }
                self.fields.name = name;
            }
            (Msg::StudentNumber(number), _) => {
                Store::Tab.set(STUDENT_NUMBER, &number);
                self.fields.student_number = number;
            }
            (Msg::DrillNumber(number), _) => self.fields.drill_number = number,
            (Msg::Level(level), _) => (self.fields.level, self.fields.class_cause) = (level, None),
            (Msg::Play(msg), Screen::Playing(play)) => {
                let step = play.step();
                match msg {
                    PlayMsg::Select(_) => self.scrolls_to = Some(METRICS),
                    PlayMsg::Hint => self.scrolls_to = Some(HINTS),
                    PlayMsg::Skip | PlayMsg::Give(_) | PlayMsg::ToggleClock => self.cursor = None,
                    _ => {}
                }
                play.update(if lab.page() == Page::Drill { msg } else { PlayMsg::Pause }, self.is_projected, link);
                self.moves_focus |= play.step() != step;
                attempts::store(&play.shift.attempt(), None);
            }
            (Msg::Finish, Screen::Playing(_)) => self.finish(),
            (Msg::Replay(beside), Screen::Debrief(debrief, _)) => {
                // On a phone, the lab would open as far down as the debrief was scrolled.
                browser::root().set_scroll_top(0);
                return vec![debrief::replay(debrief, beside)];
            }
            (Msg::Play(_) | Msg::Finish | Msg::PlayAgain | Msg::Replay(_), _) => {}
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::AddressRead => self.read_address(lab),
            Event::Rendered if lab.page() == Page::Drill && std::mem::take(&mut self.moves_focus) => {
                browser::focus(HEADING);
            }
            Event::Rendered => {
                if let Some(element) = self.scrolls_to.take().and_then(browser::by_id) {
                    let _ = scroll_into_view(&element);
                }
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        (slot == Slot::Page && lab.page() == Page::Drill).then(|| self.page(lab, link, slots))
    }

    fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Msg> {
        let toggles = key.name == "p" || key.name == " " && !key.on_control;
        if toggles && lab.page() == Page::Drill && matches!(self.screen, Screen::Playing(_)) {
            Shortcut::Send(Msg::Play(PlayMsg::ToggleClock))
        } else {
            Shortcut::Unhandled
        }
    }
}

impl OnCall {
    fn read_address(&mut self, lab: &Lab) {
        // The query stays in the address when the user moves on, so it counts only on arrival.
        let is_arrival = !lab.has_started() && browser::hash().is_empty();
        if is_arrival && browser::query("drill").is_some() {
            browser::write_history(None, Some(&query_as_fragment()), false);
        }
        let mut fragment = browser::hash();
        if Page::from_hash(&fragment) != Page::Drill {
            return;
        }
        if self.fields.assignment == 0 {
            self.fields.assignment = any_number();
            self.fields.name = Store::Tab.get(NAME).unwrap_or_default();
            self.fields.student_number = Store::Tab.get(STUDENT_NUMBER).unwrap_or_default();
        }
        // A link to the page continues the last drill, but Back returns to the lobby.
        if fragment == Page::Drill.hash() && browser::history_state().is_none() {
            fragment = Store::Tab.get(ADDRESS).unwrap_or_else(|| self.address.clone());
            if !fragment.is_empty() {
                browser::write_history(None, Some(&fragment), false);
            }
        }
        if fragment != self.address {
            self.show(open(&fragment).unwrap_or_else(Screen::Failed), &fragment);
        }
    }

    fn show(&mut self, screen: Screen, address: &str) {
        self.moves_focus = !matches!(screen, Screen::Playing(_));
        (self.screen, self.cursor) = (screen, None);
        address.clone_into(&mut self.address);
        Store::Tab.set(ADDRESS, address);
    }

    fn finish(&mut self) {
        let Screen::Playing(play) = std::mem::take(&mut self.screen) else { return };
        let debrief = play.shift.finish(play.prevention.as_deref());
        attempts::store(&debrief.attempt, Some(debrief.score().total()));
        (self.screen, self.moves_focus) = (Screen::Debrief(Box::new(debrief), None), true);
    }

    fn page(&self, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
        let (lang, w) = (lab.lang(), text::page(lab.lang()));
        let (title, content) = match &self.screen {
            Screen::Lobby => (w.on_call.to_owned(), lobby::view(&self.fields, lab, link)),
            Screen::Assignment(ticket, has_one_cause) => {
                (w.on_call.to_owned(), lobby::assignment(ticket, *has_one_cause, &self.fields, lang, link))
            }
            Screen::Failed(error) => (w.on_call.to_owned(), lobby::failure(error, lang)),
            Screen::Playing(play) if play.is_guided => (w.guided_title.to_owned(), play.view(lang, self.cursor, link)),
            Screen::Playing(play) => (text::title(lang, &play.ticket), play.view(lang, self.cursor, link)),
            Screen::Debrief(debrief, author) => (
                text::title(lang, &debrief.drill.ticket),
                debrief::view(debrief, author.as_ref(), &self.fields, self.cursor, lab, link),
            ),
        };
        let projector = Button {
            title: w.projector_explain,
            pressed: Some(self.is_projected),
            ..button("drill-projector", "quiet", w.projector)
        };
        html! {
            <div class={class_list(&[("app on-call", true), ("projected", self.is_projected)])}>
                <Styles css={STYLE} />
                <header class="head">
                    { header::brand(lang) }
                    { header::nav(lab, &link.effects) }
                    <h1 data-testid="drill-title">{ title }</h1>
                    if !matches!(self.screen, Screen::Lobby) {
                        { button("drill-leave", "quiet d-leave", w.leave).html(link, Msg::Leave) }
                        { projector.html(link, Msg::ToggleProjector) }
                    }
                    { header::preferences(lab, &link.effects) }
                </header>
                { content }
                { dialog::overlays(lab, slots) }
            </div>
        }
    }
}

/// Returns the screen for a fragment. A drill that the player has begun continues.
fn open(fragment: &str) -> Result<Screen, Error> {
    let (ticket, is_guided) = match Address::read(fragment)? {
        Address::Home => return Ok(Screen::Lobby),
        Address::Assignment(ticket) => return Ok(Screen::Assignment(ticket, false)),
        Address::SameCause(ticket) => return Ok(Screen::Assignment(ticket, true)),
        Address::HandIn(hand_in) => {
            let (debrief, warning) = hand_in.grade()?;
            return Ok(Screen::Debrief(Box::new(debrief), Some((hand_in.student, warning))));
        }
        Address::Guided => (Ticket::guided(), true),
        Address::Drill(ticket) => (ticket, false),
    };
    let stored = attempts::find(&ticket);
    let shift = stored.as_ref().map_or_else(|| Shift::start(&ticket), Shift::resume)?;
    Ok(match stored.and_then(|attempt| attempt.prevention) {
        Some(prevention) => {
            let debrief = shift.finish(Some(&prevention));
            attempts::store(&debrief.attempt, Some(debrief.score().total()));
            Screen::Debrief(Box::new(debrief), None)
        }
        None => Screen::Playing(Box::new(Play::new(shift, ticket, is_guided))),
    })
}

/// Returns the query's fields about a drill as a fragment, so `?lang=en&drill=guided` gives `#drill=guided`.
fn query_as_fragment() -> String {
    let field = |name: &str| Some(format!("{name}={}", browser::query(name)?));
    format!(
        "#{}",
        ["drill", "assignment", "same", "level", "v"].into_iter().filter_map(field).collect::<Vec<_>>().join("&")
    )
}

/// Scrolls only as far as needed to show an element.
fn scroll_into_view(element: &Element) -> Result<JsValue, JsValue> {
    let method = Function::from(Reflect::get(element, &"scrollIntoView".into())?);
    method.call1(element, &JSON::parse(r#"{"block": "nearest"}"#)?)
}

fn any_number() -> u32 {
    1_000 + (browser::random() * 9_000.0) as u32
}

fn button<'a>(test_id: &str, class: &'static str, text: &'a str) -> Button<'a> {
    Button { test_id: test_id.to_owned(), class, text, ..Button::default() }
}

fn paragraph(class: &'static str, text: &str) -> Html {
    html! { <p {class}>{ text }</p> }
}

/// Renders the heading that takes the focus.
fn heading(text: &str) -> Html {
    html! { <h2 id={HEADING} class="d-heading" tabindex="-1">{ text }</h2> }
}

fn section(test_id: &'static str, title: &str, content: Vec<Html>) -> Html {
    html! { <section class="d-section" data-testid={test_id}><h3>{ title }</h3>{ content }</section> }
}

fn row(class: &'static str, content: Vec<Html>) -> Html {
    html! { <div {class}>{ content }</div> }
}

/// Renders what these metrics and orders mean, collapsed. Touch screens and keyboards don't show tooltips.
fn explanations(metrics: &[Metric], orders: &[Order], monitoring: &Monitoring, lang: Lang) -> Html {
    let entry = |term: &str, meaning: &str| html! { <div><dt>{ term }</dt>{ " " }<dd>{ meaning }</dd></div> };
    let orders = orders
        .iter()
        .map(|order| (text::action(lang, monitoring, order), text::action_description(lang, monitoring, order)));
    let orders = orders.filter(|(_, meaning)| !meaning.is_empty()).map(|(term, meaning)| entry(&term, meaning));
    let metric = |metric: &Metric| Some(entry(text::metric(lang, *metric), text::glossary::metric(lang, *metric)?));
    let entries: Vec<Html> = orders.chain(metrics.iter().filter_map(metric)).collect();
    html! {
        if !entries.is_empty() {
            <details class="d-terms"><summary>{ text::page(lang).explain }</summary><dl>{ entries }</dl></details>
        }
    }
}

/// Renders lines that each start with a time or a label, or else the text for an empty list.
fn lines(lines: Vec<(String, String)>, if_empty: &str) -> Html {
    if lines.is_empty() {
        return paragraph("fine", if_empty);
    }
    let line = |(start, text): (String, String)| html! { <li><span>{ start }</span>{ " " }<span>{ text }</span></li> };
    html! { <ul class="d-lines">{ lines.into_iter().map(line).collect::<Vec<_>>() }</ul> }
}
