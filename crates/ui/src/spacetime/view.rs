//! The elements around the canvas: the switch to the stage, tools, names of the lanes, and what is folded away.

use ha_lab_text::spacetime::in_sight;
use ha_lab_text::{clock, event};
use ha_lab_view::spacetime::{Family, Spacing, colour, family, told};
use ha_lab_view::whole;
use yew::{Html, KeyboardEvent, html};

use super::gestures::{Does, pointer, wheel};
use super::{ID, Shown, Wish, on, search};
use crate::app::{Ask, Msg};
use crate::icons::Icon;
use crate::lab::Lab;
use crate::parts::{Button, class_list};
use crate::said::notice;
use crate::styles::Styles;

const STYLE: &str = include_str!("../../../../assets/styles/spacetime.css");
/// Height of the names above the lanes, as the style sheet has it.
pub const HEADS: f64 = 30.0;
/// How much a button moves or zooms.
const STEP: f64 = 0.5;

/// Stage or diagram.
#[inline(never)]
pub fn switch(lab: &Lab, ask: &Ask) -> Html {
    let t = lab.lang.spacetime();
    let button = |test: &str, text, shows: bool| {
        let pressed = Some(lab.spacetime.is_some() == shows);
        Button { test: test.into(), text, pressed, ..Button::default() }.html(ask, Msg::Spacetime(Wish::Show(shows)))
    };
    html! {
        <div class="st-switch" role="group" aria-label={t.view}>
            { button("show-stage", t.stage, false) }
            { button("show-diagram", t.diagram, true) }
        </div>
    }
}

/// The diagram in the place of the stage.
#[inline(never)]
pub fn view(lab: &Lab, shown: &Shown, ask: &Ask) -> Html {
    let t = lab.lang.spacetime();
    html! {
        <main class="stage spacetime" id="stage" tabindex="-1" data-testid="stage" aria-label={t.title} key="spacetime">
            <Styles css={STYLE} />
            <div class="st-top">
                { switch(lab, ask) }
                { search::view(lab, shown, ask) }
                { tools(lab, shown, ask) }
            </div>
            <div class="picture" id="picture">
                { picture(lab, shown, ask) }
                if shown.it.has_gap() {
                    { Button { test: "st-bring-back".into(), class: "st-gap", text: t.bring_back, title: t.forgotten,
                        icon: Some(Icon::Turn), ..Button::default() }.html(ask, Msg::Spacetime(Wish::BringBack)) }
                }
            </div>
            { said(lab) }
            { notice(lab, ask) }
            { legend(lab, shown, ask) }
        </main>
    }
}

fn tools(lab: &Lab, shown: &Shown, ask: &Ask) -> Html {
    let t = lab.lang.spacetime();
    let axis = &shown.it.axis;
    let tool = |test: &str, icon, title, wish| {
        Button { test: test.into(), class: "quiet icon", icon: Some(icon), title, ..Button::default() }
            .html(ask, Msg::Spacetime(wish))
    };
    let spacing = |test: &str, text, title, spacing| {
        let pressed = Some(axis.spacing == spacing);
        Button { test: test.into(), text, title, pressed, ..Button::default() }
            .html(ask, Msg::Spacetime(Wish::Space(spacing)))
    };
    let is_away = !axis.sees(shown.it.head(&lab.player));
    html! {
        <div class="st-tools">
            <div class="st-switch" role="group">
                { spacing("st-by-time", t.by_time, t.by_time_explain, Spacing::Time) }
                { spacing("st-by-order", t.by_order, t.by_order_explain, Spacing::Order) }
            </div>
            { tool("st-in", Icon::Plus, t.zoom_in, Wish::Zoom(STEP, None)) }
            { tool("st-out", Icon::Minus, t.zoom_out, Wish::Zoom(1.0 / STEP, None)) }
            { tool("st-earlier", Icon::Up, t.earlier, Wish::Pan(-STEP * axis.height)) }
            { tool("st-later", Icon::Down, t.later, Wish::Pan(STEP * axis.height)) }
            { if is_away {
                tool("st-follow", Icon::Route, t.to_playhead, Wish::Follow)
            } else {
                tool("st-fit", Icon::Whole, t.fit, Wish::Fit)
            } }
            { tool("st-picture", Icon::Image, t.picture, Wish::Picture) }
        </div>
    }
}

/// The names of the lanes, each of which selects its machine, and the canvas below them.
fn picture(lab: &Lab, shown: &Shown, ask: &Ask) -> Html {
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
                onclick={crate::app::on(ask, Msg::Select(*machine))}>{ name }</button>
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
                    onpointerdown={pointer(ask, Does::Down)} onpointermove={pointer(ask, Does::Move)}
                    onpointerup={pointer(ask, Does::Up)} onpointercancel={pointer(ask, Does::Gone)}
                    onpointerleave={pointer(ask, Does::Gone)} onwheel={wheel(ask)} onkeydown={keys(shown, ask)}></canvas>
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
fn keys(shown: &Shown, ask: &Ask) -> impl Fn(KeyboardEvent) + 'static {
    let ask = ask.clone();
    let page = shown.it.axis.height * 0.8;
    move |event: KeyboardEvent| {
        if event.ctrl_key() || event.meta_key() || event.alt_key() || event.shift_key() && event.key() != "+" {
            return;
        }
        let wish = match event.key().as_str() {
            "ArrowDown" => Wish::Step(true),
            "ArrowUp" => Wish::Step(false),
            "ArrowRight" => Wish::Along(true),
            "ArrowLeft" => Wish::Along(false),
            "+" | "=" => Wish::Zoom(STEP, None),
            "-" => Wish::Zoom(1.0 / STEP, None),
            "0" => Wish::Fit,
            "PageDown" => Wish::Pan(page),
            "PageUp" => Wish::Pan(-page),
            _ => return,
        };
        event.prevent_default();
        ask.emit(Msg::Spacetime(wish));
    }
}

/// The chosen event, as the log says it.
fn said(lab: &Lab) -> Html {
    let told = lab.chosen.and_then(|order| told(&lab.player, order));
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
fn legend(lab: &Lab, shown: &Shown, ask: &Ask) -> Html {
    let t = lab.lang.spacetime();
    let has = |family: Family| {
        shown.it.folds.away[family as usize] || shown.it.tape.messages().any(|message| message.family == family)
    };
    let item = |family_of: Family| {
        let is_shown = !shown.it.folds.away[family_of as usize];
        let folded = shown.seen.folded[family_of as usize];
        let class = class_list(&[("st-family", true), (word(family_of), true)]);
        html! {
            <li><button type="button" {class} aria-pressed={is_shown.to_string()} title={t.fold_explain}
                data-testid={format!("fold-{}", word(family_of))} onclick={on(ask, Wish::Fold(family_of))}>
                { family(lab.lang, family_of) }
                if folded > 0 { <span>{ folded }</span> }
            </button></li>
        }
    };
    html! { <ul class="legend" aria-label={t.legend}>{ for Family::ALL.into_iter().filter(|of| has(*of)).map(item) }</ul> }
}

fn word(family: Family) -> &'static str {
    match family {
        Family::Request => "request",
        Family::Replication => "replication",
        Family::Vote => "vote",
        Family::Order => "order",
        Family::Pulse => "pulse",
        Family::Probe => "probe",
    }
}
