//! Dragging a machine to another zone, with a mouse, a pen or a finger.
//!
//! The cards belong to the stage, so this listens on the window, and finds the card by its place in the plan.

use std::cell::Cell;
use std::rc::Rc;

use ha_lab_engine::scenario::Target;
use ha_lab_sim::MachineId;
use ha_lab_view::drawing::geometry::{Point, Rect};
use ha_lab_view::edit::build::Step;
use ha_lab_view::families::service::stage::{ServiceStage, ZoneBox};
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::{Callback, Html, PointerEvent, html};

use crate::browser;
use crate::core::Lab;
use crate::widgets::styles::{class_list, position_style};

/// The id of the element that covers the plan while machines can be dragged.
const SURFACE: &str = "drag-surface";
/// A shorter drag is a click that slipped.
const MIN_LENGTH: f64 = 8.0;

/// What the pointer did. Its position is a share of the plan's width and height.
#[derive(Clone, Copy)]
pub enum Pointer {
    Down(Point),
    Move(Point),
    Up,
    Cancel,
}

#[derive(Default)]
pub struct Drag {
    grip: Option<Grip>,
    /// Tells the listeners whether a card is held.
    is_held: Rc<Cell<bool>>,
    /// Tells them that the next click only ends a drag.
    has_moved: Rc<Cell<bool>>,
}

/// A card that is held, and the pointer's way in the coordinates of the plan.
#[derive(Clone, Copy)]
struct Grip {
    machine: MachineId,
    from: Point,
    to: Point,
}

/// Returns where a pointer event happened, as a share of the surface.
fn position(event: &PointerEvent) -> Option<Point> {
    let bounds = browser::by_id(SURFACE)?.get_bounding_client_rect();
    let (x, y) = (f64::from(event.client_x()) - bounds.left(), f64::from(event.client_y()) - bounds.top());
    Some(Point::new(x / bounds.width(), y / bounds.height()))
}

impl Drag {
    pub fn listen(&self, link: &Callback<Pointer>) {
        let listen = |name: &str, read: fn(&PointerEvent) -> Option<Pointer>| {
            let (link, is_held, is_start) = (link.clone(), self.is_held.clone(), name == "pointerdown");
            browser::listen(name, move |event| {
                let event =
                    event.dyn_ref::<PointerEvent>().filter(|event| event.is_primary() && (is_start || is_held.get()));
                if let Some(pointer) = event.and_then(read) {
                    link.emit(pointer);
                }
            });
        };
        listen("pointerdown", |event| {
            event.target()?.dyn_into::<Element>().ok()?.closest(".picture").ok()??;
            position(event).filter(|_| event.button() == 0).map(Pointer::Down)
        });
        listen("pointermove", |event| position(event).map(Pointer::Move));
        listen("pointerup", |_| Some(Pointer::Up));
        listen("pointercancel", |_| Some(Pointer::Cancel));
        // A finger's drag ends without a click, so the next press or key forgets it too.
        for name in ["click", "pointerdown", "keydown"] {
            let has_moved = self.has_moved.clone();
            browser::intercept(name, move |event| {
                if has_moved.take() && name == "click" {
                    event.stop_propagation();
                }
            });
        }
    }

    pub fn cancel(&mut self) {
        self.grip = None;
        self.is_held.set(false);
    }

    /// Follows the pointer, and returns the move when a card is dropped in another zone.
    pub fn update(&mut self, pointer: Pointer, lab: &Lab) -> Option<Step> {
        let in_plan = |at: Point| Point::new(at.x * lab.plan().width, at.y * lab.plan().height);
        match pointer {
            Pointer::Down(at) => {
                let at = in_plan(at);
                let card = lab.plan().places.iter().find(|place| place.rect.contains(at));
                self.grip = card.map(|card| Grip { machine: card.machine, from: at, to: at });
                self.is_held.set(self.grip.is_some());
            }
            Pointer::Move(at) => {
                let grip = self.grip.as_mut()?;
                grip.to = in_plan(at);
                self.has_moved.set(self.has_moved.get() || grip.from.distance(grip.to) >= MIN_LENGTH);
            }
            Pointer::Up => {
                let moved = self.moved();
                self.cancel();
                let (grip, stage) = (moved?, lab.plan().service.as_deref()?);
                let target = Target::of(lab.player().run().layout(), grip.machine);
                return Some(Step::Move(target, Some(grip.destination(stage)?.zone)));
            }
            Pointer::Cancel => self.cancel(),
        }
        None
    }

    fn moved(&self) -> Option<Grip> {
        self.grip.filter(|_| self.has_moved.get())
    }

    /// Renders the surface and, during a drag, a copy of the card and the zone that it would land in.
    pub fn view(&self, lab: &Lab, stage: &ServiceStage) -> Html {
        if stage.zones.len() < 2 {
            return html! {};
        }
        let whole = Rect { x: 0.0, y: 0.0, w: lab.plan().width, h: lab.plan().height };
        let preview = self.moved().map(|grip| {
            let card = lab.plan().rect(grip.machine);
            let copy = Rect { x: card.x + grip.to.x - grip.from.x, y: card.y + grip.to.y - grip.from.y, ..card };
            html! {
                <>
                    if let Some(zone) = grip.destination(stage) { <div class="drop-zone" style={position_style(zone.rect)}></div> }
                    <div class="dragged" style={position_style(copy)}>{ lab.names().heading(lab.lang(), grip.machine) }</div>
                </>
            }
        });
        let class =
            class_list(&[("drag-surface", true), ("upright", stage.is_upright), ("dragging", preview.is_some())]);
        html! { <div id={SURFACE} {class} style={position_style(whole)} aria-hidden="true">{ preview }</div> }
    }
}

impl Grip {
    /// Returns the zone that the pointer is level with, unless the machine is in it. Clients are drawn beside their zone.
    fn destination(self, stage: &ServiceStage) -> Option<&ZoneBox> {
        let is_level = |rect: Rect| {
            if stage.is_upright {
                (rect.x..rect.right()).contains(&self.to.x)
            } else {
                (rect.y..rect.bottom()).contains(&self.to.y)
            }
        };
        stage.zones.iter().find(|zone| is_level(zone.rect)).filter(|zone| !zone.machines.contains(&self.machine))
    }
}
