//! Drawing a line across the stage with a mouse or a pen. A finger scrolls the page instead.

use ha_lab_systems::ha::Part;
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::drawing::geometry::Point;
use ha_lab_view::stage::partition::{Heading, split_by_line};
use web_sys::Element;
use yew::{Callback, Html, PointerEvent, html};

use super::Msg;
use super::areas::tone;
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::styles::position_style;

const SURFACE: &str = "split-surface";
/// A shorter drag is a click that slipped.
const MIN_LENGTH: f64 = 48.0;

/// A line that is being drawn, in the coordinates of the plan.
#[derive(Clone)]
pub struct Drag {
    /// The ID of the element on which it started, which tells the stages of a comparison apart.
    surface: String,
    pub from: Point,
    pub to: Point,
}

impl Drag {
    pub fn ending_at(self, to: Point) -> Self {
        Self { to, ..self }
    }

    /// Whether it is drawn on this run's stage.
    pub fn is_on(&self, run: &Lab) -> bool {
        self.surface == run.id(SURFACE)
    }

    pub fn is_line(&self) -> bool {
        self.from.distance(self.to) >= MIN_LENGTH
    }

    /// Renders the line across the whole stage, and the sides that it would make.
    pub fn preview(&self, lab: &Lab) -> Html {
        if !self.is_line() {
            return html! {};
        }
        let (plan, Self { from, to, .. }) = (lab.plan(), self);
        let reach = (plan.width + plan.height) / from.distance(*to);
        let beyond = |by: f64| format!("{} {}", whole(to.x + (to.x - from.x) * by), whole(to.y + (to.y - from.y) * by));
        let sides = split_by_line(plan, *from, *to);
        let marks = sides.iter().flatten().enumerate().map(|(index, side)| {
            let heading = Heading::of_side(lab.player().world(), index, side, lab.lang());
            let class = format!("split-mark of-side {}", tone(&heading));
            // The label goes on a data node, whose card has the most space.
            let labelled = side.iter().position(|id| matches!(lab.part(*id), Part::Data(_))).unwrap_or(0);
            let mark = |(place, machine): (usize, &_)| {
                html! {
                    <div class={class.clone()} style={position_style(plan.rect(*machine))}>
                        if place == labelled { <b>{ heading.fitting(plan.rect(*machine).w + 24.0) }</b> }
                    </div>
                }
            };
            side.iter().enumerate().map(mark).collect::<Html>()
        });
        html! {
            <>
                <svg class="split-line" viewBox={format!("0 0 {} {}", whole(plan.width), whole(plan.height))} aria-hidden="true">
                    <path d={format!("M{}L{}", beyond(-reach), beyond(reach))} />
                </svg>
                { for marks }
            </>
        }
    }
}

/// Renders the element behind the links and cards on which a line can start.
pub fn surface(lab: &Lab, is_dragging: bool, link: &Link<Msg>) -> Html {
    let (id, plan_width) = (lab.id(SURFACE), lab.plan().width);
    let on = |handle: fn(&PointerEvent, &Element, Point) -> Option<Msg>| {
        let (id, link) = (id.clone(), link.clone());
        Callback::from(move |event: PointerEvent| {
            let Some(surface) = browser::by_id(&id) else { return };
            let bounds = surface.get_bounding_client_rect();
            let (x, y) = (f64::from(event.client_x()) - bounds.left(), f64::from(event.client_y()) - bounds.top());
            let scale = bounds.width() / plan_width;
            if let Some(msg) = handle(&event, &surface, Point::new(x / scale, y / scale)) {
                link.emit(msg);
            }
        })
    };
    let onpointerdown = on(|event, surface, at| {
        (event.button() == 0 && event.pointer_type() != "touch").then(|| {
            let _ = surface.set_pointer_capture(event.pointer_id());
            Msg::Press(Drag { surface: surface.id(), from: at, to: at })
        })
    });
    // CSS can't tell a pen from a finger, but a pen hovers before it touches.
    let on_hover = on(|event, surface, _| {
        let is_pen = event.pointer_type() == "pen" && event.type_() == "pointerover";
        let _ = surface.toggle_attribute_with_force("data-pen", is_pen);
        None
    });
    html! {
        <div id={id.clone()} class="split-surface" data-testid="split-surface" {onpointerdown}
            onpointerover={on_hover.clone()} onpointerout={on_hover}
            onpointermove={is_dragging.then(|| on(|_, _, at| Some(Msg::DragTo(at))))}
            onpointerup={on(|_, _, at| Some(Msg::Release(at)))} onpointercancel={on(|_, _, _| Some(Msg::CancelDrag))}></div>
    }
}
