//! The elements around the canvas: the switch to the stage, tools, names of the lanes, and what is folded away.

use ha_lab_text::spacetime::in_sight;
use ha_lab_text::{clock, event};
use ha_lab_view::spacetime::{Category, Spacing, colour, family, find_event};
use ha_lab_view::whole;
use yew::{Html, KeyboardEvent, html};

use super::canvas::ID;
use super::gestures::{Does, pointer, wheel};
use super::{Msg, Shown, search};
use crate::core::{Effect, Lab, Link, MainView};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::notice::notice;
use crate::widgets::styles::{Styles, class_list};

const STYLE: &str = include_str!("../../../../../assets/styles/spacetime.css");
/// Height of the names above the lanes, as the style sheet has it.
pub const HEADS: f64 = 30.0;
/// How much a button moves or zooms.
const STEP: f64 = 0.5;

/// Stage or diagram.
pub fn switch(lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang.spacetime();
    let button = |test_id: &str, text, view: MainView| {
        let pressed = Some(lab.main_view == view);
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

/// The diagram in the place of the stage.
pub fn view(lab: &Lab, shown: &Shown, link: &Link<Msg>) -> Html {
    let t = lab.lang.spacetime();
    html! {
        <main class="stage spacetime" id="stage" tabindex="-1" data-testid="stage" aria-label={t.title} key="spacetime">
            <Styles css={STYLE} />
            <div class="st-top">
                { switch(lab, link) }
                { search::view(lab, shown, link) }
                { tools(lab, shown, link) }
            </div>
            <div class="picture" id="picture">
                { picture(lab, shown, link) }
                if shown.it.has_gap() {
                    { Button { test_id: "st-bring-back".into(), class: "st-gap", text: t.bring_back, title: t.forgotten,
                        icon: Some(Icon::Refresh), ..Button::default() }.html(link, Msg::BringBack) }
                }
            </div>
            { said(lab) }
            { notice(lab, &link.effects) }
            { legend(lab, shown, link) }
        </main>
    }
}

fn tools(lab: &Lab, shown: &Shown, link: &Link<Msg>) -> Html {
    let t = lab.lang.spacetime();
    let axis = &shown.it.axis;
    let tool = |test_id: &str, icon, title, wish| {
        Button { test_id: test_id.into(), class: "quiet icon", icon: Some(icon), title, ..Button::default() }
            .html(link, wish)
    };
    let spacing = |test_id: &str, text, title, spacing| {
        let pressed = Some(axis.spacing == spacing);
        Button { test_id: test_id.into(), text, title, pressed, ..Button::default() }.html(link, Msg::Space(spacing))
    };
    let is_away = !axis.sees(shown.it.head(&lab.player));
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
            { if is_away {
                tool("st-follow", Icon::Route, t.to_playhead, Msg::Follow)
            } else {
                tool("st-fit", Icon::FitAll, t.fit, Msg::Fit)
            } }
            { tool("st-picture", Icon::Image, t.picture, Msg::Picture) }
        </div>
    }
}

/// The names of the lanes, each of which selects its machine, and the canvas below them.
fn picture(lab: &Lab, shown: &Shown, link: &Link<Msg>) -> Html {
    let t = lab.lang.spacetime();
    let lanes = &shown.it.lanes;
    let heads = lanes.machines.iter().map(|machine| {
        let being = shown.it.spells.at(*machine, lab.player.now());
        let colour = being.map_or("--wire", |being| colour(being.tone()));
        let style = format!(
            "left:{}px;width:{}px;--c:var({colour})",
            whole(lanes.x(*machine) - lanes.pitch / 2.0 + 1.0),
            whole(lanes.pitch - 2.0)
        );
        let name = lab.names.heading(lab.lang, *machine);
        let selected = lab.selected == *machine;
        html! {
            <button type="button" {style} key={machine.number()} class={class_list(&[("lane", true), ("selected", selected)])}
                data-testid={format!("lane-{}", machine.number())} aria-pressed={selected.to_string()} title={name.clone()}
                onclick={on(&link.effects, Effect::Select(*machine))}>{ name }</button>
        }
    });
    let (from, until) = shown.it.in_sight();
    let label = format!("{}: {}", t.title, in_sight(lab.lang, from, until, shown.seen.shown));
    html! {
        <div class="st-scroll">
            <div class="st-lanes" style={format!("min-width:{}px", whole(least_width(shown)))}>
                <div class="st-heads">{ for heads }</div>
                <canvas id={ID} data-testid="spacetime" tabindex="0" role="application" aria-label={label}
                    aria-describedby="st-how" data-shown={shown.seen.shown.to_string()}
                    data-from={from.us().to_string()} data-until={until.us().to_string()}
                    onpointerdown={pointer(link, Does::Down)} onpointermove={pointer(link, Does::Move)}
                    onpointerup={pointer(link, Does::Up)} onpointercancel={pointer(link, Does::Gone)}
                    onpointerleave={pointer(link, Does::Gone)} onwheel={wheel(link)} onkeydown={keys(shown, link)}></canvas>
                <div id="st-tip" class="st-tip" hidden=true aria-hidden="true"></div>
            </div>
            <p class="sr" id="st-how">{ t.how }</p>
        </div>
    }
}

/// Narrower, lanes would touch each other.
fn least_width(shown: &Shown) -> f64 {
    let lanes = &shown.it.lanes;
    if lanes.pitch > 26.5 { 0.0 } else { lanes.right() }
}

/// Keys that belong to the diagram while it has the focus.
fn keys(shown: &Shown, link: &Link<Msg>) -> impl Fn(KeyboardEvent) + 'static {
    let link = link.clone();
    let page = shown.it.axis.height * 0.8;
    move |event: KeyboardEvent| {
        if event.ctrl_key() || event.meta_key() || event.alt_key() || event.shift_key() && event.key() != "+" {
            return;
        }
        let wish = match event.key().as_str() {
            "ArrowDown" => Msg::Step(true),
            "ArrowUp" => Msg::Step(false),
            "ArrowRight" => Msg::Along(true),
            "ArrowLeft" => Msg::Along(false),
            "+" | "=" => Msg::Zoom(STEP, None),
            "-" => Msg::Zoom(1.0 / STEP, None),
            "0" => Msg::Fit,
            "PageDown" => Msg::Pan(page),
            "PageUp" => Msg::Pan(-page),
            _ => return,
        };
        event.prevent_default();
        link.emit(wish);
    }
}

/// The chosen event, as the log says it.
fn said(lab: &Lab) -> Html {
    let told = lab.highlight.event.and_then(|order| find_event(&lab.player, order));
    html! {
        <p class="st-said" role="status" data-testid="st-said">
            if let Some(told) = told {
                <time>{ clock(told.at.us()) }</time>{ " " }{ event(lab.lang, &told.event, &lab.names) }
            } else {
                <span>{ lab.lang.spacetime().read }</span>
            }
        </p>
    }
}

/// What messages are about. Each can be folded away; what is folded in sight is counted.
fn legend(lab: &Lab, shown: &Shown, link: &Link<Msg>) -> Html {
    let t = lab.lang.spacetime();
    let has = |family: Category| {
        shown.it.folds.away[family as usize] || shown.it.tape.messages().any(|message| message.family == family)
    };
    let item = |family_of: Category| {
        let is_shown = !shown.it.folds.away[family_of as usize];
        let folded = shown.seen.folded[family_of as usize];
        let class = class_list(&[("st-family", true), (word(family_of), true)]);
        html! {
            <li><button type="button" {class} aria-pressed={is_shown.to_string()} title={t.fold_explain}
                data-testid={format!("fold-{}", word(family_of))} onclick={on(link, Msg::Fold(family_of))}>
                { family(lab.lang, family_of) }
                if folded > 0 { <span>{ folded }</span> }
            </button></li>
        }
    };
    html! { <ul class="legend" aria-label={t.legend}>{ for Category::ALL.into_iter().filter(|of| has(*of)).map(item) }</ul> }
}

fn word(family: Category) -> &'static str {
    match family {
        Category::Request => "request",
        Category::Replication => "replication",
        Category::Vote => "vote",
        Category::Order => "order",
        Category::Pulse => "pulse",
        Category::Probe => "probe",
    }
}
