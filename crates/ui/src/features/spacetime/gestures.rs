//! Mouse and touch gestures on the diagram.
//!
//! A click selects. A mouse drag pans, and two fingers pan and zoom. The wheel pans, and zooms with Ctrl. A single finger
//! scrolls the page.

use web_sys::PointerEvent;
use yew::{Callback, WheelEvent};

use super::Msg;
use crate::core::Link;

/// The type of a pointer event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PointerPhase {
    Down,
    /// The pointer moved, whether or not it is pressed.
    Move,
    Up,
    /// The pointer left the canvas, or the browser took it over for scrolling.
    Cancel,
}

/// A pointer event, with its position relative to the canvas.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PointerInput {
    pub id: i32,
    pub phase: PointerPhase,
    pub x: f64,
    pub y: f64,
    /// A mouse can hover, unlike a finger or a pen.
    pub is_mouse: bool,
}

/// The pointers that are pressed.
#[derive(Clone, Debug, Default)]
pub struct Pointers {
    down: Vec<(i32, f64, f64)>,
    /// Whether the gesture can't be a click, because a pointer has moved too far or a second one is pressed.
    moved: bool,
}

/// A recognized gesture.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Gesture {
    None,
    /// The mouse is at this x and y.
    Hover(f64, f64),
    /// A click or tap at this x and y.
    Click(f64, f64),
    /// Scrolls down by this many pixels.
    Pan(f64),
    /// Multiplies the visible range by a factor around a y coordinate, and then scrolls down by a number of pixels.
    Pinch(f64, f64, f64),
}

/// The distance in pixels at which a press becomes a drag.
const DRAG_THRESHOLD: f64 = 5.0;

impl Pointers {
    /// Tracks a pointer event, and returns the gesture that it completes or continues.
    pub fn track(&mut self, input: PointerInput) -> Gesture {
        let PointerInput { id, phase, x, y, is_mouse } = input;
        let index = self.down.iter().position(|(other_id, ..)| *other_id == id);
        match (phase, index) {
            (PointerPhase::Down, _) => {
                self.down.retain(|(other_id, ..)| *other_id != id);
                self.down.push((id, x, y));
                self.moved = self.down.len() > 1;
                Gesture::None
            }
            (PointerPhase::Move, None) => {
                if is_mouse {
                    Gesture::Hover(x, y)
                } else {
                    Gesture::None
                }
            }
            (PointerPhase::Move, Some(index)) => {
                let (_, old_x, old_y) = self.down[index];
                if !self.moved && (x - old_x).abs().max((y - old_y).abs()) < DRAG_THRESHOLD {
                    return Gesture::None;
                }
                self.moved = true;
                let other = self.down.iter().find(|(other_id, ..)| *other_id != id).copied();
                self.down[index] = (id, x, y);
                match other {
                    Some((_, other_x, other_y)) => {
                        let distance = |x: f64, y: f64| libm::hypot(x - other_x, y - other_y).max(24.0);
                        Gesture::Pinch(
                            distance(old_x, old_y) / distance(x, y),
                            f64::midpoint(y, other_y),
                            (old_y - y) / 2.0,
                        )
                    }
                    // A single finger scrolls the page.
                    None if is_mouse => Gesture::Pan(old_y - y),
                    None => Gesture::None,
                }
            }
            (PointerPhase::Up | PointerPhase::Cancel, Some(index)) => {
                self.down.remove(index);
                let is_click = phase == PointerPhase::Up && !self.moved;
                if is_click { Gesture::Click(x, y) } else { Gesture::None }
            }
            (PointerPhase::Up | PointerPhase::Cancel, None) => Gesture::None,
        }
    }
}

/// Returns a handler that forwards pointer events. It ignores presses of any button but the primary one.
pub fn pointer(link: &Link<Msg>, phase: PointerPhase) -> Callback<PointerEvent> {
    let link = link.clone();
    Callback::from(move |event: PointerEvent| {
        if phase == PointerPhase::Down && event.button() != 0 {
            return;
        }
        let is_mouse = event.pointer_type() == "mouse";
        let (x, y) = (f64::from(event.offset_x()), f64::from(event.offset_y()));
        link.emit(Msg::Pointer(PointerInput { id: event.pointer_id(), phase, x, y, is_mouse }));
    })
}

/// Returns a wheel handler that pans, and zooms with Ctrl. Browsers report a trackpad pinch as Ctrl+wheel.
pub fn wheel(link: &Link<Msg>) -> Callback<WheelEvent> {
    let link = link.clone();
    Callback::from(move |event: WheelEvent| {
        let px_per_unit = if event.delta_mode() == 0 { 1.0 } else { 30.0 };
        // With Shift, some browsers report the movement as horizontal.
        let delta = if event.delta_y() == 0.0 { event.delta_x() } else { event.delta_y() } * px_per_unit;
        let msg = if event.ctrl_key() || event.meta_key() {
            Msg::Zoom(libm::exp((delta / 240.0).clamp(-1.0, 1.0)), Some(f64::from(event.offset_y())))
        } else if event.delta_x().abs() > event.delta_y().abs() && !event.shift_key() {
            // Many lanes scroll sideways.
            return;
        } else {
            Msg::Pan(delta)
        };
        event.prevent_default();
        link.emit(msg);
    })
}
