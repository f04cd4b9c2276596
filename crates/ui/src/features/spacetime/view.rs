//! The elements around the canvas: the view switch, the toolbar, the lane headers and the legend.

use ha_lab_text::inspector::spacetime::in_sight;
use ha_lab_text::{clock, event};
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::inspector::spacetime::{Category, Spacing, colour, family};
use yew::{Html, KeyboardEvent, html};

use super::canvas::ID;
use super::gestures::{PointerPhase, pointer, wheel};
use super::{Msg, State, search};
use crate::core::{Effect, Lab, Link, MainView};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::notice::notice;
use crate::widgets::styles::{Styles, class_list};

const STYLE: &str = include_str!("../../../../../assets/styles/spacetime.css");
/// The height of the lane headers. It must match the style sheet.
pub const HEADER_HEIGHT: f64 = 30.0;
/// The zoom factor of a button, and the share of the height that a button scrolls.
const STEP: f64 = 0.5;

/// Renders the switch between the stage and the diagram.
fn switch(lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().spacetime();
    let button = |test_id: &str, text, view: MainView| {
        let pressed = Some(lab.main_view() == view);
        Button { test_id: test_id.into(), text, pressed, ..Button::default() }
            .html(&link.effects, Effect::ShowMainView(view))
    };
    html! {
        <div class="st-switch" role="group" aria-label={t.view}>
            { button("show-stage", t.stage, MainView::Stage) }
            { button("show-diagram", t.diagram, MainView::Spacetime) }
        </div>
    }
}

/// Renders the diagram in the main area.
pub fn view(state: &State, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().spacetime();
    html! {
        <main class="stage spacetime" id="stage" tabindex="-1" data-testid="stage" aria-label={t.title} key="spacetime">
            <Styles css={STYLE} />
            <div class="st-top">
                { switch(lab, link) }
                { search::view(state, lab, link) }
                { tools(state, lab, link) }
            </div>
            <div class="picture" id="picture">
                { picture(state, lab, link) }
                if state.model.has_gap() {
                    { Button { test_id: "st-bring-back".into(), class: "st-gap", text: t.bring_back, title: t.forgotten,
                        icon: Some(Icon::Refresh), ..Button::default() }.html(link, Msg::Resimulate) }
                }
            </div>
            { selected_event(state, lab) }
            { notice(lab, &link.effects) }
            { legend(state, lab, link) }
        </main>
    }
}

fn tools(state: &State, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().spacetime();
    let axis = &state.model.axis;
    let tool = |test_id: &str, icon, title, msg| {
        Button { test_id: test_id.into(), class: "quiet icon", icon: Some(icon), title, ..Button::default() }
            .html(link, msg)
    };
    let spacing = |test_id: &str, text, title, spacing| {
        let pressed = Some(axis.spacing == spacing);
        Button { test_id: test_id.into(), text, title, pressed, ..Button::default() }.html(link, Msg::Spacing(spacing))
    };
    let is_playhead_hidden = !axis.sees(state.model.head(lab.player()));
    html! {
        <div class="st-tools">
            <div class="st-switch" role="group">
                { spacing("st-by-time", t.by_time, t.by_time_explain, Spacing::Time) }
                { spacing("st-by-order", t.by_order, t.by_order_explain, Spacing::Order) }
            </div>
            { tool("st-in", Icon::Plus, t.zoom_in, Msg::Zoom(STEP, None)) }
            { tool("st-out", Icon::Minus, t.zoom_out, Msg::Zoom(1.0 / STEP, None)) }
            { tool("st-earlier", Icon::Up, t.earlier, Msg::Pan(-STEP * axis.height)) }
            { tool("st-later", Icon::Down, t.later, Msg::Pan(STEP * axis.height)) }
            { if is_playhead_hidden {
                tool("st-follow", Icon::Route, t.to_playhead, Msg::Follow)
            } else {
                tool("st-fit", Icon::FitAll, t.fit, Msg::Fit)
            } }
            { tool("st-picture", Icon::Image, t.picture, Msg::Export) }
        </div>
    }
}

/// Renders the canvas below the lane headers. Clicking a header selects its machine.
fn picture(state: &State, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().spacetime();
    let lanes = &state.model.lanes;
    let headers = lanes.machines.iter().map(|machine| {
        let lane_state = state.model.spells.at(*machine, lab.player().now());
        let colour = lane_state.map_or("--wire", |lane_state| colour(lane_state.tone()));
        let style = format!(
            "left:{}px;width:{}px;--c:var({colour})",
            whole(lanes.x(*machine) - lanes.pitch / 2.0 + 1.0),
            whole(lanes.pitch - 2.0)
        );
        let name = lab.names().heading(lab.lang(), *machine);
        let selected = lab.selected() == *machine;
        html! {
            <button type="button" {style} key={machine.number()} class={class_list(&[("lane", true), ("selected", selected)])}
                data-testid={format!("lane-{}", machine.number())} aria-pressed={selected.to_string()} title={name.clone()}
                onclick={on(&link.effects, Effect::Select(*machine))}>{ name }</button>
        }
    });
    let (from, until) = state.model.in_sight();
    let label = format!("{}: {}", t.title, in_sight(lab.lang(), from, until, state.stats.shown));
    html! {
        <div class="st-scroll">
            <div class="st-lanes" style={format!("min-width:{}px", whole(min_width(state)))}>
                <div class="st-heads">{ for headers }</div>
                <canvas id={ID} data-testid="spacetime" tabindex="0" role="application" aria-label={label}
                    aria-describedby="st-how" data-shown={state.stats.shown.to_string()}
                    data-from={from.us().to_string()} data-until={until.us().to_string()}
                    onpointerdown={pointer(link, PointerPhase::Down)} onpointermove={pointer(link, PointerPhase::Move)}
                    onpointerup={pointer(link, PointerPhase::Up)} onpointercancel={pointer(link, PointerPhase::Cancel)}
                    onpointerleave={pointer(link, PointerPhase::Cancel)}
                    onwheel={wheel(link)} onkeydown={key_handler(state, link)}></canvas>
                <div id="st-tip" class="st-tip" hidden=true aria-hidden="true"></div>
            </div>
            <p class="sr" id="st-how">{ t.how }</p>
        </div>
    }
}

/// Returns the width below which the lanes would touch, or 0 if they have room to spare.
fn min_width(state: &State) -> f64 {
    let lanes = &state.model.lanes;
    if lanes.pitch > 26.5 { 0.0 } else { lanes.right() }
}

/// Returns the handler for the keys that the canvas uses while it has the focus.
fn key_handler(state: &State, link: &Link<Msg>) -> impl Fn(KeyboardEvent) + 'static {
    let link = link.clone();
    let page = state.model.axis.height * 0.8;
    move |event: KeyboardEvent| {
        if event.ctrl_key() || event.meta_key() || event.alt_key() || event.shift_key() && event.key() != "+" {
            return;
        }
        let msg = match event.key().as_str() {
            "ArrowDown" => Msg::Step(true),
            "ArrowUp" => Msg::Step(false),
            "ArrowRight" => Msg::FollowMessage(true),
            "ArrowLeft" => Msg::FollowMessage(false),
            "+" | "=" => Msg::Zoom(STEP, None),
            "-" => Msg::Zoom(1.0 / STEP, None),
            "0" => Msg::Fit,
            "PageDown" => Msg::Pan(page),
            "PageUp" => Msg::Pan(-page),
            _ => return,
        };
        event.prevent_default();
        link.emit(msg);
    }
}

/// Renders the selected event with its text from the log.
fn selected_event(state: &State, lab: &Lab) -> Html {
    let recorded = lab.highlight().event.and_then(|order| state.model.message_log.event(lab.player(), order));
    html! {
        <p class="st-said" role="status" data-testid="st-said">
            if let Some(recorded) = recorded {
                <time>{ clock(recorded.at.us()) }</time>{ " " }{ event(lab.lang(), &recorded.event, lab.names()) }
            } else {
                <span>{ lab.lang().spacetime().read }</span>
            }
        </p>
    }
}

/// Renders a toggle for each category of messages, with the number of hidden messages in the visible range.
fn legend(state: &State, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().spacetime();
    let has = |category: Category| {
        state.model.folds.away[category as usize]
            || state.model.message_log.messages().any(|message| message.family == category)
    };
    let item = |category: Category| {
        let is_shown = !state.model.folds.away[category as usize];
        let folded = state.stats.folded[category as usize];
        let class = class_list(&[("st-family", true), (category_name(category), true)]);
        html! {
            <li><button type="button" {class} aria-pressed={is_shown.to_string()} title={t.fold_explain}
                data-testid={format!("fold-{}", category_name(category))} onclick={on(link, Msg::ToggleCategory(category))}>
                { family(lab.lang(), category) }
                if folded > 0 { <span>{ folded }</span> }
            </button></li>
        }
    };
    html! {
        <ul class="legend" aria-label={t.legend}>
            { for Category::ALL.into_iter().filter(|category| has(*category)).map(item) }
        </ul>
    }
}

fn category_name(category: Category) -> &'static str {
    match category {
        Category::Request => "request",
        Category::Replication => "replication",
        Category::Vote => "vote",
        Category::Order => "order",
        Category::Pulse => "pulse",
        Category::Probe => "probe",
    }
}
