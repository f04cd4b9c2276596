//! Mouse and fingers on the diagram: a click chooses, two fingers or a drag move it, the wheel zooms with Ctrl and moves with
//! Shift. Alone it scrolls the page, and so does a single finger.

use web_sys::PointerEvent;
use yew::{Callback, WheelEvent};

use super::Msg;
use crate::core::Link;

/// What a pointer does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Does {
    /// It comes down.
    Down,
    /// It moves, pressed or not.
    Move,
    /// It is lifted.
    Up,
    /// It is gone: the browser scrolls with it, or it has left.
    Gone,
}

/// A pointer, as the diagram sees it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Touch {
    /// Which.
    pub id: i32,
    /// What it does.
    pub does: Does,
    /// Where.
    pub x: f64,
    /// Where.
    pub y: f64,
    /// A mouse, which can point without pressing.
    pub hovers: bool,
}

/// The pointers that are down.
#[derive(Clone, Debug, Default)]
pub struct Pointers {
    down: Vec<(i32, f64, f64)>,
    /// They have moved too far for a click.
    moved: bool,
}

/// What a movement means.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Gesture {
    /// Nothing.
    None,
    /// Something is pointed at.
    Hover(f64, f64),
    /// Something is chosen.
    Click(f64, f64),
    /// It is moved by so many pixels.
    Pan(f64),
    /// So many times as much is to be in sight, around this height; and it is moved.
    Pinch(f64, f64, f64),
}

/// Further than this it is no click.
const STILL: f64 = 5.0;

impl Pointers {
    /// Takes a movement in.
    pub fn take(&mut self, touch: Touch) -> Gesture {
        let Touch { id, does, x, y, hovers } = touch;
        let index = self.down.iter().position(|(known, ..)| *known == id);
        match (does, index) {
            (Does::Down, _) => {
                self.down.retain(|(known, ..)| *known != id);
                self.down.push((id, x, y));
                self.moved = self.down.len() > 1;
                Gesture::None
            }
            (Does::Move, None) => {
                if hovers {
                    Gesture::Hover(x, y)
                } else {
                    Gesture::None
                }
            }
            (Does::Move, Some(index)) => {
                let (_, old_x, old_y) = self.down[index];
                if !self.moved && (x - old_x).abs().max((y - old_y).abs()) < STILL {
                    return Gesture::None;
                }
                self.moved = true;
                let other = self.down.iter().find(|(known, ..)| *known != id).copied();
                self.down[index] = (id, x, y);
                match other {
                    Some((_, other_x, other_y)) => {
                        let apart = |x: f64, y: f64| libm::hypot(x - other_x, y - other_y).max(24.0);
                        Gesture::Pinch(apart(old_x, old_y) / apart(x, y), f64::midpoint(y, other_y), (old_y - y) / 2.0)
                    }
                    // A single finger scrolls the page.
                    None if hovers => Gesture::Pan(old_y - y),
                    None => Gesture::None,
                }
            }
            (Does::Up | Does::Gone, Some(index)) => {
                self.down.remove(index);
                let is_click = does == Does::Up && !self.moved;
                if is_click { Gesture::Click(x, y) } else { Gesture::None }
            }
            (Does::Up | Does::Gone, None) => Gesture::None,
        }
    }
}

/// Passes on what a pointer does.
pub fn pointer(link: &Link<Msg>, does: Does) -> Callback<PointerEvent> {
    let link = link.clone();
    Callback::from(move |event: PointerEvent| {
        if does == Does::Down && event.button() != 0 {
            return;
        }
        let hovers = event.pointer_type() == "mouse";
        let (x, y) = (f64::from(event.offset_x()), f64::from(event.offset_y()));
        link.emit(Msg::Touch(Touch { id: event.pointer_id(), does, x, y, hovers }));
    })
}

/// The wheel: with Ctrl, as a trackpad says for a pinch, it zooms; with Shift it moves.
pub fn wheel(link: &Link<Msg>) -> Callback<WheelEvent> {
    let link = link.clone();
    Callback::from(move |event: WheelEvent| {
        let line = if event.delta_mode() == 0 { 1.0 } else { 30.0 };
        // With Shift some browsers turn the wheel sideways.
        let by = if event.delta_y() == 0.0 { event.delta_x() } else { event.delta_y() } * line;
        let wish = if event.ctrl_key() || event.meta_key() {
            Msg::Zoom(libm::exp((by / 240.0).clamp(-1.0, 1.0)), Some(f64::from(event.offset_y())))
        } else if event.shift_key() {
            Msg::Pan(by)
        } else {
            return;
        };
        event.prevent_default();
        link.emit(wish);
    })
}
