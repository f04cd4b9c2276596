//! The card that a click or a tap on a message opens: what the message is and carries, and a button that drops it.
//!
//! Messages are painted on a canvas that gets no pointer events, so this feature listens on the window and tests for a hit itself.
//! The run waits while a message is pressed, or the message would arrive before the click ends.

use std::cell::Cell;
use std::rc::Rc;

use ha_lab_engine::player::Flight;
use ha_lab_systems::ha::script;
use ha_lab_text::inspector::panel::{route, texts};
use ha_lab_text::message_between;
use ha_lab_view::drawing::fixed::fixed;
use ha_lab_view::drawing::geometry::Point;
use ha_lab_view::stage::messages;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, PointerEvent};
use yew::{Html, html};

use crate::browser;
use crate::core::{Effect, Event, Feature, Key, Lab, Link, Shortcut, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::styles::{Styles, class_list};

const STYLES: &str = include_str!("../../../../../assets/styles/message-card.css");
/// The elements below the canvas. Cards and buttons lie above it, and keep their clicks.
const BACKGROUND: &str = ".picture, .picture > svg *, .split-surface";
/// A press that moves further than this many pixels is a drag.
const DRAG_DISTANCE: f64 = 12.0;

#[derive(Default)]
pub struct MessageCard {
    shared: Rc<Shared>,
    hovered: Option<Hit>,
    /// The pressed message, and the position of the press in the window.
    pressed: Option<(Hit, Point)>,
    /// The message whose card is open, and the number of events at that time.
    opened: Option<(Hit, u64)>,
    /// Whether opening the card has paused the run, which then continues when the user closes it.
    has_paused: bool,
}

/// The state that the window's listeners share with the feature.
#[derive(Default)]
struct Shared {
    /// The position of the mouse in the window, while it is over the background of a stage.
    mouse: Cell<Option<Point>>,
    has_moved: Cell<bool>,
    /// Whether the current press is on a message, so that its click must not cut the link below.
    is_on_message: Cell<bool>,
}

/// A message under the pointer.
#[derive(Clone, Copy, PartialEq)]
struct Hit {
    flight: Flight,
    /// Its position on the stage.
    at: Point,
    is_on_twin: bool,
}

#[derive(Clone, Copy)]
pub enum Msg {
    /// A press on the background of a stage, and whether it is by touch.
    Press(Point, bool),
    /// The end of a press on a message. There is no position if the browser cancelled it.
    Release(Option<Point>),
    Drop,
    Close,
}

impl Feature for MessageCard {
    type Msg = Msg;

    fn start(&mut self, lab: &Lab, link: &Link<Msg>) {
        if !lab.has_controls() {
            return;
        }
        for name in ["pointermove", "pointerdown", "pointerup", "pointercancel", "click"] {
            let (shared, link) = (Rc::clone(&self.shared), link.clone());
            browser::intercept(name, move |event| shared.handle(&event, &link));
        }
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Press(point, is_touch) => {
                self.pressed = hit(lab, point, is_touch).map(|hit| (hit, point));
                self.shared.is_on_message.set(self.pressed.is_some());
                lab.hold_playback(self.pressed.is_some());
                if self.pressed.is_none() {
                    // The press only closes the card, and must not cut the link below it.
                    let was_open = self.close(lab).is_some();
                    self.shared.is_on_message.set(was_open);
                }
            }
            Msg::Release(point) => {
                let Some((hit, start)) = self.pressed.take() else { return Vec::new() };
                lab.hold_playback(false);
                if point.is_some_and(|point| point.distance(start) <= DRAG_DISTANCE) {
                    self.opened = Some((hit, lab.player().world().events()));
                    self.has_paused |= lab.pace().playing;
                    lab.pause();
                }
            }
            Msg::Drop => {
                let Some(hit) = self.close(lab) else { return Vec::new() };
                let run = lab.twin().filter(|_| hit.is_on_twin).map_or(&*lab, |twin| &twin.lab);
                return messages::drop_action(run.player(), hit.flight.id).map(Effect::Act).into_iter().collect();
            }
            Msg::Close => _ = self.close(lab),
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        let has_moved =
            matches!(event, Event::Frame { played: true } | Event::Seeked | Event::RunReplaced | Event::LayoutChanged);
        if self.opened.take_if(|(_, events)| has_moved || *events != lab.player().world().events()).is_some() {
            self.has_paused = false;
            lab.request_render();
        }
        if let Event::Tick { is_moving, .. } = event
            && (self.shared.has_moved.take() || *is_moving || lab.dirty())
        {
            let hovered = self.shared.mouse.get().and_then(|point| hit(lab, point, false));
            if std::mem::replace(&mut self.hovered, hovered) != hovered {
                lab.request_render();
            }
        }
        Vec::new()
    }

    fn shortcut(&self, key: &Key, _: &Lab) -> Shortcut<Msg> {
        if key.name == "Escape" && self.opened.is_some() { Shortcut::Send(Msg::Close) } else { Shortcut::Unhandled }
    }

    fn is_busy(&self, _: &Lab) -> bool {
        self.shared.has_moved.get()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        if slot != Slot::PictureMarks {
            return None;
        }
        let is_twin = lab.is_half() && lab.twin().is_none();
        let opened = self.opened.map(|(hit, _)| hit);
        let shown =
            self.pressed.map(|(hit, _)| hit).or(opened).or(self.hovered).filter(|hit| hit.is_on_twin == is_twin);
        // The ring is rendered less often than the canvas is painted, so it would trail a moving message.
        let is_still = !lab.pace().playing || self.pressed.is_some();
        let marks =
            shown.map(|hit| ring(lab, &hit, is_still, (Some(hit) == opened).then(|| card(lab, &hit.flight, link))));
        Some(html! { <><Styles css={STYLES} />{ marks }</> })
    }
}

impl MessageCard {
    /// Closes the card, and returns its message.
    fn close(&mut self, lab: &mut Lab) -> Option<Hit> {
        if std::mem::take(&mut self.has_paused) {
            lab.play();
        }
        self.opened.take().map(|(hit, _)| hit)
    }
}

impl Shared {
    fn handle(&self, event: &web_sys::Event, link: &Link<Msg>) {
        let name = event.type_();
        if name == "click" {
            if self.is_on_message.take() && is_on_background(event) {
                event.stop_propagation();
            }
            return;
        }
        let Some(pointer) = event.dyn_ref::<PointerEvent>() else { return };
        let point = Point::new(pointer.client_x().into(), pointer.client_y().into());
        let is_touch = pointer.pointer_type() == "touch";
        match name.as_str() {
            "pointermove" => {
                let mouse = (!is_touch && is_on_background(event)).then_some(point);
                if self.mouse.replace(mouse) != mouse && !self.has_moved.replace(true) {
                    browser::wake();
                }
            }
            "pointerdown" if pointer.is_primary() => {
                self.is_on_message.set(false);
                if pointer.button() == 0 && is_on_background(event) {
                    link.emit(Msg::Press(point, is_touch));
                }
            }
            "pointerup" => link.emit(Msg::Release(Some(point))),
            "pointercancel" => link.emit(Msg::Release(None)),
            _ => {}
        }
    }
}

fn is_on_background(event: &web_sys::Event) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    target.is_some_and(|target| target.matches(BACKGROUND).unwrap_or_default())
}

/// Returns the message at a position in the window, on either stage.
fn hit(lab: &Lab, point: Point, is_touch: bool) -> Option<Hit> {
    // While messages move, a large radius would take the clicks that are meant for their link.
    let radius = match (is_touch, lab.pace().playing) {
        (true, false) => 24.0,
        (false, true) => 11.0,
        _ => 17.0,
    };
    let runs = std::iter::once((lab, false)).chain(lab.twin().map(|twin| (&twin.lab, true)));
    runs.into_iter().find_map(|(run, is_on_twin)| {
        let bounds = browser::by_id(&run.id("canvas"))?.get_bounding_client_rect();
        let (x_scale, y_scale) =
            (run.plan().width / bounds.width().max(1.0), run.plan().height / bounds.height().max(1.0));
        let point = Point::new((point.x - bounds.left()) * x_scale, (point.y - bounds.top()) * y_scale);
        let motion = (run.pace(), run.env().reduced_motion);
        let (flight, at) = messages::nearest(run.player(), run.plan(), motion, point, radius * x_scale)?;
        Some(Hit { flight, at, is_on_twin })
    })
}

/// Renders a ring around the message, and its card if that is open.
fn ring(lab: &Lab, Hit { at, .. }: &Hit, is_still: bool, card: Option<Html>) -> Html {
    let (x, y) = (at.x / lab.plan().width, at.y / lab.plan().height);
    let style = format!("left:{}%;top:{}%;--x:{}", fixed(x * 100.0, 2), fixed(y * 100.0, 2), fixed(x, 3));
    let class = class_list(&[("message-ring", true), ("still", is_still), ("high", y < 0.5)]);
    html! { <div {class} {style} data-testid="message-ring">{ card }</div> }
}

fn card(lab: &Lab, flight: &Flight, link: &Link<Msg>) -> Html {
    let (lang, ends) = (lab.lang(), (flight.from, flight.to));
    let route = route(lang, ends, flight.arrives.since(lab.player().now()), lab.names());
    let close = Button {
        test_id: "message-close".into(),
        class: "quiet icon",
        icon: Some(Icon::Cross),
        title: lang.texts().close,
        ..Button::default()
    };
    let drop =
        Button { test_id: "message-drop".into(), class: "kill", text: texts(lang).drop_message, ..Button::default() };
    html! {
        <div class="message-card" role="status" data-testid="message-card">
            <p>
                <b>{ message_between(lang, &flight.brief, ends, lab.names()) }</b>
                if let Some(value) = script::in_flight(lab.player().world(), flight.id) { <code>{ value.to_string() }</code> }
                { route }
            </p>
            { close.html(link, Msg::Close) }
            { drop.html(link, Msg::Drop) }
        </div>
    }
}
