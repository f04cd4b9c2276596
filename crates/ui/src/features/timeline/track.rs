//! The timeline as a slider: its axis and playhead, and seeking with a pointer or the keyboard.

use ha_lab_sim::SimTime;
use ha_lab_text::{clock, on_axis};
use ha_lab_view::drawing::fixed::fixed;
use ha_lab_view::timeline::scale::Scale;
use web_sys::{KeyboardEvent, PointerEvent};
use yew::{Callback, Html, html};

use super::marks::ClickTarget;
use super::{Msg, Timeline, chart, marks};
use crate::browser;
use crate::core::{Effect, Lab, Link, Slot, Slots};
use crate::widgets::styles::class_list;

/// The slider's ID.
pub const ID: &str = "ribbon";
/// The height of the marks' labels above the chart.
const LABEL_HEIGHT: f64 = 18.0;

/// The timeline's time range, its width in pixels, and the time of the playhead.
#[derive(Clone, Copy)]
pub struct Axis {
    pub scale: Scale,
    pub width: f64,
    pub now: SimTime,
}

pub fn percent(share: f64) -> String {
    format!("{}%", fixed(share * 100.0, 3))
}

pub fn view(state: &Timeline, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let twin = lab.twin().map(|twin| &twin.lab);
    let explored = twin.map_or(SimTime::ZERO, |twin| twin.player().explored()).max(lab.player().explored());
    let furthest = explored.max(lab.destination());
    let horizon =
        lab.horizon().filter(|horizon| furthest <= *horizon).map(|horizon| Scale { end_us: horizon.us().max(1) });
    let width = state.width.map_or(lab.plan().width, f64::from);
    let scale =
        state.held_scale.or(horizon).unwrap_or_else(|| Scale::new(chart::with_room_for_rates(lab, furthest, width)));
    let axis = Axis { scale, width, now: lab.player().now() };
    let mut first = chart::of(lab, state.chart);
    let second = twin.map(|twin| {
        let mut second = chart::of(twin, state.chart);
        first.align_with(&mut second);
        html! {
            <div class="run-chart" data-testid="ribbon-2">
                { chart::view(twin, state.chart, &second, axis) }{ marks::view(twin, axis).0 }
            </div>
        }
    });
    let (own_marks, mut targets) = marks::view(lab, axis);
    // A small frame has no log in which to highlight an event.
    targets.retain(|_| !lab.is_small_frame());
    let last_mark = targets.iter().rfind(|target| target.at <= axis.now).map(|target| target.order);
    let onkeydown =
        on_key(&link.effects, scale, (lab.destination(), explored.max(lab.horizon().unwrap_or(explored))), last_mark);
    let (drag, release) = (on_drag(link, scale, state.held_scale.is_some()), on_release(link, targets));
    let ticks = scale.ticks(axis.width);
    let ticks = ticks.iter().map(|tick| {
        let class = class_list(&[("tick", true), ("first", tick.at_us == 0), ("last", tick.at_us == scale.end_us)]);
        html! { <span {class} style={format!("left:{}", percent(tick.share))}>{ on_axis(lab.lang(), tick.at_us) }</span> }
    });
    html! {
        <div class={class_list(&[("ribbon", true), ("two", twin.is_some())])}>
            <div id={ID} data-testid="ribbon" role="slider" tabindex="0" aria-label={lab.lang().texts().playhead} aria-valuemin="0"
                aria-valuemax={(scale.end_us / 1_000).to_string()} aria-valuenow={(axis.now.us() / 1_000).to_string()}
                aria-valuetext={clock(axis.now.us())}
                onpointerdown={drag.clone()} onpointermove={drag} onpointerup={release.clone()} onpointercancel={release} {onkeydown}>
                <div class="run-chart">{ chart::view(lab, state.chart, &first, axis) }{ own_marks }</div>
                { second }
            </div>
            // These are outside the slider, so that they can contain controls.
            { slots.all(Slot::TimelineMarks(scale)) }
            { for ticks }
            <span class="head-line" style={format!("left:{}", percent(scale.share(axis.now)))}></span>
        </div>
    }
}

fn on_drag(link: &Link<Msg>, scale: Scale, is_dragging: bool) -> Callback<PointerEvent> {
    let link = link.clone();
    Callback::from(move |event: PointerEvent| {
        let Some(slider) = browser::by_id(ID) else { return };
        if event.type_() == "pointerdown" && event.button() == 0 {
            let _ = slider.set_pointer_capture(event.pointer_id());
            link.emit(Msg::StartDrag(scale));
        } else if !(is_dragging || slider.has_pointer_capture(event.pointer_id())) || event.buttons() & 1 == 0 {
            return;
        }
        let bounds = slider.get_bounding_client_rect();
        let share = (f64::from(event.client_x()) - bounds.left()) / bounds.width().max(1.0);
        link.effects.emit(Effect::Seek(scale.instant(share)));
    })
}

/// Ends a drag. If it ends on a mark's label, the mark's event is highlighted.
fn on_release(link: &Link<Msg>, targets: Vec<ClickTarget>) -> Callback<PointerEvent> {
    let link = link.clone();
    Callback::from(move |event: PointerEvent| {
        link.emit(Msg::EndDrag);
        let Some(slider) = browser::by_id(ID).filter(|_| event.type_() == "pointerup") else { return };
        let bounds = slider.get_bounding_client_rect();
        let (x, y) = (f64::from(event.client_x()) - bounds.left(), f64::from(event.client_y()) - bounds.top());
        let hit = targets.iter().rfind(|target| y <= LABEL_HEIGHT && (target.span.0..target.span.1).contains(&x));
        if let Some(target) = hit {
            link.effects.emit(Effect::Highlight(Some(target.order)));
        }
    })
}

fn on_key(
    effects: &Callback<Effect>,
    scale: Scale,
    (from, explored): (SimTime, SimTime),
    last_mark: Option<u64>,
) -> Callback<KeyboardEvent> {
    let effects = effects.clone();
    Callback::from(move |event: KeyboardEvent| {
        let (step, page) = ((scale.end_us / 100).max(1), scale.end_us / 10);
        let to = match event.key().as_str() {
            "ArrowLeft" | "ArrowDown" => from.us().saturating_sub(step),
            "ArrowRight" | "ArrowUp" => from.us() + step,
            "PageDown" => from.us().saturating_sub(page),
            "PageUp" => from.us() + page,
            "Home" => 0,
            "End" => explored.us(),
            "Enter" => return effects.emit(Effect::Highlight(last_mark)),
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        effects.emit(Effect::Seek(SimTime::from_us(to)));
    })
}
