//! Dropping a message with a click or a tap on the stage.
//!
//! Messages are painted on a canvas that gets no pointer events, so this feature listens on the window and tests for a hit itself.
//! The run waits while a message is pressed, or the message would arrive before the click ends.

use std::cell::Cell;
use std::rc::Rc;

use ha_lab_engine::player::Flight;
use ha_lab_text::stage::by_hand::drop_message;
use ha_lab_view::drawing::fixed::fixed;
use ha_lab_view::drawing::geometry::Point;
use ha_lab_view::stage::messages;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, PointerEvent};
use yew::{Html, html};

use crate::browser;
use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::styles::{Styles, class_list};

const STYLES: &str = include_str!("../../../../../assets/styles/drop-message.css");
/// The elements below the canvas. Cards and buttons lie above it, and keep their clicks.
const BACKGROUND: &str = ".picture, .picture > svg *, .split-surface";
/// A press that moves further than this many pixels is a drag.
const DRAG_DISTANCE: f64 = 12.0;

#[derive(Default)]
pub struct DropMessage {
    shared: Rc<Shared>,
    hovered: Option<Hit>,
    /// The pressed message, and the position of the press in the window.
    pressed: Option<(Hit, Point)>,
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

pub enum Msg {
    /// A press on the background of a stage, and whether it is by touch.
    Press(Point, bool),
    /// The end of a press on a message. There is no position if the browser cancelled it.
    Release(Option<Point>),
}

impl Feature for DropMessage {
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
                Vec::new()
            }
            Msg::Release(point) => {
                let Some((hit, start)) = self.pressed.take() else { return Vec::new() };
                lab.hold_playback(false);
                let is_click = point.is_some_and(|point| point.distance(start) <= DRAG_DISTANCE);
                let run = lab.twin().filter(|_| hit.is_on_twin).map_or(&*lab, |twin| &twin.lab);
                messages::drop_action(run.player(), hit.flight.id)
                    .filter(|_| is_click)
                    .map(Effect::Act)
                    .into_iter()
                    .collect()
            }
        }
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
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

    fn is_busy(&self, _: &Lab) -> bool {
        self.shared.has_moved.get()
    }

    fn view(&self, slot: Slot, lab: &Lab, _: &Link<Msg>, _: Slots) -> Option<Html> {
        if slot != Slot::PictureMarks {
            return None;
        }
        let is_twin = lab.is_half() && lab.twin().is_none();
        let shown = self.pressed.map(|(hit, _)| hit).or(self.hovered).filter(|hit| hit.is_on_twin == is_twin);
        // The ring is rendered less often than the canvas is painted, so it would trail a moving message.
        let is_still = !lab.pace().playing || self.pressed.is_some();
        Some(html! { <><Styles css={STYLES} />{ shown.map(|hit| ring(lab, &hit, is_still)) }</> })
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

/// Renders a ring around the message, with a label that says what a click does.
fn ring(lab: &Lab, Hit { flight, at, .. }: &Hit, is_still: bool) -> Html {
    let (x, y) = (at.x / lab.plan().width, at.y / lab.plan().height);
    let style = format!("left:{}%;top:{}%;--x:{}", fixed(x * 100.0, 2), fixed(y * 100.0, 2), fixed(x, 3));
    html! {
        <div class={class_list(&[("message-ring", true), ("still", is_still)])} {style} data-testid="message-ring" aria-hidden="true">
            if is_still { <span>{ drop_message(lab.lang(), &flight.brief, (flight.from, flight.to), lab.names()) }</span> }
        </div>
    }
}
